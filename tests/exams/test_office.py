"""What an examination office asks for: topics, versions, a cover, the examiner's copy, outcomes, and paper."""

import csv
import html
import io
import json
import re
import shutil

import pytest

from dslab.exams.compose import PLANS, plan_for, topics_for
from dslab.exams.folder import Folder
from dslab.exams.outcomes import OUTCOMES, outcome_of_topic
from dslab.exams.syllabus import read_syllabus
from dslab.exams.templates import topics
from tests.exams.many_exams import beliefs, sat
from tests.marks import saved_rules

TOPICS = ["availability", "quorums", "histories", "lost_updates"]
CLASS = 'Username,Name\nae1,Anna Ek\nbl,"=Ben <b>Li</b>"\nae2,Anna Ek\n007,Cleo Ng\n'
COURSE = '<script>alert("x")</script> & $a$ *Systems*'
PROBLEMS = ("# Quorums\nOutcomes: 2, 4\n\nWhy do two majorities meet?\n\n"
            "## Marking scheme\n- Counts the servers. (5)\n\n"
            "# =Clocks\n\nDefine happened-before.\n\n## Marking scheme\n- Names transitivity. (3)\n")


def run(*arguments):
    return saved_rules.dslab(arguments)


def files_of(folder, *patterns):
    return {path.name: path.read_bytes() for pattern in patterns for path in folder.glob(pattern)}


def table(path):
    return list(csv.reader(io.StringIO(path.read_text("utf-8-sig"))))


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """Two versions, which were approved before there was a class."""
    home = tmp_path_factory.mktemp("office")
    (home / "class.csv").write_text(CLASS)
    (home / "mine.md").write_text(PROBLEMS)
    assert run("exam", "midterm", "--versions", 2, "--topics", *TOPICS, "--problems", home / "mine.md", "--minutes", 45,
               "--course", COURSE, "--date", "3 May", "--aids", "None", "--seed", "a long phrase for the office",
               "--out", home / "E") == 0
    shutil.copytree(home / "E", home / "approved")
    assert run("exam", "midterm", "--students", home / "class.csv", "--out", home / "E") == 0
    return home


def typed(home, held=(0, 1, 2, 3)):
    """The table, as typed for students who hold so many misconceptions; each costs 2 points."""
    (headings, *rows), folder = table(home / "E" / "answers.csv"), Folder(home / "E")
    for row, entry, count in zip(rows, folder.entries, held, strict=False):
        exam = folder.exam(entry)
        text = "\n".join(cell["source"] for cell in sat(exam, beliefs(exam)[:count])["cells"])
        for name, answer in re.findall(r'answer_(\w+) = "(.*?)"', text):
            row[headings.index(f"Q{name}")] = answer
    return [headings, *rows]


def grade(home, tmp_path, *tables, delimiter=",", encoding="utf-8", more=()):
    for at, rows in enumerate(tables):
        with (tmp_path / f"t{at}.csv").open("w", encoding=encoding, newline="") as file:
            csv.writer(file, delimiter=delimiter).writerows(rows)
    if run("grade", *sorted(tmp_path.glob("t?.csv")), *more, "--assignment", home / "E", "--out", tmp_path / "R"):
        assert not (tmp_path / "R" / "results.json").exists()
        return None
    return {one["name"]: one for one in json.loads((tmp_path / "R" / "results.json").read_text("utf-8"))["hand_ins"]}


def points(results):
    return {name: one["points"] for name, one in results.items() if "problem" not in one}


def test_every_topic_is_listed_with_an_outcome(capsys):
    assert run("exam", "topics") == 0
    said = capsys.readouterr().out
    assert all(re.search(f"(?m)^{topic} .* {outcome_of_topic(topic) or '-'} ", said) for topic in topics())
    assert all(text in said for text in OUTCOMES)


@pytest.mark.parametrize(("options", "said"), [
    (["--topics", "quorum"], 'closest is "quorums"'), (["--topics", "retries,Paxos"], 'closest is "paxos_values"'),
    (["--without", "spanner"], 'closest is "commit_wait"'), (["--topics", "9.9"], "exam topics"),
    (["--topics", ","], "no topic was given"), (["--without", "1", "2", "3"], "no topics are left")])
