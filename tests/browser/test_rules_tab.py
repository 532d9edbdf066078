"""The tab Rules lights the rules while a run plays, after one question to Python."""

import pytest
from playwright.sync_api import expect

from dslab import Lab
from dslab.protocols import paxos
from tests.browser.beside_python import answer, show
from tests.browser.tabs import open_tab

from .accessibility import axe_violations

pytestmark = [pytest.mark.slow, pytest.mark.needs("chromium")]


def test_rules_light_up_beside_the_stage(page, axe):
    system = paxos.cluster(proposers=1, learners=1, proposer=paxos.variants.OwnValueProposer)
    lab, lit = Lab(system, until=400, speed=0.1, tabs=["Ballots"]), page.locator("[data-fired=kept] button")
    page.set_viewport_size({"width": 900, "height": 650})
    show(page, lab)
    answer(page, lab)
    assert lab._replayed is None
    open_tab(page, "rules")
    page.wait_for_function("() => outbox.some(({ command }) => command?.question?.about === 'rules')")
    answer(page, lab)
    page.get_by_role("button", name="R5", exact=True).click()
    expect(lit).to_have_text(["R4", "R6"])
    expect(page.locator("[data-fired=changed]")).to_contain_text("The modified code on p1")
    expect(page.locator(".ds-stage")).to_be_visible()
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-rules") == []
    page.get_by_role("button", name="Play", exact=True).click()
    expect(lit).to_have_text(["R9"])
