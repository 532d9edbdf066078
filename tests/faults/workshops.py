"""Checks what the workshops' labs say in the runs that their texts ask for.

    python -m tests.faults.workshops                      # all workshops
    python -m tests.faults.workshops chain --rounds 5     # a regular expression for the names NOTEBOOK/CELL
    python -m tests.faults.workshops chain --sentences    # each different sentence once, to read

A lab runs as it is written, with each way and near miss of its steps, and with the edits of workshop_edits.py.
Each version of its cell also gets random gestures. Wrong answers to the exercises are left to broken.py.
"""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Iterator
from functools import cache
from random import Random
from typing import Any, NamedTuple

from dslab import Lab, at
from tests.browser.course_labs import uniquely_named_sources
from tests.sections import shipped_sources
from tests.widgets.attempts import LEAVES_EARLY, PLAY
from tests.widgets.test_lesson_steps import arguments_of
from tests.widgets.workshop_steps import CASES

from .broken import false_sentences, sentences
from .labs import Cell, cells, edited, open_labs
from .sweep import WATCHED_MS, with_gestures
from .workshop_edits import EDITS


class Reading(NamedTuple):
    """One way in which a reader runs a cell."""

    description: str
    lab: Lab
    branch: Any


def workshop_cells(only: str = "") -> list[Cell]:
    workshops = {source.path.stem for source in shipped_sources() if source.path.parent.name == "workshops"}
    return [cell for cell in cells() if cell.name.split("/")[0] in workshops and re.search(only, cell.name)]


@cache
def _names_in_cases() -> dict[str, str]:
    """Maps NOTEBOOK/CELL to the name under which the steps' cases know the cell."""
    names = {}
    for source, renamed in zip(shipped_sources(), uniquely_named_sources(), strict=True):
        for cell, unique in zip(source.cells, renamed.cells, strict=True):
            names[f"{source.path.stem}/{cell.name}"] = unique.name
    return names


def versions_of(cell: Cell) -> dict[tuple[str, ...], list[list[str]]]:
    """Returns the edits of each version of a cell, with the lists of gestures that the steps' cases make in it."""
    versions: dict[tuple[str, ...], list[list[str]]] = {(): []}
    for edits in EDITS.get(cell.name, ()):
        versions[(edits,) if isinstance(edits, str) else tuple(edits)] = []
    steps = filter(None, CASES.get(_names_in_cases()[cell.name], ()))
    attempts = dict.fromkeys(attempt for step in steps for attempt in step.ticks)
    for attempt in attempts:
        if attempt in (PLAY, LEAVES_EARLY):
            continue
        parts = re.split(r", (?!\w+=)", attempt)
        gestures = [part for part in parts if " => " not in part]
        played = versions.setdefault(tuple(part for part in parts if " => " in part), [])
        # Only the lab's JavaScript knows where play stops.
        if gestures and not any(gesture.startswith("stop ") for gesture in gestures):
            played.append(gestures)
    return versions


def _with_steps(lab: Lab, options: dict[str, Any], gestures: list[str]) -> Lab:
    """Opens the lab anew after each gesture, because a gesture changes the numbers of later messages."""
    for gesture in gestures:
        when, verb, *words = gesture.split()
        time_ms = lab.spec["start_us"] // 1000 if when == "start" else int(when)
        action = at(time_ms, verb, **arguments_of(lab, 1000 * time_ms, verb, words))
        schedule = sorted([*lab.schedule(), action], key=lambda action: action["at"])
        until = max(lab._tree[lab.branch].until or 0, time_ms + WATCHED_MS)
        lab = Lab(lab._runs.system, **options | {"schedule": schedule, "until": until})
    return lab


def readings_of(cell: Cell, rounds: int) -> Iterator[Reading]:
    for edits, attempts in versions_of(cell).items():
        version = ", ".join(edits) or "as written"
        for lab, options in open_labs(edited(cell, list(edits))):
            yield Reading(version, lab, lab._tree[lab.branch])
            for gestures in attempts:
                played = _with_steps(lab, options, gestures)
                yield Reading(f"{version}: {', '.join(gestures)}", played, played._tree[played.branch])
                played.close()
            for turn in range(rounds):
                branch, actions = with_gestures(lab, Random(f"{cell.name}/{version}/{turn}"))
                yield Reading(f"{version}: {actions}", lab, branch)
            lab.close()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("only", nargs="?", default="")
    parser.add_argument("--rounds", type=int, default=1, help="runs with random gestures for each version of a cell")
    parser.add_argument("--sentences", action="store_true", help="print all sentences, whether true or false")
    options = parser.parse_args()
    seen: set[str] = set()
    runs = 0
    for cell in workshop_cells(options.only):
        for description, lab, branch in readings_of(cell, options.rounds):
            runs += 1
            texts = sentences(lab, branch) if options.sentences else false_sentences(cell, lab, branch)
            for text in texts:
                form = re.sub(r"\d+", "0", text)
                if form not in seen:
                    seen.add(form)
                    print(cell.name, description, text, sep=" | ", flush=True)
    print(f"{runs} runs, {len(seen)} different {'' if options.sentences else 'false '}sentences")
    return int(bool(seen) and not options.sentences)


if __name__ == "__main__":
    sys.exit(main())
