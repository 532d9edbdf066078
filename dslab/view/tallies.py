"""Follows the decisions that wait for a quorum: whom a server has counted, how many it needs, and who has refused.

The lanes write a tally as a note, and static/stage/tally.js draws it as a row of seats above its server.

A tally depends only on the past. Its names come from the server's own state, so it is true of faulty code too. The one
exception is the reply that completes a quorum, because a server may clear its count in that very step. The number
needed is the server's own `quorum`, and is left out as soon as the server acts against that number.

Example:
    >>> from dslab import raft, simulate
    >>> from dslab.view import read
    >>> run = read(simulate(raft.cluster(3), seed=7, until=300))
    >>> [tally.text for tallies in tallies_of(run, {"n1": 2}).values() for tally in tallies]
    ['1 vote (n1), needs 2', '2 votes (n1, n3)']
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from dslab.sim import Event, MessageRecord

from .scene import NodeScene, Reading, Scene, changed_state, index_of, scenes, term_of
from .sentences.elections import recency
from .words import payload

COUNTING_WORDS = frozenset({"election", "log", "ballots", "agreement", "quorum"})
SINGULARS = {"copies": "copy", "replies": "reply"}
# How many of its two counts, of prepares and then of commits, a slot in PBFT has completed.
PBFT_STAGES = {"pre-prepared": 0, "prepared": 1, "committed": 2, "executed": 2}

Fields = dict[str, Any]


class Tally(NamedTuple):
    """The count for one decision of one server.

    Attributes:
        noun: what is counted, in the plural, such as "votes".
        about: the term, ballot, command or sequence number that is to be decided.
        counted: the servers that count in favour.
        need: how many of them it takes, or None if that is not known.
        status: whether the server still waits, has decided, or has given up.
        refusals: a clause for each server that is against, such as "n2 voted for n3".
    """

    noun: str
    about: str
    counted: tuple[str, ...]
    need: int | None
    status: Literal["waiting", "reached", "lost"] = "waiting"
    refusals: tuple[str, ...] = ()

    @property
    def text(self) -> str:
        """The count in words, as in "1 vote (n1), needs 2"."""
        count = len(self.counted)
        noun = SINGULARS.get(self.noun, self.noun.removesuffix("s")) if count == 1 else self.noun
        text = f"{count} {noun} ({', '.join(self.counted)})" if count else f"no {noun}"
        return f"{text}, needs {self.need}" if self.need and self.status == "waiting" else text


class Request(NamedTuple):
    """A request for a vote that a server has handled, with the clause that would explain a refusal."""

    event: int
    term: int
    reason: str


class Tallies:
    """Keeps the tallies of a run up to date. `quorums` holds the number that each server's own code waits for."""

    def __init__(self, messages: Sequence[MessageRecord], quorums: Mapping[str, int]) -> None:
        self._messages = messages
        self._quorums = quorums
        self._fields: dict[str, Fields] = {}  # of each server, before its next event
        self._waiting: dict[str, Tally] = {}
        self._requests: defaultdict[tuple[str, str], list[Request]] = defaultdict(list)  # by voter and candidate
        self._answered: dict[int, Request] = {}  # by the id of the reply
        self._next_message = 0
        self._doubted: set[tuple[str, str]] = set()  # servers, and the nouns whose quorum they have ignored

    def after(self, event: Event, scene: Scene) -> list[Tally] | None:
        """Returns the tallies that an event has changed, the current one last. Call it for each event in order.

        An empty list means that the event's server no longer has a tally, and None that nothing has changed.
        """
        node = scene.nodes.get(event.node or "")
        if node is None or COUNTING_WORDS.isdisjoint(node.shown_as):
            return None
        got = self._messages[event.message] if event.kind == "deliver" and event.message is not None else None
        if "voted_for" in node.fields:
            self._follow_requests(event, node, got)
        # Most events are heartbeats, which only set a timer. A refusal counts although it changes no state.
        is_routine = event.kind in ("deliver", "timer") and node.status == "up" and not changed_state(event)
        if is_routine and not (got and got.id in self._answered):
            return None
        old = self._fields.get(node.id, {})
        # The scene changes lists in place. A log is too long to copy, and no tally reads an old one.
        self._fields[node.id] = {
            name: value[:] if isinstance(value, list) else value for name, value in node.fields.items() if name != "log"
        }
        waited = self._waiting.pop(node.id, None)
        if node.status in ("crashed", "absent") or node.traitor:
            return [] if event.kind in ("crash", "leave", "turn_traitor") else None
        found = [self._checked(node.id, tally) for tally in self._count(node, old, got, waited, scene)]
        if found and found[-1].status == "waiting":
            self._waiting[node.id] = found[-1]
        if found:
            return None if found == [waited] else found
        return [] if waited or (old and node.role != old.get("role")) else None

    def _count(
        self, node: NodeScene, old: Fields, got: MessageRecord | None, waited: Tally | None, scene: Scene
    ) -> Iterator[Tally]:
        quorum = self._quorums.get(node.id)
        if "votes" in node.fields:
            yield from self._votes(node, old, got, waited, scene)
        if "match_index" in node.fields:
            yield from _copies(node, old, quorum, scene)
        if "phase" in node.fields:
            yield from _ballots(node.fields, old, got, quorum, scene)
        if "agreement" in node.shown_as:
            yield from _phases(node, old, got, quorum, scene)
        if "quorum" in node.shown_as:
            yield from _operations(node.fields, old, scene)

    def _checked(self, server: str, tally: Tally) -> Tally:
        """Leaves out the number needed if the server has ever decided with fewer, or waited with so many."""
        if tally.need and (len(tally.counted) >= tally.need) != (tally.status == "reached"):
            self._doubted.add((server, tally.noun))
        return tally._replace(need=None) if (server, tally.noun) in self._doubted else tally

    def _follow_requests(self, event: Event, voter: NodeScene, got: MessageRecord | None) -> None:
        """Pairs each reply with its request. A reply may leave later, together with others, after a disk write."""
        if got and "last_term" in got.fields and "granted" not in got.fields:
            request = Request(event.id, term_of(got.fields), _reason(voter, got))
            self._requests[voter.id, got.source].append(request)
        earliest = (event.cause or 0) if event.kind == "write" else event.id
        while self._next_message < len(self._messages):
            sent = self._messages[self._next_message]
            if (sent.sent_event or 0) > event.id:
                break
            self._next_message += 1
            if sent.copy_of in self._answered:
                self._answered[sent.id] = self._answered[sent.copy_of]
            elif sent.sent_event == event.id and sent.copy_of is None and "granted" in sent.fields:
                requests = self._requests[sent.source, sent.target]
                requests[:] = [request for request in requests if request.event >= earliest]
                if requests:
                    self._answered[sent.id] = requests.pop(0)

    def _votes(
        self, node: NodeScene, old: Fields, got: MessageRecord | None, waited: Tally | None, scene: Scene
    ) -> Iterator[Tally]:
        """Counts the votes of a candidate in Raft."""
        ongoing = waited if waited and waited.noun == "votes" else None
        request = self._answered.get(got.id) if got and got.fields.get("granted") is False else None
        if ongoing and request and got and request.term == term_of(old):
            is_known = got.source in ongoing.counted or got.source in map(_refuser, ongoing.refusals)
            if not is_known:
                ongoing = ongoing._replace(refusals=(*ongoing.refusals, request.reason))
        if node.term != term_of(old) or node.role not in ("candidate", "leader"):
            if ongoing and ongoing.refusals and node.role != "candidate":
                yield ongoing._replace(status="lost")
            ongoing = None
        counted = _servers(node.fields["votes"], scene)
        if node.role == "leader" and ongoing:
            # The leader may have cleared its votes, so the last one is known only from its message.
            last = [got.source] if got and got.fields.get("granted") is True else []
            counted = _servers([*ongoing.counted, *(counted or last)], scene)
            if counted == ongoing.counted:
                return
        elif node.role != "candidate" or not counted:
            return
        voters, need = _electorate(node.fields, self._quorums.get(node.id), scene)
        counted = tuple(name for name in counted if name in voters)
        known_refusals = ongoing.refusals if ongoing else ()
        refusals = tuple(reason for reason in known_refusals if _refuser(reason) not in counted)
        yield Tally("votes", f"term {node.term}", counted, need, "reached" if node.leads else "waiting", refusals)


