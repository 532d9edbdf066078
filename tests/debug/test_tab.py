"""What a lab answers to its tab Code."""

import json
import sys
from pathlib import Path

import pytest

from dslab import DslabError, Lab, Node, System, chord, raft
from dslab.debug.visibility import why_hidden
from dslab.widgets.predict import Prediction
from tests.debug import tally

pytestmark = pytest.mark.slow
FILE = tally.__file__


def line_of(text):
    return next(number for number, line in enumerate(Path(FILE).read_text().splitlines(), 1) if text in line)


def ask(lab, about, **details):
    replies = []
    lab.send = replies.append
    lab._receive(lab, {"id": 1, "do": "code", "branch": lab.branch, "question": {"about": about, **details}}, [])
    return json.loads(json.dumps(replies[-1]))


def last_event(lab):
    return ask(lab, "event", event=len(lab.trace()) - 1)


@pytest.fixture
def lab():
    return Lab(tally.SYSTEM, until=350)


def test_nothing_is_traced_until_the_tab_asks(monkeypatch):
    monkeypatch.setattr(sys, "settrace", pytest.fail)
    lab = Lab(tally.SYSTEM, until=350, tab="Code")
    lab._repr_mimebundle_()
    lab.export_html()
    assert lab._replayed is None


def test_an_event_has_its_message_lines_variables_and_all_attributes(lab):
    shown = last_event(lab)
    assert (shown["node"], shown["does"], shown["message"]) == ("n2", "receives Add", "Add(amount=5)")
    assert [block["lines"][0]["line"] for block in shown["blocks"]] == [line_of("def on_add"), line_of("def add")]
    assert shown["steps"][-1]["variables"]["doubled"] == "10"
    assert {row["name"]: (row["before"], row["after"], row["unread"]) for row in shown["attributes"]} == {
        "total.value": ("20", "30", False), "last_sender": ("'n1'", "'n1'", True)}


def test_values_messages_and_lines_lead_to_their_moments(lab):
    shown = last_event(lab)
    writes = ask(lab, "writes", node="n2", path=[".total", ".value"], step=shown["last"])["moments"]
    assert [write["write"]["after"] for write in writes[:3]] == ["30", "20", "10"]
    assert ask(lab, "assignment", name="doubled", step=shown["last"])["link"]["line"] == line_of("doubled =")
    sender = ask(lab, "sender", message=2)["link"]
    assert sender == shown["cause"] == ask(lab, "assignment", name="m", step=shown["last"])["link"]
    assert sender["line"] == line_of("self.send")
    assert ask(lab, "receiver", step=sender["step"], target="n2")["link"]["event"] == shown["event"]
    for text in ("def add", "+= amount"):
        assert len(ask(lab, "hits", file=FILE, line=line_of(text), event=0)["moments"]) == 3


def test_the_whole_source_marks_what_never_ran_and_what_nobody_reads(lab):
    lines = ask(lab, "source")["blocks"][0]["lines"]
    assert [line["line"] for line in lines if line["never"]] == [line_of("doubled < 0") + 1]
    assert [line["line"] for line in lines if line["unread"]] == [line_of("last_sender")]


def test_every_printed_line_can_be_reached_page_by_page():
    lab, printed, first = Lab(tally.SYSTEM, until=25_050), [], 0
    while first is not None:
        page = ask(lab, "printed", event=0, first=first)
        printed += [moment["text"] for moment in page["moments"]]
        first = page["later"]
    assert printed == [f"<b>total</b> {10 * count}" for count in range(1, 251)]


def test_another_branch_has_its_own_lines(lab):
    assert last_event(lab)["printed"] == 3
    lab.seek(350)
    lab.crash("n2", at=150)
    assert last_event(lab)["printed"] == 1


def test_a_long_handler_opens_at_its_exception_and_can_be_stepped_back_to_its_start():
    class Divides(Node):
        def on_start(self):
            self.set_timer("work", after=1)

        def on_work_timeout(self):
            for number in range(200, -1, -1):
                self.share = 1 / number

    lab = Lab(System(Divides, nodes=1), until=10)
    shown = last_event(lab)
    assert shown["steps"][-1]["raised"].startswith("ZeroDivisionError")
    earlier = ask(lab, "event", event=shown["event"], step=shown["previous"]["step"])
    assert len(earlier["steps"]) + len(shown["steps"]) == 402


@pytest.mark.landing
@pytest.mark.parametrize("protocol", [raft, chord])
def test_hidden_functions_reach_neither_the_page_nor_the_recording(protocol):
    lab = Lab(protocol.cluster(3), until=600)
    replies = [ask(lab, "source"), *(ask(lab, "event", event=event) for event in range(len(lab.trace())))]
    assert all(reply["ok"] for reply in replies)
    sent = {(block["file"], line["line"]) for reply in replies for block in reply["blocks"]
            for line in block.get("lines", ())}
    recording = lab.recording()
    hidden = [step for step in recording.steps if why_hidden(step.file, step.function)]
    assert hidden
    for step in hidden:
        assert (step.file, step.line) not in sent
        assert not (step.variables or step.reads or step.returned or recording.sources[step.file][step.line - 1])


def test_a_prediction_keeps_the_code_closed_until_its_outcome():
    question = Prediction("Does the total grow?", [("yes", "Yes", "It does."), ("no", "No", "Look.")], "yes", 150)
    lab = Lab(tally.SYSTEM, predict=question, until=question.reveal + 200)
    for _ in range(2):
        assert not ask(lab, "source")["ok"]
        for method in (lab.recording, lab.debug):
            with pytest.raises(DslabError, match="prediction"):
                method()
        lab.answer("yes")
    lab.seek(question.reveal + 200)
    assert ask(lab, "source")["ok"]


def test_a_recorded_run_says_why_it_has_no_code(lab):
    with pytest.raises(DslabError, match="only a simulated run"):
        Lab.recorded(lab.trace(), system=tally.SYSTEM).recording()
