"""What a team can state about its service, and whether it held in a run. Only the clients' history counts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from dslab.project.briefs import READ, Brief, Operation, told
from dslab.project.faults import CLIENTS, SILENT_MS, VIEWERS, Fault, living_with
from dslab.project.keyed import Keyed
from dslab.project.runs import Run

GUARANTEES = {
    "no errors": "No server stops with an error", "true answers": "Every answer is true",
    "nothing lost": "Nothing is lost", "session": "A client never sees less than before",
    "fresh reads": "A read shows all that was answered before it began",
    "majority": "Clients that reach a majority get answers", "cut-off reads": "A client that is cut off can read",
    "cut-off writes": "A client that is cut off can write",
}
FLOOR = ("no errors", "true answers", "nothing lost")  # every service states these
OPTIONAL = ("session", "fresh reads")
# Each includes those before it: whom the service answers during a fault.
AVAILABLE = ("majority", "cut-off reads", "cut-off writes")
MAJORITY = AVAILABLE[0]
FAILOVER_MS = 500  # after the start of a fault, in which silence is excused


class Broken(NamedTuple):
    """What went wrong, in a sentence, and when, in ms. In `event`, a wrong answer reached its client.

    Attributes:
        customer: the client whose request was never answered, if that is what went wrong.
    """

    why: str
    ms: float
    event: int | None = None
    customer: str = ""


def served(fault: Fault, claim: str) -> Sequence[str]:
    """The clients that one of AVAILABLE is about, during a fault."""
    cut_off = living_with(fault.server) if fault.kind == "partition" else ()
    if claim == "majority":
        return [] if fault.kind in ("power", "cluster") else [one for one in CLIENTS if one not in cut_off]
    return cut_off[1:] if claim == "cut-off reads" else cut_off[:1]


def broken_in(run: Run, brief: Brief) -> dict[str, Broken]:
    """The first violation of each guarantee that does not hold, stated or not."""
    history = run.trace.history
    answered = sorted((one for one in history if one["completed"] is not None), key=lambda one: one["completed"])
    found = {"no errors": Broken(run.error, run.trace.until_us / 1000)} if run.error else {}
    found |= lasting_stop(run)
    for one in answered:
        if why := brief.untrue(one, history):
            return found | {"true answers": _about(one, why)}  # the other judges need answers of the right form
    wrong = list(_unexplained(run, brief) if isinstance(brief, Keyed) else _stale(run, brief, answered))
    for name, broken in wrong:
        if name == "true answers":
            return found | {name: broken}
    for name, broken in wrong:
        found.setdefault(name, broken)
    for name, broken in silences(run):
        found.setdefault(name, broken)
    return found


def _about(one: Operation, why: str) -> Broken:
    return Broken(f"The answer to {told(one)} {why[:300]}.", one["completed_us"] / 1000, one["completed"])


def is_last(run: Run, one: Operation) -> bool:
    """Whether an operation is one of the reads long after the last fault."""
    return bool(one["invoked_us"] >= 1000 * run.scenario.last_read)


def _stale(run: Run, brief: Brief, answered: Sequence[Operation]) -> Iterator[tuple[str, Broken]]:
    history = run.trace.history
    for read in (one for one in answered if one["command"] == READ):
        earlier = [one for one in answered if one["completed"] < read["invoked"]]
        if why := brief.missed(read, earlier, history):
            yield "fresh reads", _about(read, why)
            if is_last(run, read):
                yield "nothing lost", _about(read, f"(long after the last fault) {why}")
            if why := brief.missed(read, [one for one in earlier if one["client"] == read["client"]], history):
                yield "session", _about(read, why)


def _unexplained(run: Run, brief: Keyed) -> Iterator[tuple[str, Broken]]:
    found = brief.unexplained(run.trace.history, lambda one: is_last(run, one))
    for name, one, why in sorted(found, key=lambda each: each[1]["completed"]):
        yield name, _about(one, "(long after the last fault) " * (name == "nothing lost") + why)


def unanswered_viewers(run: Run) -> list[str]:
    """The viewers whose last read has got no answer."""
    answered = {op["client"] for op in run.trace.history if op["completed"] is not None and is_last(run, op)}
    return [viewer for viewer in VIEWERS if viewer not in answered]


def _has_waited_enough(run: Run) -> bool:
    if run.error:
        return False
    return not run.scenario.patience or (run.scenario.patience >= SILENT_MS and run.is_complete)


def lasting_stop(run: Run) -> dict[str, Broken]:
    """Returns the violation of "majority" if the run has left a customer's request unanswered for good."""
    if not (_has_waited_enough(run) and (requests := run.unanswered)):
        return {}
    customer = requests[0]["client"]
    why = f"Long after the last fault, {told(requests[0])} is still unanswered, although {customer} keeps retrying."
    if run.scenario.rush:
        why = (f"Nothing fails in this run, yet {told(requests[0])} is never answered. A service that leaves a "
               "customer waiting like this blocks, and gets 0 points.")
    return {MAJORITY: Broken(why, run.scenario.end, customer=customer)}


def silences(run: Run) -> Iterator[tuple[str, Broken]]:
    """Yields the guarantees that break for want of an answer, if the run has waited long enough."""
    if not _has_waited_enough(run):
        return
    answered = [one for one in run.trace.history if one["completed"] is not None]
    for viewer in unanswered_viewers(run):
        yield "nothing lost", Broken(f"Long after the last fault, {viewer} still gets no answer to its read.",
                                     run.scenario.last_read)
    for fault in run.scenario.faults:
        during = [one for one in answered if fault.start + FAILOVER_MS <= one["completed_us"] / 1000 <= fault.end]
        for claim in AVAILABLE:
            clients = served(fault, claim)
            asked = [one for one in run.trace.history if one["client"] in clients and one["command"] != READ
                     and fault.start <= one["invoked_us"] / 1000 <= fault.end - FAILOVER_MS]
            if clients and not any(one["client"] in clients for one in during):
                yield claim, Broken(f"{str(fault).capitalize()}. {_nobody(clients)} during its last "
                                    f"{fault.end - fault.start - FAILOVER_MS} ms.", fault.end)
            elif asked and not any(one["completed"] and one["completed_us"] / 1000 <= fault.end for one in asked):
                yield claim, Broken(f"{str(fault).capitalize()}. No write is answered during that time, not even "
                                    f"{told(asked[0])}.",
                                    fault.end)


def _nobody(clients: Sequence[str]) -> str:
    return f"{clients[0]} gets no answer" if len(clients) == 1 else "No client that can reach a majority gets an answer"
