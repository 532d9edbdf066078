"""The words for elections: who stands, who votes for whom and why not, who wins, who steps down."""

from __future__ import annotations

from collections import Counter
from typing import Any, Literal

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import ASKING, LEADING, STANDING, NodeScene, Scene, granted, index_of, term_of
from ..words import Kind, Said, payload, say
from .ballots import named
from .faults import office, uses_majorities
from .teller import Facts, Teller, term_words, turning


class Elections(Teller):
    """Tells changes of role, term, votes and leader."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.votes_given: dict[tuple[str, int], tuple[int, Any]] = {}     # voter and term -> event and candidate
        self.terms_won: set[int] = set()
        self.stood_us: dict[str, int] = {}        # when each server last stood for election
        self.elected: NodeScene | None = None     # the newest leader, until all servers that it reaches know it

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        was, now = old.get("role"), node.role
        term_grew = node.term > term_of(old)
        if node.fields.get("voted_for") is not None:
            self.votes_given.setdefault((node.id, node.term), (event.id, node.fields["voted_for"]))
        if now in LEADING and was not in LEADING:
            self.terms_won.add(node.term)
            has_too_few = "votes" in old and 2 * (granted(old["votes"]) + 1) <= len(self.scene.voters_of(node.id))
            return turning(self._wins(event, node, old), "wins", node.id, node.era, major=True, why=has_too_few)
        if now in ASKING and was not in ASKING:
            said = say(f"{node.id} asks who would vote for it in term {{term:{node.term + 1}}}",
                       "It increments its term only if a majority would vote for it.")
            return turning(said, "asks first", why=True)
        if now in STANDING and (was not in STANDING or term_grew):
            said = self._stands(event, node, old)
            timed_out = event.kind == "timer" and not self.facts.hurried(event)
            if was in STANDING and timed_out:
                return turning(said, "stands again", why=True)
            return turning(said, "stands", node.term and said[0], why=timed_out or bool(self.scene.leaders()))
        if was in LEADING and now not in LEADING and not term_grew:
            return turning(say(f"{node.id} steps down", self._why_down(event, node)), "steps down", node.id, why=True)
        if was in LEADING and now not in LEADING:
            headline = (f"{node.id} steps down on seeing {term_words(node)}", f"{node.id} steps down")
            by_candidate = not node.fields.get("leader") and not self.scene.leaders()
            said = say(headline, self._newer_term(event, node))
            return turning(said, "steps down", node.id, major=True, why=by_candidate)
        if was in STANDING and now not in STANDING:
            return self._gives_up(event, node, term_grew)
        if "votes" in changed and now in STANDING:
            return self._vote_arrives(event, node, old)
        vote = node.fields.get("voted_for")
        if vote is not None and ("voted_for" in changed or (term_grew and vote == self.facts.sender(event))):
            return self._votes(event, node)
        return None

    def _why_down(self, event: Event, node: NodeScene) -> str:
        if node.id not in self.scene.voters:
            return "It is not a member of the new configuration."
        sender = self.facts.sender(event)
        return f"It has just received a message from {sender}." if sender else "Its timer expired."

    def _newer_term(self, event: Event, node: NodeScene) -> str:
        sender = self.facts.sender(event)
        if sender is None:
            return "Its timer expired."
        if term_of(self.reading.messages[event.message or 0].fields) != node.term:
            return f"It has just received a message from {sender}."
        return f"{sender}'s message carries {term_words(node)}, which is newer than {node.id}'s own."

    def _wins(self, event: Event, node: Any, old: dict[str, Any]) -> Said:
        if "election" in node.shown_as:  # a primary is appointed, so it has no followers with election timers
            self.elected = node
        term, servers = node.term, len(self.scene.voters_of(node.id))
        if servers == 1:
            return say(f"{node.id} becomes leader{period(node)}",
                       "It is the only server, so its own vote is a majority.")
        votes = granted(old.get("votes")) + 1 if event.message is not None else 1
        rival = next((n for n in self.scene.leaders() if n is not node and period(n) == period(node)), None)
        if rival:
            return say(
                f"{node.id} and {rival.id} are both leaders{period(node)}",
                "A term must never have more than one leader."
                if term and uses_majorities(self.scene)
                else "Each of them believes that it is the only leader.",
            )
        if "votes" not in node.fields:
            return say(
                f"{node.id} becomes {node.role}{period(node)}",
                self._who_hears(node.id),
            )
        wins = f"{node.id} wins term {{term:{term}}}"
        headline = (f"{wins} with {votes} of {servers} votes", wins)
        if 2 * votes <= servers:
            return say(headline, "That is not a majority, so another server could win this term too.")
        return say(headline, self._what_a_majority_means(event, node))

    def _what_a_majority_means(self, event: Event, node: NodeScene) -> str:
        """States the rule of overlapping majorities only if the run keeps it."""
        term = f"term {{term:{node.term}}}"
        rivals = {when: leader.id for when, leader in self.facts.new_leaders.items()
                  if leader.term == node.term and when != event.id}
        if rivals and min(rivals) < event.id:
            return f"That is a majority, but {rivals[min(rivals)]} has won {term} before."
        shown = [self.scene.nodes[name].fields.get("configuration") for name in self.nodes]
        electorates = {tuple(found["voters"]) for found in shown if isinstance(found, dict) and found.get("voters")}
        if len(electorates) > 1:
            return f"It counts votes among `{' '.join(self.scene.voters_of(node.id))}`, by its own configuration."
        if rivals:
            return "That is a majority."
        return f"Any two majorities share a server, so no other candidate may win {term}."

    def _who_hears(self, leader: str) -> str:
        others = [name for name in self.scene.running() if name != leader]
        if others and all(self.scene.nodes[name].fields.get("leader") == leader for name in others):
            return "The other running servers already regard it as their leader."
        if why := self.facts.unreached(leader, others):
            return f"The other servers do not know this yet, and {why}."
        return "Each of the other servers has to find this out too." if others else "No other server is running."

    def _stands(self, event: Event, node: Any, old: dict[str, Any]) -> Said:
        me, term, scene = node.id, node.term, self.scene
        within = period(node)
        headline = (f"{me} starts an election{within}", f"{me} starts an election")
        if self.facts.hurried(event):
            return say(headline, "Its timer was forced to expire early.")
        if old.get("role") in STANDING and term:
            if uses_majorities(scene) and not scene.reaches_majority(me):
                return say(f"{me} tries again{within}", (f"It {_reaches(scene, me)}, so it cannot get a majority.",
                                                         "It cannot reach a majority."))
            return say(f"{me} tries again{within}", "It timed out before it could win the previous election.")
        others = [scene.nodes[name] for name in scene.servers if name != me]
        rival = next((n.id for n in others if n.role in STANDING and n.term == term and n.status == "up"), None)
        if rival and "votes" in node.fields:
            if hopeless := [name for name in (me, rival) if not scene.reaches_majority(name)]:
                who = "neither can" if hopeless[1:] else f"{hopeless[0]} cannot"
                return say(headline, f"{rival} is a candidate too, but {who} get a majority.")
            return say(headline, (f"{rival} is a candidate{within} too, so the votes may be split.",))
        if event.message is not None:
            return say(headline, f"It becomes a candidate after receiving a message from {self.facts.sender(event)}.")
        if rival:
            return say(headline, f"{rival} is a candidate too.")
        leader = old.get("leader") or next((n.id for n in scene.leaders() if n.id != me), None)
        if leader == me or leader not in scene.nodes:
            leader = next((n.id for n in scene.leaders()), None)
        earlier = any(other.role in STANDING or 0 < term <= other.term for other in others)
        first = "" if earlier else " first"
        if leader is None:
            return say(headline, f"There is no leader, and {me}'s timer expired{first}.")
        if why := scene.condition(leader):
            return say(headline, f"{why}, and {me}'s timer expired{first}.")
        if not scene.nodes[leader].leads:
            return say(headline, f"{leader} is no longer leader, and {me}'s timer expired.")
        if event.detail in ("leader", "coordinator"):       # the bully algorithm has no heartbeats
            return say(headline, f"{leader} is leader, but {me} did not find out in time.")
        if scene.is_cut(leader, me):
            return say(headline, f"{leader}'s heartbeats cannot reach {me}, so {me}'s timer expired.")
        return say(headline, f"No heartbeat from {leader} arrived before {me}'s timer expired.")

    def _gives_up(self, event: Event, node: Any, term_grew: bool) -> Said:
        if term_grew:
            return say(f"{node.id} gives up on seeing {term_words(node)}", self._newer_term(event, node))
        gives_up = f"{node.id} abandons its election"
        leader = node.fields.get("leader") or self.facts.sender(event)
        if leader in self.scene.nodes and not self.scene.nodes[leader].leads:
            why = self.scene.condition(leader) or (
                f"{leader} is still a candidate" if self.scene.nodes[leader].role in STANDING else "it is mistaken")
            believes = node.fields.get("leader") == leader
            return say(gives_up, f"It believes that {leader} is leader, but {why}." if believes
                       else f"It has just received a message from {leader}.")
        if not node.term or leader is None:
            sender = self.facts.sender(event)
            told = f"It learns this from {sender}." if sender else "Its timer expired."
            return say(f"{node.id} gives up: {leader} is leader" if leader else gives_up, told)
        headline = f"{node.id} gives up: {leader} is leader{period(node) if 'term' in node.fields else ''}"
        return say((headline, gives_up), f"{node.id} has learned that {leader} has won the election.")

    def _vote_arrives(self, event: Event, node: Any, old: dict[str, Any]) -> Said:
        have, total = granted(node.fields["votes"]), len(self.scene.voters_of(node.id))
        voter = self.facts.sender(event)
        if have <= granted(old.get("votes")) and voter:
            reason = self._why_refused(voter, node, node.term, self._answered(event))
            return turning(say(_with_term(f"{voter} denies {node.id} its vote", node), reason), "no vote", why=True)
        return say(
            _with_term(f"{node.id} has {have} of {total} votes", node, "for"),
            "It is waiting for more votes." if self.scene.reaches_majority(node.id) else
            "It is waiting for more votes, but it cannot reach a majority.",
            Kind.VOTE_COUNT,
        )

    def _answered(self, event: Event) -> MessageRecord | None:
        """The request whose reply an event delivers."""
        events, messages = self.reading.events, self.reading.messages
        sent = events[messages[event.message or 0].sent_event or 0]
        handled = events[sent.cause or 0] if sent.kind == "write" else sent
        return None if handled.message is None else messages[handled.message]

    def _why_refused(self, voter: str, candidate: NodeScene, term: int, request: MessageRecord | None) -> str:
        """The reason that the voter had when it got the request. It may be in a later term by now."""
        other = self.scene.nodes[voter]
        if request and 0 < term_of(request.fields) < term:
            return f"This is a reply to an earlier request, from term {{term:{term_of(request.fields)}}}."
        when, choice = self.votes_given.get((voter, term), (0, candidate.id))
        if choice != candidate.id and (request is None or when <= (request.end_event or 0)):
            if choice != voter:
                return f"{voter} has already voted for {choice} in term {{term:{term}}}."
            if other.term == term and other.role in STANDING and other.status == "up":
                return f"{voter} is also a candidate and has voted for itself."
            return f"{voter} had voted for itself in term {{term:{term}}}."
        if recency(other) > recency(candidate):
            return f"{voter}'s log is more up to date than {candidate.id}'s, so {voter} must refuse."
        if _could_vote(other, term, request):
            return (f"{voter} has not voted in term {{term:{term}}}, and {candidate.id}'s log is at least as up to "
                    "date.")
        return f"{candidate.id} needs the votes of other servers."

    def _votes(self, event: Event, node: Any) -> Said:
        choice = node.fields["voted_for"]
        reason = "A server may vote for only one candidate per term."
        if "log" in node.fields and choice in self.scene.nodes:
            reason = f"{choice}'s log is at least as up to date as {node.id}'s."
            if recency(node) > recency(self.scene.nodes[choice]):
                reason = f"It grants its vote although its own log is more up to date than {choice}'s."
        return say(_with_term(f"{node.id} votes for {choice}", node), reason, Kind.VOTE)

    def tell_rest(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        if node.term <= term_of(old):
            return None
        sender = self.facts.sender(event)
        leader = node.fields.get("leader")
        if leader and leader == sender:
            return say(f"{node.id} follows {leader} in {term_words(node)}", self._newer_term(event, node))
        moves = f"{node.id} moves to {term_words(node)}"
        candidate = self.scene.nodes.get(sender or "")
        request = self.reading.messages[event.message or 0] if candidate else None
        asks = request is not None and request.fields.keys().isdisjoint(("granted", "success"))
        if asks and candidate is not None and candidate.role in STANDING and "voted_for" in node.fields:
            said = say((f"{moves} without voting", moves), self._why_refused(node.id, candidate, node.term, request))
            is_unfounded = _could_vote(node, node.term, request)
            return turning(said, "withholds vote", major=True, why=True) if is_unfounded else said
        return say(moves, self._newer_term(event, node))

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.id == self.facts.first_start and said:
            starters = [name for name in self.nodes if self.scene.nodes[name].role in STANDING]
            reason = (f"{listed(starters)} {'each start' if starters[1:] else 'starts'} an election.",
                      "Many servers start an election.")
            return turning(said.with_reason(reason), "starts", why=True) if starters else None
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        node, old = self.scene.nodes[event.node], self.facts.before.get(event.node, {})
        if said and node.role in LEADING and old.get("role") not in LEADING:
            told = self._why_it_wins(event, node, said[0])
            return turning(told, "wins", node.id, node.era, major=True, why=True) if told else None
        if event.kind == "timer" and old.get("role") in STANDING and (choice := _highest_choice(node)):
            return turning(choice, "chooses", node.fields["leader"], why=True)
        if old.get("role") in ASKING and node.term == term_of(old) and (leader := node.fields.get("leader")):
            said = say(f"{node.id} follows {leader} again",
                       "It only asked and did not increment its term, so it disrupts no one.")
            return turning(said, "returns", node.id, major=True, why=True)
        if said and node.role in STANDING and node.term > term_of(old):
            return self._stands_again(event, node, old, said)
        if said and (vote := node.fields.get("voted_for")) and vote != old.get("voted_for"):
            _, first = self.votes_given.get((node.id, node.term), (0, vote))
            if first != vote:
                said = say(f"{node.id} votes twice in {term_words(node)}",
                           f"It has already voted for {first} and now votes for {vote}.")
                return turning(said, "votes twice", major=True, why=True)
            earlier = old.get("voted_for")
            if earlier != node.id and earlier in self.scene.reach(node.id):
                rule = f"Its vote for {earlier} applied only to term {{term:{term_of(old)}}}."
                return turning(say(f"{node.id} votes for {vote} in {term_words(node)}", rule), "new vote", why=True)
        return self._passes_on(event, node) if "successor" in node.fields else None

    def _stands_again(self, event: Event, node: NodeScene, old: dict[str, Any], caption: Said) -> Said | None:
        """Tells how far a candidate's last election had come, if it could have reached a majority."""
        waited_ms = (event.time_us - self.stood_us.get(node.id, 0)) // 1000
        self.stood_us[node.id] = event.time_us
        timed_out = old.get("role") in STANDING and event.kind == "timer" and not self.facts.hurried(event)
        if not timed_out or "votes" not in old:
            return None
        if not self.scene.reaches_majority(node.id):
            # This is told once, and stays in sight while the candidate's term keeps growing.
            return turning(say(f"{node.id} tries again", caption[1]), "stands again", why=True)
        votes = f"{granted(old['votes'])} of {len(self.scene.voters_of(node.id))} votes"
        said = caption.with_reason(f"Its timer expired after {waited_ms} ms, when it had only {votes}.")
        return turning(said, "stands again", why=True)

    def _why_it_wins(self, event: Event, node: NodeScene, headline: str) -> Said | None:
        """Explains a victory after a split vote, by the highest number heard, by Bully, or round a ring."""
        me = node.id
        if self._was_split(node.term - 1, self.scene.voters_of(me)):
            before = f"term {{term:{node.term - 1}}}"
            return say(headline, f"The votes in {before} were split, so {me} started a new election.")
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
        return say(headline, f"{me}'s own number {number} has travelled all the way round the ring.")

    def _was_split(self, term: int, voters: list[str]) -> bool:
        """Whether everybody has voted in a term, and nobody got a majority."""
        if term in self.terms_won:      # faulty servers may have voted twice
            return False
        votes = Counter(self.votes_given[name, term][1] for name in voters if (name, term) in self.votes_given)
        return votes.total() == len(voters) > 1 and 2 * max(votes.values()) <= len(voters)

    def _ring_number(self, event: Event) -> int | None:
        got = None if event.message is None else self.reading.messages[event.message]
        number = got.fields.get("number") if got and got.type == "Election" else None
        return number if isinstance(number, int) else None

    def _passes_on(self, event: Event, node: NodeScene) -> Said | None:
        """Tells what a server of a ring does with another's number."""
        number, own = self._ring_number(event), node.state.get("number")
        if number is None or not isinstance(own, int) or number == own:
            return None
        sent = [record.fields.get("number") for record in self.facts.sent_in.get(event.id, [])]
        size = "higher" if number > own else "lower"
        does = "passes on" if number in sent else "replaces" if sent else "drops"
        instead = f" with {payload(sent[0])}" if does == "replaces" else ""
        said = say(f"{node.id} {does} the {size} number {number}{instead}",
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
            stale = min(rival, leader, key=lambda node: node.era)
            return say(f"{leader.id} and {rival.id} both believe they are leader",
                       stale_leader(self.scene, stale), Kind.TWO_LEADERS)
        leads = f"{leader.id} is {office(leader)}{period(leader)}"
        if uses_majorities(self.scene) and not self.scene.reaches_majority(leader.id):
            return say(leads, "But it cannot reach a majority.")
        beats = [timer for name, timer in leader.timers.items() if timer[2] == timer[3]]
        if not beats or self.facts.unreached(leader.id, filter(self.scene.is_up, self.scene.servers)):
            return say(leads, "Every server that it can reach is following it.")
        heartbeat = f"heartbeat every {beats[0][2] / 1000:g} ms"
        return say(leads, (f"A {heartbeat} resets each follower's election timer.", f"It sends a {heartbeat}."))


def _could_vote(voter: NodeScene, term: int, request: MessageRecord | None) -> bool:
    """Whether Raft's rules let a server grant a request for its vote in this term."""
    if request is None or "last_term" not in request.fields or voter.fields.get("voted_for") is not None:
        return False
    return voter.term == term == term_of(request.fields) and objection(voter, request) is None


def objection(voter: NodeScene, request: MessageRecord) -> Literal["later term", "other vote", "newer log"] | None:
    """Returns the first of Raft's rules that forbids a server to grant a request for its vote, if any does."""
    term = term_of(request.fields)
    if voter.term > term:
        return "later term"
    if voter.term == term and voter.fields.get("voted_for") not in (None, request.source):
        return "other vote"
    theirs = index_of(request.fields["last_term"]), index_of(request.fields.get("last_index"))
    return "newer log" if recency(voter) > theirs else None


def _with_term(headline: str, node: NodeScene, preposition: str = "in") -> tuple[str, str]:
    return f"{headline} {preposition} {term_words(node)}", headline


def period(node: NodeScene) -> str:
    """ " in term 3" or " with ballot 3.n1": when a leader leads; nothing where leaders have no number."""
    if node.term:
        return f" in {term_words(node)}"
    return f" with {named(node.fields['ballot'])}" if node.fields.get("ballot") is not None else ""


def stale_leader(scene: Scene, leader: Any) -> tuple[str, ...]:
    """Why an earlier leader still leads."""
    if why := scene.condition(leader.id):
        return (f"{why}, so it has not heard of the other leader.",)
    if scene.reaches_majority(leader.id):
        return (f"{leader.id} has not heard of the other leader yet.",)
    return (f"{leader.id} is still leader{period(leader)}, but it {_reaches(scene, leader.id)}.",
            f"{leader.id} cannot reach a majority.")


def _reaches(scene: Scene, server: str) -> str:
    others = [name for name in scene.reach(server) if name != server]
    if any(name not in (server, *others) and not scene.obstacle(server, name) for name in scene.servers):
        return f"gets replies only from {listed(others)}" if others else "gets no replies"
    return f"can reach only {listed(others)}" if others else "cannot reach any other server"


def recency(node: NodeScene) -> tuple[int, int]:
    """What makes a log newer: the term of its last entry, then its length."""
    return (term_of(node.log[-1]) if node.log else 0, node.last_index)


def _highest_choice(node: NodeScene) -> Said | None:
    """Tells of a server that follows the one with the highest number that it has heard."""
    heard = node.fields.get("heard")
    leader = node.fields.get("leader")
    if not isinstance(heard, dict) or not isinstance(leader, str) or leader not in heard:
        return None
    if not all(isinstance(number, int) for number in heard.values()) or heard[leader] < max(heard.values()):
        return None
    return say(f"{node.id} chooses {leader}", f"Of the numbers that {node.id} knows, {heard[leader]} is the highest.")
