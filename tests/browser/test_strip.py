"""The lab of threads in a real browser. The page talks to a real Lab in this process, which stands in for a kernel."""

from __future__ import annotations

import re
from pathlib import Path

from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import shared_memory
from dslab.sim.threads import in_order
from dslab.widgets import bundle
from dslab.widgets.predict import Prediction
from tests.fixtures.shared_memory_variants import left_fork_first

from .accessibility import axe_violations
from .predictions import answer
from .tabs import choose_item

ADDERS = shared_memory.two_threads(shared_memory.add)
IN_TURN = in_order(*["t1", "t2"] * 3)
MODEL = """
const traits = {}, listeners = {};
let unsaved = {};
async function exchange(changed, message) {
  const [state, replies] = await python(changed, message);
  const changes = Object.keys(state).filter((name) => JSON.stringify(state[name]) !== JSON.stringify(traits[name]));
  Object.assign(traits, state);
  for (const name of changes) listeners[`change:${name}`]?.();
  for (const reply of replies) listeners["msg:custom"](reply);
}
await exchange({}, null);
render({ el: document.querySelector("main"), model: {
  get: (name) => traits[name], on(name, listener) { listeners[name] = listener; },
  set(name, value) { if (value) { traits[name] = unsaved[name] = value; listeners[`change:${name}`](); } },
  save_changes() { exchange(unsaved, null); unsaved = {}; }, send: (message) => exchange({}, message),
} });
"""


def show(page: Page, lab: Lab) -> None:
    def python(changed, message):
        replies = []
        lab.send = replies.append
        lab.set_state(changed)
        if message:
            lab._receive(lab, message, [])
        state = lab.get_state(["spec", "branches", "cursor", "prediction", "feedback"])
        return [{**state, "chunks": {name: chunk.decode() for name, chunk in lab.chunks.items()}}, replies]

    page.expose_function("python", python)
    page.set_content(f"<!doctype html><style>{bundle.css()}</style><main></main>")
    page.add_script_tag(content=bundle.source(bundle.modules_of(lab._parts)) + MODEL, type="module")


def press(page: Page, *names: str) -> None:
    for name in names:
        page.get_by_role("button", name=name, exact=True).click()


def test_predict_then_change_the_order_by_mouse_and_by_keyboard(page: Page):
    question = Prediction("What is x?", [("a", "one", "Yes."), ("b", "two", "Both read 0.")], "a", reveal=60)
    show(page, Lab(ADDERS, schedule=IN_TURN, start=20, speed=1, predict=question))
    lab, steps = page.locator(".dslab-lab"), page.locator(".ds-th-step")
    with_answer = re.compile("Both read 0|should be|Orders tried")
    expect(lab).not_to_contain_text(with_answer)
    answer(page, "b")
    page.evaluate("() => python({}, null)")
    expect(steps).to_have_count(2)
    expect(page.get_by_role("slider", name="Playhead")).to_have_attribute("max", "2")
    expect(lab).not_to_contain_text(with_answer)
    press(page, "Play")
    expect(page.locator(".ds-outcome")).to_contain_text("Both read 0")

    steps.nth(4).drag_to(page.locator(".ds-th-number").nth(2))
    expect(page.locator(".ds-th-result")).to_have_text(["x = 1 (1 order)", "x = 2 (1 order)"])
    expect(page.get_by_label("Step 3: t1, write x = 1")).to_be_focused()
    page.keyboard.press("ArrowRight")
    for _ in range(3):
        page.keyboard.press("Shift+ArrowLeft")
    expect(page.get_by_label("Step 1: t2, read x = 0")).to_be_focused()
    choose_item(page, "To start")
    press(page, *["Step t2"] * 3, *["Step t1"] * 3)
    expect(page.locator(".ds-headline")).to_have_text("All threads finished with x = 2")
    expect(page.locator(".ds-th-result")).to_have_text(["x = 1 (4 orders)", "x = 2 (2 orders)"])
    expect(lab).not_to_contain_text(re.compile(r"server|[Cc]rash|\bms\b|\d s\b"))


def test_philosophers_are_led_into_a_deadlock_that_everybody_can_read(page: Page, axe: Path):
    show(page, Lab(shared_memory.table(left_fork_first), schedule=in_order("p0", "p0")))
    press(page, "Step p0", "Step p1", "Step p2")
    expect(page.locator(".is-failure .ds-headline")).to_have_text("No thread can continue")
    expect(page.locator(".ds-banner")).to_have_count(0)
    page.get_by_role("button", name="Step p0").press("Enter")
    expect(page.locator(".ds-th > .ds-notice")).to_have_text("p0 waits for the lock fork 1, which p1 holds.")
    page.add_script_tag(path=axe)
    for width, theme in ((1200, "light"), (320, "dark")):
        page.emulate_media(color_scheme=theme, reduced_motion="reduce")
        page.set_viewport_size({"width": width, "height": 900})
        expect(page.locator(f".dslab-lab.{theme}")).to_be_visible()
        expect(page.get_by_role("table")).to_have_count(int(width == 320))
        found = axe_violations(page, "main")
        assert [f"{v['id']}: {v['nodes'][0]['html'][:160]}" for v in found] == []
        assert page.locator(".dslab-lab").evaluate("(lab) => lab.scrollWidth <= lab.clientWidth")
