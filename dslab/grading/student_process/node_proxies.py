"""Lets the grader's simulator run a student's nodes, and lends its own nodes to a student's functions."""

import sys
from functools import lru_cache
from typing import Any, NoReturn

from dslab.check.exercises import ungradable
from dslab.grading.student_process import wire_format
from dslab.grading.student_process.connection import MALFORMED, Connection, Owner, number_in
from dslab.grading.student_process.idle_events import Idle
from dslab.grading.student_process.mirror_classes import identifier
from dslab.sim.client import Client
from dslab.sim.errors import NodeError
from dslab.sim.node import RUNTIME_ATTRIBUTES, SENDS_PER_HANDLER, Node

FREE_NAMES = ("is_timer_set",)  # methods of Node that the grader never calls: an answer may keep a value there
EXPLORER = "dslab.check.explorer."  # by name, because few assignments need to load it


class Lent:
    """A node of the grader's, on its way to a function of the student's: by value, with all that is plain."""

    def __init__(self, connection: Connection, node: Any) -> None:
        self.connection, self.node = connection, node

    def described(self) -> list[Any]:
        node = self.node
        state: list[str] = []
        for name, value in vars(node).items():
            if name not in RUNTIME_ATTRIBUTES and name != "_host":
                try:
                    state += name, self.connection.text(value)
                except wire_format.WireError:
                    continue
        self.connection.nodes[node.id] = node
        about = [node.id, list(node.peers), node._host.nodes, node.id]
        return [reference(type(node)), about, node.now, "\n".join(state)]


def reference(cls: type) -> str:
    """Where the student's process finds a node's class, or the nearest one that it is derived from."""
    for one in cls.__mro__:
        if getattr(sys.modules.get(one.__module__), one.__name__, None) is one:
            return f"{one.__module__}:{one.__name__}"
    raise TypeError(f"{cls.__name__} is not derived from an importable class")


@lru_cache(maxsize=256)
def _may_change(cls: Any, name: str) -> bool:
    """Whether a handler may set this attribute of a node; methods of its metaclass, such as `number`, do not count."""
    private = name.startswith("_") and name not in cls.durable
    method = callable(getattr(cls, name, None)) and any(name in vars(one) for one in cls.__mro__)
    return name in FREE_NAMES or name.isidentifier() and not (private or method or name in RUNTIME_ATTRIBUTES)


def apply(connection: Connection, node: Any, changed: Any, timers: Any, sent: Any) -> None:
    """What a handler of the student's did becomes true of a node here.

    Raises:
        NodeError: a timer or message is not what it must be.
    """
    cls: Any = type(node)
    assign: Any = object.__setattr__ if type(cls) is Made else setattr  # its process has the value already
    try:  # as `connection.strictly()`, which costs too much for each event
        for name, text, *has_grown in changed:
            if len(name) > 100 or not _may_change(cls, name):
                raise wire_format.WireError(f"it changes {name[:60]!r}")
            value = connection.read(text)
            if has_grown:
                before = connection.lists[node.id, name]
                if type(value) is not list or len(before) + len(value) > wire_format.MAX_ITEMS:
                    raise wire_format.WireError(f"{name!r} is not a list, or is too long")
                connection.count_received(len(before))  # or a few bytes could cause any number of long copies
                value = before + value
            if type(value) is list:
                connection.lists[node.id, name] = value.copy()
            assign(node, name, value)
        if len(sent) > SENDS_PER_HANDLER:
            raise wire_format.WireError("it sends too much")
        for target, _ in sent:
            if not isinstance(target, str):
                raise wire_format.WireError("it sends too much")
        for timer in timers:
            if not isinstance(timer[0], str) or len(timer) not in (1, 3):
                raise wire_format.WireError("it sets an invalid timer")
    except MALFORMED as error:
        connection.refuse(error)
    for timer in timers:
        if len(timer) == 1:
            node.cancel_timer(timer[0])
        else:
            between = tuple(timer[2]) if isinstance(timer[2], list) else timer[2]
            node.set_timer(timer[0], after=timer[1], between=between)
    for target, m in sent:
        node.send(target, m)


class Made(type):
    """The class of a node class of the student's."""

    session: Any
    connection: Any
    handle: int
    home: tuple[str, str] | None

    def settle(cls, home: tuple[str, str]) -> None:
        """As Remote.settle."""
        cls.home = home

    def number(cls, connection: Connection) -> int:
        """Its number in a process."""
        return number_in(connection, cls)


