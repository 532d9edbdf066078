"""The tables of a Chord server, and how it starts: alone, through a contact, or as part of a finished ring."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable

from dslab.sim import FrozenList, Node, NodeError

from ..identifiers import identifier, way

PERIOD = 500            # ms between two rounds of each kind of repair; a server waits half to one and a half of it


class Tables(Node):
    """A server's predecessor, successor list and fingers, and the timers of their repair."""

    create: Callable[..., None]           # these two are methods of Ring, in chord/ring.py
    join: Callable[..., None]

    was_member: bool
    durable = {"was_member": False}       # a server that restarts joins again and makes no second ring
    bits = 16
    positions = None                      # {name: identifier}; None for the hash of the name
    members = ()                          # who is there at first, in the order of the ring
    places = ()                           # where they stand
    founder = None                        # who makes the ring
    joined = False                        # whether those who are there at first begin with the right tables
    list_length = 4
    period = PERIOD

    # ---- starting

    def on_start(self):
        """Resets the routing tables, creates or joins the ring, and starts the periodic repairs."""
        self.reset()
        if self.was_member:
            self.join(self.next_contact())
        elif self.joined:
            self.take_place()
        elif self.id == self.founder:
            self.create()
        else:
            self.join(self.founder)
        self.start_repairs()

    def on_join(self, contact):
        self.reset()
        if contact is None:
            self.create()
        else:
            self.join(contact)
        self.start_repairs()

    def reset(self):
        self.position, self.metric = self.position_of(self.id), "clockwise"
        self.member = False                              # whether it is in the ring
        self.contact, self.entrance = None, None         # whom it asked to let it in; the successor that it found
        self.predecessor, self.successors = None, []
        self.fingers = [FrozenList([self.position + (1 << i) & (1 << self.bits) - 1, None]) for i in range(self.bits)]
        self.next_finger = 0
        self.fresh = True                                # whether it has yet to get the keys that it owns
        self.awaited = self.doubted = None               # whose answer stabilize and check_predecessor wait for

    def take_place(self):
        """The tables that a ring of all members has in the end."""
        names, places = self.members, self.places
        place = bisect_left(places, self.position)
        self.create()
        self.fresh = False
        self.adopt_list([names[(place + i) % len(names)] for i in range(1, min(self.list_length + 1, len(names)))])
        self.predecessor = names[place - 1] if len(names) > 1 else None
        for number, (start, _) in enumerate(self.fingers):
            self.set_finger(number, names[bisect_left(places, start) % len(names)])

    def next_contact(self):
        """Whom to ask to be let in: one server after the other."""
        at = self.peers.index(self.contact) + 1 if self.contact in self.peers else 0
        return self.peers[at % len(self.peers)] if self.peers else None

    def start_repairs(self):
        if self.period is not None:
            usual = self.period / 2, 3 * self.period / 2       # section VI-D: servers do not march in step
            for name in ("stabilize", "fix_fingers", "check_predecessor"):
                self.set_timer(name, between=usual)

    def again(self, name):
        self.set_timer(name, between=(self.period / 2, 3 * self.period / 2))

    # ---- reading and changing the tables

    def position_of(self, name):
        """Returns the position on the ring of the server `name`."""
        if self.positions and name not in self.positions:
            raise NodeError(f"{name!r} is not the name of a server, such as {self.id!r}")
        return self.positions[name] if self.positions else identifier(name, self.bits)

    @property
    def successor(self):
        """The first of the successor list; the server itself while it is alone."""
        return self.successors[0] if self.successors else self.id

    def adopt_list(self, names):
        """Replaces the successor list with the first few servers in `names`, which must be in clockwise order.

        The new list holds at most `list_length` names, and ends before the first name that is out of order or is this
        server's own.
        """
        kept, far = [], 0
        for name in names:
            distance = way(self.position, self.position_of(name), self.bits)
            if distance <= far:
                break
            kept.append(name)
            far = distance
        self.successors = kept[:self.list_length]

    def set_finger(self, number, name):
        start, before = self.fingers[number]
        if name != before:
            self.fingers[number] = FrozenList([start, name])

    def new_predecessor(self, name):
        self.predecessor = name
