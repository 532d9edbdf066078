"""The words for replicas that apply a log and answer reads by themselves."""

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state, index_of
from ..words import Said, replica_holds, say
from .plain import tell_plainly
from .teller import SoleTeller, turning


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

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind != "deliver" or event.node not in self.nodes or changed_state(event):
            return None
        sent = self.facts.sent_in.get(event.id, [])
        if self.facts.sender(event) not in self.scene.clients or len(sent) != 1 or not sent[0].fields.get("ok"):
            return None
        applied = self._applied()
        have, most = applied[event.node], max(applied.values())
        said = say(f"{event.node} answers from its own replica", f"It has applied only {have} of {most} commands.")
        return turning(said, "answers alone", have < most, major=have < most, why=have < most)

    def tell_situation(self) -> str | None:
        applied = self._applied()
        most = max(applied.values())
        if behind := [name for name in applied if applied[name] < most]:
            who = listed(behind) if len(behind) <= 3 else f"{len(behind)} replicas"
            return f"{who} {'have' if behind[1:] else 'has'} not applied the latest command."
        return "All replicas have applied the same number of commands." if most else None

    def _applied(self) -> dict[str, int]:
        return {name: index_of(self.scene.nodes[name].state.get("applied")) for name in self.nodes}
