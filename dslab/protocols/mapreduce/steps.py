"""The exercise: a whole coordinator. `judge_runs` takes `NO_FAULTS`, `BAD_WORKERS` and `BAD_NETWORK`.

Only outcomes count: the output files, the time of `Finished`, and how often the workers compute. The coordinator's
messages are read only to refuse malformed tasks and its own writes, and to explain a wrong outcome.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from random import Random
from typing import Any, NamedTuple

from dslab.sim import MessageRecord, Node, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines
from dslab.sim.schedule import Action
from dslab.sim.simulation import Simulation
from dslab.sim.wording import Coded

from . import job
from .protocol import USER, in_words, word_count, wrong_files
from .worker import COORDINATOR, STORE

QUICK, DEADLINE = 12_000, 60_000         # ms for a job without faults, and with them
WORK, WORK_WITH_FAULTS = 2, 3            # executions for each task, on average: there must be fewer
MOST_EVENTS = 30_000                     # room for a coordinator that pings often
OUTAGE = 20_000                          # ms
SLICE = 1_000                            # ms
WORKERS = job.names("w", 4)
YOURS = "Your coordinator"


def _case(name: str, story: str, *schedule: Action) -> Case:
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), DEADLINE, len(WORKERS))


def _limits(case: Case) -> tuple[int, int]:
    """Returns the most ms and events of a run. The long outage must not use up what a coordinator has otherwise."""
    return (OUTAGE + DEADLINE, 3 * MOST_EVENTS) if case.name == "long-outage" else (DEADLINE, MOST_EVENTS)


def _size(case: Case) -> tuple[int, int]:
    """How many map tasks and reduce tasks the job of a case has."""
    if case.name.startswith("seed-"):
        return 9 + case.seed % 4, 2 + case.seed % 3
    return (3, 2) if case.name == "small" else (12, 3)


def _links(ms: int, workers: Sequence[str], **link: Any) -> list[Action]:
    return [at(ms, "link", source=source, target=target, **link) for worker in workers
            for source, target in ((worker, COORDINATOR), (COORDINATOR, worker))]


def _random_case(seed: int) -> Case:
    random, workers = Random(f"mapreduce/{seed}"), job.names("w", 4 + seed % 2)
    dead, other = random.sample(workers, 2)
    ms = random.randrange(200, 4_000)
    trouble = ([at(20, "skew", node=other, rate=0.01)],
               [at(ms, "pause", node=other), at(ms + 5_000, "resume", node=other)],
               [at(ms, "crash", node=other), at(ms + 300, "restart", node=other)])[seed % 3]
    story = (f"{dead} crashed, and {other} {('was slow', 'paused', 'restarted')[seed % 3]}. For six seconds, some "
             "messages were lost, duplicated or late.")
    case = _case(f"seed-{seed}", story, at(random.randrange(200, 5_000), "crash", node=dead), *trouble,
                 *_links(20, workers, latency=[20, 150], loss=0.1, duplicate=0.1),
                 *_links(6_000, workers, latency=50, loss=0, duplicate=0))
    return case._replace(seed=seed, nodes=len(workers))


class Check(NamedTuple):
    """Some cases, in the form that `judge_runs` takes."""

    RIGHT: str
    CASES: tuple[Case, ...]
    SENDING: str = "Does each worker receive a `Run` with one task, and does c1 receive `Finished()`?"

    def random_case(self, seed: int) -> Case:
        return _random_case(seed)

    def system(self, server: type[Node], case: Case) -> System:
        maps, reduces = _size(case)
        return word_count(server, workers=case.nodes, lines=job.TEXT[:maps], reduces=reduces)

    def simulate_case(self, system: System, case: Case) -> Trace:
        """Ends a second or two after `Finished`, since idle workers and timers would go on for ever."""
        deadline, most_events = _limits(case)
        run = Simulation(system, case.seed, case.schedule, budget=most_events)
        for until in range(SLICE, deadline + 2 * SLICE, SLICE):
            finished = until > SLICE and getattr(run.hosts[USER].node, "finished", False)
            run.run(until)
            if finished:
                break
        trace = run.trace()
        run.discard()
        return trace

    def judge(self, case: Case, trace: Trace) -> list[str]:
        told = [m for m in trace.messages if COORDINATOR in (m.source, m.target)]
        return _malformed(told) or _wrong_output(trace, told) or _too_late(case, trace, told) or _wasteful(case, trace)

    def judge_beginning(self, trace: Trace, events: int) -> list[str]:
        return _malformed([m for m in trace.messages if COORDINATOR in (m.source, m.target)])

    def judge_exception(self, trace: Trace, told: Coded) -> list[str]:
        last = trace.events[len(trace) - 1]
        if told.code == "no-message-handler" and last.node not in (COORDINATOR, STORE, USER):
            return feedback_lines((YOURS, f"sends {told.subject} to the worker {last.node}, which cannot handle it"),
                                  question=self.SENDING)
        if told.code == "no-timer-handler" and re.fullmatch(r"[mr]\d+", told.subject):
            return feedback_lines((YOURS, f"sets a timer called {told.subject!r}, but has no handler for that name"),
                                  question="Could you use `self.now`, or a single timer, for all tasks?")
        if last.kind != "deliver" or last.node != COORDINATOR or not ("KeyError" in told or "ValueError" in told):
            return []
        m = trace.messages[last.message or 0]
        if m.type not in ("Done", "Missing"):
            return []
        return feedback_lines(("Message", f"{m.type} for {m.fields['task']}, from {m.source}"), (YOURS, told),
                              question="A report can arrive late or twice. What does your handler expect to find?")


def _seconds(us: int | None) -> str:
    return f"{(us or 0) / 1e6:.1f} s"


def _sent(told: list[MessageRecord], task: str) -> list[MessageRecord]:
    return [m for m in told if m.type == "Run" and m.fields["task"] == task]


def _heard(told: list[MessageRecord], kind: str) -> list[MessageRecord]:
    return sorted((m for m in told if m.type == kind and m.fate == "delivered"), key=lambda m: m.end_event or 0)


def _malformed(told: list[MessageRecord]) -> list[str]:
    maps, reduces, workers = (told[0].fields[name] for name in ("maps", "reduces", "workers")) if told else ([],) * 3
    for m in told:
        if m.target == STORE:
            return feedback_lines(("Expected", "only workers write to the store"),
                                  (YOURS, f"sends {m.type} to the store"),
                                  question="Which task creates an output file?")
        if m.type != "Run":
            continue
        task, sources = m.fields["task"], m.fields["sources"] or {}
        if task not in [*maps, *reduces]:
            return feedback_lines((YOURS, f"asks {m.target} to run {task!r:.60}"),
                                  question="Is that a single name from the job's `maps` or `reduces`?")
        if task in reduces and not (isinstance(sources, dict) and
                                    all(name in maps and worker in workers for name, worker in sources.items())):
            return feedback_lines(("Expected", "sources such as {'m1': 'w2', 'm2': 'w1'}, with map tasks only"),
                                  (YOURS, f"sends {task} with {sources!r:.200}"),
                                  question="Is each key a map task, and each value a worker that has completed it?")
    return []


def _wrong_output(trace: Trace, told: list[MessageRecord]) -> list[str]:
    for world in trace.states():
        if world.changed is None or world.changed.id not in (STORE, USER):
            continue
        for name, found, right in wrong_files(world):
            if found is not None:
                return _incomplete(told, name, found, right)
            if world.nodes[USER].finished:
                return feedback_lines(("Expected", "Finished only when every output file exists"),
                                      (YOURS, f"sends Finished to c1 at {_seconds(world.time_us)}, but {name} does "
                                              "not exist"),
                                      question=f"How does your coordinator know that {name} itself is complete?")
    return []


def _incomplete(told: list[MessageRecord], name: str, found: list[str], right: list[str]) -> list[str]:
    """With the given workers, only a map task that is not among the sources makes a count wrong."""
    facts = [("Expected", f"{name} {in_words(right)}"), ("Found", f"{name} {in_words(found)}")]
    for m in _sent(told, name):
        if lacks := [task for task in told[0].fields["maps"] if task not in (m.fields["sources"] or {})]:
            facts.append((YOURS, f"sent {name} at {_seconds(m.sent_us)}, without {', '.join(lacks)} in its sources"))
            break
    return feedback_lines(*facts, question="How does your coordinator know that it has a source for every map task?")


def _too_late(case: Case, trace: Trace, told: list[MessageRecord]) -> list[str]:
    deadline, most_events = _limits(case)
    limit = deadline if case.schedule else QUICK
    expected, end = ("Expected", f"sends `Finished` within {limit // 1000} s"), _heard(told, "Finished")
    if end and end[0].sent_us <= limit * 1000:
        return []
    if end:
        given = Counter({m.fields["task"]: m.target for m in reversed(told) if m.type == "Run"}.values())
        uneven = [("Tasks", f"{count} of {given.total()} went first to {worker}, which runs one at a time")
                  for worker, count in given.items() if 2 * count > given.total()]
        return feedback_lines(expected, (YOURS, f"sends it after {_seconds(end[0].sent_us)}"), *uneven,
                              question="How long do workers stay idle while a task is ready to run?")
    if len(trace) >= most_events:
        return feedback_lines(expected, (YOURS, f"causes {most_events:,} events in {_seconds(trace.until_us)}"),
                              question="Is a timer very short, or do messages go back and forth forever?")
    fact, question = _stuck(told)
    return feedback_lines(expected, (YOURS, "does not send it"), ("Last state", fact), question=question)


def _stuck(told: list[MessageRecord]) -> tuple[str, str]:
    """Why a job has not ended, and a question."""
    maps, reduces, reports = told[0].fields["maps"], told[0].fields["reduces"], _heard(told, "Done")
    done = {m.fields["task"] for m in reports}
    if done >= set(reduces):
        return "every reduce task was reported as done", "When does your coordinator tell c1?"
    task = next(task for task in [*maps, *reduces] if task not in done)
    if not (sent := _sent(told, task)):
        return f"{task} was never handed out", f"What is your coordinator waiting for before it hands out {task}?"
    for missing in [m for m in _heard(told, "Missing") if m.fields["task"] not in done][-1:]:
        name, worker = missing.fields["task"], missing.fields["worker"]
        last = _sent(told, name)[-1]
        for lost in [one for one, source in (last.fields["sources"] or {}).items() if source == worker]:
            made = [m for m in reports if m.fields["task"] == lost]
            others = [m for m in made if m.source != worker]
            if others and last.sent_us > (others[0].end_us or 0):
                return (f"{name} still asks {worker} for the pairs of {lost}, but {others[0].source} has produced them",
                        f"Which source does your coordinator keep for {lost} after `Missing`?")
            if not others and all(m.sent_us < missing.sent_us for m in made):
                return (f"{name} received no pairs from {worker}, and no other worker has completed {lost}",
                        f"Only {worker} could have had the pairs of {lost}. Who makes them again?")
    return (f"{task} was last sent to {sent[-1].target} at {_seconds(sent[-1].sent_us)}, but no Done arrived",
            f"When does your coordinator assign {task} to a worker that can complete it?")


def _wasteful(case: Case, trace: Trace) -> list[str]:
    """Counts the executions that have done their computing."""
    tasks, each = sum(_size(case)), WORK_WITH_FAULTS if case.schedule else WORK
    runs = Counter(event.detail for event in trace.events if event.kind == "timer" and event.node != COORDINATOR)
    if (total := runs["map"] + runs["reduce"]) < each * tasks:
        return []
    return feedback_lines(("Expected", f"fewer than {each * tasks} executions of the {tasks} tasks"),
                          (YOURS, f"causes {total}: {runs['map']} of map tasks, {runs['reduce']} of reduce tasks"),
                          question="Does it hand out a task that is complete, or one that has only just begun?")


_HANG = [at(20, "cut", source=worker, target=STORE) for worker in ("w1", "w2")]

NO_FAULTS = Check("Your coordinator counted the words in time and kept the workers busy.", (
    _case("small", "Two workers ran three map tasks and two reduce tasks. Nothing failed.")._replace(nodes=2),
    _case("large", "Four workers ran twelve map tasks and three reduce tasks. Nothing failed."),
))
BAD_WORKERS = Check("Your coordinator finished the job although workers crashed, paused or were slow.", (
    _case("crash", "w2 crashed after half a second.", at(500, "crash", node="w2")),
    _case("straggler", "w1 was a hundred times slower than the others.", at(20, "skew", node="w1", rate=0.01)),
    _case("pairs-lost", "w1 crashed after 2.5 s and lost the pairs it had produced.", at(2_500, "crash", node="w1")),
    _case("restart", "w3 crashed after 2.5 s and restarted at once without its pairs.",
          at(2_500, "crash", node="w3"), at(2_600, "restart", node="w3")),
    _case("reduce-hangs", "w1 and w2 could not reach the store, so their reduce tasks never finished.", *_HANG),
    _case("restarts", "w2 crashed six times, once every 2 s. Each time, it restarted at once without its pairs.",
          *(action for ms in range(2_000, 14_000, 2_000)
            for action in (at(ms, "crash", node="w2"), at(ms + 100, "restart", node="w2")))),
))
BAD_NETWORK = Check("Your coordinator finished the job although messages were lost, late or duplicated.", (
    _case("twice", "Every message from w3 and w4 to your coordinator arrived twice. w1 and w2 never finished a reduce "
                   "task.",
          *(at(20, "link", source=name, target=COORDINATOR, duplicate=1) for name in ("w3", "w4")), *_HANG),
    _case("late", "w1 paused from 0.5 s to 6 s. The first message that w2 sent to your coordinator after 1 s took "
          "five seconds.", at(500, "pause", node="w1"), at(6_000, "resume", node="w1"),
          at(1_000, "delay_next", source="w2", target=COORDINATOR, latency=5_000)),
    _case("lost", "From 1.5 s to 6 s, all messages between your coordinator and the workers were lost.",
          *_links(1_500, WORKERS, loss=1), *_links(6_000, WORKERS, loss=0)),
    _case("long-outage", "For the first 20 s, all messages from your coordinator to the workers were lost. The 60 s "
                         "time limit started after that.",
          *(at(ms, "link", source=COORDINATOR, target=worker, loss=loss)
            for ms, loss in ((0, 1), (OUTAGE, 0)) for worker in WORKERS))._replace(until=OUTAGE + DEADLINE),
    _random_case(1),
))
UNSEEN = Check("Your coordinator finished jobs of other sizes under random faults.", ())
