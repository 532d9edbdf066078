"""Reads the cell key `targets`, which says what a lab marks for each step (widgets/static/lab/targets.js)."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

_PLACE = r"(?P<side>above|beside|below) (?P<near>.+?)(?: at (?P<at>[\w-]+))?"
_FORMS = (
    r"\*(?P<button>[^*]+)\*",
    r"(?P<node>[\w-]+)",
    rf"(?P<lane>[\w-]+)'s lane {_PLACE}",
    rf"(?P<from>[\w-]+)>(?P<to>[\w-]+)(?::(?P<label>\S+))?(?: {_PLACE})?",
)
_NODE_FIELDS = ("node", "lane", "from", "to", "at")


def read_targets(step: str) -> list[dict[str, str]]:
    """Return the targets of one step, in their order. Raises ValueError if one has an unknown form."""
    return [_read_target(text.strip()) for text in step.split(";") if text.strip()]


def _read_target(text: str) -> dict[str, str]:
    for form in _FORMS:
        if match := re.fullmatch(form, text):
            return {field: value for field, value in match.groupdict().items() if value}
    raise ValueError(
        f'"{text}" is not a target: write a button (*Heal*), a node (n1), an arrow (n1>c1), '
        "an arrow and where to drag it (n1>c1 below timer), or a point of a lane (n1's lane below timer)"
    )


def nodes_in(step: str) -> list[str]:
    """Return the names of the nodes that a step's targets mention."""
    return [target[field] for target in read_targets(step) for field in _NODE_FIELDS if field in target]


def check_targets(name: str, keys: Mapping[str, Any]) -> str | None:
    """Return what is wrong with the key `targets` of a cell, or None."""
    if "targets" not in keys:
        return None
    steps = keys["targets"]
    if not isinstance(steps, list) or not all(isinstance(step, str) for step in steps):
        return f'the cell "{name}" needs one text of targets per step, as in targets=["*Partition*; n1", ""]'
    conditions = keys.get("done", [])
    if len(steps) != len(conditions):
        counts = f"{len(steps)} in `targets` but {len(conditions)} in `done`"
        return f'the cell "{name}" lists a different number of steps, {counts}: write "" for a step without any'
    for number, step in enumerate(steps, start=1):
        try:
            read_targets(step)
        except ValueError as error:
            return f'in step {number} of "{name}", {error}'
    return None
