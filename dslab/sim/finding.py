"""What a search through schedules has found: words for a student, and a run to look at."""

from __future__ import annotations

from typing import NamedTuple

from .case import Case
from .system import System


class Finding(NamedTuple):
    """The result of a search: a run that fails or, if none was found, one that succeeds.

    Attributes:
        broken: True if the run fails.
        text: what happens in the run, in whole sentences.
        system, case: the system and the scenario that reproduce the run. `show_finding` uses the case's `name` as the
            title of the lab that it opens.
        runs: how many runs were tried.

    Example:
        >>> from dslab import two_generals
        >>> finding = two_generals.search(acknowledgements=1)
        >>> finding.broken, [action["do"] for action in finding.case.schedule]
        (True, ['drop_next'])
    """

    broken: bool
    text: str
    system: System
    case: Case
    runs: int

    def __repr__(self) -> str:
        return self.text
