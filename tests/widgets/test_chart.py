"""The Python side of a chart, and what all drawings share."""

import json
import random
import re
from xml.etree import ElementTree

import pytest

from dslab import Node, System, simulate
from dslab.sim import DslabError, watchdog
from dslab.view.charts.drawing import Drawing, frames, moving, still
from dslab.view.charts.marks import note
from dslab.view.charts.scales import Scale, duration
from dslab.widgets import bundle
from dslab.widgets.charts.chart import MODULES, guarded

from .ramp import QUESTION, ramp


def saved_form(chart):
    data, _ = chart._repr_mimebundle_()
    return data["text/plain"], data["image/svg+xml"]


def test_before_the_answer_no_outcome_leaves_python_and_no_control_moves():
    chart = ramp(predict=QUESTION)
    chart.set_state({"wish": {"id": "a", "width": 700, "values": {"limit": 10}}})
    assert not re.search("passed|Stays low|rises fast|= 100", json.dumps([chart.chart, saved_form(chart)]))
    assert (chart.chart["granted"], chart.chart["width"], chart.values["limit"]) == ("a", 700, 50)
    assert "Predict: When?" in saved_form(chart)[1]
    chart.prediction = {"choice": "never", "confidence": 1}
    assert repr(chart) == "It has passed 50. A value rises. Violated property: “Stays low”."
    assert chart.chart["feedback"]["right"] is False


@pytest.mark.parametrize("values", [{"limit": 91}, {"limit": "50"}, {"limit": float("nan")}, {"alarm": 1},
                                    {"name": "z"}, {"limt": 50}])
def test_a_wrong_value_is_named_and_changes_nothing(values):
    chart = ramp()
    with pytest.raises(DslabError, match=next(iter(values))):
        chart.set_state({"wish": {"id": "a", "values": values}})
    assert chart.values == ramp().values and chart.chart["granted"] == "a"


def unanswered(*_):
    raise NotImplementedError


def endless():
    while True:
        pass


class Unfinished(Node):
    on_start = unanswered


@pytest.mark.slow
@pytest.mark.parametrize(("function", "sentence"), [
    (unanswered, "Answer the exercise above first."),
    (lambda: simulate(System(Unfinished, nodes=1), seed=1, until=1), "Answer the exercise above first."),
    (lambda: {}["<x>"], "Your code raises KeyError: '<x>'."),
    (endless, "Your code does not return")])
def test_a_students_mistake_is_a_sentence_and_the_controls_lead_back(function, sentence, monkeypatch):
    if function is endless:
        monkeypatch.setattr(watchdog, "HANDLER_SECONDS", 1)
    chart = ramp(lambda **values: values if values["alarm"] else guarded(function)())
    words, picture = saved_form(chart)
    assert sentence in words and sentence in "".join(ElementTree.fromstring(picture).itertext())
    chart.set(alarm=True)
    assert repr(chart).startswith("It has passed")


def test_measurements_and_the_width_of_the_page_do_not_change_the_saved_form():
    chart = ramp(saved={"limit": 20, "name": "x"})
    before = saved_form(chart)
    chart.set_state({"wish": {"width": 400}})
    chart.push({"limit": 33, "name": "x"})
    assert chart.chart["live"] and "limit 33" in chart.chart["svg"]
    assert saved_form(chart) == before


def test_a_flip_book_shows_each_of_its_pages():
    dice = random.Random(1)
    pages = {at / 3: sorted(dice.sample("abc<&", dice.randrange(5))) for at in range(40)}
    drawing = Drawing(1, [frames((at, [note(0, 0, sign) for sign in signs]) for at, signs in pages.items())], [], "")
    assert {at: sorted(ElementTree.fromstring(still(drawing, at)).itertext()) for at in pages} == pages
    assert "translate(25 -2)" in still(Drawing(1, [moving(10, 14, 100, -8, note(0, 0, "a"))], [], ""), 11)


def test_axes_have_round_numbers():
    assert Scale(0, 0.3, 300, 0).ticks() == [0, 0.1, 0.2, 0.3]
    assert list(map(duration, Scale(5, 3000, 0, 300, log=True).ticks())) == ["10 ms", "100 ms", "1 s"]


def test_the_modules_can_stand_in_one_scope():
    source = "".join(bundle.file_of(module).read_text("utf-8") for module in MODULES)
    names = re.findall(r"^(?:export )?(?:function|const|let) (\w+)", source, re.MULTILINE)
    assert len(names) == len(set(names))
