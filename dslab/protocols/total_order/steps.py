"""The exercise of part 2.6: a student's function says which updates to deliver."""

from collections.abc import Callable, Iterator
from copy import deepcopy
from itertools import combinations, permutations, product
from typing import Any

from dslab.sim import System

from .protocol import Entry, Server, cluster


def _small_queues() -> Iterator[tuple[Any, ...]]:
    """Each queue of up to three updates at n3. Timestamps are even, so no name decides whether an update is stable."""
    updates: list[list[Any]] = [[2, "n1", "+5"], [2, "n2", "+1"], [2, "n3", "+5"], [4, "n1", "+1"], [4, "n2", "+5"]]
    # A table in place of the rule, because students can read this code.
    expected = {(2, 2): updates[:3], (2, 4): updates[:3], (4, 2): updates[:3], (4, 4): updates}
    for size, first, second in product((1, 2, 3), (0, 2, 4), (0, 2, 4)):
        heard = {"n1": first, "n2": second}
        arrived = [[stamp, sender, change] for stamp, sender, change in updates if heard.get(sender, 2) >= stamp]
        for queue in permutations(arrived, size):
            # Links keep their order, and the clock of n3 is ahead of all that it has received.
            if all(early[0] < late[0] for early, late in combinations(queue, 2) if late[1] in (early[1], "n3")):
                stable = [update for update in expected.get((first, second), []) if update in queue]
                yield "Each of these updates waits at n3 until it can be delivered.", (list(queue), heard), stable, []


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
    *_small_queues(),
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