class RemoteNode(Node):
    """A node whose handlers run in a student's process: n1 to n9 have one each, of more nodes some share one."""

    # A check that sends very many events raises this in a subclass. An answer can't, since no private name crosses.
    _time_factor = 1

    def __setattr__(self, name: str, value: Any) -> None:
        """Sets it there too, once the node has started. A check does that through a `Harness`."""
        super().__setattr__(name, value)
        cls: Any = type(self)
        node_id = vars(self).get("id", "")
        for connection in list(cls.session.connections.values()) if name != "_host" else ():
            if connection.nodes.get(node_id) is self:
                connection.idle[node_id] = Idle()
                connection.request("assign", node_id, name, value)

    def on_start(self) -> None:
        """Starts the node there, with the same name, options and disk."""
        self._boot("on_start")

    def on_join(self, contact: str | None) -> None:
        """Lets the node there join."""
        self._boot("on_join", contact)

    def _boot(self, handler: str, *arguments: Any) -> None:
        cls: Any = type(self)
        if type(self._host).__module__.startswith(EXPLORER):
            _cannot_grade(cls, ungradable.EXPLORED)
        cls.session.time_factor = max(cls.session.time_factor, cls._time_factor)
        connection = cls.session.connection_to_start(self._host.id)
        cls.session.replaced.tell(connection, cls.session.hidden)
        own = {name: value for name, value in vars(self).items() if name not in RUNTIME_ATTRIBUTES and name != "_host"}
        options = {name: value for name, value in own.items() if name not in cls.durable}
        disk = {name: value for name, value in own.items() if name in cls.durable}
        node_id = self._host.id
        connection.nodes[node_id] = self
        about = [node_id, list(self.peers), self._host.nodes, node_id]
        connection.idle[node_id] = Idle()
        changed, timers, sent = connection.request("boot", number_in(connection, cls), about, options, disk,
                                                   [handler, *arguments], self.now)
        apply(connection, self, changed, timers, sent)


class RemoteClient(RemoteNode, Client):
    """A student's subclass of `Client`. A system takes it, so that the grader can say why it makes no request."""

    def invoke(self, command: Any, to: str | None) -> None:
        _cannot_grade(type(self), ungradable.CLIENT)


def is_missed_method(error: BaseException | None) -> bool:
    """Whether a check has stopped at a method or property that a student's node has only in its own process."""
    if not isinstance(error, AttributeError):
        return False
    cls: Any = error.obj if type(error.obj) is Made else type(error.obj)
    return type(cls) is Made and error.name in cls._methods_there  # type: ignore[attr-defined]


def _cannot_grade(cls: Any, reason: str) -> NoReturn:
    cls.session.note_ungradable(reason)
    raise NodeError(reason)


def _handler(name: str) -> Any:
    def handle(self: Any, *arguments: Any) -> None:
        node_id = self._host.id
        connection = type(self).session.connection_for(node_id)
        if connection.nodes.get(node_id, self) is not self:
            _cannot_grade(type(self), ungradable.TWO_RUNS)
        idle = connection.idle[node_id]
        event = name, *map(connection.handed_over, arguments)
        if (effects := idle.get(event)) is None:
            changed, timers, sent, same = connection.request("event", node_id, self.now, *event)
            effects = changed, timers, sent
            idle.note(event, effects, same is True and changed == [])
        apply(connection, self, *effects)

    handle.__name__ = name
    return handle


def node_class(session: Owner, connection: Connection, data: Any) -> type:
    """A node class here for one of the student's there."""
    number, name, text, durable, shows, handlers, plain, unshown, is_client, *methods = data
    body: dict[str, Any] = {"__module__": "__main__", "__doc__": text}
    body["shows"] = tuple(map(str, shows)) if isinstance(shows, list) else shows

    def read(text: str) -> Any:
        return connection.decode(text.encode("utf-8"))

    base = RemoteClient if is_client is True else RemoteNode
    for attribute, described in plain:
        if attribute in ("shown_as", *FREE_NAMES) or not hasattr(base, identifier(attribute)):
            body[attribute] = read(described)
    for handler in handlers:
        if not identifier(handler).startswith("on_"):
            raise wire_format.WireError("it has an invalid handler name")
        if handler not in ("on_start", "on_join"):
            body[handler] = _handler(handler)
    body["durable"], body["_unshown"] = read(durable), tuple(map(identifier, unshown))
    body["_methods_there"] = tuple(map(str, methods))
    attributes = [*(body["durable"] if isinstance(body["durable"], dict) else ()), *(body["shows"] or ())]
    for attribute in attributes:
        if identifier(attribute).startswith("__") or attribute == "_host" or attribute in RUNTIME_ATTRIBUTES:
            raise wire_format.WireError(f"it has an attribute {attribute!r} that is reserved for the runtime")
    cls = Made(identifier(name), (base,), body)
    cls.session, cls.connection, cls.handle, cls.home = session, connection, number, None
    return cls
