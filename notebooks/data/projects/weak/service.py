"""Order numbers from a counter. A server tells the others about each draw, once."""

from dslab import ClientReply, Node, message


@message
class Drawn:
    """{source} has handed out a number."""


class Server(Node):
    def on_start(self):
        self.draws = 0

    def on_client_request(self, sender, m):
        if m.command == "read":
            return self.send(sender, ClientReply(m.number, True, 3 * self.draws))
        self.send(sender, ClientReply(m.number, True, 3 * self.draws + int(self.id[1:])))
        self.draws += 1
        self.broadcast(Drawn())

    def on_drawn(self, sender, m):
        self.draws += 1
