"""A lab at rest shows only marks that belong to its moment, and its timeline explains itself."""

from __future__ import annotations

import json
from importlib.resources import files

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from dslab import Lab, Trace, at, pbft, raft, show_recording

from .accessibility import axe_violations
from .acts import inspect
from .beside_python import show
from .course_labs import course_labs, edited_lab
from .lanes import seek
from .test_fit import add_steps

RING = ".dslab-node[data-node=n2] .ds-focus-ring"


def on_a_laptop(page: Page, lab: Lab) -> None:
    page.set_viewport_size({"width": 935, "height": 535})
    show(page, lab)


def overflow(words: Locator, box: Locator) -> float:
    """By how many px the words reach beyond the left or the right edge of their box."""
    inner, outer = words.bounding_box(), box.bounding_box()
    return max(outer["x"] - inner["x"], inner["x"] + inner["width"] - outer["x"] - outer["width"])


@pytest.mark.parametrize("details", [False, True], ids=["calm", "details"])
def test_a_calm_lab_drops_the_ring_of_a_click_once_it_has_moved_on(page: Page, details: bool) -> None:
    on_a_laptop(page, Lab(raft.cluster(3), seed=1, start=500, details=details))
    node = page.locator(".dslab-node[data-node=n2]")
    node.click()
    page.keyboard.press("Escape")
    expect(node).to_have_attribute("aria-current", "true")
    page.get_by_role("button", name="Step", exact=True).click()
    expect(page.locator(RING)).to_be_visible(visible=details)


def test_an_inspected_server_keeps_its_ring(page: Page) -> None:
    on_a_laptop(page, Lab(raft.cluster(3), seed=1, start=500, details=False))
    inspect(page, "n2")
    page.get_by_role("button", name="Step", exact=True).click()
    expect(page.locator(RING)).to_be_visible()


def test_a_failure_shows_the_aligned_logs_and_hides_routine_dots_until_they_are_pointed_at(page: Page) -> None:
    lab = edited_lab("commit-break", "title=", "details=False, title=")
    lab.crash("n1", at=352)
    on_a_laptop(page, lab)
    failures = [verdict for verdict in lab.branches[-1]["verdicts"] if verdict["status"] == "violated"]
    seek(page, min(verdict["time_us"] for verdict in failures))
    expect(page.locator(".ds-log-head:visible")).to_have_count(5)
    expect(page.locator(".ds-logslot")).to_have_count(0)
    dot = page.locator(".dslab-message.is-routine").first
    expect(dot).to_have_css("opacity", "0")
    page.locator(".ds-stage").hover()
    expect(dot).not_to_have_css("opacity", "0")


def test_routine_dots_are_hidden_where_a_step_stops_play_and_return_with_the_next_event(page: Page) -> None:
    on_a_laptop(page, Lab(raft.cluster(3), seed=1, until=1000, picture="Cluster", details=False))
    add_steps(page, {"Wait for a leader.": "delivered('AppendEntries')"})
    page.get_by_role("button", name="Play", exact=True).click()
    dot = page.locator(".dslab-message.is-routine").first
    expect(dot).to_have_css("opacity", "0", timeout=30_000)
    page.get_by_role("button", name="Step back", exact=True).click()
    expect(dot).not_to_have_css("opacity", "0")


@pytest.mark.notebook("01-introduction")
def test_the_arrow_of_a_reply_goes_once_a_newer_reply_has_arrived(page: Page) -> None:
    lab = edited_lab("time-own", "ntp.cases.UNEVEN_LINK", "[]")  # every message takes the same time
    lab.skew("server", offset=-1000, at=0)
    on_a_laptop(page, lab)
    add_steps(page, {"Press play.": ""})
    seek(page, 620_000)
    expect(page.locator(".ds-cause text")).to_have_text("t2=-450 t3=-440")
    seek(page, 1_700_000)
    expect(page.locator(".ds-cause > *")).to_have_count(0)


