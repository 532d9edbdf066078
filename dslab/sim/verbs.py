"""The verbs of a schedule with their arguments and sentences; faults.py carries each out.

A new fault of a node takes three things:

1. Its entry in `VERB_TABLE`, and its name in `VerbName`. The views, the checks and the methods of a Lab read its words,
   marks and broken assumptions there. If it has `drawn`, add its name to `Kind` in check/random_faults.py too.
2. Its effect: `_do_VERB` in sim/faults.py, which notes an event with the verb's name and arguments. What a node
   remembers is in sim/host.py, what a link remembers is in sim/network.py, and sim/traffic.py sends the messages.
3. Its button: a row of `nodeVerbs` in widgets/static/panels/popover.js.

Then run `python -m tests.reference`, whose `VERB_TYPES` needs any new argument. The tests that try every verb will ask
for an example.

The buttons for links and messages are in widgets/static/panels/links.js and widgets/static/lab/messageverbs.js, and
view/lanes/reader.py draws such verbs. One with `waits` and a `rank` needs no `_do_VERB`, since sim/plans.py finds its
message. A caption that depends on the state of the run is a function in view/sentences/faults.py.
"""

from __future__ import annotations

import difflib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Literal, NamedTuple

from .errors import MessageError, NodeError, ScheduleError
from .message import plain
from .network import latency_range_us
from .timers import timer_name
from .treason import BEHAVIOURS, known_fields
from .values import not_as_json

REQUIRED = object()


def _number(low: float, high: float, what: str) -> Callable[[Any, Any], str | None]:
    def check(value: Any, system: Any) -> str | None:
        ok = isinstance(value, (int, float)) and not isinstance(value, bool) and low <= value <= high
        return None if ok else f"{what} from {low:,.12g} to {high:,.12g}"
    return check


def _one_of(names: Sequence[str]) -> str:
    return names[0] if len(names) == 1 else f"one of {', '.join(names)}"


def _node(value: Any, system: Any) -> str | None:
    if isinstance(value, str) and (system is None or value in system.classes):
        return None
    return _one_of(system.nodes) if system is not None else "a node's name"


def _node_or_all(value: Any, system: Any) -> str | None:
    wanted = None if value == "*" else _node(value, system)
    return wanted and f'{wanted}, or "*" for all'


def _server(value: Any, system: Any) -> str | None:
    if isinstance(value, str) and (system is None or value in system.servers):
        return None
    return _one_of(system.servers) if system is not None else "a server's name"


def _client(value: Any, system: Any) -> str | None:
    if isinstance(value, str) and (system is None or value in system.clients):
        return None
    if system is not None and system.clients:
        return _one_of(system.clients)
    return "the name of a client, but this system has none (System(..., clients=1) adds one)"


def _groups(value: Any, system: Any) -> str | None:
    wanted = 'a list of groups of node names, such as [["n1", "n2"], ["n3"]], each node at most once'
    if not isinstance(value, (list, tuple)) or not value or not all(isinstance(g, (list, tuple)) and g for g in value):
        return wanted
    members = [node for group in value for node in group]
    if any(_node(node, system) for node in members) or len(set(members)) < len(members):
        unknown = [node for node in members if _node(node, system)]
        return wanted + (f"; there is no {unknown[0]!r}" if unknown else "")
    return None


def _choice(*choices: Any) -> Callable[[Any, Any], str | None]:
    def check(value: Any, system: Any) -> str | None:
        known = any(value is c or (value == c and type(value) is type(c)) for c in choices)
        return None if known else f"{', '.join(map(repr, choices[:-1]))} or {choices[-1]!r}"
    return check


def _latency(value: Any, system: Any) -> str | None:
    try:
        return None if value is None else latency_range_us(value, "") and None
    except ScheduleError:
        return "None, a number of ms or a pair [lowest, highest]"


def _optional(check: Callable[[Any, Any], str | None]) -> Callable[[Any, Any], str | None]:
    def checked(value: Any, system: Any) -> str | None:
        wanted = None if value is None else check(value, system)
        return wanted and f"None or {wanted}"
    return checked


def _plain(value: Any, system: Any) -> str | None:
    try:
        plain(value)
        if not not_as_json(value):
            return None
    except (MessageError, RecursionError):
        pass
    return "plain data: numbers, strings, lists and dicts"


