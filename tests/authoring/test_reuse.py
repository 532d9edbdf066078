"""`build --changed` runs only what a change can reach, and writes the same bytes as a full build."""

import gc
import re
import shutil
import subprocess
import sys

import nbformat
import pytest

from dslab.authoring import cli, last_build, reuse
from dslab.authoring.reuse import cells_needed
from dslab.common.places import PACKAGE

from .conftest import SOURCE

OPENING = """\
# %% [markdown] name="sums-title"
# # Sums
#
# <!-- parts -->

# %% name="sums-progress" tags=["explain"]
from dslab import progress

progress("01-sums")
"""
HINTS = """
# %% [markdown] name="sum-add-hints" tags=["hints"]
# 1. Think of plus.
# 2. Use both numbers.
# 3. Return the sum.
"""
ADDING = SOURCE.replace("# # Sums", "# ## Adding").replace("import os\n\n", "") + HINTS
GREETING = """\
# %% [markdown] name="greet-why" tags=["why"]
# ## Greeting
# A server says hello.

# %% name="greet-setup"
import dslab
from questions import greeting

# %% name="greet-predict" tags=["predict"]
print(greeting.WORD)

# %% name="greet-play" tags=["play"]
greeting.WORD, dslab.echo.__doc__[:20]
"""
COUNTING = """\
# %% [markdown] name="count-why" tags=["why"]
# ## Counting

# %% name="count-play" tags=["play"]
max(1, 2)
"""
FILES = {
    "source/course.toml": '[[section]]\nname = "01-sums"\nparts = ["adding", "greeting", "counting"]\n',
    "source/public.txt": "notebooks/questions/greeting.py\n",
    "source/01_sums/opening.py": OPENING,
    "source/01_sums/adding/lesson.py": ADDING,
    "source/01_sums/greeting/lesson.py": GREETING,
    "source/01_sums/counting/lesson.py": COUNTING,
    "questions/greeting.py": 'WORD = "hello"\n',
    "data/table.csv": "1,2\n",
}
ADD, GREET, COUNT = (f"source/01_sums/{name}/lesson.py" for name in ("adding", "greeting", "counting"))
NOTEBOOK = "01-sums.ipynb"
ALL = {"sums", "sum", "greet", "count"}  # the opening and the parts, by the first word of their cells' names


def write_course(folder):
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    return folder


def edit(file, old, new):
    text = file.read_text("utf-8")
    assert old in text
    file.write_text(text.replace(old, new), "utf-8")


@pytest.fixture
def folder(tmp_path):
    return write_course(tmp_path / "notebooks")


def builder(folder, monkeypatch, execute):
    """Returns a function that builds, and returns the parts that ran."""
    ran = set()

    def watch(notebook, *arguments, **options):
        ran.update(cell.id.partition("-")[0] for cell in cli.running(notebook.cells))
        execute(notebook, *arguments, **options)

    def build(*arguments, status=0):
        ran.clear()
        assert cli.main(["--notebooks", str(folder), *arguments]) == status
        return set(ran)

    monkeypatch.setattr(cli, "execute", watch)
    return build


@pytest.fixture
def build(folder, monkeypatch):
    return builder(folder, monkeypatch, cli.execute)


@pytest.fixture
def dry_build(folder, monkeypatch, tmp_path):
    """The same without a kernel, after a first build. A small folder stands in for the package."""
    (tmp_path / "package").mkdir()
    monkeypatch.setattr(last_build, "PACKAGE", tmp_path / "package")
    build = builder(folder, monkeypatch, lambda *_, **__: None)
    assert build("--changed") == ALL
    return build


EDITS = {
    "a word": (GREET, "says hello", "says goodbye", set()),
    "a hint": (ADD, "Think of plus", "Think of a sum", set()),
    "a heading": (ADD, "## Adding", "## Addition", {"sums"}),
    "code": (COUNT, "max(1, 2)", "max(1, 3)", {"sums", "count"}),
    "a new cell": (
        ADD,
        '# %% name="sum-play"',
        '# %% name="sum-new" tags=["play"]\n7\n\n# %% name="sum-play"',
        {"sums", "sum"},
    ),
    "a name that a later part uses": (GREET, "import dslab\n", "import dslab\nmax = min\n", {"sums", "greet", "count"}),
    "a module": ("questions/greeting.py", "hello", "good morning", ALL),
    "a data file": ("data/table.csv", "2", "3", ALL),
}


