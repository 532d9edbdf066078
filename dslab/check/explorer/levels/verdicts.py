"""Judges many steps at once. States that agree in all that any property has ever read get one verdict."""

from __future__ import annotations

from typing import Any

from ..judge import PastMatters
from ..local_states import WIDTH
from ..space import Space
from .arrays import BITS, Array, Columns, field, joined, np, pick, split
from .moves import Failed, Steps
from .tables import Numbering


class Verdicts:
    """Asks the judge about each new case, in the order of the plain search."""

    def __init__(self, space: Space) -> None:
        self.space = space
        self._forget()

    def _forget(self) -> None:
        """Begins again, with all that properties have read by now."""
        self._read = set(self.space.judge.read)
        self._by_node = self.space.judge.reads_changed
        self._attributes = [[what for node, what in self._read if node == name] for name in self.space.names]
        self._looks: list[dict[Any, int]] = [{} for _ in self.space.names]      # the values read, numbered
        self._look_of = [Columns() for _ in self.space.names]                   # by the number of a node's state
        self._cases, self._deltas, self._goals = Numbering(), Columns(), Columns()

    @property
    def size(self) -> int:
        """About how many bytes the tables take."""
        return self._cases.size + self._deltas.size + self._goals.size + 150 * sum(map(len, self._looks))

    def judge(self, steps: Steps) -> list[Array]:
        """Writes the properties' notes into the new states. Returns, for each goal, the steps that meet it.

        Raises:
            Failed: a property is broken. Only the steps of earlier states may be given afterwards.
        """
        space = self.space
        if not space.judge.properties and not space.judge.kept:
            return []
        places = (steps.shown >= 0).nonzero()[0]
        states, nodes = pick(steps.after[:space.used_shift // BITS + 1], places), pick(steps.shown, places)
        while True:
            cases, new = self._cases.number(self._keys(states, nodes))
            if self._learn(joined(pick(states, new)), nodes[new].tolist(), steps.origin[places[new]].tolist()):
                break
            self._forget()
        for k in range(space.memory_shift // BITS, len(self._deltas.words)):
            steps.after[k][places] = states[k] ^ pick(self._deltas.words[k], cases)
        met = self._goals.take(cases)
        return [places[met[k // BITS] & 1 << k % BITS != 0] if k // BITS < len(met) else places[:0]
                for k in range(len(space.judge.goals))]

    def _keys(self, states: Array, nodes: Array) -> Array:
        """All that the verdict on each state depends on."""
        space = self.space
        fields = [field(states, shift) for shift in range(space.memory_shift, space.used_shift, WIDTH)]
        fields += [nodes.astype(np.int64)] if self._by_node else []
        for i, (attributes, looks, look_of) in enumerate(zip(self._attributes, self._looks, self._look_of)):
            if attributes:
                if new := space.locals[i][look_of.count:]:
                    look_of.extend(split([looks.setdefault(tuple(map(local.view.key, attributes)), len(looks))
                                          for local in new]))
                fields.append(pick(look_of.words[0], field(states, i * WIDTH).astype(np.intp, copy=False)))
        keys = np.stack(fields[::3])
        for k, values in enumerate(fields):
            if k % 3:
                keys[k // 3] |= values << k % 3 * WIDTH
        return keys

    def _learn(self, states: list[int], nodes: list[int], places: list[int]) -> bool:
        """Judges new cases; False as soon as a property reads something by which the cases were not told apart."""
        judge, deltas, goals = self.space.judge, [], []
        try:
            for state, node, place in zip(states, nodes, places):
                try:
                    delta, met = self.space.judgement(node, state)
                except (Exception, PastMatters) as error:
                    raise Failed(place, error) from None
                if len(judge.read) > len(self._read) or judge.reads_changed != self._by_node:
                    return False
                deltas.append(delta)
                goals.append(met)
        finally:
            self._deltas.extend(split(deltas))
            self._goals.extend(split(goals))
        return True
