"""The words for elections: who stands, who wins and who steps down. voting.py has those for single votes."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import ASKING, LEADING, STANDING, NodeScene, Scene, changed_state, term_of
from ..words import Basis, Kind, Said, attest, payload, say
from .ballots import named
from .faults import office, uses_majorities
from .teller import STEPS, Facts, Teller, term_words, turning
from .voting import Voting, in_term


class Elections(Teller):
    """Tells changes of role, term, votes and leader."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.is_course = facts.wording.users_nodes.isdisjoint(nodes)
        self.voting = Voting(facts, self.is_course)
        self.terms_won: set[int] = set()
        self.won_at: dict[str, int] = {}          # the event of each server's latest victory
        self.elected: NodeScene | None = None     # the newest leader, until all servers that it reaches know it
        self.latest: dict[tuple[str, str], MessageRecord] = {}      # that has arrived, by receiver and sender
        self.expired: dict[tuple[str, str], int] = {}               # the latest such event, by server and timer

    def tell_event(self, event: Event) -> Said | None:
        """Follows the messages, and tells a vote of which a user's server keeps no record."""
        if event.node is None or event.node not in self.nodes:
            return None
        node = self.scene.nodes[event.node]
        got = self.facts.got(event)
        self.voting.follow(event, node, got)
        if event.kind == "timer":
            self.expired[node.id, event.detail] = event.id
        elif got:
            self.latest[node.id, got.source] = got
            if not self.is_course and got.type == "RequestVote" and not changed_state(event):
                return self._votes(event, node, node.fields)
        return None

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        was, now = old.get("role"), node.role
        term_grew = node.term > term_of(old)
        if now in LEADING and was not in LEADING:
            return self._wins(event, node, old)
        if now in ASKING and was not in ASKING:
            next_term = in_term(node.term + 1) if "term" in node.fields else ""
            said = say(f"{node.id} asks who would vote for it{next_term}",
                       "It increments its term only if a majority would vote for it.")
            return turning(said, "asks first", why=True)
        if now in STANDING and (was not in STANDING or term_grew):
            said = self._stands(event, node, old)
            timed_out = event.kind == "timer" and not self.facts.hurried(event)
            if was in STANDING and timed_out:
                return turning(said, "stands again", why=True)
            return turning(said, "stands", node.term and said[0], why=timed_out or bool(self.scene.leaders()))
        if was in LEADING and now not in LEADING and not term_grew:
            said = attest(f"{node.id} steps down", self._why_down(event, node))
            return turning(said, "steps down", node.id, why=True)
        if was in LEADING and now not in LEADING:
            by_candidate = not node.fields.get("leader") and not self.scene.leaders()
            return turning(self._yields(event, node, "steps down"), "steps down", node.id, major=True, why=by_candidate)
        if was in STANDING and now not in STANDING:
            return self._yields(event, node, "gives up") if term_grew else self._gives_up(event, node)
        if "votes" in changed and now in STANDING:
            return self.voting.tell_reply(event, node)
        return self._votes(event, node, old)

    def _votes(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        cast = self.voting.cast(event, node, old)
        return self.voting.tell_vote(event, node, cast) if cast else None

    def _why_down(self, event: Event, node: NodeScene) -> str:
        if node.id not in self.scene.voters:
            return "It is not a member of the new configuration."
        return self._trigger(event)

    def _trigger(self, event: Event) -> str:
        sender = self.facts.sender(event)
        return f"It has just received a message from {sender}." if sender else "Its timer expired."

    def _carries_term(self, event: Event, node: NodeScene) -> bool:
        got = self.facts.got(event)
        return got is not None and term_of(got.fields) == node.term

    def _newer_term(self, event: Event, node: NodeScene) -> str:
        if not self._carries_term(event, node):
            return self._trigger(event)
        return f"{self.facts.sender(event)}'s message carries {term_words(node)}, which is newer than {node.id}'s own."

    def _yields(self, event: Event, node: NodeScene, does: str) -> Said:
        """Tells a leader or a candidate that has moved to a newer term."""
        how = "on seeing" if self._carries_term(event, node) else "and moves to"
        headline = f"{node.id} {does} {how} {term_words(node)}", f"{node.id} {does}"
        return attest(headline, self._newer_term(event, node))

    def _wins(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said:
        self.terms_won.add(node.term)
        self.won_at[node.id] = event.id
        if "election" in node.shown_as:  # a primary is appointed, so it has no followers with election timers
            self.elected = node
        servers = len(self.scene.voters_of(node.id))
        # A leader may clear its `votes`, and a faulty server may stand and win in one step.
        votes = self.voting.count(event, node, old if term_of(old) == node.term else node.fields)
        has_too_few = votes is not None and 2 * votes <= servers
        rival = next((n for n in self.scene.leaders() if n is not node and period(n) == period(node)), None)
        if servers == 1:
            said = attest(f"{node.id} becomes leader{period(node)}",
                          "It is the only server, so its own vote is a majority.")
        elif rival:
            said = attest(f"{node.id} and {rival.id} are both leaders{period(node)}", self._both_lead(node))
        elif votes is None:
            said = attest(f"{node.id} becomes {node.role}{period(node)}", self._who_hears(node.id))
        else:
            wins = f"{node.id} wins term {{term:{node.term}}}"
            too_few = "That is not a majority, so another server could win this term too."
            reason = too_few if has_too_few else self._what_a_majority_means(event, node)
            said = attest((f"{wins} with {votes} of {servers} votes", wins), reason)
        return turning(said, "wins", node.id, node.era, major=True, why=has_too_few)

    def _both_lead(self, node: NodeScene) -> str:
        if node.term and uses_majorities(self.scene):
            return "A term must never have more than one leader."
        return f"Each of them believes that it is {'the only ' if self.is_course else ''}leader."

    def _what_a_majority_means(self, event: Event, node: NodeScene) -> str:
        """States the rule of overlapping majorities only if the run keeps it."""
        term = f"term {{term:{node.term}}}"
        rivals = {when: leader.id for when, leader in self.facts.new_leaders.items()
                  if leader.term == node.term and when != event.id}
        if rivals and min(rivals) < event.id:
            return f"That is a majority, but {rivals[min(rivals)]} has won {term} before."
        shown = [self.scene.nodes[name].fields.get("configuration") for name in self.nodes]
        electorates = {tuple(found["voters"]) for found in shown if isinstance(found, dict) and found.get("voters")}
        if len(electorates) > 1 and self.is_course:
            return f"It counts votes among `{' '.join(self.scene.voters_of(node.id))}`, by its own configuration."
        if rivals or len(electorates) > 1:
            return "That is a majority."
        return f"Any two majorities share a server, so no other candidate may win {term}."

    def _who_hears(self, leader: str) -> str:
        others = [name for name in self.scene.running() if name != leader]
        if others and all(self.scene.nodes[name].fields.get("leader") == leader for name in others):
            return "The other running servers already regard it as their leader."
        if why := self.facts.unreached(leader, others):
            return f"The other servers do not know this yet, and {why}."
        return "Each of the other servers has to find this out too." if others else "No other server is running."

    def _stands(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said:
        me = node.id
        if old.get("role") in STANDING and node.term and event.kind == "timer" and not self.facts.hurried(event):
            headline: tuple[str, ...] = (f"{me} tries again{period(node)}",)
            reason = self._why_again(event, node, old)
        else:
            headline = f"{me} starts an election{period(node)}", f"{me} starts an election"
            reason = (self._why_stands(event, node, old),)
        sent = self.facts.sent_in.get(event.id) or self.facts.sent_once_saved(event)
        if not self.is_course and self._ring_number(event) is not None:  # it may only pass on another's number
            headline = (f"{me} joins the election",)
        asks_others = any(record.target != me and record.target in self.nodes for record in sent)
        return attest(headline, reason) if asks_others else say(headline, reason)

    def _why_again(self, event: Event, node: NodeScene, old: dict[str, Any]) -> tuple[str, ...]:
        votes, total = self.voting.count(event, node, old), len(self.scene.voters_of(node.id))
        if votes and 2 * votes > total and not self.scene.configuration:
            return (f"It did not become leader, although it had {votes} of {total} votes.",)
        if uses_majorities(self.scene) and not self.scene.reaches_majority(node.id):
            return f"It {_reaches(self.scene, node.id)}, so it cannot get a majority.", "It cannot reach a majority."
        return ("It timed out before it could win the previous election.",)

    def _why_stands(self, event: Event, node: NodeScene, old: dict[str, Any]) -> str:
        me, scene = node.id, self.scene
        if self.facts.hurried(event):
            return "Its timer was forced to expire early."
        others = [scene.nodes[name] for name in scene.servers if name != me]
        rival = next((n.id for n in others if n.role in STANDING and n.term == node.term and n.status == "up"), None)
        if rival and "votes" in node.fields and node.term:
            if hopeless := [name for name in (me, rival) if not scene.reaches_majority(name)]:
                who = "neither can" if hopeless[1:] else f"{hopeless[0]} cannot"
                return f"{rival} is a candidate too, but {who} get a majority."
            return f"{rival} is a candidate{period(node)} too, so the votes may be split."
        if event.message is not None:
            if old.get("role") in STANDING:
                return self._trigger(event)
            return f"It becomes a candidate after receiving a message from {self.facts.sender(event)}."
        if rival:
            return f"{rival} is a candidate too."
        if old.get("role") in LEADING:
            return "It was leader itself when its timer expired."
        leader = old.get("leader")
        if not isinstance(leader, str) or leader == me or leader not in scene.nodes:
            leader = next((n.id for n in scene.leaders()), None)
        earlier = any(other.role in STANDING or 0 < node.term <= other.term
                      or self.expired.get((other.id, event.detail), 0) > (event.cause or 0) for other in others)
        expired = f"{me}'s timer expired" if earlier else f"{me}'s timer expired first"
        if leader is None:
            return f"There is no leader, and {expired}."
        if why := scene.condition(leader):
            return f"{why}, and {expired}."
        return self._despite_leader(event, me, leader)

    def _despite_leader(self, event: Event, me: str, leader: str) -> str:
        """Explains a timeout while the server that this one has taken for the leader is running."""
        if not self.scene.nodes[leader].leads:
            return f"{leader} is {'no longer' if leader in self.won_at else 'not'} leader, and {me}'s timer expired."
        if event.detail in ("leader", "coordinator") and self.is_course:       # the bully algorithm has no heartbeats
            return f"{leader} is leader, but {me} did not find out in time."
        latest = self._heard_since_victory(me, leader)
        if latest and (latest.end_event or 0) > (event.cause or 0):  # the timer was not set anew
            ago_ms = (event.time_us - (latest.end_us or 0)) // 1000
            return f"{leader}'s latest message arrived {ago_ms} ms ago, yet {me}'s timer expired."
        if self.scene.is_cut(leader, me):
            return f"{leader}'s heartbeats cannot reach {me}, {'so' if self.is_course else 'and'} {me}'s timer expired."
        if self.is_course:
            return f"No heartbeat from {leader} arrived before {me}'s timer expired."
        return f"No message that {leader} sent as leader arrived while {me}'s timer was running."

    def _heard_since_victory(self, server: str, leader: str) -> MessageRecord | None:
        """Returns the latest message from a leader to a server, unless that was sent before the leader won."""
        latest = self.latest.get((server, leader))
        return latest if latest and (latest.sent_event or 0) >= self.won_at.get(leader, 0) else None

    def _gives_up(self, event: Event, node: NodeScene) -> Said:
        abandons = f"{node.id} abandons its election"
        sender, believed = self.facts.sender(event), node.fields.get("leader")
        leader = self.scene.nodes.get(str(believed or sender))
        if leader is None or not (believed or leader.leads):
            return attest(abandons, self._trigger(event))
        if not leader.leads:
            standing = f"{leader.id} is still a candidate" if leader.role in STANDING else "it is mistaken"
            why = self.scene.condition(leader.id) or standing
            return attest(abandons, f"It believes that {leader.id} is leader, but {why}.")
        headline = f"{node.id} gives up: {leader.id} is leader{period(leader) if 'term' in node.fields else ''}"
        if not sender or not believed:
            reason = self._trigger(event)
        elif node.term:
            reason = f"{node.id} has learned that {leader.id} has won the election."
        else:
            reason = f"It learns this from {sender}."
        return attest((headline, abandons), reason)

    def tell_rest(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        if node.term <= term_of(old):
            return None
        leader = node.fields.get("leader")
        if leader and leader == self.facts.sender(event):
            return attest(f"{node.id} follows {leader} in {term_words(node)}", self._newer_term(event, node))
        moves = f"{node.id} moves to {term_words(node)}"
        return self.voting.tell_withheld(event, node, moves) or attest(moves, self._newer_term(event, node))

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.id == self.facts.first_start and said:
            return self._first_candidates(said)
        if event.kind not in STEPS or event.node not in self.nodes:
            return None
        node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
        if said and node.role in LEADING and old.get("role") not in LEADING:
            told = self._why_it_wins(event, node, said[0])
            return turning(told, "wins", node.id, node.era, major=True, why=True) if told else None
        if event.kind == "timer" and old.get("role") in STANDING and (choice := _highest_choice(node)):
            return turning(choice, "chooses", node.fields["leader"], why=True)
        has_only_asked = old.get("role") in ASKING and "term" in old and node.term == term_of(old)
        if has_only_asked and (leader := node.fields.get("leader")):
            said = say(f"{node.id} follows {leader} again",
                       "It only asked and did not increment its term, so it disrupts no one.")
            return turning(said, "returns", node.id, major=True, why=True)
        if said and node.role in STANDING and node.term > term_of(old):
            return self._stands_again(event, node, old, said)
        if said and node.role not in STANDING and (cast := self.voting.cast(event, node, old)):
            return self.voting.tell_another_vote(node, old, cast)
        return self._passes_on(event, node) if "successor" in node.fields else None

    def _first_candidates(self, start: Said) -> Said | None:
        starts = range(self.facts.first_start + 1)
        senders = {record.source for number in starts for record in self.facts.sent_in.get(number, ())}
        starters = [name for name in self.nodes if self.scene.nodes[name].role in STANDING and name in senders]
        if not starters:
            return None
        reason = (f"{listed(starters)} {'each start' if starters[1:] else 'starts'} an election.",
                  "Many servers start an election.")
        return turning(attest(start[0], reason, start.kind), "starts", why=True)

    def _stands_again(self, event: Event, node: NodeScene, old: dict[str, Any], caption: Said) -> Said | None:
        """Tells how far a candidate's last election had come, if it could have reached a majority."""
        timed_out = old.get("role") in STANDING and event.kind == "timer" and not self.facts.hurried(event)
        if not timed_out or "votes" not in old or caption.basis is Basis.BARE:
            return None
        if not self.scene.reaches_majority(node.id):
            # This is told once, and stays in sight while the candidate's term keeps growing.
            return turning(attest(f"{node.id} tries again", caption[1]), "stands again", why=True)
        votes, total = self.voting.count(event, node, old), len(self.scene.voters_of(node.id))
        if votes is None or (2 * votes > total and not self.scene.configuration):
            return None
        waited_ms = (event.time_us - self.reading.events[event.cause or 0].time_us) // 1000
        reason = f"Its timer expired after {waited_ms} ms, when it had only {votes} of {total} votes."
        return turning(attest(caption[0], reason), "stands again", why=True)

    def _why_it_wins(self, event: Event, node: NodeScene, headline: str) -> Said | None:
        """Explains a victory after a split vote, by the highest number heard, by Bully, or round a ring."""
        me = node.id
        # Faulty servers may have voted twice, so a term with split votes may still have had a winner.
        if node.term - 1 not in self.terms_won and self.voting.was_split(node.term - 1, self.scene.voters_of(me)):
            result = f"so {me} started a new election" if self.is_course else "and nobody won it"
            return attest(headline, f"The votes{in_term(node.term - 1)} were split, {result}.")
        if isinstance(heard := node.fields.get("heard"), dict):
            if silent := [name for name in self.nodes if name not in heard]:
                return say((f"{me} wins without hearing from {listed(silent)}", headline),
                           f"{me} compares only the numbers that arrived before its timeout.")
            numbers = [number for number in heard.values() if isinstance(number, int)]
            is_highest = heard[me] == max(numbers, default=None)
            return say(headline,
                       f"{me} has heard from every server, and its own number is the highest.") if is_highest else None
        if event.kind == "timer" and event.detail == "answer":
            return say(f"{me} wins: no higher-ranked server has replied", "")
        number = self._ring_number(event)
        if number is None or number != node.state.get("number"):
            return None
        for name in self.nodes:
            if name != me and self.scene.nodes[name].state.get("number") == number:
                return say(f"{me} wins, but {name} has the same number",
                           f"{me} treats any {number} that it receives as its own number.")
        travelled = f"{me}'s own number {number} has travelled all the way round the ring."
        return attest(headline, travelled) if self._has_gone_round(event, number) else None

    def _has_gone_round(self, event: Event, number: int) -> bool:
        """Whether a number has left the server at which it now arrives, and every other server has passed it on."""
        passed: list[str | None] = []
        while self._ring_number(event) == number and event.node not in passed:
            passed.append(event.node)
            event = self.reading.events[self.reading.messages[event.message or 0].sent_event or 0]
        return len(passed) == len(self.nodes) and event.node == passed[0]

    def _ring_number(self, event: Event) -> int | None:
        got = self.facts.got(event)
        number = got.fields.get("number") if got and got.type == "Election" else None
        return number if isinstance(number, int) else None

    def _passes_on(self, event: Event, node: NodeScene) -> Said | None:
        """Tells what a server of a ring does with another's number."""
        number, own = self._ring_number(event), node.state.get("number")
        if number is None or not isinstance(own, int) or number == own:
            return None
        records = self.facts.sent_in.get(event.id) or self.facts.sent_once_saved(event)
        sent = [record.fields.get("number") for record in records if record.type == "Election"]
        size = "higher" if number > own else "lower"
        does = "passes on" if number in sent else "replaces" if sent else "drops"
        verb = "does not pass on" if does == "drops" and not self.is_course else does  # it might keep it for later
        instead = f" with {payload(sent[0])}" if does == "replaces" else ""
        said = attest(f"{node.id} {verb} the {size} number {number}{instead}",
                      "Only the highest number should make it all the way round the ring.")
        return turning(said, f"{does} {size} number", why=does == "drops" and size == "lower")

    def tell_lull(self) -> Said | None:
        """Once, when all servers that a new leader reaches know it."""
        leader = self.elected
        if leader is None or not leader.leads or leader.status != "up":
            return None
        if any(
            self.scene.nodes[n].fields.get("leader", leader.id) != leader.id
            for n in self.scene.reach(leader.id)
        ):
            return None
        self.elected = None
        rival = next((n for n in self.scene.leaders() if n is not leader), None)
        if rival is not None:
            if period(rival) == period(leader):
                return None
            if not uses_majorities(self.scene):
                return say(f"{leader.id} and {rival.id} are both leaders", f"{rival.id} has not stepped down.")
            stale, new = sorted((rival, leader), key=lambda node: node.era)
            return attest(f"{leader.id} and {rival.id} both believe they are leader",
                          self._why_stale(stale, new), Kind.TWO_LEADERS)
        return attest(f"{leader.id} is {office(leader)}{period(leader)}", self._how_it_leads(leader))

    def _how_it_leads(self, leader: NodeScene) -> tuple[str, ...]:
        scene = self.scene
        if uses_majorities(scene) and not scene.reaches_majority(leader.id):
            return ("But it cannot reach a majority.",)
        beats = [timer for timer in leader.timers.values() if timer[2] == timer[3]]
        if beats and self.is_course and not self.facts.unreached(leader.id, filter(scene.is_up, scene.servers)):
            heartbeat = f"heartbeat every {beats[0][2] / 1000:g} ms"
            return f"A {heartbeat} resets each follower's election timer.", f"It sends a {heartbeat}."
        reached = [scene.nodes[name] for name in scene.reach(leader.id) if name in self.nodes]
        followers = [node for node in reached if node is not leader]
        if followers and not self.is_course and all(self._was_reset(node, leader.id) for node in followers):
            return ("Its latest message has reset the election timer of each server it reaches.",)
        if all("leader" in node.fields for node in reached):
            return ("Every server that it can reach is following it.",)
        return ("No other running server is leader.",)

    def _was_reset(self, follower: NodeScene, leader: str) -> bool:
        latest, timer = self._heard_since_victory(follower.id, leader), follower.timers.get("election")
        return latest is not None and timer is not None and timer[0] == latest.end_us

    def _why_stale(self, stale: NodeScene, new: NodeScene) -> tuple[str, ...]:
        """Says why an earlier leader still leads."""
        why = self.scene.condition(stale.id)
        if not why and not self.scene.reaches_majority(stale.id):
            return (f"{stale.id} is still leader{period(stale)}, but it {_reaches(self.scene, stale.id)}.",
                    f"{stale.id} cannot reach a majority.")
        if self.is_course:
            return (f"{why}, so it has not heard of the other leader." if why
                    else f"{stale.id} has not heard of the other leader yet.",)
        has = "has" if self._heard_since_victory(stale.id, new.id) else "has not"
        return (f"{stale.id} {has} heard from {new.id} since {new.id} won.",)


def period(node: NodeScene) -> str:
    """ " in term 3" or " with ballot 3.n1": when a leader leads; nothing where leaders have no number."""
    if node.term:
        return f" in {term_words(node)}"
    return f" with {named(node.fields['ballot'])}" if node.fields.get("ballot") is not None else ""


def _reaches(scene: Scene, server: str) -> str:
    others = [name for name in scene.reach(server) if name != server]
    if any(name not in (server, *others) and not scene.obstacle(server, name) for name in scene.servers):
        return f"gets replies only from {listed(others)}" if others else "gets no replies"
    return f"can reach only {listed(others)}" if others else "cannot reach any other server"


def _highest_choice(node: NodeScene) -> Said | None:
    """Tells of a server that follows the one with the highest number that it has heard."""
    heard = node.fields.get("heard")
    leader = node.fields.get("leader")
    if not isinstance(heard, dict) or not isinstance(leader, str) or leader not in heard:
        return None
    if not all(isinstance(number, int) for number in heard.values()) or heard[leader] < max(heard.values()):
        return None
    return say(f"{node.id} chooses {leader}", f"Of the numbers that {node.id} knows, {heard[leader]} is the highest.")
