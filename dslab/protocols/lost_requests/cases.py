"""Three runs that look the same to a client."""

from __future__ import annotations

from dslab.sim import Trace, simulate
from dslab.sim.case import at

from . import protocol

ADD = [at(0, "request", command="add 5")]
NO_REPLY = [*ADD, at(75, "drop", message=1)]     # students read this name before they know what is lost
SILENCES = {
    "request lost": [*ADD, at(25, "drop", message=0)],
    "reply lost": NO_REPLY,
    "server slow": [*ADD, at(25, "pause", node="n1"), at(2_000, "resume", node="n1")],
}


def counter(trace: Trace) -> object:
    """Returns the value of n1's counter at the end of `trace`."""
    return trace.state_at(len(trace.events) - 1)["n1"].get("counter")


def compare() -> str:
    """Returns a text table that compares three runs: the request is lost, the reply is lost, or the server is slow.

    The client never retries. For each run, the table shows what the client has seen after one second, and the value of
    the counter after one second and after three seconds.
    """
    system = protocol.cluster(client=protocol.PatientClient)
    lines = [f"{'':15}client after 1 s   counter after 1 s   counter after 3 s"]
    for name, schedule in SILENCES.items():
        early, late = (simulate(system, seed=1, schedule=schedule, until=until) for until in (1_000, 3_000))
        seen = early.history[0]["result"] or "no reply"
        lines.append(f"{name:15}{seen:<19}{counter(early)!s:20}{counter(late)}")
    return "\n".join(lines)
