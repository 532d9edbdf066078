"""The attacker's deduction against a naive closure, the attack against Lowe's, and the judge on many repairs."""

import random
import sys
from itertools import product
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from repaired_handshake import BOUNDS, Lowe

from dslab import CheckFailed, DslabError, find_attack, message, show_attack
from dslab.check.attacker.deduction import can_build, taken_apart
from dslab.lessons.handshakes.chart import conversation_of
from dslab.lessons.handshakes.judge import judge_handshake
from dslab.protocols.needham_schroeder import Confirm, Party, Reply, questions
from dslab.sim import FrozenList
from dslab.sim.knowledge import knowledge
from dslab.sim.symbolic import Encrypted, Nonce, encrypt, written

NAMES = ("Alice", "Bob", "Mallory")


def random_term(draw, depth, rules):
    """Notes each rule that leads to or from the term, as (premises, conclusion)."""
    if not depth or draw.random() < 0.25:
        return draw.choice([Nonce(1), Nonce(2), Nonce(3), "Alice"])
    parts = [random_term(draw, depth - 1, rules) for _ in range(draw.randint(1, 2))]
    owner = draw.choice([*NAMES, None])
    term = encrypt(owner, *parts) if owner else FrozenList(parts)
    rules += [(parts, term), *(([term, ("key", owner)] if owner else [term], part) for part in parts)]
    return term


def test_deduction_agrees_with_applying_every_rule_until_nothing_is_new():
    verdicts = []
    for seed in range(300):
        draw, rules = random.Random(seed), []
        terms = [random_term(draw, 3, rules) for _ in range(8)]
        known = {*terms[:3], *NAMES, ("key", "Mallory")}
        while new := {term for premises, term in rules if known.issuperset(premises)} - known:
            known |= new
        pieces = taken_apart(terms[:3], "Mallory")
        for term in {term for _, term in rules}:
            verdicts.append(term in known)
            assert can_build(term, pieces) == verdicts[-1], (seed, term)
    assert 0.2 < sum(verdicts) / len(verdicts) < 0.8


def test_the_search_finds_lowes_attack():
    found = find_attack(Party)
    assert [(turn.side.name, turn.other, written(turn.message)) for turn in found.run.turns] == [
        ("Alice", "Mallory", "None"), ("Bob", "Alice", "Hello({for Bob: Na, Alice})"),
        ("Alice", "Mallory", "Reply({for Alice: Na, Nb})"), ("Bob", "Alice", "Confirm({for Bob: Nb})")]
    assert found.run.wrong == "Bob accepts Alice, but Alice has called Mallory"
    shown = conversation_of(found)
    assert knowledge(shown)[-1].exposed == {("Nb", "Mallory")} and not knowledge(shown)[4].exposed
    assert len(shown.steps) == questions.DISHONEST_PARTNER["reveal"]


def test_there_is_none_if_alice_calls_only_bob():
    found = find_attack(Party, may_call=["Bob"])
    assert not found.broken and knowledge(conversation_of(found))[-1].readers["Nb"] == {"Alice", "Bob"}


def states_by_hand(callers, answerers):
    """Counts the states of the repaired protocol, from its rules alone. A side is (step, partner, partner's nonce)."""
    names = [*callers, *answerers]
    states = [((0, None, None),) * len(names)]
    seen = set(states)
    for state in states:
        sent = set()
        for own, (step, partner, theirs) in enumerate(state):
            mine = [(own, names[own]), (theirs,)] if own < len(callers) else [(theirs, own, names[own])]
            sent |= {(partner, parts) for parts in mine[:step]}
        known = {-1, *NAMES, *(part for to, parts in sent if to == "Mallory" for part in parts)}
        for own, other, nonce in product(range(len(names)), NAMES, range(-1, len(names))):
            step, partner, theirs = state[own]
            moves = ([((), (1, other, None)), ((own, nonce, partner), (2, partner, nonce))] if own < len(callers) else
                     [((nonce, other), (1, other, nonce)), ((own,), (2, partner, theirs))])
            for parts, side in moves[step:step + 1]:
                after = (*state[:own], side, *state[own + 1:])
                possible = known.issuperset(parts) or (names[own], parts) in sent
                if possible and side != (1, names[own], None) and after not in seen:
                    seen.add(after)
                    states.append(after)
    return len(states)


