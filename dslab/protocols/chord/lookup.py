"""How a Chord server finds the owner of a key: hop by hop, asking every server on the way itself.

Source: sections IV-D and VI-A of the paper that chord/protocol.py names (iterative lookups). What each server
answers is decided by `find_closer`, in chord/ring.py.
"""

from __future__ import annotations

from dslab.sim import message

from ..identifiers import between, owned, way  # noqa: F401
from .ring import Ring

PATIENCE = 100          # ms; an answer that is overdue for the second time will not come
TRIES = 12              # servers that may be silent before a lookup is given up


@message
class FindSuccessor:
    """{source} asks {target} who owns {key}, or who is closer to it, excluding {avoid}."""

    number: int
    key: int
    avoid: list
    label = "{key}?"


@message
class SuccessorIs:
    """{source} says that {node} owns the key of lookup {number}."""

    number: int
    node: str
    label = "{node} owns it"


@message
class AskNext:
    """{source} refers lookup {number} to {node}, the closest server it knows that precedes the key."""

    number: int
    node: str
    label = "ask {node}"


class Router(Ring):
    """A server of the ring that can look up keys."""

    lookups_kept = 100    # a limit, because a trace records all of `lookups` again whenever one of them changes

    def reset(self):
        super().reset()
        self.numbers = 0                                 # of the newest lookup
        self.searches = {}                               # number -> lookup in progress
        self.lookups = {}                                # "number" -> what of it is shown

    def is_joining(self):
        return any(search["task"] == ["join"] for search in self.searches.values())

    def on_find_successor(self, sender, m):
        if self.member:
            found, name = self.find_closer(m.key, m.avoid)
            self.send(sender, SuccessorIs(m.number, name) if found else AskNext(m.number, name))

    # ---- lookups of its own

    def find_successor(self, key, task, avoid=()):
        """Begins a lookup.

        Args:
            key: an identifier.
            task: what to do with the owner: a list whose first item names it, see `owner_found`.
            avoid: names of servers not to be asked.
        """
        self.numbers += 1
        self.searches[self.numbers] = {"key": key, "path": [self.id], "asking": [], "owner": None, "state": "going",
                                       "task": task, "avoid": list(avoid), "overdue": False, "replica_reads": []}
        if task == ["join"]:
            self.ask(self.numbers, self.contact)         # by itself it knows nobody
        else:
            self.proceed(self.numbers, *self.find_closer(key, avoid))  # R1

    def ask(self, number, name):
        """Asks the server `name` to help with the lookup that has this `number`.

        The request asks for the owner of the lookup's key, or else for a server that is closer to the key.
        """
        search = self.searches[number]
        self.expect(number, name)
        self.send(name, FindSuccessor(number, search["key"], search["avoid"]))

    def expect(self, number, name):
        """Notes who has to answer, and looks after a while whether it did."""
        search = self.searches[number]
        search["asking"], search["overdue"] = [name], False
        self.show(number)
        if not any(other["asking"] for n, other in self.searches.items() if n != number):
            self.set_timer("patience", after=PATIENCE)

    def proceed(self, number, found, name):
        """Goes on with what this server or another one has said."""
        search = self.searches[number]
        if found:
            search["owner"] = name  # R6
            self.owner_found(number, search["task"], name)
        elif name in search["path"]:                     # round in circles: somebody's tables are wrong
            self.finish(number, "failed")
        else:
            self.ask(number, name)  # R5

    def on_successor_is(self, sender, m):
        if self.answered(sender, m.number):
            self.proceed(m.number, True, m.node)

    def on_ask_next(self, sender, m):
        if self.answered(sender, m.number):
            self.proceed(m.number, False, m.node)

    def answered(self, sender, number, *, is_read=False):
        """Whether an answer is one that this server waits for. `is_read` says that it returns a key's value."""
        search = self.searches.get(number)
        if search is None or search["asking"] != [sender]:
            return False
        search["asking"] = []
        if sender != search["owner"]:
            if is_read:                                  # not a hop, but `give_up_on` may come back to this replica
                search["replica_reads"].append(len(search["path"]))
            search["path"] = [*search["path"], sender]
        return True

    def on_patience_timeout(self):
        for number, search in list(self.searches.items()):
            if search["asking"] and search["overdue"]:
                self.give_up_on(number, search["asking"][0])
            else:
                search["overdue"] = True
        if any(search["asking"] for search in self.searches.values()):
            self.set_timer("patience", after=PATIENCE)

    def give_up_on(self, number, name):
        """Somebody on the way is silent: back to the one before, which shall name somebody else."""
        search = self.searches[number]
        search["avoid"] = [*search["avoid"], name]
        search["owner"] = None
        self.drop_finger(name)
        if len(search["avoid"]) > TRIES or not self.member and len(search["path"]) == 1:
            self.finish(number, "failed")
        elif len(search["path"]) == 1:
            self.proceed(number, *self.find_closer(search["key"], search["avoid"]))
        else:
            *search["path"], before = search["path"]
            search["replica_reads"] = [index for index in search["replica_reads"] if index < len(search["path"])]
            self.ask(number, before)

    def owner_found(self, number, task, owner):
        """What a lookup was made for: "join", "finger" or, in chord/store.py, what a client wants."""
        if task[0] == "join":
            self.found_entrance(owner)
        elif task[0] == "finger":
            self.set_finger(task[1], owner)
        self.finish(number, "found")

    def finish(self, number, state):
        """Ends the lookup with this `number`, and records `state` ("found" or "failed") as its outcome."""
        search = self.searches[number]
        search["asking"], search["state"] = [], state
        self.show(number)
        del self.searches[number]

    def show(self, number):
        """Copies the progress of the lookup with this `number` to `self.lookups`, so that a lab can display it.

        Lookups that only serve to repair a finger are left out. The path that is shown contains only the hops towards
        the owner, and not the replicas that were read afterwards.
        """
        search = self.searches[number]
        if search["task"][0] != "finger":                # repairs would crowd out what somebody asked for
            progress = {name: search[name] for name in ("key", "path", "asking", "owner", "state")}
            reads = search["replica_reads"]
            progress["path"] = [name for index, name in enumerate(search["path"]) if index not in reads]
            shown = {**self.lookups, str(number): progress}
            self.lookups = dict(list(shown.items())[-self.lookups_kept:])
