"""The exercise: a client that returns an interval. `judge_runs` takes `EXACT`, `DRIFTING` or `NARROW`.

All three judge by the same rules, and differ in their cases. Only the times of the messages and the intervals count,
so a client may keep its samples in any way, and put anything into the field t1.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise
from random import Random
from typing import Any, NamedTuple

from dslab.sim import Network, Node, System, Trace, simulate
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines
from dslab.sim.schedule import Action
from dslab.sim.wording import code_of

from . import protocol
from .cases import latencies, speeds
from .properties import CLIENT, SERVER

WIDER, ROUNDING = 1.25, 3        # an interval may be so many times as wide as the best reply allows, plus so many ms
SECOND_US, MOST_QUERIES = 1_000_000, 10
OUTSIDE = "What does one reply tell you about the true time at t1 and at t4, and how much time has passed since?"
TOO_WIDE = "Which reply gives the narrowest interval at this moment, and how wide is that interval?"


class _Setting(NamedTuple):
    """The options of a case, its question for an interval that is too wide, and whether a lucky one is refused."""

    drift: float = 0
    clock_at_start: float = 7_000
    work_ms: float = 1
    too_wide: str = TOO_WIDE
    no_luck: bool = False        # in one case of each check; the others report only an interval that really misses


_SETTINGS: dict[str, _Setting] = {}


def _case(name: str, story: str, schedule: list[Action], outside: str = OUTSIDE, until: int = 3_000,
          **setting: Any) -> Case:
    _SETTINGS[name] = _Setting(**setting)
    return Case(name, story, schedule, until, 2, 0, question=outside)


def _setting(case: Case) -> _Setting:
    if case.name in _SETTINGS:
        return _SETTINGS[case.name]
    random = Random(f"ntp/options/{case.seed}")
    return _Setting(random.choice([0, 0.002, 0.03, 0.1]), random.randrange(-9_000, 90_000), random.choice([1, 10, 80]))


def _clock(case: Case, time_us: int) -> float:
    """By how many ms the client's clock has advanced since the start."""
    skews = [one for one in case.schedule if one["do"] == "skew" and one["at"] * 1000 <= time_us]
    last = skews[-1] if skews else {"at": 0, "offset": 0, "rate": 1}
    return float(last["at"] + last["offset"] + (time_us / 1000 - last["at"]) * last["rate"])


def _wrong_queries(case: Case, trace: Trace) -> list[str]:
    """A timer keeps the speed that the clock had when it was set, so a second is any that the drift bound allows."""
    drift = _setting(case).drift
    times = [m.sent_us for m in trace.messages if m.source == CLIENT and m.target == SERVER and m.copy_of is None]
    expected = "sends one to ten queries per second"
    for before, after in pairwise([0, *times, trace.until_us]):
        if (after - before) * (1 - drift) > SECOND_US + 1_000:
            return _lines(expected, f"sends none between {before // 1000} and {after // 1000} ms",
                          "That is more than a second. Is your timer too long, or does your client wait for a reply?"
                          if after in times else
                          "A timer expires only once, and a reply may never arrive. What triggers your next query?")
    for first, last in zip(times, times[MOST_QUERIES + 1:], strict=False):
        if (last - first) * (1 + drift) < SECOND_US:
            return _lines(expected, f"sends {MOST_QUERIES + 2} between {first // 1000} and {last // 1000} ms",
                          "Timers are set in milliseconds. How long does your client wait before its next query?")
    return []


def _wrong_intervals(case: Case, trace: Trace) -> list[str]:
    drift, asked = _setting(case).drift, {}
    for m in reversed(trace.messages):
        if m.target == SERVER and m.fate == "delivered":
            asked[m.end_us] = m.sent_us
    samples, shown_us = [], 0
    lucky: list[str] = []
    for world in trace.states():
        event = trace.events[world.event]
        if event.node != CLIENT:
            continue
        now = _clock(case, event.time_us)
        if event.kind == "deliver" and (m := trace.messages[event.message or 0]).source == SERVER:
            t2, t3 = m.fields["t2"], m.fields["t3"]
            samples.append((_clock(case, asked[round(t2 * 1000)]), t2, t3, now))
        elif event.kind == "timer" and event.detail == "display" and hasattr(world.nodes[CLIENT], "display"):
            if event.time_us - shown_us > 2_000 * protocol.DISPLAY:
                break
            shown_us = event.time_us
            ends = [(t3 + (now - t4) / (1 + drift), t2 + (now - t1) / (1 - drift)) for t1, t2, t3, t4 in samples]
            found = world.nodes[CLIENT].display
            if wrong := _wrong_interval(case, shown_us / 1000, found, [high - low for low, high in ends]):
                return wrong
            if ends and _setting(case).no_luck:
                lucky = lucky or _lucky_interval(found, ends)
    if trace.until_us - shown_us > 2_000 * protocol.DISPLAY:
        return _lines("shows its interval five times a second", f"stops showing it after {shown_us // 1000} ms",
                      'The provided class does this with `shows` and the timer "display". Have you changed one of '
                      "them?")
    return lucky


