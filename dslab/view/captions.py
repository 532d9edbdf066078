"""What a lab writes under a node and on a message, as their classes declare it.

A node class may have a `caption`, and a message class a `label`. Each is a text, or a tuple of texts. The first text
is shown whose fields all have a value; None, False and an empty text, list or dict count as none.

    {term}              the field's value; of a node, one that it `shows`
    {item.value}        a part of it, by name or number (-1 is the last); {versions.*.1} takes that part of every item
    {writes.~.key}      a part of the last item of a dict whose `state` is "going"; on lanes, of the last item
    {#votes}            how many items it has, which may be 0
    {~clock}            a number, rounded to a whole one
    {acks of need}      a quorum, as in "2 of 2: n1, n3": the first names in `acks`, up to the number `need` beside it
    {^slots}            the highest number among the keys of a dict
    {<store}            a dict in the order of its keys, so that equal dicts have the same tint
    {command/=}         what follows the first "=" in it; also with a space or a colon
    {$}, {slots.$}      the subject, and the part that it names
    {state:held}        the keys of a dict under which it has this value
    {granted?}          writes nothing, but needs a value
    {state=held?}       writes nothing, but needs this value
    [crown], [lock]     in a caption: the node leads, or holds a lock

In a dict, keys that are whole numbers come first, in ascending order. The others follow as they were added.
In little room, a caption keeps only one of its parts between commas: the first if it has an emblem, else the last.
A caption takes the place of the values that stand under a node without `shown_as`, unless it is only an emblem.
A message without a label shows the name of its type. The label "" makes it a faint dot, like a heartbeat.
Keep labels short, because the Cluster picture cuts them to 18 characters.

Both kinds of class may have a `tint` and a `subject`, written in the same way. Whatever has the same tint has the same
colour; see `dslab.view.tints`. The subject is the number, such as that of a slot, that a message or a caption is about.
On lanes, `$` is the subject of the message that has just arrived; in the Cluster picture, it is a recent subject on
which the nodes' tints disagree. There are only six colours, so include a tint's value in the label or caption too.
When a property breaks, its `index` is the subject of every caption. For roles and lanes, see `dslab.sim.staging`.

Declarations are no part of a trace. static/stage/captions.js fills them in by the same rules.

Example:
    >>> fill_in(("{state=held?}[lock] holds the lock", "waits for {awaited}", "{state}"),
    ...         {"state": "wanted", "awaited": ["n2", "n3"]})
    'waits for n2, n3'
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple

from dslab.sim import Message, MessageRecord, Node, System, Trace
from dslab.sim.node import handler_name
from dslab.sim.plans import class_names
from dslab.sim.records import records_of
from dslab.sim.staging import Texts, staging_of
from dslab.sim.user_warnings import warn_user

from .authors import nodes_with_own_words, users_nodes
from .placeholders import FIELD, fill_text
from .placeholders import fill_in as fill_in
from .scene import NodeScene
from .words import as_written

EMBLEM = re.compile(r"\[(crown|lock)\] ?")
COMMA_OUTSIDE_BRACES = re.compile(r", (?![^{}]*\?\})")
SILENT = re.compile(r"\{[^{}]*\?\}")


class _Words(NamedTuple):
    captions: dict[str, list[str]]
    labels: dict[str, list[str]]


class Wording(_Words):
    """The declarations of a system. As a tuple, it is the `captions` by node and the `labels` by type of message.

    Attributes:
        tints, subjects, roles: by node.
        message_tints, message_subjects: by type of message.
        users_nodes, own_words: the nodes that run a user's code, and those whose caption a user has written.
        quorums: how many servers each node waits for. Only a lab knows them, because it has to run the node's code.
        picture, to_scale, order, values, hidden_notes, unlabelled, omitted, rejected, bold_notes: as in `Staging`.
    """

    tints: Mapping[str, list[str]] = {}
    subjects: Mapping[str, list[str]] = {}
    roles: Mapping[str, str] = {}
    users_nodes: frozenset[str] = frozenset()
    own_words: frozenset[str] = frozenset()
    quorums: Mapping[str, int] = {}
    message_tints: Mapping[str, list[str]] = {}
    message_subjects: Mapping[str, list[str]] = {}
    picture: str | None = None
    to_scale: bool = False
    order: Sequence[str] = ()
    values: Sequence[str] = ()
    hidden_notes: Sequence[str] = ()
    unlabelled: Sequence[str] = ()
    omitted: Sequence[str] = ()
    rejected: Sequence[str] = ()
    bold_notes: Sequence[str] = ()

    def as_spec(self) -> dict[str, Any]:
        """Returns what the browser needs of the declarations."""
        optional = {
            "tints": self.tints,
            "message_tints": self.message_tints,
            "first_values": list(self.values),
            "subjects": self.subjects,
            "node_roles": self.roles,
            "omitted_types": list(self.omitted),
            "users_nodes": sorted(self.users_nodes),
            "own_words": sorted(self.own_words),
        }
        return self._asdict() | {name: table for name, table in optional.items() if table}

    def with_subject(self, node: str, state: Mapping[str, Any], subject: str | None = None) -> Mapping[str, Any]:
        """Adds "$" to the state of a node whose class has a subject: the given one, or else its own."""
        if node not in self.subjects:
            return state
        return {**state, "$": fill_in(self.subjects[node], state) if subject is None else str(subject)}

    def parts(
        self, node: str, state: Mapping[str, Any], subject: str | None = None, *, on_lanes: bool = False
    ) -> list[str] | None:
        """Splits a node's caption at the commas of its declaration. Returns None if its class declares no words."""
        texts, values = self.captions.get(node, []), self.with_subject(node, state, subject)
        if not any(map(_has_words, texts)):
            return None
        if on_lanes:  # they tell the past, and the answer that ends an operation completes its quorum
            texts = [text.replace(".~.", ".-1.") for text in texts]
        filled: dict[str, str | None] = {}  # the texts of a caption often share parts
        for parts in map(_split_caption, texts):
            for part in parts:
                if part not in filled:
                    filled[part] = fill_text(part, values)
                if filled[part] is None:
                    break
            else:
                return [words for part in parts if (words := filled[part])]
        return []

    def own_caption(self, node: NodeScene) -> str:
        """Returns a node's caption for use in a sentence, or "" unless a user has written it."""
        parts = self.parts(node.id, node.state) if node.id in self.own_words else None
        return as_written(", ".join(parts)) if parts else ""

    def serving(self, nodes: Sequence[str]) -> list[str]:
        """Returns those of these nodes that may be called servers. If some have that role, the others are devices."""
        return [node for node in nodes if self.roles.get(node) == "server"] or list(nodes)

    def emblem(self, node: str, state: Mapping[str, Any]) -> str | None:
        """Returns "crown" or "lock" if the node's caption has one now. The role "leader" always has a crown."""
        if self.roles.get(node) == "leader":
            return "crown"
        declared = EMBLEM.search(_usable(self.captions.get(node, []), self.with_subject(node, state)) or "")
        return declared[1] if declared else None

    def subject(self, record: MessageRecord) -> str | None:
        """Returns what a message is about, if its class says so."""
        return fill_in(self.message_subjects.get(record.type, []), record.fields)

    def caption(self, node: NodeScene, subject: str | None = None) -> tuple[str, str | None]:
        """The words under a node, and its emblem: "crown", "lock" or None."""
        if node.status in ("crashed", "absent"):
            return node.status, None
        emblem = self.emblem(node.id, node.state) or ("crown" if node.leads else None)
        if _usable(self.captions.get(node.id, []), self.with_subject(node.id, node.state, subject)) is None:
            era = next((name for name in ("term", "view", "epoch") if name in node.fields), "ballot")
            words = ", ".join(str(part) for part in (node.role, node.era and f"{era} {node.era}") if part)
        else:
            words = ", ".join(self.parts(node.id, node.state, subject) or [])
        return "paused" if node.status == "paused" else words, emblem

    def label(self, record: MessageRecord) -> str:
        """The words on a message; "" if it is routine."""
        words = fill_in(self.labels.get(record.type, []), record.fields)
        return record.type if words is None else words


