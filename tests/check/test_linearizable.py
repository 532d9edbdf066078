"""Linearizability: against every order of small histories, and the shortcuts that must not be taken."""

import inspect
import itertools
import sys
from dataclasses import replace
from functools import cache
from pathlib import Path
from random import Random

import pytest

from dslab.check.consistency import wing_gong
from dslab.check.consistency.history import HistoryError, Operation, check_history, operations
from dslab.check.consistency.linearizable import check
from dslab.check.consistency.objects import ILLEGAL, MODELS, Model, model_named
from dslab.check.consistency.smallest import Parts
from dslab.check.consistency.wing_gong import Search, begun_by

sys.path.insert(0, str(Path(__file__).parent))
import brute_force

MODELS_TRIED = ("register", "key-value", "mutex", "set", "multi-register", "counter", "fifo-queue")
HISTORIES = 1_500


def op(process, do, argument, result, invoked, completed, key="x", status=None):
    return Operation(process, do, key, argument, result, invoked, completed,
                     status or ("ok" if completed is not None else "unknown"))


def read(process, result, invoked, completed, key="x"):
    return op(process, "read", None, result, invoked, completed, key)


def write(process, value, invoked, completed, key="x"):
    return op(process, "write", value, None, invoked, completed, key)


@pytest.mark.slow
@pytest.mark.parametrize("model", MODELS_TRIED)
def test_agrees_with_every_order_of_small_histories(model):
    """Verdict, witness and stuck operation; Herlihy and Wing's definition is the judge."""
    verdicts = set()
    for seed in range(HISTORIES):
        history = brute_force.some(model, Random(f"{model} {seed}"))
        found = check(history, model)
        verdicts.add(found.verdict)
        assert (found.verdict == "ok") is brute_force.is_linearizable(history, model), (seed, history)
        if found.verdict == "ok":
            follows(history, found.witness, model)
        else:
            end = history[found.stuck].completed
            assert not brute_force.is_linearizable(brute_force.until(history, end), model), (seed, history)
            assert brute_force.is_linearizable(brute_force.until(history, end - 1), model), (seed, history)
    assert verdicts == {"ok", "violation"}


def follows(history, witness, model):
    state = brute_force.BEGIN[model]
    for place, i in enumerate(witness):
        fits, state = brute_force.apply(model, state, history[i])
        assert fits
        assert not any(history[j].completed is not None and history[j].completed < history[i].invoked
                       for j in witness[place + 1:])
    assert set(witness) >= {i for i, o in enumerate(history) if o.status == "ok"}


@pytest.mark.parametrize("model", MODELS_TRIED)
def test_smallest_part_fails_whatever_else_happened_and_nothing_can_be_left_out(model):
    tried = 0
    for seed in range(200):
        history = brute_force.some(model, Random(f"{model} {seed}"), 6)
        found = check(history, model)
        if found.verdict == "ok":
            continue
        tried += 1
        so_far = [o for _, o in begun_by(history, found.stuck)]
        parts = Parts(MODELS[model], so_far, Search)
        assert found.stuck in found.smallest and fails(so_far, found.smallest, model), (seed, history)
        for i in found.smallest:
            rest = parts.without(found.smallest, [i])
            assert i not in rest and not fails(so_far, rest, model), (seed, i, history)
    assert tried > 50


def fails(history, part, model):
    """Whether no choice of the other operations makes an order of these possible."""
    others = [i for i, o in enumerate(history) if i not in part and o.status != "failed"]
    return not any(brute_force.is_linearizable([history[i] for i in sorted([*part, *chosen])], model)
                   for size in range(len(others) + 1) for chosen in itertools.combinations(others, size))


def test_what_is_taken_out_takes_along_what_shows_nothing_else():
    history = [write("a", 1, 0, 1), read("b", 1, 2, 3), read("c", None, 4, 5)]
    parts = Parts(MODELS["register"], history, Search)
    assert parts.without([0, 1, 2], [0]) == [2]
    twice = [*history, write("d", 1, 0, 6)]
    assert Parts(MODELS["register"], twice, Search).without([0, 1, 2, 3], [0]) == [1, 2, 3]


