"""A key-value store on a Chord ring: a key is kept by its owner and by the next servers of its list.

Source: section IV-E of the paper that chord/protocol.py names. What this store does not promise is said there.
"""

from __future__ import annotations

from dslab.sim import ClientReply, message

from ..identifiers import identifier, owned
from .lookup import Router


@message
class Store:
    """{source} asks the owner, {target}, to store {value} under {name}."""

    number: int
    name: str
    value: object


@message
class Stored:
    """{source} reports that it and the successors that replicate it have stored the write for lookup {number}."""

    number: int


@message
class Refused:
    """{source} does not own the key of lookup {number}, or does not have all its data yet."""

    number: int


@message
class Fetch:
    """{source} asks {target} for {name}."""

    number: int
    name: str


@message
class Fetched:
    """{source} answers lookup {number} with [version, value] or None. Its next successors: {successors}."""

    number: int
    item: object
    successors: list


@message
class Keep:
    """{source} sends {target} its keys in ({low}, {high}]."""

    low: int
    high: int
    items: dict


@message
class Kept:
    """{source} has the keys in ({low}, {high}]."""

    low: int
    high: int


@message
class Leaving:
    """{source} leaves and hands over its keys (predecessor: {predecessor}; successors: {successors})."""

    predecessor: object
    successors: list
    items: dict


