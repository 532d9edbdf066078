"""A balancer's runs in words: captions, a paragraph and a table."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

from dslab.protocols.balancing.record import Served, ServerState, percentile
from dslab.sim.wording import count, listed
from dslab.view.charts.drawing import Caption, Chip
from dslab.view.charts.scales import duration
from dslab.view.words import counted

MADE_BY = {"HAProxy": "real HAProxy", "stand-in": "stand-in, not HAProxy"}
BELIEFS = {"": "", "up": "marked up", "down": "marked down", "drain": "draining"}
TRUTHS = {"": "", "slow": "slow", "frozen": "paused", "crashed": "crashed"}
_FAULTS = {
    "": ("{} is back to normal", ""),
    "slow": ("{} slows down", "It still replies, but each request takes longer."),
    "frozen": ("{} is paused", "It accepts requests but does not reply to them."),
    "crashed": ("{} crashes", "It stops accepting requests and loses those it already had."),
}
_STATUSES = {
    "up": ("The balancer marks {} as up", "It can receive requests again."),
    "down": ("The balancer marks {} as down", "It receives no new requests."),
    "drain": ("The balancer drains {}", "It may finish its current requests but receives no new ones."),
}


def letters(runs: Sequence[Served]) -> list[str]:
    """The short name of each run; a single run has none."""
    return ["A", "B"] if len(runs) > 1 else [""]


def _named(runs: Sequence[Served]) -> list[tuple[str, Served]]:
    return [(letter and f"{letter}: ", run) for letter, run in zip(letters(runs), runs, strict=True)]


def load_of(server: ServerState, briefly: bool = False) -> str:
    """What a server has to do. A balancer can't tell whether the requests inside a server wait or are in work."""
    waiting, working = f"{len(server.waiting):,} waiting", f"{server.working:,} active"
    if server.waiting:
        return f"{waiting}, {working}" if server.working > 1 and not briefly else waiting
    return working if server.working > 1 else "none waiting"


def _state(server: ServerState) -> str:
    return ", ".join(filter(None, [TRUTHS[server.fault], BELIEFS[server.status], load_of(server)]))


def _failed(run: Served) -> int:
    return sum(one.failed for one in run.answers)


def _within(run: Served, percent: int) -> str:
    return duration(percentile(run.answers, percent)) if _failed(run) < len(run.answers) else "unknown"


def most_held(run: Served) -> dict[str, int]:
    """For each server, its longest queue at a recorded moment. Several requests inside it count as a queue."""
    most: dict[str, int] = {}
    for moment in run.moments:
        for one in moment.servers:
            most[one.name] = max(most.get(one.name, 0), len(one.waiting) + (one.working if one.working > 1 else 0))
    return most


def _changes(run: Served) -> Iterator[Caption]:
    for before, after in pairwise(run.moments):
        earlier = {one.name: one for one in before.servers}
        for one in after.servers:
            was = earlier.get(one.name, one)
            said = [_FAULTS[one.fault]] if one.fault != was.fault else []
            said += [_STATUSES[one.status]] if one.status and one.status != (was.status or "up") else []
            yield from (Caption(headline.format(one.name), reason, after.at) for headline, reason in said)


def _result(runs: Sequence[Served]) -> tuple[str, str]:
    if len(runs) > 1:
        a, b = runs
        times = f"p99 is {_within(a, 99)} in A and {_within(b, 99)} in B"
        if _failed(a) or _failed(b):
            return f"{count(_failed(a), 'request')} failed in A, {_failed(b):,} in B", f"For the others, {times}."
        in_a, in_b = (max(most_held(run).values(), default=0) for run in runs)
        return times, f"The longest queue held {count(in_a, 'request')} in A and {in_b:,} in B."
    run, most = runs[0], most_held(runs[0])
    if failed := _failed(run):
        others = f"Of the others, 99% took at most {_within(run, 99)}." if failed < len(run.answers) else ""
        return f"{failed:,} of {count(len(run.answers), 'request')} failed", others
    fullest = max(most, key=most.__getitem__, default="")
    crowd = f" {fullest}'s queue peaked at {most[fullest]:,} requests." if most.get(fullest, 0) > 1 else ""
    return f"99% of the replies took at most {_within(run, 99)}", f"No request failed.{crowd}"


def captions_of(runs: Sequence[Served], until: float) -> list[Caption]:
    """The start, each change of a server's health, and the result."""
    servers = [one for moment in runs[0].moments[:1] for one in moment.servers]
    faults = listed([f"{one.name} {'has' if one.fault == 'crashed' else 'is'} {TRUTHS[one.fault]}"
                     for one in servers if one.fault])
    captions = [Caption(f"The requests go to {counted(len(servers), 'server')}", faults and f"{faults}.")]
    changes = [list(_changes(run)) for run in runs]
    for (name, _), own in zip(_named(runs), changes, strict=True):
        captions += [one if all(one in each for each in changes) else one._replace(headline=name + one.headline)
                     for one in own]
    if all(run.answers for run in runs):
        captions.append(Caption(*_result(runs), until))
    return sorted(dict.fromkeys(captions), key=lambda one: one.at)


def promise(runs: Sequence[Served], bound: float) -> list[Chip]:
    """For each run, whether 99% of the requests were answered in time. One that failed was not."""
    return [Chip(f"{name}99% within {duration(bound)}",
                 100 * sum(not one.failed and one.took <= bound for one in run.answers) >= 99 * len(run.answers))
            for name, run in _named(runs) if run.answers]


def in_words(runs: Sequence[Served]) -> str:
    """What the picture shows at the end."""
    said = []
    for name, run in _named(runs):
        said.append(name + run.title + (f" ({MADE_BY.get(run.by, run.by)})" if run.by else ""))
        for one in (one for moment in run.moments[-1:] for one in moment.servers):
            said.append(f"{one.name}: {_state(one)}")
        if run.answers:
            again = sum(one.tries > 1 for one in run.answers)
            said += [f"{count(len(run.answers), 'request')}: {_failed(run):,} failed, {again:,} retried",
                     ", ".join(f"p{percent} is {_within(run, percent)}" for percent in (50, 95, 99)), run.note]
    return ". ".join(filter(None, said)) + "."


def table_of(runs: Sequence[Served]) -> list[tuple[object, ...]]:
    """A row for each server."""
    rows: list[tuple[object, ...]] = [("Server", "Requests", "Longest queue", "At the end")]
    for name, run in _named(runs):
        most = most_held(run)
        for one in (one for moment in run.moments[-1:] for one in moment.servers):
            check = "" if one.check_ms is None else f", last check {one.check_ms:.0f} ms"
            rows.append((name + one.name, one.sent, most[one.name], _state(one) + check))
    return rows
