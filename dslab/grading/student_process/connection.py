"""The grader's end of a student's process: requests, time limits, and values that arrive."""

from __future__ import annotations

import builtins
import os
import sys
import time
from array import array
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import lru_cache, partial
from json.encoder import encode_basestring as quoted
from pathlib import Path
from typing import Any, NoReturn, Protocol
from weakref import WeakValueDictionary

from dslab.check.exercises import ungradable
from dslab.check.exercises.attribute_advice import MAX_ADVICE
from dslab.check.exercises.error_text import AnswerLine
from dslab.check.exercises.modules import Modules
from dslab.common.limits import ANSWER_MEMORY
from dslab.common.memory import resident_bytes
from dslab.grading.student_process import wire_format
from dslab.grading.student_process.channel import Channel, ClosedError
from dslab.grading.student_process.given_classes import CELLS, GivenClasses
from dslab.grading.student_process.idle_events import Idle
from dslab.sim import errors as sim_errors
from dslab.sim.properties import World

# The simulator replaces `time.monotonic` while a node's code runs; these stay what they are.
_now, _clock = time.monotonic, getattr(time, "clock_gettime", None)  # Windows lacks the second
_WORKING = {"R", "D"}  # states of a process, see proc(5)
OUT_OF_MEMORY = "out of memory"  # why a process was ended that the system would have let grow
SHORT_REPLY = 2000  # bytes
MAX_REASON = 300  # characters
MALFORMED = (wire_format.WireError, TypeError, ValueError, AttributeError, LookupError)  # from reading a reply


class StudentGone(BaseException):
    """The student's process took too long or ended; no `except Exception` of a check may hide that."""


class AnswerError(Exception):
    """An exception of the student's that has no namesake on this side."""


class Owner(Protocol):
    """What a connection needs of the session that it belongs to; `session.Session` explains each part."""

    gone: str
    exceptions: dict[str, type]
    given: GivenClasses
    own_modules: Modules

    # the limits, which all processes of a hand-in share
    def used(self, seconds: float) -> None: ...
    def overdue(self) -> bool: ...
    def has_room(self, size: int) -> bool: ...
    def printable(self, text: str) -> str: ...
    def lose(self, connection: Connection, why: str, text: str, silent: bool = False) -> NoReturn: ...

    # what a reply reports beside its value
    def note_ungradable(self, reason: str) -> None: ...
    def note_refused(self, names: Any) -> None: ...
    def note_solution(self, connection: Connection, place: Any) -> None: ...
    def note_changed(self, connection: Connection, changed: Any) -> None: ...
    def note_changed_arguments(self, connection: Connection, changed: Any) -> None: ...

    # values that are not plain data
    def message_reference(self, kind: type) -> str: ...
    def encode_other(self, connection: Connection, value: Any, walk: Any) -> Any: ...
    def value(self, connection: Connection, tag: str, data: Any) -> Any: ...


