"""Chord's idea: fingers find a key's owner in few hops; join, stabilize and notify keep the ring together.

Source: sections IV-D and IV-E of the paper that chord/protocol.py names, and the three rules of Zave that it tells.
A server's state is in chord/tables.py. `find_successor`, in chord/lookup.py, asks one server after the other.
"""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import message

from ..identifiers import between, identifier, owned, way  # noqa: F401
from .failures import FailureDetector, Ping, Pong  # noqa: F401
from .tables import PERIOD  # noqa: F401


@message
class GetPredecessor:
    """{source} asks its successor, {target}, for that server's predecessor."""


@message
class PredecessorIs:
    """{source} says that its predecessor is {predecessor} and its successor list is {successors}."""

    predecessor: object
    successors: list


@message
class Notify:
    """{source} may be the predecessor of {target} (needs its keys: {fresh})."""

    fresh: bool


class Ring(FailureDetector):
    """The part of a server that routes and keeps the ring together."""

    find_successor: Callable[..., None]   # these three belong to Router, in chord/lookup.py
    is_joining: Callable[..., bool]
    searches: dict[int, dict]

    # ---- one hop of a lookup (section IV-D)

    def find_closer(self, key, avoid):
        """Returns `(True, owner)` if this server knows the owner of `key`, and otherwise `(False, a closer server)`.

        Args:
            key: the position on the ring that is being looked up.
            avoid: the names of servers to skip because they have not answered.
        """
        if self.predecessor is not None and owned(key, self.position_of(self.predecessor), self.position, self.bits):
            return True, self.id  # R2
        successor = next((name for name in self.successors if name not in avoid), self.id)
        if owned(key, self.position, self.position_of(successor), self.bits):
            return True, successor  # R3
        closer = self.closest_preceding_node(key, avoid)
        return (True, successor) if closer == self.id else (False, closer)  # R4

    def closest_preceding_node(self, key, avoid=()):
        """The last server before a key that this one knows, in its fingers or its successor list."""
        best = self.id
        for _, name in reversed(self.fingers):
            if name is not None and name not in avoid and self.precedes(name, key):
                best = name
                break                                    # fingers stand in order: the first from behind is the last
        for name in self.successors:
            if name not in avoid and self.precedes(name, key) and (
                    best == self.id or way(self.position, self.position_of(name), self.bits)
                    > way(self.position, self.position_of(best), self.bits)):
                best = name
        return best

    def precedes(self, name, key):
        """Whether a server stands between this one and a key."""
        return between(self.position_of(name), self.position, key, self.bits)

    # ---- joining (section IV-E.1)

    def create(self):
        """A new ring of one server."""
        self.enter()
        self.fresh = False

    def enter(self):
        self.member = self.was_member = True

    def join(self, contact):
        """Looks for its successor through a server of the ring; it is a member once that has answered."""
        self.contact, self.entrance = contact, None
        if contact is not None:
            self.find_successor(self.position, ["join"], [self.id])  # R7

    def found_entrance(self, owner):
        self.entrance = owner
        self.send(owner, GetPredecessor())

    # ---- stabilize, notify and fix_fingers (section IV-E.1)

    def on_stabilize_timeout(self):
        self.again("stabilize")
        if not self.member:
            if not self.is_joining():
                self.join(self.next_contact())
            return
        if self.awaited is not None and self.awaited == self.successor:
            self.gone(self.awaited)                      # silent for a whole round
        self.stabilize()  # R8

    def stabilize(self):
        """Asks the successor who stands before it. A server that is alone asks who has notified it."""
        self.awaited = None
        if self.successors:
            self.awaited = self.successor
            self.send(self.successor, GetPredecessor())
        elif self.predecessor is not None:
            self.send(self.predecessor, GetPredecessor())

    def on_get_predecessor(self, sender, m):
        if self.member:
            self.send(sender, PredecessorIs(self.predecessor, self.successors))  # R9

    def on_predecessor_is(self, sender, m):
        if not self.member:
            if sender != self.entrance:
                return
            self.enter()
        elif sender != self.successor and not self.precedes_successor(sender):
            return                                       # a late reply
        if sender == self.awaited:
            self.awaited = None
        self.reconcile(sender, m.predecessor, m.successors)

    def reconcile(self, successor, predecessor, others):
        """What the answer of a successor means for this server's own list.

        Args:
            successor: the name of a server that lives and is, or shall be, the successor.
            predecessor: who stands before that one, as far as it knows; or None.
            others: who stands after it: its own successor list.
        """
        self.adopt_list([successor, *others])  # R10
        if predecessor is not None and self.precedes_successor(predecessor):
            self.consider(predecessor)
        self.notify_successor()

    def precedes_successor(self, name):
        """Returns whether the server `name` lies strictly between this server and its successor."""
        return between(self.position_of(name), self.position, self.position_of(self.successor), self.bits)

    def consider(self, name):
        """Asks the server `name`, which may be a closer successor, for its predecessor and its successor list.

        This server adopts `name` as its successor only when the reply arrives.
        """
        self.send(name, GetPredecessor())

    def notify_successor(self):
        """Sends `Notify` to the successor, to say that this server may be its predecessor."""
        self.send(self.successor, Notify(self.fresh))

    def on_notify(self, sender, m):
        self.notify(sender)

    def notify(self, name):
        """Somebody thinks that it might be the predecessor."""
        if self.predecessor is None or between(self.position_of(name), self.position_of(self.predecessor),
                                               self.position, self.bits):
            self.predecessor = name  # R11

    def on_fix_fingers_timeout(self):
        """Refreshes fingers in turn, up to the first for which another server must be asked."""
        self.again("fix_fingers")
        if not self.member or any(search["task"][0] == "finger" for search in self.searches.values()):
            return
        for _ in self.fingers:
            number, self.next_finger = self.next_finger, (self.next_finger + 1) % self.bits
            start = self.fingers[number][0]  # R12
            found, name = self.find_closer(start, ())
            if not found:
                self.find_successor(start, ["finger", number])
                return
            self.set_finger(number, name)
