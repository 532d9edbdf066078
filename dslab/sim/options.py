"""Checks the options of a system by one comparison: that of each value with its default.

The comparison cannot know what a handler accepts. So an odd value only draws a warning, and is blamed if a run fails.
A protocol's `cluster` gets this check from `@copyable`, or else needs `@checks_arguments`.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .errors import NodeError
from .node import Node
from .user_warnings import warn_user

_NUMBERS = (int, float)
_SEQUENCES = (tuple, list)
_LATENCIES = ("latency", "disk")  # take a number or a pair alike, and are checked where they are used
_SHORTEST_TIME = 20  # ms; beside a smaller default, a fraction of a millisecond may well be meant
_ELSEWHERE = {
    "loss": "add .replace(network=Network(loss=0.1)) to the system",
    "duplicate": "add .replace(network=Network(duplicate=0.1)) to the system",
    "fifo": "add .replace(network=Network(fifo=True)) to the system",
    "latency": "add .replace(network=Network(latency=20)) to the system",
    "network": "add .replace(network=Network(...)) to the system",
    "disk": "add .replace(disk=2) to the system",
    **dict.fromkeys(("seed", "schedule", "until"), "pass it to Lab or simulate"),
}


def compare(name: str, value: Any, default: Any, *, has_failed: bool = False) -> str | None:
    """Says how a value is unlike its default, if it can hardly be meant. After a failure, another type is enough."""
    if _is_ordinary(value, default):
        return None
    usual, given = _numbers(default), _numbers(value)
    if usual and given and _is_in_seconds(given, usual):
        meant = [round(1000 * number) for number in given]
        return (
            f"{name}={value!r} looks like seconds, but times are in ms; "
            f"did you mean {name}={tuple(meant) if len(meant) > 1 else meant[0]}?"
        )
    if name in _LATENCIES or default is None or callable(value) or callable(default) and not given:
        return None
    if callable(default):
        return f"{name} must be a function or a class, not {value!r}"
    if _has_other_shape(value, default) or _is_out_of_range(given, usual) or has_failed and _differs(value, default):
        return f"{name} expects a value similar to its default, {default!r:.80}, not {value!r:.80}"
    return None


def _is_ordinary(value: Any, default: Any) -> bool:
    """Tells the most common good values at once, since making a system must be quick."""
    if type(value) is not type(default):
        return False
    if type(value) is not tuple:
        return type(value) is int and value >= 0
    if len(value) == 2 and type(value[0]) is type(value[1]) is int:
        return 0 <= value[0] <= value[1]
    return not default


def _numbers(value: Any) -> Sequence[float]:
    """Returns a number or a pair of numbers as a sequence, and an empty one for anything else."""
    if type(value) in _NUMBERS:
        return (value,)
    is_pair = type(value) in _SEQUENCES and len(value) == 2
    return value if is_pair and type(value[0]) in _NUMBERS and type(value[1]) in _NUMBERS else ()


def _is_in_seconds(given: Sequence[float], usual: Sequence[float]) -> bool:
    return usual[0] >= _SHORTEST_TIME and 0 < 50 * given[-1] <= usual[-1] < 1e9 and float in map(type, given)


def _is_out_of_range(given: Sequence[float], usual: Sequence[float]) -> bool:
    if not (given and usual):
        return False
    # A default of 0 may be an offset, which can be negative.
    return min(given) < 0 < min(usual) or given[0] > given[-1] and usual[0] < usual[-1]


def _has_other_shape(value: Any, default: Any) -> bool:
    if type(default) in _SEQUENCES:
        if type(value) in _SEQUENCES:
            return bool(_numbers(default)) and str in map(type, value)
        return type(value) in (*_NUMBERS, str)
    return type(default) in (*_NUMBERS, bool) and type(value) in (str, *_SEQUENCES)


def _differs(value: Any, default: Any) -> bool:
    if isinstance(value, _SEQUENCES) and isinstance(default, _SEQUENCES):
        return False
    kinds = type(value), type(default)
    return kinds[0] is not kinds[1] and kinds != (int, float)


def check_options(options: Mapping[str, Any], classes: Sequence[type[Node]]) -> None:
    """Warns of each value that is unlike its default.

    Raises:
        NodeError: an option is no attribute of these classes, or cannot be set.
    """
    for name, value in options.items():
        for cls in classes:
            if hasattr(cls, name):
                break
        else:
            raise unknown_option(classes[0].__name__, name, _option_names(classes), _is_ours(classes[0]))
        default = getattr(cls, name)
        if isinstance(default, property) and default.fset is None:
            raise NodeError(f"{cls.__name__} computes {name} itself, so it is not an option; remove it")
        if not _is_ordinary(value, default) and (doubt := _compare_with_class(name, value, cls)):
            warn_user(doubt)


def blame_option(options: Mapping[str, Any], classes: Iterable[type[Node]]) -> str | None:
    """Says which option has probably made one of the course's handlers fail, if any."""
    for cls in dict.fromkeys(classes):
        for name, value in options.items():
            if doubt := _compare_with_class(name, value, cls, has_failed=True):
                return doubt
    return None


def _compare_with_class(name: str, value: Any, cls: type[Node], has_failed: bool = False) -> str | None:
    """Compares only with the course's defaults. A user's class may take values of any kind."""
    default = ("n2", "n3") if name == "peers" else getattr(cls, name, None)
    doubt = compare(name, value, default, has_failed=has_failed)
    return doubt if doubt and _is_ours(next(base for base in cls.__mro__ if name in vars(base))) else None


def _is_ours(cls: type) -> bool:
    return cls.__module__.startswith("dslab.")


def _option_names(classes: Sequence[type[Node]]) -> list[str]:
    """Returns the public constants of some classes, without what declares their pictures."""
    hidden = {*dir(Node), "caption", "tint", "subject", "staging"}
    members = {name: getattr(cls, name, None) for cls in classes for name in dir(cls) if name not in hidden}
    return [name for name, value in members.items() if name[0] != "_" and not hasattr(value, "__get__")]


def unknown_option(owner: str, name: str, known: Sequence[str], is_ours: bool = True) -> NodeError:
    """Returns the error for an unknown option. Its `unknown` lets a caller who has further options list those too."""
    by_lower_case = {option.lower(): option for option in known}
    near = difflib.get_close_matches(name.lower(), by_lower_case, n=1)
    longer = [option for option in known if name in option.split("_")]
    text = f"{owner} has no option {name!r}"
    if name in _ELSEWHERE:
        text += f"; {_ELSEWHERE[name]}."
    elif near or longer:
        text += f"; did you mean {by_lower_case[near[0]] if near else longer[0]!r}?"
    else:
        text += "." if is_ours else "; define it in the class first."
    error = NodeError(f"{text} Available options: {', '.join(known) or 'none'}")
    error.unknown = name, known  # type: ignore[attr-defined]
    return error
