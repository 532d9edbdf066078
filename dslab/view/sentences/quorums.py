"""The words for replicas with versions: whom a read or a write asks, when enough have answered, what is repaired."""

from __future__ import annotations

from itertools import permutations
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..words import Attested, Said, attest, counted, fit, number_word, plain_value, say, shorten, without_none
from .quorum_records import QuorumRecords, operation_in
from .replicas import ROOM, is_below, separation, table_in, values_at
from .teller import STEPS, Facts, Teller, turning

MOST_FOLLOWED = 6       # writes; after more, the situation no longer follows single values
LATE_US = 100_000       # a write that has travelled so long is late
TALLIES = frozenset({"answers", "acks", "version"})     # of an operation; the situation does not depend on them


class Quorums(Teller):
    """Tells changes of `versions` {key: [version, value]}, `siblings` {key: [[version, value], ...]}, `hints` {home:
    {key: ...}}, and of `reads` and `writes` {name: {"key", "version", "value", "asked", "answers", "acks", "need",
    "state", "repairs"}}; a version is [counter, writer] or a vector {node: counter}.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.latest: dict[str, dict[str, Any]] = {}     # the last of the "reads" and of the "writes" to begin
        self.writes_begun = 0
        self.has_failed = False
        self.is_disturbed = False                       # a link has changed, so a write may stay at one replica
        self.versions: dict[str, Any] = {}              # the first version of each write, by its name
        self.returned: dict[str, dict[str, Any]] = {}   # by key: the finished operation with the highest version
        self.sent: dict[tuple[str, str], MessageRecord] = {}    # the last write to a replica, by replica and version
        self.retold: dict[int, Said] = {}               # turning points in other words than their captions
        self.quorums: dict[tuple[str, str], list[str]] = {}     # of each finished write, by key and version
        self.overwritten: dict[tuple[str, str], str] = {}       # what a write has wiped out, by its key and version
        self.results: dict[tuple[Any, Any], str] = {}   # why a read has its result, by client and request number
        self.situation: str | None = None
        self.is_outdated = True                         # the situation, which takes long to work out
        self.last_tally = -1                            # the last event that only counted an answer to an operation
        self._users = facts.wording.users_nodes
        self._records = QuorumRecords(facts)
        self._told: dict[tuple[str, str], dict[str, Any]] = {}  # a user's operation as it was last told
        self._has_stored = False                        # some replica has shown a value

    def tell_event(self, event: Event) -> None:
        if event.kind in STEPS and event.node in self._users:
            self.is_outdated |= self._records.follow(event)

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        self._has_stored |= "versions" in changed or "siblings" in changed
        for name in ("reads", "writes"):
            if name in changed and (told := self._request(event, node, old, name)):
                return told
        for name, tell in (("siblings", self._siblings), ("versions", self._stores), ("hints", self._hints)):
            if name in changed and (told := tell(event, node, old)):
                return told
        return None

    def tell_rest(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        """Tells of a replica that keeps its value, because a write has a lower version."""
        got = None if event.message is None else self.reading.messages[event.message]
        if got is None or got.type != "Write" or changed_state(event):
            return None
        key = str(got.fields.get("key"))
        offered = got.fields.get("version")
        version, value = _pair(table_in(node.fields.get("versions")).get(key))
        if not isinstance(version, list) or not isinstance(offered, list) or not is_below(offered, version):
            return None
        write = f"the write `{_short(key)}={_short(got.fields.get('value'))}`"
        does = "receives" if node.id in self._users else "ignores"
        return attest(f"{node.id} {does} {write}", f"It keeps {_held(value)}, whose version is higher.")

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind in ("deliver", "timer"):
            self.is_outdated |= event.node in self.nodes and event.id != self.last_tally and bool(changed_state(event))
        elif event.kind not in ("drop", "request", "invoke", "complete"):
            self.is_outdated = True
            self.is_disturbed |= event.kind in ("link", "cut", "partition")
        for record in self.facts.sent_in.get(event.id, ()):
            if record.type == "Write":
                self.sent[record.target, repr(record.fields.get("version"))] = record
        if event.kind == "restart" and event.node in self.nodes:
            had, has = self.facts.before.get(event.node, {}), self.scene.nodes[event.node].fields
            if any(had.get(name) and not has.get(name) for name in ("versions", "siblings")):
                return turning(attest(f"{event.node} restarts without its stored values", ""), "forgets", major=True)
        if event.kind == "deliver" and event.node in self.scene.clients and "unknown" in changed_state(event):
            command = self.scene.nodes[event.node].state["unknown"][-1]
            reason = "Too few replicas replied, but any that stored the value will keep it."
            said = say(f"{event.node} learns that request `{_short(command)}` failed",
                       "" if self.facts.sender(event) in self._users else reason)
            return turning(said, "hears of failure", command, why="=" in command, times=2)
        if event.kind == "complete" and (reason := self._why_result(event)):
            headlines = f"{event.node} gets `{_short(event.detail['result'])}`", f"{event.node} gets a result"
            return turning(attest(headlines, reason), "gets result", event.id, major=True, why=True)
        return self.retold.pop(event.id, None)

    def _why_result(self, event: Event) -> str:
        """Returns what was noted about the request whose reply has completed a client's operation."""
        cause = event if event.cause is None else self.reading.events[event.cause]
        reply = {} if cause.message is None else self.reading.messages[cause.message].fields
        return self.results.pop((event.node, reply.get("number")), "")

    # ---- how things stand

    def tell_situation(self) -> str | None:
        if self.is_outdated:
            situation, self.is_outdated = self._situation(), False
            self.situation = Attested(situation) if situation else None
        return self.situation

    def _situation(self) -> str | None:
        running = [name for name in self.nodes if self.scene.is_up(name)]
        if len(running) < len(self.nodes) or self.scene.groups or self.scene.cuts:
            for me, call in self._going(running, "writes") + self._going(running, "reads"):
                need = call.get("need")
                reached = sum(not self.scene.silence(me, name) for name in _names(call.get("asked")))
                if isinstance(need, int) and reached < need:
                    return (f"{me} needs {counted(need, 'replica')} of `{_short(call.get('key'))}` for a quorum, but "
                            f"can reach {f'only {number_word(reached)}' if reached else 'none'}.")
        why = separation(self.scene, self.nodes)
        if self.writes_begun > MOST_FOLLOWED or "writes" not in self.latest:
            return None if why else self._sizes()
        for me, call in self._going(running, "reads"):
            if call.get("repairs") and call.get("value"):
                return f"{me} is writing {_held(call['value'])} back before it answers a read. {why}".strip()
        if writes := [call for _, call in self._going(running, "writes")]:
            if writes[1:]:
                return "Several writes are in progress at the same time."
            key, value = str(writes[0].get("key")), writes[0].get("value")
            holders = [name for name in running if (writes[0].get("version"), value) in self._copies(name, key)]
            is_alone = self.is_disturbed and len(holders) == 1 and running == self.nodes and self._shows_values()
            # A user's replica may store the value under another version.
            copies = [copy for name in running if name not in holders and name in self._users
                      for _, copy in self._copies(name, key)]
            only = f": only {holders[0]} has it" if is_alone and value not in copies else ""
            return f"The write of `{_short(key)}={_short(value)}` is not complete{only}."
        key, replicas = str(self.latest["writes"].get("key")), _names(self.latest["writes"].get("asked"))
        values = {name: " + ".join(sorted(f"`{_short(value)}`" for _, value in self._copies(name, key))) or "missing"
                  for name in running if name in replicas}
        if not values or not self._shows_values():
            return None
        if self.has_failed:
            why = "A write was reported as failed."
        elif not why and len({*values.values()}) > 1:
            why = self._sizes()
        text = f"`{_short(key)}` is {values_at(values)}."
        return fit(ROOM, f"{text} {why}".strip(), text)

    def _going(self, servers: list[str], field: str) -> list[tuple[str, dict[str, Any]]]:
        calls = [(me, self._records.checked(me, field, name, call)) for me in servers
                 for name, call in _records(self.scene.nodes[me].fields.get(field)).items()
                 if call.get("state") == "going"]
        return [(me, call) for me, call in calls if call]

    def _shows_values(self) -> bool:
        """Whether a value that the replicas do not show is missing. A student's may keep its values elsewhere."""
        shown = self.scene.nodes[self.nodes[0]].fields
        return self._has_stored or (not self._users and ("versions" in shown or "siblings" in shown))

    def _sizes(self) -> str:
        """Says whether every read quorum of a key's replicas meets every write quorum."""
        r, w = (self.latest.get(name, {}).get("need") for name in ("reads", "writes"))
        if not isinstance(r, int) or not isinstance(w, int):
            return ""
        if any("seen" in self.scene.nodes[client].state for client in self.scene.clients):
            return ""       # clients that bring along what they have seen do not rely on quorums
        if r + w <= len(_names(self.latest["writes"].get("asked"))):
            return f"A read quorum of {r} can miss a write quorum of {w}."
        has_stand_ins = "hints" in self.scene.nodes[self.nodes[0]].fields
        return "" if has_stand_ins else f"A read quorum of {r} overlaps every write quorum of {w}."

    def _copies(self, replica: str, key: str) -> list[tuple[Any, Any]]:
        """Returns each (version, value) that a replica has of a key."""
        fields = self.scene.nodes[replica].fields
        if isinstance(siblings := table_in(fields.get("siblings")).get(key), list):
            return [_pair(item) for item in siblings]
        version, value = _pair(table_in(fields.get("versions")).get(key))
        return [] if value is None else [(version, value)]

    def _newer_copy(self, call: dict[str, Any], replicas: list[str]) -> tuple[str, Any, str] | None:
        """Finds a running replica with a version that an operation's own does not cover: (name, version, value)."""
        for name in filter(self.scene.is_up, replicas):
            for version, value in self._copies(name, str(call.get("key"))):
                if _is_newer(version, call.get("version")):
                    return name, version, f"`{_short(value)}`"
        return None

    # ---- reads and writes, at whoever asks for a client

    def _request(self, event: Event, node: NodeScene, old: dict[str, Any], name: str) -> Said | None:
        now, before = _records(node.fields.get(name)), _records(old.get(name))
        if not (new := _changed(now, before)):
            return None
        call, was = self._records.checked(node.id, name, new[-1], now[new[-1]]), before.get(new[-1], {})
        if call is None:
            return None
        if node.id in self._users:
            was = was and was | {part: self._told.get((node.id, new[-1]), was)[part] for part in ("acks", "repairs")}
            self._told[node.id, new[-1]] = call
        if not was:
            self.latest[name] = call
        elif len(new) == 1 and changed_state(event) == [name] and TALLIES.issuperset(_changed(call, was)):
            self.last_tally = event.id
        if name == "writes":
            self._note_write(event, new[-1], call, was)
        elif not was:
            self._note_session(event, call)
        tell = self._read if name == "reads" else self._write
        if told := tell(event, node.id, call, was):
            if call.get("state") == "done" != was.get("state"):
                self.retold[event.id] = (self._read_turn(event, told, call, was) if name == "reads"
                                         else self._write_turn(told, call))
                key = str(call.get("key"))
                self._note_end(name, key, call)
                if key not in self.returned or _is_newer(call.get("version"), self.returned[key].get("version")):
                    self.returned[key] = call
            return told
        added = [other for other in _names(call.get("asked")) if other not in _names(was.get("asked"))]
        if was and added:
            said = say(f"{node.id} also asks {listed(added)}", "Too few replicas replied in time.")
            return turning(said, "asks others", why=True, times=1)
        return self._resends(event, new[-1], call) if event.kind == "timer" else None

    def _resends(self, event: Event, name: str, call: dict[str, Any]) -> Said | None:
        me, sent = str(event.node), self.facts.sent_by(event)
        if me in self._users and all(operation_in(record.fields) != name for record in sent):
            return None
        why = self.facts.unanswered(me, _names(call.get("asked")))
        self._note_session(event, call)
        return attest(f"{me} resends its request for `{_short(call.get('key'))}`",
                      f"Some replicas have not replied yet{f', and {why}' if why else ''}.")

    def _note_end(self, name: str, key: str, call: dict[str, Any]) -> None:
        """Remembers a finished write's quorum, or the conflict behind a finished read's result."""
        write, request = (key, repr(call.get("version"))), (call.get("client"), call.get("number"))
        value = _held(call.get("value"))
        if name == "writes":
            self.quorums[write] = _names(call.get("acks"))
        elif _are_siblings(call.get("value")):
            kept = value if _has_stale(call["value"]) else f"concurrent writes as {value}"
            self.results[request] = f"The store kept {kept}, which the client merges."
        elif write in self.overwritten:
            self.results[request] = self.overwritten[write]

    def _note_session(self, event: Event, call: dict[str, Any]) -> None:
        """Explains a read that waits because its client has `seen` more than any answer has."""
        if event.node in self._users:
            return
        client, answers = self.scene.nodes.get(str(call.get("client"))), _answers(call).values()
        seen = table_in(client.state.get("seen")).get(str(call.get("key"))) if client else None
        if answers and call.get("version") is None and all(_is_newer(seen, version) for version, _ in answers):
            said = say(f"{event.node} holds back its reply",
                       f"{call['client']}'s request shows that it has seen a newer version than {event.node} has "
                       "found.")
            self.retold[event.id] = turning(said, "holds back", major=True, why=True)
            self.results[call["client"], call.get("number")] = (
                f"{event.node} held back its reply, because {call['client']} had already seen a newer version.")

    def _note_write(self, event: Event, name: str, call: dict[str, Any], was: dict[str, Any]) -> None:
        if not was:
            self.writes_begun += 1
        if call.get("state") != was.get("state"):
            self.has_failed = call.get("state") == "failed"
        if not (version := call.get("version")) or was.get("version"):
            return
        if first := self.versions.get(name):
            now = "keeps it" if first == version else f"gets {version_words(version)}"
            said = attest(f"A retry makes {event.node} write `{_short(call.get('value'))}` again",
                          f"The original request had version {version_words(first)}; the retry {now}.")
            self.retold[event.id] = turning(said, "writes twice", major=True, why=True)
        self.versions[name] = version

    def _read_turn(self, event: Event, said: Said, call: dict[str, Any], was: dict[str, Any]) -> Said:
        """Explains whose answers a read has used, what it has missed, and how it has chosen."""
        answers, version, value = _answers(call), call.get("version"), _held(call.get("value"))
        sources, only = f"replicas {listed(sorted(answers))}", ""
        if len(answers) == 1:
            sources, only = ("its own replica", "") if event.node in answers else (listed([*answers]), " only")
        headlines: tuple[str, ...] = (f"{event.node} reads {value} from {sources}{only}", said[0])
        if call.get("value") in (None, []):
            headlines = (f"{event.node} finds no value at {sources}", said[0])
        older = [name for name in answers if _is_newer(version, answers[name][0])]
        # A client that brings along what it has seen does not rely on quorums.
        client = self.scene.nodes.get(str(call.get("client")))
        has_session = client is not None and "seen" in client.state
        quorum = [] if has_session else self.quorums.get((str(call.get("key")), repr(version)), [])
        shared = [name for name in answers if name in quorum and name not in older]
        ignored = [name for name in answers if _is_newer(answers[name][0], version)]
        if ignored and was.get("version") is None:      # answers that came after its choice were too late
            theirs, held = answers[ignored[0]]
            how = "concurrent" if _is_newer(version, theirs) else "newer"
            reason = f"It ignores {_held(held)}, which {ignored[0]} reported with a {how} version."
        elif newer := self._newer_copy(call, [name for name in _names(call.get("asked")) if name not in answers]):
            reason = self._why_missed(event, call, *newer)
        elif was.get("repairs"):
            acks = _names(call.get("acks"))
            reason = f"After the write-back, {listed(acks)} have confirmed the value." if acks[1:] else ""
            return turning(attest(said[0], reason), "has written back", why=bool(reason))
        elif _are_siblings(call.get("value")):
            return turning(said, "reads siblings", value, why=True, times=2)
        elif older:
            who = "Its own replica" if older[0] == event.node else f"Replica {older[0]}"
            other = f"{shared[0]} is in both the read and the write quorum" if shared else "another had a newer version"
            reason = f"{who} had {_held(answers[older[0]][1])}, but {other}."
        elif quorum and {*quorum}.isdisjoint(answers):
            reason = f"The write quorum was {listed(quorum)}, but the write also reached {listed([*answers])} in time."
        else:
            return turning(attest(headlines, ""), "reads", event.node, value, times=2)
        return turning(attest(headlines, (reason, said[1])), "chooses", value, major=True, why=True, times=2)

    def _why_missed(self, event: Event, call: dict[str, Any], holder: str, version: Any, value: str) -> str:
        returned, misses = self.returned.get(str(call.get("key")), {}), f"It does not see {value} at {holder}"
        if isinstance(version, list) and not _is_newer(returned.get("version"), call.get("version")):
            if self._records.has_strayed or "writes" not in self.latest:
                return f"{misses}."
            return f"{misses}. That is allowed: the write is not complete."
        if returned.get("version") == version and any(v == version for v, _ in _answers(returned).values()):
            return f"{misses}, which an earlier read already returned."
        for replica in _answers(call):
            if record := self.sent.get((replica, repr(version))):
                if record.end_event is None or record.end_event > event.id:
                    return f"{misses}. That write is still in transit to {replica}."
                if record.fate == "dropped":
                    return f"{misses}. That write was lost on its way to {replica}."
        return f"{misses}, because it does not wait for that reply."

    def _write_turn(self, said: Said, call: dict[str, Any]) -> Said:
        """Explains on whom a write rests, and why it is lost at once."""
        acks, asked, own = _names(call.get("acks")), _names(call.get("asked")), call.get("version")
        if isinstance(own, list) and (newer := self._newer_copy(call, acks)):
            holder, version, value = newer
            is_tie = _pair(version)[0] == _pair(own)[0]
            why = ": the counters tie, so the server name decides" if is_tie else ", whose version is higher"
            said = attest(said[0], f"But {holder} keeps {value}{why}.")
            return turning(said, "lost write", major=True, why=True)
        if stand_ins := [name for name in acks if name not in asked]:
            said = say(f"The write quorum includes {listed(stand_ins)}",
                       f"Stand-ins count too, although the key's replicas are {listed(asked)}.")
        elif acks:
            share = f"{number_word(len(acks))} of {counted(len(asked), 'replica')}"
            said = attest(said[0], f"It waited for {share}: {listed(acks)}.")
        return turning(said, "completes", call.get("value"), major=bool(stand_ins) or len(acks) == 1, why=True, times=2)

    def _read(self, event: Event, me: str, call: dict[str, Any], was: dict[str, Any]) -> Said | None:
        key, answers = f"`{_short(call.get('key'))}`", table_in(call.get("answers"))
        need, value = call.get("need"), _held(call.get("value"))
        repairs = [name for name in _names(call.get("repairs")) if name not in _names(was.get("repairs"))]
        if call.get("state") != was.get("state") and call.get("state") == "done":
            takes = (f"After {counted(len(answers), 'reply', 'replies')}, it picks version "
                     f"{version_words(call.get('version'))}")
            if was.get("version") is not None:
                written = " and has written it back" if was.get("repairs") else ""
                takes = f"It chose version {version_words(call.get('version'))} earlier{written}"
            others = [name for name in repairs if name != me]
            reason = (f"{takes} and sends it to {listed(others)}.", f"{takes}.") if others else f"{takes}."
            if call.get("value") in (None, []):
                return attest(f"{me} finds nothing for {key}", f"It has heard from {counted(len(answers), 'replica')}.")
            if _are_siblings(call["value"]) and not _has_stale(call["value"]):
                reason = "The writes were concurrent, so the client has to merge their values."
            return attest((f"{me} reads {value} for {key}", f"{me} has read {key}"), reason)
        if call.get("state") != was.get("state") and call.get("state") == "failed":
            said = say(f"{me} gives up reading {key}", _have(answers, call, "replied"))
            return turning(said, "gives up", key, major=True, why=True, times=2)
        if repairs and call.get("state") == "going":
            said = attest(f"{me} finds {value} for {call.get('client')} and writes it back", self._why_held(me, call))
            self.retold[event.id] = turning(said, "writes back", value, major=True, why=True, times=1)
        if why := self.facts.unreached(me, repairs):
            return attest(f"{me} tries to repair {listed(repairs)}", f"It sends {value}, but {why}.")
        if repairs:
            whom = " for this read" if me in self._users else " to replicas that may lack that version"
            return attest(f"{me} repairs {listed(repairs)}", f"It sends {value}{whom}.")
        if not was:
            reason = _quorum_size("read", need) if me in self._users else _waits(need)
            return attest(f"{me} asks {counted(len(_names(call.get('asked'))), 'replica')} for {key}", reason)
        heard = [name for name in answers if name not in table_in(was.get("answers"))]
        if heard:
            version, held = _pair(answers[heard[-1]])
            headline, have = f"{heard[-1]} replies to {me}", _have(answers, call, "replied")
            return attest((f"{headline} with {'no value' if held in (None, []) else _held(held)}", headline),
                          (f"{_its(version)} {have}", f"{_its(version)} {have.replace(' replicas', '')}", have))
        replica = self.facts.sender(event)
        if replica in _names(call.get("acks")) and replica not in _names(was.get("acks")):
            return attest(f"{replica} acknowledges what {me} sent it", f"That was {value} for {key}.")
        return None

    def _why_held(self, me: str, call: dict[str, Any]) -> str:
        """Says what a read that writes back is waiting for. Of a student's, only the size of a quorum is known."""
        has, quorum = len(_names(call.get("acks"))), self.latest.get("writes", {}).get("need")
        if me in self._users:
            return f"It has not replied to {call.get('client')} yet. {_quorum_size('write', quorum)}".strip()
        if isinstance(quorum, int) and 0 < has < quorum:
            need = number_word(quorum)
            return f"Before it replies, it needs {need} confirmations. It starts with {number_word(has)}."
        return "It holds back its reply until enough replicas have confirmed this value."

    def _write(self, event: Event, me: str, call: dict[str, Any], was: dict[str, Any]) -> Said | None:
        key, value, need = _short(call.get("key")), _short(call.get("value")), call.get("need")
        what, acks = f"`{key}={value}`", _names(call.get("acks"))
        asked = _names(call.get("asked"))
        if call.get("state") != was.get("state") and call.get("state") == "done":
            rest = [name for name in asked if name not in acks]
            have = f"{counted(len(acks), 'replica has', 'replicas have').capitalize()} acknowledged it."
            if stand_ins := [name for name in acks if asked and name not in asked]:
                have = f"It counts {listed(stand_ins)} in place of a replica."
            still = f" {me} does not wait for {listed(rest)}." if rest else ""
            return attest(f"{me} completes the write {what}", (have + still, have))
        if call.get("state") != was.get("state") and call.get("state") == "failed":
            said = say(f"{me} gives up writing {what}", f"{_have(acks, call, 'it')} Nothing is undone.")
            reason = said[1] if call.get("version") else _have(_answers(call), call, "replied")
            self.retold[event.id] = turning(said.with_reason(reason), "gives up", what, major=True, why=True, times=2)
            return said
        if call.get("version") is not None and was.get("version") is None:
            sends = f"It sends the write to {counted(len(asked), 'replica')}"
            reason = f"{sends}. {_quorum_size('write', need)}".strip()
            if isinstance(need, int) and me not in self._users:
                reason = f"{sends} and waits for {counted(need, 'ack')}."
            headlines = (f"{me} assigns version {version_words(call['version'])} to {what}",
                         f"{me} assigns a version to {what}")
            turn = turning(attest(headlines, reason), "gives version", what, call["version"], times=2)
            self.retold.setdefault(event.id, turn.retold(attest(headlines, _why_version(call))))
            return turn
        if not was:
            return attest(
                f"{me} starts the write {what}",
                "It first asks the replicas for their versions. The write needs a newer one."
            )
        stored = [name for name in acks if name not in _names(was.get("acks"))]
        if stored:
            return attest(f"{stored[-1]} acknowledges {what} to {me}", _have(acks, call, "acknowledged it"))
        if not (heard := [name for name in _answers(call) if name not in _answers(was)]):
            return None
        tells, (version, _) = f"{heard[-1]} tells {me} its version", _answers(call)[heard[-1]]
        if was.get("version") is None:
            return attest(f"{tells} of `{key}`", f"{_its(version)} The write needs a newer one.")
        effect = "" if me in self._users else ", so this reply changes nothing"
        return attest(f"{tells} too late", f"The write already has its version{effect}.")

    # ---- what replicas hold

    def _stores(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = table_in(node.fields.get("versions")), table_in(old.get("versions"))
        if not (new := _changed(now, before)):
            return None
        key = new[-1]
        version, value = _pair(now[key])
        got = {} if event.message is None else self.reading.messages[event.message].fields
        if node.id in self._users and (version is None or value != got.get("value")):
            return None     # its `versions` may have another form
        what = f"`{_short(key)}={_short(value)}`"
        held = f" The old value was `{_short(_pair(before[key])[1])}`." if key in before else ""
        reason = (_its(version) + held, _its(version))
        sender = self.facts.sender(event)
        reads = _records(self.scene.nodes[sender].fields.get("reads")) if sender else {}
        if operation_in(got) in reads and not _is_newer(_pair(before.get(key))[0], version):
            return turning(attest(f"{sender}'s read repairs {node.id}: {what}", reason), "read repair", what, times=2)
        travelled_us = 0 if event.message is None else event.time_us - self.reading.messages[event.message].sent_us
        if _is_newer(_pair(before.get(key))[0], version):
            said = attest(f"{node.id} stores {what} over a newer version", held.strip())
            self.retold[event.id] = turning(said, "goes back", what, major=True, why=True)
        elif travelled_us >= LATE_US:
            said = attest(f"{what} reaches {node.id} after {travelled_us // 1000} ms", "")
            self.retold[event.id] = turning(said, "arrives late", what, times=2)
        return attest(f"{node.id} stores {what}", reason)

    def _siblings(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = table_in(node.fields.get("siblings")), table_in(old.get("siblings"))
        new = [key for key in _changed(now, before) if isinstance(now[key], list) and now[key]]
        if not new:
            return None
        key, held = new[-1], now[new[-1]]
        had = before[key] if isinstance(before.get(key), list) else []
        if not all(isinstance(_pair(item)[0], dict) for item in held):
            return None
        values = [f"`{_short(_pair(item)[1])}`" for item in held]
        added = [item for item in held if item not in had]
        if len(held) > 1 and len(held) > len(had):
            keeps = f"{node.id} keeps {number_word(len(held))} siblings of `{_short(key)}`"
            reasons: tuple[str, ...] = f"The writes of {listed(values)} were concurrent.", "The writes were concurrent."
            if any(one[0] == other[0] for one, other in permutations(held, 2)):
                reasons = ("Two siblings have the same vector.",)
            elif _has_stale(held):
                reasons = ("One sibling's vector dominates another's.",)
            return turning(attest(keeps, reasons), "siblings", len(held), major=True, why=True, times=2)
        if len(held) == 1 and len(had) > 1:
            headlines = (f"{node.id}'s siblings of `{_short(key)}` become {values[0]}",
                         f"{node.id}'s siblings become one")
            said = attest(headlines, "The new version replaces all of them." if added else "It drops the others.")
            return turning(said, "resolves siblings", values, major=True, why=True)
        if had and len(held) == 1 and _loses(had[0], held[0]):
            goes_by_time = "time" in table_in(_pair(held[0])[0])
            rule = "the later timestamp wins" if goes_by_time else "no sibling is kept"
            drops = attest(f"{node.id} overwrites `{_short(_pair(had[0])[1])}` with {values[0]}",
                           f"The new write had not seen the old one, but {rule}.")
            self.retold[event.id] = turning(drops, "overwrites", major=True, why=True)
            self.overwritten[str(key), repr(_pair(held[0])[0])] = (
                f"{'A later' if goes_by_time else 'Another'} write replaced `{_short(_pair(had[0])[1])}` "
                "without having seen it.")
        if not added:
            return None
        stores, (version, value) = f"{node.id} stores", added[-1]
        return attest((f"{stores} `{_short(value)}` for `{_short(key)}`", f"{stores} `{_short(key)}`"), _its(version))

    def _hints(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        now, before = table_in(node.fields.get("hints")), table_in(old.get("hints"))
        home = next((home for home in reversed(_changed(now, before)) if now[home]), "")
        if keys := _changed(table_in(now.get(home)), table_in(before.get(home))):
            said = say(f"{node.id} stores `{_short(keys[-1])}` as a hint for {home}",
                       f"{home} has not replied. It will be sent the hint once it is reachable.")
            return turning(said, "keeps hint", major=True, why=True)
        gone = [home for home in before if before[home] and not now.get(home)]
        if gone:
            said = say(f"{node.id} deletes its hint for {gone[-1]}", f"{gone[-1]} has now stored the value itself.")
            return turning(said, "hands hint over", major=True, why=True)
        return None


def version_words(version: Any) -> str:
    """A version as the lab's table has it: [2, 'n1'], {n1=2, n2=1} for a vector, or the time on a clock."""
    if not isinstance(version, dict):
        return f"`{shorten(repr(version), 36)}`"
    if type(version.get("time")) is int:
        return f"`{version['time'] // 1000 / 1000:.3f} s`"
    vector = {name: count for name, count in sorted(version.items()) if name != "@"}
    return f"`{shorten(plain_value(vector), 36)}`"


def _why_version(call: dict[str, Any]) -> str:
    """Compares the counter of a write's version with those that the replicas have reported."""
    counter, heard = _pair(call["version"])[0], [_pair(version)[0] for version, _ in _answers(call).values()]
    if not heard or not all(isinstance(number, int) for number in [counter, *heard]):
        return ""
    if counter <= max(heard):
        return f"That does not exceed the counter {max(heard)}, which a replica has reported."
    if max(heard) and counter == max(heard) + 1:
        return f"Its counter is one more than the highest reported by {listed([*_answers(call)])}."
    return ""


def _covers(one: Any, other: Any) -> bool:
    counts = [(table_in(one).get(name, 0), count) for name, count in table_in(other).items() if name != "@"]
    return bool(counts) and all(isinstance(a, int) and isinstance(b, int) and a >= b for a, b in counts)


def _has_stale(siblings: list[Any]) -> bool:
    """Whether one sibling has replaced another, which a student's store may keep nevertheless."""
    return any(_covers(_pair(one)[0], _pair(other)[0]) for one, other in permutations(siblings, 2))


def _loses(old: Any, new: Any) -> bool:
    """Whether a sibling that replaces another neither covers its vector nor includes its items."""
    (old_version, old_value), (version, value) = _pair(old), _pair(new)
    includes = isinstance(old_value, list) and {*_names(old_value)} <= {*_names(value)}
    return not includes and not _covers(version, old_version)


def _is_newer(version: Any, other: Any) -> bool:
    """Whether a version is higher than another, or a vector has a write that the other lacks."""
    return not _covers(other, version) if table_in(version) else is_below(other, version)


def _its(version: Any) -> str:
    if version in (None, [0, ""], {}):
        return "It has no version yet."
    return f"Its version is {version_words(version)}."


def _records(value: Any) -> dict[str, dict[str, Any]]:
    return {name: call for name, call in table_in(value).items() if isinstance(call, dict)}


def _changed(now: dict[str, Any], before: dict[str, Any]) -> list[str]:
    return [key for key in now if now[key] != before.get(key)]


def _answers(call: dict[str, Any]) -> dict[str, tuple[Any, Any]]:
    return {name: _pair(item) for name, item in table_in(call.get("answers")).items()}


def _names(value: Any) -> list[str]:
    return [str(name) for name in value] if isinstance(value, (list, dict)) else []


def _pair(item: Any) -> tuple[Any, Any]:
    return (item[0], item[1]) if isinstance(item, list) and len(item) == 2 else (None, item)


def _have(items: Any, call: dict[str, Any], done: str) -> str:
    """ "Two of three replicas have replied; the quorum is two." """
    need, asked = call.get("need"), len(_names(call.get("asked")))
    verb = "has" if len(items) == 1 else "have"
    number = number_word(len(items)).capitalize() if items else "None"
    share = "All" if len(items) >= max(asked, 3) else f"{number} of"
    have = f"{share} {counted(max(asked, len(items)), 'replica')} {verb} {done}"
    return f"{have}; the quorum is {number_word(need)}." if isinstance(need, int) else f"{have}."


def _waits(need: Any) -> str:
    if not isinstance(need, int):
        return "It picks a version from the replies."
    if need == 1:
        return "It uses the first reply."
    return f"It waits for {number_word(need)} replies before it picks a version."


def _quorum_size(kind: str, need: Any) -> str:
    return f"A {kind} quorum is {counted(need, 'replica')}." if isinstance(need, int) else ""


def _are_siblings(value: Any) -> bool:
    """Whether a value consists of several versions."""
    return isinstance(value, list) and len(value) > 1 and all(isinstance(_pair(item)[0], dict) for item in value)


def _held(value: Any) -> str:
    """A value, or how many siblings there are."""
    if not isinstance(value, list) or not all(isinstance(_pair(item)[0], dict) for item in value):
        return "nothing" if value is None else f"`{_short(value)}`"
    if len(value) == 1:
        return f"`{_short(value[0][1])}`"
    return f"{number_word(len(value))} siblings" if value else "nothing"


def _short(value: Any) -> str:
    if value and isinstance(value, list) and all(isinstance(item, str) for item in value):
        value = " ".join(value)     # a cart, as its client shows it
    return shorten(plain_value(without_none(value)), 14)
