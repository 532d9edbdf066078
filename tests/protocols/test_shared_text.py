"""Two people edit one text: positions go wrong, and tags converge."""

import random

import pytest

from dslab.protocols.crdt.shared_text import ByPosition, ByTag, at_once, editors, offline
from dslab.sim import simulate
from dslab.sim.user_warnings import deliberately


@deliberately()  # one edit is malformed
def texts(system, schedule):
    trace = simulate(system, seed=1, schedule=schedule, until=600)
    state = trace.state_at(len(trace.events) - 1)
    return state["n1"]["value"], state["n2"]["value"]


@pytest.mark.parametrize(("first", "second", "by_position", "by_tag"), [
    (["insert 1 h"], ["insert 3 s"], ("chast", "chats"), "chats"),
    (["insert 0 s"], ["delete 2", "insert 2 r"], ("scrt", "scar"), "scar"),
    (["insert 1 h"], ["insert 1 h"], ("chhat", "chhat"), "chhat"),
    (["delete 0"], ["delete 0"], ("t", "t"), "at"),
    (["insert 4 xy", "delete 3", "delete -1"], ["insert x", "type"], ("cat", "cat"), "cat"),
    ([], [], ("cat", "cat"), "cat"),
])
def test_edits_at_once(first, second, by_position, by_tag):
    assert texts(editors(ByPosition), at_once(first, second)) == by_position
    assert texts(editors(ByTag), at_once(first, second)) == (by_tag, by_tag)


def test_words_typed_offline_at_one_place_stay_whole():
    system = editors(ByTag, "tea", gossip=(200, 200))
    assert set(texts(system, offline(["insert 3  at six"], ["insert 3  for two"]))) == {"tea for two at six"}


@pytest.mark.parametrize("seed", range(20))
def test_tags_converge_after_any_edits(seed):
    choose = random.Random(seed).choice
    edits = [edit for place in range(5) for edit in (f"delete {place}", f"insert {place} x", f"insert {place} yz")]
    first, second = texts(editors(), at_once(*([choose(edits) for _ in range(4)] for _ in range(2))))
    assert first == second


def test_its_code_makes_it_again():
    system, names = editors(ByPosition, "tea", gossip=(200, 200)), {}
    exec(system.imports, names)
    assert texts(eval(system.code, names), at_once(["insert 3 m"], [])) == ("team", "team")
