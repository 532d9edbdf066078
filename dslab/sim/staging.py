"""What a node class may say about the picture of its system. It has no effect on a run."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal, NamedTuple

from .errors import NodeError

Texts = str | tuple[str, ...]
DECLARATIONS = ("tint", "subject", "staging")
LANE_FILTERS = ("hidden_notes", "unlabelled", "omitted", "rejected", "bold_notes")


class Staging(NamedTuple):
    """Describes how a lab draws the nodes of a class. The class declares it as `staging = Staging(...)`.

    A subclass's `staging` adds to that of its parents. Only `role` is specific to the class's own nodes; the other
    attributes apply to the whole system. To add to the staging of one system without changing the class, write
    `system.staging = Staging(...)`.

    Attributes:
        role: a word shown beside the node's name, such as "coordinator", or {node: its word}. A "leader" gets a crown.
        picture: "Lanes" or "Cluster", the picture that a lab shows first unless it is given another.
        to_scale: whether distances in the *Lanes* picture, which has one lane per node, are proportional to time.
        order: nodes in the order of their lanes, from the left.
        labels, tints: dicts that give a shared message type, such as `ClientReply`, a label or a tint in this system.
            The label is written on the message, and the tint is a text that determines its colour. A key of `tints` may
            also be the name of a node.
        values: a list of tints. They get the first colours in this order, so each keeps its colour from run to run.
        captions: maps a node to the caption to use if its class has none. This is useful when a student writes the
            class.
        hidden_notes: the opening words of notes that should not appear on the lanes. For example, "heard" hides the
            note "heard 2 of 3" from a caption, and "timer: look" hides the note about that timer.
        unlabelled: the message types whose arrows have no label on the lanes, unless a fault affects the message.
        omitted: the message types that the lanes count instead of drawing, like heartbeats. Their replies are omitted
            too. Such a message is still drawn if it causes a note or a fault affects it.
        rejected: the message types that a node may reject without replying. If such a message has no effect, the lane
            shows "rejects".
        bold_notes: the opening words of states that stay bold on the lanes after the node's state has changed again.

    Example:
        >>> from dslab import Node, Staging
        >>> class Coordinator(Node):
        ...     staging = Staging(role="coordinator", tints={"ClientReply": "{result}"})
    """

    role: str | Mapping[str, str] | None = None
    picture: Literal["Lanes", "Cluster"] | None = None
    to_scale: bool | None = None
    order: tuple[str, ...] | None = None
    labels: Mapping[str, Texts] | None = None
    tints: Mapping[str, Texts] | None = None
    values: tuple[str, ...] | None = None
    captions: Mapping[str, Texts] | None = None
    hidden_notes: tuple[str, ...] | None = None
    unlabelled: tuple[str, ...] | None = None
    omitted: tuple[str, ...] | None = None
    rejected: tuple[str, ...] | None = None
    bold_notes: tuple[str, ...] | None = None


def staging_of(*classes: type, system: object = None) -> Staging:
    """Merges what these classes, their parents and then the system declare.

    An attribute `staging` of another type is the user's own.
    """
    owners = dict.fromkeys(base for cls in classes for base in reversed(cls.__mro__))
    declarations = [(owner.__name__, getattr(owner, "staging", None)) for owner in owners if "staging" in vars(owner)]
    merged = Staging()
    for owner, declared in [*declarations, ("system", getattr(system, "staging", None))]:
        if isinstance(declared, Staging):
            _check(declared, owner)
            given = {name: value for name, value in declared._asdict().items() if value is not None}
            given["labels"] = {**(merged.labels or {}), **(declared.labels or {})}
            given["tints"] = {**(merged.tints or {}), **(declared.tints or {})}
            given["captions"] = {**(merged.captions or {}), **(declared.captions or {})}
            for name in LANE_FILTERS:
                given[name] = (*(getattr(merged, name) or ()), *given.get(name, ()))
            merged = merged._replace(**given)
    return merged


def _check(staging: Staging, owner: str) -> None:
    if staging.picture not in (None, "Lanes", "Cluster"):
        raise NodeError(f"{owner}.staging has picture={staging.picture!r}; choose 'Lanes' or 'Cluster'")
    for name, table in (("labels", staging.labels or {}), ("tints", staging.tints or {})):
        if not isinstance(table, Mapping) or not all(isinstance(kind, str) for kind in table):
            raise NodeError(
                f"{owner}.staging has {name}={table!r}; use a dict whose keys are message names, such as "
                "{'ClientReply': '{result}'}"
            )
    for name in LANE_FILTERS:
        texts = getattr(staging, name) or ()
        if not isinstance(texts, (tuple, list)) or not all(isinstance(text, str) for text in texts):
            raise NodeError(f"{owner}.staging has {name}={texts!r}; use a tuple of texts, such as ('Ack',)")


class ClassOnly:
    """A declaration that a class has and its nodes have not, so that a subclass may use the name for its own state."""

    def __init__(self, name: str, value: object) -> None:
        self._name, self._value = name, value

    def __get__(self, node: object, cls: type) -> object:
        if node is None:
            return self._value
        raise AttributeError(f"{cls.__name__!r} object has no attribute {self._name!r}", name=self._name, obj=node)


def hide_declarations(cls: type) -> None:
    """Hides the declarations of one of the course's classes from its nodes. A user's may be constants."""
    if cls.__module__.startswith("dslab.protocols."):
        for name in DECLARATIONS:
            if name in vars(cls):
                setattr(cls, name, ClassOnly(name, getattr(cls, name)))
