"""Chat windows, stamps, held messages and snapshots, on exported pages."""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import causal_delivery, chandy_lamport, chat

from .tabs import open_tab

# Keeps every text that is painted on a canvas.
PAINTED = """window.painted = [];
const fill = CanvasRenderingContext2D.prototype.fillText;
CanvasRenderingContext2D.prototype.fillText = function (...all) { painted.push(all[0]); fill.apply(this, all); };"""
# Moves the grips to each cut; gives whether it is consistent, and the words of the bar.
CUTS = """(cuts) => cuts.map((counts) => {
  document.querySelectorAll(".ds-st-grip").forEach((grip, lane) => {
    const steps = counts[lane] - grip.getAttribute("aria-valuenow");
    const key = steps > 0 ? "ArrowDown" : "ArrowUp";
    for (let i = 0; i < Math.abs(steps); i++) grip.dispatchEvent(new KeyboardEvent("keydown", { key }));
  });
  return [document.querySelector(".ds-st").dataset.cut, document.querySelector(".ds-st-money p").textContent];
})"""
Show = Callable[[Lab, str], None]


@pytest.fixture
def show(page: Page, tmp_path: Path) -> Iterator[Show]:
    def opened(lab: Lab, tab: str) -> None:
        lab.export_html(tmp_path / "lab.html")
        page.goto((tmp_path / "lab.html").as_uri())
        open_tab(page, tab.lower().replace("-", ""))

    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    page.add_init_script(PAINTED)
    yield opened
    assert not errors


def test_each_window_is_on_show_once_whatever_the_tab_and_the_width(page: Page, show: Show):
    show(Lab(chat.cluster(), schedule=chat.cases.SLOW_LINK, start=300), "Chat")
    lines = page.get_by_role("group", name="Cem's window").get_by_role("listitem")
    wanted = ["Cem Hello", re.compile("Ben Yes!.*above its question"), "Ada Lunch?"]
    expect(lines).to_have_text(wanted)
    open_tab(page, "spacetime")
    expect(lines).to_have_text(wanted)
    page.set_viewport_size({"width": 320, "height": 800})
    page.get_by_role("tab", name="Chat").click()
    expect(lines).to_have_text(wanted)


def test_a_held_message_has_its_own_stamp_and_a_reason(page: Page, show: Show):
    show(Lab(causal_delivery.cluster(script=chat.LUNCH), schedule=chat.cases.SLOW_LINK, start=250), "Space-time")
    reason = "held back: needs 1 from Ada, but Cem has 0"
    expect(page.get_by_role("group", name="Cem's window")).to_contain_text(reason)
    assert {"“Yes!”", "[1, 1, 0]", "held back", "from Ada", "shown"} <= set(page.evaluate("painted"))
    page.get_by_role("button", name="As a table").click()
    expect(page.locator(".ds-st-table")).to_contain_text(f"The message carries [1, 1, 0]. It is {reason}.")


def test_a_wrong_snapshot_says_where_the_money_is(page: Page, show: Show):
    for bank, said in [(chandy_lamport.variants.BalancesOnly, "280 of 300. 20 was in transit, but no bank recorded it"),
                       (chandy_lamport.variants.LateMarkers, "310 of 300. 10 is counted twice")]:
        show(Lab(chandy_lamport.cluster(server=bank), start=400), "Snapshot")
        expect(page.locator(".ds-snapshot-view")).to_contain_text(f"The snapshot shows {said}")


def test_the_money_adds_up_in_every_consistent_cut(page: Page, show: Show):
    show(Lab(chandy_lamport.cluster(starts=()), start=400), "Space-time")
    page.get_by_role("button", name="Cut", exact=True).click()
    found = page.evaluate(CUTS, list(itertools.product((1, 2, 3), (1, 2), (1, 2))))
    assert {(consistent, "300 of 300" in said, "twice" in said) for consistent, said in found} == {
        ("true", True, False), ("false", False, True)}
