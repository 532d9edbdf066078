"""The first lab of the course: as it is meant, in JupyterLab, and with a student who strays."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Locator, Page

from dslab import Lab, Node, System
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.protocols import chord, raft

from .assertions import expect
from .beside_python import answer, show

SOURCE = Path(__file__).parents[2] / "notebooks" / "source" / "00_start_here.py"
LEADER = ".dslab-node[data-role=leader][data-status=up]"
FOLLOWER = ".dslab-node[data-role=follower][data-status=up]"
GO_BACK = "Go back: click the timeline before the crash."
DONE = "You created two runs. Both are kept."
AXE = "async lab => (await axe.run(lab)).violations.map(found => [found.id, found.nodes[0].html])"
NOTEBOOK = "window.jupyterapp.shell.currentWidget.content"


def name(lab: Locator, selector: str) -> str:
    return lab.locator(selector).first.get_attribute("data-node")


def button(lab: Locator, words: str) -> Locator:
    return lab.get_by_role("button", name=words, exact=True)


def item(lab: Locator, words: str) -> Locator:
    return lab.get_by_role("menuitem", name=words, exact=True)


def crash_the_leader(lab: Locator) -> None:
    """Two clicks in the guide's first step, and no more, lead to a new leader."""
    first = name(lab, LEADER)
    lab.locator(LEADER).click()
    reads(lab, "{} is leader: every change goes through it.", "Crash it.")
    item(lab, f"Crash {first}").click()
    reads(lab, "{} is leader: two of three voted for it.", GO_BACK)
    assert name(lab, LEADER) != first


def reads(lab: Locator, says: str, task: str) -> None:
    """Waits for a task; `{}` in the sentence stands for the server that the picture then shows as the leader."""
    expect(lab.locator(".ds-guide-task")).to_have_text(task)
    expect(lab.locator(".ds-guide-says")).to_have_text(says.format(name(lab, LEADER)) if "{}" in says else says)
    assert lab.evaluate("lab => [lab, document.documentElement].every(el => el.scrollWidth <= el.clientWidth)")


def click_beside_station(lab: Locator, station: int, px: int) -> None:
    lab.locator(".ds-track").scroll_into_view_if_needed()
    box = lab.locator(".ds-station").nth(station).bounding_box()
    lab.page.mouse.click(box["x"] + box["width"] / 2 + px, box["y"] + box["height"] / 2)


def press_until(page: Page, key: str, found: Locator) -> None:
    for _ in range(40):
        if found.count():
            return
        page.keyboard.press(key)
    pytest.fail(f"{key} does not lead to {found}")


def with_the_mouse(lab: Locator) -> None:
    reads(lab, "Three servers store the same data. One is leader.", "Click the leader.")
    assert lab.locator(":is(button, [tabindex='0']):visible").count() == 5
    expect(lab).not_to_have_attribute("aria-hidden", "true")
    assert lab.evaluate(AXE) == []
    first, other = name(lab, LEADER), name(lab, FOLLOWER)
    crash_the_leader(lab)
    expect(lab).to_have_attribute("data-playing", "false")
    click_beside_station(lab, 0, 40)
    reads(lab, f"{first} is leader again.", "Crash another server.")
    lab.locator(FOLLOWER).first.click()
    assert lab.evaluate(AXE) == []
    item(lab, f"Crash {other}").click()
    reads(lab, f"Now {other} is down, and {first} is still leader.", DONE)
    expect(lab).to_have_attribute("data-playing", "true")
    expect(lab).to_have_attribute("data-playing", "false")
    moment = lab.get_attribute("data-time-us")
    button(lab, "Show all controls").click()
    expect(lab.locator("[data-control=step]")).to_be_visible()
    expect(lab.locator(".dslab-lane")).to_have_count(2)
    assert (lab.get_attribute("data-branch"), lab.get_attribute("data-time-us")) == ("B", moment)


