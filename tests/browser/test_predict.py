"""From the question to its outcome, in a lab that talks to a real Lab in this process."""

import pytest
from playwright.sync_api import Page, expect

from .accessibility import axe_violations
from .course_labs import course_questions
from .predictions import answer
from .tabs import choose_item, open_details, open_tab
from .test_strip import press, show


@pytest.mark.notebook("02-consensus")
def test_answer_change_play_and_look_back(page: Page, axe):
    ((_, lab),) = course_questions("raft-predict-commit")
    lab.spec = {**lab.spec, "speed": 1}
    start, right = str(lab.spec["start_us"]), lab._predict.option(lab._predict.right)
    show(page, lab)
    page.add_script_tag(path=axe)
    root, play = page.locator(".dslab-lab"), page.locator("[data-control=play]")

    def violations():
        return axe_violations(page, ".ds-predict")

    open_details(page)
    expect(page.locator(".ds-log")).to_be_visible()
    assert violations() == []
    press(page, "Certain")
    expect(page.get_by_role("alert")).to_have_text("Choose an answer first.")
    last = root.get_attribute("data-event")
    page.locator("[data-control=stepback]").click()
    expect(root).to_have_attribute("data-event", str(int(last) - 1))
    for _ in range(3):
        page.keyboard.press(".")
    expect(root).to_have_attribute("data-event", last)

    answer(page, right[0], "A guess")
    expect(play).to_be_focused()
    expect(page.locator("p.ds-notice:visible")).to_have_count(0)
    press(page, "Change")
    answer(page, "yes")
    open_tab(page, "spacetime")
    play.click()
    expect(page.locator(".ds-reply")).to_contain_text(["Not as you predicted. You said: Yes", right[1]])
    expect(page.locator(".ds-outcome")).to_be_visible()
    expect(root).to_have_attribute("data-playing", "false")
    expect(root).to_have_attribute("data-time-us", str(lab.spec["predict"]["reveal_us"]))
    assert (lab.prediction["choice"], lab.prediction["confidence"]) == ("yes", 3)

    expect(page.locator(".ds-question")).to_be_hidden()
    expect(page.locator(".ds-headline")).to_be_hidden()
    assert violations() == []
    press(page, "Why?")
    expect(page.locator(".ds-question")).to_be_visible()
    expect(page.locator(".ds-causes")).to_contain_text("n5")
    assert violations() == []
    page.get_by_role("button", name="The moment of the question").click()
    expect(root).to_have_attribute("data-time-us", start)
    expect(page.locator(".ds-asked")).to_be_visible()
    press(page, "Close the question")
    expect(page.locator(".ds-say p")).to_be_visible()
    choose_item(page, "Question")
    expect(page.locator(".ds-outcome")).to_be_visible()
