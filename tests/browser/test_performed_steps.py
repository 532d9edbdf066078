"""A student who does what a step says finds it ticked when play stops, and nobody else does."""

from __future__ import annotations

import pytest

from tests.cases import landing_case
from tests.sections import shipped_sources

from .beside_python import answer
from .course_labs import edited_lab
from .edits import lift_head, message_on_lanes
from .perform_steps import ADVICE, BriskStudent, Student, perform_steps
from .step_gestures import DROP_REPLY, GESTURES
from .tabs import choose_item, open_details

SAMPLE = ("lost-play", "chat-play", "time-wall")
# These steps act on the past, so they need not catch a moment.
AFTER_PLAY = (
    "lost-play",
    "lost-own",
    "chat-play",
    "rpc-break",
    "rpc-own",
    "time-play",
    "vector-break",
    "election-break",
    "raft-elect",
    "commit-write",
    "quorum-sizes",
    "quorum-own",
    "transfer-break",
    "spanner-play",
    "flp-ben-or",
)


@pytest.mark.parametrize("name", [landing_case(name) if name in SAMPLE else name for name in GESTURES])
def test_each_step_is_ticked_when_play_stops(page, name):
    perform_steps(page, name)


@pytest.mark.parametrize("name", AFTER_PLAY)
def test_each_step_is_ticked_although_play_was_pressed_first(page, name):
    perform_steps(page, name, play_first=True)


@pytest.mark.parametrize("name", [name for name, steps in GESTURES.items() if len(steps) > 1])
def test_a_brisk_student_gets_every_tick_or_is_told_what_to_do(page, name):
    perform_steps(page, name, brisk=True)


def test_a_step_says_what_to_do_when_play_has_left_no_message_in_the_cluster(page):
    student = Student(page, "chat-server", plays_first=True)
    delay, watch = GESTURES["chat-server"]
    student.perform(0, f"Start over; {delay}")
    student.perform(1, watch)


def test_play_goes_on_when_the_next_request_is_sent_before_the_reply(page):
    student = Student(page, "raft-play")
    partition, first, second, *_ = GESTURES["raft-play"]
    student.perform(0, partition)
    student._turn_to(1)  # and no further, so that the lab still waits for the first reply
    for step, gestures in ((1, first), (2, second)):
        for gesture in gestures.split("; "):
            student._make(gesture, student._text_of(step))
        answer(page, student.lab)
    assert student.state().ticked == [0]
    state = student.watch()
    assert (state.playing, state.ticked) == (False, [0, 1, 2])


@pytest.mark.parametrize("read", [1, 2, 3])
def test_play_stops_after_a_step_however_far_the_student_has_read(page, read):
    student = Student(page, "dead-wait")
    student._press("Play")
    student._turn_to(read)
    state = student.watch(until_ms=1700)  # the next order is sent at 1705 ms
    assert (state.playing, state.ticked) == (False, [0])


def test_an_edit_in_the_past_is_ticked_only_when_its_outcome_has_been_played(page):
    student = Student(page, "flp-ben-or")
    student.perform(0, "play")
    student.perform(1, GESTURES["flp-ben-or"][1])
    for gesture in ("click n3", "Crash together with n2"):
        student._make(gesture, student.texts[2])
    answer(page, student.lab)
    assert student.state().ticked == [0, 1]
    assert student.watch().ticked == [0, 1, 2]


def test_play_stops_once_after_the_last_step(page):
    student = Student(page, "raft-own")
    for step, gestures in enumerate(GESTURES["raft-own"]):
        student.perform(step, gestures)
    later_ms = student.state().ms + 100
    student._press("Play")
    assert student.watch(until_ms=later_ms).ms >= later_ms


def test_the_steps_can_be_repeated_with_the_students_fenced_storage(page):
    cells = (cell for source in shipped_sources() for cell in source.cells)
    solution = next(cell.text for cell in cells if "exercise" in cell.tags and "class FencedStorage" in cell.text)
    call = "Lab(leases.elected.cluster(ask_store=False"
    student = Student(page, "lease-play")
    student._open(edited_lab("lease-play", call, f"{solution}\n{call}, storage=FencedStorage"), student.state())
    for step, gestures in enumerate(GESTURES["lease-play"]):
        student.perform(step, gestures)
    assert student.lab.state()["store"]["value"] == "x=2"


