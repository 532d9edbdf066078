"""All that one side can be made to do, found by handing its class every message of the form that it waits for.

A side's k-th message has the form of the k-th message of some honest run: any name where that has a name, any nonce
where that has a nonce, from any sender. So attacks that pass a name off as a nonce are outside the search. A side that
ignores a message, where it acts in honest runs, has hung up.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import islice, product
from typing import Any, NamedTuple

from dslab.sim import BudgetError
from dslab.sim.symbolic import Encrypted, Nonce, parts_of, subterms, with_parts

from .honest import Run
from .sides import Deeds, Event, Runner, Side

MOST_TRIES = 30_000     # of one side
TOO_MANY = "the messages have too many parts for the search to try them all; remove any parts that you do not check"


class Stage(NamedTuple):
    """How far a side has come. Two pasts with the same deeds and the same futures are one stage.

    Attributes:
        called: whom it has called, if anybody.
        moves: (sender, message, number of the next stage) for each event that takes it further.
    """

    side: Side
    called: str | None
    deeds: Deeds
    moves: tuple[tuple[str, Any, int], ...]


class Stages:
    """The stages of one side.

    Args:
        honest: runs in which this side has taken part. nonces: all that exist. partners: whom a caller may call.

    Attributes:
        all: the stages by number. first: the number of the one in which nothing has happened.
    """

    def __init__(self, runner: Runner, side: Side, honest: Iterable[Run], nonces: Sequence[Nonce],
                 partners: Sequence[str]) -> None:
        self._runner, self._side, self._nonces = runner, side, nonces
        self._partners = [name for name in partners if name != side.name]
        self._expected: dict[int, dict[Any, bool]] = {}     # by turn: {message: whether it holds the side's nonce}
        self._silent: set[int] = set()
        for run in honest:
            own = [turn for turn in run.turns if (turn.side.name, turn.side.calls) == (side.name, side.calls)]
            for k, turn in enumerate(own):
                self._expected.setdefault(k, {}).update(
                    (m, side.nonce in subterms(m)) for m in self._like(turn.message))
                if turn.news == Deeds():
                    self._silent.add(k)
        self._tries = 0
        self._numbers: dict[Stage, int] = {}
        self.first = self._number((), Deeds())
        self.all = list(self._numbers)

    def _like(self, term: Any) -> Sequence[Any]:
        """All terms of the same form. What the side can open in honest runs stays encrypted for it."""
        names = self._runner.names
        if isinstance(term, Nonce):
            return self._nonces
        if term in names:
            return names
        choices = list(islice(product(*map(self._like, parts_of(term))), MOST_TRIES + 1))
        if len(choices) > MOST_TRIES:
            raise BudgetError(TOO_MANY)
        if isinstance(term, Encrypted) and term.owner != self._side.name:
            return [Encrypted(owner, parts) for owner in names for parts in choices]
        return [with_parts(term, parts) for parts in choices]

    def _number(self, events: tuple[Event, ...], deeds: Deeds) -> int:
        senders: dict[tuple[Any, int], str] = {}
        for m, has_own_nonce in self._expected.get(len(events), {}).items():
            if has_own_nonce and not deeds.sent:
                continue
            for other in self._partners if m is None else self._runner.names:
                self._tries += 1
                if self._tries > MOST_TRIES:
                    raise BudgetError(TOO_MANY)
                longer = (*events, (other, m))
                after = self._runner.deeds(self._side, longer)
                if after != deeds or len(events) in self._silent:
                    move = m, self._number(longer, after)
                    if move not in senders or other in dict(after.sent):    # of equal senders, show the partner
                        senders[move] = other
        stage = Stage(self._side, events[0][0] if events and self._side.calls else None, deeds,
                      tuple([(other, *move) for move, other in senders.items()]))
        return self._numbers.setdefault(stage, len(self._numbers))
