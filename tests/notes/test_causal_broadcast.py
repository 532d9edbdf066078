"""The runs and numbers of part 1.8, and its claims against oracles that read no stamp."""

from itertools import combinations, permutations
from random import Random

import networkx as nx
import pytest

from dslab import at, check_trace, simulate
from dslab.protocols import causal_delivery, chat
from dslab.protocols.causal_delivery import Peer, Relaying, cases, questions, theory, variants
from dslab.protocols.offers import offer
from dslab.view import narrate, read
from tests.protocols import random_clocks

pytestmark = pytest.mark.slow
every_size = pytest.mark.parametrize("nodes", range(3, 7))


def run(system, *schedule, seed=1):
    return simulate(system, seed=seed, schedule=schedule, until=10_000)


def texts(trace, peer, field="window"):
    return [line["text"] for line in trace.state_at(len(trace) - 1)[peer][field]]


def stamps(trace):
    return {m.fields["text"]: list(m.fields["stamp"]) for m in trace.messages}


def test_held_messages_do_not_count_in_a_stamp():
    system, asked = causal_delivery.cluster(script=cases.WHILE_HOLDING), questions.STAMP_WHILE_HOLDING
    trace = simulate(system, seed=1, schedule=cases.SLOW_QUESTION, until=asked["reveal"])
    assert texts(trace, "Cem", "held") == ["Yes!", "Where?"]
    assert (asked["right"], str(stamps(trace)["Hello"])) in [option[:2] for option in asked["options"]]
    assert texts(run(system, *cases.SLOW_QUESTION, at(120, "drop", message=1)), "Cem") == ["Hello"]


@pytest.mark.parametrize(("peer", "right"), [(Relaying, True), (theory.SkipsOthers, False)])
def test_the_oracle_judges_the_peers_of_the_proof(peer, right):
    assert (not any(random_clocks.causal(seed, peer)[1] for seed in range(20))) == right


@pytest.mark.parametrize(("peer", "agree"), [(Relaying, True), (Peer, False)])
def test_correct_peers_agree_after_a_crash_only_if_they_relay(peer, agree):
    def agrees(seed):
        system = causal_delivery.cluster(peer, script=chat.cases.random_script(seed, 8), latency=(5, 200))
        trace = run(system, at(0, "link", source="Ada", target="Cem", loss=0.5),
                    at(Random(seed).randint(50, 600), "crash", node="Ada"), seed=seed)
        assert len(trace.messages) <= 3 * 2 * len(stamps(trace))
        return sorted(texts(trace, "Ben")) == sorted(texts(trace, "Cem"))

    assert all(map(agrees, range(30))) == agree


def test_the_vectors_of_problem_3():
    graph = nx.DiGraph([("a1", "a2"), ("a1", "b1"), ("b1", "b2"), ("b2", "c2"), ("c1", "c2")])
    pasts = ["".join(nx.ancestors(graph, event)) + event for event in sorted(graph)]
    assert [[past.count(peer) for peer in "abc"] for past in pasts] == [
        [1, 0, 0], [2, 0, 0], [1, 1, 0], [1, 2, 0], [0, 0, 1], [1, 2, 2]]


@pytest.mark.parametrize(("peer", "b_at_cem"), [(Peer, 9), (variants.ByAuthor, 4)])
def test_the_times_of_problem_1(peer, b_at_cem):
    script = (chat.Cue("Ada", "a", 1), chat.Cue("Ben", "b", 3), chat.Cue("Cem", "c", 5))
    trace = run(causal_delivery.cluster(peer, script=script, latency=1),
                at(0, "link", source="Ada", target="Cem", latency=8),
                at(0, "link", source="Ben", target="Ada", latency=5))
    times = {name: {} for name in chat.PEERS}
    for world in trace.states():
        for line in getattr(world.changed, "window", []):
            times[world.changed.id].setdefault(line.text, world.time_us // 1000)
    assert times == {"Ada": {"a": 1, "c": 6, "b": 8}, "Ben": {"a": 2, "b": 3, "c": 6},
                     "Cem": {"c": 5, "a": 9, "b": b_at_cem}}


def explained(operations, graph):
    """Whether some order of the operations follows the graph's paths, and gives each read the latest value."""
    def legal(order):
        values = {}
        for _, kind, variable, value in order:
            if kind == "w":
                values[variable] = value
            elif values.get(variable, "0") != value:
                return False
        return not any(nx.has_path(graph, later, earlier) for earlier, later in combinations(order, 2))

    return any(map(legal, permutations(operations)))


@pytest.mark.parametrize(("history", "expected"), [
    ("Awx1 Awx2 Brx2 Brx1", (False, False, False)),
    ("Awx1 Brx1 Bwy1 Cry1 Crx0", (True, False, False)),
    ("Awx1 Arx2 Bwx2 Brx1", (True, True, False))])
def test_the_stores_of_problem_5(history, expected):
    """An operation is written as its process, r or w, its variable and its value."""
    operations = history.split()
    own = nx.empty_graph(operations, nx.DiGraph)
    own.add_edges_from((a, b) for a, b in combinations(operations, 2) if a[0] == b[0])
    causes = own.copy()
    causes.add_edges_from((a, b) for a, b in permutations(operations, 2) if a[1] == "w" and a[2:] == b[2:])
    views = [[step for step in operations if step[0] == process or step[1] == "w"] for process in "ABC"]
    fifo, causal = (all(explained(view, graph) for view in views) for graph in (own, causes))
    assert (fifo, causal, explained(operations, own)) == expected


@every_size
def test_the_playground_holds_back_what_depends_on_a_lost_copy(nodes):
    system = offer("causal_delivery").system(nodes)
    for copy in list(run(system).messages)[:nodes - 1]:
        assert texts(run(system, at(0, "drop_next", source=copy.source, target=copy.target)), copy.target, "held")


@every_size
@pytest.mark.parametrize("variant", [None, *offer("causal_delivery").variants])
def test_each_variant_of_the_playground_fails_without_a_fault(variant, nodes):
    verdicts = check_trace(run(offer("causal_delivery").system(nodes, variant)))
    assert any(verdict.status == "violated" for verdict in verdicts) == bool(variant)


@every_size
def test_a_request_is_written_once_and_reaches_every_window(nodes):
    trace = run(causal_delivery.group(nodes), at(50, "request", command="Hi", to="Ben"))
    for peer in trace.servers:
        assert [text for text in texts(trace, peer) if "Hi" in text] == ["Hi from Ben"]
    assert "Ben writes “Hi from Ben”" in [said[0] for said in narrate(read(trace)).values()]


def test_retries_of_a_request_keep_clocks_and_windows_in_step():
    trace = run(causal_delivery.group(4, messages=0), at(0, "link", source="*", target="c1", loss=1),
                at(1, "request", command="Hi"))
    for peer in trace.servers:
        assert len(texts(trace, peer)) == 4
        assert list(trace.state_at(len(trace) - 1)[peer]["clock"]) == [1, 1, 1, 1]
