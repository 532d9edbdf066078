"""Replays a failing run, and tells whether two runs fail in the same way."""

from __future__ import annotations

from traceback import extract_tb
from typing import Any, NamedTuple

from dslab.sim import DslabError, System, Trace, simulate
from dslab.sim.case import Case

from .assumptions import excuses
from .explorer.counterexample import NO_HANDLER_FAILS, failed
from .invariants import AFTER_FAULTS, NOT_YET, VIOLATED, Verdict, verdicts_on
from .liveness.progress import find_stall, unanswered


class Failure(NamedTuple):
    """A case, what is wrong in it, its handler's error, and whether it has left the declared assumptions."""

    case: Case
    verdict: Verdict
    error: DslabError | None = None
    excused: bool = False

    def repeats(self, first: Failure) -> bool:
        """Whether this is the same failure. One that the code is to blame for must not turn into an excused one."""
        return self._kind() == first._kind() and (first.excused or not self.excused)

    def _kind(self) -> tuple[object, ...]:
        if self.error is None or self.verdict.name != NO_HANDLER_FAILS:
            return self.verdict.name, self.verdict.status
        cause = self.error.__cause__ or self.error
        return type(cause), *((frame.filename, frame.lineno) for frame in extract_tb(cause.__traceback__)[-1:])


def failure_in(system: System, case: Case, name: str, *, lasting: bool = True, **limits: Any) -> Failure | None:
    """Runs a case, and returns its failure if the property of this name breaks.

    Args:
        lasting: a stall counts only if it goes on in a longer run, since the system may only be slow.
        limits: as `simulate` takes them.
    """
    error = None
    try:
        trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, **limits)
    except DslabError as raised:
        if getattr(raised, "trace", None) is None:
            return None  # it is no run at all
        trace, error = raised.trace, raised
    verdict = _verdict_on(name, system, trace, error)
    if verdict is None or lasting and verdict.kind == AFTER_FAULTS and not _stall_lasts(system, case, name):
        return None
    return Failure(case, verdict, error, excuses(system, trace, error, verdict))


def _stall_lasts(system: System, case: Case, name: str) -> bool:
    try:
        return find_stall(system, case, name) is not None
    except DslabError:
        return False


def _verdict_on(name: str, system: System, trace: Trace, error: DslabError | None) -> Verdict | None:
    if always := [prop for prop in system.always if prop.__name__ == name]:
        return next((v for v in verdicts_on(trace, always) if v.name == name and v.status == VIOLATED), None)
    if goals := [goal for goal in system.after_faults if goal.__name__ == name]:
        return next((v for v in verdicts_on(trace, after_faults=goals) if v.status == VIOLATED), None)
    if error:
        return failed(error) if name == NO_HANDLER_FAILS else None
    if name == "requests_are_answered":
        return unanswered(trace)
    if goals := [goal for goal in system.eventually if goal.__name__ == name]:
        return next((v for v in verdicts_on(trace, (), goals) if v.name == name and v.status == NOT_YET), None)
    return None
