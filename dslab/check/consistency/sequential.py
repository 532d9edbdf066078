"""Sequential consistency: one order of all operations that keeps each process's own, whatever the clocks say.

Source: L. Lamport, How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs, IEEE Trans.
Computers C-28(9), 1979. Unlike linearizability it must be asked of all objects together (M. Herlihy, J. Wing, ACM
TOPLAS 12(3), 1990, section 3.1: it is not local), and it is NP-complete (R. Taylor, Acta Informatica 19, 1983; P.
Gibbons, E. Korach, SIAM J. Computing 26(4), 1997), so the search has a budget.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from itertools import accumulate
from math import inf
from typing import Any

from . import linearizable
from .history import FAILED, LEGAL, OK, UNKNOWN, VIOLATION, HistoryVerdict, Operation
from .mending import Found
from .objects import ILLEGAL, Model, model_of, register_step, text_step
from .ordering import Budget, OutOfBudget, allowed
from .parts import proved_part
from .registers import KINDS, Registers

SHORT = 100                 # operations up to which the plain search comes first
RECENT = 50                 # operations within which a timely write that was never answered takes effect
WIDE = 64                   # objects and processes in a state that count as one step
STEPS = 400_000
EACH = 20                   # steps for each operation of a long history
NAME = "sequential"


def check(operations: Sequence[Operation], model: str = "register", steps: int | None = None,
          initial: Any = ...) -> HistoryVerdict:
    """Whether the history is sequentially consistent.

    Args:
        operations: the history, of objects of one kind.
        model: what kind, a name in objects.MODELS.
        steps: how many states each search may look at; if not given STEPS, and more for a long history.
        initial: what every object holds at the start; as the model says if not given.

    Returns:
        With a witness order if it is; with the operation that cannot be placed and a smallest failing part if not.

    Raises:
        HistoryError: the model does not know an operation.
    """
    kind = model_of(operations, model, initial)
    try:
        (order, core), spent = decided(operations, kind, steps)
    except OutOfBudget:
        steps = allowed(steps, STEPS, len(operations), EACH)
        why = f"the search stopped after {steps} states without finding a valid order or trying them all"
        return HistoryVerdict(UNKNOWN, NAME, model, why=why, tried={"states": steps})
    tried = {"states": spent}
    if order is not None:
        why = "a single order of all operations explains every result and preserves each process's own order"
        return HistoryVerdict(LEGAL, NAME, model, tuple(order), why=why, tried=tried)

    def fits(part: list[Operation]) -> bool:
        return decided(part, kind, steps)[0].line is not None

    culprit, part = proved_part(operations, kind, fits, core,
                                lambda some: _registers(operations, kind).with_writers(some))
    what = "the results" if culprit is None else f"`{operations[culprit]}`"
    why = f"no order of all operations both explains {what} and preserves each process's own order"
    return HistoryVerdict(VIOLATION, NAME, model, None, culprit, part, why, tried)


def decided(operations: Sequence[Operation], model: Model, steps: int | None, quick: bool = False) -> tuple[Found, int]:
    """What the first search that decides finds, and its steps. The one that suits the history best comes first.

    With `quick`, searches that may take long are left out.

    Raises:
        OutOfBudget: none decides.
    """
    of_registers = model.step in (register_step, text_step) and all(one.do in KINDS for one in operations)
    registers = _registers(operations, model) if of_registers else None

    def mended(budget: Budget) -> Found | None:
        return registers.order(budget) if registers else None

    def refuted(budget: Budget) -> Found | None:
        found = registers.order(budget, sure=True) if registers and not registers.plain else None
        return found if found and found.line is None else None

    def in_real_time(budget: Budget) -> Found | None:
        found = linearizable.check(operations, model.name, initial=model.initial, smallest=False,
                                   steps=None if steps is None else max(1, int(steps)))
        budget.spent = found.tried["steps"]
        kept = found.witness is not None and _keeps_own(operations, model, found.witness)
        return Found(list(found.witness or ())) if kept else None

    def timely(budget: Budget) -> Found | None:
        order = sequential_order(operations, model, budget, timely=True)
        return None if order is None else Found(order)

    def plain(budget: Budget) -> Found | None:
        return Found(sequential_order(operations, model, budget))

    searches = [in_real_time, refuted, timely] + ([] if quick else [mended, plain])
    if registers and registers.plain:
        searches.insert(0, mended)
    if len(operations) <= SHORT:
        searches.insert(0, plain)
    for search in dict.fromkeys(searches):
        budget = Budget(allowed(steps, STEPS, len(operations), EACH))
        if quick:
            budget.steps = min(budget.steps, EACH // 2 * len(operations))
        with suppress(OutOfBudget):
            if found := search(budget):
                return found, budget.spent
    raise OutOfBudget


def _registers(operations: Sequence[Operation], model: Model) -> Registers:
    return Registers(operations, model.initial, "" if model.step is text_step else None)


def _keeps_own(operations: Sequence[Operation], model: Model, order: Sequence[int]) -> bool:
    """Whether an order keeps each process's own. Real time does not where operations of one process touch."""
    place = {i: at for at, i in enumerate(order)}
    queues, waiting = _by_process(operations, model)
    return (all(i in place for queue in queues for i in queue)
            and all(queue == sorted(queue, key=place.__getitem__) for queue in queues)
            and all(place[queues[p][after - 1]] < place.get(i, inf) for i, p, after in waiting if after))


