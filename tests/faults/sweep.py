"""Gives every simulated lab random gestures, and checks what it then says against its trace.

    python -m tests.faults.sweep --runs 2000 --seed 1       # all labs in turn
    python -m tests.faults.sweep --runs 500 --edits         # the labs on lanes, with edits of their past
    python -m tests.faults.sweep --seed 1 --show 17         # the sentences of one run

Each module `*_claims.py` in this folder has `false_claims(truth, text)`, and may list labs in `WEAK`.
The situation is checked after every event for as long as it stands; see situations.py.
"""

from __future__ import annotations

import argparse
import re
import sys
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

from dslab import Lab, System
from dslab.sim.simulation import Simulation

from .edits import with_edits
from .gestures import draw
from .labs import Cell, Opened, cells, open_labs
from .situations import false_situations
from .truth import Truth

WATCHED_MS = 1_500      # after the last gesture
ORACLES = [import_module(f"{__package__}.{file.stem}") for file in sorted(Path(__file__).parent.glob("*_claims.py"))]
WEAK = {name for oracle in ORACLES for name in getattr(oracle, "WEAK", ())}
# These are told by the values that the student chooses to show.
OWN_DESIGNS = ("your_own_protocol/", "08_design_project/", "whole_quorum/", "debugging/", "bug_hunts/")
RAW = re.compile(r"\((?:request|operation|exchange) \S+\)|"
                 r"changes nothing that is shown|\bNow informed\b|['\"]@['\"]| object at 0x")
EXPLAINED = re.compile("The code may assume|The job is lost")     # errors after a fault that the exercise rules out
FIELD = re.compile(r"\bNone\b(?! of)|=\[\[|/ Now `?[\w \[\]]+`? (is `|has \d+ items|(no longer )?includes `)")


class Fault(NamedTuple):
    run: int
    cell: str
    kind: str
    text: str


def cell_of(run: int) -> Cell:
    return cells()[run % len(cells())]


def plan(opened: list[Opened], run: int, seed: int, edits: bool = False) -> tuple[Opened, Any, list[dict[str, Any]]]:
    """Returns the lab of a run, its branch with the gestures, and the gestures."""
    random = Random(f"{seed}/{cell_of(run).name}/{run // len(cells())}")
    chosen = random.choice(opened)
    if edits:
        branch, added = with_edits(chosen.lab, random)
        return chosen, replace(branch, parent=None), added
    return chosen, *with_gestures(chosen.lab, random)


def _labs_of(run: int, edits: bool) -> list[Opened]:
    opened = open_labs(cell_of(run))
    return [each for each in opened if each.lab.spec["picture"] == "Lanes"] if edits else opened


def with_gestures(lab: Lab, random: Random) -> tuple[Any, list[dict[str, Any]]]:
    """Returns the lab's branch with random gestures, and the gestures."""
    gestures, branch = draw(lab, random), lab._tree[lab.branch]
    actions = sorted([*branch.actions, *gestures], key=lambda action: action["at"])
    until = max((action["at"] for action in actions), default=0) + WATCHED_MS
    return replace(branch, actions=tuple(actions), until=until, parent=None), gestures


def lab_of(run: int, seed: int = 1, edits: bool = False) -> Lab | None:
    """Opens a run of the sweep at its last gesture. None if the run's cell has no lab that takes faults."""
    opened = _labs_of(run, edits)
    if not opened:
        return None
    (lab, options), branch, gestures = plan(opened, run, seed, edits)
    start = gestures[-1]["at"] if gestures else 0
    return Lab(lab._runs.system, **options | {"schedule": branch.actions, "until": branch.until, "start": start})


def without_markup(said: Iterable[str]) -> str:
    return re.sub(r"\{term:(\d+)\}", r"\1", " / ".join(said)).replace("`", "")


def _judge_sentence(truth: Truth, said: Any, own_design: bool = False) -> Iterator[tuple[str, str]]:
    text = without_markup(said)
    if RAW.search(text) or (not own_design and FIELD.search(" / ".join(said))):
        yield "raw field", text
    for oracle in ORACLES:
        for why in oracle.false_claims(truth, text):
            yield "false claim", f"{text} ({why}, event {truth.event.id})"


