"""Names the course's classes that a team's server inherits from. No mark depends on it, and copied code is not seen."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from dslab.sim import Node
from dslab.sim.wording import listed

MOST_BASES, LONGEST_NAME = 20, 100


def _full_name(cls: type) -> str:
    return f"{cls.__module__}.{cls.__name__}"


def _is_course_class(cls: type) -> bool:
    """A class that one of our factories makes has the name of our module too, but is not found there."""
    return cls.__module__.startswith("dslab.") and getattr(sys.modules.get(cls.__module__), cls.__name__, None) is cls


def note_bases(server: type[Node]) -> type[Node]:
    """Returns the class with its bases' names in an attribute, because a proxy gets the attributes but no bases."""
    names = [_full_name(base) for base in server.__mro__ if _is_course_class(base) and base not in Node.__mro__]
    if _is_course_class(server):  # ours stays as it is
        server = type(server.__name__, (server,), {"__doc__": server.__doc__})
    type.__setattr__(server, "dslab_bases", " ".join(names))
    return server


def inherited(server: type[Node]) -> tuple[str, ...]:
    """Returns the names that were noted in a class or its proxy, the nearest first. A program has none."""
    names = getattr(server, "dslab_bases", "")
    return tuple(name[:LONGEST_NAME] for name in names.split()[:MOST_BASES]) if type(names) is str else ()


def describe(names: Sequence[str]) -> str:
    """Returns the report's sentence about these classes, or "" if there are none."""
    return f"The server inherits from the course's code: {listed(names)}." if names else ""
