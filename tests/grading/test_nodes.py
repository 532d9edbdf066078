"""A student's nodes run elsewhere and the simulator here: the run is the same, byte for byte, as in the notebook."""

from __future__ import annotations

import textwrap
from pathlib import Path

import pytest

from dslab.check.exercises.answers import random_case, verify
from dslab.grading.student_process.connection import StudentGone
from dslab.grading.student_process.node_proxies import apply
from dslab.grading.student_process.session import Session
from dslab.lessons.whole_quorum import cluster as store_cluster
from dslab.lessons.whole_raft.cluster import cluster as raft_cluster
from dslab.protocols import raft
from dslab.sim import DslabError, Network, Simulation, System, simulate
from dslab.sim.case import at
from tests.view.own_names import NAMES, SUBCLASS, USES, program

pytestmark = pytest.mark.slow
BUILDS = Path(__file__).parents[1] / "inputs" / "builds"

SERVER = """
from dslab.sim import Node, message, ClientReply
@message
class Ping:
    "{source} pings {target} ({number})."
    number: int
    notes: object = None
@message
class Pong:
    number: int
class Server(Node):
    "Counts pings; knows who answered; draws lots."
    durable = {"count": 0, "seen": []}
    shows = ("count", "seen", "answered", "lot", "total")
    pause = 40
    def on_start(self):
        self.answered, self.lot, self.deep = {}, 0, {"a": [set(), (1, 2)]}
        self.set_timer("ping", between=(10, self.pause))
    @property
    def total(self): return self.count + len(self.answered)
    def on_ping_timeout(self):
        self.count += 1
        self.lot = self.random.randrange(1000)
        self.broadcast(Ping(self.count, {"at": [self.now, self.lot]}))
        self.set_timer("ping", after=self.pause)
    def on_ping(self, sender, m):
        self.seen.append([sender, m.number])
        if len(self.seen) > 20: del self.seen[:10]
        self.send(sender, Pong(m.number))
    def on_pong(self, sender, m):
        self.answered[sender] = m.number
        if m.number % 3 == 0: self.cancel_timer("ping"); self.set_timer("ping", after=5)
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, True, [self.id, self.peers, self.count]))
"""


@pytest.fixture(scope="module")
def bench():
    session = Session()
    yield session
    session.end()


@pytest.fixture
def remote(bench):
    """remote(text, name) is the stand-in for what an answer defines."""
    bench.open(imports=["import dslab.sim"], seconds=5)
    before = dict(bench.names)

    def answer(text, name):
        bench.answer(f"cell-{len(bench.cells)}", textwrap.dedent(text), names=(name,))
        bench.check("check")
        return bench.names[name]

    yield answer
    bench.close()
    for name in set(bench.names) - set(before):
        del bench.names[name]


def local(text, name):
    """What the same text defines in this process."""
    names = {"__name__": "__main__"}
    exec(textwrap.dedent(text), names)
    return names[name]


def system(server):
    network = Network(latency=(3, 9), loss=0.05, duplicate=0.05)
    return System(server, 4, clients=1, network=network, disk=(1, 3), options={"pause": 30}, name="s")


@pytest.mark.parametrize("seed", range(5))
def test_a_node_class_runs_the_same_here_and_there(remote, seed):
    """Every event, state and message under crashes, partitions, losses and lost disks."""
    there, here = system(remote(SERVER, "Server")), system(local(SERVER, "Server"))
    case = random_case(here, seed)
    case.schedule.insert(0, {"at": 0, "do": "request", "command": "x"})
    one, other = (simulate(s, seed=seed, schedule=case.schedule, until=1_500) for s in (there, here))
    assert one.first_difference(other) is None and one.digest() == other.digest() and len(one) > 300


VOTE = """
def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    if (request.last_term, request.last_index) < (server.term_at(server.last_index), server.last_index):
        return False
    if server.random.random() < 0.2:
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True
"""


@pytest.mark.parametrize("seed", range(4))
def test_a_function_that_is_lent_a_node_runs_the_same_here_and_there(remote, seed):
    """Attributes, timers, methods and random numbers of the node are as in the notebook."""
    here, there = (raft.variants.voting(f, 5) for f in (local(VOTE, "grant_vote"), remote(VOTE, "grant_vote")))
    case = random_case(here, seed)
    one, other = (simulate(s, seed=seed, schedule=case.schedule, until=3_000) for s in (here, there))
    assert one.first_difference(other) is None and one.digest() == other.digest()