def _judge_end(truth: Truth, system: System, description: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Finds out whether a run is over by running it for longer."""
    trace, ending = truth.trace, description.get("dead_end")

    def goes_on() -> bool:
        with Simulation(system, trace.seed, trace.schedule) as longer:
            longer.run(trace.until_us / 1000 + 600_000, lambda run: run.now_us > trace.until_us)
            return len(longer.trace()) > len(trace)

    waits = any(map(truth.up, truth.waiting))
    due = [verdict for verdict in description["verdicts"] if "the faults have not ended" not in str(verdict["text"])]
    undone = waits or any(verdict["status"] == "not yet" for verdict in due)
    quiet = trace.until_us - truth.event.time_us > 500_000
    if ending:
        yield from _judge_sentence(truth, ending)
        if ending[0] == "Nothing more will happen" and goes_on():
            yield "false claim", f"{without_markup(ending)} (the run goes on)"
    elif undone and quiet and not goes_on():
        yield "unexplained end", "the run is over, with a request or a goal open"


def _acts_too_late(truth: Truth, why: str) -> bool:
    """Whether a project's lab withholds its verdict for an action that is really too late; see docs/project.md."""
    found = re.match(r"nothing lost cannot be judged, because a fault may last beyond (\d+) ms", why)
    return found is not None and any(action["at"] > int(found[1]) for action in truth.trace.schedule)


def judge(cell: str, lab: Lab, branch: Any, weak: bool | None = None) -> Iterator[tuple[str, str]]:
    """Yields the kind and the text of all that is wrong with a branch. A `weak` system may break its properties."""
    run = lab._runs.of(branch)
    run.looked_at = True
    description, _ = lab._runs.describe(branch, {})
    if run.stopped and re.search(r"Error\b| in on_", run.stopped) and not EXPLAINED.match(run.stopped):
        yield "Python error", run.stopped
    if error := run._narration[1].error:
        yield "Python error", error
    truth = Truth(run.trace)
    situations, situation = dict(description["story"]["situations"]), ""
    turns = {turn["event"]: (turn["headline"], turn["reason"]) for turn in description["story"]["turns"]}
    for number, (headline, reason) in turns.items():     # the rest is in a property's own words
        turns[number] = headline, reason.split("Goal reached: ")[0].strip()
    for event in truth.follow():
        situation = situations.get(event.id, situation)
        for why in false_situations(truth, without_markup([situation])):
            yield "false claim", f"{without_markup([situation])} ({why}, event {event.id})"
        if (turn := turns.get(event.id)) and not set(turn) <= {"", *run.says.get(event.id, ())}:
            yield from _judge_sentence(truth, turn, cell.startswith(OWN_DESIGNS))
        if event.id in run.says:
            yield from _judge_sentence(truth, run.says[event.id], cell.startswith(OWN_DESIGNS))
    if not run.stopped and not lab._runs.system.by_hand:
        yield from _judge_end(truth, lab._runs.system, description)
    calm = {verdict.name: verdict.status for verdict in lab.verdicts()}
    if weak is None:
        weak = "violated" in calm.values() or bool(WEAK & {cell.split("/")[1], lab.spec["title"]})
    for verdict in description["verdicts"]:
        if verdict["status"] == "not evaluable" != calm[verdict["name"]] and not _acts_too_late(truth, verdict["text"]):
            yield "Python error", verdict["text"]
        if verdict["status"] == "violated" and not weak and "holds" not in (verdict.get("assumption") or ""):
            yield "unexplained red", f"{verdict['name']}: {verdict['text']}"


def sweep(runs: Iterable[int], seed: int, edits: bool = False) -> Iterator[list[Fault]]:
    """Yields the faults of each run that has a lab. A cell is opened once for all its runs."""
    by_cell: dict[str, list[int]] = {}
    for run in runs:
        by_cell.setdefault(cell_of(run).name, []).append(run)
    for name, numbers in by_cell.items():
        try:
            opened = _labs_of(numbers[0], edits)
            for run in numbers if opened else ():
                (lab, _), branch, _ = plan(opened, run, seed, edits)
                yield [Fault(run, name, *found) for found in judge(name, lab, branch)]
            for lab, _ in opened:
                lab.close()
        except Exception as error:
            yield [Fault(numbers[0], name, "Python error", repr(error))]


def _show(lab: Lab) -> None:
    run = lab._run(None)
    print(lab.code())
    for event, said in run.says.items():
        print(f"{run.trace.events[event].time_us / 1000:9.1f} {without_markup(said)}")
    description, _ = lab._runs.describe(lab._tree[lab.branch], {})
    print(description.get("dead_end"), *description["verdicts"], sep="\n")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=300, help="at least so many, in whole rounds over all cells")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--only", default="", help="a regular expression for the names NOTEBOOK/CELL")
    parser.add_argument("--edits", action="store_true", help="edit the past on lanes, in place of gestures")
    parser.add_argument("--show", type=int, metavar="RUN")
    options = parser.parse_args()
    if options.show is not None:
        lab = lab_of(options.show, options.seed, options.edits)
        _show(lab or sys.exit("This run's cell has no lab that takes faults."))
        return 0
    chosen = [place for place, cell in enumerate(cells()) if re.search(options.only, cell.name)]
    counts: Counter[str] = Counter()
    rounds = range(0)
    while chosen and counts["runs"] < options.runs and (counts or not rounds):
        rounds = range(rounds.stop, rounds.stop + max(1, (options.runs - counts["runs"]) // len(chosen)))
        runs = [turn * len(cells()) + place for turn in rounds for place in chosen]
        for faults in sweep(runs, options.seed, options.edits):
            first = {fault.kind: fault for fault in reversed(faults)}
            counts.update(["runs", *first])
            for fault in first.values():
                print(*fault, sep=" | ", flush=True)
    print(dict(counts))
    return int(set(counts) != {"runs"})


if __name__ == "__main__":
    sys.exit(main())
