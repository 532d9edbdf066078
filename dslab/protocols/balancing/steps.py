"""The exercises: trials for `judge_policy`, and for bounded loads the situations for `judge_calls`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from dslab.sim.network import stream
from dslab.sim.wording import count, listed

from . import cases, health
from .policies import Policy, first_with_room, limit
from .protocol import server_names

MEAN_MS, MEAN_WITH_SLOW_MS = 800, 1_300
NOTICED_AT = health.FAULT_AT + 2 * health.CHECK_EVERY
NAMES = "`order` is a list of names, and `loads` is a dictionary from names to numbers. How do you use them?"
Finding = tuple[str, str, str]      # what was expected, what happened, and a question


class OldReports(NamedTuple):
    """A policy must keep the mean time low. `slow` is the number of a slow server, or 0."""

    slow: int
    seed: int
    result: str = "a name from `order`"
    arguments: str = NAMES

    @property
    def story(self) -> str:
        speeds = f"s{self.slow} is five times slower than the others" if self.slow else "All servers are equally fast"
        return f"Four balancers use your policy, and the servers report once a second. {speeds}."

    def allows(self, found: Any, arguments: tuple[Any, ...]) -> bool:
        return isinstance(found, str) and found in arguments[1]

    def judge(self, policy: Policy) -> Finding | None:
        picks = []

        def noting(loads: dict[str, int], order: list[str]) -> str:
            picks.append((server := policy(loads, order), loads))
            return server

        mean = cases.old_reports(noting, slow=self.slow, seed=self.seed).mean()
        most = MEAN_WITH_SLOW_MS if self.slow else MEAN_MS
        if round(mean) <= most:
            return None
        return (f"a mean response time of at most {most:,} ms", f"a mean response time of {mean:,.0f} ms",
                self._question(picks))

    def _question(self, picks: list[tuple[str, dict[str, int]]]) -> str:
        got = {name: sum(server == name for server, _ in picks) for name in picks[0][1] if name != f"s{self.slow}"}
        rarest = min(got, key=got.__getitem__)
        better = sum(load < loads[server] for server, loads in picks for load in loads.values())
        worse = sum(load > loads[server] for server, loads in picks for load in loads.values())
        if got[rarest] < len(picks) / 50 and better and (worse > better / 2 or not got[rarest]):
            return (f"{rarest} got {got[rarest]} of the {len(picks):,} requests. How can `order` and `loads` give "
                    "every server a chance?")
        if better > 1.5 * worse:
            return "Your policy mostly picked servers with a high load. Which server should win a comparison?"
        if better > worse / 1.5:
            return "Your policy picked high loads about as often as low ones. How can `loads` help it to choose?"
        if better > worse / 4:
            return "Your policy still often picked a server with a high load. When should it prefer another one?"
        return ("Between two reports, most requests went to the few servers that looked best. "
                "How many servers does your policy need to compare?")


def old_reports(seed: int = 1, slow: int = 3) -> list[OldReports]:
    """Returns two test cases for your load-balancing policy, in which servers report their load only once a second.

    All servers are equally fast in the first case, whereas one is five times slower in the second.

    Args:
        seed: determines the random requests. Your policy must meet the same limits on the mean response time with every
            seed, so choose one that produces no more work than seed 1.
        slow: the number of the slow server, such as 3 for s3.
    """
    return [OldReports(0, seed), OldReports(slow, seed)]


def full_servers(seed: int = 0) -> list[tuple[Any, ...]]:
    """Returns the test cases for your function that sends a request to the first server with room.

    A few simple cases come first, followed by random ones that `seed` determines.
    """
    calls: list[tuple[tuple[int, ...], list[str], float]]
    calls = [((1, 3, 2), ["s3", "s1", "s2"], 1.5), ((2, 9, 0), ["s2", "s1", "s3"], 1.5),
             ((0, 0, 0), ["s2", "s3", "s1"], 1.5), ((1, 4, 2), ["s2", "s3", "s1"], 1.5),
             ((1, 3, 2), ["s2", "s3", "s1"], 1.5), ((6, 0, 6, 1), ["s3", "s1", "s4", "s2"], 1.25),
             ((3, 2), ["s1", "s2"], 1)]
    draw = stream("bounded loads", seed).random
    for _ in range(200):
        order = sorted(server_names(2 + int(6 * draw())), key=lambda _: draw())
        loads, factor = tuple(int(14 * draw() * draw()) for _ in order), 1 + int(6 * draw()) / 4
        # Where the limit is whole before rounding, a right answer that divides first may be off by one.
        if factor * (sum(loads) + 1) % len(loads) or len(loads) in (2, 4):
            calls.append((loads, order, factor))
    return [_situation(dict(zip(server_names(len(loads)), loads)), order, factor) for loads, order, factor in calls]


def _situation(loads: dict[str, int], order: list[str], factor: float) -> tuple[Any, ...]:
    right, most = first_with_room(loads, order, factor), limit(loads, factor)
    story = (f"Including the new request, the {len(loads)} servers have {count(sum(loads.values()) + 1, 'request')}. "
             f"The factor is {factor:g}, so the limit is {most}.")
    room = f"With this request, {right} would have {loads[right] + 1} in total, which is allowed."
    counted = f"{room} Does your limit count the new request, and is it rounded up?"
    skipped = counted if loads[right] + 1 == most else f"{room} Why does your function go past it in `order`?"
    questions: dict[Any, str] = {TypeError: NAMES, KeyError: NAMES, StopIteration: counted}
    if loads[right] + 1 == most:
        questions |= {None: counted, IndexError: counted}
    for server in order:
        questions[server] = skipped if loads[server] < most else (
            f"With this request, {server} would have {loads[server] + 1} in total. How can your function tell that it "
            "is full?")
    return story, (loads, order, factor), right, questions


class LostDatabase(NamedTuple):
    """A rule must save every request while three servers pass their checks, and otherwise every page."""

    lose: Sequence[str]
    crash: Sequence[str]
    seed: int
    result: str = "a list of names from `checks`"
    arguments: str = '`checks` is a dictionary from names to "passed", "failed" or "silent". How do you use it?'

    @property
    def story(self) -> str:
        faults = [f"{listed(names)} {what}." for names, what in
                  ((self.lose, "lost the connection to the database"), (self.crash, "crashed")) if names]
        return " ".join(faults) or "All six servers were healthy."

    def allows(self, found: Any, arguments: tuple[Any, ...]) -> bool:
        return health.are_servers(found, arguments[0])

    def judge(self, rule: Callable[..., Any]) -> Finding | None:
        run = cases.lost_database(rule, self.lose, self.crash, seed=self.seed)
        passing = cases.SHOP_SERVERS - len(self.lose) - len(self.crash)
        what = "request" if passing >= 3 else "page"
        failed = [answer.failed for sent, key, answer in run.requests
                  if sent >= NOTICED_AT and (passing >= 3 or key == health.PAGE)]
        if not any(failed):
            return None
        used = run.nodes["b1"].used
        return (f"no {what} fails", f"uses {listed(used) or 'no server'}, and {sum(failed)} of {len(failed)} {what}s "
                "fail", self._question(used, passing))

    def _question(self, used: list[str], passing: int) -> str:
        if dead := [server for server in used if server in self.crash]:
            return f"{dead[0]} was silent during its health check. What happens to a request that is sent there?"
        if passing >= 3 and (bad := [server for server in used if server in self.lose]):
            return f"Orders fail at {bad[0]}, and {passing} servers passed their checks. Does the shop need {bad[0]}?"
        if not used:
            return ('Some servers have "passed" in `checks`. Why are they not in your list?' if passing else
                    "The balancer had no server left. Which servers could still serve pages?")
        if len(used) < 3:
            return (f"{count(len(used), 'server')} can't carry the load, so users gave up waiting. "
                    "Which other servers could help?")
        return "Does your function always return the same servers for the same `checks`?"


class _SingleCall(LostDatabase):
    """Judges the rule's list without a run, which is cheap enough to try every number of faults."""

    def judge(self, rule: Callable[..., Any]) -> Finding | None:
        checks = dict.fromkeys(server_names(cases.SHOP_SERVERS), "passed")
        checks |= dict.fromkeys(self.lose, "failed") | dict.fromkeys(self.crash, "silent")
        used = sorted(set(rule(checks)))
        passing = len(health.all_that_pass(checks))
        suitable = health.all_that_pass(checks) if passing >= 3 else health.all_that_answer(checks)
        if len(used) >= 3 and set(used) <= set(suitable):
            return None
        what = "request" if passing >= 3 else "page"
        return f"no {what} fails", f"uses {listed(used) or 'no server'}", self._question(used, passing)


def lost_databases(seed: int = 1) -> list[LostDatabase]:
    """Returns the test cases for your function that chooses the usable servers from their health checks.

    In these cases, up to three of the six servers crash, and any number may lose their database. `seed` determines
    which servers fail and which requests arrive.
    """
    draw, trials = stream("lost databases", seed).random, []

    def drawn(kind: type[LostDatabase], lose: int, crash: int) -> LostDatabase:
        names = sorted(server_names(cases.SHOP_SERVERS), key=lambda _: draw())
        return kind(sorted(names[:lose]), sorted(names[lose:lose + crash]), seed)

    for lose, crash in (0, 0), (1, 0), (0, 1), (6, 0), (5, 1), (4, 0), (3, 0), (5, 0), (2, 1), (2, 2), (1, 3):
        trials.append(drawn(LostDatabase, lose, crash))
    for crash in range(4):
        running = cases.SHOP_SERVERS - crash
        for _ in range(3):  # each round draws which servers fail anew
            trials += [drawn(_SingleCall, lose, crash) for lose in range(running + 1)]
    return trials
