"""The searches for long histories: against the definitions on short ones, and on stores of a known consistency."""

import json
from dataclasses import replace
from random import Random

import pytest

from dslab import Operation, check_history
from dslab.check.consistency import causal, commits, isolation, mending, registers, sequential, tails, transactional
from dslab.check.consistency.levels import IMPLIES, LEVELS, implied
from dslab.check.consistency.objects import MODELS
from dslab.check.consistency.ordering import Budget, OutOfBudget
from dslab.commands import check as command

from . import brute_force, long_histories, test_views, transaction_oracle

pytestmark = pytest.mark.slow
KIND = {False: "rw-register", True: "list-append"}


def registers_as_defined(seeds):
    for seed in seeds:
        rng = Random(seed)
        history = test_views.history(rng, rng.randint(3, 6), rng.choice([1, 2, 5]), cas=seed % 3 == 0)
        order = registers.Registers(history, None, None).order(Budget(10_000)).line
        assert (order is not None) is test_views.sequential_by_definition(history), seed
        assert test_views.legal(history, order or ())
        for name in test_views.KEPT:
            views, _ = causal._mended(history, MODELS["register"], causal.keeps_of(name), Budget(10_000))
            assert (views is not None) is test_views.views_by_definition(history, name), (seed, name)


def commits_as_defined(seeds):
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(isolation, "LONG", 0)
        patched.setattr(commits, "LIKELY", 1)
        patched.setattr(transactional, "cycles", lambda found, edges: [])         # the search alone is judged
        patched.setattr(transactional, "lost_updates", lambda *_: [])
        for seed in seeds:
            lists = seed % 3 == 0
            transaction_oracle.Recorded.lists = lists
            history = transaction_oracle.random_history(Random(seed), lists, 4, unique=seed % 3 != 1)
            for level, right in transaction_oracle.allowed(history, lists).items():
                if LEVELS[level].family in commits.FAMILIES:
                    found = transactional.check(history, KIND[lists], level)
                    assert found.verdict == ("ok" if right else "violation"), (seed, level)


def tails_as_defined(seeds):
    """Whatever has an order still has one from any of its writes on."""
    for seed in seeds:
        model = ("register", "key-value")[seed % 2]
        history = [one for one in brute_force.some(model, Random(seed)) if one.status != "failed"]
        for i, one in enumerate(history if brute_force.is_linearizable(history, model) else ()):
            if one.do in ("write", "put") and one.status == "ok":
                assert tails.Search(MODELS[model], list(tails._from(history, i).values())).run(10_000), seed


ROUNDS = {registers_as_defined: 200, commits_as_defined: 120, tails_as_defined: 3_000}


@pytest.mark.parametrize("compare", ROUNDS)
def test_as_defined(compare):
    compare(range(ROUNDS[compare]))


@pytest.mark.parametrize("compare, where, name, bug", [
    (registers_as_defined, mending.Line, "_back_to", lambda real: lambda *_: None),
    (registers_as_defined, mending.Line, "_one_of", lambda real: lambda line, ways, *rest: real(line, ways[:1], *rest)),
    (registers_as_defined, registers.Registers, "_follows", lambda real: lambda *_: lambda *_: []),
    (commits_as_defined, commits, "order_edges", lambda real: lambda found: ({}, {})),
    (commits_as_defined, commits, "_appends", lambda real: lambda writers: ()),
    (tails_as_defined, tails, "replace", lambda real: lambda one, **_: one),
])
def test_planted_bugs_are_seen(monkeypatch, compare, where, name, bug):
    monkeypatch.setattr(where, name, bug(getattr(where, name)))
    with pytest.raises((AssertionError, IndexError, OutOfBudget)):
        compare(range(10 * ROUNDS[compare]))


@pytest.mark.parametrize("values", [None, 5])
@pytest.mark.parametrize("store", ["linearizable", "sequential", "causal"])
def test_a_store_keeps_its_model_and_all_weaker_ones(store, values):
    history = long_histories.registers(1_200, store, values)
    for name in implied(store, IMPLIES):
        found = check_history(history, consistency=name)
        assert found.verdict == "ok", name
        assert test_views.legal(history, found.witness or ())
        for process, view in found.details.get("views", {}).items():
            assert test_views.legal(history, view, None, int(process))


@pytest.mark.parametrize("lists", [False, True])
@pytest.mark.parametrize("store, kept, broken", [("serializable", "serializable", "strict-serializable"),
                                                 ("snapshot", "snapshot-isolation", "serializable")])
