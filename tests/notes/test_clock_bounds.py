"""Part 1.7: the runs and numbers of the lesson, the notes and the solutions."""

from random import Random
from statistics import median
from types import SimpleNamespace

import pytest

from dslab import at, check_trace, simulate
from dslab.protocols import ntp
from dslab.protocols.ntp.cases import BEHIND, NO_REPLY, SLOW_QUERIES, latencies, speeds
from dslab.protocols.ntp.theory import PROOF, Bounding
from dslab.sim.case import Case
from tests.fixtures import ntp_questions
from tests.notes.played import broken

FIRST, SECOND = (1000, 1270, 1280, 1070), (2000, 2245, 2255, 2110)


def run(system, schedule, until):
    trace = simulate(system, seed=1, schedule=schedule, until=until)
    return trace, trace.state_at(len(trace) - 1)["client"]


def interval(samples, c, drift=0):
    """What the package's client returns for these samples at the reading c."""
    client = SimpleNamespace(slopes=(1 / (1 + drift), 1 / (1 - drift)), heights=(-1e18, 1e18))
    client.read = lambda: client.clock
    for t1, t2, t3, client.clock in samples:
        Bounding.on_reply(client, "server", ntp.Reply(t1, t2, t3))
    client.clock = c
    return Bounding.interval(client)


def test_the_table_is_the_labs_sample():
    trace, client = run(ntp.estimating(), BEHIND, 1_000)
    reply = trace.messages[1]
    assert reply.fields == {"t1": 100, "t2": 450, "t3": 460} and reply.sent_us < 480_000 < reply.due_us == 510_000
    assert (client["round_trip"], client["estimate"]) == (100, 300)
    assert interval([(100, 450, 460, 210)], 210) == [460, 560]


@pytest.mark.parametrize(("by", "delay", "estimate"), [(200, 300, 200), (5_000, 5_100, -2_200)])
def test_a_delayed_reply(by, delay, estimate):
    _, client = run(ntp.estimating(), [*BEHIND, at(480, "delay", message=1, by=by)], 6_000)
    assert (client["round_trip"], client["estimate"]) == (delay, estimate) and 300 - estimate < delay / 2


def test_each_estimate_of_the_prediction_keeps_its_limit():
    trace, _ = run(ntp.estimating(12), SLOW_QUERIES, ntp.questions.SURE_LIMIT["reveal"])
    states = [trace.state_at(index).get("client") or {} for index in range(len(trace))]
    samples = {(state["estimate"], state["round_trip"]) for state in states if state.get("estimate")}
    assert all(abs(estimate - 300) <= delay / 2 for estimate, delay in samples)
    highest, lowest = max(samples)[0], min(samples)[0]
    assert highest - 300 > highest - lowest


def test_the_average_settles_at_the_wrong_value():
    _, client = run(ntp.estimating(12), SLOW_QUERIES, ntp_questions.MORE_SAMPLES["reveal"])
    assert client == run(ntp.estimating(12), SLOW_QUERIES, 5_000)[1] and abs(client["average"] - 330) <= 2
    assert abs(run(ntp.estimating(500), SLOW_QUERIES, 80_000)[1]["average"] - 330) <= 1


@pytest.mark.parametrize(("offset", "waited", "status"), [(0, 1_000, "held"), (-2_000, 3_000, "violated"),
                                                          (2_000, 500, "violated")])
def test_a_timeout_by_the_wall_clock(offset, waited, status):
    trace, client = run(ntp.timeouts.waiting(), [*NO_REPLY, at(300, "skew", node="client", offset=offset)], 3_500)
    assert (client["waiting"], client["monotonic"], check_trace(trace)[0].status) == (False, waited, status)


def test_the_last_lab():
    crash = [at(1_200, "crash", node="server")]
    (_, before), (trace, after) = (run(ntp.bounding(Bounding), crash, until) for until in (2_000, 3_000))
    widths = [one["display"][1] - one["display"][0] for one in (before, after)]
    assert widths[1] - widths[0] == pytest.approx(100, abs=2) and check_trace(trace)[0].status == "held"
    trace, client = run(ntp.bounding(Bounding), [at(0, "skew", node="server", offset=-1_000)], 3_000)
    assert check_trace(trace)[0].status == "violated" and client["display"][0] < client["display"][1]


@pytest.mark.parametrize("seed", range(40))
def test_every_line_holds_under_random_faults_of_the_model(seed):
    random, drift = Random(seed), 0.1 * (seed % 2)
    schedule = speeds(*((ms, 1 + drift * random.choice([-1, 1])) for ms in range(0, 5_000, 700)))
    schedule += latencies(0, *random.sample([0, [0, 30], [0, 1_500]], 2), loss=0.2, duplicate=0.3)
    for node in ("client", "server"):
        ms = random.randrange(3_000)
        schedule += [at(ms, "pause", node=node), at(ms + random.randrange(900), "resume", node=node)]
    schedule += [at(3_950, "crash", node="server"), at(4_200, "restart", node="server")]
    schedule.sort(key=lambda action: action["at"])
    assert not broken(PROOF, Case("drifting" if drift else "exact", "", schedule, 5_000, 2, 0, seed))


def test_two_runs_give_the_same_sample():
    """In the second run, a pause lets the query leave 30 ms later."""
    later = [at(0, "skew", node="client", offset=-330), at(390, "pause", node="client"),
             at(430, "resume", node="client")]
    one, other = (run(ntp.estimating(), schedule, 1_000)
                  for schedule in ([*BEHIND, *latencies(0, 80, 20)], [*latencies(0, 50, 50), *later]))
    assert one[0].messages[1].fields == other[0].messages[1].fields and one[1] == other[1]


def test_truetimes_numbers():
    earliest, latest = interval([(0, 1, 1, 2)], 30_002, drift=0.0002)
    assert (latest - earliest) / 2 == pytest.approx(7, abs=0.01)


def test_problems_1_and_3():
    offsets = [[end - 3_000 for end in interval(samples, 3_000)] for samples in ([FIRST], [SECOND], [FIRST, SECOND])]
    assert offsets == [[210, 270], [145, 245], [210, 245]]
    assert [(sum(ends) / 2, ends[1] - ends[0]) for ends in offsets[:2]] == [(240, 60), (195, 100)]
    possible = [offset for offset in range(500)
                if all(t2 - (t1 + offset) >= 10 <= t4 + offset - t3 for t1, t2, t3, t4 in (FIRST, SECOND))]
    assert (possible[0], possible[-1]) == (220, 235)
    before, after = interval([FIRST], 2_109), interval([FIRST, SECOND], 2_111)
    assert (before, sum(before) / 2, after, sum(after) / 2) == ([2319, 2379], 2349, [2321, 2356], 2338.5)


def test_problem_2():
    intervals = [(10, 20), (14, 26), (17, 40)]
    earliest, latest = zip(*intervals, strict=True)
    assert (max(earliest), min(latest), median(earliest), median(latest)) == (17, 20, 14, 26)
    assert [low <= 15 <= high for low, high in intervals] == [True, True, False]


def test_problem_4():
    arrivals = [90_000 + 40 - query for query in range(41) if min(query, 40 - query) >= 5]
    assert (min(arrivals), max(arrivals)) == (90_005, 90_035)
    assert interval([(5_000, 89_995, 90_005, 5_040)], 105_140, drift=0.001)[0] == pytest.approx(190_005, abs=1e-6)
