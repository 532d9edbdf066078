"""A lecturer's file reaches students only if something that they get names it, or if public.txt lists it."""

import json
import shutil

import pytest

from dslab.authoring import cli
from dslab.commands.main import main
from dslab.publishing.lab.site import given_out
from dslab.release import release
from dslab.release.files import CourseError, names_below
from dslab.release.selection.decision import NOT_NAMED
from tests.places import ROOT
from tests.release.releases import release_course
from tests.release.test_selection import put, select
from tests.release.test_solutions import build_unrun

LESSON = """\
# %% [markdown] name="delay-why" tags=["why"]
# ## Delays
#
# ![Two servers.](pictures/map.png)

# %% name="delay-setup"
from questions.delay import DELAYS

# %% [markdown] name="delay-scheme" tags=["solution"]
# Compare with [my table](data/worked.csv).
"""
PART = {
    "notebooks/pictures/map.png": b"\x89PNG",
    "notebooks/data/delays.csv": "ms\n12\n",
    "notebooks/questions/delay.py": 'DELAYS = open("data/delays.csv").read()\n',
}
COURSE = '[[section]]\nname = "11-own"\nparts = ["delay"]\n'
DRAFT = '# %% [markdown] name="resit-title"\n# # Resit\n\n# %% name="resit-demo"\nopen("data/worked.csv")\n'


@pytest.fixture
def root(tmp_path):
    sources = {"notebooks/source/11_own/delay/lesson.py": LESSON, "notebooks/source/course.toml": COURSE}
    sources["notebooks/source/11_own/delay/part.toml"] = 'number = "11.1"'
    root = put(tmp_path / "root", sources | PART | {"notebooks/data/worked.csv": "ms\n7\n"})
    build_unrun(root / "notebooks")
    return root


WHOLE = {*PART, "notebooks/11-own.ipynb", "notebooks/data/course.json", "notebooks/data/outline.json"}


@pytest.mark.parametrize("flags", [[], ["--notebooks-only"]])
def test_a_part_goes_out_whole_and_stray_files_are_named_and_stay(root, tmp_path, monkeypatch, capsys, flags):
    shutil.copytree(ROOT / "tests/inputs/stray-files", root / "notebooks", dirs_exist_ok=True)
    monkeypatch.setattr(release, "ROOT", root)
    assert main(["release", "--course", str(tmp_path / "out"), *flags]) == 0
    assert set(names_below(tmp_path / "out", "notebooks")) == WHOLE
    assert {f"notebooks/{name}" for name in given_out(root / "notebooks")} == WHOLE
    printed = capsys.readouterr().out
    for name in ("my_solutions.py", "private-notes.txt", "resit-draft.md", "upload_settings.py"):
        assert f"notebooks/{name}: {NOT_NAMED}" in printed
    assert "add its path as a line of notebooks/source/public.txt" in printed


def test_a_draft_that_was_once_built_leaves_with_its_files_and_its_place_in_the_contents(root, tmp_path):
    listed = {"notebooks/source/course.toml": f'workshops = ["resit"]\n{COURSE}'}
    put(root, listed | {"notebooks/source/workshops/resit.py": DRAFT, "notebooks/workshops/data/worked.csv": "7"})
    build_unrun(root / "notebooks")
    assert "notebooks/workshops/data/worked.csv" in release_course(root, tmp_path / "out", package=False)
    put(root, {"notebooks/source/course.toml": COURSE})
    with pytest.raises(CourseError, match=r"does not list notebooks/workshops/resit\.ipynb"):
        release_course(root, tmp_path / "out", package=False)
    build_unrun(root / "notebooks")
    assert {f"notebooks/{name}" for name in given_out(root / "notebooks")} == WHOLE
    assert not any(b"Resit" in data for data in release_course(root, tmp_path / "out", package=False).values())


@pytest.mark.slow
def test_a_draft_can_be_built_by_its_name_and_is_not_released(root, tmp_path, monkeypatch, capsys):
    put(root, {"notebooks/source/12_resit.py": DRAFT})
    assert cli.main(["--notebooks", str(root / "notebooks"), "12-resit"]) == 0
    assert (root / "notebooks/12-resit.ipynb").exists()
    monkeypatch.setattr(release, "ROOT", root)
    assert main(["release", "--course", str(tmp_path / "out")]) == 0
    assert "notebooks/12-resit.ipynb: course.toml does not list it" in capsys.readouterr().out
    released = [path.read_bytes() for path in (tmp_path / "out").rglob("*.*")]
    assert not any(b"Resit" in data or b"ms\n7" in data or b"worked.csv" in data for data in released)


HINTED = """
# %% [markdown] name="delay-statement" tags=["exercise"]
# ### Exercise: the delay (5 minutes)

# %% name="delay-exercise" tags=["exercise"] learned="You can read a table."
def delay():
    ### BEGIN SOLUTION
    return 12
    ### END SOLUTION

# %% [markdown] name="delay-hints" tags=["hints"]
# 1. Which column has the delays?
# 2. Look at `data/example.csv`.

# %% name="delay-mutant-zero" tags=["mutant"] property="delay-check"
def delay():
    return 0

# %% name="delay-mutant-seconds" tags=["mutant"] property="delay-check"
def delay():
    return 0.012

# %% name="delay-check" tags=["check"] points=1 title="The delay"
assert delay() == 12
"""


