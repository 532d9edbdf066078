"""The exercise: a server that runs each request once and gives a retry the first reply. `judge_runs` takes this module.

Only the counter and the replies that clients accept count. So a server may forget a reply once its client has gone on.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import groupby
from random import Random
from typing import Any

from dslab.sim import Node, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines

from . import protocol
from .cases import ADD, counter

RIGHT = "Your server ran each request once, and every client received its reply."
SENDING = "A reply is sent with `self.send(sender, Reply(m.number, result))`. How does your code differ?"
MOST_SHOWN = 8          # replies; of a longer run, feedback shows the first wrong one, or the last
MISSING = object()      # in place of a reply; None is a reply that a server can send

# A cut loses the reply whatever else a server sends; the number of a message would depend on that.
_REPLY_LOST = [*ADD, at(25, "cut", source="n1", target="c1"), at(125, "mend", source="n1", target="c1")]


def _add(ms: int, client: str, more: int) -> dict[str, Any]:
    return at(ms, "request", client=client, command=f"add {more}")


def _slow_request(latency: int) -> dict[str, Any]:
    """Delays the first request of c1."""
    return at(0, "delay_next", source="c1", target="n1", latency=latency)


def _case(name: str, story: str, schedule: list[dict[str, Any]], question: str, clients: int = 1) -> Case:
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), 1_500, 1, clients, question=question)


CASES = (
    _case("one-request", 'c1 sent "add 5". No message was lost.', ADD,
          "`self.run(m.command)` returns the new counter value. What does your server put into its reply?"),
    _case("lost-reply", 'c1 sent "add 5". The reply was lost, so c1 sent the request again.', _REPLY_LOST,
          "c1 never received the first reply. What did that reply contain?"),
    _case("same-command", 'c1 sent "add 5" and received its reply. Then c1 sent "add 5" again, as a new request.',
          [*ADD, _add(150, "c1", 5)], "How does a new request differ from a retry?"),
    _case("two-clients", 'c1 sent "add 5", and then c2 sent "add 5". No message was lost.', [*ADD, _add(150, "c2", 5)],
          "Both requests have the number 1. How can your server tell them apart?", clients=2),
    _case("request-between", 'c1 sent "add 5", and the reply was lost. Then c2 sent "add 1", and c1 sent its request '
          "again.", [*_REPLY_LOST, _add(150, "c2", 1)], "What did the first reply to c1 say?", clients=2),
    _case("many-retries", 'c1 sent "add 5" while the server was paused. The request and three retries waited until the '
                          "server resumed.", [*ADD, at(25, "pause", node="n1"), at(1_000, "resume", node="n1")],
          "What does your server do with the third and fourth copies?"),
    _case("late-copy", 'c1 sent "add 5", but the message was slow. A retry succeeded, and c1 sent "add 1". Then the '
                       "slow message arrived.", [_slow_request(750), *ADD, _add(450, "c1", 1)],
          "What does your server still know about request 1 when the slow message arrives?"),
    # The server is paused too, so that its timers cannot use up the run's events.
    _case("long-outage", 'c1 sent "add 5", and the reply was lost. c1 and the server were paused for 20 minutes. Then '
          'c2 sent "add 1", and c1 sent its request again.',
          [*_REPLY_LOST, at(150, "pause", node="c1"), at(150, "pause", node="n1"), at(1_200_000, "resume", node="n1"),
           _add(1_200_000, "c2", 1), at(1_200_200, "resume", node="c1")],
          "Can your server tell from the elapsed time that no retry will arrive?", clients=2)._replace(until=1_201_000),
    _case("long-run", 'c1 sent "add 5", but the message was slow. A retry succeeded, and c1 sent "add 1" 130 times. '
                      "Then the slow message arrived.",
          [_slow_request(14_050), *ADD, *(_add(450, "c1", 1) for _ in range(130))],
          "What does your server still know about request 1 after so many others?")._replace(until=14_500),
    _case("similar-names", 'c11 sent "add 5". Then c1 sent "add 1" eleven times. No message was lost.',
          [_add(0, "c11", 5), *(_add(150, "c1", 1) for _ in range(11))],
          "Which keys do request 1 of c11 and request 11 of c1 have in your table?", clients=11),
)


def system(server: type[Node], case: Case) -> System:
    """The student's server with the clients of a case."""
    return protocol.cluster(server=server, clients=case.clients)


