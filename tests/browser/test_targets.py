"""A step marks what it acts on until the gesture is made. test_performed_steps.py checks the marks of every lesson."""

from playwright.sync_api import expect

from .beside_python import answer
from .edits import lift_head, message_on_lanes
from .perform_steps import MARKED, Student
from .tabs import choose_item


def act_on(student, node, verb):
    student._click(node)
    student._press(verb)
    answer(student.page, student.lab)


def test_a_mark_stays_until_its_own_server_is_acted_on_and_returns_after_undo(page):
    student = Student(page, "lease-play")
    act_on(student, "n1", "Pause")
    expect(page.locator(MARKED)).to_have_attribute("data-node", "n3")
    act_on(student, "n3", "Pause")
    expect(page.locator(MARKED)).to_have_count(0)
    student._press("Undo")
    answer(page, student.lab)
    expect(page.locator(MARKED)).to_have_attribute("data-node", "n3")
    choose_item(page, "Hide the instructions")
    expect(page.locator(MARKED)).to_have_count(0)


def test_nothing_is_marked_while_a_prediction_is_open(page):
    class Undecided(Student):
        def _predict(self):
            pass

    student = Undecided(page, "order-predict")
    assert page.locator(MARKED).count() == 0
    Student._predict(student)
    expect(page.locator(MARKED)).to_have_attribute("data-node", "b1")


def test_the_key_focuses_a_described_arrow(page):
    Student(page, "election-break")
    page.locator(".dslab-lab").press("n")
    arrow = message_on_lanes(page, "n3", "n2")
    expect(arrow).to_be_focused()
    expect(arrow).to_have_accessible_description(
        "in transit from 10 to 20 ms. "
        "Marked for this step: the message from n3 to n2. It should arrive below “timer” at n2."
    )


def test_letting_go_at_the_marked_place_completes_the_step(page):
    student = Student(page, "election-break")
    lift_head(page, message_on_lanes(page, "n3", "n2"), lambda: answer(page, student.lab))
    box = page.locator(".ds-lane-lifted > .ds-target > path").bounding_box()
    page.mouse.move(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2, steps=3)
    page.mouse.up()
    answer(page, student.lab)
    assert student.watch(step=0).ticked == [0]
    expect(page.locator(".ds-target")).to_have_count(0)


def test_enter_on_a_marked_point_of_a_lane_opens_its_menu(page):
    student = Student(page, "rpc-break")
    page.locator(".dslab-lab").press("n")
    page.keyboard.press("Enter")
    student._press("Crash and restart")
    answer(page, student.lab)
    assert student.watch(step=0).ticked == [0]
