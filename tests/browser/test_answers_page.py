"""The page of first answers in a real browser: its sheets unfold by the keyboard alone, and fit a projector."""

from dataclasses import replace

import pytest
from playwright.sync_api import expect

from dslab.week.answers.results import Row, Tally
from tests.browser.accessibility import axe_violations
from tests.marks.test_answers_page import MARKUP, page_of, prediction, problem


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    file = tmp_path_factory.mktemp("answers") / "answers.html"
    file.write_text(page_of(problem(), prediction(), problem()), "utf-8")
    return file.as_uri()


def test_the_keyboard_unfolds_a_sheet_and_nothing_is_given_away_early(page, address):
    complaints, requests = [], []
    page.on("console", lambda message: complaints.append(message.text))
    page.on("pageerror", lambda error: complaints.append(str(error)))
    page.on("request", lambda request: requests.append(request.url))
    page.goto(address)
    sheet = page.locator("#sheet-2")
    for key in ("Tab", "Tab", "Enter", "Tab"):
        page.keyboard.press(key)
    expect(page.locator("#ranking h1")).not_to_be_in_viewport()
    assert "Can two elect" in sheet.inner_text() and "of 54" not in sheet.inner_text()
    page.keyboard.press("ArrowRight")
    assert "29 of 54" in sheet.inner_text()
    assert not any(words in sheet.inner_text() for words in ("Right", "majority", "All must vote", "wrong"))
    page.keyboard.press("ArrowRight")
    assert all(words in sheet.inner_text() for words in ("Right", "majority", "All must vote", "wrong: 7 of 54"))
    page.keyboard.press("ArrowRight")
    player = page.frame_locator("iframe")
    expect(player.locator(".dslab-lab")).to_be_visible()
    play = player.locator("[data-control=play]")
    for _ in range(20):
        page.keyboard.press("Tab")
        if play.evaluate("button => button === document.activeElement"):
            break
    page.keyboard.press("Enter")
    expect(player.locator(".dslab-lab")).to_have_attribute("data-playing", "true")
    assert complaints == []
    assert [url for url in requests if not url.startswith((address, "about:srcdoc", "data:"))] == []


@pytest.mark.needs("node")
@pytest.mark.parametrize(("theme", "width", "height"), [("light", 1366, 650), ("dark", 1920, 1080)])
def test_page_down_visits_every_step_and_each_fits_and_is_accessible(browser, address, axe, theme, width, height):
    page = browser.new_page(viewport={"width": width, "height": height}, color_scheme=theme, bypass_csp=True)
    page.goto(address)
    page.add_script_tag(path=axe)
    assert axe_violations(page, "#ranking") == []
    for place, last in ((1, "solution"), (2, "run")):
        sheet = page.locator(f"#sheet-{place}")
        for step in ("question", "answers", "reasons", last):
            page.keyboard.press("PageDown")
            expect(sheet.locator(f"[value={step}]")).to_be_focused()
            assert sheet.bounding_box() == {"x": 0, "y": 0, "width": width, "height": height}
            assert axe_violations(page, f"#sheet-{place}") == []
    page.close()


def test_a_remote_control_plays_the_run_and_goes_on_to_the_next_sheet(page, address):
    page.goto(address)
    page.locator("[value=run]").check()
    lab = page.frame_locator("iframe").locator(".dslab-lab.is-presenting")
    expect(lab).to_have_attribute("data-time-us", "0")
    page.keyboard.press("PageDown")
    expect(lab).not_to_have_attribute("data-time-us", "0")
    lab.press("End")
    page.keyboard.press("PageDown")
    expect(page.locator("#sheet-3 [value=question]")).to_be_focused()
    page.keyboard.press("PageDown")
    assert page.locator("#sheet-3 .tally code:visible").all_inner_texts() == ["False", *MARKUP]
    page.keyboard.press("PageUp")
    expect(page.locator("#sheet-3 [value=question]")).to_be_checked()


def test_a_right_answer_that_nobody_gave_waits_for_the_reasons(page):
    page.set_content(page_of(replace(problem(), tallies=[Tally("the term", {Row("2"): 6, Row("4", True): 0})])))
    for step, shown in (("answers", ["6 of 6"]), ("reasons", ["6 of 6", "0 of 6"])):
        page.locator(f"[value={step}]").check()
        expect(page.locator(".tally .share:visible")).to_have_text(shown)
