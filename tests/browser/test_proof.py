"""A proof stands beside its run in JupyterLab, and follows that run and the switches."""

import re

import pytest

from dslab.authoring.parts import parts_in

from .accessibility import axe_violations
from .assertions import expect
from .proof_sheets import CRAMPED, HEIGHT, WIDTH, find_misfits, pictures

PAXOS = 'from dslab import paxos, show_without\nshow_without(paxos.theory.PROOF, "R5")'
OWN = '''from IPython.display import HTML
from dslab import show_without
from dslab.sim.proof import Proof, Shown

def table(keep):
    """The sum $x_1 + y$ overflows."""
    return Shown({} if keep else {"step 2": "`x` is <negative>"}, HTML(f"<p>kept: {keep}</p>"))

show_without(Proof(None, {}, {"A1": table, "A2": lambda keep: 1 / 0, "A3": lambda keep: Shown({})}), "A1")'''


def test_a_line_is_red_only_while_it_is_false(page, write_notebook, run_notebook, axe):
    page.set_viewport_size({"width": 1366, "height": 650})
    write_notebook("proof.ipynb", PAXOS)
    run_notebook("proof.ipynb")
    proof = page.locator(".dslab-proof")
    lab, red, status = (proof.locator(name) for name in (".dslab-lab", ".is-false", ".ds-proof-status"))
    expect(proof.get_by_role("switch", checked=False)).to_have_accessible_name("R5 Adopt reported value")
    expect(status).to_contain_text("No line is false yet")
    expect(page.locator(".jp-OutputArea pre", has_text="fails")).to_have_count(0)
    lab.get_by_role("button", name=re.compile("^Play(?! in reverse)")).first.click()
    expect(red).to_contain_text(re.compile(r"R5.*fails", re.DOTALL))
    assert proof.bounding_box()["height"] <= 529 and red.bounding_box()["x"] < lab.bounding_box()["x"]
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-switches, .ds-proof-text") == []
    lab.press("Home")
    expect(red).to_have_count(0)

    proof.locator("[data-label=R5]").press("Space")
    expect(lab).to_have_attribute("aria-label", re.compile("^With R5"))
    expect(status).to_contain_text("Every line of the proof holds")
    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Enter")
    expect(lab).to_have_attribute("aria-label", re.compile("^Without R4"))
    expect(lab).not_to_have_attribute("data-time-us", "0")
    lab.press("End")
    expect(red).to_contain_text("R4")


def test_a_proof_needs_neither_notes_nor_the_simulator(page, write_notebook, run_notebook):
    write_notebook("own-proof.ipynb", OWN)
    run_notebook("own-proof.ipynb")
    proof = page.locator(".dslab-proof")
    expect(proof.locator(".is-false")).to_contain_text("Step 2 fails: x is <negative>.")
    expect(proof.locator(".ds-proof-about sub")).to_have_text("1")
    expect(proof.locator(".ds-switch-face").first).to_contain_text("A1 When off: The sum")
    for label, words in ("A1", "kept: True"), ("A2", "division by zero"), ("A3", "Every line"), ("A1", "kept: False"):
        proof.get_by_role("switch", name=label).click()
        expect(proof).to_contain_text(words)


@pytest.fixture
def sheet(browser):
    """The room of a widget beside the panel. The policy of an exported lab would block the proof's script."""
    page = browser.new_page(viewport={"width": WIDTH, "height": HEIGHT}, bypass_csp=True)
    yield page
    page.close()


@pytest.mark.slow
@pytest.mark.parametrize("number", ["2.2", "2.4", "2.5", "2.7", "3.2", "3.3", "4.1", "4.5", "4.7"])
def test_beside_the_panel_no_text_is_small_and_nothing_is_cut(sheet, number):
    (part,) = [part for part in parts_in() if part.number == number]
    cramped = [find_misfits(sheet) for _ in pictures(sheet, part, every=True)]
    assert cramped and not any(cramped), cramped


@pytest.mark.slow
def test_lanes_and_a_table_take_turns_where_only_one_fits(sheet):
    next(pictures(sheet, next(part for part in parts_in() if part.number == "2.2"), every=False))
    table, lanes = sheet.locator(".ds-acceptors"), sheet.locator(".ds-lane-stage")
    for button, shown, hidden in ("Lanes", lanes, table), ("Cluster", table, lanes):
        sheet.get_by_role("button", name=button).click()
        expect(shown).to_be_visible()
        expect(hidden).to_be_hidden()
        expect(sheet.locator(".ds-headline")).to_be_visible()
        assert sheet.evaluate(CRAMPED) == []
