"""A live ensemble in JupyterLab: its buttons, its clock, and the recording that it leaves."""

import pytest

from .accessibility import axe_violations
from .assertions import expect
from .tabs import choose_item

PLAY = """from dslab.lessons.zookeeper import playground, recipes
chart = playground.play_with(recipes.library_lock)
chart"""


@pytest.mark.needs("zookeeper")
@pytest.mark.own_page
def test_pause_the_owner_and_crash_the_leader_by_mouse(page, write_notebook, run_notebook, axe):
    write_notebook("ensemble.ipynb", PLAY)
    assert [errors for _, _, errors in run_notebook("ensemble.ipynb")] == [0]
    chart = page.locator(".dslab-lab")
    chart.get_by_role("button", name="Start", exact=True).click()
    expect(chart).to_contain_text("starts its job", timeout=120_000)
    expect(chart.locator(".ds-source")).to_contain_text("running")
    for button, words in [("Pause the holder", "session expires"), ("Crash the leader", "is the new leader"),
                          ("Resume c", "wakes up"), ("Stop", "(recorded)")]:
        chart.locator(".ds-live-buttons").get_by_role("button", name=button).click()
        expect(chart).to_contain_text(words, timeout=60_000)
    expect(chart.get_by_role("button", name="Start", exact=True)).to_be_visible()
    choose_item(chart, "To end")
    expect(chart.locator(".ds-headline")).to_have_text("The run has ended")
    chart.get_by_role("button", name="Step back").click()
    expect(chart.locator(".ds-headline")).not_to_have_text("The run has ended")
    expect(chart.locator(".ds-source")).to_contain_text("ZooKeeper 3.")
    page.add_script_tag(path=axe)
    assert axe_violations(page, ".dslab-lab") == []
