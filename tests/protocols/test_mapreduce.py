"""The checks of `finish-the-job` accept coordinators of any sensible design, and tell wrong ones the truth."""

from dataclasses import dataclass

import pytest

from dslab import CheckFailed, Node, simulate
from dslab.check.exercises.runs import judge_runs
from dslab.protocols import mapreduce
from dslab.protocols.mapreduce import Finished, Ping, Run, steps
from dslab.sim import ScheduleError
from dslab.view import narrate, read


class InTurn(Node):
    """No clock at all: an idle worker gets the open task that was handed out longest ago, so there are backup tasks."""

    def on_job(self, sender, m):
        self.maps, self.order, self.where, self.done = m.maps, [*m.maps, *m.reduces], {}, set()

    def open(self):
        return ([task for task in self.order if task in self.maps and task not in self.where]
                or [task for task in self.order if task not in self.maps and task not in self.done])

    def give(self, worker, task):
        self.order.remove(task)
        self.order.append(task)
        self.send(worker, Run(task, dict(self.where)))

    def on_idle(self, sender, m):
        for task in self.open()[:1]:
            self.give(sender, task)

    def on_done(self, sender, m):
        if m.task in self.maps:
            self.where.setdefault(m.task, sender)
        else:
            self.done.add(m.task)
        if not self.open():
            self.send("c1", Finished())

    def on_missing(self, sender, m):
        self.forget(m.worker)

    def forget(self, worker):
        self.where = {task: place for task, place in self.where.items() if place != worker}


@dataclass
class Attempt:
    worker: str
    began: float


class Ticking(InTurn):
    """Hands out tasks only at a tick, and waits long."""

    tick, patience = 500, 10_000.0

    def on_start(self):
        self.free, self.attempts = set(), {}
        self.set_timer("tick", after=self.tick)

    def on_idle(self, sender, m):
        self.free.add(sender)

    def on_missing(self, sender, m):
        for task in [m.task, *(task for task, place in self.where.items() if place == m.worker)]:
            self.attempts.pop(task, None)
        self.forget(m.worker)

    def on_tick_timeout(self):
        for task in self.open():
            if self.free and (task not in self.attempts or self.now - self.attempts[task].began > self.patience):
                self.attempts[task] = Attempt(self.free.pop(), self.now)
                self.give(self.attempts[task].worker, task)
        self.set_timer("tick", after=self.tick)


class Pinging(Ticking):
    """As in the paper: a worker that misses its pings loses its tasks, also the completed map tasks."""

    tick, patience = 400, 4_000

    def on_job(self, sender, m):
        super().on_job(sender, m)
        self.heard = dict.fromkeys(m.workers, self.now)

    def on_pong(self, sender, m):
        self.heard[sender] = self.now

    def on_tick_timeout(self):
        for worker, heard in self.heard.items():
            self.send(worker, Ping())
            if self.now - heard > 1_500:
                self.forget(worker)
                self.attempts = {task: one for task, one in self.attempts.items() if one.worker != worker}
        super().on_tick_timeout()

    def on_done(self, sender, m):
        self.heard[sender] = self.now
        super().on_done(sender, m)


class Pushing(InTurn):
    """Ignores `Idle`: deals out all open tasks in rounds, each time to other workers."""

    def on_job(self, sender, m):
        super().on_job(sender, m)
        self.workers, self.rounds = m.workers, 0
        self.on_round_timeout()

    def on_idle(self, sender, m):
        pass

    def on_done(self, sender, m):
        before = self.open()
        super().on_done(sender, m)
        if before == [m.task]:
            self.on_round_timeout()

    def on_round_timeout(self):
        self.rounds += 1
        for place, task in enumerate(self.open(), start=self.rounds):
            self.give(self.workers[place % len(self.workers)], task)
        self.set_timer("round", after=4_000)


