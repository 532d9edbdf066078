"""A lab whose node raises says so where the run ends."""

import pytest
from playwright.sync_api import expect

from dslab import Lab
from dslab.protocols import lost_requests

from .tabs import choose_item


@pytest.mark.parametrize(("error", "told"), [(NotImplementedError, "not answered yet"), (KeyError, "KeyError")])
def test_the_head_says_why_the_run_stops(page, error, told):
    class Mine(lost_requests.Server):
        def on_request(self, sender, m):
            raise error

    page.set_content(Lab(lost_requests.cluster(server=Mine), schedule=lost_requests.cases.ADD, start=75).export_html())
    expect(page.locator(".ds-say")).to_contain_text(told)
    choose_item(page, "To start")
    expect(page.locator(".ds-say")).not_to_contain_text(told)
