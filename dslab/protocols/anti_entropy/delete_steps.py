"""The exercise: replicas whose deletes last. An answer is a class with `delete`, `merge` and `read`.

Beside the answer's store, each replica notes the newest change of every key that it has heard of. Only what a read
returns is compared with these notes, so a tombstone may have any form.
"""

from __future__ import annotations

import json
from random import Random
from typing import Any, NamedTuple

from dslab.protocols.returned import specified_by
from dslab.sim import ClientReply, Network, Node, System, message, title, violation
from dslab.sim.case import Case, at
from dslab.sim.specification import Specification

from ..crdt import LocalClient

FIRST = (("tea", (1, "1")), ("milk", (2, "2")))
CYCLE = (80, 120)                # ms between two stores that a replica sends
APART, HEALED, UNTIL = 1, 300, 700


class Store:
    """The base class for your key-value store, in which a deleted key must stay deleted.

    You write three methods, each of which receives `store`, a dict that maps each key to [version, value]:

    - delete(store, key, version) returns the store after `key` has been deleted; `version` is the delete's version.
    - merge(store, other) returns the store after another replica's store, `other`, has arrived.
    - read(store, key) returns the value of `key`, or None if the key is deleted or unknown.
    """


@message
class Copy:
    """{source} sends {target} its store: {store}."""

    store: dict
    changes: dict


def _copy(value: Any) -> Any:
    return json.loads(json.dumps(value))


def _checked(method: str, store: Any) -> Any:
    if not isinstance(store, dict):
        raise TypeError(f"{method} returned {store!r}; it must return the store")
    return _copy(store)


