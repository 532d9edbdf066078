"""Asks axe for the violations alone, since describing and sending all that passed takes longer than the checks."""

import json

_RUN = """async (selector) =>
  JSON.stringify((await axe.run(selector ?? document, { resultTypes: ["violations"] })).violations)"""


def axe_violations(page, selector=None):
    """Return what axe finds in a page that has its script, or in a part of that page."""
    return json.loads(page.evaluate(_RUN, selector))