@pytest.mark.parametrize(("name", "old", "new", "parts"), EDITS.values(), ids=EDITS)
def test_an_edit_runs_only_what_it_can_reach(folder, dry_build, name, old, new, parts):
    edit(folder / name, old, new)
    assert dry_build("--changed") == parts
    assert dry_build("--changed") == set()
    assert dry_build() == ALL


def test_a_name_keeps_the_build_from_other_notebooks(folder, dry_build):
    (folder / "source/02_more.py").write_text(COUNTING.replace("count-", "more-").replace("## ", "# "), "utf-8")
    with (folder / "source/course.toml").open("a", encoding="utf-8") as settings:
        settings.write('[[section]]\nname = "02-more"\n')
    assert "more" in dry_build("--changed")
    edit(folder / "data/table.csv", "2", "3")
    assert dry_build("--changed", "01-sums") == ALL
    assert dry_build("--changed") == {"more"}


@pytest.mark.slow
def test_a_second_build_leaves_no_event_loop_open(build, recwarn):
    build()
    build()
    gc.collect()
    assert not [warning for warning in recwarn if "event loop" in str(warning.message)]


def test_a_current_notebook_is_not_assembled(dry_build, monkeypatch):
    monkeypatch.delattr(reuse, "student_notebook")
    assert dry_build("--changed") == set()


def test_an_edited_drawing_reaches_the_notebook(folder, dry_build):
    drawing = (folder / GREET).with_name("wave.svg")
    drawing.write_text('<svg viewBox="0 0 9 9"><title>A small wave.</title></svg>')
    edit(folder / GREET, "says hello.\n", "says hello.\n#\n# ![](wave.svg)\n")
    dry_build("--changed")
    edit(drawing, "small", "large")
    assert dry_build("--changed") == set()
    assert "A large wave." in (folder / NOTEBOOK).read_text("utf-8")


@pytest.mark.parametrize(
    ("code", "uses_others"),
    [
        ("from dslab.problems import Choice, Problem\nimport math", False),
        ("import dslab, mine", True),
        ("from dslab_extras import rates", True),
        ("rates = open('rates.csv').read()", True),
    ],
)
def test_a_key_or_figure_that_may_use_another_file_is_recognised(code, uses_others):
    assert bool(last_build.USES_OTHER_FILES.search(code)) == uses_others


def test_a_damaged_record_is_no_record(folder, dry_build):
    for file in (folder / "source/__pycache__").iterdir():
        file.write_bytes(file.read_bytes()[:50])
    assert dry_build("--changed") == ALL


def test_a_students_progress_and_another_notebooks_module_are_no_inputs(folder, dry_build):
    edit(folder / GREET, GREETING.partition("hello.\n")[2], "")
    edit(folder / GREET, "Greeting", "Hello")
    edit(folder / "source/01_sums/opening.py", "Sums", "Totals")
    dry_build("--changed")
    for name in (".dslab-progress", "data/dslab-ticks.json", "Untitled.ipynb", "questions/greeting.py"):
        (folder / name).write_text("{}")
    assert dry_build("--changed") == set()


@pytest.mark.slow
def test_changed_writes_the_bytes_of_a_full_build(folder, build):
    build()
    for names in (
        ["a word", "a hint"],
        ["a heading"],
        ["code", "a new cell"],
        ["a name that a later part uses"],
        ["a module"],
    ):
        for name, old, new, _ in map(EDITS.get, names):
            edit(folder / name, old, new)
        build("--changed")
        changed = (folder / NOTEBOOK).read_bytes()
        (folder / NOTEBOOK).unlink()  # or else a build would keep a notebook that differs only in its counters
        build()
        assert changed == (folder / NOTEBOOK).read_bytes(), names