@pytest.mark.parametrize(("callers", "answerers", "states"), BOUNDS[:2])
def test_the_repair_is_proved(callers, answerers, states):
    found = find_attack(Lowe, callers=callers, answerers=answerers)
    assert not found.broken and found.states == states


@pytest.mark.slow
@pytest.mark.parametrize(("callers", "answerers", "states"), BOUNDS[:5])
def test_a_model_by_hand_has_as_many_states(callers, answerers, states):
    assert states_by_hand(callers, answerers) == states


@message
class Done:
    content: object


def lowe(**methods):
    return type("Repaired", (Lowe,), methods)


def unnamed(self):
    return encrypt(self.partner, self.theirs, self.nonce)


def careless(self, sender, m):
    self.accept(self.partner, self.theirs)


class FourMessages(Lowe):
    def confirm(self, theirs):
        self._theirs = theirs
        self.send(self.partner, Confirm(encrypt(self.partner, theirs)))

    def on_confirm(self, sender, m):
        super().on_confirm(sender, m)
        if self.accepted:
            self.send(sender, Done("done"))

    def on_done(self, sender, m):
        self.accept(self.partner, self._theirs)


class LateName(Party):
    def on_reply(self, sender, m):
        mine, theirs = self.decrypt(m.content)
        if mine == self.nonce:
            self.send(self.partner, Confirm(encrypt(self.partner, theirs, self.partner)))
            self.accept(self.partner, theirs)

    def on_confirm(self, sender, m):
        if self.decrypt(m.content) == [self.nonce, self.id]:
            self.accept(self.partner, self.theirs)


class Talkative(Lowe):
    def on_confirm(self, sender, m):
        super().on_confirm(sender, m)
        if self.accepted:
            self.send(sender, Done(self.nonce))

    def on_done(self, sender, m):
        pass


