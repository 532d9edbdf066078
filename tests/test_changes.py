"""`test --changed`: what Git says has changed, and which tests that can affect."""

import subprocess

import pytest

from dslab.commands.setup.environment import SetupError
from dslab.commands.test import changed_files
from tests.changes import Changes, loads_anything
from tests.places import ROOT

TREE = {
    "dslab/__init__.py": "HOME = {'Lab': 'dslab.widgets.lab'}",
    "dslab/__main__.py": "",
    "dslab/sim/__init__.py": "from .node import Node",
    "dslab/sim/node.py": "'''It knows nothing of dslab.live.process.'''",
    "dslab/protocols/ring/__init__.py": "from ...sim import Node",
    "dslab/protocols/raft/__init__.py": "def late():\n    from ..gone import x",
    "dslab/widgets/__init__.py": "from . import lab",
    "dslab/widgets/lab.py": "FOLDER = 'static'",
    "dslab/live/process.py": "",
    "dslab/live/members.py": "command = ['-m', 'dslab.live.process']",
    "dslab/grading/cli.py": "from ..marks import report_pages",
    "dslab/marks/report_pages.py": "FOLDER = 'templates'",
    "dslab/grading/student_process/wire_format.py": "",
    "notebooks/source/01_one/ring/lesson.py": "import dslab\ndslab.ring.cluster(3)\nopen('data/table.csv')",
    "notebooks/source/workshops/two_more.py": "from dslab import Lab",
    "tests/a/helper.py": "from dslab.live import members",
    "tests/a/test_helped.py": "import helper",
    "tests/a/test_raft.py": "from dslab.protocols import raft",
    "tests/a/test_cell.py": "CELL = 'import os\\nfrom dslab import (\\n  Node, Lab)'",
    "tests/a/test_command.py": "run(['-m', 'dslab', 'grade'])\nopen('README.md')",
    "tests/a/test_wire.py": "import dslab.grading.student_process.wire_format\nINPUTS / 'histories'",
    "tests/a/test_one.py": "section('01-one')",
    "tests/a/test_each.py": "sources_in()",
    "tests/b/conftest.py": "from dslab.protocols import raft",
    "tests/b/test_fixture.py": "",
    "tests/live/test_mirror.py": "",
    "tests/manuals/test_links.py": "",
}
TESTS = {file.removesuffix(".py").partition("test_")[2]: file for file in TREE if "/test_" in file}


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    folder = tmp_path_factory.mktemp("tree")
    for name, text in TREE.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    return folder


@pytest.mark.parametrize(("changed", "affected"), [
    ("dslab/sim/node.py", "cell one each"),
    ("dslab/protocols/ring/__init__.py", "one each"),
    ("dslab/protocols/gone.py", "raft fixture"),
    ("dslab/widgets/lab.py", "cell each"),
    ("dslab/widgets/static/lab.js", ""),
    ("dslab/live/process.py", "helped mirror"),
    ("dslab/marks/report_pages.py", "command"),
    ("dslab/marks/templates/page.html", "command"),
    ("dslab/docs/README.md", "command links"),
    ("dslab/docs/exams.md", "links"),
    ("notebooks/source/01_one/ring/lesson.py", "one each"),
    ("notebooks/source/01_one/ring/part.toml", "one each"),
    ("notebooks/source/01_one/gone/lesson.py", "one each"),
    ("notebooks/source/course.toml", "one each"),
    ("notebooks/workshops/two-more.ipynb", "each"),
    ("notebooks/data/table.csv", "one each"),
    ("dslab/notebooks.sha256", ""),
    ("tests/a/helper.py", "helped"),
    ("tests/a/test_wire.py", "wire"),
    ("tests/inputs/histories/new.edn", "wire"),
    ("LICENSE", ""),
    ("requirements.txt", " ".join(TESTS)),
])
def test_a_change_affects_the_tests_that_reach_it_and_no_others(root, changed, affected):
    changes = Changes(root, [changed])
    assert {name for name, file in TESTS.items() if changes.affect(file)} == set(affected.split())


@pytest.mark.parametrize(("changed", "affected"), [
    ("notebooks/source/01_one/ring/lesson.py", ["01-one"]), ("dslab/widgets/lab.py", ["two-more"]),
    ("tests/a/test_each.py", ["01-one", "two-more"]),
])
def test_a_test_of_one_notebook_depends_on_no_other(root, changed, affected):
    changes = Changes(root, [changed])
    assert [name for name in ("01-one", "two-more") if changes.affect(TESTS["each"], (name,))] == affected


def test_scripts_and_styles_affect_what_runs_in_a_browser(root):
    for file in ("dslab/widgets/static/lab.js", "dslab/exams/static/exam.css"):
        assert Changes(root, [file]).affect(TESTS["wire"], in_browser=True)
    assert not Changes(root, ["dslab/live/process.py"]).affect(TESTS["wire"], in_browser=True)


@pytest.mark.slow
def test_every_module_of_the_package_is_reached_by_a_test():
    """If one is not, it is loaded in a way that changes.py does not know, or nothing tests it."""
    changes = Changes(ROOT, [])
    tests = {file for file in changes.python if file.startswith("tests/") and not loads_anything(ROOT / file)}
    found = waiting = tests.union(*map(changes.uses, changes.sources.values()))
    while waiting := {file for one in waiting for file in changes.uses(one) if file.startswith("dslab/")} - found:
        found |= waiting
    assert sorted(file for file in changes.python - found if file.startswith("dslab/")) == [
        "dslab/project/skeleton/service.py"]  # it is copied, not imported


@pytest.mark.needs("git")
def test_changes_count_whether_or_not_they_are_committed(tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false",
                        *arguments], cwd=tmp_path, check=True, capture_output=True)

    with pytest.raises(SetupError, match="needs Git and a clone"):
        changed_files("", tmp_path)
    git("init", "-b", "main")
    for name in ("kept", "edited", "moved", ".gitignore"):
        (tmp_path / name).write_text(f"ignored\n{name * 2}")
    git("add", ".")
    git("commit", "-m", "first")
    assert changed_files("", tmp_path) == []
    git("switch", "-c", "work")
    git("mv", "moved", "arrived")
    git("commit", "-m", "second")
    for name in ("edited", "new größe", "ignored"):
        (tmp_path / name).write_text("other")
    assert changed_files("", tmp_path) == changed_files("HEAD~1", tmp_path) == [
        "arrived", "edited", "moved", "new größe"]
    assert changed_files("HEAD", tmp_path) == ["edited", "new größe"]
    for wrong in ("nowhere", "--output=x"):
        with pytest.raises(SetupError, match=f"does not recognise '{wrong}'"):
            changed_files(wrong, tmp_path)