def tallies_of(reading: Reading, quorums: Mapping[str, int]) -> dict[int, list[Tally]]:
    """Returns what `Tallies.after` says, for each event at which a tally changes."""
    if all(map(COUNTING_WORDS.isdisjoint, reading.trace.shown_as.values())):
        return {}
    tallies = Tallies(reading.messages, quorums)
    changes = ((event.id, tallies.after(event, scene)) for event, scene, _ in scenes(reading, in_place=True))
    return {event: changed for event, changed in changes if changed is not None}


def _reason(voter: NodeScene, request: MessageRecord) -> str:
    """Says which of Raft's rules forbids a vote, once the voter has handled the request. Faulty code may have none."""
    term = term_of(request.fields)
    choice = voter.fields["voted_for"]
    if voter.term > term:
        return f"{voter.id} was in term {voter.term}"
    if voter.term == term and choice not in (None, request.source):
        return f"{voter.id} voted for {'itself' if choice == voter.id else choice}"
    candidate_recency = index_of(request.fields["last_term"]), index_of(request.fields.get("last_index"))
    if recency(voter) > candidate_recency:
        return f"{voter.id} had a newer log"
    return f"{voter.id} refused"


def _refuser(refusal: str) -> str:
    return refusal.partition(" ")[0]


def _servers(names: object, scene: Scene) -> tuple[str, ...]:
    """Returns the distinct servers in a list, or the keys of a dict whose values are not False."""
    if isinstance(names, dict):
        names = [name for name, answer in names.items() if answer is not False]
    if not isinstance(names, list):
        return ()
    return tuple(dict.fromkeys(name for name in names if isinstance(name, str) and name in scene.nodes))


