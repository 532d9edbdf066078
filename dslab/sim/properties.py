"""What a property sees and says: the state of all nodes after an event, and what is wrong with it."""

from __future__ import annotations

import sys
import warnings
from collections.abc import Callable, Iterable
from functools import partial, update_wrapper
from types import FrameType, FunctionType, SimpleNamespace
from typing import Any, NamedTuple, TypeVar

from .errors import NotRecorded, ScheduleError
from .lost_changes import lost_in_crashes
from .unshown import Unshown, read_unshown

RESERVED = frozenset({"id", "status", "traitor"})       # what the simulator says about every node
OWN = "_own_"       # begins the name under which a node's own attribute of a reserved name is kept
_WARNED: dict[str, dict[Any, Any]] = {}       # for each file or cell, the warnings that it has had


class Violation(NamedTuple):
    """What a safety property found: one sentence, and the places to point at."""

    text: str
    nodes: tuple[str, ...] = ()
    index: int | None = None      # type: ignore[assignment]  # of the log; hides tuple.index, which nobody needs here
    expected: str | None = None
    found: str | None = None


def violation(text: str, *, nodes: Any = (), index: int | None = None, expected: str | None = None,
              found: str | None = None) -> Violation:
    """Creates the value that a safety property returns when it is violated.

    Return this value instead of a plain sentence if you want a lab to point out the nodes involved.

    Args:
        text: one sentence that says what is wrong.
        nodes: the names of the nodes involved.
        index: the log index in question, if there is one.
        expected: a short description of what should be there.
        found: a short description of what is there instead.

    Example:
        >>> from dslab import at, check_trace, raft, simulate, violation
        >>> def first_term_lasts(world):
        ...     if late := [server.id for server in world.servers if server.term > 1]:
        ...         return violation(f"{late[0]} has left the first term", nodes=late)
        >>> trace = simulate(raft.cluster(3), seed=1, schedule=[at(500, "partition", groups=[["n1"]])], until=2_000)
        >>> check_trace(trace, [first_term_lasts])[0].violation.text
        'n1 has left the first term'
    """
    return Violation(text, tuple(nodes), index, expected, found)


class NodeState(SimpleNamespace):
    """One node as a property sees it."""

    __slots__ = ("_browsed", "_unshown")
    _browsed: bool      # set if a program reads the states itself, so that no verdict could carry a refusal
    _unshown: Unshown
    traitor = False


class Judged(NodeState):
    """A node that tells what it lacks from what it does not show."""

    __slots__ = ()

    def __getattr__(self, name: str) -> Any:
        if name not in NodeState.__slots__ and (found := read_unshown(self.id, name, getattr(self, "_unshown", {}))):
            return found[0]
        raise AttributeError(f"a node does not show {name!r}")      # Python adds `name` and `obj`


class PartlyRecorded(Judged):
    """A node with attributes that a property cannot simply read: they are not recorded, or have two meanings."""

    __slots__ = ()

    def __getattribute__(self, name: str) -> Any:
        state = super().__getattribute__("__dict__")
        if name in RESERVED and OWN + name in state:
            return _read_reserved(self, name, sys._getframe(1))
        if name == "__dict__" and OWN + "status" in state and not is_course_code(sys._getframe(1)):
            warn_at(sys._getframe(1), _ambiguity("status"))
        if why := state["_unrecorded"].get(name):
            raise NotRecorded(f"{state['id']}.{name.removeprefix(OWN)} contains an object of class {why}")
        return super().__getattribute__(name)


def is_course_code(frame: FrameType) -> bool:
    """Whether a frame runs code of this package."""
    return str(frame.f_globals.get("__name__")).startswith("dslab.")


def warn_at(frame: FrameType, text: str) -> None:
    """Warns once for a line. Python's own count would take the first lines of all cells for the same line."""
    file = frame.f_code.co_filename
    warnings.warn_explicit(text, UserWarning, file, frame.f_lineno, module=str(frame.f_globals.get("__name__")),
                           registry=_WARNED.setdefault(file, {}))


def _read_reserved(node: NodeState, name: str, reader: FrameType) -> Any:
    """Returns the simulator's value to the course's code. Other code always gets a warning, and the node's own value.

    The own value counts only if the node shows it, and an own `status` only while the node is up.

    Raises:
        NotRecorded: a property names "up", and would take a running node for one that is down.
    """
    while reader.f_code.co_name in ("__getattr__", "__getattribute__") and reader.f_back:
        reader = reader.f_back
    given, own = vars(node).get(name, False), vars(node)[OWN + name]
    if is_course_code(reader):
        return given
    value = given if own is ... or name == "status" and given != "up" else own
    if given == "up" and value != "up" and _names_up(reader.f_code.co_consts) and not hasattr(node, "_browsed"):
        raise NotRecorded(_ambiguity(name))
    warn_at(reader, _ambiguity(name))
    return value


