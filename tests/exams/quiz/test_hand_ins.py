"""The quiz finds the code that the grader would run, and the student whose row it would fill. No code runs here."""

import json
import zipfile

import pytest

from dslab.exams.quiz.hand_ins import own_code, read_builds
from dslab.exams.quiz.matching import ClassWork
from dslab.grading.reading.hand_in_file import HandInError
from dslab.marks.platforms.class_list import read_class, read_roster
from tests.exams.quiz.classes import QUORUM, RAFT, notebook, write

SERVER = "class Store(Node):\n    limit = helper()\n"
HELPER = "def helper():\n    return 1\n"
GO = "package main\n\nfunc main() {}\n"
FOLDER = {"node/main.go": GO, "node/log.go": GO, "node/main_test.go": GO, "node/go.mod": "module node\n"}
LAYOUTS = {
    "one cell": (notebook(SERVER), {}, {"answer.py": SERVER}),
    "helper cell": (
        notebook(SERVER, above=["def helper(): pass", "unused = 1", HELPER]),
        {},
        {"cell-1.py": HELPER, "answer.py": SERVER},
    ),
    "split cell": (notebook(HELPER, below=[SERVER]), {}, {"answer.py": HELPER, "cell-1.py": SERVER}),
    "module": (
        notebook("from answer import Store"),
        {"answer.py": SERVER, "unused.py": HELPER},
        {"answer-cell.py": "from answer import Store", "answer.py": SERVER},
    ),
    "written module": (
        notebook(f"%%writefile mine.py\n{SERVER}"),
        {},
        {"answer.py": "from mine import *", "mine.py": SERVER},
    ),
    "program cell": (notebook(f"%%program Store.go\n{GO}"), {}, {"Store.go": f"\n{GO}"}),
    "named program cell": (notebook("Store = kv", above=[f"%%program kv.go\n{GO}"]), {}, {"kv.go": f"\n{GO}"}),
    "program folder": (notebook('Store = folder("node")'), FOLDER, {"log.go": GO, "main.go": GO}),
}


def read(home, *places, listed="Username,Name\nanna,Anna Ek\nben,Ben Lind\n"):
    """Return the versions that count, by name and build, and the notes."""
    write(home, {"class.csv": listed})
    students = read_class(home / "class.csv")[0]
    work = ClassWork(students, read_roster(home / "class.csv"))
    work.read([home / place for place in places], read_builds())
    counted = {(student.name, build): work.counted(build, student) for student in students for build in (RAFT, QUORUM)}
    return {key: versions for key, versions in counted.items() if versions}, work.notes


def answers(home, *places, **listed):
    counted, _ = read(home, *places, **listed)
    return {key: [code and code.files["answer.py"] for _, code, *_ in versions] for key, versions in counted.items()}


