"""Shows what a search through schedules has found."""

from __future__ import annotations

from dslab.sim import DslabError
from dslab.sim.finding import Finding

from .counterexample import CounterexampleLab
from .lab import Lab


def show_finding(finding: Finding | str) -> Lab | None:
    """Prints a `Finding`, such as the result of `two_generals.search(3)`, and opens its run if it has one.

    Example:
        >>> from dslab import show_finding, two_generals
        >>> lab = show_finding(two_generals.search(acknowledgements=1))
        The search tried 3 runs and found this one. Acknowledgement 1 is lost. n2 attacks alone.
    """
    if not isinstance(finding, (Finding, str)):
        raise DslabError(f"show_finding needs the result of a search, such as two_generals.search(3), not {finding!r}")
    print(finding)
    if isinstance(finding, str):
        return None
    case = finding.case
    return CounterexampleLab(finding.system, seed=case.seed, schedule=case.schedule, until=case.until, title=case.name)
