"""The hunt of section 4: two updaters install plans in one DNS server and clean up after themselves."""

from __future__ import annotations

from typing import Any

from dslab.sim import Node, World, message
from dslab.sim.case import Case, at

LAST_PLAN = 5
PLAN_MS = 200


@message
class Plan:
    """{source} has made plan {plan}."""

    plan: int
    label = "plan {plan}"


@message
class Apply:
    """{source} asks {target} to store plan {plan} and make it active."""

    plan: int
    label = "apply {plan}"


@message
class Applied:
    """{source} has dealt with plan {plan}."""

    plan: int
    label = "applied {plan}"


@message
class Clean:
    """{source} asks {target} to delete the plans before plan {plan}."""

    plan: int
    label = "clean before {plan}"


class Planner(Node):
    """Makes numbered plans at regular intervals, and sends them to the two updaters in turn."""

    durable = {"made": 0}
    made: int

    def on_start(self) -> None:
        self.set_timer("plan", after=20)

    def on_plan_timeout(self) -> None:
        if self.made == LAST_PLAN:
            return
        self.made += 1
        self.send("u1" if self.made % 2 else "u2", Plan(self.made))
        self.set_timer("plan", after=PLAN_MS)


def record(world: World, history: list[tuple[int | None, list[int]]]) -> None:
    """Append the state of the DNS server if it has changed."""
    dns = world.nodes["dns"]
    if dns.status == "up":
        state = (dns.active, sorted(dns.plans))
        if history[-1:] != [state]:
            history.append(state)


def name_has_an_address(history: list[tuple[int | None, list[int]]]) -> str | None:
    """From the first active plan onwards, the DNS server always stores an active plan."""
    for place, (number, stored) in enumerate(history):
        if number is not None and number not in stored:
            return f"plan {number} is active, but the DNS server stores only {stored}, so the name has no address"
        if number is None and any(earlier is not None for earlier, _ in history[:place]):
            return "no plan is active any more, so the name has no address"
    return None


def only_the_last_plan_remains(world: World) -> bool | str:
    """After the last plan, which nothing disturbs, that plan is active and all others are deleted."""
    dns = world.nodes["dns"]
    if dns.active == LAST_PLAN and set(dns.plans) == {LAST_PLAN}:
        return True
    return f"the active plan is {dns.active} and the stored ones are {sorted(dns.plans)}, not just plan {LAST_PLAN}"


def each_update_takes_effect(world: World) -> str | None:
    """Without faults, each plan is active and all others are deleted by the time the next plan is made."""
    previous_plan = world.memory.get("made", 0)
    world.memory["made"] = newest_plan = getattr(world.nodes["planner"], "made", 0)
    if previous_plan in (0, newest_plan):
        return None
    dns = world.nodes["dns"]
    if dns.active == previous_plan and set(dns.plans) == {previous_plan}:
        return None
    state = f"the active plan is {dns.active} and the stored ones are {sorted(dns.plans)}"
    return f"nothing disturbed the update to plan {previous_plan}, but when plan {newest_plan} is made, {state}"


PROPERTY = name_has_an_address
GOAL = only_the_last_plan_remains
WITHOUT_FAULTS = [each_update_takes_effect]

HISTORIES = [
    ("Plan 2 replaces plan 1.", [(1, [1]), (2, [1, 2]), (2, [2])], "What do you return if nothing is wrong?"),
    ("The active plan is gone.", [(1, [1]), (1, [])], "Where would the server look up the address?"),
    ("The first plan has yet to arrive.", [(None, [])], "From which moment must the name have an address?"),
    ("Only an inactive plan is stored.", [(1, [1]), (1, [2])], "Does it help that some other plan is stored?"),
    ("An older plan becomes active.", [(2, [2]), (1, [1, 2])], "The address is old, but is it missing?"),
    ("No plan is active any more.", [(None, []), (1, [1]), (None, [1])], "Is None acceptable after the first plan?"),
    (
        "The address is missing for a while, until the next plan arrives.",
        [(1, [1]), (1, [2]), (3, [2, 3])],
        "Does your function judge every state, or only the last one?",
    ),
    ("Nothing has been recorded yet.", [], "Has anything gone wrong so far?"),
]


def _case(name: str, story: str, question: str, schedule: list[dict[str, Any]]) -> Case:
    return Case(name, story, schedule, until=1_500, nodes=4, clients=0, question=question)


def _delay(ms: int, updater: str, latency: int) -> dict[str, Any]:
    return at(ms, "delay_next", source=updater, target="dns", latency=latency)


_WHICH_IS_ACTIVE = "Which plan is active when the `Clean` arrives?"

CASES = [
    _case("calm", "Nothing is delayed.", "Does every plan become active, and is it stored while it is?", []),
    _case(
        "paused-updater",
        "u1 is paused with plan 1, and resumes just after u2 has applied plan 2.",
        _WHICH_IS_ACTIVE,
        [at(10, "pause", node="u1"), at(260, "resume", node="u1")],
    ),
    _case(
        "very-old-plan",
        "The `Apply` for plan 1 is so slow that it arrives just after the one for plan 4.",
        _WHICH_IS_ACTIVE,
        [_delay(0, "u1", latency=640)],
    ),
    _case(
        "late-clean",
        "The `Clean` that follows plan 2 arrives only after plan 3 has been applied and plan 2 deleted.",
        "What does a late `Clean` tell you about the plans that exist now?",
        [_delay(270, "u2", latency=280)],
    ),
    _case(
        "old-plan-returns",
        "The `Apply` for plan 1 arrives after plan 2's `Clean`.",
        "Is the active plan stored after every step?",
        [_delay(0, "u1", latency=320)],
    ),
    _case(
        "skipped-plan",
        "The `Apply` for plan 3 arrives after plan 4's `Clean`.",
        "Does your server still accept new plans after one has been late?",
        [_delay(400, "u1", latency=320)],
    ),
]

QUESTION = {
    "question": "The updaters take turns to apply five plans, and nothing fails. Which plans does the DNS server store "
    "in the end?",
    "options": [
        ("all", "All five plans.", "Each `Clean` deletes the plans before the one that was just applied."),
        ("two", "Plans 4 and 5, one per updater.", "A `Clean` deletes older plans no matter who applied them."),
        ("last", "Only plan 5.", "u1's last `Clean` deletes plan 4, although u2 applied it."),
    ],
    "right": "last",
    "reveal": 950,
    "shuffle": True,
}
