"""Knows what counts towards a quorum in each protocol. A counter reads only the attributes of its `shown_as` word."""

from collections.abc import Collection, Iterable, Iterator

from dslab.sim import MessageRecord

from ..entries import entry_term, entry_text
from ..scene import Scene, index_of, term_of
from ..votes import Answer, Votes, is_vote
from .tally import Change, Fields, Refusal, Tally, servers_in

# How many of its two counts, of prepares and then of commits, a slot in PBFT has completed.
PBFT_STAGES = {"pre-prepared": 0, "prepared": 1, "committed": 2, "executed": 2}
RAFT_MESSAGES = ("RequestVote", "Vote", "AppendEntries", "Appended")
PAXOS_MESSAGES = ("Prepare", "Promise", "Accept", "Accepted")


def count_votes(votes: Votes, change: Change) -> Iterator[Tally]:
    """Counts the votes of a candidate in Raft."""
    node, old, got, waited, quorum, scene, replies = change
    if "votes" not in node.fields or not node.term:
        return
    ongoing = waited if waited and waited.noun == "votes" else None
    if ongoing and is_vote(got) and not got.fields["granted"] and votes.answers[got.id].term == term_of(old):
        heard = {*ongoing.counted, *(refusal.server for refusal in ongoing.refusals)}
        if got.source not in heard:
            refusal = Refusal(got.source, _reason(got, votes.answers[got.id]))
            ongoing = ongoing._replace(refusals=(*ongoing.refusals, refusal))
    if node.term != term_of(old) or node.role not in ("candidate", "leader"):
        if ongoing and ongoing.refusals and node.role != "candidate":
            yield ongoing._replace(status="lost")
        ongoing = None
    if node.role != "candidate" and not ongoing:
        return
    listed = servers_in(node.fields["votes"], scene)
    if ongoing and node.role == "leader":  # it may have cleared its votes before it noted the last one
        listed = (*ongoing.counted, *listed, *([got.source] if got else []))
    own = [node.id] if node.id in listed or node.fields.get("voted_for") == node.id else []
    in_own_words = _replied(listed, replies.about(node.id, "term", node.term), RAFT_MESSAGES)
    voters, need = _electorate(node.fields, quorum, scene)
    arrived = servers_in([*own, *votes.received[node.id, node.term], *in_own_words], scene)
    counted = tuple(name for name in arrived if name in voters)
    if not counted:
        return
    known_refusals = ongoing.refusals if ongoing else ()
    refusals = tuple(refusal for refusal in known_refusals if refusal.server not in counted)
    yield Tally("votes", f"term {node.term}", counted, need, "reached" if node.leads else "waiting", refusals)


def _reason(refusal: MessageRecord, answer: Answer) -> str:
    """Says which of Raft's rules forbade a vote. Faulty code may refuse without a reason."""
    if term_of(refusal.fields) > answer.term:
        return f"was in term {term_of(refusal.fields)}"
    if answer.other_choice:
        return f"voted for {'itself' if answer.other_choice == refusal.source else answer.other_choice}"
    return "had a newer log" if answer.had_newer_log else "refused"


def _replied(listed: Collection[str], arrived: Iterable[MessageRecord], other_types: Collection[str]) -> list[str]:
    """Returns the listed servers from which a message has arrived that may agree, whatever its class is called."""
    agreeing = {
        record.source
        for record in arrived
        if record.type not in other_types and not any(value is False for value in record.fields.values())
    }
    return [name for name in listed if name in agreeing]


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
    node, old, _, _, quorum, scene, replies = change
    matches = node.fields.get("match_index")
    if node.role != "leader" or not isinstance(matches, dict) or "commit_index" not in node.fields:
        return

    def count(index: int, fields: Fields) -> Tally:
        voters, need = _electorate(fields, quorum, scene)
        listed = servers_in([name for name, match in matches.items() if index_of(match) >= index], scene)
        holders = [node.id, *(name for name in listed if replies.confirms(scene.nodes[name], node, index))]
        counted = tuple(name for name in servers_in(holders, scene) if name in voters)
        return Tally("copies", entry_text(node.entry_at(index)), counted, need)

    has_committed = old.get("role") == "leader" and node.committed > index_of(old.get("commit_index"))
    if has_committed and node.entry_at(node.committed) is not None:
        yield count(node.committed, old)._replace(status="reached")
    for index in range(max(node.committed, node.base) + 1, node.last_index + 1):
        if 0 < entry_term(node.entry_at(index)) == node.term:
            yield count(index, node.fields)
            return


