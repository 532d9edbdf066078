"""A poll that every server answers alone. Each server numbers the votes that it takes, and sends them on in batches."""

from dslab import ClientReply, Node, message
from dslab.project.briefs import BRIEFS

SERVICE = BRIEFS["list"]
BATCH_MS = 150


@message
class Votes:
    """{source} sends its votes from place {start}."""

    start: int
    votes: list


@message
class Have:
    """{source} has {many} votes of {target}."""

    many: int


class Server(Node):
    # For each server, the votes that it has taken, in its order: [client, number, colour].
    durable = {"taken": {"n1": [], "n2": [], "n3": []}}
    shows = ("counts",)

    def on_start(self):
        self.known, self.counts = set(), {}
        for votes in self.taken.values():
            self.count(votes)
        self.confirmed = dict.fromkeys(self.peers, 0)  # a guess that is too low costs only bytes
        self.set_timer("batch", after=BATCH_MS)

    def count(self, votes):
        """A retry may have reached two servers, so a vote is known by its client and number."""
        for client, number, colour in votes:
            if (client, number) not in self.known:
                self.known.add((client, number))
                SERVICE.run(self.counts, client, colour)

    def on_client_request(self, sender, m):
        if m.command == "read":
            return self.send(sender, ClientReply(m.number, True, SERVICE.run(self.counts, sender, "read")))
        if (sender, m.number) not in self.known:
            vote = [sender, m.number, m.command]
            self.taken[self.id].append(vote)
            self.count([vote])
        self.send(sender, ClientReply(m.number, True, "ok"))  # leaves when the vote is on the disk

    def on_batch_timeout(self):
        for peer, start in self.confirmed.items():
            if votes := self.taken[self.id][start:]:
                self.send(peer, Votes(start, votes))
        self.set_timer("batch", after=BATCH_MS)

    def on_votes(self, sender, m):
        theirs = self.taken[sender]
        new = [list(vote) for vote in m.votes[len(theirs) - m.start :]]
        theirs += new
        self.count(new)
        self.send(sender, Have(len(theirs)))

    def on_have(self, sender, m):
        self.confirmed[sender] = max(self.confirmed[sender], m.many)
