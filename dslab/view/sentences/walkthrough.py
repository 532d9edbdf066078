"""Tells the steps of Raft that other stories skip as routine, for a reader who sees them for the first time."""

from dslab.sim import Event

from ..scene import NodeScene, changed_state
from ..words import Said, say
from .log_turns import list_commands
from .teller import Teller, term_words, turning


class Walkthrough(Teller):
    """Tells each vote, append, acknowledgement and apply. `LogTurns` tells the leader's commits."""

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        node, changed = self.scene.nodes[event.node], changed_state(event)
        if "log" not in node.fields:
            return None
        if "log" in changed or "last_applied" in changed:
            said = self._replicates(node)
        elif "term" in changed and self._is_split(node.term):
            said = say(
                f"The vote in {term_words(node)} is split", "Every server voted for itself, so none of them can win."
            )
        elif said[0].startswith(f"{node.id} votes for"):
            said = say(said[0], f"{node.id} has used its only vote in this term and resets its timer.")
        else:
            return None
        return turning(said, "walkthrough", said[0], why=True, times=10)

    def _is_split(self, term: int) -> bool:
        """Whether every server is a candidate in this term."""
        servers = (self.scene.nodes[name] for name in self.scene.servers)
        return all(server.role == "candidate" and server.term == term for server in servers)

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