def _name_or_none(value: Any, system: Any) -> str | None:
    with suppress(NodeError):
        if value is None or isinstance(timer_name(value), str):
            return None
    return "None or a timer's name, which may have arguments as in ('retry', 'n2')"


def _receivers(value: Any, system: Any) -> str | None:
    known = isinstance(value, (list, tuple)) and value and not any(_node(node, system) for node in value)
    if known and len(set(value)) == len(value):
        return None
    names = f" from {', '.join(system.nodes)}" if system is not None else ""
    return f'a list of node names{names}, such as ["n3"], each at most once'


def _lies(value: Any, system: Any) -> str | None:
    if not isinstance(value, Mapping) or not value or not all(isinstance(field, str) for field in value):
        return 'a dict {message field: value to send instead}, such as {"term": 9}'
    known = known_fields() if system is not None else set(value)
    wrong = next((field for field in value if field not in known), None)
    if wrong is not None:
        near = difflib.get_close_matches(wrong, sorted(known), n=1)
        return "a dict whose keys are fields of a message" + (f" (did you mean {near[0]!r}?)" if near else "")
    return _plain(value, system)


def _outcomes(value: Any, system: Any) -> str | None:
    known = isinstance(value, (list, tuple)) and value and all(
        isinstance(number, int) and not isinstance(number, bool) and 0 <= number < 2**31 for number in value)
    return None if known else "a list of outcome indices, counted from 0, such as [1, 0]"


def _count(value: Any, system: Any) -> str | None:
    return None if type(value) is int and value >= 0 else "a whole number, 0 or more"


def _rank(value: Any, system: Any) -> str | None:
    return None if type(value) is int and value >= 1 else "a whole number, 1 or more"


def _message_type(value: Any, system: Any) -> str | None:
    return None if isinstance(value, str) and value else 'the name of a message class, such as "Vote"'


_duration = _number(0, 86_400_000, "a number of ms")
_message = _number(0, 2**53, "a message's number")
_probability = _number(0, 1, "a probability")

Arguments = dict[str, tuple[Any, Callable[[Any, Any], str | None]]]
_LINK: Arguments = {"source": (REQUIRED, _node), "target": (REQUIRED, _node)}
_WHICH: Arguments = {"type": (None, _optional(_message_type)), "rank": (1, _rank)}


class Lasting(NamedTuple):
    """A fault that rules out progress until it is ended: how things stand meanwhile, and the verb that ends it."""

    words: str
    ended_by: str


class Shown(NamedTuple):
    """How the views show a verb's event. In the texts, braces name the node and the details of the event.

    Attributes:
        caption: its headline and its reason. By default, the headline is the verb's `happens`.
        lane: what the node's lane says at the event, and what is said of the node afterwards. By default, these are
            the verb's `happens` and `happened`. Here and in `caption`, two empty texts mean that nothing is said.
        together: follows the names of several nodes that it hits at once. By default, each gets its own caption.
        weight: a "key" event is among the pictures that sum up a run, and play does not linger at a "minor" one.
        moment: whether the timeline stops at it even if it draws no bar for it.
    """

    caption: tuple[str, str] | None = None
    lane: tuple[str, str] | None = None
    together: str = ""
    weight: Literal["minor", "usual", "key"] = "usual"
    moment: bool = True


AssumptionName = Literal[     # as in sim/assumptions.py
    "CONNECTED", "RELIABLE", "TIMELY", "FIFO", "ONCE", "NO_CRASH", "CRASH_STOP", "STABLE_STORAGE", "HONEST",
]


