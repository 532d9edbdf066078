"""Files beside a notebook go where it goes; test_readme.py takes one through the build, nbval and the grader."""

from __future__ import annotations

import nbformat

from dslab.authoring import cli
from dslab.authoring.beside import files_beside
from dslab.authoring.execute import ExecutionError
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.proofs import leaks
from dslab.authoring.source import read_source
from dslab.common.outputs import RECORD
from dslab.marks.reports_folder import written_in
from dslab.release import assignment as release


def test_the_instructor_gets_the_newest_questions_and_no_source(course, text):
    """`release` would hand on what lies there."""
    uses = text.replace("import os\n", 'import os, sum_questions\nkind = "source"\n')
    (course / "source" / "01_small_sum.py").write_text(uses, "utf-8")
    (course / "other_questions.py").write_text("")
    (course / "source" / "public.txt").write_text("notebooks/sum_questions.py")
    for version in ("ASKED = 1", "ASKED = 2"):
        (course / "sum_questions.py").write_text(version)
        assert cli.main(["--notebooks", str(course), "--instructor", str(course / "out")]) == 0
        assert (course / "out" / "sum_questions.py").read_text() == version
    written = sorted(path.name for path in (course / "out").glob("[!.]*"))
    assert written == ["01-small-sum.ipynb", "01-small-sum.public.txt", "sum_questions.py"]


def test_a_solution_in_a_file_beside_the_notebook_is_a_leak(course, text):
    """Students can open that file."""
    (course / "source" / "01_small_sum.py").write_text(text.replace("import os\n", "import sum_questions\n"), "utf-8")
    (course / "sum_questions.py").write_text("the_sum_of_both_numbers = a + b")
    (course / "source" / "public.txt").write_text("notebooks/sum_questions.py")
    source = read_source(course / "source" / "01_small_sum.py")
    (leak,) = leaks(source, student_notebook(source), files_beside(source))
    assert 'is in the file "sum_questions.py"' in leak


def test_a_module_among_the_sources_is_told_where_it_belongs(course, monkeypatch, capsys):
    """That is where an author puts it first."""
    def execute(*_, **__):
        raise ExecutionError("sum-setup", "raises ModuleNotFoundError: No module named 'sum_questions'")

    (course / "source" / "sum_questions.py").write_text("")
    monkeypatch.setattr(cli, "execute", execute)
    assert cli.main(["--notebooks", str(course)]) == 1
    assert f"move sum_questions.py to {course.resolve()} and list it" in capsys.readouterr().err


def test_the_instructors_folder_loses_nothing(course, capsys):
    """A stranger's file is refused, an edited copy is kept, and a folder without a record is taken over."""
    out = course / "out"
    arguments = ["--notebooks", str(course), "--instructor", str(out)]
    out.mkdir()
    notebook = out / "01-small-sum.ipynb"
    notebook.write_text("my own")
    assert cli.main(arguments) == 2 and notebook.read_text() == "my own"
    assert "a file that dslab did not write" in capsys.readouterr().err
    notebook.unlink()
    assert cli.main(arguments) == 0
    built = notebook.read_bytes()
    for recorded, kept in ((True, "01-small-sum.1.ipynb"), (False, "01-small-sum.2.ipynb")):
        notebook.write_bytes(edited := built.replace(b"Two numbers", kept.encode()))
        if not recorded:
            (out / RECORD).unlink()
        assert cli.main(arguments) == 0
        assert (notebook.read_bytes(), (course / "source/kept" / kept).read_bytes()) == (built, edited)
    assert cli.main(arguments) == 0 and capsys.readouterr().out.endswith("unchanged\n")


def test_a_release_replaces_no_instructors_notebook(course, capsys):
    """Nor is its folder taken for one of reports when a student hands all of it in."""
    for name in ("one", "two"):
        assert cli.main(["--notebooks", str(course), "--instructor", str(course / name)]) == 0
    one, two = (course / name / "01-small-sum.ipynb" for name in ("one", "two"))
    for _ in ("with its record", "without"):
        assert release.main([str(one), "--out", str(two.parent)]) == 2 and two.read_bytes() == one.read_bytes()
        (two.parent / RECORD).unlink(missing_ok=True)
    assert release.main([str(one), "--out", str(course / "given")]) == 0
    assert written_in(course / "given") is None and written_in(one.parent) == {one.name, "01-small-sum.public.txt"}


def test_a_build_keeps_the_answers_in_a_notebook(course, monkeypatch):
    """An author has tried the exercises in place."""
    monkeypatch.setattr(cli, "execute", lambda notebook, _, **__: notebook)
    assert cli.main(["--notebooks", str(course)]) == 0
    path = course / "01-small-sum.ipynb"
    notebook = nbformat.read(path, as_version=4)
    next(cell for cell in notebook.cells if cell.metadata.get("dslab", {}).get("stub")).source = "mine = 1"
    nbformat.write(notebook, path)
    assert cli.main(["--notebooks", str(course)]) == 0
    assert "mine = 1" in (course / "source/kept/01-small-sum.1.ipynb").read_text()
    assert "mine = 1" not in path.read_text()
