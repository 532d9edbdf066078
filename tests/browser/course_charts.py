"""One chart of each kind that the notebooks show. Stand-ins replace the services."""

from __future__ import annotations

import pytest

import dslab
from dslab import HistoryChart, Operation, puzzle
from dslab.lessons import forward_secrecy, nines, oauth, tls
from dslab.lessons.balancing.figure import draw_balancer
from dslab.lessons.tokens import bank, show_token
from dslab.protocols import failover, leases, retries
from dslab.protocols.shop.comparison import two_stores
from dslab.widgets.charts.chart import Chart
from tests.lessons.test_balancer_chart import made_up


def lines(kept, arrived):
    *whole, rest = (kept + arrived).split(b"\n")
    return whole, rest


def stolen_code():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_BROWSER", "none")
        return oauth.show_stolen_code()


CHARTS = {
    "nines": nines.show_long_chain,
    "stream": lambda: dslab.show_reads([b"add 100\n", b"add 250\n"], cuts=[5, 11], framing=lines),
    "history": lambda: HistoryChart(puzzle(4, 3).operations, initial="0", title="Three clients"),
    "violation": lambda: HistoryChart([Operation("c1", "write", "x", 1, None, 0, 9),
                                       Operation("c2", "read", "x", None, 1, 1, 3),
                                       Operation("c3", "read", "x", None, 0, 5, 7)], initial=0, title="Two reads"),
    "puzzle": lambda: HistoryChart(puzzle(3, 1).operations, initial="0", puzzle=True, title="Puzzle a"),
    "detector": lambda: dslab.show_detector(failover.recordings.five_minutes()),
    "leases": lambda: dslab.show_leases(leases.cases.paused),
    "cut": lambda: dslab.show_cut(two_stores(), cut_off="n3"),
    "balancer": lambda: Chart(lambda: [made_up(by="stand-in"), made_up(by="stand-in", seed=2)], draw_balancer),
    "storm": lambda: dslab.show_storm(retries.cases.slow_disk),
    "layers": lambda: dslab.show_layers(retries.layers.one_click),
    "handshake": tls.show_unchecked,
    "theft": forward_secrecy.show_recording,
    "token": lambda: show_token(bank.log_in("Ann", audience="photos", salary=5200), bank.BANK, switch="aud"),
    "oauth": stolen_code,
}
TIMELESS = {"nines", "puzzle", "token"}
