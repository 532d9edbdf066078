"""In a calm lab, each server's log lies under it in the cluster diagram."""

from __future__ import annotations

from itertools import combinations

import pytest
from playwright.sync_api import expect

from dslab import Lab, Node, Prediction, System, at, raft

from .test_fit import draw

LAPTOP, ZOOMED = (935, 525), (748, 428)
CUT = at(400, "partition", groups=[["n1", "n2"]])
WRITES = [at(800 + 100 * i, "request", command=f"x={i}", to="n4") for i in range(5)]
STALE_WRITE = at(900, "request", command="y=2", to="n1", client="c2")
BOXES = """(selector) => [...document.querySelectorAll(selector)]
    .map((el) => el.getBoundingClientRect().toJSON()).filter((box) => box.width)"""


def two_sides(start, **options):
    schedule = [CUT, *WRITES, STALE_WRITE]
    return Lab(raft.cluster(5, clients=2), seed=7, schedule=schedule, start=start, details=False, **options)


def texts(page, selector):
    return page.locator(f"{selector} text").all_text_contents()


def meet(a, b):
    return a["left"] < b["right"] and b["left"] < a["right"] and a["top"] < b["bottom"] and b["top"] < a["bottom"]


def test_entries_show_term_command_and_commit_and_a_long_log_counts_the_rest(page):
    draw(page, two_sides(1400), *LAPTOP)
    assert texts(page, "[data-log=n1] .is-uncommitted") == ["1", "y=2"]
    assert texts(page, "[data-log=n4] .is-committed") == ["2", "x=3", "2", "x=4"]
    assert texts(page, "[data-log=n4] .is-earlier") == ["+3"]
    name = "log holds entry 1, y=2, term 1, commit not known, conflicting"
    expect(page.get_by_role("button", name=name)).to_have_count(2)
    expect(page.locator(".ds-log")).to_be_hidden()


@pytest.mark.parametrize("room", [LAPTOP, ZOOMED])
@pytest.mark.parametrize("healing", [[], [at(1210, "heal"), at(1211, "crash", node="n2")]])
def test_logs_cover_nothing(page, room, healing):
    lab = Lab(raft.cluster(5, clients=2), seed=7, schedule=[CUT, *WRITES, *healing], start=1215, details=False)
    draw(page, lab, *room)
    logs = page.evaluate(BOXES, "[data-log]")
    others = page.evaluate(BOXES, ".ds-stage :is(.ds-nf, .ds-emblem, .ds-labels text, .ds-chip-shape)")
    assert len(logs) == 5
    assert not any(meet(a, b) for a, b in combinations(logs, 2))
    assert not any(meet(log, other) for log in logs for other in others)


def test_nothing_is_drawn_before_the_first_entry_and_then_no_server_moves(page):
    places = []
    for start, count in ((700, 0), (1000, 5)):
        draw(page, two_sides(start), *LAPTOP)
        expect(page.locator("[data-log]:has(.ds-logslot)")).to_have_count(count)
        places.append([node.get_attribute("transform") for node in page.locator(".dslab-node").all()])
    assert places[0] == places[1]


def test_an_open_prediction_hides_commits_and_conflicts(page):
    question = Prediction("Is it kept?", [("a", "Yes", "It is not."), ("b", "No", "Right.")], "b", 1600)
    draw(page, two_sides(1400, predict=question, until=1700), *LAPTOP)
    assert texts(page, "[data-log=n1] .is-stored") == ["1", "y=2"]
    expect(page.locator(".ds-logslots :is(.is-committed, .is-uncommitted, .ds-logslot-conflict)")).to_have_count(0)
    expect(page.locator(".dslab-node:is([aria-label*=commit], [aria-label*=conflict])")).to_have_count(0)


@pytest.mark.parametrize(("servers", "options"), [(9, {}), (3, {"tab": "Log"})])
def test_the_log_view_takes_over_where_logs_do_not_fit_or_the_cell_names_it(page, servers, options):
    write = at(400, "request", command="x=1")
    draw(page, Lab(raft.cluster(servers), seed=7, schedule=[write], start=700, details=False, **options), *ZOOMED)
    expect(page.locator(".ds-log")).to_be_visible()
    expect(page.locator(".ds-logslot")).to_have_count(0)


class Worker(Node):
    shows = ("job_lines", "last_pair")

    def on_start(self):
        self.job_lines, self.last_pair = ["m3", "m1"], [1, None]


def test_a_calm_lab_writes_values_in_plain_words(page):
    draw(page, Lab(System(Worker, 2), until=10, start=5, details=False, picture="Cluster"), *LAPTOP)
    assert texts(page, ".ds-label[data-of=n1]") == ["job lines: m3, m1", "last pair: 1, none"]
