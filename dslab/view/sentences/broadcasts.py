"""The words for a broadcast: who delivers the news, and who passes it on."""

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene, changed_state
from ..words import Attested, Basis, Said, as_written, attest, say, shorten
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
        self._source_of: dict[str, str] = {}  # of the copy that each server delivered
        self._received: set[tuple[str, str]] = set()  # the source and target of each copy that has arrived
        self._reached: set[str] = set()  # those targets
        self._senders = list(dict.fromkeys(m.source for m in self.reading.messages if "text" in m.fields))
        # A user's own message may carry the text under another name.
        self._hides_copies = any("text" not in m.fields and facts.is_users(m.source) for m in self.reading.messages)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        changed = changed_state(event)
        if node.state["news"] is None or {"news", "deliveries"}.isdisjoint(changed):
            if said := tell_plainly(self.facts, event, node, values=False):
                said.basis = Basis.BARE
            return said
        headline = f"{node.id} delivers `{shorten(as_written(node.state['news']), 20)}`"
        reason = self.facts.sends(event, node.id) or "It does not send anything in this step."
        # To store the text in `news` is what the task calls delivering it. Only the course's servers count that.
        return attest(headline, reason) if "news" in changed else say(headline, reason)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, changed, sent = str(event.node), changed_state(event), self.facts.sent_in.get(event.id, [])
        self._addressed.update(m.target for m in sent)
        got = None if event.message is None else self.reading.messages[event.message]
        copy = got if got and "text" in got.fields else None
        if copy and event.kind == "drop":
            self._lost_to.add(copy.target)
        if event.kind not in ("deliver", "timer") or me not in self.nodes:
            return None
        state = self.scene.nodes[me].state
        if copy:
            self._received.add((copy.source, me))
            self._reached.add(me)
        if "sure" in changed and state["sure"]:
            cause = "a timeout" if event.kind == "timer" else f"{self.facts.sender(event)}'s ack"
            reason = "It assumes that no message is lost or takes longer than that." if event.kind == "timer" else ""
            return turning(say(f"After {cause}, {me} is sure everyone has it", reason), "sure", major=True, why=True)
        if said and "news" in changed and state["news"] is not None:
            return self._delivery(event, copy, state["news"], said)
        if said and "deliveries" in changed:
            return turning(say(f"{said[0]} again", said[1]), "delivers again", major=True, why=True)
        if copy and not self.facts.sent_by(event) and state.get("news") is not None:
            text = quoted(copy.fields["text"])
            said = say(f"{me} ignores {text} from {copy.source}", "It has already delivered a message.")
            if self.facts.is_users(me):  # it may count the copies, for example
                said = attest(
                    f"{me} receives {text} from {copy.source}",
                    "It has already delivered a message, and sends nothing now.",
                )
            return turning(said, "ignores copy", text, why=True)
        return turning(said, "sends again") if said and event.kind == "timer" and sent else None

    def _delivery(self, event: Event, copy: MessageRecord | None, news: object, said: Said) -> Said:
        me, text = str(event.node), quoted(news)
        source = copy.source if copy and copy.fields["text"] == news else None
        self._source_of.pop(me, None)
        if source:
            self._source_of[me] = source
        if summary := self._sum_up_relays(news):
            return turning(summary, "all deliver", text, major=True, why=True)
        sent = self.facts.sent_by(event)
        targets = list(dict.fromkeys(m.target for m in sent if m.fields.get("text") == news))
        reason = said[1]
        if targets:
            reason = f"It {'relays' if me in self._reached else 'sends'} the message to {few(targets)}."
        elif not sent and not (self.facts.is_users(me) and me in self._senders):  # it may relay in another step
            reason = "It does not relay the message."
        headline = f"{me} delivers {text} from {source}" if source else f"{me} delivers {text}"
        if targets and me not in self._reached:
            headline = f"{me} delivers and broadcasts {text}"
        return turning(attest(headline, reason), "delivers", me, text, major=bool(targets), why=True, times=5)

    def _sum_up_relays(self, news: object) -> Said | None:
        """Once all running servers have delivered the same message, names those that needed a relayed copy."""
        running = [me for me in self.nodes if self.scene.is_up(me)]
        if not self._senders or any(self.scene.nodes[me].state.get("news") != news for me in running):
            return None
        sender = self._senders[0]
        relayed = [
            me for me in running if me in self._source_of and me != sender and (sender, me) not in self._received
        ]
        if not relayed:
            return None
        relays = list(dict.fromkeys(self._source_of[me] for me in relayed))
        headline = (f"All running servers deliver {quoted(news)}", "All running servers deliver the message")
        return attest(headline, f"{few(relayed)} got it from {few(relays)}, not from the sender {sender}.")

    def tell_situation(self) -> str | None:
        states = {me: self.scene.nodes[me].state for me in self.nodes if self.scene.is_up(me)}
        if any("news" not in state for state in states.values()):
            return None
        news = {me: state["news"] for me, state in states.items()}
        lacking = [me for me in news if news[me] is None]
        if len(lacking) == len(news):
            return Attested("No running server has delivered the message.") if self._addressed else None
        if len({repr(text) for text in news.values() if text is not None}) > 1:
            return Attested("The running servers have delivered different messages.")
        if not lacking:
            return Attested("Every running server has delivered the message.")
        if self._hides_copies or not self._reached.isdisjoint(lacking):  # a copy may be there, but undelivered
            return Attested("Only some running servers have delivered the message.")
        if unsent := [me for me in lacking if me not in self._addressed]:
            having = [me for me in news if me not in lacking]
            verb = "have" if len(having) > 1 else "has"
            return Attested(f"Only {few(having)} {verb} the message. It has not been sent to {few(unsent)}.")
        if lost := [me for me in lacking if me in self._lost_to]:
            return Attested(f"Only some servers have the message: a copy sent to {few(lost)} was lost.")
        return Attested("Only some servers have the message.")
