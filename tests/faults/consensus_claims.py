"""Checks what sentences say about Paxos, PBFT and Raft's logs, mostly against the messages that were really sent.

A claim's check gets the truth, the node whose event is told, and the groups of the claim's pattern.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any

from dslab.sim import MessageRecord

from .consensus_situations import having, is_chosen, past, same
from .truth import Truth

NUMBERS = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
SOME = r"(?:only )?(?:all (\w+)|(\w+) of \w+) replicas"


def _received(t: Truth, me: str, kind: str, **fields: Any) -> list[MessageRecord]:
    arrived = [m for m in t.trace.messages if m.target == me and m.type == kind and m.fate == "delivered"]
    return [m for m in arrived if m.end_event <= t.event.id and fields.items() <= m.fields.items()]


def _got(t: Truth) -> MessageRecord | None:
    return t.trace.messages[t.event.message] if t.event.kind == "deliver" else None


def _answers(t: Truth) -> list[MessageRecord]:
    """What the event has sent, at once or after its write."""
    steps = {t.event.id} | {e.id for e in t.trace.events[t.event.id :] if e.kind == "write" and e.cause == t.event.id}
    return [m for m in t.trace.messages if m.sent_event in steps]


# ---- Paxos


def _reports(t: Truth, proposer: str, ballot: Any = None) -> dict[str, tuple[Any, Any]]:
    """By acceptor, the ballot and value that its promise had reported when the proposer picked a value."""
    ballot = list(ballot or t.get(proposer, "ballot"))
    asked = [m for m in t.trace.messages if (m.source, m.type, m.fields.get("ballot")) == (proposer, "Accept", ballot)]
    promises = [
        m for m in _received(t, proposer, "Promise", ballot=ballot) if not asked or m.end_us <= asked[0].sent_us
    ]
    reports = {m.source: (m.fields["accepted_ballot"], m.fields["accepted_value"]) for m in promises}
    return {name: report for name, report in reports.items() if report[0] is not None}


def _has_reported(t: Truth, proposer: str, who: str | None, value: str, ballot: Any = None) -> bool:
    """A server that plays all roles reports to itself without a message."""
    if "promised" in vars(t.nodes[proposer]) and who in (None, proposer):
        return True
    return any(who in (None, name) and same(value, v) for name, (_, v) in _reports(t, proposer, ballot).items())


def _is_highest(t: Truth, me: str, who: str, value: str) -> bool:
    reports = _reports(t, me)
    return _has_reported(t, me, who, value) and (who == me or reports[who][0] == max(b for b, _ in reports.values()))


def _has_majority_of_promises(t: Truth, me: str) -> bool:
    promised = {m.source for m in _received(t, me, "Promise", ballot=list(t.get(me, "ballot")))}
    return 2 * len(promised | {me} & {*having(t, "promised")}) > len(having(t, "promised"))


def _promise_says(t: Truth, value: str | None) -> bool:
    sent = [m.fields for m in _answers(t) if m.type == "Promise"]
    return all(same(value, p["accepted_value"]) if value else p["accepted_ballot"] is None for p in sent)


PAXOS: dict[str, Callable[..., bool]] = {
    r"proposes its own value|no value was reported|No promise reported": lambda t, me: not _reports(t, me),
    r"It has enough promises and": _has_majority_of_promises,
    r"(\w+) reported ([^/]*), which may": _has_reported,
    r"(\w+) reported ([^/]*) with the highest ballot": _is_highest,
    r"adopt (.*), since (\w+)'s report has the highest": lambda t, me, value, who: _is_highest(t, me, who, value),
    r"proposes (.*), although (\w+) reported (.*?)(?: /|$)": lambda t, me, own, who, value: (
        same(own, t.get(me, "value")) and _is_highest(t, me, who, value)
    ),
    r"(\w+)'s promise reported (.*), so": lambda t, me, who, value: _has_reported(t, me, who, value),
    r"(\w+) proposed .* even though (\w+)'s promise reported (.*?)\.": lambda t, me, proposer, who, value: (
        _has_reported(t, proposer, who, value, _got(t).fields["ballot"])
    ),
    r"It reports (.*), which it accepted": lambda t, me, value: _promise_says(t, value),
    r"no accepted value to report|its promise reports no value": lambda t, me: _promise_says(t, None),
    r"\w+ reports no accepted value": lambda t, me: _got(t).fields["accepted_ballot"] is None,
    r"reports that it has accepted (.*) under": lambda t, me, value: same(value, _got(t).fields["accepted_value"]),
    r"^\w+ (?:rejects|does not reply to) (?:ballot|\w+'s)": lambda t, me: (
        not {"Promise", "Accepted"} & {m.type for m in _answers(t)}
    ),
    r"is a duplicate or has arrived too late": lambda t, me: (
        _got(t).fields["ballot"] <= list(t.get(me, "ballot") or _got(t).fields["ballot"])
    ),
    r"It timed out before its previous ballot": lambda t, me: t.event.kind == "timer",
    r"learns that (.*) is chosen / From now on": lambda t, me, value: is_chosen(t, value),
    r"treats (.*) as chosen / No majority": lambda t, me, value: not is_chosen(t, value),
    r"accepted by (.*), which form a majority": lambda t, me, names: (
        {*re.split(", | and ", names)} <= {me, *(m.source for m in _received(t, me, "Accepted"))}
        and 2 * len(re.split(", | and ", names)) > len(having(t, "promised"))
    ),
    r"has not executed any slot out of order": lambda t, me: (
        list(t.get(me, "executed")) == list(range(1, len(t.get(me, "executed")) + 1))
    ),
}


# ---- PBFT


def _slot(t: Truth, me: str, number: Any = None) -> Any:
    return {str(key): slot for key, slot in t.get(me, "slots").items()}[str(number or _got(t).fields["sequence"])]


def _matching(slot: Any, phase: str) -> set[str]:
    return {name for name, digest in slot[phase].items() if digest == slot["digest"]}


def _count(*words: str | None) -> int:
    word = next(filter(None, words))
    return int(word) if word.isdecimal() else NUMBERS.index(word)


def _is_quorum(t: Truth, me: str, size: int) -> bool:
    """Only the runs of a proof show the size."""
    return size >= (t.get(me, "quorum") or 0)


def _new_view(t: Truth, me: str) -> dict[str, Any]:
    begun = [m for m in t.trace.messages if m.type == "NewView" and m.fields["view"] == t.get(me, "view")]
    return next((m.fields | (m.forged or {}) for m in begun), {"proofs": []})


def _unreported(t: Truth, report: dict[str, Any]) -> set[int]:
    """A replica sends `Commit` when it is prepared, so its report must cover each such number above its checkpoint."""
    sent = [
        m.fields | (m.forged or {}) for m in t.trace.messages if m.type == "Commit" and m.source == report["replica"]
    ]
    prepared = {
        m["sequence"] for m in sent if m["view"] < report["view"] and m["sequence"] > report["stable"]["sequence"]
    }
    return prepared - {certificate["sequence"] for certificate in report["prepared"]}


def _is_stuck(t: Truth, me: str, number: str) -> bool:
    """It stays as it is, until it leaves the view or skips the number."""
    view = t.get(me, "view")
    sent = [m.fields for m in t.trace.messages if m.type == "Commit" and m.source == me]
    return not any((m["view"], m["sequence"]) == (view, int(number)) for m in sent)


def _askers(t: Truth, me: str) -> set[str]:
    return {m.source for m in _received(t, me, "ViewChange") if m.fields["view"] >= t.get(me, "view")}


PBFT: dict[str, Callable[..., bool]] = {
    r"reported their prepared requests": lambda t, me: (
        not any(_unreported(t, report) for report in _new_view(t, me)["proofs"])
    ),
    r"none reported a prepared request": lambda t, me: not any(one["prepared"] for one in _new_view(t, me)["proofs"]),
    r"(\w+) was prepared for .*, but did not report it": lambda t, me, who: any(
        _unreported(t, report) for report in _new_view(t, me)["proofs"] if report["replica"] == who
    ),
    r"It was prepared for .* at sequence number (\d+)": lambda t, me, number: any(
        int(number) in _unreported(t, m.fields) for m in _answers(t) if m.type == "ViewChange"
    ),
    r"has shown that a quorum asked": lambda t, me: len(_new_view(t, me)["proofs"]) >= (t.get(me, "quorum") or 1),
    r"although that leaves out the reported (.*?)\.": lambda t, me, request: (
        not any(
            str(slot["digest"]).endswith(request) and slot["view"] == t.get(me, "view") and int(number) == 1
            for number, slot in t.get(me, "slots").items()
        )
    ),
    r"they cannot all be faulty": lambda t, me: bool(_askers(t, me) - t.traitors),
    r"which then compare what they received|so that they can compare": lambda t, me: (
        not any(m.forged and "command" in m.forged for m in _answers(t) if m.type == "PrePrepare")
    ),
    r"It tells (\w+) that the request is (.*) instead": lambda t, me, who, request: any(
        m.target == who and m.forged and m.fields["digest"].endswith(request) for m in _answers(t)
    ),
    rf"It counts {SOME} as a quorum": lambda t, me, *size: _is_quorum(t, me, _count(*size)),
    rf"It has Commit from {SOME} and counts that as a quorum": lambda t, me, *size: _is_quorum(t, me, _count(*size)),
    r"Its quorum size is (\d+)": lambda t, me, size: (
        (t.get(me, "quorum") or int(size)) == int(size) <= len(_matching(_slot(t, me), "commits"))
    ),
    r"but a quorum takes (\w+)": lambda t, me, size: t.get(me, "quorum") in (None, _count(size)),
    r"It has Commit from (n\d+(?:(?:, | and )n\d+)+)\.": lambda t, me, names: (
        {*re.split(", | and ", names)} == _matching(_slot(t, me), "commits")
    ),
    rf"number (\d+) / It has (?!Commit).* from {SOME} and does not wait": lambda t, me, number, *size: (
        _count(*size) == 1 + len(_matching(_slot(t, me, number), "prepares"))
    ),
    r"It counts (\w+)'s \w+, although that is for (.*?)\.": lambda t, me, who, request: (
        _got(t).source == who and _got(t).fields["digest"] != _slot(t, me)["digest"]
    ),
    r"^All (?:correct )?replicas execute": lambda t, me: all(
        len({digest for _, digest in runs}) <= 1 for runs in past(t).executed.values()
    ),
    r"^\w+ executes .*sequence number": lambda t, me: any(change[0] == "last_executed" for change in t.event.patch),
    r"is stuck at sequence number (\d+)": _is_stuck,
    r"The primary (\w+) sent (.*) to (\w+) but (.*) to (\w+)\.": lambda t, me, primary, first, one, second, other: all(
        any(m.source == primary and m.fields["digest"].endswith(request) for m in _received(t, name, "PrePrepare"))
        for request, name in ((first, one), (second, other))
        if request != "no-op"
    ),
    r"A replica has lied": lambda t, me: any(m.forged for m in t.trace.messages),
}


# ---- Raft


def _logs(t: Truth) -> dict[str, Any]:
    """From a second replay: each server's log before the event, and each index and entry that any has committed."""
    replay = t.memory.setdefault("logs", {"truth": Truth(t.trace), "id": -1, "logs": {}, "committed": []})
    then, events = replay["truth"], replay.setdefault("events", replay["truth"].follow())
    while replay["id"] < t.event.id - 1:
        replay["id"], name = next(events).id, then.event.node
        if name in t.servers and then.get(name, "log") is not None:
            log = replay["logs"][name] = list(
                enumerate(then.get(name, "log"), (then.get(name, "snapshot_index") or 0) + 1)
            )
            done = [item for item in log if item[0] <= (then.get(name, "commit_index") or 0)]
            replay["committed"] += [item for item in done if item not in replay["committed"]]
    return replay


