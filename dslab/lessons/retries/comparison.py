"""Shows what a retry policy costs the server and its users, beside a target that earns no points."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.printed import captured
from dslab.protocols.retries import steps
from dslab.protocols.retries.steps import Cost
from dslab.view.words import UNANSWERED
from dslab.widgets.note import show_measured

# A policy misses these if it waits very briefly or very long, so it has to weigh one cost against the other.
TARGETS = {steps.RESTART: Cost(retries=1.4, seconds=3.0), steps.CROWD: Cost(retries=1.0, seconds=1.5)}


def show_costs(wait_before_retry: Callable[[int], Any]) -> None:
    """Shows the retries per user and the mean waiting time of your `wait_before_retry(tries)`, beside their targets.

    The figures come from two of the check's runs. They are shown only if your function passes the check, because a
    client that gives up at once would beat every target.
    """
    with captured():
        waits = call_answer(lambda: steps.drawn(wait_before_retry), ())
    if isinstance(waits, Raised) and isinstance(waits.error, NotImplementedError):
        print(UNANSWERED)
        return
    if isinstance(waits, Raised) or steps.judge(waits):
        print("Your function does not pass the check yet. Run the check above to find out why.")
        return
    rows = [["Run", "Measure", "Yours", "Target", "Result"]]
    for title, cost in steps.costs(waits).items():
        target = TARGETS[title]
        rows.append([title, "retries per user", *_compared(cost.retries, target.retries, "")])
        rows.append(["", "mean waiting time", *_compared(cost.seconds, target.seconds, " s")])
    show_measured(rows)


def _compared(own: float, target: float, unit: str) -> list[str]:
    is_met = round(own, 2) <= target  # so that the result agrees with the digits that are shown
    return [f"{own:.2f}{unit}", f"at most {target:.2f}{unit}", "met" if is_met else "missed"]
