"""The project's brief announces the figures that the judge uses, and its short run fails as the text says."""

import re

import pytest

import dslab
from dslab.project import faults, points, runs
from dslab.project.safety import attack, races, search
from tests.places import ROOT

BRIEF = ROOT / "notebooks/source/08_design_project.py"

pytestmark = pytest.mark.notebook("08-design-project")


def test_the_brief_has_the_figures_of_the_judge():
    brief = BRIEF.read_text("utf-8").replace("\n# ", " ")
    phrases = [
        f"The {points.AUTOMATIC} automatic points",
        f"the {search.SAFETY_RUNS} safety runs",
        f"and at least {points.IF_ALL_HOLDS}.",
        f"than you state, you get {points.IF_UNAVAILABLE}.",
        f"a safety guarantee, you get {points.IF_UNSAFE},",
        f"{points.enough_failures(search.SAFETY_RUNS)} failing runs leave nothing",
        f"at most {attack.MOST_CRASHES} crashes",
        f"reaches {runs.MOST_SAFETY_EVENTS:,} events, or {runs.EVENTS_PER_SECOND:,} for each",
        f"Every {races.BEAT_MS} ms",
        f"begin {faults.PATIENCE_MS[0] / 1000:g} seconds after the faults",
        f"begins {faults.STALE_MS / 1000:g} seconds after the faults",
        f"begins {faults.SILENT_MS / 1000:g} seconds after the faults",
    ]
    assert [phrase for phrase in phrases if phrase not in brief] == []


def test_no_example_is_offered_for_the_hand_in():
    """The button offers each folder that a cell quotes as the first argument of such a call."""
    assert set(re.findall(r'_project\("([^"]+)"', BRIEF.read_text("utf-8"))) == {"my-project"}


def test_the_saved_run_breaks_the_fair_example(capsys):
    fair = ROOT / "notebooks/data/projects/fair"
    dslab.watch_project(fair, "nothing lost", report=fair / "failing-run.json")
    printed = capsys.readouterr().out
    assert '"nothing lost" is violated' in printed and "got 114 from n3" in printed and "got 113 from n1" in printed