def _names_up(constant: Any) -> bool:
    if isinstance(constant, (tuple, frozenset)):
        return any(map(_names_up, constant))
    return isinstance(constant, str) and constant == "up"


def _ambiguity(name: str) -> str:
    way = {"status": "world.status_of(node)", "traitor": "world.is_traitor(node)", "id": "the keys of world.nodes"}
    return (f"`{name}` is ambiguous: a node has an attribute of that name too; use {way[name]} for the simulator's "
            f'value, and world.own(node, "{name}") for the attribute')


def set_own(node: NodeState, name: str, value: Any = ...) -> None:
    """Keeps a node's own attribute of a reserved name apart from the simulator's; without a value, it is not shown."""
    state = vars(node)
    if name != "id" or value not in (..., state["id"]):
        state[OWN + name] = value
        state.setdefault("_unrecorded", {})
        node.__class__ = PartlyRecorded


def not_recorded(node: NodeState, field: str, kind: str, saved: bool = False) -> None:
    """From now on, reading this attribute raises NotRecorded; `saved`: the run had it, but its file has not."""
    why = ("a saved trace does not store; run the system again" if saved else
           "cannot be recorded; keep what the property needs in a dataclass, a list or a dict")
    if field in RESERVED:
        set_own(node, field)
        field = OWN + field
    vars(node).setdefault("_unrecorded", {})[field] = f"{kind}, which {why}"
    node.__class__ = PartlyRecorded


class World:
    """The state of a run after one event, as a property sees it.

    A property is a function that takes a World. A safety property (`always`) returns None or True if it holds. To
    report that it is broken, it returns a sentence, a `violation` or False, or it fails an `assert`.

    A goal (`eventually` or `after_faults`) is a property that should become true. It returns True if it holds in this
    state. Otherwise it returns False, or a sentence that says what is missing.

    The simulator gives every node the attributes `status` and `traitor`. If your class uses one of these names too,
    read your own value with `world.own(node, "status")` or `world.own(node, "traitor")`, and the simulator's with
    `world.status_of(node)` or `world.is_traitor(node)`.

    Attributes:
        nodes: maps each name to the node's state. The state has the attributes in `Node.shows`, the node's `id`, its
            `status` ("up", "crashed", "paused" or "absent") and `traitor`, which is True if the node has ever been
            Byzantine. A protocol promises nothing about a node whose `traitor` is True.
        servers: the server nodes, in order.
        clients: the client nodes, in order.
        event: the id of the latest event.
        time_us: the time of that event in microseconds. It is always 0 in `explore`, which has no clock.
        changed: the node whose state that event changed, or None.
        memory: a dict in which a property can remember values from one event to the next. It starts empty in each run.
        recorded: the client operations that began or ended in this event, in order, as ("invoke", client, number,
            command) and ("complete", client, number, result). It is usually empty.
        history: the clients' operations so far, in the form of `Trace.history`.

    Example:
        >>> from dslab import World, check_trace, raft, simulate
        >>> def has_leader(world: World) -> bool:
        ...     return any(server.status == "up" and server.role == "leader" for server in world.servers)
        >>> check_trace(simulate(raft.cluster(3), seed=1, until=1_000), eventually=[has_leader])[0].status
        'reached'
    """

    def __init__(self, servers: list[str], clients: list[str]) -> None:
        self.nodes: dict[str, Any] = {n: NodeState(id=n, status="crashed") for n in [*servers, *clients]}
        self.servers: list[Any] = [self.nodes[n] for n in servers]
        self.clients: list[Any] = [self.nodes[n] for n in clients]
        self.event = -1
        self.time_us = 0
        self.changed: Any = None
        self.memory: dict[Any, Any] = {}
        self.recorded: tuple[tuple[str, str, int, Any], ...] = ()
        self.history: list[dict[str, Any]] = []
        self._trace: Any = None
        self._lost: frozenset[int] | None = None

    def status_of(self, node: Any) -> str:
        """Whether a node, or the node of a name, is "up", "crashed", "paused" or "absent"."""
        return str(self._node(node).status)

    def is_traitor(self, node: Any) -> bool:
        """Whether the schedule has ever made a node Byzantine."""
        return bool(self._node(node).traitor)

    def own(self, node: Any, name: str) -> Any:
        """A node's own attribute, even if it is called `status` or `traitor`; a crashed node has its last value."""
        node = self._node(node)
        if name not in RESERVED:
            return getattr(node, name)
        value = getattr(node, OWN + name, node.id if name == "id" else ...)
        if value is not ...:
            return value
        if found := read_unshown(node.id, name, getattr(node, "_unshown", {})):
            return found[0]
        raise AttributeError(f"a node does not show {name!r}", name=name)

    def _node(self, node: Any) -> Any:
        return self.nodes[node] if isinstance(node, str) else node

    @property
    def lost_in_crash(self) -> bool:
        """Whether the node crashes before it has saved this event's changes or sent anything, or is down already."""
        if self._lost is None:
            self._lost = lost_in_crashes(self._trace.events, self._trace.messages) if self._trace else frozenset()
        return self.event in self._lost


