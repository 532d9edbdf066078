"""From the class file to the gradebook, by the commands of the manual."""

import csv
import json
import re
import shutil
import zipfile

import nbformat
import pytest

from dslab.exams import notebook, pages
from dslab.exams.audit import fingerprint
from dslab.exams.compose import topics_in
from dslab.exams.folder import Folder
from dslab.exams.practice import overview
from dslab.exams.scoring import read_answer, share
from dslab.exams.syllabus import read_syllabus
from dslab.marks.platforms.class_list import read_class
from tests.exams.answers import CASES
from tests.exams.many_exams import beliefs, sat
from tests.exams.texts import texts_of
from tests.grading.test_repacked import zipped
from tests.marks import saved_rules

SEED = "a phrase that nobody guesses"
WORKSHEET = ("Identifier,Full name,Email address,Grade,Last modified (submission)\n"
             'Participant 7,Anna Ek,anna@uni.example,,"Tuesday, 31 March 2026, 11:00 AM"\n'
             'Participant 8,Ben <b>Li</b> $1$,ben@uni.example,,"Tuesday, 31 March 2026, 12:10 PM"\n'
             "Participant 9,Cleo Ng,cleo@uni.example,,-\n")


def run(*arguments):
    return saved_rules.dslab(arguments)


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    home = tmp_path_factory.mktemp("exam")
    (home / "class.csv").write_text(WORKSHEET)
    assert run("exam", "midterm", "--students", home / "class.csv", "--seed", SEED, "--out", home / "exams") == 0
    return home


@pytest.fixture
def exams(written):
    folder = Folder(written / "exams")
    return {entry["file"]: folder.exam(entry) for entry in folder.entries}


def grade(written, tmp_path, notebooks):
    for name, one in notebooks.items():
        (tmp_path / "in" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "in" / name).write_text(one if isinstance(one, str) else json.dumps(one))
    assert run("grade", tmp_path / "in", "--assignment", written / "exams", "--out", tmp_path / "out") == 0
    return {one["name"]: one for one in json.loads((tmp_path / "out" / "results.json").read_text())["hand_ins"]}


@pytest.mark.parametrize(("form", "key", "text", "read", "worth"), CASES)
def test_answers_are_read_as_they_are_meant(form, key, text, read, worth):
    assert read_answer({"form": form, "options": list("vwxyz")}, text) == read
    assert float(share(form, key, read)) == worth


@pytest.mark.parametrize(("data", "called"), [
    ("Student,ID,SIS Login ID\n    Points Possible,,\n\"Ek, Anna\",41,anna.ek\n".encode("utf-8-sig"), "anna.ek"),
    ('"Last Name"\t"First Name"\t"Username"\n"Ek"\t"Anna"\t"aek"\n'.encode("utf-16"), "aek"),
    (b"OrgDefinedId,Username,Last Name,First Name\n#1001,#anna.ek,Ek,Anna\n", "anna.ek"),
    (b"Vorname;Nachname;E-Mail-Adresse\nAnna;Ek;anna@uni.example\n", "anna@uni.example"),
    (b"Anna Ek\n\n", "Anna Ek"), (b"name\nAnna Ek\n", "Anna Ek")])
def test_the_class_is_read_as_platforms_export_it(tmp_path, data, called):
    (tmp_path / "class.csv").write_bytes(data)
    assert [(one.called, one.name) for one in read_class(tmp_path / "class.csv")[0]] == [(called, "Anna Ek")]


@pytest.mark.parametrize(("text", "said"), [("name\n", "not list any students"), ("a,b\n1,2\n", "no column identifies"),
                                            ("Anna Ek\nanna  ek\n", "from the others")])
def test_a_class_that_is_not_clear_is_refused(tmp_path, capsys, text, said):
    (tmp_path / "class.csv").write_text(text)
    assert run("exam", "final", "--students", tmp_path / "class.csv", "--out", tmp_path / "exams") == 2
    assert said in capsys.readouterr().err and not (tmp_path / "exams").exists()