class Storage(Router):
    """The part of a server that keeps keys and serves clients."""

    copies = 2            # of a key: at its owner and at the next servers
    _keeps_rules = True

    def reset(self):
        super().reset()
        self.store = {}                                  # name -> [version, value]
        self.keys = []                                   # the identifiers of those that it owns
        self.owed = []                                   # [to, low, high]: keys to be given until there is a receipt
        self.promised = []                               # [to, number, identifier]: writes to be confirmed
        self.covered = None                              # predecessor and replicas, when they were served last

    # ---- what clients want: "x=1" writes, "x" reads, "#17" asks who owns an identifier

    def on_client_request(self, sender, m):
        asked = [sender, m.number]
        if not self.member or any(search["task"][1:3] == asked for search in self.searches.values()):
            return                                       # the client will ask again
        name, is_write, value = str(m.command).partition("=")
        if name.startswith("#") and name[1:].isdigit():
            self.find_successor(int(name[1:]) % (1 << self.bits), ["route", *asked])
        else:
            task = ["put", *asked, name, value] if is_write else ["get", *asked, name]
            self.find_successor(identifier(name, self.bits), task)

    def owner_found(self, number, task, owner):
        if task[0] == "route":
            self.answer(number, owner)
        elif task[0] in ("get", "put"):
            self.expect(number, owner)
            self.send(owner, Fetch(number, task[3]) if task[0] == "get" else Store(number, task[3], task[4]))
        else:
            super().owner_found(number, task, owner)

    def answer(self, number, result):
        _, client, request, *_ = self.searches[number]["task"]
        self.finish(number, "found")
        self.send(client, ClientReply(request, True, result))

    def on_fetch(self, sender, m):
        if self.member:
            self.send(sender, Fetched(m.number, self.store.get(m.name), self.successors[:self.copies]))

    def on_fetched(self, sender, m):
        if not self.answered(sender, m.number, is_read=True):
            return
        search = self.searches[m.number]
        untried = [name for name in m.successors if name not in search["avoid"] and name != sender]
        if m.item is None and untried and len(search["avoid"]) < self.copies:
            search["avoid"] = [*search["avoid"], sender]           # it may be new there and lack the key
            self.owner_found(m.number, search["task"], untried[0])
        else:
            self.answer(m.number, m.item and m.item[1])

    def on_store(self, sender, m):
        key = identifier(m.name, self.bits)
        lost = self.predecessor is None and self.successors      # where its own keys begin
        if not self.member or self.fresh or lost or not self.owns(key):
            self.send(sender, Refused(m.number))         # it does not know, or no longer, what there is to overwrite
            return
        version = self.store.get(m.name, [0, None])[0]
        self.take_in({m.name: [version + 1, m.value]})
        self.promised.append([sender, m.number, key])
        for keeper in self.keepers():
            self.owe(keeper, key - 1 & (1 << self.bits) - 1, key)
        self.keep_promises()

    def on_stored(self, sender, m):
        if self.answered(sender, m.number):
            self.answer(m.number, self.searches[m.number]["task"][4])

    def on_refused(self, sender, m):
        if self.answered(sender, m.number):
            self.finish(m.number, "refused")             # the client will ask again

    # ---- replicas

    def keepers(self):
        """Who keeps a replica of what this server owns."""
        return self.successors[:self.copies - 1]

    def take_in(self, items):
        for name, item in items.items():
            if item[0] > self.store.get(name, [0])[0]:
                self.store[name] = list(item)
        self.count_keys()

    def owns(self, key):
        """Whether a key is this server's: it comes after the predecessor, which has got all before it."""
        low = self.position if self.predecessor is None else self.position_of(self.predecessor)
        return owned(key, low, self.position, self.bits)

    def count_keys(self):
        held = [identifier(name, self.bits) for name in self.store]
        self.keys = sorted(key for key in held if self.owns(key))

    def owe(self, to, low, high, even_nothing=False):
        items = {name: item for name, item in self.store.items()
                 if owned(identifier(name, self.bits), low, high, self.bits)}
        if items or even_nothing:
            if [to, low, high] not in self.owed:
                self.owed.append([to, low, high])
            self.send(to, Keep(low, high, items))

    def on_keep(self, sender, m):
        if self.member:
            self.take_in(m.items)
            if sender == self.successor and m.low == self.position_of(sender):
                self.fresh = False                       # it got what lies before its successor
            self.send(sender, Kept(m.low, m.high))

    def on_kept(self, sender, m):
        self.owed = [debt for debt in self.owed if debt != [sender, m.low, m.high]]
        self.keep_promises()

    def keep_promises(self):
        """Confirms the writes whose replicas are safe."""
        open_ = [high for _, _, high in self.owed]
        for to, number, key in self.promised:
            if key not in open_:
                self.send(to, Stored(number))
        self.promised = [promise for promise in self.promised if promise[2] in open_]

    def on_stabilize_timeout(self):
        super().on_stabilize_timeout()
        if self.member and not self.successors:
            self.fresh = False                           # there is nobody left who could give it anything
        self.cover()
        debts, self.owed = self.owed, []
        for to, low, high in debts:
            if to == self.predecessor or to in self.keepers():
                self.owe(to, low, high, True)
        self.keep_promises()

    def cover(self):
        """Gives all that it owns to those who shall keep replicas, if they or its own keys have changed."""
        now = [self.predecessor, self.keepers()]
        if self.predecessor is not None and now != self.covered:
            self.covered = now
            for keeper in self.keepers():
                self.owe(keeper, self.position_of(self.predecessor), self.position)

    def new_predecessor(self, name):
        super().new_predecessor(name)
        self.count_keys()
        self.cover()

    def on_notify(self, sender, m):
        before = self.predecessor
        super().on_notify(sender, m)
        if self.predecessor != before:
            self.new_predecessor(self.predecessor)
        if self.predecessor == sender and (before != sender or m.fresh) and not self.fresh:
            self.owe(sender, self.position, self.position_of(sender), True)       # section IV-E.1: its keys

    # ---- leaving in order (section IV-E.4)

    def on_leave(self):
        for name in dict.fromkeys([self.successor, self.predecessor]):
            if name not in (None, self.id):
                self.send(name, Leaving(self.predecessor, self.successors, self.store))

    def on_leaving(self, sender, m):
        self.take_in(m.items)
        if sender == self.successor:
            self.adopt_list([name for name in m.successors if name != self.id])
        self.gone(sender)
        if sender == self.predecessor:
            self.new_predecessor(m.predecessor if m.predecessor != self.id else None)
