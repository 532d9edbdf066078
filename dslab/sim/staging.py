"""What a node class may say about the picture of its system. It has no effect on a run."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal, NamedTuple

Texts = str | tuple[str, ...]


class Staging(NamedTuple):
    """How a lab presents the nodes of a class, which declares it as `staging = Staging(...)`.

    A subclass adds to what its parents declare. All but `role` count for the whole system.

    Attributes:
        role: a word that stands with the node's name, such as "coordinator"; or {node: its word}.
            A "leader" wears a crown.
        picture: the picture on which a lab opens, unless it is told otherwise.
        to_scale: whether lanes draw time to scale.
        order: nodes in the order of their lanes, from the left.
        labels, tints: {type of message: its `label` or `tint` in this system}, for a shared type such as `ClientReply`.

    Example:
        >>> from dslab import Node
        >>> class Coordinator(Node):
        ...     staging = Staging(role="coordinator", tints={"ClientReply": "{result}"})
    """

    role: str | Mapping[str, str] | None = None
    picture: Literal["Lanes", "Cluster"] | None = None
    to_scale: bool | None = None
    order: tuple[str, ...] | None = None
    labels: Mapping[str, Texts] | None = None
    tints: Mapping[str, Texts] | None = None


def staging_of(*classes: type) -> Staging:
    """Merges what these classes and their parents declare. An attribute `staging` of another type is the user's own."""
    merged = Staging()
    for owner in dict.fromkeys(base for cls in classes for base in reversed(cls.__mro__)):
        declared = vars(owner).get("staging")
        if isinstance(declared, Staging):
            given = {name: value for name, value in declared._asdict().items() if value is not None}
            given["labels"] = {**(merged.labels or {}), **(declared.labels or {})}
            given["tints"] = {**(merged.tints or {}), **(declared.tints or {})}
            merged = merged._replace(**given)
    return merged
