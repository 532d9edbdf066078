"""The experiments with a table: what each measures, for which options, and the paper's numbers beside."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from math import log, log2
from typing import Any, NamedTuple

from dslab.common.arguments import number, whole_number

from . import published

Row = dict[str, Any]


class Option(NamedTuple):
    """One option of an experiment: its type, its values if it is not given, and what it is."""

    kind: Callable[[str], Any]
    usual: Sequence[Any]
    what: str


class Experiment(NamedTuple):
    """One experiment.

    Attributes:
        what: what is measured, with the source. The help puts "Measure" before it.
        options: those that take several values; one row is measured for each combination of them.
        measure: called as measure(seed=..., trials=..., **one value of each option); gives a row's numbers.
        trials: how many by default, and what they are.
        figure: name of a function in `figures`, or None.
        check: called as `measure` is, without the seed, before any row is measured; refuses with a ValueError.
    """

    what: str
    options: dict[str, Option]
    measure: Callable[..., Row]
    trials: tuple[int, str]
    figure: str | None = None
    check: Callable[..., None] | None = None


def _pbs(trace: str, n: int, r: int, w: int, seed: int, trials: int) -> Row:
    from .pbs import TRACES, measure

    return measure(TRACES[trace], n=n, r=r, w=w, trials=trials, seed=seed).summary() | _paper(
        published.pbs(trace).get((r, w)) if n == 3 else None
    )


def _paper(numbers: dict[str, float] | None) -> Row:
    """The paper's numbers beside ours, where it has any."""
    return {"paper": numbers} if numbers else {}


def _chord_paths(nodes: int, seed: int, trials: int) -> Row:
    from .chord_ring import path_lengths

    path = path_lengths(nodes, keys_per_node=trials, seed=seed)
    ends = {f"p{percent}": path.percentile(percent) for percent in (1, 99)}
    return {"mean": round(path.mean, 3), **ends, "half_log2": round(log2(nodes) / 2, 3)}


def _chord_load(nodes: int, keys: int, virtual: int, seed: int, trials: int) -> Row:
    from .chord_ring import load

    measured = load(nodes, keys, virtual=virtual, rings=trials, seed=seed)
    ratios = {f"{name}_per_mean": getattr(measured, name) / measured.mean for name in ("p1", "p99", "largest")}
    return {name: round(value, 3) for name, value in {**ratios, "empty": measured.empty}.items()}


def _chord_failures(failed: float, nodes: int, seed: int, trials: int) -> Row:
    from .chord_churn import without_stabilisation
    from .chord_ring import failed_lookups

    lost, hops = failed_lookups(failed, nodes=nodes, keys=100 * trials, seed=seed)
    before = without_stabilisation(failed, nodes=min(nodes, 1000), lookups=trials, seed=seed)
    paper = {name: published.chord("without-stabilisation", name).get(failed) for name in ("hops", "timeouts")}
    return {
        "stabilised": {"failed_lookups": round(lost, 4), "hops": round(hops, 3)},
        "without_stabilisation": {"hops": round(before.hops, 3), "timeouts": round(before.timeouts, 3)},
    } | _paper({name: value for name, value in paper.items() if value is not None})


def _chord_churn(rules: str, rate: float, seed: int, trials: int) -> Row:
    from .chord_churn import churn

    old: dict[str, Any] = {"nodes": 500, "list_length": 1, "all_fingers": True, "retry": False}
    measured = churn(rate, hours=trials / 60, seed=seed, **(old if rules == "2001" else {}))
    per_10_000 = 10_000 * measured.failed / measured.lookups
    failed = published.chord(f"churn-{rules}", "failed").get(rate)
    return {
        "lookups": measured.lookups,
        "failed_per_10000": round(per_10_000, 2),
        "hops": round(measured.hops, 3),
        "timeouts": round(measured.timeouts, 3),
    } | _paper({} if failed is None else {"failed_per_10000": failed})


def _kademlia(nodes: int, k: int, seed: int, trials: int) -> Row:
    from .kademlia_hops import hops

    return {"mean": round(hops(nodes, k, lookups=trials, seed=seed).mean, 3)}


