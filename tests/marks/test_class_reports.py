"""The lecturer's reports: the one after marking, and the commonest mistakes."""

import random
from collections import defaultdict
from statistics import mean

import pytest

from dslab.marks.after_marking import PAGE, write_after_marking
from dslab.marks.mistakes import Mistakes
from dslab.marks.platforms.tables import csv_text
from dslab.marks.reports_folder import reports_folder
from tests.exams import test_written
from tests.exams.test_written import export, run, sheet
from tests.marks import test_reports
from tests.marks.test_marking import data_in, hand_in, saved, settle, tick, weigh

graded, home = test_written.graded, test_written.home


def tables(folder):
    return [sheet(folder, f"after-marking-{name}.csv") for name in ("students", "difficulty", "markers")]


@pytest.mark.parametrize("seed", range(6))
def test_figures_equal_those_of_the_ticks(tmp_path, seed):
    rng, works = random.Random(seed), [hand_in(f"student{at}", rubric=seed % 2) for at in range(20)]
    texts, by_marker, by_student = [saved("Head", {}, weights=weigh([3, 8], works[0]))], defaultdict(list), {}
    for marker in ("=<b>Ada", "Ben"):
        for work in rng.sample(works, 9):
            rows, other = rng.choices([0, 1], k=2), rng.choice([0, 1])
            texts.append(saved(marker, tick(rows, work, other=other)))
            by_marker[marker].append(points := min(10, 3 * rows[0] + 8 * rows[1] + other))
            by_student.setdefault(work["name"], {}).setdefault(points, rows)
    with reports_folder(tmp_path, "midterm") as out:
        write_after_marking(out, "midterm", settle(texts, works))
    students, (question, _, second_row), markers = tables(tmp_path)
    agreed = {name: min(given) for name, given in by_student.items() if len(given) == 1}
    for row in students:
        points = str(agreed.get(row["student"], ""))
        assert (row["essay"], row["total"], row["other changes"]) == (points or "open", points or "held", "")
    assert (question["mean"], question["out of"]) == (f"{mean(agreed.values()):.2f}", "10")
    assert int(question["open"]) == len(students) - len(agreed)
    assert second_row["share"] == f"{mean(by_student[name][points][1] for name, points in agreed.items()):.0%}"
    assert [row["mean"] for row in markers] == [f"{mean(given):.2f}" for given in by_marker.values()]
    assert markers[0]["marker"] == "'=<b>Ada" and "<b>" not in (tmp_path / "after-marking.html").read_text("utf-8")
    assert f"range from {min(agreed.values())} to {max(agreed.values())} " in (tmp_path / PAGE).read_text("utf-8")
    assert all(path.read_text("utf-8").startswith("\ufeff") for path in tmp_path.glob("*.csv"))


@pytest.mark.slow
def test_an_exam_with_open_work_and_a_second_grading(home):
    def shares():
        return {row["template"]: row["share of points"] for row in sheet(home, "out/questions.csv")}

    assert shares()["question-8"] == "open"
    data = data_in(home / "out")
    mark = {"scheme": data["questions"][0]["scheme"], "rows": [1, 0.5], "done": True, "at": 1}
    (home / "ada.json").write_text(saved("Ada", {answer["id"]: mark for answer in data["answers"][:4]}))
    (home / "more.csv").write_text("student,question,bonus,excused\nBen Li,2,1,\nAnna Ek,,2,\nDan Oz,,,yes\n")
    export(home, {"ann 9": 5, "ann 10": 0, "ann 11": 3}, "--strike", "1", "--marks", home / "ada.json",
           "--marks", home / "more.csv")
    students, difficulty, _ = before = tables(home / "out")
    columns = ("total", "question-1", "question-2", "question-8", "question-10", "other changes")
    assert [",".join(row[name] for name in columns) for row in students] == [
        "60,6,6,8,0,2", "held,6,1,8,open,", "held,6,open,8,open,", "excused,,,,,"]
    assert [(row["title"], row["share"]) for row in difficulty if row["row"]] == [
        ("SECRET: majorities overlap.", "100%"), ("SECRET: one vote.", "50%")]
    assert run("grade", home / "in", "--assignment", home / "exams", "--out", home / "out") == 0
    assert run("gradebook", home / "out", home / "class.csv", "--column", "Grade", "--out", home / "filled.csv") == 0
    assert tables(home / "out") == before and shares()["question-8"] == "0.80"


def test_mistakes_are_grouped_by_diagnosis_and_name_nobody():
    def add(name, status="wrong", **said):
        checks = [test_reports.check("secret", "vote", "missing" if status == "missing" else "wrong", 1, hidden=True),
                  *(test_reports.check(step, "vote", status, 1, **said) for step in ("first", "second"))]
        mistakes.add(test_reports.hand_in(name, checks, runs={"first": test_reports.RUN, "secret": "HIDDEN RUN"}))

    mistakes = Mistakes()
    for at, name in enumerate(("quentin", "xavier", "yolanda")):
        add(name, property="Safety", message=f"At {at} ms, {'a leader' if at else name}\n\nQuestion: Who chose n{at}?")
    for got in ("1", "<img>"):
        add("zelda", message="this does not hold: add(6, 3) == 9", call="add(6, 3)", got=got, code="pass  # Zelda")
    add("ulf", property="Safety", message="At 1 ms\n\nQuestion: What survives a crash?")
    add("vera", "passed")
    add("wim", "missing")
    page = mistakes.page("votes")
    assert list(mistakes.counts.values()) == [3, 2, 1, 1]
    assert "3 of 8" in page and "<dd>add(6, 3)" in page and "Only a hidden check fails" in page
    assert not any(word in page for word in ("quentin", "xavier", "Zelda", "HIDDEN RUN"))


@pytest.mark.slow
def test_a_paper_without_a_row_is_open_and_an_absent_one_is_not(home, capsys):
    assert run("exam", "midterm", "--students", home / "class.csv", "--versions", 1, "--topics", "quorums",
               "--seed", test_written.SEED, "--out", home / "papers") == 0
    sat, absent, *_ = sheet(home, "papers/answers.csv")
    answers = [column for column in sat if column.startswith("Q")]
    rows = [sat, (sat | dict.fromkeys(answers, "-")).values(), (absent | {answers[0]: "absent"}).values()]
    (home / "typed.csv").write_text(csv_text(rows))
    assert run("grade", home / "typed.csv", "--assignment", home / "papers", "--out", home / "R") == 0
    said = capsys.readouterr().out
    assert (said.count("recorded as absent"), said.count("has not been handed in")) == (1, 2)
    logins = [row["Email address"] for row in sheet(home, "class.csv")]  # Moodle's list would show submissions
    (home / "list.csv").write_text(csv_text([["Email"], *zip(logins)]))
    assert run("gradebook", home / "R", home / "list.csv", "--column", "Grade", "--out", home / "filled.csv") == 0
    assert [row["total"] for row in tables(home / "R")[0]] == ["0", "nothing graded", "held", "held"]
