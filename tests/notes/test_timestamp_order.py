"""Part 2.6: the protocol against an oracle that reads the network, and the numbers and runs of the text."""

from random import Random

import pytest

from dslab import Network, at, check_trace, judge_generated, simulate
from dslab.protocols import total_order
from dslab.protocols.offers import offer
from dslab.protocols.total_order import cases, steps, variants

pytestmark = pytest.mark.slow


def play(schedule=(), nodes=3, **options):
    return simulate(total_order.cluster(nodes, **options), seed=1, schedule=schedule, until=200)


def texts(trace, field="delivered"):
    final = trace.state_at(len(trace) - 1)
    return [[entry[2] for entry in final[name][field]] for name in trace.servers if final[name]["status"] == "up"]


def random_run(seed, server=total_order.Server, fifo=True, crash=False):
    random, nodes = Random(seed), 2 + seed % 4
    system = total_order.cluster(nodes, server=server, clients=5).replace(network=Network((1, 40), fifo=fifo))
    schedule = [at(random.randrange(80), "request", command=client, client=client, to=random.choice(system.servers))
                for client in system.clients]
    if crash:
        schedule.append(at(random.randrange(1, 120), "crash", node=random.choice(system.servers)))
    return simulate(system, seed=seed, schedule=sorted(schedule, key=lambda action: action["at"]), until=600)


def expected(trace):
    sent = {(m.fields["stamp"], m.source, m.fields["text"]) for m in trace.messages if m.type == "Update"}
    return [text for _, _, text in sorted(sent)]


def is_right(trace):
    return texts(trace) == [expected(trace)] * len(trace.servers)


def test_all_deliver_every_update_in_timestamp_order():
    assert all(is_right(random_run(seed)) for seed in range(60))


def test_a_crash_leaves_prefixes():
    for seed in range(60):
        trace = random_run(seed, crash=True)
        assert all(found == expected(trace)[:len(found)] for found in texts(trace))
        assert check_trace(trace)[0].status == "held"


@pytest.mark.parametrize("bug", [{"fifo": False}, {"server": variants.KeepsClock}, {"server": variants.TiesByArrival},
                                 {"server": variants.NoAcks}, {"server": variants.MajorityIsEnough}])
def test_the_oracle_finds_a_planted_bug(bug):
    assert not all(is_right(random_run(seed, **bug)) for seed in range(60))


@pytest.mark.parametrize("nodes", [2, 3, 4, 7])
def test_the_cost_of_a_lone_update(nodes):
    trace = play(nodes=nodes, plan=(("n1", 10, "a"),))
    assert is_right(trace) and len(trace.messages) == nodes * (nodes - 1) and trace.events[-1].time_us == 30_000


def test_the_worked_run():
    trace = play(cases.SLOW.schedule)
    states = [trace.state_at(event.id)["n2"] for event in trace.events if event.time_us >= 12_000]
    assert {(state["clock"], *state["heard"].values(), len(state["delivered"])) for state in states} == {
        (1, 0, 0, 0), (3, 0, 2, 0), (4, 0, 3, 0), (5, 1, 3, 2), (6, 2, 3, 2)}


def test_the_prediction():
    trace = play([at(14, "crash", node="n3")], plan=(("n3", 10, "+50"), ("n1", 16, "×2"), ("n2", 50, "-30")))
    assert (texts(trace), texts(trace, "queue")) == ([["×2", "+50"]] * 2, [["-30"]] * 2)


def test_what_happens_without_an_assumption():
    right, wrong = ["+50", "×2"], ["×2", "+50"]
    found = {label: texts(play(run.case.schedule, **run.change))
             for label, run in total_order.theory.PROOF.without.items()}
    assert found["M2"] == found["R4"] == found["R6"] == [right, wrong, right]
    assert found["M3"] == found["R2"][:2] == found["R5"][:2] == [[], []]
    assert texts(play([at(1, "drop_next", source="n1", target="n2")])) == [right, ["×2"], right]


@pytest.mark.parametrize("nodes", [3, 6])
def test_the_playgrounds_line_to_try(nodes):
    schedule = [at(100, "crash", node="n1"), at(110, "request", command="+1")]
    trace = simulate(offer("total_order").system(nodes), seed=1, schedule=schedule, until=3_000)
    assert texts(trace, "queue") == [["+1"]] * (nodes - 1)


def by_popping(queue, heard):
    queue.sort(key=lambda update: (update[0], update[1]))
    found = []
    while queue and all(stamp >= queue[0][0] for stamp in heard.values()):
        found.append(queue.pop(0))
    return found


def by_rebuilding(queue, heard):
    return [[t, sender, text] for t, sender, text in sorted(queue) if not any(h < t for h in heard.values())]


@pytest.mark.parametrize("answer", [by_popping, by_rebuilding])
def test_other_right_answers(answer):
    judge_generated("stable-updates", answer, steps.SPECIFICATION, first=steps.SITUATIONS)
    assert is_right(simulate(steps.delivering(answer), seed=1, schedule=cases.SLOW.schedule, until=100))


def test_the_priorities_of_the_isis_problem():
    arrivals = {"n1": "ab", "n2": "ba", "n3": "ab"}
    agreed = [max((order.index(update) + 1, name) for name, order in arrivals.items()) for update in "ab"]
    assert agreed == [(2, "n2"), (2, "n3")]
