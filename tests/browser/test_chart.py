"""The frame of all charts, with real clicks and keys."""

import re
from functools import partial

import pytest
from playwright.sync_api import expect

from dslab.view.charts.drawing import still
from tests.widgets.ramp import QUESTION, ramp

from .accessibility import axe_violations
from .charts import drag, refresh, seek, settle, show
from .predictions import answer

SEEN = "texts => texts.filter(text => !text.closest('[style*=none]')).map(text => text.textContent)"


@pytest.fixture(autouse=True)
def no_errors(page):
    errors = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    yield
    assert errors == []


def test_a_student_predicts_and_then_tries_every_control(page):
    show(page, chart := ramp(predict=QUESTION))
    assert "passed" not in page.locator("main").inner_html()
    expect(page.get_by_role("slider")).to_have_count(0)
    answer(page, "never")
    expect(page.locator(".ds-outcome")).to_contain_text("It rises fast.")
    expect(page.locator(".ds-scrubber-clock")).to_contain_text("1.000")
    drag(page, "limit", 70)
    page.keyboard.press("ArrowUp")
    expect(page.locator(".ds-headline")).to_have_text("It has passed 75")
    page.keyboard.press("t")
    expect(page.get_by_role("cell")).to_have_text("750")
    page.keyboard.press("t")
    page.get_by_role("switch").click()
    page.get_by_role("combobox").select_option(index=1)
    expect(page.get_by_text("<i>y</i> = 100")).to_be_visible()
    page.get_by_role("button", name="Step back").click()
    expect(page.locator(".ds-scrubber-clock")).to_contain_text("0.950")
    assert chart.values == {"limit": 75, "alarm": True, "name": "<i>y</i>"}
    page.get_by_role("button", name="Reset").click()
    settle(page)
    assert chart.values == ramp().values


def test_a_busy_kernel_gets_the_latest_value_and_a_dead_one_is_not_needed_to_play(page):
    runs = []
    show(page, chart := ramp(lambda **values: runs.append(values["limit"]) or values))
    page.evaluate("() => { window.busy = new Promise(done => { window.idle = done; }); }")
    for _ in range(4):
        page.get_by_role("slider", name="Limit").last.press("ArrowRight")
    expect(page.locator(".ds-chart-busy")).to_be_visible()
    page.evaluate("idle()")
    settle(page)
    assert runs == [50, 55, 70]
    expect(page.locator(".ds-chart-busy")).to_be_hidden()
    page.evaluate("endKernel()")
    expect(page.locator(".ds-notice")).to_contain_text("run this cell again")
    expect(page.get_by_role("slider", name="Limit")).to_be_disabled()
    for at in (0, 699, 700, 1000, 100):
        seek(page, at)
        saved = re.findall(">([^<]*)</text>", still(chart.drawing, at))
        assert page.locator(".ds-chart-marks text").evaluate_all(SEEN) == saved


def test_a_live_chart_follows_the_end_until_one_steps_back(page):
    show(page, chart := ramp(partial(dict, until=0)))
    for until, live, clock in [(200, True, "0.200 s live"), (400, True, "0.400 s live"), (600, False, "0.380 s")]:
        if not live:
            page.get_by_role("button", name="Step back").click()
        chart.push({**chart.values, "until": until}, live)
        refresh(page, chart)
        expect(page.locator(".ds-scrubber-clock")).to_have_text(clock, use_inner_text=True)


def test_it_follows_theme_and_width_and_does_not_start_moving_unasked(page, axe):
    page.emulate_media(color_scheme="dark", reduced_motion="reduce")
    page.set_viewport_size({"width": 320, "height": 900})
    show(page, chart := ramp(predict=QUESTION))
    answer(page, "soon")
    assert chart.chart["width"] == 318
    expect(page.locator(".ds-outcome")).to_contain_text("Keep playing")
    page.keyboard.press("End")
    expect(page.locator(".ds-reply")).to_be_visible()
    page.add_script_tag(path=axe)
    assert axe_violations(page, "main") == []
    ink = page.locator(".ds-headline").evaluate("el => getComputedStyle(el).color")
    expect(page.get_by_text("limit 50", exact=True)).to_have_css("fill", ink)
