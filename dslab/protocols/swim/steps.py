"""The exercise: servers that ask helpers before they suspect a crash. `judge_runs` takes this module.

A case's schedule says which servers can be reached. The judge compares that with the acks that arrive in each period.
"""

from __future__ import annotations

from collections import Counter
from random import Random
from typing import Any

from dslab.sim import MessageRecord, Node, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines

from . import protocol
from .cases import cut
from .protocol import PERIOD

RIGHT = "Your servers noticed every crash, and they did not suspect a server that a helper could reach."
SENDING = ("Send a message with a call such as `self.send(name, Ping())`. Which name and which message does your code "
           "pass?")
PERIODS = 3
_DEAF = "n1 pings n2, but every message from n2 to n1 is lost."
_WATCHES = {"two-ask": {"n1": "n2", "n3": "n2"}, "two-targets": {"n1": "n2", "n3": "n1"},
            "busy-helper": {"n1": "n2", "n4": "n2"}, "first-unanswered": {"n1": "n2", "n3": "n1"}}


def _case(name: str, story: str, links: str, *more: dict[str, Any], nodes: int = 4) -> Case:
    """In `links`, "21" cuts the link from n2 to n1."""
    schedule = [*cut((f"n{link[0]}", f"n{link[1]}") for link in links.split()), *more]
    return Case(name, story, schedule, PERIODS * PERIOD + 1, nodes, clients=0)


CASES = (
    _case("one-link", _DEAF, "21"),
    _case("crash", "n1 pings n2, which has crashed.", "", at(1, "crash", node="n2")),
    _case("later-crash", f"{_DEAF} After the first period, n2 crashes.", "21", at(PERIOD + 1, "crash", node="n2")),
    _case("only-n3", f"{_DEAF} n4 cannot hear n2 either.", "21 24"),
    _case("only-n4", f"{_DEAF} n3 cannot hear n2 either.", "21 23"),
    _case("two-ask", "n1 and n3 both ping n2, but each of them can hear only n4.", "21 23 13 31"),
    _case("two-targets", "n1 pings n2, and n3 pings n1. Both need n4 as their helper.", "21 13"),
    _case("busy-helper", "n1 and n4 both ping n2, but only n4 can hear n2.", "21 23"),
    _case("helper-crash", f"{_DEAF} n3 has crashed, so only n4 can help.", "21", at(1, "crash", node="n3")),
    _case("seven", f"There are seven servers. {_DEAF}", "21", nodes=7),
    _case("no-fault", "n1 pings n2, and no message is lost.", ""),
    _case("first-unanswered", "n1 pings n2, which has crashed. n3 pings n1, but cannot hear it. Both ask n4.", "13",
          at(1, "crash", node="n2")),
)


def _watches(case: Case) -> dict[str, str]:
    if not case.name.startswith("seed-"):
        return _WATCHES.get(case.name, {"n1": "n2"})
    random = Random(f"swim watches/{case.seed}")
    return {f"n{one + 1}": f"n{(one + random.randrange(1, 4)) % 4 + 1}" for one in range(4)}


def system(server: type[Node], case: Case) -> System:
    """The student's servers; the case decides who pings whom."""
    return protocol.cluster(case.nodes, server=server, watches=_watches(case))


def random_case(seed: int) -> Case:
    """Four servers that all ping, with a few cut links and a crash."""
    random = Random(f"swim/{seed}")
    links = " ".join(a + b for a in "1234" for b in "1234" if a != b and random.random() < 0.2)
    crash = at(random.randrange(PERIODS) * PERIOD + 1, "crash", node=f"n{random.randint(1, 4)}")
    story = "Four servers ping each other. Some links are cut, and one server crashes."
    return _case(f"seed-{seed}", story, links, crash)._replace(seed=seed)


def judge(case: Case, trace: Trace) -> list[str]:
    """What was expected, what the servers did, and a question; nothing if the run is right."""
    found = _unasked_ack(trace)
    for period in range(PERIODS):
        for asker, target in _watches(case).items():
            found = found or _Probe(case, trace, period, asker, target).fault()
    return feedback_lines(("Expected", found[0]), ("Your servers", found[1]), question=found[2]) if found else []


Fault = tuple[str, str, str]


