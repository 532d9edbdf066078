"""Explains a misused attribute: a method that was not called, or an unknown name, for which it suggests others."""

from __future__ import annotations

import re
import traceback
from collections.abc import Iterable
from contextlib import suppress
from difflib import SequenceMatcher
from typing import Any, NamedTuple

from dslab.sim.bytecode import is_own
from dslab.sim.message import Message
from dslab.sim.node import WORD_START, Node
from dslab.sim.staging import DECLARATIONS

MAX_LISTED = 40
MAX_ADVICE = 1000  # characters that are accepted from a student's process
_CLOSE = 0.7
# Python names these types when code iterates over, indexes or computes with a method instead of with its result.
_METHOD = "(?:builtin_function_or_method|method)"
_UNCALLED = re.compile(rf"\b{_METHOD}'? (?:object|found)|(?:type|not|operand .*|instances of.*) ['\"]?{_METHOD}\b")
_NODE_API = {"id", "peers", "now", "random", "send", "broadcast", "set_timer", "cancel_timer"}
_DECLARATIONS = {*dir(Node), *DECLARATIONS, "caption", "at_rest_after", "named_in_task"} - _NODE_API
# These methods of the course's servers solve an exercise, and an answer that calls one can lose its points.
_SOLUTIONS = {"grants", "up_to_date", "committable", "closest_preceding_node", "again", "on_request_vote"}
# Private names, handlers and classes (such as kazoo's ready-made locks) are offered only for a name of the same kind.
_KINDS = ("_", "on_", "[A-Z][a-z]")


def with_advice(text: str, error: BaseException) -> str:
    """Appends advice to the text of an error about a misused attribute. Other texts are returned unchanged."""
    advice = attribute_advice(error)
    return f"{text.removesuffix('.')}. {advice}" if advice else text


def attribute_advice(error: BaseException) -> str:
    """Returns whole sentences, or "". They contain only names, because a value could give away a hidden check."""
    if not isinstance(error, AttributeError | TypeError):
        return ""
    if hasattr(error, "answer_advice"):  # the object is in the student's process, which has sent the advice
        return str(error.answer_advice)
    if isinstance(error, TypeError):
        return "A method was used without being called. Is a `()` missing?" if _UNCALLED.search(str(error)) else ""
    return " ".join(filter(None, _advice(error)))


def names_on_offer(error: BaseException | None) -> str:
    """Returns the sentence of `attribute_advice` that lists an object's attributes, or ""."""
    return _advice(error).listing if isinstance(error, AttributeError) else ""


class _Advice(NamedTuple):
    suggestion: str = ""
    listing: str = ""


def _advice(error: AttributeError) -> _Advice:
    with suppress(Exception):  # a student's own `__dir__` must not hide the original error
        if error.name and error.obj is not None and str(error).endswith(f"has no attribute {error.name!r}"):
            return _advice_on_name(error, error.obj, error.name)
    return _Advice()


def _advice_on_name(error: AttributeError, owner: object, wrong: str) -> _Advice:
    if isinstance(owner, dict) and wrong in owner:
        return _Advice(f'This is a dictionary, so write `["{wrong}"]` instead of `.{wrong}`.')
    names = set(_names(owner))
    for frame, _ in traceback.walk_tb(error.__traceback__):
        if frame.f_code.co_name == "__getattr__":  # a wrapper has passed the name on, but has names of its own
            names.update(_names(frame.f_locals.get("self")))
    hidden = "|".join(kind for kind in _KINDS if not re.match(kind, wrong))
    offered = [name for name in names - {wrong} if not re.match(f"__|{hidden}", name)]
    ranked = sorted(offered, key=lambda name: (-_similarity(wrong, name), name))
    if not ranked:
        return _Advice()
    suggestion = f"Did you mean `{ranked[0]}`?" if _similarity(wrong, ranked[0]) >= _CLOSE else ""
    if isinstance(owner, str | bytes | int | float):
        return _Advice(suggestion)
    noun = "node" if isinstance(owner, Node) else "message" if isinstance(owner, Message) else "object"
    listed = ", ".join(f"`{name}`" for name in sorted(ranked[:MAX_LISTED]))
    more = f" and {len(ranked) - MAX_LISTED} more" if len(ranked) > MAX_LISTED else ""
    return _Advice(suggestion, f"This {noun} has {listed}{more}.")


def _names(owner: object) -> Iterable[str]:
    """Returns an object's attributes, without the declarations that only labs and checks read."""
    if isinstance(owner, Message):
        return owner.fields
    if not isinstance(owner, Node):
        return getattr(type(owner), "_fields", None) or dir(owner)
    names = set(dir(owner))
    if not is_own(type(owner).__module__):
        # A check adds its bookkeeping in a local subclass, which is left out.
        cls: Any = next(base for base in type(owner).__mro__ if "<locals>" not in base.__qualname__)
        names &= {*dir(cls), *(cls.shows or vars(owner)), *cls.durable, *_NODE_API} - _SOLUTIONS
    return names - _DECLARATIONS


def _similarity(wrong: str, name: str) -> float:
    """Compares spellings. A name also counts as close if it only adds or omits words, as `current_term` does."""
    first, second = (WORD_START.sub("_", text).lower().split("_") for text in (wrong, name))
    ratio = SequenceMatcher(None, "".join(first), "".join(second)).ratio()
    if set(first) <= set(second) or set(second) <= set(first):
        return _CLOSE + (1 - _CLOSE) * ratio
    return ratio
