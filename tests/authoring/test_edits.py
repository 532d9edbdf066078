"""The build keeps what a person typed into a built file, and copies nothing else."""

import errno
import json
import os
import subprocess

import pytest

from dslab.authoring import cli, edits
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, notebook_place
from dslab.authoring.generated import FILES
from dslab.authoring.lint.stale import why_stale

NAME = "01-small-sum.ipynb"
EDITS = {
    "text": lambda cells: cells[0].update(source="Mine"),
    "added": lambda cells: cells.insert(2, {"cell_type": "raw", "id": "new", "metadata": {}, "source": "Mine"}),
    "attachment": lambda cells: cells[0].update(attachments={"a.png": {"image/png": "Mine"}}),
    "deleted": lambda cells: cells.pop(1),
    "moved": lambda cells: cells.reverse(),
    "damaged": lambda cells: cells.append("Mine"),
}


@pytest.fixture(autouse=True)
def no_kernel(monkeypatch):
    monkeypatch.setattr(cli, "execute", lambda notebook, _, **__: notebook)


@pytest.fixture(params=["student", "instructor"])
def built(request, course):
    """A built notebook, and the arguments that build it again."""
    arguments = ["--changed"] if request.param == "student" else ["--instructor", str(course / "out")]
    build(course, *arguments)
    return next(course.rglob(NAME)), arguments


def build(course, *arguments):
    assert cli.main(["--notebooks", str(course), *arguments]) == 0


def save(path, edit):
    notebook = json.loads(path.read_bytes())
    edit(notebook["cells"])
    path.write_text(json.dumps(notebook), "utf-8")
    return path.read_bytes()


def change_source(course):
    source = course / "source/01_small_sum.py"
    source.write_text(source.read_text("utf-8").replace("**Goal**", "**Goal** now"), "utf-8")


def copies(course):
    return [path.read_bytes() for path in sorted(course.glob("source/kept/[!.]*"))] + list(course.rglob("*.kept"))


@pytest.mark.parametrize("edit", EDITS)
def test_every_edit_gets_a_copy_of_its_own(course, built, edit, capsys):
    path, arguments = built
    saved = []
    for source_changes in (True, False):
        saved.append(save(path, EDITS[edit]))
        if source_changes:
            change_source(course)
        build(course, *arguments)
        assert copies(course) == saved and b"Mine" not in path.read_bytes()
        assert "01_small_sum.py" in capsys.readouterr().out.partition("is kept as")[2]


def test_running_and_a_changed_source_cause_no_copy(course, built):
    def run(cells):
        cells[1].update(execution_count=7, outputs=[{"output_type": "stream", "name": "stdout", "text": "7"}])
        cells[1]["metadata"].update(scrolled=True, tags=[])
        cells.append(cells[1] | {"id": "empty", "source": []})

    path, arguments = built
    save(path, run)
    change_source(course)
    build(course, *arguments)
    assert not copies(course) and b"** now" in path.read_bytes()


def test_edited_is_told_from_older(course):
    build(course)
    assert why_stale(course) is None
    change_source(course)
    assert "older than its source" in why_stale(course)
    saved = save(course / NAME, EDITS["added"])
    assert "was edited" in why_stale(course) and "01_small_sum.py, line 5" in why_stale(course)
    (course / edits.BUILT).unlink()
    assert "may have been edited" in why_stale(course)
    build(course)
    assert saved in copies(course) and why_stale(course) is None


def test_only_the_tables_of_the_index_are_the_builds(course):
    index = course / "README.md"
    (course / "source/course.toml").write_text('[[section]]\nname = "01-small-sum"\n[outcomes]\n1 = "Add"\n', "utf-8")
    index.write_text("Hello\n<!-- generated: outcomes -->\n<!-- end -->\n", "utf-8")
    build(course)
    index.write_text(index.read_text("utf-8").replace("Hello", "Welcome"), "utf-8")
    (course / "source/course.toml").write_text('[[section]]\nname = "01-small-sum"\n[outcomes]\n1 = "Sum"\n', "utf-8")
    build(course)
    assert not copies(course)
    index.write_bytes(saved := index.read_bytes().replace(b"<!-- end", b"Mine\n<!-- end"))
    (course / "data/cells.json").write_bytes(b"Mine too")
    build(course)
    assert set(copies(course)) == {saved, b"Mine too"} and b"Welcome" in index.read_bytes()


def test_a_notebook_stays_if_its_copy_does_not_fit(course, monkeypatch, capsys):
    def full(*_):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    build(course)
    saved = save(course / NAME, EDITS["text"])
    monkeypatch.setattr(edits, "replace_file", full)
    assert cli.main(["--notebooks", str(course)]) == 2 and (course / NAME).read_bytes() == saved
    (sentence,) = capsys.readouterr().err.splitlines()
    assert "the disk is full" in sentence


def test_the_committed_record_is_that_of_the_committed_files():
    for place in (*FILES, *map(notebook_place, all_sources_in())):
        if (NOTEBOOKS / place).is_file():
            digests = edits.digests_of(place, (NOTEBOOKS / place).read_bytes())
            assert digests in edits.last_built(NOTEBOOKS, place), f"{place}: build it, and commit {edits.BUILT}"


@pytest.mark.parametrize("had_record", [True, False])
@pytest.mark.parametrize("corrected", ["**Goal**", "Two numbers"])
def test_merging_an_edition_is_not_called_an_edit(course, had_record, corrected, capsys):
    def git(*words):
        command = ["git", "-c", "user.name=Lecturer", "-c", "user.email=lecturer@example.org", *words]
        subprocess.run(command, cwd=course, capture_output=True, check=words[0] != "merge")

    def commit(text, with_record):
        source.write_text(text, "utf-8")
        build(course)
        if not with_record:
            (course / edits.BUILT).unlink()
        git("add", "-A")
        git("commit", "-m", "Build")

    source = course / "source/01_small_sum.py"
    first = source.read_text("utf-8")
    adapted = first.replace("**one** result", "our result") + '\n# %% [markdown] name="sum-own"\n# Ours.\n'
    git("init", "-b", "own")
    commit(first, had_record)
    git("checkout", "-b", "edition")
    commit(first.replace(corrected, corrected + " now"), True)
    git("checkout", "own")
    commit(adapted, had_record)
    git("merge", "--no-edit", "edition")
    source.write_text(adapted.replace(corrected, corrected + " now"), "utf-8")
    capsys.readouterr()
    build(course)
    said = capsys.readouterr().out
    assert "was edited" not in said and (f"{NAME} was merged" in said) == (corrected == "Two numbers")
    assert why_stale(course) is None and "<<<" not in (course / edits.BUILT).read_text("utf-8")


def test_a_saved_answer_to_a_prediction_needs_a_build_but_no_copy(course, text):
    (course / "source/01_small_sum.py").write_text(text.replace('["play"]', '["predict"]'), "utf-8")
    build(course)
    outputs = [{"output_type": "stream", "name": "stdout", "text": "7"}]
    save(course / NAME, lambda cells: cells[1].update(outputs=outputs))
    assert why_stale(course) is None
    save(course / NAME, lambda cells: cells[2].update(outputs=outputs))
    assert "should predict" in why_stale(course)
    build(course, "--changed")
    assert why_stale(course) is None and not copies(course)
