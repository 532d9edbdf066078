"""What a cell asks of a lab happens, or the cell is told which call does it."""

import re
from itertools import permutations

import pytest

from dslab import Lab, at, raft, simulate
from dslab.widgets.guessed_calls import _CALLS

FAULTS = [at(100, "crash", node="n3"), at(200, "partition", groups=[["n1"]]), at(300, "restart", node="n3")]


def call(lab, action):
    getattr(lab, action["do"])(**{name: value for name, value in action.items() if name != "do"})


def verbs_of(lab):
    return [action["do"] for action in lab.schedule()]


def test_faults_happen_in_whatever_order_they_are_written():
    system = raft.cluster(3)
    last_message = simulate(system, seed=1, schedule=FAULTS, until=400).messages[-1]
    actions = [*FAULTS, at(400, "drop", message=last_message.id)]
    expected = simulate(system, seed=1, schedule=actions, until=500).digest()
    for order in permutations(actions):
        lab = Lab(system, seed=1, until=500)
        for action in order:
            call(lab, action)
        assert lab.digest() == expected, order


def test_the_script_of_such_a_lab_repeats_its_run():
    lab = Lab(raft.cluster(3), until=500)
    for action in reversed(FAULTS):
        call(lab, action)
    names = {}
    exec(lab.code(), names)
    assert names["lab"].digest() == lab.digest()


def test_after_a_move_in_time_an_earlier_fault_begins_another_future():
    lab = Lab(raft.cluster(3), until=500)
    call(lab, FAULTS[2])
    call(lab, FAULTS[1])
    lab.seek(50)
    call(lab, FAULTS[0])
    assert verbs_of(lab) == ["crash"]


def test_in_a_lab_that_was_shown_an_earlier_fault_begins_another_future():
    lab = Lab(raft.cluster(3), until=500)
    lab._repr_mimebundle_(exclude=["image/png"])
    call(lab, FAULTS[2])
    call(lab, FAULTS[0])
    assert verbs_of(lab) == ["crash"]


@pytest.mark.parametrize("guesses", _CALLS)
def test_a_guessed_name_leads_to_calls_that_work(guesses):
    lab = Lab(raft.cluster(3), until=1000)
    for word in guesses.split():
        guess = f"{word}_something" if word in dir(lab) else word
        with pytest.raises(AttributeError, match=guess) as caught:
            getattr(lab, guess)
        assert _CALLS[guesses] in str(caught.value)
    for advised in re.findall(r"lab\.\w+\(.*?\)", str(caught.value)):
        eval(advised)


@pytest.mark.parametrize(
    ("guess", "advice"),
    [
        ("kill_node", "lab.crash("),
        ("killLeader", "lab.crash("),
        ("heal_partition", "lab.heal("),
        ("run_for", "lab.seek("),
        ("lookup", "lab.request("),
        ("get_leader", '== "leader"'),
        ("partiton", "did you mean 'partition'?"),
        ("crahs", "did you mean 'crash'?"),
        ("explode", "its actions are crash, "),
    ],
)
def test_every_unknown_name_gets_advice(guess, advice):
    with pytest.raises(AttributeError, match=re.escape(advice)):
        getattr(Lab(raft.cluster(3), until=100), guess)


def test_the_advice_for_leader_finds_the_leader():
    lab = Lab(raft.cluster(3), until=1000)
    with pytest.raises(AttributeError) as caught:
        _ = lab.leader
    lab.seek(1000)
    (leader,) = eval(str(caught.value).partition(": ")[2], {"lab": lab})
    assert lab.state()[leader]["role"] == "leader"
