"""The exercise of part 2.6: a student's function says which updates to deliver."""

from collections.abc import Callable
from copy import deepcopy
from random import Random
from types import SimpleNamespace
from typing import Any

from dslab.sim import System
from dslab.sim.specification import Specification

from .protocol import Entry, Server, cluster


def _draw_queue(random: Random) -> tuple[list[Entry], dict[str, int]]:
    """Lets a server send and receive for a while. Timestamps are even, so no name decides what is stable."""
    servers = [f"n{number}" for number in range(1, random.randint(2, 5) + 1)]
    own_name = random.choice(servers)
    latest = dict.fromkeys(servers, random.choice((0, 0, 6, 96)))
    queue: list[Any] = []
    for sender in random.choices(servers, k=random.randint(1, 3 * len(servers))):
        # Links keep their order, and the server's own clock is ahead of all that it has received.
        previous = max(latest.values()) if sender == own_name else latest[sender]
        latest[sender] = previous + random.choice((2, 2, 4))
        is_update = random.random() < 0.6  # otherwise an acknowledgement
        if is_update:
            queue.append([latest[sender], sender, random.choice(("+5", "+1", "×2"))])
    del latest[own_name]
    return queue, latest


def _stable_updates(queue: list[Entry], heard: dict[str, int]) -> list[Entry]:
    server: Any = SimpleNamespace(queue=sorted(queue), heard=heard)
    return Server.stable(server)


def _story(queue: list[Entry], heard: dict[str, int]) -> str:
    return f"Each of these updates waits at one of {len(heard) + 1} servers until it can be delivered."


def _harm(queue: list[Entry], heard: dict[str, int], delivered: list[Entry]) -> str:
    stable = _stable_updates(queue, heard)
    if any(update not in queue or delivered.count(update) > 1 for update in delivered):
        return ""
    if any(update not in stable for update in delivered):
        return "An update is delivered before it is stable. If an earlier one still arrives, the servers disagree."
    if delivered == stable[:len(delivered)]:
        return "A stable update stays in the queue. If no further message arrives, it is never delivered."
    return "An update is skipped or delivered out of order, so this server can disagree with the others."


SPECIFICATION = Specification(_draw_queue, _stable_updates, draws=150, story=_story, harm=_harm)

ADD, DOUBLE, TAKE, OWN = [2, "n1", "+50"], [2, "n2", "×2"], [5, "n1", "-30"], [11, "n3", "+20"]
WHOLE = "Do you return each update as a complete list, exactly as it appears in the queue?"
SITUATIONS = [
    ("n3 has received higher timestamps from both other servers.", ([ADD], {"n1": 4, "n2": 3}), [ADD],
     [([], "Can an earlier update still arrive?"), (["+50"], WHOLE), ([tuple(ADD)], WHOLE)]),
    ("n4 has heard nothing from n3.", ([ADD], {"n1": 4, "n2": 3, "n3": 0}), [],
     [([ADD], "Which timestamp could an update from n3 still have?")]),
    ("The update itself is n1's latest message.", ([ADD], {"n1": 2, "n2": 3}), [ADD],
     [([], "Can n1 send another update with timestamp 2 or less?")]),
    ("n2's latest message has timestamp 3.", ([ADD, TAKE], {"n1": 5, "n2": 3}), [ADD],
     [([ADD, TAKE], "Could n2 still send timestamp 4?"), ([], "Must +50 wait for a later update?")]),
    ("Two updates become stable together.", ([ADD, TAKE], {"n1": 5, "n2": 6}), [ADD, TAKE],
     [([ADD], "If no further message arrives, when is -30 delivered?")]),
    ("The later update has arrived first.", ([TAKE, DOUBLE], {"n1": 5, "n2": 6}), [DOUBLE, TAKE],
     [([TAKE, DOUBLE], "Which of the two has the lower timestamp?")]),
    ("Two updates have equal timestamps.", ([DOUBLE, ADD], {"n1": 3, "n2": 3}), [ADD, DOUBLE],
     [([DOUBLE, ADD], "Another server has received +50 first. How do both find the same order?")]),
    ("n1's latest message has timestamp 1.", ([DOUBLE], {"n1": 1, "n2": 2}), [],
     [([DOUBLE], "Could n1 still send timestamp 2? Which update would then come first?")]),
    ("n3 has broadcast an update itself.", ([OWN], {"n1": 12, "n2": 6}), [],
     [([OWN], "Could an update from n2 still belong before n3's own?"), (KeyError, "Does `heard` include n3 itself?")]),
    ("Both other servers have acknowledged n3's update.", ([TAKE, OWN], {"n1": 12, "n2": 12}), [TAKE, OWN],
     [([OWN, TAKE], "Do you compare the timestamps as numbers?"), ([TAKE], "When does n3 deliver its own update?")]),
    ("The queue is empty.", ([], {"n1": 3, "n2": 3}), [], [(IndexError, "Does an empty queue have a first update?")]),
]


def delivering(deliverable: Callable[[list[Entry], dict[str, int]], list[Entry]]) -> System:
    """Returns a system of three servers that call your function to decide which updates to deliver.

    `deliverable(queue, heard)` must return a list of the updates to deliver now, in order. `queue` lists the waiting
    updates as [timestamp, sender, text], and `heard` maps each other server to the highest timestamp received from it.
    """
    class YourServer(Server):
        def enqueue(self, entry: Entry) -> None:
            self.queue.append(entry)

        def stable(self) -> list[Entry]:
            found = deliverable(deepcopy(self.queue), dict(self.heard))
            if not isinstance(found, list | tuple) or any(list(entry) not in self.queue for entry in found):
                raise TypeError(f"deliverable returned {found!r}; it must return a list of updates from the queue")
            return [list(entry) for entry in found]
    return cluster(server=YourServer)
