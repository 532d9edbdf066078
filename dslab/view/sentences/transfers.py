"""The words for a transfer of money: two accounts vote, and commit or abort."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import DECIDES, Said, say
from .plain import tell_plainly
from .teller import SoleTeller


class Transfers(SoleTeller):
    """Tells only what the servers show and send, since they may be a student's."""

    needs = ("state",)

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, state, changed = node.id, str(node.state["state"]), changed_state(event)
        sent = next(iter(self.facts.sent_in.get(event.id, [])), None)
        got = None if event.message is None else self.reading.messages[event.message]
        balance = f"Its balance {'is now' if 'balance' in changed else 'stays at'} {node.state.get('balance')}."
        if sent and sent.type == "Vote" and "yes" in sent.fields:
            return say(
                f"{me} votes {'yes' if sent.fields.get('yes') else 'no'}",
                self.facts.unless_stopped(me, sent.target, f"It is {state}, and tells {sent.target} its vote"),
            )
        if "state" in changed and state in DECIDES:
            cause = f"It has heard from {got.source}." if got else "Its timer has run out."
            return say(
                f"{me} {DECIDES[state]} the transfer",
                f"{cause} {balance}" if "balance" in node.state else self.facts.sends(event, me) or cause,
            )
        if "balance" in changed:
            return say(f"{me} changes its balance", balance)
        if sent and sent.type == "Prepare":
            return say(f"{me} asks the accounts to vote", self.facts.sends(event, me))
        if sent and sent.type == "Ask":
            why = self.scene.silence(me, sent.target)
            return say(
                f"{me} asks {sent.target} for the decision",
                f"It is {state}, and gets no answer while {why}." if why else f"It is {state}, and waits.",
            )
        if got and got.type == "Vote" and "yes" in got.fields:
            return say(
                f"{me} hears that {got.source} votes {'yes' if got.fields.get('yes') else 'no'}",
                f"It has {state} the transfer already." if state in DECIDES else "It has not decided yet.",
            )
        return tell_plainly(self.facts, event, node, values=False)
