"""Forced colours, meaning without colour, and 400% zoom, all emulated in Chromium.

The accessibility statement relies on these tests for WCAG 1.4.1, 1.4.4, 1.4.10 and 2.4.11.
"""

import io
from itertools import combinations

import pytest
from PIL import Image

from dslab import Lab, Node, System
from dslab.exams import pages
from dslab.exams.compose import exam_for
from dslab.protocols import raft

from .assertions import expect
from .course_labs import course_labs
from .tabs import choose_item, open_menu
from .test_exam import opened

ZOOMED = {"width": 320, "height": 256}  # 1280 x 1024 at 400%, as WCAG 1.4.10 has it
FITS = "document.documentElement.scrollWidth <= innerWidth"
TEXT_BOX = """(element) => {
  const range = new Range();
  range.selectNodeContents(element);
  const { x, y, width, height } = range.getClientRects()[0];
  return { x: x + 2, y: y + height / 3, width: width - 4, height: height / 3 };
}"""
# One sample for each rule of the style sheets that writes in the colour of a background.
ADD_INVERTED_TEXTS = """(lab) => {
  const rules = [...document.styleSheets, ...document.adoptedStyleSheets].flatMap((sheet) => [...sheet.cssRules]);
  const inverted = rules.filter(({ style }) => /--ds-(bg|on-danger)/.test(style?.color) && style.background);
  const styles = new Set(inverted.map(({ style }) => `color: ${style.color}; background: ${style.background}`));
  lab.innerHTML = [...styles].map((style) => `<p style="${style}">Inverted text</p>`).join("");
}"""
IS_FOCUS_SEEN = """() => {
  const focused = document.activeElement, box = focused.getBoundingClientRect();
  const x = (Math.max(0, box.left) + Math.min(innerWidth, box.right)) / 2;
  const y = (Math.max(0, box.top) + Math.min(innerHeight, box.bottom)) / 2;
  return focused.contains(document.elementFromPoint(x, y));
}"""


def show(page, tmp_path, lab):
    lab.export_html(tmp_path / "lab.html")
    page.goto((tmp_path / "lab.html").as_uri())
    choose_item(page, "To end")


def always_broken(nodes):
    return "Two servers lead."


def is_legible(text):
    """Judge by pixels, since computed styles know nothing of the backplate that hides letters."""
    text.scroll_into_view_if_needed()
    picture = Image.open(io.BytesIO(text.page.screenshot(clip=text.evaluate(TEXT_BOX))))
    darkest, lightest = picture.convert("L").getextrema()
    return lightest - darkest > 128


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_the_banner_and_other_inverted_text_are_legible_in_forced_colours(page, tmp_path, scheme):
    page.emulate_media(forced_colors="active", color_scheme=scheme)
    show(page, tmp_path, Lab(System(Node, 2, always=[always_broken]), until=10))
    assert is_legible(page.locator(".ds-banner .ds-failure"))
    page.locator(".dslab-lab").evaluate(ADD_INVERTED_TEXTS)
    samples = page.get_by_text("Inverted text").all()
    assert len(samples) >= 2
    assert [sample.get_attribute("style") for sample in samples if not is_legible(sample)] == []


@pytest.mark.notebook("03-storage")
def test_replicas_show_their_servers_numbers_without_overlap_at_200_percent(page, tmp_path):
    page.set_viewport_size({"width": 640, "height": 512})
    show(page, tmp_path, dict(course_labs("chord-dht"))["chord-dht"])
    pips = page.locator("svg [data-holder]")
    expect(pips).to_have_count(10)
    for pip in pips.all():
        assert f"n{pip.text_content()}" == pip.get_attribute("data-holder")
    boxes = page.locator(".ds-ring-labels text").evaluate_all("all => all.map((text) => text.getBoundingClientRect())")
    assert len(boxes) > 5
    for a, b in combinations(boxes, 2):
        assert a["right"] <= b["left"] or b["right"] <= a["left"] or a["bottom"] <= b["top"] or b["bottom"] <= a["top"]


def test_the_sides_of_a_partition_differ_in_pattern_on_lanes(page, tmp_path):
    split = {"at": 100, "do": "partition", "groups": [["n1", "n2", "c1"], ["n3", "n4"], ["n5"]]}
    show(page, tmp_path, Lab(raft.cluster(5), schedule=[split], until=400, picture="Lanes"))
    bands = page.locator(".ds-lane-apart")
    bands.first.wait_for(state="attached")
    looks = bands.evaluate_all(
        "all => all.map((band) => getComputedStyle(band)).map((s) => [s.stroke, s.strokeDasharray])"
    )
    assert len(set(dict(looks).values())) == len(dict(looks)) > 1


@pytest.mark.parametrize("window", [ZOOMED, {"width": 640, "height": 512}], ids=["400%", "200%"])
def test_a_zoomed_exam_reflows_and_its_bar_never_covers_the_focus(page, tmp_path, window):
    page.set_viewport_size(window)
    opened(page, tmp_path, pages.exam_page(exam_for("final", "a seed", "anna", "Anna Ek"), "final-anna.ipynb"))
    page.get_by_text("Start the exam").click()
    assert page.evaluate(FITS)
    page.locator("fieldset input").last.focus()
    for _ in range(30):
        page.keyboard.press("Shift+Tab")
        assert page.evaluate(IS_FOCUS_SEEN), page.evaluate("document.activeElement.outerHTML")


@pytest.mark.own_page
def test_a_lab_and_the_course_panel_work_at_400_percent(page, write_notebook, run_notebook):
    code = "from dslab import Lab\nfrom dslab.protocols import raft\nLab(raft.cluster(5), seed=1, until=1000)"
    write_notebook("zoomed.ipynb", code)
    run_notebook("zoomed.ipynb")
    panel, lab, unzoomed = page.locator("#dslab-course"), page.locator(".dslab-lab"), page.viewport_size
    expect(panel).to_be_visible()
    page.set_viewport_size(ZOOMED)
    expect(panel).to_be_hidden()
    page.wait_for_function("document.querySelector('.dslab-lab')?.offsetWidth > 240")
    menu = open_menu(lab)
    expect(menu.get_by_role("menuitem").first).to_be_focused()
    assert page.evaluate(IS_FOCUS_SEEN)
    page.keyboard.press("Escape")
    expect(lab.locator("[data-control=menu]")).to_be_focused()
    assert page.evaluate(IS_FOCUS_SEEN)
    choose_item(lab, "Fill the window")
    lab.locator(".dslab-node[data-node=n2]").click()
    lab.get_by_role("menuitem", name="Crash").first.click()
    expect(lab.locator(".ds-x-down:visible")).to_have_count(1)
    choose_item(lab, "Back to the page")
    page.get_by_role("tab", name="Course").click()
    panel.get_by_text("Week 3").click()
    panel.get_by_role("button", name="1.7").click()
    expect(panel).to_be_hidden()
    page.set_viewport_size(unzoomed)
    expect(panel).to_be_visible()
