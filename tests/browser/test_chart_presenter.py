"""Charts for the back row and in the frames of other pages, without a kernel."""

from __future__ import annotations

import pytest
from playwright.sync_api import Frame, Page, expect

import dslab
from dslab.protocols import echo, leases
from dslab.view.charts.drawing import Caption, Drawing, during
from dslab.view.charts.marks import note
from dslab.widgets import bundle
from dslab.widgets.charts.chart import Chart
from dslab.widgets.export import apart

from . import charts
from .back_row import SCREENS, unreadable
from .course_charts import CHARTS, TIMELESS
from .predictions import answer

AROUND = """<!doctype html><iframe src="run.html#%s" style="position: fixed; inset: 0; width: 100vw; height: 100vh;
border: 0"></iframe><script>window.heard = {}; onmessage = ({ data }) => { heard[data.dslab] = data; };</script>"""
# Messages keep their order, so whatever the key causes is heard before the echo.
ECHO = "addEventListener('message', () => parent.postMessage({ dslab: 'echo' }, '*'))"
PRESS = """(key) => new Promise((done) => {
  delete heard.beyond;
  addEventListener("message", ({ data }) => data.dslab === "echo" && done(heard.beyond?.by ?? 0));
  frames[0].postMessage({ dslab: "key", key }, "*");
})"""
FIGURE = ".ds-chart-figure, .ds-stream-figure, .ds-hist-scroll"
HIDDEN = f"""() => {{
  const el = document.querySelector("{FIGURE}");
  return Math.max(el.scrollHeight - el.clientHeight, el.scrollWidth - el.clientWidth);
}}"""


@pytest.fixture
def framed(page: Page, tmp_path):
    """Opens a widget's page from files, in a frame as large as the window."""
    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    page.set_viewport_size(SCREENS[0])
    page.emulate_media(reduced_motion="reduce", color_scheme="dark")

    def show(widget, mode="present") -> Frame:
        run, shared = apart(widget.export_html())
        for name, text in {"index.html": AROUND % mode, "run.html": run, **shared}.items():
            (tmp_path / name).write_text(text, "utf-8")
        page.goto((tmp_path / "index.html").as_uri())
        page.wait_for_function("heard.ready")
        page.frames[1].evaluate(ECHO)
        return page.frames[1]

    yield show
    assert not errors


@pytest.mark.parametrize("kind", CHARTS)
def test_the_back_row_reads_every_main_moment(page, framed, kind):
    frame = framed(CHARTS[kind]())
    needed = [".ds-headline", FIGURE, *([] if kind in TIMELESS else [".ds-play", ".ds-chart-track"])]
    presses = []
    for screen, key, way in zip(SCREENS, ("PageDown", "PageUp"), (1, -1), strict=True):
        page.set_viewport_size(screen)
        frame.evaluate(charts.PAINTED)
        for count in range(11):
            assert (unreadable(frame, *needed), frame.evaluate(HIDDEN)) == ([], 0), (screen, count)
            if page.evaluate(PRESS, key) == way:
                presses.append(count)
                break
    counts = [0] if kind in TIMELESS else [1] if kind == "violation" else range(3, 11)  # it has no order to go through
    assert presses in [[count, count] for count in counts]


def rows(count):
    """A row appears each second, and it takes an hour to play."""
    marks = [during(1000 * row, None, note(16, 20 + 200 * row, f"row {row}")) for row in range(count)]
    said = [Caption(f"Second {row}", at=1000 * row) for row in range(count)]
    drawing = Drawing(200 * count, marks, said, "Rows </script>", until=1000 * (count - 1), seconds=3600)
    return Chart(lambda: None, lambda *_: drawing)


