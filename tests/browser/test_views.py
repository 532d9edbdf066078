"""The protocols' views in the course's own labs: their numbers agree with the trace, and their labels can be read."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import consistent_hashing, hash_table
from dslab.protocols.identifiers import identifier

from .course_labs import course_labs
from .tabs import open_tab

pytestmark = pytest.mark.notebook("02-consensus", "03-storage", "chord-and-kademlia", "rings", "paxos-in-depth")

LABEL_FAULTS = """(picture) => {
  const room = picture.getBoundingClientRect();
  const labels = [...document.querySelectorAll(".ds-ring-picture :is(text, .ds-ring-legend > span), .ds-tools button")]
    .filter((label) => label.getClientRects().length)
    .map((label) => [label.textContent, label.getBoundingClientRect()]);
  const meet = (a, b) => Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > 1;
  const inside = (a) => Math.min(a.left - room.left, room.right - a.right, a.top - room.top, room.bottom - a.bottom);
  return labels.flatMap(([text, box], i) => [
    ...inside(box) < -1 ? [`${text} is cut`] : [],
    ...labels.slice(0, i).filter(([, other]) => meet(box, other)).map(([other]) => `${text} lies on ${other}`),
  ]);
}"""
TWO_FRAMES = "() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"


def show(page: Page, lab: Lab, folder: Path, tab: str | None = None) -> None:
    lab.export_html(folder / "lab.html")
    page.set_viewport_size({"width": 1060, "height": 600})
    page.goto((folder / "lab.html").as_uri())
    expect(page.locator(".dslab-lab")).to_have_attribute("data-event", re.compile("."))
    if tab:
        open_tab(page, tab)


def lab_of(cell: str) -> Lab:
    return dict(course_labs(cell))[cell]


@pytest.mark.parametrize(("cell", "ms", "position"), [
    ("kademlia-play", 140, "166"), ("chord-play-lookup", 200, "at 8"), ("shares-break", 4_700, "0"),
])
def test_every_server_is_named_and_no_labels_overlap(page: Page, tmp_path: Path, cell: str, ms: int, position: str):
    lab = lab_of(cell)
    lab.seek(ms)
    show(page, lab, tmp_path)
    picture = page.locator(".ds-ring-picture")
    for width, layout in ((1060, "wide"), (740, "one"), (340, "small")):
        page.set_viewport_size({"width": width, "height": 600})
        expect(page.locator(".dslab-lab")).to_have_attribute("data-layout", layout)
        page.evaluate(TWO_FRAMES)
        labels = picture.locator("text").all_text_contents()
        assert set(lab.spec["servers"]) <= {label.split()[0] for label in labels}, width
        assert any(label.startswith(position) for label in labels), width
        assert picture.evaluate(LABEL_FAULTS) == [], width


@pytest.mark.parametrize("server", [consistent_hashing.Server, consistent_hashing.variants.Modulo])
def test_churn_agrees_with_the_keys_in_the_trace(page: Page, tmp_path: Path, server: type):
    case = consistent_hashing.cases.ONE_MORE
    system = consistent_hashing.cases.stage(6, server=server, clients=4)
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=case.until, start=4_000)
    trace = lab.trace()
    join = next(event.id for event in trace.events if event.kind == "join")
    before, after = ({(node, key) for node, state in trace.state_at(event).items() for key in state.get("keys", ())}
                     for event in (join - 1, trace.events[-1].id))
    show(page, lab, tmp_path, "churn")
    expect(page.locator(".ds-churn")).to_contain_text(f"{len(after - before)} of {len(before)} replicas (of 60 keys)")
    moves = re.findall(r"from (n\d) to (n\d): (.*)", page.locator(".ds-churn-moves").inner_text())
    told = [(giver, taker, int(key)) for giver, taker, keys in moves for key in keys.split(", ")]
    assert Counter((taker, key) for _, taker, key in told) == Counter(after - before)
    assert Counter((giver, key) for giver, _, key in told) == Counter(before - after)


def test_the_lab_of_the_students_ring_shows_how_many_replicas_moved(page: Page, tmp_path: Path):
    lab = lab_of("placement-again")
    lab.seek(3_300)
    show(page, lab, tmp_path, "churn")
    expect(page.locator(".ds-ring-legend")).to_contain_text("14 moved")
    expect(page.locator(".ds-churn").get_by_text("14 of 120 replicas")).to_be_in_viewport()


def test_the_ninth_key_makes_the_table_grow(page: Page, tmp_path: Path):
    lab = lab_of("placement-table")
    lab.request("a=1")
    lab.seek(400)
    show(page, lab, tmp_path, "buckets")
    hashes = {f"k{i}": identifier(f"k{i}", hash_table.BITS) for i in range(1, 9)}
    buckets = page.locator(".ds-buckets li").all_text_contents()
    assert all(key in buckets[number % 8] for key, number in hashes.items())
    moved = sum(number % 4 != number % 8 for number in hashes.values())
    expect(page.locator(".ds-inset-note")).to_contain_text(f"from 4 to 8 buckets, {moved} of 8 keys moved")


def test_phases_fit_and_show_the_quorum_of_the_running_replicas(page: Page, tmp_path: Path):
    lab = lab_of("liars-predict-five")
    lab.answer("safer")
    lab.seek(lab.spec["predict"]["reveal_us"] / 1000)
    show(page, lab, tmp_path, "phases")
    expect(page.locator(".ds-phases caption")).to_contain_text("3 form a quorum")
    for scroller in (".ds-side", ".ds-phases .ds-inset-scroll"):
        assert page.locator(scroller).evaluate("e => e.scrollWidth <= e.clientWidth")


def test_ballots_show_only_facts_while_a_question_is_open(page: Page, tmp_path: Path):
    show(page, lab_of("paxos-predict-commonest"), tmp_path, "ballots")
    expect(page.locator(".ds-proposers")).to_contain_text("heard 1.p1 v from a1")
    expect(page.locator(".ds-ballots")).not_to_contain_text(re.compile("must|quorum|highest|is chosen|chosen by"))
