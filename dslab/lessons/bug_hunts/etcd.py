"""The hunt of section 2: two followers apply a committed log and save their data in batches."""

from __future__ import annotations

from typing import Any

from dslab.sim import World, message
from dslab.sim.case import Case, at

FOLLOWERS = ("n1", "n2")
LOG = (5, 20, 100)


@message
class Fetch:
    """{source} asks for entry {index}."""

    index: int
    label = "fetch {index}"


@message
class Entry:
    """{source} sends entry {index}, which adds {amount}."""

    index: int
    amount: int
    label = "{index}: add {amount}"


def record(world: World, history: list[tuple[str, int, int]]) -> None:
    """Append the state of each running follower, unless the follower has been in that state before."""
    for name in FOLLOWERS:
        follower = world.nodes[name]
        if follower.status == "up" and (name, follower.applied, follower.total) not in history:
            history.append((name, follower.applied, follower.total))


def same_entries_same_data(history: list[tuple[str, int, int]]) -> str | None:
    """Followers that have applied the same entries have the same total."""
    for place, (name, index, found) in enumerate(history):
        for other, other_index, expected in history[:place]:
            if index == other_index and found != expected:
                return f"{name} has the total {found} at entry {index}, but {other} had {expected} there earlier"
    return None


def followers_catch_up(world: World) -> bool | str:
    """Every running follower has applied the whole log, and its total is the sum of all entries."""
    for name in FOLLOWERS:
        follower = world.nodes[name]
        if follower.status == "up" and (follower.applied, follower.total) != (len(LOG), sum(LOG)):
            state = f"applied = {follower.applied} and total = {follower.total}"
            return f"{name} has {state}, but the log's {len(LOG)} entries add up to {sum(LOG)}"
    return True


PROPERTY = same_entries_same_data
GOAL = followers_catch_up

HISTORIES = [
    ("The followers agree.", [("n1", 1, 5), ("n2", 1, 5)], "What does your function return if nothing is wrong?"),
    ("The followers disagree after one entry.", [("n1", 1, 5), ("n2", 1, 7)], "Can one entry produce both totals?"),
    ("n2 is one entry behind.", [("n1", 2, 25), ("n2", 1, 5)], "Is it wrong for a follower to be slow?"),
    (
        "n2 reaches entry 1 when n1 is already at entry 2, and has a different total there.",
        [("n1", 1, 5), ("n1", 2, 25), ("n2", 1, 0), ("n2", 2, 25)],
        "Does your function compare each state with all the earlier ones?",
    ),
    ("n1 contradicts itself.", [("n1", 2, 25), ("n1", 2, 20)], "Must the two states belong to different followers?"),
    ("n1 goes back to an earlier state.", [("n1", 2, 25), ("n1", 1, 5)], "Do two totals for the same entry differ?"),
    ("The totals differ before any entry.", [("n1", 0, 0), ("n2", 0, 5)], "Does your function treat 0 as missing?"),
    ("Nothing has been recorded yet.", [], "Has anything gone wrong so far?"),
]


def _reboot(ms: int, node: str = "n1") -> list[dict[str, Any]]:
    return [at(ms, "crash", node=node), at(ms + 5, "restart", node=node)]


def _case(name: str, story: str, question: str, schedule: list[dict[str, Any]]) -> Case:
    return Case(name, story, schedule, until=2_000, clients=0, question=question)


_ON_DISK = "Which values are on the disk at the moment of the crash, and do they belong together?"
_SLOW_LEADER = at(0, "link", source="leader", target="n1", latency=150)

CASES = [
    _case("calm", "Nothing fails.", "Does your follower apply each entry exactly once?", []),
    _case("before-saving", "n1 applies the whole log and crashes soon afterwards.", _ON_DISK, _reboot(95)),
    _case(
        "at-once",
        "n1 crashes immediately after it has applied the first entry and asked for the second.",
        "Is any timer short enough to expire before this crash?",
        [at(1, "crash_after", node="n1", messages=1), at(300, "restart", node="n1")],
    ),
    _case("after-saving", "n2 applies the whole log and crashes much later.", _ON_DISK, _reboot(500, "n2")),
    *(
        _case(
            f"slow-{ms}",
            f"The leader's messages to n1 take 150 ms. n1 crashes at {ms} ms, and again at {ms + 400} ms.",
            "What does n1 know after a restart, and what does it do with an `Entry` that it asked for earlier?",
            [_SLOW_LEADER, *_reboot(ms), *_reboot(ms + 400)],
        )
        for ms in (100, 200, 290, 360, 450)
    ),
]

QUESTION = {
    "question": "n1 applies all three entries, crashes at 300 ms and restarts at 400 ms. Which entry does it ask for "
    "after the restart?",
    "options": [
        ("first", "Entry 1, because the crash has erased its memory.", "`applied` is durable, so it survives a crash."),
        ("last", "Entry 3, to be on the safe side.", "It asks for the entry after `applied`, which is still 3."),
        ("next", "Entry 4, which does not exist yet.", "Its disk says that it has applied three entries."),
    ],
    "right": "next",
    "reveal": 430,
    "shuffle": True,
}
