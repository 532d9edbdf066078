"""The tab Code in JupyterLab, with the mouse and with the keyboard."""

from pathlib import Path

import pytest

from dslab import Lab
from tests.browser.acts import inspect
from tests.browser.assertions import expect
from tests.browser.tabs import open_tab
from tests.debug import tally

from .accessibility import axe_violations

pytestmark = [pytest.mark.slow, pytest.mark.needs("chromium")]
CELL = Path(tally.__file__).read_text() + "\nfrom dslab import Lab\nLab(SYSTEM, until=350, start=250)"
CURRENT = ".ds-dbg-line[aria-current]"


def follow_a_value_and_its_message(lab):
    open_tab(lab, "code")
    lab.locator('[data-name="total.value"]').click()
    lab.locator(".ds-dbg-moment").nth(1).click()
    expect(lab.locator(CURRENT)).to_contain_text("total.value 0 → 10")
    lab.get_by_role("button", name="from n1", exact=True).click()
    expect(lab.locator(CURRENT)).to_contain_text('self.send("n2", Add(5))')


def test_clicks_and_keys_lead_through_the_run(page, write_notebook, run_notebook, axe):
    write_notebook("code.ipynb", CELL)
    run_notebook("code.ipynb")
    lab = page.locator(".dslab-lab")
    current = lab.locator(CURRENT)
    follow_a_value_and_its_message(lab)
    for keys, line in [(["ArrowRight"] * 2, "doubled = 10"), (["ArrowLeft"], "set_timer"), (["Backspace"], "0 → 10")]:
        for key in keys:
            page.keyboard.press(key)
        expect(current).to_contain_text(line)
    page.keyboard.press("ArrowDown")
    page.keyboard.press("Enter")
    expect(lab.locator(".ds-dbg-list")).to_contain_text("ran in 3 events")

    lab.get_by_role("button", name="Printed (3)").click()
    lab.locator(".ds-dbg-moment", has_text="<b>total</b> 20").click()
    expect(current.locator(".ds-dbg-output")).to_have_text("<b>total</b> 20")
    lab.get_by_role("button", name="Whole source").click()
    expect(lab.locator(".ds-dbg-file")).to_have_text("Your cell")
    expect(lab.locator(".ds-dbg-source em")).to_have_text(["never read", "never ran"])
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".ds-dbg") == []

    inspect(lab, "n1")
    lab.get_by_role("button", name="Show its code and all attributes").click()
    expect(lab.locator(".ds-dbg-title")).to_contain_text("n1 times out (tick)")
    page.keyboard.press("m")
    page.keyboard.press("Enter")
    lab.get_by_role("menuitem", name="Inspect").click()
    lab.get_by_role("button", name="Show the line that sent it").click()
    expect(current).to_contain_text("self.send")


def test_an_exported_page_says_that_the_code_needs_the_notebook(page):
    page.set_content(Lab(tally.SYSTEM, until=350, tab="Code").export_html())
    open_tab(page, "code")
    expect(page.locator(".ds-dbg")).to_contain_text("Open the notebook")
