"""One chart of each kind that the notebooks show. Stand-ins replace the services."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

import dslab
from dslab import HistoryChart, Operation, Trace, ZooKeeperLab, puzzle
from dslab.lessons import forward_secrecy, nines, oauth, tls
from dslab.lessons.balancing.figure import draw_balancer
from dslab.lessons.clusters import lab as cluster_lab
from dslab.lessons.kafka import lessons as kafka
from dslab.lessons.kafka.figure import draw_cluster
from dslab.lessons.tokens import bank, show_token
from dslab.lessons.zookeeper import lab as zookeeper_lab
from dslab.lessons.zookeeper import recipes
from dslab.protocols import failover, leases, retries
from dslab.protocols.shop.comparison import two_stores
from dslab.widgets.charts.chart import Chart
from tests.lessons.test_balancer_chart import made_up

RECORDED = Path(kafka.__file__).parent / "recorded"


def lines(kept, arrived):
    *whole, rest = (kept + arrived).split(b"\n")
    return whole, rest


def queue_of_five():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_ZOOKEEPER", "none")
        patch.setattr(zookeeper_lab, "_STEP", 0)
        with ZooKeeperLab(chart=False) as lab:
            for number in range(1, 6):
                lab.start(f"c{number}", recipes.library_lock, lines=1, session=60)
            lab.write("c1")
    return dslab.show_recording(lab.trace)


def six_orders():
    """The stand-in has one broker and three partitions; the tallest run of the lectures has three and four."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_KAFKA", "none")
        patch.setattr(cluster_lab, "display", (shown := []).append)
        kafka.show_six_orders()
    run, brokers = shown[0].data, ("b1", "b2", "b3")
    moments = []
    for now in run.moments:
        logs = {name: one._replace(copies=dict.fromkeys(brokers, len(one.entries)), in_sync=brokers)
                for name, one in now.partitions.items()}
        if "orders 2" in logs:
            logs["orders 3"] = logs["orders 2"]._replace(name="orders 3")
        moments.append(now._replace(partitions=logs, brokers=dict.fromkeys(brokers, "up")))
        if now.node == "orders 2":
            moments.append(moments[-1]._replace(node="orders 3"))
    return Chart(lambda: run._replace(moments=tuple(moments)), draw_cluster)


def stolen_code():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("DSLAB_BROWSER", "none")
        return oauth.show_stolen_code()


def recorded(name):
    trace = json.loads((RECORDED / f"{name}.json").read_text("utf-8"))["trace"]
    return dslab.show_recording(Trace.from_json(json.dumps(trace)))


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
    "ensemble": queue_of_five,
    "partitions": six_orders,
    "replicas": lambda: recorded("crash_the_leader-acks-1"),
    "transaction": lambda: recorded("crash_in_a_transaction"),
}
TIMELESS = {"nines", "puzzle", "token"}
