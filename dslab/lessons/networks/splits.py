"""Judges a function that names the fewest machines whose crash splits a network: they crash, and a survivor floods."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from itertools import combinations
from typing import Any

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.situations import Situation
from dslab.check.exercises.wrong_calls import answer_line_of, call_again, outcome_of, question_about, where
from dslab.sim import System, simulate
from dslab.sim.case import Case, at
from dslab.sim.topology import Topology, components, read_graph, without

Machines = Mapping[str, Sequence[str]]


def judge_split(name: str, answer: Any, cluster: Callable[..., System], cases: Iterable[tuple[str, Any, Machines]], *,
                minutes: int = 20) -> CheckOutcome:
    """Checks that your function finds a smallest set of machines whose failure disconnects the remaining servers.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        answer: your `answer(graph, machines)`, which takes a networkx graph of servers and a dict that maps each
            machine to its servers. It returns any smallest such set, or None if there is none.
        cluster: `cluster(graph, root=server)` returns a system in which each server reachable from `root` gets a
            `parent`.
        cases: tuples (story, graph, machines), which are tried in order.

    Raises:
        CheckFailed: a result is wrong, or the function raises an exception. During grading, a missing answer fails too.
    """
    import networkx

    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function. Does your cell still begin with its original `def` "
                                 "line?")
    with held_back() as printed:
        for story, graph, machines in cases:
            printed.begin()
            topology = read_graph(graph)
            network = networkx.from_dict_of_lists(topology)
            links = ", ".join(f"{a}–{b}" for a, b in network.edges)
            found = call_answer(answer, (network, machines))
            if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
                return not_answered(name, minutes)
            trial = _Trial(name, topology, machines, cluster)
            if fault := trial.wrong_form(found) or trial.wrong_effect(found):
                line = answer_line_of(found.error) if isinstance(found, Raised) else None
                raise wrong_answer(name, story, ("Links", links), ("Machines", str(machines)),
                                   ("Your function", outcome_of(found)),
                                   *([f"  {fault[0]}"] if fault[0] else where(line)),
                                   question=fault[1], system=trial.system, case=trial.case, answer_line=line,
                                   observed=fault[0],
                                   call=partial(call_again, answer, (network, machines), found))
    return right_answer(name, "Your crashes stopped the wave wherever possible, and fewer crashes would not have "
                  "been enough.")


class _Trial:
    """One network. Its methods return (facts, question) for a wrong result; `system` and `case` are the flood."""

    def __init__(self, name: str, topology: Topology, machines: Machines, cluster: Callable[..., System]) -> None:
        self.name, self.topology, self.machines, self.cluster = name, topology, machines, cluster
        self.system: System | None = None
        self.case: Case | None = None

    def wrong_form(self, found: Any) -> tuple[str, str] | None:
        if isinstance(found, Raised):
            if "null graph" in outcome_of(found):
                return "", "networkx was called on a graph with no servers. How did the graph become empty?"
            return "", question_about(Situation("", (), []), found)
        if found is None:
            return None
        if not isinstance(found, list | tuple | set | frozenset):
            return "The result must be a list of machines, or None.", "Which machines should crash?"
        for item in found:
            if not isinstance(item, str) or item not in self.machines:
                return f"{outcome_of(item)} is not the name of a machine.", "Which keys of `machines` should crash?"
        if len(set(found)) < len(found):
            return "A machine is listed twice.", "How many crashes does it take to stop two servers on one machine?"
        return None

    def wrong_effect(self, found: Any) -> tuple[str, str] | None:
        if found is not None and (fault := self._flood(found)):
            return fault
        sizes = range(len(self.machines) if found is None else len(found))
        for fewer in (some for size in sizes for some in combinations(self.machines, size)):
            groups = components(self._left(fewer))
            if len(groups) < 2:
                continue
            self._flood(fewer)
            apart = f"{groups[0][0]} cannot reach {groups[1][0]}"
            if not fewer:
                return f"Even without a crash, {apart}.", "What is the smallest number of crashes that you try?"
            enough = f"It is enough to crash {list(fewer)}: then {apart}."
            if found is None:
                return enough, ("Does your function try this combination on a graph that earlier attempts have not "
                                "modified?")
            return f"That splits the network, but with too many crashes. {enough}", "Why did your function miss this?"
        return None

    def _left(self, crashed: Iterable[str]) -> Topology:
        return without(self.topology, {server for machine in crashed for server in self.machines[machine]})

    def _flood(self, crashed: Any) -> tuple[str, str] | None:
        left = list(self._left(crashed))
        if len(left) < 2:
            return (f"After these crashes, {f'only {left[0]}' if left else 'no server'} is left.",
                    "A split needs two running servers. Does your function consider only the servers that are still "
                    "running, and count them?")
        schedule = [at(0, "crash", node=server) for server in self.topology if server not in left]
        self.system = self.cluster(self.topology, root=left[0])
        self.case = Case(self.name, "", schedule, 20 * len(left))
        trace = simulate(self.system, seed=self.case.seed, schedule=schedule, until=self.case.until)
        state = trace.state_at(len(trace) - 1)
        if any(state[server]["parent"] is None for server in left):
            return None
        reached = (f"a wave from {left[0]} reaches "
                   f"{'the only other running server' if len(left) == 2 else 'all the other running servers'} "
                   f"({', '.join(left[1:])}).")
        if not crashed:
            return f"Without a crash, {reached}", "An empty list means that no crash is needed. Is that what you found?"
        return f"After these crashes, {reached}", "Which servers were left in the graph that your function tested?"
