"""Random moments of islands and lanes: protocols, sizes, faults, widths and themes, all drawn from a seed.

To try many more by hand: PICTURE_SEEDS=300 python -m pytest -m slow tests/browser/test_picture.py
"""

from __future__ import annotations

import os
import random
from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab, System, simulate
from dslab.protocols import broadcast, bully, multi_paxos, mutual_exclusion, paxos, quorum, raft, transfer
from dslab.sim.case import at
from dslab.view.scene import read, scene_at

from .beside_python import show
from .lanes import lane_faults, messages_on_show, seek

SEEDS = range(int(os.environ.get("PICTURE_SEEDS", "7")))
PROTOCOLS: list[Callable[[int], System]] = [
    raft.cluster,
    paxos.cluster,
    quorum.cluster,
    mutual_exclusion.cluster,
    multi_paxos.cluster,
    bully.cluster,
    broadcast.cluster,
]
ON_LANES: list[Callable[[], System]] = [  # of 2 to 7 nodes
    lambda: bully.cluster(2),
    transfer.bank,
    lambda: mutual_exclusion.cluster(4),
    lambda: quorum.cluster(3, clients=2),
    lambda: raft.cluster(5),
    lambda: quorum.cluster(5, clients=2),
    lambda: paxos.cluster(3),
]
PHONE = 390
MOST_ON_A_PHONE = 7
# What is wrong with the picture, in words. The box of a line is about a third higher than its letters.
FAULTS = """() => {
  const stage = document.querySelector(".ds-stage-svg"), edge = stage.getBoundingClientRect();
  const boxes = (root, selector) => [...root.querySelectorAll(selector)]
    .map((el) => ({ box: el.getBoundingClientRect(), name: el.textContent || el.closest("[data-node]").dataset.node }))
    .filter(({ box }) => box.width);
  const words = boxes(stage, ".ds-labels text, .ds-land text"), discs = boxes(stage, ".ds-nf, .ds-emblem");
  const all = [...words, ...discs, ...boxes(document, ".ds-tools button")];
  const meet = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left) + 1
    && Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top) + 3;
  const faults = all.flatMap((a, i) => all.slice(i + 1).filter((b) => meet(a.box, b.box))
    .map((b) => `${a.name} meets ${b.name}`));
  for (const { box, name } of [...words, ...discs]) {
    const margins = [box.left - edge.left, edge.right - box.right, box.top - edge.top, edge.bottom - box.bottom];
    if (Math.min(...margins) < 0) faults.push(`${name} is outside`);
    if (name.includes("…")) faults.push(`${name} is cut`);
  }
  const ids = [...document.querySelectorAll("[id]")].map(({ id }) => id);
  return [...faults, ...ids.filter((id, i) => ids.indexOf(id) < i).map((id) => `the id ${id} is repeated`)];
}"""
# For each island, the servers whose middles lie on it.
ISLANDS = """() => [...document.querySelectorAll(".ds-land > path")].map((shore) =>
  [...document.querySelectorAll(".dslab-node[data-kind=server]")].filter((node) => {
    const { e: x, f: y } = node.transform.baseVal[0].matrix;
    return shore.isPointInFill(new DOMPoint(x, y));
  }).map((node) => node.dataset.node))"""


def random_sides(servers: list[str], dice: random.Random) -> list[list[str]]:
    """One to three sides, whose servers need not be neighbours."""
    shuffled = dice.sample(servers, len(servers))
    ends = sorted(dice.sample(range(1, len(servers)), dice.choice([0, 1, 1, 1, 2])))
    return [shuffled[start:end] for start, end in zip([0, *ends], [*ends, len(servers)], strict=True)]


