"""A message has a menu with all its verbs, at the message, in every picture."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from dslab import Lab, System, at, transfer
from dslab.protocols import echo

from .beside_python import answer, show

COMMIT = ".dslab-message[data-message='5']"


@pytest.fixture(autouse=True)
def still_page(page):
    page.set_viewport_size({"width": 934, "height": 650})
    page.emulate_media(reduced_motion="reduce")


def shown_bank(page, **options):
    lab = Lab(transfer.bank(transfer.variants.Impatient), until=300, **options)
    show(page, lab)
    return lab


@pytest.mark.parametrize("picture", ["Cluster", "Lanes"])
def test_all_verbs_stand_at_the_message_and_delay_asks_there(page, picture):
    lab = shown_bank(page, start=44, picture=picture)
    chip = page.locator(f"{COMMIT} .ds-hit")
    chip.click(button="right", force=True)
    menu = page.get_by_role("menu", name="Commit, n1 to n3")
    edits = ["Earlier…"] if picture == "Lanes" else []
    expect(menu.get_by_role("menuitem")).to_have_text(["Deliver", "Drop", "Hold", "Delay…", "Twice", *edits, "Inspect"])
    expect(page.locator(".dslab-lab")).not_to_contain_text("Decision", use_inner_text=True)
    box, own = menu.bounding_box(), chip.bounding_box()
    assert box["x"] - 90 < own["x"] < box["x"] + box["width"] + 90
    assert box["y"] - 90 < own["y"] < box["y"] + box["height"] + 90
    menu.get_by_text("Delay…").click()
    page.keyboard.press("Escape")
    menu.get_by_text("Delay…").click()
    page.keyboard.type("0\n")
    expect(page.get_by_label("By, ms")).to_be_focused()
    page.keyboard.type("70\n")
    answer(page, lab)
    assert [(action["do"], action["message"], action["by"]) for action in lab.schedule()] == [("delay", 5, 70)]
    expect(page.locator(".ds-stage :focus")).to_have_count(1)


def test_a_key_drops_a_past_message_from_its_menu(page):
    lab = shown_bank(page, start=200)
    page.locator(COMMIT).press("Enter")
    expect(page.get_by_role("menuitem")).to_have_text(["Drop", "Delay…", "Earlier…", "Twice", "Inspect"])
    page.keyboard.press("d")
    answer(page, lab)
    expect(page.locator(COMMIT)).to_have_attribute("data-fate", "dropped")


def test_the_details_of_a_reply_leave_out_the_bookkeeping_of_its_client(page):
    system = System(echo.Server, nodes=1, clients=1)
    show(page, Lab(system, schedule=[at(10, "request", command="hi")], start=90, until=100, picture="Lanes"))
    page.locator(".dslab-message[data-message='1']").press("Enter")
    page.get_by_role("menuitem", name="Inspect").click()
    expect(page.locator(".ds-chains")).not_to_contain_text("c1’s")
