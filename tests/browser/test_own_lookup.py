"""The ring draws what a student's Chord lookup really sends."""

import pytest
from playwright.sync_api import Page, expect

from dslab import CheckFailed, Lab, at, failed_lab
from tests.lessons.own_code.chord_designs import WRONG, cell, notebook, ring

from .beside_python import answer, show

LOOKUP = [at(10, "crash", node="n7"), at(60, "request", command="#54", to="n2")]


def show_failure(page: Page, design: str) -> None:
    with pytest.raises(CheckFailed):
        exec(cell("chord-lookup-check"), notebook(WRONG[design][1]))
    show(page, failed_lab())


def test_each_query_to_a_dead_server_has_its_arrow(page: Page):
    show(page, Lab(ring(WRONG["asks the dead again"][1]), seed=1, schedule=LOOKUP, start=450, until=500))
    expect(page.locator(".ds-ring-paths .ds-hop.is-silent")).to_have_count(3)
    expect(page.locator(".ds-ring-paths .ds-hop.is-going")).to_have_count(1)


def test_a_failed_check_opens_with_the_wrong_hop_drawn(page: Page):
    show_failure(page, "successors only")
    expect(page.locator(".ds-hop.is-wrong")).to_have_count(1)


def test_a_reply_to_an_older_lookup_is_not_drawn_as_a_choice_for_this_key(page: Page):
    show_failure(page, "follows an old hop")
    expect(page.locator(".ds-route-step").last).to_contain_text("n2 → n9")


def test_the_ring_offers_a_lookup_and_no_put(page: Page):
    lab = Lab(ring([]), seed=1, tab="Find a key")
    show(page, lab)
    expect(page.get_by_text("Put and get")).to_have_count(0)
    expect(page.get_by_role("button", name="Put", exact=True)).to_have_count(0)
    page.get_by_role("button", name="Look up", exact=True).click()
    answer(page, lab)
    assert [request["command"] for request in lab.trace().history] == ["#54"]
