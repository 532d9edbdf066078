"""An exercise: what a new leader of Multi-Paxos proposes for the slots that earlier leaders have left open."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.sim import DslabError, System, simulate
from dslab.sim.case import Case, at
from dslab.sim.finding import Finding
from dslab.sim.specification import Specification

from . import protocol as multi_paxos
from .protocol import NO_OP, Command

Reports = list[dict[int, tuple]]
Answer = Callable[[Reports, int], Any]

NOTHING = "no-op"
UNANSWERED = "Answer the exercise above and run its cell. Then run this cell again to see your leader in action."

_OLD, _NEW = [1, "n1"], [2, "n3"]
_FILL = "A server executes the slots in order. What does it do when it reaches a slot without a command?"
_HIGHEST = "The reports for slot {} differ. Which of these commands might already have been chosen?"


def _draw_reports(random: Random) -> tuple[Reports, int]:
    first = random.choice([1, 2, 8])
    ballots = [(counter, server) for counter in (1, 2, 9, 10) for server in ("n1", "n3")]
    commands: dict[tuple[Any, ...], str] = {}  # a leader proposes only one command for each slot
    reports: Reports = [{} for _ in range(random.randint(1, 4))]
    for report in reports:
        for slot in random.sample(range(first, first + 4), random.randint(0, 3)):
            ballot = random.choice(ballots)
            command = commands.setdefault((slot, ballot), random.choice(["x=1", "y=2", "z=3", NOTHING]))
            report[slot] = (list(ballot), command)
    return reports, first


def _proposals(reports: Reports, first: int) -> dict[int, str]:
    accepted = sorted((ballot, slot, command) for report in reports for slot, (ballot, command) in report.items())
    latest = {slot: command for _, slot, command in accepted}
    return {slot: latest.get(slot, NOTHING) for slot in range(first, max(latest, default=0) + 1)}


def _story(reports: Reports, first: int) -> str:
    return f"A majority has promised, and slot {first} is the first that the new leader has not executed."


def _harm(reports: Reports, first: int, proposals: dict[int, str]) -> str:
    for slot, command in _proposals(reports, first).items():
        if slot not in proposals:
            return f"Slot {slot} gets no proposal, so no server can execute it or any later slot."
        if proposals[slot] != command and any(slot in report for report in reports):
            return f"The leader overrides the latest proposal for slot {slot}, {command}, which may have been chosen."
    return ""


SPECIFICATION = Specification(_draw_reports, _proposals, draws=120, story=_story, harm=_harm)

# For `judge_calls`: the story, the arguments, the right result, and (wrong result, question) pairs.
SITUATIONS: list[tuple[Any, ...]] = [
    ("Two of three servers have promised, and both report x=1 for slot 1.",
     ([{1: (_OLD, "x=1")}, {1: (_OLD, "x=1")}], 1), {1: "x=1"},
     [({}, "Does your function include the highest reported slot?"),
      ({1: (_OLD, "x=1")}, "The new leader uses its own ballot. Which half of the pair does it need?")]),
    ("Two of three servers have promised. Only the second one reports x=1.",
     ([{}, {1: (_OLD, "x=1")}], 1), {1: "x=1"},
     [({1: NOTHING}, "The third server has not answered. What if it has accepted x=1 too?"),
      ({}, "The third server has not answered. What if it has accepted x=1 too?")]),
    ("The old leader has crashed, and its messages for slot 2 were lost.",
     ([{1: (_OLD, "x=1"), 3: (_OLD, "z=3")}, {1: (_OLD, "x=1")}], 1), {1: "x=1", 2: NOTHING, 3: "z=3"},
     [({1: "x=1", 3: "z=3"}, _FILL),
      ({1: "x=1", 2: "z=3"}, "z=3 may already have been chosen in slot 3. Can it still move to another slot?")]),
    ("The new leader has executed slots 1 and 2. The only report is about slot 5.",
     ([{5: (_OLD, "y=2")}, {}], 3), {3: NOTHING, 4: NOTHING, 5: "y=2"},
     [({5: "y=2"}, "Slots 3 and 4 come before the first report. Who will ever fill them?"),
      ({1: NOTHING, 2: NOTHING, 3: NOTHING, 4: NOTHING, 5: "y=2"},
       "Slots 1 and 2 hold chosen commands. What would a no-op do to them?")]),
    ("Two earlier leaders have proposed different commands for slot 1.",
     ([{1: (_OLD, "x=1")}, {1: (_NEW, "y=2")}], 1), {1: "y=2"},
     [({1: "x=1"}, _HIGHEST.format(1)), ({1: NOTHING}, _HIGHEST.format(1))]),
    ("Three of five servers have promised. Two report z=3 for slot 4, and one reports y=2.",
     ([{4: (_NEW, "y=2")}, {4: (_OLD, "z=3")}, {4: (_OLD, "z=3")}], 4), {4: "y=2"},
     [({4: "z=3"}, "The two silent servers may have accepted y=2 too. What shows which proposal is the later one?")]),
    ("Two ballots for slot 1 have the same counter.",
     ([{1: ([2, "n1"], "z=3")}, {1: (_NEW, "x=1")}, {1: ([2, "n1"], "z=3")}], 1), {1: "x=1"},
     [({1: "z=3"}, "Which is the higher ballot, 2.n1 or 2.n3?")]),
    ("The new leader has executed slots 1 to 3, and no server reports a later slot.",
     ([{}, {}], 4), {},
     [(ValueError, "What is the highest reported slot if all reports are empty?"),
      ({4: NOTHING}, "No later slot is waiting. Is slot 4 a gap?")]),
    ("Two clients have both sent x=1.", ([{9: (_OLD, "x=1")}, {10: (_OLD, "x=1")}], 9), {9: "x=1", 10: "x=1"},
     [({9: "x=1", 10: NOTHING}, "x=1 may have been chosen in both slots. Does one slot say anything about another?")]),
    ("There have been many ballots.", ([{1: ([9, "n3"], "z=3")}, {1: ([10, "n1"], "x=1")}], 1), {1: "x=1"},
     [({1: "z=3"}, "Which is the higher ballot, 9.n3 or 10.n1?")]),
    ("The messages for slot 3 have overtaken those for slot 1.",
     ([{3: (_OLD, "z=3"), 1: (_OLD, "x=1")}, {}], 1), {1: "x=1", 2: NOTHING, 3: "z=3"},
     [({1: "x=1"}, "Is the last slot in a report always its highest?")]),
]

TWO_GAPS = Case(
    "Your leader",
    "Five commands reach n1. Its messages for slots 2 and 4 are lost, and then it crashes. n2 takes over.",
    [
        at(10, "timeout", node="n1", timer="election"),
        *(at(100 + 10 * i, "request", command=f"{key}={i}", to="n1", client=f"c{i}")
          for i, key in enumerate("abcde", start=1)),
        *(at(ms, "drop_next", source="n1", target=server) for ms in (125, 145) for server in ("n2", "n3")),
        at(175, "crash", node="n1"),
        at(200, "timeout", node="n2", timer="election"),
    ],
    until=1_500,
    clients=5,
)


def _text(value: Command) -> str:
    return NOTHING if value == NO_OP else str(value.command)


def taking_over(answer: Answer, nodes: int = 3, *, clients: int = 1) -> System:
    """A cluster whose new leaders ask a function what to propose. Every message takes 10 ms.

    Args:
        answer: called as answer(reports, first), with one {slot: (ballot, command)} for each promise; returns
            {slot: command}. Commands are text.
        nodes, clients: how many of each.
    """

    class Leader(multi_paxos.Server):
        """A server whose first proposals as a leader are decided outside."""

        def lead(self) -> None:
            reports = list(self.promises.values())
            plan = answer([{slot: (list(ballot), _text(value)) for slot, (ballot, value) in report.items()}
                           for report in reports], self.known + 1)
            if not isinstance(plan, dict) or not all(isinstance(slot, int) for slot in plan):
                raise DslabError(f"your function must return a dictionary from slots to commands, not {plan!r}")
            self.role, self.leader = "leader", self.id
            self.cancel_timer("election")
            self.promises, self.accepts = {}, {}
            self.next_slot = max([self.known, *plan]) + 1
            for slot, text in sorted(plan.items()):
                held = sorted((report[slot] for report in reports if slot in report), key=lambda pair: pair[0])
                values = {NOTHING: NO_OP, **{_text(value): value for _, value in held}}  # these name their clients
                self.propose(slot, values.get(str(text), Command(str(text))))
            self.on_heartbeat_timeout()

    system = multi_paxos.cluster(nodes, server=Leader, clients=clients, latency=10, disk=0)
    return system.replace(code=f"multi_paxos.gaps.taking_over({answer.__name__}, {nodes}, clients={clients})")


def at_work(answer: Answer | None) -> Finding | str:
    """Simulates a new leader that uses your function to take over a log with two gaps.

    Args:
        answer: called as answer(reports, first). `reports` holds one {slot: (ballot, command)} dict per promise, and
            `first` is the first slot that the leader has not executed. Your function must return the proposals as
            {slot: command}.

    Returns:
        A `Finding` that holds the run and says which commands the servers executed and how many clients got a reply. If
        `answer` is None, the result is a sentence that asks you to answer the exercise first.
    """
    if answer is None:
        return UNANSWERED
    case = TWO_GAPS
    system = taking_over(answer, case.nodes, clients=case.clients)
    trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    end = trace.state_at(len(trace) - 1)
    lines = []
    for server in ("n2", "n3"):
        slots = {int(slot): held["value"] for slot, held in end[server]["slots"].items()}
        executed = [f"{slot}: {slots[slot]['command'] or NOTHING}" for slot in end[server]["executed"]]
        lines.append(f"{server} has executed {', '.join(executed) or 'nothing'}.")
    answered = sum(operation["completed_us"] is not None for operation in trace.history)
    lines.append(f"Clients that received a reply: {answered} of {case.clients}.")
    return Finding(answered < case.clients, "\n".join(lines), system, case, 1)
