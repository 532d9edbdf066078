"""Insets and conditions in a real browser, on exported pages: by keyboard, in both themes, wide and narrow."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from dslab import Lab
from dslab.protocols import consistent_hashing, paxos, pbft
from dslab.view.captions import wording
from dslab.view.tints import Tints

from .accessibility import axe_violations
from .beside_python import show
from .tabs import choose_item, open_tab, use_control


@pytest.fixture(scope="module")
def pages(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Two proposers whose ballots overlap; two traitors who tell two stories."""
    folder = tmp_path_factory.mktemp("insets")
    Lab(paxos.cluster(proposers=2, acceptors=3, learners=1), seed=6, until=600).export_html(folder / "ballots.html")
    case = pbft.cases.TWO_LIARS
    system = pbft.cluster(case.nodes, clients=case.clients)
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=case.until, start=60)
    lab.export_html(folder / "phases.html")
    return folder


def open_page(page: Page, pages: Path, name: str) -> None:
    page.goto((pages / f"{name}.html").as_uri())
    expect(page.locator(".dslab-lab")).to_have_attribute("data-event", re.compile("."))
    open_tab(page, name)


def run_until(page: Page, condition: str) -> None:
    """By key: the condition's field has the focus, and what was typed before is replaced."""
    page.keyboard.press("/")
    field = page.get_by_label("Condition", exact=True)
    expect(field).to_be_focused()
    page.keyboard.type(condition)
    page.keyboard.press("Enter")


def test_ballots_by_keyboard(page: Page, pages: Path):
    """A condition leads to the choice, arrows move among the acceptors, Enter marks one on the stage too."""
    open_page(page, pages, "ballots")
    run_until(page, 'any(chosen != none) and delivered("Accepted")')
    open_tab(page, "ballots")
    said = re.compile("is chosen: [23] of 3 accepted it in ballot 1[.]p")
    expect(page.locator(".ds-inset-note")).to_contain_text(said)
    expect(page.locator(".ds-acceptors tfoot")).to_contain_text("chosen")
    rows = page.locator(".ds-acceptors [data-row]")
    rows.first.focus()
    page.keyboard.press("ArrowDown")
    expect(rows.nth(1)).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.locator(".ds-acceptors [data-row=a2]")).to_have_attribute("aria-pressed", "true")
    expect(page.locator(".dslab-node[data-node=a2]")).to_have_attribute("aria-current", "true")


def test_phases_by_keyboard(page: Page, pages: Path):
    """Conflicting digests stand in halves with letters and patterns of their own; arrows choose the number."""
    open_page(page, pages, "phases")
    page.locator(".ds-strip [aria-pressed=true]").focus()
    page.keyboard.press("Home")
    expect(page.locator(".ds-strip [data-slot='1']")).to_be_focused()
    expect(page.locator(".ds-phases caption")).to_contain_text("Number 1: 4 replicas, 1 may be faulty, 3 form")
    halves = page.locator(".ds-halves.is-split").filter(has=page.locator("b", has_text="B"))
    expect(halves.first).to_be_visible()
    fills = [page.locator(f".ds-sg.is-granted.is-look{look}").first.evaluate("e => getComputedStyle(e).backgroundImage")
             for look in (0, 1)]
    assert fills[0] == "none" and "repeating-linear-gradient" in fills[1]
    expect(page.locator(".dslab-node[data-traitor=equivocate]")).to_have_count(2)


@pytest.mark.parametrize("start", [44, 48])
def test_discs_messages_and_table_show_the_lie_in_the_colours_that_python_gives(page: Page, start: int):
    """Number 2 is the newest, and all agree on it. Number 1 breaks at 47 ms."""
    case, system = pbft.cases.TWO_LIARS, pbft.cluster(4, clients=2)
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=60, start=start)
    show(page, lab)
    expect(page.locator(".ds-strip [aria-pressed=true]")).to_have_text("1")
    for node, command, colour in (("n3", "x=1", 1), ("n4", "y=2", 2)):
        expect(page.locator(f".dslab-node[data-node={node}] circle.ds-term-{colour}")).to_be_visible()
        expect(page.locator(f"tr:has([data-row={node}]) .ds-digest.ds-term-{colour}")).to_contain_text(command)
    if start == 44:
        trace = lab.trace()
        tints = Tints(trace, wording(trace, system))
        drawn = page.locator(".dslab-message").evaluate_all(
            "all => all.map(m => [+m.dataset.message, [...m.classList]])")
        assert drawn and all(f"ds-term-{tints.of_message(trace.messages[k])}" in classes for k, classes in drawn)


def test_a_key_that_has_moved_stays_marked(page: Page):
    case = consistent_hashing.cases.ONE_MORE
    system = consistent_hashing.cases.stage(6, server=consistent_hashing.variants.Modulo, clients=4)
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=case.until, start=case.until - 1)
    trace = lab.trace()
    before = trace.state_at(next(event.id for event in trace.events if event.kind == "join") - 1)
    after = trace.state_at(len(trace) - 1)
    show(page, lab)
    rows = page.locator(".ds-stage-svg .ds-moved-keys")
    expect(rows).to_have_count(6)
    assert [row.get_attribute("d").count("M") for row in rows.all()] == [
        len(set(after[server]["keys"]) - set(before[server].get("keys", ()))) for server in system.servers]


def test_a_condition_that_cannot_be_read_or_met_is_told(page: Page, pages: Path):
    """Beside the field and to the live region; without a kernel the run ends where it was recorded."""
    open_page(page, pages, "ballots")
    run_until(page, "p1.ballot > [1, ")
    expect(page.locator(".ds-until-problem")).to_have_text("The condition ends too early: a value is missing.")
    before = page.locator(".dslab-lab").get_attribute("data-event")
    page.get_by_label("Condition", exact=True).fill("p1.ballot > [99]")
    page.keyboard.press("Enter")
    expect(page.locator(".ds-notice").first).to_contain_text("this condition is never met: p1.ballot > [99]")
    assert page.locator(".dslab-lab").get_attribute("data-event") == before
    page.get_by_label("Kind of condition").select_option("message")
    page.get_by_label("Message", exact=True).select_option("Chosen")
    expect(page.get_by_label("Condition", exact=True)).to_have_value('sent("Chosen")')
    page.get_by_role("button", name="Run until").click()
    expect(page.locator(".dslab-lab")).not_to_have_attribute("data-event", before)


@pytest.mark.needs("node")
@pytest.mark.parametrize("name", ["ballots", "phases"])
@pytest.mark.parametrize(("theme", "width"), [("light", 340), ("dark", 720)])
def test_axe_finds_nothing(browser: Browser, pages: Path, axe: Path, name: str, theme: str, width: int):
    """In the inset and with the form of conditions open; nothing sticks out at the side."""
    context = browser.new_context(viewport={"width": width, "height": 900}, color_scheme=theme, bypass_csp=True)
    page = context.new_page()
    open_page(page, pages, name)
    use_control(page, "end")
    choose_item(page, "Run until")
    page.add_script_tag(path=axe)
    found = axe_violations(page)
    assert [f"{v['id']}: {v['nodes'][0]['html'][:160]}" for v in found] == []
    assert page.evaluate("() => document.documentElement.scrollWidth") <= width
    context.close()
