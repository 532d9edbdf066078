"""Derives a Chord server's lookups from its messages, and judges each query and reply in the step that sends it."""

from __future__ import annotations

from typing import Any

from dslab.lessons.own_code.chord_server import PLACES, clockwise, key_of, tables_of
from dslab.protocols.chord.lookup import PATIENCE, AskNext, FindSuccessor, SuccessorIs
from dslab.sim import ClientReply, ClientRequest
from dslab.sim.observer import Observer

Choice = tuple[str, Any]  # the role that a reply gives to a server, and that server
ROLES: dict[type, str] = {AskNext: "the next hop", SuccessorIs: "the owner"}
NEXT_HOP, OWNER = ROLES.values()


class Routes(Observer):
    """Shows `lookups` as the course's server does, and the `wrong_hop` of a step that sends a wrong reply."""

    appearance = {"shown_as": ("hash_ring", "routes")}
    unlisted = ("ring_size", "_newest_request", "_waiting_client", "_sent_to_itself")

    def __init__(self) -> None:
        super().__init__()
        self.lookups: dict[str, dict[str, Any]] = {}
        self.to_answer: dict[tuple[str, str], FindSuccessor] = {}  # by sender and number
        self.wrong_hop: str | None = None

    def started(self) -> None:
        self.size = self.node.ring_size
        self.tables = tables_of(self.size, self.node.id)
        self.lookup: dict[str, Any] | None = None

    def received(self, sender: str, message: Any) -> None:
        if isinstance(message, ClientRequest) and str(message.number) not in self.lookups:
            self.lookup = {"key": key_of(message), "path": [self.node.id], "asking": [], "owner": None}
            self.lookup |= {"state": "going", "queries": 0, "silent": []}
            self.lookups[str(message.number)] = self.lookup
            self.paths: dict[tuple[str, str], list[str]] = {}  # to each query's receiver, by receiver and number
            self.named: dict[Choice, list[str]] = {}  # the path that has led to each choice
            self.unanswered_since: dict[str, float] = {}
            self.given_up: list[str] = []  # the servers that the lookup's latest query has avoided
        elif isinstance(message, FindSuccessor):
            self.to_answer[sender, repr(message.number)] = message
        elif self.lookup and type(message) in ROLES and (path := self.paths.get((sender, repr(message.number)))):
            self._note_silence(self.lookup)
            self.unanswered_since.pop(sender, None)
            self.named[ROLES[type(message)], str(message.node)] = path
            if sender in self.lookup["asking"]:
                self.lookup |= {"path": path, "asking": [name for name in self.lookup["asking"] if name != sender]}

    def sent(self, target: str, message: Any) -> None:
        if type(message) in ROLES:
            self._judge_reply(target, message)
        elif isinstance(message, FindSuccessor):
            self.require(self.lookup, "lookup", f"sends a query to {target}, although it has no lookup in progress")
            if self.lookup:
                self._follow_query(self.lookup, target, message)
        elif isinstance(message, ClientReply) and self.lookup:
            self._note_silence(self.lookup)
            key = self.lookup["key"]
            owner = str(message.result)
            right = clockwise(self.size, key)[0]
            self.require(owner == right, "lookup", f"returns {owner} as the owner of {key}, which belongs to {right}")
            path = self._path_to(self.lookup, (OWNER, owner), self.lookup["silent"])
            self.lookup |= {"path": path, "asking": [], "owner": owner, "state": "found"}
            self.lookup = None

    def derived(self) -> dict[str, Any]:
        fields = {**self.tables, "lookups": self.lookups, "wrong_hop": self.wrong_hop}
        self.wrong_hop = None
        return fields

    def _note_silence(self, lookup: dict[str, Any]) -> None:
        overdue = [name for name, since in self.unanswered_since.items() if round(self.now_ms - since, 3) >= PATIENCE]
        lookup["silent"] = sorted({*lookup["silent"], *overdue})

    def _follow_query(self, lookup: dict[str, Any], target: str, query: FindSuccessor) -> None:
        self._note_silence(lookup)
        said = f"looks up {lookup['key']}, but asks {target} for {query.key!r}"
        self.require(query.key == lookup["key"], "lookup", said)
        for name in _avoided(query):
            said = f"tells {target} to avoid {name}, which has not kept this lookup waiting for {PATIENCE} ms"
            self.require(name in lookup["silent"], "lookup", said)
        for name in self.given_up:
            said = f"had begun to avoid {name} in this lookup, but now asks {target} without avoiding it"
            self.require(name in _avoided(query), "lookup", said)
        self.given_up = _avoided(query)
        is_other = target != self.node.id
        path = self._path_to(lookup, (NEXT_HOP, target), _avoided(query)) if is_other else []
        self.paths[target, repr(query.number)] = [*path, target]
        self.unanswered_since.setdefault(target, self.now_ms)
        asking = [name for name in lookup["asking"] if name not in (target, *lookup["silent"], *_avoided(query))]
        if is_other:
            asking.append(target)
        lookup |= {"path": path or [target], "asking": asking, "queries": lookup["queries"] + 1}

    def _path_to(self, lookup: dict[str, Any], choice: Choice, avoid: list[str]) -> list[str]:
        """Return the servers whose choices have led to this one. It is a mistake if there are none."""
        if choice in self._allowed(lookup["key"], avoid):
            self.named.setdefault(choice, [self.node.id])
        role, name = choice
        said = f"takes {name} as {role} for key {lookup['key']}, but neither its tables nor a reply in this lookup"
        self.require(choice in self.named, "lookup", f"{said} says so")
        return self.named.get(choice, [self.node.id])

    def _allowed(self, key: int, avoid: list[str]) -> list[Choice]:
        """Return the choices that this server's tables allow. The first is the one that the task describes."""
        successors = [name for name in self.tables["successors"] if name not in avoid]
        known = {*successors, *(name for _, name in self.tables["fingers"] if name not in avoid)}
        from_key = clockwise(self.size, key)
        before_key = [name for name in from_key[from_key.index(self.node.id) + 1 :] if name in known]
        choices = [(NEXT_HOP, before_key[-1])] if before_key else [(OWNER, name) for name in successors[:1]]
        if from_key[0] == self.node.id:
            choices.append((OWNER, self.node.id))
        return choices

    def _judge_reply(self, target: str, reply: AskNext | SuccessorIs) -> None:
        query = self.to_answer.pop((target, repr(reply.number)), None)
        if query is None:  # a server may begin a lookup by calling its own handler
            said = f"replies to {target} with the number {reply.number!r}, which matches no open query from {target}"
            self.require(target == self.node.id, "reply", said)
            return
        role = ROLES[type(reply)]
        allowed = self._allowed(query.key, _avoided(query)) if isinstance(query.key, int) else []
        if not allowed or (role, reply.node) in allowed:
            return
        places = PLACES[self.size]
        self.wrong_hop = next((name for name in places if name == reply.node), None)
        named = f"{reply.node} (at {places[self.wrong_hop]})" if self.wrong_hop else repr(reply.node)
        without = f" without {', '.join(_avoided(query))}" if _avoided(query) else ""
        right_role, right = allowed[0]
        said = f"(at {self.tables['position']}) is asked for {query.key}{without} and names {named} as {role}"
        self.require(False, "reply", f"{said}, but by its tables {right} (at {places[right]}) is {right_role}")


def _avoided(query: FindSuccessor) -> list[str]:
    is_collection = isinstance(query.avoid, list | tuple | set | frozenset | dict)
    return sorted(map(str, query.avoid)) if is_collection else []