def wording(trace: Trace, system: System | None = None) -> Wording:
    """Reads the declarations. Without the system, only the labels of a trace that was simulated here are known."""
    classes = system.classes if system else {}
    sent = dict.fromkeys(type(body) for body in records_of(trace).select_messages("body") if isinstance(body, Message))
    kinds = [*_handled_messages(list(dict.fromkeys(classes.values()))), *sent]
    staging = staging_of(*dict.fromkeys(classes.values()), system=system)
    found = node_wording(system) if system else Wording({}, {})
    found.labels.update(_of_messages(kinds, "label", staging.labels))
    node_tints = {node: _texts(texts) for node, texts in (staging.tints or {}).items() if node in classes}
    message_tints = _staged_message_tints(staging.tints or {}, classes)
    found.tints = _with_fields(_of_nodes(classes, "tint")) | node_tints
    found.message_tints = _of_messages(kinds, "tint", message_tints)
    found.message_subjects = _with_fields(_of_messages(kinds, "subject"))
    found.picture, found.to_scale = staging.picture, bool(staging.to_scale)
    found.values = [str(value) for value in staging.values or ()]
    found.hidden_notes, found.rejected = staging.hidden_notes or (), staging.rejected or ()
    found.unlabelled, found.omitted = staging.unlabelled or (), staging.omitted or ()
    found.bold_notes = staging.bold_notes or ()
    found.order = [node for node in dict.fromkeys(staging.order or ()) if node in classes]
    return found


