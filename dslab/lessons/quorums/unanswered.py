"""The exercise after-the-kill: which values a read may return when some writes got no reply."""

from __future__ import annotations

from random import Random

from dslab.check.exercises.situations import Situation
from dslab.protocols import quorum
from dslab.protocols.quorum.workshop_cases import CRASH_IN_A_WRITE
from dslab.sim import Trace, simulate
from dslab.sim.case import at
from dslab.sim.specification import Specification

History = list[tuple[str, int]]

RIGHT = "Your function allows for unanswered writes and never lets an old value reappear."
_KILLED = [("confirmed", 1), ("no reply", 2)]

SITUATIONS = [
    Situation("Two writes were confirmed.", ([("confirmed", 5), ("confirmed", 3)],), {3},
              [({3, 5}, "The write of 3 began after the write of 5 had finished. Can a single server still hold 5?"),
               ({5}, "The larger value is the older one here. Which write came last?")]),
    Situation("The server was killed during the second write.", (_KILLED,), {1, 2},
              [({1}, "The client received no reply. Could the server have saved 2 before it was killed?"),
               ({2}, "The client received no reply. Could the server have been killed before it saved 2?")]),
    Situation("After the server was killed, a client read the old value.", ([*_KILLED, ("read", 1)],), {1, 2},
              [({1}, "This read may have missed the only replica that has 2. What happens when that replica "
                     "restarts?")]),
    Situation("After the server was killed, a client read the new value.", ([*_KILLED, ("read", 2)],), {2},
              [({1, 2}, "The read shows that the write of 2 has taken effect. Can a single server go back to 1?")]),
    Situation("Two writes received no reply.", ([*_KILLED, ("no reply", 3)],), {1, 2, 3},
              [({1, 3}, "A killed server may still have 2 on its disk. Does sending another write change that?")]),
    Situation("After the server was killed, another write was confirmed.", ([*_KILLED, ("confirmed", 3)],), {2, 3},
              [({3}, "The request to write 2 may still be in transit. What if it arrives only now?")]),
    Situation("The value of an unanswered write was read and then overwritten.",
              ([*_KILLED, ("read", 2), ("confirmed", 3)],), {3},
              [({2, 3}, "The write of 2 took effect before the write of 3. Can it take effect a second time?")]),
    Situation("Two writes received no reply, and a client read the value of the second.",
              ([*_KILLED, ("no reply", 3), ("read", 3)],), {2, 3},
              [({3}, "The read shows that the write of 3 has taken effect. What does it tell you about the write of "
                     "2?")]),
]


def _readable(history: History) -> set[int]:
    took_effect = [value for kind, value in history if kind != "no reply"]
    pending = {value for _, value in history if value not in took_effect}
    return {took_effect[-1], *pending}


def _draw_history(random: Random) -> tuple[History]:
    first, *others = random.sample(range(12), random.randint(1, 9))
    history = [("confirmed", first)]
    for value in others:
        kind = random.choice(("confirmed", "no reply", "no reply", "read", "read"))
        if kind == "read":
            history.append((kind, random.choice(sorted(_readable(history)))))
        else:
            history.append((kind, value))
    return (history,)


def _harm(history: History, found: set[int]) -> str:
    if missing := _readable(history) - found:
        return f"Your test would report a bug in a correct store whose next read returns {min(missing)}."
    return "Your test would accept a read that no correct store can return."


SPECIFICATION = Specification(_draw_history, _readable, draws=150, harm=_harm,
                              story=lambda history: "The clients have seen this history.")


class Hasty(quorum.steps.Restarted):
    """Answers a read without making sure that two replicas have the value."""

    found = quorum.steps.Skeleton.found


def hasty_run() -> Trace:
    """Returns the trace of a run in which n1 crashes while it writes x=2, and clients then read x.

    The servers are of the class `Hasty`, which answers a read without making sure that two replicas have the value. c2
    reads at n2, c3 reads at the restarted n1, and c2 reads again after n1 has crashed once more.
    """
    case = CRASH_IN_A_WRITE
    again = [at(410, "crash", node="n1"), at(415, "request", command="x", to="n2", client="c2")]
    return simulate(quorum.steps.restarting(Hasty, 3, clients=3, latency=10), seed=case.seed,
                    schedule=[*case.schedule, *again], until=case.until)


def reads(trace: Trace) -> list[tuple[str, History, int]]:
    """Returns a list with a tuple (client, earlier operations, value read) for each completed read in `trace`.

    Each earlier operation is a pair: ("read", value) for a read, and ("confirmed", value) or ("no reply", value) for a
    write. A write counts as confirmed only if its reply came before the next operation began. Reads must not overlap
    each other or the beginning of a write.
    """
    operations = sorted(trace.history, key=lambda one: one["invoked_us"])
    history: History = []
    found = []
    for one, following in zip(operations, [*operations[1:], None], strict=True):
        end = one["completed_us"]
        if "=" in one["command"]:
            confirmed = end is not None and (following is None or end <= following["invoked_us"])
            history.append(("confirmed" if confirmed else "no reply", int(one["command"].partition("=")[2])))
        elif end is not None:
            found.append((one["client"], list(history), int(one["result"])))
            history.append(("read", int(one["result"])))
    return found