def test_the_remote_plays_stops_and_jumps_and_the_window_follows_a_tall_figure(page, framed):
    page.emulate_media(reduced_motion="no-preference")
    frame = framed(rows(4))
    root, clock = frame.locator(".dslab-chart"), frame.locator(".ds-scrubber-clock b")
    page.evaluate(PRESS, "PageDown")
    expect(clock).to_have_text("1.000")
    expect(root).to_have_attribute("data-playing", "false")
    for second in (2, 3):
        page.evaluate(f"() => {{ ({PRESS})('PageDown'); ({PRESS})('PageDown'); }}")
        expect(clock).to_have_text(f"{second}.000")
        expect(frame.get_by_text(f"row {second}")).to_be_in_viewport(ratio=0.9)
    for key in ("w", "Escape"):
        page.evaluate(PRESS, key)
    assert unreadable(frame) == []
    expect(root).to_have_css("background-color", "rgb(255, 255, 255)")


def test_the_measure_finds_small_cut_and_covered_text(framed):
    marks = [note(9, 20, "tiny", size=6), note(750, 20, "beyond"), note(9, 60, "one"), note(12, 62, "two")]
    frame = framed(Chart(lambda: None, lambda *_: Drawing(99, marks, [Caption("Wrong")], "")))
    assert unreadable(frame, ".ds-play") == ["missing: .ds-play", "10.0 px: tiny", "cut: beyond", "overlap: one | two"]


@pytest.mark.parametrize("kind", ["leases", "stream", "lab"])
def test_an_embedded_page_fits_its_frame_and_tells_its_height(page, framed, kind):
    frame = framed(dslab.Lab(echo.cluster()) if kind == "lab" else CHARTS[kind](), "embedded")
    for width in (900, 340):
        page.set_viewport_size({"width": width, "height": 900})
        frame.evaluate(charts.PAINTED)
        box = frame.locator(".dslab-lab").bounding_box()
        assert (box["y"], box["width"]) == (0, width)
        page.wait_for_function("high => Math.abs(heard.height.px - high) <= 1", arg=box["height"])
    if kind == "leases":
        assert frame.locator(".ds-chart-marks text").first.bounding_box()["height"] >= 12
        expect(frame.locator(".ds-chart-settings")).to_contain_text("10 s")


@pytest.mark.parametrize("kind", ["leases", "stream", "history"])
def test_the_page_in_one_file_runs_under_its_policy(page, tmp_path, kind):
    assert CHARTS[kind]().export_html(tmp_path / "one.html") == CHARTS[kind]().export_html()
    page.set_viewport_size(SCREENS[0])
    page.goto((tmp_path / "one.html").as_uri())
    page.add_style_tag(content=bundle.css())  # in a notebook, the style of the labs is there too
    page.locator(".dslab-lab").press("w")
    page.evaluate(charts.PAINTED)
    assert unreadable(page, ".ds-play") == []


def test_with_python_the_question_is_asked_and_table_settings_and_answer_are_one_key_away(page):
    page.set_viewport_size(SCREENS[0])
    page.emulate_media(reduced_motion="reduce")
    chart = dslab.show_leases(leases.cases.paused, predict=dslab.Prediction(**leases.questions.WAKES_UP))
    assert "stored late" in CHARTS["leases"]().export_html() and "stored late" not in chart.export_html()
    charts.show(page, chart)
    page.locator(".dslab-chart").press("w")
    charts.settle(page)
    assert (unreadable(page), page.evaluate(HIDDEN)) == ([], 0)
    page.keyboard.press("PageDown")
    assert unreadable(page, ".ds-predict form") == []
    answer(page, chart.chart["predict"]["options"][0]["id"])
    expect(page.locator(".ds-play")).to_be_focused()
    page.keyboard.press("End")
    for key, panel in {"1": ".ds-chart-table", "2": "[aria-label=Settings]", "3": ".ds-outcome"}.items():
        expect(page.locator(panel)).to_be_hidden()
        page.keyboard.press(key)
        assert unreadable(page, panel, ".ds-play") == []
        page.keyboard.press(key)
