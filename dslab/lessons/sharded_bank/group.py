"""The class that a student inherits from, and the node that runs it.

Only that node runs in the grader's sandbox, and it has no log. A host from hosts.py inherits from the node or from its
proxy, so a host may only call the node's `on_` methods and read the attributes in `shows`.
"""

from __future__ import annotations

import marshal
from ast import literal_eval
from collections.abc import Callable
from functools import lru_cache
from inspect import getmembers, isfunction, signature
from typing import Any

from dslab.sim import ClientReply, Message, Node, NodeError
from dslab.sim.guard import check_class
from dslab.sim.snapshot import keep
from dslab.sim.values import REMEDY, HelperError, own
from dslab.sim.wording import count

GROUPS = ("A", "B", "C")  # a server's name begins with its group's
OLD = ("A0", "B0")  # leaders that have been replaced, but do not know it
NODE_HANDLERS = ("on_join", "on_leave", "on_group_takeover", "on_group_record")
RESERVED = (*NODE_HANDLERS, "on_commit_timeout", "on_tick_timeout", "on_raft_timeout", "on_raft_message")
MOST_OWN_MESSAGES = 1_000  # that one event may cause


class Group:
    """The logic of one group of servers. Its `name` is "A", "B" or "C".

    `on_client_request`, `on_tick` and your message handlers run only at a server that believes that it is the leader.
    They may read the attributes named in `replicated`, but only an `apply_` method may change them.
    """

    __slots__ = ("__dict__", "__node", "name", "random")  # so that `vars` holds only the student's attributes
    replicated: tuple[str, ...] = ()

    def __init__(self, node: GroupNode) -> None:
        self.__node = node
        self.name = node.id[0]
        self.random = node.random

    def on_start(self) -> None:
        """Sets every attribute to its initial value. A new leader then gets the replicated ones from a snapshot."""

    def on_tick(self) -> None:
        """Runs at the leader every 100 to 200 ms."""

    def describe(self) -> str:
        """Returns a few words on the replicated state, which the lab writes on this group's lane."""
        return ""

    def log(self, kind: str, *values: Any) -> None:
        """Proposes a record, which may be lost. Once it is committed, every server calls `apply_<kind>(*values)`."""
        self.__node.propose(kind, values)

    def send(self, to: str, m: Any) -> None:
        """Sends the message `m` to the leader of the group `to`. At a follower, nothing happens."""
        self.__node.pass_on(to, m)

    def reply(self, client: str, number: int, result: Any) -> None:
        """Sends a client the result of its request `number`."""
        self.send(client, ClientReply(number, True, result))

    def redirect(self, client: str, number: int, group: str) -> None:
        """Tells a client to send its request `number` to another group."""
        self.send(client, ClientReply(number, False, leader=self.__node.servers_of(group)[0]))


