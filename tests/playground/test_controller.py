"""The playground's controller: choices, requests, load, faults, two labs and the search for a failure."""

import subprocess
import sys
from statistics import median

import pytest

from dslab import ClientReply, Network, Node, System, at, raft, simulate
from dslab.playground.controller import Controller
from dslab.playground.search import Search
from dslab.playground.setups import choose
from dslab.protocols import offers
from dslab.sim import DslabError
from dslab.sim.assumptions import NO_CRASH, assumes

pytestmark = pytest.mark.slow


class Counter(Node):
    def on_start(self):
        self.total = 0

    def on_client_request(self, sender, m):
        self.total += 1
        self.send(sender, ClientReply(m.number, ok=True, result=self.total))


def faults(lab):
    return [action for action in lab.schedule() if action["do"] != "request"]


def broken(lab):
    return [verdict for verdict in lab.verdicts() if verdict.status == "violated"]


@pytest.mark.parametrize(("name", "value"), [
    ("protocol", "rafts"), ("nodes", 100), ("nodes", 3.5), ("loss", float("nan")), ("loss", "0"), ("delay", -1),
    ("seed", True), ("load", "yes"), ("variant", "none"), ("heartbeat", 0), ("heartbeats", 50),
])
def test_a_wrong_argument_is_named(name, value):
    with pytest.raises(DslabError, match=name):
        Controller(**{name: value})


@pytest.mark.parametrize("name", offers.names())
def test_no_protocol_opens_idle_or_inherits_an_opening_request(name):
    playground = Controller("paxos")
    assert playground.set("protocol", name) == "" and playground.figures()[0].messages
    assert playground.lab.schedule() == Controller(name).lab.schedule()


def test_two_labs_get_the_same_size_and_their_figures_tell_them_apart():
    playground = Controller("quorum", nodes=5, R=1, beside=Counter)
    assert [figures.title for figures in playground.figures()] == [
        "Quorum store (5 servers, R = 1)", "Your Counter (5 servers)"]


def test_a_changed_size_keeps_what_applies_and_names_the_rest():
    playground = Controller("bully")
    old = playground.lab
    old.crash("n1", at=100)
    old.crash("n5", at=200)
    old.partition([["n2", "n4"]], at=300)
    old.seek(400)
    digest = old.digest()
    with pytest.raises(DslabError):
        playground.set("setting:answer", -1)
    assert playground.lab is old and old.comm is not None
    assert "crash n5 at 0.200 s" in playground.set("nodes", 3)
    assert faults(playground.lab) == [at(100, "crash", node="n1"), at(300, "partition", groups=[["n2"]])]
    assert playground.lab.cursor["time_us"] == 400_000 and old.comm is None
    playground.press("back")
    assert playground.lab.digest() == digest
    playground.press("start_over")
    assert playground.lab.schedule() == []


def test_a_changed_setting_simulates_one_run_and_leaves_the_other_lab(monkeypatch):
    playground, runs = Controller("quorum", nodes=5, beside={"R": 5}), []
    first = playground.lab
    monkeypatch.setattr("dslab.widgets.runs.simulate_until_flood",
                        lambda *args, **more: runs.append(1) or simulate(*args, **more))
    playground.set("b:nodes", 3)
    assert len(runs) == 1 and playground.lab is first and playground.setups[1].settings == {"R": 3}


def test_a_button_acts_now_and_the_load_goes_on_in_a_longer_run():
    playground = Controller("quorum", load=True)
    lab = playground.lab
    lab.seek(1_234.5)
    playground.press("request:0")
    assert len(lab.branches) == 1
    lab._receive(lab, {"do": "extend", "branch": "A", "until_us": 15_000_000}, [])
    lab.crash("n2", at=16_000)
    lab.fork(2_000)
    times = [operation["invoked_us"] / 1000 for operation in lab.trace().history]
    assert times == sorted([1_234.5, *range(500, 26_000, 500)])
    assert playground.set("load", False) == "Only the branch that you were in is kept."
    assert [action["at"] for action in playground.lab.schedule()] == [1_234.5]


def test_faults_undo_and_branches_reach_a_lab_with_other_names_and_size():
    playground = Controller("quorum", nodes=5, beside=System(dict.fromkeys("abc", Counter), clients=1))
    left, right = playground.labs
    left.partition([["n1", "n5"]], at=100)
    left.crash("n5", at=200)
    right.crash("b", at=300)
    assert faults(right) == [at(100, "partition", groups=[["a"]]), at(300, "crash", node="b")]
    assert faults(left) == [at(100, "partition", groups=[["n1", "n5"]]), at(200, "crash", node="n5"),
                            at(300, "crash", node="n2")]
    assert [figures.note for figures in playground.figures()] == ["Only in this lab: crash n5 at 0.200 s.", ""]
    right.undo()
    before = faults(right)
    assert len(faults(left)) == 2
    left.pause("n3", at=50)
    assert faults(right) == [at(50, "pause", node="c")]
    left.seek(0, "A")
    assert faults(right) == before


def test_a_put_reaches_a_protocol_with_other_commands():
    playground = Controller("quorum", beside="crdt", load=False)
    for button in ("request:0", "b:request:0", "request:0", "b:request:1"):
        playground.press(button)
    assert [action["command"] for action in playground.labs[1].schedule()] == ["inc 1"] * 3 + ["read"]
    assert len(playground.lab.schedule()) == 4


