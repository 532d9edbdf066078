"""Performs the steps that labs judge, in Chromium, by pressing only the controls that their texts name.

    python -m tests.browser.perform_steps [--play-first] [--brisk] [CELL ...]

A step must be open before its gestures, and ticked by the time that play stops. The gestures are in step_gestures.py.
Each node and message that a gesture aims at must offer the pointer 24 pixels, and must take the keyboard's focus.
With --brisk, no step waits for the one before. In the end, all must be ticked, or the lab must say what to do.
"""

from __future__ import annotations

import argparse
import math
import re
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from markdown_it import MarkdownIt
from playwright.sync_api import Error, Locator, Page, expect, sync_playwright

from dslab import Lab
from dslab.authoring.targets import read_targets
from dslab.common.joiner import join
from dslab.widgets.bundle import STATIC

from .beside_python import answer, show
from .conftest import CHROMIUM, FLAGS
from .course_labs import course_labs, edited_lab, uniquely_named_sources
from .edits import Place, click_arrow, click_lane, drag_head, message_on_lanes
from .step_gestures import GESTURES, fill_in_targets, require_gestures

LAB_ON_A_LAPTOP = {"width": 935, "height": 535}
FRAMES_PER_SECOND = 10  # of fast_clock.js
PATIENCE_SECONDS = 180  # on that clock
BRISK_PATIENCE_SECONDS = 60
LEAST_TARGET_PX = 24
TARGET_SIZE = Path(__file__).with_name("target_size.js").read_text("utf-8")
MARKED = ".dslab-lab [data-target]"
ADVICE = ".ds-task-advice:visible"

# Does what addSteps does in a notebook, and returns the words of each step.
ADD_ROW = """
  const root = document.querySelector(".dslab-lab");
  const steps = stepsOf(element("div", { innerHTML: html }), predicts, conditions?.length);
  if (!steps.length) return [];
  const place = before ? placeAfterRun({ at: before.shown, done: new Set(before.ticked) }, steps, true)
    : { at: 0, done: new Set() };
  const words = (node) => node.textContent.replace(/\\s+/g, " ");
  document.head.append(element("style", {}, STYLE));
  for (const step of steps) linkTabs(root, step);
  root.prepend(createRow(root, steps, place, conditions, targets));
  openTab(root, steps[place.at]);
  return steps.map((step) => [words(step), [...step.querySelectorAll("em")].map(words), asksForRun(step)]);
"""
READ_STATE = """() => {
  const { playing, timeUs } = document.querySelector(".dslab-lab").dataset;
  const marks = [...document.querySelectorAll(".ds-task-marks i")];
  const marked = (name) => [...marks.keys()].filter((step) => marks[step].classList.contains(name));
  return [playing === "true", timeUs / 1000, marked("is-on")[0], marked("is-done")];
}"""


class Task(NamedTuple):
    markdown: str
    conditions: list[str]
    targets: Sequence[str] = ()


class StepText(NamedTuple):
    words: str
    italics: list[str]
    asks_for_run: bool

    def require(self, words: str) -> None:
        found = re.search(rf"(?<![\w-]){re.escape(words)}(?!\w)", self.words, re.IGNORECASE)
        assert found, f"the text does not say {words!r}"


class State(NamedTuple):
    playing: bool
    ms: float
    shown: int
    ticked: list[int]


@cache
def judged_tasks() -> dict[str, Task]:
    """Returns the task of each cell that has the key `done`."""
    tasks = {}
    for source in uniquely_named_sources():
        markdown = ""
        for cell in source.cells:
            if cell.kind == "markdown":
                markdown = cell.text
            elif "done" in cell.keys:
                tasks[cell.name] = Task(markdown, cell.keys["done"], cell.keys.get("targets", ()))
    return tasks