def test_the_stale_read_of_the_textbooks():
    """A write ends, and a read that begins after it answers with what was before."""
    found = check_history([write("a", 1, 0, 1), read("b", None, 2, 3)])
    assert (found.verdict, found.stuck, found.smallest) == ("violation", 1, (0, 1))
    assert "`b read x: None` cannot be placed in any valid order together with `a write x 1`" in found.why


def test_new_then_old_during_a_write():
    found = check_history([write("a", 1, 0, 10), read("b", 1, 1, 2), read("c", 0, 3, 4)], initial=0)
    assert (found.verdict, found.stuck, found.smallest) == ("violation", 2, (0, 1, 2))
    found = check_history([write("a", 1, 0, 10), read("b", 0, 1, 2), read("c", 1, 3, 4)], initial=0)
    assert found.verdict == "ok" and found.witness == (1, 0, 2)


def test_a_write_without_an_answer_may_happen_late_or_never():
    """Catalogue S4: dropping it would call this a violation."""
    assert check_history([write("a", 1, 0, None), read("b", 0, 1, 2), read("b", 1, 3, 4)], initial=0).verdict == "ok"
    assert check_history([write("a", 1, 0, None), read("b", 0, 1, 2)], initial=0).verdict == "ok"
    back = [write("a", 1, 0, None), read("b", 1, 1, 2), read("b", 0, 3, 4)]
    assert check_history(back, initial=0).verdict == "violation"


def test_a_failed_operation_did_not_happen():
    failed = op("a", "write", 1, None, 0, None, status="failed")
    assert check_history([failed, read("b", 1, 1, 2)]).verdict == "violation"


def test_a_refused_cas_says_what_the_register_did_not_hold():
    refused = op("b", "cas", (1, 2), False, 2, 3)
    assert check_history([write("a", 1, 0, 1), refused]).verdict == "violation"
    assert check_history([write("a", 3, 0, 1), refused]).verdict == "ok"


def test_a_value_read_before_anybody_asked_for_it():
    found = check_history([read("a", 1, 0, 1), write("b", 1, 2, 3)])
    assert (found.verdict, found.stuck, found.smallest) == ("violation", 0, (0,))


# ---- shortcuts


def broken(before, after):
    """The search with one line changed."""
    source = inspect.getsource(Search)
    assert before in source
    names = vars(wing_gong).copy()
    exec(source.replace(before, after), names)
    return names["Search"]


OPEN = [  # right only because what the first try has used up is still there on the second
    [write("a", 2, 0, None), op("b", "cas", (None, 2), None, 1, None), op("c", "cas", (2, 1), True, 2, 3),
     read("d", 2, 4, 5)],
    [write("a", 1, 0, None), op("b", "cas", (1, 2), None, 1, None), write("c", 2, 2, 3), read("d", 2, 4, 5),
     read("d", 1, 6, 7)],
]


@cache
def judged():
    """Small histories, with whether they are linearizable."""
    histories = [[o for o in brute_force.some("register", Random(f"register {seed}")) if o.status == "ok"
                  or o.status == "unknown" and o.do != "read"] for seed in range(HISTORIES)]
    return [(history, brute_force.is_linearizable(history, "register")) for history in (*histories, *OPEN)]


def wrong_verdicts(search):
    return [seed for seed, (history, right) in enumerate(judged())
            if search(MODELS["register"], history).run(10_000) is not right]


