"""A search repeats a run whose faults came too late or were too many, and counts the runs that it could not judge."""

import pytest

from dslab import Case, Node, System, at, find_failure, message
from dslab.check.random_search import result, runs


@message
class Propose:
    round: int
    values: frozenset


@message
class Answer:
    round: int
    values: frozenset


class Agent(Node):
    """Lattice agreement. Without faults, it is over after some 40 ms."""

    needed = 1  # answers, which make a majority with the agent itself

    def on_start(self):
        self.accepted, self.decided, self.round = frozenset({self.id}), None, 0
        self.propose()

    def propose(self):
        self.round += 1
        self.answers, self.mine = {}, self.accepted
        self.broadcast(Propose(self.round, self.mine))

    def on_propose(self, sender, m):
        self.accepted |= m.values
        self.send(sender, Answer(m.round, self.accepted))

    def on_answer(self, sender, m):
        if self.decided is None and m.round == self.round:
            self.answers[sender] = m.values
            self.accepted |= m.values
            if len(self.answers) < self.needed:
                return
            if all(values == self.mine for values in self.answers.values()):
                self.decided = self.mine
            else:
                self.propose()


class WaitsForAll(Agent):
    needed = 2


def comparable(world):
    sets = [server.decided for server in world.servers if server.decided is not None]
    return all(a <= b or b <= a for a in sets for b in sets)


def all_decide(world):
    return all(server.decided is not None for server in world.servers if server.status == "up")


def lattice(agent, always=comparable, **options):
    return System(agent, nodes=3, always=[always], after_faults=[all_decide], **options)


@message
class Packet:
    number: int


@message
class Ack:
    number: int


class Sender(Node):
    durable = {"unacknowledged": [1, 2, 3]}

    def on_start(self):
        self.on_resend_timeout()

    def on_resend_timeout(self):
        for number in self.unacknowledged:
            self.send("n2", Packet(number))
            self.set_timer("resend", after=100)

    def on_ack(self, sender, m):
        self.unacknowledged = [number for number in self.unacknowledged if number != m.number]


class Receiver(Node):
    durable = {"output": []}

    def on_start(self):
        self.seen = set(self.output)

    def on_packet(self, sender, m):
        if m.number not in self.seen:
            self.seen.add(m.number)
            self.output.append(m.number)
        self.send(sender, Ack(m.number))


class Forgets(Receiver):
    def on_start(self):
        self.seen = set()


def no_duplicates(world):
    output = world.nodes["n2"].output
    return len(output) == len(set(output))


def search(system, seed=1, runs=20, **options):
    return find_failure(system, runs, seed, progress=False, shorten=False, **options)


@pytest.fixture
def noted(monkeypatch):
    reasons = []
    monkeypatch.setattr(result, "note_empty", reasons.append)
    return reasons


@pytest.mark.parametrize("kinds", [["crash"], ["crash", "slow"]])
def test_waiting_for_all_servers_fails_for_every_seed(kinds):
    for seed in range(1, 11):
        found = search(lattice(WaitsForAll), seed, kinds=kinds)
        assert (found.result, found.verdict.name) == ("violated", "all_decide")
        assert search(found.system, runs=0, cases=[found.case]).result == "violated"


def test_every_run_of_a_correct_answer_is_judged(noted):
    found = search(lattice(Agent), kinds=["crash", "slow"])
    assert found.passed and found.runs == 20 and not noted
    assert found.text.startswith("The search found no failure in 20 runs. ") and "ended, in 20 runs" in found.text


def test_safety_is_still_judged_with_more_crashes_than_the_system_tolerates():
    def one_crash_at_most(world):
        return sum(server.status == "crashed" for server in world.servers) <= 1

    assert search(lattice(Agent, one_crash_at_most), kinds=["crash"]).result == "violated"


def test_a_receiver_that_forgets_on_reboot_is_caught():
    def link(receiver, seed):
        system = System({"n1": Sender, "n2": receiver}, always=[no_duplicates])
        return search(system, seed, until=300, kinds=["reboot", "loss", "duplicate"])

    assert link(Receiver, 1).passed
    assert sum(link(Forgets, seed).result == "violated" for seed in range(1, 11)) >= 9


def test_a_search_whose_runs_were_mostly_not_judged_says_so(noted):
    found = search(lattice(WaitsForAll, tolerates=0), kinds=["crash"])
    first, *rest = found.text.splitlines()
    [unjudged] = [int(line.split()[5]) for line in rest if line.startswith("Progress was not required in")]
    assert found.passed and f"could not fully judge {unjudged} of them" in first
    assert unjudged > 10 and len(noted) == 1 and f"only {20 - unjudged} of its 20 runs" in noted[0]


def test_each_prepared_case_that_passes_is_examined(monkeypatch):
    monkeypatch.setattr(runs, "note_case", lambda case, trace: [f"{case.name} was examined."])
    found = search(lattice(Agent), runs=2, kinds=["slow"], cases=[Case("calm", "", [], until=100)])
    assert found.text.count("was examined.") == 1 and "calm was examined." in found.text


def test_a_drop_that_meets_no_message_is_no_error_and_was_not_tried():
    case = Case("late", "", [at(500, "drop", message=0)], until=600)
    found = search(lattice(Agent), runs=0, kinds=["loss"], cases=[case])
    assert found.passed and "Tried: no fault" in found.text
