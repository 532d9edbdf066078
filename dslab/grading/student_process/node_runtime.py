"""Runs nodes in the student's process, and collects the effects that the grader's simulator applies."""

from __future__ import annotations

from array import array
from collections.abc import Callable, Iterable
from random import Random
from typing import Any, NoReturn, Protocol

from dslab.grading.student_process import wire_format
from dslab.grading.student_process.change_detection import MISSING, ListMark, is_as_marked, mark_of
from dslab.grading.student_process.idle_events import MOST_KEPT
from dslab.sim.constants import Constants
from dslab.sim.errors import MessageError, NodeError
from dslab.sim.node import RUNTIME_ATTRIBUTES, Node
from dslab.sim.runtime import Runtime, no_such_node
from dslab.sim.snapshot import keep, saved
from dslab.sim.values import HelperError

NOT_ITS_OWN = RUNTIME_ATTRIBUTES | {"_host"}  # attributes of a node
SHORTEST_LOG = 3  # items from which on only the growth of a list is handed over
NO_CONSTANTS = Constants(())
NO_CLIENTS = "only the check's own clients can begin and end operations; send the client a message instead"


class Server(Protocol):
    """What a node needs of `answer_server.Student`."""

    nodes: dict[str, Borrowed]
    described: int

    def ask(self, what: str, *about: Any) -> Any: ...
    def read(self, text: str, /) -> Any: ...
    def text(self, value: Any, /) -> str: ...


class Raw:
    """A description that is sent as it is."""

    def __init__(self, description: dict[str, Any]) -> None:
        self.description = description


class LateRandom(Random):
    """A node's random numbers: asks for their state when the first one is drawn."""

    def __new__(cls, ask: Callable[[], Any]) -> LateRandom:
        return super().__new__(cls)

    def __init__(self, ask: Callable[[], Any]) -> None:
        self._ask: Callable[[], Any] | None = ask
        self.used = False
        self.gauss_next: float | None = None  # `gauss` reads it before it draws

    def state(self) -> Any:
        """What the grader goes on with; None if no number was drawn."""
        return None if self._ask is not None else self.getstate()

    def _load(self) -> None:
        self.used = True
        if self._ask is not None:
            ask, self._ask = self._ask, None
            version, words, gauss_next = ask()
            self.setstate((version, tuple(array("I", bytes.fromhex(words))), gauss_next))

    def random(self) -> float:
        self._load()
        return super().random()

    def getrandbits(self, k: int) -> int:
        self._load()
        return super().getrandbits(k)


class SandboxRuntime:
    """The `Runtime` of a student's node: notes timers and messages, which the grader's simulator then applies."""

    ask: Callable[..., Any]  # puts a question to the grader
    last_request = 0  # a student's node begins no operations

    def __init__(self, node_id: str, names: list[str], peers: Iterable[str] = ()) -> None:
        self.id, self.nodes, self.peers = node_id, names, tuple(peers)
        self.links = {name: name for name in names}
        self.now, self.clock_read = 0.0, False
        self.timers: list[list[Any]] = []
        self.outbox: list[tuple[str, Any]] = []
        self.node: Any = None

    def link(self, target: str) -> NoReturn:
        raise no_such_node(target, self.nodes)

    def set_timer(self, name: str, after: Any, between: Any) -> None:
        type(self.node).timer_handler(name)
        self.timers.append([name, after, list(between) if type(between) is tuple else between])  # crosses faster

    def cancel_timer(self, name: str) -> None:
        self.timers.append([name])

    def is_timer_set(self, name: str) -> bool:
        for change in reversed(self.timers):
            if change[0] == name:
                return len(change) > 1
        self.clock_read = True  # like the time, the answer may differ when the same event comes again
        return self.ask("timer", self.id, name)

    def local_clock_ms(self) -> float:
        self.clock_read = True
        return self.now

    def record_invoke(self, number: int, command: Any, to: str) -> NoReturn:
        raise NodeError(NO_CLIENTS)

    def record_complete(self, number: int, result: Any) -> NoReturn:
        raise NodeError(NO_CLIENTS)


