"""A copy of a checkout whose course has one part, with a token in each secret, and the outputs of one semester."""

import io
import json
import os
import shutil
import subprocess
import sys
import zipfile
from collections import Counter
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from tests.commands.careless.oracle import token

LESSON = f"""# %% [markdown] name="half-why" tags=["why"]
# ## More than half
#
# Servers vote, {token("lesson")}.

# %% name="half-demo" tags=["explain"]
print(5 // 2)

# %% [markdown] name="half-statement" tags=["exercise"]
# ### Exercise: count the votes (8 minutes)
#
# Return the size of a majority.

# %% name="half-exercise" tags=["exercise"]
def needed(servers):
    ### BEGIN SOLUTION
    {token("solution")} = servers // 2
    return {token("solution")} + 1
    ### END SOLUTION

# %% name="half-mutant-half" tags=["mutant"] property="Four"
def needed(servers):
    return servers // 2  # {token("mutant")}

# %% name="half-mutant-all" tags=["mutant"] property="Four"
def needed(servers):
    return servers

# %% name="half-mutant-one" tags=["mutant"] property="Four"
def needed(servers):
    return 1

# %% name="half-check" tags=["check"] points=2 title="Four servers"
import dslab
dslab.judge_calls("half", needed, [("Four vote.", (4,), 3)])

# %% name="half-hidden" tags=["hidden"] points=1 title="Other sizes"
import dslab
dslab.judge_calls("half", needed, [("Ten vote, {token("hidden")}.", (10,), 6)])

# %% [markdown] name="half-reflect" tags=["reflect"]
# Why can't two candidates both win?

# %% [markdown] name="half-scheme" tags=["solution"]
# Any two majorities share a server, and that server votes only once, {token("scheme")}.
"""
TOML = 'workshops = []\n\n[[section]]\nname = "12-own"\nparts = ["half"]\n'
SEMESTER = 'class = "class.csv"\n\n[[work]]\nname = "Sheet"\nreports = "outputs/reports"\nweight = 15\n'
STUDENTS = [token("student", number) for number in range(3)]
_NOT_COPIED = (".git", ".venv", ".jupyter", ".test-reports", ".hypothesis", ".*_cache", "notebooks", "tests", "dist")


class Result(NamedTuple):
    status: int
    said: str


def zipped(files):
    with zipfile.ZipFile(data := io.BytesIO(), "w") as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return data.getvalue()


def copy(source, target):
    """Copies a file or a folder."""
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.is_dir():
        shutil.copytree(source, target)
    else:
        shutil.copy(source, target)


class Course:
    """The lecturer's folders. `desk` is for all that lies outside the course, such as the release."""

    def __init__(self, checkout, work):
        self.checkout, self.work = checkout, work
        self.root, self.desk, self.outputs = work / "course", work / "desk", work / "outputs"
        self.notebooks = self.root / "notebooks"
        self.notebook = self.notebooks / "12-own.ipynb"
        self.toml = self.notebooks / "source/course.toml"
        self.lesson = self.notebooks / "source/12_own/half/lesson.py"
        self.environment = os.environ | {"PYTHONPATH": str(self.root), "PYTHONDONTWRITEBYTECODE": ""}
        self.seconds = Counter()
        self.terminal = None

    def run(self, *arguments):
        print(json.dumps([*map(str, arguments)]), file=self.terminal.stdin, flush=True)
        status, said, seconds = json.loads(self.terminal.stdout.readline())
        self.seconds[arguments[0]] += seconds
        return Result(status, said)

    def must_run(self, *arguments):
        result = self.run(*arguments)
        assert result.status == 0, result.said

    def changeable(self):
        """Returns all that a history may change: everything but the package's code."""
        beside_package = [path for path in sorted(self.root.iterdir()) if path.name != "dslab"]
        return [*beside_package, self.root / "dslab/notebooks.sha256", self.desk]

    def save(self):
        self.saved = {path: self.work / "saved" / path.name for path in self.changeable()}
        for path, saved in self.saved.items():
            copy(path, saved)

    def reset(self):
        for path in self.changeable():
            if path.is_dir():
                shutil.rmtree(path)
            else:
                path.unlink()
        for path, saved in self.saved.items():
            copy(saved, path)

    def edited(self, cell_id, text):
        """Returns the students' notebook, with this text below the first line of a cell."""
        notebook = json.loads(self.notebook.read_bytes())
        cell = next(cell for cell in notebook["cells"] if cell["id"] == cell_id)
        cell["source"] = "".join(cell["source"]).split("\n")[0] + "\n" + text
        return json.dumps(notebook).encode()