RIGHT = {
    "name first": lowe(reply=lambda s: encrypt(s.partner, s.id, s.nonce, s.theirs),
                       read=lambda s, _, c: s.decrypt(c)[::-1]),
    "dict": lowe(reply=lambda s: encrypt(s.partner, {"yours": s.theirs, "mine": s.nonce, "me": s.id}),
                 read=lambda s, _, c: s.decrypt(c)[0].values()),
    "nested": lowe(reply=lambda s: encrypt(s.partner, unnamed(s), s.id),
                   read=lambda s, _, c: [*s.decrypt(s.decrypt(c)[0]), s.decrypt(c)[1]]),
    "sentence": lowe(reply=lambda s: encrypt(s.partner, s.theirs, s.nonce, f"I am {s.id}"),
                     read=lambda s, _, c: [*s.decrypt(c)[:2], s.decrypt(c)[2][5:]]),
    "four messages": FourMessages,
}
BROKEN = {
    "original": (Party, "how could Alice tell"),
    "late name": (LateName, "how could Alice tell"),
    "wrong name": (lowe(reply=lambda s: encrypt(s.partner, s.theirs, s.nonce, s.partner)), "Alice never accepts Bob"),
    "unchecked": (lowe(read=lambda s, _, c: [*s.decrypt(c)[:2], s.partner]), "names Bob. Why does Alice go on"),
    "sender": (lowe(reply=unnamed, read=lambda s, sender, c: [*s.decrypt(c), sender]), "how could Alice tell"),
    "outside": (lowe(reply=lambda s: [unnamed(s), s.id], read=lambda s, _, c: [*s.decrypt(c[0]), c[1]]),
                "Why could Mallory change"),
    "encrypted apart": (lowe(reply=lambda s: [unnamed(s), encrypt(s.partner, s.id)],
                             read=lambda s, _, c: s.decrypt(c[0]) + s.decrypt(c[1])), "Why could Mallory change"),
    "name for nonce": (lowe(read=lambda s, _, c: [s.nonce, *s.decrypt(c)[1:]]), "Bob has not answered"),
    "careless": (lowe(on_confirm=careless), "Alice has not called with the nonce Nm"),
    "talkative": (Talkative, "Mallory knows the nonce Nb"),
    "refuses Mallory": (lowe(on_call=lambda s, to: to == "Mallory" or Party.on_call(s, to)), "know in advance"),
    "refuses all": (lowe(on_call=lambda s, to: None), "Alice never accepts Bob"),
    "answers itself": (lowe(on_call=lambda s, to: s.send(s.id, Reply(1)), on_reply=lambda *_: None), "never accepts"),
    "looks into a nonce": (lowe(read=lambda s, _, c: [*s.decrypt(c)[:2], s.decrypt(c)[1].label]), "never accepts"),
}
REFUSED = {
    "suspects only Mallory": (lowe(read=lambda s, _, c: s.decrypt(c) if s.partner == "Mallory" else
                                   [*s.decrypt(c)[:2], s.partner]), "Here the attacker is Alice"),
    "looks into a ciphertext": (lowe(reply=lambda s: Encrypted(s.id, [s.theirs, s.nonce, s.id]),
                                     read=lambda s, _, c: c.parts), "AttributeError"),
    "guesses": (lowe(on_call=lambda s, to: s.accept(to, Nonce("Nb"))), "cannot be guessed"),
    "wrong key": (lowe(reply=lambda s: encrypt(s.id, s.nonce)), "Alice can decrypt only"),
    "too few parts": (lowe(reply=unnamed), "When: Alice receives Reply({for Alice: Na, Nb})"),
    "claims success": (lowe(accepted=True), "call `self.accept`"),
    "timer": (lowe(confirm=lambda s, _: s.set_timer("later", after=1)), "cannot use timers"),
    "endless": (lowe(confirm=lambda s, _: s.on_call(s.partner)), "at most 6 messages"),
    "no class": (None, "needs a class"),
}


@pytest.mark.slow
@pytest.mark.parametrize("answer", RIGHT.values(), ids=RIGHT)
def test_every_sound_repair_passes(answer):
    assert judge_handshake("it", answer, answerers=["Bob"]).startswith("it: right.")


@pytest.mark.parametrize(("answer", "told"), (BROKEN | REFUSED).values(), ids=BROKEN | REFUSED)
def test_a_wrong_repair_fails(answer, told):
    with pytest.raises(CheckFailed) as failed:
        judge_handshake("it", answer)
    assert told in " ".join(str(failed.value).split())


@pytest.mark.parametrize("name", BROKEN)
def test_the_chart_gives_mallory_the_nonces_that_she_deduces(name):
    found = find_attack(BROKEN[name][0])
    pieces = taken_apart([m for turn in found.run.turns for _, m in turn.news.sent], "Mallory")
    readers = knowledge(conversation_of(found))[-1].readers
    for side, *_ in found.run.turns:
        assert ("Mallory" in readers[side.nonce.label]) == (side.nonce in pieces)


def test_a_careless_bob_is_fooled_without_alice():
    steps = show_attack(type("Careless", (Party,), {"on_confirm": careless}), may_call=["Bob"]).data.steps
    assert [step.text for step in steps] == ["Hello: Nm, Alice", "Reply: Nm, Nb", "Confirm: Nm", "accepts Alice"]


@pytest.mark.parametrize("bounds", [{"states": 10}, {"callers": "Alice"}, {"answerers": []}, {"may_call": ["Alice"]}])
def test_an_unfinished_or_empty_search_is_no_proof(bounds):
    with pytest.raises(DslabError):
        find_attack(Lowe, **bounds)
