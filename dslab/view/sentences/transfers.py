"""The words for a transfer of money: two accounts vote, and commit or abort."""

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..words import DECIDES, Attested, Said, attest, say
from .plain import tell_plainly
from .teller import Facts, SoleTeller, turning
from .transactions import commit_situation


class Transfers(SoleTeller):
    """Tells only what the servers show and send, since they may be a student's."""

    needs = ("state",)

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._agreed: set[str] = set()  # the accounts whose yes has reached the coordinator
        self._has_asked_in_vain = False  # an account has asked a coordinator that is still down
        self._voted_yes: set[str] = set()
        self._informed: set[str] = set()  # the accounts that the decision has reached

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, state, changed = node.id, str(node.state["state"]), changed_state(event)
        sent = next(iter(self.facts.sent_by(event)), None)
        got = None if event.message is None else self.reading.messages[event.message]
        balance = f"Its balance {'is now' if 'balance' in changed else 'stays at'} {node.state.get('balance')}."
        if got and got.type == "Vote" and got.fields.get("yes"):
            self._agreed.add(got.source)
        if got and got.type == "Decision":
            self._informed.add(me)
        if sent and sent.type == "Vote" and "yes" in sent.fields:
            return self._vote(node, sent, got)
        if "state" in changed and state in DECIDES:
            cause = f"It has heard from {got.source}." if got else "Its timer has expired."
            said = attest(
                f"{me} {DECIDES[state]} the transfer",
                f"{cause} {balance}" if "balance" in node.state else self.facts.sends(event, me) or cause,
            )
            is_account = "balance" in node.state
            return turning(said, "decides", me, state, major=not (is_account and got), why=is_account)
        if "balance" in changed:
            return turning(attest(f"{me} changes its balance", balance), "changes balance", me, why=True)
        if sent and sent.type == "Prepare":
            return turning(say(f"{me} asks the accounts to vote", self.facts.sends(event, me) or ""), "asks for votes")
        if sent and sent.type == "Ask":
            why = self.scene.silence(me, sent.target)
            self._has_asked_in_vain = self.scene.nodes[sent.target].status == "crashed"
            reason = f"It has already {state}." if state in DECIDES else f"It is {state} and keeps waiting."
            if why:
                reason = f"It is {state} and cannot get a reply while {why}."
            said = attest(f"{me} asks {sent.target} for the decision", reason)
            return turning(said, "asks for decision", why=True)
        if got and got.type == "Vote" and "yes" in got.fields:
            return say(
                f"{me} learns that {got.source} voted {'yes' if got.fields.get('yes') else 'no'}",
                f"It has already {state} the transfer." if state in DECIDES else "It has not decided yet.",
            )
        return tell_plainly(self.facts, event, node, values=False)

    def _vote(self, node: NodeScene, vote: MessageRecord, request: MessageRecord | None) -> Said:
        """Tells an account's vote, and what speaks against a yes."""
        me, state, old = node.id, node.state["state"], self.facts.state_before.get(node.id, {})
        headline, objection = f"{me} votes {'yes' if vote.fields['yes'] else 'no'}", ""
        price = -request.fields.get("change", 0) if request else 0
        if vote.fields["yes"]:
            self._voted_yes.add(me)
        if vote.fields["yes"] and str(old.get("state")) in DECIDES and state == "prepared":
            objection = f"It had already {old['state']} the transfer, but is prepared again."
        elif vote.fields["yes"] and old.get("state") == "new" and old.get("balance", price) < price:
            objection = f"But its balance of {old['balance']} is too low to pay {price}."
        does = f"It is {state} and sends its vote to {vote.target}"
        sends = self.facts.unless_stopped(me, vote.target, does, as_it=True)
        said, is_odd = attest(headline, objection or sends), bool(objection)
        return turning(said, "votes", me, objection, major=is_odd or not vote.fields["yes"], why=is_odd)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes:
            return None
        me, sender = event.node, self.facts.sender(event)
        state, was = self.scene.nodes[me].state.get("state"), self.facts.state_before.get(me, {}).get("state")
        got = {} if event.message is None else self.reading.messages[event.message].fields
        balance = self.facts.state_before.get(me, {}).get("balance")
        if state is None or was is None:
            return None
        if event.kind == "restart":
            said = self._restarts(me, said[0], was, state)
        elif state == "aborted" != was and "change" in got and balance is not None and balance < -got["change"]:
            said = attest(said[0], f"Its balance is too low to pay {-got['change']}.")
        elif state == was or str(state) not in DECIDES:
            return None
        elif event.kind == "timer" and event.detail == "votes" and me not in self._voted_yes:
            said = said.with_reason("Not all votes have arrived in time.")
        elif event.kind == "timer" and was == "prepared" and me in self._voted_yes - self._informed:
            doubt = "It voted yes and does not know the decision."
            total = f" The accounts total {sum(self._balances())} euros." if self._accounts() else ""
            said = attest(f"{me} stops waiting and {DECIDES[str(state)]} on its own", (doubt + total, doubt))
        elif state == "committed" and "yes" in got:
            lacking = [name for name in self.nodes if name != me and name not in self._agreed]
            said = say(said[0], f"But it has no yes from {listed(lacking)}." if lacking else "Every account voted yes.")
        elif got.get("yes") is False:
            said = said.with_reason(f"{sender} voted no, and a single no is enough to abort.")
        else:
            return None
        return turning(said, "decides", me, state, major=True, why=True)

    def _restarts(self, me: str, headline: str, was: object, state: object) -> Said:
        reason = f"Its state is still `{was}`." if state == was else f"Its state was `{was}` and is now `{state}`."
        if state != was and str(was) in DECIDES:
            headline = f"{me} restarts and has forgotten its decision"
        elif (was, state) == ("asking", "aborted") and not self.facts.is_users(me):
            headline, reason = f"{me} restarts and aborts the transfer", "It finds no decision on its disk."
        return attest(headline, reason)

    def tell_situation(self) -> str | None:
        situation = self._situation()
        return Attested(situation) if situation else None

    def _situation(self) -> str | None:
        states = {name: self.scene.nodes[name].state.get("state") for name in self._accounts()}
        coordinators = [name for name in self.nodes if name not in states]
        if len(coordinators) != 1 or not states:
            return None
        not_in_doubt = self.facts.wording.users_nodes - (self._voted_yes - self._informed)
        situation = commit_situation(self.scene, self.nodes, coordinators[0], not_in_doubt)
        if situation is None:
            return None
        if all(str(state) in DECIDES for state in states.values()):
            balances = self._balances()
            terms = " + ".join(map(str, balances))
            return f"{situation} The accounts hold {terms} = {sum(balances)} euros."
        if self.scene.nodes[coordinators[0]].status != "crashed":
            self._has_asked_in_vain = False
        are_all_waiting = all(state == "prepared" and self.scene.is_up(name) for name, state in states.items())
        if self._has_asked_in_vain and are_all_waiting and not_in_doubt.isdisjoint(states):
            return f"Both accounts are blocked. {situation}"
        return situation

    def _accounts(self) -> list[str]:
        return [name for name in self.nodes if "balance" in self.scene.nodes[name].state]

    def _balances(self) -> list[int]:
        return [self.scene.nodes[name].state["balance"] for name in self._accounts()]
