"""A lab says why a property is red and why a run is over, and it excuses no mistake in the code."""

import ast
import linecache
import re
import sys
from types import ModuleType

import pytest

from dslab import CheckFailed, Lab, Node, System, at, message, simulate
from dslab.protocols import chord, failover, highest_id, mapreduce, pbft, ring, swim
from dslab.protocols.consistent_hashing import placement_steps
from dslab.protocols.offers import offer
from dslab.sim.assumptions import CONNECTED, CRASH_STOP, assumes
from tests.sections import shipped_sources

from .labs import _statement, _with_needs

SPLIT = at(1, "partition", groups=[["n1"]])


def described(system, *schedule, until=1_000, seed=1):
    lab = Lab(system, seed=seed, schedule=schedule, until=until)
    return lab._runs.describe(lab._tree[lab.branch], {})[0]


def reasons(system, *schedule, **options):
    verdicts = described(system, *schedule, **options)["verdicts"]
    return [verdict.get("assumption") for verdict in verdicts if verdict["status"] == "violated"]


@message
class Greeting:
    pass


class Greeter(Node):
    durable = {"starts": 0}

    def on_start(self):
        self.starts += 1
        self.set_timer("greet", after=10)

    def on_greet_timeout(self):
        self.share = 1 / (2 - self.starts)
        self.broadcast(Greeting())

    def on_greeting(self, sender, m):
        pass


def test_a_right_protocol_names_the_assumption_and_only_the_fault_that_matters():
    faults = at(2, "lose_disk", node="n2"), at(12, "partition", groups=[["n1"]])
    [reason] = reasons(highest_id.cluster(3, latency=10, clients=0), *faults)
    assert reason.startswith(
        "This property assumes that no message is lost. However, the network split at 0.012 s. Without"
    )


@pytest.mark.slow
def test_a_chosen_loss_is_blamed_alone_or_with_a_fault():
    system = offer("chord").system(3, loss=1)
    assert "However, the network loses 100% of the messages. Without" in reasons(system, until=3_500)[0]
    assert "of the messages, and the network split at 0.001 s. Without" in reasons(system, SPLIT, until=3_500)[0]


@pytest.mark.slow
def test_a_slow_network_excuses_a_right_protocol_but_no_broken_one():
    slow = offer("chord").system(3, delay=200)
    assert "However, the network delays messages by up to 300 ms. Without" in reasons(slow, until=3_500)[0]
    broken = offer("chord").system(3, "dead-predecessor", loss=0.01, delay=20)
    assert reasons(broken, at(1, "crash", node="n2"), until=3_500) == [None]


def test_a_later_fault_in_the_same_instant_does_not_hide_the_cause():
    [reason] = reasons(failover.cluster(), at(1, "timeout", node="n2"), SPLIT)
    assert "However, n2's timer expired early" in reason


def test_a_mistake_is_not_blamed_on_a_fault():
    @assumes(CONNECTED)
    def nobody_greets(world):
        return not any(hasattr(server, "share") for server in world.servers)

    system = System(Greeter, 2, always=[nobody_greets])
    assert reasons(system) == reasons(system, at(1, "crash", node="n1")) == [None]
    assert reasons(system, SPLIT)[0].endswith("so there is another cause.")


def test_a_fault_that_the_protocol_must_survive_is_no_excuse():
    system = pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2)
    assert set(reasons(system, *pbft.cases.ONE_MORE_NODE.schedule)) == {None}


def test_an_error_is_explained_only_by_a_fault_that_the_system_rules_out():
    restart = at(1, "crash", node="n1"), at(2, "restart", node="n1")
    assert "ZeroDivisionError" in described(System(Greeter, 2), *restart)["truncated"]
    explained = described(assumes(CRASH_STOP)(System(Greeter, 2)), *restart)["truncated"]
    assert "n1 restarted at 0.002 s" in explained and "ZeroDivisionError" in explained


def test_a_message_across_a_cut_to_a_server_that_never_joined_is_lost():
    trace = simulate(System(Greeter, 2, absent=["n2"]), seed=1, schedule=[SPLIT])
    assert [record.fate for record in trace.messages] == ["dropped"]


def test_a_restarted_coordinator_has_lost_its_job():
    class Waiting(Node):
        def on_job(self, sender, m):
            self.maps = m.maps

        def on_idle(self, sender, m):
            self.left = len(self.maps)

    class Misspelling(Waiting):
        def on_job(self, sender, m):
            self.map = m.maps

    restart = at(300, "crash", node="coordinator"), at(310, "restart", node="coordinator")
    assert re.match("The job is lost.*AttributeError", described(mapreduce.word_count(Waiting), *restart)["truncated"])
    assert "job is lost" not in described(mapreduce.word_count(Misspelling), *restart)["truncated"]


@pytest.mark.parametrize(("fault", "why"), [
    (at(1, "crash", node="n3"), "n3 is down, so no number gets round the ring"),
    (at(1, "pause", node="n3"), "n3 is paused"),
    (at(500, "crash", node="n6"), "still follows n6, but n6 is down"),
])
def test_a_dead_end_says_why(fault, why):
    headline, reason = described(ring.cluster(6, latency=10, clients=0), fault)["dead_end"]
    assert headline == "Nothing more will happen" and why in reason


