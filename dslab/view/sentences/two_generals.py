"""The words for two generals who decide whether to attack."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, as_written, say
from .plain import tell_plainly
from .teller import SoleTeller


class TwoGenerals(SoleTeller):
    """Tells changes of `decision`."""

    needs = ("decision",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if "decision" not in changed_state(event):
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} decides: `{as_written(node.state['decision'])}`",
            "It can go only by the messages that have reached it.",
        )