def test_nodes_share_nothing_but_messages(remote):
    """Neither a global nor a class attribute: each node has a process of its own."""
    text = """
    import sys
    from dslab.sim import Node, message
    class Board(Node):
        shows = ("known",)
        def on_start(self):
            board = sys.modules.setdefault("board", sys)
            board.__dict__.setdefault("posted", []).append(self.id)
            self.known = sorted(board.__dict__["posted"])
    """
    trace = simulate(System(remote(text, "Board"), 4, name="board"), seed=1, until=10)
    states = trace.state_at(len(trace) - 1)
    assert {name: state["known"] for name, state in states.items()} == {f"n{i}": [f"n{i}"] for i in range(1, 5)}


MISTAKES = [
    ("self.send('n9', Ping(1))", "the nodes are n1, n2"),
    ("self.set_timer('ping')", "either after=ms or between="),
    ("self.x = __import__('random').random()", "two runs with the same seed would differ"),
    ("self.x = 1 / 0", "ZeroDivisionError"),
    ("self.answered = {1: object()}", "`shows` names 'answered'"),
    ("self.send('n2', Ping([object()]))", "cannot be sent"),
]


@pytest.mark.parametrize(("line", "words"), MISTAKES)
def test_a_mistake_is_told_as_in_the_notebook(remote, line, words):
    """The same class of error, the node and the handler."""
    text = SERVER.replace("self.lot = self.random.randrange(1000)", line)
    with pytest.raises(DslabError, match=words) as there:
        simulate(system(remote(text, "Server")), seed=1, until=500)
    with pytest.raises(DslabError) as here:
        simulate(system(local(text, "Server")), seed=1, until=500)
    assert type(there.value) is type(here.value) and "_exception" not in str(there.value)
    assert str(there.value).split(":")[0] == str(here.value).split(":")[0]


@pytest.mark.parametrize(("line", "code", "subject"), [
    ("self.send('n9', Ping(1))", "no-such-receiver", ""),
    ("self.send('n2', 5)", "not-a-message", "5"),
    ("self.send('n2', ClientReply(1, True, 2))", "no-message-handler", "ClientReply"),
    ("self.set_timer('pong', after=5)", "no-timer-handler", "pong"),
    ("self.set_timer('ping', after=-5)", "bad-duration", "-5"),
    ("self.answered = {1: object()}", "", ""),
])
def test_an_error_has_the_same_code_as_in_the_notebook(remote, line, code, subject):
    text = SERVER.replace("self.lot = self.random.randrange(1000)", line)
    for server in remote(text, "Server"), local(text, "Server"):
        with pytest.raises(DslabError) as caught:
            simulate(system(server), seed=1, until=500)
        assert (caught.value.code, caught.value.subject) == (code, subject)


def test_a_code_that_is_not_text_is_ignored(remote):
    line = "raise __import__('dslab').sim.NodeError('no').coded('not-a-message', [5])"
    server = remote(SERVER.replace("self.lot = self.random.randrange(1000)", line), "Server")
    with pytest.raises(DslabError) as caught:
        simulate(system(server), seed=1, until=500)
    assert (caught.value.code, caught.value.subject) == ("", "")


def test_a_class_that_breaks_the_rules_is_refused_as_in_the_notebook(remote):
    """A shared list, a clock, a shown attribute that is never set."""
    clock = "def on_start(self):\n        import time\n        self.t = time.time()"
    for body in ("seen = []\n    def on_start(self): self.seen.append(1)", clock, "shows = ('role',)"):
        text = f"from dslab.sim import Node\nclass Bad(Node):\n    {body}\n"
        with pytest.raises(DslabError) as there:
            simulate(System(remote(text, "Bad"), 2, name="bad"), seed=1, until=10)
        with pytest.raises(DslabError) as here:
            simulate(System(local(text, "Bad"), 2, name="bad"), seed=1, until=10)
        assert str(here.value) in str(there.value)


HOSTILE = [
    'durable = {"_host": 1}', 'durable = {"id": "n1"}', 'shows = ("_host",)', 'shows = ("__class__",)',
    'durable = {"random": 5}',
]  # fmt: skip


@pytest.mark.landing
@pytest.mark.parametrize("line", HOSTILE)
def test_a_class_cannot_reach_for_the_runtime(remote, bench, line):
    """Attributes that are the simulator's are refused; the answer counts as one that does not work."""
    with pytest.raises((StudentGone, DslabError, TypeError)):
        cls = remote(f"from dslab.sim import Node\nclass Bad(Node):\n    {line}\n    def on_start(self): pass", "Bad")
        simulate(System(cls, 2, name="bad"), seed=1, until=10)


