"""Judges a rule of a linearizability checker: it is put into a checker, which is tried on small histories.

The checker is the plain search of J. Wing and C. Gong, "Testing and Verifying Concurrent Objects", Journal of Parallel
and Distributed Computing 17 (1993): put one operation after another in its place, and go back where none is left.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from random import Random
from types import SimpleNamespace
from typing import Any, NamedTuple

from dslab.check.consistency.history import OK, UNKNOWN, Operation, check_history
from dslab.check.consistency.objects import ILLEGAL, MODELS
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import CheckFailed, stopped_answer, wrong_answer
from dslab.check.exercises.generated import try_generated
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.shrink import without_single_items
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification
from dslab.sim.watchdog import HandlerTimeout, watched

Plain = dict[str, Any]
Rule = Callable[[Plain, list[Plain]], bool]
Shortcut = Callable[[Plain, object, object], bool]

REGISTER = MODELS["register"]
STEPS = 20_000                   # of a search; a right rule needs a few hundred
ACCEPTS, REFUSES = "Nothing impossible is accepted", "Nothing possible is refused"
QUICK = "No needless second try"


class Found(NamedTuple):
    """What a search came to: an order of all operations, or None; and how many operations it placed on its way."""

    order: list[Operation] | None
    steps: int


def plain(operation: Operation) -> Plain:
    """What a rule is told of an operation."""
    value = operation.argument if operation.do == "write" else operation.result
    return {"client": operation.process, "do": operation.do, "value": value, "invoked": operation.invoked,
            "completed": operation.completed}


def possible_next(operation: Plain, remaining: Sequence[Plain]) -> bool:
    """Whether no other remaining operation was over before this one began (Wing and Gong, section 3)."""
    return not any(other["completed"] is not None and other["completed"] < operation["invoked"] for other in remaining)


def search(history: Sequence[Operation], rule: Rule, shortcut: Shortcut = lambda *_: False) -> Found:
    """Looks for a legal order with a rule from outside.

    Args:
        history: operations of one register; those without an answer need not be placed.
        rule: called as rule(operation, remaining); whether the operation may come next.
        shortcut: called as shortcut(operation, before, after) with the register's states; if it says True, nothing
            else is tried in this place.
    """
    steps = 0

    def place(state: object, remaining: list[Operation]) -> list[Operation] | None:
        nonlocal steps
        if all(operation.status != OK for operation in remaining):
            return []
        for operation in remaining:
            if not _decided(rule, plain(operation), [plain(other) for other in remaining]):
                continue
            after = REGISTER.step(state, operation)
            if after is ILLEGAL:
                continue
            steps += 1
            if steps > STEPS:
                return None
            rest = place(after, [other for other in remaining if other is not operation])
            if rest is not None:
                return [operation, *rest]
            if _decided(shortcut, plain(operation), state, after):
                return None
        return None

    return Found(place(REGISTER.initial, list(history)), steps)


def _decided(rule: Callable[..., Any], *about: object) -> bool:
    said = rule(*about)
    if type(said).__module__ == "numpy":
        said = said.tolist()
    if not isinstance(said, int):
        raise TypeError(f"{getattr(rule, '__name__', 'the rule')} returned {said!r}; it must return True or False")
    return bool(said)


def history_of(seed: int, size: int) -> list[Operation]:
    """A small history of one register, by seed; more than half of them are linearizable.

    Args:
        seed: any integer.
        size: how many operations, 2 to 10.
    """
    random = Random(f"history/{seed}/{size}")
    free = {f"c{i}": random.randint(0, 4) for i in (1, 2, 3)}
    spans = []
    for _ in range(size):
        client = min(free, key=lambda name: (free[name], name))
        start = free[client] + random.randint(1, 4)
        end = start + random.randint(1, 7)
        spans.append((random.randint(start, end), client, start, end))
        free[client] = end
    value, written, wrong = None, 0, random.random() < 0.6
    found = []
    for number, (_point, client, start, end) in enumerate(sorted(spans)):
        open_end = number > 0 and random.random() < 0.15 and free[client] == end
        if number == 0 or random.random() < 0.45:
            written = written + 1 if random.random() < 0.75 else max(1, written - 1)
            value = str(written)
            found.append(Operation(client, "write", "x", value, None if open_end else value, start,
                                   None if open_end else end, UNKNOWN if open_end else OK))
        else:
            seen = value
            if wrong and random.random() < 0.7:          # something that is, was, or never was there
                seen = str(random.randint(1, written + 1)) if random.random() < 0.8 else None
            found.append(Operation(client, "read", "x", None, seen, start, end))
    return sorted(found, key=lambda operation: operation.invoked)


def _is_right(history: list[Operation]) -> bool:
    return check_history(history).verdict == "ok"


def _draw_choice(random: Random) -> tuple[Plain, list[Plain]]:
    history = history_of(random.randrange(10_000), size=5)
    remaining = [plain(operation) for operation in random.sample(history, random.randint(1, 4))]
    operation = random.choice(remaining)
    if random.random() < 0.1:  # a reply at time 0 is a reply, although Python takes 0 for false
        remaining.append({"client": "c4", "do": "read", "value": None, "invoked": 0, "completed": 0})
    return operation, remaining


def _right_choice(operation: Plain, remaining: list[Plain]) -> Condition:
    is_possible = possible_next(operation, remaining)
    return Condition(lambda found: isinstance(found, int) and bool(found) == is_possible, str(is_possible))


def _choice_harm(operation: Plain, remaining: list[Plain], found: object) -> str:
    if not isinstance(found, int):
        return ""
    if found:
        return "The checker would place this operation before one that had already finished when it began."
    return "The checker would skip an order that the times allow, so it could reject a correct history."


# A verdict hides a wrong decision whenever the search finds another order, so single decisions are tested too.
_CHOICES = Specification(_draw_choice, _right_choice, draws=100, harm=_choice_harm)


def judge_order(name: str, answer: Rule, *, seeds: Iterable[int], minutes: int = 10) -> CheckOutcome:
    """Checks that your rule for which operation may come next produces a correct linearizability checker.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: `answer(operation, remaining)` returns whether `operation`, one of the list `remaining`, may come next.
            Each operation is a dict with "client", "do", "value", "invoked" and "completed".
        seeds: the seeds of the random histories to test.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A line that says what was tested, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a history gets a wrong verdict.
    """
    def fails(history: list[Operation]) -> bool:
        return (search(history, answer).order is not None) != _is_right(history)

    seeds = list(seeds)
    said = _judged(name, fails, lambda history: _misjudged(name, history, search(history, answer)), seeds, minutes)
    if said.is_right:
        try_generated(name, answer, _CHOICES, seeds)
    return said


def judge_shortcut(name: str, answer: Shortcut, *, seeds: Iterable[int], minutes: int = 10) -> CheckOutcome:
    """Checks that your shortcut keeps the linearizability checker correct, and saves it enough search steps.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: `answer(operation, before, after)` is called when placing `operation` next has led to a dead end.
            `before` and `after` are the register's states before and after that operation. The function returns True
            if no other operation needs to be tried in its place.
        seeds, minutes: the seeds of the random histories to test, and the expected time for the exercise.
    """
    def wrong(history: list[Operation]) -> bool:
        return (search(history, possible_next, answer).order is not None) != _is_right(history)

    def slow(history: list[Operation]) -> bool:
        return search(history, possible_next, answer).steps > search(history, possible_next, _reads_only).steps

    def wrong_order(history: list[Operation]) -> CheckFailed:
        return _misjudged(name, history, search(history, possible_next, answer))

    def too_slow(history: list[Operation]) -> CheckFailed:
        mine, right = (search(history, possible_next, rule).steps for rule in (answer, _reads_only))
        return wrong_answer(
            name, f'the property "{QUICK}" is violated.',
            f"  Your checker needs {mine} steps for this history, but it could finish in {right}:", *_lines(history),
            question="Which operation can your checker place at once, without trying any other one first?")

    seeds = list(seeds)
    said = _judged(name, wrong, wrong_order, seeds, minutes)
    return _judged(name, slow, too_slow, seeds, minutes) if said.is_right else said


def _reads_only(operation: Plain, before: object, after: object) -> bool:
    return bool(operation["do"] == "read")


def _judged(name: str, fails: Callable[[list[Operation]], bool], failure: Callable[[list[Operation]], CheckFailed],
            seeds: Iterable[int], minutes: int) -> CheckOutcome:
    tried, watch = 0, SimpleNamespace(handling=None)
    try:
        with watched(watch):
            for seed in seeds:
                for size in (3, 4, 5, 6, 7, 8):
                    tried += 1
                    watch.handling = history = history_of(seed, size)
                    if fails(history):
                        small, _ = without_single_items(history, history,
                                                        lambda rest: rest if rest and fails(rest) else None)
                        raise failure(small)
    except NotImplementedError:
        return not_answered(name, minutes)
    except CheckFailed:
        raise
    except (Exception, SystemExit, HandlerTimeout) as error:
        raise stopped_answer(name, error) from None
    summary = f"We tested your function on {tried} histories, and the checker judged each one correctly."
    return right_answer(name, summary, wrap=False)


def _misjudged(name: str, history: list[Operation], found: Found) -> CheckFailed:
    verdict = check_history(history)
    accepts = found.order is not None
    lines = [f"  A checker using your function {'accepts' if accepts else 'rejects'} this history:", *_lines(history)]
    if accepts:
        order = ", then ".join(str(operation) for operation in found.order or ())
        lines += [f"  It finds this order: {order}.", f"  However, the history is not linearizable: {verdict.why}."]
    else:
        order = ", then ".join(str(history[index]) for index in verdict.witness or ())
        lines += [f"  However, the history is linearizable: {order}."]
    question = ("Compare this order with the start and end times. Which operation comes too early?" if accepts
                else "Follow this order step by step. Where does your function stop the checker from taking the next "
                     "operation?")
    return wrong_answer(name, f'the property "{ACCEPTS if accepts else REFUSES}" is violated.', *lines,
                        question=question)


def _lines(history: list[Operation]) -> list[str]:
    return [f"    {one.invoked:3} to {'?' if one.completed is None else one.completed:>3}  {one}" for one in history]
