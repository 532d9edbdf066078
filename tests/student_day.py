"""Plays a student's day in a fresh release, below a folder with blanks and an accent, on Linux, macOS or Windows.

    python -m tests.student_day

It needs only the standard library and a package index: the course sets itself up with the Python that runs this.
It prints a line for each step, and stops at the first that fails. newcomer.py, wine.py and the hosted workflow call it.
"""

import contextlib
import dataclasses
import json
import locale
import os
import platform
import re
import shlex
import shutil
import signal
import sys
import tempfile
import time
import zipfile
from pathlib import Path

from tests.terminal import DIRECT, WINDOWS, Terminal

ROOT = Path(__file__).resolve().parents[1]
FIRST = "notebooks/00-start-here.ipynb"
PUBLISHED = "published course"  # the lecturer's release, beside the student's copy
EXERCISE = "start-echo-exercise"
RIGHT = "return command  # Ł → é"  # cp1252 has only the last of these
WRONG = "return None"
ENDLESS = "while True: pass"
GRADING_SECONDS = 300
MOST_MEGABYTES = 500  # of .venv on Linux; other systems get other wheels


def read_cells(path):
    return json.loads(path.read_bytes())["cells"]


def write_cell(path, cell_id, source):
    """Change a cell, and save the notebook as JupyterLab does."""
    notebook = json.loads(path.read_bytes())
    (cell,) = (cell for cell in notebook["cells"] if cell["id"] == cell_id)
    cell["source"] = source.splitlines(keepends=True)
    path.write_text(json.dumps(notebook, ensure_ascii=False, indent=1), "utf-8")


@contextlib.contextmanager
def answered(student, body):
    """Put an answer into the first notebook for the length of the block."""
    path = student.folder / FIRST
    given = path.read_bytes()
    write_cell(path, EXERCISE, f"def echo_back(command):\n    {body}\n")
    try:
        yield
    finally:
        path.write_bytes(given)


def grading_line(text=None):
    """Return the words of the nbval line that a text names, by default the README."""
    line = re.search(r"(?m)^    (.*by_nbval.*)", text or (ROOT / "README.md").read_text("utf-8"))[1]
    return shlex.split(line, posix=not WINDOWS)


def megabytes(folder):
    files = (path.lstat() for path in folder.rglob("*"))
    return round(sum(file.st_size if WINDOWS else file.st_blocks * 512 for file in files) / 1e6)


