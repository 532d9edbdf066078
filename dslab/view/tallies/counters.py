"""Knows what counts towards a quorum in each protocol. A counter reads only the attributes of its `shown_as` word."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene, Scene, index_of, term_of
from ..sentences.elections import objection
from ..words import payload
from .tally import Change, Fields, Refusal, Tally, servers_in

# How many of its two counts, of prepares and then of commits, a slot in PBFT has completed.
PBFT_STAGES = {"pre-prepared": 0, "prepared": 1, "committed": 2, "executed": 2}


class Request(NamedTuple):
    """A request for a vote that a server has handled, and what a negative reply to it would mean."""

    event: int
    term: int
    refusal: Refusal


class Votes:
    """Counts votes. A reply does not say why it refuses, so this class also follows the voters."""

    def __init__(self, messages: Sequence[MessageRecord]) -> None:
        self._messages = messages
        self._requests: defaultdict[tuple[str, str], list[Request]] = defaultdict(list)  # by voter and candidate
        self.answered: dict[int, Request] = {}  # by the id of the reply
        self._next_message = 0

    def follow(self, event: Event, voter: NodeScene, got: MessageRecord | None) -> None:
        """Pairs each reply with its request. A reply may leave later, together with others, after a disk write."""
        if "voted_for" not in voter.fields:
            return
        if got and "last_term" in got.fields and "granted" not in got.fields:
            request = Request(event.id, term_of(got.fields), Refusal(voter.id, _reason(voter, got)))
            self._requests[voter.id, got.source].append(request)
        earliest = (event.cause or 0) if event.kind == "write" else event.id
        while self._next_message < len(self._messages):
            sent = self._messages[self._next_message]
            if (sent.sent_event or 0) > event.id:
                break
            self._next_message += 1
            if sent.copy_of in self.answered:
                self.answered[sent.id] = self.answered[sent.copy_of]
            elif sent.sent_event == event.id and sent.copy_of is None and "granted" in sent.fields:
                requests = self._requests[sent.source, sent.target]
                requests[:] = [request for request in requests if request.event >= earliest]
                if requests:
                    self.answered[sent.id] = requests.pop(0)

    def count(self, change: Change) -> Iterator[Tally]:
        """Counts the votes of a candidate in Raft."""
        node, old, got, waited, quorum, scene = change
        if "votes" not in node.fields:
            return
        ongoing = waited if waited and waited.noun == "votes" else None
        request = self.answered.get(got.id) if got and got.fields.get("granted") is False else None
        if ongoing and request and got and request.term == term_of(old):
            heard = {*ongoing.counted, *(refusal.server for refusal in ongoing.refusals)}
            if got.source not in heard:
                ongoing = ongoing._replace(refusals=(*ongoing.refusals, request.refusal))
        if node.term != term_of(old) or node.role not in ("candidate", "leader"):
            if ongoing and ongoing.refusals and node.role != "candidate":
                yield ongoing._replace(status="lost")
            ongoing = None
        counted = servers_in(node.fields["votes"], scene)
        if node.role == "leader" and ongoing:
            # The leader may have cleared its votes, so the last one is known only from its message.
            last = [got.source] if got and got.fields.get("granted") is True else []
            counted = servers_in([*ongoing.counted, *(counted or last)], scene)
            if counted == ongoing.counted:
                return
        elif node.role != "candidate" or not counted:
            return
        voters, need = _electorate(node.fields, quorum, scene)
        counted = tuple(name for name in counted if name in voters)
        known_refusals = ongoing.refusals if ongoing else ()
        refusals = tuple(refusal for refusal in known_refusals if refusal.server not in counted)
        yield Tally("votes", f"term {node.term}", counted, need, "reached" if node.leads else "waiting", refusals)


def _reason(voter: NodeScene, request: MessageRecord) -> str:
    """Says why a server may not grant a request that it has just handled. Faulty code may refuse without a reason."""
    choice = voter.fields["voted_for"]
    return {
        "later term": f"was in term {voter.term}",
        "other vote": f"voted for {'itself' if choice == voter.id else choice}",
        "newer log": "had a newer log",
        None: "refused",
    }[objection(voter, request)]


def _electorate(fields: Fields, quorum: int | None, scene: Scene) -> tuple[Iterable[str], int | None]:
    """Returns who counts in Raft, and how many are needed. A change of members needs two majorities, not a number."""
    members = fields.get("configuration")
    if not isinstance(members, dict):
        return scene.servers, quorum
    voters = servers_in(members.get("voters"), scene)
    outgoing = servers_in(members.get("outgoing"), scene)
    need = None if outgoing else len(voters) // 2 + 1
    return {*voters, *outgoing}, need


def count_copies(change: Change) -> Iterator[Tally]:
    """Counts the copies of the entry that Raft's leader has just committed, and of the next one from its own term."""
    node, old, _, _, quorum, scene = change
    matches = node.fields.get("match_index")
    if node.role != "leader" or not isinstance(matches, dict) or "commit_index" not in node.fields:
        return

    def count(index: int, fields: Fields) -> Tally:
        voters, need = _electorate(fields, quorum, scene)
        holders = [node.id, *(name for name, match in matches.items() if index_of(match) >= index)]
        counted = tuple(name for name in servers_in(holders, scene) if name in voters)
        return Tally("copies", payload(node.entry_at(index)), counted, need)

    has_committed = old.get("role") == "leader" and node.committed > index_of(old.get("commit_index"))
    if has_committed and node.entry_at(node.committed) is not None:
        yield count(node.committed, old)._replace(status="reached")
    for index in range(max(node.committed, node.base) + 1, node.last_index + 1):
        if term_of(node.entry_at(index)) == node.term:
            yield count(index, node.fields)
            return