class Student:
    """Opens the lab of a cell with its steps, and uses it with the mouse."""

    _least_flight_ms = 0.0  # after a drag of the time line, the time that LEAST_TARGET_PX of it stand for

    def __init__(self, page: Page, name: str, plays_first: bool = False) -> None:
        self.page, self.name, self.task = page, name, judged_tasks()[name]
        self.plays_first = plays_first
        page.set_viewport_size(LAB_ON_A_LAPTOP)
        self._open(dict(course_labs(name))[name])

    def state(self) -> State:
        return State(*self.page.evaluate(READ_STATE))

    def _play_first(self) -> None:
        """Presses play before reading a step, and watches until play stops, or to the end of the cell's run."""
        until_ms = self.lab.trace().until_us / 1000
        self._press("Play")
        if self.watch(until_ms=until_ms).playing:
            self._press("Pause")
        self._has_played = True

    def perform(self, step: int, gestures: str) -> None:
        """Turns to a step, which counts from 0, makes its gestures, and watches until it is ticked."""
        self._turn_to(step)
        for gesture, is_marked in self._gestures_of(step, gestures):
            has_played, self._has_played = self._has_played, False
            if gesture == "play" and has_played:
                continue
            assert step not in self.state().ticked, f"it is ticked before {gesture!r}"
            if is_marked:
                self._notice_mark(gesture)
            self._make(gesture, self._text_of(step))
            answer(self.page, self.lab)
            if not self.state().playing:
                self._pass_second()
        state = self.watch(step=step)
        unticked = [k + 1 for k in range(step + 1) if self.task.conditions[k] and k not in state.ticked]
        assert not unticked, f"at {state.ms:g} ms, play is over, but there is no tick for {unticked}"
        condition = self.task.conditions[step]
        is_only_gesture = condition.startswith("did(") and " then " not in condition  # its effect is the next step
        assert is_only_gesture or not state.playing, f"the step is done, but the lab plays on at {state.ms:g} ms"

    def _turn_to(self, step: int) -> None:
        for _ in range(step - self.state().shown):
            self._press("Next instruction")

    def _gestures_of(self, step: int, gestures: str) -> list[tuple[str, bool]]:
        return fill_in_targets(gestures, self.task.targets[step] if self.task.targets else "")

    def _notice_mark(self, gesture: str) -> None:
        """Is called before a gesture whose target the lab should mark."""

    def watch(self, step: int | None = None, until_ms: float = math.inf) -> State:
        """Waits until play stops, or reaches a time, or goes on although the step is ticked."""
        state = self.state()
        for _ in range(PATIENCE_SECONDS):
            if not state.playing or state.ms >= until_ms:
                return state
            self._pass_second(until_ms)
            before, state = state, self.state()
            if step in before.ticked and state.ms > before.ms:
                return state
        raise AssertionError(f"the lab still plays after {PATIENCE_SECONDS} seconds, at {state.ms:g} ms")

    def _open(self, lab: Lab, before: State | None = None) -> None:
        self.lab = lab
        self._has_played = False  # if so, a reader skips an order to press play
        show(self.page, lab)
        self._add_row(before)
        assert len(self.texts) >= len(self.task.conditions), f"the text has too few steps: {self.texts}"
        is_clipped = self.page.locator(".ds-task-words").evaluate("words => words.scrollWidth > words.clientWidth")
        assert not is_clipped, "the steps are wider than their card"
        self.page.evaluate(
            "() => new Promise((laidOut) => requestAnimationFrame(() => requestAnimationFrame(laidOut)))"
        )
        self.page.add_script_tag(path=Path(__file__).with_name("fast_clock.js"))
        if lab.spec["predict"]:
            self._predict()
        elif self.plays_first:
            self._play_first()

    def _add_row(self, before: State | None) -> None:
        code = join(STATIC.parent / "labextensions" / "dslab" / "steps.js") + ADD_ROW
        given = [
            MarkdownIt().enable("table").render(self.task.markdown),
            bool(self.lab.spec["predict"]),
            self.task.conditions,
            [read_targets(step) for step in self.task.targets],
            before and before._asdict(),
        ]
        texts = self.page.evaluate(f"([html, predicts, conditions, targets, before]) => {{{code}}}", given)
        self.texts = [StepText(*text) for text in texts]

    def _predict(self) -> None:
        """Chooses the first option and plays to the outcome, with which the steps appear."""
        self.page.locator(".ds-predict form input").first.check()
        self._press("Certain")
        answer(self.page, self.lab)
        self._pass_second()
        if not self.state().playing:
            self._press("Play")
        self.watch()

    def _pass_second(self, until_ms: float = math.inf) -> None:
        self.page.evaluate("given => playFrames(given)", [FRAMES_PER_SECOND, 1000 * until_ms])
        if self.page.evaluate("outbox.length"):
            answer(self.page, self.lab)

    def _text_of(self, step: int) -> StepText:
        """Returns a step's text, together with that of a step which it tells the reader to repeat."""
        text = self.texts[step]
        repeats = re.search(r"repeat step (\d)|in the same way", text.words, re.IGNORECASE)
        if not repeats:
            return text
        earlier = self.texts[int(repeats[1] or step) - 1]
        return text._replace(words=f"{text.words} {earlier.words}", italics=text.italics + earlier.italics)

    def _make(self, gesture: str, text: StepText) -> None:
        action, _, called = gesture.partition(" as ")
        least_flight_ms, self._least_flight_ms = self._least_flight_ms, 0.0
        match action.split():
            case ["play"]:
                text.require("play")
                self._press("Play")
            case ["drag", message, *place]:
                for words in ("drag", called):
                    text.require(words)
                self._drag(message, _read_place(place))
            case ["click", owner, "lane", *place]:
                text.require(called or f"{owner} lane")
                click_lane(self.page, owner.removesuffix("'s"), _read_place(place))
            case ["click", target]:
                text.require(called or target)
                self._click(target, least_flight_ms)
            case ["set", *_]:
                label, value = action.removeprefix("set ").rsplit(" to ", 1)
                text.require(called or value)
                self._fill(label, value)
            case ["edit", *_]:
                assert text.asks_for_run, "the text does not say to change the cell"
                self._open(edited_lab(self.name, *gesture.removeprefix("edit ").split(" => ")), self.state())
            case ["watch"]:
                self.watch()
            case ["watch", "until", ms]:
                state = self.watch(until_ms=int(ms))
                assert state.ms >= int(ms), f"play stops at {state.ms:g} ms, while the reader still waits"
            case ["go", "back", "to", ms]:
                text.require("go back")
                self._drag_time_back(int(ms))
            case ["draw", "a", "line"]:
                text.require(action)
                self._draw_through_ring()
            case _:
                assert gesture in text.italics, f"the text does not name *{gesture}*"
                self._press(gesture)

    def _press(self, name: str) -> None:
        """Presses an item of the open menu, where a verb may be followed by its node, or else a button."""
        menu = self.page.get_by_role("menu")
        if menu.count():
            node = re.escape(menu.get_attribute("aria-label").split(" at ")[0])
            menu.get_by_text(re.compile(f"^{re.escape(name)}( {node})?$")).click()
        else:
            self.page.get_by_role("button", name=name, exact=True).click()

    def _click(self, target: str, least_flight_ms: float = 0.0) -> None:
        if ">" not in target:
            node = self.page.locator(f".dslab-node[data-node='{target}']:visible")
            self._require_easy_target(node)
            node.click()
            return
        way = target.replace(">", " to ")
        message = self.page.locator(f".dslab-message:not(.is-past)[aria-label*=', {way},']:visible").first
        if not message.count():
            arrow = message_on_lanes(self.page, *re.split("[>:]", target))
            self._require_easy_target(arrow)
            click_arrow(self.page, arrow)
            return
        self._require_easy_target(message)
        if least_flight_ms and not message.evaluate("message => message.matches('.is-flying')"):  # lanes keep it
            self._require_long_flight(int(message.get_attribute("data-message")), least_flight_ms)
        box = message.locator(".ds-hit").bounding_box()  # without its tail
        self.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)

    def _drag(self, message: str, place: Place) -> None:
        way, _, words = message.partition(":")
        arrow = message_on_lanes(self.page, *way.split(">"), words)
        self._require_easy_target(arrow, is_dragged=True)
        drag_head(self.page, arrow, place, settle=lambda: answer(self.page, self.lab))

    def _require_easy_target(self, target: Locator, is_dragged: bool = False) -> None:
        name = target.get_attribute("aria-label")
        assert target.get_attribute("tabindex") is not None, f"{name!r} cannot take the keyboard's focus"
        expect(self.page.locator(".ds-stage.is-sliding")).to_have_count(0)
        size = target.evaluate(TARGET_SIZE, {"wanted": LEAST_TARGET_PX, "isDragged": is_dragged})
        assert size >= LEAST_TARGET_PX, f"the target of {name!r} is only {size} px wide"

    def _require_long_flight(self, number: int, least_ms: float) -> None:
        """To catch a message, the reader must first hit the stretch of the time line in which it is in flight."""
        [message] = [message for message in self.lab.trace().messages if message.id == number]
        size = LEAST_TARGET_PX * (message.due_us - message.sent_us) / 1000 / least_ms
        assert size >= LEAST_TARGET_PX, f"the message is in flight for only {size:.0f} px of the time line"

    def _fill(self, label: str, value: str) -> None:
        field = self.page.get_by_label(label, exact=True).filter(visible=True)
        if field.evaluate("field => field.matches('select')"):
            field.select_option(value)
        else:
            field.fill(value)

    def _drag_time_back(self, ms: int) -> None:
        """Finds a time on the time line by bisection, so that its scale does not matter."""
        box = self.page.get_by_role("slider", name="Time", exact=True).bounding_box()
        left, right, y = box["x"], box["x"] + box["width"], box["y"] + box["height"] / 2
        self.page.mouse.move((left + right) / 2, y)
        self.page.mouse.down()
        while right - left > 1:
            middle = (left + right) / 2
            self.page.mouse.move(middle, y)
            self._pass_second()
            left, right = (middle, right) if self.state().ms < ms else (left, middle)
        self.page.mouse.move(middle + LEAST_TARGET_PX, y)
        self._pass_second()
        self._least_flight_ms = self.state().ms - ms
        self.page.mouse.move(middle, y)
        self._pass_second()
        self.page.mouse.up()
        assert abs(self.state().ms - ms) < 10, f"the time line leads to {self.state().ms:g} ms, and not to {ms}"

    def _draw_through_ring(self) -> None:
        box = self.page.locator(".ds-ring-line").first.bounding_box()
        y = box["y"] + 0.55 * box["height"]
        self.page.mouse.move(box["x"] + 1.05 * box["width"], y)
        self.page.mouse.down()
        self.page.mouse.move(box["x"] - 0.05 * box["width"], y, steps=2)
        self.page.mouse.up()


