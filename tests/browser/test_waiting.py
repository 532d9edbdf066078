"""Hold-back queues and the wait-for graph after every event of a run, against the messages of its trace."""

from __future__ import annotations

import re
from graphlib import CycleError, TopologicalSorter

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab, Prediction
from dslab.protocols import causal_delivery, chat, mutual_exclusion, total_order
from dslab.sim.case import at
from dslab.view.scene import read, scenes
from dslab.view.waiting import wait_for_edges

from .beside_python import show
from .tabs import open_tab

PICTURES = """(events) => {
  const all = (root, selector) => [...root.querySelectorAll(selector)], seen = [];
  const lab = document.querySelector(".dslab-lab");
  const press = (key) => lab.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
  for (let back = Number(lab.dataset.event); back > 0; back--) press(",");
  for (let event = 0; event < events; event++) {
    if (event) press(".");
    if (Number(lab.dataset.event) !== event) throw new Error(`at event ${lab.dataset.event}, not ${event}`);
    const view = document.querySelector(".ds-side > .ds-inset");
    seen.push({
      held: all(view, "tbody tr, [role=group]").map((row) => all(row, ".is-held").map((item) => item.textContent)),
      edges: all(view, "[data-edge]").map((edge) => [...edge.dataset.edge.split(" "), edge.getAttribute("class")]),
      wrong: all(view, ".ds-wrong").length > 0,
    });
  }
  return seen;
}"""
RESTART = [at(25, "crash", node="n2"), at(45, "restart", node="n2")]
LOSS = [at(0, "link", source="n1", target="n3", loss=1)]
PAUSE = [at(15, "pause", node="n2"), at(60, "resume", node="n2")]
DEADLOCK = mutual_exclusion.cluster(3, orders=("AB", "BC", "CA"))
TWO_ORDERS = total_order.cluster(server=total_order.variants.TiesByArrival)


def moments(page: Page, lab: Lab):
    """Yields each event's scene and picture, and the messages that each server has received since it last started."""
    reading = read(lab.trace())
    show(page, lab)
    expect(page.locator(".ds-side > .ds-inset")).to_be_visible()
    pictures = page.evaluate(PICTURES, len(reading.events))
    received = {server: [] for server in reading.servers}
    for (event, scene, _), picture in zip(scenes(reading), pictures, strict=True):
        if event.kind == "crash":
            received[event.node] = []
        if event.kind == "deliver":
            received[event.node].append(reading.messages[event.message])
        yield scene, picture, received


def kept(node, name: str) -> list:
    return [] if node.status == "crashed" else node.state.get(name, [])


def has_cycle(edges) -> bool:
    try:
        TopologicalSorter({a: [c for b, c in edges if b == a] for a, _ in edges}).prepare()
    except CycleError:
        return True
    return False


@pytest.mark.parametrize(("system", "schedule"), [
    (total_order.cluster(2), []), (total_order.cluster(6), RESTART), (total_order.cluster(), LOSS + PAUSE),
    (TWO_ORDERS, []),
])
def test_an_update_waits_for_those_who_have_sent_nothing_as_late(page: Page, system, schedule):
    for scene, picture, received in moments(page, Lab(system, schedule=schedule, until=100)):
        for server, cards in zip(scene.servers, picture["held"], strict=True):
            for (stamp, sender, text), card in zip(kept(scene.nodes[server], "queue"), cards, strict=True):
                heard = {record.source for record in received[server] if record.fields["stamp"] >= stamp}
                name, waits = card.split(") ")
                assert name == f"{text} ({stamp}.{sender}"
                assert set(re.findall(r"n\d", waits)) == set(scene.servers) - heard - {server}
        orders = [kept(node, "delivered") for node in scene.nodes.values()]
        assert picture["wrong"] == any(order != max(orders, key=len)[:len(order)] for order in orders)


