"""A source can be edited as a notebook, and an error in a lecturer's judge is told with its line."""

import re

import jupytext
import nbformat
import pytest

from dslab.authoring.cli import main
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.lint.rules import KEYS
from dslab.authoring.source import _parse_cells, read_source
from dslab.common.places import PACKAGE


@pytest.mark.slow
def test_saving_any_shipped_lesson_keeps_all_texts_and_tags(monkeypatch):
    monkeypatch.setattr(nbformat.v4.nbbase, "validate", lambda *_: None)  # of single cells, which is slow
    paths = [path for path in NOTEBOOKS.glob("source/**/*.py") if path.read_text("utf-8").startswith("# %%")]
    assert len(paths) > 50
    for path in paths:
        text = path.read_text("utf-8")
        saved = jupytext.writes(jupytext.reads(text, fmt="py:percent"), fmt="py:percent")
        assert _parse_cells(path, saved) == _parse_cells(path, text), path


def test_jupytext_copies_the_key_in_which_the_editor_saves_a_title():
    editor = (PACKAGE / "widgets/labextensions/dslab/editing.js").read_text("utf-8")
    keys = {"name": "a", re.search(r'VERBATIM = "(.*)"', editor)[1]: 'title="R = 2"', "points": 1}
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("pass", metadata=keys)])
    assert '# %% name="a" title="R = 2" points=1\n' in jupytext.writes(notebook, fmt="py:percent")


def test_the_editor_saves_every_key_of_a_header():
    assert f'"{",".join(KEYS)}"' in (PACKAGE / "widgets/labextensions/dslab/editing.js").read_text("utf-8")


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_new_text_cells_get_names_that_outlast_edits(course, text, newline):
    path = course / "source/01_small_sum.py"
    build = ["--notebooks", str(course), "--instructor", str(course / "out")]
    text += '\n# %% [markdown]\n# New\n\n# %% [markdown] tags=["solution"]\n# New\n\n# %%\n'
    written = text.replace("\n", newline).encode()
    path.write_bytes(written)
    assert main(build) == 0
    assert re.subn(rb' name="text-\w+"', b"", path.read_bytes()) == (written, 2)
    edited = path.read_bytes().replace(b"New", b"Better")
    path.write_bytes(edited)
    assert main(build) == 0
    assert path.read_bytes() == edited
    assert read_source(path).cells[-1].tags == ("solution",)


@pytest.mark.parametrize(
    ("line", "complaint"),
    [
        ("![image.png](attachment:1.png)", "was not saved"),
        ('<img src="attachment:1.png">', "was not saved"),
        ("Jupyter writes `![](attachment:1.png)`.", ""),
        (f"![image.png](data:image/png;base64,{'name+/09' * 40_000})", ""),
    ],
    ids=["link", "html", "quoted", "embedded"],
)
def test_a_picture_that_was_not_saved_stops_the_build(course, text, capfd, line, complaint):
    (course / "source/01_small_sum.py").write_text(f"{text}\n# %% [markdown]\n# {line}\n", "utf-8")
    assert main(["--notebooks", str(course), "--instructor", str(course / "out")]) == bool(complaint)
    assert complaint in capfd.readouterr().err


@pytest.mark.slow
def test_an_error_in_a_judge_is_told_with_file_and_line(course, text, capfd):
    (course / "my_judge.py").write_text("def judge():\n    return [][3]\n", "utf-8")
    (course / "source/public.txt").write_text("notebooks/my_judge.py\n", "utf-8")
    slip = '    return os.environ["state"]'
    text = text.replace("import os\n", f"import os\nimport my_judge as dslab_own\n\ndef dslab_judge():\n{slip}\n")
    text = text.replace('builtins.print("right")', "dslab_own.judge()")
    text = text.replace("assert add(1001", "dslab_judge()\nassert add(1001")
    (course / "source/01_small_sum.py").write_text(text, "utf-8")
    assert main(["--notebooks", str(course), "--check"]) == 1
    said = capfd.readouterr().err
    assert f"KeyError: 'state' (at 01_small_sum.py, line {text.splitlines().index(slip) + 1})" in said
    assert "out of range (at my_judge.py, line 2)" in said
