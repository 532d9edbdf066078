"""The picture of a lab gets all the room that a page of 529 px has, and a lab is a good guest in JupyterLab."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page

from dslab import Lab, at
from dslab.protocols import chat, pbft, raft
from dslab.sim import DslabError

from . import charts
from .acts import inspect
from .assertions import expect
from .course_labs import course_labs, course_questions
from .tabs import choose_item, open_details
from .test_fit import MISFITS, PLACES, draw, moved, three_branches

WIDTH, HEIGHT = 936, 529
# Whether an area holds all of these elements, without scrolling.
HOLDS = """([area, parts]) => {
  const outer = document.querySelector(area).getBoundingClientRect();
  const boxes = [...document.querySelectorAll(`${area} ${parts}`)].map(el => el.getBoundingClientRect());
  return boxes.filter(box => box.width && box.left >= outer.left - 1 && box.right <= outer.right + 1
    && box.top >= outer.top - 1 && box.bottom <= outer.bottom + 1).length;
}"""
ADD_TASK = """() => {
  const lab = document.querySelector('.dslab-lab');
  lab.insertAdjacentHTML('afterbegin', '<div class="ds-task" style="height: 44px"></div>');
  lab.dispatchEvent(new Event('dslab-task'));
}"""
# Where the sentence ends and the view begins, at each interesting event.
WALK = """async () => {
  const seen = [], box = selector => document.querySelector(selector).getBoundingClientRect();
  for (let i = 0; i < 8; i++) {
    await document.querySelector('[data-control=next]').click();
    await new Promise(requestAnimationFrame);
    seen.push([box('.ds-say p').bottom, box('.ds-side').top]);
  }
  return seen;
}"""
CELLS = "() => window.jupyterapp.shell.currentWidget.content.widgets.map(cell => cell.model.sharedModel.getSource())"


def on_a_laptop(page: Page, lab: Lab) -> None:
    draw(page, lab, WIDTH, HEIGHT)
    assert page.evaluate(MISFITS, HEIGHT - 12) == []


def test_a_lab_without_a_view_says_what_has_happened_and_nothing_moves_for_an_inspection(page: Page) -> None:
    on_a_laptop(page, dict(course_labs("election-play"))["election-play"])
    expect(page.get_by_role("table", name="What the servers hold").get_by_role("row")).to_have_count(4)
    choose_item(page, "To end")
    expect(page.locator(".ds-column")).to_contain_text("n3 becomes leader", use_inner_text=True)
    before = page.evaluate(PLACES)
    inspect(page, "n2")
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    assert moved(before, page.evaluate(PLACES)) == 0


@pytest.mark.parametrize("details", [False, True], ids=["calm", "details"])
def test_the_logs_stay_in_sight_beside_a_question_and_an_inspected_server(page: Page, details: bool) -> None:
    on_a_laptop(page, dict(course_labs("raft-predict-commit"))["raft-predict-commit"])
    if details:
        open_details(page)
    logs = [".ds-side", ".ds-log-head"]
    assert page.evaluate(HOLDS, logs) == 5
    inspect(page, "n2")
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    assert page.evaluate(HOLDS, logs) == 5


def test_no_sentence_pushes_the_logs(page: Page) -> None:
    lab = Lab(raft.cluster(5), seed=7, until=800, schedule=[at(300, "request", command="x=" + "long " * 8)])
    draw(page, lab, 700, HEIGHT)
    ends, tops = zip(*page.evaluate(WALK), strict=True)
    assert max(ends) - min(ends) > 15
    assert len(set(tops)) == 1


def test_servers_and_logs_are_seen_together_also_under_a_task(page: Page) -> None:
    on_a_laptop(page, three_branches())
    assert page.evaluate(HOLDS, [".ds-log-scroll", ".ds-log-head"]) == 5
    page.evaluate(ADD_TASK)
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    assert page.evaluate(HOLDS, [".ds-stage-area", ".dslab-node[data-node^=n] .ds-nf"]) == 5
    expect(page.locator(".ds-log")).to_be_visible()


def test_ring_chat_and_threads_are_whole(page: Page) -> None:
    labs = dict(course_labs("chord-play-lookup", "many-predict"))
    on_a_laptop(page, labs["chord-play-lookup"])
    assert page.locator(".ds-ring-line").bounding_box()["width"] >= 225

    late = Lab(chat.cluster(), until=1_000)
    late.link("Ada", "Cem", latency=(200, 200), at=50)
    late.seek(900)
    on_a_laptop(page, late)
    expect(page.locator(".ds-side .ds-chat")).to_contain_text("above its question")
    assert page.evaluate(HOLDS, [".ds-side .ds-inset-scroll", "li"]) == 9
    page.evaluate(ADD_TASK)
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    assert page.evaluate(HOLDS, [".ds-side .ds-inset-scroll", "li"]) == 9
    page.set_viewport_size({"width": 1366, "height": 650})
    choose_item(page, "Fill the window")
    page.wait_for_function("document.querySelector('.is-filling')?.dataset.layout === 'wide'")
    assert page.evaluate(MISFITS, 650) == []

    threads = labs["many-predict"]
    threads.answer(threads.spec["predict"]["options"][0]["id"])
    threads.seek(threads.spec["predict"]["reveal_us"] / 1000)
    on_a_laptop(page, threads)
    assert page.evaluate(HOLDS, [".ds-th-steps", ".ds-th-step"]) == 6


def test_the_script_leaves_playback_on_the_screen(page: Page) -> None:
    on_a_laptop(page, three_branches())
    choose_item(page, "Script")
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    expect(page.locator(".ds-code .ds-newest")).to_be_in_viewport()
    page.get_by_role("button", name="Close", exact=True).click()
    expect(page.locator(".ds-code")).to_be_hidden()
    expect(page.get_by_role("button", name="Menu")).to_be_focused()


def test_the_list_of_properties_leaves_playback_on_the_screen(page: Page) -> None:
    on_a_laptop(page, Lab(pbft.cluster(4), until=100))
    page.evaluate(ADD_TASK)
    chips = page.locator(".dslab-chip")
    expect(chips.first).to_be_hidden()
    choose_item(page, "Properties")
    assert page.evaluate(MISFITS, HEIGHT - 12) == []
    for chip in chips.all():
        expect(chip).to_be_in_viewport(ratio=1)
    chips.first.click()
    expect(page.locator(".ds-bar-violation")).to_contain_text("This holds so far")
    page.get_by_role("button", name="Close the explanation").click()
    expect(chips.first).to_be_focused()


def test_a_table_that_is_too_high_says_so_until_its_end_is_seen(page: Page) -> None:
    lab = dict(course_labs("paxos-own"))["paxos-own"]
    lab.seek(500)
    on_a_laptop(page, lab)
    page.evaluate(ADD_TASK)
    inspect(page, "a1")
    scroller = page.locator(".ds-ballots .ds-inset-scroll")
    expect(scroller).to_have_attribute("data-below", "")
    scroller.evaluate("el => el.scrollTo(0, el.scrollHeight)")
    expect(scroller).not_to_have_attribute("data-below", "")


def test_a_chart_with_a_long_question_fits(page: Page) -> None:
    page.set_viewport_size({"width": 850, "height": HEIGHT})
    charts.show(page, dict(course_questions("tls-predict"))["tls-predict"])
    assert page.evaluate(MISFITS, HEIGHT - 12) == []


def test_general_views_are_behind_one_control(page: Page) -> None:
    tabs = page.get_by_role("tab")
    on_a_laptop(page, Lab(raft.cluster(3), until=100))
    expect(tabs).to_have_count(0)
    for view in ("Links", "Events"):
        choose_item(page, view)
        expect(tabs).to_have_text(["Log", view])
    on_a_laptop(page, Lab(raft.cluster(3), until=100, start=50, tabs=["Events"], controls=["To start"]))
    expect(tabs).to_have_text(["Log", "Events"])
    page.get_by_role("button", name="To start").click()
    expect(page.locator(".dslab-lab")).to_have_attribute("data-time-us", "0")
    with pytest.raises(DslabError, match="no tab 'Chat'"):
        Lab(raft.cluster(3), tabs=["Chat"])
    with pytest.raises(DslabError, match="no control 'Rewind' to bring forward; choose from 'To start', "):
        Lab(raft.cluster(3), controls=["Rewind"])
    with pytest.raises(DslabError, match="controls must be a list"):
        Lab(raft.cluster(3), controls="Script")


def test_a_lab_is_a_good_guest(page: Page, write_notebook: Callable[..., None],
                               run_notebook: Callable[..., list[list]]) -> None:
    cells = ["from ipywidgets import HBox\nfrom dslab import Lab, raft\nLab(raft.cluster(3), until=300)",
             "HBox([Lab(raft.cluster(3), until=100), Lab(raft.cluster(3), until=100)])",
             "from dslab import show_leases\nfrom dslab.protocols import leases\n"
             "HBox([show_leases(leases.cases.paused), show_leases(leases.cases.paused)])"]
    write_notebook("guest.ipynb", *cells)
    run_notebook("guest.ipynb")
    labs = page.locator(".dslab-lab")
    expect(labs).to_have_count(5)
    lab = labs.first

    lab.locator(".dslab-node[data-node=n1]").click()
    page.keyboard.type("aa")
    assert page.evaluate(CELLS) == cells
    page.evaluate("document.activeElement.remove()")
    expect(lab).to_be_focused()
    page.keyboard.type("axdd")
    lab.locator("[data-control=step]").click()
    page.keyboard.type("az1")
    assert page.evaluate(CELLS) == cells

    page.keyboard.press("w")
    assert lab.bounding_box() == {"x": 0, "y": 0, **page.viewport_size}
    assert lab.evaluate("lab => lab.contains(document.elementFromPoint(5, 5))")
    page.keyboard.press("Escape")
    expect(lab).not_to_contain_class("is-filling")

    whole, *halves = (each.bounding_box()["width"] for each in labs.all())
    assert all(0.45 * whole < half < 0.51 * whole for half in halves), halves
    track = labs.last.locator(".ds-chart-track")
    track.press("Home")
    page.keyboard.press("ArrowUp")  # in the notebook, it would go to the cell above
    expect(track).to_be_focused()
    expect(track).to_have_attribute("data-lm-suppress-shortcuts", "true")
    labs.last.locator(".ds-head").click(position={"x": 5, "y": 5})
    page.keyboard.type("axdd")
    assert page.evaluate(CELLS) == cells

    lab.locator(".dslab-node[data-node=n2]").press("Shift+Enter")
    expect(page.locator(".jp-CodeCell .jp-InputPrompt").first).to_have_text("[4]:")
    assert page.evaluate(CELLS) == cells