class AlwaysDefers(mutual_exclusion.Server):
    def should_defer(self, state, mine, theirs):
        return True


@pytest.mark.parametrize(("system", "schedule", "kinds"), [
    (mutual_exclusion.cluster(7), [], {"is-deferred"}),
    (mutual_exclusion.cluster(3), PAUSE, {"is-deferred"}),
    (mutual_exclusion.cluster(3), LOSS + RESTART, {"is-deferred", "is-lost"}),
    (mutual_exclusion.cluster(2, server=AlwaysDefers), [], {"is-deferred", "is-cycle"}),
    (DEADLOCK, [at(70, "crash", node="n2")], {"is-deferred", "is-cycle", "is-lost"}),
])
def test_an_edge_is_an_open_request_that_was_received_and_not_answered(page: Page, system, schedule, kinds):
    lab, seen = Lab(system, schedule=schedule, until=150), set()
    messages = list(lab.trace().messages)
    for event, (scene, picture, received) in enumerate(moments(page, lab)):
        sent = [record for record in messages if record.sent_event <= event]
        latest = {record.source: record.fields for record in sent if record.type == "Request"}
        replied = {(record.target, record.source): record.sent_event for record in sent if record.type == "Reply"}
        wanted = {(record.source, server) for server in received for record in received[server]
                  if record.type == "Request" and record.fields == latest[record.source]
                  and replied.get((record.source, server), -1) < record.end_event
                  and server in kept(scene.nodes[record.source], "awaited")}
        assert {(a, b) for a, b, kind in picture["edges"] if kind != "is-lost"} == wanted == set(wait_for_edges(scene))
        marked = [(a, b) for a, b, kind in picture["edges"] if kind == "is-cycle"]
        assert has_cycle(wanted) == has_cycle(marked) == bool(marked) == picture["wrong"]
        seen |= {kind for _, _, kind in picture["edges"]}
    assert seen == kinds


@pytest.mark.parametrize("schedule", [
    [], [at(0, "link", source="Ada", target="Cem", loss=1)],
    [at(100, "pause", node="Cem"), at(500, "resume", node="Cem")],
])
def test_a_held_message_names_all_that_its_author_had_seen_and_the_window_lacks(page: Page, schedule):
    system = causal_delivery.cluster(script=chat.cases.random_script(1, 10), latency=(5, 300))
    said = ""
    for scene, picture, _ in moments(page, Lab(system, schedule=schedule, until=2_000)):
        windows = {name: [line["text"] for line in kept(node, "window")] for name, node in scene.nodes.items()}
        for peer, cards in zip(scene.servers, picture["held"]):
            for line, card in zip(kept(scene.nodes[peer], "held"), cards, strict=True):
                own = windows[line["author"]]
                assert set(re.findall("“(.*?)”", card)) == set(own[:own.index(line["text"])]) - set(windows[peer])
                said += card
    assert said and ("was lost" in said) == any("loss" in action for action in schedule)


@pytest.mark.parametrize(("system", "tab"), [(DEADLOCK, "waiting"), (TWO_ORDERS, "queues")])
def test_a_recording_opens_with_the_verdict_and_a_prediction_hides_it(page: Page, tmp_path, system, tab):
    Lab(system, start=80, until=100).export_html(tmp_path / "lab.html")
    page.goto((tmp_path / "lab.html").as_uri())
    view = page.locator(".ds-side > .ds-waits")
    expect(page.locator(".ds-failure:visible, .ds-inset-note .ds-wrong:visible")).to_have_count(1)
    question = Prediction("Is all well?", [("yes", "Yes", "No."), ("no", "No", "Right.")], right="no", reveal=100)
    show(page, Lab(system, start=80, until=100, predict=question))
    open_tab(page, tab)
    expect(view.locator("tbody tr")).to_have_count(3)
    expect(view.locator(".ds-wrong, .is-cycle, .ds-inset-note:visible")).to_have_count(0)
