"""A team's tests are schedules. Each runs against the reference design with one planted bug after another."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from dslab.check.liveness.progress import settled
from dslab.project.briefs import Brief
from dslab.project.clients import system_of
from dslab.project.faults import LATENCY, RUSH, Action, Scenario
from dslab.project.guarantees import FLOOR, OPTIONAL, broken_in
from dslab.project.markings import FIRST, Marking
from dslab.project.reference import Reference, serving
from dslab.project.runs import simulated
from dslab.sim import DslabError
from dslab.sim.case import at
from dslab.sim.schedule import check_schedule

LATEST_MS = 6_000
VERBS = ("crash", "restart", "pause", "resume", "partition", "heal", "cut", "mend", "link", "skew", "timeout")


class Tested(NamedTuple):
    """What came of a team's tests.

    Attributes:
        found: for each bug of the marking, the name of a test that finds it, or "".
        unfair: the tests that the correct reference design fails too, each with what goes wrong. They find nothing.
    """

    found: Mapping[type[Reference], str]
    unfair: Mapping[str, str]


def read_tests(tests: Any, brief: Brief, marking: Marking = FIRST) -> list[Scenario]:
    """The scenarios of tests.toml. What a schedule has broken is mended at its end.

    Raises:
        DslabError: they are not what they must be.
    """
    if not isinstance(tests, Mapping) or len(tests) > marking.most_tests:
        raise DslabError(f"there are more than {marking.most_tests} tests; keep those that find the most bugs")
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
        if not 0 < len(actions) <= marking.most_actions or actions[-1]["at"] > LATEST_MS:
            raise DslabError(f"[{name}] needs 1 to {marking.most_actions} actions within the first {LATEST_MS} ms")
        if any(one["do"] not in VERBS or one.get("node", "n")[0] != "n" or one.get("disk") is False for one in actions):
            raise DslabError(f"[{name}] may use only {', '.join(VERBS)}, may stop only servers, and must not erase a "
                             "disk")
        if any("*" in (action.get("source"), action.get("target")) for action in actions):
            raise DslabError(f'[{name}] may not use "*", because each link counts as an action; name both of its ends')
        end = actions[-1]["at"] + 1
        mended = [*settled(actions, system, end), *_as_usual(actions, end) * marking.mends_all]
        scenarios.append(Scenario(name, test["seed"], more=mended, erratum=marking.erratum))
    return scenarios


def _as_usual(actions: Sequence[Action], end: float) -> list[Action]:
    """Ends the delays and sets the clocks right, which `settled` leaves."""
    return [at(end, "link", source=one["source"], target=one["target"], latency=list(LATENCY)) if one["do"] == "link"
            else at(end, "skew", node=one["node"]) for one in actions if one["do"] in ("link", "skew")]


def what_breaks(design: type[Reference], brief: Brief, test: Scenario) -> str:
    """Why the design fails the test, or ""."""
    broken = broken_in(simulated(serving(design, brief), brief, test), brief)
    return next((broken[name].why for name in (*FLOOR, *OPTIONAL) if name in broken), "")


def try_tests(tests: Sequence[Scenario], brief: Brief, bugs: Sequence[type[Reference]]) -> Tested:
    """Runs the tests against the reference design, and then against each bug until one finds it."""
    unfair = {test.name: why for test in tests if (why := what_breaks(Reference, brief, test))}
    fair = [test for test in tests if test.name not in unfair]
    return Tested({bug: next((test.name for test in fair if what_breaks(bug, brief, test)), "") for bug in bugs},
                  unfair)
