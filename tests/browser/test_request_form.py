"""A form tidies a command, and keeps one that was refused."""

from __future__ import annotations

from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import dynamo, raft

from .acts import open_menu
from .beside_python import answer, show


def test_a_refused_command_stays_in_the_form_until_it_is_mended(page: Page) -> None:
    python = Lab(raft.cluster(3, clients=2), until=600, start=400)
    show(page, python)
    page.get_by_role("button", name="Request").click()
    form = page.get_by_role("form", name="Client request")
    command = form.get_by_label("Command")
    form.get_by_label("To", exact=True).select_option("")
    form.get_by_label("From").select_option("c2")
    command.fill("put(x, 5)")
    command.press("Enter")
    answer(page, python)
    expect(command).to_be_focused()
    expect(command).to_have_value("put(x, 5)")
    assert python.schedule() == []

    command.fill("Put X 5")
    command.press("Enter")
    answer(page, python)
    expect(form).to_be_hidden()
    (sent,) = python.schedule()
    assert (sent["command"], sent.get("to"), sent["client"]) == ("X=5", None, "c2")


def test_the_form_of_a_server_proposes_a_command_and_keeps_a_refused_one(page: Page) -> None:
    python = Lab(dynamo.cluster(), until=600, start=100)
    show(page, python)
    lab = page.locator(".dslab-lab")
    open_menu(lab, "n2")
    lab.get_by_role("menuitem", name="Inspect").click()
    lab.locator(".ds-pop-node [data-verb=request]").click()
    command = lab.locator(".ds-pop-node").get_by_label("Command")
    expect(command).to_have_value("cart+tea")
    command.fill("x=1")
    command.press("Enter")
    answer(page, python)
    command = page.get_by_role("form", name="Client request").get_by_label("Command")
    expect(command).to_be_focused()
    expect(command).to_have_value("x=1")

    command.fill("cart + milk")
    command.press("Enter")
    answer(page, python)
    assert [(sent["command"], sent["to"]) for sent in python.schedule()] == [("cart+milk", "n2")]


def test_a_refusal_below_the_edge_of_the_window_comes_into_view(page: Page) -> None:
    python = Lab(raft.cluster(3, clients=2), until=600, start=400)
    show(page, python, above="<div style='height: calc(100vh - 200px)'></div>")
    page.get_by_role("button", name="Request").click()
    command = page.get_by_role("form", name="Client request").get_by_label("Command")
    command.fill("hello there!")
    command.press("Enter")
    page.evaluate("scrollTo(0, 0)")
    answer(page, python)
    expect(page.locator(".ds-notice")).to_be_in_viewport(ratio=1)
    expect(command).to_be_in_viewport()