def _lucky_interval(found: list[int], ends: list[tuple[float, float]]) -> list[str]:
    """Each time that all samples allow is the true time in some run that looks the same to the client."""
    low, high = max(low for low, _ in ends), min(high for _, high in ends)
    if found[0] <= low + 1 and high - 1 <= found[1]:
        return []
    return _lines(f"an interval that covers {low:.0f} to {high:.0f}, since the replies are consistent with all these "
                  "times",
                  f"returns ({found[0]}, {found[1]}), which contains the true time only by luck",
                  "Other latencies could produce the same four readings. What does your client assume beyond them?")


def _wrong_interval(case: Case, time: float, found: Any, widths: list[float]) -> list[str]:
    facts = ("True time", f"{time:.1f}".removesuffix(".0")), ("Replies so far", str(len(widths)))
    if not widths:
        return [] if found is None else _lines("returns None", f"returns {found!r:.60}",
                                               "What can a client know before its first reply?", *facts)
    if found is None:
        return _lines("returns an interval", "has none",
                      "Even a late reply says something about the time. What has your client kept from it?", *facts)
    if not (isinstance(found, list) and len(found) == 2 and all(type(end) is int for end in found)):
        return _lines("leaves `self.display` to the provided class", f"has set it to {found!r:.60}",
                      "Which other attribute could hold your own state?")
    earliest, latest = found
    if not earliest <= time <= latest:
        which = "`earliest` is too late" if time < earliest else "`latest` is too early"
        return _lines("an interval that contains the true time", f"returns ({earliest}, {latest}), so {which}",
                      case.question, *facts)
    setting = _setting(case)     # an interval around NTP's estimate pays twice for the drift while the server works
    if latest - earliest > WIDER * min(widths) + setting.drift * setting.work_ms + ROUNDING:
        return _lines(f"a width of about {min(widths):.0f} ms, which the best reply allows",
                      f"returns ({earliest}, {latest}), which is {latest - earliest} ms wide",
                      setting.too_wide, *facts)
    return []


def _lines(expected: str, found: str, question: str, *before: tuple[str, str]) -> list[str]:
    return feedback_lines(*before, ("Expected", expected), ("Your client", found), question=question)


class Runs(NamedTuple):
    """The cases of one check, and what it says to a right answer."""

    CASES: Sequence[Case]
    RIGHT: str

    def system(self, server: type[Node], case: Case) -> System:
        """The student's client with the time server. Its first query may leave before the schedule's first action."""
        drift, clock_at_start, work_ms, *_ = _setting(case)
        system = protocol.bounding(server, drift=drift, clock_at_start=clock_at_start, work_ms=work_ms)
        link = next((one for one in case.schedule if one["do"] == "link"), None)
        if link is None:
            return system
        latency = tuple(link["latency"]) if isinstance(link["latency"], list) else link["latency"]
        return system.replace(network=Network(latency, link.get("loss", 0), link.get("duplicate", 0)))

    def random_case(self, seed: int) -> Case:
        """A clock that changes its speed within the bound, on a network that changes too."""
        case = Case(f"seed-{seed}", "", [], 4_000, 2, 0, seed, question=OUTSIDE)
        random, drift = Random(f"ntp/faults/{seed}"), _setting(case).drift
        schedule = speeds(*((ms, 1 + drift * random.choice([-1, -1, 0, 1, 1])) for ms in (0, 1_300, 2_600)))
        for ms in (0, 1_000, 2_000):
            query, reply = (random.choice([[1, 5], [10, 60], [5, 1_500]]) for _ in range(2))
            schedule += latencies(ms, query, reply, loss=0.2, duplicate=0.2)
        return case._replace(schedule=sorted(schedule, key=lambda action: action["at"]), shows=(
            f"The drift bound was {drift}. The network lost, delayed and duplicated messages."))

    def simulate_case(self, system: System, case: Case) -> Trace:
        """A longer run may have more events."""
        budget = max(3_000, int(case.until * 0.6))
        return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=budget)

    def judge(self, case: Case, trace: Trace) -> list[str]:
        """What was expected, what the client did, and a question; nothing if the run is right."""
        return _wrong_queries(case, trace) or _wrong_intervals(case, trace)

    def judge_exception(self, trace: Trace, told: str) -> list[str]:
        """The general words speak of a server, and this answer is a client."""
        question = "What did your client expect here?"
        if code_of(told) == "missing-attribute":
            told, question = "starts without `self.display`.", "Does your `on_start` call `super().on_start()`?"
        elif "object is not callable" in told:
            question = "Do you write () after a value such as `self.now`, or store a value under a method's name?"
        elif "'Reply' object has no attribute" in told:
            question = "A reply has only t1, t2 and t3. Which clock can your client read when the reply arrives?"
        elif (missing := re.search(r"has no attribute '(\w+)'", told)) and f"self.{missing[1]}" in told:
            question = "Does `on_start` initialise this attribute, under exactly this name, before it is used?"
        elif not any(m.target == CLIENT and m.fate == "delivered" for m in trace.messages):
            question = "No reply has arrived yet. What did your client expect here?"
        elif "KeyError" in told:
            question = "A reply can arrive late, or twice. Does your client still have this key then?"
        return feedback_lines(("Your client", told), question=question)


