"""The hunt of section 1: two web servers pay out money from one account."""

from __future__ import annotations

from typing import Any

from dslab.sim import Client, World, message
from dslab.sim.case import Case, at

OPENING_BALANCE = 100


@message
class Check:
    """{source} asks whether the account covers {amount} coins."""

    amount: int
    client: str
    number: int
    label = "check {amount}"


@message
class Approved:
    """{source} says that the account covers {amount} coins."""

    amount: int
    client: str
    number: int
    label = "approved {amount}"


@message
class Debit:
    """{source} asks {target} to take {amount} coins from the account."""

    amount: int
    client: str
    number: int
    label = "debit {amount}"


@message
class Outcome:
    """{source} says that the withdrawal of {client} is {result}."""

    result: str
    client: str
    number: int
    label = "{result}"


class Customer(Client):
    """A client that never retries, so that repeated requests play no part in this hunt."""

    def on_retry_timeout(self) -> None:
        """Keep waiting for the reply."""


def record(world: World, history: list[tuple[int, str]]) -> None:
    """Append the amount and the result of each withdrawal that has just been answered."""
    amounts = world.memory.setdefault("amounts", {})
    for kind, client, _, value in world.recorded:
        if kind == "invoke":
            amounts[client] = int(value.removeprefix("withdraw "))
        else:
            history.append((amounts[client], value))


def never_overdrawn(history: list[tuple[int, str]]) -> str | None:
    """The bank pays out no more than the account held."""
    payments = [coins for coins, outcome in history if outcome == "paid"]
    if sum(payments) <= OPENING_BALANCE:
        return None
    return f"the clients have received {sum(payments)} coins from an account that held {OPENING_BALANCE}"


def pays_what_it_can(world: World) -> bool | str:
    """A withdrawal is refused only if the money that is left in the end does not cover it."""
    history = world.memory.setdefault("answers", [])
    record(world, history)
    left = OPENING_BALANCE - sum(amount for amount, result in history if result == "paid")
    for amount, result in history:
        if result != "paid" and amount <= left:
            return f"`withdraw {amount}` was not paid, although the payments leave a balance of {left}"
    return True


PROPERTY = never_overdrawn
GOAL = pays_what_it_can

HISTORIES = [
    ("One withdrawal was paid.", [(60, "paid")], "What does your function return if nothing is wrong?"),
    ("The bank paid 130 coins at once.", [(130, "paid")], "How much did the account hold?"),
    ("The bank paid 70 coins, and then 50.", [(70, "paid"), (50, "paid")], "How much has it paid in all?"),
    ("The second withdrawal was refused.", [(70, "paid"), (50, "refused")], "Does a refusal cost the bank anything?"),
    ("The account was emptied.", [(70, "paid"), (30, "paid")], "May a customer withdraw the very last coin?"),
    ("Nobody has received a reply yet.", [], "Has anything gone wrong so far?"),
    (
        "The bank paid 101 coins in three withdrawals.",
        [(50, "paid"), (90, "refused"), (50, "paid"), (1, "paid"), (5, "refused")],
        "Does your function count every payment, even after a refusal?",
    ),
]


def withdraw(ms: int, customer: int, amount: int) -> dict[str, Any]:
    """Return the action in which client c1 or c2 sends a withdrawal to its own site."""
    return at(ms, "request", client=f"c{customer}", to=f"site{customer}", command=f"withdraw {amount}")


def _case(name: str, story: str, question: str, schedule: list[dict[str, Any]]) -> Case:
    return Case(name, story, schedule, until=4_000, clients=2, question=question)


_SLOW_LEDGER = at(0, "delay_next", source="ledger", target="site1", latency=2_000)

CASES = [
    _case(
        "in-turn",
        "The clients withdraw 60, 60 and 40 coins, one after another.",
        "Does every withdrawal get an `Outcome`, and is each payment subtracted exactly once?",
        [withdraw(0, 1, 60), withdraw(200, 2, 60), withdraw(400, 2, 40)],
    ),
    _case(
        "too-much",
        "Both clients ask for 60 coins at the same time. Later, c1 asks for 40.",
        "The ledger can pay only one of the first two withdrawals. What does each client hear?",
        [withdraw(0, 1, 60), withdraw(0, 2, 60), withdraw(400, 1, 40)],
    ),
    _case(
        "just-enough",
        "The clients ask for 70 and 30 coins at the same time. Later, both ask for one more.",
        "The account covers the first two withdrawals exactly. What does each client hear?",
        [withdraw(0, 1, 70), withdraw(0, 2, 30), withdraw(400, 1, 1), withdraw(400, 2, 1)],
    ),
    _case(
        "everything-twice",
        "Both clients ask for all 100 coins at the same time.",
        "What is the balance when the second `Debit` arrives, and how does your ledger treat that value?",
        [withdraw(0, 1, 100), withdraw(0, 2, 100)],
    ),
    _case(
        "slow-debit",
        "The ledger's first answer to site1 takes two seconds. Meanwhile, c2 asks for 30 coins, and then for 21.",
        "What can happen to the balance between a `Check` and its `Debit`?",
        [_SLOW_LEDGER, withdraw(0, 1, 50), withdraw(100, 2, 30), withdraw(300, 2, 21)],
    ),
]

QUESTION = {
    "question": "The account holds 100 coins. c1 withdraws 60. Later, c2 asks for 60 and then for 40. What is the "
    "balance in the end?",
    "options": [
        ("empty", "0 coins.", "The ledger refuses c2's 60 coins, but the remaining 40 cover its second request."),
        ("forty", "40 coins.", "A refusal does not close the account, so c2's second request is checked afresh."),
        ("negative", "−60 coins.", "Both sites ask the same ledger, which has only 40 coins left when c2 asks for 60."),
    ],
    "right": "empty",
    "reveal": 400,
    "shuffle": True,
}
