"""The small states of a server in which a student's decision is called directly."""

from collections.abc import Callable, Iterator
from itertools import combinations_with_replacement, product
from types import SimpleNamespace
from typing import Any

from dslab.sim.harness import Harness

from . import protocol as raft


class Server(SimpleNamespace):
    """The attributes that a student reads in a failing call. `log_terms` has the term of each entry."""


def on_server(answer: Callable[..., Any], shown: Server, *arguments: Any) -> Any:
    """Calls the answer with a real server in this state, because an answer may use any of its attributes."""
    state = dict(vars(shown))
    state["log"] = [raft.Entry(term, "x=1") for term in state.pop("log_terms")]
    if followers := state.get("match_index"):
        state |= {
            "role": "leader",
            "leader": "n1",
            "voted_for": "n1",
            "last_applied": shown.commit_index,
            "next_index": dict.fromkeys(followers, len(state["log"]) + 1),
        }
    harness = Harness(raft.Server, len(followers) + 1 if followers else 3, state=state)
    return answer(harness.node, *arguments)


def majorities() -> Iterator[tuple[Any, ...]]:
    """Yields each number of servers up to 12."""
    for n in range(1, 13):
        yield f"The cluster has size {n}.", (n,), next(votes for votes in range(n + 1) if votes > n - votes)


def votes() -> Iterator[tuple[Any, ...]]:
    """Yields each pair of short logs, with each earlier vote and an older, equal or newer term; then long logs."""
    logs: list[list[int]] = [[], [1], [1, 1], [2], [1, 2]]  # each is more up to date than those before it
    for own, theirs, term, voted_for in product(logs, logs, (3, 4, 5), (None, "n2", "n3")):
        is_behind = logs.index(theirs) < logs.index(own)
        if is_behind and (term, voted_for) == (4, "n2"):
            continue  # a vote that was given may be repeated without another look at the log
        refused = is_behind or term == 3 or (term, voted_for) == (4, "n3")
        request = raft.RequestVote(term, len(theirs), max(theirs, default=0))
        yield (
            "n2 asks n1 for its vote.",
            (Server(term=4, voted_for=voted_for, log_terms=own), "n2", request),
            not refused,
            {refused: "Do the terms, the earlier vote or the two logs give n1 any reason to deny n2 its vote?"},
        )
    for older, newer in ([1] * 9, [1] * 10), ([1] * 120, [2]):
        for own, theirs, granted in (older, newer, True), (newer, older, False):
            request = raft.RequestVote(4, len(theirs), theirs[-1])
            yield (
                f"n2 asks n1 for its vote. n1's log ends at index {len(own)}, with term {own[-1]}.",
                (Server(term=4, voted_for=None, log_terms=own), "n2", request),
                granted,
                {not granted: "Do you compare the last terms first and then the lengths, each as a number of its own?"},
            )


def commits() -> Iterator[tuple[Any, ...]]:
    """Yields each log of two entries, and each number of their copies, for a leader of two to six servers.

    No entry is from the term just before the leader's, because it is safe to count the copies of such an entry too.
    """
    for size, (log, committed) in product(range(2, 7), [([3, 3], 0), ([1, 3], 0), ([1, 3], 1), ([1, 1], 0)]):
        for held in combinations_with_replacement(range(3), size - 1):
            copied = held[(size - 1) // 2]
            index = copied if 3 in log[:copied] else committed
            if min(held) > index:
                continue  # an older entry is safe too once every follower has acknowledged it in this term
            match_index = {f"n{number}": index for number, index in enumerate(held, start=2)}
            server = Server(term=3, log_terms=log, commit_index=committed, match_index=match_index)
            story = f"n1 leads {size} servers, so a quorum is {size // 2 + 1} of them."
            yield story, (server,), index, dict.fromkeys(range(3), "Which entries from term 3 does a quorum hold?")
