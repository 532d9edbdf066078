"""Chooses the changes to ask about.

Loading a change is the costly step, so lines are surveyed in batches until there are enough parts, and only the changes
that are drawn get confirmed. Every limit is a count, which keeps the result the same on every machine.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, suppress
from random import Random
from typing import Any, NamedTuple, TypeVar

from .changes import Change, changes_by_line
from .situations import Played
from .tables import FAILS, Output, first_difference, key_of, replay
from .trials import Trial

PARTS = 3  # of each question
KINDS = {"none": 3, "late": 5, "plain": 4}  # and their weights; keys of 0 are the easiest to memorise
CHANGES_PER_LINE, WITNESSES = 5, 2
BATCH, MOST_LOADS, MOST_TRIALS = 30, 300, 60

Load = Callable[[dict[str, str]], AbstractContextManager[Any]]
T = TypeVar("T")


class Part(NamedTuple):
    """A change, and the first row of a table in which it shows.

    Attributes:
        kind: "none" if the key is 0, "late" if another change of the line shows in an earlier row, or else "plain".
    """

    change: Change
    key: int
    kind: str
    outputs: list[Output]


class Survey:
    """What the changes of a student's lines do to each table."""

    def __init__(
        self, files: dict[str, str], load: Load, tables: list[Played], trials: list[Trial], random: Random
    ) -> None:
        self.files, self.load, self.tables, self.trials, self.random = files, load, tables, trials, random
        self.lines: dict[tuple[str, int], dict[Change, list[list[Output]]]] = {}
        self._unseen = iter(_shuffled_lines(files, random))
        self._loads = 0
        self._harmful: dict[Change, bool] = {}
        self._refused: set[tuple[int, Change]] = set()

    def extend(self, loads: int) -> bool:
        """Surveys further lines for about so many loads. Returns whether there were any."""
        before = self._loads
        while self._loads < min(before + loads, MOST_LOADS) and (changes := next(self._unseen, None)):
            found = self.lines[changes[0][:2]] = {}
            for change in changes:
                # If removing the statement or the condition shows nowhere, the line has no effect in these tables.
                if (
                    not change.is_coarse
                    and found
                    and changes[0].is_coarse
                    and not any(map(self._shows, found.values()))
                ):
                    break
                if outputs := self._run(
                    change, lambda answer: [replay(answer, played.table) for played in self.tables]
                ):
                    found[change] = outputs
        return self._loads > before

    def draw(self, at: int, kind: str, chosen: list[list[Part]]) -> Part | None:
        """Draws a part of this kind for a table. Returns None if no such part is known."""
        used = {part.change for parts in chosen for part in parts}
        parts = [part for part in self._candidates(at) if part.kind == kind and part.change not in used]
        parts = [part for part in parts if not any(_overlap(part, other) for other in chosen[at])]
        keys = Counter(part.key for part in parts)  # a key gains nothing from having many changes
        for part in sorted(parts, key=lambda part: self.random.expovariate(self._weight(at, part) / keys[part.key])):
            if self._matters(part) and self._is_confirmed(at, part):
                return part
            self._refused.add((at, part.change))
        return None

    def _weight(self, at: int, part: Part) -> int:
        """Favours lines that probably run in several rows. Otherwise, finding where a line runs gives the key away.

        One sign is that other rows resemble the key's. A surer one is that another change of the line shows only later.
        """
        played, line = self.tables[at], self.lines[part.change[:2]]
        rows = zip(played.table.inputs, played.outputs)
        looks = [(row.do, type(row.message).__name__, len(output.sent)) for row, output in rows]
        runs_later = any(first_difference(played.outputs, new[at]) > part.key for new in line.values())
        return looks.count(looks[part.key - 1]) ** 2 * (10 if runs_later else 1)

    def _run(self, change: Change, action: Callable[[Any], T]) -> T | None:
        self._loads += 1
        with suppress(Exception), self.load(change.applied_to(self.files)) as answer:
            return action(answer)
        return None

    def _shows(self, outputs: list[list[Output]]) -> bool:
        return any(new != played.outputs for played, new in zip(self.tables, outputs))

    def _candidates(self, at: int) -> Iterator[Part]:
        original = self.tables[at].outputs
        for line in self.lines.values():
            earliest = min(filter(None, (first_difference(original, new[at]) for new in line.values())), default=0)
            for change, outputs in line.items():
                key = key_of(original, outputs[at])
                if not earliest or key is None or (at, change) in self._refused:
                    continue
                kind = "none" if not key else "late" if key > earliest else "plain"
                if kind != "plain" or not _only_silences(original[key - 1], outputs[at][key - 1]):
                    yield Part(change, key, kind, outputs[at])

    def _matters(self, part: Part) -> bool:
        """Whether some change of the line harms a cluster, and this change is more than another way to write it."""
        line = self.lines[part.change[:2]]
        witnesses = [change for change, outputs in line.items() if self._shows(outputs)]
        witnesses.sort(key=lambda change: (any(FAILS in rows for rows in line[change]), not change.is_coarse))
        if self.trials and not any(map(self._harms, witnesses[:WITNESSES])):
            return False
        # A change that never shows, such as ignoring an error that never occurs, would be a gift.
        return self._shows(line[part.change]) or self._harms(part.change)

    def _harms(self, change: Change) -> bool:
        if change not in self._harmful and len(self._harmful) < MOST_TRIALS:
            self._harmful[change] = bool(self._run(change, lambda answer: any(trial(answer) for trial in self.trials)))
        return self._harmful.get(change, False)

    def _is_confirmed(self, at: int, part: Part) -> bool:
        def holds(answer: Any) -> bool:
            variants = self.tables[at].variants
            return all(key_of(original, replay(answer, table)) == part.key for table, original in variants)

        return bool(self._run(part.change, holds))