def test_no_two_students_share_a_question(exams):
    questions = [fingerprint(one) for exam in exams.values() for one in exam["questions"]]
    assert len(set(questions)) == len(questions) == 3 * 14


def test_what_students_get_does_not_depend_on_the_keys(written, exams):
    """It is the same without the solutions; and it has neither seed, nor template, nor a sentence of a solution."""
    for file, exam in exams.items():
        bare = exam | {"questions": [{name: one[name] for name in ("title", "minutes", "story", "parts")}
                                     for one in exam["questions"]]}
        page = (written / "exams" / "pages" / f"{file}.html").read_text("utf-8")
        path = written / "exams" / "notebooks" / f"{file}.ipynb"
        assert page == pages.exam_page(bare, f"midterm-{file}.ipynb")
        assert json.loads(path.read_text("utf-8")) == notebook.notebook_of(bare)
        nbformat.validate(nbformat.read(path, as_version=4))
        given = page + path.read_text("utf-8") + (written / "exams" / "print.html").read_text("utf-8")
        secrets = [SEED, *(one["template"] for one in exam["questions"]),
                   *(text for one in exam["questions"] for text in list(texts_of(one))[-2:])]
        assert not [one for one in secrets if one in given] and "<b>Li" not in given


def test_a_late_student_and_more_time_change_nobody_elses_exam(written, tmp_path, capsys):
    shutil.copytree(written / "exams", out := tmp_path / "exams")
    (tmp_path / "more.csv").write_text("Email,Name\nANNA@uni.example,Anna Ek\nanna@other.example,Anna Ek\n")
    assert run("exam", "midterm", "--students", tmp_path / "more.csv", "--minutes", 120, "--out", out) == 0
    before, after = Folder(written / "exams").entries, Folder(out).entries
    assert {one["file"]: one["minutes"] for one in after} == {"anna": 120, "ben": 90, "cleo": 90, "anna-2": 120}
    assert [one["code"] for one in after[:3]] == [one["code"] for one in before]
    for other in (["final"], ["midterm", "--seed", "another one, as long"]):
        assert run("exam", *other, "--students", tmp_path / "more.csv", "--out", out) == 2
        assert "whose keys would be lost" in capsys.readouterr().err


def test_the_same_seed_gives_the_same_exam(written, tmp_path):
    (anna := tmp_path / "anna.csv").write_text("Email,Name\nanna@uni.example,Anna Ek\n")
    for seed, same in ((SEED, True), ("another long phrase", False)):
        assert run("exam", "midterm", "--students", anna, "--seed", seed, "--out", tmp_path / seed) == 0
        files = [(folder / "pages" / "anna.html").read_bytes() for folder in (tmp_path / seed, written / "exams")]
        assert (files[0] == files[1]) is same


@pytest.mark.parametrize("kind", ["midterm", "final", "quiz"])
def test_a_new_exam_refuses_a_short_seed(kind, tmp_path, capsys):
    (anna := tmp_path / "anna.csv").write_text("Email,Name\nanna@uni.example,Anna Ek\n")
    assert run("exam", kind, "--students", anna, "--seed", "2026", "--out", tmp_path / "exams") == 2
    assert "could guess" in capsys.readouterr().err and not (tmp_path / "exams").exists()


@pytest.mark.parametrize(
    "seed", ["midterm-2026", "Distributed Systems Final Exam 2027", "ds-resit-autumn-26", "123456789012", "ab" * 9]
)
def test_a_long_seed_that_anybody_would_try_is_refused(seed, tmp_path, capsys):
    assert run("exam", "midterm", "--versions", 1, "--seed", seed, "--out", tmp_path / "exams") == 2
    assert "could guess" in capsys.readouterr().err


@pytest.mark.parametrize("seed", ["midterm-2026 owls eat rye", "3f9a8c71b2e4", "8405917362058841"])
def test_a_phrase_or_a_random_seed_is_accepted(seed, tmp_path):
    assert Folder(tmp_path).choose_seed(seed) == seed