def test_no_branch_where_nothing_changes_is_wrong():
    """A write of the value that is there changes nothing now, but it does later: it must be able to wait.

    It is right only for what can never write (performance notes, section 4; nine of 102 etcd logs).
    """
    assert not wrong_verdicts(Search)
    tempting = broken("if entry & 1 and not reads[i]:\n                    break",
                      "if entry & 1 and not (reads[i] or tables[i].get(state) == state):\n                    break")
    assert wrong_verdicts(tempting)
    # write 1 of `b` is placed at once, though only late it makes the last read possible
    history = [write("a", 1, 0, 1), write("b", 1, 2, 9), write("c", 2, 3, 4), read("d", 2, 5, 6), read("d", 1, 7, 8)]
    assert Search(MODELS["register"], history).run(1_000) is True
    assert tempting(MODELS["register"], history).run(1_000) is False


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after"), [
    ("key = first, placed, new\n", "key = first, placed\n"),                        # a memory without the state
    ("key = first, placed, new\n", "key = first, new\n"),                           # ... without the operations
    ("if other & spent == other:", "if here:"),                                     # ... without what was used
    ("if other & spent == other:", "if other & spent == spent:"),                   # who has used more can do less
    ("ILLEGAL or fresh and blind[i] or", "ILLEGAL or fresh or"),                    # what is open is seen by nobody
    ("new == state or", "True or"),                                                 # what is open never happens
    ("elif may[i := (entry >> 1) - 1]:", "elif (i := (entry >> 1) - 1) >= 0:"),     # an answer may be passed over
    ("and not self._can_begin(history[r].result, first, placed, spent)", ""),       # no write can make it right
    ("sorted([(o.invoked, 0,", "sorted([(0, 0,"),                                 # effects before questions
])
def test_seeded_bugs_are_found(before, after):
    source = inspect.getsource(Search)
    if before not in source:
        pytest.fail(f"the line to break is not there: {before!r}")
    assert wrong_verdicts(broken(before, after))


# ---- budgets


def writes_at_once(size, key="x"):
    """Writes that all overlap and a read of what nobody wrote: every subset of them has to be tried."""
    return [*[write(f"w{i}", i, i, 10_000, key) for i in range(size)],
            *[op(f"c{i}", "cas", (i, i + 1), True, size + i, 10_000, key) for i in range(size)],
            op("d", "cas", (-1, 0), True, 0, 10_000, key)]


def test_unknown_says_what_was_tried_and_how_far():
    found = check(writes_at_once(12), "register", steps=5_000)
    assert found.verdict == "unknown" and 5_000 <= found.tried["steps"] <= 5_100
    assert "5,0" in found.why and "allow more steps" in found.why


def test_one_bad_key_ends_it_while_another_would_take_for_ever():
    """Keys take turns: the first one alone would use up all steps."""
    history = [*writes_at_once(14, "hard"), write("a", 1, 20_000, 20_001, "bad"), read("b", 2, 20_002, 20_003, "bad")]
    found = check(history, "register", steps=100_000)
    assert found.verdict == "violation" and found.stuck == len(history) - 1
    assert found.tried["steps"] < 10_000


@pytest.mark.slow
def test_ten_thousand_operations():
    history = []
    for i in range(0, 10_000, 4):
        history += [write("a", i, 10 * i, 10 * i + 5), write("b", i + 1, 10 * i + 1, 10 * i + 6),
                    read("c", i, 10 * i + 2, 10 * i + 7), read("d", i + 1, 10 * i + 3, 10 * i + 8)]
    found = check(history, "register")
    assert found.verdict == "ok" and found.tried["steps"] < 60_000
    history[5_000] = replace(history[5_000], argument="lost")
    found = check(history, "register")
    assert found.verdict == "violation" and len(found.smallest) <= 3


def test_witness_of_several_keys_keeps_to_real_time():
    for seed in range(200):
        random = Random(seed)
        history = [replace(o, key=random.choice("xyz")) for o in brute_force.some("register", random, 12)]
        found = check(history, "register")
        if found.verdict == "ok":
            for place, i in enumerate(found.witness):
                assert not any(history[j].completed is not None and history[j].completed < history[i].invoked
                               for j in found.witness[place + 1:])


# ---- worst inputs


def test_nothing_happened():
    found = check_history([])
    assert found.verdict == "ok" and found.witness == ()