def with_the_keyboard(page: Page, lab: Locator) -> None:
    def enter_on(control: Locator) -> None:
        expect(control).to_be_focused()
        page.keyboard.press("Enter")

    first = name(lab, LEADER)
    press_until(page, "Tab", lab.locator(f"{LEADER}:focus"))
    page.keyboard.press("Enter")
    enter_on(item(lab, f"Crash {first}"))
    expect(lab.locator(".ds-guide [role=status]")).to_contain_text(GO_BACK)
    press_until(page, "ArrowLeft", lab.get_by_text("Crash another server."))
    press_until(page, "Shift+Tab", lab.locator(f"{FOLLOWER}:focus"))
    other = name(lab, ":focus")
    page.keyboard.press("Enter")
    enter_on(item(lab, f"Crash {other}"))
    reads(lab, f"Now {other} is down, and {first} is still leader.", DONE)
    enter_on(button(lab, "Show all controls"))
    expect(lab.locator("[data-control=step]")).to_be_visible()
    expect(lab.locator(".dslab-node:focus")).to_have_count(1)


@pytest.mark.needs("node")
def test_the_first_cell_with_the_mouse_and_with_the_keyboard(page: Page, write_notebook, run_notebook, axe: Path):
    cell = next(cell.source for cell in student_notebook(read_source(SOURCE)).cells if cell.cell_type == "code")
    write_notebook("first-minute.ipynb", cell)
    run_notebook("first-minute.ipynb")
    page.add_script_tag(path=axe)
    lab = page.locator(".dslab-lab")
    with_the_mouse(lab)

    page.locator(".jp-CodeCell .cm-content").first.click()
    page.keyboard.press("Control+Enter")
    expect(page.locator(".dslab-lab[data-step='1']")).to_be_visible()
    with_the_keyboard(page, lab)

    page.evaluate(NOTEBOOK + ".model.sharedModel.insertCell(0, {cell_type: 'markdown', source: '[q](#lab-quorum)'}).id")
    page.locator("a[href='#lab-quorum']").click()
    expect(page.get_by_role("tooltip")).to_contain_text("here 2 of 3")
    expect(lab.locator(LEADER)).to_have_attribute("data-lit", "true")
    assert "#lab" not in page.url


def test_a_student_who_strays_on_a_phone_with_a_late_kernel(page: Page):
    python = Lab(raft.cluster(3), seed=7, until=2000, speed=1, guide=raft.guides.FIRST_MINUTE)
    page.set_viewport_size({"width": 320, "height": 700})
    show(page, python)
    lab = page.locator(".dslab-lab")
    first, other = name(lab, LEADER), name(lab, FOLLOWER)
    lab.locator(".ds-stage-svg").click()
    lab.locator(FOLLOWER).first.click()
    for key in ("k", "End", " ", "?", "t"):
        page.keyboard.press(key)
    expect(lab.locator(".ds-guide-card").get_by_text("This key works once all controls are shown.")).to_be_visible()
    reads(lab, f"{other} is a follower. The leader wears the crown.", "Click the leader.")
    lab.locator(LEADER).dblclick()
    item(lab, "Cut off").click(force=True)
    expect(lab.locator(".ds-server-menu")).to_contain_text("Finish the guide first.")
    page.keyboard.press("Escape")
    lab.locator(FOLLOWER).first.click()
    reads(lab, f"{other} is a follower. The leader wears the crown.", "Click the leader and crash it.")
    lab.locator(LEADER).click()
    item(lab, f"Crash {first}").dblclick()
    page.keyboard.press("Enter")
    lab.locator(FOLLOWER).first.click()
    reads(lab, "{} is leader: every change goes through it.", "Crash it.")
    answer(page, python)
    assert [action["node"] for action in python.schedule()] == [first]

    show(page, python)
    reads(lab, f"{first} is down. There is no leader.", "Let it play. Who takes over?")
    button(lab, "Play").click()
    reads(lab, "{} is leader: two of three voted for it.", GO_BACK)
    click_beside_station(lab, 1, -12)
    reads(lab, f"{first} is down. There is no leader.", GO_BACK)
    click_beside_station(lab, 0, -12)
    reads(lab, "There is no leader yet.", "Press play and wait for a leader.")
    button(lab, "Play").click()
    reads(lab, f"{first} is leader again.", "Crash another server.")
    lab.locator(LEADER).click()
    reads(lab, f"You have seen what happens without {first}.", "Crash another server.")
    expect(lab.get_by_role("menu")).to_have_count(0)
    click_beside_station(lab, 1, 20)
    reads(lab, first + " is down, and {} is leader.", GO_BACK)
    click_beside_station(lab, 0, 20)
    lab.locator(FOLLOWER).first.click()
    item(lab, f"Crash {other}").click()
    click_beside_station(lab, 0, -12)
    answer(page, python)
    reads(lab, f"Now {other} is down, and {first} is still leader.", DONE)
    button(lab, "Show all controls").click()
    answer(page, python)
    show(page, python)
    expect(lab.locator("[data-control=step]")).to_be_visible()


