"""What the steps of `python -m dslab test` came to: counts, what was left out, and where the time went."""

from __future__ import annotations

import xml.etree.ElementTree as ElementTree
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from dslab.commands.components import why_missing

SLOWEST = 8  # files that are named


@dataclass
class Outcome:
    """One step of the test command: what it came to and what it left out.

    Attributes:
        excused: what it left out for want of the public data. That is no failure, even under --all.
        said: its output, if that was not shown at once.
        durations: seconds by test module.
    """

    name: str
    status: str = "passed"
    note: str = ""
    seconds: float = 0.0
    left_out: list[str] = field(default_factory=list)
    excused: list[str] = field(default_factory=list)
    said: str = ""
    durations: dict[str, float] = field(default_factory=dict)


def read_report(report: Path, outcome: Outcome) -> None:
    """Take the counts, the durations and the skipped tests with their reasons from a JUnit report."""
    reasons: dict[str, list[str]] = {}
    total = failed = 0
    for case in ElementTree.parse(report).iter("testcase"):
        total += 1
        failed += any(part.tag in ("failure", "error") for part in case)
        module = case.get("classname", "")
        outcome.durations[module] = outcome.durations.get(module, 0.0) + float(case.get("time", 0))
        for skipped in case.iter("skipped"):
            if skipped.get("type") != "pytest.xfail":
                test = f"{module}::{case.get('name', '')}".lstrip(":")
                reasons.setdefault(skipped.get("message", "no reason given"), []).append(test)
    count = sum(len(tests) for tests in reasons.values())
    outcome.note = f"{total - failed - count} passed, {failed} failed, {count} left out"
    for reason, tests in sorted(reasons.items()):
        lines = outcome.excused if reason == why_missing("shared-data") else outcome.left_out
        lines.append(f"{reason} ({first_and_count(tests)})")


def first_and_count(tests: Sequence[str]) -> str:
    """The first of some tests, and how many more."""
    return tests[0] + (f" and {len(tests) - 1} more" if len(tests) > 1 else "")


def print_slowest(outcomes: Sequence[Outcome], reports: Path) -> None:
    """Print the test files that took longest."""
    seconds: Counter[str] = Counter()
    for outcome in outcomes:
        seconds.update(outcome.durations)
    if seconds:
        print(f"\nSlowest files (per-test timings are in {reports})")
    for module, took in seconds.most_common(SLOWEST):
        print(f"  {took:6.1f} s  {module.replace('.', '/')}.py")


def summary(outcomes: Sequence[Outcome], strict: bool) -> int:
    """Print how each step ended, and what this machine could not run. Returns the exit status."""
    print("\nSummary")
    for outcome in outcomes:
        if strict and outcome.left_out:
            outcome.status = "failed"
        print(f"  {outcome.name:11} {outcome.status:9} {outcome.seconds:6.1f} s  {outcome.note}".rstrip())
    for heading, lines in (
        ("Skipped because the public data is missing", [(one.name, line) for one in outcomes for line in one.excused]),
        ("Skipped on this machine" + " (--all treats these as failures)" * strict,
         [(one.name, line) for one in outcomes for line in one.left_out]),
    ):
        if lines:
            print(heading, *(f"  {name}: {line}" for name, line in lines), sep="\n")
    return 1 if any(outcome.status == "failed" for outcome in outcomes) else 0
