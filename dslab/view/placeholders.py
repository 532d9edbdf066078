"""Fills in the fields of a declared text, such as "term {term}". `dslab.view.captions` lists their forms."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

FIELD = re.compile(r"\{([#^<~]?)((?:\.-1|\.~|[\w.*$])+)(?:/([ =:]))?(?: of (\w+))?(?::(\w+))?(?:=([^{}?]*))?(\??)\}")
INDEX = re.compile("0|[1-9][0-9]{0,9}")
HIGHEST_INDEX = 2**32 - 2  # JavaScript treats a higher number like any other key
BALLOT = re.compile(r"(ballot|promised)$")


class Field(NamedTuple):
    """One pair of braces: the steps of its path, then the groups of `FIELD`."""

    steps: list[str]
    measure: str
    path: str
    separator: str | None
    needed: str | None
    held: str | None
    wanted: str | None
    silent: str


def fill_in(texts: Sequence[str], values: Mapping[str, Any]) -> str | None:
    """The first of the texts whose fields all have a value, filled in; None if there is none."""
    for text in texts:
        if (filled := fill_text(text, values)) is not None:
            return filled
    return None


def fill_text(text: str, values: Mapping[str, Any]) -> str | None:
    """Fills in one text. Returns None if one of its fields has no value."""
    filled = ""
    for piece in _parse(text):
        words = piece if isinstance(piece, str) else _field_text(piece, values)
        if words is None:
            return None
        filled += words
    return filled


@lru_cache(maxsize=2048)
def _parse(text: str) -> tuple[str | Field, ...]:
    pieces: list[str | Field] = []
    end = 0
    for match in FIELD.finditer(text):
        pieces += text[end : match.start()], Field(match[2].split("."), *match.groups())
        end = match.end()
    return tuple(filter(None, [*pieces, text[end:]]))


def _field_text(field: Field, values: Mapping[str, Any]) -> str | None:
    steps, measure, path, separator, needed, held, wanted, silent = field
    if ".$" in path:
        steps = [str(values.get("$")) if step == "$" else step for step in steps]
    value = _part(values, steps)
    if needed:
        value = _quorum(value, _part(values, [*steps[:-1], needed]))
    if separator:
        value = value.partition(separator)[2] if isinstance(value, str) else None
    if held:
        value = [key for key in _keys(value) if _written(value[key]) == held] if isinstance(value, dict) else None
    if measure:
        value = _measured(value, measure)
    if wanted is not None:
        return "" if value is not None and _written(value) == wanted else None
    if value is None or value is False or value in ("", [], {}):
        return None
    if silent:
        return ""
    return ".".join(map(_written, value)) if isinstance(value, list) and BALLOT.search(path) else _written(value)


def _measured(value: Any, measure: str) -> Any:
    if measure == "#":
        return len(value) if isinstance(value, (list, dict)) else None
    if measure == "~":  # halves go up, as in the browser
        return math.floor(value + 0.5) if type(value) in (int, float) and math.isfinite(value) else None
    if not isinstance(value, dict):
        return None
    if measure == "<":
        return [f"{key}={_written(value[key])}" for key in sorted(value, key=str)]
    return max((int(key) for key in map(str, value) if key.isdecimal()), default=None)


def _quorum(heard: object, need: object) -> str | None:
    if not heard or not isinstance(heard, (list, dict)) or type(need) is not int:
        return None
    counted = (heard if isinstance(heard, list) else _keys(heard))[:need]
    return f"{len(counted)} of {need}: {_written(counted)}"


def _part(value: Any, path: list[str]) -> Any:
    for depth, step in enumerate(path, start=1):
        if value is None:
            break
        if step == "*":
            return _part_of_each(value, path[depth:])
        if step == "~":
            value = _last_open(value)
        elif isinstance(value, list):
            is_inside = bool(value) if step == "-1" else step.isdecimal() and int(step) < len(value)
            value = value[int(step)] if is_inside else None
        elif isinstance(value, dict):
            value = value[_keys(value)[-1]] if value and step == "-1" else value.get(step)
        else:
            value = value.get(step) if isinstance(value, Mapping) else None
    return value


def _keys(table: dict[Any, Any]) -> list[Any]:
    """Returns the keys in the only order that a browser can keep: whole numbers ascending, then the others as added."""
    numbers = [key for key in table if INDEX.fullmatch(str(key)) and int(key) <= HIGHEST_INDEX]
    return list(dict.fromkeys([*sorted(numbers, key=int), *table]))


def _last_open(operations: Any) -> Any:
    newest_first = map(operations.get, reversed(_keys(operations))) if isinstance(operations, dict) else ()
    return next((operation for operation in newest_first if _part(operation, ["state"]) == "going"), None)


def _part_of_each(items: Any, path: list[str]) -> Any:
    if isinstance(items, list):
        return [_part(item, path) for item in items]
    return {key: _part(item, path) for key, item in items.items()} if isinstance(items, Mapping) else None


def _written(value: Any) -> str:
    if type(value) is str:
        return value
    if isinstance(value, list):
        return ", ".join(map(_written, value))
    if isinstance(value, dict):
        if "command" in value:
            return "no-op" if value["command"] is None else _written(value["command"])
        return str(value.get("@") or ", ".join(f"{key}={_written(value[key])}" for key in _keys(value)))
    return f"{value:.15g}" if isinstance(value, float) else str(value)