@pytest.mark.slow
def test_no_output_comes_from_a_notebook_that_was_run_and_saved(folder, build):
    build()
    built = (folder / NOTEBOOK).read_bytes()
    notebook = nbformat.read(folder / NOTEBOOK, 4)
    for cell in cli.running(notebook.cells):
        cell.update(execution_count=99, outputs=[nbformat.v4.new_output("stream", text="mine")])
    nbformat.write(notebook, folder / NOTEBOOK)
    assert build("--changed") == set()
    assert (folder / NOTEBOOK).read_bytes() == built


@pytest.mark.slow
def test_an_edit_of_the_package_reaches_the_notebook(folder, tmp_path):
    shutil.copytree(PACKAGE, tmp_path / "dslab")

    def build(*arguments):
        subprocess.run([sys.executable, "-m", "dslab", "build", *arguments], cwd=tmp_path, check=True)
        return (folder / NOTEBOOK).read_bytes()

    build()
    with (tmp_path / "dslab/protocols/echo.py").open("a") as module:
        module.write('__doc__ = "Edited."\n')
    changed = build("--changed")
    (folder / NOTEBOOK).unlink()
    assert b"Edited." in changed and changed == build()


@pytest.mark.parametrize(
    ("earlier", "later", "is_needed"),
    [
        ("from dslab import raft\nlab = raft.cluster()\nlab.x = 1", "from dslab import raft\nlab = 1", False),
        ("from dslab import raft\nraft.Server.timeout = 1", "1", True),
        ("from dslab import (\n    raft,\n)\nraft.ALWAYS.append(1)", "1", True),
        ("import random\nrandom.seed(1)", "import random", True),
        ("class Own: pass", 'import dslab\nMine = dslab.yours_or("Own", int)', True),
        ("total = 1", "total += 1", True),
        ("open('file', 'w')", "1", True),
        ("%config Something.x = 1", "1", True),
        ("from dslab import KafkaLab", "from dslab.lessons.kafka import lessons", True),
        ("import time", "import time", False),
    ],
)
def test_a_part_runs_after_those_that_can_affect_it(earlier, later, is_needed):
    parts = {name: [nbformat.v4.new_code_cell(code, id=name)] for name, code in zip("abc", ["0", earlier, later])}
    assert [cell.id for cell in cells_needed(parts, "c")] == (["a", "b", "c"] if is_needed else ["a", "c"])


def test_no_other_widget_reads_the_generated_files():
    """reuse.py knows which cells show these files. If a new reader's output is saved, teach it that reader too."""
    readers = {
        file.relative_to(PACKAGE).with_suffix("").as_posix()
        for name in ("widgets", "problems", "playground", "lessons", "protocols", "view", "check")
        for file in (PACKAGE / name).rglob("*.py")
        if re.search(r"\b(read_data|read_outline|read_contents|contents_in)\(", file.read_text("utf-8"))
    }
    progress = {f"widgets/progress/{name}" for name in ("files", "first_answers", "mistakes", "restore", "show")}
    notebook = {f"widgets/notebook/{name}" for name in ("missing_names", "originals", "take_away")}
    assert readers == progress | notebook | {
        "widgets/spec",
        "widgets/without",
        "problems/keys",
        "playground/widget_pieces",
    }


@pytest.mark.slow
@pytest.mark.usefixtures("one_grader")
def test_one_part_is_checked_alone(folder, build, capsys):
    build()
    edit(folder / COUNT, "max(1, 2)", "max(1, 3)")
    assert build("--check", "adding") == {"sums", "sum"}
    assert "only part 1.1 was checked, and it matches its source; 1 exercise and 2 mutants" in capsys.readouterr().out

    edit(folder / ADD, "min(a + b, 10)", "a + b")
    assert build("--check", "1.3", status=1) == {"sums", "count"}
    said = capsys.readouterr().err
    assert 'cell "count-play" differs in its text' in said and "mutant" not in said

    edit(folder / GREET, "says hello", "says the_sum_of_both_numbers = a + b")
    build("--check", "1.1", status=1)
    said = capsys.readouterr().err
    assert '"sum-add-mutant-capped" passes every check' in said and '"sum-add-exercise" is in the handout' in said
