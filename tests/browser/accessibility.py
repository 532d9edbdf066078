"""Asks axe for the violations alone, since describing and sending all that passed takes longer than the checks."""

import json

from playwright.sync_api import expect

_RUN = """async (selector) =>
  JSON.stringify((await axe.run(selector ?? document, { resultTypes: ["violations"] })).violations)"""


def axe_violations(page, selector=None):
    """Return what axe finds in a page that has its script, or in a part of that page."""
    expect(page.locator(".dslab-lab[aria-hidden]")).to_have_count(0)  # speech.js hides a new lab for a moment
    return json.loads(page.evaluate(_RUN, selector))