class Replica(Node):
    """Runs "x=1", "x" and "delete x", and sends its store to all others about ten times a second."""

    shows = ("store", "reads", "newest", "has")
    private = ("store", "changes", "newest")
    named_in_task = ()
    shown_as = ("messages", "anti_entropy")
    tint = "{has}"

    def on_start(self) -> None:
        self.store, self.newest = _copy(dict(FIRST)), _copy(dict(FIRST))
        self.done: dict[str, list[Any]] = {}
        self.reads: dict[str, Any] = {}                  # no read yet, so that a lab can start with an open exercise
        self.has = " ".join(sorted(self.store))
        self.set_timer("cycle", between=CYCLE)

    def delete(self, key: str, version: int) -> Any:
        return _copy(self.newest)

    def merge(self, other: dict[str, Any]) -> Any:
        return _copy(self.newest)

    def read(self, key: str) -> Any:
        return self.newest.get(key, [0, None])[1]

    def look(self) -> None:
        """Reads every key that has been heard of, and one that nobody writes."""
        self.reads = {key: self.read(key) for key in sorted([*self.newest, "salt"])}
        self.has = " ".join(key for key, value in self.reads.items() if value is not None)

    def on_client_request(self, sender: str, m: Any) -> None:
        number, result = self.done.get(sender, (0, None))
        if m.number > number:
            result = self.run(str(m.command))
            self.done[sender] = [m.number, result]
        self.send(sender, ClientReply(m.number, True, result))

    def run(self, command: str) -> Any:
        key, is_write, value = command.removeprefix("delete ").partition("=")
        # The last digit is the replica's number, so no two changes have the same version.
        version = (max(entry[0] for entry in self.newest.values()) // 10 + 1) * 10 + int(self.id[1:])
        if command.startswith("delete "):
            self.newest[key] = [version, None]
            self.store = self.delete(key, version)
        elif is_write:
            self.newest[key], self.store[key] = [version, value], [version, value]
        else:
            return self.read(key)
        self.look()
        return "ok"

    def on_cycle_timeout(self) -> None:
        self.broadcast(Copy(self.store, self.newest))
        self.set_timer("cycle", between=CYCLE)

    def on_copy(self, sender: str, m: Copy) -> None:
        for key, entry in m.changes.items():
            if entry[0] > self.newest.get(key, [0])[0]:
                self.newest[key] = list(entry)
        self.store = self.merge(m.store)
        self.look()


@title("The newest change counts")
def newest_counts(world: Any) -> Any:
    """A read returns the value of the newest write, or None if a delete is newer or there is no write."""
    replica = world.changed
    for key, found in getattr(replica, "reads", {}).items():
        version, value = replica.newest.get(key, [0, None])
        if found != value:
            change = f"delete {key}" if value is None else f"{key}={value}"
            why = (f"The newest change it has seen is `{change}`, with version {version}" if version else
                   "This key has never been written")
            return violation(f"a read of {key} at {replica.id} returns {found!r} instead of {value!r}. {why}",
                             nodes=[replica.id], expected=repr(value), found=repr(found))
    return None


def ready(nodes: int = 3, clients: int = 1, server: type[Replica] = Replica) -> System:
    """Returns a system of replicas that initially store the keys tea and milk, and whose clients can delete keys.

    Args:
        nodes, clients: the number of replicas (at most nine) and the number of clients.
        server: the class that the replicas run. The default class handles deletes correctly.
    """
    return System(server, nodes, clients=clients, client=LocalClient, network=Network(latency=10),
                  always=(newest_counts,), name="deletes", code=f"delete_steps.ready({nodes}, {clients})",
                  imports="from dslab.protocols.anti_entropy import delete_steps")


class _Step(NamedTuple):
    """What a replica does. Its number in the list is the version of a write or a delete."""

    replica: str
    do: str
    key: str = ""
    value: str | None = None
    sent_after: int = 0  # for a merge, the number of the step after which the other store was sent


_KEYS = ("jam", "tea")


def _draw_steps(random: Random) -> tuple[list[_Step]]:
    steps: list[_Step] = []
    for _ in range(random.randint(2, 13)):
        replica = random.choice(("n1", "n2", "n3"))
        key = random.choice(_KEYS)
        from_others = [number for number, step in enumerate(steps, 1) if step.replica != replica]
        if from_others and random.random() < 0.5:
            steps.append(_Step(replica, "merge", sent_after=random.choice(from_others)))
        elif random.random() < 0.5:
            steps.append(_Step(replica, "delete", key))
        else:
            steps.append(_Step(replica, "write", key, random.choice(("0", "3", "12"))))
    return (steps,)


def _reads(answer: Any, steps: list[_Step]) -> list[list[Any]]:
    own = answer()
    current: dict[str, Any] = {}
    stores: list[Any] = []
    for version, step in enumerate(steps, 1):
        store = _copy(current.get(step.replica, {}))
        if step.do == "merge":
            store = _checked("merge", own.merge(store, _copy(stores[step.sent_after - 1])))
        elif step.do == "delete":
            store = _checked("delete", own.delete(store, step.key, version))
        else:
            store[step.key] = [version, step.value]
        current[step.replica] = store
        stores.append(store)
    return [[own.read(_copy(current[replica]), key) for key in _KEYS] for replica in sorted(current)]


def _newest_values(steps: list[_Step]) -> list[list[Any]]:
    current: dict[str, set[int]] = {}  # the indexes of the steps that each replica has heard of
    heard: list[set[int]] = []
    for index, step in enumerate(steps):
        news = heard[step.sent_after - 1] if step.do == "merge" else {index}
        current[step.replica] = current.get(step.replica, set()) | news
        heard.append(current[step.replica])
    reads = []
    for replica in sorted(current):
        values = {steps[index].key: steps[index].value for index in sorted(current[replica])}
        reads.append([values.get(key) for key in _KEYS])
    return reads


def _story(steps: list[_Step]) -> str:
    sentences = ["The stores start empty, and each change has its step's number as its version."]
    for number, step in enumerate(steps, 1):
        if step.do == "merge":
            action = f"merges the store that {steps[step.sent_after - 1].replica} had after step {step.sent_after}"
        elif step.do == "delete":
            action = f"deletes {step.key}"
        else:
            action = f"writes {step.key}={step.value!r}"
        sentences.append(f"({number}) {step.replica} {action}.")
    readers = ", then at ".join(sorted({step.replica for step in steps}))
    return " ".join([*sentences, f"The result lists the final reads of jam and tea at {readers}."])


@specified_by(Specification(_draw_steps, _newest_values, draws=40, story=_story, through=_reads))
def replicas(answer: Any, nodes: int = 3, clients: int = 1) -> System:
    """Returns a system of replicas that call your methods to delete keys, merge stores and read values.

    Args:
        answer: your subclass of `Store`.
        nodes, clients: the number of replicas (at most nine) and the number of clients.
    """
    own = answer()

    class Deleting(Replica):
        """A replica that deletes, merges and reads as the answer says."""

        def delete(self, key: str, version: int) -> Any:
            return _checked("delete", own.delete(_copy(self.store), key, version))

        def merge(self, other: dict[str, Any]) -> Any:
            return _checked("merge", own.merge(_copy(self.store), _copy(other)))

        def read(self, key: str) -> Any:
            return own.read(_copy(self.store), key)

    return ready(nodes, clients, Deleting).replace(code=f"delete_steps.replicas({answer.__name__}, {nodes}, {clients})")


def _apart(name: str, story: str, question: str, *requests: tuple[int, str, str], crash: str = "") -> Case:
    """A run in which n3 is cut off at first; a request is (ms, replica, command). `crash` names a replica."""
    schedule = [at(APART, "cut", source=one, target=other)
                for near in ("n1", "n2") for one, other in ((near, "n3"), ("n3", near))]
    schedule += [at(ms, "request", command=command, to=to) for ms, to, command in requests] + [at(HEALED, "heal")]
    schedule += [at(HEALED - 50, "crash", node=crash)] if crash else []
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), UNTIL, question=question)