def _discarded(t: Truth, me: str) -> list[tuple[int, Any]]:
    kept = list(enumerate(t.get(me, "log"), (t.get(me, "snapshot_index") or 0) + 1))
    return [item for item in _logs(t)["logs"].get(me, []) if item not in kept]


def _only_unknown_entries_wait(t: Truth, me: str) -> bool:
    fields = _got(t).fields
    return fields.get("prev_index", 0) + len(fields.get("entries", ())) <= t.get(me, "commit_index")


def _nothing_conflicts(t: Truth, me: str) -> bool:
    fields, log = _got(t).fields, dict(enumerate(t.get(me, "log"), (t.get(me, "snapshot_index") or 0) + 1))
    entries = enumerate(fields.get("entries", ()), fields.get("prev_index", 0) + 1)
    return all(index not in log or log[index].term == entry["term"] for index, entry in entries)


RAFT: dict[str, Callable[..., bool]] = {
    r"never committed": lambda t, me: not any(item in _logs(t)["committed"] for item in _discarded(t, me)),
    r"discards (\S+=\S+?)(?: / It was|, which was) never committed": lambda t, me, command: (
        not any(getattr(entry, "command", None) == command for _, entry in _logs(t)["committed"])
    ),
    r"had been committed": lambda t, me: any(item in _logs(t)["committed"] for item in _discarded(t, me)),
    r"discards (.*) / .* has (.*) instead|commits (.*) in place of (.*?)(?: /|$)": lambda t, me, *names: (
        len({*filter(None, names)}) == 2
    ),
    r"It commits only entries that are known to match": _only_unknown_entries_wait,
    r"since no entry conflicts": _nothing_conflicts,
    r"no other candidate can win term (\d+)": lambda t, me, term: (
        not any(
            m.type == "AppendEntries" and m.source != me and m.fields["term"] == int(term) for m in t.trace.messages
        )
    ),
    r"(\w+) has not voted in term (\d+)": lambda t, me, voter, term: (
        (t.get(voter, "term"), t.get(voter, "voted_for")) == (int(term), None)
    ),
}
CLAIMS = {"ballots": PAXOS, "agreement": PBFT, "log": RAFT}


def claims_in(t: Truth, text: str) -> Iterator[tuple[re.Match[str], Callable[..., bool]]]:
    """Yields the claims that a sentence about the current event makes, with their checks."""
    words = t.trace.shown_as.get(t.event.node, ())
    for word in CLAIMS.keys() & words if "zab" not in words else ():
        for pattern, check in CLAIMS[word].items():
            if claim := re.search(pattern, text):
                yield claim, check


def false_claims(truth: Truth, text: str) -> Iterator[str]:
    for claim, check in claims_in(truth, text):
        if not check(truth, truth.event.node, *claim.groups()):
            yield f"not so: {claim[0]}"