class Verb(NamedTuple):
    """One kind of action, as schedules, the methods of a Lab and the browser know it.

    Attributes:
        does: its sentence, for `help` and for its button.
        did: follows "You" where a branch begins with it; braces name arguments.
        happens: its sentence among the numbered steps of a failure.
        arguments: name -> (default or REQUIRED, check), in the order of positional arguments everywhere.
        positional: how many of them a printed call gives without their names; None for all.
        statuses: the lab offers it only for a node that has one of them; None for any node.
        waits: if it takes effect only when a message is sent, at its own time or later, the kind of the event that
            it leaves then; otherwise empty.
        happened: names its event where that has broken an assumption; empty if it is never blamed.
        lasts: None if it needs no repair. A system may tolerate crashes and treason, so they need none.
        event: the kind of its event, if that is not the verb's name.
        breaks: the standard assumptions that its event can break.
        counts_as: its kinds of fault in an exercise's fault model; None if its name is one of those kinds.
        drawn: if a search may apply it to any server, the values from which each argument is chosen.
        only_simulated: why real processes refuse it, unless live/running.py has a method for it.
        shown: its words and marks in the views.
        help: explains its arguments, except for the common ones in widgets/verb_help.py.
    """

    does: str
    did: str
    happens: str
    arguments: Arguments
    positional: int | None = None
    statuses: tuple[str, ...] | None = None
    waits: str = ""
    happened: str = ""
    lasts: Lasting | None = None
    event: str = ""
    breaks: tuple[AssumptionName, ...] = ()
    counts_as: tuple[str, ...] | None = None
    drawn: Mapping[str, Sequence[Any]] | None = None
    only_simulated: str = "use simulate(...) instead"
    shown: Shown = Shown()
    help: Mapping[str, str] = {}

    @property
    def unnamed(self) -> list[str]:
        """The arguments that a printed call gives without their names."""
        return list(self.arguments)[: self.positional]


TCP = ("a live link is a TCP connection, which never loses, duplicates or reorders messages; set its latency or cut "
       "it instead")
_TOO_FAST = ("messages between processes travel too fast to be selected individually; use cut(source, target) to drop "
             "messages, or link(source, target, latency=ms) to delay them")
_NO_LIES = "a running process cannot be made to lie; start a System in which this server uses a class that lies"

