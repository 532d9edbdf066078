"""The picture of a run: the same bytes everywhere, small, well formed, and of the moments that matter."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from itertools import combinations
from random import Random

import pytest

from dslab.protocols import chord, multi_paxos, raft
from dslab.sim import Node, System, simulate
from dslab.sim.case import at
from dslab.view import narrate, read, scene_at, storyboard, survey
from dslab.view.captions import Wording
from dslab.view.colours import GOLD, TERMS
from dslab.view.keyframes import key_frames
from dslab.view.still.canvas import Canvas
from dslab.view.still.captions import Lettering
from dslab.view.still.islands import sides_of
from dslab.view.still.picture import FRAME, cluster, draw_cluster
from dslab.view.words import Kind

LESSON = [
    {"at": 300, "do": "request", "command": "x=1"},
    {"at": 1200, "do": "crash", "node": "n1"},
    {"at": 2000, "do": "request", "command": "x=2"},
    {"at": 3000, "do": "restart", "node": "n1"},
]
PRINT_DIGEST = f"""
import hashlib
from dslab.protocols import raft
from dslab.sim import simulate
from dslab.view import read, storyboard
board = storyboard(read(simulate(raft.cluster(5), seed=7, schedule={LESSON})))
print(hashlib.sha256((board.svg + board.text).encode()).hexdigest())
"""


class Quiet(Node):
    """A node that does nothing."""


def board(schedule: list[dict], size: int = 5, seed: int = 7):  # type: ignore[no-untyped-def]
    return storyboard(read(simulate(raft.cluster(size), seed=seed, schedule=schedule)))


@pytest.mark.slow
@pytest.mark.parametrize("hash_seed", ["0", "1", "4242"])
def test_equal_runs_are_drawn_with_equal_bytes(hash_seed: str) -> None:
    """The bytes depend on the run alone, not on the process or its hash seed."""
    drawn = board(LESSON)
    run = subprocess.run(
        [sys.executable, "-c", PRINT_DIGEST],
        check=True,
        capture_output=True,
        text=True,
        env={**os.environ, "PYTHONHASHSEED": hash_seed},
    )
    assert run.stdout.strip() == hashlib.sha256((drawn.svg + drawn.text).encode()).hexdigest()


@pytest.mark.parametrize("seed", range(6))
def test_the_picture_is_small_and_well_formed(seed: int) -> None:
    """Under 40 KB, valid XML, nothing fetched from elsewhere, whatever happens."""
    from tests.view.test_pack import random_schedule

    drawn = board(random_schedule(seed, actions=20), seed=seed)
    assert len(drawn.svg.encode()) < 40_000
    ET.fromstring(drawn.svg)
    assert "href" not in drawn.svg and "<style" not in drawn.svg and "nan" not in drawn.svg


def test_the_moments_of_the_lesson_are_drawn() -> None:
    """Before the fault, the fault, the votes, the election, the commit after it, and the restart."""
    reading = read(simulate(raft.cluster(5), seed=7, schedule=LESSON))
    frames = key_frames(reading, survey(reading), narrate(reading))
    says = narrate(reading)
    assert 4 <= len(frames) <= 6 and frames == sorted(frames)
    kinds = [reading.events[event].kind for event in frames]
    told = {says[event].kind for event in frames if event in says}
    assert frames[kinds.index("crash")] - 1 == frames[0] and "restart" in kinds
    assert {Kind.VOTE_COUNT, "wins"} <= told
    assert any(commit["index"] == 2 and commit["event"] in frames for commit in survey(reading)["commits"])


def test_the_paragraph_says_what_the_picture_shows() -> None:
    """One line of plain text with the system, the moments and how it ended."""
    text = board(LESSON).text
    assert text.startswith("raft, 5 servers and 1 client, seed 7, 10 s, 4 actions.")
    assert "1.200 s: n1, the leader in term 1, crashes." in text and "`" not in text and "\n" not in text


def test_who_leads_without_terms_leads_no_term() -> None:
    """Multi-Paxos has ballots: its leader is named, and no term beside it."""
    schedule = [{"at": 300, "do": "request", "command": "x=1"}, {"at": 3000, "do": "crash", "node": "n3"}]
    text = storyboard(read(simulate(multi_paxos.cluster(3), seed=7, schedule=schedule))).text
    assert "is leader" in text and "term" not in text


def test_a_system_that_does_nothing_is_drawn_too() -> None:
    """No roles, no messages, one node: still a picture."""
    drawn = storyboard(read(simulate(System(Quiet, nodes=1), seed=1, until=10)), title="<quiet> & calm")
    ET.fromstring(drawn.svg)
    assert "&lt;quiet&gt; &amp; calm" in drawn.svg


@pytest.mark.parametrize("size", [1, 2, 3, 7, 12, 25])
def test_every_size_of_cluster_is_drawn(size: int) -> None:
    """From one server to many."""
    drawn = storyboard(read(simulate(raft.cluster(size), seed=1, until=1000)))
    ET.fromstring(drawn.svg)
    assert len(drawn.svg.encode()) < 40_000


def last_moment(system: System, schedule: list[dict], until: int, asking: bool = False) -> str:
    reading = read(simulate(system, seed=1, schedule=schedule, until=until))
    event = len(reading.events) - 1
    return cluster(reading, scene_at(reading, event), event, frozenset(), asking=asking)


def test_a_split_cluster_shows_its_sides_its_leaders_and_what_is_committed_unless_a_question_is_open() -> None:
    """All five hold x=1. n1 and n3 cannot commit x=2, so the client has taken it to the other three."""
    schedule = [at(10, "timeout", node="n1", timer="election"), at(60, "request", command="x=1", to="n1"),
                at(200, "partition", groups=[["n1", "n3"]]), at(210, "request", command="x=2", to="n1")]
    told, asked = (last_moment(raft.cluster(5), schedule, 600, asking) for asking in (False, True))
    assert told.count(GOLD) == asked.count(GOLD) == 2
    assert ">3 of 5: a majority<" in told and ">2 of 5" in told and " of 5" not in asked
    assert told.count(f'fill="{TERMS[0]}" stroke="{TERMS[0]}"/>') == 5
    assert told.count(f'fill="#ffffff" stroke="{TERMS[0]}" stroke-dasharray') == 2
    assert "dasharray" not in asked and "committed" not in asked and asked.count('fill-opacity=".25"') == 10


@pytest.mark.parametrize("size", range(3, 10))
def test_any_partition_gives_islands_on_which_nothing_overlaps(size: int) -> None:
    reading, dice = read(simulate(raft.cluster(size), seed=1, until=400)), Random(size)
    scene = scene_at(reading, len(reading.events) - 1)
    for _ in range(20):
        chosen = {node: dice.randrange(3) for node in [*scene.servers, *scene.clients]}
        scene.groups = [[node for node in chosen if chosen[node] == side] for side in range(3)]
        canvas = Canvas(FRAME)
        spots, islands = draw_cluster(canvas, scene, scene.clients, Lettering(Wording({}, {})))
        assert set(re.findall(r">([nc]\d)<", canvas.svg())) == set(chosen)
        assert not any(a.meets(b) for (one, a), (other, b) in combinations(canvas.taken, 2) if one != other)
        for island in islands:
            assert len({chosen[node] for node in island.nodes}) == 1
            assert all(island.box.left < spots[node].x < island.box.right for node in island.nodes)


def test_cuts_part_servers_only_if_nothing_can_pass() -> None:
    scene = scene_at(read(simulate(raft.cluster(3), seed=1, until=1)), 0)
    scene.cuts = dict.fromkeys([("n1", "n2"), ("n2", "n1"), ("n1", "n3")], True)
    assert sides_of(scene) == [["n1", "n2", "n3"]]
    scene.cuts["n3", "n1"] = True
    assert sides_of(scene) == [["n1"], ["n2", "n3"]]


def test_a_cut_ring_becomes_two_rings_side_by_side() -> None:
    drawn = last_moment(chord.dht.ring(), [at(1, "partition", groups=[["n1", "n4", "n5"]])], 2)
    places = {name: float(x) for x, name in re.findall(r'<text x="([\d.]+)"[^>]*>(n\d+)<', drawn)}
    assert len(places) == 7 and {name for name, x in places.items() if x < FRAME.x} == {"n1", "n4", "n5"}
