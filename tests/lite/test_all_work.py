"""A download of all work, made and brought back without a page. browser/test_all_work.py presses the buttons."""

import io
import json
import zipfile
from dataclasses import asdict
from datetime import date

import nbformat
import pytest
from nbformat.v4 import new_code_cell

from dslab.exams.scores import read_tries
from dslab.grading.reading import regions
from dslab.grading.reading.discovery import find_hand_ins
from dslab.lite import all_work
from dslab.lite.all_work import MARKER, bring_back, download
from dslab.release.files import RELEASED, CourseError
from dslab.release.given import given_in, to_json
from dslab.widgets.progress.kept_answers import KeptAnswer, read_kept
from dslab.widgets.progress.mistakes import Mistakes

from .test_update import MINE, STUB, edition, exercise, saved, texts

NEWER = regions.with_marker("votes", "def votes(): return helper()")
OTHER = "# Your other version of the cell above; it is not run:\n"


def course(place, changes=(), **notebooks):
    """A released course with a student's changes. Returns its folder of notebooks."""
    files = edition(**notebooks or {"one": ["intro teh", exercise()], "two": ["other"]})
    folder = place / "notebooks"
    folder.mkdir(parents=True)
    saved(folder, files, dict(changes))
    files["table.csv"] = b"1,2"
    (folder / "table.csv").write_bytes(files["table.csv"])
    (place / RELEASED).write_bytes(to_json(given_in({f"notebooks/{name}": data for name, data in files.items()})))
    return folder


def add_cell(path, text, name="0123abcd"):
    notebook = nbformat.read(path, 4)
    notebook.cells.append(new_code_cell(text, id=name))
    nbformat.write(notebook, path)


def zip_of(folder):
    file = folder.parent / "my-work-not-a-hand-in (1).zip"
    file.write_bytes(download(folder, {})[0])
    return file


def entries(file):
    with zipfile.ZipFile(file) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def write_zip(file, files):
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return file


