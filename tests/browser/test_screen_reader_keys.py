"""Every picture can be used by keys, and has the roles at which a screen reader passes them on.

The accessibility statement relies on these tests for WCAG 2.1.1, 2.4.3 and 2.5.7.
"""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from dslab import Lab, chord, raft, transfer

from .beside_python import answer, show
from .perform_steps import Student
from .test_performed_steps import choose_by_keys, press_until

LISTEN = """region => {
  window.heard = [];
  new MutationObserver(() => heard.push(region.textContent)).observe(region, { childList: true });
}"""


@pytest.fixture(autouse=True)
def still_page(page):
    page.set_viewport_size({"width": 1366, "height": 650})
    page.emulate_media(reduced_motion="reduce")


def press(page, *keys):
    for key in keys:
        page.keyboard.press(key)


def at_server(page, system, **options):
    lab = Lab(system, seed=7, until=1000, **options)
    show(page, lab)
    server = page.get_by_role("toolbar").locator(".dslab-node[data-node=n1]:visible")
    server.focus()
    assert server.get_attribute("aria-pressed") is None
    return lab


@pytest.mark.parametrize("picture", ["Cluster", "Lanes", "Ring", "Table"])
def test_a_partition_is_chosen_by_keys_and_announced_once(page, picture):
    system = chord.cluster(5) if picture == "Ring" else raft.cluster(3)
    lab = at_server(page, system, picture="Lanes" if picture == "Lanes" else None)
    if picture == "Table":
        press(page, "t")
    page.get_by_role("button", name="Partition").press("Enter")
    before = page.locator(":focus").aria_snapshot()
    press(page, "Enter")
    expect(page.locator("[aria-live]", has_text="n1 is on the chosen side")).to_have_count(1)
    assert page.locator(":focus").aria_snapshot() == before
    press_until(page, "Shift+Tab", "button:has-text('Cut')")
    press(page, "Enter")
    answer(page, lab)
    assert ["n1"] in lab.schedule()[-1]["groups"]


def test_the_table_keeps_the_focus_and_takes_the_keys_of_the_picture(page):
    lab = at_server(page, raft.cluster(3), start=600)
    press(page, "t", "ArrowDown", "ArrowRight", "k")
    answer(page, lab)
    assert [(action["do"], action["node"]) for action in lab.schedule()] == [("crash", "n2")]
    press(page, "End")
    expect(page.get_by_role("grid").locator("td:focus")).to_contain_text("crashed")
    expect(page.locator(".ds-turns [role=option]").last).to_be_attached()
    expect(page.locator(".ds-turns [aria-selected=true]")).to_have_count(0)
    press(page, "Enter")
    expect(page.get_by_role("menu", name="n2")).to_be_visible()
    press(page, "Escape", "t")
    expect(page.locator("svg [data-node=n2]")).to_be_focused()


def test_a_message_is_dropped_from_the_table(page):
    lab = at_server(page, transfer.bank(), start=44)
    press(page, "t", "m", "ArrowDown")
    number = int(page.locator(":focus").get_attribute("data-message"))
    press(page, "Enter", "ArrowDown", "Enter")
    answer(page, lab)
    assert [(action["do"], action["message"]) for action in lab.schedule()] == [("drop", number)]


def test_a_focused_server_tells_its_finger_table(page):
    at_server(page, chord.steps.routed(10, period=500))
    press(page, "ArrowRight")
    fingers = [(9, "n3"), (10, "n3"), (12, "n3"), (16, "n4"), (24, "n5"), (40, "n7")]  # of n2, at position 8
    text = "; ".join(f"finger {i}, start {start}: {node}" for i, (start, node) in enumerate(fingers))
    expect(page.locator(":focus")).to_have_accessible_description(text)


def test_the_slow_write_of_the_quorum_lesson_arrives_earlier_by_keys(page):
    student = Student(page, "quorum-sizes")
    student.perform(0, "edit = 2, 2 => = 1, 2; play")
    page.locator(".ds-lane-window").focus()
    press_until(page, "ArrowLeft", "[aria-label*='x=5'][aria-label*='n1 to n3']")
    choose_by_keys(student, "Earlier…")
    assert 1 in student.watch(step=1).ticked


def test_keys_replace_the_clicks_on_the_lane_of_the_printer(page):
    student = Student(page, "rpc-break")
    for step, (before, keys) in enumerate([("", ""), ("edit PrintsFirst => SavesFirst", ""), ("Start over", ",,")]):
        if before:
            student._make(before, student._text_of(step))
            answer(page, student.lab)
        page.locator(".dslab-node[data-node=n1]").focus()
        press(page, *keys)
        choose_by_keys(student, "Crash and restart")
        press(page, "Space")
        assert step in student.watch(step=step).ticked


@pytest.mark.parametrize(
    ("name", "step", "words"),
    [
        ("vector-break", 1, ["Ben to Cem"]),
        ("paxos-predict-own-mind", 0, ["Accept", "p1 to a2"]),
        ("transfer-break", 0, ["Commit", "n1 to n3"]),
    ],
)
def test_the_proposed_delay_replaces_a_drag(page, name, step, words):
    student = Student(page, name, plays_first=True)
    page.locator(".ds-lane-window").focus()
    press_until(page, "ArrowLeft", "".join(f"[aria-label*='{word}' i]" for word in words))
    choose_by_keys(student, "Delay…")
    assert step in student.watch(step=step).ticked


def test_the_reply_is_delayed_past_the_retry_by_keys(page):
    student = Student(page, "lost-play", plays_first=True)
    page.locator(".ds-lane-window").press("ArrowLeft")
    expect(page.locator(":focus")).to_have_accessible_description(
        "in transit from 50 to 100 ms. "
        "Marked for this step: the message from n1 to c1. It should arrive below “timer: retry”."
    )
    press(page, "Enter", "ArrowDown", "Enter", *"300", "Enter")
    answer(page, student.lab)
    student.perform(0, "")


@pytest.mark.parametrize("motion", ["reduce", "no-preference"])
def test_a_crash_is_announced_once(page, motion):
    page.emulate_media(reduced_motion=motion)
    lab = at_server(page, raft.cluster(3), start=400)
    page.locator(".dslab-lab > [aria-live]").evaluate(LISTEN)
    press(page, "k")
    answer(page, lab)
    page.wait_for_function("heard.join().includes('crashes')")
    if motion == "reduce":
        press(page, " ")
    page.wait_for_function("/election|wins|becomes leader/.test(heard.join())")
    assert " ".join(page.evaluate("heard")).count("crashes") == 1


@pytest.mark.parametrize(("cell", "name"), [("dead-wait", "n1, primary"), ("rpc-own", "n1, ")])
def test_the_name_of_a_server_has_no_raw_field(page, cell, name):
    student = Student(page, cell, plays_first=True)
    server = student.page.locator(".dslab-node[data-node=n1]:visible")
    assert server.get_attribute("aria-label").startswith(name)
    expect(server).not_to_have_accessible_name(re.compile(r"[][{}_]|\bhas\b.*\bhas\b"))
