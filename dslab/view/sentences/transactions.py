"""The words for two-phase commit between a transaction manager and resource managers."""

from collections.abc import Container

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene, Scene, changed_state
from ..words import DECIDES, Said, say
from .plain import tell_plainly
from .teller import SoleTeller, TurningPoint, turning


class Transactions(SoleTeller):
    """Tells changes of `state`."""

    needs = ("state",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, state, sender, changed = node.id, str(node.state["state"]), self.facts.sender(event), changed_state(event)
        if "state" in changed and state in DECIDES:
            cause = f"It has received the decision from {sender}." if sender else "It decides this on its own."
            said = say(f"{me} {DECIDES[state]} the transaction", self.facts.sends(event, me) or cause)
            return turning(said, "decides", state, sender or me, major=not sender, why=not sender)
        if "state" in changed:
            saves_first = any(m.type == "Prepared" for m in self.facts.sent_once_saved(event))
            said = say(
                f"{me} is {state}",
                "It saves this first, and then tells the transaction manager."
                if saves_first
                else self.facts.sends(event, me) or "",
            )
            return turning(said, "prepares", me)
        return tell_plainly(self.facts, event, node, values=False)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if not isinstance(said, TurningPoint) or said.series != "decides" or event.node not in self.nodes:
            return None
        votes = self.scene.nodes[event.node].state.get("prepared")
        if not isinstance(votes, (dict, list)):
            return None
        return said.retold(say(said[0], f"It has a yes vote from {len(votes)} of {len(self.nodes) - 1} participants."))

    def tell_situation(self) -> str | None:
        managers = [name for name in self.nodes if "prepared" in self.scene.nodes[name].state]
        return commit_situation(self.scene, self.nodes, managers[0]) if managers else None


def commit_situation(scene: Scene, nodes: list[str], coordinator: str, not_in_doubt: Container[str] = ()) -> str | None:
    """Says how a two-phase commit has come out, or who is in doubt and why.

    Args:
        not_in_doubt: participants that have not voted yes or have been told the decision, whatever state they show.
    """
    states = {name: scene.nodes[name].state.get("state") for name in nodes if name != coordinator}
    committed, aborted, prepared = (
        [name for name in states if states[name] == state] for state in ("committed", "aborted", "prepared")
    )
    if committed and aborted:
        return f"{committed[0]} has committed, but {aborted[0]} has aborted."
    if states and len(committed or aborted) == len(states):
        harmless = "" if scene.is_up(coordinator) else f", so none has to wait for {coordinator}"
        return f"All participants have {'committed' if committed else 'aborted'}{harmless}."
    waiting = [name for name in prepared if scene.is_up(name) and name not in not_in_doubt]
    for name in waiting:
        if why := scene.obstacle(coordinator, name) if scene.is_up(coordinator) else scene.condition(coordinator):
            blocked = [name] if scene.is_up(coordinator) else waiting[:3]
            return f"{listed(blocked)} voted yes and must wait for the decision, but {why}."
    return "Participants that voted yes must wait for the decision." if waiting else None
