"""No text is clipped in a laptop's window, although the course's side panel takes part of its width."""

import pytest

from .assertions import expect

OVERFLOW = "box => [box.scrollWidth - box.clientWidth, box.scrollHeight - box.clientHeight]"
# A list has no scroll width, so the browser lays out a copy without limits to find out what its options need.
CUT_LISTS = """lists => lists.filter((list) => {
  const copy = list.parentElement.appendChild(list.cloneNode(true));
  copy.style.cssText = 'position: absolute; width: max-content; max-width: none';
  const needed = copy.offsetWidth;
  copy.remove();
  return list.offsetWidth < needed;
}).map((list) => list.value)"""
TWO_SIDES = """from dslab import Lab, at, raft
schedule = [at(400, "partition", groups=[["n1", "n2"], ["n3", "n4", "n5"]]),
            at(800, "request", command="x=1", to="n1", client="c1"),
            at(900, "request", command="x=2", to="n4", client="c2")]
Lab(raft.cluster(5, clients=2), seed=7, schedule=schedule, start=1500, until=1600)"""


@pytest.fixture
def run_beside_panel(page, write_notebook, run_notebook):
    def run(code):
        page.set_viewport_size({"width": 1366, "height": 650})
        write_notebook("beside-the-panel.ipynb", code)
        assert [errors for *_, errors in run_notebook("beside-the-panel.ipynb")] == [0]
        page.evaluate("() => window.jupyterapp.shell.activateById('dslab-course')")
        expect(page.locator("#dslab-course")).to_be_visible()

    return run


@pytest.mark.parametrize("protocol", ["raft", "pbft"])
def test_a_long_rule_is_shown_whole_above_its_proof(page, run_beside_panel, protocol):
    run_beside_panel(f"import dslab\ndslab.show_without(dslab.{protocol}.theory.PROOF, 'R17')")
    about = page.locator(".ds-proof-about")
    expect(about).to_contain_text("R17 (off) says")
    assert about.evaluate(OVERFLOW) == [0, 0]


def test_the_table_view_shows_every_column_of_raft(page, run_beside_panel):
    run_beside_panel(TWO_SIDES)
    expect(page.locator(".dslab-lab")).to_have_attribute("data-time-us", "1500000")
    page.locator(".dslab-lab").press("t")
    tables = page.get_by_role("region", name="Table view")
    expect(tables.get_by_role("columnheader", name="match index")).to_be_visible()
    assert tables.evaluate(OVERFLOW)[0] == 0
    tables.get_by_role("rowheader", name="n5").press("ArrowDown")
    expect(tables.get_by_role("grid", name="Clients").get_by_role("rowheader", name="c1")).to_be_focused()


def test_the_playgrounds_lists_have_room_for_every_option(page, run_beside_panel):
    run_beside_panel("from dslab import Playground\nPlayground('raft', nodes=3)")
    controls = page.locator(".dp-above")
    controls.get_by_label("Variant").select_option(index=4)
    controls.get_by_role("button", name="Settings").click()
    expect(controls.locator("select:visible")).to_have_count(3)
    assert controls.locator("select:visible").evaluate_all(CUT_LISTS) == []
