"""Words light up their marks, the legend lists what is on show, and no mark is without an entry."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Browser, Page, expect

from dslab import Lab, Prediction
from dslab.protocols import bully, chord, pbft, raft
from dslab.view.glossary import GLOSSARY
from dslab.widgets import bundle

from .accessibility import axe_violations
from .beside_python import show

PROSE = " ".join(f"<a href='#lab-{word}' title='By itself.'>{word}</a>" for word in ("leader", "quorum", "committed"))
# Steps through a run, and collects the names of all marks, and the shapes of the stage that belong to none.
MARKS = """lab => {
  const found = new Set();
  for (let step = 0; step < 45; step++) {
    for (const el of lab.querySelectorAll("[data-mark]")) for (const m of el.dataset.mark.split(" ")) found.add(m);
    for (const el of lab.querySelectorAll(".ds-stage-svg :is(path, circle, rect, line)")) {
      if (!el.closest("[data-mark], defs, .ds-link-hit") && el.getBBox().width) found.add(el.outerHTML);
    }
    lab.querySelector("[data-control=step]").click();
  }
  return [...found];
}"""
# The least contrast (WCAG) with the paper among unlit outlines and among unlit letters, and the most among unlit fills.
CONTRAST = """lab => {
  const pen = document.createElement("canvas").getContext("2d");
  const light = (colour) => {
    pen.fillStyle = colour; pen.fillRect(0, 0, 1, 1);
    const [r, g, b] = [...pen.getImageData(0, 0, 1, 1).data].map((v) => ((v / 255 + .055) / 1.055) ** 2.4);
    return .2126 * r + .7152 * g + .0722 * b + .05;
  };
  const paper = light(getComputedStyle(lab).backgroundColor);
  const of = (what, style) => [...lab.querySelectorAll(`[data-lit=false] :is(${what})`)]
    .map((el) => light(getComputedStyle(el)[style])).map((own) => Math.max(own / paper, paper / own));
  return [Math.min(...of(".ds-nf, .ds-timer-arc", "stroke"), ...of(".ds-entry", "borderTopColor")),
    Math.min(...of("text.ds-on, .ds-s", "fill"), ...of(".ds-entry span", "color")), Math.max(...of(".ds-nf", "fill"))];
}"""


def three_hold_an_entry(**more) -> Lab:
    down = [{"at": 300, "do": "crash", "node": node} for node in ("n4", "n5")]
    request = {"at": 400, "do": "request", "command": "x=1"}
    return Lab(raft.cluster(5), seed=7, until=900, start=800, schedule=[*down, request], **more)


def lit(page: Page) -> list[str]:
    return page.locator(".dslab-node[data-lit=true]").evaluate_all("all => all.map(node => node.dataset.node)")


def test_a_word_lights_up_its_marks_and_the_others_stay_readable(page: Page):
    lab = three_hold_an_entry()
    show(page, lab, PROSE)
    word = page.get_by_role("link", name="quorum")
    word.hover()
    page.get_by_role("tooltip").hover()
    expect(word).to_have_accessible_description("More than half: here 3 of 5. Any two quorums share a server.")
    assert lit(page) == [node for node, state in lab.state().items() if state.get("log")] == ["n1", "n2", "n3"]
    page.keyboard.press("Escape")
    expect(page.locator("[data-lit], [role=tooltip]")).to_have_count(0)
    expect(word).to_have_attribute("title", "By itself.")
    page.keyboard.press("Tab")
    assert lit(page) == [node for node, state in lab.state().items() if state.get("role") == "leader"]
    for theme in ("light", "dark"):
        page.emulate_media(color_scheme=theme, reduced_motion="reduce")
        outlines, letters, fills = page.locator(".dslab-lab").evaluate(CONTRAST)
        assert 3 <= outlines < 21 and 4.5 <= letters < 21 and 1 <= fills < 1.3


def test_a_second_tap_on_a_word_of_the_sentence_ends_it(browser: Browser):
    with browser.new_context(has_touch=True) as context:
        page, lab = context.new_page(), three_hold_an_entry()
        lab.seek(lab.branches[0]["stations"][0]["us"] / 1000)
        show(page, lab)
        for servers in (5, 0):
            page.locator(".ds-say [data-word=term]").tap()
            expect(page.locator(".dslab-node[data-lit=true]")).to_have_count(servers)


@pytest.mark.landing
def test_a_lab_does_not_answer_to_a_word_that_is_false_there_or_gives_its_question_away(page: Page):
    question = Prediction("Is it committed?", [("a", "Yes", ""), ("b", "No", "")], "a", 850)
    for lab in (Lab(bully.cluster(3), until=50), three_hold_an_entry(predict=question)):
        show(page, lab, PROSE)
        page.get_by_role("link", name="quorum").focus()
        expect(page.get_by_role("tooltip")).to_have_text("By itself.")
        expect(page.locator("[data-lit], .ds-word")).to_have_count(0)


@pytest.mark.needs("node")
def test_the_legend_follows_the_stage_and_gives_the_focus_back(page: Page, axe):
    show(page, three_hold_an_entry())
    page.locator(".dslab-node[data-node=n2]").press("?")
    crashed = page.locator("li[data-word=crashed]")
    crashed.hover()
    assert lit(page) == ["n4", "n5"]
    assert page.locator(".ds-legend-list i:empty").count() == 0
    page.add_script_tag(path=axe)
    assert axe_violations(page, "main") == []
    page.keyboard.press("Home")
    expect(crashed).to_be_hidden()
    page.get_by_role("tab", name="Keys").click()
    expect(page.get_by_role("switch", name="Reduced motion")).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.locator(".dslab-node[data-node=n2]")).to_be_focused()


def test_every_mark_has_an_entry(page: Page):
    troubled, lying = Lab(raft.cluster(5), seed=7, until=600), Lab(pbft.cluster(4), until=100)
    troubled.cut("n2", "n3", at=1)
    troubled.pause("n4", at=2)
    troubled.crash("n5", at=3)
    troubled.request("x=1", at=230)
    troubled.partition([["n1", "n3"], ["n2", "n4", "n5"]], at=260)
    lying.turn_traitor("n1", "silent", at=1)
    lying.request("x=1", at=2)
    found = {mark for marks in re.findall(r'"data-mark": ?"([^"]+)"', bundle.source()) for mark in marks.split()}
    for lab in (troubled, lying):
        show(page, lab)
        found |= set(page.locator(".dslab-lab").evaluate(MARKS))
    assert found >= {"leader", "candidate", "timer", "vote", "paused", "crashed", "faulty", "request"}
    assert found - set(GLOSSARY) == set()


@pytest.mark.parametrize("width", [1200, 700, 320])
def test_listed_properties_keep_their_words(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 900})
    show(page, Lab(chord.cluster(4), until=10, tab="Properties"))
    chips = page.locator(".dslab-chip:visible")
    assert set(chips.evaluate_all("chips => chips.map(chip => chip.scrollWidth <= chip.clientWidth)")) == {True}
