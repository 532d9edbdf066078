"""Points of lettered tasks, the outcomes of a draw, and exams that an earlier release wrote (in stored/)."""

import re
import shutil
from pathlib import Path

import pytest

from dslab.exams import written
from dslab.exams.folder import Folder
from dslab.exams.outcomes import outcome_of_topic
from dslab.exams.written_sources import ProblemError
from tests.exams.test_class import run
from tests.exams.test_written_problems import problems

STORED = Path(__file__).with_name("stored")
MINE = (STORED / "mine.md").read_text("utf-8")


@pytest.mark.parametrize(("old", "new", "shown"), [
    ("", "", ["1", "2.5"]), ("(2)", "(4)", ["1", "4.5"]), ("(b)", "b)", ["1", "2.5"]),
    ("Why?", "Why? (1 point)", ["1", "2.5"]), ("- (b) By", "- By", []),
    ("- (a)", "- (a) and (b):", []), ("- (a)", "- (b)", [])])
def test_a_task_shows_the_sum_of_its_rows_unless_that_is_unclear(tmp_path, old, new, shown):
    [problem] = problems(tmp_path, MINE.replace(old, new))
    assert re.findall(r"([\d.]+) point", problem["html"]) == shown


def test_a_task_may_not_contradict_its_rows(tmp_path):
    with pytest.raises(ProblemError, match=r"line 4: task \(b\) says 3 points, but its rows add up to 2.5"):
        problems(tmp_path, MINE.replace("When?", "When? (3 points)"))


@pytest.mark.slow
@pytest.mark.parametrize("seed", "abc")
def test_a_final_has_every_outcome_that_an_exam_can_have(seed):
    drawn = written.problems_for("final", seed, [], 50)
    short = map(outcome_of_topic, written.topics_beside("final", seed, drawn))
    examined = {*short, *(outcome for problem in drawn for outcome in problem["outcomes"])} - {None}
    assert examined == {1, 2, 3, 4, 6} | {7 for problem in drawn if problem["id"] == "4.6"}


@pytest.mark.slow
def test_a_released_exam_is_extended_by_the_command_that_wrote_it(tmp_path, capsys):
    before, out = Folder(STORED / "exams"), shutil.copytree(STORED / "exams", tmp_path / "exams")
    (tmp_path / "class.csv").write_text("login,name\nann,Ann Ek\ncleo,Cleo Ng\n")
    assert run("exam", "midterm", "--written", "80", "--problems", STORED / "mine.md", "--topics", "retries",
               "--students", tmp_path / "class.csv", "--out", out) == 0
    after = Folder(out)
    *kept, added = map(after.exam, after.entries)
    assert kept == list(map(before.exam, before.entries)) and added["written"] == before.written
    assert added["questions"][0]["title"] == "Requests that get lost"
    said = capsys.readouterr()
    assert "keep their original text" in said.err
    assert re.search(r"Outcome 4 has no points.*3\.1, 3\.2", said.out) and "Outcome 1 has" not in said.out
