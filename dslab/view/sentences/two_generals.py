"""The words for two generals who decide whether to attack."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, as_written, say
from .plain import tell_plainly
from .teller import SoleTeller, turning


class TwoGenerals(SoleTeller):
    """Tells changes of `decision`."""

    needs = ("decision",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if "decision" not in changed_state(event):
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} decides: `{as_written(node.state['decision'])}`",
            "It can rely only on the messages that have reached it.",
        )

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        if "decision" not in changed_state(event):
            return turning(said, "hears", event.id, times=4) if event.kind == "deliver" else None
        if isinstance(missing := self.scene.nodes[event.node].state.get("missing"), int):
            said = say(
                said[0],
                "A message that it expects has not arrived."
                if missing > 0
                else "It has every message it expects, but cannot know if the other general does.",
            )
        return turning(said, "decides", event.node, major=True, why=True)

    def tell_situation(self) -> str | None:
        decisions = [self.scene.nodes[name].state.get("decision") for name in self.nodes]
        if len(decisions) != 2 or None in decisions:
            return None
        return (
            "The two generals have reached "
            f"{'the same decision' if decisions[0] == decisions[1] else 'different decisions'}."
        )
