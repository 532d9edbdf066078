"""How a history is written down: EDN, JSON, or the tabs of Jepsen's history.txt and jepsen.log. Each gives its items
with their lines.

Source: Jepsen's store, https://github.com/jepsen-io/jepsen (history.edn, history.txt, jepsen.log): in the last two an
event is process, :type, :f and value, in a log behind the name of the logger.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from .edn import DEEPEST, Edn
from .history import HistoryError

TYPES = ("invoke", "ok", "fail", "info")
SIGNS = ("[", "(", "{", "#{", "#", "^")             # what EDN or JSON can begin with
BLANKS = re.compile(r"[\s,]*")
# The test for a word's beginning comes second, because a pattern that begins with plain text is found much faster.
LOGGER = re.compile(r"jepsen(?<!\wjepsen)\.util\b[\s:-]*(?:\[[^\]]*\]\s*)?(?=\S)")
EVENT = re.compile(rf"(\S+)\s+:({'|'.join(TYPES)})(?:\s+(\S+)(?:\s+(.*))?)?\s*$")
HELP = "a history has one event per line, such as {:process 0, :type :invoke, :f :read, :value nil}"


def items(text: str) -> Iterator[tuple[int, Any]]:
    """What a text holds, each with its line: a map for each event, as far as it is a history.

    Args:
        text: maps one after another, one list of them, a map with such a list as its "history", or lines of a log.

    Raises:
        HistoryError: it is none of these; says on which line.
    """
    if in_lines(text):
        yield from _lines(text)
        return
    reader = Edn(text)
    opening = reader.opens()
    start = reader.place
    end = reader.enter() if opening in ("[", "(") else None
    has_quoted_key = reader.opens() == "{" and text[reader.place + 1:reader.place + 200].lstrip()[:1] == '"'
    if has_quoted_key and opening != "(":           # JSON has no round brackets
        yield from _json_list(text, start) if end else _json(text, start)
        return
    found = reader.forms(end)
    first = next(found, None)
    if first is not None:
        within = None if end else _history(first[1])
        yield from [first] if within is None else [(first[0], item) for item in within]
        yield from found
    if reader.opens() is not None:
        raise reader.error("unexpected text after the end of the list")


def in_lines(text: str) -> bool:
    """Whether a text has one event on each line, without brackets."""
    return Edn(text).opens() not in (*SIGNS, None)


def _history(value: Any) -> list[Any] | None:
    """The events within a map that is no event itself, or None."""
    if not isinstance(value, Mapping) or "type" in value:
        return None
    found = value.get("history")
    return found if isinstance(found, list) else None


# ---- lines of a log


def _lines(text: str) -> Iterator[tuple[int, Any]]:
    """Events of history.txt, where every line is one, or of a log, where others are passed over."""
    lines = text.split("\n")
    logged = any("jepsen.util" in line for line in lines)
    found, strange = False, 0
    # Many lines repeat a value, so each text is read once. Their events share the value, which nobody may change.
    values: dict[str | None, Any] = {None: None, "": None}
    for number, line in enumerate(lines, start=1):
        start = LOGGER.search(line) if logged else None
        event = EVENT.match(line.strip() if start is None else line[start.end():]) if start or not logged else None
        if event is None:
            strange = strange or (number if line.strip() and not logged else 0)
            continue
        found = True
        process, kind, do, written = event.groups()
        if written not in values:
            values[written] = Edn(written, number).value()
        yield number, {"process": process, "type": kind, "f": do, "value": values[written]}
    if not found:
        raise HistoryError(f"line 1: the log contains no events: {HELP}")
    if strange:
        raise HistoryError(f"line {strange}: this is not an event; {HELP}")


# ---- JSON


def _json(text: str, place: int) -> Iterator[tuple[int, Any]]:
    """Values one after another, each on one line or on many; or one case, an object with a "history"."""
    decoder, line, counted, first = json.JSONDecoder(), 1, 0, True
    while (place := BLANKS.match(text, place).end()) < len(text):  # type: ignore[union-attr]  # it matches nothing too
        line, counted = line + text.count("\n", counted, place), place
        value, after = _decoded(decoder, text, place, line)
        if first and isinstance(value, dict) and isinstance(value.get("cases"), list):
            if len(value["cases"]) != 1:
                raise HistoryError(f"line 1: the file contains {len(value['cases'])} cases: pass a single case, or "
                                   'just its "history"')
            place, value = text.index("{", _member(decoder, text, place, "cases")), value["cases"][0]
        if first and _history(value) is not None:
            yield from _json_list(text, _member(decoder, text, place, "history"), alone=False)
            return
        yield line, value
        place, first = after, False


def _member(decoder: json.JSONDecoder, text: str, place: int, name: str) -> int:
    """Where the value of a member begins, in an object that can be read."""
    place += 1
    while True:
        found, place = decoder.raw_decode(text, BLANKS.match(text, place).end())  # type: ignore[union-attr]
        place = BLANKS.match(text, text.index(":", place) + 1).end()              # type: ignore[union-attr]
        if found == name:
            return place
        _, place = decoder.raw_decode(text, place)


def _json_list(text: str, place: int, alone: bool = True) -> Iterator[tuple[int, Any]]:
    """The items of the list that begins at a place, each with its line: json itself forgets lines."""
    decoder, line, counted = json.JSONDecoder(), 1, 0
    place += 1
    while True:
        place = BLANKS.match(text, place).end()    # type: ignore[union-attr]
        line, counted = line + text.count("\n", counted, place), place
        if text[place:place + 1] == "]":
            if alone and text[place + 1:].strip():
                raise HistoryError(f"line {line}: invalid JSON: unexpected text after the end of the list")
            return
        value, place = _decoded(decoder, text, place, line)
        yield line, value


def _decoded(decoder: json.JSONDecoder, text: str, place: int, line: int) -> tuple[Any, int]:
    try:
        return decoder.raw_decode(text, place)
    except json.JSONDecodeError as error:
        what = error.msg
    except RecursionError:
        what = f"brackets are nested more than {DEEPEST} deep"
    except ValueError:
        what = "a number is too long"
    raise HistoryError(f"line {line}: invalid JSON: {what}")
