"""The cut that the reader drags through a run of banks."""

from __future__ import annotations

from pathlib import Path

from playwright.sync_api import Locator, Page, expect

from dslab import Lab, Prediction
from dslab.protocols import chandy_lamport
from tests.fixtures import chandy_lamport_questions
from tests.widgets.test_cuts import DOMINO, Saving

from .beside_python import answer, show
from .tabs import open_tab


def middle(element: Locator) -> tuple[float, float]:
    element.hover()      # waits until it holds still
    box = element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_mouse_and_finger_make_an_orphan_and_the_buttons_mend_it(page: Page, tmp_path: Path):
    Lab(chandy_lamport.cluster(), tab="Space-time", start=180).export_html(tmp_path / "lab.html")
    page.goto((tmp_path / "lab.html").as_uri())
    note, money = page.locator(".ds-st-note"), page.locator(".ds-st-money")
    expect(money).to_contain_text("300 of 300. Of that, 30 is in transit.")
    _, y = middle(page.get_by_role("slider", name="Cut of n1"))
    page.mouse.down()
    page.mouse.move(1, y, steps=3)
    expect(money).to_contain_text("20 is in transit")
    page.mouse.up()
    x, y = middle(page.get_by_role("slider", name="Cut of n3"))
    screen = page.context.new_cdp_session(page)
    for kind, places in [("touchStart", [x]), ("touchMove", [page.viewport_size["width"] - 1]), ("touchEnd", [])]:
        screen.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": [{"x": at, "y": y} for at in places]})
    expect(note).to_contain_text("Not consistent. n3 has received 10, which n1 has not sent yet.")
    expect(money).to_contain_text("310 of 300")
    page.get_by_role("button", name="Roll back").press("Enter")
    expect(note).to_contain_text("A consistent cut. n3 rolled back")
    page.get_by_role("button", name="Recorded cut").click()
    expect(note).to_contain_text("The banks recorded their balances here.")
    expect(money.locator(".ds-money span")).to_have_text(["n1 100", "n2 80", "n3 100", "20"])


def test_checkpoints_fall_like_dominoes_and_the_cut_follows_into_a_new_branch(page: Page):
    lab = Lab(chandy_lamport.cluster(2, server=Saving, starts=(), payments=DOMINO), start=400)
    show(page, lab)
    open_tab(page, "spacetime")
    expect(page.locator(".dslab-lab")).to_contain_text("It now has 120, and it saves a checkpoint.")
    page.get_by_role("button", name="Move the cut").click()
    page.get_by_role("button", name="Last checkpoints").click()
    for said in ("Not consistent. n2 rolled back to a checkpoint", "Not consistent. n1 rolled back to its start",
                 "The recovery line. n2 rolled back to its start"):
        page.get_by_role("button", name="Roll back").click()
        expect(page.locator(".ds-st-note")).to_contain_text(said)
    page.evaluate("outbox.push = () => {}; outbox.length = 0")      # only Python moves the cursor from here on
    lab.fork(200)
    lab.crash("n1", at=200)
    answer(page, lab)
    expect(page.locator(".ds-st-money")).to_contain_text("This cut shows 180 of 200. 20 never arrives.")


def test_an_open_question_gets_no_verdict(page: Page):
    show(page, Lab(chandy_lamport.cluster(), start=250, predict=Prediction(**chandy_lamport_questions.WHICH_MOMENT)))
    open_tab(page, "spacetime")
    page.get_by_role("button", name="Move the cut").click()
    page.get_by_role("slider", name="Cut of n1").press("Home")
    expect(page.locator(".ds-st-note")).to_have_text(
        "The cut is judged once the run has shown the answer.To the cursor")
    expect(page.locator(".ds-st[data-cut], .ds-st .ds-money")).to_have_count(0)
