"""Another order of the steps of threads, as a branch; each order has one branch."""

from __future__ import annotations

from dataclasses import replace

from dslab.sim import ScheduleError
from dslab.sim.threads import in_order
from dslab.sim.wording import listed
from dslab.view.interleaving import MOST_STEPS, Interleaving
from dslab.view.sentences.threads import hindrance
from dslab.view.words import plain_text

from .branches import MAIN, Branch, Branches
from .runs import Runs

FURTHER_MS = 1000  # about 100 steps more than the order that it comes from


def reorder(tree: Branches, runs: Runs, branch: str, order: list[str], exact: bool, discard: bool = False) -> str:
    """Finds or adds the branch whose steps begin in this order, and returns its id.

    Args:
        tree, runs: the branches, and what runs them.
        branch: where the order was changed.
        order: the thread of each step.
        exact: every step must be possible. Otherwise only the first changed one must be, and the threads go on by
            themselves from a later one that is not: a moved step can change all that follows it.
        discard: `branch` was only the beginning of this order, so it is not kept.

    Raises:
        ScheduleError: there is no such thread, or it cannot take its step.
    """
    old = _steps(runs, tree[branch])
    for name in order:
        if not isinstance(name, str) or name not in old.functions:
            raise ScheduleError(f"there is no thread {name!r}; the threads are {listed(list(old.functions))}")
    if not 0 < len(order) <= MOST_STEPS:
        raise ScheduleError(f"an order must have 1 to {MOST_STEPS} steps and name the thread that takes each one")
    actions = in_order(*order)
    until = max(actions[-1]["at"], old.moments[-1].time_us // 1000) + FURTHER_MS
    new = _steps(runs, replace(tree[branch], actions=tuple(actions), until=until))
    if new.refused:
        step, thread = min(new.refused.items())
        order = order[:step - 1]
        if exact or order == old.order[:step - 1]:
            why = plain_text(hindrance(new.moments[step - 1], thread))
            raise ScheduleError(f"{thread} cannot take step {step}: {why}.")
    target = next((name for name in [branch, *tree.tree] if _steps(runs, tree[name]).order[:len(order)] == order), None)
    if discard and target != branch:
        tree.delete(branch)
    if target is None:
        target = tree.beside(MAIN, actions[:len(order)], "another order", until)
    return target


def _steps(runs: Runs, branch: Branch) -> Interleaving:
    found = runs.of(branch).interleaving
    if found is None:
        raise ScheduleError(f"{runs.system.name} has no threads whose steps could be reordered")
    return found
