"""What students predict about a chain, and the designs on which their function is checked."""

from __future__ import annotations

from collections.abc import Iterator
from copy import deepcopy
from itertools import product
from math import comb
from numbers import Real
from typing import Any

from dslab.check.exercises.situations import Situation
from dslab.sim.feedback import Condition

# For show_long_chain.
TEN_SERVERS: dict[str, Any] = {
    "question": "The service needs all ten servers. Each is up (running) 99% of the time, and they fail independently. "
                "What fraction of the time does the service work?",
    "options": [
        ("more", "More than 99%. Ten servers are safer than one.",
         "More servers help only if one can replace another. Here, any of the ten can bring the service down."),
        ("same", "99%. It is as good as its worst server.",
         "That would be true if all ten were down at the same time, but each has its own bad hours.", "F21"),
        ("ninety", "About 90%. Most of the bad hours add up.",
         "The servers are seldom down together, so each adds almost 1% of downtime. The service is down for 35 days a "
         "year."),
        ("half", "About 50%. One of the ten is very often down.",
         "Even if no two servers were ever down together, ten times 1% would add up to only 10% downtime."),
    ],
    "right": "ninety",
    "reveal": 0, "shuffle": True,
}

_ABOVE_ONE = (Condition(lambda found: isinstance(found, Real) and float(found) > 1),
              "A probability is at most 1. Do you count a case twice, or leave out the servers that are down in it?")
_NESTED = (TypeError, "One part is itself a group. How can you find the probability that this part works?")
_EQUAL = "Equal numbers still represent different servers. Can your function tell these servers apart?"
_ONE_FOR_ALL = ("That would be right for two servers that each have availability {}. Does your function use each "
                "server's own availability?")
_ONE_CASE = ("That is the probability of only one case: {} is up, and the other is down. Do you add up all the cases "
             "in which the group works?")
_BY_HAND = (Condition(lambda found: isinstance(found, Real)),
            "Write down the cases in which this group works, with their probabilities. Does your function get the same "
            "probability for each case?")


def _near(expected: float) -> tuple[Condition, str]:
    return (Condition(lambda found: isinstance(found, Real) and abs(float(found) - expected) < 0.005),
            "Your result is close but not exact. Do you round or estimate it?")


def _small_groups(never: Any, half: Any, always: Any) -> Iterator[Situation]:
    """Each group of up to three parts that work never, half of the time, or always."""
    for size in (1, 2, 3):
        for parts, k in product(product((half, always, never), repeat=size), range(1, size + 1)):
            coins = parts.count(half)
            good = sum(comb(coins, heads) for heads in range(coins + 1) if heads + parts.count(always) >= k)
            design = k, [deepcopy(part) for part in parts]
            yield Situation(f"A group needs {k} of its parts.", (design,), good / 2**coins)


CHAINS_AND_REPLICAS = [
    Situation("The design is a single server.", (0.99,), 0.99, [
        (TypeError, "This design is a number, not a pair. Does your function test for that first?"),
        (99.0, "The result must be a number from 0 to 1. Do you return a percentage?")]),
    Situation("A chain needs both of its servers.", ((2, [0.9, 0.8]),), 0.72, [
        (0.8, "The worse server is up 80% of the time. Is the other one up in all of these hours?"),
        (0.98, "That is the probability that at least one server is up. How many does this group need?"),
        (0.7, "The servers are down for 10% and 20% of the time. How often do you count an hour when both are down?"),
        (0.28, "That is the probability that the chain is down. How often does it work?"),
        (0.7225, "That would be right for two servers that each have availability 0.85. Can the average stand in for "
                 "servers that differ?"),
        (0.81, _ONE_FOR_ALL.format(0.9)), (0.64, _ONE_FOR_ALL.format(0.8)),
        (0.0, "The group works if at least k parts work. Do you count the case in which exactly k work?"),
        _ABOVE_ONE, _near(0.72), _BY_HAND]),
    Situation("One of two replicas is enough.", ((1, [0.9, 0.8]),), 0.98, [
        (0.26, "That is the probability that exactly one server is up. Does the group also work when both are up?"),
        (1.7, "That is the sum of 0.9 and 0.8. How often does this sum count an hour in which both servers are up?"),
        (0.9, "The better server is down 10% of the time. Can the other one help in these hours?"),
        (0.72, "That is the probability that both servers are up. How many does this group need?"),
        (0.02, "That is the probability that both servers are down. How often does the group work?"),
        (0.18, _ONE_CASE.format("the first server")), (0.08, _ONE_CASE.format("the second server")),
        _ABOVE_ONE, _BY_HAND]),
    Situation("One of three identical replicas is enough.", ((1, [0.9, 0.9, 0.9]),), 0.999, [
        (0.9, _EQUAL), (5.103, _EQUAL), _ABOVE_ONE, _near(0.999)]),
    Situation("A chain needs all of its ten servers.", ((10, [0.99] * 10),), 0.9043820750088044, [
        _near(0.9043820750088044)]),
]

