"""Lists the small inputs of the exercise on siblings."""

from collections.abc import Iterator
from functools import partial
from itertools import permutations, product
from typing import Any

from dslab.sim.feedback import Condition

from .protocol import descends

STORY = "A write arrives at a replica."
QUESTION = "Which of these writes has seen which? What does a vector say about a client that it does not name?"
ONLY_VECTORS = (
    "An empty cart is a value like any other. Which write has seen which, according to the numbers in their vectors?"
)


def small_writes() -> Iterator[tuple[Any, ...]]:
    """Yields each write with up to three siblings: with different carts, equal ones, or empty ones."""
    different = [[vector, [f"item{number}"]] for number, vector in enumerate(_vectors(clients=2, highest=2), 1)]
    equal = [[vector, ["milk"]] for vector in _vectors(clients=3, highest=1)]
    awkward = [[{"c1": 9}, ["milk"]], [{"c1": 10}, []], [{"c10": 1}, []]]
    for size, writes in product(range(4), (different, equal, awkward)):
        for siblings in map(list, permutations(writes, size)):
            if _unseen(siblings) != siblings:
                continue
            for write in writes:
                expected = allowed_siblings(siblings, *write)
                question = ONLY_VECTORS if writes is awkward else QUESTION
                yield STORY, (siblings, *write), expected, [(Condition(lambda found: found is not None), question)]


def allowed_siblings(siblings: list[Any], *vector_and_value: Any) -> Condition:
    """Return the condition on what a replica keeps after this write."""
    write = list(vector_and_value)
    kept = siblings if write in siblings else _unseen([*siblings, write])
    return Condition(partial(_same_writes, kept), f"{kept}, in any order")


def _vectors(clients: int, highest: int) -> list[dict[str, int]]:
    rows = sorted(product(range(highest + 1), repeat=clients), key=sum)[1:]
    return [{f"c{client}": count for client, count in enumerate(row, 1) if count} for row in rows]


def _unseen(writes: list[Any]) -> list[Any]:
    seen = [earlier for earlier, later in permutations(writes, 2) if descends(later[0], earlier[0])]
    return [write for write in writes if write not in seen]


def _same_writes(expected: list[Any], found: Any) -> bool:
    if not isinstance(found, list) or len(found) != len(expected):
        return False
    return all(write in found or tuple(write) in found for write in expected)
