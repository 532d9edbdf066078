"""BookKeeper: a standby fences a silent writer's ledger, reads it to its end, and closes it.

Bug: recovery reads do not fence. A bookie that missed the fence can deny an entry, and then accept it.
Source: https://github.com/apache/bookkeeper/issues/2614, repaired in pull request 2616.
Left out: ensemble changes, the metadata store, the entries' contents and further ledgers.
"""
from dslab import ClientReply, Node, System, at, message

BOOKIES = ("b1", "b2", "b3")
QUORUM = 2

@message
class Alive:
    """The writer is alive."""

@message
class Call:
    """{source} asks a bookie to {step} entry {entry}."""
    step: str
    entry: int

@message
class Answer:
    """{source} answers {value} to {step}."""
    step: str
    entry: int
    value: int

class Member(Node):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, ok=False, leader="writer"))

class Bookie(Member):
    durable = {"entries": set(), "fenced": False}
    fencing_steps = ("fence",)

    def on_call(self, sender, m):
        if m.step in self.fencing_steps:
            self.fenced = True
        if m.step == "add" and self.fenced:
            return
        if m.step in ("add", "rewrite"):
            self.entries.add(m.entry)
        if m.step == "fence":                   # the writer sends an entry only when all before it are confirmed
            self.send(sender, Answer(m.step, m.entry, max(self.entries, default=0)))
        else:
            self.send(sender, Answer(m.step, m.entry, int(m.entry in self.entries)))

class RepairedBookie(Bookie):
    fencing_steps = ("fence", "read")

class Caller(Member):
    """Repeats one call until the bookies have answered it."""

    def begin(self, step, entry):
        self.call, self.answers = (step, entry), {}
        self.on_resend_timeout()

    def on_resend_timeout(self):
        if self.call:
            for bookie in BOOKIES:
                if bookie not in self.answers:
                    self.send(bookie, Call(*self.call))
            self.set_timer("resend", after=50)

    def on_answer(self, sender, m):
        if (m.step, m.entry) == self.call:
            self.answers[sender] = m.value
            self.advance(m.step, m.entry)

class Writer(Caller):
    durable = {"confirmed": 0}

    def on_start(self):
        self.call, self.waiting = None, []
        self.on_beat_timeout()

    def on_beat_timeout(self):
        self.send("standby", Alive())
        self.set_timer("beat", after=100)

    def on_client_request(self, sender, m):
        if (sender, m.number) not in self.waiting:
            self.waiting.append((sender, m.number))
        if not self.call:
            self.begin("add", self.confirmed)

    def advance(self, step, entry):
        if len(self.answers) == QUORUM:
            self.confirmed, self.call = entry + 1, None
            client, number = self.waiting.pop(0)
            self.send(client, ClientReply(number, ok=True, result=entry))
            if self.waiting:
                self.begin("add", self.confirmed)

class Standby(Caller):
    durable = {"closed_at": None}

    def on_start(self):
        self.call = None
        self.set_timer("suspect", after=300)

    def on_alive(self, sender, m):
        self.set_timer("suspect", after=300)

    def on_suspect_timeout(self):
        if not self.call and self.closed_at is None:
            self.begin("fence", 0)

    def advance(self, step, entry):
        if step == "read" and any(self.answers.values()):
            self.begin("rewrite", entry)
        elif len(self.answers) < QUORUM:
            return
        elif step == "fence":
            self.begin("read", max(self.answers.values()))
        elif step == "rewrite":
            self.begin("read", entry + 1)
        else:
            self.closed_at, self.call = entry, None

def ledger_holds_confirmed_entries(world):
    length, confirmed = world.nodes["standby"].closed_at, world.nodes["writer"].confirmed
    if length is not None and length < confirmed:
        return f"the ledger was closed with {length} entries, but {confirmed} are confirmed"

def cluster(bookie):
    servers = {"writer": Writer, "standby": Standby, **dict.fromkeys(BOOKIES, bookie)}
    return System(servers, clients=1, always=[ledger_holds_confirmed_entries])

buggy, repaired = cluster(Bookie), cluster(RepairedBookie)
KINDS = ["request", "crash", "restart", "reboot", "pause", "partition", "cut", "heal", "loss", "slow", "timeout"]
WORKLOAD = [{"command": "add {n}", "to": "writer"}]
SCHEDULE = [
    at(0, "partition", groups=[["writer", "b1"]]),
    at(10, "request", command="add 1", to="writer"),                # only b1 gets the entry
    at(200, "partition", groups=[["standby", "b1"], ["writer"]]),   # b1 is fenced
    at(500, "partition", groups=[["standby", "b2"], ["writer"]]),   # b2 is fenced, and denies the entry
    at(700, "partition", groups=[["standby", "b3"], ["writer"]]),   # b3 denies it too
    at(900, "heal"),                                                # b3 accepts it
]