def _arcs(nodes: int, seed: int, trials: int) -> Row:
    from .placement import largest_arc, moved

    harmonic = sum(1 / i for i in range(1, nodes + 1))
    few = min(trials, 20)
    ring, modulo = moved(nodes, rings=few, seed=seed), moved(nodes, rings=few, modulo=True, seed=seed)
    return {
        "largest_arc_per_mean": round(largest_arc(nodes, rings=trials, seed=seed), 3),
        "harmonic": round(harmonic, 3),
        "moved_by_one_more": round(ring.share, 5),
        "one_of_n_plus_1": round(1 / (nodes + 1), 5),
        "moved_modulo": round(modulo.share, 5),
    }


def _bounded(nodes: int, keys: int, c: float, seed: int, trials: int) -> Row:
    from .placement import bounded_loads

    measured = bounded_loads(nodes, keys, c=c, rings=trials, seed=seed)
    return {**measured._asdict(), "extra_hops": round(measured.extra_hops, 4), "mean_load": keys / nodes}


def _gossip(nodes: int, direction: Any, seed: int, trials: int) -> Row:
    from .gossip import spread

    return {"rounds": round(spread(nodes, direction, trials=trials, seed=seed).mean, 3)}


def _rumours(k: int, direction: Any, interest: str, seed: int, trials: int) -> Row:
    from .gossip import rumour

    counts, loses = interest.split("-")
    measured = rumour(
        k, direction=direction, feedback=counts == "feedback", counter=loses == "counter", trials=trials, seed=seed
    )
    rounded = {name: float(f"{value:.4g}") for name, value in measured._asdict().items()}
    return rounded | _paper(published.rumours(direction, interest.replace("-", " and ")).get(k))


def _phi(threshold: float, mean: float, sd: float, window: int, loss: float, seed: int, trials: int) -> Row:
    from .phi import crossing, learn

    learned = learn(threshold, mean, sd, window=window, loss=loss, trials=trials, seed=seed)
    return {
        "crossed_at_ms": round(crossing(threshold, mean, sd), 6),
        "with_window_ms": round(learned.timeout, 6),
        "false_alarms": learned.false_alarms,
    } | _paper({"false_alarms": float(f"{10**-threshold:.4g}")})


def _swim(nodes: int, live: float, loss: float, helpers: int, seed: int, trials: int) -> Row:
    from . import swim

    periods = swim.periods_to_first_probe(nodes, live=live, trials=trials, seed=seed)
    alarms = periods * swim.false_alarms(nodes, loss, helpers, live=live, trials=10 * trials, seed=seed)
    paper = {
        "periods_to_first_probe": round(swim.expected_periods(nodes, live), 3),
        "false_alarms": round(swim.expected_false_alarms(loss, min(helpers, nodes - 2), live), 6),
    }
    return {"periods_to_first_probe": round(periods, 3), "false_alarms": round(alarms, 6)} | _paper(paper)


def _check_swim_news(nodes: int, trials: int, **_: object) -> None:
    if nodes * trials > 2_000_000:
        raise ValueError("this many servers and trials would take too long; --nodes times --trials must be at most "
                         "2,000,000")


def _swim_news(nodes: int, factor: float, pings: str, loss: float, seed: int, trials: int) -> Row:
    from .swim import news_arrivals, unrefuted

    arrivals = news_arrivals(nodes, regular=pings == "regular", loss=loss, trials=trials, seed=seed)
    return {
        "missed": round(int((arrivals > factor * log(nodes)).sum()) / trials, 4),
        "alarms_not_denied": round(unrefuted(arrivals), 4),
    } | _paper({} if loss else {"missed": float(f"{nodes ** (2 - 2 * factor):.3g}")})


def _two_choices(load: float, choices: int, servers: int, seed: int, trials: int) -> Row:
    from dslab.protocols.balancing.theory import limit_time

    from .two_choices import supermarket

    measured = supermarket(load, choices, servers, requests=1000 * trials, seed=seed)
    numbers = {**measured._asdict(), "limit": limit_time(load, choices)}
    return {name: round(value, 4) for name, value in numbers.items()}


def _check_two_choices(load: float, choices: int, servers: int, trials: int) -> None:
    from .two_choices import check_supermarket

    check_supermarket(load, choices, servers, 1000 * trials)


def _bins(bins: int, choices: int, seed: int, trials: int) -> Row:
    from .two_choices import fullest_bins

    fullest = fullest_bins(bins, choices, trials=trials, seed=seed)
    usual, times = fullest.most_common(1)[0]
    return {"usual_maximum": usual, "share": round(times / trials, 3), "lowest": min(fullest), "highest": max(fullest)}


def _check_bins(bins: int, choices: int, trials: int) -> None:
    from .two_choices import check_bins

    check_bins(bins, choices, trials)


