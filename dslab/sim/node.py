"""The class that students write: a state machine that reacts to messages and timers.

Handlers never wait. They change attributes of `self`, set timers and send messages; the runtime applies the sends
when the handler has returned and the durable attributes are safe on the disk. The same class runs in the simulator,
in the explorer and as an operating-system process.
"""

from __future__ import annotations

import difflib
import inspect
import re
import sys
from collections.abc import Callable
from functools import cached_property, lru_cache, partial
from random import Random
from typing import Any, ClassVar, NoReturn, Self

from .debuggers import is_in_run
from .errors import BudgetError, NodeError
from .frames import is_own_frame
from .message import NEVER_COPIED, Message
from .runtime import Runtime
from .source_texts import keep_module
from .staging import hide_declarations
from .timers import Timer, split_timer, timer_name
from .values import own

SENDS_PER_HANDLER = 10_000
RUNTIME_ATTRIBUTES = frozenset({"id", "peers", "random"})
NOT_FOR_MESSAGES = re.compile(r"on_(start|join|leave|\w+_timeout)")
WORD_START = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")


def handler_name(message_class: type) -> str:
    """`on_request_vote` for the message class `RequestVote`."""
    return _handler_of(message_class.__name__)


@lru_cache(maxsize=1024)
def _handler_of(name: str) -> str:
    return "on_" + WORD_START.sub("_", name).lower()