def test_a_wrong_topic_gets_the_closest(tmp_path, capsys, options, said):
    assert run("exam", "midterm", "--versions", 1, *options, "--out", tmp_path / "E") == 2
    assert said in capsys.readouterr().err and not (tmp_path / "E").exists()


def test_a_topic_that_is_left_out_is_replaced_from_its_section():
    for kind in PLANS:
        plan = plan_for(kind, read_syllabus())
        usual = topics_for(kind, "seed")
        other = topics_for(kind, "seed", usual[:1])
        assert len(other) == len(usual) and set(usual) - set(other) == {usual[0]}
        assert set(other) - set(usual) <= set(plan.sections[1][1])


def test_approved_versions_stay_as_they_are(home, tmp_path, capsys):
    shutil.copytree(home / "E", out := tmp_path / "E")
    (tmp_path / "late.csv").write_text("Username,Name\naaa,Dan Ott\n")
    with (out / "answers.csv").open("a") as file:
        file.write("typed already")
    assert run("exam", "midterm", "--students", tmp_path / "late.csv", "--minutes", 60, "--out", out) == 0
    assert "typed already" in (out / "answers.csv").read_text("utf-8") and "aaa" in capsys.readouterr().err
    approved = files_of(home / "approved", "print-?.html", "keys/examiner.html", "keys/outcomes.csv")
    assert len(approved) == 4 and approved.items() <= files_of(out, "*.html", "keys/*.*").items()
    assert files_of(home / "E", "pages/*").items() <= files_of(out, "pages/*").items()
    folder = Folder(out)
    assert [(one["version"], one["minutes"]) for one in folder.entries] == [*zip("ABABA", [45] * 4 + [60], strict=True)]
    first, second, third, *_ = map(folder.exam, folder.entries)
    assert first["questions"] == third["questions"] and first["code"] != third["code"]  # namesakes
    for one, other in zip(first["questions"], second["questions"], strict=True):
        assert one["template"] == other["template"] and (one["story"], one["parts"]) != (other["story"], other["parts"])
    for options in (["--versions", 3], ["--topics", "retries"], ["--without", "quorums"]):
        assert run("exam", "midterm", *options, "--out", out) == 2 and "another folder" in capsys.readouterr().err


def test_the_cover_is_everywhere_as_text_and_can_be_corrected(home, tmp_path):
    shutil.copytree(home / "E", out := tmp_path / "E")
    assert run("exam", "midterm", "--date", "4 May", "--minutes", 50, "--out", out) == 0
    for name in ("print.html", "print-B.html", "keys/examiner.html", "pages/bl.html", "notebooks/bl.ipynb"):
        text = (out / name).read_text("utf-8")
        assert "<script>alert" not in text and "<b>Li" not in text and "3 May" not in text
        text = html.unescape(text)
        assert all(one in text for one in ("*Systems*", "4 May", "Permitted aids", "50 minutes", "32, including"))
    assert [one["code"] for one in Folder(out).entries] == [one["code"] for one in Folder(home / "E").entries]


def test_only_the_examiner_gets_solutions(home):
    folder, copy = Folder(home / "E"), (home / "E" / "keys" / "examiner.html").read_text("utf-8")
    keys = [part["key"][0] for entry in folder.entries[:2] for question in folder.exam(entry)["questions"]
            for part in question["solution"]["parts"]]
    assert re.findall(r"correct answer is (.*?)\.</b>", copy) == keys and "Counts the servers." in copy
    for name, data in files_of(home / "E", "*.html", "*.csv", "pages/*", "notebooks/*").items():
        assert not re.search(rb"correct answer is [A-Z\d]|Counts the servers|quorums/", data), name
    assert "Why do two majorities meet?" in (home / "E" / "print.html").read_text("utf-8")