def write_browser_files(course):
    """Writes what only a browser makes, in the same formats: a hand-in, a class's hand-ins and a marker's file."""
    answer = f"from rule import most\ndef needed(servers):\n    return most(servers)  # {token('answer')}"
    files = {"12-own.ipynb": course.edited("half-exercise", answer), "rule.py": "def most(n):\n    return 1 + n // 2\n"}
    from_mac = {f"12-own/{name}": text for name, text in files.items()} | {"__MACOSX/12-own/._12-own.ipynb": "\0\5"}
    hand_ins = {
        f"{STUDENTS[0]}/12-own.zip": zipped(files),
        f"{STUDENTS[1]}/12-own.zip": zipped(from_mac),
        f"{STUDENTS[2]}/12-own.zip": zipped(files),
        f"{STUDENTS[2]}/12-own.ipynb": files["12-own.ipynb"],
    }
    (course.outputs / "12-own.zip").write_bytes(zipped(files))
    (course.outputs / "class.zip").write_bytes(zipped(hand_ins))
    mark = {"scheme": "5f", "rows": [1, 0], "other": 0, "remark": token("remark"), "done": True, "at": 1}
    marks = {"format": "dslab-marks", "schema": 1, "assignment": "midterm", "key": "9c", "marker": "A"}
    marks |= {"marks": {"3e": mark}, "weights": {}, "flags": {}}
    (course.outputs / "marks-midterm-A.json").write_text(json.dumps(marks, indent=1), "utf-8")


def teach_a_semester(course):
    """Fills `course.outputs` with what the commands really write."""
    outputs, students = course.outputs, course.work / "class.csv"
    rows = "".join(f"{student},{student},{student}@example.org,\n" for student in STUDENTS)
    students.write_text("name,login,email,Sheet\n" + rows, "utf-8")
    (course.work / "semester.toml").write_text(SEMESTER, "utf-8")
    course.must_run("build", "--instructor", outputs / "instructor")
    write_browser_files(course)
    grading = ["--assignment", outputs / "instructor/12-own.ipynb", "--workers", "1", "--allow-reduced"]
    graded = course.run("grade", outputs / "class.zip", *grading, "--out", outputs / "reports")
    assert (outputs / "reports/grades.csv").exists(), graded.said
    course.must_run("semester", course.work / "semester.toml", "--out", outputs / "final-marks")
    course.must_run("gradebook", outputs / "reports", students, "--column", "Sheet", "--out", outputs / "filled.csv")
    exam = ["--students", students, "--seed", f"a long phrase with {token('exam')}", "--course", token("exam", 1)]
    questions = ["--notebooks", course.checkout / "notebooks", "--topics", "framing"]
    course.must_run("exam", "midterm", *exam, *questions, "--out", outputs / "midterm")


def link_subpackages(course):
    """Replaces the package's folders by links, which Python follows and a release does not.

    No history changes their 2,000 files, and searching them would take most of its time.
    """
    (course.work / "dslab/widgets").mkdir(parents=True)
    for path in [*course.root.glob("dslab/*"), *course.root.glob("dslab/widgets/*")]:
        # A site needs the extension, and the package finds its course from the real path of common/.
        if path.is_dir() and path.name not in ("widgets", "labextensions", "common"):
            path.symlink_to(path.rename(course.work / path.relative_to(course.root)))


@contextmanager
def small_course(checkout, work, whole_package=False):
    """Yields a built course in the empty folder `work`. Its commands run the code of `checkout`."""
    course = Course(checkout.resolve(), work.resolve())
    for path in course.checkout.iterdir():
        if not any(map(path.match, _NOT_COPIED)):
            copy(path, course.root / path.name)
    for folder in (course.lesson.parent, course.desk, work / "terminal"):
        folder.mkdir(parents=True)
    course.lesson.write_text(LESSON, "utf-8")
    course.toml.write_text(TOML, "utf-8")
    command = [sys.executable, "-uP", Path(__file__).with_name("terminal.py"), course.work / "terminal"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, cwd=course.root, env=course.environment, **pipes) as course.terminal:
        course.must_run("build", "--changed")
        teach_a_semester(course)
        if not whole_package:
            link_subpackages(course)
        course.save()
        yield course
