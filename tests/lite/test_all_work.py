"""A download of all work, made and brought back without a page. browser/test_all_work.py presses the buttons."""

import io
import json
import zipfile
from dataclasses import asdict
from datetime import date

import nbformat
import pytest
from nbformat.sign import NotebookNotary
from nbformat.v4 import new_code_cell, new_output

from dslab.common.contents import Exercise
from dslab.common.outputs import RECORD
from dslab.exams.scores import read_tries
from dslab.grading.reading import regions
from dslab.grading.reading.discovery import find_hand_ins
from dslab.lite import all_work
from dslab.lite.all_work import MARKER, bring_back, download
from dslab.release.files import _LOCAL, RELEASED, CourseError
from dslab.release.git import git
from dslab.release.given import given_in, to_json
from dslab.widgets.progress.kept_answers import KeptAnswer, read_kept
from dslab.widgets.progress.mistakes import Mistakes
from dslab.widgets.progress.record import Record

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


def put(folder, names):
    """Writes files that contain their own names."""
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(name)


def zip_of(folder):
    file = folder.parents[1] / "my-work-not-a-hand-in (1).zip"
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


@pytest.fixture(autouse=True)
def own_signatures(tmp_path_factory, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path_factory.mktemp("jupyter")))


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
    put(monday, ["before-update/1/one.ipynb", "project/.git/HEAD", "dslab.py", "a/b/.dslab-review", "what:now.txt"])
    put(monday.parent, ["dslab/sim/node.py"])
    (monday / "link").symlink_to(monday / "my-programs")
    data, lines = download(monday, {"../../far.py": b"", "Notes.txt": b"", "notes.txt": b"1"})
    inside = ".secret a/b/.dslab-review before-update dslab.py film.bin link notes.txt project/.git what:now.txt"
    names = ", ".join(["../far.py", "dslab/sim/node.py", *(f"notebooks/{name}" for name in inside.split())])
    assert lines[1:] == [f"Left out because of size, name or place: {names}. Copy what you need separately."]
    (file := monday.parent / "work.zip").write_bytes(data)
    folder = course(monday.parents[1] / "empty")
    bring_back(folder, file)
    assert MINE in texts(folder / "one.ipynb")


def test_programs_projects_copies_and_files_beside_the_readme_come_back(monday, tmp_path):
    own = ["workshops/my-programs/raft/answer.py", "project/service.py", "project/failing-runs/1a.json", "case.json"]
    put(monday, [*own, "workshops/my-programs/raft/.answer.py.dslab", "project/__pycache__/service.pyc"])
    put(monday.parent, ["todo.txt", "sketches/a.txt", ".bash_history", ".cache/kafka.jar"])
    (monday / "two-Copy1.ipynb").write_bytes((monday / "two.ipynb").read_bytes())
    (monday / ".secret").unlink()
    assert len(download(monday, {})[1]) == 1
    folder = course(tmp_path / "empty")
    bring_back(folder, zip_of(monday))
    assert [(folder / name).read_text() for name in own] == own
    assert texts(folder / "two-Copy1.ipynb") == ["other"]
    assert sorted(everything(folder / "from-course-folder").values()) == [b"sketches/a.txt", b"todo.txt"]


def test_every_record_that_a_course_keeps_to_itself_travels():
    assert {name for name in _LOCAL if name.startswith(".dslab-")} - {RECORD} == all_work.RECORDS.keys()


def test_no_more_files_travel_than_can_come_back(monday, tmp_path, monkeypatch):
    for module in ("dslab.release.fetch", "dslab.lite.all_work"):
        monkeypatch.setattr(f"{module}.MAX_FILES", 8)
    put(monday, [f"runs/{number}.json" for number in range(30)])
    assert "28 files in notebooks/runs" in download(monday, {})[1][1]
    folder = course(tmp_path / "empty")
    bring_back(folder, zip_of(monday))
    assert MINE in texts(folder / "one.ipynb")


