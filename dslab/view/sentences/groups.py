"""The words for groups of servers that each serve some shards of a store."""

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, in_words, replica_holds, say
from .plain import tell_plainly
from .teller import SoleTeller, turning


class Groups(SoleTeller):
    """Tells changes of `role`, `serves` and `store`."""

    needs = ("serves",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, changed = node.id, changed_state(event)
        if "role" in changed:
            role, sender = node.state["role"], self.facts.sender(event)
            return say(
                f"{me} becomes {'the' if role == 'leader' else 'a'} {role} in its group",
                f"It does so after a message from {sender}." if sender else "Its election timer has run out.",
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
        if said is None or event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        me, state, changed = event.node, self.scene.nodes[event.node].state, changed_state(event)
        if state.get("role") != "leader":
            return None
        if "role" in changed:
            return turning(said, "leads group", me)
        old = self.facts.state_before.get(me, {})
        now, before = _shards(state), _shards(old)
        if moved := sorted(now ^ before):
            does = "takes over" if moved[0] in now else "gives away"
            said = say(f"{me}'s group {does} shard `{moved[0]}`", said[1])
            return turning(said, "moves shard", event.id, major=True, why=moved[0] in now, times=4)
        if "store" in changed and isinstance(state["store"], dict) and isinstance(old.get("store"), dict):
            for key, value in state["store"].items():
                if str(key)[:1] not in now and value != old["store"].get(key):
                    said = say(f"{me} writes `{key}` outside its shards", "Its group does not serve that key now.")
                    return turning(said, "writes elsewhere", major=True, why=True)
        return None

    def tell_situation(self) -> str | None:
        states = {name: self.scene.nodes[name].state for name in filter(self.scene.is_up, self.nodes)}
        return " ".join(f"{name}'s group serves `{'` and `'.join(sorted(_shards(state)))}`."
                        for name, state in states.items() if state.get("role") == "leader" and _shards(state))


def _shards(state: dict[str, Any]) -> set[str]:
    serves = state.get("serves")
    return set(serves.split()) if isinstance(serves, str) else set()
