"""A lab follows its reader: steps tick, clients keep their replies, and one can start over."""

from __future__ import annotations

import re

from playwright.sync_api import Page, expect

from dslab import Lab, at, raft
from dslab.protocols import quorum, ring

from .acts import stay_paused
from .beside_python import answer, show
from .course_labs import course_labs
from .tabs import choose_item
from .test_fit import add_steps

CUT = at(400, "partition", groups=[["n1", "n2"], ["n3", "n4", "n5"]])


def press(page: Page, lab: Lab, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()
    answer(page, lab)


def test_the_majority_answers_while_the_other_sides_client_waits(page: Page) -> None:
    lab = Lab(raft.cluster(5, clients=2), seed=7, schedule=[CUT], start=400, until=3000, speed=2, tab="Log")
    page.set_viewport_size({"width": 935, "height": 535})
    show(page, lab)
    add_steps(page, {"Play.": "count(role == 'leader') == 2", "Who gets a reply?": "answered('x=1')", "Heal.": ""})
    root, row, requests = (page.locator(name) for name in (".dslab-lab", ".ds-task", ".ds-client-list text"))
    press(page, lab, "Play")
    expect(row).to_contain_text("Step 2 of 3")
    expect(root).to_have_attribute("data-playing", "false")
    expect(page.locator(".dslab-node[data-role=leader]")).to_have_count(2)
    for command, server, client in (("x=2", "n1", "c1"), ("x=1", "n4", "c2")):
        press(page, lab, "Request")
        form = page.get_by_role("form", name="Client request")
        expect(form.get_by_label("From")).to_have_value(client)
        form.get_by_label("Command").fill(command)
        form.get_by_label("To").select_option(server)
        stay_paused(page)
        press(page, lab, "Send")
    press(page, lab, "Play")
    expect(row).to_contain_text("Step 2 done")
    expect(requests).to_have_text(["x=2 waiting", "x=1 done"])
    expect(page.locator(".dslab-node[data-node=c2]")).to_be_visible()
    choose_item(page, "Properties")
    expect(page.locator(".dslab-chip[data-status=reached]:visible")).to_have_count(2)
    press(page, lab, "Start over")
    expect(row).to_contain_text("Step 1 of 3")
    expect(root).to_have_attribute("data-time-us", "400000")
    expect(requests).to_have_count(0)
    expect(page.locator(".dslab-chip.is-waiting")).to_be_visible()
    assert len(lab.schedule()) == 1


def test_play_at_the_end_goes_on_with_the_work_under_way(page: Page) -> None:
    lab = Lab(raft.cluster(5), seed=7, schedule=[at(400, "request", command="x=1")], start=401, until=401, speed=0.2)
    show(page, lab)
    for _ in range(2):
        press(page, lab, "Play")
        assert lab.trace().until_us > 401_000
        expect(page.locator(".ds-client-list")).not_to_contain_text("waiting")
        press(page, lab, "Start over")


def test_a_lab_that_opens_before_its_failure_says_when_it_comes(page: Page) -> None:
    def nobody_leads(world):
        return "a server leads" if any(server.role == "leader" for server in world.servers) else None

    lab = Lab(raft.cluster(3), until=600, speed=2, properties=[nobody_leads])
    show(page, lab)
    chips, when = page.get_by_role("group", name="Property alerts"), lab.verdicts()[-1].time_us // 10_000 / 100
    expect(chips.get_by_text(f"Breaks at {when:.2f}")).to_be_visible()
    press(page, lab, "Play")
    expect(chips).to_contain_text("Violated")
    expect(chips).not_to_contain_text("Breaks")


def test_a_dead_end_and_a_broken_assumption_can_be_read_whole(page: Page) -> None:
    page.set_viewport_size({"width": 935, "height": 535})
    lab = Lab(ring.cluster(6, latency=10, clients=0), schedule=[at(5, "crash", node="n3")])
    show(page, lab)
    expect(page.locator(".ds-say")).not_to_contain_text("Nothing more")
    choose_item(page, "To end")
    answer(page, lab)
    expect(page.locator(".ds-say")).to_contain_text(re.compile("Nothing more will happen.*n3"))
    (_, lab), = course_labs("chord-play-lookup")
    lab.partition([["n2"]], at=3)
    lab._extend(lab.branch, 4_000_000)
    lab.seek(4_000)
    show(page, lab)
    add_steps(page, {"Play.": ""})
    page.locator(".ds-chips .dslab-chip").click()
    expect(page.locator(".ds-assumption")).to_be_in_viewport(ratio=1)


def test_a_client_that_was_told_of_a_failure_waits_no_longer(page: Page) -> None:
    schedule = [at(1, "partition", groups=[["n1"]]), at(5, "request", command="x=1", to="n1"),
                at(6, "request", command="x=2", to="n2")]
    show(page, Lab(quorum.cluster(3, clients=1), schedule=schedule, start=7, until=5_000, picture="Cluster"))
    expect(page.locator(".ds-client-list text")).to_have_text(["x=1 waiting", "x=2 queued"])
    choose_item(page, "To end")
    expect(page.locator(".ds-client-list text")).to_have_text(["x=1 failed", "x=2 done"])


def test_a_calm_lab_of_threads_keeps_its_sentence_and_leaves_the_rest_to_details(page: Page) -> None:
    (_, lab), = course_labs("many-predict")
    lab.answer(lab.spec["predict"]["options"][0]["id"])
    lab.seek(lab.spec["predict"]["reveal_us"] / 1000)
    show(page, lab)
    expect(page.locator(".ds-headline")).to_be_visible()
    expect(page.locator(".ds-th-results")).to_be_hidden()
    page.get_by_role("button", name="Details").click()
    expect(page.locator(".ds-th-results")).to_be_visible()


def test_a_lab_of_threads_starts_over(page: Page) -> None:
    (_, lab), = course_labs("many-play")
    show(page, lab)
    press(page, lab, "Step t2")
    expect(page.locator(".ds-th-pip")).to_have_count(2)
    press(page, lab, "Start over")
    expect(page.locator(".ds-th-pip")).to_have_count(1)
    expect(page.locator(".dslab-lab")).to_have_attribute("data-step", "0")