def test_the_figures_agree_with_the_messages_of_the_trace():
    playground = Controller("raft", nodes=3, beside={"protocol": "quorum", "R": 1, "W": 1})
    playground.lab.partition([["n1"], ["n2"]], at=3_200)
    for lab, figures in zip(playground.labs, playground.figures()):
        trace, asked, answered = simulate(lab.choices.system, seed=1, schedule=lab.schedule()), {}, {}
        for m in trace.messages:
            if m.type == "ClientRequest":
                asked.setdefault((m.source, m.fields["number"]), m.sent_us)
            if m.type == "ClientReply" and m.fields["ok"] and m.fate == "delivered":
                answered.setdefault((m.target, m.fields["number"]), m.end_us)
        latencies = [(answered[key] - asked[key]) / 1000 for key in answered]
        assert (figures.requests, figures.answered, figures.messages) == (19, len(answered), len(trace.messages))
        assert (figures.median_ms, figures.slowest_ms) == (median(latencies), max(latencies))
    assert [figures.answered for figures in playground.figures()] == [6, 19]


def test_a_lab_with_another_protocol_opens_at_the_moment_of_its_neighbour():
    playground = Controller("raft", nodes=3)
    playground.lab.seek(412.5)
    for control, protocol in (("beside", "quorum"), ("protocol", "paxos"), ("beside", "bully")):
        playground.set(control, protocol)
        assert [lab.cursor["time_us"] for lab in playground.labs] == [412_500, 412_500]


def test_random_faults_lie_ahead_in_both_labs_and_can_be_undone():
    playground = Controller("quorum", nodes=5, beside={"protocol": "paxos", "nodes": 3})
    left, right = playground.labs
    left.seek(9_000)
    playground.press("random_faults")
    assert faults(left) == faults(right) and min(fault["at"] for fault in faults(left)) > 9_000
    assert left.trace().until_us == right.trace().until_us == 14_000_000
    left.undo()
    assert faults(left) == faults(right) == []


@pytest.mark.parametrize("source", [Counter, lambda nodes: System(Counter, nodes, clients=1)])
def test_an_own_system_can_be_resized_and_chosen_again_but_not_linked(source):
    playground = Controller(source, load=True, delay=20)
    playground.set("protocol", "ring")
    playground.set("protocol", "own-0")
    playground.set("nodes", 4)
    assert len(playground.lab.trace().servers) == 4 and playground.figures()[0].answered == 19
    with pytest.raises(DslabError, match="cannot contain code"):
        playground.link()


def test_the_loss_of_an_own_system_is_shown_and_can_be_removed():
    playground = Controller(System(Counter, 2, clients=1, network=Network(loss=1)), load=True)
    assert playground.setups[0].loss == 1 and playground.figures()[0].answered == 0
    playground.set("loss", 0)
    assert playground.figures()[0].answered == 19


def test_the_chooser_has_all_titles_without_importing_the_protocols():
    assert dict(Controller("ring").controls()[0].options) == {name: offers.offer(name).title for name in offers.names()}
    program = ("import sys; from dslab.widgets import bare; bare.install()\n"
               "from dslab.playground.controller import Controller; Controller('ring').set('nodes', 3)\n"
               "assert not {'dslab.protocols.pbft', 'ipywidgets'} & set(sys.modules)")
    subprocess.run([sys.executable, "-c", program], check=True, timeout=120)


def test_a_failure_opens_at_its_moment_and_needs_every_action():
    playground = Controller("quorum", beside={"variant": "reads-alone"})
    assert "is violated" in playground.press("find_failure")
    right, lab = playground.labs
    schedule = lab.schedule()
    assert lab.cursor["time_us"] == broken(lab)[0].time_us
    assert right.schedule() == schedule and not broken(right)
    for action in schedule:
        lab.show([other for other in schedule if other is not action])
        assert not broken(lab)


def test_a_stall_is_explained_without_advice_for_programmers():
    said = Controller("bully", variant="waits-for-ever").press("find_failure")
    assert "has not received a reply" in said and "stays down" in said and "tolerates" not in said


def test_small_quorums_fail():
    assert Search(choose("quorum", R=1, W=1)).find()


def test_a_fault_outside_the_model_is_no_failure():
    def never_forgets(world):
        before, world.memory["total"] = world.memory.get("total", 0), sum(server.total for server in world.servers)
        return "a count is lost" if world.memory["total"] < before else None

    system = System(Counter, 1, clients=1, always=[never_forgets])
    assert "is violated" in Controller(system).press("find_failure")
    assumes(NO_CRASH)(never_forgets)
    for playground in (Controller(system), Controller("ring", nodes=3, loss=0.5)):
        lab = playground.lab
        assert "This is not a proof" in playground.press("find_failure") and playground.lab is lab


def test_a_long_run_is_not_called_a_failure(monkeypatch):
    monkeypatch.setattr("dslab.playground.search.SEARCH_EVENTS", 300)
    assert "too long" in Controller(raft.cluster(5)).press("find_failure")


@pytest.mark.parametrize("name", offers.names())
def test_every_broken_variant_fails_and_the_right_protocol_does_not(name):
    variants = list(offers.offer(name).variants)
    assert [variant for variant in [None, *variants] if Search(choose(name, variant=variant)).find()] == variants