class Node:
    """The base class for every server and client in a protocol.

    Subclass it, and write the methods that the simulator calls. It calls `on_start(self)` when the node starts or
    restarts, `on_ping(self, sender, m)` when a message of the class `Ping` arrives, and `on_retry_timeout(self)` when
    the timer "retry" expires.

    The simulator sets `id`, `peers` and `random`. The other attributes below are optional, and you set them in your
    class. A *lab* is the widget that animates a run (see `Lab`).

    Attributes:
        id: this node's name, such as "n1".
        peers: the names of the other servers, including any that have not joined yet (see `absent` in `System`). If the
            system has a topology, they are only this server's neighbours.
        random: this node's own `random.Random`, which the run seeds.
        durable: the attributes that survive a crash, with their initial values, such as `{"term": 0}`. A crash erases
            all other attributes. A subclass's `durable` replaces its parent's, so to add to it, write
            `{**Parent.durable, "extra": 0}`. If you use a type checker, also declare `term: int` in the class.
        shows: the names of the attributes that traces record and labs draw. By default, all public attributes.
        private: the names of attributes and message fields that a check must not compare, because their values may
            differ between correct answers.
        shown_as: words that tell a lab how to draw and describe the protocol. For example, ("election", "log") gives
            Raft's pictures. `dslab.sim.shown_as.WORDS` lists the words, and the attributes that each one needs. Each
            entry of a `log` must be a pair (term, command), a dict or record with these two fields, or just a command.
            Without `shown_as`, a lab describes messages, timers and changed values, and draws `shows` beside the node.
        caption: the text that a lab writes under the node, such as "{role}, term {term}". `dslab.view.captions`
            explains the syntax, and three further attributes for drawing: `tint`, `subject` and `staging`. Your class
            may also use `caption` or any of those three names for its own purposes.

    Example:
        >>> from dslab import Node, System, message, simulate
        >>> @message
        ... class Beat:
        ...     '''{source} is alive.'''
        >>> class Member(Node):
        ...     def on_start(self):
        ...         self.heard = set()
        ...         self.set_timer("beat", after=100)
        ...     def on_beat_timeout(self):
        ...         self.broadcast(Beat())
        ...     def on_beat(self, sender, m):
        ...         self.heard.add(sender)
        >>> trace = simulate(System(Member, nodes=3), seed=1, until=500)
        >>> trace.state_at(len(trace) - 1)["n1"]
        {'status': 'up', 'heard': ['n2', 'n3']}
    """

    durable: ClassVar[dict[str, Any]] = {}
    shows: tuple[str, ...] | None = None
    private: ClassVar[tuple[str, ...]] = ()
    shown_as: ClassVar[tuple[str, ...]] = ()
    caption: ClassVar[str | tuple[str, ...]]

    id: str
    random: Random
    _host: Runtime

    def __new__(cls, *args: Any, **kwargs: Any) -> Self:
        is_by_hand = not is_in_run() and is_own_frame(sys._getframe(1)) and not hasattr(cls, "__getattr__")
        kind: type = cls
        return super().__new__(_without_runtime(kind) if is_by_hand else cls)

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        keep_module(cls.__module__)
        hide_declarations(cls)

    def on_start(self) -> None:
        """Runs when the node starts and after each restart. Durable attributes already have their values."""

    def on_join(self, contact: str | None) -> None:
        """Runs instead of `on_start` when a schedule makes this absent server join the system.

        Args:
            contact: the name of the server through which this one joins, or None if no other server is running.
        """
        self.on_start()

    def on_leave(self) -> None:
        """Runs when a schedule makes this server leave gracefully. Messages sent here still go out."""

    @cached_property
    def peers(self) -> tuple[str, ...]:
        """The other servers' names in the order of `System.servers`, including those that have crashed or not joined.

        If the system has a topology, these are only this server's neighbours.
        """
        return self._host.peers           # made when asked for: thousands of nodes do not all ask

    @property
    def now(self) -> float:
        """The time on this node's own clock, in ms since the run began. A schedule can skew this clock."""
        return self._host.local_clock_ms()

    def send(self, to: str, m: object) -> None:
        """Sends the message `m` to the node `to`. The message is sent once the current handler has returned.

        Args:
            to: a node's name.
            m: an instance of a class decorated with @message.

        Raises:
            NodeError: the node `to` does not exist, there is no link to it, or `m` is not a message.
        """
        if type(m) not in NEVER_COPIED:
            m = _to_send(m)
        host = self._host
        outbox = host.outbox
        outbox.append((host.links.get(to) or host.link(to), m))  # type: ignore[arg-type]
        if len(outbox) > SENDS_PER_HANDLER:
            raise BudgetError(f"it sent more than {SENDS_PER_HANDLER:,} messages in one call; "
                              f"look for a loop that never ends")

    def broadcast(self, m: object) -> None:
        """Sends the message `m` to every server in `peers`."""
        for peer in self.peers:
            self.send(peer, m)

    def set_timer(self, name: Timer, after: float | None = None, *, between: tuple[float, float] | None = None) -> None:
        """Starts or restarts a timer, which calls `on_<name>_timeout` once when it expires.

        Args:
            name: the timer's name, such as "beat". A tuple such as `("retry", peer)` gives each peer its own timer,
                which calls `on_retry_timeout(self, peer)`.
            after: the duration in ms on this node's own clock, at least 0, as in `set_timer("beat", 100)`.
            between: a pair (lowest, highest) in ms, from which the duration is drawn uniformly. Labs show both ends.

        Raises:
            NodeError: the timer has no handler, or you did not pass exactly one of `after` and `between`.

        If `name` is a tuple, its items after the first may be text, numbers, None or tuples of these. Traces and labs
        show the timer `("retry", "n2")` as `retry('n2')`. This text identifies the timer, so the items 1, 1.0 and True
        give three different timers.
        """
        self._host.set_timer(name if type(name) is str else timer_name(name), after, between)

    def cancel_timer(self, name: Timer) -> None:
        """Cancels the timer `name`. If that timer is not running, nothing happens.

        Pass the same `name` as to `set_timer`, such as "beat" or `("retry", peer)`.
        """
        self._host.cancel_timer(name if type(name) is str else timer_name(name))

    def is_timer_set(self, name: Timer) -> bool:
        """Returns whether the timer `name` is running. Inside the timer's own handler, it no longer is."""
        return self._host.is_timer_set(timer_name(name))

    @classmethod
    def timer_handler(cls, name: str) -> str:
        """The method that timer `name` calls.

        Raises:
            NodeError: the class has no such method; names the nearest one.
        """
        method = f"on_{name}_timeout"
        if callable(getattr(cls, method, None)):
            return method
        name, arguments = split_timer(name)
        method, count = f"on_{name}_timeout", len(arguments)
        handler = getattr(cls, method, None)
        if callable(handler) and _takes(handler, count):
            return method
        parameters = ", argument" if count == 1 else "".join(f", argument{k + 1}" for k in range(count))
        remedy = f"write `def {method}(self{parameters}):` in class {cls.__name__}"
        if callable(handler):
            raise NodeError(f"timer {(name, *arguments)!r} does not match the parameters of its handler: {remedy}")
        timers = [m[3:-8] for m in dir(cls) if m.startswith("on_") and m.endswith("_timeout")]
        near = difflib.get_close_matches(str(name), timers, n=1)
        advice = f"did you mean {near[0]!r}?" if near else remedy
        raise NodeError(f"timer {name!r} has no handler: {advice}").coded("no-timer-handler", str(name))

    @classmethod
    def message_handler(cls, message_class: type, receiver: str, sender: str) -> str:
        """The method that receives messages of this class.

        Raises:
            NodeError: the class has no such method; says what to write.
        """
        method = handler_name(message_class)
        name = message_class.__name__
        if callable(handler := getattr(cls, method, None)):
            if NOT_FOR_MESSAGES.fullmatch(method) and not _takes(handler, 2):
                raise NodeError(f"{receiver} received a {name} from {sender}, but {_purpose(method)}: rename the "
                                f"message, say to {name}Message, and write `def {method}_message(self, sender, m):`")
            return method
        retry = ". A client that gets no reply tries the next server" * (method == "on_client_request")
        raise NodeError(f"{receiver} received a {name} from {sender} but class {cls.__name__} has no handler for it: "
                        f"write `def {method}(self, sender, m):`{retry}").coded("no-message-handler", name)


