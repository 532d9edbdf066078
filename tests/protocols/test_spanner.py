"""The Spanner model: the lesson's steps do what it says, and the exercise's judge tells coordinators apart."""

import heapq
import math
from dataclasses import dataclass

import pytest

from dslab import CheckFailed, at, check_trace, judge_runs, simulate
from dslab.protocols import spanner
from dslab.view import narrate, read

PARTY_IN_PUBLIC = {"album": "public", "photo": "party"}


def run(system, *schedule, until=900):
    return simulate(system, seed=1, schedule=sorted(schedule, key=lambda action: action["at"]), until=until)


def timestamps(trace):
    return [one["result"]["timestamp"] for one in trace.history]


def took(trace):
    return [(one["completed_us"] - one["invoked_us"]) / 1000 for one in trace.history[:2]]


def broken(trace):
    return [one.title for one in check_trace(trace) if one.status != "held"]


@pytest.mark.parametrize(("crashed", "step"), [((), "applied"), (("eu1",), "applied"), (("eu1", "eu2"), "prepared")])
def test_two_phase_commit_blocks_only_without_a_majority(crashed, step):
    trace = run(spanner.database(replicas=3, clients=1), *spanner.questions.BOTH_KEYS,
                *(at(95, "crash", node=node) for node in crashed))
    assert trace.state_at(len(trace) - 1)["us1"]["ledger"]["c1/1"]["step"] == step
    assert (trace.history[0]["result"] is not None) == (step == "applied")
    told = {trace.events[event].time_us: said[0] for event, said in narrate(read(trace)).items()}
    assert told[90_000] == "Group `us` locks its keys and votes yes"


def test_without_commit_wait_the_boss_sees_the_party_although_the_clocks_keep_their_bound():
    trace = run(spanner.database(spanner.variants.NoWait), *spanner.questions.HASTY_PARTY)
    assert timestamps(trace) == [210, 70, 180] and trace.history[2]["result"]["read"] == PARTY_IN_PUBLIC
    assert trace.history[2]["completed_us"] < spanner.questions.BOSS["reveal"] * 1000


@pytest.mark.parametrize("ahead", [0, 90, 1_000])
def test_with_commit_wait_he_sees_it_only_if_a_clock_breaks_its_bound(ahead):
    trace = run(spanner.database(), at(10, "skew", node="eu1", offset=ahead), *spanner.questions.party(), until=600)
    assert took(trace) == [221, 221]
    assert [said[0] for said in narrate(read(trace)).values()].count("c1's transaction has ended after 221 ms") == 2
    if ahead > 100:
        assert timestamps(trace) == [1130, 351, 600] and trace.history[2]["result"]["read"] == PARTY_IN_PUBLIC
        assert broken(trace) == ["External consistency"]
    else:
        assert trace.history[2]["result"]["read"]["album"] == "private" and not broken(trace)


@pytest.mark.parametrize(("epsilon", "ms", "wrong"), [(40, 101, []), (5, 31, ["External consistency"])])
def test_a_write_takes_twice_the_bound(epsilon, ms, wrong):
    trace = run(spanner.database(epsilon=epsilon), *spanner.questions.TWO_CLOCKS)
    assert took(trace) == [ms, ms] and broken(trace) == wrong


class Heap(spanner.Shard):
    """Whole numbers, strictly above all three bounds."""

    def on_start(self):
        super().on_start()
        self.queue = []

    def choose_timestamp(self, prepared):
        return math.ceil(max(self.true_time().latest, self.highest, *prepared)) + 1

    def on_decided(self, name, timestamp):
        heapq.heappush(self.queue, (timestamp, name))
        self.on_wait_timeout()

    def on_wait_timeout(self):
        while self.queue and self.queue[0][0] < self.true_time().earliest:
            self.finish(heapq.heappop(self.queue)[1])
        if self.queue:
            self.set_timer("wait", after=self.queue[0][0] - self.true_time().earliest + 2)


class Polling(Heap):
    def on_wait_timeout(self):
        super().on_wait_timeout()
        if self.queue:
            self.set_timer("wait", after=1)


@dataclass(frozen=True)
class Pending:
    name: str
    timestamp: float


class Fractions(spanner.Shard):
    """A set of dataclasses, a timer of its own, and the smallest steps."""

    def on_start(self):
        self.pending = set()
        super().on_start()

    def choose_timestamp(self, prepared):
        _, latest = self.true_time()
        return max(latest, self.highest + 0.001, max(prepared, default=0))

    def on_decided(self, name, timestamp):
        self.pending.add(Pending(name, timestamp))
        self.on_release_timeout()

    def on_release_timeout(self):
        earliest = self.true_time().earliest
        for one in self.pending:
            if one.timestamp < earliest:
                self.finish(one.name)
        self.pending = {one for one in self.pending if one.timestamp >= earliest}
        if self.pending:
            self.set_timer("release", after=min(one.timestamp for one in self.pending) - earliest + 0.01)