class GroupNode(Node):
    """Runs a `Group`. `group_state` is its snapshot, and `group_proposed` holds what the last call has logged."""

    # The grader skips an event that has left all of a node's `vars` unchanged before, as most ticks do. It can tell
    # that of the group's attributes, but not of the group itself, which is therefore kept in a slot.
    __slots__ = ("_group",)
    _logic: type[Group]
    group_state: dict[str, Any]
    durable = {"group_state": {}}
    shows: tuple[str, ...] = ("group_summary", "group_state", "group_proposed")

    def on_start(self) -> None:
        self.on_group_takeover()

    def on_group_takeover(self) -> None:
        """Starts the logic afresh from the snapshot, as a new leader does."""
        self._may_act = False
        self._own_messages: list[Message] = []
        self.group_proposed: tuple[str, ...] = ()
        self._group = self._logic(self)
        self._attributes = vars(self._group)
        self._is_starting = True
        self._group.on_start()
        self._is_starting = False
        for name in ("log", "send", "reply", "redirect"):
            if name in self._attributes:
                raise NodeError(f"the attribute `{name}` hides the method `self.{name}`, so give it another name")
        self._attributes.update(own(dict(self.group_state)))
        self._take_snapshot("on_start")

    def on_group_record(self, record: str, leads: bool) -> None:
        """Applies a committed record."""
        kind, *values = own(_read_record(record))
        self._may_act, self.group_proposed = leads, ()
        self._users_method = f"apply_{kind}"  # an error names this method, instead of the host's handler
        getattr(self._group, self._users_method)(*values)
        self._take_snapshot(self._users_method)
        del self._users_method
        self._deliver_own_messages()

    def _handle(self, handler: str, *arguments: Any) -> None:
        self._may_act, self.group_proposed = True, ()
        self._call(handler, *arguments)
        self._deliver_own_messages()

    def _deliver_own_messages(self) -> None:
        # The list grows during this loop, as the handlers send further messages.
        for delivered, m in enumerate(self._own_messages):
            if delivered == MOST_OWN_MESSAGES:
                raise NodeError(f"the group keeps sending {type(m).__name__} to itself. Check where you forward it")
            self._call(self.message_handler(type(m), self.id, self.id), self.id[0], m)
        self._own_messages.clear()

    def _refuse_at_start(self) -> None:
        if self._is_starting:
            raise NodeError("`on_start` can neither send nor log, because followers run it too. Use `on_tick` instead")

    def _call(self, handler: str, *arguments: Any) -> None:
        getattr(self._group, handler)(*arguments)
        for name, saved in self.group_state.items():
            if getattr(self._group, name) != saved:
                raise NodeError(
                    f"`{handler}` changes `{name}`, so the followers will not have this change. Call `self.log`, and "
                    "change it in an `apply_` method"
                )

    def _take_snapshot(self, method: str) -> None:
        try:
            state = {name: self._attributes[name] for name in self._logic.replicated}
            self.group_state = _copy(state)
        except KeyError as error:
            raise NodeError(f"`replicated` names {error}, which `{method}` leaves unset: give it a value") from None
        except HelperError as error:
            raise NodeError(f"`{method}` leaves an object of class {error.kind} in the snapshot; {REMEDY}") from None
        self.group_summary = str(self._group.describe())

    def propose(self, kind: str, values: tuple[Any, ...]) -> None:
        """Notes a record for the host, as text, so that it shares nothing with the caller."""
        self._refuse_at_start()
        logic: type = self._logic
        _check_apply_method(logic, str(kind), len(values))
        record = repr((kind, *values))
        try:
            _read_record(record)
        except (ValueError, SyntaxError):
            raise NodeError(
                f"the record {record:.200} is not a literal. Log only numbers, strings, True, False, None, and plain "
                "tuples, lists, dicts and sets of these. To log the fields of a message `m`, write `*m`"
            ) from None
        if self._may_act:
            self.group_proposed += (record,)

    def pass_on(self, to: str, m: Any) -> None:
        """Sends a message to a client, or to all servers of a group, since any of them may be the leader."""
        self._refuse_at_start()
        if not self._may_act:
            return
        if to == self.id[0] and isinstance(m, Message):
            self._own_messages.append(own(m))
            return
        for receiver in self.servers_of(to) if to in GROUPS else [to]:
            self.send(receiver, m)

    def servers_of(self, group: str) -> list[str]:
        """Returns the names of a group's servers."""
        if group not in GROUPS:
            raise NodeError(f"there is no group {group!r}; the groups are {', '.join(GROUPS)}")
        return sorted(name for name in (self.id, *self.peers) if name[0] == group)


_read_record = lru_cache(maxsize=4096)(literal_eval)  # most runs of a check repeat the same records


@lru_cache(maxsize=256)
def _check_apply_method(logic: type, kind: str, values: int) -> None:
    """Refuses a record while the line that logs it can still be named."""
    call = f"`self.log({kind!r}, ...)`"
    if not hasattr(logic, f"apply_{kind}"):
        raise NodeError(f"{call} needs a method `apply_{kind}` that takes the record's values")
    method = signature(getattr(object.__new__(logic), f"apply_{kind}"))
    try:
        method.bind(*range(values))
    except TypeError:
        raise NodeError(f"{call} passes {count(values, 'value')}, which does not fit `apply_{kind}{method}`") from None


def _copy(state: dict[str, Any]) -> Any:
    """Copies a state. For the built-in types, to which it is limited, marshal is many times faster than `keep`."""
    try:
        return marshal.loads(marshal.dumps(state, 2))
    except ValueError:
        return keep(state)


def _handler(name: str) -> Callable[..., None]:
    def handle(node: GroupNode, sender: str, m: Message) -> None:
        node._handle(name, sender[0] if sender[0] in GROUPS else sender, m)

    return handle


def as_node(logic: type[Group]) -> type[Node]:
    """Returns the `Node` class that runs your `Group` class `logic`. The checks and `bank` take that node class."""
    if not (isinstance(logic, type) and issubclass(logic, Group)):
        raise NodeError("`as_node` needs a class that inherits from Group, as in `class Bank(Group):`")
    if isinstance(logic.replicated, str):
        raise NodeError(f"`replicated` must be a tuple of names: write ({logic.replicated!r},) with a comma")
    methods = dict(getmembers(logic, isfunction))
    if methods["__init__"] is not Group.__init__:
        raise NodeError("a group cannot have an `__init__`, so set your attributes in `on_start`")
    if taken := [name for name in RESERVED if name in methods]:
        raise NodeError(f"the course's code uses the name `{taken[0]}`, so rename this handler and its message")
    body: dict[str, Any] = {name: _handler(name) for name in methods if name.startswith("on_") and name != "on_start"}
    body["on_tick"] = lambda node: node._handle("on_tick")
    # The simulator looks for clocks, globals and the like only in the methods of a node class.
    check_class(type(logic.__name__, (Node,), methods), "each group")
    return type(logic.__name__, (GroupNode,), {**body, "_logic": logic, "__module__": logic.__module__})
