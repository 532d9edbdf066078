"""Labs fit into the 525 px that JupyterLab gives them on a laptop and onto a phone, and the cluster stays put."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest
from markdown_it import MarkdownIt
from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.common.joiner import join
from dslab.protocols import raft, shared_memory
from dslab.widgets.bundle import STATIC, code, css, modules_of
from dslab.widgets.charts.chart import Chart
from tests.sections import shipped_sources

from . import charts
from .course_labs import course_charts, course_labs, course_questions
from .tabs import open_details, open_tab

MISFITS = Path(__file__).with_name("misfits.js").read_text("utf-8").partition("export ")[2]
# What JupyterLab leaves for an output on a screen of 1366 x 650, and the highest lab that has air around it there.
WIDTH, HEIGHT, MOST = 935, 525, 513
# One lab for each view, one with a topology, and questions with and without threads.
KINDS = ("raft-predict-commit", "liars-play", "chord-play-lookup", "quorum-predict-half-written", "chain-predict",
         "primary-play", "merging-play", "vector-break", "money-break", "tree-break", "forks-play", "forks-predict")
ALIKE = ("ds-tools", "links", "events", "properties", "rules", "code")  # in all labs: tried with Raft only
# A model that notes what is sent: unlike an exported page, it offers all verbs.
DRAW = """state => {
  window.sent = [];
  const model = { get: name => state[name], set(name, value) { state[name] = value; }, on() {}, save_changes() {},
    send: message => sent.push(message) };
  window.undraw = render({ model, el: document.body });
}"""
PLACES = """() => [...document.querySelectorAll('.dslab-node[data-node^=n] .ds-nf')].map(node => {
  const { x, y, width, height } = node.getBoundingClientRect();
  return width && [x + width / 2, y + height / 2 + scrollY];
}).filter(Boolean)"""
# The views that the Menu offers.
VIEWS = """() => {
  const menu = document.querySelector('[data-control=menu]');
  menu.click();
  const names = [...document.querySelectorAll('.ds-menu [data-control^=show-]')].map(item => item.dataset.control);
  menu.click();
  return names.map(name => `[data-control=${name}]`);
}"""
CLICK = """selector => {
  const find = () => [...document.querySelectorAll(selector)].find(el => el.checkVisibility());
  if (!find() && selector.startsWith('[data-control')) document.querySelector('[data-control=menu]').click();
  return find()?.dispatchEvent(new MouseEvent('click', { bubbles: true }));
}"""
# What counts as a control: not servers, words of the glossary, answers, the story, fault bars or a view's own fields.
CONTROLS = """() => [...document.querySelectorAll(
    '.dslab-lab :is(button, select, input, [role=slider], [role=listbox])')]
  .filter(el => el.checkVisibility({ visibilityProperty: true }))
  .filter(el => !el.closest('.ds-predict, .ds-turns, .ds-faults, .ds-side'))
  .map(el => el.ariaLabel ?? el.textContent)"""
# The boxes of the column that must be scrolled. More than a few pixels hide a line.
CUT_OFF = """viewMayScroll => [...document.querySelectorAll('.ds-column *')]
  .filter(el => el.clientHeight && el.scrollHeight > el.clientHeight + 8)
  .filter(el => /auto|scroll/.test(getComputedStyle(el).overflowY) && !(viewMayScroll && el.closest('.ds-side')))
  .map(el => `${el.className} shows ${el.clientHeight} of ${el.scrollHeight} px`)"""
# These views end in a list or a detail that may be scrolled to, since what decides the question is in sight.
LONG_EVIDENCE = {"causal-stamp", "placement-predict-modulo", "placement-predict-one-point", "fingers-predict",
                 "kademlia-predict", "merging-predict-stock"}
# Does what addSteps does in a notebook, for a lab with a prediction.
ADD_TASK = """
  const lab = document.querySelector(".dslab-lab");
  const steps = stepsOf(element("div", { innerHTML: html }), true, conditions.length);
  document.head.append(element("style", {}, STYLE));
  for (const step of steps) linkTabs(lab, step);
  if (steps.length) lab.prepend(createRow(lab, steps, { at: 0, done: new Set() }, conditions));