def pack(path, files):
    path.parent.mkdir(exist_ok=True)
    with zipfile.ZipFile(path, "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)


@pytest.mark.parametrize("layout", LAYOUTS)
def test_each_layout_gives_the_same_files_in_folders_in_zips_and_in_practice(tmp_path, layout):
    book, beside, wanted = LAYOUTS[layout]
    files = {f"{QUORUM}.ipynb": book} | beside
    write(tmp_path / "folders/anna", files)
    pack(tmp_path / "uploads/anna.zip", files)
    pack(tmp_path / "all.zip", {f"Anna Ek_7_assignsubmission_file/{name}": text for name, text in files.items()})
    codes = [own_code(read_builds()[QUORUM], tmp_path / f"folders/anna/{QUORUM}.ipynb")]
    codes += [read(tmp_path, place)[0]["Anna Ek", QUORUM][0].code for place in ("folders", "uploads", "all.zip")]
    assert [list(code.files.items()) for code in codes] == [list(wanted.items())] * 4


def test_a_changed_program_keeps_the_files_that_are_not_listed(tmp_path):
    write(tmp_path, FOLDER | {"mine.ipynb": LAYOUTS["program folder"][0]})
    code = own_code(read_builds()[QUORUM], tmp_path / "mine.ipynb")
    files = code.source(code.files | {"log.go": "changed"}).files
    assert (files["log.go"], files["main.go"], files["go.mod"]) == (b"changed", GO.encode(), b"module node\n")


@pytest.mark.parametrize(
    ("answer", "words"),
    [(None, "unchanged"), (" ", "empty"), ('Store = folder("node")', "not handed in"), ("#" * 200_001, "200001")],
    ids=["stub", "blank", "no folder", "huge"],
)
def test_an_answer_without_code_says_why(tmp_path, answer, words):
    write(tmp_path, {"mine.ipynb": notebook(answer)})
    with pytest.raises(HandInError, match=words):
        own_code(read_builds()[QUORUM], tmp_path / "mine.ipynb")


def test_a_rafts_helper_class_is_no_answer_to_the_other_build(tmp_path):
    write(tmp_path, {"in/anna.ipynb": notebook("a = 1", RAFT, above=[SERVER]), "in/ben.ipynb": notebook("b = 1")})
    assert answers(tmp_path, "in") == {("Anna Ek", RAFT): ["a = 1"], ("Ben Lind", QUORUM): ["b = 1"]}


def test_one_folder_may_hold_both_builds_and_a_notebook_typed_anew(tmp_path):
    bare = json.dumps({"nbformat": 4, "cells": [{"cell_type": "code", "source": SERVER}]})
    write(tmp_path / "in", {"anna/r.ipynb": notebook("a = 1", RAFT), "anna/q.ipynb": notebook("a = 2")})
    write(tmp_path / "in", {"ben/Untitled.ipynb": bare})
    counted, _ = read(tmp_path, "in")
    found = {key: versions[0].code and versions[0].code.files["answer.py"] for key, versions in counted.items()}
    assert (found["Anna Ek", RAFT], found["Anna Ek", QUORUM], found["Ben Lind", QUORUM]) == ("a = 1", "a = 2", SERVER)


def test_the_last_readable_attempt_counts(tmp_path):
    attempts = {"03-01": notebook("a = 1"), "03-02": notebook("a = 2"), "03-03": "not a notebook"}
    write(tmp_path / "in", {f"Build_anna_attempt_2026-{day}-10-00-00_q.ipynb": text for day, text in attempts.items()})
    assert answers(tmp_path, "in")["Anna Ek", QUORUM] == ["a = 2"]


def test_without_times_the_later_download_counts(tmp_path):
    write(tmp_path, {"first/anna.ipynb": notebook("a = 1"), "late/anna.ipynb": notebook("a = 2")})
    assert answers(tmp_path, "first", "late") == {("Anna Ek", QUORUM): ["a = 2"]}


def test_moodles_numbers_tell_namesakes_apart_but_differ_between_the_builds(tmp_path):
    rows = [(11, "Li Wei", "a"), (12, "Li Wei", "b"), (13, "Anna Ek", "c")]
    listed = "Identifier,Full name,Email address,Grade\n"
    listed += "".join(f"Participant {number},{name},{mail}@uni.example,\n" for number, name, mail in rows)
    write(tmp_path, {"q/Li Wei_12_assignsubmission_file/q.ipynb": notebook("b = 1")})
    write(
        tmp_path,
        {f"r/{who}_assignsubmission_file/r.ipynb": notebook("r = 1", RAFT) for who in ("Anna Ek_93", "Li Wei_91")},
    )
    counted, notes = read(tmp_path, "q", "r", listed=listed)
    assert set(counted) == {("Li Wei", QUORUM), ("Anna Ek", RAFT)}
    assert len(notes) == 1 and "Li Wei_91" in notes[0] and "several students" in notes[0]


def test_every_member_of_a_group_gets_its_code(tmp_path):
    write(tmp_path, {"in/Team 1/q.ipynb": notebook("a = 1")})
    listed = "Username,Name,Group\nanna,Anna Ek,Team 1\nben,Ben Lind,Team 1\ncem,Cem Ay,Team 2\n"
    assert set(answers(tmp_path, "in", listed=listed)) == {("Anna Ek", QUORUM), ("Ben Lind", QUORUM)}


def test_what_counts_for_nobody_is_named(tmp_path):
    write(tmp_path / "in", dict.fromkeys(["zoe.ipynb", "anna.ipynb", "Anna Ek.ipynb"], notebook("a = 1")))
    write(tmp_path / "in", {"ben.pdf": ""})
    counted, notes = read(tmp_path, "in")
    assert "all match this student" in counted["Anna Ek", QUORUM][0].problem
    assert "this is not a notebook" in counted["Ben Lind", QUORUM][0].problem
    assert len(notes) == 1 and "zoe: nobody in the class list" in notes[0]
