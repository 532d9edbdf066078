"""Resits, excluded templates, the time allowed, hidden tasks, and the outcomes that an exam claims."""

import csv
from functools import cache
from pathlib import Path
from random import Random

import pytest

from dslab.exams import written, written_sources
from dslab.exams.cli import main
from dslab.exams.folder import Folder
from dslab.exams.syllabus import read_syllabus
from dslab.exams.written_sources import ProblemError, reserved_problems
from tests.exams.test_written_problems import SCHEME, problems

INTERLEAVED = "# Leases\n{}Why bound the drift?\n**Solution:** To agree.\n{}Why fence?\n"
LOST_TASK = INTERLEAVED.format("(a) ", "(b) ") + "**Solution:** To refuse.\n## Marks\n- (a) So. (3)\n- (b) So. (2)\n"


@pytest.fixture(autouse=True, scope="module")
def sources_read_once():
    read = cache(reserved_problems)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(written, "reserved_problems", lambda sections, _: read(tuple(sections)))
        yield


@pytest.fixture
def exam(tmp_path, monkeypatch, capsys):
    def run(options, students="ann", status=0):
        Path("class.csv").write_text("\n".join(["login", *students.split()]))
        assert main(["midterm", "--students", "class.csv", "--seed", "a-long-secret", *options.split()]) == status
        return "".join(capsys.readouterr())

    monkeypatch.chdir(tmp_path)
    return run


def ids(drawn):
    return [problem["id"] for problem in drawn]


def templates(out):
    return {name for row in Folder(Path(out)).templates() for name in row["templates"]}


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["midterm", "final"])
def test_no_resit_repeats_a_problem_in_200_pairs(kind, monkeypatch):
    monkeypatch.setattr(written, "sitting_random", lambda *words: Random(str(words)))  # skips the slow hash
    syllabus = read_syllabus()
    first = written.problems_for(kind, "first", [], 50, syllabus=syllabus)
    for seed in range(200):
        resit = written.problems_for(kind, str(seed), [], 50, syllabus=syllabus, earlier=ids(first))
        assert len(resit) >= 4 and set(ids(first)).isdisjoint(ids(resit))
        first = resit


@pytest.mark.slow
@pytest.mark.parametrize("unused", [0, 1, 3, 4])
def test_once_the_problems_run_out_the_least_recently_asked_return(unused):
    parts = [part for part in read_syllabus().parts if part < "4"][::-1]
    earlier = [*parts[unused:], parts[unused]]
    drawn = ids(written.problems_for("midterm", "seed", [], 50, earlier=earlier))
    assert set(drawn) == set(parts[:5]) - {parts[unused]}
    assert ids(written.problems_for("midterm", "seed", [], 50, stored=drawn, earlier=earlier)) == drawn


@pytest.mark.slow
def test_a_resit_avoids_the_first_sitting_and_remembers_it(exam):
    exam("--written --out A")
    assert "earlier sittings: 1" in exam("--written --avoid A --out B")
    assert templates("A").isdisjoint(templates("B"))
    exam("--written --out B", "late")
    first, resit = (ids(Folder(Path(out)).written) for out in "AB")
    assert len(resit) == 4 and set(first).isdisjoint(resit)
    assert f"{first[0]} was asked in an earlier" in exam(f"--topics retries --problems {first[0]} --avoid A B --out C")
    assert "not contain a midterm or final" in exam("--avoid typo --out D", status=2) and not Path("D").exists()
    exam("--avoid A --out A", status=2)


@pytest.mark.slow
def test_an_own_problem_is_recognised_by_its_text(exam):
    for out, name, text, repeats in (
        ("A", "a", "Why?", False),
        ("B --avoid A", "a", "How?", False),
        ("C --avoid A", "b", "Why?", True),
    ):
        Path(name).write_text(f"# Locks\n{text}\n{SCHEME}")
        assert ("was asked in an earlier" in exam(f"--topics retries --problems {name} --out {out}")) == repeats


