"""A node that runs a user's code gets only the sentences that are true of any code."""

from functools import partial
from importlib import import_module
from pathlib import Path

import pytest

from dslab import at, raft, shop
from dslab.view import read
from dslab.view.authors import nodes_with_own_words, users_nodes
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.sentences import topics
from dslab.view.sentences.teller import Teller, turning
from dslab.view.words import Attested, Basis, attest, say
from tests.truth.attested import VIEW, attesting_places, play

SERVERS = {"n1", "n2", "n3"}


class Method(raft.Server):
    def on_vote(self, sender, m):
        super().on_vote(sender, m)


class Constant(raft.Server):
    quorum = 1


class Captioned(raft.Server):
    caption = "view {term}"


def grant(server, candidate, request):
    return False


def with_static(function):
    """Returns a class that one of the course's modules might make around a user's function."""
    return type("Server", (raft.Server,), {"__module__": raft.__name__, "choose": staticmethod(function)})


@pytest.mark.parametrize(
    ("system", "users", "with_own_words"),
    [
        (raft.cluster(3), set(), set()),
        (raft.cluster(3, server=Method), SERVERS, set()),
        (raft.cluster(3, server=Constant), SERVERS, set()),
        (raft.variants.voting(grant, 3), SERVERS, set()),
        (raft.cluster(3, server=with_static(grant)), SERVERS, set()),
        (raft.cluster(3, server=with_static(partial(grant))), SERVERS, set()),
        (raft.cluster(3, server=with_static(partial(shop.always_ask))), set(), set()),
        (raft.cluster(3, server=Captioned), set(), SERVERS),
    ],
)
def test_a_method_a_constant_or_a_function_makes_a_node_a_users(system, users, with_own_words):
    assert users_nodes(system) == users
    assert nodes_with_own_words(system) == with_own_words


def teller_that(make, situation, seen):
    class Any(Teller):
        def tell_event(self, event):
            seen.append(event.id)
            return make("A story", "A cause.") if event.kind in ("timer", "crash") else None

        def tell_turn(self, event, said):
            seen.append(event.id)
            return turning(make("A turn", "A cause."), "turn") if event.kind == "timer" else None

        def tell_situation(self):
            return situation("A state.")

    return Any


def narrated(monkeypatch, server, *tellers):
    monkeypatch.setattr(topics, "TOPICS", {teller: {"election"} for teller in tellers})
    run = play(raft.cluster(3, server=server), at(400, "crash", node="n2"), until=500)
    says, draft = narrate_with_story(read(run.trace), node_wording(run.system))
    return run.trace, says, draft


@pytest.mark.parametrize(
    ("server", "make", "situation", "is_told"),
    [
        (raft.Server, say, str, True),
        (Method, say, str, False),
        (Method, attest, Attested, True),
        (Captioned, attest, Attested, False),
    ],
)
def test_a_sentence_is_withheld_unless_it_is_attested(monkeypatch, server, make, situation, is_told):
    trace, says, draft = narrated(monkeypatch, server, teller_that(make, situation, []))
    timer, crash = (next(event.id for event in trace.events if event.kind == kind) for kind in ("timer", "crash"))
    assert (says[timer][0] == "A story") == is_told
    assert (says[crash][0] == "A story") == is_told
    assert (draft.turns[timer][0] == "A turn") == is_told
    assert any("A state." in sentences for sentences in draft.situations.values()) == is_told
    assert (says[timer].basis is Basis.BARE) != is_told


def test_a_teller_sees_the_events_that_another_has_told(monkeypatch):
    first, second = [], []
    narrated(monkeypatch, raft.Server, teller_that(say, str, first), teller_that(say, str, second))
    assert first
    assert second == first


def test_every_file_with_attested_sentences_has_its_claims_checked():
    tests = [import_module(f"tests.truth.{path.stem}") for path in Path(__file__).parent.glob("test_*.py")]
    checked = {VIEW / file for module in tests for file in getattr(module, "TELLERS", ())}
    assert {path for path in VIEW.rglob("*.py") if attesting_places(path)} <= checked