def write_wheel(path):
    """Write a package with the empty module `homework`, so that `%pip` needs no download."""
    with zipfile.ZipFile(path, "w") as wheel:
        wheel.writestr("homework.py", "")
        wheel.writestr("homework-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: homework\nVersion: 1\n")
        wheel.writestr("homework-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr("homework-1.dist-info/RECORD", "")


def run_first_cell(student, *further_cells):
    """Start `lab`, open its page, and run the first cell, which must show a widget. Then run the further cells."""
    first = next(cell for cell in read_cells(student.folder / FIRST) if cell["cell_type"] == "code")
    with student.serving() as address:
        with DIRECT.open(address, timeout=120) as page:
            assert "login" not in page.url and b"jupyter-config-data" in page.read()
        client = (student.program("python"), "-I", "-c", (ROOT / "tests/run_cells.py").read_text("utf-8"))
        outputs = student.run(*client, address, "".join(first["source"]), *further_cells)
    assert "application/vnd.jupyter.widget-view+json" in outputs, outputs


def try_lab(student):
    """The first `lab` sets up. Its kernel finds the course, and `%pip` installs into `.venv`."""
    wheel = student.folder / "notebooks/homework-1-py3-none-any.whl"
    write_wheel(wheel)
    run_first_cell(student, f"%pip install --no-index {wheel.name}", "import homework")
    wheel.unlink()
    venv = student.folder / ".venv"
    (record,) = venv.rglob("jupyterlab-*.dist-info/INSTALLER")
    assert (record.parents[1] / "homework.py").is_file(), "%pip has installed outside .venv"
    size = megabytes(venv)
    if sys.platform == "linux":
        assert size <= MOST_MEGABYTES, f".venv has {size} MB"
    return f"{record.read_text('utf-8').strip()} installed {size} MB; the first cell and %pip run"


def try_editor(student):
    """VS Code starts the Python of `.venv` in the notebook's folder, without `lab`."""
    editor = dataclasses.replace(student, folder=student.folder / "notebooks")
    code = "import json, dslab; from dslab import Lab; print(json.dumps(dslab.__file__))"
    found = Path(json.loads(editor.run(student.program("python"), "-c", code)))
    assert found.samefile(student.folder / "dslab/__init__.py"), found
    return "the Python of .venv finds the course from another folder"


def try_nbval(student):
    """Plain nbval skips the exercise, and names a line that fails it. The README's line passes an answer."""
    said = student.run(student.program("pytest"), "--nbval", FIRST)
    assert "not answered yet: start-echo." in said and "1 skipped" in said, said
    program, *arguments = grading_line(said)
    failed = student.run(student.folder / program, *arguments, status=1)
    assert "1 failed" in failed, failed
    program, *arguments = grading_line()
    with answered(student, RIGHT):
        passed = student.run(student.program(program.removeprefix(".venv/bin/")), *arguments)
    assert "not answered" not in passed, passed
    return re.search(r"\d+ passed", said)[0] + "; the grading line fails, then passes"


def expect_grade(student, answer, points, verdict, *options):
    with answered(student, answer):
        said = student.dslab("grade", FIRST, *options, seconds=GRADING_SECONDS)
    assert f"You have {points} of 1 visible point" in said and verdict in said, said


def try_grade(student):
    expect_grade(student, RIGHT, 1, "command: passed")
    expect_grade(student, WRONG, 0, "command: wrong")
    if WINDOWS:  # without a sandbox, the check itself stops the loop
        expect_grade(student, ENDLESS, 0, "a loop that never ends")
    else:
        expect_grade(student, ENDLESS, 0, "command: timeout", "--timeout", "2")
    return "1 of 1; a wrong and an endless answer get 0"


def try_update(student):
    """The lecturer corrects a text in the notebook that the student has answered."""
    newer = student.folder.with_name(PUBLISHED)
    text = next(cell for cell in read_cells(newer / FIRST) if cell["cell_type"] == "markdown")
    corrected = "".join(text["source"]) + "\n\nA correction."
    write_cell(newer / FIRST, text["id"], corrected)
    with answered(student, RIGHT):
        said = student.dslab("update", newer)
        sources = {cell["id"]: "".join(cell["source"]) for cell in read_cells(student.folder / FIRST)}
    assert sources[text["id"]] == corrected and RIGHT in sources[EXERCISE], said
    return "brings a correction, and keeps the answer"


def try_doctor(student):
    said = student.dslab("doctor")
    assert ".venv is ready" in said and "could not be tested" not in said, said
    if WINDOWS:
        assert "python3 -m" not in said and "fetch kafka" not in said, said
    return ".venv is ready"


def try_icloud(student):
    """iCloud marks all of `.venv` as hidden, and Python then skips the link to the course. One `lab` must mend that."""
    student.run("chflags", "-R", "hidden", ".venv")
    run_first_cell(student)
    try_editor(student)
    try_nbval(student)
    return "the first cell and nbval run although .venv is hidden"


def play_steps(terminal, steps):
    """Take the steps in turn, and print the result and the seconds of each."""
    for step in steps:
        began = time.monotonic()
        result = step(terminal)
        print(f"{step.__name__.removeprefix('try_')}: {result} ({time.monotonic() - began:.0f} s)", flush=True)


def play_day():
    steps = [try_lab, try_editor, try_nbval, try_grade, try_update, try_doctor]
    if sys.platform == "darwin":
        steps.append(try_icloud)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the server is ended then, too
    print(f"Python {platform.python_version()} on {sys.platform}, with {locale.getpreferredencoding()}", flush=True)
    with tempfile.TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as scratch:
        home = Path(scratch).resolve() / "OneDrive - Université"
        # PYTHONPATH and PYTHONUTF8 would hide the faults that the day looks for.
        variables = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
        variables |= {f"JUPYTER_{kind}_DIR": str(home / kind) for kind in ("CONFIG", "DATA", "RUNTIME")}
        student = Terminal(home / "my course", sys._base_executable, variables)
        Terminal(ROOT, student.python, variables).dslab("release", "--course", home / PUBLISHED)
        shutil.copytree(home / PUBLISHED, student.folder)
        play_steps(student, steps)


if __name__ == "__main__":
    play_day()
