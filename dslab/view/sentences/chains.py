"""The words for primary and backup, a view service, and chains: who takes which role, and what an answer waits for."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from dslab.sim import Event

from ..scene import STATUS, WORLD, NodeScene, Scene, changed_state
from ..words import Kind, Said, attest, counted, payload, say
from .teller import Facts, Teller, turning

CHAIN = ("head", "middle", "tail")
PAIR = ("primary", "backup", "idle")
ARRANGING = frozenset({"chain", "view", "role", "at_work"})
PLACES = {
    "head": "It puts the updates in order and passes them on.",
    "middle": "It passes each update on to the next server.",
    "tail": "It is the last to receive each update, and it answers reads.",
}


class Chains(Teller):
    """Tells changes of `view` [number, primary, backup], of the `role` primary or backup with `tag`, `ready` and `run`
    (how many operations a server has run), and of the role head, middle or tail with
    `chain`, `hist` and `acknowledged`.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.answered: set[tuple[str, str]] = set()     # (client, number of its request)
        self.answered_with_backup: set[tuple[str, str]] = set()  # those that the backup had run before the reply
        self.told_done: set[tuple[str, str]] = set()    # as `answered`, with the replies that leave after a disk write
        self.situation: str | None = None
        self.confirmed = 0      # the last view that a primary has confirmed; a hasty service's `at_work` runs ahead
        self.at_tail = 0        # how many updates have reached a tail

    def tell_event(self, event: Event) -> None:
        for record in self.facts.sent_in.get(event.id, ()):
            if record.type == "ClientReply" and record.fields.get("ok"):
                self.told_done.add((record.target, str(record.fields.get("number"))))
        if event.kind == "deliver" and "at_work" in (fields := self.scene.nodes[event.node or ""].fields):
            ping = self.reading.messages[event.message or 0]
            if ping.type == "Ping" and [ping.fields.get("number"), ping.source] == _view(fields)[:2]:
                self.confirmed = _view(fields)[0]
                self.situation = self._arrangement()
        if event.kind in STATUS or event.kind in WORLD or ARRANGING.intersection(changed_state(event)):
            self.situation = self._arrangement()

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        node = self.scene.nodes[event.node]
        if said and event.kind == "timer" and "silent" in node.fields:
            return self._verdict(node, said)
        if node.role == "backup" and self._got(event) == "Forward" and "store" in changed_state(event):
            return self._rerun_at_backup(event, node)
        for record in self.facts.sent_in.get(event.id, ()):
            if record.type == "Forward" and self.scene.nodes[record.target].role == "primary":
                said = say(f"{node.id} forwards a request to {record.target}",
                           "But that server is no longer its backup.")
                return turning(said, "forwards in vain", major=True, why=True)
            if record.type == "ClientReply" and record.fields.get("ok"):
                return self._reply(event, node, record.target, str(record.fields.get("number")))
        return None

    def _verdict(self, node: NodeScene, said: Said) -> Said | None:
        """Explains a chain or a pair that has lost a server, and a new primary that may lack data."""
        old = self.facts.before.get(node.id, {})
        gone = [name for name in _members(old.get("chain")) if name not in _members(node.fields.get("chain"))]
        (number, primary, backup), (_, successor, _) = _view(old), _view(node.fields)
        if gone:
            reason = f"It believes that {gone[0]} has failed. {self.facts.really(node.id, gone[0])}"
        elif backup and successor == primary and backup != _view(node.fields)[2]:
            reason = f"The view service has given up on {backup}. {self.facts.really(node.id, backup)}"
        elif primary is None or successor in (None, primary):
            return None
        elif successor != backup:
            reason = f"But {successor} was not the backup, so it may lack {primary}'s data."
        elif self.confirmed != number:
            reason = f"But {primary} has not confirmed that {successor} has its data."
        else:
            reason = f"{primary} is silent, and {successor} was its backup. {self.facts.really(node.id, primary)}"
        return turning(said.with_reason(reason), "fails over", gone, successor, major=True, why=True)

    def _rerun_at_backup(self, event: Event, backup: NodeScene) -> Said | None:
        """Tells that a backup's store changes for a request that a primary has already answered."""
        client, number, command = self.reading.messages[event.message or 0].fields["operation"]
        if (client, str(number)) not in self.answered_with_backup:
            return None
        said = say(f"{backup.id} runs {client}'s `{payload(command)}` a second time",
                   "It does not recognise the retry, so its store changes.")
        return turning(said, "reruns as backup", client, number, major=True, why=True)

    def _reply(self, event: Event, node: NodeScene, client: str, number: str) -> Said | None:
        """Explains a reply to a retry, to a read in a chain, or one that a server gives on its own."""
        me, chain, is_repeated = node.id, _members(node.fields.get("chain")), (client, number) in self.answered
        self.answered.add((client, number))
        if self._got(event) == "Forwarded":
            self.answered_with_backup.add((client, number))
        is_direct, changed = self.facts.sender(event) == client, changed_state(event)
        if is_repeated and node.role == "primary" and "store" in changed:
            said = say(f"{me} runs {client}'s request a second time", "The retry changes the store again.")
        elif is_repeated and node.role == "primary" and "run" in changed:
            said = say(f"{me} replies to {client}'s retry",
                       f"The request has already run, so {me}'s store does not change.")
        elif not is_repeated and chain and chain[-1] != me:
            place = f"as the {node.role}" if me in chain else "from outside the chain"
            said = say(f"{me} replies to {client} {place}", f"It does not wait for the tail {chain[-1]}.")
        elif is_direct and node.role == "primary" and (backup := _view(node.fields)[2]):
            said = say(f"{me} replies to {client} on its own", f"It does not wait for {backup}.")
        elif is_direct and node.role == "tail" and not is_repeated and "hist" not in changed:
            said = say(f"{me} replies to {client} without asking the master",
                       self._lag(node) or "It does not check that it is still the tail.")
        elif node.role == "tail" and self._got(event) == "YouAre":
            said = say(f"{me} answers {client}'s read as the tail",
                       self._lag(node) or "The master has confirmed that it is still the tail.")
        else:
            return None
        return turning(said, "replies", is_repeated, major=True, why=True)

    def _lag(self, tail: NodeScene) -> str:
        """Says which update a tail lacks, and whether another tail has confirmed it."""
        has = len(_updates(tail.fields))
        ahead = [node for node in self.scene.nodes.values() if len(_updates(node.fields)) > has]
        if node := max(ahead, key=lambda node: node.role == "tail", default=None):
            update = _updates(node.fields)[has]
            why = "is not committed until it reaches the tail"
            if node.role == "tail":
                why = f"{node.id} has applied as the tail"
            elif isinstance(update, list) and tuple(map(str, update[:2])) in self.told_done:
                why = f"has already been confirmed to {update[0]}"
            return f"It lacks `{_command(update)}`, which {why}."
        return ""

    def tell_situation(self) -> str | None:
        return self.situation

    def _arrangement(self) -> str | None:
        """Says which roles the master has given out, and what keeps them from working."""
        servers = [self.scene.nodes[name] for name in self.nodes if self.scene.is_up(name)]
        master = next((node for node in servers if "silent" in node.fields), None)
        if master is None:
            return None
        if chain := _members(master.fields.get("chain")):
            text = f"The chain is {'' if chain[1:] else 'just '}{' → '.join(chain)}"
            for node in servers:
                if node.role in CHAIN and node.id not in chain:
                    return f"{text}, but {node.id} still believes that it is the {node.role}."
            why = self.scene.condition(chain[0]) or self._broken_link(chain)
            return f"{text}, but {why}, so new updates get stuck." if why else f"{text}."
        number, primary, backup = _view(master.fields)
        if primary is None:
            return None
        text = f"The primary is {primary}, with {f'backup {backup}' if backup else 'no backup'}"
        for node in servers:
            if node.role == "primary" and node.id != primary:
                return f"{text}, but {node.id} still believes that it is the primary."
        if why := self.scene.condition(str(primary)):
            unconfirmed = "" if self.confirmed == number else " This view is not confirmed."
            stopped = self.scene.condition(str(backup))
            if stopped and self.scene.nodes[primary].status == self.scene.nodes[backup].status:
                return f"The primary {primary} and its backup {backup} are both {self.scene.status_word(primary)}."
            return f"{text}, but {why} and {stopped}." if stopped else f"{text}, but {why}.{unconfirmed}"
        why = self.scene.silence(str(primary), str(backup)) if backup else None
        return f"{text}, but {why}." if why else f"{text}."

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        view = node.fields.get("view")
        if isinstance(view, list) and len(view) == 3 and isinstance(view[0], int):
            if "silent" in node.fields:
                return self._service(event, node, old, changed)
            if node.role in PAIR:
                return self._pair(event, node, old, changed)
        if "silent" in node.fields and "chain" in node.fields:
            return self._master(event, node, changed)
        if node.role in CHAIN:
            return self._link(event, node, old, changed)
        if old.get("role") in CHAIN:
            said = say(f"{node.id} learns that it is out of the chain", "The master has formed a chain without it.")
            return turning(said, "leaves chain", node.id)
        if "chain" in changed and node.role and node.id not in (chain := _members(node.fields["chain"])) and chain:
            return say((f"{node.id} learns of the chain {' → '.join(chain)}", f"{node.id} learns of a new chain"),
                       "It is not part of this chain.")
        return None

    def _service(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        (number, primary, backup), before = _view(node.fields), _view(old)
        if "view" in changed and number:
            pair = f"View {number} has primary {primary} and {f'backup {backup}' if backup else 'no backup'}."
            if before[1] is None:
                return turning(say(f"The view service makes {primary} the primary", pair), "first primary")
            if before[1] != primary:
                return say(f"The view service makes {primary} the primary",
                           f"It believes that {before[1]} has failed. {self.facts.really(node.id, before[1])}")
            said = say(f"The view service makes {backup} the backup" if backup else f"{primary} now has no backup",
                       pair)
            return turning(said, "changes backup", backup, major=True)
        if "at_work" in changed and event.kind == "timer" and self.confirmed != number:
            return say(f"The view service treats view {number} as confirmed", f"But {primary} has not confirmed it.")
        if "at_work" in changed:
            return say(f"{primary} confirms view {node.fields['at_work']}",
                       "From now on, its backup is allowed to take over." if backup else "This view has no backup.")
        return self._silence(event, node, changed)

    def _pair(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, view = node.id, node.fields, _view(node.fields)
        number = view[0]
        as_primary = (f"Its backup is {view[2]}, which still needs a copy of the data." if view[2]
                      else "It has no backup.")
        if "role" in changed and old.get("role") in PAIR and node.role != old["role"]:
            reason = {
                "primary": as_primary,
                "backup": f"{view[1]} sends it all the data, and then every operation.",
            }.get(str(node.role), f"{view[1]} is the primary, and {me} is not its backup.")
            if node.role == "backup" and (why := self.scene.silence(me, str(view[1]))):
                reason = f"It needs all the data from {view[1]}, but {why}."
            role = f"the {node.role}" if node.role != "idle" else "idle"
            return say(f"{me} is {role} in view {number}", reason)
        if "view" in changed and number:
            reason = as_primary if node.role == "primary" else f"The primary is {view[1]}."
            return say(f"{me} learns of view {number}", reason)
        if "ready" in changed and fields["ready"] is True:
            return say(
                f"{view[2] or 'The backup'} now has {me}'s data",
                f"{me} does not know that {why}." if (why := self.scene.condition(str(view[2]))) else
                "If one of the two crashes, the other still has the data.",
            )
        run, before = fields.get("run"), old.get("run")
        if "run" in changed and isinstance(run, int) and isinstance(before, int) and run > before:
            if node.role == "primary":
                confirmed = self.facts.sender(event) == view[2]
                backup = f"{view[2]} has run it, too." if confirmed else f"It does not wait for {view[2]}."
                said = say(f"{me} runs operation {run} and replies",
                           backup if view[2] else "It has no backup to wait for.")
                return turning(said, "runs as primary", why=True)
            if "tag" not in changed and self._got(event) != "Transfer":
                said = say(f"{me} runs operation {run} as backup",
                           "The primary may reply to the client only after this step.")
                return turning(said, "runs as backup")
        if "tag" in changed and node.role == "backup":
            said = say(f"{me} copies {view[1]}'s data", "It can take over once the primary has confirmed this view.")
            return turning(said, "copies data", me, why=True)
        if self._got(event) == "Transfer":
            return say(f"{me} receives {self.facts.sender(event)}'s data",
                       "A primary sends all its data to a new backup.", Kind.ARRIVAL)
        return None

    def _master(self, event: Event, node: NodeScene, changed: list[str]) -> Said | None:
        chain = _members(node.fields.get("chain"))
        if "chain" in changed and chain:
            first = (f"{chain[0]} is the head and {chain[-1]} is the tail." if chain[1:]
                     else f"{chain[0]} is its only server.")
            what = f"the chain {' → '.join(chain)}" if chain[1:] else f"a chain of just {chain[0]}"
            said = say((f"The master forms {what}", "The master forms a new chain"), first)
            return turning(said, "makes chain", chain)
        return self._silence(event, node, changed)

    def _silence(self, event: Event, node: NodeScene, changed: list[str]) -> Said | None:
        """Who watches counts how long each server has been silent."""
        silent, me = node.fields.get("silent"), "The master" if "chain" in node.fields else "The view service"
        if why := self.scene.condition(self.facts.sender(event) or ""):
            return say(f"{me} hears from {self.facts.sender(event)}",
                       f"The message was sent earlier, and {why} now.", Kind.CONTACT)
        if "silent" not in changed or not isinstance(silent, dict):
            return None
        if event.kind == "deliver":
            reason = f"It resets its count of how long {self.facts.sender(event)} has been silent."
            return say(f"{me} hears that {self.facts.sender(event)} is alive", reason)
        longest = max((ticks for ticks in silent.values() if isinstance(ticks, int)), default=0)
        if longest < 2:
            return say(f"{me} checks for silent servers", "None of the servers that it monitors is overdue yet.")
        who = [server for server, ticks in silent.items() if ticks == longest]
        return say(f"{me} checks for silent servers",
                   f"{who[0]} has been silent for {longest} checks. {self.facts.really(node.id, who[0])}")

    def _link(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, role, fields = node.id, str(node.role), node.fields
        chain, updates, had = _members(fields.get("chain")), _updates(fields), _updates(old)
        if chain[-1:] == [me]:
            self.at_tail = max(self.at_tail, len(updates))
        if "chain" in changed and chain == [me]:
            return say(f"{me} is now the only server in the chain", "It is both the head and the tail.")
        if "role" in changed and old.get("role") not in (None, node.role):
            return say(f"{me} is now the {role} of the chain", PLACES[role])
        after = dict(pairwise(chain)).get(me)
        if "chain" in changed and chain:
            said = self._resending(event, f"{me} remains the {role} of the new chain", after, old)
            if any(record.type == "Update" for record in self.facts.sent_in.get(event.id, ())):
                return turning(said, "resends", major=True, why=True)
            return said
        if len(updates) > len(had) + (self._got(event) != "History"):
            said = say(
                f"{me}, the {role}, copies {counted(len(updates), 'update')}",
                "It has to catch up with the servers before it in the chain.",
            )
            return turning(said, "catches up", me, why=True)
        if len(updates) > len(had):
            what = _command(updates[-1])
            reason = {
                "head": f"It passes the update down the chain and {self._who_replies(event)}.",
                "tail": "The update has now passed through the whole chain, so the tail replies.",
            }.get(role, f"It passes the update on to {after or 'the next server'}.")
            before, sender = dict(pairwise(chain[::-1])).get(me), self.facts.sender(event)
            if chain == [me]:
                reason = "It is the only server in its chain, so it is also the tail."
            elif after and (why := self.scene.obstacle(me, after)):
                reason = f"It passes the update on, but {why}."
            elif role == "head" and (why := self._broken_link(chain)):
                reason = f"It passes the update down the chain, but {why}."
            headlines = f"{me}, the {role} server, applies `{what}`", f"{me}, the {role} server, applies an update"
            said = say(headlines, reason)
            if sender and before not in (None, sender):
                said = attest(headlines, f"The update came from {sender}, and has skipped {before}.")
            return turning(said, f"takes as {role}", what, major=role == "tail", why=role == "tail",
                           times=2 if role == "tail" else 1)
        known = fields.get("acknowledged")
        if "acknowledged" in changed and isinstance(known, int) and known:
            if known > self.at_tail and fields.keys() >= {"chain", "hist"}:
                return attest(f"{me} treats update {known} as acknowledged",
                              "But that update has not reached the tail.")
            return say(f"{me} learns that update {known} reached the tail", "It never has to send this update again.")
        return None

    def _who_replies(self, event: Event) -> str:
        sent = [*self.facts.sent_in.get(event.id, ()), *self.facts.sent_once_saved(event)]
        replies = any(record.type == "ClientReply" for record in sent)
        return "replies without waiting" if replies else "leaves the reply to the tail"

    def _resending(self, event: Event, headline: str, successor: str | None, old: dict[str, Any]) -> Said:
        """Tells whether a server in a new chain sends its successor every update that is still open."""
        node = self.scene.nodes[str(event.node)]
        if successor and (why := self.scene.obstacle(node.id, successor)):
            return say(headline, f"It has to pass updates on to {successor}, but {why}.")
        if not successor or "acknowledged" not in old:
            return say(headline, PLACES[str(node.role)])
        sent = [m.fields.get("request") for m in self.facts.sent_by(event) if m.target == successor]
        if missed := [update for update in _updates(node.fields)[old["acknowledged"]:] if update not in sent]:
            what = _command(missed[0])
            return attest(headline, f"The tail has not acknowledged `{what}`, yet it is not sent to {successor}.")
        return say(headline, f"It sends {successor} all updates that the tail has not acknowledged yet.")

    def _got(self, event: Event) -> str | None:
        return None if event.message is None else self.reading.messages[event.message].type

    def _broken_link(self, chain: list[str]) -> str | None:
        return next(filter(None, (self.scene.obstacle(*link) for link in pairwise(chain))), None)


def is_unchained(server: str, scene: Scene) -> bool:
    """Whether the master's chain lacks a server."""
    masters = [node.fields for node in scene.nodes.values() if "silent" in node.fields and node.fields.get("chain")]
    return any(server not in _members(master["chain"]) for master in masters)


def _members(chain: Any) -> list[str]:
    """The servers of a chain, head first; each may stand with the configuration in which it joined."""
    items = chain if isinstance(chain, list) else []
    return [str(item[0]) if isinstance(item, list) and item else str(item) for item in items]


def _view(fields: dict[str, Any]) -> list[Any]:
    """Returns [number, primary, backup]."""
    view = fields.get("view")
    return view if isinstance(view, list) and len(view) == 3 else [0, None, None]


def _command(update: Any) -> str:
    return payload(update[2] if isinstance(update, list) and len(update) == 3 else update)


def _updates(fields: dict[str, Any]) -> list[Any]:
    found = fields.get("hist")
    return found if isinstance(found, list) else []