def random_case(seed: int) -> Case:
    """Three clients on links that lose, copy and reorder messages for two seconds."""
    random, clients = Random(f"lost requests/{seed}"), ("c1", "c2", "c3")
    schedule = [_add(random.randrange(1, 1_500), random.choice(clients), random.randint(1, 3)) for _ in range(8)]
    for client in clients:
        for source, target in ((client, "n1"), ("n1", client)):
            schedule += [at(0, "link", source=source, target=target, latency=[10, 500], loss=0.3, duplicate=0.2),
                         at(2_000, "link", source=source, target=target, latency=protocol.LATENCY, loss=0, duplicate=0)]
    case = _case(f"seed-{seed}", "Three clients sent requests, and the network lost, duplicated and delayed messages.",
                 schedule, "Which request is the first to get a wrong reply?", len(clients))
    return case._replace(seed=seed, until=4_000)


def judge(case: Case, trace: Trace) -> list[str]:
    """What was expected, what the server did, and a question; nothing if the run is right."""
    total, results = protocol.START, {}
    for event in trace.events:
        if event.kind == "deliver" and event.node == "n1":
            m = trace.messages[event.message or 0]
            if m.source in trace.clients and (m.source, m.fields["number"]) not in results:
                total += protocol.amount(m.fields["command"]) or 0
                results[m.source, m.fields["number"]] = total
    expected = [results.get((request["client"], request["number"]), MISSING) for request in trace.history]
    found = [MISSING if request["completed_us"] is None else request["result"] for request in trace.history]
    if case is CASES[0] and (trace.history[0]["completed_us"] or 0) > protocol.TIMEOUT * 1000:
        found = [MISSING]       # nothing was lost, and yet the client had to retry
    if (found, counter(trace)) == (expected, total):
        return []
    first_wrong = next((i for i, reply in enumerate(found) if reply != expected[i]), len(found) - 1)
    shown = range(len(found)) if len(found) <= MOST_SHOWN else [first_wrong]
    return feedback_lines(("Expected", _outcome(trace, expected, shown, total)),
                          ("Your server", _outcome(trace, found, shown, counter(trace))),
                          question=_question(case, trace, found, expected, total))


def _question(case: Case, trace: Trace, found: list[Any], expected: list[Any], total: int) -> str:
    value, first = counter(trace), case is CASES[0]
    asked = [(request["client"], request["number"]) for request in trace.history]
    if MISSING in found and any((m.target, m.fields.get("number")) not in asked
                                for m in trace.messages if m.source == "n1"):
        return ("A client accepts a reply only if it carries the number of its request. Which number does your reply "
                "have?")
    if first and MISSING in found:
        return "Which line of your server sends the reply to a new request with `self.send`?"
    if protocol.UNKNOWN in found:
        return "`self.run` needs the command, which is `m.command`. What does your server pass to it?"
    if first and value != total:
        return "How many times does your server call `self.run(m.command)` for one request?"
    if isinstance(value, int) and value > total and case is CASES[1]:
        if found == expected:
            return "The reply is right, but the counter changed again. When does your server call `self.run`?"
        return "Your server ran the same request twice. How can it recognise a retry?"
    if MISSING in found and value == total:
        return "The client is still waiting. What can your server send when it recognises a retry?"
    return case.question


def _outcome(trace: Trace, replies: list[Any], shown: Iterable[int], value: object) -> str:
    """For example "c1 gets 15, c2 gets no reply, and the counter is 16"."""
    told = ", ".join(f"{client} receives {' and then '.join(_reply(replies[i]) for i in requests)}"
                     for client, requests in groupby(shown, lambda i: trace.history[i]["client"]))
    return f"{told}, and the counter is {value!r:.60}"


def _reply(result: object) -> str:
    if isinstance(result, dict) and "@" in result:
        return f"a {result['@']} inside a Reply"
    return "no reply" if result is MISSING else f"{result!r:.60}"