def test_an_existing_exam_keeps_its_short_seed(tmp_path, monkeypatch):
    command = ["exam", "midterm", "--topics", "retries", "--students", tmp_path / "class.csv", "--out", tmp_path / "E"]
    (tmp_path / "class.csv").write_text("Email,Name\nanna@uni.example,Anna Ek\n")
    with monkeypatch.context() as earlier_edition:
        earlier_edition.setattr("dslab.exams.folder.SHORTEST_SEED", 0)
        assert run(*command, "--seed", "2026") == 0
    (tmp_path / "class.csv").write_text("Email,Name\nben@uni.example,Ben Ox\n")
    assert run(*command, "--seed", "2026") == run(*command) == 0
    folder = Folder(tmp_path / "E")
    assert (folder.seed, len(folder.entries)) == ("2026", 2)


@pytest.mark.slow
def test_marks_and_lateness_find_their_way_to_moodle(written, exams, tmp_path):
    assert len(zipfile.ZipFile(written / "exams" / "moodle-exams.zip").namelist()) == 6
    results = grade(written, tmp_path, {
        "Anna Ek_7_assignsubmission_file/a.ipynb": sat(exams["anna"], beliefs(exams["anna"])[:3]),
        "Ben bLib 1_8_assignsubmission_file/b.ipynb": sat(exams["ben"])})
    assert [one["points"] for one in results.values()] == [78, 84]
    out = tmp_path / "out"
    assert run("gradebook", out, written / "class.csv", "--column", "Grade", "--out", tmp_path / "filled.csv",
               "--due", "2026-03-31 12:00", "--late-penalty", 25) == 0
    filled = csv.DictReader((tmp_path / "filled.csv").read_text().splitlines())
    assert [row["Grade"] for row in filled] == ["78", "63", ""]
    with zipfile.ZipFile(out / "moodle-feedback.zip") as archive:
        anna, ben = (archive.read(name).decode() for name in archive.namelist())
    assert "63 of 84 points" in ben and "1 day late" in ben and "if you believe" not in ben
    assert anna.count("Replay the run") == 14 and anna.count("if you believe") >= 3 and "Proof of" not in anna
    assert min((out / "appeals").iterdir()).read_text("utf-8").count("Proof of the key") == 14
    rows = list(csv.DictReader((out / "questions.csv").read_text().splitlines()))
    assert sum(int(row["students"]) for row in rows) == 28


def test_odd_hand_ins(written, exams, tmp_path, capsys):
    pasted = sat(exams["cleo"])
    text = "\n".join(cell["source"] for cell in pasted["cells"])
    text += f'\nanswer_1a = __import__("pathlib").Path({str(tmp_path / "ran")!r}).touch()<script>'
    pasted |= {"metadata": {}, "cells": [{"cell_type": "raw", "metadata": {}, "source": text}]}
    results = grade(written, tmp_path, {
        "ben/midterm.ipynb": sat(exams["anna"]), "Untitled.ipynb": pasted, "empty.ipynb": "",
        "anna.ipynb": (written / "exams" / "notebooks" / "anna.ipynb").read_text("utf-8"),
        "other.ipynb": nbformat.writes(nbformat.v4.new_notebook())})
    assert "another student" in results["ben"]["problem"] and "not belong to this" in results["other"]["problem"]
    assert results["anna"]["points"] == 0 and {check["status"] for check in results["anna"]["checks"]} == {"missing"}
    cleo = results["cleo@uni.example/Untitled"]
    assert 78 <= cleo["points"] < 84
    assert {one["kind"] for one in cleo["flags"]} == {"unreadable-answer", "several-answers"}
    assert not (tmp_path / "ran").exists() and "ben@uni.example: exam" in capsys.readouterr().out


def test_grading_without_the_keys_says_so(tmp_path, capsys):
    (tmp_path / "a.ipynb").write_text("{}")
    assert run("grade", tmp_path, f"--assignment={tmp_path}", "--out", tmp_path / "out") == 2
    assert "does not contain any exams" in capsys.readouterr().err


