"""The cluster diagram as the browser measures it, live and in the saved picture."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from dslab import Lab
from dslab.protocols import echo, local_reads, raft, ring
from dslab.sim.case import at

from .acts import inspect

ASK = [at(1, "request", command="x=1")]
LABS = {
    "five": lambda: Lab(raft.cluster(5), schedule=[at(200, "crash", node="n1")], until=230, start=207, beside="term"),
    "nine": lambda: Lab(raft.cluster(9), until=190, start=178),
    "many": lambda: Lab(raft.cluster(25), until=175, start=170),
    "ring": lambda: Lab(ring.cluster(6), until=150, start=4, beside="number"),
    "echo": lambda: Lab(echo.cluster(clients=2), schedule=ASK, until=40, start=4),
}
# Texts that lie on each other or leave the picture. The box of a line is about a third higher than its letters.
COLLISIONS = """(root) => {
  const texts = [...root.querySelectorAll("text, .ds-tools button")]
    .map((el) => [el.textContent, el.getBoundingClientRect()]).filter(([words, box]) => words && box.width);
  const meet = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left) + 1
    && Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top) + Math.min(a.height, b.height) / 4;
  const all = root.getBoundingClientRect();
  return texts.flatMap(([words, a], i) => [
    ...texts.slice(i + 1).filter(([, b]) => meet(a, b)).map(([other]) => `${words} | ${other}`),
    ...(a.left < all.left - 1 || a.right > all.right + 1 || a.top < all.top - 1 ? [`${words} | edge`] : [])]);
}"""
SETTLED = "async () => { for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame); }"


def show(page, lab, tmp_path):
    lab.export_html(tmp_path / "lab.html")
    page.goto((tmp_path / "lab.html").as_uri())
    expect(page.locator(".ds-label")).to_have_count(len(lab.spec["servers"]))


@pytest.mark.parametrize("name", LABS)
def test_no_two_texts_overlap(page, tmp_path, name):
    lab = LABS[name]()
    show(page, lab, tmp_path)
    for width, height in [(1200, 900), (700, 600), (320, 700)]:
        page.set_viewport_size({"width": width, "height": height})
        page.evaluate(SETTLED)
        assert page.locator(".ds-stage-area").evaluate(COLLISIONS) == [], width
        assert set(lab.spec["servers"]) <= set(page.locator(".ds-stage-svg text").all_text_contents())
    page.set_viewport_size({"width": 1200, "height": 900})
    page.set_content(lab.export_svg())
    found = page.locator("svg").evaluate_all(f"all => all.map({COLLISIONS})")
    assert found and not any(found), found


def test_a_ring_has_only_its_links_and_one_click_shows_another_field(page, tmp_path):
    show(page, LABS["ring"](), tmp_path)
    expect(page.locator(".ds-links .ds-link")).to_have_count(6)
    expect(page.locator(".ds-beside")).to_have_text([f"number: {i}" for i in range(1, 7)])
    inspect(page, "n2")
    page.locator(".ds-field[data-field=marked]").click()
    expect(page.locator(".ds-beside")).to_have_text(["marked: True"] * 6)


def test_an_entry_shows_its_command_and_a_store_has_no_timer_rings(page, tmp_path):
    lab = Lab(local_reads.cluster(), schedule=ASK, until=60, picture="Cluster")
    sent = next(m for m in lab.trace().messages if m.type == "Ordered")
    lab.seek((sent.sent_us + sent.due_us) // 2000)
    show(page, lab, tmp_path)
    expect(page.locator(f".dslab-message[data-message='{sent.id}']")).to_have_text("x=1")
    expect(page.locator(".ds-nodes [data-mark=timer]")).to_have_count(0)