def count_ballots(change: Change) -> Iterator[Tally]:
    """Counts the promises and then the acceptances of a proposer in Paxos."""
    node, old, got, _, quorum, scene, replies = change
    now = node.fields
    ballot = now.get("ballot")
    about = ".".join(map(str, ballot)) if isinstance(ballot, list) else str(ballot)
    is_reply = got is not None and "ballot" in got.fields and ballot == old.get("ballot")
    if ballot is None or "phase" not in now:
        return

    def count(field: str, reply: str, listed: Iterable[str]) -> Tally:
        arrived = replies.about(node.id, "ballot", ballot)
        agreeing = [record.source for record in arrived if record.type == reply]
        names = [name for name in listed if name in agreeing or name in _replied([name], arrived, PAXOS_MESSAGES)]
        return Tally(field, about, servers_in([*names, *agreeing], scene), quorum)

    phases = ("prepare", "promises", "Promise", "accept"), ("accept", "accepts", "Accepted", "chosen")
    for phase, field, reply, following in phases:
        if field in now and now["phase"] == phase:
            yield count(field, reply, servers_in(now[field], scene))
        elif field in now and got and is_reply and (old.get("phase"), now["phase"]) == (phase, following):
            yield count(field, reply, [*servers_in(old.get(field), scene), got.source])._replace(status="reached")


def count_phases(change: Change) -> list[Tally]:
    """Counts the prepares and commits of a replica in PBFT. Of the slots that wait, only the lowest has a tally."""
    node, old, got, _, quorum, scene, _ = change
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
            if not isinstance(slot.get(noun), dict):
                continue
            digests = _arrived_digests(change, number, slot, noun)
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


def _arrived_digests(change: Change, sequence: str, slot: Fields, noun: str) -> Fields:
    """Returns the "prepares" or "commits" of a slot in PBFT that are the replica's own, or that a message bears out."""
    other_types = "PrePrepare", "Commit" if noun == "prepares" else "Prepare"
    arrived = [
        (record.source, record.fields.get("digest"))
        for record in change.replies.about(change.node.id, "sequence", sequence)
        if record.type not in other_types and record.fields.get("view") == slot["view"]
    ]
    return {name: digest for name, digest in slot[noun].items() if name == change.node.id or (name, digest) in arrived}


def count_operations(change: Change) -> list[Tally]:
    """Counts the acknowledgements of a write and the replies to a read. Only the latest that waits has a tally."""
    reached, waiting = [], []
    me = change.node.id
    for kind, field, noun, other_reply in ("writes", "acks", "acks", "Held"), ("reads", "answers", "replies", "Stored"):
        earlier = _records(change.old.get(kind))
        for name, operation in _records(change.node.fields.get(kind)).items():
            need = operation["need"] if type(operation.get("need")) is int else None
            if need == 1:  # a replica that answers alone has nothing to count
                continue
            if _has_quorum(kind, operation) and _has_quorum(kind, earlier.get(name, {})):
                continue
            listed = servers_in(operation.get(field), change.scene)
            replied = _replied(listed, change.replies.about(me, "operation", name), ("Read", "Write", other_reply))
            counted = tuple(server for server in listed if server == me or server in replied)
            tally = Tally(noun, str(operation.get("key")), counted, need)
            if _has_quorum(kind, operation) and tally.counted:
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
