"""A shop cut in two: the student chooses the cut."""

from playwright.sync_api import expect

from dslab import show_cut
from dslab.protocols.shop.comparison import two_stores

from .charts import drag, settle, show


def test_a_cut_around_the_leader_costs_the_larger_side_answers(page):
    show(page, chart := show_cut(two_stores(), cut_off="n3"))
    expect(page.locator(".ds-headline")).to_have_text("n3 and c3 are cut off")
    page.get_by_role("combobox", name="Cut off").select_option("n2")
    settle(page)
    expect(page.locator(".ds-headline")).to_have_text("2 requests unanswered on the larger side too")
    drag(page, "begin", 2_500)
    assert chart.data.cut == ("n2", 2_500, 4_000)
