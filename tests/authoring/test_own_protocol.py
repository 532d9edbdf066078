"""A lecturer adds a protocol with nothing but the manual: an exercise that repairs a class, and a proof that plays."""

import os
import shutil
import sys
from pathlib import Path
from runpy import run_path

import nbformat
import pytest

from dslab import show_without
from dslab.authoring import cli
from dslab.widgets import without
from tests.manuals.pages import PAGES, blocks
from tests.places import ROOT

VIEWSTAMPED = ROOT / "tests" / "inputs" / "viewstamped"
PROOF_SECTION = PAGES["dslab/docs/writing-exercises.md"].partition("## A proof that plays")[2].partition("\n## ")[0]

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]


@pytest.fixture(autouse=True)
def _in_an_empty_course(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(ROOT), prepend=os.pathsep)


def build(*arguments):
    return cli.main([*arguments, "--notebooks", "notebooks"])


def new_part(name):
    """Start a course with this one part, and return the paths of its module and its lesson."""
    assert build("--new-part", f"11-own/{name}") == 0
    Path("notebooks/source/course.toml").write_text(f'[[section]]\nname = "11-own"\nparts = ["{name}"]\n')
    return Path(f"notebooks/questions/{name}.py"), Path(f"notebooks/source/11_own/{name}/lesson.py")


def test_a_repair_that_keeps_lines_of_its_base_class_passes(capfd):
    module, lesson = new_part("viewstamped")
    shutil.copy(VIEWSTAMPED / "viewstamped.py", module)
    shutil.copy(VIEWSTAMPED / "lesson.py", lesson)
    assert build() == 0
    assert build("--check") == 0
    assert "1 exercise and 2 mutants verified" in capfd.readouterr().out


def test_a_base_class_that_solves_the_exercise_is_refused(capfd):
    module, lesson = new_part("ring")
    handler = """class Right(Member):
    def on_elect(self, sender, m):
        if m.number >= self.number:
            self.pass_on(Elected(m.number) if m.number == self.number else m)
"""
    module.write_text(f"{module.read_text('utf-8')}\n{handler}", "utf-8")
    lesson.write_text(lesson.read_text("utf-8").replace("Server(Member)", "Server(dslab_given.Right)", 1), "utf-8")
    assert build() == 0
    assert build("--check") == 1
    assert 'the base class dslab_given.Right passes every check of "ring"' in "".join(capfd.readouterr())


def test_the_manuals_proof_plays(monkeypatch, capsys):
    library = blocks(PAGES["dslab/docs/using-the-library.md"], "python")
    repaired = next(block for block in library if "class DurableVoter" in block).partition("repaired =")[0]
    code = "\n".join([library[0], repaired, *blocks(PROOF_SECTION, "python")])
    (notes,) = blocks(PROOF_SECTION, "text")
    module, lesson = new_part("votes")
    module.write_text(code, "utf-8")
    lesson.write_text(f'# %% [markdown] name="votes-why" tags=["why"]\n# ## Votes\n\n{notes}', "utf-8")
    assert build() == 0
    cells = {cell.id: cell for cell in nbformat.read("notebooks/11-own.ipynb", 4).cells}
    printed = " ".join(cells["votes-without"].outputs[0].text.split())
    assert "step 1 fails: n1 has voted twice. Theorem 11.1.1 fails too." in printed

    names = run_path(str(module))
    monkeypatch.chdir("notebooks")
    words = without._notes(names["PROOF"])
    assert "**Theorem 11.1.1.**" in words["proof"]
    assert words["assumptions"]["R2"] == "A server keeps its `choice` on disk."
    assert words["without"]["R2"][1] == "step 1"
    capsys.readouterr()
    show_without(names["PROOF"], "R2", keep=True)
    assert without.ALL_HOLD in capsys.readouterr().out