def _electorate(fields: Fields, quorum: int | None, scene: Scene) -> tuple[Iterable[str], int | None]:
    """Returns who counts in Raft, and how many are needed. A change of members needs two majorities, not a number."""
    members = fields.get("configuration")
    if not isinstance(members, dict):
        return scene.servers, quorum
    voters = _servers(members.get("voters"), scene)
    outgoing = _servers(members.get("outgoing"), scene)
    need = None if outgoing else len(voters) // 2 + 1
    return {*voters, *outgoing}, need


def _copies(node: NodeScene, old: Fields, quorum: int | None, scene: Scene) -> Iterator[Tally]:
    """Counts the copies of the entry that Raft's leader has just committed, and of the next one from its own term."""
    matches = node.fields["match_index"]
    if node.role != "leader" or not isinstance(matches, dict) or "commit_index" not in node.fields:
        return

    def count(index: int, fields: Fields) -> Tally:
        voters, need = _electorate(fields, quorum, scene)
        holders = [node.id, *(name for name, match in matches.items() if index_of(match) >= index)]
        counted = tuple(name for name in _servers(holders, scene) if name in voters)
        return Tally("copies", payload(node.entry_at(index)), counted, need)

    has_committed = old.get("role") == "leader" and node.committed > index_of(old.get("commit_index"))
    if has_committed and node.entry_at(node.committed) is not None:
        yield count(node.committed, old)._replace(status="reached")
    for index in range(max(node.committed, node.base) + 1, node.last_index + 1):
        if term_of(node.entry_at(index)) == node.term:
            yield count(index, node.fields)
            return


