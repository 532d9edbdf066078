"""Folders of exams and of their reports: two commands at once, kills, slips, and those of earlier versions."""

import json
import shutil
import sys
import zipfile

import pytest

from dslab.commands.main import main
from dslab.common.outputs import RECORD
from dslab.exams import compose
from dslab.exams.folder import Folder
from dslab.grading.reading import archives
from dslab.grading.reading.discovery import find_hand_ins
from dslab.marks.file_names import file_names
from tests.benchmarks import killed_and_twice as kills

on_linux = pytest.mark.skipif(sys.platform != "linux", reason="it uses SIGKILL")
GRADE = "grade E/notebooks --assignment E --out R"


def run(line):
    return main(line.split())


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    home = tmp_path_factory.mktemp("graded")
    (home / "class.csv").write_text("Identifier,Full name,Email address\nParticipant 7,Anna Ek,anna.ek@uni.example\n"
                                    "Participant 8,Con Li,con@uni.example\n")
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(home)
        assert run("exam midterm --students class.csv --out E") == 0 and run(GRADE) == 0
    return home


@pytest.fixture
def home(graded, tmp_path, monkeypatch):
    monkeypatch.chdir(copy := shutil.copytree(graded, tmp_path / "home"))
    return copy


@pytest.mark.slow
def test_two_tutors_add_their_groups_at_once(home):
    for group in "ab":
        (home / f"{group}.csv").write_text(f"login\n{group}1\n{group}2\n")
    both = [kills.start(home, f"exam midterm --students {group}.csv --out E") for group in "ab"]
    assert [kills.end(one)[0] for one in both] == [0, 0] and run(GRADE) == 0
    hand_ins = json.loads((home / "R" / "results.json").read_text("utf-8"))["hand_ins"]
    assert len(hand_ins) == 6 and not any("problem" in one for one in hand_ins)


@pytest.mark.slow
def test_a_late_student_gets_the_topics_of_the_class_although_the_plan_has_changed(home, monkeypatch, capsys):
    monkeypatch.setattr(compose, "draw_topics", lambda kind, random: ["retries"])
    (home / "late.csv").write_text("login\nlate\n")
    assert run("exam midterm --students late.csv --out E") == 0
    first, *others = ([name.partition("/")[0] for name in one["templates"]] for one in Folder(home / "E").templates())
    assert others == [first, first] and f"topics: {', '.join(first)}\n" in capsys.readouterr().out


@on_linux
@pytest.mark.slow
def test_a_killed_exam_lists_its_pages_and_keeps_its_folder(tmp_path, monkeypatch):
    kills.prepare(home := tmp_path / "home", [])
    monkeypatch.chdir(home)
    assert kills.end(kills.start(home, kills.EXAM, 21))[0] < 0
    assert len(list(home.glob("E/pages/*.html"))) == 1 and len(Folder(home / "E").entries) == 2
    assert run(kills.EXAM.replace("midterm", "final")) == 2 and run(kills.EXAM) == 0
    assert sorted(path.name for path in (home / "E" / "pages").iterdir()) == ["ada.html", "bo.html"]


@on_linux
@pytest.mark.slow
def test_grading_goes_on_after_a_kill_and_may_be_started_twice(tmp_path):
    kills.tried(tmp_path, *kills.CASES["grade exams"])


@pytest.mark.parametrize(("line", "said"), [
    ("grade E/notebooks --assignment E --out M", "did not write"),
    ("grade E/notebooks --assignment E --out E", "choose a separate folder"),
    ("grade E/notebooks --assignment E --out E/notebooks", "choose a separate folder"),
    ("exam practice retries --out class.csv", "not written by this command"),
    ("exam practice retries --out E/print.html", "part of the exams"),
    ("exam midterm --students class.csv --out R", "contains the reports"),
    ("exam midterm --students M/slip.csv --minutes 120 --out E", 'but "anna.ek@uni.example" does')])
def test_a_slip_changes_nothing(home, capsys, line, said):
    (home / "M").mkdir()
    (home / "M" / "grades.csv").write_text("mine")
    (home / "M" / "slip.csv").write_text("login\nana.ek\n")
    before = kills.contents(home)
    assert run(line) == 2 and said in capsys.readouterr().err and kills.contents(home) == before


@pytest.mark.slow
@pytest.mark.parametrize("has_record", [True, False])
def test_reports_belong_to_one_exam_also_those_of_an_earlier_version(home, capsys, has_record):
    for folder in () if has_record else "ER":
        (home / folder / RECORD).unlink()
    assert run("exam final --students class.csv --out F") == 0
    assert run("grade F/notebooks --assignment F --out R") == 2 and "reports for midterm" in capsys.readouterr().err
    assert run("exam midterm --students class.csv --minutes 100 --out E") == 0 and run(GRADE) == 0
    assert not list(home.rglob("*.kept"))


@pytest.mark.parametrize("has_record", [True, False])
def test_outputs_and_backups_are_no_hand_ins_but_a_notebook_among_them_is(home, has_record):
    for folder in () if has_record else "ER":
        (home / folder / RECORD).unlink()
    (home / "anna" / "before-update").mkdir(parents=True)
    for name in ("anna/hw.ipynb", "anna/before-update/hw.ipynb"):
        (home / name).write_text("{}")
    assert [one.name for one in find_hand_ins([home])] == ["anna"] and find_hand_ins([home / "R"]) == []
    (home / "R" / "hw.ipynb").write_text("{}")
    assert [one.name for one in find_hand_ins([home])] == ["R", "anna"]


def test_a_swapped_exam_is_seen_although_moodle_has_other_numbers(home, capsys):
    for name in ("Anna Ek_71", "Con Li_72"):
        (folder := home / "in" / f"{name}_assignsubmission_file").mkdir(parents=True)
        shutil.copy(home / "E" / "notebooks" / "anna.ek.ipynb", folder)
    assert run("grade in --assignment E --out R") == 0
    said = capsys.readouterr().out
    assert "Con Li_72_assignsubmission_file: not graded, because this exam was written for another" in said
    assert "Anna Ek_71_assignsubmission_file: 0 of 84" in said and "worksheet before this zip" in said


def test_no_file_is_named_as_a_device_of_windows():
    assert list(file_names(["CON", "con_", "aux.li", "Lpt1", "conny"]).values()) == [
        "CON_", "con_-2", "aux_.li", "Lpt1_", "conny"]


def test_a_long_list_of_files_in_a_zip_is_refused_before_it_is_read(tmp_path, monkeypatch):
    with zipfile.ZipFile(path := tmp_path / "all.zip", "w") as archive:
        for number in range(20):
            archive.writestr(f"{number}.ipynb", "")
    monkeypatch.setattr(archives, "ZIP_LIST_BYTES", 500)
    monkeypatch.setattr(zipfile, "ZipInfo", None)
    assert "the zip contains more than" in find_hand_ins([path])[0].problem
