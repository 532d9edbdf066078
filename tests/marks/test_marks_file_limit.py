"""A marker's file has one limit, on the page and in commands."""

import json

import pytest

from dslab.common.limits import MARKS_FILE_BYTES, MB
from dslab.common.places import PACKAGE
from dslab.marks.marking.files import Decisions
from dslab.marks.platforms.tables import GradebookError

EMPTY = json.dumps({"format": "dslab-marks", "schema": 1, "marker": "A", "marks": {}})


def test_page_and_command_have_the_same_limit():
    script = (PACKAGE / "marks/templates/marking/marks_file.js").read_text("utf-8")
    assert f"LARGEST_FILE_MB = {MARKS_FILE_BYTES // MB};" in script
    assert "marked by A: 0" in Decisions().read("a.json", EMPTY.ljust(MARKS_FILE_BYTES), "", set())
    with pytest.raises(GradebookError, match="larger than 20 MB"):
        Decisions().read("a.json", EMPTY.ljust(MARKS_FILE_BYTES + 1), "", set())


def test_a_file_of_brackets_is_refused():
    with pytest.raises(GradebookError, match="damaged"):
        Decisions().read("a.json", EMPTY[:-1] + ', "more": [' + "{}," * MB + "0]}", "", set())
