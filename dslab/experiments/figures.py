"""Figures of the storage experiments: lines are measured here, open markers are the papers' own numbers."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import contextmanager
from math import log2
from typing import Any

from . import published
from .chord_churn import without_stabilisation
from .chord_ring import load, path_lengths
from .election_figures import LOOKS
from .gossip import rumour
from .kademlia_hops import hops
from .pbs import TRACES, measure
from .plot_style import INK, STYLE

PAPER = {"linestyle": "none", "markerfacecolor": "none", "markersize": 7, "zorder": 3, "clip_on": False}


@contextmanager
def _panels(number: int, note: str) -> Any:
    """A figure with panels side by side, and a line below that says what is whose."""
    import matplotlib.pyplot as plt

    from .described_figure import DescribedFigure

    with plt.style.context(STYLE):
        figure, axes = plt.subplots(
            1, number, figsize=(8.5 if number > 1 else 7, 4.2), squeeze=False, layout="constrained",
            FigureClass=DescribedFigure,
        )
        yield figure, axes[0]
        for axis in axes[0]:
            axis.grid()
        lines, labels = axes[0][0].get_legend_handles_labels()
        if lines:
            figure.legend(lines, labels, loc="outside upper center", ncols=len(lines))
        figure.supxlabel(note, fontsize=11, x=0.02, ha="left")
        plt.close(figure)  # whoever asked for it shows it, once


def _from_zero(axis: Any) -> None:
    """Starts the y axis at 0 and leaves room for the highest marker."""
    axis.set_ylim(0, 1.08 * axis.dataLim.y1)


def figure_pbs(
    traces: Sequence[str] = ("LNKD-SSD", "LNKD-DISK", "YMMR", "WAN"), *, trials: int = 100_000, seed: int = 1
) -> Any:
    """Plots the probability that a read sees a write against the time since its commit, for N = 3 and R = W = 1.

    Args:
        traces: the latency distributions to simulate, as keys of `dslab.experiments.pbs.TRACES`.
        trials: how many writes, each followed by a read, are simulated per distribution.
        seed: any integer from 0.

    Returns:
        A matplotlib Figure; the markers are the times that Bailis et al. (2012) report for a probability of 99.9%.
    """
    import numpy as np

    with _panels(1, "Lines: this simulation. Markers: Bailis et al. 2012, table 4, 99.9 %.") as (figure, (axis,)):
        for name, (colour, style, marker) in zip(traces, LOOKS, strict=False):
            measured = measure(TRACES[name], trials=trials, seed=seed)
            after = [10 ** (step / 20) for step in range(-20, 71)]
            seen = [100 * measured.consistent(ms) for ms in after]
            axis.plot(after, seen, color=colour, linestyle=style, label=name)
            paper = published.pbs(name).get((1, 1))
            if paper:
                axis.plot(paper["t_visibility_ms"], 99.9, color=colour, marker=marker, **PAPER)
        axis.set(xscale="log", xlabel="time from the commit to the start of the read (ms)")
        # Each further nine gets the same room, so that 99.9 % stands apart from 100 %.
        axis.set_yscale("function", functions=(lambda y: -np.log10(np.maximum(100 - y, 1e-4)), lambda y: 100 - 0.1**y))
        axis.set(ylabel="reads that see the write (%)", ylim=(0, 99.99), yticks=(0, 50, 90, 99, 99.9, 99.99))
        axis.yaxis.set_major_formatter("{x:g}")
        axis.xaxis.set_major_formatter("{x:g}")
    return figure


def figure_paths(exponents: Sequence[int] = range(3, 14), *, keys_per_node: int = 20, seed: int = 1) -> Any:
    """Returns a figure of a Chord lookup's hops against the ring's size, with the 1st and 99th percentiles.

    Args:
        exponents: the ring sizes as powers of two, so 10 means 1,024 nodes.
        keys_per_node: the number of lookups per node.
        seed: any integer from 0.
    """
    measured = [path_lengths(2**k, keys_per_node=keys_per_node, seed=seed) for k in exponents]
    with _panels(1, "Bars: 1st to 99th percentile. Marker: Stoica et al. 2001, 6.2.") as (
        figure,
        (axis,),
    ):
        sizes, means = [path.nodes for path in measured], [path.mean for path in measured]
        low, high = (
            [abs(path.percentile(percent) - path.mean) for path in measured] for percent in (1, 99)
        )
        axis.errorbar(sizes, means, (low, high), color=LOOKS[0][0], marker="o", markersize=4, capsize=3, label="mean")
        for line, name in zip(axis.lines, ("mean", "1st percentile", "99th percentile"), strict=True):
            line.set_label(f"_ the {name}")
        axis.plot(sizes, [log2(size) / 2 for size in sizes], color=INK, linestyle=":", label="half of log2 N")
        paper = published.chord("paths", "middle")
        axis.plot(paper.keys(), paper.values(), color=INK, marker="D", label="paper", **PAPER)
        axis.set(xscale="log", xlabel="nodes N", ylabel="hops")
        _from_zero(axis)
    return figure


def figure_virtual_nodes(
    points: Sequence[int] = (1, 2, 5, 10, 20), *, nodes: int = 10_000, keys: int = 1_000_000, seed: int = 1
) -> Any:
    """Returns a figure of the number of keys per node against the number of points that each node has on the ring.

    Args:
        points: the numbers of points (virtual nodes) per node to compare.
        nodes, keys: the numbers of nodes and keys on the ring.
        seed: any integer from 0.
    """
    measured = [load(nodes, keys, virtual=number, rings=1, seed=seed) for number in points]
    with _panels(1, "Lines: this simulation. Markers: Stoica et al. 2001, Figure 9.") as (figure, (axis,)):
        for name, (colour, style, marker) in zip(("p1", "p99"), LOOKS, strict=False):
            label = "1st percentile" if name == "p1" else "99th percentile"
            line = [getattr(one, name) / one.mean for one in measured]
            axis.plot(points, line, color=colour, linestyle=style, label=label)
            paper = published.chord("virtual-nodes", name)
            axis.plot(paper.keys(), paper.values(), color=colour, marker=marker, **PAPER)
        axis.set_xticks(points)
        axis.axhline(1, color=INK, linewidth=0.8)
        axis.set(xlabel="ring points per node", ylabel="keys per node / mean", ylim=(-0.1, None))
    return figure


def figure_failures(
    shares: Sequence[float] = (0, 0.1, 0.2, 0.3, 0.4, 0.5), *, lookups: int = 2_000, seed: int = 1
) -> Any:
    """Returns a figure of the hops and timeouts of Chord lookups just after many nodes have failed at once.

    Args:
        shares: the fractions of the nodes that fail.
        lookups: the number of lookups for each fraction.
        seed: any integer from 0.
    """
    measured = [without_stabilisation(share, lookups=lookups, seed=seed) for share in shares]
    with _panels(2, "1000 nodes, 20 successors each. Markers: Stoica et al. 2003, table II.") as (figure, axes):
        for axis, name, (colour, style, marker) in zip(axes, ("hops", "timeouts"), LOOKS, strict=False):
            axis.plot(shares, [getattr(one, name) for one in measured], color=colour, linestyle=style)
            paper = published.chord("without-stabilisation", name)
            axis.plot(paper.keys(), paper.values(), color=colour, marker=marker, **PAPER)
            axis.set(xlabel="fraction of nodes that failed", ylabel=f"mean {name} per lookup")
            _from_zero(axis)
    return figure


def figure_hops(
    sizes: Sequence[int] = (1, 8, 20),
    exponents: Sequence[int] = (8, 10, 12, 14),
    *,
    lookups: int = 20_000,
    seed: int = 1,
) -> Any:
    """Returns a figure of the hops of a Kademlia lookup against the size of the network, for several bucket sizes.

    Args:
        sizes: the bucket sizes.
        exponents: the network sizes as powers of two, so 10 means 1,024 nodes.
        lookups: the number of lookups for each point.
        seed: any integer from 0.
    """
    with _panels(1, "One greedy path through full buckets.") as (figure, (axis,)):
        nodes = [2**exponent for exponent in exponents]
        for k, (colour, style, marker) in zip(sizes, LOOKS, strict=False):
            line = [hops(size, k, lookups=lookups, seed=seed).mean for size in nodes]
            axis.plot(nodes, line, color=colour, linestyle=style, marker=marker, label=f"k = {k}")
        axis.plot(nodes, [log2(size) / 2 for size in nodes], color=INK, linestyle=":", label="half of log2 N")
        axis.set(xscale="log", xlabel="nodes N", ylabel="mean hops")
        _from_zero(axis)
    return figure


def figure_rumours(most: int = 5, *, trials: int = 50, seed: int = 1) -> Any:
    """Returns a figure of how many sites a rumour misses and how many messages it costs, for several values of k.

    A site stops spreading the rumour either after k calls to sites that already knew it, or with probability 1/k after
    any call. The figure has a curve for each of these rules.

    Args:
        most: the largest k to plot. The higher k is, the longer a site keeps spreading the rumour.
        trials: the number of rumours simulated for each point.
        seed: any integer from 0.
    """
    kinds = {"feedback and counter": (True, True), "blind and coin": (False, False)}
    with _panels(2, "1000 sites, push. Markers: Demers et al. 1987, tables 1 and 2.") as (figure, axes):
        for (kind, (feedback, counter)), (colour, style, marker) in zip(kinds.items(), LOOKS, strict=False):
            ks = range(1, most + 1)
            measured = [rumour(k, feedback=feedback, counter=counter, trials=trials, seed=seed) for k in ks]
            paper = published.rumours("push", kind)
            for axis, name in zip(axes, ("residue", "messages"), strict=True):
                axis.plot(ks, [getattr(one, name) for one in measured], color=colour, linestyle=style, label=kind)
                line = [numbers[name] for numbers in paper.values()]
                axis.plot(list(paper), line, color=colour, marker=marker, **PAPER)
                axis.set(xlabel="k", xticks=list(ks))
        axes[0].set(yscale="log", ylabel="fraction of sites never reached")
        axes[1].set(ylabel="messages per site")
    return figure


__all__ = [
    "figure_failures",
    "figure_hops",
    "figure_paths",
    "figure_pbs",
    "figure_rumours",
    "figure_virtual_nodes",
]