def count_ballots(change: Change) -> Iterator[Tally]:
    """Counts the promises and then the acceptances of a proposer in Paxos."""
    node, old, got, _, quorum, scene = change
    now = node.fields
    ballot = now.get("ballot")
    about = ".".join(map(str, ballot)) if isinstance(ballot, list) else str(ballot)
    is_reply = got is not None and "ballot" in got.fields and ballot == old.get("ballot")
    for phase, field, following in ("prepare", "promises", "accept"), ("accept", "accepts", "chosen"):
        if field not in now or "phase" not in now:
            continue
        if now["phase"] == phase:
            yield Tally(field, about, servers_in(now[field], scene), quorum)
        elif got and is_reply and (old.get("phase"), now["phase"]) == (phase, following):
            counted = servers_in([*servers_in(old.get(field), scene), got.source], scene)
            yield Tally(field, about, counted, quorum, "reached")


def count_phases(change: Change) -> list[Tally]:
    """Counts the prepares and commits of a replica in PBFT. Of the slots that wait, only the lowest has a tally."""
    node, old, got, _, quorum, scene = change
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
            counted = servers_in({name: digest == slot.get("digest") for name, digest in digests.items()}, scene)
            refusals = tuple(Refusal(name, "named another request") for name in digests if name not in counted)
            tally = Tally(noun, f"#{number}", counted, need, "waiting", refusals)
            is_cause = got is not None and str(got.fields.get("sequence")) == number and got.source in counted
            has_enough = bool(need and len(counted) >= need)
            if phase == stage and node.role != "changing view":
                waiting.append(tally)
            elif stage_before <= phase < stage and old and (is_cause or has_enough):
                reached.append(tally._replace(status="reached"))
    return reached + waiting[:1]


def count_operations(change: Change) -> list[Tally]:
    """Counts the acknowledgements of a write and the replies to a read. Only the latest that waits has a tally."""
    reached, waiting = [], []
    for kind, field, noun in ("writes", "acks", "acks"), ("reads", "answers", "replies"):
        earlier = _records(change.old.get(kind))
        for name, operation in _records(change.node.fields.get(kind)).items():
            need = operation["need"] if type(operation.get("need")) is int else None
            if need == 1:  # a replica that answers alone has nothing to count
                continue
            tally = Tally(noun, str(operation.get("key")), servers_in(operation.get(field), change.scene), need)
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