def enter(history: list[dict[str, Any]], record: tuple[str, str, int, Any], event: int | None, time_us: int) -> None:
    """Writes down that a client asked or was told something.

    Args:
        history: operations so far, in the order in which they were asked.
        record: as in World.recorded.
        event: its id; None for a history that has times only. time_us: its time.
    """
    kind, client, number, what = record
    if kind == "invoke":
        history.append({"client": client, "number": number, "command": what, "invoked_us": time_us,
                        "completed_us": None, "result": None})
        if event is not None:
            history[-1].update(invoked=event, completed=None)
        return
    for operation in reversed(history):
        if operation["client"] == client and operation["number"] == number:
            operation.update(completed_us=time_us, result=what)
            if event is not None:
                operation["completed"] = event
            return


def named_apart(*groups: Iterable[Callable[..., Any]]) -> list[tuple[Callable[..., Any], ...]]:
    """Returns groups of properties in which each has a `__name__` of its own, because verdicts are found by name.

    A second `is_done` becomes `is_done_2`. A partial is named after its function, and an object after its class.

    Raises:
        ScheduleError: a group is no list of callables.
    """
    taken: set[str] = set()
    found = []
    for group in groups:
        if not isinstance(group, (tuple, list, Iterable)) or isinstance(group, str):        # the last type is slow
            raise ScheduleError("properties must be passed as a list: write "
                                f"[{getattr(group, '__name__', 'one_leader')}]")
        named: dict[int, Any] = {}
        renamed = []
        for prop in list(group):
            if id(prop) not in named:
                named[id(prop)] = _named(prop, taken)
            renamed.append(named[id(prop)])
        found.append(tuple(renamed))
    return found


def _named(prop: Any, taken: set[str]) -> Any:
    if not callable(prop):
        raise ScheduleError(f"a property must be a function that takes a World, not {prop!r}; pass the function "
                            "without calling it")
    if type(prop) is FunctionType and prop.__name__ not in taken:       # the usual case, and quick
        taken.add(prop.__name__)
        return prop
    inner = prop.func if isinstance(prop, partial) and not hasattr(prop, "__name__") else prop
    name = stem = getattr(inner, "__name__", type(inner).__name__)
    number = 1
    while name in taken:
        number += 1
        name = f"{stem}_{number}"
    taken.add(name)
    if name == getattr(prop, "__name__", None):
        return prop
    renamed: Any = update_wrapper(partial(prop), inner, ("__module__", "__doc__"))      # a closure would not pickle
    renamed.__name__ = name
    if words := getattr(prop, "title", None) or getattr(inner, "title", None):
        renamed.title = words if number == 1 else f"{words} {number}"
    return renamed


F = TypeVar("F", bound=Callable[..., Any])


def needs_clock(function: F) -> F:
    """Marks a safety property as a deadline, so that `explore`, which has no clock, can pass without it and say so."""
    vars(function)["needs_clock"] = True
    return function


def title(text: str) -> Callable[[F], F]:
    """Returns a decorator that gives a property a short title, which labs, searches and checks show as its name.

    Example:
        >>> from dslab import check_trace, raft, simulate, title
        >>> @title("Short logs")
        ... def short_logs(world):
        ...     '''No log has more than ten entries.'''
        ...     return "a log is too long" if any(len(server.log) > 10 for server in world.servers) else None
        >>> [verdict] = check_trace(simulate(raft.cluster(3), seed=1, until=1_000), [short_logs])
        >>> verdict.title, verdict.sentence, verdict.status
        ('Short logs', 'No log has more than ten entries.', 'held')
    """
    def mark(function: F) -> F:
        function.title = text  # type: ignore[attr-defined]
        return function
    return mark