@pytest.mark.parametrize(("history", "model", "says"), [
    ([write("a", 1, 0, 1)], "rgister", "there is no model 'rgister'; choose from register"),
    ([write("a", 1, 0, 1)], "mutex", "a mutex does not support 'write', only acquire, release"),
    ([op("a", "cas", 3, True, 0, 1)], "register", "a cas needs a pair [from to], not 3"),
    ([op("a", "txn", (("increment", "x", 1),), None, 0, None)], "multi-register", "[read|write key value]"),
    (["x=1"], "register", "item 0 of the history is not an operation"),
    ("history.json", "register", "a list of operations or a Trace, but this is 'history.json'"),
    ([Operation("a", "read", "x", None, 1, 0, 1, "OK")], "register", "has the status 'OK'; choose"),
])
def test_errors_say_what_is_accepted(history, model, says):
    with pytest.raises(HistoryError) as error:
        check_history(history, model)
    assert says in str(error.value)


def test_consistency_steps_and_commands_that_are_none():
    with pytest.raises(HistoryError, match="there is no consistency model 'strong'; choose from linearizable"):
        check_history([], consistency="strong")
    with pytest.raises(HistoryError, match="steps must be a whole number, 1 or more, not 0"):
        check_history([], steps=0)
    entry = {"client": "c1", "number": 1, "invoked_us": 0, "completed_us": None, "result": None}
    for command, says in ((7, "7 is not a command"), ("", "'' is not a command"), ("x:1", "is written x:1>2")):
        with pytest.raises(HistoryError, match=says):
            operations([{**entry, "command": command}])


def test_commands_of_the_course():
    entry = {"client": "c1", "number": 1, "invoked_us": 5, "completed_us": 9, "result": "1"}

    def parsed(command, **more):
        o = operations([{**entry, "command": command, **more}])[0]
        return o.do, o.key, o.argument, o.result, o.status, o.invoked, o.completed

    assert parsed("x") == ("read", "x", None, "1", "ok", 5, 9)
    assert parsed("x=1") == ("write", "x", "1", "1", "ok", 5, 9)
    assert parsed("x=a=b")[2] == "a=b"
    assert parsed("x:1>2", result=False)[:4] == ("cas", "x", ("1", "2"), False)
    assert parsed("x+=b")[:3] == ("append", "x", "b")
    assert parsed("x|=3")[:3] == ("add", "x", "3")
    assert parsed("acquire m")[:3] == ("acquire", "m", None)
    assert parsed([["r", "x", None]], result=[["r", "x", "1"]])[2:4] == ((("r", "x", None),), (("r", "x", "1"),))
    assert parsed("x=1", completed_us=None) == ("write", "x", "1", None, "unknown", 5, None)
    assert parsed("x=1", result="failed") == ("write", "x", "1", None, "unknown", 5, None)


def test_models_are_what_others_build_on():
    assert all(isinstance(model, Model) for model in MODELS.values())
    assert model_named("kv") is MODELS["key-value"]
    assert MODELS["register"].step(1, op("a", "cas", (2, 3), True, 0, 1)) is ILLEGAL


def test_of_two_answers_at_one_time_the_one_that_cannot_be_placed_is_stuck():
    history = [Operation(1, "append", None, "", None, 7, 12), Operation(0, "get", None, None, "a", 9, 12)]
    found = check_history(history, "append")
    assert (found.verdict, found.stuck, found.smallest) == ("violation", 1, (1,))


def test_a_put_of_nothing_explains_and_stays_in_the_smallest_part():
    """`get: ""` after an append may be right because of a put of the empty text."""
    history = [Operation(3, "append", None, "b", None, 0, 2), Operation(2, "put", None, "", None, 1, 4),
               Operation(3, "get", None, None, "", 3, 5), Operation(2, "get", None, None, "b", 6, 7)]
    found = check_history(history, "key-value")
    assert (found.verdict, found.stuck) == ("violation", 3)
    assert set(found.smallest) == {0, 2, 3}          # whether or not the put took effect


def test_what_is_left_out_is_no_way_past_its_answer():
    """A write of the initial value explains nothing here, so the smallest part is without it."""
    history = [Operation(0, "write", None, None, None, 0, 1), Operation(0, "write", None, 1, None, 2, 3),
               Operation(0, "read", None, None, None, 4, 5)]
    assert set(check_history(history).smallest) == {1, 2}
