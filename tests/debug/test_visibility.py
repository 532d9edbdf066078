"""The debugger shows all of the student's code, and nothing that answers an exercise or a prediction."""

import inspect
import io
import json
import pkgutil
import re
import sys
from dataclasses import replace

import pytest

from dslab import DslabError, Lab, Prediction, System, raft
from dslab.check.exercises.own_work import BUILDS
from dslab.check.exercises.solution_places import SOLUTIONS
from dslab.debug import spoilers, visibility
from dslab.protocols import quorum, ring
from tests.debug import leaks
from tests.sections import section, shipped_sources

pytestmark = pytest.mark.landing
BY_NOTEBOOK = spoilers.IN_OWN_SECTION | spoilers.IN_WORKSHOPS
ENTRIES = spoilers.IN_SECTIONS | {name: entry for entries in BY_NOTEBOOK.values() for name, entry in entries.items()}
HIDDEN_LINE = inspect.getsource(raft.Server.grants).splitlines()[-3].partition("#")[0].strip()


class Mine(raft.Server):
    def grants(self, *arguments):
        return super().grants(*arguments)  # my own comment


def why_hidden(function):
    code = inspect.unwrap(getattr(function, "fget", function)).__code__
    return visibility.why_hidden(code.co_filename, code.co_qualname)


def all_that_is_sent(lab):
    debugger = lab._debugger(None)
    replies = [debugger.answer("event", event=event) for event in lab.recording().executions]
    return json.dumps([debugger.answer("source"), *replies])


@pytest.mark.slow
def test_each_solution_that_the_grader_knows_is_hidden_in_its_notebook():
    for source in shipped_sources():
        assert set(BY_NOTEBOOK.get(source.name, ())) <= set(source.exercises)
        places = [place for name in source.exercises if "break-it" not in name for place in SOLUTIONS.get(name, ())]
        with leaks.in_notebook(source.name):
            assert [place for place in places
                    if place.startswith("dslab.protocols.") and not why_hidden(pkgutil.resolve_name(place))] == []
    assert spoilers.BUILDS == BUILDS


@pytest.mark.slow
def test_no_run_of_an_exercises_protocol_could_show_a_copy_of_its_answer():
    found = set()
    for source in shipped_sources():
        with leaks.in_notebook(source.name):
            for cell in source.tagged("exercise"):
                for package in set(re.findall(r"(\w+)[\w.]*:", ENTRIES.get(cell.exercise, ""))):
                    found |= leaks.copies(leaks.showable_in(package), [cell])
    assert not found, "\n".join(map(str, sorted(found)))


@pytest.mark.slow
def test_the_audit_of_labs_finds_a_planted_leak(monkeypatch):
    causal, source = (replace(section(name), cells=section(name).numbered[number])
                      for name, number in (("01-introduction", 8), ("04-fault-tolerance", 7)))
    counts, found = zip(leaks.audit(causal), leaks.audit(source), strict=True)
    assert sum(counts) > 10 and not any(found)
    monkeypatch.setattr(visibility, "_why_hidden", visibility._why_hidden.__wrapped__)
    monkeypatch.delitem(spoilers.IN_SECTIONS, "take-a-snapshot")
    assert ("take-a-snapshot", "on_marker", "chandy_lamport.protocol:Server.on_marker") in leaks.audit(source)[1]


def test_a_section_shows_most_of_raft_and_all_of_the_students_code():
    with leaks.in_notebook("02-consensus"):
        lab = Lab(System(Mine, nodes=3), until=400)
        sent = all_that_is_sent(lab).replace(json.dumps(lab._debugger(None).answer("source")), "")  # it has this file
    assert "my own comment" in sent and "def on_election_timeout" in sent and "the exercise raft-vote" in sent
    assert HIDDEN_LINE not in sent


def test_a_variant_tells_neither_its_name_nor_its_comments():
    with leaks.in_notebook("02-consensus"):
        lab = Lab(System(raft.variants.Truncating, nodes=3), until=400)
        shown = leaks.shown_in(lab)
        assert "raft.variants:Truncating.append" in shown and "Truncating" not in all_that_is_sent(lab)
    assert not [name for name, text in shown.items() if "# " in text or '"""' in text]


@pytest.mark.parametrize(("name", "value"), [
    ("_ih", ['from dslab import progress\n\nprogress("whole-raft")']), ("__session__", r"C:\me\whole-quorum.ipynb"),
    ("_ih", ['progress("02-consensus")', "import dslab.lessons.whole_quorum as dslab_lesson"])])
def test_a_build_shows_no_server_of_the_course(monkeypatch, name, value):
    monkeypatch.setattr(sys.modules["__main__"], name, value, raising=False)
    for system in (raft.cluster(3), quorum.cluster()):
        lab = Lab(system, until=300)
        assert "self." not in all_that_is_sent(lab) + repr([lab.recording().sources, lab.recording().steps])


def test_an_unknown_notebook_hides_the_answers_of_every_workshop(monkeypatch):
    monkeypatch.setenv("JPY_SESSION_NAME", "Untitled.ipynb")
    assert "steps-election" in why_hidden(raft.Server.on_vote) and not why_hidden(raft.Server.adopt)


def test_an_open_prediction_closes_every_way_to_the_code():
    lab = Lab(ring.cluster(), until=300, predict=Prediction("Who?", [("a", "A", ""), ("b", "B", "")], "a", 100))
    for ask in (lab.recording, lambda: lab.debug(1), lambda: all_that_is_sent(lab)):
        with pytest.raises(DslabError, match="first make your prediction"):
            ask()
    lab.answer("a")
    lab.seek(200)
    assert lab.recording().steps


def test_a_lab_that_hides_its_properties_shows_code_but_none_of_them():
    lab = Lab(system := ring.cluster(), until=300, hide_properties=True)
    told = all_that_is_sent(lab) + repr(lab.recording().sources)
    assert "def answer" in told and not [rule for rule in system.always if rule.__name__ in told]


@pytest.mark.slow
def test_pdb_neither_enters_nor_lists_hidden_code(monkeypatch, capsys):
    lab = Lab(System(Mine, nodes=3), until=400)
    event = next(step.event for step in lab.recording().steps if step.function == "Mine.grants")
    monkeypatch.setattr(sys, "stdin", io.StringIO("l\nll\nw\nu\nll\nd\ns\n" * 12 + "c\n"))
    lab.debug(event + 1)
    said = capsys.readouterr().out
    assert "my own comment" in said and HIDDEN_LINE not in said
    assert f"def {raft.Server.on_request_vote.__name__}" not in said
