"""A case: a seed, a schedule and a size of system that belong together, because something happens there."""

from __future__ import annotations

from typing import Any, NamedTuple

from .schedule import action
from .timers import timer_name
from .verbs import VerbName


class Case(NamedTuple):
    """A scenario to run: a schedule and a seed, with the numbers of servers and clients that they were written for.

    Attributes:
        name: a name in lower case with hyphens, such as "early-crash".
        shows: a description of what happens in the run. If a case has a description or a `question`, a check does not
            shorten the run before showing it to a student whose answer has failed.
        schedule: the list of actions, such as requests and faults.
        until: the simulated time at which the run ends, in ms.
        nodes: how many servers.
        clients: how many clients.
        seed: any integer.
        progress: whether every request must be answered by the end.
        catalogue: the id of the misconception that the case exposes, such as "C14", or "" if there is none.
        question: a question for a student whose answer fails this case, which must not give away the fix. It is asked
            whichever way the case fails, so it should not state what a wrong answer does. Without one, a check asks
            about the violated property.

    Example:
        >>> from dslab import Case, at, raft, simulate
        >>> case = Case("early-crash", "A server crashes before the election.", [at(50, "crash", node="n1")], until=900)
        >>> trace = simulate(raft.cluster(case.nodes), seed=case.seed, schedule=case.schedule, until=case.until)
        >>> trace.state_at(len(trace) - 1)["n1"]["status"]
        'crashed'
    """

    name: str
    shows: str
    schedule: list[dict[str, Any]]
    until: float
    nodes: int = 3
    clients: int = 1
    seed: int = 1
    progress: bool = True
    catalogue: str = ""
    question: str = ""


def at(ms: float, do: VerbName, *values: Any, **arguments: Any) -> dict[str, Any]:
    """Returns one action for a schedule, as a dict. The action happens at the simulated time `ms`.

    `do` names the action, such as "crash", "partition" or "request". The remaining arguments are those of the `Lab`
    method with the same name. For example, `at(500, "crash", node="n1")` corresponds to `lab.crash("n1", at=500)`.

    A "link" action at time 0 takes effect only after the nodes have sent their messages from `on_start`. To make it
    affect those messages too, pass `early=True`.

    Example:
        >>> from dslab import at
        >>> [at(1200, "crash", node="n1"), at(1500, "partition", groups=[["n2"]])]
        [{'at': 1200, 'do': 'crash', 'node': 'n1'}, {'at': 1500, 'do': 'partition', 'groups': [['n2']]}]
    """
    if values:
        arguments = action(do, *list(values), at=ms) | arguments    # without `list`, Jedi shows `action`'s parameters
    if "timer" in arguments:        # as text, since JSON would turn a tuple among its arguments into a list
        arguments["timer"] = timer_name(arguments["timer"])
    return {"at": ms, "do": do, **arguments}