class Connection:
    """One process of a student's.

    Args:
        session: what it belongs to.
        channel: to the process. pid: its number.
        has_memory_limit: whether the system limits its memory. If not, as on macOS, its size is watched from here.
    """

    def __init__(self, session: Owner, channel: Channel, pid: int, has_memory_limit: bool = True) -> None:
        self.session, self.channel, self.pid = session, channel, pid
        self.found: dict[tuple[str, str], int] = {}  # (cell, name) -> handle
        self.nodes: dict[str, Any] = {}  # by name: those whose random numbers and timers it may ask for
        self.idle: defaultdict[str, Idle] = defaultdict(Idle)  # by node
        self.lists: dict[tuple[str, str], list[Any]] = {}  # (node, attribute) -> as it was handed over last
        self.state: dict[str, str] = {}  # name of a value that an answer defines -> the value, described
        # (kind, handle, whether a check made it) -> proxy
        self.objects: WeakValueDictionary[tuple[str, int, bool], Any] = WeakValueDictionary()
        self.replaced: dict[str, tuple[Any, bool]] = {}  # name -> what a check has put there, whether it could be told
        self.seeded: dict[str, int] = {}  # module -> number of the call of `seed` that was told last
        self.generators: dict[int, Any] = {}  # number of a random generator -> its state as it was handed over last
        self.callbacks: list[Any] = []  # functions and iterators that were handed over; another process's are not there
        self.cells_run = 0
        self.runs_nodes = False  # and nothing else
        self.comparable: list[str] = []  # the class names that this process was last sent
        self.watched: tuple[str, ...] = ()  # places of a ready solution, which raise there
        self._begin_coding()
        self._requests = 0
        self._has_memory_limit = has_memory_limit
        self._space_before = self._space()
        self._used = 0.0  # CPU seconds, noted last
        self._looked: float | None = None

    def _begin_coding(self) -> None:
        decoder = wire_format.Decoder(partial(self.session.value, self))
        encoder = wire_format.Encoder(partial(self.session.encode_other, self), self.session.message_reference)
        self.decode, self.read, self.encode, self.text = decoder.decode, decoder.read, encoder.encode, encoder.text
        self._decode_once = lru_cache(maxsize=1000)(self.decode)

    def close(self) -> None:
        """Closes the channel, and forgets what has crossed it: proxies may keep this object alive for long."""
        self.channel.close()
        self.idle.clear()
        self.lists.clear()
        self._begin_coding()

    def request(self, what: str, *about: Any) -> Any:
        """What the process answers.

        Raises:
            StudentGone: it took too long, or is gone.
            Exception: what the student's code raised.
        """
        session = self.session
        self._requests += 1
        if self._requests % 64 == 0:  # many short answers take time too
            self.waiting()
        request = _event_text(*about) if what == "event" else self.handed_over([what, *about])
        try:
            self.channel.send(request.encode("utf-8"), self.waiting)
            while True:
                reply = self._receive(what)
                kind = reply[0]
                if kind == "value" or kind == "raised":
                    break
                self.waiting()
                self.channel.send(self.encode(self._served(kind, reply[1:])), self.waiting)
            _, content, printed, refused, changed = reply
        except wire_format.WireError as error:
            self._note_use()
            self.refuse(error)
        except (ClosedError, TypeError, ValueError, LookupError) as error:
            self._note_use()
            session.lose(self, "crashed", str(error))
        except StudentGone:
            raise
        except BaseException:  # the cell was interrupted while the student's code ran
            self._note_use()
            session.lose(self, "timeout", "it was interrupted", silent=True)
            raise
        self._looked = None
        if what != "event":  # events are many, and every 64th request looks anyway
            self._check_size()
        if refused:
            session.note_refused(refused)
        if changed:
            session.note_changed(self, changed)
        if printed and isinstance(printed, str):
            sys.stdout.write(session.printable(printed))
        if kind == "raised":
            raise self._exception(content)
        return content

    def handed_over(self, value: Any) -> str:
        """The text of what a check gives to the answer.

        Raises:
            TypeError: it has none.
        """
        try:
            return self.text(value)
        except wire_format.WireError as error:
            self.generators.clear()
            self.session.note_ungradable(ungradable.PROPERTY if _has_world(value) else ungradable.not_carried(error))
            raise TypeError("the check passes the answer a value that cannot be sent between processes: "
                            f"{error}") from None

    @contextmanager
    def strictly(self) -> Iterator[None]:
        """Ends the process if the reply that is read inside this block is malformed."""
        try:
            yield
        except MALFORMED as error:
            self.refuse(error)

    def refuse(self, error: Exception) -> NoReturn:
        """Ends the process, whose reply has caused one of the errors in MALFORMED."""
        if isinstance(error, wire_format.WireError):
            self.session.note_ungradable(ungradable.not_carried(error))
        self.session.lose(self, "crashed", f"its process sent an invalid reply ({error})")

    def count_received(self, size: int) -> None:
        """Counts bytes that it has handed over, and ends the process if there is no room for them."""
        if not self.session.has_room(size):
            self.session.lose(self, "memory", "it returns more data than the grader can hold")

    def _receive(self, asked: str) -> list[Any]:
        data = self.channel.receive(self.waiting)
        self.count_received(len(data))
        # Most replies to events have come before, and nobody changes what they hold.
        may_repeat = asked == "event" and len(data) < SHORT_REPLY and data.startswith(b'["value"')
        reply = self._decode_once(data) if may_repeat else self.decode(data)
        if not isinstance(reply, list) or not reply:
            raise wire_format.WireError("it is not a reply")
        return reply

    def _served(self, kind: Any, about: list[Any]) -> list[Any]:
        """The answer to what the student's process asks in the middle of a call."""
        try:
            if kind == "callback":
                number, arguments, named = about
                called = self.callbacks[number]
                return ["answered", called(*arguments, **named) if callable(called) else next(called)]
            if kind == "solution":
                self.session.note_solution(self, about[0])
                return ["answered", None]
            if kind == "changed":
                self.session.note_changed_arguments(self, about[0])
                return ["answered", None]
            if kind == "random":
                version, words, gauss_next = self.nodes[about[0]].random.getstate()
                return ["answered", [version, array("I", words).tobytes().hex(), gauss_next]]  # faster than 625 numbers
            if kind == "timer":
                return ["answered", self.nodes[about[0]]._host.is_timer_set(about[1])]
        except StudentGone:
            raise
        except Exception as error:
            arguments = [part for part in error.args if isinstance(part, str | int | float)]
            return ["failed", type(error).__name__, arguments]
        raise wire_format.WireError("it requests something that does not exist")

    # ---- time and memory

    def waiting(self) -> None:
        """Looks at the clock and the memory while the student's code runs.

        Time that it computes counts by its CPU clock, time that it sleeps by the wall clock; time in which the
        machine lets it wait for a processor does not count.
        """
        now = _now()
        last, self._looked = self._looked, now
        self._note_use()
        if last is not None and not self._works():
            self.session.used(now - last)
        if self.session.overdue():
            self.session.lose(self, "timeout", "it did not finish in time")
        self._check_size()

    def _check_size(self) -> None:
        if not self._has_memory_limit and self._space() - self._space_before > ANSWER_MEMORY:
            self.session.lose(self, OUT_OF_MEMORY, "it needs more memory than is available")

    def _note_use(self) -> None:
        if _clock is None:
            return
        try:
            used = _clock((~self.pid << 3) | 2)  # the CPU clock of another process, see clock_getcpuclockid(3)
        except OSError:
            return
        self.session.used(max(0.0, used - self._used))
        self._used = used

    def is_burdened(self) -> bool:
        """Whether the process has more threads than one, or has used up half of its memory."""
        try:
            threads = len(list(Path(f"/proc/{self.pid}/task").iterdir()))
        except OSError:
            threads = 1
        return threads > 1 or self._space() - self._space_before > ANSWER_MEMORY // 2

    def _space(self) -> int:
        """The bytes of its address space, or of its resident memory where that is watched instead."""
        if not self._has_memory_limit:
            return resident_bytes(self.pid)
        try:
            return int(Path(f"/proc/{self.pid}/statm").read_text("ascii").split()[0]) * os.sysconf("SC_PAGE_SIZE")
        except OSError:
            return 0

    def _works(self) -> bool:
        try:
            about = Path(f"/proc/{self.pid}/stat").read_text("utf-8", "replace")
            return about.rpartition(")")[2].split()[0] in _WORKING
        except (OSError, IndexError):
            return False

    # ---- exceptions

    def _exception(self, content: Any) -> Exception:
        """The student's exception as one of this side's: a namesake where there is one."""
        try:
            classes, arguments, text, line, code, function, attributes, *extras = content
            name = classes[0][0]
            told = [type(text), type(code), type(name), type(line), type(arguments)] == [str, str, str, int, list]
            known = [self._class_of(str(one), str(module)) for one, module in classes] if told else []
        except (TypeError, ValueError, LookupError):
            known = []
        if not known:
            return AnswerError("the answer raised an exception that cannot be identified")
        if classes[0] == [wire_format.WireError.__name__, wire_format.__name__]:
            self.session.note_ungradable(ungradable.not_carried(text[:MAX_REASON]))
        cls = next((one for one in known if one not in (None, Exception)), None) or AnswerError
        error = None if cls is AnswerError else _made(cls, arguments, text)
        if error is None:
            error = Exception(*arguments) if name == "Exception" else AnswerError(f"{name}: {text}" if text else name)
        is_own_class = type(error).__module__ == CELLS or self.session.given.reference(type(error))
        if isinstance(error, sim_errors.DslabError):
            with suppress(*MALFORMED):  # most errors have no code
                code_and_subject = [self.decode(dict(attributes)[key].encode("utf-8")) for key in ("code", "subject")]
                if all(type(part) is str for part in code_and_subject):
                    error.coded(*code_and_subject)
        elif is_own_class:
            self._add_attributes(error, attributes)
        error.answer_text = text  # type: ignore[attr-defined]
        file = next((path for path in self.session.own_modules.files if path in extras[:1]), "")
        error.answer_line = AnswerLine.at(file, line, code) if line > 0 else None  # type: ignore[attr-defined]
        error.answer_function = function[:100] if type(function) is str else ""  # type: ignore[attr-defined]
        advice = next((extra for extra in extras[1:] if type(extra) is str), "")
        error.answer_advice = advice[:MAX_ADVICE]  # type: ignore[attr-defined]
        error.answer_name = name  # type: ignore[attr-defined]
        return error

    def _add_attributes(self, error: Exception, attributes: Any) -> None:
        """What the student's own class keeps beside the arguments, as far as it is plain."""
        with suppress(*MALFORMED):
            for name, described in attributes[:20]:
                if name.isidentifier() and name[0] != "_" and not hasattr(error, name):
                    setattr(error, name, self.decode(described.encode("utf-8")))

    def _class_of(self, name: str, module: str) -> Callable[..., Exception] | None:
        places: list[Any] = [builtins] if module == "builtins" else [sim_errors]
        root = module.partition(".")[0]
        if root in ("numpy", "networkx") and module in sys.modules:
            places.append(sys.modules[module])
        found = self.session.exceptions.get(name) if module == CELLS else self.session.given.find(f"{module}:{name}")
        for place in places:
            found = found or getattr(place, name, None)
        return found if isinstance(found, type) and issubclass(found, Exception) else None


def _has_world(request: Any) -> bool:
    return isinstance(request, World) or type(request) is list and any(
        isinstance(argument, World) for part in request if type(part) is list for argument in part)


def _event_text(node: str, now: float, *event: str) -> str:
    """Returns what the encoder would, but faster. Nearly all requests are events."""
    return f'["event",{quoted(node)},{now},{",".join(map(quoted, event))}]'


def _made(cls: Any, arguments: list[Any], text: str) -> Exception | None:
    """An exception of a class, also of one that wants other arguments than it hands on; None if there can be none."""
    with suppress(Exception):
        made: Exception = cls(*arguments) if arguments else cls(text) if text else cls()
        return made
    with suppress(Exception):
        made = Exception.__new__(cls, *(arguments or [text]))
        return made
    return None


def number_in(connection: Connection, thing: Any) -> int:
    """The number that something of the student's has in a process; what a cell defines is in each of them.

    Raises:
        StudentGone: the process that had it is gone, or another one is meant.
    """
    found = connection.found.get(thing.home) if thing.home is not None else None
    if found is None and connection is thing.connection:
        found = thing.handle
    if found is None:
        thing.session.gone = thing.session.gone or "crashed"
        raise StudentGone("the object was lost when its process ended")
    return found
