"""Remembers which messages have really arrived, so that a tally need not trust a server's own count."""

from collections import defaultdict

from dslab.sim import Event, MessageRecord

from ..entries import entry_term, first_change
from ..scene import NodeScene

SUBJECTS = ("term", "ballot", "sequence", "operation")  # the fields that name the decision which a message is about


class Replies:
    """The messages that the counting servers have received so far."""

    def __init__(self) -> None:
        self._by_subject: defaultdict[tuple[str, str, str], list[MessageRecord]] = defaultdict(list)
        self._last_sent: dict[tuple[str, str], int] = {}  # by receiver and sender, the event of the newest message
        self._stored: dict[tuple[str, int, int], int] = {}  # by server, index and term, when it first held that entry

    def note_arrival(self, got: MessageRecord) -> None:
        """Take the next message that a server receives."""
        link = got.target, got.source
        self._last_sent[link] = max(self._last_sent.get(link, 0), got.sent_event or 0)
        for name in SUBJECTS:
            if name in got.fields:
                self._by_subject[got.target, name, str(got.fields[name])].append(got)

    def note_entries(self, event: Event, node: NodeScene) -> None:
        """Take the next event that changes a server's log."""
        untouched = first_change(event) if "log" in node.fields else None
        if untouched is not None:
            for index in range(node.base + untouched + 1, node.last_index + 1):
                self._stored.setdefault((node.id, index, entry_term(node.entry_at(index))), event.id)

    def about(self, server: str, field: str, value: object) -> list[MessageRecord]:
        """Return the messages to a server that have this value in one of the `SUBJECTS`."""
        return self._by_subject.get((server, field, str(value)), [])

    def confirms(self, follower: NodeScene, leader: NodeScene, index: int) -> bool:
        """Return whether a follower has stored one of the leader's entries, and the leader has heard from it since."""
        stored = self._stored.get((follower.id, index, entry_term(leader.entry_at(index))))
        if stored is None:
            return index <= follower.base
        return stored <= self._last_sent.get((leader.id, follower.id), 0)
