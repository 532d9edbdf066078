"""The words for ballots: who starts one, who promises what, which value may be proposed and when it is chosen."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import LEADING, STATUS, WORLD, NodeScene, changed_state
from ..words import HEADLINE, Kind, Said, counted, fit, in_words, payload, say, shorten, without_none
from .leaders import out_of_reach
from .replicas import is_below
from .teller import Facts, Teller, turning

FINAL = "From now on, no other value may be chosen."


class Ballots(Teller):
    """Tells changes of `ballot`, `phase`, `promises`, `accepts`, `chosen` (a proposer's), `promised` and
    `accepted_ballot` (an acceptor's) and `slots` {number: {"ballot", "value", "chosen"}}; a ballot is
    [counter, proposer] or a number.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.reports: dict[str, tuple[str, Any]] = {}       # by ballot: who made the highest report, and its value
        self.rejected: dict[str, MessageRecord] = {}        # by ballot: an Accept that a promise for it has kept out

    @cached_property
    def _replies(self) -> dict[int | None, MessageRecord]:
        """Each `Promise` and `Accepted`, by the event that it answers. It may have left only after a write."""
        replies = {}
        for record in self.reading.messages:
            if record.type in ("Promise", "Accepted") and record.sent_event is not None:
                sent = self.reading.events[record.sent_event]
                replies[sent.cause if sent.kind == "write" else sent.id] = record
        return replies

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        fields = node.fields
        if "slots" in changed and (told := self._slot(node, old)):
            return told
        if "phase" in fields and ("ballot" in changed or "phase" in changed):
            return self._proposes(event, node, old)
        if "promises" in changed and fields.get("promises"):
            return self._promised(event, node)
        if "accepts" in changed and isinstance(fields["accepts"], list) and fields["accepts"]:
            return self._accepted(event, node)
        if "accepted_ballot" in changed or ("accepted_value" in changed and fields.get("accepted_ballot")):
            value = brief(fields.get("accepted_value"))
            accepts, ballot = f"{node.id} accepts `{value}`", fields["accepted_ballot"]
            headline = (f"{accepts} under {named(ballot)}", accepts)
            if is_below(ballot, old.get("promised")):
                return say(headline, f"It accepts even though it has promised {named(old['promised'])}.")
            if "accepted_ballot" not in changed:
                said = say(headline, f"It had accepted `{brief(old.get('accepted_value'))}` under the same ballot.")
                return turning(said, "accepts twice", value, major=True, why=True)
            witness, reported = self.reports.get(named(ballot), (None, fields.get("accepted_value")))
            asked = {} if event.message is None else self.reading.messages[event.message].fields
            # A faulty acceptor may store something other than what was proposed.
            if reported != fields.get("accepted_value") == asked.get("value"):
                proposer = self.facts.sender(event) or node.id
                said = say(headline, f"{proposer} proposed `{value}` even though {witness}'s promise reported "
                                     f"`{brief(reported)}`.")
            else:
                said = say(headline, "It has no record of promising a higher ballot.")
            return turning(said, "accepts", value, why=True)
        if "promised" in changed:
            return self._promises(event, node)
        if "chosen" in changed and fields["chosen"] is not None:
            return say(f"{node.id} learns that `{brief(fields['chosen'])}` is chosen", FINAL)
        sender = self.facts.sender(event)
        if "ballot" in changed and "promised" not in fields and fields["ballot"] is not None and sender:
            return say(f"{node.id} promises {named(fields['ballot'])}", "It must now reject all lower ballots.")
        if not changed and "promised" in fields and (told := self._refuses(event, node)):
            return told
        if "phase" in fields and event.message is not None and self.reading.messages[event.message].type == "Promise":
            ballot = self.reading.messages[event.message].fields.get("ballot")
            is_own = ballot == fields.get("ballot") or is_below(ballot, fields.get("ballot"))
            why = "is a duplicate or has arrived too late" if is_own else f"is for {named(ballot)}"
            return say(f"{node.id} receives a promise from {sender}",
                       f"It ignores the promise, which {why}.", Kind.ARRIVAL)
        return None

    def _slot(self, node: NodeScene, old: dict[str, Any]) -> Said | None:
        slots, before = node.fields["slots"], old["slots"] if isinstance(old.get("slots"), dict) else {}
        if not isinstance(slots, dict) or not all(isinstance(s, dict) and "chosen" in s for s in slots.values()):
            return None
        new = [number for number in slots if slots[number] != before.get(number)]
        if not new:
            return None
        number = max(new, key=lambda n: bool(slots[n]["chosen"]))
        slot, what = slots[number], payload(slots[number].get("value"))
        if slot["chosen"]:
            if node.role in LEADING:
                return say(f"{node.id} marks slot {number} as chosen", f"Enough servers have accepted `{what}`.")
            executed = node.state.get("executed")
            in_order = not isinstance(executed, list) or executed == list(range(1, len(executed) + 1))
            return say(f"{node.id} learns that slot {number} holds `{what}`",
                       "So far, it has not executed any slot out of order." if in_order else
                       "It has executed slots out of order.")
        under = named(slot.get("ballot"))
        if node.role in LEADING:
            return say(f"{node.id} proposes `{what}` for slot {number}",
                       f"It asks the others to accept it under {under}.")
        return say(f"{node.id} accepts `{what}` for slot {number}", f"The proposal carries {under}.")

    def _proposes(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, fields, phase = node.id, node.fields, node.fields["phase"]
        under = named(fields.get("ballot"))
        if phase == "prepare":
            wish = fields.get("wish")
            wants = f" Its own value is `{brief(wish)}`." if wish is not None else ""
            if old.get("phase") in ("prepare", "accept"):
                acceptors = [name for name in self.scene.servers if "promised" in self.scene.nodes[name].fields]
                why = self.facts.unreached(me, acceptors)
                said = say(f"{me} tries again with {under}", f"Its last ballot did not succeed, and {why}." if why else
                           "It timed out before its previous ballot succeeded." if event.kind == "timer" else
                           "It abandons its previous ballot without waiting for a timeout.")
                return turning(said, "tries again", me, why=True, times=2)
            said = say(f"{me} starts {under}", (f"It asks the acceptors for promises.{wants}", "It asks for promises."))
            # A minor turn would be shown as the reason for "No ballot has been accepted by a majority yet".
            return turning(said, "starts ballot", me, major=True, why=True)
        if phase == "accept":
            value = fields.get("value")
            reason = self._source_of_value(node, self._promises_held(event, old))
            return say((f"{me} proposes `{brief(value)}` under {under}", f"{me} proposes `{brief(value)}`"), reason)
        if phase == "chosen":
            chosen = brief(fields.get("chosen"))
            if event.message is not None and self.reading.messages[event.message].type == "Accepted":
                return say(f"{me} marks `{chosen}` as chosen",
                           "By its count, enough acceptors have accepted this value.")
            return say(f"{me} learns that `{chosen}` is chosen", FINAL)
        return None

    def _promises_held(self, event: Event, old: dict[str, Any]) -> dict[str, list[Any]]:
        """By acceptor, the ballot and value that it has reported, up to the promise that this event delivers."""
        earlier = old.get("promises")
        if event.message is None or not isinstance(earlier, dict):
            return {}
        last = self.reading.messages[event.message]
        if last.type != "Promise" or not all(isinstance(pair, list) and len(pair) == 2 for pair in earlier.values()):
            return {}
        return earlier | {last.source: [last.fields.get("accepted_ballot"), last.fields.get("accepted_value")]}

    def _source_of_value(self, proposer: NodeScene, promises: dict[str, list[Any]]) -> str:
        value = proposer.fields.get("value")
        if witness := _highest(promises):
            if promises[witness][1] == value:
                return f"An acceptor reported `{brief(value)}`, which may already have been chosen."
            return f"It does so although {witness} reported `{brief(promises[witness][1])}` with the highest ballot."
        if not promises:
            return "It asks the acceptors to accept this value."
        if value != proposer.fields.get("wish"):
            return "No promise reported a value, and this is not its own value either."
        if 2 * len(promises) <= sum("accepted_ballot" in self.scene.nodes[name].fields for name in self.nodes):
            return f"It has only {counted(len(promises), 'promise')}, but proposes its own value."
        return "It has enough promises and proposes its own value."

    def _promised(self, event: Event, node: NodeScene) -> Said:
        have, sender = len(node.fields["promises"]), self.facts.sender(event)
        record = self.reading.messages[event.message].fields if event.message is not None else {}
        reported = record.get("accepted_value")
        reason = (
            f"{sender} reports that it has accepted `{brief(reported)}` under {named(record['accepted_ballot'])}."
            if record.get("accepted_ballot") is not None
            else f"{sender} reports no accepted value."
        )
        headline = f"{node.id} has {counted(have, 'promise')} for {named(node.fields.get('ballot'))}"
        if sender is None:
            return say(headline, "It has started a new ballot and counts its own promise.")
        if isinstance(record.get("accepted"), dict):
            reason = f"{sender} reports {'values' if record['accepted'] else 'no value'} for the slots in question."
        return say(headline, reason)

    def _accepted(self, event: Event, node: NodeScene) -> Said:
        have = len(node.fields["accepts"])
        return say(
            f"{node.id} learns that {self.facts.sender(event)} accepted `{brief(node.fields.get('value'))}`",
            f"So far, it has counted {counted(have, 'acceptance')} for {named(node.fields.get('ballot'))}.",
        )

    def _promises(self, event: Event, node: NodeScene) -> Said:
        reply = self._replies.get(event.id)
        told = reply.fields if reply and reply.type == "Promise" else node.fields
        if misreport := self._misreport(event, node):
            reason = misreport
        elif told.get("accepted_ballot") is None:
            reason = "It must now reject all lower ballots. It has no accepted value to report."
        else:
            value, ballot = brief(told.get("accepted_value")), named(told["accepted_ballot"])
            reason = (f"It reports `{value}`, which it accepted under {ballot}." if told is not node.fields
                      else f"It has accepted `{value}` under {ballot}.")
        return say(f"{node.id} promises {named(node.fields['promised'])}", reason)

    def _misreport(self, event: Event, acceptor: NodeScene) -> str | None:
        """Says how the promise with which an acceptor answers this event differs from what it has accepted."""
        reply = self._replies.get(event.id)
        if reply is None or reply.type != "Promise" or acceptor.fields.get("accepted_ballot") is None:
            return None
        (ballot, value), (told_ballot, told_value) = (
            (fields.get("accepted_ballot"), fields.get("accepted_value")) for fields in (acceptor.fields, reply.fields))
        if told_ballot is None:
            return f"It has accepted `{brief(value)}`, but its promise reports no value."
        if told_value != value:
            return f"It has accepted `{brief(value)}`, but its promise reports `{brief(told_value)}`."
        if told_ballot != ballot:
            return f"It accepted `{brief(value)}` under {named(ballot)}, but reports {named(told_ballot)}."
        return None

    def _refuses(self, event: Event, node: NodeScene) -> Said | None:
        if event.message is None or node.fields["promised"] is None:
            return None
        record = self.reading.messages[event.message]
        ballot = record.fields.get("ballot")
        if record.type not in ("Prepare", "Accept") or not is_below(ballot, node.fields["promised"]):
            return None
        does = "rejects" if event.id in self.facts.sent_in else "does not reply to"
        if reply := self._replies.get(event.id):
            does = f"sends `{reply.type}` for"
        return say(f"{node.id} {does} {named(ballot)}",
                   f"It has promised {named(node.fields['promised'])}, which is higher.")

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.node not in self.nodes:
            return None
        node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
        if event.kind == "restart" and old.get("promised") is not None:
            lost = [what for name, what in (("promised", "its promise"), ("accepted_value", "its accepted value"))
                    if node.fields.get(name) != old.get(name)]
            reason = (f"It has forgotten {listed(lost)}." if lost
                      else f"It remembers promising {named(old['promised'])}.")
            return turning(said.with_reason(reason), "fault", event.id, major=True, why=True)
        if event.kind != "deliver":
            return None
        me, fields, got = node.id, node.fields, self.reading.messages[event.message or 0]
        if fields.get("phase") == "accept" != old.get("phase"):
            said = self._why_this_value(node, self._promises_held(event, old), said[0])
            return turning(said, "proposes", me, fields.get("value"), major=True, why=True)
        if fields.get("phase") == "chosen" != old.get("phase") and got.type == "Accepted":
            said = self._why_chosen(node, sorted({*old.get("accepts", ()), got.source}), said[0])
            return turning(said, "chosen", me, major=True, why=True)
        if got.type in ("Prepare", "Accept") and is_below(got.fields.get("ballot"), old.get("promised")):
            what = f"{got.source}'s `{brief(got.fields['value']) if 'value' in got.fields else got.type}`"
            accepts = event.id in self._replies or not {"accepted_ballot", "promised"}.isdisjoint(changed_state(event))
            does = f"accepts {what} despite its promise" if accepts else f"rejects {what}"
            if not accepts and "value" in got.fields:
                self.rejected[named(old["promised"])] = got
            said = say(f"{me} {does}",
                       f"It promised {named(old['promised'])}, which is higher than {named(got.fields['ballot'])}.")
            return turning(said, "too late", does, major=True, why=True)
        if got.type == "Prepare" and (misreport := self._misreport(event, node)):
            said = say(f"{me} sends {got.source} a false report", misreport)
            return turning(said, "misreports", me, major=True, why=True)
        return None

    def _why_this_value(self, proposer: NodeScene, promises: dict[str, list[Any]], headline: str) -> Said:
        """Compares a proposal with what the promises have reported."""
        if not promises:
            return say(headline, "")
        ballot = named(proposer.fields.get("ballot"))
        if not (witness := _highest(promises)):
            self.reports.pop(ballot, None)      # a faulty proposer may use a ballot twice
            return say(headline, f"It has {'promises' if len(promises) > 1 else 'a promise'} from "
                                 f"{listed(sorted(promises))}, and no value was reported.")
        highest, value, wish = promises[witness][1], proposer.fields.get("value"), proposer.fields.get("wish")
        self.reports[ballot] = witness, highest
        values = [reported for accepted, reported in promises.values() if accepted is not None]
        commonest = max(values, key=values.count)
        rule = f"{witness} reported `{brief(highest)}` with the highest ballot."
        if value != highest:
            proposes = f"{proposer.id} proposes `{brief(value)}`"
            headline = fit(HEADLINE, f"{proposes}, although {witness} reported `{brief(highest)}`", proposes)
        if values.count(commonest) > values.count(highest):
            return say(headline, (f"More promises report `{brief(commonest)}`, but {rule}", rule))
        if value != highest:
            should = f"It should adopt `{brief(highest)}`, since {witness}'s report has the highest ballot."
            return say(headline, (should, rule))
        return say(headline, rule if wish in (None, highest) else (f"It wanted `{brief(wish)}`, but {rule}", rule))

    def _why_chosen(self, proposer: NodeScene, voters: list[str], headline: str) -> Said:
        """Says who has accepted a proposer's value, and why a rival value has lost, if there was one."""
        me, fields, who = proposer.id, proposer.fields, listed(voters)
        acceptors = [name for name in self.nodes if "accepted_ballot" in self.scene.nodes[name].fields]
        ballot, chosen = named(fields.get("ballot")), fields.get("chosen")
        value = f"`{brief(chosen)}`"    # the reason names it, because a violation may replace the headline
        if 2 * len(voters) <= len(acceptors):
            return say(headline, f"{value} was accepted by {who}, which {me} counts as a quorum.")
        headline = f"{me} learns that {value} is chosen"
        majority = f"{value} was accepted by {who}, which form a majority."
        witness, reported = self.reports.get(ballot, (None, None))
        if witness and reported == chosen != fields.get("wish"):
            return say((f"{me} wanted `{brief(fields.get('wish'))}`, but {value} is chosen", headline),
                       (f"{witness}'s promise reported {value}, so {me} proposed {value} instead.", majority))
        if (late := self.rejected.get(ballot)) and late.fields["value"] != chosen:
            rival = f"{late.source}'s `{brief(late.fields['value'])}`"
            return say(headline, (f"{late.target} rejected {rival} because it had already promised {ballot}.",
                                  majority))
        return say(headline, (majority, f"A majority has accepted {value}."))


class Choices(Teller):
    """Tells the situation of a single decree: what is chosen, or why nothing is."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.accepted: dict[str, set[str]] = {}     # by ballot and value, all who have ever accepted them
        self.chosen: list[Any] = []                 # the values that a majority has accepted under one ballot
        self.proposers: list[str] = []
        self.outbid: list[tuple[str, str]] = []     # whose message came too late, and for whose ballot
        self.situation: str | None = None

    def tell_event(self, event: Event) -> Said | None:
        is_news = event.node in self.nodes and self._note(event, self.scene.nodes[event.node])
        if event.kind in STATUS or event.kind in WORLD:
            is_news, self.outbid = True, []
        if is_news:
            self.situation = self._outcome() or self._hindrance()
        return self._mistaken(event) if is_news and "chosen" in changed_state(event) else None

    def _mistaken(self, event: Event) -> Said | None:
        """Tells of a node that has learned a value which is not chosen. `Ballots` tells a proposer's own count."""
        value = self.scene.nodes[str(event.node)].fields.get("chosen")
        has_counted = event.message is not None and self.reading.messages[event.message].type == "Accepted"
        if value is None or value in self.chosen or has_counted or not self._acceptors():
            return None
        said = say(f"{event.node} treats `{brief(value)}` as chosen", "No majority has accepted it in any ballot.")
        return turning(said, "mistaken", value, major=True, why=True)

    def tell_situation(self) -> str | None:
        return self.situation

    def _acceptors(self) -> list[str]:
        return [name for name in self.nodes if "accepted_ballot" in self.scene.nodes[name].fields]

    def _note(self, event: Event, node: NodeScene) -> bool:
        """Remembers what a step adds, and returns whether the situation may have changed."""
        fields, changed = node.fields, changed_state(event)
        is_news = "chosen" in changed
        if ("accepted_ballot" in changed or "accepted_value" in changed) and fields.get("accepted_ballot") is not None:
            is_news, value = True, fields.get("accepted_value")
            voters = self.accepted.setdefault(repr((fields["accepted_ballot"], value)), set())
            voters.add(node.id)
            if 2 * len(voters) > len(self._acceptors()) and value not in self.chosen:
                self.chosen.append(value)
        if fields.get("phase") == "prepare" and node.id not in self.proposers:
            is_news = True
            self.proposers.append(node.id)
        if event.kind == "deliver" and not is_news and isinstance(promised := fields.get("promised"), list):
            got = self.reading.messages[event.message or 0]
            if got.type in ("Prepare", "Accept") and is_below(got.fields.get("ballot"), promised):
                rivals = got.source, str(promised[-1])
                if rivals not in self.outbid:
                    is_news = True
                    self.outbid.append(rivals)
        return is_news

    def _outcome(self) -> str | None:
        if len(self.chosen) > 1:
            return (f"One majority has accepted `{brief(self.chosen[0])}`, and another has accepted "
                    f"`{brief(self.chosen[1])}`.")
        learned = {name: self.scene.nodes[name].fields.get("chosen") for name in self.nodes}
        for name, value in learned.items():
            if value is not None and value not in self.chosen and self._acceptors():
                return f"{name} treats `{brief(value)}` as chosen, although no majority has accepted it in any ballot."
        if self.chosen and self.chosen[0] in learned.values():
            return f"A majority has accepted `{brief(self.chosen[0])}`, the only value chosen."
        return f"A majority has accepted `{brief(self.chosen[0])}`." if self.chosen else None

    def _hindrance(self) -> str | None:
        scene, acceptors = self.scene, self._acceptors()
        running = list(filter(scene.is_up, self.proposers))
        if not acceptors or not running:
            return None
        for first, second in self.outbid:
            if first < second and (second, first) in self.outbid and first in running and second in running:
                return f"{first} and {second} keep outbidding each other, so nothing is chosen."
        if all(2 * len({*scene.reach(name)} & {*acceptors}) <= len(acceptors) for name in running):
            return (f"{out_of_reach(scene, acceptors, running[0])}, so {running[0]} cannot reach a majority of the "
                    "acceptors.")
        return "No ballot has been accepted by a majority yet."


def _highest(promises: dict[str, list[Any]]) -> str | None:
    """The acceptor that has reported the highest ballot; None if none has reported any."""
    highest = None
    for name, (ballot, _) in promises.items():
        if ballot is not None and (highest is None or is_below(promises[highest][0], ballot)):
            highest = name
    return highest


def named(ballot: Any) -> str:
    """ "ballot 2.p1" for [2, "p1"], as the course's texts write it."""
    if isinstance(ballot, list) and len(ballot) == 2 and isinstance(ballot[0], int):
        return f"ballot {ballot[0]}.{ballot[1]}"
    if isinstance(ballot, int) and not isinstance(ballot, bool):
        return f"ballot {{term:{ballot}}}"
    return f"ballot `{brief(ballot)}`"


def brief(value: Any) -> str:
    """A proposed value in a few characters."""
    return shorten(in_words(without_none(value)), 14)