def test_a_node_that_never_returns_ends_the_check_only(remote, bench):
    """And the next check has a new process."""
    text = "from dslab.sim import Node\nclass Loop(Node):\n    def on_start(self):\n        while True: pass"
    cls = remote(text, "Loop")
    bench.seconds = 0.5
    with pytest.raises(StudentGone):
        simulate(System(cls, 2, name="loop"), seed=1, until=10)
    assert bench.gone == "timeout"
    bench.check("next")
    assert bench.main().request("run", "x", "Loop", [], False)


def test_raft_itself_as_an_answer(remote):
    """The whole protocol file: what a course's last exercise hands in."""
    import inspect

    source = inspect.getsource(raft.protocol).replace("from .properties", "from dslab.protocols.raft.properties")
    there, here = remote(source, "Server"), raft.Server
    case = random_case(raft.cluster(5), 3)
    one = simulate(raft.cluster(5, server=there), seed=3, schedule=case.schedule, until=2_000)
    other = simulate(raft.cluster(5, server=here), seed=3, schedule=case.schedule, until=2_000)
    assert [e[:3] for e in one.events] == [e[:3] for e in other.events]


def test_a_step_names_the_earlier_one_that_is_not_answered(remote, monkeypatch):
    """As in the notebook: the cell above this check is filled in."""
    answer = remote("""
        from dslab.protocols import raft
        class Electing(raft.steps.Restarted):
            def on_election_timeout(self):
                raise NotImplementedError
        class Restarting(Electing):
            pass
    """, "Restarting")
    monkeypatch.delenv("DSLAB_GRADING", raising=False)
    said = verify("restart", answer, raft.steps.restarting, like=raft.steps.restarted, cases=[raft.cases.CALM])
    assert said.startswith("This exercise uses Electing, which is not answered yet")


def test_small_changes_in_place_reach_the_simulator(remote):
    """Deep inside a value, to another type, and back to what it was."""
    text = """
    from dslab.sim import Node
    class Changing(Node):
        shows = ("deep", "flat")
        def on_start(self):
            self.deep, self.flat, self.left = {"a": [0]}, [], [[1], 2, [1], [1], "x", None, "x", 2.5, (1, 2), [1]]
            self.set_timer("next", after=1)
        def on_next_timeout(self):
            self.deep["a"][0] = self.flat = self.left.pop()
            if self.left: self.set_timer("next", after=1)
    """
    names = {}
    exec(textwrap.dedent(text), names)
    here, there = (simulate(System(cls, 1), seed=1, until=20) for cls in (names["Changing"], remote(text, "Changing")))
    assert len(here) == 11 and here.first_difference(there) is None


def test_parts_that_are_equal_but_not_the_same_reach_the_simulator(remote):
    """1, True and 1.0; the order of a dict; a message in the place of another; a list inside a list."""
    text = """
    from dslab.sim import Node, message
    @message
    class Entry:
        term: int
    class Changing(Node):
        shows = ("flat", "order", "log", "deep")
        def on_start(self):
            self.flat, self.order, self.log, self.deep = [0], {"a": 1, "b": 1}, [Entry(0)], [[0]]
            self.left = [1, 1.0, True, 1]
            self.set_timer("next", after=1)
        def on_next_timeout(self):
            self.flat[0] = self.deep[0][0] = part = self.left.pop()
            first = next(iter(self.order))
            self.order[first] = self.order.pop(first)
            self.log[0] = Entry(part)
            if self.left: self.set_timer("next", after=1)
    """
    def states(cls):
        run = Simulation(System(cls, 1), seed=1)
        return [[repr(getattr(run.run(ms).nodes["n1"], name)) for name in cls.shows] for ms in range(5)]

    assert states(remote(text, "Changing")) == states(local(text, "Changing"))


def test_a_topology_holds_here_and_there(remote):
    """The simulator outside refuses a message on a missing link, in the same words."""
    def run(make, text):
        line = System(make(text, "Server"), topology={0: [1], 1: [0, 2], 2: [1]}, clients=1)
        return simulate(line, seed=1, schedule=[{"at": 0, "do": "request", "command": "x", "to": "n2"}], until=100)

    there = run(remote, SERVER)
    assert there.digest() == run(local, SERVER).digest() and there.history[0]["result"][1] == ["n1"]
    for make in (remote, local):
        with pytest.raises(DslabError, match=r"n0 in on_ping .* n0 has no link to n2; it has links only to n1"):
            run(make, SERVER.replace("send(sender, Pong", "send('n2', Pong"))