SOME_OF_MANY = [
    Situation("A group needs two of its three servers.", ((2, [0.9, 0.8, 0.7]),), 0.902, [
        (0.994, "That is the probability that at least one server is up. Is one enough for this group?"),
        (0.504, "That is the probability that all three servers are up. Which other cases are good enough?"),
        (0.398, "That is the probability that exactly two servers are up. Does the group also work with three?"),
        (0.72, "That is the probability that the first two servers are up. Which other pairs are good enough?"),
        (0.896, "That would be right for three servers of 0.8. Can the average stand in for servers that differ?"),
        (0.954416, "The three pairs share servers. Do these pairs fail independently?"), _ABOVE_ONE, _BY_HAND]),
    Situation("A group needs three of its four servers.", ((3, [0.6, 0.9, 0.7, 0.8]),), 0.7428, [_ABOVE_ONE, _BY_HAND]),
    Situation("A group needs two of its four servers.", ((2, [0.9, 0.5, 0.9, 0.5]),), 0.9475, [
        (0.6525, "That is the probability that at least three servers are up. How many may be down?"),
        _ABOVE_ONE, _BY_HAND]),
    Situation("One server is always up, and one is always down.", ((2, [1.0, 0.0, 0.6]),), 0.6, [
        (ZeroDivisionError, "A probability may be 0 or 1. Can you compute each case without dividing?")]),
    *_small_groups(0.0, 0.5, 1.0),
    Situation("A group needs three of its six servers.", ((3, [0.95, 0.6, 0.85, 0.6, 0.3, 0.75]),), 0.9344475),
    Situation("A group needs seven of its twelve servers.", ((7, [0.8, 0.5, 0.7] * 4),), 0.83123241),
]

GROUPS_OF_GROUPS = [
    Situation("A chain needs one server and one of two replicas.", ((2, [0.98, (1, [0.9, 0.9])]),), 0.9702, [_NESTED]),
    Situation("One of two chains is enough.", ((1, [(2, [0.9, 0.8]), (2, [0.7, 0.6])]),), 0.8376, [
        (0.9976, "That is the probability that one of the four servers is up. What does each chain need?"), _NESTED]),
    Situation("A group needs two of its three parts. The second part contains another group.",
              ((2, [0.9, (1, [0.5, (2, [0.8, 0.5])]), (2, [0.5, 0.5, 0.5])]),), 0.8, [
                  (TypeError, "Groups can be nested to any depth. Can your function call itself?")]),
    Situation("A group has only one part.", ((1, [(1, [0.7])]),), 0.7, [_NESTED]),
    *_small_groups((2, [1.0, 0.0]), (2, [0.5, 0.5, 0.5]), (1, [0.0, 1.0])),
    Situation("Groups are nested four deep.", ((2, [(1, [(2, [(1, [0.3, 0.4]), 0.9, 0.6]), 0.2]), 0.97]),), 0.8020736),
]
