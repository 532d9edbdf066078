"""Links that lose every message in one direction."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dslab.sim.case import at
from dslab.sim.errors import ScheduleError


def cut(links: Iterable[tuple[str, str]]) -> list[dict[str, Any]]:
    """Returns a schedule that cuts each of the `links` at the start of the run.

    A link is a pair (sender, receiver), so ("n2", "n1") blocks the messages from n2 to n1, but not the reverse.
    """
    schedule = []
    for link in links:
        if not isinstance(link, tuple | list) or len(link) != 2:
            raise ScheduleError(f'{link!r} is not a link: write a list of pairs, such as [("n2", "n1")]')
        schedule.append(at(0, "cut", source=link[0], target=link[1]))
    return schedule