@pytest.mark.notebook("07-lab-kafka")
def test_a_consumer_among_the_servers_has_a_box(page: Page) -> None:
    [(_, lab)] = course_labs("twice-predict")
    on_a_laptop(page, lab)
    assert overflow(page.locator(".ds-caption[data-of=c1] text"), page.locator("[data-node=c1] rect.ds-nf")) < -1


def test_no_round_of_many_arrows_is_left_standing(page: Page) -> None:
    lab = Lab(pbft.cluster(), schedule=[at(0, "request", command="x=1")], until=200, picture="Cluster", details=False)
    on_a_laptop(page, lab)
    counts = []
    for ms in range(0, 200, 10):
        seek(page, 1000 * ms)
        counts.append(page.locator(".ds-cause > path").count())
    assert 0 < max(counts) <= 8


def test_a_round_of_many_equal_messages_has_one_label(page: Page) -> None:
    system = pbft.cluster(latency=10, disk=0)
    lab = Lab(system, schedule=[at(0, "request", command="x=1")], until=200, picture="Cluster", details=False)
    on_a_laptop(page, lab)
    seek(page, 35_000)
    expect(page.locator(".dslab-message")).to_have_count(12)
    expect(page.locator(".dslab-message:not(.is-folded)")).to_have_count(1)


def test_a_tally_is_about_the_number_on_which_replicas_disagree(page: Page) -> None:
    case = pbft.cases.ONE_MORE_NODE
    system = pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2, latency=10, disk=0)
    on_a_laptop(page, Lab(system, schedule=case.schedule, until=100, picture="Cluster", details=False))
    seek(page, 62_000)
    for server, quorum in ("n2", ["n1", "n2", "n3"]), ("n4", ["n1", "n4", "n5"]):
        seats = page.locator(f".ds-tally[data-of={server}] .ds-tally-taken")
        expect(seats).to_have_count(3)
        assert sorted(seats.all_text_contents()) == quorum


@pytest.mark.parametrize("gesture", ["hover", "key", "tap"])
def test_a_fault_on_the_timeline_is_named_on_demand(browser: Browser, gesture: str) -> None:
    with browser.new_context(has_touch=gesture == "tap") as context:
        page = context.new_page()
        on_a_laptop(
            page,
            Lab(raft.cluster(3), seed=1, schedule=[at(300, "crash", node="n1")], start=600, until=1000, details=False),
        )
        expect(page.locator(".ds-fault-line")).to_have_count(1)
        button = page.locator(".ds-fault-button")
        read_tip = "el => getComputedStyle(el, '::after').content"
        assert button.evaluate(read_tip) == "none"
        if gesture == "tap":
            button.tap()
            expect(page.locator(".ds-fault-form b:visible")).to_have_text("n1 down")
            return
        if gesture == "hover":
            button.hover()
        else:
            page.get_by_role("slider", name="Time").press("Tab")
        assert button.evaluate(read_tip) == '"n1 down"'


def test_a_long_run_offers_the_way_back_and_its_time_fits(page: Page, axe) -> None:
    on_a_laptop(page, Lab(raft.cluster(1), seed=1, until=13_000, details=False))
    back = page.locator(".ds-time").get_by_role("button", name="To start")
    expect(back).to_be_hidden()
    seek(page, 12_888_000)
    assert overflow(page.locator(".ds-ph-pill + text"), page.locator(".ds-ph-pill")) < -2
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-time") == []
    back.press("Enter")
    expect(page.locator(".dslab-lab")).to_have_attribute("data-time-us", "0")
    expect(back).to_be_hidden()
    expect(page.get_by_role("slider", name="Time")).to_be_focused()


def test_the_box_of_a_client_holds_its_name(page: Page) -> None:
    recording = json.loads((files("dslab.lessons.kafka") / "recorded/crash_in_a_transaction.json").read_text("utf-8"))
    on_a_laptop(page, show_recording(Trace.from_json(json.dumps(recording["trace"]).replace('"c2"', '"shop"'))))
    page.locator(".dslab-lab").press("End")
    for name in ("c1", "shop"):
        words, box = f".ds-caption[data-of={name}] text:visible", f"[data-node={name}] rect.ds-nf:visible"
        assert overflow(page.locator(words), page.locator(box)) < -1