class AtTheLimit(Heap):
    """Uses all 5 ms twice, and never forgets a transaction."""

    def choose_timestamp(self, prepared):
        return max(self.true_time().latest, self.highest, *prepared) + 5

    def on_wait_timeout(self):
        earliest = self.true_time().earliest
        for timestamp, name in self.queue:
            if timestamp < earliest:
                self.finish(name)
        if later := [timestamp for timestamp, _ in self.queue if timestamp >= earliest]:
            self.set_timer("wait", after=min(later) - earliest + 5)


@pytest.mark.parametrize("server", [spanner.Server, Heap, pytest.param(Polling, marks=pytest.mark.slow), Fractions,
                                    AtTheLimit])
def test_a_right_coordinator_passes(server):
    judge_runs("commit-wait", server, spanner.steps.TIMESTAMPS)
    judge_runs("commit-wait", server, spanner.steps.ALL_RULES, seeds=[100])


class TooHigh(Heap):
    def choose_timestamp(self, prepared):
        return super().choose_timestamp(prepared) + 50


class NoResult(Heap):
    def choose_timestamp(self, prepared):
        pass


class Spins(Heap):
    def on_wait_timeout(self):
        super().on_wait_timeout()
        if self.queue:
            self.set_timer("wait", after=self.queue[0][0] - self.true_time().earliest)


class NeverForgets(Heap):
    def on_wait_timeout(self):
        timestamp, name = self.queue[0]
        if timestamp < self.true_time().earliest:
            self.finish(name)
        self.set_timer("wait", after=timestamp - self.true_time().earliest + 1)


class PollsAtOnce(Heap):
    def on_wait_timeout(self):
        self.set_timer("wait", after=0)


class NeedsAVote(Heap):
    def choose_timestamp(self, prepared):
        return max(self.true_time().latest, self.highest + 1, max(prepared))


class WaitsAgain(Heap):
    """Waits at least the whole width of the interval, also after a restart."""

    def on_decided(self, name, timestamp):
        super().on_decided(name, max(timestamp, self.true_time().latest))


class NeverLate(Heap):
    def on_decided(self, name, timestamp):
        heapq.heappush(self.queue, (timestamp, name))
        self.set_timer("wait", after=self.queue[0][0] - self.true_time().earliest + 1)


class Deaf(Heap):
    def on_write(self, sender, m):
        pass


@pytest.mark.parametrize(("server", "said"), [
    (TooHigh, "lowest one that satisfies"), (NoResult, "must return a number"), (Spins, "equal to the timestamp"),
    (NeverForgets, "forget the transactions that it has finished"),
    (PollsAtOnce, "stays at 20, and the timestamp is 101"),
    (NeedsAVote, "`prepared` is empty"),
    (WaitsAgain, "restarted 20 ms later"), (NeverLate, "already passed"), (Deaf, "never answers c1"),
])
def test_a_wrong_coordinator_is_told_its_mistake(server, said, monkeypatch):
    monkeypatch.setattr("dslab.widgets.checks.report.add_hint", lambda _: None)  # it takes longer than the check
    with pytest.raises(CheckFailed) as failed:
        judge_runs("commit-wait", server, spanner.steps.ALL_RULES)
    assert said in " ".join(str(failed.value).split())


class OnlyTimestamps(spanner.Shard):
    choose_timestamp = Heap.choose_timestamp


class OnlyLatest(Heap):
    def choose_timestamp(self, prepared):
        return self.true_time().latest


class OnlyOne(Heap):
    def on_decided(self, name, timestamp):
        self.queue = []
        super().on_decided(name, timestamp)


class Lazy(spanner.variants.NoWait):
    def choose_timestamp(self, prepared):
        return -1_000


@pytest.mark.parametrize(("server", "passed"), [
    (OnlyTimestamps, [True, False, False]), (OnlyOne, [True, True, False]), (OnlyLatest, [False, True, True]),
    (Lazy, [False] * 3), (Deaf, [False] * 3),
])
def test_partial_work_passes_its_own_checks(server, passed, capsys):
    def passes(runs):
        try:
            judge_runs("commit-wait", server, runs)
        except CheckFailed:
            return False
        return "right." in capsys.readouterr().out

    steps = spanner.steps
    assert [passes(runs) for runs in (steps.TIMESTAMPS, steps.ONE_WAITS, steps.SEVERAL_WAIT)] == passed
