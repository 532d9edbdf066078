"""The first notebook in Notebook 7, which the server of JupyterLab also serves."""

from __future__ import annotations

from collections.abc import Iterator

import nbformat
import pytest
from playwright.sync_api import Page

from .assertions import expect
from .conftest import ROOT
from .test_first_minute import crash_the_leader

NOTEBOOK = "seven.ipynb"


@pytest.fixture
def seven(page: Page, lab_url: str) -> Iterator[Page]:
    """A copy of the first notebook, not trusted; its kernel ends with the test."""
    book = nbformat.read(ROOT / "notebooks" / "00-start-here.ipynb", as_version=4)
    page.request.get(f"{lab_url}/tree")
    headers = {"X-XSRFToken": next(one["value"] for one in page.context.cookies() if one["name"] == "_xsrf")}
    page.request.put(f"{lab_url}/api/contents/{NOTEBOOK}", headers=headers, data={"type": "notebook", "content": book})
    page.goto(f"{lab_url}/notebooks/{NOTEBOOK}")
    yield page
    for session in page.request.get(f"{lab_url}/api/sessions").json():
        if session["path"] == NOTEBOOK:
            page.request.delete(f"{lab_url}/api/sessions/{session['id']}", headers=headers)


def test_a_saved_lab_plays_a_check_answers_and_the_glossary_opens(seven: Page):
    expect(seven.locator(".dslab-saved img")).to_be_visible()
    seven.locator(".dslab-saved img").click()
    crash_the_leader(seven.locator(".dslab-lab").first)

    seven.locator(".cm-content", has_text="def echo_back").click()
    seven.keyboard.press("ControlOrMeta+a")
    seven.keyboard.insert_text('def echo_back(command): return "hello"')  # wrong, so that other tests find no tick
    seven.get_by_role("button", name="Check my answer").click()
    expect(seven.locator('.dslab-card[aria-label="Result of the check"]')).to_contain_text("Not right yet.")

    seven.locator("p", has_text="Your attempts are not counted").click(button="right")
    with seven.context.expect_page() as opened:
        seven.get_by_role("menuitem", name="Open the glossary").click()
    opened.value.wait_for_url("**/glossary.md", wait_until="commit")
