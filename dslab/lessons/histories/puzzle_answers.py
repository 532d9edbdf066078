"""Judges an answer to a puzzle, and says why.

An order is checked against real time and against what was answered; operations that cannot all have happened are
checked by looking for an order of them. Valid is worth something, smallest is worth all. The feedback names the
mistake in an answer, and never a proof that the student has not given.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import pairwise
from typing import Any, NamedTuple

from dslab.check.consistency.history import OK, HistoryError, told
from dslab.check.consistency.smallest import Parts
from dslab.check.consistency.wing_gong import Search
from dslab.sim.wording import listed

from .puzzles import BEGIN, EXPLAINED, MODEL, NAMES, Puzzle, misfit, named


class Feedback(NamedTuple):
    """What is said of an answer.

    Attributes:
        right: whether it is right. score: of 1; a bare yes or no is worth half of a reason.
        text: why. belief: the catalogue id of what somebody may believe who answers so, or None.
    """

    right: bool
    score: float
    text: str
    belief: str | None = None


def judge_answer(made: Puzzle, answer: Any) -> Feedback:
    """Judges an answer to a puzzle.

    Args:
        made: the puzzle.
        answer: True or False; an order as a list of names or a text such as "BAC"; or the names of operations that
            cannot all have happened as a set, such as {"A", "C"}. Commas and spaces are ignored.

    Raises:
        HistoryError: it is none of these, or names an operation that is not there.
    """
    if type(answer).__module__ == "numpy":
        answer = answer.tolist()
    if isinstance(answer, bool):
        return _judge_word(made, answer)
    if isinstance(answer, (set, frozenset)):
        return _judge_part(made, sorted(set(_places(made, answer))))
    if isinstance(answer, (list, tuple, str)):
        return _judge_order(made, _places(made, answer))
    raise HistoryError('an answer must be True, False, an order such as "BAC" or a set such as {"A", "C"}, not '
                       f"{answer!r}")


def _places(made: Puzzle, names: Iterable[Any]) -> list[int]:
    known = NAMES[:len(made.operations)]
    found = []
    for given in names:
        for name in given.replace(",", " ").split() if isinstance(given, str) else [given]:
            if not (isinstance(name, str) and len(name) == 1 and name in known):
                raise HistoryError(f"there is no operation {name!r}; choose from {', '.join(known)}")
            found.append(known.index(name))
    return found


def _judge_word(made: Puzzle, answer: bool) -> Feedback:
    if answer == made.answer:
        more = ('an order that proves it, such as "BAC"' if answer
                else "a set of operations that cannot all have happened")
        return Feedback(True, 0.5, f"{'Yes, it is' if answer else 'No, it is not'} linearizable. Now name {more}.")
    return Feedback(False, 0.0, f"`{answer}` is not the right verdict. Can you place each operation between its start "
                                "and its end so that every read returns the value shown?", made.separates[-1])


def _judge_order(made: Puzzle, places: list[int]) -> Feedback:
    operations = made.operations
    twice = [i for k, i in enumerate(places) if i in places[:k]]
    if twice:
        return Feedback(False, 0.0, f"{NAMES[twice[0]]} appears twice in your order, but it happened only once.")
    missing = [i for i, o in enumerate(operations) if o.status == OK and i not in places]
    if missing:
        name = NAMES[missing[0]]
        return Feedback(False, 0.0, f"{name} received a reply, so it took effect and must appear in the order.")
    for k, i in enumerate(places):
        for j in places[:k]:
            ended = operations[i].completed
            if ended is not None and ended < operations[j].invoked:
                return Feedback(False, 0.0, f"You put {NAMES[j]} before {NAMES[i]}, but {NAMES[i]} ended before "
                                            f"{NAMES[j]} began. Remember: {EXPLAINED['S1']}.", "S1")
    wrong = misfit([operations[i] for i in places])
    if wrong is not None:
        o, held = wrong
        name = NAMES[operations.index(o)]
        belief = "S3" if all(one < other for one, other in pairwise(places)) and made.answer else None
        more = f" Remember: {EXPLAINED['S3']}." if belief else ""
        return Feedback(False, 0.0, f"In this order, x is {held} when {name} takes effect, but {name} read "
                                    f"{told(o.result)}.{more}", belief)
    return Feedback(True, 1.0, f"Right: the order {', '.join(named(places))} respects real time and explains every "
                               "read.")


def _judge_part(made: Puzzle, part: list[int]) -> Feedback:
    operations = made.operations
    for i in part:
        o = operations[i]
        if o.do == "read" and o.result != BEGIN and not any(
                operations[j].do == "write" and operations[j].argument == o.result for j in part):
            return Feedback(False, 0.0, f"{NAMES[i]} read {o.result}, but no operation among {listed(named(part))} "
                                        f"writes {o.result}: add that write to your set.")
    parts = Parts(MODEL, operations, Search)
    if not part or not parts.fails(part):
        why = "they can be ordered in a way that explains every read" if part else "your set is empty"
        return Feedback(False, 0.0, f"These operations could all have happened: {why}.")
    if any((rest := parts.without(part, [i])) and parts.fails(rest) for i in part):
        return Feedback(True, 0.7, "Right, these cannot all have happened, but a smaller set proves it too. Which "
                                   "operation can you leave out?")
    return Feedback(True, 1.0, f"Right: {listed(named(part))} cannot all have happened. If you leave out any one of "
                               "them, the rest could have happened.")
