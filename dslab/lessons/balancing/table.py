"""Measures how long clients wait under several rules, when one of three servers is slow."""

from __future__ import annotations

from collections.abc import Sequence
from statistics import fmean
from typing import NamedTuple

from dslab.protocols.balancing.record import percentile
from dslab.services.balancer.record import Plan, Record
from dslab.services.balancer.running import run_trials
from dslab.services.balancer.servers import SERVERS
from dslab.sim import DslabError
from dslab.widgets.note import show_measured

from .lesson import TAKING_TURNS, say_if_busy, say_which_balancer
from .served import answers

THREE_RULES = ("roundrobin", "random(2)", "leastconn")
ALL_RULES = ("roundrobin", "random(1)", "random(2)", "leastconn", "roundrobin, maxconn 1")
_PATIENCE = 60  # seconds; nobody gives up, so the table shows the whole wait


class Row(NamedTuple):
    """Waiting times in ms, the requests that each server answered, and the machine's longest stall in s."""

    mean: float
    p50: float
    p90: float
    p99: float
    requests: tuple[int, ...]
    stall: float


def measure_rules(rules: Sequence[str] = THREE_RULES, *, rate: float = 90, slow_ms: float = 50,
                  seconds: float = 4) -> dict[str, Row]:
    """The numbers of `compare_rules`, for each rule."""
    rules = [rules] if isinstance(rules, str) else list(rules)
    for name, value, most in [("the number of rules", len(rules), 8), ("`rate`", rate, 200),
                              ("`slow_ms`", slow_ms, 200), ("`seconds`", seconds, 30)]:
        if not isinstance(value, int | float) or not 1 <= value <= most:
            raise DslabError(f"{name} must be between 1 and {most}, not {value!r}")
    plans = [Plan(_configuration(rule), (("slow", "s3"),), rate, seconds, _PATIENCE, slow_ms / 1000) for rule in rules]
    return {rule: _row(rule, record) for rule, record in zip(rules, run_trials(plans), strict=True)}


def compare_rules(rules: Sequence[str] = THREE_RULES, *, rate: float = 90, slow_ms: float = 50,
                  seconds: float = 4) -> None:
    """Runs a balancer and three servers for each balancing rule, and shows a table of the clients' waiting times.

    Args:
        rules: the values of HAProxy's `balance` setting to compare. Options for all servers may follow a comma.
        rate: the number of new clients per second.
        slow_ms: how long server s3 takes per request, in ms. The other two take 10 ms.
        seconds: how long new clients keep arriving. The run continues until the queues are empty.
    """
    say_which_balancer()
    rows = measure_rules(rules, rate=rate, slow_ms=slow_ms, seconds=seconds)
    show_measured([("rule", "mean", "p50", "p90", "p99", "requests to s1 / s2 / s3"),
                   *((rule, *(f"{ms:,.0f} ms" for ms in row[:4]), " / ".join(map(str, row.requests)))
                     for rule, row in rows.items())])
    say_if_busy(max(row.stall for row in rows.values()))


def _configuration(rule: str) -> str:
    patient = TAKING_TURNS.replace("server 2s", f"server {_PATIENCE}s\n    timeout queue {_PATIENCE}s")
    return patient.replace("roundrobin", str(rule).replace(",", "\n    default-server "))


def _row(rule: str, record: Record) -> Row:
    got = answers(record)
    if any(one.failed for one in got):
        raise DslabError(f"with the rule {rule!r}, some clients received no reply: choose a lower `rate` or `slow_ms`")
    p50, p90, p99 = (percentile(got, share) for share in (50, 90, 99))
    requests = tuple(sum(one.server == name for one in record.tries) for name in SERVERS)
    return Row(fmean(one.took for one in got), p50, p90, p99, requests, record.stall)
