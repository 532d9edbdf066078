"""Every generated picture has a text equivalent that follows its data and keeps its secrets."""

import json
import re
from dataclasses import replace
from xml.etree import ElementTree

import pytest

import dslab
from dslab import HistoryChart, Lab, Operation, Prediction, Row, at, puzzle, simulate
from dslab.authoring.figures import WorkedRun
from dslab.authoring.figures.drawing import draw
from dslab.common.places import PACKAGE
from dslab.experiments import figures
from dslab.experiments.downtime_figures import figure_downtimes
from dslab.experiments.election_figures import figure_16
from dslab.lessons import nines, tls
from dslab.lessons.balancing.figure import draw_balancer
from dslab.lessons.tokens import bank, show_token
from dslab.protocols import chord, failover, leases, raft, retries, shared_memory
from dslab.protocols.shop.comparison import two_stores
from dslab.protocols.zookeeper import scenes
from dslab.view import read, storyboard
from dslab.widgets.charts.chart import Chart
from tests.lessons.test_balancer_chart import made_up

SVG, PNG = "image/svg+xml", "image/png"
LANES = {name: name for name in ("n1", "n2", "n3")}
NOTEBOOKS = sorted([*PACKAGE.parent.glob("notebooks/*.ipynb"), *PACKAGE.parent.glob("notebooks/workshops/*.ipynb")])


def description(svg):
    """The title is left out, because a seed in it would make any two runs differ."""
    return "\n".join(desc.text for desc in ElementTree.fromstring(svg).iterfind(".//{*}desc"))


def output_text(data, metadata):
    return description("".join(data[SVG])) if SVG in data else metadata.get(PNG, {}).get("alt", "")


def text_of(picture):
    return description(picture) if isinstance(picture, str) else output_text(*picture._repr_mimebundle_())


def with_slider_at_end(chart, is_high):
    slider = next(control for control in chart.chart["controls"] if control["kind"] == "Slider")
    chart.set(**{slider["name"]: slider["high" if is_high else "low"]})
    return chart


def add(memory):
    memory["x"] += 1


def crashed(k, **options):
    return Lab(raft.cluster(3), schedule=[at(10, "crash", node=f"n{k + 1}")], start=20, until=30, **options)


def election(k):
    return simulate(raft.cluster(3), seed=k, until=300)


def lookup(k):
    request = at(2_010, "request", command=("blues", "jazz")[k], to="n2")
    return Lab(chord.dht.ring(), schedule=[request], start=2_025, until=2_030)


# Each draws one kind of picture from the data numbered k, which is 0 or 1.
PICTURES = {
    "cluster": lambda k: crashed(k, picture="Cluster"),
    "lanes": lambda k: crashed(k, picture="Lanes"),
    "row": lambda k: Row(crashed(0), crashed(k)),
    "key frames": lambda k: storyboard(read(election(k))).svg,
    "guide": lambda k: Lab(raft.cluster(3 + 2 * k), guide=raft.guides.FIRST_MINUTE),
    "ring": lookup,
    "threads": lambda k: Lab(shared_memory.two_threads(add), schedule=shared_memory.in_order(f"t{k + 1}")),
    "worked run": lambda k: draw(WorkedRun(election(k), "Votes", lanes=LANES, messages={"Vote": "vote"})),
    "history": lambda k: HistoryChart([Operation("c1", "write", "x", 1, None, 0, 4 + k)]),
    "stream": lambda k: dslab.show_reads([b"add 100"], cuts=[3 + k]),
    "nines": lambda k: with_slider_at_end(nines.show_group(), k),
    "detector": lambda k: with_slider_at_end(dslab.show_detector(failover.recordings.five_minutes()), k),
    "leases": lambda k: with_slider_at_end(dslab.show_leases(leases.cases.paused), k),
    "layers": lambda k: with_slider_at_end(dslab.show_layers(retries.layers.one_click), k),
    "storm": lambda k: dslab.show_storm(retries.cases.slow_disk, fault=500 + 500 * k),
    "cut": lambda k: dslab.show_cut(two_stores(), cut_off=f"n{k + 1}"),
    "balancer": lambda k: Chart(lambda: [made_up(seed=k + 1)], draw_balancer),
    "sequence": lambda k: tls.show_handshake("uses its own certificate", check_name=bool(k)),
    "token": lambda k: show_token(bank.log_in(("Ann", "Bob")[k], audience="bank"), bank.BANK),
    "staleness plot": lambda k: figures.figure_pbs(["WAN"], trials=200, seed=k),
    "path plot": lambda k: figures.figure_paths([3, 4], seed=k),
    "load plot": lambda k: figures.figure_virtual_nodes([1, 2], nodes=20, keys=500, seed=k),
    "failure plot": lambda k: figures.figure_failures([0.2], lookups=20, seed=k),
    "hop plot": lambda k: figures.figure_hops([1], [5, 6], lookups=50, seed=k),
    "rumour plot": lambda k: figures.figure_rumours(1, trials=2, seed=k),
    "election plot": lambda k: figure_16(trials=3, seed=k, ranges=[(150, 300)]),
    "downtime plot": lambda k: figure_downtimes({"simulator": [100, 200 + k, 300], "etcd": "not installed"}),
}


