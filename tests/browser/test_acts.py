"""A gesture does what it says and no more, and its consequence plays."""

from __future__ import annotations

import pytest
from playwright.sync_api import Locator, Page, expect

from dslab import Lab, System
from dslab.protocols import echo, raft
from dslab.sim.case import at

from .acts import act, open_menu
from .beside_python import answer, show
from .course_labs import course_labs


def opened(page: Page, python: Lab) -> Locator:
    page.set_viewport_size({"width": 934, "height": 650})
    show(page, python)
    return page.locator(".dslab-lab")


def sides(python: Lab) -> list[str]:
    return sorted(" ".join(sorted(group)) for group in python.schedule()[-1]["groups"])


def test_a_second_cut_adds_to_the_first_as_its_preview_says(page: Page) -> None:
    python = Lab(raft.cluster(5), until=400, start=300, schedule=[at(200, "partition", groups=[["n1", "n3"]])])
    lab = opened(page, python)
    lab.get_by_role("button", name="Partition").click()
    lab.locator(".dslab-node[data-node=n4]").click()
    expect(lab.get_by_role("group", name="Partition tool")).to_contain_text("n4 | n2 n5 | n1 n3")
    lab.get_by_role("button", name="Cut 2 links").click()
    open_menu(lab, "n4")  # before Python has answered
    answer(page, python)
    assert sides(python) == ["n1 n3", "n2 n5", "n4"]

    lab.get_by_role("menuitem", name="Reconnect").click()
    answer(page, python)
    assert sides(python) == ["n1 n3 n4", "n2 n5"]
    expect(lab).to_have_attribute("data-playing", "true")


def test_the_partition_tool_covers_no_server(page: Page) -> None:
    lab = opened(page, Lab(raft.cluster(3), until=400, start=300, picture="Cluster"))
    lab.get_by_role("button", name="Partition").click()
    parts = [".ds-act-words", ".dslab-node[data-node=n1]", ".ds-act-buttons:visible"]
    words, top_server, buttons = (lab.locator(part).bounding_box() for part in parts)
    assert words["x"] + words["width"] <= top_server["x"] <= buttons["x"] - top_server["width"]
    expect(lab.get_by_role("group", name="Partition tool")).to_have_css("pointer-events", "none")


def test_play_stays_at_the_end_and_replay_goes_back(page: Page) -> None:
    python = Lab(System(echo.Server, nodes=2, clients=1), until=500, start=400, speed=0.001)
    lab = opened(page, python)
    act(lab, "n1", "crash", play=True)
    answer(page, python)
    lab.press(" ")
    expect(lab.locator(".ds-notice")).to_have_text("Nothing more happens in this run.")
    expect(lab).to_have_attribute("data-time-us", "400000")
    lab.get_by_role("button", name="Replay").click()
    expect(lab.locator(".dslab-node[data-node=n1]")).to_have_attribute("data-status", "up")


def test_acts_of_a_reader_who_is_stepping_stay_paused_and_make_one_branch(page: Page) -> None:
    python = Lab(raft.cluster(5), until=600, start=300, schedule=[at(500, "request", command="x=1")])
    lab = opened(page, python)
    lab.locator("[data-control=step]").click()
    for node in ("n2", "n3"):
        act(lab, node, "crash", play=True)
    for count in (1, 2):  # the second act waits for the branch of the first
        answer(page, python)
        expect(lab.locator(".dslab-node[data-status=crashed]")).to_have_count(count)
    assert [branch["label"] for branch in python.branches] == ["main", "crash n2, crash n3"]
    assert [action["do"] for action in python.schedule()] == ["crash", "crash", "request"]
    expect(lab).to_have_attribute("data-playing", "false")


@pytest.mark.parametrize("picture", ["Cluster", "Lanes", "Ring"])
def test_a_client_takes_either_side_is_cut_off_and_reconnects(page: Page, picture: str) -> None:
    page.emulate_media(reduced_motion="reduce")
    if picture == "Ring":
        python = dict(course_labs("placement-own"))["placement-own"]
        python.spec = python.spec | {"picture": "Ring"}
    else:
        python = Lab(System(echo.Server, nodes=3, clients=2), until=500, start=100, picture=picture)
    lab = opened(page, python)

    def side_of_c1() -> set[str]:
        answer(page, python)
        *_, last = (action for action in python.schedule() if action["do"] == "partition")
        return {node for group in last["groups"] if "c1" in group for node in group}

    def cut(*clicked: str) -> None:
        lab.get_by_role("button", name="Partition", exact=True).click()
        for node in clicked:
            lab.locator(f".dslab-node[data-node={node}]:visible").click()
        lab.locator(".ds-act-bar:visible .ds-solid").click()

    cut("n1", "c1")
    assert side_of_c1() == {"n1", "c1"}
    cut("n1", "c1", "c1")
    assert side_of_c1() & {"n1", "n2"} == {"n2"}
    act(lab, "c1", "partition")
    assert side_of_c1() == {"c1"}
    act(lab, "c1", "reconnect")
    assert side_of_c1() == set()
