"""Puts a student's work into the notebooks of a newer course. No file is read or written here.

An answer goes to its exercise, in whichever notebook that is now. A cell that the student added follows the course's
cell above it. A course's cell that the student changed stays changed; if the course changed it too, both are kept.
Work in a part that the course has dropped is parked until that part returns.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise

from dslab.common.renamed_answers import with_new_names
from dslab.release.answer_helpers import clashing_helpers, defined_by, import_notes, missing_helpers
from dslab.release.cells import (
    Cell,
    Notebook,
    as_own,
    exercise_of,
    fingerprint,
    has_name,
    id_from,
    is_answered,
    key,
    new_cell,
)
from dslab.release.files import Files
from dslab.release.given import Given
from dslab.release.gone_imports import Package
from dslab.release.parked import heading_for, origin_of, park, part_title, restore

Place = tuple[str, int]  # a new notebook and the index of a cell in it; -1 is above the first


@dataclass(frozen=True)
class Work:
    """A student's cell, the notebook that it was in, and the cells there in which its helpers may be."""

    cell: Cell
    origin: str
    context: list[Cell]


class Merge:
    """Collects the work in old notebooks, and makes the new ones with it.

    Args:
        new: the newer course's notebooks by their paths.
        received: what the student has received before.
        given: that, and all else that the course is known to have given out.
        missed: corrections that a merge has dropped. An answer's metadata may name the corrected stub all the same.
        files: all files of the newer course, which may include its package.
        in_use: the student has worked in the new notebooks too. That work stays, and other versions go below it.

    Attributes:
        notes: sentences for the student, by the path of the notebook that they are about.
        doubtful: the notebooks in which the student's edits cannot be told from an unknown version's cells.
    """

    def __init__(self, new: dict[str, Notebook], received: Given, given: Given, missed: Given | None = None,
                 files: Files | None = None, in_use: bool = False) -> None:
        self.package, self.in_use = Package(files or {}), in_use
        self.new, self.received, self.given, self.missed = new, received, given, missed or set()
        self.names = {name for name, _ in given}
        self.ids_by_text: dict[str, list[str]] = defaultdict(list)
        for name, text in sorted(given):
            self.ids_by_text[text].append(name)
        self.places: dict[str, list[Place]] = defaultdict(list)
        self.exercises: dict[str, list[Place]] = defaultdict(list)
        for path, notebook in new.items():
            for index, cell in enumerate(notebook["cells"]):
                self.places[cell["id"] or fingerprint(cell)].append((path, index))
                if exercise_of(cell):
                    self.exercises[exercise_of(cell)].append((path, index))
        self.instead: dict[Place, list[Work]] = defaultdict(list)
        self.below: dict[Place, list[Work]] = defaultdict(list)
        self.parked: dict[str, list[Cell]] = defaultdict(list)
        self.notes: dict[str, list[str]] = defaultdict(list)
        self.doubtful: list[str] = []

    def _cell_at(self, place: Place) -> Cell:
        return self.new[place[0]]["cells"][place[1]]

    def _place_of(self, path: str, name: str) -> Place | None:
        """Find the cell with this id in the notebook at `path`, or else in the only notebook that has one."""
        places = [place for place in self.places[name] if place[0] == path] or self.places[name]
        return places[0] if len(places) == 1 else None

    def _with_ids(self, path: str, cells: list[Cell]) -> list[Cell]:
        """Some editors drop or replace ids: the course's unchanged cells get theirs back by their text."""
        present, result = {cell["id"] for cell in cells}, []
        for cell in cells:
            lost = [name for name in self.ids_by_text[fingerprint(cell)] if name not in present]
            lost.sort(key=lambda name: (all(place[0] != path for place in self.places[name]), not self.places[name]))
            result.append(cell | {"id": lost[0]} if lost and cell["id"] not in self.names else cell)
            present.add(result[-1]["id"])
        return result

    def _with_new_names(self, cells: list[Cell]) -> list[Cell]:
        code = [cell["source"] if cell["cell_type"] == "code" and not self._is_given(cell) else "" for cell in cells]
        texts = with_new_names(code, _checks(cells), "\n".join(_checks(one["cells"]) for one in self.new.values()))
        return [cell | {"source": text or cell["source"]} for cell, text in zip(cells, texts, strict=True)]

    def _answer_among(self, cells: list[Cell], stub: Cell) -> int | None:
        """The index of the cell that answers an exercise, also if it was copied or typed anew."""
        exercise = exercise_of(stub)
        claims = [at for at, cell in enumerate(cells) if cell["id"] == stub["id"] or exercise_of(cell) == exercise]
        if not claims and any(key(cell, "exercise") == exercise for cell in cells):
            own = [at for at, cell in enumerate(cells) if cell["id"] not in self.names and not exercise_of(cell)]
            claims = [at for at in own if defined_by(cells[at]) & defined_by(stub)][-1:]
        return min(claims, key=lambda at: (self._is_given(cells[at]), cells[at]["id"] != stub["id"]), default=None)

    def _homes(self, path: str, cells: list[Cell]) -> dict[int, Place]:
        """Where the cells of an old notebook are now, by their index. Ids are unique only within a notebook."""
        homes = {}
        for index, cell in enumerate(cells):
            home = self._place_of(path, cell["id"] or fingerprint(cell))
            if home and not exercise_of(self._cell_at(home)):
                homes[index] = home
        for places in self.exercises.values():
            place = min(places, key=lambda place: place[0] != path)
            if (found := self._answer_among(cells, self._cell_at(place))) is not None:
                homes[found] = place
        return homes

    def _is_given(self, cell: Cell) -> bool:
        return (cell["id"], fingerprint(cell)) in self.given or fingerprint(cell) == key(cell, "stub")

    def _of_unknown_version(self, path: str, cells: list[Cell]) -> set[str]:
        """The ids of the course's cells that differ only because the notebook is of a version without fingerprints.

        That is assumed if no earlier version of it is known, or if many cells differ, among them most locked ones.
        """
        ours = [cell for cell in cells if has_name(cell) and not exercise_of(cell)]
        ours = [cell for cell in ours if cell["id"] in self.names or key(cell, "role")]
        differing = [cell for cell in ours if not self._is_given(cell)]
        versions = sum(name == path for name, _ in self.given)
        known = versions > (path in self.new) or any(name == path for name, _ in self.received)
        locked = [not self._is_given(cell) for cell in ours if cell["metadata"].get("editable") is False]
        many = len(differing) > max(3, len(ours) / 4) and 2 * sum(locked) > len(locked)
        return {cell["id"] for cell in differing} if many or not known else set()

    def _is_dropped(self, path: str, cells: list[Cell], homes: dict[int, Place], span: range) -> bool:
        """Tell whether a part or a whole notebook has left the course. Another notebook may share ids with it."""
        found = [homes[index] for index in span if index in homes]
        if any(home[0] == path or exercise_of(self._cell_at(home)) for home in found):
            return False
        return any(exercise_of(cells[index]) for index in span) or 2 * len(found) <= len(span)

    def _park(self, path: str, part: list[Cell], outdated: set[str]) -> list[Cell]:
        """Return the student's work among the cells of a dropped part, parked below a heading."""
        first, below, work = part[0], part[0]["id"], []
        for cell in part:
            if has_name(cell):
                below = cell["id"]
            if cell["source"].strip() and not self._is_given(cell) and cell["id"] not in outdated:
                work.append(park(cell, first["id"], below))
        if not work:
            return []
        self.notes[path].append(f'"{part_title(first)}" is no longer in the course; your work on it is at the end of '
                                "the notebook")
        return [heading_for(first), *work]

    def _unpark(self, path: str, saved: list[Cell]) -> tuple[list[Cell], dict[int, Place], list[Cell]]:
        """Restore the parked cells of parts that have returned.

        Returns:
            The cells to merge; by index, the place that each restored one follows; and the cells that stay parked.
        """
        returned: dict[str, Place] = {}
        for origin in filter(None, map(origin_of, saved)):
            for name in (origin["id"], origin["part"]):
                place = self._place_of(path, name)
                if place and (place[0] == path or exercise_of(self._cell_at(place))):
                    returned[origin["part"]] = place
        cells, follows, parked = [cell for cell in saved if not origin_of(cell)], {}, []
        for cell in filter(origin_of, saved):
            origin = origin_of(cell)
            if origin["part"] not in returned:
                parked.append(cell)
            elif restored := restore(cell):
                follows[len(cells)] = self._place_of(path, origin["below"]) or returned[origin["part"]]
                cells.append(restored)
        return cells, follows, parked

    def take(self, path: str, notebook: Notebook, only_missing: bool = False) -> bool:
        """Collect the work in one of the course's notebooks. False if the notebook must stay, as its work has no place.

        Args:
            only_missing: the notebook is a backup, so what has been collected already is newer.
        """
        cells, follows, parked = self._unpark(path, notebook["cells"])
        if 2 * sum(cell["id"] in self.names for cell in cells) < len(cells):
            cells = self._with_ids(path, cells)
        cells = self._with_new_names(cells)
        homes = self._homes(path, cells)
        if path not in self.new and self._is_dropped(path, cells, homes, range(len(cells))):
            return path in self.names and not parked and all(map(self._is_given, cells))
        starts = [index for index, cell in enumerate(cells) if part_title(cell) and index not in follows]
        parts = [range(start, end) for start, end in pairwise([*starts, len(cells) - len(follows)])]
        dropped = [part for part in parts if self._is_dropped(path, cells, homes, part)]
        outdated = self._of_unknown_version(path, cells)
        if outdated:
            self.notes[path].append("if you changed the course's own cells, those changes are only in the backup")
            self.doubtful.append(path)
        collected = {work.cell["id"] for works in self.below.values() for work in works} if only_missing else set()
        above = (path if path in self.new else homes[min(homes)][0], -1)
        for part in parts:  # cells at the top of a part move with it, even if its first cell is gone
            if first := next((homes[index] for index in part if index in homes), None):
                follows[part.start] = first
        for part in dropped:
            parked += self._park(above[0], cells[part.start : part.stop], outdated)
        present = {cell["id"] for cell in self.parked[above[0]]}
        self.parked[above[0]] += [cell for cell in parked if cell["id"] not in present]
        for index, cell in enumerate(cells):
            if any(index in part for part in dropped):
                continue
            home = homes.get(index)
            above = home or follows.get(index) or above
            is_answer = home and exercise_of(self._cell_at(home))
            if self._is_given(cell) or cell["id"] in collected or (cell["id"] in outdated and not is_answer):
                continue
            if home is None:
                self._add_below(above, Work(cell, path, self._context(cells, index)))
            elif only_missing and home[0] == path and any(work.origin == path for work in self.instead[home]):
                continue
            elif fingerprint(cell) != fingerprint(self._cell_at(home)):
                self.instead[home].append(Work(cell, path, self._context(cells, index)))
        return True

    def take_answers(self, path: str, notebook: Notebook) -> None:
        """Collect answers from a notebook of the student's own, such as a renamed one, for exercises that have none."""
        cells = self._with_new_names(notebook["cells"])
        for index, home in self._homes(path, cells).items():
            cell, stub = cells[index], self._cell_at(home)
            answered = is_answered(cell) and not self._is_given(cell | {"id": stub["id"]})
            if exercise_of(stub) and answered and not self.instead[home]:
                self.instead[home].append(Work(cell, path, self._context(cells, index)))

    def _context(self, cells: list[Cell], index: int) -> list[Cell]:
        """The cells that may define a name for the one at `index`, the most likely last."""
        return [cell for cell in cells[index + 1 :] if cell["id"] not in self.names] + cells[:index]

    def _add_below(self, place: Place, work: Work) -> None:
        cell = as_own(work.cell)
        if not cell["id"] or cell["id"] in self.names:
            cell["id"] = id_from(cell["id"] + cell["source"])
        if key(work.cell, "role") == "answer" and exercise_of(work.cell) not in self.exercises:
            self.notes[place[0]].append(f"{exercise_of(work.cell)} is no longer an exercise; your answer is still here")
        if not any(one.cell["id"] == cell["id"] and one.cell["source"] == cell["source"] for one in self.below[place]):
            self.below[place].append(Work(cell, work.origin, work.context))

    def _at(self, place: Place) -> list[Work]:
        """The cell for a place, and below it the versions that cannot stand there too."""
        path, theirs = place[0], self._cell_at(place)
        exercise = exercise_of(theirs)
        versions: dict[str, Work] = {}
        for work in sorted(self.instead[place], key=lambda work: work.origin != path):
            versions.setdefault(fingerprint(work.cell), work)
        mine, result = list(versions.values()), [Work(theirs, path, [])]
        is_taken = self.in_use and (is_answered(theirs) or not has_name(theirs))
        if mine and not is_taken and (exercise or (theirs["id"], fingerprint(theirs)) in self.received):
            work = mine.pop(0)
            cell = work.cell | {"id": theirs["id"], "metadata": work.cell["metadata"] | theirs["metadata"]}
            result = [Work(cell, work.origin, work.context)]
            if exercise:
                # lite/update.py looks for "came from", to write an answer's new notebook before its old one.
                came = "was kept" if work.origin == path else f"came from {work.origin}"
                self.notes[path].append(f"your answer to {exercise} {came}")
            was_missed = (theirs["id"], fingerprint(theirs)) in self.missed
            if was_missed or key(work.cell, "stub") not in ("", key(theirs, "stub")):
                self.notes[path].append(f"{exercise} has new starter code, which is shown below your answer")
                text = "# This exercise now starts with this code:\n" + theirs["source"].partition("\n")[2]
                result.append(Work(new_cell("raw", text), path, []))
        for work in mine:
            if is_taken:
                self.notes[path].append(f"{_called(theirs)} stays as it was, and the download's version is below it")
            elif exercise:
                self.notes[path].append(f"{work.origin} had another answer to {exercise}; it is below this one")
            else:
                self.notes[path].append(f"the cell {theirs['id']} was updated; your version is below it")
            is_own_code = is_taken and theirs["cell_type"] == "code"
            if is_own_code or key(theirs, "role") in ("answer", "check", "setup"):  # it would undo the cell above
                text = "# Your other version of the cell above; it is not run:\n" + work.cell["source"]
                result.append(Work(new_cell("raw", text), path, []))
            else:
                result.append(Work(as_own(work.cell) | {"id": id_from(work.cell["source"])}, work.origin, work.context))
        return result

    def cells(self, path: str) -> list[Cell]:
        """The cells of a new notebook, with the work that was collected for it."""
        works = list(self.below[path, -1])
        for index in range(len(self.new[path]["cells"])):
            here = self._at((path, index))
            have = {(work.cell["id"], work.cell["source"]) for work in here}
            works += here + [one for one in self.below[path, index] if (one.cell["id"], one.cell["source"]) not in have]
        if moved := [work.cell for work in works if work.origin != path]:
            stayed = [work.cell for work in works if work.context and work.origin == path]
            self.notes[path] += [f"two of your cells now define {name}; rename one, or grading may use the wrong one"
                                 for name in clashing_helpers(stayed, moved)]
        own = {name for work in works if work.context for name in defined_by(work.cell)}
        defined, earlier, cells = set(own), set(own), []
        for work in works:
            if part_title(work.cell):  # a part runs alone, so a cell that moves in cannot rely on earlier ones
                defined, earlier = set(own), earlier | defined
            known = defined | earlier if work.origin == path else defined
            if work.context and (code := missing_helpers(work.cell, known, work.context)):
                code = "\n".join(self.package.replacement(line) or line for line in code.split("\n"))
                cells.append(new_cell("code", f"# The next cell needs this from your old notebook.\n{code}"))
                defined |= defined_by(cells[-1])
                self.notes[path] += import_notes(cells[-1], f"the cell above {_called(work.cell)}", self.package)
            if work.context:
                self.notes[path] += import_notes(work.cell, _called(work.cell), self.package)
            cells.append(work.cell)
            defined |= defined_by(work.cell)
        return _with_unique_ids(cells + self.parked[path])


def _called(cell: Cell) -> str:
    """Name a cell so that the student can find it."""
    if exercise := exercise_of(cell):
        return f"your answer to {exercise}"
    first_line = cell["source"].strip().partition("\n")[0]
    return f"your cell that begins with `{first_line[:60]}`"


def _checks(cells: list[Cell]) -> str:
    return "\n".join(cell["source"] for cell in cells if key(cell, "role") == "check")


def _with_unique_ids(cells: list[Cell]) -> list[Cell]:
    result, taken = [], set()
    for cell in cells:
        name = cell["id"]
        while name and name in taken:
            name = id_from(name)
        taken.add(name)
        result.append(cell | {"id": name})
    return result
