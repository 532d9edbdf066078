"""A lab in presenter mode: every view can be read from the back row, and a remote's two buttons lead through a run."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page

from dslab import Lab
from dslab.protocols import raft
from dslab.widgets.bundle import PARTS

from .acts import act
from .assertions import expect
from .back_row import SCREENS, unreadable
from .course_labs import course_labs
from .service_labs import crashed_consumer, ten_in_line
from .tabs import choose_item

# Between them they have every view, and every shape of the stage but those for many servers.
VIEWS = ("start-play", "paxos-play", "liars-play", "chord-play-lookup", "kademlia-break", "siblings-cut", "chain-play",
         "primary-play", "merging-play", "vector-break", "money-break", "tree-break", "forks-play", "programs-play",
         "placement-table", "rumour-own", "time-own", "spanner-play", "total-play", "mutex-two-locks")
NEEDED = (".ds-headline", ".ds-play", ".ds-track, .ds-th-steps",
          ".dslab-node, .ds-ring-node, .ds-th-card, .ds-st-heads, .ds-hist-heads")
# The general views follow a protocol's own, and are tried with a few labs: these go on until the tab that is named.
UNTIL_TAB = {"start-play": "", "vector-break": "links", "money-break": "links", "14 servers": "links"}
# Notes where the remote went beyond the run, and each text on a canvas that is too small.
LISTEN = """window.beyond = []; window.small = [];
addEventListener("dslab-beyond", ({ detail }) => beyond.push(detail));
const { fillText } = CanvasRenderingContext2D.prototype;
CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
  const size = this.font.match(/([\\d.]+)px/)[1] * this.getTransform().a * this.canvas.clientWidth / this.canvas.width;
  if (size && size < innerHeight / 36) small.push(`${size} px: ${text}`);
  fillText.call(this, text, ...place);
};"""
# Presses faster than any frame; after each, whether it plays and whether time has passed.
TURN = """length => Array.from({ length }, () => {
  const root = document.querySelector(".dslab-lab");
  root.dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown" }));
  return [root.dataset.playing, root.dataset.timeUs > 0];
})"""
PAINTED = "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))"
STAGE_IS_CUT = "[...document.querySelectorAll('.ds-stage-area')].some(el => el.scrollHeight > el.clientHeight + 2)"
TAB = "document.querySelector('.ds-tab[aria-selected=true]')?.dataset.tab"


@pytest.fixture
def show(page: Page, tmp_path: Path) -> Iterator[Callable[..., None]]:
    """Opens the exported page of a lab, as on a slide unless told otherwise."""
    errors: list[Exception] = []
    page.on("pageerror", lambda error: errors.append(error))
    page.add_init_script(LISTEN)
    page.set_viewport_size(SCREENS[0])

    def open_page(lab: Lab, end: str = "#present") -> None:
        path = tmp_path / f"{lab.model_id}.html"
        lab.export_html(path)
        page.goto(path.as_uri() + end)
        page.evaluate("document.querySelector('.dslab-lab').focus()")

    yield open_page
    assert errors == []


def with_branches() -> Lab:
    lab = Lab(raft.cluster(5), seed=7, until=1200)
    lab.request("x=1", at=400)
    for node in ("n1", "n2"):
        lab.seek(1200, branch="A")
        lab.crash(node, at=600)
    lab.seek(0, branch="A")
    return lab


def faults(page: Page) -> list[str]:
    page.evaluate(PAINTED)
    cut = page.evaluate(STAGE_IS_CUT)
    return unreadable(page, *NEEDED) + page.evaluate("small.splice(0)") + ["the stage is cut"] * cut


def faults_of_panels(page: Page, until: str) -> Iterator[str]:
    """As the lab is, with its first view, and after each further digit."""
    tab = page.evaluate(TAB)
    for digit in "23456789":
        yield from (f"{tab}: {fault}" for fault in faults(page))
        page.keyboard.press(digit)
        before, tab = tab, page.evaluate(TAB)
        if tab in (before, until):
            return


def test_every_view_can_be_read_from_the_back_row(page: Page, show):
    page.set_viewport_size(SCREENS[0])
    labs = dict(course_labs(*VIEWS)) | {f"{n} servers": Lab(raft.cluster(n), until=220) for n in (14, 30)}
    labs |= {"tree": ten_in_line(), "partitions": crashed_consumer()}
    assert {part for lab in labs.values() for part in lab._parts} == set(PARTS)
    page.emulate_media(reduced_motion="reduce")
    found = []
    for name, lab in labs.items():
        show(lab)
        page.evaluate(TURN, 3)
        found += [f"{name}, {fault}" for fault in faults_of_panels(page, UNTIL_TAB.get(name, "spacetime"))]
    assert not found, "\n".join(found)


def test_two_branches_run_side_by_side(page: Page, show):
    show(with_branches())
    page.keyboard.press("v")
    crashed = page.locator(".dslab-node[aria-label*=crashed]")
    expect(crashed).to_have_count(0)
    page.keyboard.press("End")
    for screen, node in zip(SCREENS, ("n1", "n2"), strict=True):
        page.set_viewport_size(screen)
        assert faults(page) == []
        expect(page.locator(".ds-headline")).to_have_count(2)
        expect(crashed).to_have_attribute("data-node", node)
        assert crashed.bounding_box()["x"] > screen["width"] / 2
        page.keyboard.press("b")
    page.keyboard.press("v")
    expect(page.locator(".ds-headline")).to_have_count(1)
    for keys in ("?", "Escape", "t", "t", "Enter Enter"):  # the legend, the table, Inspect in a server's menu
        for key in keys.split():
            page.keyboard.press(key)
        assert unreadable(page, *NEEDED[:3]) == [], keys
    expect(page.locator(".ds-pop-node")).to_be_visible()


def test_the_remote_stops_at_a_violation_and_says_when_the_run_is_over(page: Page, show):
    [(_, lab)] = course_labs("paxos-own-mind-broken")
    broken = min(verdict["event"] for verdict in lab.branches[0]["verdicts"] if verdict["status"] == "violated")
    show(lab)
    root, stops = page.locator(".dslab-lab"), []
    while not page.evaluate("beyond"):
        stops.append(int(root.get_attribute("data-event")))
        assert page.locator(".dslab-chip:visible").count() == (stops[-1] >= broken)
        page.keyboard.press("PageDown")
        expect(root).to_have_attribute("data-playing", "false")
        page.keyboard.type("]]")  # faster from here on
    assert broken in stops
    assert 3 <= len(stops) <= 10
    for stop in stops[-2::-1]:
        page.keyboard.press("PageUp")
        expect(root).to_have_attribute("data-event", str(stop))
    expect(page.locator(".ds-chip:visible")).to_have_count(0)
    for key in ("PageUp", "Escape", "w"):
        page.keyboard.press(key)
    assert page.evaluate("beyond") == [1, -1]
    assert faults(page) == []


def test_a_press_while_it_plays_jumps_to_the_moment(page: Page, show):
    show(Lab(raft.cluster(3), until=600))
    assert page.evaluate(TURN, 2) == [["true", False], ["false", True]]


def test_the_key_presents_and_the_button_only_makes_room(page: Page, show):
    show(Lab(raft.cluster(5), until=600, start=300, tabs=["Log", "Events"]), "")
    root, tabs = page.locator(".dslab-lab"), page.get_by_role("tablist")
    before = root.bounding_box()
    page.keyboard.press("w")
    assert faults(page) == []
    assert page.evaluate(TAB) == "log"
    page.keyboard.press("w")
    page.evaluate(PAINTED)
    assert (root.bounding_box(), root.get_attribute("data-time-us")) == (before, "300000")
    choose_item(page, "Fill the window")
    expect(tabs).to_be_visible()
    choose_item(page, "Presenter mode")
    expect(tabs).to_be_hidden()
    assert faults(page) == []
    page.keyboard.press("Escape")
    expect(tabs).to_be_visible()


@pytest.mark.own_page
def test_in_a_notebook_one_answers_crashes_and_cuts_while_presenting(page: Page, write_notebook, run_notebook):
    page.set_viewport_size({"width": 1366, "height": 650})
    write_notebook("presenter.ipynb", "from dslab import Lab, Prediction\nfrom dslab.protocols import raft",
                   "question = Prediction('Will one of them lead?', [('a', 'Yes', ''), ('b', 'No', '')], 'a', 400)",
                   "Lab(raft.cluster(5), seed=7, until=900, start=50, predict=question)")
    run_notebook("presenter.ipynb")
    lab = page.locator(".dslab-lab")
    lab.press("w")
    page.keyboard.press("PageDown")
    expect(lab.locator(".ds-notice")).to_contain_text("Answer first.")
    lab.get_by_role("radio").first.check()
    lab.get_by_role("button", name="Certain").click()
    while "is-asking" in lab.get_attribute("class"):
        page.keyboard.press("PageDown")
    page.keyboard.press("1")
    act(lab, "n1", "crash")
    expect(lab.locator(".dslab-node[aria-label*=crashed]")).to_have_attribute("data-node", "n1")
    lab.locator(".ds-tools [data-verb=partition]").click()
    lab.locator(".dslab-node[data-node=n3]").click()
    lab.get_by_role("button", name="Cut 4 links").click()
    expect(lab.locator(".ds-tools [data-verb=heal]")).to_be_in_viewport(ratio=1)
    expect(lab.locator(".ds-act-bar:visible")).to_have_count(0)
    expect(lab.locator(".ds-stage.is-sliding")).to_have_count(0)  # the sides move apart, and captions cross on the way
    assert unreadable(page, *NEEDED) == []
