"""The numbers and runs in the lesson and the notes of part 1.0, and its exercise in other people's words."""

import itertools
import math
import random
from fractions import Fraction

import pytest

import dslab
from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons import nines
from dslab.lessons.nines import crashes
from dslab.protocols import chat
from tests.places import ROOT
from tests.sections import section

PART = section("01-introduction").numbered[0]
CELLS = {cell.name: cell for cell in PART}
SHOP = (3, [0.999, (1, [0.9, 0.9]), (2, [0.95, 0.95, 0.95])])


def defined_in(cell):
    names = {}
    exec(cell.text, names)
    return names["availability"]


def judge(answer, *tags):
    for cell in PART:
        if any(map(cell.is_code, tags)):
            exec(cell.text, {"availability": answer, "dslab_nines": nines.questions})


def every_state(design):
    """The oracle tries all states of all servers, and so needs no theorem about parts."""
    def servers(part):
        return [part] if isinstance(part, float) else [up for one in part[1] for up in servers(one)]

    def works(part, state):
        return next(state) if isinstance(part, float) else sum([works(one, state) for one in part[1]]) >= part[0]

    ups = servers(design)
    return sum(math.prod(up if on else 1 - up for up, on in zip(ups, state))
               for state in itertools.product([True, False], repeat=len(ups)) if works(design, iter(state)))


def first_part_and_rest(design):
    if not isinstance(design, tuple):
        return design
    k, parts = design
    if k == 0 or k > len(parts):
        return int(k == 0)
    up = first_part_and_rest(parts.pop())
    return up * first_part_and_rest((k - 1, copied(parts))) + (1 - up) * first_part_and_rest((k, parts))


def copied(parts):
    return [part if isinstance(part, float) else (part[0], copied(part[1])) for part in parts]


def with_fractions(design):
    match design:
        case (k, parts):
            ups, places = [with_fractions(part) for part in parts], range(len(parts))
            return 1 - sum(math.prod(ups[i] if i in chosen else 1 - ups[i] for i in places)
                           for size in range(k) for chosen in map(set, itertools.combinations(places, size)))
    return Fraction(str(design))


def as_polynomial(design):
    import numpy as np
    if type(design) is float:
        return design
    counts = np.ones(1)
    for up in map(as_polynomial, design[1]):
        counts = np.convolve(counts, [1 - up, up])
    return counts[design[0]:].sum()


solution = defined_in(CELLS["count-the-nines-exercise"])


@pytest.mark.slow
@pytest.mark.parametrize("answer", [solution, every_state, first_part_and_rest, with_fractions, as_polynomial])
def test_right_answers_pass(answer, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "notebooks" / "hidden")
    judge(answer, "check", "hidden")


@pytest.mark.parametrize("cell", [cell for cell in PART if cell.is_code("mutant")], ids=lambda cell: cell.name)
def test_wrong_answers_get_their_question(cell):
    with pytest.raises(CheckFailed) as failed:
        judge(defined_in(cell), "check")
    assert cell.keys["property"] in " ".join(str(failed.value).split())


@pytest.mark.parametrize(("design", "result", "asked"), [
    ((2, [0.9, 0.8]), 0.9 * 0.9, "each have availability 0.9"),
    ((2, [0.9, 0.8]), 0.8 * 0.8, "each have availability 0.8"),
    ((1, [0.9, 0.8]), 0.9 * 0.2, "the first server is up"), ((1, [0.9, 0.8]), 0.1 * 0.8, "the second server is up"),
    ((1, [0.9, 0.8]), 0.104768, "Write down the cases"), ((2, [0.9, 0.8, 0.7]), 0.3, "Write down the cases")])
def test_a_slip_gets_a_question_that_leads_on(design, result, asked):
    with pytest.raises(CheckFailed) as failed:
        judge(lambda one: result if one == design else solution(one), "check")
    assert asked in " ".join(str(failed.value).split())


def random_design(dice, depth):
    if not depth or dice.random() < 0.3:
        return dice.choice([0.0, 0.5, 0.9, 0.99, 1.0])
    parts = [random_design(dice, depth - 1) for _ in range(dice.randint(1, 3))]
    return dice.randint(1, len(parts)), parts


def test_the_theorem_holds_for_random_designs():
    for seed in range(60):
        design = random_design(random.Random(seed), 2)
        assert solution(design) == pytest.approx(every_state(design), abs=1e-12)


def test_random_crashes_agree_with_the_formula_in_every_row():
    for row in crashes.run(SHOP):
        exact = every_state(row.design)
        assert abs(row.measured - exact) <= 4 * math.sqrt(exact * (1 - exact) / crashes.HOURS)


@pytest.mark.parametrize(("peer", "crashed", "windows"), [
    (chat.ByServer, None, [3, 3, 3]), (chat.ByServer, "Server", [0, 0, 0]), (chat.Peer, "Cem", [2, 2])])
