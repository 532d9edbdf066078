"""Runs one side of a handshake: what does the class send, and whom does it accept, after these events?

Each list of events runs once, on a new node, so the class may live in the grader's sandbox. The node gets numbered
placeholders for others' nonces and for ciphertexts that it cannot open. So no code can look inside them.
"""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any, NamedTuple, NoReturn

from dslab.sim import BudgetError, DslabError, Node, NodeError, System
from dslab.sim.diagnosis import failure
from dslab.sim.guard import check_class
from dslab.sim.symbolic import Encrypted, Nonce, parts_of, with_parts, written
from dslab.sim.values import is_fixed
from dslab.sim.watchdog import HandlerTimeout

from ..explorer.runtime import ExplorerRuntime
from .deduction import is_opaque

Event = tuple[str, Any]     # (sender, message), or (partner, None) for the call with which a caller begins


class Side(NamedTuple):
    """One party's share of one handshake."""

    name: str
    calls: bool
    nonce: Nonce


class Deeds(NamedTuple):
    """All that a side has done so far: (receiver, message) for each send, and (partner, nonce) once it accepts."""

    sent: tuple[tuple[str, Any], ...] = ()
    accepted: tuple[str, Any] | None = None


class _Host(ExplorerRuntime):
    def local_clock_ms(self) -> Any:
        return 0        # the grader hands the time to every handler

    def set_timer(self, name: str, after: Any, between: Any) -> NoReturn:
        raise NodeError("a handshake cannot use timers here; do everything when a message arrives")

    def link(self, target: str) -> NoReturn:
        raise NodeError(f"the first argument of send must be a name, such as {self.peers[0]!r}; check the order of the "
                        "parts")


class Runner:
    """Runs a class under any of these names.

    Attributes:
        handling: what runs now, for the watchdog.
    """

    def __init__(self, party: type[Node], names: Sequence[str]) -> None:
        if not (isinstance(party, type) and issubclass(party, Node) and hasattr(party, "on_call")):
            raise NodeError("the search needs a class such as `class Repaired(Party):`; pass it without calling it")
        check_class(party, names[0])  # type: ignore[arg-type]  # classes are hashable
        system = System(dict.fromkeys(names, party))
        self.names = tuple(names)
        self.handling: Any = None
        self._hosts = {name: _Host(system, name) for name in names}
        self._known: dict[tuple[str, tuple[Event, ...]], Deeds] = {}

    def deeds(self, side: Side, events: Sequence[Event]) -> Deeds:
        """What a side has done after these events.

        Raises:
            DslabError: the class fails; the error's `place` tells the last event.
        """
        placeholders = {side.nonce: Nonce(side.name)}
        key = side.name, tuple([(other, _hidden(m, side.name, placeholders)) for other, m in events])
        try:
            if key not in self._known:
                self._known[key] = self._run(*key)
            sent, accepted = self._known[key]
            real = {placeholder: term for term, placeholder in placeholders.items()}
            return Deeds(tuple([(to, self._restored(m, real)) for to, m in sent]),
                         accepted and (accepted[0], self._restored(accepted[1], real)))
        except DslabError as error:
            other, m = events[-1]
            place = f"{side.name} calls {other}" if m is None else f"{side.name} receives {written(m)}"
            told = type(error)(f"{place}: {error}")
            told.place = place
            raise told from error.__cause__

    def _run(self, name: str, events: tuple[Event, ...]) -> Deeds:
        host = self._hosts[name]
        self.handling = events
        try:
            node: Any = host.boot(host.cls.durable, begin=_start)
            for other, m in events:
                if m is None:
                    node.on_call(other)
                else:
                    getattr(node, node.message_handler(type(m), name, other))(other, m)
        except HandlerTimeout as timeout:
            raise BudgetError(str(timeout)) from None
        except DslabError:
            raise
        except (Exception, SystemExit) as error:
            raise NodeError(failure(error)) from error
        finally:
            self.handling = None
        match getattr(node, "accepted", None):
            case None:
                return Deeds(tuple(host.outbox))
            case (partner, Nonce() as nonce) if partner in self.names:
                return Deeds(tuple(host.outbox), (partner, nonce))
        raise NodeError("call `self.accept` with the partner's name and then the partner's nonce, and do not assign "
                        "`self.accepted` yourself")

    def _restored(self, term: Any, real: dict[Nonce, Any]) -> Any:
        if isinstance(term, Nonce):
            if term not in real:
                raise NodeError("a nonce cannot be guessed; use `self.nonce` or one that you have received")
            return real[term]
        if isinstance(term, Encrypted) and not (term.owner in self.names and isinstance(term.parts, (list, tuple))):
            raise NodeError("the first argument of encrypt must be a party's name, such as `self.partner`")
        if not (parts_of(term) or is_fixed(term) or term == ()):    # the attacker would not look into it
            raise NodeError(f"a handshake cannot send a {type(term).__name__}; use a list, a tuple, a dict or a "
                            "message")
        return with_parts(term, [self._restored(part, real) for part in parts_of(term)])


def _start(node: Node) -> None:
    node.random = Random(0)     # what it draws is a constant, which the attacker knows
    node.on_start()


def _hidden(term: Any, reader: str, placeholders: dict[Any, Nonce]) -> Any:
    if isinstance(term, str):
        return term
    if is_opaque(term, reader):
        return placeholders.setdefault(term, Nonce(len(placeholders)))
    return with_parts(term, [_hidden(part, reader, placeholders) for part in parts_of(term)])


def sides_of(callers: Sequence[str], answerers: Sequence[str]) -> list[Side]:
    """A side for each name. The nonces of Alice are Na, Na2 and so on."""
    names = [*callers, *answerers]
    letters = [name[0].lower() for name in names]
    numbers = [letters[:k + 1].count(letter) for k, letter in enumerate(letters)]
    return [Side(name, k < len(callers), Nonce(f"N{letters[k]}{numbers[k] if numbers[k] > 1 else ''}"))
            for k, name in enumerate(names)]
