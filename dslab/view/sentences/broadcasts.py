"""The words for a broadcast: who delivers the news, and who passes it on."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, as_written, say, shorten
from .plain import tell_plainly
from .teller import Facts, SoleTeller, turning
from .waits import few


class Broadcasts(SoleTeller):
    """Tells changes of `news` and `deliveries`."""

    needs = ("news",)

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._addressed: set[str] = set()
        self._lost_to: set[str] = set()

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if {"news", "deliveries"}.isdisjoint(changed_state(event)):
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} delivers `{shorten(as_written(node.state['news']), 20)}`",
            self.facts.sends(event, node.id) or "It sends no message in this step.",
        )

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, changed, sent = str(event.node), changed_state(event), self.facts.sent_in.get(event.id, [])
        self._addressed.update(m.target for m in sent)
        if event.kind == "drop" and event.message is not None:
            self._lost_to.add(self.reading.messages[event.message].target)
        if said is None or event.kind not in ("deliver", "timer") or me not in self.nodes:
            return None
        if "sure" in changed and self.scene.nodes[me].state["sure"]:
            cause = "Its timer has run out." if event.kind == "timer" else f"{self.facts.sender(event)} has answered."
            return turning(say(f"{me} is sure that all have the message", cause), "sure", major=True, why=True)
        if "news" in changed:
            news = self.scene.nodes[me].state["news"]
            return turning(said, "delivers", event.kind, bool(sent), news, major=True, why=True)
        if "deliveries" in changed:
            return turning(say(f"{said[0]} again", said[1]), "delivers again", major=True, why=True)
        return turning(said, "sends again") if event.kind == "timer" and sent else None

    def tell_situation(self) -> str | None:
        news = {me: self.scene.nodes[me].state.get("news") for me in self.nodes if self.scene.is_up(me)}
        lacking = [me for me in news if news[me] is None]
        if len(lacking) == len(news):
            return "No running server has delivered the message." if self._addressed else None
        if len({repr(text) for text in news.values() if text is not None}) > 1:
            return "The running servers have delivered different messages."
        if unsent := [me for me in lacking if me not in self._addressed]:
            return f"Only some have the message: nobody has sent it to {few(unsent)}."
        if lost := [me for me in lacking if me in self._lost_to]:
            return f"Only some have the message: a message to {few(lost)} was lost."
        return "Only some have the message." if lacking else "Every running server has delivered the message."