def test_a_database_keeps_its_level_and_no_stronger_one(store, kept, broken, lists):
    history = long_histories.transactions(1_600, lists, store)
    for level in (kept, "consistent-view", "causal-cerone", "read-atomic"):
        assert transactional.check(history, KIND[lists], level).verdict == "ok", level
    found = transactional.check(history, KIND[lists], broken)
    assert found.verdict == "violation" and len(found.smallest) < 50


@pytest.mark.parametrize("back", [2, 40])
@pytest.mark.parametrize("name", ["linearizable", "sequential", "causal", "pram"])
def test_one_old_read_is_found_and_shown_in_a_few_operations(name, back):
    history, wrong = long_histories.with_old_read(long_histories.registers(3_000), back)
    found = check_history(history, consistency=name)
    assert (found.verdict, found.stuck) == ("violation", wrong) and len(found.smallest) < 8
    part = [history[i] for i in found.smallest]
    assert history[wrong].result in [one.argument for one in part]
    assert not (brute_force.is_linearizable(part, "register") if name == "linearizable"
                else test_views.sequential_by_definition(part))


@pytest.mark.parametrize("steps", [3, 10, 40])
def test_what_a_stronger_model_proves_is_never_unknown(steps):
    for seed in range(6):
        history = long_histories.registers(14, ("linearizable", "causal")[seed % 2], 3, 2, 1, seed=seed)
        kept = {name for name in IMPLIES if name == "eventual"
                or check_history(history, consistency=name, steps=steps).verdict == "ok"}
        assert all(kept >= set(IMPLIES[name]) for name in kept)
        levels = set(transactional.satisfied(long_histories.transactions(9, timeouts=1, seed=seed), KIND[False], steps))
        assert all(levels >= set(LEVELS[level].implies) for level in levels)


def test_real_time_proves_nothing_where_the_operations_of_one_process_touch():
    own = [Operation("p", "write", "x", 1, None, 0, 1), Operation("p", "read", "x", None, None, 1, 2)]
    history = own + [replace(own[0], key="y", invoked=3 + n, completed=3 + n) for n in range(sequential.SHORT)]
    history.append(Operation("p", "read", "y", None, 1, 900, 901))
    verdicts = [check_history(history, consistency=name).verdict for name in ("linearizable", "sequential", "causal")]
    assert verdicts == ["ok", "violation", "violation"]


def test_an_unanswered_compare_and_set_may_read_after_later_writes_of_its_process():
    history = [Operation("p", "cas", "x", (1, 2), None, 0, None, "unknown"),
               Operation("p", "write", "y", 1, None, 1, 2), Operation("q", "read", "y", None, 1, 3, 4),
               Operation("q", "write", "x", 1, None, 5, 6), Operation("q", "read", "x", None, 2, 7, 8)]
    assert {check_history(history, consistency=name).verdict for name in IMPLIES} == {"ok"}


def test_a_compare_and_set_that_cannot_have_happened_explains_no_other():
    history = [Operation("p", "cas", "x", (3, 2), None, 0, None, "unknown"),
               Operation("q", "cas", "x", (2, 1), None, 1, None, "unknown"), Operation("r", "read", "x", None, 1, 2, 3)]
    assert {check_history(history, consistency=name).verdict for name in test_views.KEPT} == {"violation"}


def test_sources_that_were_not_tried_leave_it_open():
    """The only possible source of the last read is the first of many writes of its value."""
    does = [("p", "write", "x", 1, None), ("q", "read", "y", None, 1), *[("q", "write", "x", 1, None)] * 9,
            ("r", "read", "x", None, 1), ("r", "write", "y", 1, None)]
    history = [Operation(*what, 2 * n, 2 * n + 1) for n, what in enumerate(does)]
    with pytest.raises(OutOfBudget):
        registers.Registers(history, None, None).order(Budget(10_000))
    assert check_history(history, consistency="sequential").verdict == "ok"


def test_the_command_judges_a_long_file(tmp_path, capsys):
    (path := tmp_path / "history.edn").write_text(long_histories.as_edn(long_histories.registers(3_000, "causal")))
    for name, verdict in (("causal", "ok"), ("sequential", "violation")):
        command.main(["register", str(path), "--consistency", name, "--json"])
        assert json.loads(capsys.readouterr().out)["verdict"] == verdict
