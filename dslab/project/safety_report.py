"""Words what the search and a team's own tests have found, and what they can't show."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from dslab.marks.platforms.tables import csv_text, no_formula
from dslab.marks.results import Entry
from dslab.project.conflicts import describe_conflict
from dslab.project.guarantees import MAJORITY
from dslab.project.judged import Judged, RunCounts, count_runs
from dslab.project.points import enough_failures
from dslab.project.safety.search import SAFETY_RUNS, Safety

MOST_STEPS = 15  # in a report's text; its player has all


def describe_search(judged: Judged) -> str:
    """Say how many runs were made, and how many were unsafe."""
    counts = count_runs(judged)
    runs = f"{counts.measured_unsafe} of {counts.measured} measured runs"
    if counts.searched:
        runs = f"{counts.searched_unsafe} of {counts.searched} runs in the search and {runs}"
    sentences = [f"{runs} were unsafe."]
    if judged.team.platform != "simulator":
        sentences.append("There was no search, because runs on a real cluster can be neither steered nor repeated.")
    elif counts.searched < SAFETY_RUNS and counts.searched_unsafe >= enough_failures(SAFETY_RUNS):
        sentences.append("The search stopped early, because no points were left.")
    if not counts.unsafe:
        sentences.append("This does not prove safety: other runs may fail.")
    return " ".join(sentences)


def describe_failure(judged: Judged, safety: Safety, guarantee: str) -> str:
    """Say how often the search broke a guarantee, and tell its short failing run."""
    measured = [guarantee in broken for broken in judged.trial.broken.values()]
    paragraphs = [
        f"It was violated in {len(safety.failing[guarantee])} of {safety.runs} runs in the search and {sum(measured)} "
        f"of {len(measured)} measured runs."
    ]
    if guarantee == MAJORITY:
        paragraphs = ["It held in the measured runs, but the search found a request that is never answered."]
    if failing := safety.shortest.get(guarantee):
        paragraphs[0] += f" {failing.broken.why}"
        if run := judged.replays.get(guarantee):
            paragraphs.append(describe_conflict(run, judged.team.brief, guarantee, failing.broken))
        steps = failing.steps() or ["There are none."]
        if len(steps) > MOST_STEPS:
            steps[MOST_STEPS:] = [f"The run has {len(steps)} steps in all."]
        paragraphs.append("\n".join([f'The faults from the run "{failing.scenario.name}" that lead to this:', *steps]))
    return "\n\n".join(filter(None, paragraphs))


def describe_warnings(judged: Judged) -> Iterator[str]:
    """Yield what went wrong in runs that cost no points."""
    if judged.safety:
        yield from judged.safety.warnings()
    for test, broken in judged.warnings.items():
        for name, violation in broken.items():
            yield (f'Warning: your own test "{test}" violates "{name}". {violation.why} This does not cost you points.')


def safety_csv(hand_ins: Sequence[Entry]) -> str:
    """Return safety.csv. A team that could not be judged has empty cells."""
    rows: list[list[object]] = [["team", "automatic_points", *RunCounts._fields, "warnings"]]
    for hand_in in sorted(hand_ins, key=lambda hand_in: hand_in["name"]):
        cells: list[object] = [""] * (len(rows[0]) - 1)
        if "problem" not in hand_in:
            counts = RunCounts(**hand_in["run_counts"])
            cells = [hand_in["points"], *counts, " ".join(hand_in.get("warnings", ()))]
        rows.append([no_formula(hand_in["name"]), *cells])
    return csv_text(rows)