class GuidedStudent(Student):
    """Requires that exactly the target of each gesture is marked, and that no mark outlasts its step."""

    def perform(self, step: int, gestures: str) -> None:
        super().perform(step, gestures)
        assert self.state().shown != step or not self.page.locator(MARKED).count(), "a mark stays"
        assert not self.page.locator(ADVICE).count(), "the lab says that a step was missed"

    def _notice_mark(self, gesture: str) -> None:
        match gesture.partition(" as ")[0].split():
            case ["click", _, "lane", *_]:
                wanted = self.page.locator(".ds-lane-sheet > .ds-target")
            case ["click" | "drag", arrow, *_] if ">" in arrow:
                source, target, *label = re.split("[>:]", arrow)
                named = "".join(f"[aria-label*='{words}']" for words in (f" {source} to {target}", *label))
                wanted = self.page.locator(f".dslab-message{named}:has(.ds-target)")
            case ["click", node]:
                wanted = self.page.locator(f".dslab-node[data-node='{node}']:has(.ds-target)")
            case _:
                wanted = self.page.get_by_role("button", name=gesture[0].upper() + gesture[1:], exact=True)
        expect(wanted.and_(self.page.locator(MARKED)), f"the target of {gesture!r} is not marked").to_be_visible()
        assert self.page.locator(MARKED).count() == 1, f"more than the target of {gesture!r} is marked"


