"""Lets a lab draw a student's class by what it sends and receives, whatever attributes it keeps.

Pictures and properties read attributes such as `role` or `lookups`. A student may not have them, or may use the same
names for something else. So an observer derives them from the node's messages, and the trace records the node's own
attributes beside them, as `self.role` and so on.

The recorder runs the observers. A wrapper around the node's handlers would be simpler, but it would appear in
tracebacks and in the debugger, lose its notes in a crash, and be within the answer's reach.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Any, ClassVar

from dslab.sim.errors import NodeError
from dslab.sim.node import RUNTIME_ATTRIBUTES, Node
from dslab.sim.properties import Violation, World, violation
from dslab.sim.records import Records

OBSERVED = "observed"  # the word in `shown_as` by which a view knows such a node
OWN_PREFIX = "self."
_NOT_SET = "(not set)"


class Observer:
    """Takes notes on the messages of one node, for a whole run. It must cope with anything in a message's fields.

    Attributes:
        appearance: the declarations for labs that the observed class gets, such as `shown_as` and `caption`.
        unlisted: attributes that the system gives to the node, and that a lab need not list.
        node: the node as it is after the present step. Read only the attributes that the task gives to it.
        now_ms: the simulated time of the present step.
    """

    appearance: ClassVar[dict[str, Any]]
    unlisted: ClassVar[tuple[str, ...]] = ()
    node: Any
    now_ms: float

    def __init__(self) -> None:
        self._mistakes: dict[str, str] = {}
        self._own_names: dict[str, None] = {}

    def started(self) -> None:
        """Run when the node starts or restarts, before `sent` gets the messages of that step."""

    def received(self, sender: str, message: Any) -> None:
        """Run when the node has handled a message, before `sent` gets the messages of that step."""

    def sent(self, target: str, message: Any) -> None:
        """Run for each message that leaves the node. Without a disk delay, it leaves in the step that sends it."""

    def derived(self) -> dict[str, Any]:
        """Return the fields that pictures and properties read. The names must be the same every time."""
        raise NotImplementedError

    def require(self, holds: object, rule: str, mistake: str) -> None:
        """Note the first mistake against a rule, as the rest of a sentence about the node. See `broken_rule`."""
        if not holds:
            self._mistakes.setdefault(rule, mistake)

    def fields(self) -> dict[str, Any]:
        """Return everything that the trace records of the node."""
        attributes = vars(self.node)
        for name in attributes:
            if not name.startswith("_") and name not in RUNTIME_ATTRIBUTES and name not in self.unlisted:
                self._own_names[name] = None
        # A trace cannot say that an attribute is gone, as it is after a restart.
        own = {OWN_PREFIX + name: attributes.get(name, _NOT_SET) for name in self._own_names}
        return {**self.derived(), "mistakes": self._mistakes, **own}


def broken_rule(world: World, rule: str) -> Violation | None:
    """Return the violation, if the observer of the node that has just changed has noted a mistake against this rule."""
    node = world.changed
    mistake = getattr(node, "mistakes", {}).get(rule)
    if mistake is None:
        return None
    return violation(f"{node.id} {mistake}", nodes=[node.id])


@lru_cache(maxsize=16)
def observed(answer: Any, observer: type[Observer]) -> type[Node]:
    """Return a class that behaves like `answer`, and whose nodes each get an observer.

    Raises:
        NodeError: `answer` is not a node class, or has a `shows`, whether its own or inherited.
    """
    if not (isinstance(answer, type) and issubclass(answer, Node)):
        raise NodeError("the answer must be a class: leave the cell's original `class` line unchanged")
    if answer.shows is not None and "shows" not in vars(answer):
        raise NodeError(f"{answer.__name__} has the wrong base class: leave the cell's original `class` line unchanged")
    if answer.shows is not None:
        raise NodeError(f"delete `shows` from {answer.__name__}, because this lab shows all of your attributes anyway")
    declarations = dict(observer.appearance)
    declarations["shown_as"] = (*declarations.get("shown_as", ()), OBSERVED)
    declarations["_observer"] = observer
    # The declarations go into a class of the course's, since a caption in a user's class counts as the user's words.
    make_class: Any = type(answer)
    declared = make_class(answer.__name__, (answer,), {**declarations, "__module__": observer.__module__})
    watched: type[Node] = make_class(answer.__name__, (declared,), {"__module__": answer.__module__})
    return watched


def is_observed(node_class: type) -> bool:
    """Tell whether `observed` has made this class or one of its bases."""
    return hasattr(node_class, "_observer")


def unlisted_attributes(node_class: Any) -> tuple[str, ...]:
    """Return the attributes that the course keeps in the nodes of an observed class, and that labs do not list."""
    return node_class._observer.unlisted if is_observed(node_class) else ()


class Observers:
    """The observers of one run, by node."""

    def __init__(self, classes: dict[str, Any]) -> None:
        self.by_node: dict[str, Observer] = {name: cls._observer() for name, cls in classes.items() if is_observed(cls)}
        self._events_read = 0
        self._messages_read = 0

    def fields_after_step(self, name: str, node: Node, records: Records) -> dict[str, Any]:
        """Tell a node's observer what the node has just done, and return what the trace records of it."""
        observer = self.by_node[name]
        observer.node = node
        # Whatever is unread and concerns an observed node belongs to this step, because each of its steps ends here.
        for number in range(self._events_read, len(records.events)):
            event = records.event_at(number)
            if event.node != name:
                continue
            observer.now_ms = event.time_us / 1000
            if event.kind == "deliver":
                arrived = records.message_at(event.message)
                observer.received(arrived.source, arrived.body)
            elif event.kind in ("start", "restart") and "ignored" not in (event.detail or ()):
                observer.started()
        for number in range(self._messages_read, len(records.messages)):
            message = records.message_at(number)
            if message.source == name and message.copy_of is None:
                observer.sent(message.target, message.body)
        self._events_read = len(records.events)
        self._messages_read = len(records.messages)
        return observer.fields()
