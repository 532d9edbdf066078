"""Locks, timestamps and commit wait in Paxos groups, as in `spanner`. The rules may be a student's: none is judged.

A student chooses timestamps and calls `finish`. The base class keeps the `ledger` and `waited`, which show the result.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import STATUS, WORLD, NodeScene, changed_state
from ..words import Attested, Said, attest, in_words, say, shorten
from .teller import SILENT, Facts, Teller, TurningPoint, turning, with_fact

PROPOSED = {"locked": "to lock the keys", "prepared": "to vote yes", "decided": "the decision",
            "applied": "to apply the writes", "read": "a read's timestamp"}
LOGGED = {
    "locked": ("locks its keys", "It coordinates the transaction {writes}."),
    "prepared": ("locks its keys and votes yes", "Its vote is in its log."),
    "decided": ("decides on timestamp {timestamp}", "The decision is in its log. The keys are still locked."),
    "applied": ("applies the writes", "The new versions have timestamp {timestamp}. The locks are released."),
}


class Shards(Teller):
    """Tells a run whose clients and servers have the word "shard"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.prepared: dict[str, Any] = {}      # timestamps by transaction
        self.decided: dict[str, Any] = {}
        self.logged: set[tuple[str, str, Any]] = set()      # transaction, step and timestamp
        self.writes: dict[str, dict[str, Any]] = {}
        self.waiting: dict[str, str] = {}       # transaction -> the leader that is in its commit wait
        self.skews: dict[str | None, dict[str, Any]] = {}
        self.choices: dict[tuple[str, float], str] = {}     # how a transaction has come by a proposed timestamp
        self.stopped: list[str] = []
        self._reads: set[tuple[str, Any]] = set()       # the servers that reads have reached, with their timestamps
        self.order = self.anomaly = ""
        self.confirmed: float | None = None     # the timestamp of the last write whose client has its result
        self.early: tuple[float, int] | None = None     # the highest timestamp confirmed too soon, and when

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind in STATUS or event.kind in WORLD:
            self.stopped = self._stopped_groups()
        if event.kind == "skew":
            self.skews[event.node] = event.detail
        if isinstance(said, TurningPoint):
            explain = {"sees": self._why_seen, "ends wait": self._why_past}.get(said.series)
            return said.retold(with_fact(said, (*explain(event), said[1]))) if explain else None
        node = self.scene.nodes.get(event.node or "")
        if said is None or node is None:
            return None
        if event.kind == "complete":
            took_ms = (event.time_us - self.facts.invoked[node.id, event.detail["number"]]) / 1000
            self._note_confirmation(event)
            confirmed = f"is confirmed after {took_ms:.0f} ms"
            previous = self.confirmed
            self.confirmed = event.detail["result"]["timestamp"]
            reason = ""
            if previous is not None and previous < self.confirmed:
                reason = f"Its timestamp {self.confirmed} is higher than the previous write's, {previous}."
            said = attest((f"{node.id}'s {_code(event.detail['result']['wrote'])} {confirmed}",
                           f"{node.id}'s commit {confirmed}"), reason)
            return turning(said, "commits", event.id, major=True, why=True)
        changed = changed_state(event)
        if "proposal" in changed and (proposal := node.fields["proposal"]) and proposal[0] == "decided":
            _, name, timestamp = proposal
            self.choices[name, timestamp] = self._why_chosen(event, name, timestamp)
        return self._ledger_turn(node, said) if node.role == "leader" and "ledger" in changed else None

    def _ledger_turn(self, node: NodeScene, said: Said) -> Said | None:
        """Explains the step of a transaction that a leader's group has just logged."""
        for name, entry in node.fields["ledger"].items():
            step, timestamp = entry["step"], entry["timestamp"]
            is_new = (name, step, timestamp) not in self.logged
            self.logged.add((name, step, timestamp))
            if step == "prepared" and is_new:
                self.prepared[name] = timestamp
                if _contested_key(node, name):
                    return turning(said, "ignores a lock", name, major=True, why=True)
                is_highest = timestamp > self.facts.before[node.id]["highest"]
                higher = ", higher than any it has used" if is_highest else ""
                said = with_fact(said, f"It asks for a timestamp of at least {timestamp}{higher}.")
                return turning(said, "prepares", name, why=True, times=2)
            if step == "decided" and is_new:
                self._note_decision(name, timestamp)
                self.waiting[name], self.writes[name] = node.id, entry["writes"]
                choice = self.choices.get((name, timestamp), "")
                hurries = "There is no commit wait." if name in node.state.get("waited", ()) else ""
                said = attest((f"{node.id} assigns timestamp {timestamp} to {_code(entry['writes'])}", said[0]),
                              (f"{choice} {hurries}".strip(), hurries))
                return turning(said, "decides", name, major=True, why=True)
            if step == "applied" and name in self.prepared and entry != self.facts.before[node.id]["ledger"].get(name):
                return turning(said, "applies", name, node.id, times=2)
        return None

    def _clock(self, event: Event) -> int | None:
        """What the clock of an event's node shows, ms; None if it drifts."""
        skew = self.skews.get(event.node, {"offset": 0, "rate": 1})
        return round(event.time_us / 1000 + skew["offset"]) if skew["rate"] == 1 else None

    def _why_chosen(self, event: Event, name: str, timestamp: float) -> str:
        if timestamp < self.prepared.get(name, timestamp):
            return f"But the other group asked for at least {self.prepared[name]}."
        if timestamp == self.prepared.get(name):
            return "The other group's vote rules out anything lower."
        if timestamp == self.facts.before[str(event.node)]["highest"] + 1:
            return "That is its group's highest timestamp plus 1."
        if (clock := self._clock(event)) is None:
            return ""
        if (margin := round(timestamp) - clock) > 0:
            if self.facts.is_users(event.node):
                return f"That is {margin} ms after clock time {clock}."
            return f"It adds {margin} ms of uncertainty to clock time {clock}."
        return f"That is {-margin} ms before clock time {clock}." if margin else (
            f"Its clock reads {clock}, with no margin added.")

    def _why_past(self, event: Event) -> Iterator[str]:
        """Compares the timestamp that a leader has waited for with its clock, and with the true time."""
        at = self.decided[self.scene.nodes[str(event.node)].state["waited"][-1]]
        now, clock = event.time_us / 1000, self._clock(event)
        if at >= now and self.facts.is_users(event.node):
            yield f"Timestamp {at} has not passed, since the true time is only {now:.0f}."
        elif at >= now:
            yield f"It assumes timestamp {at} has passed, but the true time is only {now:.0f}."
        elif clock is not None and clock > at:
            yield f"Its clock reads {clock}, so {at} has passed if the error is under {clock - at:.0f} ms."

    def _note_confirmation(self, event: Event) -> None:
        """Explains a commit whose timestamp does not exceed one that was confirmed while it lay in the future."""
        at, now = event.detail["result"]["timestamp"], event.time_us // 1000
        if self.early and at <= self.early[0]:
            self.order = f"Timestamp {self.early[0]} was confirmed too early, at true time {self.early[1]}."
        elif 1000 * at > event.time_us:
            self.early = at, now

    def _why_seen(self, event: Event) -> Iterator[str]:
        """Compares a read's timestamp with those of the writes of its keys."""
        at, seen = event.detail["result"]["timestamp"], event.detail["result"]["read"]
        newest: dict[str, Any] = {}
        for name, timestamp in sorted(self.decided.items(), key=lambda item: item[1]):
            if timestamp <= at:
                newest |= self.writes[name]
            elif seen.keys() & self.writes[name].keys():
                yield f"It reads at timestamp {at}, so it misses {_code(self.writes[name])} at {timestamp}."
        if missed := {key: newest[key] for key in seen if newest.get(key, seen[key]) != seen[key]}:
            yield f"It misses {_code(missed)}, which should be visible at timestamp {at}."
        elif all(self.scene.nodes[name].fields.keys() >= {"role", "highest", "ledger"} for name in self.scene.servers):
            yield f"It gets the newest versions up to its timestamp {at}."

    def _note_decision(self, name: str, timestamp: float) -> None:
        if self.decided:
            earlier = next(reversed(self.decided.values()))
            how = "in order" if timestamp > earlier else "out of order"
            self.order = f"The last two commit timestamps are {how}: {earlier}, then {timestamp}."
        else:
            self.order = f"A transaction has committed with timestamp {timestamp}."
        if timestamp < self.prepared.get(name, timestamp):
            self.anomaly = f"The commit timestamp {timestamp} is below the prepare timestamp {self.prepared[name]}."
        self.decided.pop(name, None)    # a group that has lost its log decides again
        self.decided[name] = timestamp

    def tell_situation(self) -> str | None:
        situation = self._situation()
        return Attested(situation) if situation and not self.stopped else situation

    def _situation(self) -> str | None:
        if self.stopped:
            return f"Group `{self.stopped[0]}` has no working majority. A new election or write cannot succeed there."
        for name, leader in list(self.waiting.items()):
            node = self.scene.nodes[leader]
            if not node.leads or name in node.state.get("waited", ()):
                del self.waiting[name]
            elif not self.anomaly:
                return f"{leader} is in the commit wait for timestamp {self.decided[name]} and still holds its locks."
        return self.anomaly or self.order

    def tell_event(self, event: Event) -> Said | None:
        if not any(client in self.nodes for client in self.scene.clients):
            return None
        if event.kind in ("deliver", "timer", "invoke", "complete") or event.id == self.facts.first_start:
            return self._shards(event) or SILENT
        return self._group_stops(event)

    def _shards(self, event: Event) -> Said | None:
        me = event.node or ""
        if event.kind == "start":
            return attest("The servers start", "Each group needs a leader first.")
        if event.kind == "invoke":
            command = str(event.detail["command"])
            return attest(f"{me} {'writes' if '=' in command else 'reads'} {_code(command)}",
                          "It asks the coordinator's group." if "=" in command else "It does not acquire any locks.")
        if event.kind == "complete":
            result = event.detail["result"]
            if "read" in result:
                seen = {key: "nothing" if value is None else value for key, value in result["read"].items()}
                said = attest(f"{me} sees {_code(seen)}", f"It has read at timestamp {result['timestamp']}.")
                return turning(said, "sees", seen, major=True, why=True)
            began = self.facts.invoked[me, event.detail["number"]]
            return attest(f"{me}'s transaction has ended after {(event.time_us - began) / 1000:.0f} ms",
                          f"{_code(result['wrote'])} has timestamp {result['timestamp']}.")
        if me in self.scene.clients:
            return say(f"{me} resends its request", self._why_no_result()) if event.kind == "timer" else None
        if (got := self.facts.got(event)) and got.type == "Read":
            self._reads.add((me, got.fields.get("timestamp")))
        told = self._shard_step(event, me) or self._shard_paxos(event, me)
        if told or event.kind != "deliver":
            return told
        return self._shard_hears(self.reading.messages[event.message or 0])

    def _group_shortfall(self, replica: str) -> str | None:
        """Says that a replica reaches no majority of its group, if that is so."""
        group = [server for server in self.scene.servers if _group_of(server) == _group_of(replica)]
        reached = [server for server in self.scene.reach(replica) if server in group]
        if 2 * len(reached) > len(group):
            return None
        whom = "no other replica" if len(reached) == 1 else "too few replicas"
        return f"It needs a majority of its group, but it can reach {whom}."

    def _group_stops(self, event: Event) -> Said | None:
        """Tells a crash after which no replica of that group reaches a majority."""
        if event.kind != "crash" or event.node not in self.scene.servers:
            return None
        group = _group_of(event.node or "")
        if group not in self._stopped_groups():
            return None
        return say(f"{event.node} crashes",
                   f"Group `{group}` has no working majority, so writes to its keys must wait.")

    def _stopped_groups(self) -> list[str]:
        working = {_group_of(server) for server in self.scene.running() if not self._group_shortfall(server)}
        return sorted({_group_of(server) for server in self.scene.servers} - working)

    def _why_no_result(self) -> str:
        stopped = self._stopped_groups()
        if len(stopped) > 1:
            return "It has no result yet. Neither group has a working majority."
        if stopped:
            return f"It has no result yet. Group `{stopped[0]}` has no working majority."
        return "It has no result yet."

    def _shard_step(self, event: Event, me: str) -> Said | None:
        """What a leader does about a transaction."""
        now, before = self.scene.nodes[me].fields, self.facts.before.get(me, {})
        if now["role"] != "leader":
            return None
        group = _group_of(me)
        for name, entry in now["ledger"].items():
            if entry == before.get("ledger", {}).get(name):
                continue
            does, reason = LOGGED[entry["step"]]
            if key := _contested_key(self.scene.nodes[me], name):
                does = "votes yes" if entry["step"] == "prepared" else "starts the transaction"
                return say(f"Group `{group}` {does}", f"But another transaction still has the lock on {_code(key)}.")
            words = {"writes": _code(entry["writes"]), "timestamp": entry["timestamp"]}
            return attest(f"Group `{group}` {does.format(**words)}", reason.format(**words))
        if now["highest"] != before.get("highest"):
            records = f"Group `{group}` records timestamp {now['highest']}", "A read has asked for this timestamp."
            is_for_read = (me, now["highest"]) in self._reads    # a user's code may set `highest` too
            return attest(*records) if is_for_read else say(*records)
        if "proposal" in changed_state(event) and now["proposal"]:
            return say(f"{me} proposes {PROPOSED[now['proposal'][0]]}",
                       self._group_shortfall(me) or "The proposal takes effect once a majority has accepted it.")
        if "waited" in changed_state(event):
            waited = self.scene.nodes[me].state["waited"]
            ends = f"{me} ends the commit wait", "Now its group may apply the writes."
            is_known = isinstance(waited, list) and bool(waited) and str(waited[-1]) in now["ledger"]
            return turning(attest(*ends) if is_known else say(*ends), "ends wait", event.id, times=2)
        return None

    def _shard_paxos(self, event: Event, me: str) -> Said | None:
        changed, role = changed_state(event), self.scene.nodes[me].fields["role"]
        if "role" in changed and role == "leader":
            has_past = bool(self.scene.nodes[me].fields["ledger"])
            start = "It resumes from the state in the group's log." if has_past else "It knows of no transaction yet."
            said = attest(f"{me} becomes leader of its group", self._group_shortfall(me) or start)
            return turning(said, "leads", me, why=has_past)
        if "role" in changed and role == "candidate":
            return say(f"{me} tries to become leader of its group",
                       self._group_shortfall(me) or "It needs promises from a majority of the group.")
        if "role" in changed:
            return say(f"{me} is a follower again", "It has heard of another replica's ballot.")
        if "ledger" in changed or "highest" in changed:
            return say(f"{me} catches up with its group", "It executes what Paxos has chosen.")
        return None

    def _shard_hears(self, m: MessageRecord) -> Said | None:
        me, timestamp = m.target, m.fields.get("timestamp")
        if m.type == "Accept":
            return say(f"{me} gets a log record", f"{m.source} has proposed it.")
        if self.scene.nodes[me].fields["role"] != "leader":
            return None
        if m.type in ("Write", "PrepareWrites"):
            return attest(f"{me} is asked to {'commit' if m.type == 'Write' else 'prepare'}",
                          f"The transaction is {_code(m.fields['writes'])}.")
        if m.type == "Read":
            return attest(f"{me} is asked for {_code(m.fields['key'])}", f"{m.source} reads at timestamp {timestamp}.")
        if m.type == "Prepared":
            return attest(f"{me} gets a yes vote from {m.source}", f"The prepare timestamp is {timestamp}.")
        return attest(f"{me} learns the decision", f"The timestamp is {timestamp}.") if m.type == "Commit" else None


def _contested_key(node: NodeScene, name: str) -> str | None:
    """Returns a key of this group that a transaction needs to lock although another one has not released it."""
    entry = node.fields["ledger"][name]
    if entry["step"] not in ("locked", "prepared"):
        return None
    for other in node.fields["ledger"].values():
        for key in entry["writes"]:
            is_own = key in node.state["versions"] or 1 in (len(entry["writes"]), len(other["writes"]))
            if is_own and other is not entry and other["step"] != "applied" and key in other["writes"]:
                return str(key)
    return None


def _group_of(replica: str) -> str:
    return replica.rstrip("0123456789")


def _code(value: Any) -> str:
    return f"`{shorten(in_words(value).replace('`', ''), 32)}`"
