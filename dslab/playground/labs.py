"""The playground's lab: an ordinary Lab whose clients keep working, and which reports its changes and figures."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from statistics import median
from typing import Any

from dslab.sim.schedule import Action, to_us, whole_ms
from dslab.sim.wording import count
from dslab.widgets.branches import MAIN, Branch, Branches
from dslab.widgets.lab import Lab

from .schedules import in_order, load
from .setups import Position, Setup


@dataclass(frozen=True)
class Figures:
    """What a run has achieved by its end. A latency lasts from a client's first message to its answer."""

    title: str
    requests: int
    answered: int
    median_ms: float | None
    slowest_ms: float | None
    messages: int
    until_ms: float
    note: str


class _LoadedBranches(Branches):
    """Branches whose load goes on as far as they do."""

    def __init__(self, main: Branch, setup: Setup) -> None:
        super().__init__(list(main.actions), main.until)
        self.setup = setup

    def extend(self, branch: str, until: float) -> None:
        if until > self[branch].until:
            self.tree = {**self.tree, branch: self._loaded(replace(self[branch], until=whole_ms(until)))}

    def act(self, branch: str, action: Action, seen_us: int = 0, keep_later: bool = False) -> str:
        """Planned actions that nobody has seen yet are no reason to fork."""
        base = self[branch]
        planned = [self._in_scenario(later) and "message" not in later
                   for later in base.actions if later["at"] > action["at"]]
        if planned and all(planned) and to_us(action["at"]) >= seen_us:
            return self._put(replace(base, actions=tuple(in_order([*base.actions, action]))))
        return super().act(branch, action, seen_us, keep_later)

    def _put(self, branch: Branch) -> str:
        return super()._put(self._loaded(branch))

    def _loaded(self, branch: Branch) -> Branch:
        before = self.tree.get(branch.id) or self[branch.parent or MAIN]
        requests = load(self.setup, before.until, branch.until)
        self.adopt(requests)
        return replace(branch, actions=tuple(in_order([*branch.actions, *requests])))


class PlaygroundLab(Lab):
    """A Lab that opens at a position, and calls `changed` with itself whenever it shows another run."""

    def __init__(self, position: Position, changed: Callable[[PlaygroundLab], None]) -> None:
        self.choices = setup = position.setup
        proposed = setup.offer.requests[0].command(1) if setup.offer.requests else None
        super().__init__(setup.system, seed=setup.seed, schedule=position.schedule, until=position.until,
                         start=position.moment, title=setup.title, beside=setup.offer.beside, request=proposed)
        if type(position.event) is int and -1 <= position.event < self.cursor["event"]:
            self.cursor = {**self.cursor, "event": position.event}
        self._keep_opening()
        self.reported, self._report_to = self._tree[MAIN], changed
        self.observe(self._report, "cursor")

    def _open(self, tree: Branches, *args: Any, **kwargs: Any) -> None:
        super()._open(_LoadedBranches(tree[MAIN], self.choices), *args, **kwargs)

    def _change(self, change: Callable[[Branches], str | None], sign: bool = True) -> str | None:
        target = super()._change(change, sign)
        self._report()
        return target

    def _report(self, _change: Any = None) -> None:
        with self._lock:
            if (shown := self._tree.tree.get(self.branch, self.reported)) != self.reported:
                self._report_to(self)
                self.reported = shown

    def position(self) -> Position:
        """The current branch and moment."""
        until = self._tree[self.branch].until
        return Position(self.choices, self.schedule(), until, min(self._at(None), until), self.cursor.get("event"))

    def show(self, actions: list[Action], label: str | None = None) -> None:
        """Goes to a branch with these actions: one that has them, or a new one with this label, or the current one."""
        def change(tree: Branches) -> str:
            for branch in (tree[self.branch], *tree.tree.values()):
                if list(branch.actions) == actions:
                    return branch.id
            known = {repr(action): action for action in tree[self.branch].actions}      # the tree goes by identity
            tree.adopt(action for action in actions if repr(action) not in known)
            schedule = [known.get(repr(action), action) for action in actions]
            if label:
                return tree.beside(self.branch, schedule, label)
            return tree._put(replace(tree[self.branch], actions=tuple(schedule)))

        self._step(change)

    def run_until(self, until: float) -> None:
        """Lets the current branch last at least so long."""
        if until > self._tree[self.branch].until:
            self._step(lambda tree: tree.extend(self.branch, until))

    def figures(self, note: str) -> Figures:
        """Counts requests, answers and messages in the current branch."""
        trace = self.trace()
        latencies = [(operation["completed_us"] - operation["invoked_us"]) / 1000
                     for operation in trace.history if operation["completed_us"] is not None]
        requests = sum(action["do"] == "request" and to_us(action["at"]) <= trace.until_us for action in trace.schedule)
        chosen = [count(self.choices.nodes, "server")]
        chosen += [f"{name} = {value}" for name, value in self.choices.settings.items()]
        return Figures(f"{self.choices.title} ({', '.join(chosen)})", max(requests, len(trace.history)), len(latencies),
                       median(latencies) if latencies else None, max(latencies, default=None), len(trace.messages),
                       trace.until_us / 1000, note)
