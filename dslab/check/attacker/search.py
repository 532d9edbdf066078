"""Lets the explorer look for an attack on a handshake, and tells what it has found."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import permutations

from dslab.sim import BudgetError, Node, ScheduleError
from dslab.sim.case import Case
from dslab.sim.guard import forbidden_calls
from dslab.sim.symbolic import written
from dslab.sim.watchdog import watched
from dslab.sim.wording import count

from ..explorer.explore import explore
from ..explorer.runtime import Dice
from .honest import Run, Turn, honest_run, news
from .sides import Runner, sides_of
from .stages import Stages
from .system import Handshakes, system_of

NAMES = ("Alice", "Bob", "Mallory")     # the last one is the attacker
STATES = 50_000


@dataclass(frozen=True, repr=False)
class Found:
    """What came out of a search.

    Attributes:
        names: of all parties, with the attacker last.
        run: an attack, an honest run that does not complete, or else an honest run that does.
        broken: "authentication", "secrecy", "completion", or "" if nothing is.
        states: how many the explorer has seen.
    """

    names: tuple[str, ...]
    run: Run
    broken: str = ""
    states: int = 0

    @property
    def attacked(self) -> bool:
        """Whether the run is an attack."""
        return self.broken not in ("", "completion")

    def lines(self) -> Iterator[str]:
        """The run in words."""
        for number, (side, other, m, (sent, accepted)) in enumerate(self.run.turns, start=1):
            source = f"{self.names[-1]} posing as {other}" if self.attacked and other != self.names[-1] else other
            yield f"  {number}. {side.name} " + (f"calls {other}" if m is None
                                                 else f"receives {written(m)} from {source}")
            yield from (f"       and sends {written(reply)} to {to}" for to, reply in sent)
            if accepted:
                yield f"       and accepts {accepted[0]}"

    @property
    def summary(self) -> str:
        """The result without the run."""
        if not self.broken:
            return f"There is no attack within these bounds. The search explored all {count(self.states, 'state')}."
        what = "The search found an attack" if self.attacked else "This run fails even without an attack"
        return f"{what}: {self.run.wrong}."

    def __repr__(self) -> str:
        return "\n".join([self.summary, *(self.lines() if self.broken else ())])


class Protocol:
    """A class with its honest runs: everybody calls everybody else, and even the attacker keeps to the rules."""

    def __init__(self, party: type[Node], names: Sequence[str] = NAMES) -> None:
        self._runner = runner = Runner(party, names)
        self.names = runner.names
        with forbidden_calls(runner), watched(runner):
            self.honest = [honest_run(runner, *pair) for pair in permutations(names, 2)]

    def handshakes(self, callers: Sequence[str], answerers: Sequence[str], may_call: Sequence[str]) -> Handshakes:
        """What the explorer searches; the arguments are those of `find_attack`."""
        runner, honest, attacker = self._runner, self.names[:-1], self.names[-1]
        for what, given, allowed in (("callers", callers, honest), ("answerers", answerers, honest),
                                     ("may_call", may_call, self.names)):
            if not (isinstance(given, (list, tuple)) and given and all(name in allowed for name in given)):
                raise ScheduleError(f"{what} must be a list of names from {list(allowed)}, not {given!r}")
        if lonely := [name for name in callers if set(may_call) == {name}]:
            raise ScheduleError(f"{lonely[0]} has nobody to call; add another name to may_call")
        sides = sides_of(callers, [*answerers, attacker])
        nonces = [side.nonce for side in sides]
        with forbidden_calls(runner), watched(runner):
            return Handshakes([Stages(runner, side, self.honest, nonces, may_call) for side in sides[:-1]],
                              attacker, nonces[-1])

    def search(self, callers: Sequence[str], answerers: Sequence[str], may_call: Sequence[str],
               states: int = STATES) -> Found:
        """As `find_attack`."""
        for run in self.honest:
            if run.wrong:
                return Found(self.names, run, "completion")
        handshakes = self.handshakes(callers, answerers, may_call)
        found = explore(system_of(handshakes), timeouts=None, states=states)
        if found.case and found.verdict and found.verdict.violation:
            run = Run(tuple(_turns(handshakes, found.case)), found.verdict.violation.text)
            return Found(self.names, run, found.verdict.name, found.states)
        if not found.passed:
            raise BudgetError(f"the search stopped early ({found.why}), so it proves nothing; "
                              "use fewer handshakes or shorter messages")
        return Found(self.names, self.honest[0], states=found.states)


def find_attack(party: type[Node], *, callers: Sequence[str] = ("Alice",), answerers: Sequence[str] = ("Bob",),
                may_call: Sequence[str] = NAMES, states: int = STATES) -> Found:
    """Finds a shortest attack by Mallory on a handshake of Alice and Bob, or proves that these bounds allow none.

    She has one nonce of her own. Her messages have the form of the protocol's own: a name never stands for a nonce.

    Args:
        party: a class that inherits from `Handshake`.
        callers, answerers: who begins a handshake, and who answers one. Repeat a name for more handshakes.
        may_call: the partners among which a caller chooses. Nobody calls themselves.
        states: the most states to search.

    Raises:
        DslabError: the class fails, an argument is wrong, or the search is too large.
    """
    return Protocol(party).search(callers, answerers, may_call, states)


def _turns(handshakes: Handshakes, case: Case) -> Iterator[Turn]:
    """The moves that the explorer's schedule stands for."""
    dice = Dice([outcome for action in case.schedule for outcome in action.get("outcomes", ())])
    state = handshakes.first
    for action in case.schedule:
        if action["do"] == "timeout":
            move = handshakes.drawn(state, dice)
            before, after = handshakes.stages(state)[move.side], handshakes.stages(move.after)[move.side]
            yield Turn(after.side, move.other, move.message, news(before.deeds, after.deeds))
            state = move.after
