"""Reads the record of one trial: did the balancer cope with the fault, and if not, why?

Verdicts rest on counts and on the balancer's own state wherever they can. Their words hold no measured number, so that
the same configuration gets the same report.
"""

from __future__ import annotations

import math
from dataclasses import dataclass

from dslab.check.exercises.feedback import WrongAnswerError
from dslab.services.balancer.record import DEADLINE, NOTICE_WITHIN, Record, Try
from dslab.services.balancer.servers import SERVERS
from dslab.services.balancer.statistics import Belief

from .causes import has_word, in_force, misplaced

BOUND = 1.0     # seconds within which 99 of 100 clients have their reply when a server is slow
_HICCUP = 0.1   # a shorter stall of the machine does no harm to a right configuration
_JAM = 0.3      # after a stall this long, clients pile up and retry, so any rule may overload the slow server


@dataclass
class Failure(WrongAnswerError):
    """What went wrong. A stall of the machine of `excused_by` seconds or more could also explain it."""

    excused_by: float = math.inf


def failure_in(record: Record) -> Failure | None:
    """None if the trial, which had one fault, went as the exercise demands."""
    ((name, (fault, at)),) = record.faults.items()
    if not any(one.server for one in record.tries) and not _checks_refused(record):
        return _nothing_served(record)
    judge = {"crash": _crash, "pause": _unnoticed, "drain": _unnoticed, "slow": _slow}[fault]
    if not (failure := judge(record, name, at) or (None if fault == "slow" else _left_alone(record, name, at))):
        return None
    if fault == "crash" or failure.excused_by < math.inf:
        failure = _false_alarm(record) or failure
    return _checks_refused(record) or _alone(record) or failure


def helped_by(fault: str) -> float:
    """A stall of so many seconds could let a wrong configuration pass, because it gets more time to notice."""
    return math.inf if fault == "slow" else 0.3


def _last(record: Record, name: str) -> Belief:
    return record.samples[-1].servers.get(name, Belief())


def _failed(record: Record, since: float) -> list[Try]:
    return [one for one in record.tries if one.sent >= since and not one.server]


def _working(record: Record) -> list[str]:
    return [name for name in SERVERS if name not in record.faults or record.faults[name][0] == "slow"]


# ---- what spoils every trial


def _nothing_served(record: Record) -> Failure:
    story, expected = "Clients sent their requests to the shop.", "replies from s1, s2 and s3"
    if any(0 < one.status < 500 for one in record.tries):
        return Failure(story, expected, "returns replies that no server has sent for these requests",
                       "Only a server can handle an order. Which line keeps the requests from reaching the servers?")
    if any(_last(record, name).sent for name in SERVERS):
        return Failure(story, expected, "gives up before a server has replied",
                       "Which timeout or line aborts the requests so early?", BOUND)
    return _false_alarm(record) or Failure(
        story, expected, "does not forward any requests",
        "Does `default_backend` name a section with three active `server` lines?", BOUND)


def _checks_refused(record: Record) -> Failure | None:
    beliefs = [sample.servers.get(name, Belief()) for name in _working(record) for sample in record.samples]
    text = record.plan.configuration
    asking = [*in_force(text, "option httpchk"), *in_force(text, "http-check send")]
    if ({line.section for line in in_force(text, "http-check expect")} - {"defaults"}
            and {line.section for line in asking} == {"defaults"} and any(one.check == "L7TOUT" for one in beliefs)):
        return Failure("A healthy server received a health check.", "the check requests a page",
                       "does not request a page",
                       "An `http-check` line in `backend` replaces the check in `defaults`. What happens if you put "
                       "all the lines of your check in one section?")
    if not (codes := {one.code for one in beliefs if one.check in ("L7STS", "L7RSP")}):
        return None
    story, expected = "A healthy server replied to a health check.", "it passes the check and receives requests"
    if 404 in codes:
        return Failure(story, expected, "receives status 404 (page not found) and stops using the server",
                       "At which path do the servers answer health checks?")
    return Failure(story, expected, "rejects the reply and stops using the server",
                   "A healthy server replies with status 200 and the text “ok”. What does your check expect?")


def _alone(record: Record) -> Failure | None:
    if len(known := list(record.samples[-1].servers)) != 1:
        return None
    return Failure("The shop has three servers, and one of them had a problem.", "the other two take over",
                   f"knows only {known[0]}", f"Where can requests go when {known[0]} has a problem?")


def _false_alarm(record: Record) -> Failure | None:
    if not any(_last(record, name).times_down for name in _working(record)):
        return None
    return Failure("A healthy server took a moment to reply to a health check.", "it keeps receiving requests",
                   "stops using it", "How long does your check wait, and how many failures does it allow?",
                   _HICCUP / 2)


def _left_alone(record: Record, name: str, at: float) -> Failure | None:
    if not _failed(record, at + DEADLINE):
        return None
    return Failure(f"{name} was no longer receiving requests, and the other servers were healthy.",
                   "every client receives a reply",
                   "leaves some clients without a reply",
                   "Which timeout or limit prevents a healthy server from replying to them?", _HICCUP)


# ---- the four faults


