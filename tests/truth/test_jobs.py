"""What a lab says of a MapReduce job is true, whichever tasks the coordinator hands out and whenever it does."""

import re

from dslab import Node, at, gfs, mapreduce
from dslab.protocols.mapreduce.messages import Finished, Run
from dslab.protocols.mapreduce.protocol import Scheduler
from dslab.view import narrate, read
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, sent
from tests.truth.course_of_run import (
    STOPPED,
    arrived,
    false_of_the_courses_nodes,
    is_so,
    named,
    sent_so_far,
)

TELLERS = ["sentences/jobs.py", "sentences/job_stories.py"]
claims = Claims()


def assignments(truth, task):
    return [m for m in sent_so_far(truth, "Run") if m.fields["task"] == task]


def reports(truth, run):
    """Return what a worker has reported of a task since it was handed out."""
    own = [*sent_so_far(truth, "Done", run.target), *sent_so_far(truth, "Missing", run.target)]
    return [m for m in own if m.fields["task"] == run.fields["task"] and m.sent_event > run.sent_event]


def has_arrived(truth, messages):
    return any(m.fate == "delivered" and m.end_event <= truth.event.id for m in messages)


def previous(truth, worker):
    run = assignments(truth, sent(truth, "Run")[-1].fields["task"])[-2]
    assert run.target == worker
    return run


def done(truth, until):
    return {m.fields["task"] for m in arrived(truth, "Done") if m.end_event <= until}


def job_is_in_memory(truth):
    started = max(
        event.id
        for event in truth.trace.events[: truth.event.id]
        if event.kind in ("start", "restart") and event.node == "coordinator"
    )
    return any(m.end_event > started for m in arrived(truth, "Job"))


FIXED = {
    "The coordinator crashes": lambda truth: truth.event.kind == "crash",
    "The coordinator restarts|The job is lost, unless the coordinator has saved it on disk": lambda truth: (
        truth.event.kind == "restart"
    ),
    "The job in its memory is lost(?:, and c1 does not resubmit it)?": lambda truth: (
        truth.event.kind == "crash" and [m.type for m in truth.trace.messages].count("Job") == 1
    ),
    "The coordinator's timer expires": lambda truth: truth.event.kind == "timer",
    "The job reaches the coordinator": lambda truth: got(truth).type == "Job",
    "No task has run yet": lambda truth: not sent_so_far(truth, "Run"),
    "It does not assign a task in this step|The coordinator does not assign it a task for now": lambda truth: (
        not sent(truth, "Run")
    ),
    "The coordinator tells c1 that the job is finished": lambda truth: sent(truth, "Finished"),
    "No job has reached the coordinator since it started": lambda truth: not job_is_in_memory(truth),
    "The coordinator has no job, so it has no tasks to assign": lambda truth: not job_is_in_memory(truth),
    "A worker sends this report only once": lambda truth: (
        sum(m.sent_event == got(truth).sent_event and m.type == "Done" for m in truth.trace.messages) == 1
    ),
    "It needs all map output": lambda truth: sent(truth, "Run")[-1].fields["task"].startswith("r"),
}
for pattern, check in FIXED.items():
    claims.of(pattern)(check)


@claims.of(r"(\w+)'s request for work arrives")
def asks_for_work(truth, worker):
    return (got(truth).type, got(truth).source) == ("Idle", worker)


@claims.of(r"(\w+) reports that (\w+) is (done|missing pairs)")
def report(truth, worker, task, what):
    m = got(truth)
    return (m.source, m.fields["task"], m.type) == (worker, task, "Done" if what == "done" else "Missing")


@claims.of(r"They did not arrive from (\w+)")
def missing_from(truth, worker):
    return got(truth).fields["worker"] == worker


@claims.of(r"The coordinator assigns (.+)")
def assigns(truth, runs):
    actual = [(m.fields["task"], m.target) for m in sent(truth, "Run")]
    listed = re.findall(r"(\w\d) to (\w\d)", runs)
    return listed == actual[: len(listed)] and (len(listed) == len(actual) or runs.endswith("…"))


@claims.of(r"It sends Run to (.+), but (.+)")
def sends_in_vain(truth, workers, obstacle):
    return set(named(workers)) == {m.target for m in sent(truth, "Run")} and is_so(truth, obstacle)


@claims.of(r"(\w+) is assigned (map|reduce) task (\w+)")
def is_assigned(truth, worker, kind, task):
    return [m.target for m in assignments(truth, task)] == [worker] and kind[0] == task[0]


@claims.of(r"(\w+) is reassigned to (\w+)")
def is_reassigned(truth, task, worker):
    *earlier, last = assignments(truth, task)
    return earlier and (last.target, last.sent_event) == (worker, truth.event.id)


