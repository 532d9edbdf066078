"""The words for groups of servers that each serve some shards of a store."""

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, in_words, replica_holds, say
from .plain import tell_plainly
from .teller import Facts, SoleTeller, turning


class Groups(SoleTeller):
    """Tells changes of `role`, `serves` and `store`."""

    needs = ("serves",)

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.writers: dict[tuple[str, Any], str] = {}  # by client and number, the leader that first ran a write

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, changed = node.id, changed_state(event)
        if "role" in changed:
            role, sender = node.state["role"], self.facts.sender(event)
            return say(
                f"{me} becomes {'the' if role == 'leader' else 'a'} {role} in its group",
                f"It has just received a message from {sender}." if sender else "Its election timer has expired.",
            )
        if "serves" in changed:
            return say(
                f"{me} now serves `{in_words(node.state['serves'] or [])}`", replica_holds(node.state.get("store"))
            )
        if "store" in changed:
            return say(f"{me} applies a committed command", replica_holds(node.state.get("store")))
        return (
            tell_plainly(self.facts, event, node, values=False)
            if self.facts.sender(event) in self.scene.clients
            else None
        )

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        me, state, changed = event.node, self.scene.nodes[event.node].state, changed_state(event)
        if state.get("role") != "leader" or "serves" not in state:
            return None
        replied = self._gets_parcel(event, me) or self._replies(event, me)
        if said is None:
            return replied
        if "role" in changed:
            return turning(said, "leads group", me)
        old = self.facts.state_before.get(me, {})
        now, before = _shards(state), _shards(old)
        if moved := sorted(now ^ before):
            does = "takes over" if moved[0] in now else "hands over"
            said = say(f"{me}'s group {does} shard `{moved[0]}`", said[1])
            return turning(said, "moves shard", event.id, major=True, why=moved[0] in now, times=4)
        if "store" in changed and isinstance(state["store"], dict) and isinstance(old.get("store"), dict):
            for key, value in state["store"].items():
                if str(key)[:1] not in now and value != old["store"].get(key):
                    said = say(f"{me} writes `{key}` outside its shards", "Its group does not serve that key now.")
                    return turning(said, "writes elsewhere", major=True, why=True)
        return replied

    def _gets_parcel(self, event: Event, me: str) -> Said | None:
        parcel = None if event.message is None else self.reading.messages[event.message].fields.get("command")
        if not isinstance(parcel, dict) or "shard" not in parcel:
            return None
        table = "and the table of" if parcel.get("replies") else "but no"
        said = say(f"{me} gets the data for shard `{parcel['shard']}`", f"It contains the keys {table} past replies.")
        return turning(said, "parcel", parcel["shard"], why=True)

    def _replies(self, event: Event, me: str) -> Said | None:
        """Tells a leader's reply to a write, to its retry, or to a request for another group's shard."""
        replies = [sent for sent in self.facts.sent_in.get(event.id, []) if sent.fields.get("ok") is True]
        if len(replies) != 1:
            return None
        client, fields, has_written = replies[0].target, replies[0].fields, "store" in changed_state(event)
        holds = replica_holds(self.scene.nodes[me].state.get("store"))
        if fields["result"] == "wrong group":
            said = say(f"{me} rejects {client}'s request", "Its group does not serve that shard now.")
            return turning(said, "refuses", me, why=True)
        if first := self.writers.get((client, fields["number"])):
            does = "does not recognise" if has_written else "writes nothing for"
            said = say(f"{me} {does} {client}'s retry", f"That request has already run at {first}. {holds}")
            return turning(said, "retried", does, major=True, why=True)
        if not has_written:
            return None
        self.writers[client, fields["number"]] = me
        return turning(say(f"{me}'s group commits {client}'s write", holds), "writes", event.id, why=True)

    def tell_situation(self) -> str | None:
        states = {name: self.scene.nodes[name].state for name in filter(self.scene.is_up, self.nodes)}
        return " ".join(
            f"{name}'s group serves `{'` and `'.join(sorted(_shards(state)))}`."
            for name, state in states.items()
            if state.get("role") == "leader" and _shards(state)
        )


def _shards(state: dict[str, Any]) -> set[str]:
    serves = state.get("serves")
    return set(serves.split()) if isinstance(serves, str) else set()
