"""A contested value has one colour and is named in words. The names of the declarations stay free."""

import copy
import pickle
import re

import pytest

from dslab import System, at, consistent_hashing, explore, paxos, pbft, quorum, simulate, total_order, transfer
from dslab.check.invariants import check_trace, first_violation
from dslab.protocols import anti_entropy, chain, kafka
from dslab.sim import Node, NodeError, message
from dslab.sim.staging import Staging
from dslab.view.captions import Wording, wording
from dslab.view.gloss import message_classes
from dslab.view.lanes import lay_out
from dslab.view.scene import read, scene_at
from dslab.view.sentences.quorums import version_words
from dslab.view.still.canvas import Canvas
from dslab.view.still.captions import Lettering
from dslab.view.still.picture import FRAME, cluster, draw_cluster
from dslab.view.tints import Tints
from tests.view.own_names import NAMES, SUBCLASS, USES, program


def run(system, **options):
    trace = simulate(system, **{"seed": 1, **options})
    words = wording(trace, system)
    return trace, words, Tints(trace, words)


def saved_words(trace, words, event):
    reading = read(trace)
    svg = cluster(reading, scene_at(reading, event), event, frozenset(), declared=words)
    return " ".join(re.findall(r">([^<]+)</text>", svg))


def test_values_are_numbered_as_they_appear_in_whatever_order_one_asks():
    writes = [at(100 * i, "request", client="c1", command=f"x={value}") for i, value in enumerate("gfgedcba")]
    trace, words, tints = run(quorum.cluster(), schedule=writes, until=1000)
    replies = [record for record in trace.messages if record.type == "ClientReply"]
    assert [tints.of_message(record) for record in reversed(replies)] == [1, 6, 5, 4, 3, 1, 2, 1]
    assert words.label(replies[1]) == "reply f"
    assert tints.of_node("n1", trace.state_at(replies[1].sent_event)["n1"]) == 2


def test_a_quorum_names_those_who_counted_and_no_late_answer():
    trace, words, _ = run(quorum.cluster(), schedule=[at(0, "request", command="x=5", to="n1")], until=200)
    first, _late = sorted((m for m in trace.messages if m.type == "Stored"), key=lambda m: m.end_event)
    state = trace.state_at(len(trace) - 1)["n1"]
    assert words.parts("n1", state, on_lanes=True) == [f"acks 2 of 2: n1, {first.source}", "holds x=5"]


def test_islands_show_a_quorum_only_while_its_operation_is_open():
    slow = [at(25, "link", source="n1", target=replica, latency=100) for replica in ("n2", "n3")]
    fast = [at(40, "link", source="n1", target=replica, latency=10) for replica in ("n2", "n3")]
    write = at(0, "request", client="c1", command="x=5", to="n1")
    read = at(40, "request", client="c2", command="x", to="n1")
    trace, words, _ = run(quorum.cluster(clients=2, latency=10), schedule=[write, *slow, *fast, read], until=400)
    written, was_read = (operation["completed"] for operation in trace.history)
    assert was_read < written
    assert words.parts("n1", trace.state_at(was_read)["n1"]) == ["acks 1 of 2: n1", "holds x=5"]
    assert words.parts("n1", trace.state_at(written)["n1"]) == ["holds x=5"]


def test_a_label_has_a_version_as_sentences_have_it():
    trace, words, _ = run(quorum.cluster(), schedule=[at(0, "request", command="x=5", to="n1")], until=200)
    write = next(m for m in trace.messages if m.type == "Write")
    assert words.label(write).endswith(version_words(write.fields["version"]).strip("`"))


def test_rival_values_keep_their_colours_through_a_duel():
    duel = paxos.cases.duel(8)
    trace, _, tints = run(paxos.cases.stage(), schedule=duel.schedule, until=duel.until)
    assert {(m.source, tints.of_message(m)) for m in trace.messages if m.type == "Accept"} == {("p1", 1), ("p2", 2)}


def test_a_proposer_takes_the_colour_of_the_value_that_it_adopts():
    rounds = [at(time, "timeout", node=name, timer="propose") for time, name in ((10, "p1"), (100, "p2"))]
    cuts = [at(1, "cut", source="p1", target="p2")]
    trace, _, tints = run(paxos.cases.stage(), schedule=[*cuts, *rounds], until=200)
    assert [tints.of_node("p2", trace.state_at(event)["p2"]) for event in (10, len(trace) - 1)] == [2, 1]
    assert {(m.source, tints.of_message(m)) for m in trace.messages if m.type == "Accept"} == {("p1", 1), ("p2", 1)}


