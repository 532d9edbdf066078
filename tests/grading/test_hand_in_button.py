"""The button *Hand in* gives the class grader's visible points, with processes and without, and its zip is read."""

import io
import json
import subprocess
import sys
import zipfile
from functools import cache

import nbformat
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.grading import cli
from dslab.grading.reading.discovery import find_hand_ins
from dslab.grading.reading.submission_metadata import described
from dslab.grading.running import worker
from dslab.grading.self_grade import OwnNotebook, standing

needs_sandbox = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
WITHOUT_PROCESSES = """import json, sys
from dslab.grading import hand_in_button as button, self_grade
told = {}
self_grade.CAN_FORK, self_grade.IN_BROWSER, button._tell = False, True, told.update
button.check(*sys.argv[1:])
print(json.dumps(told))"""
ANSWER, RIGHT = "start-echo-exercise", "def echo_back(command):\n    return command"
CALLS, HELPER = "def echo_back(command):\n    return same(command)", "def same(value):\n    return value"


@cache
def instructors(source):
    return instructor_notebook(read_source(NOTEBOOKS / "source" / source))


def visible_points(source, hand_ins):
    """Grades a class with the visible checks. Returns the points by hand-in."""
    book = instructors(source)
    cells = [cell for cell in book.cells if not cell.metadata.get("dslab", {}).get("hidden")]
    assignment, out = hand_ins.with_name(f"{book.metadata.dslab.name}.ipynb"), hand_ins.with_name("reports")
    assignment.write_text(json.dumps(book | {"cells": cells}))
    assert cli.main([str(hand_ins), f"--assignment={assignment}", f"--out={out}", "--workers=1", "--grade-anyway"]) == 0
    return {entry["name"]: entry["points"] for entry in json.loads((out / "results.json").read_text())["hand_ins"]}


def without_processes(path, *endless):
    return json.loads(subprocess.check_output([sys.executable, "-c", WITHOUT_PROCESSES, path, *endless], timeout=120))


def start_here(answer, *, own="", copy="", demo="", kept="", to=None, kind="code"):
    book = json.loads((NOTEBOOKS / "00-start-here.ipynb").read_bytes())
    cells = book["cells"]
    at = [cell["id"] for cell in cells].index(ANSWER)
    cell = cells.pop(at) | {"source": answer, "cell_type": kind}
    cells.insert(at if to is None else to, cell)
    if copy:
        cells.insert(at, cell | {"id": "copy", "source": copy})
    if kept:
        cells.insert(at + 1, nbformat.v4.new_raw_cell(kept, metadata={"dslab_version_of": ANSWER}))
    if demo:
        next(cell for cell in cells if cell["id"] == "start-play")["source"] = demo
    cells.append(nbformat.v4.new_code_cell(own))
    return json.dumps(book)


def zipped(files):
    with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return data.getvalue()


@pytest.mark.slow
@needs_sandbox
def test_the_button_and_the_class_grader_agree_on_awkward_notebooks(tmp_path):
    right = {
        "helper-below": start_here(CALLS, own=HELPER),
        "helper-in-a-demo": start_here(CALLS, demo=HELPER),
        "split": start_here(HELPER, copy=CALLS),
        "wrong-copy": start_here(RIGHT, copy="def echo_back(command): pass"),
        "moved-down": start_here(RIGHT, to=999),
        "moved-up": start_here(RIGHT, to=0),
        "as-text": start_here(RIGHT, kind="markdown"),
        "endless-experiment": start_here(f"%%time\n{RIGHT}", own="while True: pass"),
        "package": start_here("from mine.echo import echo_back"),
        "written-file": start_here("from made import echo_back", own=f"%%writefile made.py\n{RIGHT}"),
    }
    wrong = {
        "deleted-helper": start_here(CALLS),
        "mended-later": start_here("def echo_back(command): pass", own=RIGHT),
        "restored": start_here("", kept=RIGHT),
        "typo": start_here("def echo_back(command)"),
        "exits": start_here("open('left.txt', 'w').close()\nraise SystemExit"),
        "lost-file": start_here("from lost import echo_back"),
    }
    uploads, with_processes, without = {}, {}, {}
    (tmp_path / "mine").mkdir()
    (tmp_path / "mine/echo.py").write_text(RIGHT)
    try:
        for name, text in (right | wrong).items():
            (path := tmp_path / "renamed (1).ipynb").write_text(text)
            own, told = OwnNotebook(path), without_processes(path)
            with_processes[name] = sum(row["points"] for row in own.rows(own.grade()))
            without[name] = sum(row["points"] for row in told["rows"])
            assert "may award fewer points" in told["summary"]
            files = {file: (tmp_path / file).read_bytes() for file in [path.name, *told["files"]]}
            uploads |= {f"{name}/work.zip": zipped(files)} if told["files"] else {f"{name}/work.ipynb": text}
    finally:
        worker.close()
    assert {file.name for file in tmp_path.rglob("*")} == {"mine", "echo.py", path.name}
    (tmp_path / "class.zip").write_bytes(zipped(uploads))
    by_class = visible_points("00_start_here.py", tmp_path / "class.zip")
    assert by_class == dict.fromkeys(right, 1) | dict.fromkeys(wrong, 0)
    assert with_processes == by_class
    assert without == by_class