def test_a_student_who_begins_with_the_edit_is_not_sent_back_to_the_earlier_steps(page):
    student = Student(page, "broker-cut")
    student._open(edited_lab("broker-cut", '"all"', "1"), student.state())
    for gesture in ("click b1", "Cut off"):
        student._make(gesture, student.texts[0])
    answer(page, student.lab)
    if 2 not in student.watch().ticked:
        student._press("Play")
    state = student.watch()
    assert (state.shown, 2 in state.ticked, page.locator(ADVICE).count()) == (2, True, 0)


def test_a_line_may_begin_on_the_words_of_the_partition_tool(page):
    student = Student(page, "chord-dht")
    student._press("Partition")
    words, ring = (page.locator(name).first.bounding_box() for name in (".ds-act-words", ".ds-ring-line"))
    x = ring["x"] + 0.45 * ring["width"]
    assert words["x"] < x < words["x"] + words["width"]
    page.mouse.move(x, words["y"] + words["height"] / 2)
    page.mouse.down()
    page.mouse.move(x, ring["y"] + 1.02 * ring["height"], steps=2)
    page.mouse.up()
    answer(page, student.lab)
    assert [action["do"] for action in student.lab.schedule()] == ["partition"]


def test_a_student_who_follows_the_advice_gets_every_tick(page):
    student = BriskStudent(page, "lease-play")
    for step, gestures in enumerate(GESTURES["lease-play"]):
        student.perform(step, gestures)
    assert student.finish().startswith("Step 1 was not finished")
    student._press("Start over")
    answer(page, student.lab)
    for step, gestures in enumerate(GESTURES["lease-play"]):
        Student.perform(student, step, gestures)
    assert student.finish() == ""


def test_a_skipped_step_that_only_lacks_its_gesture_needs_no_fresh_start(page):
    student = Student(page, "raft-play")
    partition, _, request, *_ = GESTURES["raft-play"]
    student.perform(0, partition)
    with pytest.raises(AssertionError, match=r"no tick for \[2\]"):
        student.perform(2, request)
    advice = page.locator(".ds-task-advice:visible")
    assert advice.inner_text().startswith("Step 2 is still open")
    student._press("Previous instruction")
    leader = page.locator(".dslab-node[data-role=leader]:not([data-node=n1])").get_attribute("data-node")
    gestures = f"Request; set Command to x=1; set From to c1; set To to {leader} as the new leader; Send"
    BriskStudent.perform(student, 1, gestures)
    assert student.watch(step=1).ticked == [0, 1, 2]
    assert advice.count() == 0


def test_a_crash_that_comes_too_late_is_undone_as_the_step_says(page):
    student = Student(page, "lost-own")
    drop, crash = GESTURES["lost-own"]
    student.perform(0, drop)
    with pytest.raises(AssertionError, match=r"no tick for \[2\]"):
        student.perform(1, "click n1; Crash and restart")
    student.perform(1, f"Undo; Undo; {crash}")


def test_a_drag_of_the_wrong_commit_is_not_ticked_but_gets_advice(page):
    student = Student(page, "transfer-break")
    advice = page.locator(".ds-task-advice:visible")
    with pytest.raises(AssertionError, match=r"no tick for \[1\]"):
        student.perform(0, "play; watch; drag n1>n2:Commit below timer at n2 as Commit")
    assert advice.inner_text().startswith("Step 1 was not finished")
    student._press("Start over")
    answer(page, student.lab)
    student.perform(0, GESTURES["transfer-break"][0])
    assert advice.count() == 0


def test_a_drag_stops_at_the_split_brain_that_a_second_election_ends(page):
    student = Student(page, "election-break")
    student.perform(0, GESTURES["election-break"][0])
    leaders = page.locator(".dslab-node[aria-label*=', leader']:visible")
    assert (student.state().ms, leaders.count()) == (50, 2)
    student._press("Play")
    student.watch()
    assert leaders.count() == 1


def test_a_second_drag_delays_the_last_message_further(page):
    student = Student(page, "election-break")
    student.perform(0, GESTURES["election-break"][0])
    [first] = student.lab.schedule()
    lift_head(page, message_on_lanes(page, "n3", "n2", ""), lambda: answer(page, student.lab))
    page.mouse.up()
    answer(page, student.lab)
    [second] = student.lab.schedule()
    assert second["by"] > first["by"]


