"""The arguments, faults and figures of `python -m dslab maelstrom`; no program is started here."""

import json
import shlex
import sys
from itertools import combinations, pairwise
from random import Random

import pytest

from dslab.programs.cli import main
from dslab.programs.command import measures
from dslab.programs.command.flags import COMMAND, command_line, read
from dslab.programs.command.nemesis import KINDS, random_faults, read_fault, schedule
from dslab.sim import Network, Node, System, message, simulate


def flags(text):
    return read(shlex.split(text))


def test_the_defaults_are_maelstroms():
    found = flags("test --bin x")
    assert (found.workload, found.node_count, found.clients, found.time_limit, found.rate, found.latency) == (
        "lin-kv", 5, 5, 60, 5, 0)
    assert (found.nemesis, found.nemesis_interval, found.availability, found.seeds) == ([], 10, None, 1)
    assert not found.notes


@pytest.mark.parametrize(("words", "expected"), [
    ("--node-count 2 --concurrency 2n", {"clients": 4}),
    ("--concurrency 7", {"clients": 7}),
    ("--nodes n1", {"node_count": 1}),
    ("-n a -n b --node-count 3", {"node_count": 3}),
    ("--availability total \N{EN DASH}-nemesis partition", {"availability": 1, "nemesis": ["partition"]}),
    ("--nemesis 'kill, pause' --nemesis partition", {"nemesis": ["kill", "pause", "partition"]}),
    ("-w txn-rw-register --consistency-models read-uncommitted", {"notes": []}),
    ("--test-count 10 --rate 0", {"seeds": 10, "rate": 0}),
    ("-w broadcast --topology tree4 --latency=100 --latency-dist exponential", {"latency": 100, "notes": []}),
    ("one --rate 3 two -- --rate 4", {"rate": 3, "arguments": ["one", "two", "--rate", "4"]}),
])
def test_a_published_way_to_write_a_flag_is_understood(words, expected):
    assert expected.items() <= vars(flags(f"test --bin x {words}")).items()


@pytest.mark.parametrize("words", ["--no-ssh", "--username root", "--topology line", "--nodes a,b", "--concurrency 2",
                                   "--node-count 1 --nemesis partition", "-w echo --consistency-models serializable"])
def test_a_flag_without_its_effect_gets_a_note(words):
    assert len(flags(f"test --bin x {words}").notes) == 1


@pytest.mark.parametrize(("words", "said"), [
    ("serve", "page"), ("demo", "workshop"), ("doc", "testing-programs.md"), ("tset", "first argument must be"),
    ("test", "--bin"),
    *[(f"test --bin x {words}", said) for words, said in [
        ("-w queue", "kafka"), ("--nemesis clock", "partition, kill"), ("--rate nan", "from 0"),
        ("--port 1", "after --"),
        ("--node-count 101", "to 100"), ("--concurrency 0", "2n"), ("--concurrency 999n", "1,000 clients"),
        ("--time-limit 1e9", "3,600"), ("--rate 5000", "100,000 requests"), ("--availability 2", "total"),
        ("--nemesis kill --nemesis-interval 0.01", "1,000 faults"), ("--seeds 99999", "10,000"),
        ("--nodes-file nowhere", "cannot be read"), ("-w txn-list-append --consistency-models best", "serializable"),
        ("--fault kill:n0:5-5", "something like"), ("--fault kill:n5:1-2", "n0 to n4"),
        ("--fault kill:n0:1-99999", "end within"),
        ("--fault kill:n0:1-9 --fault pause:n1:5-20", "after the previous one"),
        ("--fault kill:n0:1-9 --nemesis kill", "only one"), ("--page no/where.html", "folder")]],
    ("test --bin ./nowhere", "nowhere"), ("test --bin ''", "empty"), ("test --bin \"'\"", "quotation"),
])
@pytest.mark.skipif(sys.platform == "win32", reason="programs as nodes need Linux, macOS or WSL")
def test_what_cannot_run_gets_status_2_and_one_object(words, said, capsys):
    assert main([*shlex.split(words), "--json"]) == 2
    found = json.loads(capsys.readouterr().out)
    assert (found["verdict"], found["digest"], found["requests"], found["answered"]) == ("error", None, 0, 0)
    assert said in found["why"] and "\n" not in found["why"]


def test_the_printed_command_means_the_same():
    first = flags("test -w kafka --bin 'my $(node)' --nodes a,b,c --concurrency 3n --rate 2.5 --availability total "
                  "--latency 7 --latency-dist uniform --key-count 2 --no-cas --seed 9 --time-limit 1.5 "
                  "--fault partition:n0/n2:5-9 -- --fast '; x'")
    again = flags(command_line(first, 9, 1500, first.fault).removeprefix(COMMAND))
    assert vars(again) | {"node": first.node, "notes": first.notes} == vars(first)


@pytest.mark.parametrize("kinds", [kinds for size in (1, 2, 3) for kinds in combinations(KINDS, size)])
def test_each_kind_of_fault_happens_in_a_short_run_and_ends(kinds):
    for seed in range(100):
        faults = random_faults(kinds, 2 + seed % 5, 10_000, 10_000, seed)
        assert {fault.kind for fault in faults if fault.end - fault.start > 500} == set(kinds)
        assert all(one.end < later.start for one, later in pairwise(faults)) and faults[-1].end <= 10_000
        assert [read_fault(str(fault)) for fault in faults] == faults


@message
class Ping:
    pass


class Pinger(Node):
    def on_start(self):
        self.set_timer("early", after=10)
        self.set_timer("late", after=110)

    def on_early_timeout(self):
        self.broadcast(Ping())

    def on_late_timeout(self):
        self.broadcast(Ping())

    def on_ping(self, sender, m):
        pass


@pytest.mark.parametrize(("fault", "cut"), [("partition:n0/n1,n2:5-50", ["01", "02", "10", "20"]),
                                            ("partition:n0/n2:5-50", ["02", "20"])])
def test_a_partition_cuts_its_sides_apart_until_it_ends(fault, cut):
    trace = simulate(System({f"n{i}": Pinger for i in range(3)}), seed=1, schedule=schedule([read_fault(fault)], 3))
    assert sorted(m.source[1] + m.target[1] for m in trace.messages if m.fate != "delivered") == cut


def test_clients_may_have_a_network_of_their_own():
    system = System(Pinger, nodes=2, clients=1, network=Network(latency=40))
    system.client_network = Network(latency=1)
    trace = simulate(system, seed=1, schedule=[{"at": 0, "do": "request", "command": "x"}], until=0.5)
    assert [m.due_us for m in trace.messages] == [1000]
    assert {m.due_us - m.sent_us for m in simulate(system, seed=1).messages} == {40_000}


def test_quantiles_are_times_that_occurred():
    assert measures.quantiles(range(100_000, 0, -1000)) == {"median": 50, "p95": 95, "p99": 99, "max": 100}
    assert measures.quantiles([]) is None


def test_the_stable_latency_is_the_time_that_an_element_takes_to_spread():
    """Each element reaches the readers after a delay of its own, and a read begins every 10 us."""
    dice = Random(1)
    delays = [dice.randrange(1, 30) * 10 for _ in range(20)]
    history = [{"command": f"broadcast {i}", "invoked_us": 50 * i - 1, "completed_us": 50 * i, "result": True}
               for i in range(20)]
    history += [{"command": "read", "invoked_us": at, "completed_us": at + 1,
                 "result": [i for i, delay in enumerate(delays) if at > 50 * i + delay]} for at in range(0, 2000, 10)]
    assert measures.stable_latencies(sorted(history, key=lambda entry: entry["invoked_us"])) == delays
