"""How a Chord server forgets failed servers: check_predecessor, and taking a name out of the tables.

Source: section IV-E of the paper that chord/protocol.py names.
"""

from __future__ import annotations

from dslab.sim import message

from .tables import Tables


@message
class Ping:
    """A Chord server sends this message to check that another server is still up, and expects a `Pong` in reply.

    Labs describe it as:
        {source} asks whether {target} is alive.
    """


@message
class Pong:
    """{source} is alive."""


class FailureDetector(Tables):
    """The part of a server that pings its predecessor and drops servers that stay silent."""

    def on_check_predecessor_timeout(self):
        self.again("check_predecessor")
        if self.doubted is not None and self.doubted == self.predecessor:
            self.new_predecessor(None)
        self.doubted = self.predecessor  # R13
        if self.predecessor is not None:
            self.send(self.predecessor, Ping())

    def on_ping(self, sender, m):
        if self.member:
            self.send(sender, Pong())

    def on_pong(self, sender, m):
        if sender == self.doubted:
            self.doubted = None

    def gone(self, name):
        """Takes a server that does not answer out of all tables."""
        self.successors = [other for other in self.successors if other != name]
        self.drop_finger(name)

    def drop_finger(self, name):
        for number, (_, finger) in enumerate(self.fingers):
            if finger == name:
                self.set_finger(number, None)
