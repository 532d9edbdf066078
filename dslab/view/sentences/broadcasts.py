"""The words for a broadcast: who delivers the news, and who passes it on."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, as_written, say, shorten
from .chats import quoted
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
        self._source_of: dict[str, str | None] = {}  # of the copy that each server delivered; None for the sender
        self._received: set[tuple[str, str]] = set()  # the source and target of each message that has arrived

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        if {"news", "deliveries"}.isdisjoint(changed_state(event)):
            return tell_plainly(self.facts, event, node, values=False)
        return say(
            f"{node.id} delivers `{shorten(as_written(node.state['news']), 20)}`",
            self.facts.sends(event, node.id) or "It does not send anything in this step.",
        )

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, changed, sent = str(event.node), changed_state(event), self.facts.sent_in.get(event.id, [])
        self._addressed.update(m.target for m in sent)
        if event.kind == "drop" and event.message is not None:
            self._lost_to.add(self.reading.messages[event.message].target)
        if event.kind not in ("deliver", "timer") or me not in self.nodes:
            return None
        if source := self.facts.sender(event):
            self._received.add((source, me))
        if "sure" in changed and self.scene.nodes[me].state["sure"]:
            cause = "a timeout" if event.kind == "timer" else f"{self.facts.sender(event)}'s ack"
            reason = "It assumes that no message is lost or takes longer than that." if event.kind == "timer" else ""
            return turning(say(f"After {cause}, {me} is sure everyone has it", reason), "sure", major=True, why=True)
        if said and "news" in changed:
            news, sender = quoted(self.scene.nodes[me].state["news"]), self.facts.sender(event)
            self._source_of[me] = sender or None
            if summary := self._sum_up_relays(news):
                return turning(summary, "all deliver", news, major=True, why=True)
            targets = list(dict.fromkeys(m.target for m in sent if "text" in m.fields))
            reason = "It does not relay the message." if not sent else said[1]
            if targets:
                reason = f"It {'relays' if sender else 'sends'} the message to {few(targets)}."
            headline = f"{me} delivers {news} from {sender}" if sender else f"{me} delivers and broadcasts {news}"
            return turning(say(headline, reason), "delivers", me, news, major=bool(targets), why=True, times=5)
        if said and "deliveries" in changed:
            return turning(say(f"{said[0]} again", said[1]), "delivers again", major=True, why=True)
        text = None if event.message is None else self.reading.messages[event.message].fields.get("text")
        if text and not sent and self.scene.nodes[me].state.get("news") is not None:
            said = say(
                f"{me} ignores {quoted(text)} from {self.facts.sender(event)}", "It has already delivered a message."
            )
            return turning(said, "ignores copy", text, why=True)
        return turning(said, "sends again") if said and event.kind == "timer" and sent else None

    def _sum_up_relays(self, news: str) -> Said | None:
        """Once all running servers have delivered the same message, names those that needed a relayed copy."""
        running = [me for me in self.nodes if self.scene.is_up(me)]
        if any(quoted(self.scene.nodes[me].state.get("news")) != news for me in running):
            return None
        senders = [me for me, source in self._source_of.items() if source is None]
        if len(senders) != 1:
            return None
        relayed = [me for me in running if self._source_of.get(me) and (senders[0], me) not in self._received]
        if not relayed:
            return None
        relays = list(dict.fromkeys(str(self._source_of[me]) for me in relayed))
        headline = (f"All running servers deliver {news}", "All running servers deliver the message")
        return say(headline, f"{few(relayed)} got it from {few(relays)}, not from the sender {senders[0]}.")

    def tell_situation(self) -> str | None:
        news = {me: self.scene.nodes[me].state.get("news") for me in self.nodes if self.scene.is_up(me)}
        lacking = [me for me in news if news[me] is None]
        if len(lacking) == len(news):
            return "No running server has delivered the message." if self._addressed else None
        if len({repr(text) for text in news.values() if text is not None}) > 1:
            return "The running servers have delivered different messages."
        if unsent := [me for me in lacking if me not in self._addressed]:
            having = [me for me in news if me not in lacking]
            verb = "have" if len(having) > 1 else "has"
            return f"Only {few(having)} {verb} the message. It has not been sent to {few(unsent)}."
        if lost := [me for me in lacking if me in self._lost_to]:
            return f"Only some servers have the message: a copy sent to {few(lost)} was lost."
        return "Only some servers have the message." if lacking else "Every running server has delivered the message."