"""


def draw(page: Page, lab: Lab, width: int = 848, height: int = HEIGHT) -> None:
    state = {name: getattr(lab, name) for name in ("spec", "branches", "cursor", "prediction", "feedback")}
    state["chunks"] = {name: chunk.decode() for name, chunk in lab.chunks.items()}
    program = code(modules_of(lab._parts))
    page.evaluate("window.undraw?.()")
    page.set_viewport_size({"width": width, "height": height})
    page.set_content(f"<!doctype html><style>{css()}</style><body style='margin: 0'>")
    page.evaluate(f"state => {{ 'use strict'; {program}; ({DRAW})(state); }}", state)


def add_steps(page: Page, steps: dict[str, str]) -> None:
    """The extension's row, with these texts and their conditions."""
    page.evaluate("steps => {" + join(STATIC.parent / "labextensions" / "dslab" / "steps.js") + """
      const lab = document.querySelector(".dslab-lab"), texts = Object.keys(steps).map(t => element("div", {}, t));
      document.head.append(element("style", {}, STYLE));
      lab.prepend(createRow(lab, texts, { at: 0, done: new Set() }, Object.values(steps)));
    }""", steps)


def moved(before: list[list[float]], after: list[list[float]]) -> float:
    """How far the server has moved that moved most."""
    return max((math.dist(*places) for places in zip(before, after, strict=True)), default=0)


def misfits(page: Page, but: tuple[str, ...] = ()) -> Iterator[str]:
    """What is wrong as the lab opens, with a server chosen, with each tool, at the end of the run, and in each tab."""
    most = MOST if page.viewport_size["width"] > 600 else None
    yield from page.evaluate(MISFITS, most)
    places = page.evaluate(PLACES)
    on_stage = [".dslab-node", "[data-verb=inspect]", ".ds-inspector .ds-close", ".ds-tools [data-verb=request]"]
    cancel = ".ds-act-buttons > :first-child"
    later = [cancel, "[data-control=end]", ".ds-tools [data-verb=partition]", cancel, *page.evaluate(VIEWS)]
    for selector in [*on_stage, *later]:
        if not any(word in selector for word in but) and page.evaluate(CLICK, selector):
            yield from (f"after {selector}, {fault}" for fault in page.evaluate(MISFITS, most))
            if selector in on_stage and moved(places, page.evaluate(PLACES)) >= 0.5:
                yield f"after {selector}, the cluster has moved"


def last_action(page: Page) -> dict[str, Any]:
    return page.evaluate("sent.findLast(message => message.do === 'act')")


def test_a_lab_of_each_kind_fits(page: Page) -> None:
    labs = dict(course_labs(*KINDS))
    assert set(labs) == set(KINDS)
    found = []
    for name, lab in labs.items():
        for width in (848, 320):
            draw(page, lab, width)
            found += [f"{name} at {width} px: {fault}" for fault in misfits(page, but=ALIKE)]
    assert not found, "\n".join(found)


def draw_outcome(page: Page, lab: Lab, task: str = "", conditions: Sequence[str] = ()) -> None:
    """Shows the most that an outcome can have: the longest wrong answer, the count of earlier ones, and the steps."""
    wrong = [option for option in lab._predict.options if option[0] != lab._predict.right]
    lab.answer(max(wrong, key=lambda option: len(option[1] + option[2]))[0], confidence=2)
    lab.seek(lab.spec["predict"]["reveal_us"] / 1000)
    lab.feedback = {**lab.feedback, "count": [2, 5]}
    draw(page, lab, WIDTH)
    code = join(STATIC.parent / "labextensions" / "dslab" / "steps.js") + ADD_TASK
    page.evaluate(f"([html, conditions]) => {{ {code} }}", [MarkdownIt().enable("table").render(task), [*conditions]])