def _staged_message_tints(tints: Mapping[str, Texts], nodes: Collection[str]) -> dict[str, Texts]:
    """Returns the tints that are not for nodes, and warns of a name that fits nothing.

    A staging may be shared, so it may name a type of message that this system never sends, or a node that only a larger
    system has. An unknown name in lower case is taken for such a node.
    """
    types = set(class_names(Message))
    staged = {}
    for name, texts in tints.items():
        is_node = name in nodes or (name.islower() and name not in types)
        if is_node:
            continue
        if name not in types:
            example = next(iter(nodes))
            warn_user(f"Staging.tints names {name!r}, which is neither a message type nor a node such as {example!r}")
        staged[name] = texts
    return staged


def node_wording(system: System) -> Wording:
    """Reads only the captions, their subjects, the roles and whose code runs, which takes no pass over a trace."""
    found = Wording(_captions(system.classes, system), {})
    found.subjects = _with_fields(_of_nodes(system.classes, "subject"))
    found.roles = {node: role for node, cls in system.classes.items() if (role := _role(node, cls))}
    found.users_nodes, found.own_words = users_nodes(system), nodes_with_own_words(system)
    return found


def _captions(classes: Mapping[str, type[Node]], system: System) -> dict[str, list[str]]:
    """Reads each node's caption. A node whose class has none gets the one in `Staging.captions`, if any."""
    staged = staging_of(*dict.fromkeys(classes.values()), system=system).captions or {}
    return {node: _texts(texts) for node, texts in staged.items() if node in classes} | _of_nodes(classes, "caption")


def _of_nodes(classes: Mapping[str, type[Node]], name: str) -> dict[str, list[str]]:
    """Reads one declaration of each node. If its state has an attribute of this name, the text is only a value."""
    declared = {
        node: _texts(getattr(cls, name, None))
        for node, cls in classes.items()
        if name not in (*(cls.shows or ()), *cls.durable)
    }
    return {node: texts for node, texts in declared.items() if any(texts)}


def _of_messages(kinds: Sequence[type], name: str, staged: Mapping[str, object] | None = None) -> dict[str, list[str]]:
    """Reads one declaration of each type of message. What the system has `staged` counts instead."""
    declared = {kind.__name__: getattr(kind, name, None) for kind in kinds} | dict(staged or {})
    return {kind: texts for kind in sorted(declared) if (texts := _texts(declared[kind]))}


def _with_fields(declared: dict[str, list[str]]) -> dict[str, list[str]]:
    """Leaves out texts that read no field, such as `subject = "maths"`: they are constants of the user's."""
    return {owner: texts for owner, texts in declared.items() if any(map(FIELD.search, texts))}


def _role(node: str, cls: type[Node]) -> str | None:
    role = staging_of(cls).role
    own = role.get(node) if isinstance(role, Mapping) else role
    return str(own) if own else None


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


def _texts(declared: object) -> list[str]:
    """A class may use the name for something else, such as a field; that declares nothing."""
    texts = list(declared) if isinstance(declared, (tuple, list)) else [declared]
    return [text for text in texts if isinstance(text, str)]


def _usable(texts: Sequence[str], values: Mapping[str, Any]) -> str | None:
    return next((text for text in texts if fill_text(text, values) is not None), None)


@lru_cache(maxsize=1024)
def _split_caption(text: str) -> tuple[str, ...]:
    """Returns the parts between the commas, without the emblem."""
    return tuple(COMMA_OUTSIDE_BRACES.split(EMBLEM.sub("", text)))


@lru_cache(maxsize=1024)
def _has_words(text: str) -> bool:
    return bool(SILENT.sub("", EMBLEM.sub("", text)))
