"""A file that was handed in instead of a notebook is named, and a platform's own files are not."""

import zipfile

import pytest

from dslab.grading.reading.discovery import find_hand_ins, notes_on_unread

NAMED = ["ONeill_Sean.pdf", "homework.html", "Li Wei.rar"]
OTHERS = [
    "anna.ipynb",
    "anna.pdf",
    "benbo_56_78_week.ipynb",
    "benbo_56_79_report.pdf",
    "weisszoe_12_34_week.html",
    "index.html",
    "._x.pdf",
    "g.csv",
]


@pytest.mark.parametrize("given", ["class", "class.zip"])
def test_a_document_without_a_notebook_is_named(tmp_path, given):
    (tmp_path / "class").mkdir()
    with zipfile.ZipFile(tmp_path / "class.zip", "w") as archive:
        for name in NAMED + OTHERS:
            (tmp_path / "class" / name).write_text("{}")
            archive.writestr(name, "{}")
    unread = []
    found = find_hand_ins([tmp_path / given], unread.append)
    assert len(found) == 3
    assert [hand_in.name for hand_in in found if hand_in.problem] == ["weisszoe_12_34_week.html"]
    (note,) = notes_on_unread(unread)
    assert [name for name in NAMED + OTHERS if name in note] == NAMED