@pytest.mark.parametrize("seed", SEEDS)
def test_nothing_overlaps_and_each_side_has_its_island(page: Page, seed: int) -> None:
    dice = random.Random(seed)
    width = dice.choice([PHONE, 700, 934, 1200])
    system = PROTOCOLS[seed % len(PROTOCOLS)](dice.randint(3, MOST_ON_A_PHONE if width == PHONE else 9))
    sides = random_sides(system.servers, dice)
    schedule = [at(1, "request", command="x=1")] if system.clients else []
    if len(sides) > 1:
        schedule.append(at(dice.randint(2, 250), "partition", groups=sides))
    schedule.append(at(250, dice.choice(["crash", "pause"]), node=dice.choice(system.servers)))
    start = dice.randint(251, 600)
    lab = Lab(system, seed=seed, schedule=schedule, start=start, until=start + 1, picture="Cluster")
    page.set_viewport_size({"width": width, "height": 800 if width == PHONE else 650})
    page.emulate_media(color_scheme="dark" if seed % 2 else "light")
    show(page, lab)
    expect(page.locator(".ds-caption .ds-nt")).to_have_text([*system.servers, *system.clients])
    assert page.evaluate(FAULTS) == []
    assert sorted(map(sorted, page.evaluate(ISLANDS))) == sorted(map(sorted, sides))
    scene = scene_at(read(lab.trace()), lab.cursor["event"])
    crowned = page.locator(".dslab-node:has(.ds-crown)").evaluate_all("all => all.map(node => node.dataset.node)")
    assert {node.id for node in scene.leaders()} == set(crowned)


def lanes_with_faults(seed: int, dice: random.Random) -> Lab:
    """A run in which a server stops and returns, the network is cut and healed, and messages are tampered with."""
    system = ON_LANES[seed % len(ON_LANES)]()
    victim, loner = dice.sample(system.servers, 2)
    stop, go_on = dice.choice([("crash", "restart"), ("pause", "resume")])
    schedule = [at(1, "request", client=client, command=f"x={i}") for i, client in enumerate(system.clients)]
    schedule += [at(dice.randint(25, 90), stop, node=victim), at(dice.randint(91, 200), go_on, node=victim)]
    schedule += [at(dice.randint(25, 150), "partition", groups=[[loner]]), at(dice.randint(151, 300), "heal")]
    for verb in dice.sample(["drop", "hold", "duplicate"], 2):
        message = dice.choice(simulate(system, seed=seed, schedule=schedule, until=400).messages[:8])
        schedule.append(at(message.sent_us // 1000 + 1, verb, message=message.id))
    return Lab(system, seed=seed, schedule=schedule, until=400, picture="Lanes")


@pytest.mark.parametrize("seed", SEEDS)
def test_on_lanes_no_words_are_cut_or_covered_and_no_message_shows_early(page: Page, seed: int) -> None:
    dice = random.Random(seed)
    lab = lanes_with_faults(seed, dice)
    trace = lab.trace()
    width = [PHONE, 700, 934, 1200][seed % 4]
    page.set_viewport_size({"width": width, "height": 800 if width == PHONE else 650})
    page.emulate_media(color_scheme=dice.choice(["dark", "light"]))
    show(page, lab)
    for message in dice.choices(trace.messages, k=6):
        event = seek(page, message.sent_us + dice.choice([0, 2000, 6000]))
        assert lane_faults(page) == []
        sent = {message.id for message in trace.messages if message.sent_event <= event}
        ended = {past.message for past in trace.events[: event + 1] if past.kind in ("deliver", "drop")}
        assert messages_on_show(page, "flying") == sent - ended
        assert messages_on_show(page, "past") <= ended


@pytest.mark.parametrize("motion", ["no-preference", "reduce"])
def test_servers_slide_apart_when_one_steps_onto_a_cut_unless_motion_is_reduced(page: Page, motion: str) -> None:
    page.emulate_media(reduced_motion="reduce" if motion == "reduce" else "no-preference")
    page.set_viewport_size({"width": 934, "height": 650})
    show(page, Lab(raft.cluster(5), schedule=[at(10, "partition", groups=[["n1", "n3"]])], start=9, until=20))
    height = page.locator(".dslab-node[data-kind=server] :is(.ds-nf, .ds-timer-arc)").evaluate_all(
        "all => all.map(disc => disc.getBoundingClientRect()).reduce((most, a, _, boxes) =>"
        " Math.max(most, ...boxes.map(b => a.bottom - b.top)), 0)"
    )
    assert height >= 300
    slides = page.evaluate("""() => {
      document.querySelector("[data-control=step]").click();
      return document.querySelector(".ds-stage").classList.contains("is-sliding");
    }""")
    assert slides == (motion != "reduce")
    expect(page.locator(".ds-land text")).to_have_text(["2 of 5: too few", "3 of 5: a majority"])
    expect(page.locator(".is-sliding")).to_have_count(0)
    assert page.evaluate(ISLANDS) == [["n1", "n3"], ["n2", "n4", "n5"]]