class Borrowed:
    """A node of this process: the student's own, or one lent by the grader for the length of a call."""

    def __init__(self, student: Server, cls: type[Node], about: list[Any]) -> None:
        node_id, peers, names, self.key = about
        self.student = student
        self.host = SandboxRuntime(node_id, names, peers)
        self.node: Any = object.__new__(cls)
        self.host.node, self.host.ask = self.node, student.ask
        self.constants = NO_CONSTANTS
        self.random = LateRandom(lambda: student.ask("random", self.key))
        runtime: Runtime = self.host
        self.node.__dict__.update(_host=runtime, id=node_id, peers=runtime.peers, random=self.random)
        self.known: dict[str, str] = {}  # field -> value as it was handed over
        self.marks: dict[str, Any] = {}  # of the same values, see `mark_of`: most events change few of them
        self._events: set[tuple[str, ...]] = set()  # the latest ones
        self._others: dict[str, Any] | None = None  # marks of the attributes that are not handed over

    def begin_event(self, event: tuple[str, ...]) -> None:
        """Prepares `was_idle`, if this event has come before. Most others never come again, and marks take time."""
        self.host.clock_read = False
        self.random.used = self.random.gauss_next is not None  # `gauss` draws for two calls at once
        if event not in self._events:
            if len(self._events) >= MOST_KEPT:
                self._events.clear()
            self._events.add(event)
            self._others = None
        elif self._others is None:
            self._others = {name: mark_of(value) for name, value in self._unmarked().items()}

    def was_idle(self, changed: list[Any]) -> bool:
        """Whether the event with these changes has left every attribute alone, and read no clock or random number."""
        before, self._others = self._others, None
        if before is None or changed or self.host.clock_read or self.random.used:
            return False
        now = self._unmarked()
        if now.keys() != before.keys():
            return False
        for name, value in now.items():
            if value is not before[name] and not is_as_marked(value, before[name]):
                return False
        self._others = before
        return True

    def _unmarked(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self.node).items()
                if name not in NOT_ITS_OWN and self.marks.get(name, MISSING) is MISSING}

    def fields(self) -> Iterable[str]:
        """What may have changed: shown and durable attributes, or all public ones."""
        cls = type(self.node)
        if cls.shows is not None:
            return dict.fromkeys([*cls.shows, *cls.durable])
        return [name for name in vars(self.node) if name[0] != "_" and name not in RUNTIME_ATTRIBUTES]

    def everything(self) -> list[str]:
        """All attributes but the runtime's."""
        return [name for name in vars(self.node) if name not in NOT_ITS_OWN]

    def lend(self, state: str) -> None:
        """Takes over attributes from the grader: a line with the name, and one with the value."""
        lines = state.split("\n")
        self.known = dict(zip(lines[::2], lines[1::2], strict=False))
        values = [*map(self.student.read, self.known.values())]
        self.node.__dict__.update(zip(self.known, values, strict=True))
        self.marks = dict(zip(self.known, map(mark_of, values), strict=True))

    def effects(self, fields: Any) -> list[Any]:
        """[changed attributes, timers, messages] since the last time.

        A change is [name, value], or [name, new items, True] for a list that has only grown.
        """
        node, marks, host = self.node, self.marks, self.host
        self.constants.check()
        changed = []
        for name in fields:
            try:
                value = getattr(node, name)
            except AttributeError:
                if name in self.known or name in type(node).durable:
                    raise
                continue  # not set yet: the grader's simulator says so, if the check needs it
            mark = marks.get(name, MISSING)
            if value is mark or is_as_marked(value, mark):
                continue
            marks[name] = MISSING
            if type(mark) is ListMark and (text := self._growth(value, mark)):
                changed.append([name, text, True])
                self.known[name], marks[name] = "", mark
            elif (text := self._text(name, value)) is not None:
                if self.known.get(name) != text:
                    changed.append([name, text])
                self.known[name], marks[name] = text, self._mark(value, text)
        timers, sent = host.timers, list(map(list, host.outbox))
        host.timers, host.outbox = [], []
        return [changed, timers, sent]

    def _mark(self, value: Any, text: str) -> Any:
        is_log = type(value) is list and len(value) >= SHORTEST_LOG and text.startswith("[")
        if is_log and self.student.nodes.get(self.node.id) is self and (mark := ListMark()).extend(value):
            mark.characters = len(text)
            return mark
        return mark_of(value)

    def _growth(self, value: Any, mark: ListMark) -> str | None:
        """Returns a list's new items as they are handed over, and marks them; None if `_text` must see all of it."""
        if not mark.begins(value):
            return None
        items, described = value[len(mark.items):], self.student.described
        try:
            text = self.student.text(items)
        except wire_format.WireError:
            return None
        mark.characters += len(text)
        is_value = self.student.described == described and mark.characters < wire_format.MAX_ITEMS
        return text if is_value and mark.extend(items) else None

    def _text(self, name: str, value: Any) -> str | None:
        """An attribute as it is handed over. Of a helper, only the name of its class is: nobody may read it."""
        cls, described = type(self.node), self.student.described
        is_lent = self.student.nodes.get(self.node.id) is not self
        try:
            text = self.student.text(value)
            if self.student.described == described or is_lent:
                return text
            kind, error = type(value).__name__, "it contains an object defined by the answer"
        except wire_format.WireError as refused:
            kind, error = f"{type(value).__name__} that is too large to transfer", str(refused)
        try:
            saved(name, value) if name in cls.durable else keep(value)
        except HelperError as reason:
            if cls.shows is not None and not is_lent:  # as in a notebook, it is refused only where it is recorded
                helper = Raw({"helper": reason.kind})
                return self.student.text({name: helper} if isinstance(value, dict) else helper)
            if cls.shows is not None:
                raise MessageError(f"`shows` names {name!r}, but {reason}") from None
            kind = reason.kind
        except RecursionError:
            kind = f"{type(value).__name__} that contains itself"
        if cls.shows is not None or name in cls.durable:
            raise NodeError(f"{self.node.id}.{name}: {error}")
        return None if is_lent else self.student.text(Raw({"helper": kind}))
