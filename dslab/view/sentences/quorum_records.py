"""Checks a coordinator's record of a read or write against the messages that it has sent and received.

The course's base class keeps these records, but a student's methods may change them or bypass them. A lab explains a
user's operation only while its messages bear the record out.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from dslab.sim import Event

from .replicas import table_in
from .teller import Facts


@dataclass
class _Traffic:
    """What one operation has exchanged with the other replicas."""

    answers: dict[str, list[list[Any]]] = field(default_factory=lambda: defaultdict(list))
    acks: set[str] = field(default_factory=set)
    asked: set[str] = field(default_factory=set)
    written: dict[str, Any] = field(default_factory=dict)  # the version last sent to each replica


class QuorumRecords:
    """The traffic of users' coordinators.

    Attributes:
        has_strayed: whether some record has disagreed with its messages, so that a finished operation may be unknown.
    """

    def __init__(self, facts: Facts) -> None:
        self._facts = facts
        self._traffic: dict[tuple[str, str], _Traffic] = defaultdict(_Traffic)
        self._results: dict[tuple[str, str], Any] = {}
        self.has_strayed = False

    def follow(self, event: Event) -> bool:
        """Note the messages of a user's step, and return whether it replies to a client."""
        me = str(event.node)
        if got := self._facts.got(event):
            if got.type == "Held":
                answer = [got.fields.get("version"), got.fields.get("value")]
                self._traffic[me, operation_in(got.fields)].answers[got.source].append(answer)
            elif got.type == "Stored":
                self._traffic[me, operation_in(got.fields)].acks.add(got.source)
        replies = False
        for record in self._facts.sent_by(event):
            if record.type == "Read":
                self._traffic[me, operation_in(record.fields)].asked.add(record.target)
            elif record.type == "Write":
                self._traffic[me, operation_in(record.fields)].written[record.target] = record.fields.get("version")
            elif record.type == "ClientReply":
                name = f"{record.target}/{record.fields.get('number')}"
                self._results[me, name] = record.fields.get("result") if record.fields.get("ok") else "failed"
                replies = True
        return replies

    def checked(self, me: str, kind: str, name: str, call: dict[str, Any]) -> dict[str, Any] | None:
        """Return the record of one of the "reads" or "writes" as far as it is true, or None if it is misleading.

        Students choose whether to list a read's `repairs` and whom to count in its `acks`, so messages replace those.
        """
        if not self._facts.is_users(me):
            return call
        traffic = self._traffic[me, name]
        answers = table_in(call.get("answers"))
        others = {*call["asked"]} - {me}
        result = {"going": None, "done": [call["version"], call["value"]]}.get(call["state"], "failed")
        is_true = self._results.get((me, name)) == result
        is_true &= all(answer in traffic.answers[replica] for replica, answer in answers.items() if replica != me)
        if kind == "reads" or call["version"] is None:
            is_true &= others <= traffic.asked
        else:
            is_true &= {*call["acks"]} - {me} <= traffic.acks
            is_true &= all(traffic.written.get(replica) == call["version"] for replica in others)
        if not is_true:
            self.has_strayed = True
            return None
        if kind == "writes":
            return call
        holders = {replica for replica, (version, _) in answers.items() if version == call["version"]}
        acks = [replica for replica in call["acks"] if replica in holders | traffic.acks or replica == me]
        own_repair = [me] if me in call["repairs"] else []
        return call | {"acks": acks, "repairs": sorted([*traffic.written, *own_repair])}


def operation_in(fields: dict[str, Any]) -> str:
    """Return the name of the operation that a message belongs to. A write-back may add its version to that name."""
    return str(fields.get("operation")).partition(" for ")[0]
