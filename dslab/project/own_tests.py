"""Reads a team's tests, which are schedules that run against its own service."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from dslab.check.liveness.progress import settled
from dslab.project.briefs import Brief
from dslab.project.clients import system_of
from dslab.project.faults import LATENCY, RUSH, Action, Scenario
from dslab.project.reference import Reference, serving
from dslab.sim import DslabError
from dslab.sim.case import at
from dslab.sim.schedule import check_schedule

MOST_TESTS = 15
MOST_ACTIONS = 16  # of one test
LATEST_MS = 6_000
VERBS = ("crash", "restart", "pause", "resume", "partition", "heal", "cut", "mend", "link", "skew", "timeout")


def read_tests(tests: Any, brief: Brief) -> list[Scenario]:
    """The scenarios of tests.toml. What a schedule has broken is mended at its end.

    Raises:
        DslabError: they are not what they must be.
    """
    if not isinstance(tests, Mapping) or len(tests) > MOST_TESTS:
        raise DslabError(f"there are more than {MOST_TESTS} tests; remove some of them")
    system, scenarios = system_of(serving(Reference, brief), brief, RUSH), []
    for name, test in tests.items():
        if not isinstance(test, Mapping) or set(test) != {"seed", "schedule"} or type(test["seed"]) is not int:
            raise DslabError(f"[{name}] must contain an integer `seed`, a `schedule` and nothing else")
        if test["seed"].bit_length() > 10_000:
            raise DslabError(f"[{name}] has a seed with too many digits; make it shorter")
        try:
            actions = check_schedule(test["schedule"], system)
        except DslabError as error:
            raise DslabError(f"[{name}]: {error}") from None
        if not 0 < len(actions) <= MOST_ACTIONS or actions[-1]["at"] > LATEST_MS:
            raise DslabError(f"[{name}] needs 1 to {MOST_ACTIONS} actions within the first {LATEST_MS} ms")
        if any(one["do"] not in VERBS or one.get("node", "n")[0] != "n" or one.get("disk") is False for one in actions):
            raise DslabError(f"[{name}] may use only {', '.join(VERBS)}, may stop only servers, and must not erase a "
                             "disk")
        if any("*" in (action.get("source"), action.get("target")) for action in actions):
            raise DslabError(f'[{name}] may not use "*", because each link counts as an action; name both of its ends')
        end = actions[-1]["at"] + 1
        mended = [*settled(actions, system, end), *_as_usual(actions, end)]
        scenarios.append(Scenario(name, test["seed"], more=mended))
    return scenarios


def _as_usual(actions: Sequence[Action], end: float) -> list[Action]:
    """Ends the delays and sets the clocks right, which `settled` leaves."""
    return [at(end, "link", source=one["source"], target=one["target"], latency=list(LATENCY)) if one["do"] == "link"
            else at(end, "skew", node=one["node"]) for one in actions if one["do"] in ("link", "skew")]
