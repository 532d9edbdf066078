"""The side panel: its ticks, its hand-ins, and the student's place on the next day."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from .accessibility import axe_violations
from .test_next_day import ANSWER, course, day, open_notebook, save  # noqa: F401

IS_AT = "(id) => window.jupyterapp?.shell.currentWidget?.content?.activeCell?.model.id === id"
COMMAND = "async ([name, args]) => { await window.jupyterapp.commands.execute(name, args); }"
TYPE = """(code) => window.jupyterapp.shell.currentWidget.content.widgets
  .find(({ model }) => model.id === 'start-echo-exercise').model.sharedModel.setSource(code)"""
RIGHT = "def echo_back(command):  # «é»  \n\n    return command\n"
PLACE = {"path": "01-introduction.ipynb", "cell": "bound-the-clock-exercise"}


@pytest.mark.timeout(600)  # two servers, on a busy machine
def test_ticks_hand_ins_and_the_place_come_back_without_a_kernel(page: Page, course: Path, axe: Path):  # noqa: F811
    panel = page.locator("#dslab-course")
    tick = panel.locator('[title^="answer a message"]')
    (course / "notebooks" / "workshops" / "any-language.ipynb").unlink()
    with day(course) as address:
        open_notebook(page, address.format("00-start-here"))
        expect(panel.get_by_role("button", name="Start the course")).to_be_visible()
        page.evaluate(ANSWER, ["start-echo", RIGHT])
        expect(tick).to_have_text("✓")
        for code, sign in (("echo_back = None", "?"), (RIGHT, "✓")):
            page.evaluate(TYPE, code)
            expect(tick).to_have_text(sign)
        save(page)
        page.route("**/api/sessions?*", lambda route: route.request.method == "POST" or route.continue_())
        panel.get_by_text("Week 3").press("Enter")
        unfolded = panel.locator("details[open]")  # the workshop is also listed under "Guides"
        expect(unfolded.get_by_role("button", name="any-language.ipynb is not in your folder")).to_be_disabled()
        panel.get_by_role("button", name="1.7").press("Enter")
        expect(panel.get_by_role("button", name="Continue in 1.7")).to_be_visible()
        with page.expect_response(lambda response: PLACE["cell"] in (response.request.post_data or "")
                                  and "dslab-place" in response.url):
            page.evaluate(COMMAND, ["dslab:go-to", PLACE])
        page.evaluate(COMMAND, ["dslab:note-hand-in", {"path": PLACE["path"], "points": 3, "of": 40}])
        assert not page.evaluate("() => window.jupyterapp.shell.currentWidget.context.model.dirty")
        page.reload()
        page.wait_for_function(IS_AT, arg=PLACE["cell"])
        page.evaluate("() => { sessionStorage.clear(); localStorage.clear(); }")
    with day(course) as address:
        page.goto(address.replace("/tree/{}.ipynb", "/workspaces/empty"))
        expect(tick).to_have_text("✓")
        expect(panel).to_contain_text("with 3 of 40 visible points. You must upload it yourself.")
        page.add_script_tag(path=axe)
        assert axe_violations(page, "#dslab-course") == []
        panel.get_by_role("button", name="Continue in 1.7").click()
        page.wait_for_function(IS_AT, arg=PLACE["cell"])
        expect(page.locator(".jp-Cell.jp-mod-active")).to_be_in_viewport()
        page.locator(".jp-Cell.jp-mod-active .cm-content").press("x")
        expect(panel).to_contain_text("You have changed the notebook since then.")
        with page.expect_response(lambda response: '\\"closed\\":true' in (response.request.post_data or "")):
            page.get_by_role("tab", name="File Browser").click()
        assert json.loads((course / "notebooks" / "data" / "dslab-place.json").read_text())["last"] == "01-introduction"
