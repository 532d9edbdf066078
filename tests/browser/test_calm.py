"""A lab with a task or a prediction shows one sentence, and keeps everything else within reach."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from dslab import DslabError, Lab, Prediction, at, raft

from .accessibility import axe_violations
from .beside_python import show
from .course_labs import course_labs, edited_lab
from .tabs import open_tab, use_control
from .test_fit import ADD_TASK, STATIC, add_steps, draw, join

ROOM = 935, 525


def elected(**options):
    return Lab(raft.cluster(3), seed=1, until=600, start=500, **options)


def details(page):
    return page.get_by_role("button", name="Details")


def play_and_pause(page):
    page.evaluate("() => { const play = document.querySelector('.ds-play'); play.click(); play.click(); }")


def test_a_task_or_a_prediction_makes_a_lab_calm_unless_its_cell_decides(page):
    question = Prediction("Who leads?", [("a", "n1", "No."), ("b", "n2", "Yes.")], "b", 600)
    for options, has_task, is_calm in (
        ({}, False, False),
        ({}, True, True),
        ({"predict": question}, False, True),
        ({"details": False}, False, True),
        ({"details": True}, True, False),
    ):
        draw(page, elected(**options), *ROOM)
        if has_task:
            add_steps(page, {"Press play.": ""})
        expect(details(page)).to_be_visible(visible=is_calm)
        expect(page.locator(".ds-side")).to_be_visible(visible=not is_calm)
    with pytest.raises(DslabError, match="details must be True"):
        elected(details="no")


def test_details_works_by_keyboard_and_is_remembered_after_a_reload(page, axe, tmp_path):
    path = tmp_path / "page.html"
    path.write_text("<!doctype html>")
    page.goto(path.as_uri())  # a blank page has no storage
    draw(page, elected(details=False), *ROOM)
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-column, .ds-transport") == []
    expect(details(page)).to_have_attribute("aria-expanded", "false")
    details(page).press("Enter")
    expect(details(page)).to_have_attribute("aria-expanded", "true")
    expect(details(page)).to_be_focused()
    page.reload()
    draw(page, elected(details=False), *ROOM)
    for part in ".ds-turns", ".ds-log", ".ds-speed":
        expect(page.locator(part)).to_be_visible()


def test_details_works_without_storage(page):
    show(page, elected(details=False))
    assert page.evaluate("() => { try { localStorage; } catch { return 'forbidden'; } }") == "forbidden"
    for is_open in True, False:
        details(page).click()
        expect(page.locator(".ds-turns")).to_be_visible(visible=is_open)


def test_a_view_comes_with_the_step_that_names_it_or_from_the_menu(page):
    draw(page, elected(), *ROOM)
    script = join(STATIC.parent / "labextensions" / "dslab" / "steps.js") + ADD_TASK
    html = "<ol><li>Press play.<li>Watch <em>Events</em>.<li>Crash n1.</ol>"
    page.evaluate(f"([html, conditions]) => {{ {script} }}", [html, []])
    side = page.locator(".ds-side")
    expect(side).to_be_hidden()
    page.get_by_role("button", name="Next instruction").click()
    expect(side.locator(".ds-events")).to_be_visible()
    page.get_by_role("button", name="Next instruction").click()
    expect(side).to_be_hidden()
    open_tab(page, "links")
    expect(side).to_be_visible()
    page.locator(".ds-tabs").get_by_role("button", name="Close").click()
    expect(side).to_be_hidden()


def test_a_result_is_never_the_heading_of_a_situation_but_a_step_tells_it(page):
    lab = Lab(
        raft.cluster(3), seed=1, until=900, start=800, details=False, schedule=[at(500, "request", command="x=1")]
    )
    [result] = [event for event in lab.trace().events if event.kind == "complete"]
    draw(page, lab, *ROOM)
    play_and_pause(page)
    expect(page.locator(".ds-headline")).not_to_contain_text("result")
    expect(page.locator(".ds-headline")).to_contain_text("x=1")
    while int(page.locator(".dslab-lab").get_attribute("data-event")) > result.id:
        page.locator("[data-control=stepback]").dispatch_event("click")
    expect(page.locator(".ds-headline")).to_contain_text("c1 receives the result")


@pytest.mark.notebook("02-consensus")
def test_a_failure_is_the_heading_and_its_cause_follows(page):
    [(_, lab)] = course_labs("paxos-own-mind-broken")
    draw(page, lab, *ROOM)
    add_steps(page, {"Press Step.": ""})
    failure, cause = page.locator(".ds-failure"), page.locator(".ds-say p")
    expect(page.get_by_text("Breaks at")).to_be_hidden()
    while not failure.count():
        use_control(page, "step")
    expect(page.locator(".ds-headline")).to_be_empty()
    expect(cause).to_contain_text("a3")
    assert failure.bounding_box()["y"] < cause.bounding_box()["y"]


@pytest.mark.notebook("02-consensus")
def test_a_goal_is_not_praised_beside_a_task(page):
    [(_, lab)] = course_labs("election-break")
    turn = {
        "event": lab.cursor["event"],
        "headline": "n3 leads",
        "reason": "Goal reached.",
        "major": False,
        "goal": True,
    }
    lab.branches = [{**lab.branches[0], "story": {"turns": [turn], "situations": []}}]
    draw(page, lab, *ROOM)
    follow = "lab => lab.dispatchEvent(new CustomEvent('dslab-follow', { detail: { us: 50001, telling: true } }))"
    page.locator(".dslab-lab").evaluate(follow)
    expect(page.locator(".ds-say")).to_contain_text("Goal reached")
    add_steps(page, {"Break the election.": ""})
    expect(page.locator(".ds-say")).to_have_text("n3 leads")


@pytest.mark.notebook("01-introduction")
def test_an_old_violation_is_a_quiet_link_to_its_moment(page):
    lab = edited_lab("time-own", "ntp.cases.UNEVEN_LINK", "[]")  # every message takes the same time
    lab.skew("server", offset=-1000, at=0)
    lab.seek(1700)
    draw(page, lab, *ROOM)
    add_steps(page, {"Press play.": ""})
    expect(page.locator(".ds-failure, .ds-blame")).to_have_count(0)
    expect(page.locator(".ds-headline")).not_to_be_empty()
    page.get_by_role("button", name="“Contains the true time” was violated at 0.200 s").click()
    expect(page.locator(".ds-failure")).to_contain_text("the true time is 200")
    expect(page.locator(".ds-blame").first).to_be_visible()
    expect(page.locator(".ds-headline")).to_be_empty()
