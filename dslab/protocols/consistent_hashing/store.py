"""The keys that a server keeps: the first keeper numbers writes and gives them to the other keepers.

A version begins with the number of the membership, so an old write that arrives late loses.
"""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import message

from ..identifiers import identifier
from .front_end import Answer, FrontEnd
from .membership import PATIENCE, Enter, Members

BITS = 16


@message
class Keep:
    """{source} sends {target} keys to store (delivery {number})."""

    number: int
    items: dict


@message
class Kept:
    """{source} has stored the keys of delivery {number}."""

    number: int


class Keeper(FrontEnd):
    """The part of a server that stores keys and delivers them to others."""

    store: dict[str, list]                               # what it needs of Server, in consistent_hashing/protocol.py
    given: dict[int, list]
    got: int
    tidy: Callable[..., None]

    def on_pass(self, sender, m):
        if m.epoch != self.epoch:                        # one of both has missed something
            self.send(sender, Members(self.epoch, self.members, self.before))
            self.send(sender, Enter(False))
            if m.epoch > self.epoch:
                return
        if not m.is_put:
            self.send(sender, Answer(m.number, self.store.get(m.key)))
            return
        _, number = self.store.get(m.key, [[0, 0], None])[0]
        item = [[self.epoch, number + 1], m.value]
        self.take_in({m.key: item})
        others = [name for name in self.keepers(self.new_ring, m.key) if name != self.id and name in self.members]
        for name in others:
            self.give(name, {m.key: item}, [sender, m.number])
        if not others:
            self.send(sender, Answer(m.number, item))

    def take_in(self, items):
        for key, item in items.items():
            if key not in self.store or self.store[key][0] < item[0]:
                self.store = {**self.store, key: [list(item[0]), item[1]]}
        self.keys = sorted(identifier(key, BITS) for key in self.store)

    # ---- deliveries and receipts

    def give(self, name, items, then=None):
        self.number += 1
        self.given[self.number] = [name, items, then]
        self.send(name, Keep(self.number, items))
        self.set_timer("patience", after=PATIENCE)

    def on_keep(self, sender, m):
        self.got += sum(key not in self.store for key in m.items)
        self.take_in(m.items)
        self.send(sender, Kept(m.number))

    def on_kept(self, sender, m):
        delivery = self.given.pop(m.number, None)
        if delivery is None:
            return
        _, items, then = delivery
        if then and not any(other == then for _, _, other in self.given.values()):
            key, = items
            self.send(then[0], Answer(then[1], self.store.get(key, items[key])))
        self.tidy()

    def on_patience_timeout(self):
        self.ask_next_contact()
        for number in list(self.asked):
            self.pass_on(number)
        for number, (name, items, then) in list(self.given.items()):
            if name in self.members and not then:
                self.send(name, Keep(number, items))
            else:                                        # who is silent gets the write when it is handed over again
                del self.given[number]
                if then and not any(other == then for _, _, other in self.given.values()):
                    key, = items
                    self.send(then[0], Answer(then[1], items[key]))
        if self.contact is not None or self.asked or self.given:
            self.set_timer("patience", after=PATIENCE)