def test_an_outcome_has_one_colour_whichever_comes_first():
    colours = set()
    for schedule in ([], [at(0, "crash", node="n3")]):
        trace, _, tints = run(transfer.bank(), schedule=schedule, until=1000)
        state = trace.state_at(len(trace) - 1)["n1"]
        colours.add((state["state"], tints.of_node("n1", state)))
    assert colours == {("committed", 3), ("aborted", 2)}


def test_equal_stores_have_one_colour_in_whatever_order_they_were_filled():
    writes = [at(0, "request", client=f"c{i}", command=f"{key}=1", to=f"n{i}") for i, key in ((1, "x"), (2, "y"))]
    trace, _, tints = run(anti_entropy.cluster(2, clients=2), schedule=writes, until=500)
    early, late = trace.state_at(trace.history[1]["completed"]), trace.state_at(len(trace) - 1)
    assert list(late["n1"]["store"]) != list(late["n2"]["store"])
    assert [len({tints.of_node(node, state[node]) for node in ("n1", "n2")}) for state in (early, late)] == [2, 1]


def test_a_saved_chain_is_a_row_under_its_master():
    trace, words, _ = run(chain.cluster(), until=300)
    scene = scene_at(read(trace), len(trace) - 1)
    spots, _ = draw_cluster(Canvas(FRAME), scene, [], Lettering(words, None, False))
    row = [spots[name] for name in ("n1", "n2", "n3")]
    assert row == sorted(row) and {spot.y > spots["m"].y for spot in row} == {True}


def test_the_empty_appends_of_kafkas_controllers_are_heartbeats():
    reading = read(simulate(kafka.cluster(), seed=1, until=300))
    classify = message_classes(reading, frozenset())
    assert {classify(m)[0] for m in reading.messages if m.fields.get("entries") == []} == {"heartbeat"}


@message
class Sync:
    entries: list
    term: int


@message
class HeartbeatMissed:
    pass


@pytest.mark.parametrize(("shown", "is_hidden"), [((), False), (("election",), False), (("log",), True)])
def test_only_a_server_with_a_log_sends_heartbeats_without_saying_so(shown, is_hidden):
    class Mine(Node):
        shown_as = shown

        def on_start(self):
            self.broadcast(Sync([], 1))
            self.broadcast(HeartbeatMissed())

        def on_sync(self, sender, m): ...
        def on_heartbeat_missed(self, sender, m): ...

    trace, words, _ = run(System(Mine, 2), until=100)
    reading = read(trace)
    assert lay_out(reading, words, len(trace) - 1).steps[-1].omitted == 2 * is_hidden
    classify = message_classes(reading, frozenset())
    assert {m.type for m in reading.messages if classify(m)[0] == "heartbeat"} == ({"Sync"} if is_hidden else set())


def test_lie_and_truth_differ_in_words_and_colour():
    case = pbft.cases.TWO_LIARS
    system = pbft.cluster(case.nodes, clients=case.clients)
    trace, words, tints = run(system, seed=case.seed, schedule=case.schedule, until=100)
    prepares = [m for m in trace.messages if m.type == "Prepare" and words.subject(m) == "1"]
    assert {(words.label(m), tints.of_message(m)) for m in prepares} == {("Prepare 1: x=1", 1), ("Prepare 1: y=2", 2)}
    broken = first_violation(trace, trace.always)
    states = trace.state_at(broken.event)
    seen = {(words.parts(n, states[n], "1")[-1][-6:], tints.of_node(n, states[n], "1")) for n in broken.violation.nodes}
    assert seen == {("1: x=1", 1), ("1: y=2", 2)}


def test_saved_islands_show_the_contested_number_and_not_the_newest():
    case = pbft.cases.TWO_LIARS
    system = pbft.cluster(case.nodes, clients=case.clients)
    trace, words, _ = run(system, seed=case.seed, schedule=case.schedule, until=200)
    assert "2" in trace.state_at(len(trace) - 1)["n3"]["slots"]
    saved = saved_words(trace, words, len(trace) - 1)
    assert "executed #1: x=1" in saved and "executed #1: y=2" in saved