@pytest.mark.slow
@pytest.mark.parametrize("versions", ["", "--versions 2"])
@pytest.mark.parametrize(("bad", "good"), [("tickets", "counters"), ("counters", "tickets")])
def test_nobody_gets_an_excluded_template(exam, versions, bad, good):
    exam(f"--topics retries --without retries/{bad} {versions} --out A")
    exam("--out A", "b c d e f g")
    assert templates("A") == {f"retries/{good}"}
    assert "already use" in exam(f"--without retries/{good} --out A", status=2)
    assert "no topics are left" in exam(f"--topics retries --without retries/{good},retries/{bad} --out B", status=2)
    assert "choose from retries/counters" in exam("--without retries/typo --out B", status=2)


@pytest.mark.slow
def test_the_estimate_is_compared_with_the_time_allowed(exam):
    said = exam("--versions 1 --minutes 50 --out A", "ann ben")
    assert "estimated 90 minutes, and students have 50" in said and "run out of time" in said
    assert "run out of time" not in exam("--topics retries --out B", "ann ben cleo")
    assert "students have 10.\n15 minutes for: ann\n" in exam("--minutes 15 --out B")


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (LOST_TASK, 4),
        (INTERLEAVED.format("", "") + f"Solution: So.\n{SCHEME}", 5),
        *(
            (INTERLEAVED.format(*labels) + SCHEME, 4)
            for labels in [
                ("a) ", "b) "),
                ("**(A)** ", "**(B)** "),
                ("1. ", "2. "),
                ("- a. ", "- b. "),
                ("Part (a): ", "Part (b): "),
            ]
        ),
        (f"# A\nWhy?\n{SCHEME}How?\n{SCHEME}", 6),
        (f"# A\nA lock.\nMarks: 2\n(a) Why?\n{SCHEME}", 4),
        (f"# A\n(a) Why?\n{SCHEME}- (c) So. (1)\n", 5),
    ],
)
def test_a_task_that_students_would_not_see_is_refused(tmp_path, text, line):
    with pytest.raises(ProblemError, match=f"line {line}: .*put all tasks first"):
        problems(tmp_path, text)


@pytest.mark.parametrize(
    ("task", "solution"),
    [
        ("Say (a) why and (b) how.", "(a) So.\n(b) Thus:\n(i) first"),
        ("Name two faults.", "(a) Loss.\n(b) Delay."),
        ("a) Why? b) How?", "a) So.\nb) Thus."),
        ("(a) Why?\n(b) How?", "It reaches node\nC. Then it is lost."),
        ("(a) Why?\n(b) How?", "(a) So.\n## Solution\n(b) Thus."),
        ("1. Why?\n2. How?", "1. So.\n2. Thus.\n3. Done."),
        ("(a) Why?\n(b) How?", "(a)\nAnswer: So.\n(b)\nAnswer: So."),
    ],
)
def test_a_solution_may_have_its_own_lists(tmp_path, task, solution):
    assert len(problems(tmp_path, f"# A\n{task}\n## Solution\n{solution}\n{SCHEME}")) == 1


@pytest.mark.slow
def test_a_stored_exam_that_lost_a_task_still_accepts_students(exam, monkeypatch):
    Path("mine.md").write_text(LOST_TASK)
    with monkeypatch.context() as patch:
        patch.setattr(written_sources, "_hidden_tasks", lambda *_: [])
        exam("--topics retries --problems mine.md --out A")
    assert "New students: late" in exam("--topics retries --problems mine.md --out A", "late")


@pytest.mark.slow
def test_a_question_does_not_claim_all_that_its_part_teaches(exam):
    said = exam("--topics commit_wait repeated_work --problems 2.2 3.6 --without 3.1 --out A")
    *_, total = csv.reader(Path("A/keys/outcomes.csv").read_text("utf-8").splitlines())
    assert total[4:] == ["0", "20", "0", "0", "0", "0", "0", "12"]
    assert 'conditions". None of the reserved problems' in said and "one of 1.0, 3.2, " in said
    for problem in reserved_problems(range(1, 8)).values():
        assert (problem["outcomes"] == [3]) == any(word in problem["html"] for word in ("generals", "FLP", "CAP"))
