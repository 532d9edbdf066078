"""The checks of `chord-lookup` pass every design that the task allows, and its lab blames no right answer."""

import pytest

from dslab import CheckFailed, at, check_trace
from dslab.check.assumptions import is_excused, unforeseen_fault
from dslab.sim.commands import examples
from dslab.view import read
from dslab.view.scene import scenes_at
from dslab.view.still import ringpicture
from tests.lessons.own_code.chord_designs import RIGHT, WRONG, cell, notebook, ring
from tests.truth.attested import play

LOOKUP = [at(10, "crash", node="n7"), at(60, "request", command="#54", to="n2")]
UNTIL_MS = 3_000
BEYOND_THE_TASK = {
    "the owner crashes": [at(58, "crash", node="n10")],
    "three servers crash": [at(58, "crash", node="n8"), at(58, "crash", node="n9")],
    "all successors crash": [at(58, "crash", node=name) for name in ("n3", "n4", "n5")],
    "a partition": [at(58, "partition", groups=[["n1", "n2"]])],
    "all links are slow": [at(1, "link", source="*", target="*", latency=80)],
    "an early timeout": [at(180, "timeout", node="n2")],
    "duplicates": [at(1, "link", source="*", target="*", duplicate=1)],
    "the asker pauses": [at(180, "pause", node="n2"), at(500, "resume", node="n2")],
}


@pytest.mark.slow
@pytest.mark.parametrize("name", RIGHT)
def test_a_right_design_passes_both_checks(name, capsys):
    names = notebook(RIGHT[name])
    exec(cell("chord-lookup-check"), names)
    exec(cell("chord-lookup-hidden"), names)
    assert capsys.readouterr().out.count("chord-lookup: right") == 2


@pytest.mark.slow
@pytest.mark.parametrize("name", WRONG)
def test_the_visible_check_refuses_a_wrong_design(name):
    reason, design = WRONG[name]
    with pytest.raises(CheckFailed, match=reason):
        exec(cell("chord-lookup-check"), notebook(design))


@pytest.mark.parametrize("faults", BEYOND_THE_TASK)
def test_no_right_design_is_blamed_for_faults_beyond_the_task(faults):
    for name, design in RIGHT.items():
        system, trace = play(ring(design), *LOOKUP, *BEYOND_THE_TASK[faults], until=UNTIL_MS)
        for prop, verdict in zip(system.always, check_trace(trace), strict=True):
            assert verdict.status == "held" or is_excused(system, trace, prop, verdict.event), name
        assert trace.until_us == 1_000 * UNTIL_MS or unforeseen_fault(system, trace), name


def test_a_dead_finger_excuses_no_mistake():
    system, trace = play(ring(WRONG["gives up"][1]), *LOOKUP)
    verdict = check_trace(trace)[1]
    assert verdict.status == "violated"
    assert not is_excused(system, trace, system.always[1], verdict.event)


def test_a_wrong_reply_fails_in_the_step_that_sends_it():
    _, trace = play(ring(WRONG["avoids only successors"][1]), *LOOKUP)
    replies = [message for message in trace.messages if message.type == "AskNext"]
    event = check_trace(trace)[0].event
    assert event == replies[1].sent_event
    assert trace.state_at(event)["n2"]["wrong_hop"] == "n7"


def test_the_saved_picture_draws_a_wrong_reply():
    _, trace = play(ring(WRONG["successors only"][1]), *LOOKUP)
    [scene] = scenes_at(read(trace), [check_trace(trace)[0].event])
    assert "n2 wrongly names n5." in ringpicture.ring(scene, "n2")


def test_the_labs_script_makes_the_same_run():
    system = ring([])
    names = {"MyServer": notebook([])["MyServer"]}
    exec(system.imports, names)
    again = eval(system.code, names)
    assert list(play(again, *LOOKUP).trace.events) == list(play(system, *LOOKUP).trace.events)


def test_the_only_request_is_a_lookup():
    assert examples(ring([])) == ["#54"]