def timer_callback(node: Node, name: str) -> Callable[[], None]:
    """Returns the handler of a timer, with the timer's arguments filled in."""
    method = type(node).timer_handler(name)
    handler = getattr(node, method)
    return handler if method == f"on_{name}_timeout" else partial(handler, *split_timer(name)[1])


@lru_cache(maxsize=64)
def _takes(method: Callable[..., object], count: int) -> bool:
    """Whether a method accepts so many arguments after `self`."""
    try:
        inspect.signature(method, follow_wrapped=False).bind(*range(count + 1))
    except TypeError:
        return False
    return True


def _purpose(method: str) -> str:
    event = method.removeprefix("on_")
    if event.endswith("_timeout"):
        return f"`{method}` runs when the timer {event.removesuffix('_timeout')!r} expires"
    return f"`{method}` runs when the node {event}s"


def remedy_for(error: BaseException) -> str | None:
    """Returns advice if an exception comes from a replaced `durable`, or from a call with wrong parameters."""
    if isinstance(error, AttributeError) and isinstance(error.obj, Node):
        return _replaced_durable(type(error.obj), error.name)
    call = re.search(rf"\b({NOT_FOR_MESSAGES.pattern})\(\) (missing|takes) \d", str(error))
    if not isinstance(error, TypeError):
        return None
    if call is None:
        return _usual_call(str(error))
    given = "the timer's arguments, as in set_timer((name, argument), ...)"
    given = {"on_start": "`self`", "on_leave": "`self`", "on_join": "`self` and `contact`"}.get(call[1], given)
    return f"{_purpose(call[1])}, and receives only {given}. If a message has the same name, rename the message"


def _usual_call(error: str) -> str | None:
    if "set_timer() takes" in error:
        return 'Pass one duration, as in self.set_timer("tick", 100), or a range, as in between=(150, 300)'
    handler = re.search(r"\b(on_\w+)\(\) takes [12] positional arguments? but 3", error)
    return f"Define a message handler as `def {handler[1]}(self, sender, m)`" if handler else None


def _replaced_durable(cls: type[Node], attribute: str | None) -> str | None:
    owners = [base for base in cls.__mro__ if "durable" in vars(base)]
    parent = next((base.__name__ for base in owners if attribute in vars(base)["durable"]), None)
    if parent is None or attribute in cls.durable:
        return None
    return (f"{owners[0].__name__}.durable replaces {parent}.durable, which contains {attribute!r}. To keep both, "
            f"write `durable = {{**{parent}.durable, ...}}`")


@lru_cache(maxsize=16)
def _without_runtime(cls: Any) -> Any:
    """Returns a subclass that explains a missing attribute. On Node itself, `__getattr__` would slow every run."""

    def explain(node: Node, name: str) -> NoReturn:
        missing = "network or timers" if name == "_host" else f"attribute {name!r}"
        raise AttributeError(f"this node has no {missing}, because {cls.__name__}() does not start it. To test one "
                             f"handler, write `server = dslab.Harness({cls.__name__})`, and then "
                             "`server.deliver(sender, message)`")

    def pickle_as_original(node: Node) -> tuple[Any, ...]:
        return object.__new__, (cls,), node.__getstate__()

    members = {"__getattr__": explain, "__reduce__": pickle_as_original, "__module__": cls.__module__}
    return type(cls)(cls.__name__, (cls,), members)


def _to_send(m: object) -> Message:
    if not isinstance(m, Message):
        value = short(m).removeprefix(f"{type(m).__name__} ")
        raise NodeError(f"`send` needs an instance of a @message class, not {short(m)}").coded("not-a-message", value)
    if not m._changeable:
        NEVER_COPIED.add(m.__class__)
    return own(m)


def initialise(node: Node, options: dict[str, Any]) -> None:
    """Runs `__init__`, which finds the options set. That of a dataclass would put its defaults in their place."""
    for name, value in options.items():
        setattr(node, name, value)
    fields = getattr(node, "__dataclass_fields__", {})
    given = {name: value for name, value in options.items() if name in fields and fields[name].init}
    node.__init__(**given)  # type: ignore[misc]


def check_shows(node: Node) -> None:
    """Raises NodeError if a node that has just started lacks an attribute that its class shows."""
    for name in type(node).shows or ():
        if not hasattr(node, name):
            remedy = _replaced_durable(type(node), name) or f"set self.{name} in on_start"
            error = NodeError(f"`shows` names {name!r}, which the node does not have: {remedy}")
            raise error.coded("missing-attribute", name)


def short(value: Any) -> str:
    """A value's repr, cut to fit into a sentence."""
    text = f"{type(value).__name__} {value!r}"
    return text if len(text) <= 60 else text[:57] + "..."
