"""The stories of each step, and the faults that are tried in them. A story is a few requests."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random
from typing import NamedTuple

from . import faults
from .faults import Finder, LeaderFault
from .group import GROUPS, OLD
from .play import ELECTION_MS, PATIENCE_MS, Request, Script
from .rules import ACCOUNTS

ROUND = "0 c1 pay x1 y1 1; 0 c2 pay y1 x1 1; 0 c2 pay z1 y1 900; 0 c1 move x C; 0 c1 read y1 x1; 0 c1 move x A"
ROUND_MS = 1_500
EARLY_MS = 1_000  # if a group goes down for good, only messages before this time suffer a fault
DOWN_AT_MS = 2 * EARLY_MS + PATIENCE_MS  # those faults have ended, and the bank has had time to recover
RAFT_CUT_MS = 1_500  # long enough for the followers to elect another leader


class Sweep(NamedTuple):
    """Stories that are played as they are, with all `singles`, and with a seeded sample of the `pairs`."""

    stories: list[Script]
    singles: tuple[Finder, ...] = ()
    pairs: tuple[Finder, ...] = ()
    most_pairs: int = 0
    old: str | None = None  # an old leader that takes part


def _story(text: str, start_ms: int = 0) -> Script:
    """Read requests such as "0 c1 pay x1 y1 30; 40 c2 read x1 y1"."""
    rows = [row.split(maxsplit=2) for row in text.split(";")]
    return [Request(start_ms + int(ms), client, command) for ms, client, command in rows]


def _while_down(group: str, requests: str, before: str = "") -> Script:
    """Return a story in which a group goes down for good, long after the requests `before`."""
    earlier = _story(before) if before else []
    return [*earlier, LeaderFault(DOWN_AT_MS, group, down_ms=None), *_story(requests, DOWN_AT_MS + 100)]


def _random_story(dice: Random) -> Script:
    """Draw six requests on only three accounts, so that they conflict."""
    accounts = dice.sample(ACCOUNTS, 3)
    story: Script = []
    for _ in range(6):
        first, second = dice.sample(accounts, 2)
        pay = f"pay {first} {second} {dice.randint(20, 90)}"
        move = f"move {first[0]} {dice.choice(GROUPS)}"
        (command,) = dice.choices([pay, move, f"read {first} {second}"], weights=[3, 2, 1])
        story.append(Request(dice.randrange(500), f"c{dice.randint(1, 3)}", command))
    return story


def _raft_stories(dice: Random) -> Iterator[Script]:
    """Yield stories that contain their own faults, because a sweep of nine servers would take minutes."""
    for group in "AB":
        for story in (TRANSFERS[0], MOVES[0], MOVES[2]):
            yield [*story, LeaderFault(-ELECTION_MS, group, RAFT_CUT_MS, is_cut_off=True)]
        for ms in range(40, 200, 30):
            yield [*PAYMENT, LeaderFault(ms, group, ELECTION_MS)]
    for _ in range(8):
        cut_off, crashed = dice.sample(GROUPS, 2)
        cut = LeaderFault(dice.randrange(700), cut_off, RAFT_CUT_MS, is_cut_off=True)
        yield [*_random_story(dice), cut, LeaderFault(dice.randrange(700), crashed, ELECTION_MS)]


PAYMENT = _story("0 c1 pay x1 y1 30")  # small enough to succeed twice, so that a repetition shows
ONE_BY_ONE = _story(
    "0 c1 pay x1 x2 30; 0 c1 pay x1 w1 30; 0 c1 pay x1 y1 40; 0 c1 pay x1 y1 1; 0 c1 pay z1 y2 7; "
    "0 c1 pay z1 y2 7; 0 c1 pay w2 w2 5; 0 c1 read y1; 0 c1 read z1 x1 y2"
)
RACES = [
    _story(f"30 c1 pay x1 y1 60; {ms} c2 {rival}")
    for ms in range(0, 130, 15)
    for rival in ("pay y1 x1 70", "pay x1 z1 70", "pay z1 y1 9", "read y1 x1", "read z1 x1 y1")
]
TRANSFERS = [
    _story("0 c1 pay x1 y1 60; 170 c2 pay z1 y1 7; 260 c3 read y1 x1"),
    _story("0 c1 pay x1 y1 60; 10 c2 pay y1 x1 30; 0 c1 pay x1 y1 5; 0 c1 pay x1 y1 65"),
]
# The first payment would succeed if it ran again, and the last one would fail on the opening balances.
REFUSAL = _story("0 c1 pay x1 y1 130; 120 c2 pay y1 x1 60; 700 c2 pay x1 y2 150")
# Two groups work on two requests at once, because these share no lock until they reach shard y.
NEIGHBOURS = _story("0 c1 pay x1 y1 60; 0 c2 pay w1 y2 7")
MOVE_RACES = [
    _story(f"60 c1 pay x1 y1 60; {ms} c2 move {move}")
    for ms in range(0, 150, 15)
    for move in ("x B", "x C", "y A", "y C")
]
# One payment falls into an outage during the move, and the other starts at the new group once that is back.
HANDOVER = _story("0 c1 move x B; 3000 c2 pay x1 w1 60; 7000 c2 pay y1 x1 9")
MOVES = [
    _story("0 c1 pay x1 y1 60; 130 c2 move x B; 280 c3 pay y1 x1 9"),
    _story("0 c1 pay x1 y1 60; 45 c2 move y C; 200 c3 pay y1 z1 9"),
    _story("0 c1 move x B; 0 c1 pay x1 x2 60; 0 c1 move x A; 0 c1 pay x2 x1 7; 0 c1 move x B; 0 c1 move x B"),
]
# Only c1's requests need the group that is down, and the other requests share no shard with them.
INDEPENDENCE = [
    _while_down("A", "0 c2 pay y1 z1 5; 0 c2 move y C; 0 c2 read z1 y1"),
    _while_down("B", "0 c2 pay z1 x1 5; 0 c2 read x1 z1"),
    _while_down("C", "0 c2 pay x1 y1 5"),
    _while_down("B", "0 c1 move x B; 100 c2 pay w1 z1 5; 100 c2 move w C"),
    _while_down("B", "0 c1 pay x1 y1 5; 100 c2 pay z1 w1 5; 100 c2 pay w1 z1 5"),
    _while_down("A", "0 c2 read y1", before="0 c2 pay x1 y1 5"),
    _while_down("B", "0 c2 read x1", before="0 c2 pay x1 y1 5"),
    _while_down("A", "0 c2 pay z1 x1 5; 0 c3 read x1 y1", before="0 c2 move x B"),
    _while_down("C", "0 c2 pay x1 w1 5; 0 c2 pay w1 x1 5", before="0 c2 move x C; 0 c2 move x B"),
]
# The shard has left the group that goes down, but a late message may say otherwise.
DEPARTURES = [
    _while_down("B", "0 c2 pay w1 x1 5; 0 c2 pay x1 w1 5", before=f"0 c2 move x B; 0 c2 move x {group}")
    for group in "AC"
]


def all_steps(dice: Random) -> dict[str, list[Sweep]]:
    """Return what each step plays, in the order of the workshop."""
    random_stories = [_random_story(dice) for _ in range(12)]
    rounds = [request for place in range(30) for request in _story(ROUND, place * ROUND_MS)]
    singles = (faults.message_faults, faults.leader_faults)
    pairs = (faults.message_pairs, faults.leader_pairs)
    outages = (faults.outages, faults.receiver_outages)
    departures = Sweep(DEPARTURES, (faults.message_faults,), (faults.message_pairs,), most_pairs=150)
    return {
        "transfers": [Sweep([ONE_BY_ONE, *RACES])],
        "messages": [
            Sweep(TRANSFERS, (faults.message_faults,), (faults.message_pairs, faults.retry_pairs), most_pairs=250),
            Sweep([REFUSAL, NEIGHBOURS], (faults.message_faults,)),
        ],
        "leaders": [
            Sweep([PAYMENT], (faults.leader_faults, *outages), (faults.leader_pairs,), most_pairs=50),
            Sweep(TRANSFERS, (faults.leader_faults,), (faults.leader_pairs,), most_pairs=150),
        ],
        "moves": [Sweep(MOVE_RACES), Sweep(MOVES, singles), Sweep([HANDOVER], outages)],
        "old leader": [Sweep([*TRANSFERS, REFUSAL, *MOVES], old=old) for old in OLD],
        "independence": [Sweep(INDEPENDENCE), departures],
        "size": [Sweep([rounds[:24], rounds])],
        "mixed": [Sweep(MOVES, (), pairs, most_pairs=240), Sweep(random_stories, (), pairs, most_pairs=60)],
        "raft": [Sweep(list(_raft_stories(dice)))],
    }
