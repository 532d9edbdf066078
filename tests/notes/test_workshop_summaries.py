"""Each lesson of a workshop ends with "In short", so that no conclusion stands only inside a folded answer."""

import re

import pytest

from dslab.authoring.folders import is_workshop
from tests.sections import SHIPPED, section, shipped

WORKSHOPS = [name for name in SHIPPED if not name[0].isdigit()]
# The playground teaches no lesson, and the lessons of `clocks` are parts, whose summaries test_notes.py checks.
WITHOUT_LESSONS = ("playground", "clocks")
PRACTICE_FOR_THE_QUIZ = "## Practise for the quiz"


@pytest.mark.parametrize("name", [name for name in WORKSHOPS if name not in WITHOUT_LESSONS])
def test_each_lesson_ends_with_a_summary(name):
    source = shipped(section(name))
    assert is_workshop(source.path)
    lessons = [cells for cells in source.numbered.values() if PRACTICE_FOR_THE_QUIZ not in cells[0].text]
    assert lessons
    for cells in lessons:
        places = [at for at, cell in enumerate(cells) if re.search(r"^### In short$", cell.text, re.MULTILINE)]
        assert len(places) == 1, f'the lesson that begins with {cells[0].name} needs one "In short"'
        later = [cell.name for cell in cells[places[0] + 1 :] if "reading" not in cell.tags]
        assert not later, 'only the reading may follow "In short"'