def _crash(record: Record, name: str, at: float) -> Failure | None:
    if not _failed(record, at):
        return None
    story, expected = f"{name} crashed, and more clients arrived.", "none of them has to retry"
    belief = _last(record, name)
    if belief.redispatched and belief.refused:
        return Failure(story, expected, f"looks for another server but keeps choosing {name} until it gives up",
                       "A crashed server is never busy. Which rule or limit, such as `maxconn`, keeps these requests "
                       "from reaching the other servers?")
    if belief.redispatched or not (belief.retried or belief.refused):
        return Failure(story, expected, "leaves some of them without a reply",
                       "Which timeout or limit keeps the other servers from answering them in time?", _HICCUP)
    if not belief.retried:
        limits = in_force(record.plan.configuration, "retry-on")[-1:]
        limited = any({"conn-failure", "all-retryable-errors"}.isdisjoint(line.words) for line in limits)
        return Failure(story, expected, f"gives up as soon as {name} refuses a connection",
                       "`retry-on` lists all the failures that trigger a retry. Why is `conn-failure` missing from "
                       "yours?"
                       if limited else
                       "How many `retries` does the balancer need to reach another server?")
    return Failure(story, expected, f"cannot connect to {name}, but tries {name} again for the same request",
                   misplaced(record.plan.configuration, "option redispatch")
                   or f"{name} refused these connections, so it cannot have executed their requests. What could the "
                      "balancer do with them?")


def _unnoticed(record: Record, name: str, at: float) -> Failure | None:
    paused = record.faults[name][0] == "pause"
    trusted = [sample.at for sample in record.samples if sample.servers.get(name, Belief()).in_use]
    until = max([at, *trusted, *(one.sent for one in record.tries if one.server == name)]) - at
    if until < DEADLINE:
        return _unchecked(record)
    story = f"{name} was paused." if paused else f"{name} started draining, so it did not want any new requests."
    expected, belief = f"within {NOTICE_WITHIN} seconds, it notices this and stops using {name}", _last(record, name)
    if belief.status == "no check":
        return Failure(story, expected, f"never checks {name}",
                       f"How can the balancer find out whether {name} is healthy? (`default-server` applies only to "
                       "the `server` lines below it.)")
    if belief.check == "L4OK":
        return Failure(story, expected, f"only checks that {name} accepts connections",
                       _why_no_page(record.plan.configuration, paused))
    if belief.check == "L7OK" and record.checked_while_draining:
        if belief.code >= 400:
            return Failure(story, expected, f"accepts status {belief.code} in a health check",
                           "Which replies does your `http-check expect` line accept?")
        return Failure(story, expected, f"requests a page that {name} still serves as usual",
                       misplaced(record.plan.configuration, "option httpchk", "http-check send")
                       or "On which page does a server report that it is draining?")
    return Failure(story, expected, f"still uses {name} after that time", _why_late(record.plan.configuration, paused),
                   (until - NOTICE_WITHIN) / 3)


def _why_no_page(configuration: str, paused: bool) -> str:
    if in_force(configuration, "http-check") and not in_force(configuration, "option httpchk"):
        question = "An `http-check` line has no effect without `option httpchk`. Does your `backend` have both?"
    else:
        why = "The operating system accepts connections for a paused server." if paused else "It still accepts them."
        question = f"{why} What can the health check ask for instead?"
    return misplaced(configuration, "option httpchk") or question


def _why_late(configuration: str, paused: bool) -> str:
    said = "The balancer waits for `fall` failed checks, pausing for `inter` before each one."
    if has_word(configuration, "fastinter"):
        said += " After the first failure, the pause is `fastinter`."
    limits = [line for line in in_force(configuration, "timeout check")[-1:] if "".join(line.words[2:]).strip("0umshd")]
    if paused and limits:
        said += (f" Line {limits[0].number}, `{' '.join(limits[0].words)}`, sets how long each check waits for a "
                 "reply.")
    elif paused:
        said += " An unanswered check fails only once `inter` has elapsed."
    return f"{said} How can it notice sooner?"


def _unchecked(record: Record) -> Failure | None:
    if not (names := [name for name in SERVERS if _last(record, name).status == "no check"]):
        return None
    return Failure("Any of the servers can be paused or start draining.", "it detects this on every server",
                   f"never checks {names[0]}", f"Which line or keyword do the others have that {names[0]} lacks?")


def _slow(record: Record, name: str, at: float) -> Failure | None:
    story = f"{name} was five times slower than the others."
    if unused := [one for one in SERVERS if not _last(record, one).sent]:
        known = all(one in record.samples[-1].servers for one in unused)
        found = "leaves a server without any requests" if known else f"does not know about {unused[0]}"
        return Failure(story, "all three servers receive requests", found,
                       "All clients run on one computer. Which line prevents them from being spread across all the "
                       "servers?"
                       if known else "Does each of the three addresses have its own `server` line?",
                       _HICCUP if any(_last(record, one).times_down for one in unused) else math.inf)
    first = [one for one in record.tries if one.number == 1]
    if 100 * sum(not one.server or one.ended - one.came > BOUND for one in first) <= len(first):
        return None
    expected = "99% of clients receive a reply within a second"
    if (too_much := _last(record, name).sent * record.plan.slow - record.plan.seconds) > 0:
        enough_to_explain = max(too_much / 3, _HICCUP)
        return Failure(story, expected, f"sends {name} more requests than it can handle",
                       _which_rule(record.plan.configuration),
                       min(enough_to_explain, _JAM))
    return Failure(story, expected, "makes too many clients wait longer than that, or returns errors to them",
                   "Which rule, timeout or limit keeps them from reaching a server with spare capacity?", _HICCUP)


def _which_rule(configuration: str) -> str:
    question = "Which rule would send fewer requests to a server that still has work to do?"
    if not (rules := in_force(configuration, "balance")):
        question = ("Without a `balance` line, HAProxy uses `roundrobin`, or `random` from version 3.3 onwards. "
                    f"{question}")
    elif len(rules) > 1:
        question = "Only the last `balance` line takes effect. Which of yours should you keep?"
    return misplaced(configuration, "balance") or question
