"""The words for two-phase commit between a transaction manager and resource managers."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import DECIDES, Said, say
from .plain import tell_plainly
from .teller import SoleTeller


class Transactions(SoleTeller):
    """Tells changes of `state`."""

    needs = ("state",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, state, sender, changed = node.id, str(node.state["state"]), self.facts.sender(event), changed_state(event)
        if "state" in changed and state in DECIDES:
            cause = f"It has heard the decision from {sender}." if sender else "It decides this by itself."
            return say(f"{me} {DECIDES[state]} the transaction", self.facts.sends(event, me) or cause)
        if "state" in changed:
            return say(f"{me} is {state}", "It saves this first, and then tells the transaction manager.")
        return tell_plainly(self.facts, event, node, values=False)
