"""The course's Markdown pages open rendered, whereas a student's own Markdown files open in the editor."""

import pytest

from .assertions import expect
from .test_next_day import course, day, open_notebook  # noqa: F401  (course is a fixture)

pytestmark = pytest.mark.timeout(600)

OPEN = "(path) => void jupyterapp.commands.execute('docmanager:open', { path })"  # as a double click does


def test_only_the_pages_of_the_course_open_rendered(page, course):  # noqa: F811
    (course / "notebooks/revision.md").write_text("# Revision sheet", "utf-8")
    (course / "notebooks/my-revision.md").write_text("# My notes", "utf-8")
    with day(course) as address:
        open_notebook(page, address.format("00-start-here"))
        page.evaluate(OPEN, "revision.md")
        expect(page.locator(".jp-MarkdownViewer:visible h1")).to_contain_text("Revision sheet")
        page.evaluate(OPEN, "my-revision.md")
        expect(page.locator(".jp-FileEditor:visible")).to_contain_text("# My notes")
        page.goto("about:blank")
