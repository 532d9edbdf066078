"""The published front page names every kind of marked work in the course's plan."""

import pytest

from dslab.publishing.front.pages import front_pages


@pytest.mark.slow
@pytest.mark.landing
def test_the_whole_course_has_a_front_page(parts):
    page = front_pages("Systems", "", list(parts.values()), [], lab=False)["index.html"].decode()
    for work in ("Due: the exercises in", "Midterm exam", "Quiz on your own code"):
        assert work in page