@pytest.mark.slow
def test_a_failure_keeps_its_lines_and_starts_with_the_wrong_decision(tmp_path):
    book = json.loads((NOTEBOOKS / "02-consensus.ipynb").read_bytes())
    answer = next(cell for cell in book["cells"] if cell["id"] == "raft-vote-exercise")
    answer["source"] = "def grant_vote(server, candidate, request):\n    return False"
    path = tmp_path / "mine.ipynb"
    path.write_text(json.dumps(book))
    row = next(row for row in without_processes(path)["rows"] if row["exercise"] == "raft-vote")
    openings = ("wrong; The first wrong decision:", "At ", "Given: ", "Expected: ", "", "What follows: ")
    for opening, line in zip(openings, row["report"].splitlines()[:6], strict=True):
        assert line.startswith(opening)


@pytest.mark.slow
def test_without_processes_an_endless_cell_is_left_out_and_a_ready_solution_earns_nothing(tmp_path):
    (path := tmp_path / "mine.ipynb").write_text(start_here("while True: pass"))
    (row,) = without_processes(path, ANSWER)["rows"]
    assert (row["status"], row["of"]) == ("not run", 0) and "infinite loop" in row["text"]
    book = json.loads((NOTEBOOKS / "workshops/raft-in-practice.ipynb").read_bytes())
    answer = next(cell for cell in book["cells"] if cell["id"] == "confirm-the-leader-exercise")
    answer["source"] = "from dslab.protocols.raft.practice import ready_may_answer as may_answer"
    path.write_text(json.dumps(book))
    rows = [row for row in without_processes(path)["rows"] if row["exercise"] == "confirm-the-leader"]
    assert rows and all("calls a ready-made solution" in row["text"] and not row["points"] for row in rows)


@pytest.mark.slow
@needs_sandbox
def test_grade_names_each_unanswered_exercise_once_below_its_part():
    try:
        lines = standing(NOTEBOOKS / "03-storage.ipynb")
    finally:
        worker.close()
    assert lines[0].startswith("3.") and any(line.startswith("3.4 ") and line.count("3.4") == 1 for line in lines)
    required = lines[-1].count(",") + 1  # the last line leaves out the elective exercise of part 3.6
    assert sum(line.endswith(": not answered yet") for line in lines) == required + 1
    assert "commit-wait" not in lines[-1]


@pytest.mark.parametrize("is_packed", [False, True])
def test_a_students_zip_counts_if_it_has_one_notebook(tmp_path, is_packed):
    work = zipped({"raft.ipynb": "zipped", "raft.py": ""})
    files = {"anna/raft.zip": work, "ben_1_2_raft.zip": work, "cleo/raft.ipynb": "loose", "cleo/old/raft.zip": work,
             "dan.ipynb": "loose", "eve/raft.zip": zipped({"a.ipynb": "", "b.ipynb": ""}), "fay/raft.zip": "broken",
             "gil/raft.zip": zipped({"deeper.zip": work})}
    (tmp_path / "class.zip").write_bytes(zipped(files))
    with zipfile.ZipFile(tmp_path / "class.zip") as archive:
        archive.extractall(tmp_path / "class")
    found = find_hand_ins([tmp_path / ("class.zip" if is_packed else "class")])
    assert {hand_in.name: None if hand_in.problem else hand_in.read() for hand_in in found} == {
        "anna": b"zipped", "ben_1_2_raft": b"zipped", "cleo": b"loose", "dan": b"loose",
        "eve": None, "fay": None, "gil": b"zipped", "cleo/old": b"zipped"}


@pytest.fixture(params=["class.zip", "class"])
def export(request, tmp_path):
    """Writes a platform's export, packed or unpacked."""
    def write(files):
        (tmp_path / "class.zip").write_bytes(zipped(files))
        with zipfile.ZipFile(tmp_path / "class.zip") as archive:
            archive.extractall(tmp_path / "class")
        return tmp_path / request.param

    return write


@pytest.mark.parametrize("folder, beside, text", [
    ("anna/raft", "anna/raft/timestamp.txt", "2026-12-01 10:00:00 UTC"),
    ("submission_1", "submission_metadata.yml",
     "submission_1:\n  :submitters:\n  - :name: Anna\n  :created_at: 2026-12-01 10:00:00 UTC"),
])
def test_the_platform_says_who_handed_in_a_zip_and_when(export, folder, beside, text):
    work = zipped({"raft.ipynb": "", "timestamp.txt": "2020-01-01 10:00:00 UTC"})
    (about,) = described(find_hand_ins([export({f"{folder}/raft.zip": work, beside: text})])).values()
    assert about["handed_in"] == "2026-12-01 10:00:00 UTC" and "anna" in str(about).lower()


@pytest.mark.slow
@pytest.mark.parametrize("loose, unread, another", [
    ("monday/anna/raft.ipynb", "monday/anna/raft.zip", "monday/ben/raft.zip"),
    ("all/anna_1_7_raft.ipynb", "all/anna_1_8_raft.zip", "all/ben_2_9_raft.zip"),
    ("A_1_assignsubmission_file/a/x.ipynb", "A_1_assignsubmission_file/b/x.zip", "B_2_assignsubmission_file/x.zip"),
])
def test_a_notebook_and_a_zip_that_differ_are_both_graded_and_grade_says_so(export, capsys, loose, unread, another):
    work = zipped({"raft.ipynb": "zipped"})
    path = export({loose: "loose", unread: work, another: work, "tuesday/cleo/raft.ipynb": "loose"})
    assert [found.read() for found in find_hand_ins([path])] == [b"loose", b"zipped", b"zipped", b"loose"]
    cli.main([str(path), f"--assignment={NOTEBOOKS / '00-start-here.ipynb'}", f"--out={path.with_name('reports')}"])
    said = capsys.readouterr().err
    assert said.count("seem to be from the same student, and each is graded") == 1 and another[:8] not in said