@pytest.mark.parametrize("until", [15, 1_000])
def test_a_run_that_goes_on_or_ends_well_is_no_dead_end(until):
    assert "dead_end" not in described(ring.cluster(6, latency=10, clients=0), until=until)


@pytest.mark.slow
def test_a_dead_end_names_no_message_that_was_sent_again():
    run = described(failover.cluster(), *failover.cases.ORDERS, at(1_170, "crash", node="n1"), until=6_000)
    assert run["dead_end"][1].startswith("c2's `ClientRequest` to n1 was lost")


@pytest.mark.slow
def test_a_first_join_is_no_return():
    @assumes(CRASH_STOP)
    def n2_stays_away(world):
        return world.time_us < 100_000 or world.nodes["n2"].status != "up"

    system, join = System(Greeter, 2, absent=["n2"], always=[n2_stays_away]), at(200, "join", node="n2")
    assert reasons(system, join) == [None]
    [reason] = reasons(system, at(1, "join", node="n2"), at(2, "leave", node="n2"), join)
    assert "However, n2 joined with an empty disk at 0.200 s. Without that, the property holds" in reason


@pytest.mark.slow
@pytest.mark.parametrize("case", chord.cases.CASES, ids=lambda case: case.name)
def test_the_chord_of_2001_has_no_excuse(case):
    assert set(reasons(chord.cases.three(chord.variants.Chord2001), *case.schedule, until=case.until)) == {None}


@pytest.mark.slow
@pytest.mark.parametrize(("crashed", "apart", "excused"), [
    ("n2 n3", 0, False), ("n2 n4 n6", 0, False), ("n10 n1 n2", 0, True), ("n10 n1 n2", 5_000, False),
])
def test_only_the_loss_of_a_whole_successor_list_excuses_a_ring(crashed, apart, excused):
    crashes = [at(100 + i * apart, "crash", node=name) for i, name in enumerate(crashed.split())]
    found = reasons(chord.steps.stabilizing(chord.steps.Skeleton, 10), *crashes, until=8_000 + 2 * apart)
    assert found and any(found) == excused


@pytest.mark.slow
@pytest.mark.parametrize(("crashed", "excused"), [("n2 n4", False), ("n2 n3", True)])
def test_only_the_loss_of_neighbours_excuses_a_lost_key(crashed, excused):
    system = chord.steps.stabilized(10)
    trace = simulate(system, seed=1, schedule=[at(9, "crash", node=name) for name in crashed.split()], until=10)
    assert chord.properties.A_REPLICA_SURVIVES.holds_at(system, trace, trace.events[len(trace) - 1]) != excused


@pytest.mark.slow
def test_swim_is_excused_only_if_no_path_works():
    class Unhelpful(swim.Server):
        def on_ping_request(self, sender, m):
            pass

    for server in (Unhelpful, swim.DirectServer):
        assert reasons(swim.cluster(server=server, watches={"n1": "n2"}), *swim.cases.cut([("n2", "n1")])) == [None]
    assert "Without that, the property holds" in reasons(swim.cluster(watches={"n1": "n2"}), SPLIT)[0]


@pytest.mark.slow
def test_the_property_of_placement_does_not_claim_that_keys_survive():
    lab = Lab(placement_steps.owned_by_ring(3), until=200,
              schedule=[at(10, "request", command="key1=value1"), at(100, "crash", node="n1")])
    assert [verdict.status for verdict in lab.verdicts()] == ["held"] and "unless lost" in str(lab.spec)


def wrong_answers(source):
    """Yields the name of each wrong answer that simulated runs judge, and the statements that define and check it."""
    parsed, earlier = {}, []
    cells = [cell for cell in source.cells if cell.kind == "code" and not re.search(r"(?m)^[%!]", cell.text)]
    for cell in cells:
        file = f"<{source.path.stem} {cell.name}>"
        linecache.cache[file] = len(cell.text), None, cell.text.splitlines(True), file
        parsed[cell.name] = [_statement(file, tree) for tree in ast.parse(cell.text).body]
    for cell in cells:
        if "check" in cell.tags and re.search(r"\b(verify|judge_runs)\(", cell.text):
            for mutant in source.tagged("mutant", cell.exercise):
                if mutant.name in parsed:
                    yield mutant.name, _with_needs(parsed[mutant.name] + parsed[cell.name], earlier)
        if not {"mutant", "hidden"} & set(cell.tags):
            earlier += parsed[cell.name]


@pytest.mark.slow
@pytest.mark.parametrize("stride", [4, 1])
def test_no_wrong_answer_is_excused_in_the_run_that_it_fails(monkeypatch, stride):
    monkeypatch.setattr("dslab.widgets.checks.report.add_hint", lambda _: None)  # it takes longer than the check
    told = {}
    answers = [answer for source in shipped_sources() for answer in wrong_answers(source)]
    for name, statements in answers[::stride]:
        monkeypatch.setitem(sys.modules, "notebook_cell", module := ModuleType("notebook_cell"))
        try:
            for statement in statements:
                exec(compile(ast.Module([statement.tree], []), statement.file, "exec"), vars(module))
        except CheckFailed as failed:
            if failed.system and (case := failed.case):
                run = described(failed.system, *case.schedule, until=case.until, seed=case.seed)
                told[name] = str([run["truncated"], *(verdict.get("assumption") for verdict in run["verdicts"])])
    assert len(told) > 50 / stride
    assert not {name: text for name, text in told.items() if re.search("assumes? that", text)}
