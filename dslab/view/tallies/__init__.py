"""Follows the decisions that wait for a quorum: whom a server has counted, how many it needs, and who has refused.

The lanes write a tally as a note, and static/stage/tally.js draws it as a row of seats above its server.
This module follows a run, and asks the counters that each server's `shown_as` selects.

A tally depends only on the past. It must be true of any code, so it names another server only if a reply from that
server has really arrived, and gives the reason for a refusal only if the messages bear it out. The number needed is
the server's own `quorum`, and is left out as soon as the server acts against that number.

Example:
    >>> from dslab import raft, simulate
    >>> from dslab.view import read
    >>> run = read(simulate(raft.cluster(3), seed=7, until=300))
    >>> [tally.text for tallies in tallies_of(run, {"n1": 2}).values() for tally in tallies]
    ['1 vote (n1), needs 2', '2 votes (n1, n3)']
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

from dslab.sim import Event, MessageRecord

from ..scene import Reading, Scene, changed_state, scenes
from ..votes import Votes, is_vote
from .counters import count_ballots, count_copies, count_operations, count_phases, count_votes
from .replies import Replies
from .tally import Change, Fields, Tally

COUNTING_WORDS = frozenset({"election", "log", "ballots", "agreement", "quorum"})


class Tallies:
    """Keeps the tallies of a run up to date. `quorums` holds the number that each server's own code waits for."""

    def __init__(self, messages: Sequence[MessageRecord], quorums: Mapping[str, int]) -> None:
        self._messages = messages
        self._quorums = quorums
        self._fields: dict[str, Fields] = {}  # of each server, before its next event
        self._waiting: dict[str, Tally] = {}
        self._doubted: set[tuple[str, str]] = set()  # servers, and the nouns whose quorum they have ignored
        self._votes = Votes(messages)
        self._replies = Replies()
        self._counters: dict[str, Callable[[Change], Iterable[Tally]]] = {
            "election": partial(count_votes, self._votes),
            "log": count_copies,
            "ballots": count_ballots,
            "agreement": count_phases,
            "quorum": count_operations,
        }

    def after(self, event: Event, scene: Scene) -> list[Tally] | None:
        """Returns the tallies that an event has changed, the current one last. Call it for each event in order.

        An empty list means that the event's server no longer has a tally, and None that nothing has changed.
        """
        node = scene.nodes.get(event.node or "")
        if node is None or COUNTING_WORDS.isdisjoint(node.shown_as):
            return None
        got = self._messages[event.message] if event.kind == "deliver" and event.message is not None else None
        changed = changed_state(event)
        if got:
            self._replies.note_arrival(got)
        if "log" in changed:
            self._replies.note_entries(event, node)
        if "election" in node.shown_as:
            self._votes.follow(event, scene, got)
        # Most events are heartbeats, which only set a timer. A reply counts even if it changes no state.
        is_routine = event.kind in ("deliver", "timer") and node.status == "up" and not changed
        may_answer_proposer = got is not None and "ballot" in got.fields and "phase" in node.fields
        if is_routine and not may_answer_proposer and not is_vote(got):
            return None
        old = self._fields.get(node.id, {})
        # The scene changes lists in place. A log is too long to copy, and no tally reads an old one.
        self._fields[node.id] = {
            name: value[:] if isinstance(value, list) else value for name, value in node.fields.items() if name != "log"
        }
        waited = self._waiting.pop(node.id, None)
        if node.status in ("crashed", "absent") or node.traitor:
            return [] if event.kind in ("crash", "leave", "turn_traitor") else None
        change = Change(node, old, got, waited, self._quorums.get(node.id), scene, self._replies)
        counters = [count for word, count in self._counters.items() if word in node.shown_as]
        found = [self._checked(node.id, tally) for count in counters for tally in count(change)]
        if found and found[-1].status == "waiting":
            self._waiting[node.id] = found[-1]
        if found:
            return None if found == [waited] else found
        return [] if waited or (old and node.role != old.get("role")) else None

    def _checked(self, server: str, tally: Tally) -> Tally:
        """Leaves out the number needed if the server has ever decided with fewer, or waited with so many."""
        if tally.need and (len(tally.counted) >= tally.need) != (tally.status == "reached"):
            self._doubted.add((server, tally.noun))
        return tally._replace(need=None) if (server, tally.noun) in self._doubted else tally


def tallies_of(reading: Reading, quorums: Mapping[str, int]) -> dict[int, list[Tally]]:
    """Returns what `Tallies.after` says, for each event at which a tally changes."""
    if all(map(COUNTING_WORDS.isdisjoint, reading.trace.shown_as.values())):
        return {}
    tallies = Tallies(reading.messages, quorums)
    changes = ((event.id, tallies.after(event, scene)) for event, scene, _ in scenes(reading, in_place=True))
    return {event: changed for event, changed in changes if changed is not None}
