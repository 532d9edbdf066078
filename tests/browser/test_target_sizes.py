"""On the lanes, the pointer finds the nearest message. The performed steps notice a target that is too small."""

import pytest

from .edits import message_on_lanes
from .perform_steps import TARGET_SIZE, Student


def test_a_click_beside_an_arrow_opens_its_menu(page):
    Student(page, "lost-play", plays_first=True)
    reply = message_on_lanes(page, "n1", "c1")
    x, y = reply.locator(".ds-lane-shaft").evaluate("""shaft => {
      const { x, y } = shaft.getPointAtLength(0.75 * shaft.getTotalLength()).matrixTransform(shaft.getScreenCTM());
      return [x, y];
    }""")
    assert 24 <= reply.evaluate(TARGET_SIZE, {"wanted": 60, "isDragged": False}) < 60
    page.mouse.click(x, y + 11)
    assert page.get_by_role("menu").is_visible()
    assert "is-selected" in reply.get_attribute("class")


def test_a_step_with_a_small_target_fails(page):
    student = Student(page, "lease-play")
    page.add_style_tag(content=".dslab-node > g { scale: 0.2 }")
    with pytest.raises(AssertionError, match=r"is only \d+ px wide"):
        student.perform(0, "click TARGET; Pause")
