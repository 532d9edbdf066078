"""The story of a lab stays in its place while it plays, and leads back into the run."""

from __future__ import annotations

from pathlib import Path

from playwright.sync_api import Page, expect

from dslab import Lab, at
from dslab.protocols import raft

from .accessibility import axe_violations
from .course_labs import course_labs
from .tabs import open_details, use_control
from .test_fit import MISFITS, add_steps, draw
from .test_room import HOLDS

# Plays for 300 ms of the run, and returns the different places that list, head and view had.
PLAY = """async () => {
  const lab = document.querySelector('.dslab-lab'), places = new Set();
  const parts = [...lab.querySelectorAll('.ds-turns, .ds-head, .ds-side')];
  lab.querySelector('.ds-play').click();
  while (lab.dataset.timeUs < 600_000) {
    places.add(String(parts.map(el => el.offsetTop)));
    await new Promise(requestAnimationFrame);
    if (lab.dataset.playing === 'false') break;
  }
  if (lab.dataset.playing === 'true') lab.querySelector('.ds-play').click();
  places.add(String(parts.map(el => el.offsetTop)));
  return [...places];
}"""


def test_the_story_and_the_logs_stay_in_sight_and_a_click_goes_back(page: Page, axe: Path) -> None:
    crashes = [at(300 + 20 * number, "crash", node=f"n{number}") for number in (2, 3, 4, 5)]
    draw(page, Lab(raft.cluster(5), seed=7, start=300, until=600, speed=0.5, schedule=crashes), 934, 523)
    add_steps(page, {"Choose Partition, click n1 and n2, and play until the other side has a leader.": "", "": ""})
    open_details(page)
    assert page.evaluate(MISFITS, 511) == []
    assert len(page.evaluate(PLAY)) == 1
    assert page.evaluate(MISFITS, 511) == []
    expect(page.locator(".ds-situation")).to_contain_text("down")
    assert page.evaluate(HOLDS, [".ds-turns", "[role=option]"]) == 3
    assert page.evaluate(HOLDS, [".ds-side", ".ds-log-head"]) == 5
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-turns, .ds-head") == []

    page.get_by_role("listbox").get_by_role("option", name="n4 crashes").dblclick()
    expect(page.locator(".dslab-lab")).to_have_attribute("data-time-us", "380000")
    expect(page.locator(".ds-headline")).to_contain_text("n4 crashes")
    expect(page.locator(".ds-say p")).not_to_be_empty()


def test_an_outcome_makes_room_for_the_story_of_a_replay(page: Page) -> None:
    [(_, lab)] = course_labs("flp-predict-duel")
    lab.answer(lab.spec["predict"]["options"][0]["id"])
    draw(page, lab, 934, 523)
    open_details(page)
    use_control(page, "end")
    page.get_by_role("button", name="Why?").click()
    page.get_by_role("button", name="The moment of the question").click()
    use_control(page, "play")
    expect(page.locator(".ds-outcome")).to_be_hidden()
    for part in (".ds-headline", ".ds-say p", ".ds-situation"):
        expect(page.locator(part)).to_be_visible()
    use_control(page, "play")
    expect(page.locator(".ds-outcome")).to_be_visible()
