"""What a search has found, as one sentence and, where it found a counterexample, the run that one can play."""

from __future__ import annotations

from typing import Any

from dslab.sim import DslabError
from dslab.sim.system import A_DAY

from .lab import Lab

FACTS = ("result", "case", "system", "verdict")


class CounterexampleLab(Lab):
    """A run that a search or a check has found. If it is short, it opens on lanes."""

    _is_counterexample = True


class _Sentence(str):
    """A text that a notebook shows without quotation marks."""

    def __repr__(self) -> str:
        return str(self)


def show_counterexample(exploration: Any) -> Lab | str:
    """Prints what a search found, and opens its counterexample one step before the property is violated.

    Args:
        exploration: what `explore(...)` returned.

    Returns:
        A Lab at the last moment before the violation. If nothing was violated, a sentence that summarises the search.

    Raises:
        DslabError: the argument is not the result of a search.

    Example:
        >>> from dslab import explore, linearizable, local_reads, show_counterexample
        >>> requests = [{"command": "x=1", "to": "n1", "client": "c1"}, {"command": "x", "to": "n2", "client": "c2"}]
        >>> lab = show_counterexample(explore(local_reads.cluster(2), requests=requests, always=[linearizable()]))
        The search explored 59 states and found a run that violates "Linearizable".
        The run fails after 6 actions: c2 read x and received None, but the value could only have been 1
        (written by c1).
    """
    if not all(hasattr(exploration, name) for name in FACTS):
        raise DslabError(f"show_counterexample expects the result of explore(...), not {exploration!r}")
    sentence = repr(exploration)
    if exploration.result != "violated":
        return _Sentence(sentence)
    print(getattr(exploration, "summary", None) or getattr(exploration, "text", sentence))
    case, found = exploration.case, exploration.verdict
    if exploration.system.by_hand and case.until > A_DAY:      # a dead end: leave out the wait for its timers
        case = case._replace(until=max((action["at"] for action in case.schedule), default=0) + 10)
        print("The lab stops at the dead end. It does not judge the goal there, because timers or messages are still "
              "pending.")
    lab = CounterexampleLab(
        exploration.system, seed=case.seed, schedule=case.schedule, until=case.until, title=f"{found.title}: broken"
    )
    events = lab.trace().events
    broken = next((v.event for v in lab.verdicts() if v.name == found.name and v.event is not None), len(events) - 1)
    now = events[broken].time_us
    before = max((event.time_us for event in events[:broken] if event.time_us < now), default=0)
    lab.seek(before / 1000)
    return lab
