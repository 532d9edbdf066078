"""The item "Save as a page", and a lab on a phone."""

import pytest

from dslab import Lab, raft
from dslab.check.consistency.properties import linearizable
from dslab.protocols import shared_memory
from dslab.widgets.predict import Prediction

from .acts import act, stay_paused
from .assertions import expect
from .beside_python import answer, show
from .tabs import open_menu, open_tab


@pytest.fixture
def phone(browser):
    with browser.new_context(viewport={"width": 390, "height": 800}, has_touch=True, offline=True) as context:
        yield context.new_page()


def save_and_open(page, lab, folder):
    root = page.locator(".dslab-lab")
    place = {name: root.get_attribute(name) for name in ("data-branch", "data-event", "data-time-us")}
    with page.expect_download() as download:
        open_menu(page).get_by_text("Save as a page").tap()
        answer(page, lab)
    download.value.save_as(path := folder / download.value.suggested_filename)
    page.goto(path.as_uri())
    expect(root).to_have_attribute("data-event", place["data-event"])
    assert {name: root.get_attribute(name) for name in place} == place
    expect(open_menu(page)).not_to_contain_text("Save as a page")
    page.keyboard.press("Escape")
    return path.read_text("utf-8")


def test_a_run_made_by_touch_opens_at_its_branch_event_and_tab(phone, tmp_path):
    lab = Lab(raft.cluster(3), until=900, start=500, title="<b>a/b</b>")
    lab.fork()
    show(phone, lab)
    phone.locator("[data-verb=partition]").tap()
    phone.locator("[data-node=n1]").first.tap()
    stay_paused(phone)
    phone.get_by_role("button", name="Cut 2 links").tap()
    answer(phone, lab)
    open_tab(phone, "links")
    phone.get_by_label("Loss, %").fill("20")
    stay_paused(phone)
    phone.get_by_role("button", name="Apply to all links").tap()
    answer(phone, lab)
    assert lab.schedule()[1:] == [{"at": 500, "do": "link", "source": "*", "target": "*", "loss": 0.2}]
    expect(phone.get_by_label("n2 to n3, loses 20%")).to_be_visible()
    phone.locator("[data-control=stepback]").tap()      # to another event of the same time
    assert phone.evaluate("document.documentElement.scrollWidth") <= 390
    save_and_open(phone, lab, tmp_path)
    expect(phone.get_by_label("n2 to n3, open")).to_be_visible()
    expect(phone.locator(".dslab-lab")).to_have_attribute("data-digest", lab.digest())


@pytest.mark.parametrize(("tab", "mark"), [
    ("rules", ".ds-rules-status:has-text('of these rules')"), ("code", ".ds-dbg [aria-current]"),
    ("history", ".ds-op")])
def test_a_tab_keeps_what_python_told_it(phone, tmp_path, tab, mark):
    lab = Lab(raft.cluster(3), until=600, start=500, properties=[linearizable()])
    lab.request("x=1", at=400)
    show(phone, lab)
    open_tab(phone, tab)
    answer(phone, lab)
    expect(phone.locator(mark).first).to_be_visible()
    save_and_open(phone, lab, tmp_path)
    expect(phone.locator(mark).first).to_be_visible()


def test_threads_and_an_open_prediction(phone, tmp_path):
    asked = Prediction("Who leads?", [("a", "n1", "secret one"), ("b", "n2", "secret two")], right="a", reveal=400)
    for lab in Lab(shared_memory.two_threads(shared_memory.add)), Lab(raft.cluster(3), until=500, predict=asked):
        show(phone, lab)
        assert "secret one" not in save_and_open(phone, lab, tmp_path)


def test_a_click_beside_a_playing_lab_tells_python_the_moment(phone):
    lab = Lab(raft.cluster(3), until=2_000, speed=0.01)
    show(phone, lab, above="<button id=beside>Request</button>")
    phone.locator("[data-control=play]").tap()
    expect(phone.locator(".dslab-lab")).not_to_have_attribute("data-time-us", "0")
    phone.locator("#beside").tap()
    answer(phone, lab)
    assert lab.cursor["time_us"] > 0


@pytest.mark.own_page
@pytest.mark.parametrize("cell", [
    "Lab(raft.cluster(3, clients=0), seed=1, guide=raft.guides.FIRST_MINUTE)",
    "from dslab.widgets.without import show_without\nshow_without(raft.theory.PROOF, 'R5')",
    "from dslab.widgets.checks.check_lab import Case, CheckLab\n"
    "CheckLab(raft.cluster(3), Case('a', '', [], 900), 'b', 500)",
], ids=["guided", "proof", "check"])
def test_jupyterlab_downloads_the_page(page, phone, write_notebook, run_notebook, tmp_path, cell):
    write_notebook(name := f"{tmp_path.name}.ipynb", f"from dslab import Lab, raft\n{cell}")
    run_notebook(name)
    if "guide" in cell:
        act(page, page.locator(".dslab-node[data-role=leader]").get_attribute("data-node"), "crash")
    with page.expect_download() as download:
        (page if "guide" in cell else open_menu(page)).locator(".ds-save, [data-control=save]").click()
    download.value.save_as(path := tmp_path / "saved.html")
    phone.goto(path.as_uri())
    for name in "data-branch", "data-event":
        expect(phone.locator(".dslab-lab")).to_have_attribute(name, page.locator(".dslab-lab").get_attribute(name))