@pytest.mark.landing
def test_the_report_on_a_class_in_another_process_names_no_different_step(remote):
    """Its methods cannot be swapped for the course's, so no experiment can confirm that a difference is the mistake."""
    answer = remote("""
        from dslab.protocols import raft
        class Refusing(raft.steps.Replicated):
            def follows(self, sender, term):
                super().follows(sender, term)
                return False
    """, "Refusing")
    with pytest.raises(AssertionError, match='"Requests are answered" is violated') as caught:
        verify("x", answer, raft.steps.replicating, like=raft.steps.replicated, cases=[raft.cases.CALM])
    assert "With your answer" not in str(caught.value)


# Each gets the same message again and again, and `shows` nothing of what makes it reply otherwise in the end.
SLY = """
from dslab import Node, message
@message
class Ping:
    value: object
@message
class Pong:
    value: object
class Box:
    count = 0
class Server(Node):
    shows = ()
    def on_start(self):
        self.rounds, self._kept = 0, {kept}
        if self.id == "n1":
            self.set_timer("ping", after=10)
    def on_ping_timeout(self):
        self.rounds += 1
        self.broadcast(Ping([1, 1, 1, 1, True, 1.0][self.rounds % 6]))
        self.set_timer("ping", after=10)
    def on_pong(self, sender, m):
        pass
    def on_ping(self, sender, m):
        {step}
        self.send(sender, Pong({reply}))
"""


@pytest.mark.parametrize(("kept", "step", "reply"), [
    ("0", "pass", "m.value"), ("0", "self._kept += 1", "self._kept"), ("0", "pass", "self.now"),
    ("{'a': [[]]}", "self._kept['a'][0].append(1)", "len(self._kept['a'][0])"), ("0", "pass", "self.random.random()"),
    ("Box()", "self._kept.count += 1", "self._kept.count"), ("0", "print('ping')", "0"),
    ("0", "pass", "self.random.gauss(0, 1)"),
    ("set()", "self._kept.add(len(self._kept))", "len(self._kept)"), ("1", "was = vars(self).pop('_kept', 0)", "was")])
def test_an_event_is_skipped_only_if_nothing_could_come_of_it(remote, capsys, kept, step, reply):
    text, runs = SLY.format(kept=kept, step=step, reply=reply), []
    for server in (remote(text, "Server"), local(text, "Server")):
        trace = simulate(System(server, 2, network=Network(latency=1)), seed=1, until=300)
        runs.append(([repr(one.fields) for one in trace.messages], capsys.readouterr().out))
    assert runs[0] == runs[1] and len(runs[0][0]) > 50


def test_a_node_that_stays_as_it_is_gets_each_event_once(remote, bench):
    server = remote(SLY.format(kept="[1]", step="pass", reply="m.value"), "Server")
    simulate(System(server, 2, network=Network(latency=1)), seed=1, until=3_000)
    assert bench.connection_for("n2")._requests < 10


def test_a_node_may_name_its_attributes_as_it_likes(remote):
    text = """
    from dslab import Node
    class Server(Node):
        def on_start(self):
            self.number, self.settle, self.mro, self.session, self.home = 1, 2, 3, 4, 5
    """
    there, here = (simulate(System(one(text, "Server"), 1), seed=1, until=9) for one in (remote, local))
    assert there.digest() == here.digest()


def with_line(file, answer, line, shows="Base.shows"):
    """Returns a build's answer as the class `Mine`, with one more line in `on_start`."""
    return (BUILDS / f"{file}.py").read_text() + textwrap.dedent(f"""
        class Helper:
            def __str__(self): return "follower"
        Base = {answer}
        class Mine(Base):
            shows = {shows}
            def on_start(self):
                super().on_start()
                {line}
        """)


@pytest.mark.parametrize("line", ["pass", "self.votes = Helper()", "del self.votes"])
def test_a_raft_may_show_the_same_as_in_the_notebook(remote, line):
    text = with_line("show_helper", "MyRaft", line)
    schedule = [at(400 + 100 * number, "request", command=command) for number, command in enumerate(["x=1", "x"])]
    here, there = (simulate(raft_cluster(load(text, "Mine"), own_values=False), seed=1, schedule=schedule, until=900)
                   for load in (local, remote))
    assert here.digest() == there.digest() and there.history[-1]["result"] == "1"