def test_who_can_still_chat(peer, crashed, windows):
    schedule = [dslab.at(118, "crash", node=crashed)] if crashed else []
    trace = dslab.simulate(chat.cluster(peer), seed=1, schedule=schedule, until=1_000)
    *_, world = trace.states()
    assert [len(world.nodes[name].window) for name in chat.PEERS if name != crashed] == windows


def test_the_chain_keeps_its_result_until_the_answer():
    chart = nines.show_long_chain(predict=dslab.Prediction(**nines.questions.TEN_SERVERS))
    assert chart.data.rows[0].measured == pytest.approx(0.99 ** 10, abs=0.004)
    assert "90." not in chart.drawing.words + "".join(chart.drawing.caption(0)[:2])
    assert f"{chart.data.rows[0].measured:.2%}" not in str(chart.chart)
    assert round(365 * (1 - 0.99 ** 10)) == 35


def test_the_steps_with_replicas():
    chart = nines.show_group()
    for values, digits, service in [({"servers": 2}, 2, 0.99), ({"servers": 3}, 3, 0.999), ({"needed": 2}, 2, 0.97),
                                    ({"needed": 1, "servers": 5, "shared": True}, 2, 0.98)]:
        chart.set(**values)
        assert round(chart.data.rows[0].measured, digits) == service
        assert {round(row.measured, 2) for row in chart.data.rows if row.name.startswith("s")} == {0.9}


def test_only_a_web_server_lifts_the_shop_to_two_nines():
    assert repr(SHOP) in CELLS["nines-own"].text
    entrance, web, storage = SHOP[1]
    better = [(3, [entrance, (1, [*web[1], 0.9]), storage]), (3, [(1, [entrance, 0.9]), web, storage]),
              (3, [entrance, web, (2, [*storage[1], 0.9])])]
    assert [every_state(one) >= 0.99 for one in better] == [True, False, False]
    chart = nines.show_design(better[0], solution)
    assert "Your function says 99.08%" in repr(chart) and chart.data.rows[0].measured >= 0.99


@pytest.mark.parametrize(("design", "answer", "said"), [
    (99, solution, "from 0 to 1"), ((3, [0.9, 0.9]), solution, "cannot require 3 of 2"),
    ([0.9, 0.9], solution, "a pair"),
    ((1, [0.9] * 30), solution, "smaller design"), (0.9, lambda design: None, "returns None"),
    ([1, (1, 0.9)], solution, "says 100.00%")])
def test_the_chart_explains_what_it_cannot_show(design, answer, said):
    assert said in repr(nines.show_design(design, answer))


@pytest.mark.parametrize(("label", "digits", "without", "kept"), [
    ("A1", 3, 0.996, 0.999), ("A2", 2, 0.9, 1), ("A3", 2, 0.89, 0.96), ("A4", 2, 0.98, 1)])
def test_the_table_of_dropped_assumptions(label, digits, without, kept):
    for keep, service in ((False, without), (True, kept)):
        false, chart = nines.theory.PROOF.without[label](keep)
        assert round(chart.data.rows[0].measured, digits) == service and ("the theorem" in false) != keep
        assert {round(row.measured, 2) for row in chart.data.rows if row.name.startswith("s")} == {0.9}


def test_the_numbers_of_the_text():
    assert [round(8_760 * down) for down in (0.01, 0.001)] == [88, 9] and round(1 - 540 / 60 / 8_760, 3) == 0.999
    web, storage, replicas = (1, [0.99] * 2), (2, [0.99] * 3), (1, [0.99] * 3)
    for design, digits, result in [
            ((2, [0.9] * 2), 9, 0.81), ((2, [0.9] * 3), 9, 0.972),
            (web, 9, 0.9999), (storage, 9, 0.999702), ((3, [0.999, web, storage]), 4, 0.9986),
            ((3, [(1, [0.999, 0.99]), web, storage]), 4, 0.9996), ((3, [0.999, replicas, storage]), 4, 0.9987),
            ((3, [0.999, web, (2, [0.99] * 4)]), 4, 0.9989),
            (replicas, 9, 0.999999), ((2, [0.999, replicas]), 5, 0.999),
            ((2, [(1, [0.999] * 2), replicas]), 7, 0.999998),
            ((1, [(2, [0.8] * 2)] * 2), 9, 0.8704), ((2, [(1, [0.8] * 2)] * 2), 9, 0.9216)]:
        assert round(every_state(design), digits) == result


def test_the_correlated_runs_of_the_problems():
    for apart, service in ((0, 0.99), (1, 0.9)):
        down = {f"s{number}": frozenset(range(apart * number, crashes.HOURS, 100)) for number in range(1, 11)}
        chain, *_ = crashes.run((10, [0.99] * 10), lambda name, _, down=down: down[name])
        assert chain.measured == pytest.approx(service)
    own = crashes.run((1, [(2, [0.8] * 2)] * 2), names="aabb")
    assert own[0].down == crashes.run((2, [(1, [0.8] * 2)] * 2), names="abab")[0].down
