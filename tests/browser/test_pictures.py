"""A saved picture starts its lab. Clocks and Spanner agree with their runs, and no value or entry is cut or covered."""

from __future__ import annotations

import re
from itertools import pairwise, product

import pytest
from playwright.sync_api import Page

from dslab import Lab, show_without
from dslab.protocols import ntp, raft, spanner
from dslab.protocols.ntp.theory import Bounding
from dslab.protocols.raft.theory import PROOF
from dslab.sim import System
from dslab.sim.case import at
from dslab.sim.schedule import Action

from .acts import act
from .assertions import expect
from .conftest import free_port
from .test_fit import MISFITS, draw, last_action

COVERED = """() => {
  const boxes = selector => [...document.querySelectorAll(selector)].map(el => el.getBoundingClientRect());
  const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const marks = boxes('.ds-cell .ds-marker'), [room] = boxes('.ds-log-scroll');
  return boxes('.ds-entry').map(entry => entry.bottom > room.bottom || marks.some(mark => meet(mark, entry)));
}"""


def open_at(page: Page, system: System, schedule: list[Action], ms: int, width: int = 935) -> None:
    lab = Lab(system, seed=1, schedule=schedule, until=ms + 100)
    lab.seek(ms)
    draw(page, lab, width, 500)
    assert page.evaluate(MISFITS, None) == []


def number_after(page: Page, words: str) -> int:
    return int(re.findall(rf"{words} (\d+)", page.locator(".ds-clocks svg").get_attribute("aria-label"))[0])


@pytest.mark.notebook("00-start-here")
def test_three_clicks_lead_from_the_first_screen_to_a_new_leader(page: Page, lab_url: str) -> None:
    page.set_viewport_size({"width": 1366, "height": 650})
    page.goto(f"{lab_url}/lab/workspaces/first-{free_port()}/tree/00-start-here.ipynb?reset")
    picture = page.locator(".dslab-saved img")
    expect(picture).to_be_in_viewport(ratio=1)
    picture.click()
    leader = page.locator(".dslab-node:has(.ds-crown)")
    expect(leader).to_be_in_viewport(ratio=1)
    first = leader.get_attribute("data-node")
    act(page, first, "crash", play=True)
    expect(page.locator(f".dslab-node:not([data-node={first}]) .ds-crown")).to_be_in_viewport()


def test_a_right_interval_contains_the_true_time_also_between_two_readings(page: Page) -> None:
    widths = []
    for ms in (1_750, 2_790):
        open_at(page, ntp.bounding(Bounding), [at(1_500, "crash", node="server")], ms)
        earliest, latest = number_after(page, "now: earliest"), number_after(page, "latest")
        assert earliest < number_after(page, "true time") == ms < latest
        widths.append(latest - earliest)
    assert widths[1] - widths[0] == pytest.approx(1_000 / 0.95 - 1_000 / 1.05, abs=2)


@pytest.mark.parametrize(("fault", "words", "bands"), [
    (at(900, "crash", node="client"), "The client is down", 0),
    (at(900, "pause", node="client"), "The client is paused", 0),
    (at(900, "partition", groups=[["client"]]), "The link is cut", 1),
    (at(0, "skew", node="server", offset=-1_000), "misses the true time", 1),
])
def test_the_clocks_show_a_fault(page: Page, fault: Action, words: str, bands: int) -> None:
    open_at(page, ntp.bounding(Bounding), [fault], 1_500)
    expect(page.locator(".ds-clocks")).to_contain_text(words)
    expect(page.locator("rect.ds-time-band")).to_have_count(bands)


def test_a_wall_clock_that_is_set_jumps(page: Page) -> None:
    open_at(page, ntp.timeouts.waiting(), [*ntp.cases.NO_REPLY, at(300, "skew", node="client", offset=-900)], 800)
    points = re.findall(r"([\d.]+) ([\d.]+)", page.locator(".ds-time-line").last.get_attribute("d"))
    assert [x == next_x for (x, y), (next_x, next_y) in pairwise(points) if float(next_y) > float(y)] == [True]


def test_the_average_breaks_at_a_crash(page: Page) -> None:
    open_at(page, ntp.estimating(20), [at(700, "crash", node="client"), at(900, "restart", node="client")], 1_500)
    assert page.locator(".ds-time-line").last.get_attribute("d").count("M") == 2


def test_no_message_covers_the_value_of_the_leader_that_it_leaves(page: Page) -> None:
    open_at(page, spanner.database(replicas=3, clients=1), list(spanner.questions.BOTH_KEYS), 95, width=1_000)
    boxes = "all => all.map(one => one.getBoundingClientRect().toJSON())"
    values = page.locator(".ds-labels [data-of=us1] .ds-node-value").evaluate_all(boxes)
    chips = page.locator(".dslab-message text:visible").evaluate_all(boxes)
    assert values and page.locator(".dslab-message").count()
    for a, b in product(values, chips):
        assert a["right"] <= b["left"] or b["right"] <= a["left"] or a["bottom"] <= b["top"] or b["bottom"] <= a["top"]


def test_a_timestamp_waits_for_earliest_on_its_leaders_own_clock(page: Page) -> None:
    skew = at(10, "skew", node="eu1", offset=50, rate=1.1)
    open_at(page, spanner.database(), [skew, *spanner.questions.party()], 110)
    assert number_after(page, "passes") == 60 + 22 + 100        # the write arrives 20 ms after the skew
    assert number_after(page, "earliest") == 60 + 110 - 100
    expect(page.locator(".ds-time-pin.is-waiting")).to_have_count(1)


def test_a_leader_that_reaches_only_the_other_group_does_not_speak_for_its_own(page: Page) -> None:
    faults = [at(95, "crash", node="eu2"), at(95, "partition", groups=[["eu3"]])]
    open_at(page, spanner.database(replicas=3, clients=1), [*spanner.questions.BOTH_KEYS, *faults], 150)
    expect(page.locator(".ds-paxos-group")).to_contain_text(["no majority", "holds locks"])
    expect(page.locator(".ds-time-band")).to_have_attribute("data-group", "us")
    act(page, "us1", "crash")
    assert last_action(page)["args"] == {"node": "us1"}


@pytest.mark.parametrize("width", [320, 848])
def test_the_timestamps_of_the_party_are_whole(page: Page, width: int) -> None:
    open_at(page, spanner.database(spanner.variants.NoWait), spanner.questions.HASTY_PARTY, 110, width)
    expect(page.locator(".ds-label")).to_contain_text(["private at 210", "party at 70"])


def test_no_entry_of_a_log_is_covered_or_cut(page: Page) -> None:
    open_at(page, raft.cluster(5), [at(400, "request", command="x=1"), at(500, "request", command="x=2")], 900)
    assert page.evaluate(COVERED) == [False] * 10
    lab = show_without(PROOF, "R17")
    lab.seek(338)
    draw(page, lab, 935, 470)
    page.wait_for_function(f"({COVERED})().join() === 'false,false,false,false'")