def tasks_of_cells() -> Iterator[tuple[str, tuple[str, Sequence[str]]]]:
    """For each code cell, the text above it and the conditions of its steps."""
    for source in shipped_sources():
        text = ""
        for cell in source.cells:
            if cell.kind == "markdown":
                text = cell.text
            else:
                yield cell.name, (text, cell.keys.get("done", ()))


def test_each_outcome_shows_its_answer_and_its_evidence(page: Page) -> None:
    tasks, found = dict(tasks_of_cells()), []
    for name, lab in course_questions():
        if isinstance(lab, Lab) and lab.spec["predict"]:
            draw_outcome(page, lab, *tasks[name])
            expect(page.locator(".ds-reply")).to_have_count(2)
            found += [f"{name}: {fault}" for fault in page.evaluate(MISFITS, MOST)]
            found += [f"{name}: {box}" for box in page.evaluate(CUT_OFF, name in LONG_EVIDENCE)]
    assert not found, "\n".join(found)


@pytest.mark.notebook("02-consensus")
def test_an_outcome_that_is_cut_off_is_noticed(page: Page) -> None:
    [(_, lab)] = course_questions("paxos-predict-own-mind")
    draw_outcome(page, lab)
    open_details(page)
    assert page.evaluate(MISFITS, MOST) + page.evaluate(CUT_OFF, False) == []
    page.add_style_tag(content=".ds-reply { min-height: 250px }")
    assert [box.split()[0] for box in page.evaluate(CUT_OFF, False)] == ["ds-predict", "ds-inset-scroll"]


def test_every_step_has_a_mark_but_only_a_judged_one_has_a_circle(page: Page) -> None:
    for conditions, circles in ((["", ""], 0), (["did('crash')", ""], 1)):
        draw(page, Lab(raft.cluster(3), until=100))
        add_steps(page, dict(zip(["Crash n1.", "Watch n2."], conditions, strict=True)))
        expect(page.locator(".ds-task-marks i:visible")).to_have_count(2)
        borders = page.locator(".ds-task-marks i").evaluate_all("all => all.map(i => getComputedStyle(i).borderColor)")
        assert sum(colour != "rgba(0, 0, 0, 0)" for colour in borders) == circles
        expect(page.get_by_role("button", name="Next instruction")).to_be_visible()


def test_the_main_labs_open_with_few_controls_on_a_laptop_and_with_play_on_a_phone(page: Page) -> None:
    labs = dict(course_labs("paxos-play", "quorum-own", "chord-play-lookup"))
    assert len(labs) == 3
    for name, lab in {"raft": Lab(raft.cluster(5), until=300, start=250), **labs}.items():
        draw(page, lab, 934, 523)
        add_steps(page, {"Choose Partition, click n1 and n2, and play until the other side has a leader.": "", "": ""})
        assert page.evaluate(MISFITS, 511) == [], name
        controls = page.evaluate(CONTROLS)
        others = [control for control in controls if control not in ("Lanes", "Cluster")]  # the switch of the picture
        assert len(controls) - len(others) <= 1, (name, controls)
        assert {"Play", "Details", "Menu", "Next instruction"} <= set(others) and len(others) <= 14, (name, controls)
        assert page.locator(".ds-stage-area").bounding_box()["height"] > 430
        expect(page.locator(".ds-side")).not_to_be_empty()
        page.set_viewport_size({"width": 390, "height": 660})
        expect(page.locator(".dslab-lab")).to_have_attribute("data-layout", "small")
        for part in (".ds-stage-area", ".ds-play"):
            expect(page.locator(part)).to_be_in_viewport(ratio=1)


def chart_misfits(page: Page, chart: Chart) -> Iterator[str]:
    """What is wrong as a chart opens, and at its end after a wrong answer, which has the longer reply."""
    def look(when: str, *widths: int) -> Iterator[str]:
        for width in widths:
            page.set_viewport_size({"width": width, "height": HEIGHT})
            charts.settle(page)
            yield from (f"{when} at {width} px: {fault}" for fault in page.evaluate(MISFITS, width > 600 and MOST))

    assert not chart.problem
    page.set_viewport_size({"width": 848, "height": HEIGHT})
    charts.show(page, chart)
    yield from look("as it opens", 848, 320)
    if question := chart._predict:
        wrong = next(option[0] for option in question.options if option[0] != question.right)
        page.evaluate("choice => { model.set('prediction', { choice, confidence: 2 }); return model.save_changes(); }",
                      wrong)
        charts.seek(page, chart.drawing.until)
        yield from look("answered", 320, 848)


