"""Fast reads with a step more or less, and what a client may see then."""

from __future__ import annotations

from dslab.sim import message

from .protocol import Server, kind, result


class EverythingInOrder(Server):
    """Reads get their place in the order too: linearizable, and as slow as writes."""

    catalogue = ""

    def answers_itself(self, command):
        return False


class AnswersCasItself(Server):
    """A faulty server that answers some compare-and-set operations itself, instead of ordering them like writes.

    If the expected value equals the new one, it treats the operation as a read and answers from its own replica.
    """

    catalogue = "S2"

    def answers_itself(self, command):
        old, _, new = command.partition(":")[2].partition(">")
        return kind(command) == "read" or kind(command) == "cas" and old == new


@message
class ReadAt:
    """{source} answers request {number} with {value}, as of position {place}."""

    number: int
    value: object
    place: int


class Session(Server):
    """Lets a read wait until this replica is as new as what its client has seen (Terry and others 1994)."""

    shows = (*Server.shows, "readers")

    def on_start(self):
        self.readers = []                # [client, number, key, after]
        super().on_start()

    def on_read_after(self, sender, m):
        self.readers.append([sender, m.number, m.key, m.after])
        self.serve()

    def serve(self):
        for client, number, key, after in self.readers:
            if after <= self.applied:
                self.send(client, ReadAt(number, result(self.values, key), self.applied))
        self.readers = [reader for reader in self.readers if reader[3] > self.applied]

    def apply(self):
        super().apply()
        self.serve()
