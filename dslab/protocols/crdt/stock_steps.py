"""The exercise: how much of the stock a replica of a bounded counter may sell without asking anybody.

An answer is called as answer(me, delivered, sold, given), with what the replica `me` has heard of.
"""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.sim import DslabError, simulate
from dslab.sim.case import at
from dslab.sim.specification import Specification

from . import cases, protocol
from .counters import BoundedCounter

RIGHT = "Each replica sells only its own share, so no bicycle is sold twice."
MISSING = (KeyError, "A name does not appear in a dictionary until there is something to count. What does it count as "
                     "until then?")

# story, arguments, the right result, and questions for wrong ones
SITUATIONS: tuple[tuple[Any, ...], ...] = (
    ("n1 has received 3 bicycles and has sold 1.", ("n1", {"n1": 3}, {"n1": 1}, {}), 2,
     [(3, "Can n1 sell the same bicycle again?"), MISSING]),
    ("n1 has received the only bicycle. n2 knows this and receives an order.", ("n2", {"n1": 1}, {}, {}), 0,
     [(1, "What happens if n1 receives an order at the same moment?"), MISSING]),
    ("n1 has received 5 bicycles, and n2 has received 4. n2 has sold 3.", ("n1", {"n1": 5, "n2": 4}, {"n2": 3}, {}), 5,
     [(2, "Whose share did n2 use for its sales?"), MISSING]),
    ("n1 has received 5 bicycles, and has given n2 the right to sell 2.", ("n1", {"n1": 5}, {}, {"n1": {"n2": 2}}), 3,
     [(5, "n2 may be selling its 2 right now. How many does that leave for n1?"),
      (7, "Which of the two names in `given` is the giver?"), MISSING]),
    ("n2 has heard that n1 has given it the right to sell 2.", ("n2", {"n1": 5}, {}, {"n1": {"n2": 2}}), 2,
     [(0, "n1 no longer uses these 2 rights. Which replica can use them?"), MISSING]),
    ("n3 has received rights from n1 and from n2, and has sold 1. n1 has also given a right to n2.",
     ("n3", {"n1": 6, "n2": 4}, {"n3": 1}, {"n1": {"n2": 1, "n3": 2}, "n2": {"n3": 4}}), 5,
     [(6, "Which of these rights were given to n3, and how many has it used?"),
      *((wrong, "How many replicas have given rights to n3?") for wrong in (1, 3)), MISSING]),
    ("n2 has received 6 rights from n1. It has given 1 back, has passed 2 on to n3, and has sold 1.",
     ("n2", {"n1": 7}, {"n2": 1, "n3": 2}, {"n1": {"n2": 6}, "n2": {"n1": 1, "n3": 2}}), 2,
     [*((wrong, "How many rights has n2 given away in total?") for wrong in (3, 4, 5)), MISSING]),
)

Totals = dict[str, int]


def _share(me: str, delivered: Totals, sold: Totals, given: dict[str, Totals]) -> int:
    # A bounded counter records a delivery as rights that a replica has given to itself.
    rights = {name: {name: delivered.get(name, 0), **given.get(name, {})} for name in [*delivered, *given]}
    return int(BoundedCounter().left({"rights": rights, "used": sold}, me))


def _draw_totals(random: Random) -> tuple[str, Totals, Totals, dict[str, Totals]]:
    """Plays a few deliveries, sales and gifts, so that no replica has used more rights than it had."""
    names = ("n1", "n2", "n3", "n10")[:random.randint(2, 4)]
    delivered: Totals = {}
    sold: Totals = {}
    given: dict[str, Totals] = {}
    for _ in range(random.randint(0, 14)):
        name, receiver = random.sample(names, 2)
        share = _share(name, delivered, sold, given)
        if share == 0 or random.random() < 0.15:
            delivered[name] = delivered.get(name, 0) + random.randint(1, 12)
        elif random.random() < 0.3:
            sold[name] = sold.get(name, 0) + random.randint(1, share)
        else:
            gifts = given.setdefault(name, {})
            gifts[receiver] = gifts.get(receiver, 0) + random.randint(1, share)
    return random.choice(names), delivered, sold, given


def _harm(me: str, delivered: Totals, sold: Totals, given: dict[str, Totals], found: int) -> str:
    if found > _share(me, delivered, sold, given):
        return f"{me} would sell more than its share, so the shop could sell a bicycle that it does not have."
    return f"{me} would turn away a customer whom it could serve." if found >= 0 else ""


SPECIFICATION = Specification(_draw_totals, _share, draws=80, harm=_harm)

# The replicas exchange their states, and then a network partition separates them.
_BEFORE = (("n1", "inc 5"), ("n1", "give 2 n2"))


def _shop(answer: Callable[..., Any]) -> type[protocol.Replica]:
    class Shares(BoundedCounter):
        """A bounded counter that asks the answer how much is left."""

        def left(self, state: dict[str, Any], replica: str) -> Any:
            rows = state["rights"]
            delivered = {name: row[name] for name, row in rows.items() if name in row}
            given = {name: {to: number for to, number in row.items() if to != name} for name, row in rows.items()}
            return answer(replica, delivered, dict(state["used"]), {name: row for name, row in given.items() if row})

    class Shop(protocol.Replica):
        """A replica of this counter."""

        payload = Shares()

    return Shop


def busy_day(answer: Callable[..., Any], orders: list[str]) -> str:
    """Simulates orders at two replicas that share a stock of five bicycles during a partition, and returns a report.

    The report is a text with the outcome of each order and the stock after the partition has healed.

    Args:
        answer: your function, called as answer(me, delivered, sold, given). It must return how many bicycles the
            replica `me` may still sell. The three dicts record how many bicycles were delivered to each replica,
            how many it has sold, and how many it has given to each other replica.
        orders: the replica that receives each order, such as ["n1", "n2", "n1"].
    """
    if not set(orders) <= {"n1", "n2"}:
        return 'Each order must go to "n1" or to "n2".'
    schedule = [at(10 + 30 * step, "request", command=command, to=to) for step, (to, command) in enumerate(_BEFORE)]
    schedule += [at(70, "timeout", node="n1", timer="gossip"), at(90, "partition", groups=[["n1"], ["n2"]])]
    schedule += [at(100 + 30 * step, "request", command="dec 1", to=to) for step, to in enumerate(orders)]
    end = 100 + 30 * len(orders)
    schedule += [at(end, "heal"), at(end + 10, "timeout", node="n2", timer="gossip"),
                 at(end + 30, "request", command="read", to="n1")]
    try:
        trace = simulate(cases.stage(server=_shop(answer), clients=1), seed=1, schedule=schedule, until=end + 100)
    except DslabError as error:
        if isinstance(error.__cause__, NotImplementedError):
            return "This cell needs your function. Answer the exercise, then run this cell again."
        return f"Your function raised {error.__cause__!r}. Run the check above to find out why."
    *results, stock = [request["result"] for request in trace.history[len(_BEFORE):]]
    lines = [f"order at {to}: {'sold' if result == 'ok' else result}"
             for to, result in zip(orders, results, strict=True)]
    return "\n".join([*lines, f"After the network has healed, the stock is {stock}."])