def test_students_get_a_file_that_only_a_hint_names(root):
    put(root, {"notebooks/source/11_own/delay/lesson.py": LESSON + HINTED, "notebooks/data/example.csv": "ms\n3\n"})
    build_unrun(root / "notebooks")
    assert {f"notebooks/{name}" for name in given_out(root / "notebooks")} >= {*PART, "notebooks/data/example.csv"}


def test_students_get_the_module_beside_a_script_that_a_cell_runs(tmp_path):
    wanted = {"notebooks/scripts/server.py": "import wire", "notebooks/scripts/wire.py": ""}
    files = wanted | {"notebooks/scripts/key.py": ""}
    assert given(tmp_path, "code", "%run scripts/server.py", files) == wanted.keys()


def given(root, kind, text, files):
    """Return which of these files students get beside a notebook that has one cell."""
    cell = {"cell_type": kind, "id": "own-cell", "source": text}
    notebook = {"cells": [cell], "metadata": {"dslab": {"kind": "student", "name": "11-own"}}}
    put(root, {"notebooks/11-own.ipynb": json.dumps(notebook)} | files)
    return set(select(root, ["notebooks", "dslab", "binder", ".readme", "README.md"]).own)


NEIGHBOURS = [
    "a.csv",
    "data/a.csv",
    "data/b.csv",
    "workshops/a.csv",
    "tools.py",
    "lib/tools.py",
    "lib/key.py",
    "a b.md",
]


@pytest.mark.parametrize(
    ("kind", "text", "expected"),
    [
        ("code", 'open("./a.csv")', ["a.csv"]),
        ("code", 'print("Rows: " + open("a.csv").read())', ["a.csv"]),
        ("code", 'DATA = Path("data")\n(DATA / "a.csv").read_text()', ["data/a.csv"]),
        ("code", 'os.path.join("data", "a.csv")', ["data/a.csv"]),
        ("code", 'folder = "data"\nopen(f"{folder}/a.csv")', ["data/a.csv"]),
        ("code", "%run tools.py\n!head data/a.csv  # or a.csv", ["tools.py", "data/a.csv"]),
        ("code", "from lib import tools", ["lib/tools.py"]),
        ("markdown", '[Read](a%20b.md#top) <img src="data/a.csv">', ["a b.md", "data/a.csv"]),
        ("markdown", "[Read][1] and open `data/b.csv`.\n\n[1]: <a b.md>", ["a b.md", "data/b.csv"]),
        ("code", '# import tools\nx = 1  # open("a.csv")\n"""See a.csv and data/b.csv."""', []),
        ("code", 'print("data", "lib/"); glob("data/*.csv"); open(f"data/{name}.csv")', []),
        ("code", 'open(folder / "a.csv"); open(folder + "/a.csv"); open("old/a.csv")', []),
        (
            "code",
            'open("a.csv", "w"); table.to_csv("data/a.csv"); Path("data/b.csv").write_text(""); open("a.csv")',
            [],
        ),
        ("code", "%%writefile tools.py\nimport lib.key", []),
        ("markdown", "Save a.csv and `tools.py` in [data](data/), and `import tools` to use `lib.key`.", []),
        ("markdown", "<!-- [old](data/a.csv) --> [web](https://example.org/data/b.csv)", []),
    ],
)
def test_only_a_whole_path_that_is_used_names_a_file(tmp_path, kind, text, expected):
    files = {f"notebooks/{name}": "" for name in NEIGHBOURS}
    assert given(tmp_path, kind, text, files) == {f"notebooks/{name}" for name in expected}


def test_names_are_followed_only_through_files_that_students_get(tmp_path):
    wanted = {
        "notebooks/lib/tools.py": 'from . import more\nPath(__file__).with_name("a.csv")',
        "notebooks/lib/more.py": "",
        "notebooks/lib/a.csv": "",
        "notebooks/week/sheet.md": "![](map.png)",
        "notebooks/week/map.png": "",
        "notebooks/slides/one.pdf": "",
    }
    private = {
        "notebooks/a.csv": "",
        "notebooks/map.png": "",
        "notebooks/diary.md": "[a](a.csv)",
        "notebooks/slides/old.md.bak": "",
        "notebooks/slides/key.md": '# %% name="key" tags=["solution"]\n[a](../a.csv)',
        "README.md": "Run dslab release --course, and read [my diary](notebooks/diary.md).",
        "notebooks/source/public.txt": "notebooks/week/sheet.md\nnotebooks/slides/",
    }
    assert given(tmp_path, "code", "import lib.tools", wanted | private) == wanted.keys()


def test_a_file_that_dslab_does_not_ship_is_the_lecturers_wherever_it_lies(tmp_path):
    wanted = {"dslab/protocols/mine.py": "", "dslab/sim/extra.py": '"""More."""'}
    shipped = {"dslab/sim/__init__.py": 'from . import extra\nREPORT = "dslab/notes.md"'}
    stray = ["dslab/notes.md", "dslab/protocols/key.py", "dslab/docs/resit.md", "binder/token.txt", ".readme/me.gif"]
    files = wanted | shipped | dict.fromkeys(stray, '"""Private."""')
    assert given(tmp_path, "code", "import dslab.protocols.mine", files) == wanted.keys()
    assert select(tmp_path, ["dslab"]).files.keys() == {*shipped, "dslab/sim/extra.py"}
