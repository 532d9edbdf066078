"""Decides which pictures a lab offers, and on which one it opens."""

from __future__ import annotations

from typing import Any

from dslab.sim import DslabError, System
from dslab.sim.bytecode import is_own
from dslab.sim.shown_as import drawing_words
from dslab.sim.staging import staging_of
from dslab.view.captions import wording
from dslab.view.lanes import lay_out

from .runs import Run

CLUSTER, LANES, RING = "Cluster", "Lanes", "Ring"
MOST_LANES = 9
MOST_LANES_BY_DEFAULT = 7
SHORT_RUN = 40  # messages; they fill about two windows
SHORT_COUNTEREXAMPLE = 100  # messages before its violation, without heartbeats
MOST_MESSAGES = 1_000  # a busier run opens on the cluster, even if its class declares lanes


def offered_pictures(spec: dict[str, Any]) -> list[str]:
    """Returns the pictures that can show this lab. The first is the one that shows only the present."""
    offered = [RING, CLUSTER] if "hash_ring" in spec["words"] else [CLUSTER]
    if "threads" not in spec["words"] and _count_nodes(spec) <= MOST_LANES:
        offered.append(LANES)
    return offered


def check_picture(picture: Any, spec: dict[str, Any]) -> None:
    """Raises a DslabError unless the lab offers this picture."""
    if picture in spec["pictures"]:
        return
    if "threads" in spec["words"]:
        raise DslabError(f"a lab of threads has only one picture, so leave out picture={picture!r}")
    choices = ", ".join(map(repr, spec["pictures"]))
    if picture == LANES:
        raise DslabError(
            f"the 'Lanes' picture has room for {MOST_LANES} nodes, but this lab has {_count_nodes(spec)}; use fewer "
            f"servers or clients, or choose another picture ({choices})"
        )
    raise DslabError(f"this lab has no picture {picture!r}; choose from {choices}")


def default_picture(spec: dict[str, Any], system: System, run: Run, is_counterexample: bool) -> str:
    """Returns the picture on which a lab opens if its cell names none."""
    present: str = spec["pictures"][0]
    if present == RING or system.topology or "guide" in spec or spec.get("tab") in (CLUSTER, "Space-time"):
        return present
    if LANES not in spec["pictures"] or _count_nodes(spec) > MOST_LANES_BY_DEFAULT:
        return present
    return LANES if _suits_lanes(spec, system, run, is_counterexample) else present


def has_lanes_in_lesson(system: System) -> bool:
    """Whether a short run of this system opens as lanes even if nothing goes wrong in it."""
    declared = {staging_of(cls).picture for cls in system.classes.values()}
    return LANES in declared or all(is_undeclared(system.classes[server]) for server in system.servers)


def is_short(run: Run) -> bool:
    """Whether the whole run is worth drawing as lanes, whatever its protocol."""
    return len(run.reading.messages) <= SHORT_RUN and not run.long


def _suits_lanes(spec: dict[str, Any], system: System, run: Run, is_counterexample: bool) -> bool:
    classes = [system.classes[server] for server in spec["servers"]]
    declared = {staging_of(cls).picture for cls in system.classes.values()}
    if CLUSTER in declared:
        return False
    last, is_broken = _find_climax(spec, run)
    messages = sum((message.sent_event or 0) <= last for message in run.reading.messages[: MOST_MESSAGES + 1])
    if messages > MOST_MESSAGES or (run.long and not spec["predict"]):
        return False
    if LANES in declared:
        return True
    if messages > SHORT_RUN:
        return is_counterexample and is_broken and messages - _count_routine(system, run, last) <= SHORT_COUNTEREXAMPLE
    has_own_code = any(is_own(cls.__module__) or "program" in cls.shown_as for cls in classes)
    return is_counterexample or (is_broken and has_own_code) or all(map(is_undeclared, classes))


def _find_climax(spec: dict[str, Any], run: Run) -> tuple[int, bool]:
    """Returns the last event that the choice may depend on, and whether a property breaks there.

    The picture must not tell what follows a prediction, or whether a hidden property holds.
    """
    events = run.reading.events
    if spec["predict"]:
        return sum(event.time_us <= spec["start_us"] for event in events) - 1, False
    if not spec["hide_properties"] and not run.long and run.violations:
        return run.violations[0][0], True
    return len(events) - 1, False


def _count_routine(system: System, run: Run, last: int) -> int:
    """Counts the messages up to this event that lanes leave out, such as heartbeats."""
    return lay_out(run.reading, wording(run.trace, system), last).steps[-1].omitted


def is_undeclared(cls: Any) -> bool:
    """Whether the cluster would draw this class as a plain disc, since it builds on no protocol of the course."""
    is_ours = any(base.__module__.startswith("dslab.protocols.") for base in cls.__mro__)
    return not is_ours and not drawing_words(cls.shown_as)


def _count_nodes(spec: dict[str, Any]) -> int:
    return len(spec["servers"]) + len(spec["clients"])
