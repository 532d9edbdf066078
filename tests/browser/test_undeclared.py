"""Classes that declare nothing, on exported pages: their values are drawn, and their names mean nothing."""

from __future__ import annotations

import logging
import re
import runpy
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from dslab import Lab, Node, System

from .tabs import open_tab

OWN = runpy.run_path(str(Path(__file__).parents[1] / "view" / "undeclared.py"))
KINDS = list(OWN["KINDS"])
# The page's text and its nodes' markup with each tab open, and with each server inspected.
EVERYTHING = """async () => {
  const lab = document.querySelector(".dslab-lab"), seen = [];
  for (const button of lab.querySelectorAll("[data-tab], .dslab-node[data-kind=server]")) {
    button.dispatchEvent(new MouseEvent("click", { bubbles: true }));
    if (button.matches(".dslab-node")) lab.querySelector(".ds-server-menu [data-verb=inspect]").click();
    for (const _ of [1, 2]) await new Promise(requestAnimationFrame);
    seen.push(lab.textContent, ...[...lab.querySelectorAll(".ds-nodes")].map((nodes) => nodes.innerHTML));
  }
  return seen.map((text) => text.toLowerCase());
}"""


def show(page: Page, lab: Lab, path: Path) -> None:
    lab.export_html(path)
    page.goto(path.as_uri())
    expect(page.locator(".dslab-lab")).to_have_attribute("data-event", re.compile("."))


def test_a_worker_has_its_values_and_no_view_of_a_protocol(page: Page, tmp_path: Path):
    show(page, Lab(System(OWN["Worker"], 3), until=100, start=20, picture="Cluster"), tmp_path / "lab.html")
    expect(page.locator(".ds-node-value")).to_have_text(["ready: True", "log: [loaded]"] * 3)
    expect(page.locator("[data-tab]", has_text=re.compile("Log|Views"))).to_have_count(0)
    page.get_by_role("button", name="n1, ready: yes, log: loaded").focus()
    page.keyboard.press("/")
    expect(page.get_by_label("Field", exact=True).locator("option")).to_have_text(["ready", "log", "status"])
    page.keyboard.type("len(n1.log) == 2\n")
    page.set_viewport_size({"width": 360, "height": 800})
    expect(page.locator(".ds-label[data-of=n1]")).to_have_text(re.compile(r"ready: True.*loaded, ?go from n."))


@pytest.mark.parametrize("kinds", [KINDS[:7], KINDS[7:]], ids=["beside", "below"])
def test_other_names_change_nothing_but_the_names(page: Page, tmp_path: Path, kinds: list[str]):
    """Each server is of another class; the oracle is the same class in capitals, which no view knows."""
    seen, errors = [], []
    page.on("pageerror", lambda error: errors.append(error))
    for spell in (str, str.upper):
        system = System({f"n{i}": OWN["system"](kind, spell).classes["n1"] for i, kind in enumerate(kinds, start=1)})
        lab = Lab(system, until=70, start=25, picture="Cluster")
        show(page, lab, tmp_path / f"{len(seen)}.html")
        seen.append(page.evaluate(EVERYTHING))
    assert seen[0] == seen[1] and not errors


def test_text_stays_text_and_long_values_stay_on_the_stage(page: Page, tmp_path: Path):
    show(page, Lab(OWN["system"]("Poet"), until=55, picture="Cluster"), tmp_path / "lab.html")
    values = page.locator(".ds-node-value")
    expect(values.first).to_have_text("line: <b>`x`</b>")
    page.locator(".dslab-node").first.press("End")
    expect(values.first).to_have_text(re.compile("line: W+…"))
    stage, labels = page.locator(".ds-stage-svg").bounding_box(), page.locator(".ds-labels").bounding_box()
    assert stage["x"] <= labels["x"] and labels["x"] + labels["width"] <= stage["x"] + stage["width"]


class Helped(Node):
    def on_start(self):
        self.count, self.logger = 0, logging.getLogger(self.id)


def quiet(world):
    """No server logs."""
    return all(server.logger.disabled for server in world.servers)


def test_a_property_that_reads_a_helper_says_once_that_it_cannot_be_judged(page: Page, tmp_path: Path):
    show(page, Lab(System(Helped, 2, always=[quiet]), until=10), tmp_path / "lab.html")
    open_tab(page, "properties")
    chip = page.locator("[data-property=quiet]")
    expect(chip).to_have_text("Cannot be judged: “Quiet”")
    chip.click()
    expect(page.locator(".ds-bar-violation")).to_contain_text(
        "“No server logs.” This cannot be judged: n1.logger contains an object of class Logger, "
        "which cannot be recorded")
