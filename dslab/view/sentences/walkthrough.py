"""Tells the steps of Raft that other stories skip as routine, for a reader who sees them for the first time."""

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..votes import is_request
from ..words import Kind, Said, say
from .log_turns import list_commands
from .teller import Teller, term_words, turning
from .voting import grants

ATTRIBUTES = frozenset({"role", "term", "voted_for", "votes", "log", "last_applied"})  # that every sentence assumes


class Walkthrough(Teller):
    """Tells each vote, append, acknowledgement and apply. `LogTurns` tells the leader's commits."""

    def tell_event(self, event: Event) -> Said | None:
        """Tells a refusal by a server that has already voted. That changes nothing, so no other teller notices it."""
        request = self.facts.got(event)
        if not is_request(request) or request.target not in self.nodes or changed_state(event):
            return None
        node = self.scene.nodes[request.target]
        vote = node.fields.get("voted_for")
        if vote is None or node.term != request.fields["term"] or grants(self.facts, event) is not False:
            return None
        choice = "itself" if vote == node.id else vote
        said = say(
            f"{node.id} refuses to vote for {request.source}",
            f"It has already voted for {choice} in {term_words(node)}.",
        )
        return turning(said, "refuses", said[0], node.term, why=True, times=10)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        node, changed = self.scene.nodes[event.node], changed_state(event)
        if not node.fields.keys() >= ATTRIBUTES:
            return None
        if "log" in changed or "last_applied" in changed:
            said = self._replicates(node)
        elif "term" in changed and self._is_split(node.term):
            said = say(
                f"The vote in {term_words(node)} is split", "Every server voted for itself, so none of them can win."
            )
        elif "votes" in changed and self._is_split(node.term) and self._all_have_replied():
            headline = f"Nobody wins {term_words(node)}: the vote is split"
            said = say(headline, "Each candidate has only its own vote, because the others refused.")
        elif "role" in changed and node.leads and node.term == 1 and (voter := self.facts.sender(event)):
            return self._wins(node, voter, said[0])
        elif said.kind == Kind.VOTE:
            said = said.with_reason(f"{node.id} has used its only vote in this term and resets its timer.")
        else:
            return None
        return turning(said, "walkthrough", said[0], why=True, times=10)

    def _is_split(self, term: int) -> bool:
        """Whether every server is a candidate in this term."""
        servers = (self.scene.nodes[name] for name in self.scene.servers)
        return all(server.role == "candidate" and server.term == term for server in servers)

    def _all_have_replied(self) -> bool:
        """Whether every server has a reply from every other."""
        servers = self.scene.servers
        return all(len(self.scene.nodes[name].fields["votes"]) == len(servers) for name in servers)

    def _wins(self, node: NodeScene, last_voter: str, headline: str) -> Said:
        """Names the voters of the first leader. After a failed election, `Elections` tells why there was another."""
        votes = self.facts.before[node.id]["votes"]
        voters = [name for name in votes if votes[name] and name != node.id]
        others = [f"{name}'s" for name in (*voters, last_voter)]
        majority = listed(["Its own vote", *others])
        reason = f"{majority} make a majority, so it needs no more."
        return turning(say(headline, reason), "wins", node.id, node.era, major=True, why=True)

    def _replicates(self, node: NodeScene) -> Said:
        """Describes the entries that a server has just appended or applied."""
        me, old = node.id, self.facts.before[node.id]
        appended = node.log[len(old["log"]) :]
        applied = node.log[old["last_applied"] : node.fields["last_applied"]]
        new, done = (list_commands(entries) if entries else "" for entries in (appended, applied))
        if node.leads:
            return say(
                f"{me} appends {new} to its log", "It sends the entry to the followers, but cannot commit it yet."
            )
        if not appended:
            return say(f"{me} applies {done}", f"{me} learned of the commit from the leader's latest message.")
        was_behind = node.fields["last_applied"] > len(old["log"])  # an entry was committed without it
        if was_behind:
            how = "The leader resends unacknowledged entries."
            return say(f"{me} catches up on {new}", (f"{how} {me} now applies {done}.", how))
        headline = f"{me} appends and acknowledges {new}"
        if applied:
            return say(headline, f"It also learns what is committed, and applies {done}.")
        return say(headline, "It applies an entry only after learning that it is committed.")