class BriskStudent(Student):
    """Goes on to the next step a second after a gesture, and waits only for what cannot be done sooner."""

    earlier_advice = ""  # about the cell as it was before an edit

    def perform(self, step: int, gestures: str) -> None:
        if gestures:
            self._turn_to(step)
        for gesture, is_marked in self._gestures_of(step, gestures):
            if gesture.startswith("edit"):
                self._play_out(step)  # typing takes its time
                self.earlier_advice += self._advice()
            elif re.match(r"drag |click \S+ lane ", gesture):
                self.watch()  # until its place is in the picture
            elif not is_marked and re.match(r"go back |click \w+ as ", gesture):
                self._play_out(step)  # until there is a past, or a leader
            if gesture != "play" or not self.state().playing:
                self._make(gesture, self._text_of(step))
                answer(self.page, self.lab)
            if not self.state().playing:
                self._pass_second()
        self._pass_second()

    def finish(self) -> str:
        """Lets the lab play on, and returns what it tells the student to do about a step that has no tick."""
        unticked = self._play_out(len(self.task.conditions))
        advice = self.earlier_advice or self._advice()
        if not advice and unticked == [self.state().shown]:
            # Its gesture came too early. The step stays on show, which is enough if a second try ticks it.
            [step] = unticked
            Student.perform(self, step, GESTURES[self.name][step])
            return f"Step {step + 1} stays on show."
        assert bool(advice) == bool(unticked), f"steps {[k + 1 for k in unticked]} are open; the advice is {advice!r}"
        return advice

    def _play_out(self, steps: int) -> list[int]:
        """Watches until the first steps are ticked, play stops or the lab advises. Returns those without a tick."""
        for _ in range(BRISK_PATIENCE_SECONDS):
            state = self.state()
            unticked = [k for k in range(steps) if self.task.conditions[k] and k not in state.ticked]
            if not unticked or not state.playing or self._advice():
                break
            self._pass_second()
        return unticked

    def _advice(self) -> str:
        return "".join(self.page.locator(ADVICE).all_inner_texts())


