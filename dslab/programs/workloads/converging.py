"""The rules for sets and counters, whose reads may be stale until the last ones.

In both, `last` has the indices of the last reads, and `late` those of the adds that began too late to have spread.
Such an add may count or not, as may one that was never answered.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Sequence, Set
from typing import Any

from dslab.check.consistency.history import FAILED, OK, Operation
from dslab.sim.wording import Coded

Fault = tuple[str, tuple[int, ...]]         # a sentence, and the operations that show it


def set_fault(found: Sequence[Operation], last: Sequence[int], late: Set[int]) -> Fault | None:
    """A read that shows an element twice or without an add, or a last read that lacks one that was known before it."""
    asked: dict[Any, int] = {}
    known: dict[Any, int] = {}                             # element -> the first answer that vouched for it
    spreading = {found[i].argument for i in late if found[i].status != FAILED}
    for one in found:
        if one.do == "add" and one.status != FAILED:
            asked.setdefault(one.argument, one.invoked)
    for end, i in sorted((one.completed or 0, i) for i, one in enumerate(found) if one.status == OK):
        one = found[i]
        if one.do == "add":
            if i not in late:
                known.setdefault(one.argument, i)
            continue
        shown = set(one.result)
        if len(shown) < len(one.result):
            element = Counter(one.result).most_common(1)[0][0]
            return Coded(f"a read by {one.process} returns {element} twice", "duplicate-element"), (i,)
        for element in sorted(shown - known.keys(), key=str):
            if asked.get(element, end + 1) > end:
                return f"a read by {one.process} returns {element}, which had not been added", (i,)
            if element not in spreading:
                known[element] = i
    for i in [i for i in last if found[i].status == OK]:
        read, shown = found[i], set(found[i].result)
        lost = [element for element, by in known.items()
                if element not in shown and (found[by].completed or 0) < read.invoked]
        if lost:
            witness = found[known[lost[0]]]
            how = "whose add was acknowledged to" if witness.do == "add" else "which was read earlier by"
            more = f", and {len(lost) - 1:,} more" if len(lost) > 1 else ""
            return (f"{read.process}'s final read is missing {lost[0]}, {how} {witness.process}{more}",
                    (known[lost[0]], i))
    return None


def counter_fault(found: Sequence[Operation], last: Sequence[int], late: Set[int]) -> Fault | None:
    """A last read that is not the sum of all acknowledged adds and some of the open ones."""
    adds = [(one, one.status == OK and i not in late) for i, one in enumerate(found)
            if one.do == "add" and one.status != FAILED]
    certain = sum(one.argument for one, counts in adds if counts)
    open_ = deque(sorted((one.invoked, one.argument) for one, counts in adds if not counts))
    lowest, sums = certain, 1                              # bit n: lowest + n is possible
    for end, i in sorted((found[i].completed or 0, i) for i in last if found[i].status == OK):
        while open_ and open_[0][0] <= end:
            delta = open_.popleft()[1]
            lowest, sums = lowest + min(delta, 0), sums | sums << abs(delta)
        read = found[i]
        if not (0 <= (bit := read.result - lowest) < sums.bit_length() and sums >> bit & 1):
            rest = (", and no combination of the adds that may have taken effect explains the difference"
                    if sums > 1 else "")
            return (f"{read.process}'s final read returns {read.result}, but the acknowledged adds sum to "
                    f"{certain}{rest}",
                    (i,))
    return None
