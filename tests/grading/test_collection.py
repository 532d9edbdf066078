"""Every file of a download comes with a hand-in, becomes one, or is listed as ignored, in all three graders."""

import json
from pathlib import Path

import pytest

from dslab.commands.main import main
from dslab.grading.reading.collection import collect
from dslab.grading.reading.discovery import find_hand_ins
from dslab.marks.platforms.roster import Roster
from dslab.project.files import collect_teams
from tests.semester.test_canvas import RIGHT, zipped

STRAY = {"b.pdf": "%PDF-1.7", "ben.html": "<p>", "Li Wei.docx": "PK", "anna.pdf": "%PDF-1.7", "list.csv": "x"}
HIDDEN = {"index.html": "<p>", "._b.pdf": "x", ".DS_Store": "x", "__MACOSX/c.pdf": "x"}


def download(folder, files, is_packed):
    if is_packed:
        (folder / "in.zip").write_bytes(zipped(files))
        return folder / "in.zip"
    for name, text in files.items():
        (folder / "in" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "in" / name).write_text(text)
    return folder / "in"


def collected(path, roster=None):
    collection = collect([path], find_hand_ins([path]), roster)
    return [found.name for found in collection.hand_ins if found.problem], collection.ignored


def notebooks():
    Path("hw1.ipynb").write_text(RIGHT)
    return {"anna.ipynb": RIGHT}, ["grade", "--assignment", "hw1.ipynb", "--workers=1", "--allow-reduced"]


def exams():
    Path("class.csv").write_text("login\nanna\nb\nben\n")
    options = ["--students", "class.csv", "--topics", "quorums", "--seed", "h7Kq-w2Zp-9xLm-4tVb", "--out", "exams"]
    assert main(["exam", "midterm", *options]) == 0
    return {"anna.ipynb": Path("exams/notebooks/anna.ipynb").read_text("utf-8")}, ["grade", "--assignment", "exams"]


def projects():
    return {"anna/claims.toml": "marking = 3"}, ["project", "--teams", "--seed=1", "--allow-reduced"]


@pytest.mark.slow
@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize("grader", [notebooks, exams, projects])
@pytest.mark.usefixtures("isolation")
def test_each_grader_accounts_for_every_file(tmp_path, monkeypatch, capsys, grader, is_packed):
    monkeypatch.chdir(tmp_path)
    files, command = grader()
    assert main([*command, "--out", "R", str(download(tmp_path, files | STRAY | HIDDEN, is_packed))]) == 0
    hand_ins = json.loads(Path("R/results.json").read_text("utf-8"))["hand_ins"]
    problems = {hand_in["name"]: hand_in.get("problem") for hand_in in hand_ins if "on_paper" not in hand_in}
    assert sorted(problems) == ["Li Wei", "anna", "b", "ben"]
    assert problems["Li Wei"] and problems["b"] and problems["ben"]
    (listed,) = [line for line in capsys.readouterr().err.splitlines() if ": ignored." in line]
    assert listed.startswith("anna.pdf, list.csv: ")


@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize(
    ("names", "ungraded", "ignored"),
    [
        ("all/a.ipynb all/b.ipynb all/c.pdf all/d.zip all/e.png", ["all/d", "c"], ["all/e.png"]),
        ("all/a/x.ipynb all/a/report.pdf all/c.pdf", ["c"], []),
        ("a/x.ipynb a/data/table.csv a/final.zip b/x.ipynb b/report.pdf", [], ["a/final.zip"]),
        ("a.ipynb b.ipynb helper.py", [], []),
        ("mon/a.ipynb mon/b.ipynb mon/c.pdf tue/d.ipynb", [], ["mon/c.pdf"]),
        ("ben_56_78_x.ipynb ben_56_79_report.pdf zoe_12_34_x.png", ["zoe_12_34_x.png"], []),
    ],
)
def test_a_files_place_says_whether_it_is_a_hand_in(tmp_path, names, ungraded, ignored, is_packed):
    assert collected(download(tmp_path, dict.fromkeys(names.split(), "{}"), is_packed)) == (ungraded, ignored)


def test_any_file_that_is_named_after_a_student_is_their_hand_in(tmp_path):
    path = download(tmp_path, dict.fromkeys(["a.ipynb", "b.jpg", "c.py", "logo.jpg"], "{}"), is_packed=False)
    assert collected(path, Roster([["login"], ["a"], ["b"], ["c"]], 0)) == (["b", "c"], ["logo.jpg"])


@pytest.mark.parametrize("is_wrapped", [False, True])
def test_a_team_that_uploads_no_project_is_not_absent(tmp_path, is_wrapped):
    project = zipped({"claims.toml": ""})
    files = {"red_1_11_p.zip": project, "red_1_12_design.pdf": "", "blue_2_21_p.ipynb": "", "green_3_31_p.zip": project}
    path = download(tmp_path, files, is_packed=True)
    teams, doubts = collect_teams(tmp_path if is_wrapped else path)
    assert sorted(name.rpartition("/")[2] for name in teams) == ["blue_2_21_p.ipynb", "green_3_31_p", "red_1_11_p"]
    assert not doubts
