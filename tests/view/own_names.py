"""A user's program that takes the name of a declaration for something else. Its parent class declares all three."""

NAMES = ("tint", "subject", "staging")
USES = {  # a line of the class, a line of on_start, and how the value is read
    "constant": ("NAME = 'own'", "pass", "self.NAME"),
    "attribute": ("pass", "self.NAME = 'own'", "self.NAME"),
    "durable": ("durable = {'NAME': 'own'}", "pass", "self.NAME"),
    "method": ("def NAME(self): return 'own'", "pass", "self.NAME()"),
}
PROGRAM = """
from dslab import Node, message
from dslab.sim.staging import Staging
@message
class Mail:
    NAME: str
@message
class Answer:
    quoted: str
    NAME: str = "{default}"
class Declaring(Node):
    tint = subject = "{got}"
    staging = Staging(role="office", labels={"Mail": "mail"})
class Server(Declaring):
    %s
    def on_start(self):
        %s
        self.got = []
        self.broadcast(Mail(NAME=%s))
    def on_mail(self, sender, m):
        self.send(sender, Answer(m.NAME))
    def on_answer(self, sender, m):
        self.got = [m.quoted, m.NAME]
"""
SUBCLASS = """
from dslab import pbft
class Server(pbft.Replica):
    shows = (*pbft.Replica.shows, "NAME")
    def on_start(self):
        super().on_start()
        self.NAME = getattr(self, "NAME", 0) + 1
"""


def program(name, use):
    return (PROGRAM % USES[use]).replace("NAME", name)
