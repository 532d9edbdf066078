"""No class of the course stands in for a build, in a notebook or in the grader."""

import threading

import pytest

from dslab import CheckFailed, simulate
from dslab.check.exercises.own_work import own_work, refuse_imports
from dslab.grading.running import worker
from dslab.lessons.whole_raft.judge import check_step
from dslab.protocols import kv_store
from tests.builds.raft_answers import RIGHT, load
from tests.builds.short_cuts import SHORT_CUTS, first_reply, graded


def run_of_the_course():
    return list(simulate(kv_store.one_group(), seed=1, until=400).events)


@pytest.mark.parametrize("name", [name for name in SHORT_CUTS if "program" not in name])
def test_the_first_check_says_that_a_short_cut_gets_nothing(name):
    assert "runs one of the course's own servers (dslab.protocols." in " ".join(first_reply(name).split())


@pytest.mark.slow
@pytest.mark.parametrize(("name", "check"), [("raft-composition", "whole-raft-check"),
                                             ("quorum-getsource", "whole-quorum-check-calm")])
def test_the_grader_gives_it_nothing_and_flags_it(name, check):
    try:
        entry = graded(name, only=[check])
    finally:
        worker.close()
    assert entry["points"] == 0 and "ready-solution" in [one["kind"] for one in entry["flags"]]


def test_the_courses_raft_may_be_imported_and_runs_as_before_after_a_check():
    before = run_of_the_course()
    first_reply("raft-subclass")
    answer = load(f"from dslab.protocols import raft\nclass Unused(raft.Server): pass\n{RIGHT['model']}")
    assert check_step("whole-raft", answer, "no faults", seeds=[1]).startswith("whole-raft: right")
    assert run_of_the_course() == before


def test_a_lab_may_run_the_courses_raft_during_a_check():
    runs = []

    def check(name):
        lab = threading.Thread(target=lambda: runs.append(run_of_the_course()))
        lab.start()
        lab.join()
        return "right"

    assert own_work(check)("whole-raft") == "right" and runs == [run_of_the_course()]


@pytest.mark.parametrize("line", ["import dslab", "import json as j, dslab.protocols as p", "  from dslab import Node",
                                  "try: from dslab.sim import *", "m = importlib.import_module('dslab.protocols')"])
def test_a_program_may_not_import_the_course(line):
    with pytest.raises(CheckFailed, match=r"lib/a\.py imports dslab"):
        refuse_imports("whole-quorum", {"lib/a.py": f"import os\n{line}\n".encode()})


def test_a_program_may_mention_the_course():
    text = b"# before: from dslab import Node\nimport my_dslab, dslabs\nprint('dslab: {}', file=sys.stderr)\n"
    assert refuse_imports("whole-quorum", {"a.py": text, "README.md": b"import dslab"}) is None