def test_the_points_of_the_outcomes_add_up(home):
    headings, *rows, total = table(home / "E" / "keys" / "outcomes.csv")
    assert headings[4:11] == [f"{number}: {text}" for number, text in enumerate(OUTCOMES, 1)]
    assert total[3:] == ["32", "0", "8.5", "0", "20.5", "0", "0", "0", "3"] and rows[-1][1] == "'=Clocks"
    assert all(sum(float(cell or 0) for cell in row[4:]) == float(row[3]) for row in rows)


@pytest.mark.slow
def test_a_final_avoids_the_templates_of_a_midterm_that_has_no_class_yet(home, tmp_path, capsys):
    had = {one["template"] for one in Folder(home / "E").exam(Folder(home / "E").entries[0])["questions"]}
    for out, options in (("F", ["--versions", 1]), ("G", [])):
        assert run("exam", "final", *options, "--topics", "quorums,availability", "--midterm", home / "approved",
                   "--students", home / "class.csv", "--out", tmp_path / out) == 0
        assert not had & {name for one in Folder(tmp_path / out).templates() for name in one["templates"]}
        assert "repeats" not in capsys.readouterr().out
    assert run("exam", "final", "--versions", 1, "--topics", "log_repair", "--out", tmp_path / "H") == 0
    assert "No midterm was specified" in capsys.readouterr().out


def test_a_notebook_of_the_same_version_is_still_another_students(home, tmp_path):
    folder = Folder(home / "E")
    for name in ("ae1", "ae2"):
        (tmp_path / f"{name}.ipynb").write_text(json.dumps(sat(folder.exam(folder.entries[0]))))
    rows = typed(home)
    results = grade(home, tmp_path, [rows[0], rows[2], rows[4]], more=sorted(tmp_path.glob("*.ipynb")))
    assert points(results) == {"ae1": 24, "bl": 22, "007": 18} and "another student" in results["ae2"]["problem"]
    assert [row[1] for row in table(tmp_path / "R" / "questions.csv")[1:]] == ["3"] * 6  # two are written


@pytest.mark.parametrize(("delimiter", "encoding"), [(";", "cp1252"), ("\t", "utf-16")])
def test_typed_answers_reach_the_gradebook_after_a_spreadsheet(home, tmp_path, delimiter, encoding):
    headings, *rows = typed(home)
    assert rows[1][1] == "'=Ben <b>Li</b>"
    rows[3][0] = "7"
    rows = [row[:4] + [f"{cell},00" if cell.isdigit() else cell.lower().replace(" ", ",") for cell in row[4:]]
            for row in reversed(rows)]
    results = grade(home, tmp_path, [["Midterm"], headings, *rows], delimiter=delimiter, encoding=encoding)
    assert points(results) == {"ae1": 24, "bl": 22, "ae2": 20, "007": 18}
    assert not any(one["flags"] for one in results.values())
    (tmp_path / "marks.csv").write_text("student,Q5,Q6\nae1,0,0\nbl,0,0\nae2,4,0\n007,0,0\n")
    assert run("gradebook", tmp_path / "R", home / "class.csv", "--column", "Exam", "--marks", tmp_path / "marks.csv",
               "--out", tmp_path / "filled.csv") == 0
    assert [row[-1] for row in table(tmp_path / "filled.csv")[1:]] == ["24", "22", "24", "18"]


@pytest.mark.parametrize(("form", "text"), [
    *(("number", text) for text in ("1,2", "1.2", "3-4", "03-Apr", "3 Apr", "2026-03-04", "1,200", "1.2E+07", "B", "")),
    *(("one", text) for text in ("1,2", "TRUE", "#NAME?", "A B", "Z"))])
def test_a_cell_that_may_have_changed_is_refused_with_its_place(home, tmp_path, capsys, form, text):
    rows, folder = typed(home), Folder(home / "E")
    questions = folder.exam(folder.entries[1])["questions"]
    name = next(f"Q{number}{'abc'[place]}" for number, question in enumerate(questions, 1)
                for place, part in enumerate(question["parts"]) if part["form"] == form)
    rows[2][rows[0].index(name)] = text
    assert grade(home, tmp_path, rows) is None
    (said,) = capsys.readouterr().err.splitlines()
    assert f"row 3 (bl), column {name}:" in said and text in said


