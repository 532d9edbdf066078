"""Each lesson of a workshop ends with "In short", so that no conclusion stands only inside a folded answer."""

import re

import pytest

from dslab.authoring.folders import is_workshop
from tests.sections import SHIPPED, section, shipped

WORKSHOPS = [name for name in SHIPPED if not name[0].isdigit()]
# The playground teaches no lesson, and the lessons of `clocks` are parts, whose summaries test_notes.py checks.
WITHOUT_LESSONS = ("playground", "clocks")
PRACTICE_FOR_THE_QUIZ = "## Practise for the quiz"
HEADING = "### In short"
SENTENCE_END = re.compile(r'[.?]"?(?:\s|$)')


@pytest.mark.parametrize("name", [name for name in WORKSHOPS if name not in WITHOUT_LESSONS])
def test_each_lesson_ends_with_a_summary(name):
    source = shipped(section(name))
    assert is_workshop(source.path)
    lessons = [cells for cells in source.numbered.values() if PRACTICE_FOR_THE_QUIZ not in cells[0].text]
    assert lessons
    for cells in lessons:
        summaries = [cell for cell in cells if cell.text.startswith(HEADING)]
        assert len(summaries) == 1, f'the lesson that begins with {cells[0].name} needs one "In short"'
        [summary] = summaries
        assert summary.name.endswith("-summary")
        assert "reflect" in summary.tags, summary.name
        assert len(SENTENCE_END.findall(summary.text)) in (2, 3), f"{summary.name} needs two or three sentences"
        later = [cell.name for cell in cells[cells.index(summary) + 1 :] if "reading" not in cell.tags]
        assert not later, 'only the reading may follow "In short"'
