"""The servers of the model of ZooKeeper: their elections, their transactions, and the sessions that they end."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.timers import split_timer
from dslab.sim.wording import listed

from ..scene import changed_state
from ..words import Said, counted, say
from .teller import SILENT, Teller, turning

State = dict[str, Any]


def _change(txn: State) -> str:
    client = txn["session"][0]
    return {
        "open": f"{client}'s session request",
        "close": f"the closing of {client}'s session",
        "set": f"{client}'s write",
        "delete": f"{client}'s `delete` request",
    }.get(txn["op"], f"{client}'s `create` request")


class Ensembles(Teller):
    """Tells the steps of the nodes that have the word "zab" and a `phase`."""

    def tell_event(self, event: Event) -> Said | None:
        if event.id == self.facts.first_start:
            return say("The ensemble starts", "Each server initially votes for itself.")
        if event.kind not in ("deliver", "timer"):
            return None
        me = event.node or ""
        new, old = self.scene.nodes[me].state, self.facts.state_before.get(me, {})
        if "phase" not in new:
            return None
        if not changed_state(event):
            return SILENT
        if new["leader"] != old["leader"] or new["role"] == "looking":
            return self._election(event, me, new, old)
        if old["phase"] != "broadcast":
            return self._recovery(me, new, old)
        return self._broadcast(event, me, new, old)

    def _election(self, event: Event, me: str, new: State, old: State) -> Said:
        if new["role"] == "leader":
            return say(f"{me} is elected", "It does not serve clients until a majority has adopted its log.")
        if new["role"] == "follower":
            return say(
                f"{me} asks to follow {new['leader']}", "It does not serve clients until it has that server's log."
            )
        if old["role"] == "looking":
            return say(
                f"{me} now votes for {new['vote']}", "The most recent log wins, and the highest name breaks a tie."
            )
        headline = f"{me} steps down" if old["role"] == "leader" else f"{me} gives up on {old['leader']}"
        if old["phase"] != "broadcast":
            return say(headline, "It had not started serving clients, and now looks for a leader again.")
        if self.facts.hurried(event):
            why = "Its timer was forced to expire"
        elif event.kind == "deliver":
            why = f"{self.facts.sender(event)} has taken part in another election"
        else:
            why = "Too few followers have replied" if old["role"] == "leader" else "No ping arrived in time"
        return turning(say(headline, f"{why}. It stops serving clients."), "gives up", me, old["epoch"], why=True)

    def _recovery(self, me: str, new: State, old: State) -> Said:
        epoch, leader = f"epoch {{term:{new['accepted_epoch']}}}", new["leader"]
        if new["phase"] == "broadcast" and leader == me:
            why = "Every session's timeout starts afresh." if new["sessions"] else "A majority has its log."
            return turning(say(f"{me} becomes leader in {epoch}", why), "leads", epoch, major=True, why=True)
        if new["phase"] == "broadcast":
            return turning(say(f"{me} follows {leader}", "It now serves clients."), "follows", me, epoch, times=2)
        if new["phase"] == "discovery":
            does = "proposes" if leader == me else "accepts"
            return say(f"{me} {does} {epoch}", "It will not follow a leader from an earlier epoch.")
        if leader == me:
            return say(f"{me} sends out its log", f"A majority has accepted {epoch}.")
        if dropped := sum(txn not in new["log"] for txn in old["log"]):
            said = say(f"{me} drops {counted(dropped, 'transaction')}", f"It makes its log match {leader}'s.")
            return turning(said, "truncates", me, epoch, why=True)
        return say(f"{me} adopts {leader}'s log", "It does not serve clients yet.")

    def _broadcast(self, event: Event, me: str, new: State, old: State) -> Said:
        if committed := new["log"][old["commit_index"] : new["commit_index"]]:
            return self._commit(event, me, committed, [node for node in old["tree"] if node not in new["tree"]])
        if len(new["log"]) == len(old["log"]):
            return SILENT
        change = _change(new["log"][-1])
        if new["role"] == "follower":
            return say(f"{me} logs {change}", "Its tree does not change until this transaction is committed.")
        if event.kind == "timer" and not self.scene.reaches_majority(me):
            client = split_timer(event.detail)[1][0]
            said = say(f"{me} tries to end {client}'s session", f"But {me} cannot reach a majority.")
            return turning(said, "cannot expire", client, why=True)
        return say(f"{me} proposes {change}", "A majority must log it before it takes effect.")

    def _commit(self, event: Event, me: str, committed: list[State], deleted: list[str]) -> Said:
        leads = self.scene.nodes[me].role == "leader"
        if leads and (txn := next((txn for txn in committed if txn["op"] == "close"), None)):
            client = txn["session"][0]
            gone = [path for path in deleted if self.facts.state_before[me]["tree"][path]["owner"] == client]
            why = (
                f"The session's ephemeral node `{gone[0]}` is deleted."
                if gone
                else "The session had no ephemeral node."
            )
            said = say(f"{me} ends {client}'s session", why)
            return turning(said, "expires", txn["zxid"], major=bool(gone), why=bool(gone))
        why = "A majority has logged it." if leads else "The leader has committed it."
        if woken := [m.target for m in self.facts.sent_in.get(event.id, ()) if m.type == "WatchEvent"]:
            why = (
                f"This triggers the {'watches' if woken[1:] else 'watch'} set by {listed(list(dict.fromkeys(woken)))}."
            )
        return say(f"{me} {'commits' if leads else 'applies'} {_change(committed[-1])}", why)
