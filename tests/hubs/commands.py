"""What must work in a hub's terminal once the wheel is installed. Each step returns a line about its result."""

import re

from tests.student_day import RIGHT, answered, grading_line

PICTURES = """
from dslab import HistoryChart, Lab, chord, puzzle, quorum, raft, two_phase_commit
from dslab.lessons import nines

labs = [Lab(raft.cluster(3), picture="Cluster"), Lab(two_phase_commit.cluster(3), picture="Lanes")]
for lab in [*labs, Lab(chord.cluster(6)), Lab(quorum.cluster(3))]:
    assert lab._repr_mimebundle_() and "<svg" in lab.export_svg()
assert nines.show_long_chain()._repr_mimebundle_()
assert HistoryChart(puzzle(4, 3).operations, initial="0")._repr_mimebundle_()
"""
PAXOS_STATES = "101408"  # with the pinned packages


def try_other_courses(hub):
    """These are compiled against the hub's numpy, so they break when pip replaces it."""
    hub.run(hub.python, "-c", "import pandas, scipy.stats, sklearn.linear_model")
    return "pandas, scipy and scikit-learn import"


def try_pictures(hub):
    hub.run(hub.python, "-c", PICTURES)
    return "four labs and two charts are drawn"


def try_nbval(hub):
    """The README's line, as it is given without a `.venv`."""
    _, *arguments = grading_line()
    failed = hub.run("pytest", *arguments, status=1)
    assert "1 failed" in failed and "not answered yet" in failed, failed
    with answered(hub, RIGHT):
        passed = hub.run("pytest", *arguments)
    assert "skipped" not in passed, passed  # so ends a lesson's cell that raises an error
    return "the grading line fails, then has " + re.search(r"\d+ passed", passed)[0]


def try_explore(hub):
    said = hub.dslab("explore", "paxos", "--proposers", "2", "--acceptors", "3", "--ballots", "1", "--json")
    assert PAXOS_STATES in said, said
    return f"{PAXOS_STATES} states of Paxos"
