"""When a request must be answered. It follows from the schedule alone, so it also holds for a shortened one."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.check.invariants import VIOLATED, Verdict
from dslab.check.liveness.progress import TITLE
from dslab.sim import Trace, Violation

from .cluster import LATENCY

BOUND_MS = 5_000
GOOD_LINK = {"latency": list(LATENCY), "loss": 0, "duplicate": 0, "fifo": True}
SENTENCE = (f"A client receives its result within {BOUND_MS:,} ms, provided that it and a majority of the servers are "
            "fault-free and every other server is fault-free, down, paused or cut off.")


class Faults:
    """The faults that are in force after some actions."""

    def __init__(self) -> None:
        self.stopped: dict[str, str] = {}               # server -> "crash" or "pause"
        self.groups: list[list[str]] = []               # a partition names every node
        self.cuts: set[tuple[str, str]] = set()
        self.links: dict[tuple[str, str], None] = {}    # that are not good
        self.rates: dict[str, float] = {}

    def note(self, action: dict[str, Any]) -> None:
        """Takes in the next action."""
        do, node, link = action["do"], action.get("node", ""), (action.get("source", ""), action.get("target", ""))
        if do == "crash" or do == "pause" and node not in self.stopped:
            self.stopped[node] = do
        elif (do, self.stopped.get(node)) in (("restart", "crash"), ("resume", "pause")):
            del self.stopped[node]
        elif do == "partition":
            self.groups = action["groups"]
        elif do == "heal":
            self.groups, self.cuts = [], set()
        elif do == "cut":
            self.cuts.add(link)
        elif do == "link" and GOOD_LINK.items() <= action.items():
            self.links.pop(link, None)
        elif do == "link":
            self.links[link] = None
        elif do == "skew":
            self.rates[node] = action.get("rate", 1)

    def excuse(self, client: str, servers: list[str]) -> bool:
        """Whether this client may have to wait."""
        group = next((group for group in self.groups if client in group), servers)
        running = {server for server in servers if server in group and server not in self.stopped}
        return (2 * len(running) <= len(servers) or any(self.rates.get(server, 1) != 1 for server in running)
                or any({*link} <= {client, *running} for link in (*self.cuts, *self.links)))


def _calm(trace: Trace, client: str) -> Iterator[tuple[float, float]]:
    """The times, in ms, between two actions other than requests in which nothing excuses a wait."""
    faults, start, end = Faults(), 0.0, trace.until_us / 1000
    for action in [*(one for one in trace.schedule if one["do"] != "request"), {"at": end, "do": "end"}]:
        if action["at"] - start > BOUND_MS and not faults.excuse(client, trace.servers):
            yield start, min(action["at"], end)
        faults.note(action)
        start = action["at"]


def overdue(trace: Trace) -> Verdict | None:
    """The verdict on the first request that has waited too long, or None."""
    for request in trace.history:
        asked, done = request["invoked_us"] / 1000, (request["completed_us"] or trace.until_us) / 1000
        for start, end in _calm(trace, request["client"]) if done - asked > BOUND_MS else ():
            if min(done, end) - (since := max(asked, start)) > BOUND_MS:
                found = Violation(f"{request['client']} still has no result for `{request['command']}`, although no "
                                  f"fault has affected it since {since:g} ms", (request["client"],))
                return Verdict("requests_are_answered", TITLE, SENTENCE, "eventually", VIOLATED, None,
                               round(1000 * (since + BOUND_MS)), found)
    return None