class TimerEach(InTurn):
    """One timer for each task."""

    def on_start(self):
        self.busy = set()

    def on_idle(self, sender, m):
        for task in [task for task in self.open() if task not in self.busy][:1]:
            self.busy.add(task)
            self.set_timer(task, after=2_000)
            self.give(sender, task)


for name in [*mapreduce.job.names("m", 12), *mapreduce.job.names("r", 4)]:
    setattr(TimerEach, f"on_{name}_timeout", lambda self, name=name: self.busy.discard(name))

RIGHT = (mapreduce.Scheduler, InTurn, Ticking, Pinging, Pushing, TimerEach)
VISIBLE = (steps.NO_FAULTS, steps.BAD_WORKERS, steps.BAD_NETWORK)


@pytest.mark.parametrize("answer", RIGHT)
def test_other_designs_pass(answer):
    for check in VISIBLE:
        assert "right" in judge_runs("job", answer, check)


@pytest.mark.slow
@pytest.mark.parametrize("answer", RIGHT)
def test_other_designs_pass_under_random_faults(answer):
    assert "right" in judge_runs("job", answer, steps.UNSEEN, seeds=range(4600, 4612))


class Silent(InTurn):
    def on_done(self, sender, m):
        (self.where.setdefault(m.task, sender) if m.task in self.maps else self.done.add(m.task))


class OneWorker(InTurn):
    def on_idle(self, sender, m):
        if sender == "w1":
            super().on_idle(sender, m)


class SourcesAsList(InTurn):
    def give(self, worker, task):
        self.send(worker, Run(task, list(self.where.values())))


class AllMapsAtOnce(InTurn):
    def give(self, worker, task):
        self.send(worker, Run(self.maps))


class WritesItself(InTurn):
    def on_job(self, sender, m):
        super().on_job(sender, m)
        self.send("store", mapreduce.Write("r1", 0, "bee 2"))

    def on_written(self, sender, m):
        pass


class Removes(InTurn):
    def on_done(self, sender, m):
        self.order.remove(m.task)
        super().on_done(sender, m)


class KeepsFirstSource(InTurn):
    def on_start(self):
        self.first = {}

    def give(self, worker, task):
        self.first = {**self.where, **self.first}
        self.order.sort(key=task.__eq__)
        self.send(worker, Run(task, self.first))


class TimerWithoutHandler(InTurn):
    def give(self, worker, task):
        self.set_timer(task, after=3_000)


class TellsTheWorker(InTurn):
    def on_done(self, sender, m):
        self.send(sender, Finished())


@pytest.mark.parametrize(("answer", "told"), [
    (TellsTheWorker, "sends Finished to the worker w1"), (OneWorker, "15 of 15 went first to w1"),
    (TimerWithoutHandler, "a single timer, for all tasks"),
    (Silent, "every reduce task was reported as done"), (OneWorker, "How long do workers stay idle"),
    (SourcesAsList, "Is each key a map task"), (AllMapsAtOnce, "Is that a single name"), (Removes, "late or twice"),
    (KeepsFirstSource, "Which source does your coordinator keep"), (WritesItself, "only workers write to the store"),
])
def test_wrong_designs_are_told_why(answer, told):
    with pytest.raises(CheckFailed) as failed:
        for check in VISIBLE:
            judge_runs("job", answer, check)
    assert told in " ".join(str(failed.value).split())


@pytest.mark.parametrize("wrong", [{"lines": "one text"}, {"lines": []}, {"workers": 0}, {"reduces": 0}])
def test_a_job_needs_lines_and_workers(wrong):
    with pytest.raises(ScheduleError):
        mapreduce.word_count(**wrong)


def test_captions_are_whole_and_the_code_makes_the_system_again():
    system, case = mapreduce.word_count(workers=5), steps.BAD_NETWORK.CASES[-1]
    trace = simulate(system, seed=1, schedule=case.schedule, until=6_000)
    assert not [said for said in narrate(read(trace)).values() if "…" in str(said) or "None" in str(said)]
    assert simulate(eval(system.code), seed=1, schedule=case.schedule, until=6_000).digest() == trace.digest()
