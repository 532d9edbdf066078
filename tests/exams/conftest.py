"""These tests examine the full course, whatever course.toml chooses. test_syllabus.py has other choices."""

import pytest

from dslab.common.contents import COURSE_DATA, read_contents
from dslab.exams import syllabus
from tests.exams.courses import contents_of


@pytest.fixture(autouse=True, scope="module")
def full_course():
    def read(folder):
        return read_contents(folder) if folder and (folder / COURSE_DATA).exists() else contents_of()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(syllabus, "read_contents", read)
        yield
