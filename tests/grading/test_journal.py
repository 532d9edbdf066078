"""What is finished is found again, if it still holds."""

from __future__ import annotations

import pytest

from dslab.common.outputs import OutputError
from dslab.marks import journal
from dslab.marks.journal import Journal


def test_a_finished_hand_in_is_found_as_it_was_kept(course, tmp_path, monkeypatch):
    """With every sign that JSON can hold; not by another version of the grader."""
    result = {"json": {"name": "anna"}, "answers": {"add": "\ud800\x00é"}, "runs": {}, "junit": ""}
    kept = Journal(tmp_path / "finished", course.assignment, (10.0, ("user",)))
    key = kept.key("anna", b"bytes")
    assert kept.find("anna", key) is None
    assert kept.keep("anna", key, result, 1.23456) == (result, 1.235) == kept.find("anna", key)
    assert [file.name for file in (tmp_path / "finished").iterdir()] == ["anna.json"]
    with pytest.raises(OutputError, match="another run"):
        Journal(tmp_path / "finished", course.assignment, ())
    kept.close()
    monkeypatch.setattr(journal, "grader_version", lambda: "newer")
    newer = Journal(tmp_path / "finished", course.assignment, (10.0, ("user",)))
    assert newer.key("anna", b"bytes") != key and newer.find("anna", newer.key("anna", b"bytes")) is None
    newer.close()


def test_the_version_of_python_counts_and_its_build_does_not(monkeypatch, tmp_path):
    """The workers of a cluster seldom have their Python from the same compiler."""
    monkeypatch.setattr(journal, "PACKAGE", tmp_path)
    version = journal.grader_version.__wrapped__
    here = version()
    monkeypatch.setattr("sys.version", journal.sys.version + " [another compiler]")
    assert version() == here
    monkeypatch.setattr(journal, "python_version", lambda: "cpython 3.99.0")
    assert version() != here
