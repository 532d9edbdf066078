"""Notices that an answer has changed an argument, which is a copy in its process, and repeats that on the original.

The grader first runs a check without repeating the changes, and only then with them. Either run alone would pass a
wrong answer: the first one that sorts its argument, and the second one that empties `xs` in `f(xs) == sorted(xs)`.
"""

from __future__ import annotations

import marshal
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from itertools import zip_longest
from typing import Any, NamedTuple

from dslab.grading.student_process.change_detection import ATOMS
from dslab.grading.student_process.wire_format import WireError
from dslab.sim.message import Message
from dslab.sim.node import Node

# An object or a generator may keep its arguments, and change them later. Each call looks at these again, so they must
# be few and small.
_MOST_KEPT = 8
_MOST_KEPT_BYTES = 10_000
_WITHOUT_REFERENCES = 2  # later versions of `marshal` write other bytes as soon as a part is referenced twice
_NEW = object()  # stands for an item that the check did not pass

Text = Callable[[Any], str]  # how a value crosses between the processes


class Argument(NamedTuple):
    """One value that a call was given. `call` is 0 if the grader needs no values, and `state` is from before it."""

    call: int
    position: int
    value: Any
    state: bytes | str


class Watcher:
    """The student's side, which compares the arguments of a call before and after it."""

    def __init__(self, text: Text) -> None:
        self._text = text
        self._kept: deque[Argument] = deque(maxlen=_MOST_KEPT)

    def before(self, call: int, values: Sequence[Any], may_keep: bool) -> list[Argument]:
        """Return the arguments to look at after this call."""
        passed = [
            Argument(call, position, value, self._state(value))
            for position, value in enumerate(values)
            if type(value) not in ATOMS and not isinstance(value, Message | Node)
        ]
        earlier = [argument._replace(state=self._state(argument.value)) for argument in self._kept]
        if may_keep:
            self._kept.extend(argument for argument in passed if len(argument.state) <= _MOST_KEPT_BYTES)
        return earlier + passed

    def changed(self, arguments: Sequence[Argument]) -> list[Argument]:
        """Return the arguments that differ now."""
        return [argument for argument in arguments if self._state(argument.value) != argument.state]

    def _state(self, value: Any) -> bytes | str:
        with suppress(ValueError):  # it is not plain data
            return marshal.dumps(value, _WITHOUT_REFERENCES)
        with suppress(WireError):
            return self._text(value)
        return ""


def copy_into(original: Any, changed: Any, text: Text) -> None:
    """Give one of the check's values the contents that the answer has left in its copy."""
    if type(original) is tuple and type(changed) is tuple:
        for original_part, changed_part in zip(original, changed, strict=False):
            copy_into(original_part, changed_part, text)
    elif isinstance(original, dict):
        # The check may have a name for one of the values too, so each is changed in its place.
        for key in original.keys() & changed.keys():
            if type(original[key]) is type(changed[key]) and isinstance(original[key], list | dict | set):
                copy_into(original[key], changed[key], text)
                changed[key] = original[key]
        items = _with_originals(changed.values(), original.values(), text)
        original.clear()
        for key, item in zip(changed, items, strict=True):
            original[key] = item
    elif isinstance(original, list | deque | bytearray):
        items = _with_originals(changed, original, text)
        original.clear()
        original.extend(items)
    elif isinstance(original, set):
        original.clear()
        original.update(changed)
    elif type(original) is type(changed) and type(original).__module__ == "numpy":
        original[...] = changed
    elif type(original) is type(changed) and hasattr(original, "__dict__") and not callable(original):
        _copy_object(original, changed, text)


def _copy_object(original: Any, changed: Any, text: Text) -> None:
    if type(original).__module__.startswith("networkx."):
        original.clear()
        original.update(changed)
    elif original is not changed:
        copy_into(vars(original), vars(changed), text)


def _with_originals(items: Any, originals: Any, text: Text) -> list[Any]:
    """Return the items, with the check's own object in place of each one that the answer has only moved."""
    unused: dict[str, deque[Any]] = {}
    for original in originals:
        unused.setdefault(text(original), deque()).append(original)
    texts = list(map(text, items))
    moved = [unused[written].popleft() if unused.get(written) else _NEW for written in texts]
    left = {id(original) for same in unused.values() for original in same}
    found = []
    for item, same, original in zip_longest(items, moved, originals):
        if same is _NEW and id(original) in left and _is_changed_copy(original, item):
            copy_into(original, item, text)
            same = original
        found.append(item if same is _NEW else same)
    return found[: len(texts)]


def _is_changed_copy(original: Any, item: Any) -> bool:
    """Take a new container in the place of an old one for that one, since the check may have a name for it."""
    return type(original) is type(item) and isinstance(original, list | dict | set)