def sequential_order(operations: Sequence[Operation], model: Model, budget: Budget,
                     timely: bool = False) -> list[int] | None:
    """Indices of the operations in a legal order that keeps each process's own; None if there is none.

    An operation that was never answered is placed anywhere after those its process had done by then, or left out. A
    read that is legal now is taken at once: it changes nothing, so waiting cannot help. With `timely`, only orders are
    tried in which the writes keep real time among themselves, as in a store with one leader and stale replicas.

    Raises:
        OutOfBudget: undecided.
    """
    keys = {key: number for number, key in enumerate(dict.fromkeys(one.key for one in operations))}
    queues, waiting = _by_process(operations, model)

    def free(i: int) -> bool:
        return operations[i].do in model.reads or (operations[i].do == "cas" and operations[i].result is False)

    due = [_due(operations, queue, free) for queue in queues] if timely else []
    begun = sorted(one.invoked for one in operations if one.status == OK)
    # An order is (its last operation, the order before it). A move is made only when it is taken from the stack.
    stack: list[tuple[Any, ...]] = [((0,) * len(queues), 0, tuple(model.initial for _ in keys), None, None, None)]
    seen: dict[Any, tuple[int, ...]] = {}
    while stack:
        before, taken, values, order, i, p = stack.pop()
        positions = list(before)
        if i is not None:
            at = keys[operations[i].key]
            if (value := model.step(values[at], operations[i])) is ILLEGAL:
                continue
            values, order = (*values[:at], value, *values[at + 1 :]), (i, order)
            if p is not None:
                positions[p] += 1
        nexts = []
        for p, queue in enumerate(queues):
            while positions[p] < len(queue):
                i = queue[positions[p]]
                if not free(i) or model.step(values[keys[operations[i].key]], operations[i]) is ILLEGAL:
                    nexts.append((-operations[i].invoked, p, i))
                    break
                order = i, order
                positions[p] += 1
        if not nexts:
            return _unlinked(order)
        here = tuple(positions)
        others = seen.get(mark := (here, values, taken if len(operations) <= SHORT else 0), ())
        if any(other & taken == other for other in others):       # it failed with more unanswered writes to spare
            continue
        seen[mark] = (*others, taken)
        budget.spend(1 + (len(keys) + len(queues) + len(others) + 4 * len(waiting)) // WIDE)
        latest = min(due[p][here[p]] for _, p, _ in nexts) if timely else inf
        earliest = begun[sum(here) - RECENT] if timely and sum(here) > RECENT else -inf
        for number, (i, p, after) in enumerate(waiting):
            if not taken >> number & 1 and here[p] >= after and earliest <= operations[i].invoked <= latest:
                stack.append((here, taken | 1 << number, values, order, i, None))
        stack += [(here, taken, values, order, i, p) for _, p, i in sorted(nexts)       # the earliest is tried first
                  if not free(i) and operations[i].invoked <= latest]
    return None


def _due(operations: Sequence[Operation], queue: Sequence[int], free: Callable[[int], bool]) -> list[float]:
    """For each place in a process's queue, when the next write from there on was answered."""
    ends = [inf if free(i) else operations[i].completed or operations[i].invoked for i in reversed(queue)]
    return list(accumulate(ends, min))[::-1]


def _unlinked(order: Any) -> list[int]:
    found = []
    while order:
        i, order = order
        found.append(i)
    return found[::-1]


def _by_process(operations: Sequence[Operation], model: Model) -> tuple[list[list[int]], list[tuple[int, int, int]]]:
    """Each process's answered operations in order; and the unanswered writes as (operation, queue, place in it)."""
    threads: dict[Any, list[int]] = {}
    pending: list[tuple[int, Any, int]] = []            # an unanswered operation, its process, how many came before
    for i in sorted(range(len(operations)), key=lambda i: (operations[i].invoked, i)):
        one = operations[i]
        thread = threads.setdefault(one.process, [])
        if one.status == OK:
            thread.append(i)
        elif one.status != FAILED and one.do not in model.reads:
            pending.append((i, one.process, len(thread)))
    processes = list(threads)
    queues = [threads[process] for process in processes]
    waiting = [(i, processes.index(process), after) for i, process, after in pending]
    return queues, waiting