@pytest.mark.parametrize(("cluster", "answer", "words"), [
    (raft_cluster, ("show_helper", "MyRaft", "self.store = {'x': Helper()}"), "'store', but an object of class Helper"),
    (raft_cluster, ("show_helper", "MyRaft", "self.role = Helper()"), "`role` must be .* of class Helper"),
    (raft_cluster, ("show_helper", "MyRaft", "del self.store"), "'store', which the node does not have"),
    (store_cluster, ("q_right", "Store", "self.kept = Helper()", "('kept',)"), "'kept', but an object of class Helper"),
])
def test_a_build_is_refused_for_the_same_shown_values(remote, cluster, answer, words):
    for load in (local, remote):
        with pytest.raises(DslabError, match=words):
            simulate(cluster(load(with_line(*answer), "Mine")), seed=1, until=10)


LOGGING = """
from dataclasses import dataclass
from dslab import Node
@dataclass
class Slot:
    votes: list
class Server(Node):
    durable = {{"log": []}}
    def on_start(self):
        self.set_timer("next", after=1)
    def on_next_timeout(self):
        log, part = self.log, self.random.choice([1, True, 1.0, "1"])
        if len(log) > 4 and self.random.random() < 0.4:
            old = self.random.choice(log)
            {change}
        if self.random.random() < 0.7:
            log.append({item})
        self.set_timer("next", after=1)
"""


@pytest.mark.parametrize(("item", "change"), [
    ("part", "log[1] = part"), ("[part]", "old[0] = part"), ("[part]", "del log[-2:]"), ("part", "log.reverse()"),
    ("[1]", "log[0] += log[1]; log[1].clear()"), ("(0, [part])", "old[1].append(part)"),
    ("{'a': 1, 'b': 1}", "old['a'] = old.pop('a')"), ("{'a': [0]}", "old['a'][0] = part"),
    ("Slot([])", "old.votes.append(part)"), ("Slot([])", "old.votes = [part]"), ("bytearray(1)", "old[0] += 1"),
    ("Slot([])", "old.__dict__ = {'votes': [part]}"), ("log[0] if log else [0]", "old[0] = part"),
    ("[1]", "log[-2:] = [[part], [part], [part]]"), ("[0.0]", "old[0] = -old[0]"), ("[part]", "self.log = log[1:]"),
    ("[part]", "log[2] = bytearray(1) if part == '1' else [part]"), ("[part]", "log.clear()")])
def test_a_growing_list_arrives_as_it_is_whatever_happens_to_its_old_items(remote, item, change):
    def logs(load):
        server = load(LOGGING.format(item=item, change=change), "Server")
        run = Simulation(System(server, 1), 1, [at(30.2, "crash", node="n1"), at(30.4, "restart", node="n1")])
        return [repr(run.run(ms).nodes["n1"].log) for ms in range(50)]

    assert logs(remote) == logs(local)


def test_the_copies_of_a_growing_list_count_as_received(remote, bench, monkeypatch):
    monkeypatch.setattr("dslab.grading.student_process.session.MAX_RECEIVED_BYTES", 100_000)
    server = remote(LOGGING.format(item="0", change="log += [0] * 100"), "Server")
    with pytest.raises(StudentGone, match="more data than the grader can hold"):
        simulate(System(server, 1), seed=1, until=200)


def test_an_item_of_a_log_crosses_only_once(remote, bench):
    server = remote(LOGGING.format(item="[part, 'x' * 100]", change="pass"), "Server")
    simulate(System(server, 1), seed=1, until=200)
    assert bench._received < 200 * 250


@pytest.mark.parametrize("change", [["other", "[1]", True], ["log", '"text"', True], ["_host", "[1]", True]])
def test_only_a_list_that_has_crossed_can_grow(remote, bench, change):
    server = remote(LOGGING.format(item="part", change="pass"), "Server")
    node = Simulation(System(server, 1), seed=1).run(9).nodes["n1"]
    with pytest.raises(StudentGone, match="invalid reply"):
        apply(bench.connection_for("n1"), node, [change], [], [])


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("use", USES)
def test_the_name_of_a_declaration_is_free_for_an_answer(remote, name, use):
    text = program(name, use)
    there, here = (simulate(System(make(text, "Server"), 2), seed=1, until=50) for make in (remote, local))
    assert there.digest() == here.digest()
    assert there.state_at(len(there) - 1)["n2"]["got"] == ["own", "{default}"]


@pytest.mark.parametrize("name", NAMES)
def test_an_answer_does_not_inherit_the_declarations_of_the_course(remote, name):
    text = SUBCLASS.replace("NAME", name)
    # The local one comes first: as a set-up cell would, it loads the messages that the judge accepts.
    here, there = (simulate(System(make(text, "Server"), 4), seed=1, until=50) for make in (local, remote))
    assert there.digest() == here.digest()