def _read_place(words: list[str]) -> Place:
    """Reads a place such as "below timer: retry" or "below promised at a2"."""
    side, *rest = words
    return Place(side, *" ".join(rest).split(" at "))


def perform_steps(page: Page, name: str, play_first: bool = False, brisk: bool = False) -> str:
    """Performs the steps of a lab in their order, and fails at the first that goes wrong.

    Returns what the lab tells a brisk student who has missed a step, or else "".
    """
    steps = require_gestures(name, judged_tasks()[name].conditions)
    student = (BriskStudent if brisk else Student if play_first else GuidedStudent)(page, name, play_first)
    for step, gestures in enumerate(steps):
        if gestures is None:
            continue
        try:
            student.perform(step, gestures)
        except (AssertionError, Error) as error:
            raise AssertionError(f'step {step + 1}, "{student.texts[step].words}": {error}') from error
    return student.finish() if brisk else ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("cells", nargs="*", help="names of cells with the key `done`; all of them by default")
    parser.add_argument("--play-first", action="store_true", help="play each lab before its first step")
    parser.add_argument("--brisk", action="store_true", help="do not wait for a step to finish")
    arguments = parser.parse_args()
    names = arguments.cells or list(judged_tasks())
    if unknown := set(names) - set(judged_tasks()):
        parser.error(f"{min(unknown)} has no judged steps; choose from {', '.join(judged_tasks())}")
    passed = []
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS).new_page()
        page.set_default_timeout(10_000)
        for name in names:
            try:
                advice = perform_steps(page, name, arguments.play_first, arguments.brisk)
            except (AssertionError, Error) as error:
                print(f"FAILED {name}: {error}", flush=True)
            else:
                print(f"advised {name}: {advice}" if advice else f"ticked {name}", flush=True)
                passed.append(name)
    steps = sum(bool(condition) for name in passed for condition in judged_tasks()[name].conditions)
    print(f"{len(passed)} of {len(names)} labs passed, with {steps} judged steps.")
    return int(passed != names)


if __name__ == "__main__":
    raise SystemExit(main())
