"""The words for a broadcast: who delivers the news, and who passes it on."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, as_written, say, shorten
from .plain import tell_plainly
from .teller import SoleTeller


class Broadcasts(SoleTeller):
    """Tells changes of `news` and `deliveries`."""

    needs = ("news",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if {"news", "deliveries"}.isdisjoint(changed_state(event)):
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} delivers `{shorten(as_written(node.state['news']), 20)}`",
            self.facts.sends(event, node.id) or "It sends no message in this step.",
        )