@pytest.mark.parametrize("checkout", ["branch", "shallow", "detached", "own commit"])
def test_a_clone_without_a_releases_fingerprints_knows_its_work_from_git(tmp_path, checkout):
    def commit(place):
        git(place, "add", ".")
        git(place, "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "-m", "Change")

    origin, first, second = tmp_path / "origin", tmp_path / "first", tmp_path / "second"
    course(origin)
    (origin / RELEASED).unlink()
    put(origin, ["README.md", "dslab/__init__.py", "tests/test_sim.py", "notebooks/source/one.py"])
    git(origin, "init")
    commit(origin)
    git(tmp_path, "clone", *(["--depth=1"] if checkout == "shallow" else []), origin.as_uri(), "first")
    if checkout == "detached":
        git(first, "checkout", "--detach")
    assert download(first / "notebooks", {})[1] == ["It contains: no work yet."]
    saved(first / "notebooks", edition(one=["intro teh", exercise()]), {"votes-exercise": MINE})
    put(first, ["todo.txt"])
    if checkout == "own commit":
        commit(first)
    said = download(first / "notebooks", {})[1]
    assert said == ["It contains: notebooks/from-course-folder/todo.txt, notebooks/one.ipynb."]
    saved(origin / "notebooks", edition(one=["intro the", exercise()]), {})
    commit(origin)
    git(tmp_path, "clone", origin.as_uri(), "second")
    bring_back(second / "notebooks", zip_of(first / "notebooks"))
    assert texts(second / "notebooks/one.ipynb") == ["intro the", MINE]


def test_without_any_fingerprints_the_student_hears_what_may_be_missing(tmp_path):
    first, second = course(tmp_path / "first", {"other": "other, with my remark"}), course(tmp_path / "second")
    (first.parent / RELEASED).unlink()
    for path in first.glob("*.ipynb"):
        path.write_bytes(path.read_bytes().replace(b"dslab_site", b"no_stamp"))
    put(first.parent, ["diary.txt"])
    assert download(first, {})[1][1:] == ["Files that are saved outside the folder notebooks are not in it."]
    assert "notebooks/from-course-folder/diary.txt" not in entries(zip_of(first))
    assert "only in the backup" in bring_back(second, zip_of(first))[0]
    assert b"my remark" in entries(next(second.glob("before-update/*/download.zip")))["notebooks/two.ipynb"]


@pytest.mark.parametrize("was_trusted", [True, False])
@pytest.mark.parametrize("brings_output", [True, False])
def test_a_trusted_notebook_stays_so_unless_the_zip_brings_an_output(monday, tmp_path, was_trusted, brings_output):
    folder = course(tmp_path / "empty")
    if brings_output:
        notebook = nbformat.read(monday / "one.ipynb", 4)
        notebook.cells[-1].outputs = [new_output("display_data", {"text/html": "<b>mine</b>"})]
        notebook.cells[-1].metadata.trusted = True
        nbformat.write(notebook, monday / "one.ipynb")
    with NotebookNotary() as notary:
        if was_trusted:
            notary.sign(nbformat.read(folder / "one.ipynb", 4))
    said = "\n".join(bring_back(folder, zip_of(monday)))
    with NotebookNotary() as notary:
        is_trusted = notary.check_signature(nbformat.read(folder / "one.ipynb", 4))
    assert is_trusted == (was_trusted and not brings_output)
    assert ("run their cells again" in said) != is_trusted


def test_a_check_that_passed_failed_and_passed_again_keeps_its_tick(monday, tmp_path):
    folder = course(tmp_path / "tuesday")
    for place, check in ((monday, "there"), (folder, "here")):
        record = Record(place)
        for failed in (False, True, False):
            record.add(check, date(2027, 1, 4), "digest", failed)
    bring_back(folder, zip_of(monday))
    votes = Exercise("votes", "", 0, "", "", {"here": "", "there": ""})
    assert Record(folder, lambda _: "digest").passes(votes) == [True, True]


def test_the_kept_answer_with_most_checks_counts_however_its_line_is_laid_out(monday, tmp_path):
    folder = course(tmp_path / "tuesday")
    (monday / ".dslab-kept-answers").write_text(
        json.dumps(asdict(KeptAnswer("votes", MINE, {}, {}, 10)), sort_keys=True)
    )
    (folder / ".dslab-kept-answers").write_text(json.dumps(asdict(KeptAnswer("votes", NEWER, {}, {}, 9))) + "\n{cut")
    bring_back(folder, zip_of(monday))
    assert read_kept(folder, "votes").code == MINE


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
