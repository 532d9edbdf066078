"""What a lab writes under a node and on a message, as their classes declare it.

A node class may have a `caption`, and a message class a `label`. Each is a text, or a tuple of texts. The first text
is shown whose fields all have a value; None, False and an empty text, list or dict count as none.

    {term}              the field's value; of a node, one that it `shows`
    {item.value}        a part of it, by name or number; {versions.*.1} takes that part of every item
    {#votes}            how many items it has, which may be 0
    {state:held}        the keys of a dict under which it has this value
    {granted?}          writes nothing, but needs a value
    {state=held?}       writes nothing, but needs this value
    [crown], [lock]     in a caption: the node leads, or holds a lock

In little room, a caption keeps only one of its parts between commas: the first if it has an emblem, else the last.
A caption takes the place of the values that stand under a node without `shown_as`, unless it is only an emblem.
A message without a label shows the name of its type. The label "" makes it a faint dot, like a heartbeat.
Declarations are no part of a trace. static/stage/captions.js fills them in by the same rules.

Example:
    >>> fill_in(("{state=held?}[lock] holds the lock", "waits for {awaited}", "{state}"),
    ...         {"state": "wanted", "awaited": ["n2", "n3"]})
    'waits for n2, n3'
"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from dslab.sim import Message, MessageRecord, Node, System, Trace
from dslab.sim.node import handler_name

from .scene import NodeScene

FIELD = re.compile(r"\{(#?)([\w.*]+)(?::(\w+))?(?:=([^{}?]*))?(\??)\}")
EMBLEM = re.compile(r"\[(crown|lock)\] ?")
BALLOT = re.compile(r"(ballot|promised)$")


class Wording(NamedTuple):
    """The declarations of a system: `captions` by node, and `labels` by type of message."""

    captions: dict[str, list[str]]
    labels: dict[str, list[str]]

    def caption(self, node: NodeScene) -> tuple[str, str | None]:
        """The words under a node, and its emblem: "crown", "lock" or None."""
        if node.status in ("crashed", "absent"):
            return node.status, None
        texts = self.captions.get(node.id, [])
        chosen = next((text for text in texts if fill_in([text], node.state) is not None), None)
        emblem = "crown" if node.leads else None
        if chosen is None:
            era = next((name for name in ("term", "view", "epoch") if name in node.fields), "ballot")
            words = ", ".join(str(part) for part in (node.role, node.era and f"{era} {node.era}") if part)
        else:
            words = fill_in([EMBLEM.sub("", chosen)], node.state) or ""
            if declared := EMBLEM.search(chosen):
                emblem = declared[1]
        return "paused" if node.status == "paused" else words, emblem

    def label(self, record: MessageRecord) -> str:
        """The words on a message; "" if it is routine."""
        words = fill_in(self.labels.get(record.type, []), record.fields)
        return record.type if words is None else words


def wording(trace: Trace, system: System | None = None) -> Wording:
    """Reads the declarations. Without the system, only the labels of a trace that was simulated here are known."""
    classes = system.classes if system else {}
    captions = {node: _captions_of(cls) for node, cls in classes.items()}
    sent = dict.fromkeys(type(raw[2]) for raw in trace._messages if isinstance(raw[2], Message))
    kinds = [*_handled_messages(list(dict.fromkeys(classes.values()))), *sent]
    labels = {kind.__name__: _texts(getattr(kind, "label", None)) for kind in kinds}
    return Wording(
        {node: texts for node, texts in captions.items() if any(texts)},
        {name: texts for name, texts in sorted(labels.items()) if texts},
    )


def _handled_messages(classes: Sequence[type]) -> Iterable[type]:
    """The message classes that these classes' modules name and that one of them handles; a subclass's come last.

    Another branch may send what the first run does not, and a stored run has no classes.
    """
    modules = dict.fromkeys(base.__module__ for cls in classes for base in reversed(cls.__mro__))
    for module in modules:
        for value in list(getattr(sys.modules.get(module), "__dict__", {}).values()):
            is_message = isinstance(value, type) and issubclass(value, Message)
            if is_message and any(hasattr(cls, handler_name(value)) for cls in classes):
                yield value


def _captions_of(cls: type[Node]) -> list[str]:
    """A class whose state has an attribute `caption` declares none; its text is only that attribute's first value."""
    is_state = "caption" in (*(cls.shows or ()), *cls.durable)
    return [] if is_state else _texts(getattr(cls, "caption", None))


def _texts(declared: object) -> list[str]:
    """A class may use the name for something else, such as a field; that declares nothing."""
    texts = list(declared) if isinstance(declared, (tuple, list)) else [declared]
    return [text for text in texts if isinstance(text, str)]


def fill_in(texts: Sequence[str], values: Mapping[str, Any]) -> str | None:
    """The first of the texts whose fields all have a value, filled in; None if there is none."""
    for text in texts:
        if all(_field_text(field, values) is not None for field in FIELD.finditer(text)):
            return FIELD.sub(lambda field: _field_text(field, values) or "", text)
    return None


def _field_text(field: re.Match[str], values: Mapping[str, Any]) -> str | None:
    counted, path, held, wanted, silent = field.groups()
    value = _part(values, path.split("."))
    if held:
        value = [key for key, item in value.items() if _written(item) == held] if isinstance(value, dict) else None
    if counted:
        value = len(value) if isinstance(value, (list, dict)) else None
    if wanted is not None:
        return "" if value is not None and _written(value) == wanted else None
    if value is None or value is False or value in ("", [], {}):
        return None
    if silent:
        return ""
    return ".".join(map(_written, value)) if BALLOT.search(path) and isinstance(value, list) else _written(value)


def _part(value: Any, path: list[str]) -> Any:
    if not path:
        return value
    step, rest = path[0], path[1:]
    if isinstance(value, Mapping):
        return {key: _part(item, rest) for key, item in value.items()} if step == "*" else _part(value.get(step), rest)
    if isinstance(value, list) and step == "*":
        return [_part(item, rest) for item in value]
    if isinstance(value, list) and step.isdecimal() and int(step) < len(value):
        return _part(value[int(step)], rest)
    return None


def _written(value: Any) -> str:
    if isinstance(value, list):
        return ", ".join(map(_written, value))
    if isinstance(value, dict):
        if "command" in value:
            return "no-op" if value["command"] is None else _written(value["command"])
        return str(value.get("@") or ", ".join(f"{key}={_written(item)}" for key, item in value.items()))
    return f"{value:.15g}" if isinstance(value, float) else str(value)