def test_a_chart_of_each_kind_fits(page: Page) -> None:
    found = [f"{name}, {fault}" for name, chart in course_charts() for fault in chart_misfits(page, chart)]
    assert not found, "\n".join(found)


def test_the_judge_sees_each_kind_of_fault(page: Page) -> None:
    draw(page, Lab(raft.cluster(3), seed=1, until=100))
    page.add_style_tag(content=""".ds-frame { min-height: 700px } .ds-tools { translate: -150px } html { width: 900px }
        .ds-stage::after { content: ""; position: absolute; inset: 0 }""")
    found = " ".join(page.evaluate(MISFITS, MOST))
    assert all(fault in found for fault in ("px high", "sideways", '"Partition" is cut', "is covered")), found


def three_branches() -> Lab:
    lab = Lab(raft.cluster(5), seed=1, until=1_000)
    lab.seek(900)
    lab.partition([["n1", "n2", "n5"], ["n3", "n4"]], at=260)
    lab.seek(900)
    lab.crash("n1", at=340)
    lab.seek(420)
    assert len(lab.branches) == 3
    return lab


@pytest.mark.parametrize("width", [320, 700, 848, 1200])
def test_three_branches_and_a_partition_fit(page: Page, width: int) -> None:
    draw(page, three_branches(), width)
    assert list(misfits(page)) == []


def left_first(memory: Any, me: int, left: int, right: int) -> None:
    with memory.lock("fork", left), memory.lock("fork", right):
        memory["fed", me] = True


def test_five_philosophers_fit_also_in_a_deadlock(page: Page) -> None:
    order = shared_memory.in_order("p0", "p1", "p2", "p3", "p4")
    draw(page, Lab(shared_memory.table(left_first, seats=5), schedule=order))
    assert list(misfits(page)) == []
    expect(page.locator(".ds-th-memory")).to_contain_text("lock fork 4: p4")


def test_the_picture_asks_for_a_partition(page: Page) -> None:
    draw(page, Lab(raft.cluster(5), seed=1, until=100))
    places = page.evaluate(PLACES)
    page.get_by_role("button", name="Partition").click()
    page.get_by_role("button", name="Cut", exact=True).click(force=True)
    assert last_action(page) is None
    for node in ("n3", "n4"):
        page.locator(f".dslab-node[data-node={node}]").click()
    expect(page.get_by_role("group", name="Partition tool")).to_contain_text("n3 n4 | n1 n2 n5")
    assert page.evaluate(PLACES) == places
    page.get_by_role("button", name="Cut 6 links").click()
    assert last_action(page)["args"] == {"groups": [["n1", "n2", "n5"], ["n3", "n4"]]}


def test_the_sentence_about_a_link_can_take_a_loss_back(page: Page) -> None:
    lab = Lab(raft.cluster(3, clients=0), seed=1, until=100)
    lab.link("n1", "n2", loss=0.2, at=10)
    lab.seek(50)
    draw(page, lab, 320)
    expect(page.locator(".ds-tools [data-verb=request]")).to_have_attribute("hidden", "")
    open_tab(page, "links")
    expect(page.get_by_label("Loss, %")).to_have_value("20")
    page.get_by_label("Loss, %").fill("0")
    page.get_by_label("Longest latency").fill("80")
    apply = page.get_by_role("button", name="Apply", exact=True)
    assert apply.bounding_box()["y"] + 30 - page.locator(".ds-side").bounding_box()["y"] <= 200
    apply.click()
    assert last_action(page)["args"] == {"source": "n1", "target": "n2", "latency": [80, 80], "loss": 0}
