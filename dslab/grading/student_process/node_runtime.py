"""Runs nodes in the student's process, and collects the effects that the grader's simulator applies."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from random import Random
from typing import Any, NoReturn, Protocol

from dslab.grading.student_process import wire_format
from dslab.grading.student_process.change_detection import MISSING, is_as_marked, mark_of
from dslab.sim.constants import Constants
from dslab.sim.errors import MessageError, NodeError
from dslab.sim.node import RUNTIME_ATTRIBUTES, Node
from dslab.sim.runtime import Runtime, no_such_node
from dslab.sim.snapshot import keep, saved
from dslab.sim.values import HelperError

NOT_ITS_OWN = RUNTIME_ATTRIBUTES | {"_host"}  # attributes of a node
NO_CONSTANTS = Constants(())
NO_CLIENTS = "only the check's own clients begin and end operations; send the client a message instead"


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
            self.setstate(ask())

    def random(self) -> float:
        self._load()
        return super().random()

    def getrandbits(self, k: int) -> int:
        self._load()
        return super().getrandbits(k)


class SandboxRuntime:
    """The `Runtime` of a student's node: notes timers and messages, which the grader's simulator then applies."""

    ask: Callable[..., Any]  # puts a question to the grader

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
        self._others: dict[str, Any] = {}  # marks of the attributes that are not handed over

    def was_idle(self, changed: list[Any]) -> bool:
        """Whether the event with these changes has left every attribute alone, and read no clock or random number."""
        idle = not (changed or self.host.clock_read or self.random.used)
        self.host.clock_read = False
        self.random.used = self.random.gauss_next is not None  # `gauss` draws for two calls at once
        before, self._others = self._others, {}
        marks = self.marks
        for name, value in self.node.__dict__.items():
            if name not in NOT_ITS_OWN and marks.get(name, MISSING) is MISSING:
                mark = before.get(name, MISSING)
                if value is not mark and not is_as_marked(value, mark):
                    mark, idle = mark_of(value), False
                self._others[name] = mark
        return idle and len(before) == len(self._others)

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
        """[changed attributes, timers, messages] since the last time."""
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
            if (text := self._text(name, value)) is not None:
                if self.known.get(name) != text:
                    changed.append([name, text])
                self.known[name], marks[name] = text, mark_of(value)
        timers, sent = host.timers, list(map(list, host.outbox))
        host.timers, host.outbox = [], []
        return [changed, timers, sent]

    def _text(self, name: str, value: Any) -> str | None:
        """An attribute as it is handed over. Of a helper, only the name of its class is: nobody may read it."""
        cls, described = type(self.node), self.student.described
        is_lent = self.student.nodes.get(self.node.id) is not self
        try:
            text = self.student.text(value)
            if self.student.described == described or is_lent:
                return text
            kind, error = type(value).__name__, "it holds an object of the answer"
        except wire_format.WireError as refused:
            kind, error = f"{type(value).__name__} that is too large to hand over", str(refused)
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
            kind = f"{type(value).__name__} that holds itself"
        if cls.shows is not None or name in cls.durable:
            raise NodeError(f"{self.node.id}.{name}: {error}")
        return None if is_lent else self.student.text(Raw({"helper": kind}))
