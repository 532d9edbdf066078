"""The words for replicas that apply a log and answer reads by themselves."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, replica_holds, say
from .plain import tell_plainly
from .teller import SoleTeller


class LocalReads(SoleTeller):
    """Tells changes of `applied`, and log entries that have to wait."""

    needs = ("applied",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if "applied" not in changed_state(event):
            if event.message is not None and self.reading.messages[event.message].type == "Ordered":
                return say(
                    f"{node.id} gets log entries from {self.facts.sender(event)}", "It applies none of them now."
                )
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} applies the log up to command {node.state['applied']}", replica_holds(node.state.get("values"))
        )
