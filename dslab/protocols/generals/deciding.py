"""An exercise: the decision of a lieutenant in OM(1), tried against everything that one faulty general can say."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import product
from random import Random
from typing import Any

from dslab.sim import DslabError, System, simulate
from dslab.sim.case import Case, at
from dslab.sim.feedback import with_question
from dslab.sim.finding import Finding
from dslab.sim.specification import Specification
from dslab.sim.wording import listed

from . import protocol
from .protocol import ATTACK, RETREAT

Answer = Callable[[str | None, dict[str, str | None]], Any]

UNTIL_MS = 4 * protocol.ROUND
UNANSWERED = "Answer the exercise above and run its cell. Then run this cell again to see your lieutenants in action."

_SILENCE = "The others count a missing message as one of the two orders. Which order must n2 count it as?"


def _draw_messages(random: Random) -> tuple[str | None, dict[str, str | None]]:
    generals = random.choice([3, 4, 4, 5, 5, 6, 7, 10])
    order, *reports = random.choices([ATTACK, RETREAT, None], [2, 1, 1], k=generals - 1)
    return order, {f"n{number}": report for number, report in enumerate(reports, start=3)}


def _decision(order: str | None, reports: dict[str, str | None]) -> str:
    lead = sum(1 if word == ATTACK else -1 for word in [order, *reports.values()])
    return ATTACK if lead > 0 else RETREAT


def _story(order: str | None, reports: dict[str, str | None]) -> str:
    return f"There are {len(reports) + 2} generals."


def _harm(order: str | None, reports: dict[str, str | None], decision: str) -> str:
    if decision not in (ATTACK, RETREAT):
        return ""
    return f"This lieutenant would {decision}, whereas one that follows the rule and has heard the same would not."


SPECIFICATION = Specification(_draw_messages, _decision, draws=200, story=_story, harm=_harm)

# For `judge_calls`: the story, the arguments, the right result, and a question for each wrong one. The reader is n2.
SITUATIONS: list[tuple[Any, ...]] = [
    ("All four generals are correct.", (ATTACK, {"n3": ATTACK, "n4": ATTACK}), ATTACK,
     {RETREAT: "Does your function count the values in `reports`, or its keys?"}),
    ("The faulty commander tells only n2 to retreat.", (RETREAT, {"n3": ATTACK, "n4": ATTACK}), ATTACK,
     {RETREAT: "n3 and n4 will attack. How can n2 find that out?"}),
    ("The correct commander orders an attack, but n4 lies about it.", (ATTACK, {"n3": ATTACK, "n4": RETREAT}), ATTACK,
     {RETREAT: "One faulty general has stopped the attack. How many of n2's three values say attack?"}),
    ("The faulty commander tells only n2 to attack.", (ATTACK, {"n3": RETREAT, "n4": RETREAT}), RETREAT,
     {ATTACK: "n2 would attack alone. What have the other two heard?"}),
    ("The faulty commander sends nothing to n2, and tells the others to attack.",
     (None, {"n3": ATTACK, "n4": ATTACK}), ATTACK,
     {RETREAT: "n3 and n4 will attack. Should one missing message outweigh their two reports?"}),
    ("The faulty commander tells n3 to attack and sends nothing to n2 and n4, so n4 reports retreat.",
     (None, {"n3": ATTACK, "n4": RETREAT}), RETREAT, [(ATTACK, _SILENCE), (None, _SILENCE)]),
    ("The commander orders an attack, but no report arrives.", (ATTACK, {"n3": None, "n4": None}), RETREAT,
     [(ATTACK, "Two messages are missing. Which order does each of them count as?"),
      (None, "Two messages are missing. Which order does each of them count as?")]),
    ("There are five generals. The faulty commander tells n2 and n3 to attack, and n4 and n5 to retreat.",
     (ATTACK, {"n3": ATTACK, "n4": RETREAT, "n5": RETREAT}), RETREAT,
     {ATTACK: "n4 also counts two against two. What must all lieutenants do when there is no majority?"}),
]


def army(answer: Answer, nodes: int = 4, order: str = ATTACK) -> System:
    """Generals who pass the order on once, and then ask a function what to do.

    Args:
        answer: called as answer(order, reports), with what the commander said and {other lieutenant: its report};
            None stands for a missing message.
        nodes: how many generals.
        order: what the commander wants.
    """

    class Lieutenant(protocol.General):
        """A general whose decision is made outside."""

        def value_of(self, path: tuple[str, ...]) -> Any:
            reports = {other: self.heard.get(f"{path[0]} {other}") for other in self.generals[1:] if other != self.id}
            return answer(self.heard.get(path[0]), reports)

    system = protocol.cluster(nodes, server=Lieutenant, m=1, order=order)
    return system.replace(code=f"generals.deciding.army({answer.__name__}, {nodes}, {order!r})")


def _lies(nodes: int) -> Iterator[tuple[str, str, Case]]:
    """(who lies, the commander's order, run) for all that the commander or the last lieutenant can tell the others."""
    names = [f"n{i}" for i in range(1, nodes + 1)]
    for liar, order in (("n1", ATTACK), (names[-1], ATTACK), (names[-1], RETREAT)):
        listeners = [name for name in names[1:] if name != liar]
        for words in product((ATTACK, RETREAT, None), repeat=len(listeners)):
            said = list(zip(listeners, words))
            schedule = [at(1, "turn_traitor", node=liar, behaviour="equivocate", fields={"value": word}, to=[to])
                        if word else at(1, "turn_traitor", node=liar, behaviour="silent", to=[to]) for to, word in said]
            lie = listed([f'"{word}" to {to}' if word else f"nothing to {to}" for to, word in said])
            story = (f"The faulty commander says {lie}." if liar == "n1" else
                     f'The correct commander says "{order}", and the faulty {liar} reports {lie}.')
            yield liar, order, Case("One faulty general", story, schedule, UNTIL_MS, nodes=nodes, clients=0)


def _findings(answer: Answer, nodes: int) -> Iterator[Finding]:
    systems = {order: army(answer, nodes, order) for order in (ATTACK, RETREAT)}
    for liar, order, case in _lies(nodes):
        trace = simulate(systems[order], seed=case.seed, schedule=case.schedule, until=case.until)
        end = trace.state_at(len(trace) - 1)
        decided = {name: end[name]["decision"] for name in trace.servers[1:] if name != liar}
        allowed = (ATTACK, RETREAT) if liar == "n1" else (order,)
        broken = not any(all(decision == one for decision in decided.values()) for one in allowed)
        outcome = listed([f"{name} decides {decision!r}" for name, decision in decided.items()])
        yield Finding(broken, f"{case.shows} Then {outcome}.", systems[order], case, 1)


def search(answer: Answer, nodes: int = 4) -> Finding:
    """Searches for a run in which one faulty general makes your decision function violate a property.

    Args:
        answer: your function, which each lieutenant calls as answer(order, reports) with the commander's order and a
            dict of the other lieutenants' reports, where None stands for a missing message. Your function must return
            the lieutenant's decision.
        nodes: the number of generals, including the commander.

    Returns:
        A `Finding` that holds and describes the first such run, or a correct run if there is none.
    """
    for runs, found in enumerate(_findings(answer, nodes), start=1):
        if found.broken:
            return found._replace(text=with_question(found.text, "Which values has each correct lieutenant counted?"),
                                  runs=runs)
    return found._replace(text=f"Both properties held in all {runs} runs with {nodes} generals, one of them faulty.",
                          runs=runs)


def try_every_lie(answer: Answer | None, sizes: tuple[int, ...] | list[int] = (3, 4)) -> str:
    """Returns a report of how many runs with one faulty general go wrong, for each number of generals in `sizes`.

    Each lieutenant calls answer(order, reports) with the commander's order and a dict of the other lieutenants'
    reports, and takes the result as its decision.

    If `answer` is None, the report asks you to answer the exercise first.

    Raises:
        DslabError: a size is not between 3 and 6, or your function raises an exception.
    """
    if not all(nodes in range(3, 7) for nodes in sizes):
        raise DslabError("the number of generals must be from 3 to 6")
    if answer is None:
        return UNANSWERED
    lines = []
    for nodes in sizes:
        found = list(_findings(answer, nodes))
        wrong = [one for one in found if one.broken]
        lines.append(f"{nodes} generals: a property is violated in {len(wrong)} of {len(found)} runs.")
        lines += [f"  {one.text}" for one in wrong[:2]]
    return "\n".join(lines)