CASES = (
    Case("write", "A client writes jam=4 at n1 and changes tea to 3 at n2. Nothing is deleted.",
         [at(10, "request", command="jam=4", to="n1"), at(40, "request", command="tea=3", to="n2")], 300,
         question="Which entry should a replica keep when it receives another replica's store, and what should a read "
                  "then return?"),
    _apart("away", "n3 is cut off while a client deletes tea at n1. Then the network heals.",
           "How can a replica tell from two stores that the delete is newer than the value?", (10, "n1", "delete tea")),
    _apart("again", "A client deletes tea at n1. Later, it writes tea=3 at n2.",
           "A tombstone is merged with a value that was written after the delete. Which one should stay?",
           (10, "n1", "delete tea"), (200, "n2", "tea=3")),
    _apart("unseen", "n3 is cut off and misses the write jam=4. A client then deletes jam at n3.",
           "n3 has no entry for jam. What will it need when the older write arrives?",
           (10, "n1", "jam=4"), (100, "n3", "delete jam")),
    _apart("missed", "n3 is cut off and misses the write tea=3. A client then deletes tea at n3.",
           "The delete is newer than the write. Does the version of your tombstone reflect that?",
           (10, "n1", "tea=3"), (100, "n3", "delete tea")),
    _apart("passed-on", "A client writes jam=4 at n3, which is cut off. It then writes and deletes jam at n1. "
           "n1 tells n2 and crashes.",
           "n2 first hears of jam through a tombstone. What will it need when the older write arrives?",
           (10, "n3", "jam=4"), (35, "n1", "jam=5"), (60, "n1", "delete jam"), crash="n1"),
    _apart("deleted-twice", "A client deletes tea at n1, writes tea=3 at n3, which is cut off, and deletes tea at n1 "
           "again. n1 tells n2 and crashes.",
           "The write is newer than the first delete, but older than the second. Which version does your tombstone "
           "have?",
           (10, "n1", "delete tea"), (35, "n3", "tea=3"), (115, "n1", "delete tea"), crash="n1"),
    _apart("two-digits", "A client deletes milk, which has version 2, and writes tea=0.",
           "Do you compare versions as numbers, so that 11 is newer than 2?",
           (10, "n1", "delete milk"), (100, "n2", "tea=0")),
)


def random_case(seed: int) -> Case:
    """Ten writes and deletes at any of the replicas, before and after the network heals."""
    random = Random(f"deletes/{seed}")
    keys = ("tea", "milk", f"item{seed}")
    requests = [(10 + 45 * step, f"n{random.randint(1, 3)}",
                 random.choice(("delete {}", f"{{}}={step}")).format(random.choice(keys))) for step in range(10)]
    return _apart(f"seed-{seed}", "Clients write and delete keys, both while n3 is cut off and afterwards.",
                  "What is the newest change to this key?", *requests)._replace(seed=seed)
