"""The numbers and runs in the notes of part 4.2."""

import pytest

import dslab
from dslab import Client, ClientReply, Network, Node, System, at
from dslab.lessons.leases.claims import read_leases
from dslab.protocols import leases
from dslab.protocols.leases.theory import PROOF, Fenced
from tests.notes.played import broken, broken_without


def stored(trace):
    return [(write.value, write.late) for write in read_leases(trace).writes if write.stored]


def test_the_proposition_a_slow_write_of_a_crashed_writer():
    schedule = [at(0, "link", source="c1", target="store", latency=14_000), leases.cases.write(0, "c1", "a"),
                at(1_500, "crash", node="c1"), leases.cases.write(2_000, "c2", "b")]
    trace = dslab.simulate(leases.cluster(), seed=1, schedule=schedule, until=18_000)
    assert stored(trace) == [("b", False), ("a", True)]


@pytest.mark.parametrize("seed", range(3))
def test_every_line_holds_with_slow_and_repeated_writes_and_restarts(seed):
    case = leases.steps.random_case(seed)
    schedule = [action for action in case.schedule if not {"c3", "c4"} & set(map(str, action.values()))]
    assert not broken(PROOF, case._replace(name="announced", schedule=schedule))


def test_a_repeated_token_loses_a_write():
    assert broken_without(PROOF, "M2")[:2] == ["step 5", "Theorem 1"]


class Strict(Fenced):
    def accepts(self, token):
        higher = token > max(self.seen, default=0)
        super().accepts(token)
        return higher


@pytest.mark.parametrize(("storage", "accepted"), [(Fenced, [7, 7, 9, 9]), (Strict, [7, 9])])
def test_problem_1_which_writes_are_accepted(storage, accepted):
    node = storage()
    node.seen = []
    assert [token for token in (7, 7, 9, 8, 9) if node.accepts(token)] == accepted


def test_problem_1_an_accepted_write_can_be_late():
    assert ("c", True) in stored(leases.cases.paused(Fenced, pause=7_500))


@pytest.mark.parametrize(("rate", "late"), [(0.9, True), (0.912, True), (0.914, False), (0.95, False)])
def test_problem_3_the_slowest_safe_clock(rate, late):
    assert round(8.4 / 9.2, 3) == 0.913
    assert any(write.late for write in read_leases(leases.cases.drifting(rate=rate)).writes) == late


class Counter(Fenced):
    """Takes [token] as a read, and [token, value] as a write."""

    reads_count = False

    def on_client_request(self, sender, m):
        token, *value = m.command
        accepted = self.accepts(token) if value or self.reads_count else True
        if value and accepted:
            self.value, = value
        self.send(sender, ClientReply(m.number, True, (self.value or 0) if accepted else "refused"))


@pytest.mark.parametrize(("reads_count", "commands", "results"), [
    (False, [[33], [34], [33, 1], [34, 1]], [0, 0, 1, 1]),
    (True, [[33], [34], [33, 1], [34, 1]], [0, 0, "refused", 1]),
    (True, [[33], [33, 1], [34], [34, 2]], [0, 1, 1, 2]),
])
def test_problem_2_the_counter(reads_count, commands, results):
    system = System(Counter, 1, clients=2, client=Client, options={"reads_count": reads_count})
    schedule = [at(100 * turn, "request", client=f"c{command[0] - 32}", command=command)
                for turn, command in enumerate(commands)]
    assert [one["result"] for one in dslab.simulate(system, seed=1, schedule=schedule, until=500).history] == results


class Comparing(Counter):
    """A write of a value takes effect only if the counter is one less."""

    def on_client_request(self, sender, m):
        if m.command[1:] in ([], [(self.value or 0) + 1]):
            super().on_client_request(sender, m)
        else:
            self.send(sender, ClientReply(m.number, True, "refused"))


def test_problem_2_a_write_that_names_the_value_read():
    schedule = [at(100 * turn, "request", client=f"c{command[0] - 32}", command=command)
                for turn, command in enumerate([[33], [34], [33, 1], [34, 1]])]
    history = dslab.simulate(System(Comparing, 1, clients=2), seed=1, schedule=schedule, until=500).history
    assert [one["result"] for one in history] == [0, 0, 1, "refused"]


class Gateway(Fenced):
    def on_client_request(self, sender, m):
        if self.accepts(m.command):
            self.send("n2", m)


class Plain(Node):
    shows = ("values",)

    def on_start(self):
        self.values = []

    def on_client_request(self, sender, m):
        self.values = [*self.values, m.command]


class Replying(Plain):
    def on_client_request(self, sender, m):
        super().on_client_request(sender, m)
        self.send(sender, ClientReply(m.number, True))


class OneAtATime(Gateway):
    def on_start(self):
        self.waiting, self.busy = [], False

    def on_client_request(self, sender, m):
        self.waiting.append(m)
        self.go_on()

    def on_client_reply(self, sender, m):
        self.busy = False
        self.go_on()

    def go_on(self):
        while self.waiting and not self.busy:
            m = self.waiting.pop(0)
            if self.accepts(m.command):
                self.busy = True
                self.send("n2", m)


@pytest.mark.parametrize(("gateway", "storage", "order"),
                         [(Gateway, Plain, [34, 33]), (OneAtATime, Replying, [33, 34])])
def test_problem_6_the_gateway(gateway, storage, order):
    schedule = [at(0, "link", source="n1", target="n2", latency=200), at(0, "request", client="c1", command=33),
                at(50, "link", source="n1", target="n2", latency=10), at(50, "request", client="c2", command=34)]
    system = System({"n1": gateway, "n2": storage}, clients=2, network=Network(latency=10))
    trace = dslab.simulate(system, seed=1, schedule=schedule, until=250)
    assert list(trace.state_at(len(trace) - 1)["n2"]["values"]) == order
