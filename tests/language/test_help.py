"""Shift-Tab shows help for every function, class and method of ours that students see in a notebook."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from used_names import has_help, used_names

from dslab.authoring.cells import SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.protocols.raft import steps

COURSE = read_course(NOTEBOOKS)
IMPORTS = "from dslab.protocols.raft import steps\nBase = steps.Skeleton"


def without_help(cells):
    return sorted(name for name, thing in used_names(cells).items() if not has_help(thing))


def notebook(kind, text, *tags):
    return [SourceCell("code", "imports", IMPORTS, 1, ()), SourceCell(kind, "planted", text, 4, tags)]


@pytest.mark.parametrize("path", COURSE.sources, ids=lambda path: path.stem)
def test_every_name_that_students_see_has_help(path):
    missing = without_help(read_source(path, COURSE, whole=True).cells)
    assert not missing, f"write a docstring that says what each of these does, takes and returns: {missing}"


@pytest.mark.parametrize(
    ("thing", "name", "kind", "text"),
    [
        (steps.electing, "electing", "code", "steps.electing(Base)"),
        (steps.Elected, "Elected", "code", "class Mine(steps.Elected): ..."),
        (steps.Skeleton.term_at, "Skeleton.term_at", "code", "server.term_at(1)"),
        (steps.Skeleton.term_at, "Skeleton.term_at", "markdown", "Call `self.term_at(index)`."),
        (steps.Skeleton.redirect, "Skeleton.redirect", "markdown", "Call `redirect(client, m)`."),
    ],
)
def test_a_planted_lack_of_help_is_found(monkeypatch, thing, name, kind, text):
    assert without_help(notebook(kind, text)) == []
    monkeypatch.setattr(thing, "__doc__", None)
    assert without_help(notebook(kind, text)) == [f"dslab.protocols.raft.steps:{name}"]
    assert without_help(notebook(kind, text, "solution")) == []