def _unasked_ack(trace: Trace) -> Fault | None:
    """Each ping and each ping request allows one ack."""
    owed: Counter[tuple[str, str, str]] = Counter()
    arrivals = [(event.id, 0, trace.messages[event.message or 0]) for event in trace.events if event.kind == "deliver"]
    acks = [(m.sent_event, 1, m) for m in trace.messages if m.type == "Ack"]
    for _, sent, m in sorted(arrivals + acks, key=lambda entry: entry[:2]):
        about = str(m.fields.get("server", m.target))[:40]
        if not sent:
            if m.type != "Ack":
                owed[m.target, m.source, about] += 1
        elif owed[key := (m.source, m.target, about)] > 0:
            owed[key] -= 1
        elif key in owed and about != m.source:
            return ("a helper sends at most one ack per request",
                    f'{m.source} sent Ack("{about}") to {m.target} again, without a new request',
                    "When can a helper forget that a server has asked?")
        else:
            return ("an ack goes only to a server that has asked for it",
                    f'{m.source} sent Ack("{about}") to {m.target}, which had not asked about {about}',
                    f"Who has asked {m.source} for help, and about which server?")
    return None


class _Probe:
    """One server's attempt to reach another in one period."""

    def __init__(self, case: Case, trace: Trace, period: int, asker: str, target: str) -> None:
        start, end = period * PERIOD * 1000, (period + 1) * PERIOD * 1000
        self.asker, self.target, self.when = asker, target, f"in period {period + 1}"
        self.crashed = [one["node"] for one in case.schedule if one["do"] == "crash" and one["at"] * 1000 < end]
        self.cuts = [{one["source"], one["target"]} for one in case.schedule if one["do"] == "cut"]
        self.sent = [m for m in trace.messages if start <= m.sent_us < end]
        self.arrived = [trace.messages[event.message or 0] for event in trace.events
                        if event.kind == "deliver" and start <= event.time_us < end]
        last = max(event.id for event in trace.events if event.time_us <= end)
        self.suspected = target in (trace.state_at(last)[asker].get("suspects") or ())

    def linked(self, one: str, other: str) -> bool:
        return one not in self.crashed and other not in self.crashed and {one, other} not in self.cuts

    def about_target(self, messages: list[MessageRecord], kind: str) -> list[MessageRecord]:
        return [m for m in messages if m.type == kind and m.fields.get("server") == self.target]

    def fault(self) -> Fault | None:
        asker, target = self.asker, self.target
        if asker in self.crashed:
            return None
        asked = [m.target for m in self.about_target(self.sent, "PingRequest") if m.source == asker]
        heard = [m.source for m in self.about_target(self.arrived, "Ack") if m.target == asker]
        if self.linked(asker, target) and asked and not self.suspected:
            return ("no helpers, because the ack arrives in time", f"{asker} asked {', '.join(asked)} {self.when}",
                    "When does a server need help?")
        if len(asked) > 2 or (not heard and len(set(asked) - {asker, target}) != 2):
            return (f'{asker} sends PingRequest("{target}") to two helpers',
                    f"{asker} sent it to {', '.join(asked[:8]) or 'nobody'} {self.when}",
                    "What does `on_ping_timeout` send to each server in `self.choose_helpers()`?")
        if target in self.crashed:
            if heard:
                return (f"{asker} suspects {target}", f'{heard[0]} sent Ack("{target}") to {asker} {self.when}',
                        f"How can {heard[0]} know whether {target} is still running?")
        elif not heard:
            able = [one for one in asked if self.linked(asker, one) and self.linked(one, target)]
            if able:
                return self.no_help(able[0])
        if self.suspected == bool(heard):
            return (f"{asker} suspects {target} if and only if no ack has arrived",
                    f"{asker} got an ack but suspects {target}" if heard else f"{asker} does not suspect {target}",
                    "Does `on_ack` call `super().on_ack`, and does your code leave `self.waits_for` unchanged?")
        return None

    def no_help(self, helper: str) -> Fault:
        asker, target = self.asker, self.target
        expected = f'{asker} gets Ack("{target}") through {helper} {self.when}'
        if not any(m.type == "Ping" and (m.source, m.target) == (helper, target) for m in self.sent):
            return (expected, f"{helper} received the request but did not ping {target}",
                    f"How can {helper} find out whether {target} is running?")
        if served := [m.target for m in self.sent if m.type == "Ack" and m.source == helper != m.fields.get("server")]:
            return (expected, f"{helper} passed an ack on to {served[0]}, but not to {asker}",
                    "What happens to the first request when a second one reaches the same helper?")
        return (expected, f"{helper} received {target}'s ack but did not forward it",
                f"When the ack arrives, how does {helper} know who is waiting for it?")
