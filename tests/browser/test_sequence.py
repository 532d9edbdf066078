"""A student answers a question about a long sequence, and walks through its steps."""

from playwright.sync_api import expect

from dslab import Prediction
from dslab.sim.conversation import Conversation, Lane, Note, Send
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets.charts.chart import Chart
from tests.widgets.conversations import crowded

from . import predictions
from .charts import refresh, seek, settle, show
from .tabs import choose_item


def test_the_clock_counts_steps_and_the_window_follows(page):
    page.set_viewport_size({"width": 848, "height": 700})
    page.emulate_media(reduced_motion="reduce")
    options = [("a", "Yes", "It has the key."), ("b", "No", "Look at the key.")]
    show(page, Chart(crowded, draw_sequence, predict=Prediction("Can Mallory read it?", options, "a", reveal=20)))
    predictions.answer(page, "a")
    settle(page)
    clock = page.locator(".ds-scrubber-clock")
    expect(clock).to_contain_text("12 of 25")
    page.get_by_role("button", name="Step", exact=True).click()
    expect(clock).to_contain_text("13 of 25")
    page.locator("[data-seek='9']:visible").click()
    expect(clock).to_contain_text("9 of 25")
    expect(page.locator(".ds-reply")).to_have_count(0)
    seek(page, 25)
    expect(page.locator(".ds-reply")).to_be_visible()
    assert page.locator(".dslab-chart").bounding_box()["height"] <= 588
    page.locator("text:visible", has_text="16 earlier steps").click()
    expect(clock).to_contain_text("16 of 25")
    choose_item(page, "Table view")
    expect(page.locator(".ds-chart-table tbody tr")).to_have_count(25)


def test_a_step_shows_its_own_evidence_as_text(page):
    request = "GET /?state=<b>`x`</b>&amp;"
    run = Conversation([Lane("a"), Lane("b")], [Send("a", "b", "asks", evidence=request), Note("b", "thinks")])
    show(page, chart := Chart(lambda: run, draw_sequence))
    listing = page.locator(".ds-chart-listing")
    seek(page, 1)
    expect(listing).to_have_text(request)
    seek(page, 2)
    expect(listing).to_be_hidden()
    del chart.chart["listings"]  # as in a chart that an earlier edition saved
    refresh(page, chart)
    expect(listing).to_have_count(0)