@claims.of(r"(Not every|Every) assigned map task has reported back")
def maps_are_done(truth, which):
    maps = {m.fields["task"] for m in sent_so_far(truth, "Run") if m.fields["task"].startswith("m")}
    return (maps <= done(truth, truth.event.id)) == (which == "Every")


@claims.of(r"(\w+) has (not|already) reported back")
def reported_back(truth, worker, adverb):
    own = reports(truth, previous(truth, worker))
    return has_arrived(truth, own) if adverb == "already" else not own


@claims.of(r"(\w+)'s report has not arrived")
def report_is_missing(truth, worker):
    own = reports(truth, previous(truth, worker))
    return own and not has_arrived(truth, own)


@claims.of(r"Its pairs were stored only on (\w+)")
def only_copy(truth, worker):
    task = previous(truth, worker).fields["task"]
    return {m.source for m in sent_so_far(truth, "Done") if m.fields["task"] == task} == {worker}


@claims.of(r"In fact, (.+)")
def in_fact(truth, clause):
    return is_so(truth, clause)


@claims.of(r"Reduce task (\w+) was assigned before map task (\w+) was reported as done")
def too_early(truth, reduce, task):
    return task not in done(truth, assignments(truth, reduce)[0].sent_event)


@claims.of(rf"(?:({STOPPED}) and|The job counts as finished, but (\w+)) has not reported (\w+) as done")
def unreported(truth, stopped, worker, task):
    run = assignments(truth, task)[-1]
    is_so_far = is_so(truth, stopped) if stopped else arrived(truth, "Finished")
    return is_so_far and run.target == (worker or stopped.split()[0]) and not reports(truth, run)


@claims.of(r"The job counts as finished, but no report that (\w+) is done has arrived")
def finished_early(truth, task):
    return arrived(truth, "Finished") and task not in done(truth, truth.event.id)


@claims.of(r"The job is finished, with (.+) reassigned")
def is_finished(truth, tasks):
    again = {m.fields["task"] for m in sent_so_far(truth, "Run") if assignments(truth, m.fields["task"])[1:]}
    is_listed = len(again) > 4 if tasks == "several tasks" else again == set(named(tasks)) - {"no tasks"}
    return is_listed and set(arrived(truth, "Job")[0].fields["reduces"]) <= done(truth, truth.event.id)


class SavesJob(Node):
    """It saves its tasks, and hands out the next one to whoever asks."""

    durable = {"tasks": []}

    def on_job(self, sender, m):
        self.tasks = [*m.reduces, *m.maps]

    def on_idle(self, sender, m):
        if self.tasks:
            self.send(sender, Run(self.tasks.pop()))

    def on_done(self, sender, m):
        self.send("c1", Finished())

    on_missing = on_done


class AllToOne(SavesJob):
    def on_job(self, sender, m):
        for task in [*m.maps, m.maps[0]]:
            self.send("w1", Run(task))
        self.set_timer("again", after=1500)

    def on_again_timeout(self):
        self.send("w2", Run("m1"))


class Lazy(SavesJob):
    def on_job(self, sender, m):
        self.send("c1", Finished())


def job(coordinator):
    return mapreduce.word_count(coordinator, workers=2, lines=["a b", "b c"], reduces=1)


LOST_PAIRS = [at(1130, "crash", node="w2")]
LOST_REPORT = [at(1050, "cut", source="w1", target="coordinator"), at(1200, "heal")]
RESTART = [at(300, "crash", node="coordinator"), at(400, "restart", node="coordinator"), at(500, "crash", node="w1")]


def test_every_attested_sentence_is_true():
    systems = map(job, (Scheduler, SavesJob, AllToOne, Lazy))
    runs = [play(system, *faults, until=6000) for system in systems for faults in (LOST_PAIRS, LOST_REPORT, RESTART)]
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


def test_a_busy_worker_does_not_start_the_task_that_it_gets():
    says = narrate(read(play(job(AllToOne), until=200).trace)).values()
    assert [headline for headline, _ in says if "w1 starts" in headline] == ["w1 starts task `m1`"]
    assert ("w1 is asked to run `m2`", "It is already running `m1`.") in says


def test_a_hidden_attribute_only_drops_its_clause():
    true = [
        r"w\d is asked to run [mr]\d",
        r"w\d has added up the pairs",
        "It sends the next line",
        "coordinator crashes",
        "It loses its timers and everything it has not saved to disk",
    ]
    run = play(job(Scheduler), *LOST_PAIRS, at(5500, "crash", node="coordinator"), until=6000)
    assert changed_by_hiding(run, true, also=["task", "holds", "temporary", "r1", "job_lines"]) == []


def test_a_hidden_attribute_only_drops_its_clause_about_an_append():
    system = gfs.one_chunk()
    appends = [at(ms, "request", command=record) for ms, record in ((0, "a"), (700, "b"))]
    run = play(system, *appends, at(600, "crash", node=system.servers[-1]))
    assert changed_by_hiding(run, true=[], also=["chunk"]) == []