def _ballots(now: Fields, old: Fields, got: MessageRecord | None, quorum: int | None, scene: Scene) -> Iterator[Tally]:
    """Counts the promises and then the acceptances of a proposer in Paxos."""
    ballot = now.get("ballot")
    about = ".".join(map(str, ballot)) if isinstance(ballot, list) else str(ballot)
    is_reply = got is not None and "ballot" in got.fields and ballot == old.get("ballot")
    for phase, field, following in ("prepare", "promises", "accept"), ("accept", "accepts", "chosen"):
        if field not in now:
            continue
        if now["phase"] == phase:
            yield Tally(field, about, _servers(now[field], scene), quorum)
        elif got and is_reply and (old.get("phase"), now["phase"]) == (phase, following):
            counted = _servers([*_servers(old.get(field), scene), got.source], scene)
            yield Tally(field, about, counted, quorum, "reached")


def _phases(node: NodeScene, old: Fields, got: MessageRecord | None, quorum: int | None, scene: Scene) -> list[Tally]:
    """Counts the prepares and commits of a replica in PBFT. Of the slots that wait, only the lowest has a tally."""
    earlier = _records(old.get("slots"))
    reached, waiting = [], []
    slots = _records(node.fields.get("slots"))
    for number in sorted(slots, key=lambda digits: (len(digits), digits)):  # so that "10" follows "9"
        slot = slots[number]
        stage = PBFT_STAGES.get(str(slot.get("state")))
        before = earlier.get(number, {})
        was_decided = stage == PBFT_STAGES["committed"] and before.get("state") == slot["state"]
        if stage is None or slot.get("view") != node.term or was_decided:
            continue
        stage_before = PBFT_STAGES.get(str(before.get("state")), 0) if before.get("view") == slot["view"] else 0
        # The primary sends no prepare, because its pre-prepare takes that place in the quorum.
        needs = {"prepares": quorum and quorum - 1, "commits": quorum}
        for phase, (noun, need) in enumerate(needs.items()):
            digests = slot[noun] if isinstance(slot.get(noun), dict) else {}
            counted = _servers({name: digest == slot.get("digest") for name, digest in digests.items()}, scene)
            refusals = tuple(f"{name} named another request" for name in digests if name not in counted)
            tally = Tally(noun, f"#{number}", counted, need, "waiting", refusals)
            is_cause = got is not None and str(got.fields.get("sequence")) == number and got.source in counted
            has_enough = bool(need and len(counted) >= need)
            if phase == stage and node.role != "changing view":
                waiting.append(tally)
            elif stage_before <= phase < stage and old and (is_cause or has_enough):
                reached.append(tally._replace(status="reached"))
    return reached + waiting[:1]


def _operations(now: Fields, old: Fields, scene: Scene) -> list[Tally]:
    """Counts the acknowledgements of a write and the replies to a read. Only the latest that waits has a tally."""
    reached, waiting = [], []
    for kind, field, noun in ("writes", "acks", "acks"), ("reads", "answers", "replies"):
        earlier = _records(old.get(kind))
        for name, operation in _records(now.get(kind)).items():
            need = operation["need"] if type(operation.get("need")) is int else None
            if need == 1:  # a replica that answers alone has nothing to count
                continue
            tally = Tally(noun, str(operation.get("key")), _servers(operation.get(field), scene), need)
            if _has_quorum(kind, operation):
                if not _has_quorum(kind, earlier.get(name, {})) and tally.counted:
                    reached.append(tally._replace(status="reached"))
            elif operation.get("state") == "going" and tally.counted:
                waiting.append(tally)
    return reached + waiting[-1:]


def _has_quorum(kind: str, operation: Fields) -> bool:
    """A read has its quorum once it has chosen a version, although it may then still write that version back."""
    return operation.get("state") == "done" or (kind == "reads" and operation.get("version") is not None)


def _records(table: object) -> dict[str, Fields]:
    """Returns the items of a dict that are dicts themselves. A student's node may keep anything under a known name."""
    items = table.items() if isinstance(table, dict) else ()
    return {str(key): record for key, record in items if isinstance(record, dict)}