@pytest.mark.slow
@pytest.mark.parametrize("kind", PICTURES)
def test_the_text_changes_with_the_data_and_only_then(kind):
    first, other, again = (text_of(PICTURES[kind](k)) for k in (0, 1, 0))
    assert first and other and first != other
    assert first == again


@pytest.mark.parametrize("path", NOTEBOOKS, ids=lambda path: path.stem)
def test_no_picture_in_a_shipped_output_lacks_a_text(path):
    lacking = [
        cell["id"]
        for cell in json.loads(path.read_text("utf-8"))["cells"]
        for output in cell.get("outputs", ())
        if any(mime.startswith("image/") for mime in output.get("data", ()))
        and not output_text(output["data"], output["metadata"])
    ]
    assert not lacking


@pytest.mark.parametrize("arguments", [(3, 1), (2, 2), (4, 3), (1, 4)])
def test_a_puzzle_can_be_rebuilt_from_its_text_which_says_nothing_else(arguments):
    given = puzzle(*arguments).operations
    *bars, question = text_of(HistoryChart(given, initial="0", puzzle=True)).splitlines()
    assert question == "Is there an order that makes this history linearizable?"
    form = r"(\w), from (\d+) (?:to (\d+)|onwards): (\w+) (read|write)s (\d+)(?:; no reply, .*never)?\."
    for index, (bar, op) in enumerate(zip(bars, given, strict=True)):
        letter, start, end, client, do, value = re.fullmatch(form, bar).groups()
        assert (letter, value) == ("ABCDEFGH"[index], op.result if do == "read" else op.argument)
        assert replace(op, process=client, do=do, invoked=int(start), completed=end and int(end)) == op


def test_a_still_of_a_small_cluster_shows_the_last_commands_and_counts_the_rest():
    schedule = [at(500 + 100 * i, "request", command=f"x={i}") for i in range(5)]
    reading = read(simulate(raft.cluster(3), seed=1, schedule=schedule, until=1200))
    svg = storyboard(reading, only=len(reading.events) - 1).svg
    assert [svg.count(f">{text}</text>") for text in ("+2", "x=1", "x=2", "x=3", "x=4")] == [3, 0, 3, 3, 3]
    assert "n2's log after entry 2: entry 3 from term 1" in description(svg)


def test_a_still_tells_sides_and_logs_but_no_commit_while_a_prediction_is_open():
    schedule = [at(500, "request", command="x=1"), at(900, "partition", groups=[["n1"], ["n2", "n3"]])]
    reading = read(simulate(raft.cluster(3), seed=1, schedule=schedule, until=910))
    told, asked = (
        description(storyboard(reading, asking=asking, only=len(reading.events) - 1).svg) for asking in (False, True)
    )
    assert "n2's log: entry 1 from term 1, committed up to entry 1." in told
    assert "n2's log: entry 1 from term 1." in asked and "commit" not in asked
    assert "One side of the partition: n2, n3." in asked and "n3: leader, term 1" in asked


def test_a_still_tells_zookeepers_tree():
    assert "/lock (c1)" in text_of(Lab(**scenes.crashed_holder()))


@pytest.mark.slow
def test_a_chart_keeps_the_predicted_number_to_itself():
    _, (_, service), (_, server), *_ = nines.show_long_chain().drawing.table
    asked = text_of(nines.show_long_chain(predict=Prediction(**nines.questions.TEN_SERVERS)))
    assert server in asked and service not in asked
