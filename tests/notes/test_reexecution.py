"""The runs and numbers of part 4.6."""

from collections import Counter
from random import Random

import pytest

from dslab import Case, at, check_trace, show_without, simulate
from dslab.protocols import gfs, mapreduce
from dslab.protocols.mapreduce.theory import PROOF
from tests.fixtures import gfs_questions
from tests.notes.played import broken


def end_of(trace):
    return trace.state_at(len(trace) - 1)


def chunks(trace):
    return ["".join(end_of(trace)[name]["chunk"]) for name in ("s1", "s2", "s3")]


def test_the_prediction():
    trace = simulate(gfs.one_chunk(), seed=1, schedule=gfs.ONE_LOSS, until=gfs_questions.RETRIED["reveal"])
    assert chunks(trace) == ["abb", "abb", "a_b"] and trace.history[1]["result"] == "position 2"
    assert {chunk[2] for chunk in chunks(trace)} == {"b"} and gfs.SAME_POSITION["right"] == "everywhere"
    assert gfs_questions.RETRIED["right"] == "differ" and gfs_questions.RETRIED["reveal"] == gfs.SAME_POSITION["reveal"]


@pytest.mark.parametrize("seed", range(5))
def test_a_successful_append_is_at_its_position_in_every_replica(seed):
    system = gfs.one_chunk(2)
    schedule = [at(0, "link", source=a, target=b, loss=0.1, duplicate=0.2, latency=[10, 200])
                for a in system.nodes for b in system.nodes if a != b]
    schedule += [at(1, "request", client=f"c{1 + i % 2}", command=record) for i, record in enumerate("abcdef")]
    trace = simulate(system, seed=seed, schedule=schedule, until=30_000)
    for append in trace.history:
        assert {chunk[int(append["result"].split()[1])] for chunk in chunks(trace)} == {append["command"]}


@pytest.mark.parametrize(("worker", "copies"), [(mapreduce.Worker, 1), (mapreduce.variants.Appending, 2)])
def test_the_steps_of_the_lesson(worker, copies):
    schedule = [at(1_400, "pause", node="w3"), at(7_000, "resume", node="w3")]
    trace = simulate(mapreduce.word_count(worker=worker), seed=1, schedule=schedule, until=9_000)
    before = trace.state_at(next(event.id for event in trace.events if event.kind == "resume"))
    assert before["c1"]["finished"] and before["w3"]["task"] == "r1" and before["store"]["r1"] == ["bee 2", "dog 3"]
    runs = Counter(m.fields["task"] for m in trace.messages if m.type == "Run")
    assert {task for task in runs if runs[task] > 1} == {"m3", "r1", "r2"}
    assert end_of(trace)["store"]["r1"] == ["bee 2", "dog 3"] * copies
    assert check_trace(trace)[0].status == ("held" if copies == 1 else "violated")


def test_the_output_is_the_word_count():
    store = end_of(simulate(mapreduce.word_count(lines=mapreduce.job.TEXT, reduces=3), seed=1, until=8_000))["store"]
    counts = Counter(" ".join(mapreduce.job.TEXT).split())
    assert sorted(store["r1"] + store["r2"] + store["r3"]) == sorted(f"{word} {n}" for word, n in counts.items())


@pytest.mark.parametrize("seed", range(40))
def test_the_lines_hold_under_random_faults(seed):
    random, nodes = Random(seed), ("coordinator", "store", "w1", "w2", "w3")
    schedule = [at(100, "link", source=a, target=b, loss=0.1, duplicate=0.3, latency=[10, 400])
                for a in nodes for b in nodes if a != b]
    for stop, start in [("crash", "restart"), ("pause", "resume")] * 2:
        node, ms = random.choice(nodes[1:]), random.randrange(8_000)
        schedule += [at(ms, stop, node=node), at(ms + random.randrange(4_000), start, node=node)]
    assert not broken(PROOF, Case("random", "", schedule, 20_000, seed=seed))


def test_problem_1():
    schedule = [at(0, "drop_next", source="s1", target="s2"), at(0, "request", command="x"),
                at(20, "request", client="c2", command="y"), at(500, "drop_next", source="s1", target="c1")]
    trace = simulate(gfs.one_chunk(2), seed=1, schedule=schedule, until=3_000)
    assert chunks(trace) == ["xyxx", "_yxx", "xyxx"]


def test_problem_2():
    class Choosing(mapreduce.Worker):
        def mapped(self):
            return [("bee" if self.executions == 1 else "ant", 1)]

    schedule = [at(2_100, "crash", node="w1"), at(2_200, "restart", node="w1")]
    end = end_of(simulate(mapreduce.word_count(worker=Choosing, workers=1, lines=["?"]), seed=1, schedule=schedule))
    assert end["c1"]["finished"] and (end["store"]["r1"], end["store"]["r2"]) == (["bee 1"], ["ant 1"])


def test_problem_3():
    assert round(1 - 0.99**200, 2) == 0.87


def test_the_second_sample_has_another_word_and_not_only_another_order(capsys):
    show_without(PROOF, "M3")
    assert 'previously produced pairs for "dog", but now produces them for "cat"' in capsys.readouterr().out