def test_practice_is_endless(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for seed in (1, 2, 2):
        assert run("exam", "practice", "retries", "--seed", seed) == 0
    assert len(list(tmp_path.glob("[!.]*"))) == 2
    assert run("exam", "practice", "nothing") == 2 and "raft_votes" in capsys.readouterr().err


def test_the_notebooks_know_every_topic():
    for kind in ("midterm", "final"):
        names = set(re.findall(r"`(\w+)`", overview(kind, read_syllabus())))
        assert set(topics_in(kind)) <= names


def test_an_answer_in_the_wrong_place_is_named(written, exams, tmp_path):
    one = notebook.notebook_of(exams["anna"])
    one["cells"][2]["source"] = one["cells"][2]["source"].replace('""  #', '""  # 12, and', 1)
    one["cells"][4]["source"] += "\n7"
    (result,) = grade(written, tmp_path, {"anna.ipynb": one}).values()
    assert [flag["text"][:10] for flag in result["flags"]] == ["question 1", "question 2"]


def test_the_gradebook_knows_whose_exam_it_is_when_the_class_file_could_not_tell(tmp_path, capsys):
    (logins := tmp_path / "logins.csv").write_text("login\nae1\nae2\nbl\n")
    assert run("exam", "midterm", "--students", logins, "--out", tmp_path / "exams") == 0
    folder = Folder(tmp_path / "exams")
    first, second, _ = (sat(folder.exam(entry)) for entry in folder.entries)
    results = grade(tmp_path, tmp_path, {"Anna Ek_1_assignsubmission_file/a.ipynb": first,
                                         "Anna Ek_2_assignsubmission_file/a.ipynb": second,
                                         "Ben Li_3_assignsubmission_file/a.ipynb": first})
    assert [len(one["flags"]) for one in results.values()] == [1, 0, 1]
    (book := tmp_path / "book.csv").write_text("Username,Name,Exam\nae1,Anna Ek,\nae2,Anna Ek,\nbl,Ben Li,\n")
    assert run("gradebook", tmp_path / "out", book, "--column", "Exam", "--out", tmp_path / "filled.csv") == 0
    assert [row[-1] for row in csv.reader((tmp_path / "filled.csv").read_text().splitlines())][1:] == ["84", "84", ""]
    assert "another student" in capsys.readouterr().err


def test_a_slip_costs_neither_keys_nor_reports(written, tmp_path, capsys):
    shutil.copytree(written / "exams", out := tmp_path / "exams")
    (tmp_path / "more.csv").write_text("ben\nCleo Ng\n")
    assert run("exam", "midterm", "--students", tmp_path / "more.csv", "--minutes", 100, "--out", out) == 0
    assert [one["minutes"] for one in Folder(out).entries] == [90, 100, 100]
    assert "New students: none" in capsys.readouterr().out
    assert run("grade", tmp_path / "typo", "--assignment", out, "--out", tmp_path / "out") == 2
    (out / "keys" / "class.json").unlink()
    assert run("exam", "midterm", "--students", tmp_path / "more.csv", "--out", out) == 2
    assert "missing or damaged" in capsys.readouterr().err and not (tmp_path / "out").exists()


def test_an_exam_counts_however_it_is_packed(written, exams, tmp_path, capsys):
    anna, ben, cleo = (json.dumps(sat(exams[who])) for who in ("anna", "ben", "cleo"))
    blank = json.dumps(notebook.notebook_of(exams["cleo"]))
    uploads = {"anna.zip": {"exam/inner.zip": zipped({"a/midterm.ipynb": anna}), "Untitled.ipynb": "{}"},
               "ben.zip": {"midterm.ipynb": ben, "midterm (1).ipynb": ben},
               "cleo.zip": {"midterm.ipynb": cleo, "blank/midterm.ipynb": blank}}
    (tmp_path / "in").mkdir()
    for name, files in uploads.items():
        (tmp_path / "in" / name).write_bytes(zipped(files))
    results = grade(written, tmp_path, {"ben.ipynb": ben})
    assert [result["points"] / result["max_points"] for result in results.values()] == [1, 1, 1]
    assert "not blank/midterm.ipynb" in capsys.readouterr().err
