"""`show_reads` in a browser; its traits go to the Python object without a kernel between them."""

import pytest
from playwright.sync_api import expect

from dslab import Prediction, show_reads
from dslab.lessons.sockets import stream
from dslab.lessons.sockets.questions import TWO_SENDS
from dslab.widgets import bundle

from .accessibility import axe_violations
from .predictions import answer

MESSAGES = [b"add 100", b"add 250"]
START = """async ([source, state]) => {
  const heard = {};
  const model = {
    get: (name) => state[name], on(event, handler) { heard[event] = handler; },
    set(name, value) { state[name] = value; heard[`change:${name}`]?.(); },
    async save_changes() { model.set("chart", await python(state.cuts, state.prediction)); },
  };
  const module = await import(URL.createObjectURL(new Blob([source], { type: "text/javascript" })));
  module.default.render({ model, el: document.querySelector("main") });
}"""


def show(page, widget):
    def python(cuts, prediction):
        widget.set_state({"cuts": cuts, "prediction": prediction})
        return widget.chart

    page.expose_function("python", python)
    page.set_content(f"<!doctype html><style>{bundle.css(stream.STYLES)}</style><main></main>")
    state = widget.get_state(["chart", "cuts", "prediction"])
    page.evaluate(START, [bundle.source(stream.MODULES, "render: renderStream"), state])


def test_it_fills_the_window(page):
    show(page, show_reads(MESSAGES, cuts=[7]))
    page.get_by_role("slider").first.press("w")
    assert page.locator(".dslab-stream").bounding_box() == {"x": 0, "y": 0, **page.viewport_size}


def test_a_student_predicts_and_then_moves_the_cut(page):
    show(page, show_reads(MESSAGES, cuts=[7], predict=Prediction(**TWO_SENDS)))
    expect(page.get_by_role("slider")).to_have_count(0)
    answer(page, page.get_by_label("The first message").get_attribute("value"))
    expect(page.locator(".ds-outcome")).to_contain_text("where the first message ends")
    page.locator(".ds-stream-cut").hover()
    page.mouse.down()
    sixth = page.locator(".is-band .ds-stream-bytes > span").nth(5).bounding_box()
    page.mouse.move(sixth["x"], sixth["y"])
    page.mouse.up()
    expect(page.locator(".is-server")).to_contain_text("adds 1 instead of 100")
    page.keyboard.press("ArrowRight")
    expect(page.get_by_role("status")).to_contain_text("The server reads “add 10” and “0add 250”")


@pytest.mark.parametrize(("theme", "width"), [("light", 1200), ("dark", 320)])
def test_it_fits_and_is_accessible_and_bytes_stay_text(page, axe, theme, width):
    page.emulate_media(color_scheme=theme)
    page.set_viewport_size({"width": width, "height": 900})
    show(page, show_reads([b"add 1", b"<i>`x`</i>" * 3], cuts=[5]))
    expect(page.locator(".is-wrong")).to_contain_text("<i>`x`</i>")
    assert page.locator(".dslab-stream").evaluate("root => root.scrollWidth <= root.clientWidth")
    page.add_script_tag(path=axe)
    assert axe_violations(page, "main") == []