VerbName = Literal[     # the keys of VERB_TABLE, for editors
    "crash", "restart", "join", "leave", "pause", "resume", "lose_disk", "skew", "timeout", "load_dice", "turn_traitor",
    "turn_loyal", "partition", "heal", "cut", "mend", "link", "drop", "hold", "release", "delay", "duplicate",
    "deliver", "request", "drop_next", "delay_next", "duplicate_next", "crash_after",
]
VERB_TABLE = {
    "crash": Verb(
        "Stops a node at once; whatever it has not saved is lost.",
        "crashed {node}",
        "{node} crashes",
        {"node": (REQUIRED, _node)},
        statuses=("up", "paused"), happened="{node} crashed",
        breaks=("NO_CRASH",), counts_as=("crash",),
        shown=Shown(together="crash", weight="key")),
    "restart": Verb(
        "Restarts a crashed node, keeping its disk unless disk=False.",
        "restarted {node}",
        "{node} restarts",
        {"node": (REQUIRED, _node), "disk": (True, _choice(True, False))},
        positional=1, statuses=("crashed",), happened="{node} restarted",
        breaks=("CRASH_STOP", "STABLE_STORAGE"),
        shown=Shown(together="restart"),
        help={"disk": "if False, the node starts with an empty disk, and so loses its durable attributes too."}),
    "join": Verb(
        "Starts an absent server, which joins through the server `to` (by default, the first running server).",
        "made {node} join",
        "{node} joins",
        {"node": (REQUIRED, _server), "to": (None, _optional(_server))},
        positional=1, statuses=("absent",), happened="{node} joined with an empty disk",
        breaks=("CRASH_STOP", "STABLE_STORAGE"),
        only_simulated="with real processes, start a system in which every server is present from the beginning",
        shown=Shown(lane=("joins", "joined"), together="start joining"),
        help={"to": "the name of the server that the new server contacts first."}),
    "leave": Verb(
        "Shuts a server down gracefully: it hands over its data and becomes absent.",
        "made {node} leave",
        "{node} leaves",
        {"node": (REQUIRED, _server)},
        statuses=("up",), happened="{node} left",
        breaks=("NO_CRASH",), counts_as=("crash",),
        only_simulated="with real processes, crash the node instead",
        shown=Shown(together="leave")),
    "pause": Verb(
        "Freezes a node; incoming messages and expired timers wait until it resumes.",
        "paused {node}",
        "{node} is paused",
        {"node": (REQUIRED, _node)},
        statuses=("up",), happened="{node} was paused", lasts=Lasting("{node} is paused", "resume"),
        breaks=("TIMELY",),
        shown=Shown(lane=("pauses", "paused"), together="pause", weight="key",
                    caption=("{node} pauses",
                             "Messages to it have to wait. To the others, this looks like a crash."))),
    "resume": Verb(
        "Resumes a paused node.",
        "resumed {node}",
        "{node} resumes",
        {"node": (REQUIRED, _node)},
        statuses=("paused",),
        counts_as=(),
        shown=Shown(lane=("resumes", "resumed"), together="resume")),
    "lose_disk": Verb(
        "Wipes a node's disk; a running node keeps its memory.",
        "wiped {node}'s disk",
        "{node} loses its disk",
        {"node": (REQUIRED, _node)},
        happened="{node} lost its disk",
        breaks=("STABLE_STORAGE",),
        only_simulated="crash the node and restart it with disk=False",
        shown=Shown(together="lose their disks", weight="key")),
    "skew": Verb(
        "Shifts a node's clock by `offset` ms, or makes it run `rate` times as fast.",
        "changed {node}'s clock",
        "{node}'s clock is off by {offset:g} ms and runs at {rate:g} times the true speed",
        {"node": (REQUIRED, _node), "offset": (0, _number(-86_400_000, 86_400_000, "a number of ms")),
         "rate": (1.0, _number(0.01, 100, "a factor"))},
        positional=1, statuses=("up", "paused"), happened="{node}'s clock changed",
        lasts=Lasting("{node}'s clock is wrong", "skew"),
        breaks=("TIMELY",), drawn={"rate": (0.5, 0.9, 1, 2)},
        only_simulated="processes on the same machine share its clock; use simulate(...) to change one node's clock",
        help={"offset": "how many ms the clock is ahead of the true time. A negative number puts it behind.",
              "rate": "the clock's speed, where 1.0 is the true speed."}),
    "timeout": Verb(
        "Makes a node's timer expire now (by default, the timer that was set first).",
        "made {node}'s timer expire",
        "{node}'s `{timer}` timer expires",
        {"node": (REQUIRED, _node), "timer": (None, _name_or_none)},
        statuses=("up",), happened="{node}'s timer expired early",
        breaks=("TIMELY",),
        only_simulated="a process's timers follow the machine's clock; wait for the timer to expire, or use "
        "simulate(...)",
        shown=Shown(lane=("", ""), caption=("", "")),
        help={"timer": 'the name of the timer, such as "election".'}),
    "load_dice": Verb(
        "Fixes a node's next draws from self.random, given as outcome indices counted from 0.",
        "fixed {node}'s next random draws",
        "{node} will draw the outcomes {outcomes}",
        {"node": (REQUIRED, _node), "outcomes": (REQUIRED, _outcomes)},
        only_simulated="a process draws its own random numbers; choose another seed, or use simulate(...)",
        shown=Shown(lane=("", ""), together="get fixed random choices", weight="minor"),
        help={"outcomes": "the index of the outcome of each draw. For example, [1, 0] makes `self.random.choice` "
              "pick the second item and then the first."}),
    "turn_traitor": Verb(
        "Makes a node Byzantine, so that it withholds, delays or falsifies the messages that it sends.",
        "made {node} faulty",
        "{node} becomes Byzantine",
        {"node": (REQUIRED, _node), "behaviour": (REQUIRED, _choice(*BEHAVIOURS)),
         "fields": (None, _optional(_lies)), "to": (None, _optional(_receivers)),
         "by": (None, _optional(_number(0, 86_400_000, "a number of ms")))},
        positional=2, happened="{node} became Byzantine",
        breaks=("HONEST",), counts_as=(), only_simulated=_NO_LIES,
        shown=Shown(weight="key"),
        help={"behaviour": '"silent" withholds messages, "delay" sends them late, "corrupt" falsifies them for '
              'every receiver, and "equivocate" falsifies them only for the nodes in `to`.',
              "fields": 'the false values that "corrupt" and "equivocate" send, such as {"term": 9}.',
              "to": 'the receivers that are affected, such as ["n3"]. By default, all are. "equivocate" requires '
              'this argument, and "corrupt" does not accept it.',
              "by": 'how many ms late "delay" sends each message.'}),
    "turn_loyal": Verb(
        "Makes a Byzantine node follow its code again.",
        "made {node} correct again",
        "{node} tells the truth again",
        {"node": (REQUIRED, _node)},
        counts_as=(), only_simulated=_NO_LIES,
        shown=Shown(lane=("no longer Byzantine", "was Byzantine"), together="are no longer faulty",
                    caption=("{node} is no longer faulty",
                             "It follows its code again, but its earlier lies may still arrive."))),
    "partition": Verb(
        "Splits the network into groups that cannot communicate; unlisted servers form one more group.",
        "split the network",
        "the network splits into {groups}",
        {"groups": (REQUIRED, _groups), "in_flight": ("lost", _choice("lost", "held"))},
        positional=1, happened="the network split", lasts=Lasting("the network is split", "heal"),
        breaks=("CONNECTED", "RELIABLE"), counts_as=("loss",),
        shown=Shown(weight="key"),
        help={"groups": 'a list of groups, such as [["n1", "n2"], ["n3"]]. Clients that you do not list can reach '
              "every group.",
              "in_flight": 'what happens to messages that are already on their way between groups: "lost" drops '
              'them, and "held" delivers them after the network heals.'}),
    "heal": Verb(
        "Removes the partition and all cuts.",
        "healed the network",
        "the network heals",
        {},
        counts_as=()),
    "cut": Verb(
        "Blocks messages in one direction of a link.",
        "cut the link from {source} to {target}",
        "the link from {source} to {target} is cut",
        {"source": (REQUIRED, _node), "target": (REQUIRED, _node)},
        happened="the link from {source} to {target} was cut",
        lasts=Lasting("the link from {source} to {target} is cut", "mend"),
        breaks=("CONNECTED", "RELIABLE"), counts_as=("loss",)),
    "mend": Verb(
        "Restores one direction of a link.",
        "restored the link from {source} to {target}",
        "the link from {source} to {target} is restored",
        {"source": (REQUIRED, _node), "target": (REQUIRED, _node)},
        counts_as=()),
    "link": Verb(
        "Changes one direction of a link (`*`: all nodes): latency in ms, loss and duplication rates, ordering.",
        "changed the link from {source} to {target}",
        "the link from {source} to {target}",
        {"source": (REQUIRED, _node_or_all), "target": (REQUIRED, _node_or_all), "latency": (None, _latency),
         "loss": (None, _optional(_probability)), "duplicate": (None, _optional(_probability)),
         "fifo": (None, _choice(None, True, False)), "early": (False, _choice(True, False))},
        positional=2, happened="{link} changed",
        lasts=Lasting("the link from {source} to {target} is degraded", "link"),
        breaks=("RELIABLE", "TIMELY", "FIFO", "ONCE"), counts_as=(),
        shown=Shown(weight="minor"),
        help={"source": 'the name of the sender, such as "n1", or "*" for every node.',
              "target": 'the name of the receiver, such as "n2", or "*" for every node.',
              "latency": "how many ms a message takes, as a number or a range [lowest, highest]. None changes "
              "nothing.",
              "loss": "the probability that a message is lost. None changes nothing.",
              "duplicate": "the probability that a message arrives twice. None changes nothing.",
              "fifo": "whether messages arrive in the order in which they were sent. None changes nothing.",
              "early": "if True, the change also applies to messages that are sent at exactly the time `at`."}),
    "drop": Verb(
        "Drops a message that is in transit.",
        "dropped {message}",
        "{message} is lost",
        {"message": (REQUIRED, _message)},
        happened="a message to {node} was dropped",
        breaks=("RELIABLE",), counts_as=("loss",), only_simulated=_TOO_FAST,
        shown=Shown(weight="key", moment=False)),
    "hold": Verb(
        "Holds a message in transit until it is released.",
        "held {message}",
        "{message} is held back",
        {"message": (REQUIRED, _message)},
        happened="a message to {node} was held", lasts=Lasting("message {message} is held", "release"),
        breaks=("TIMELY", "FIFO"), counts_as=("delay", "reorder"), only_simulated=_TOO_FAST),
    "release": Verb(
        "Releases a held message.",
        "released {message}",
        "{message} is released",
        {"message": (REQUIRED, _message)},
        counts_as=(), only_simulated=_TOO_FAST,
        shown=Shown(moment=False)),
    "delay": Verb(
        "Delays a message by the given number of ms.",
        "delayed {message}",
        "{message} is delayed by {by:g} ms",
        {"message": (REQUIRED, _message), "by": (REQUIRED, _number(0, 86_400_000, "a number of ms"))},
        positional=1, happened="a message to {node} was delayed",
        breaks=("TIMELY", "FIFO"), counts_as=("delay", "reorder"), only_simulated=_TOO_FAST,
        help={"by": "how many ms later the message arrives."}),
    "duplicate": Verb(
        "Makes a message arrive twice.",
        "duplicated {message}",
        "{message} is duplicated",
        {"message": (REQUIRED, _message)},
        happened="a message to {node} was duplicated",
        breaks=("ONCE",), only_simulated=_TOO_FAST),
    "deliver": Verb(
        "Makes a message arrive now.",
        "delivered {message}",
        "{message} arrives",
        {"message": (REQUIRED, _message)},
        happened="a message to {node} arrived early",
        event="deliver_now", breaks=("FIFO",), counts_as=("delay", "reorder"), only_simulated=_TOO_FAST),
    "request": Verb(
        "Makes a client send a command to a server (by default, the one it used last).",
        "sent `{command}`",
        "{client} sends the request `{command}`",
        {"command": (REQUIRED, _plain), "to": (None, _optional(_server)), "client": ("c1", _client)},
        positional=1, statuses=("up",), happened="{node} made a request",
        counts_as=(),
        shown=Shown(moment=False),
        help={"command": 'what the client asks for, such as "x=1" in a key-value store.',
              "to": "the name of the server that the client asks first.",
              "client": "the name of the client that sends the command."}),
    "drop_next": Verb(
        "Drops the next (or `rank`-th) message from `source` to `target`, counting only those of `type`, if given.",
        "dropped {message} to {target}",
        "{message} from {source} to {target} will be lost",
        {**_LINK, **_WHICH},
        positional=2, waits="drop",
        counts_as=("loss",), only_simulated=TCP),
    "delay_next": Verb(
        "Makes a message, chosen as in `drop_next`, take `latency` ms. With `hold`, it ignores cuts and FIFO order.",
        "delayed {message} to {target}",
        "{message} from {source} to {target} will take {latency:g} ms",
        {**_LINK, "latency": (REQUIRED, _duration), **_WHICH, "hold": (False, _choice(True, False))},
        positional=2, waits="delay_next", happened="a message to {target} was delayed",
        breaks=("TIMELY", "FIFO"), counts_as=("delay",),
        only_simulated="a live link delays all its messages equally; use link(source, target, latency=ms)",
        help={"hold": "if True, the message survives a cut or partition that begins while it is on its way. Later "
              "messages may overtake it, even on a FIFO link.",
              "latency": "how many ms the message takes to arrive."}),
    "duplicate_next": Verb(
        "Copies a message, chosen as in `drop_next`. The copy arrives with it, or as `delay_next` would deliver it.",
        "duplicated {message} to {target}",
        "{message} from {source} to {target} will be duplicated",
        {**_LINK, "latency": (None, _optional(_duration)), **_WHICH, "hold": (False, _choice(True, False))},
        positional=2, waits="duplicate",
        counts_as=("duplicate",), only_simulated=TCP,
        help={"hold": "if True, the copy survives a cut or partition that begins while it is on its way.",
              "latency": "how many ms the copy takes to arrive. By default, it arrives with the original."}),
    "crash_after": Verb(
        "Crashes a node after it sends this many more messages, even mid-loop; with 0, when it next tries to send.",
        "scheduled {node} to crash",
        "{node} will crash after it has sent {messages}",
        {"node": (REQUIRED, _node), "messages": (REQUIRED, _count)},
        positional=1, waits="crash",
        counts_as=("crash",),
        only_simulated="a process cannot be killed exactly between two sends; crash the node, or use simulate(...)",
        help={"messages": "how many more messages the node sends before it crashes."}),
}
VERBS: dict[str, Arguments] = {name: verb.arguments for name, verb in VERB_TABLE.items()}
VERB_OF_EVENT = {verb.event or name: verb for name, verb in VERB_TABLE.items()}
NODE_VERBS = {name: verb for name, verb in VERB_TABLE.items() if "node" in verb.arguments and not verb.waits}
DRAWN = {name: verb.drawn for name, verb in VERB_TABLE.items() if verb.drawn is not None}


def resets(name: str, given: Mapping[str, Any]) -> bool:
    """Whether these arguments end the verb's own fault, as `skew` does when they all have their defaults."""
    verb = VERB_TABLE[name]
    defaults = {argument: default for argument, (default, _) in verb.arguments.items() if default is not REQUIRED}
    ends_itself = verb.lasts is not None and verb.lasts.ended_by == name
    return ends_itself and all(given.get(argument, default) == default for argument, default in defaults.items())