@pytest.mark.parametrize(("spoil", "said"), [
    (lambda rows: rows[1].append("C"), "row 2: a cell has no column heading"),
    (lambda rows: rows[1].__setitem__(0, "bl"), "row 2: the code belongs to ae1"),
    (lambda rows: rows[1].__setitem__(2, "exam 123"), "is not the code"),
    (lambda rows: rows[1].__setitem__(3, "C"), "column version"),
    (lambda rows: rows.append(["Anna Ek", "", "", *rows[1][3:]]), "several students"),
    (lambda rows: rows.append([*rows[1][:4], "?", *rows[1][5:]]), "row 6 (ae1): this row differs"),
    (lambda rows: [row.pop(4) for row in rows], "column Q1a is missing"),
    (lambda rows: rows.pop(0), "the headings (student, Q1a, Q2a and so on) are missing")])
def test_a_row_that_is_not_clear_is_refused(home, tmp_path, capsys, spoil, said):
    spoil(rows := typed(home))
    assert grade(home, tmp_path, rows) is None and said in capsys.readouterr().err


def test_an_untyped_row_gets_no_mark_and_an_empty_sheet_gets_zero(home, tmp_path, capsys):
    first, second = typed(home, [0]), typed(home, [])
    second[2][4:] = ["-" if cell else "" for cell in first[1][4:]]
    second[4][4] = "Absent"
    results = grade(home, tmp_path, first, second)
    assert points(results) == {"ae1": 24, "bl": 0} and "not been typed" in results["ae2"]["problem"]
    assert "007" not in results
    assert re.search("ae2: .*not been typed", capsys.readouterr().out)
    (tmp_path / "marks.csv").write_text("student,Q5,Q6\nae1,0,0\nbl,0,0\nae2,4,0\n")
    run("gradebook", tmp_path / "R", home / "class.csv", "--column", "Exam", "--marks", tmp_path / "marks.csv",
        "--out", tmp_path / "filled.csv")
    assert [row[-1] for row in table(tmp_path / "filled.csv")[1:]] == ["24", "0", "", ""]
    assert "typed" in capsys.readouterr().err


def test_the_version_on_the_sheet_counts_and_a_wrong_one_is_noticed(home, tmp_path):
    rows = typed(home, [0, 0, 0])
    rows[1][3:], rows[3][4:] = ["b", *rows[2][4:]], rows[2][4:]
    results = grade(home, tmp_path, rows)
    assert points(results)["ae1"] == 24 and not results["ae1"]["flags"]
    assert (tmp_path / "R" / "students" / "ae1.html").read_text("utf-8").count("6 of 6 points") == 4
    second = Folder(home / "E").version("B")["questions"]
    shown = re.findall(r"correct answer is (.*?)\.</b>", (tmp_path / "R" / "students" / "ae1.html").read_text("utf-8"))
    assert shown == [part["key"][0] for question in second for part in question["solution"]["parts"]]
    assert "24 in version B" in results["ae2"]["flags"][-1]["text"]


def test_students_whose_twins_have_other_parts_share_one_table(home, tmp_path):
    assert run("exam", "midterm", "--students", home / "class.csv", "--topics", "histories", "--seed", "twins differ",
               "--out", tmp_path / "E") == 0
    rows = typed(tmp_path, [0, 1, 0, 1])
    assert {row[-1] == "n/a" for row in rows[1:]} == {True, False}
    assert points(grade(tmp_path, tmp_path, rows)) == {"ae1": 6, "bl": 4, "ae2": 6, "007": 4}
    assert (tmp_path / "E" / "keys" / "examiner.html").read_text("utf-8").count("Template histories/") == 2
    assert all(f"<bdi>{login}</bdi>" in (tmp_path / "E" / "print.html").read_text("utf-8") for login in ("ae1", "ae2"))