def everything(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def wrong(day, right=False):
    return json.dumps({"day": day, "id": "q", "right": right})


@pytest.fixture
def monday(tmp_path):
    folder = course(tmp_path / "monday", {"votes-exercise": MINE})
    add_cell(folder / "one.ipynb", "def helper(): return 1")
    (folder / "my-programs").mkdir()
    (folder / "my-programs/größe.py").write_text("size = 1")
    (folder / ".secret").write_text("token")
    (folder / ".dslab-review").write_text(wrong("2027-01-04"))
    (folder / ".dslab-practice").write_text("\na raft 50%")
    (folder / ".dslab-kept-answers").write_text(json.dumps(asdict(KeptAnswer("votes", MINE, {}, {}, 1))))
    return folder


def test_only_work_travels_and_the_screen_counts(monday):
    on_screen = (monday / "two.ipynb").read_bytes().replace(b'"source": "other"', b'"source": "typed"')
    files = entries(io.BytesIO(download(monday, {"two.ipynb": on_screen})[0]))
    assert files.pop("notebooks/two.ipynb") == on_screen
    assert files.keys() == entries(zip_of(monday)).keys() == {
        MARKER, "notebooks/one.ipynb", "notebooks/my-programs/größe.py",
        "records/review", "records/practice", "records/kept-answers",
    }  # fmt: skip


def test_what_cannot_come_back_is_named_and_the_rest_travels(monday, monkeypatch):
    monkeypatch.setattr(all_work, "LIMIT_MB", 0.01)
    (monday / "film.bin").write_bytes(bytes(20_000))
    data, lines = download(monday, {"../outside.py": b""})
    assert [line.split()[0] for line in lines[1:]] == ["../outside.py", "film.bin"]
    assert "notebooks/one.ipynb" in entries(io.BytesIO(data))


def test_a_corrected_course_keeps_its_corrections_and_an_answer_follows_its_exercise(monday, tmp_path):
    folder = course(tmp_path / "corrected", one=["intro the"], two=["other", exercise()])
    bring_back(folder, zip_of(monday))
    assert texts(folder / "one.ipynb") == ["intro the"]
    assert texts(folder / "two.ipynb") == ["other", MINE, "def helper(): return 1"]


def test_newer_work_stays_in_force_and_a_second_return_changes_nothing(monday, tmp_path):
    folder = course(tmp_path / "tuesday", {"votes-exercise": NEWER})
    add_cell(folder / "one.ipynb", "def helper(): return 2")
    (folder / "my-programs").mkdir()
    (folder / "my-programs/größe.py").write_text("size = 2")
    (folder / ".dslab-review").write_text(wrong("2027-01-05", right=True))
    (folder / ".dslab-practice").write_text("\nb raft 100%")
    (folder / ".dslab-kept-answers").write_text(json.dumps(asdict(KeptAnswer("votes", NEWER, {}, {}, 1))))
    before = (folder / "one.ipynb").read_bytes()
    said = "\n".join(bring_back(folder, zip_of(monday)))
    helper = "def helper(): return {}".format
    assert texts(folder / "one.ipynb") == ["intro teh", NEWER, OTHER + MINE, helper(2), OTHER + helper(1)]
    assert "your answer to votes stays as it was" in said
    assert [path.read_text() for path in sorted(folder.glob("my-programs/*"))] == ["size = 1", "size = 2"]
    assert (folder / "my-programs/größe.py").read_text() == "size = 2"
    assert Mistakes(folder).by_id["q"].due == date(2027, 1, 8)
    assert read_tries(folder).keys() == {"a", "b"}
    assert read_kept(folder, "votes").code == NEWER
    assert len((folder / ".dslab-kept-answers").read_text().splitlines()) == 2
    assert next(folder.glob("before-update/*/one.ipynb")).read_bytes() == before
    once = everything(folder)
    assert "already here" in bring_back(folder, zip_of(monday))[0]
    assert everything(folder) == once


def test_edits_of_the_courses_cells_and_files_and_a_dropped_notebook_arrive(tmp_path):
    first = course(tmp_path / "first", {"other": "other, with my remark", "votes-exercise": MINE})
    (first / "table.csv").write_text("3,4")
    second = course(tmp_path / "second", two=["other"])
    bring_back(second, zip_of(first))
    assert texts(second / "two.ipynb") == ["other, with my remark"]
    assert texts(second / "one.ipynb") == ["intro teh", MINE]
    assert [path.read_text() for path in (second / "table.csv", *second.glob("before-update/*/*.csv"))] == [
        "3,4",
        "1,2",
    ]
    assert "already here" in bring_back(second, zip_of(first))[0]


def test_a_zip_that_macos_has_repacked_comes_back(monday, tmp_path):
    files = {f"my work 2/{name.replace('größe', 'grXXXXe')}": data for name, data in entries(zip_of(monday)).items()}
    files |= {"__MACOSX/my work 2/notebooks/._one.ipynb": b"\0", "my work 2/.DS_Store": b"\0"}
    file = write_zip(tmp_path / "Archive.zip", files)
    file.write_bytes(file.read_bytes().replace(b"grXXXXe", "größe".encode()))  # UTF-8 without the flag for it
    folder = course(tmp_path / "empty")
    bring_back(folder, file)
    assert texts(folder / "one.ipynb") == texts(monday / "one.ipynb")
    assert (folder / "my-programs/größe.py").read_text() == "size = 1"


@pytest.mark.parametrize(
    "name",
    ["../x.py", "/x.py", "notebooks/../x.py", "dslab/__init__.py", "notebooks/dslab/sim.py", "notebooks/DSLab.py",
     "notebooks/.jupyter/config.py", ".git/config", "notebooks/.dslab-review", "notebooks/hidden/x.py", "records/x"],
)  # fmt: skip
def test_a_path_that_is_not_the_students_refuses_the_whole_zip(monday, tmp_path, name):
    file = write_zip(tmp_path / "odd.zip", entries(zip_of(monday)) | {name: b"x"})
    folder = course(tmp_path / "empty")
    before = everything(tmp_path)
    with pytest.raises(CourseError, match=f"Nothing was changed.*{name}"):
        bring_back(folder, file)
    assert everything(tmp_path) == before


def test_other_zips_are_refused_with_their_cause(monday, tmp_path, monkeypatch):
    folder, whole = course(tmp_path / "empty"), zip_of(monday)
    (tmp_path / "half.zip").write_bytes(whole.read_bytes()[:-40])
    with pytest.raises(CourseError, match="damaged"):
        bring_back(folder, tmp_path / "half.zip")
    with pytest.raises(CourseError, match="a hand-in or some other zip"):
        bring_back(folder, write_zip(tmp_path / "one.zip", {"one.ipynb": (monday / "one.ipynb").read_bytes()}))
    monkeypatch.setattr("dslab.release.fetch.MAX_FILES", 2)
    with pytest.raises(CourseError, match=r"exceeds the limit.*Download all my work"):
        bring_back(folder, whole)
    assert texts(folder / "one.ipynb") == ["intro teh", STUB]


def test_the_grader_names_this_zip_however_it_arrives(monday, tmp_path):
    file, hand_ins = zip_of(monday), tmp_path / "class"
    for student in ("ada", "bob", "eve"):
        (hand_ins / student).mkdir(parents=True)
    for student in ("ada", "eve"):
        (hand_ins / student / file.name).write_bytes(file.read_bytes())
    with zipfile.ZipFile(file) as archive:
        archive.extractall(hand_ins / "bob")
    (hand_ins / "eve/one.ipynb").write_bytes((monday / "one.ipynb").read_bytes())
    problems = {found.name: found.problem for found in find_hand_ins([hand_ins, file], assignment="one")}
    assert problems.pop("eve") == ""
    assert len(problems) == 3
    assert all("Download all my work" in problem for problem in problems.values())
