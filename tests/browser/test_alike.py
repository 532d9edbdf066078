"""Labs, threads and charts say "violated" in the same words, and are played and enlarged in the same way."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import chat, shared_memory, two_generals
from dslab.sim import World, title
from dslab.view.charts.drawing import Caption, Chip, Drawing
from dslab.widgets.charts.chart import Chart
from tests.widgets.ramp import ramp

from . import charts
from .beside_python import show
from .tabs import choose_item, open_tab

# The words of an element that a reader sees whole: none that is clipped, or outside the widget.
READ = """el => {
  const walk = document.createTreeWalker(el, NodeFilter.SHOW_TEXT), range = document.createRange(), seen = [];
  for (let text; text = walk.nextNode();) {
    range.selectNode(text);
    const own = range.getBoundingClientRect();
    let whole = own.width > 0;
    for (let up = text.parentElement; up.tagName !== "MAIN"; up = up.parentElement) {
      const box = up.getBoundingClientRect();
      if (getComputedStyle(up).overflowX !== "visible") whole &&= own.left >= box.left && own.right <= box.right;
    }
    if (whole) seen.push(text.data);
  }
  return seen.join("");
}"""
BASIC = [["stepback", "Step back (,)"], ["play", "Play (Space)"], ["step", "Step (.)"]]


def add(memory: dict[str, int]) -> None:
    memory["x"] = memory["x"] + 1


def silence(number: int) -> Callable[[World], str | None]:
    @title(f"Nobody writes, rule {number}")
    def holds(world: World) -> str | None:
        """Every window stays empty."""
        return "Somebody has written" if any(peer.window for peer in world.servers) else None
    holds.__name__ = f"silence_{number}"
    return holds


def broken_lab(count: int) -> Lab:
    lab = Lab(chat.cluster(), until=300)
    for number in range(count):
        lab.watch(silence(number))
    return lab


def broken_chart() -> Chart:
    chips = [Chip("No write is wiped out", True), Chip("No late write", False)]
    return Chart(dict, lambda *_: Drawing(100, [], [Caption("A write was stored late", chips=chips)], "Late."))


@pytest.mark.parametrize("count", [1, 3])
def test_a_lab_says_broken_at_every_width(page: Page, count: int):
    show(page, broken_lab(count))
    choose_item(page, "To end")
    for width in (1200, 846, 620, 320):
        page.set_viewport_size({"width": width, "height": 650})
        page.evaluate(charts.PAINTED)
        banner = page.locator(".ds-chips .is-violated").evaluate(READ)
        assert re.fullmatch(r"(Violated: )?At [\d.]+ s: Somebody has written\.", banner), width
        assert [more.evaluate(READ) for more in page.locator(".ds-chip-broken").all()] == ["2 more"][:count - 1]
    open_tab(page, "properties")
    expect(page.locator(".ds-chip-list .ds-chip", has_text=re.compile("Violated.*Nobody"))).to_have_count(count)


def test_a_chart_says_broken_at_every_width(page: Page):
    charts.show(page, broken_chart())
    for width in (846, 320):
        page.set_viewport_size({"width": width, "height": 650})
        charts.settle(page)
        assert page.locator(".ds-chip.is-violated").evaluate(READ) == "Violated property: “No late write”"


def test_saved_pictures_say_broken():
    lab = broken_lab(1)
    lab.seek(300)  # a saved picture shows no violation that is still to come
    for widget, words in ((broken_chart(), "No late write"), (lab, "Nobody writes, rule 0")):
        saved = widget._repr_mimebundle_()[0]
        assert f"Violated property: “{words}”." in saved["text/plain"]
        assert f">Violated property: “{words}”.</text>" in saved["image/svg+xml"]


@pytest.mark.parametrize("kind", ["lab", "threads", "chart"])
def test_all_are_played_with_the_same_buttons_and_keys_and_list_them(page: Page, kind: str):
    if kind == "chart":
        charts.show(page, ramp())
    else:
        show(page, Lab(chat.cluster(), until=300) if kind == "lab" else Lab(shared_memory.two_threads(add)))
    choose_item(page, "To start")
    found = page.locator(".ds-transport button").evaluate_all(
        "all => all.map(button => [button.dataset.control, button.title])")
    assert [one for one in found if one[0] in dict(BASIC)] == BASIC
    clock, read = page.locator(".ds-ph-pill + text, .ds-scrubber-clock").first, []
    for label in ("To start", "To end"):
        choose_item(page, label)
        page.evaluate(charts.PAINTED)
        read.append(clock.text_content())
    assert read[0] != read[1]
    if kind != "lab":
        expect(page.locator(".ds-play")).to_have_accessible_name("Replay")
    page.keyboard.press("Home")
    expect(clock).to_have_text(read[0])
    expect(page.locator(".ds-play")).to_have_accessible_name("Play")
    page.keyboard.press("?")
    if kind == "lab":
        page.get_by_role("tab", name="Keys").click()
    expect(page.locator(".ds-keys tr:has(svg)", has_text="to start")).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.locator(".ds-keys")).to_be_hidden()


def test_a_chart_fills_the_window_and_grows(page: Page):
    page.set_viewport_size({"width": 1366, "height": 650})
    charts.show(page, ramp())
    page.add_style_tag(content="main { width: 846px }")
    charts.settle(page)
    chart, text = page.locator(".dslab-chart"), page.get_by_text("limit 50", exact=True)

    def size() -> float:
        charts.settle(page)
        page.evaluate(charts.PAINTED)
        return text.bounding_box()["height"]

    before = size()
    page.locator(".ds-headline").click()
    page.keyboard.press("w")
    assert size() > 1.2 * before
    assert chart.bounding_box() == {"x": 0, "y": 0, "width": 1366, "height": 650}
    assert chart.evaluate("el => el.scrollHeight <= el.clientHeight")
    page.keyboard.press("Escape")
    assert size() == before


def test_the_stage_shows_no_names_of_the_code(page: Page):
    show(page, Lab(two_generals.cluster(), start=5, picture="Cluster"))
    expect(page.locator(".ds-stage")).to_contain_text("decision: not set")
    expect(page.locator("[data-node=n1] title")).to_contain_text("n1 waits for its “dawn” timer")
    show(page, Lab(chat.cluster(), start=118))
    page.locator("[data-control=step]").press("m")
    page.keyboard.press("Enter")
    page.get_by_role("menuitem", name="Inspect").click()
    expect(page.locator(".ds-pop-title:visible")).to_contain_text("“Lunch?”")
    assert not re.search(r"\b(Line|None)\b", page.locator(".dslab-lab").inner_text())