def test_the_table_shows_every_number_that_a_server_has_heard(page):
    Student(page, "election-break")
    open_details(page)
    cell = page.get_by_role("cell", name="n1=1, n2=2, n3=3")
    assert cell.evaluate("cell => cell.scrollWidth <= cell.clientWidth")


def test_play_stops_where_the_restarted_follower_catches_up(page):
    student = Student(page, "commit-write")
    for step, gestures in enumerate(GESTURES["commit-write"][:4]):
        student.perform(step, gestures)
    assert not student.state().playing
    assert "The leader resends unacknowledged entries" in page.locator(".dslab-lab").inner_text()
    assert page.locator(".ds-cause text").all_text_contents() == ["y=2"]
    arrow = page.get_by_role("img", name="Arrived: y=2, from n1 to n3")
    assert arrow.get_attribute("data-mark") == "arrived"  # which gives it a row in the legend


def press_until(page, key, focused):
    """Presses a key until the focus is on an element that matches a selector."""
    for _ in range(60):
        if page.locator(f"{focused}:focus").count():
            return
        page.keyboard.press(key)
    raise AssertionError(f"{key} does not lead to {focused}")


def choose_by_keys(student, item):
    student.page.keyboard.press("Enter")
    press_until(student.page, "ArrowDown", f"[role=menuitem]:has-text('{item}')")
    student.page.keyboard.press("Enter")
    if item.endswith("…"):
        press_until(student.page, "Tab", "button:has-text('Apply')")
        student.page.keyboard.press("Enter")
    answer(student.page, student.lab)
    student._pass_second()


@pytest.mark.parametrize(
    ("name", "arrows"), [("election-break", {0: "n3 to n2"}), ("raft-elect", {1: "n1 to n2", 2: "n1 to n3"})]
)
def test_the_keys_that_a_lesson_names_replace_its_drags(page, name, arrows):
    student = Student(page, name, plays_first=True)
    for step, way in arrows.items():
        press_until(page, "Tab", ".ds-lane-window")
        for _ in range(20):
            page.keyboard.press("ArrowLeft")
        press_until(page, "ArrowRight", f".dslab-message[aria-label*='{way}']")
        choose_by_keys(student, "Delay…")
        assert step in student.watch(step=step).ticked


def test_a_follower_is_crashed_and_restarted_by_keys(page):
    student = Student(page, "commit-write", plays_first=True)
    student.perform(0, "play")
    student.perform(1, "play")
    for step, item, buttons in (2, "Crash", "Request; Send"), (3, "Restart", ""):
        press_until(page, "Tab", ".dslab-node")
        press_until(page, "ArrowRight", "[data-node=n3]")
        choose_by_keys(student, item)
        student.perform(step, buttons)


def test_a_student_who_does_something_else_fails(page):
    student = Student(page, "lost-play")
    for gesture in ("Start over", "click n1", "click n1>c1 as the request", "edit 75 => 80"):
        with pytest.raises(AssertionError, match="the text does not"):
            student.perform(0, gesture)
    with pytest.raises(AssertionError, match=r"no tick for \[1\]"):
        student.perform(0, "play; watch; drag n1>c1 above timer: retry as the reply")


def test_without_instructions_play_stops_where_the_property_breaks(page):
    """The counter becomes wrong at 350 ms, and the reply for which step 2 waits arrives at 400 ms."""
    student = Student(page, "lost-play")
    page.get_by_role("button", name="Next instruction").click()
    choose_item(page, "Hide the instructions")
    with pytest.raises(AssertionError, match="at 350 ms, play is over"):
        student.perform(1, DROP_REPLY)


def test_the_time_line_keeps_its_length_while_it_is_dragged_back_from_the_end(page):
    Student(page, "vector-break").perform(0, "play")
    track, replay = page.get_by_role("slider", name="Time", exact=True), page.get_by_role("button", name="Replay")
    assert replay.is_visible()
    before = track.bounding_box()
    track.hover()
    page.mouse.down()
    assert track.bounding_box() == before
    page.mouse.up()
    assert replay.is_hidden()