def _one_of(*names: str) -> Callable[[str], str]:
    """An argument type: one of these names."""

    def convert(text: str) -> str:
        if text not in names:
            raise argparse.ArgumentTypeError(f"{text!r} is not one of {', '.join(names)}")
        return text

    return convert


def _choice(*names: str, usual: Sequence[str], about: str = "") -> Option:
    """An option whose help lists its values."""
    return Option(_one_of(*names), usual, about + ", ".join(names))


MILLION = 1_000_000
NODES = Option(whole_number(2, MILLION), (10_000,), "number of nodes")
KEYS = Option(whole_number(1, 10 * MILLION), (500_000,), "total number of keys")
LOSS = Option(number(0, 0.9), (0.0,), "probability that a message is lost")
EXPERIMENTS = {
    "pbs": Experiment(
        "how often a read returns stale data when read and write quorums need not overlap (Bailis et al. 2012, Table "
        "4)",
        {
            "trace": _choice("LNKD-SSD", "LNKD-DISK", "YMMR", "WAN", usual=("LNKD-DISK",),
                             about="latency distribution: "),
            "n": Option(whole_number(1, 100), (3,), "number of replicas"),
            "r": Option(whole_number(1, 100), (1,), "number of replies that a read waits for"),
            "w": Option(whole_number(1, 100), (1,), "number of acknowledgements that a write waits for"),
        },
        _pbs,
        (400_000, "number of writes, each followed by a read"),
        "figure_pbs",
    ),
    "chord-paths": Experiment(
        "how many hops a lookup takes in Chord (Stoica et al. 2001, Figure 10)",
        {"nodes": NODES._replace(usual=tuple(2**k for k in range(3, 15)))},
        _chord_paths,
        (100, "lookups per node"),
        "figure_paths",
    ),
    "chord-load": Experiment(
        "how evenly Chord spreads keys over its nodes, with and without virtual nodes (Stoica et al. 2001, Figures 8 "
        "and 9)",
        {
            "nodes": NODES,
            "keys": KEYS._replace(usual=(MILLION,)),
            "virtual": Option(whole_number(1, 1000), (1, 2, 5, 10, 20), "ring points per node"),
        },
        _chord_load,
        (5, "number of rings"),
        "figure_virtual_nodes",
    ),
    "chord-failures": Experiment(
        "how lookups in Chord are affected when many nodes fail at once (Stoica et al. 2001, Section 6.3; 2003, "
        "Table II)",
        {
            "failed": Option(number(0, 0.9), (0.0, 0.1, 0.2, 0.3, 0.4, 0.5), "fraction of nodes that fail"),
            "nodes": NODES,
        },
        _chord_failures,
        (10_000, "number of lookups; 100 times as many are run after stabilisation"),
        "figure_failures",
    ),
    "chord-churn": Experiment(
        "how many lookups in Chord fail while nodes keep joining and crashing (Stoica et al. 2001, Figure 12; "
        "2003, Table III)",
        {
            "rules": Option(_one_of("2001", "2003"), ("2003",), "protocol version: 2001 (no successor lists) or 2003"),
            "rate": Option(number(0, 1), (0.05, 0.2, 0.4), "joins per second, and failures per second"),
        },
        _chord_churn,
        (120, "simulated minutes"),
    ),
    "kademlia-hops": Experiment(
        "how many hops a lookup takes in Kademlia for different bucket sizes (Cai and Devroye 2013)",
        {
            "nodes": NODES._replace(usual=(256, 1024, 4096, 16_384)),
            "k": Option(whole_number(1, 100), (1, 8, 20), "bucket size"),
        },
        _kademlia,
        (100_000, "number of lookups"),
        "figure_hops",
    ),
    "consistent-hashing": Experiment(
        "how large the largest arc of a consistent-hashing ring is, and what share of the keys moves when a node "
        "joins (Karger et al. 1997)",
        {"nodes": NODES._replace(usual=(10, 100, 1000))},
        _arcs,
        (100, "number of rings"),
    ),
    "bounded-loads": Experiment(
        "how many extra hops consistent hashing needs if no node may hold more than c times the mean load (Mirrokni "
        "et al. 2018)",
        {
            "nodes": NODES._replace(usual=(1000,)),
            "keys": KEYS._replace(usual=(100_000,)),
            "c": Option(number(1.001, 100), (1.1, 1.25, 1.5, 2.0), "capacity as a multiple of the mean load"),
        },
        _bounded,
        (20, "number of rings"),
    ),
    "two-choices": Experiment(
        "the mean response time, as a multiple of the service time, when each request joins the shortest of a few "
        "randomly chosen queues (Mitzenmacher 2001)",
        {
            "load": Option(number(0.001, 0.999), (0.9,), "fraction of time that a server is busy"),
            "choices": Option(whole_number(1, MILLION), (2,), "number of distinct servers compared per request"),
            "servers": Option(whole_number(1, MILLION), (100,), "number of servers"),
        },
        _two_choices,
        (5_000, "number of requests, in thousands; it is multiplied by 20 when there is only one choice, and reduced "
                "at loads below 0.5"),
        check=_check_two_choices,
    ),
    "balls-into-bins": Experiment(
        "how many balls end up in the fullest of n bins when each of n balls goes into the emptiest of a few randomly "
        "chosen bins (Azar et al. 1994)",
        {
            "bins": Option(whole_number(1, 10 * MILLION), (256, 4096, 65_536), "number of bins, and of balls"),
            "choices": Option(whole_number(1, 100), (1, 2, 3), "number of bins compared per ball"),
        },
        _bins,
        (40, "number of trials"),
        check=_check_bins,
    ),
    "gossip": Experiment(
        "how many rounds of gossip it takes for an update to reach every node (Pittel 1987, Karp et al. 2000)",
        {
            "nodes": NODES._replace(usual=(100, 1000, 10_000)),
            "direction": _choice("push", "pull", "push-pull", usual=("push", "push-pull")),
        },
        _gossip,
        (200, "number of trials"),
    ),
    "rumours": Experiment(
        "how many of 1000 sites never hear a rumour before it dies out (Demers et al. 1987, Tables 1 to 3)",
        {
            "k": Option(whole_number(1, 50), (1, 2, 3, 4, 5), "the larger k is, the longer a site spreads a rumour"),
            "direction": _choice("push", "pull", usual=("push",)),
            "interest": _choice("feedback-counter", "feedback-coin", "blind-counter", "blind-coin",
                                usual=("feedback-counter", "blind-coin")),
        },
        _rumours,
        (100, "number of trials"),
        "figure_rumours",
    ),
    "phi": Experiment(
        "how long the phi accrual failure detector waits before it suspects a silent server, and how many false "
        "alarms it raises per heartbeat (Hayashibara et al. 2004)",
        {
            "threshold": Option(number(0.001, 300), (1.0, 2.0, 3.0, 5.0, 8.0, 12.0), "threshold for phi"),
            "mean": Option(number(0.001, 100 * MILLION), (100.0,), "mean gap between heartbeats, in ms"),
            "sd": Option(number(0, 100 * MILLION), (10.0,), "standard deviation of the gaps, in ms"),
            "window": Option(whole_number(2, MILLION), (1000,), "number of gaps used to estimate the mean and standard "
                                                                "deviation"),
            "loss": LOSS,
        },
        _phi,
        (MILLION, "number of heartbeats"),
    ),
    "swim": Experiment(
        "how many protocol periods pass before SWIM first pings a crashed server, and how often a running server is "
        "wrongly suspected in the same time (Das et al. 2002)",
        {
            "nodes": Option(whole_number(2, 1000 * MILLION), (10, 50, 500), "group size"),
            "live": Option(number(0.01, 1), (1.0,), "fraction of the other servers that are running"),
            "loss": LOSS._replace(kind=number(0, 1)),
            "helpers": Option(whole_number(0, 100), (3,), "number of servers asked to help when an ack is late"),
        },
        _swim,
        (200_000, "number of crashes; false alarms are measured over ten times as many periods"),
    ),
    "swim-news": Experiment(
        "how many servers miss an update that SWIM piggybacks on its pings, and how often a wrongly suspected server "
        "fails to refute the suspicion in time (Das et al. 2002)",
        {
            "nodes": Option(whole_number(2, 10_000), (50, 500), "group size"),
            "factor": Option(number(0.5, 10), (0.75, 1.0, 1.25), "each update is spread for VALUE * ln(nodes) periods"),
            "pings": Option(_one_of("regular", "random"), ("regular",),
                            "ping pattern: regular, or random as in the paper's formula"),
            "loss": LOSS,
        },
        _swim_news,
        (200, "number of trials"),
        check=_check_swim_news,
    ),
}


__all__ = ["EXPERIMENTS", "MILLION", "Experiment", "Option", "Row"]
