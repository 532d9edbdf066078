"""The words for groups of servers that each serve some shards of a store."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, in_words, replica_holds, say
from .plain import tell_plainly
from .teller import SoleTeller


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