_HALVES = "The client cannot tell which direction was slow. Does your interval allow for both?"

EXACT = Runs((
    _case("even", "The client's clock did not drift. Each message took 50 ms.", []),
    _case("slow-replies", "Queries took 5 ms, and replies took 150 ms.", latencies(0, 5, 150), _HALVES),
    _case("from-zero", "The client's clock started at 0. Each message took 50 ms.", [], clock_at_start=0),
    _case("slow-queries", "Queries took 150 ms, and replies took 5 ms.", latencies(0, 150, 5), _HALVES,
          clock_at_start=-4_000),
    _case("lost", "The network lost two messages: the first reply, and the first query sent at or after 1,500 ms.",
          [at(0, "drop_next", source=SERVER, target=CLIENT), at(1_500, "drop_next", source=CLIENT, target=SERVER)],
          until=4_000),
    _case("late", "Replies took 1,200 ms, which is longer than the time between two queries.", latencies(0, 20, 1_200),
          "Which query does this reply belong to, and when was that query sent?", until=4_000, no_luck=True),
), "Your interval contained the true time, even with lost and late replies.")

_SILENCE = [*latencies(0, 5, 5), at(1_300, "crash", node=SERVER)]

DRIFTING = Runs((
    _case("fast-clock", "The drift bound was 0.1, and the clock ran 10% fast. The server crashed at 1,300 ms.",
          [*speeds((0, 1.1)), *_SILENCE], "This clock advances by 1,100 ms in one second of true time. How far does "
                                          "your client move `earliest` in that second?", until=5_000, drift=0.1),
    _case("slow-clock", "The drift bound was 0.1, and the clock ran 10% slow. The server crashed at 1,300 ms.",
          [*speeds((0, 0.9)), *_SILENCE], "This clock advances by 900 ms in one second of true time. How far does your "
                                          "client move `latest` in that second?", until=5_000, drift=0.1),
    _case("slow-trip", "The drift bound was 0.1, and the clock ran 10% slow. Replies took 1,200 ms.",
          [*speeds((0, 0.9)), *latencies(0, 5, 1_200)],
          "The clock also drifts between t1 and t4. Does your interval allow for that?", drift=0.1),
    _case("good-clock", "The drift bound was only 0.01. The server crashed at 1,300 ms.", _SILENCE, drift=0.01,
          too_wide="Does your interval grow only as fast as `self.drift` requires?", no_luck=True),
    _case("long-outage", "The drift bound was 0.01, and the clock ran 0.9% fast. The server was down for a minute.",
          [*speeds((0, 1.009)), *_SILENCE, at(62_000, "restart", node=SERVER)], until=64_000, drift=0.01),
), "Your interval grew with the drift bound and always contained the true time.")

NARROW = Runs((
    _case("busy-server", "The server held a query for up to 300 ms before it replied.", latencies(0, 20, 20),
          work_ms=300, too_wide="The time between t2 and t3 is known exactly. Does it make your interval wider?",
          no_luck=True),
    _case("worse-replies", "Replies took 20 ms at first, and 600 ms from 1,300 ms onwards.",
          [*latencies(0, 20, 20), *latencies(1_300, 20, 600)], until=4_000, drift=0.01,
          too_wide="An earlier reply was much faster. What does your client do with it when a slow one arrives?"),
    _case("old-reply", "The drift bound was 0.05. Messages took 10 ms at first, and 20 ms from 1,300 ms onwards.",
          [*latencies(0, 10, 10), *latencies(1_300, 20, 20)], until=4_000, drift=0.05,
          too_wide="The fastest reply is old by now. Is it still the one that gives the narrowest interval?"),
    _case("copies", "The network delivered each message twice, after 5 to 900 ms.",
          latencies(0, [5, 900], [5, 900], duplicate=1), until=4_000, drift=0.01),
    _case("long-run", "The clock did not drift. Replies took 20 ms at first, and then 200 ms for 20 seconds.",
          [*latencies(0, 20, 20), *latencies(1_300, 20, 200)], until=21_300,
          too_wide="The best reply is one of the first. What has your client kept from it?"),
), "Your interval was never much wider than the best reply allowed.")
