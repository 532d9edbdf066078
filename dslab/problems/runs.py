"""A blank for a run that the student clicks or types, and that the simulator judges."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any

from dslab.check.exercises.break_it import violation_by
from dslab.check.exercises.fault_model import allowed_faults, first_breach
from dslab.problems.problem import Blank, WrongFormError, quote
from dslab.sim import System
from dslab.sim.case import at
from dslab.sim.schedule import Action

RANDOM_SCHEDULES = 100
MOST_LUCKY = 10  # of these may solve a problem
_MOST_DRAWS = 4  # faults and requests in a random schedule


@dataclass
class Run(Blank):
    """Actions that violate a property of a flawed design, but none of the sound design.

    Args:
        flawed, sound: each returns a system that expects the property.
        right: actions that solve the problem.
        question: is asked if the student's actions break nothing.
        given: actions that the lab opens with. The student's are added to them.
        mistakes: wrong lists of actions, each with words that its feedback must contain.
        allowed: the faults that the student may use, as for `judge_schedule`.
        commands: the commands that the student may send.
        seed: of every run.
        lab: further arguments for the lab, such as {"until": 600}.
    """

    flawed: Callable[[], System]
    sound: Callable[[], System]
    right: list[Action]
    question: str
    given: Sequence[Action] = ()
    mistakes: Sequence[tuple[Any, str]] = ()
    allowed: str | Collection[str] = "crash-recovery"
    commands: Sequence[Any] = ()
    seed: int = 1
    lab: Mapping[str, Any] = field(default_factory=dict)
    prompt = "what you did in the lab above, or a list of actions"
    violation = ""  # what the latest right answer broke, and how

    def stub(self, problem_id: str) -> str:
        return f'problems.clicks("{problem_id}")'

    def model(self) -> Any:
        return self.right

    def judge(self, name: str, answer: Any) -> None:
        actions = [answer] if isinstance(answer, Mapping) else answer
        if not isinstance(actions, list | tuple):
            example = '[dslab.at(100, "crash", node="n1")]'
            raise WrongFormError(f"Write a list of actions, such as `{example}`, instead of {quote(answer)}.")
        if not actions:
            raise NotImplementedError
        violation = violation_by(
            name,
            list(actions),
            self.flawed(),
            self.sound(),
            seed=self.seed,
            par=None,
            question=self.question,
            allowed=self.allowed,
            commands=self.commands,
            given=self.given,
        )
        self.violation = f"Your run {violation}"

    def flaws(self, name: str) -> Iterator[str]:
        yield from super().flaws(name)
        if self.result(name, [at(0, "heal")]) is True:
            yield f"the given actions already solve `{name}`"
        system, faults = self.flawed(), allowed_faults(self.allowed)
        last = max(action["at"] for action in [*self.given, *self.right])
        draws = _random_actions(system, self.commands, self.lab.get("until", 1.5 * last + 50))
        legal = (actions for actions in draws if not first_breach(actions, self.given, system, faults, self.commands))
        random, lucky = Random(0), 0
        for _ in range(RANDOM_SCHEDULES):
            schedule = [action for _ in range(random.randint(1, _MOST_DRAWS)) for action in next(legal, [])]
            lucky += self.result(name, schedule) is True
        if lucky > MOST_LUCKY:
            yield f"{lucky} of {RANDOM_SCHEDULES} random schedules solve `{name}`: give less away, or allow less"
        for actions in _random_actions(system, self.commands, last, count=RANDOM_SCHEDULES):
            is_forbidden = first_breach(actions, self.given, system, faults, self.commands)
            if is_forbidden and self.result(name, [*actions, *self.right]) is True:
                yield f"`{name}` accepts a fault that it forbids: {actions}"


def _random_actions(
    system: System, commands: Sequence[Any], until: float, count: int = 100 * RANDOM_SCHEDULES
) -> Iterator[list[Action]]:
    """Yield what a student who clicks at random might do: a request, or a fault of any kind with its repair."""
    random, nodes = Random(1), [*system.servers, *system.clients]
    for _ in range(count):
        start, length = round(random.uniform(0, until)), round(random.uniform(1, until / 2))
        node, server = random.choice(nodes), random.choice(system.servers)
        other = random.choice([other for other in nodes if other != node] or nodes)
        choices = [
            [at(start, "crash", node=node)],
            [at(start, "crash", node=node), at(start + length, "restart", node=node)],
            [at(start, "crash", node=server), at(start + length, "restart", node=server, disk=False)],
            [at(start, "pause", node=node), at(start + length, "resume", node=node)],
            [at(start, "partition", groups=[[server]]), at(start + length, "heal")],
            [at(start, "cut", source=node, target=other)],
            [at(start, "drop_next", node, other)],
            [at(start, "delay_next", node, other, length)],
            [at(start, "duplicate_next", node, other, length)],
        ]
        for command in commands:
            choices.append([at(start, "request", client=random.choice(system.clients), command=command, to=server)])
        yield random.choice(choices)