def choose_parts(survey: Survey, first_loads: int) -> list[list[Part]]:
    """Returns up to three parts for each table. The kind is drawn first, and then the change."""
    chosen: list[list[Part]] = [[] for _ in survey.tables]
    survey.extend(first_loads)
    for _ in range(PARTS):
        for at, parts in enumerate(chosen):
            wish = survey.random.choices(list(KINDS), list(KINDS.values()))[0]
            while True:
                drawn = (survey.draw(at, kind, chosen) for kind in dict.fromkeys([wish, "late", "plain", "none"]))
                if (part := next(filter(None, drawn), None)) or not survey.extend(BATCH):
                    break
            if part:
                parts.append(part)
    return chosen


def _shuffled_lines(files: dict[str, str], random: Random) -> list[list[Change]]:
    """Returns each line's changes with the coarse ones first. Lines with many changes tend to come first.

    Three or more lines that differ only in their numbers are left out, since each could name its own row.
    """
    lines = [changes for name, text in files.items() for changes in changes_by_line(name, text)]
    shapes = Counter(map(_shape, {changes[0].old.strip() for changes in lines}))
    ranked = []
    for changes in lines:
        changes = sorted(random.sample(changes, len(changes)), key=lambda change: not change.is_coarse)
        if shapes[_shape(changes[0].old)] < 3:
            ranked.append((random.expovariate(len(changes)), changes[:CHANGES_PER_LINE]))
    return [changes for _, changes in sorted(ranked)]


def _shape(line: str) -> str:
    return re.sub(r"[\d\s]", "", line)


def _overlap(part: Part, other: Part) -> bool:
    """Whether two parts of a question change the same line, or have the same effect."""
    return part.change[:2] == other.change[:2] or (part.key > 0 and part.outputs == other.outputs)


def _only_silences(old: Output, new: Output) -> bool:
    """Whether a message simply vanishes, in which case the changed line would name the row."""
    return set(new.sent) < set(old.sent) and new.values == old.values
