"""A handshake as a sequence: an honest run, or the attack that the search has found."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from dslab.check.attacker.deduction import taken_apart
from dslab.check.attacker.search import NAMES, Found, find_attack
from dslab.check.exercises.printed import held_back
from dslab.sim import Node
from dslab.sim.conversation import Conversation, Field, Key, Lane, Note, Send
from dslab.sim.symbolic import Encrypted, Nonce, parts_of, written
from dslab.sim.wording import count
from dslab.view.charts.sequence import draw_sequence
from dslab.widgets.charts.chart import Chart
from dslab.widgets.predict import Prediction


def show_attack(party: type[Node], *, callers: Sequence[str] = ("Alice",), answerers: Sequence[str] = ("Bob",),
                may_call: Sequence[str] = NAMES, predict: Prediction | None = None) -> Chart:
    """Returns a chart of a shortest attack on a handshake protocol, or of an honest run if there is no attack.

    Args:
        party: the subclass of `Handshake` that the honest parties run.
        callers: the names of the parties that start one handshake each.
        answerers: the names of the parties that answer one handshake each.
        may_call: the names from which a caller's partner is chosen.
        predict: a question to answer before the run is shown.
    """
    def run() -> Conversation:
        with held_back():
            return conversation_of(find_attack(party, callers=callers, answerers=answerers, may_call=may_call))
    return Chart(run, partial(draw_sequence, low=bool(predict)), predict=predict)


def conversation_of(found: Found) -> Conversation:
    """The run of a search, with a row of the table for each side's nonce."""
    first, second, attacker = found.names
    turns = found.run.turns
    steps = list(_steps(found)) or [Note(turns[0].side.name, "sends nothing")]
    if found.broken:
        headline = "The search found an attack" if found.attacked else "An honest handshake fails"
        reason = f"In this run, {found.run.wrong}."
    else:
        headline = "There is no attack within these bounds"
        reason = f"The search explored all {count(found.states, 'state')}. This is an honest run."
    steps[-1] = replace(steps[-1], headline=headline, reason=reason)
    trusting = {turn.side for turn in turns if turn.news.accepted and turn.news.accepted[0] != attacker}
    fields = [Field(written(side.nonce), secret_of=(first, second) if side in trusting and found.attacked else None)
              for side in dict.fromkeys(turn.side for turn in turns)]
    lanes = [Lane(first, "client"), Lane(attacker, "attacker", taps="reads"), Lane(second)]
    return Conversation(lanes, steps, [Key(name, (name,), public=True) for name in found.names], fields,
                        asks_at=1, writing=False)


def _steps(found: Found) -> Iterator[Send | Note]:
    attacker = found.names[-1]
    heard: list[Any] = []
    for turn in found.run.turns:
        name, m = turn.side.name, turn.message
        if found.attacked and m is not None:
            unchanged = parts_of(m) in map(parts_of, heard)
            posing = "" if turn.other == attacker else f" She poses as {turn.other}."
            yield from _sent(attacker, name, m, how="forwarded" if unchanged else "",
                             reason=("She forwards it unchanged." if unchanged else "She constructed it herself.")
                             + posing)
        for to, sent in turn.news.sent:
            heard.append(sent)
            target = attacker if found.attacked else to
            yield from _sent(name, target, sent, meant_for="" if to in (name, target) else to)
        if turn.news.accepted:
            yield Note(name, f"accepts {turn.news.accepted[0]}", danger=found.attacked and turn is found.run.turns[-1])


def _sent(source: str, target: str, m: Any, **more: Any) -> Iterator[Send | Note]:
    """An arrow has one lock at most, so a note tells what its target finds under further locks."""
    key, parts = "", parts_of(m)
    if len(parts) == 1 and isinstance(parts[0], Encrypted):
        key, parts = parts[0].owner, parts_of(parts[0])
    if source == target:
        yield Note(source, f"sends {type(m).__name__} to {target}")
        return
    outer = _nonces(parts, reader="")
    yield Send(source, target, f"{type(m).__name__}: {', '.join(map(written, parts))}", key, outer, **more)
    if inner := [nonce for nonce in _nonces([m], target) if nonce not in outer]:
        yield Note(target, f"reads {', '.join(inner)}", learns=inner)


def _nonces(terms: Sequence[Any], reader: str) -> list[str]:
    return sorted(written(piece) for piece in taken_apart(terms, reader) if isinstance(piece, Nonce))