def test_replicas_that_are_merely_behind_contest_no_number():
    trace, _, tints = run(pbft.cluster(4, clients=2), schedule=pbft.cases.lies_of([]), until=100)
    reading = read(trace)
    assert {tints.contested_subject(scene_at(reading, event.id)) for event in trace.events} == {None}


def test_a_saved_ring_counts_the_keys_that_have_moved():
    case = consistent_hashing.cases.ONE_MORE
    system = consistent_hashing.cluster(case.nodes, clients=case.clients, absent=["n6"])
    trace, words, _ = run(system, schedule=case.schedule, until=3900)
    got = trace.state_at(len(trace) - 1)["n6"]["keys"]
    assert re.findall(r"(\d+) keys moved", saved_words(trace, words, len(trace) - 1)) == [str(len(got))]
    assert "moved" not in saved_words(trace, words, next(event.id for event in trace.events if event.kind == "join"))


def test_saved_islands_list_each_delivery_once():
    trace, words, _ = run(total_order.cluster(2), until=200)
    assert saved_words(trace, words, len(trace) - 1).count("+50") == 2


def test_a_comma_in_a_condition_does_not_split_a_caption():
    words = Wording({"n1": ["{votes=n1, n2?}both, done", "waits"]}, {})
    assert [words.parts("n1", {"votes": votes}) for votes in (["n1"], ["n1", "n2"])] == [["waits"], ["both", "done"]]


@pytest.mark.parametrize("wrong", [{"picture": "lanes"}, {"tints": "{value}"}, {"labels": {paxos.Prepare: "ask"}}])
def test_a_wrong_staging_is_named(wrong):
    class Mine(Node):
        staging = Staging(**wrong)

    with pytest.raises(NodeError, match=f"Mine.staging has {next(iter(wrong))}="):
        run(System(Mine, 1), until=1)


def test_a_staging_may_give_nodes_a_fixed_tint():
    system = paxos.cluster()
    first, second, third = system.servers[:3]
    system.staging = Staging(tints={first: "boss", second: "worker", third: "worker"})
    _, _, tints = run(system, until=100)
    assert 0 != tints.of_node(first, {}) != tints.of_node(second, {}) == tints.of_node(third, {}) != 0


def test_a_tint_for_an_unknown_name_gets_a_warning():
    system = System(Node, 2)
    system.staging = Staging(tints={"N1": "boss", "n2": "worker", "ClientReply": "{result}"})
    with pytest.warns(UserWarning, match="names 'N1', which is neither") as seen:
        run(system, until=1)
    assert len(seen) == 1


def test_a_staging_may_tint_a_node_that_only_a_larger_system_has(recwarn):
    system = System(Node, 2)
    system.staging = Staging(tints={"n5": "worker", "backup": "spare"})
    _, words, _ = run(system, until=1)
    assert not recwarn.list
    assert not words.message_tints, "the arrows would lose their senders' colours"


def test_wording_is_still_a_pair_and_its_copies_are_whole():
    trace, words, _ = run(transfer.bank(), until=100)
    captions, labels = words
    assert words._asdict() == {"captions": captions, "labels": labels}
    for twin in (copy.deepcopy(words), pickle.loads(pickle.dumps(words))):
        assert (twin.roles["n1"], twin.picture) == ("coordinator", "Lanes")
    assert not any(name in trace.to_json() for name in NAMES)


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("use", USES)
def test_the_name_of_a_declaration_is_free(name, use):
    def is_intact(world):
        server = world.nodes["n1"]
        assert server.got in ([], ["own", "{default}"])
        assert use == "method" or getattr(server, name) == "own"

    defined = {"__name__": "__main__"}
    exec(program(name, use), defined)
    system = System(defined["Server"], 2, always=[is_intact])
    trace, words, _ = run(system, until=50)
    assert trace.state_at(len(trace) - 1)["n2"]["got"] == ["own", "{default}"]
    assert [verdict.status for verdict in check_trace(trace)] == ["held"]
    assert not words.message_tints and not words.message_subjects
    assert ["own"] not in [*words.tints.values(), *words.subjects.values()]
    assert explore(system).passed


@pytest.mark.parametrize("name", NAMES)
def test_a_node_does_not_inherit_the_declarations_of_the_course(name):
    defined = {"__name__": "__main__"}
    exec(SUBCLASS.replace("NAME", name), defined)
    trace, words, _ = run(System(defined["Server"], 4), until=50)
    assert trace.state_at(len(trace) - 1)["n1"][name] == 1
    assert words.picture == "Cluster"
