"""A cluster of a student's servers. Its trace has the named attributes in one form, however the class keeps them."""

from __future__ import annotations

from collections import deque
from contextlib import suppress
from functools import lru_cache
from typing import Any

from dslab.protocols.kv_store import COMMANDS, parse
from dslab.protocols.kv_store.any_raft import described, remedy, role_name, term_of, texts_in, without_placeholder
from dslab.sim import Network, Node, NodeError, System, message
from dslab.sim.commands import Commands, as_task
from dslab.sim.message import plain
from dslab.sim.shown_as import attributes_of
from dslab.sim.snapshot import keep
from dslab.sim.values import HelperError

from .properties import ALWAYS, WITHOUT_VOTE_RULES

NAMED = ("role", "term", "voted_for", "log", "commit_index")
SHOWN_AS = ("election", "log")
# What the Raft view also draws, if the class shows it in this form.
OPTIONAL = (("leader", str), ("last_applied", int), ("store", dict), ("next_index", dict), ("match_index", dict))
LATENCY, CLIENTS = (5, 15), 4
TASK_COMMANDS = Commands(*COMMANDS.forms, "<word x>=", "<word x>:>")     # this task also allows empty values


@message
class Entry:
    """An entry of a log: `command` is its label, and `writes` are its commands that are not gets."""

    term: int
    command: str | None
    writes: tuple[str, ...]


def cluster(server: type[Node], nodes: int = 3, *, clients: int = CLIENTS, vote_rules: bool = True,
            own_values: bool = True) -> System:
    """Returns the system in which the checks run your Raft class `server`, with `nodes` servers and `clients` clients.

    Args:
        vote_rules: True also checks that voters compare logs and keep their vote for the whole term.
        own_values: True records every attribute that your class lists in `shows`, even one that the Raft view cannot
            draw, such as a helper object.

    Raises:
        NodeError: `server` is not a `Node` class, or its `shows` lacks a required attribute.
    """
    if not (isinstance(server, type) and issubclass(server, Node)):
        raise NodeError("the answer must be a class that inherits from Node")
    if missing := [name for name in NAMED if name not in (server.shows or ())]:
        raise NodeError(f"`shows` does not include {missing[0]!r}: write `shows = {NAMED}` in your class")
    options = f"clients={clients}" if vote_rules else f"clients={clients}, vote_rules=False"
    checked: Any = server
    adapted = _with_own_values(checked) if own_values and set(checked.shows) - set(NAMED) else _adapted(checked)
    system = System(adapted, nodes, clients=clients, network=Network(latency=LATENCY, fifo=True),
                    always=ALWAYS if vote_rules else WITHOUT_VOTE_RULES,
                    code=f"cluster({server.__name__}, {nodes}, {options})",
                    imports=f"from {__name__} import cluster")
    return as_task(system, TASK_COMMANDS)


@lru_cache(maxsize=8)
def _adapted(server: Any) -> Any:
    unknown_form = attributes_of(SHOWN_AS) - dict(OPTIONAL).keys()
    shows = (*NAMED, *(name for name in server.shows if name not in unknown_form))
    body = {"shows": shows, "shown_as": SHOWN_AS, "_as_shown": _as_shown, "__module__": server.__module__}
    return type(server)(server.__name__, (server,), body)


@lru_cache(maxsize=8)
def _with_own_values(server: Any) -> Any:
    adapted = _adapted(server)
    own = {f"self.{name}": name for name in server.shows if name == "log" or name not in adapted.shows}

    def as_shown(node: Any) -> dict[str, Any]:
        shown = _as_shown(node, adapted.shows)
        for name, kind in OPTIONAL:
            if name in shown and shown[name] is None and (value := _as_data(getattr(node, name))) is not None:
                shown[name] = _in_form(value, kind)
        return shown | {label: _as_data(getattr(node, name, "(not set)")) for label, name in own.items()}

    body = {"shows": (*adapted.shows, *own), "_as_shown": as_shown, "__module__": server.__module__}
    return type(server)(server.__name__, (adapted,), body | dict.fromkeys(own))


def _as_data(value: Any, depth: int = 4) -> Any:
    """Returns a value that a trace can hold. A helper object becomes a dict of its attributes."""
    with suppress(HelperError, RecursionError):
        return keep(value)
    if depth == 0 or isinstance(value, Node) or callable(value):
        return f"(an object of class {type(value).__name__})"
    if isinstance(value, (list, tuple, deque)):
        return [_as_data(item, depth - 1) for item in value]
    if not isinstance(value, dict):
        slots = [name for cls in type(value).__mro__ for name in getattr(cls, "__slots__", ()) if name[:2] != "__"]
        names = [*getattr(value, "__dict__", ()), *slots]
        value = {"@": type(value).__name__} | {name: getattr(value, name, "(not set)") for name in names}
    return {str(key): _as_data(item, depth - 1) for key, item in value.items()}


def _in_form(value: Any, kind: type) -> Any:
    """Returns the same value in a form that the Raft view can read."""
    data = plain(value)
    if kind is not dict:
        return str(data)
    if isinstance(data, list):
        return dict(enumerate(data))
    return data if isinstance(data, dict) else {"value": data}


def _as_shown(node: Any, names: tuple[str, ...] = ()) -> dict[str, Any]:
    shown = {name: getattr(node, name) for name in names or node.shows}
    for name in ("term", "commit_index"):
        if type(shown[name]) is not int or shown[name] < 0:
            raise NodeError(f"`{name}` must be a whole number that starts at 0, not {described(shown[name])}. "
                            + remedy(name, f"self.my_{name} + 1" if shown[name] == -1 else "..."))
    if (vote := shown["voted_for"]) is not None and vote != node.id and vote not in node.peers:
        raise NodeError(f"`voted_for` must be None or the name of a server, not {described(vote)}. "
                        + remedy("voted_for", "..."))
    for name, kind in OPTIONAL:
        if name in shown and not isinstance(shown[name], kind):
            shown[name] = None
    shown["role"], shown["log"] = role_name(shown["role"]), _log(node, shown["log"])
    if shown["log"] and shown["log"][-1].term > shown["term"]:
        raise NodeError(f"`log` ends with an entry of term {shown['log'][-1].term} while `term` is {shown['term']}: "
                        "adopt a newer term before storing its entries, preserve `term` across restarts, and begin a "
                        "plain tuple with its term")
    return shown


def _log(node: Any, log: Any) -> list[Entry]:
    if not isinstance(log, (list, tuple, deque)):
        raise NodeError(f"`log` must be a list of entries, not {described(log)}. "
                        + remedy("log", "list(self.my_log.values())" if isinstance(log, dict) else
                                  "self.my_log.entries"))
    log = list(log)
    before, entries = vars(node).get("_log_as_shown", ([], []))
    if log != before:
        entries = [_entry(one) for one in without_placeholder(log)]
        vars(node)["_log_as_shown"] = keep(log, before), entries
    return entries


def _entry(entry: Any) -> Entry:
    if (term := term_of(entry)) < 1:
        raise NodeError(f"only a placeholder at the start of `log` may have term {term}, since the first election is "
                        "for term 1")
    texts = texts_in(entry)
    writes = tuple(filter(_is_write, texts))
    others = [text for text in texts if text and not (text[0] in "cn" and text[1:].isdigit())]    # no node's name
    return Entry(term, ", ".join(writes or others[:1]) or None, writes)


@lru_cache(maxsize=1024)
def _is_write(text: str) -> bool:
    return parse(text).do != "get"
