"""The words for a Chord lookup that a student has written. They rest on its messages and on the given tables."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene
from ..words import Kind, Said, attest
from .rings import Rings, lookups_of
from .teller import turning
from .witness import tell_bare_facts

MOST_QUERIES = 12  # in a chapter, since a wrong lookup may never end


class Routes(Rings):
    """Tells each query and the result, from the `lookups` that an observer derives."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        got = self.facts.got(event)
        if got and got.type == "FindSuccessor":
            return None
        before = lookups_of(old)
        for number, lookup in lookups_of(node.fields).items():
            was = before.get(number, {"queries": 0, "asking": [], "owner": None})
            if lookup["owner"] != was["owner"]:
                return self._result(node.id, lookup["key"], lookup["owner"])
            if lookup["queries"] != was["queries"]:
                return self._query(event, self.facts.sent_by(event, "FindSuccessor")[-1], lookup, was["asking"])
        return tell_bare_facts(self.facts, event)

    def _query(self, event: Event, query: MessageRecord, lookup: dict[str, Any], awaited: list[str]) -> Said:
        me, target, key = query.source, query.target, query.fields["key"]
        headline = f"{me} asks {'itself' if target == me else target} for key {key}"
        if target in awaited:
            headline += " again"
        is_detour = event.kind == "timer" and bool(awaited)
        reasons = self._rule_of_hop(lookup["path"][-1], target, lookup["key"], lookup["silent"])
        if is_detour:
            silent = awaited[-1]
            cause = f", {self.facts.why_silent(me, silent, me)}" if self.scene.silence(me, silent) else " yet"
            reasons = (f"No reply has come from {silent}{cause}.",)
        said = attest(headline, (*reasons, ""))
        if target == me and not is_detour:
            return said
        return turning(
            said, "query", event.id, major=is_detour or len(lookup["path"]) == 1, why=True, times=MOST_QUERIES
        )

    def _result(self, me: str, key: int, named: str) -> Said:
        owner = self._true_owner(key)
        silence = self.scene.silence(me, named)
        rule = f"{owner} is the first running server at or after the key."
        if named == owner and not silence:
            said = attest(f"Lookup done: {owner} owns key {key}", rule, Kind.LOOKUP)
        else:
            said = attest(f"{me}'s lookup of key {key} returns {named}", f"But {silence}." if silence else rule)
        return turning(said, "finds owner", key, named, major=True, why=True)
