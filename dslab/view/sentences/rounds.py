"""The words for protocols in rounds: who tells whom what, who changes its mind, who decides."""

from __future__ import annotations

from collections import Counter
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Kind, Said, say, without_none
from .agreement import faulty_servers
from .ballots import brief as brief_value
from .leaders import out_of_reach
from .teller import Teller, turning


class Rounds(Teller):
    """Tells changes of `round`, `step` and `value` (randomised consensus), of `heard`, `decision` and `decided`."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        fields, me = node.fields, node.id
        for name in ("decided", "decision"):
            if name in changed and fields[name] is not None:
                return self._decides(event, node, brief(fields[name]))
        if "round" in changed and "step" in fields:
            return self._new_round(node, is_first=not old.get("round"))
        if "step" in changed and fields["step"] == "propose" and isinstance(fields.get("proposals"), dict):
            mine = _latest(fields["proposals"]).get(me)
            in_round = f" in round {fields['round']}" if "round" in fields else ""
            if mine is None:
                said = say(f"{me} proposes nothing{in_round}", "It did not see a majority for any value.")
                return turning(said, "proposes nothing", why=True)
            headline = f"{me} proposes `{brief(mine)}`{in_round}"
            return turning(say(headline, "A majority of the servers prefer this value."), "proposes", mine, why=True)
        if ("reports" in changed or "proposals" in changed) and event.message is not None:
            record = self.reading.messages[event.message]
            sent = record.fields.get("value")
            if record.type == "Proposal":
                what = "proposes nothing" if sent is None else f"proposes `{brief(sent)}`"
            else:
                what = f"prefers `{brief(sent)}`"
            return say(f"{me} hears that {record.source} {what}",
                       f"The message belongs to round {record.fields.get('round')}.")
        if "heard" in changed and isinstance(fields.get("heard"), dict):
            return self._hears_of(event, node, old)
        if "proposals" in fields and event.message is not None:
            record = self.reading.messages[event.message]
            if record.type == "Proposal":
                return say(f"{me} receives a proposal from {record.source}",
                           f"It is for round {record.fields.get('round')}, and {me} no longer needs it.", Kind.ARRIVAL)
        return None

    def _new_round(self, node: NodeScene, is_first: bool) -> Said:
        me, fields = node.id, node.fields
        if "value" not in fields:
            return turning(say(f"{me} moves to round {fields['round']}", ""), "next round")
        value, reason = brief(fields["value"]), ""
        if is_first:
            said = say(f"{me} starts out preferring `{value}`", "It tells the others and waits for their values.")
            return turning(said, "prefers", value)
        if fields.get("tossed"):
            reason = "No proposal that it received had a value, so it tossed a coin."
        elif "tossed" in fields:
            reason = f"A server proposed `{value}`, so {me} adopts that value."
        said = say(f"{me} moves to round {fields['round']} with `{value}`", reason)
        return turning(said, "next round", bool(fields.get("tossed")), why=True)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
        decision, heard = _decision(node.fields), node.fields.get("heard")
        if decision is not None and decision != _decision(old):
            if node.role == "commander":
                return turning(say(f"The commander {node.id} orders `{brief(decision)}`", ""), "orders")
            if isinstance(heard, dict):
                said = self._tally(node, heard, said[0])
            order = heard.get(self.nodes[0]) if isinstance(heard, dict) else None
            return None if node.traitor else turning(said, "decides", decision, order, major=True, why=True)
        got = None if event.message is None else self.reading.messages[event.message]
        if got and got.forged and "value" in got.forged and got.forged["value"] != got.fields.get("value"):
            lie = said.with_reason(f"That is a lie: {got.source} should have sent `{brief(got.forged['value'])}`.")
            return turning(lie, "lie", got.source, major=True, why=True)
        if got and "path" in got.fields and heard != old.get("heard"):
            return turning(said, "hears order", len(got.fields["path"]), got.fields.get("value"), times=4)
        return None

    def _tally(self, node: NodeScene, heard: dict[str, Any], headline: str) -> Said:
        """Compares a general's decision with the orders that it has heard."""
        decision, counts = brief(_decision(node.fields)), Counter(map(brief, heard.values()))
        if len(heard) == len(self.nodes) - 1:
            if 2 * counts[decision] > len(heard):
                headline = f"{node.id} follows the majority: `{decision}`"
            elif 2 * max(counts.values(), default=0) <= len(heard):
                headline = f"{node.id} sees a tie and defaults to `{decision}`"
        values = [f"`{value}` {({1: 'once', 2: 'twice'}).get(count, f'{count} times')}"
                  for value, count in counts.items()]
        return say(headline, f"It has received {listed(values)}." if values else "It has no record of any order.")

    def tell_situation(self) -> str | None:
        nodes = [self.scene.nodes[name] for name in self.nodes]
        correct = [node for node in nodes if node.status == "up" and not node.traitor]
        decided = [(node.id, value) for node in correct if (value := _decision(node.fields)) is not None]
        faulty = faulty_servers(self.scene)
        for name, value in decided:
            first, expected = decided[0]
            if value != expected:
                return f"{faulty}{first} has decided `{brief(expected)}`, but {name} has decided `{brief(value)}`."
        if decided and len(decided) == len(correct):
            return f"{faulty}All correct running servers have decided `{brief(decided[0][1])}`."
        if "step" in nodes[0].fields and 2 * len(self.scene.running()) <= len(nodes):
            return f"{out_of_reach(self.scene, self.nodes)}, so no server can reach a majority."
        return faulty.strip()

    def _decides(self, event: Event, node: NodeScene, what: str) -> Said:
        if isinstance(node.fields.get("heard"), dict) and node.fields["heard"]:
            return say(f"{node.id} decides on `{what}`", "It works this out from the values that it has received.")
        if event.message is None:
            return say(f"{node.id} decides on `{what}`", self.facts.sends(event, node.id) or "Its timer has expired.")
        reason = "It has received this value from enough servers." if "decided" in node.fields else ""
        return say(f"{node.id} decides on `{what}`", reason)

    def _hears_of(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before = old.get("heard") if isinstance(old.get("heard"), dict) else {}
        new = [key for key in node.fields["heard"] if key not in (before or {})]
        if event.message is None or not new:
            return None
        path = new[0].split(" ")
        sender, said = self.facts.sender(event), brief(node.fields["heard"][new[0]])
        if len(path) == 1:
            others = [key for key in node.fields["heard"] if key != node.id]
            return say(f"{node.id} hears the value `{said}` from {sender}",
                       f"So far, it has heard from {listed(others)}.")
        return say(
            f"{sender} tells {node.id} that {path[-2]} said `{said}`",
            f"{node.id} has only {sender}'s word for this.",
        )


def brief(value: Any) -> str:
    """Write a value in a few characters. In these protocols, None stands for no value."""
    return brief_value(without_none(value))


def _decision(fields: dict[str, Any]) -> Any:
    return fields.get("decided", fields.get("decision"))


def _latest(table: dict[str, Any]) -> dict[str, Any]:
    """The newest of {round: {node: value}}, or the table itself if it has no rounds."""
    inner = list(table.values())
    return inner[-1] if inner and isinstance(inner[-1], dict) else table