def test_a_guide_on_the_key_ring_hears_the_first_click(page: Page):
    guide = [{"says": "This is a ring.", "task": "Crash a server.", "verb": "crash", "until": "down"},
             {"says": "{down} is down.", "task": "Go on."}]
    python = Lab(chord.cluster(4), until=50, guide=guide)
    show(page, python)
    lab = page.locator(".dslab-lab")
    lab.locator(".ds-ring-node[data-node=n2]").click()
    item(lab, "Crash n2").click()
    answer(page, python)
    reads(lab, "n2 is down.", "Go on.")
    button(lab, "Show all controls").click()
    expect(lab).to_have_attribute("data-layout", "wide")
    expect(lab.locator(".ds-ring-node[data-node=n2]")).to_be_focused()
    lab.locator(".ds-ring-node[data-node=n1]").click()
    page.keyboard.press("?")
    expect(lab.get_by_role("list", name="Legend")).to_contain_text("contact of n1")


class Holder(Node):
    shows = ("token",)

    def on_start(self):
        self.token = ["it"] if self.id == "n2" else []


def test_a_guide_for_a_class_of_ones_own_gives_its_hint_after_ten_seconds(page: Page):
    guide = [{"says": "{token} has it.", "task": "Pick a server.", "until": "chosen is token", "hint": "server"},
             {"says": "You chose {chosen}.", "task": "Go on."}]
    page.clock.install()
    show(page, Lab(System(Holder, nodes=4), guide=guide))
    lab = page.locator(".dslab-lab")
    reads(lab, "n2 has it.", "Pick a server.")
    page.clock.fast_forward(10_000)
    expect(lab.locator(".ds-word.is-active")).to_have_text("server")
    expect(lab.locator(".dslab-node[data-lit=true]")).to_have_count(4)
    lab.locator(".dslab-node[data-node=n2]").click()
    reads(lab, "You chose n2.", "Go on.")
    expect(lab.locator("[data-lit]")).to_have_count(0)


def heartbeats_move(page: Page) -> bool:
    """Whether the picture changes during the next two seconds of the page's clock."""
    pictures = set()
    for _ in range(5):
        page.clock.run_for(400)
        pictures.add(page.locator(".ds-stage-svg").inner_html())
    return len(pictures) > 1


def test_heartbeats_flow_silently_and_leave_the_run_where_it_is(page: Page):
    python = Lab(raft.cluster(3), guide=raft.guides.FIRST_MINUTE)
    page.clock.install()
    show(page, python, above="<style>main { margin-bottom: 300vh }</style>")
    lab = page.locator(".dslab-lab")
    colour = "disc => getComputedStyle(disc).fill"
    follower = lab.locator(f"{FOLLOWER} .ds-nf").first
    before = follower.evaluate(colour)
    assert heartbeats_move(page)
    button(lab, "Pause").click()
    assert not heartbeats_move(page)
    lab.press(" ")
    assert heartbeats_move(page)

    page.clock.fast_forward(600_000)
    expect(lab.locator(LEADER)).to_have_attribute("data-lit", "true")
    assert follower.evaluate(colour) == before
    assert not any(lab.locator("[role=status], [aria-live]").all_text_contents())

    page.evaluate("() => scrollTo(0, 2000)")
    expect(lab).not_to_be_in_viewport()
    assert not heartbeats_move(page)

    first = name(lab, LEADER)
    lab.locator(LEADER).click()
    item(lab, f"Crash {first}").click()
    answer(page, python)
    assert [action["at"] for action in python.schedule()] == [python.spec["start_us"] / 1000]
    expect(lab.locator("[data-control=loop]")).to_be_hidden()


def test_nothing_flows_for_a_student_who_prefers_reduced_motion(page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.clock.install()
    show(page, Lab(raft.cluster(3), guide=raft.guides.FIRST_MINUTE))
    assert not heartbeats_move(page)
    expect(button(page.locator(".dslab-lab"), "Pause")).to_have_count(0)
