"""Primary and backup with a view service: one server decides, another one knows all that it has acknowledged.

Sources: P. Alsberg, J. Day, "A Principle for Resilient Sharing of Distributed Resources", ICSE 1976 (the primary
answers when the backup has it); the view service is that of R. Morris's course labs (MIT 6.824): a view is a number, a
primary and perhaps a backup, and no backup is promoted before its primary has said that it has everything. Left out:
more than one backup, and a view service that survives a crash of its own (see raft/protocol.py).

Reads go through the backup as writes do. A primary that answered them alone might have been replaced without knowing.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Network, Node, System, message
from dslab.sim.commands import WRITE_AND_READ, Commands

from .properties import ALWAYS, EVENTUALLY

LATENCY, DISK = (5, 15), (1, 3)  # ms one way; ms per durable write
PING = 50                        # ms between two pings; also until what was not acknowledged is sent again
DEAD = 4                         # pings missed until a server counts as dead
COMMANDS = Commands(*WRITE_AND_READ)


@message
class Ping:
    """{source} is alive and working in view {number}."""

    number: int
    label = ""


@message
class View:
    """{source} informs {target} of view {number}: primary {primary}, backup {backup}."""

    number: int
    primary: object
    backup: object
    label = "view {number}"


@message
class Transfer:
    """{source}, primary of view {tag}, sends {target} its entire state: {state}."""

    tag: list
    state: dict


@message
class Transferred:
    """{source} tells {target} that it has received the entire state (view {tag})."""

    tag: list


@message
class Forward:
    """{source}, primary of view {tag}, asks {target} to run {operation} as operation {place}."""

    tag: list
    place: int
    operation: list
    label = ("Forward {operation.2}", "Forward")
    tint = "{operation.2/=?}{operation.2}"


@message
class Forwarded:
    """{source} tells {target} that it has run everything up to number {place} (view {tag})."""

    tag: list
    place: int


class ViewService(Node):
    """Decides who is primary; it must not crash."""

    view: list
    durable = {"view": [0, None, None], "at_work": 0}
    shows = ("view", "at_work", "silent")
    shown_as = ("primary_backup",)
    caption = ("{view.1?}view {view.0}, primary {view.1}", "no view")
    ping, dead = PING, DEAD

    def on_start(self):
        self.silent = {}                                 # server -> ticks since its last ping
        self.set_timer("tick", after=self.ping)

    def on_ping(self, sender, m):
        self.silent[sender] = 0
        if sender == self.view[1] and m.number == self.view[0]:
            self.at_work = m.number
        self.send(sender, View(*self.view))

    def on_tick_timeout(self):
        self.silent = {server: ticks + 1 for server, ticks in self.silent.items()}
        self.next_view()
        self.set_timer("tick", after=self.ping)

    def alive(self, server):
        return self.silent.get(server, self.dead + 1) <= self.dead

    def next_view(self):
        number, primary, backup = self.view
        idle = [server for server in self.peers if self.alive(server) and server not in (primary, backup)]
        if number == 0 and idle:
            self.view = [1, idle[0], None]
        elif self.alive(primary) and not self.alive(backup) and (backup or idle):
            self.view = [number + 1, primary, idle[0] if idle else None]
        elif number == self.at_work and not self.alive(primary) and self.alive(backup):
            # before the primary has said so, its backup may not have everything
            self.view = [number + 1, backup, idle[0] if idle else None]

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, False, leader=self.view[1]))


class Server(Node):
    """A server: primary, backup or idle.

    What it runs is [client, number, command]; `done` keeps each client's last answer, so that nothing runs twice.
    """

    view: list
    starts: int
    tag: list[int]
    durable = {"store": {}, "done": {}, "run": 0, "tag": [0, 0], "starts": 0}
    shows = ("role", "view", "store", "run", "tag", "ready")
    shown_as = ("primary_backup",)
    caption = "{role}, view {view.0}"
    tint = "{<store}"
    ping = PING
    service = "v"

    def on_start(self):
        self.starts += 1
        self.role = "idle"
        self.view = [0, None, None]
        self.ready = False                               # the backup, if any, has all that this primary has
        self.waiting = []                                # operations that the primary has numbered and not run
        self.on_ping_timeout()

    def on_ping_timeout(self):
        at_work = self.role != "primary" or self.ready
        self.send(self.service, Ping(self.view[0] if at_work else 0))
        self.again()
        self.set_timer("ping", after=self.ping)

    def on_view(self, sender, m):
        if m.number <= self.view[0] or m.number < self.tag[0]:
            return
        self.view = [m.number, m.primary, m.backup]
        self.role = {m.primary: "primary", m.backup: "backup"}.get(self.id, "idle")
        self.ready, waiting, self.waiting = False, self.waiting, []
        if self.role == "primary":
            self.tag = [m.number, self.starts]           # never the same again, and newer than every one before
            self.ready = m.backup is None
            for operation in waiting if self.ready else ():
                self.execute(operation)                  # the old backup has left: nobody else needs to have it
            self.again()

    def state(self):
        return {"store": self.store, "done": self.done, "run": self.run}

    # ---- clients

    def on_client_request(self, sender, m):
        operation = [sender, m.number, m.command]
        if self.role != "primary":
            self.send(sender, ClientReply(m.number, False, leader=self.view[1]))
        elif self.ready and operation not in self.waiting:
            self.take(operation)                         # even if it has run: the backup knows who is primary

    def take(self, operation):
        """Runs an operation when the backup has, which then knows at least as much (Alsberg & Day, section 3)."""
        if self.view[2] is None:
            self.execute(operation)
        else:
            self.waiting = [*self.waiting, operation]
            self.send(self.view[2], Forward(self.tag, self.run + len(self.waiting), operation))

    def execute(self, operation):
        client, number, command = operation
        self.run += 1
        if number > self.done.get(client, [0, None])[0]:
            key, is_write, value = str(command).partition("=")
            if is_write:
                self.store[key] = value
            self.done[client] = [number, self.store.get(key)]
        if self.role == "primary" and number == self.done[client][0]:
            self.send(client, ClientReply(number, True, self.done[client][1]))

    # ---- primary and backup

    def again(self):
        """Sends what the backup has not acknowledged."""
        backup = self.view[2]
        if self.role == "primary" and backup and not self.ready:
            self.send(backup, Transfer(self.tag, self.state()))
        elif self.role == "primary" and backup:
            for place, operation in enumerate(self.waiting, start=self.run + 1):
                self.send(backup, Forward(self.tag, place, operation))

    def on_transfer(self, sender, m):
        if m.tag[0] < self.view[0] or (m.tag[0] == self.view[0] and self.role != "backup"):
            return                                       # from somebody who does not know yet that it is over
        if self.role == "primary":                       # deposed, and the news of the view has not come
            self.on_view(sender, View(m.tag[0], sender, self.id))
        if list(m.tag) > self.tag:                       # else it has come before, and more since
            self.store, self.done = dict(m.state["store"]), {c: list(d) for c, d in m.state["done"].items()}
            self.run, self.tag = m.state["run"], list(m.tag)
        if list(m.tag) == self.tag:
            self.send(sender, Transferred(m.tag))

    def on_transferred(self, sender, m):
        if self.role == "primary" and list(m.tag) == self.tag:
            self.ready = True

    def on_forward(self, sender, m):
        if list(m.tag) != self.tag or m.tag[0] < self.view[0]:
            return
        if m.place == self.run + 1:
            self.execute(m.operation)
        self.send(sender, Forwarded(m.tag, self.run))

    def on_forwarded(self, sender, m):
        if self.role == "primary" and list(m.tag) == self.tag:
            while self.waiting and self.run < m.place:
                operation, *self.waiting = self.waiting
                self.execute(operation)


@copyable(last="clients")
def cluster(nodes=3, *, server=Server, service=ViewService, clients=1, latency=LATENCY, disk=DISK, **options):
    """Returns a primary-backup system with the servers n1, n2 and so on, and a view service named v.

    Args:
        nodes, clients: the numbers of servers and clients.
        server, service: the classes that the servers and the view service run.
        latency, disk: the ms that a message and a durable write take, each a number or a range (lowest, highest).
        options: attributes to set on the classes. For example, ping=50 makes the servers ping v every 50 ms, and dead=4
            makes v consider a server dead once it has been silent for more than four such intervals.
    """
    classes = {f"n{i}": server for i in range(1, nodes + 1)}
    return System({**classes, "v": service}, clients=clients, network=Network(latency=latency), disk=disk,
                  options=options, always=ALWAYS, eventually=EVENTUALLY, name="primary-backup",
                  tolerates=0)  # v has no backup
