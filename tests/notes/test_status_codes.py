"""Part 1.6: the runs of the lesson, of both theorems and of the problems."""

from copy import copy
from random import Random

import pytest

import dslab
from dslab import at
from dslab.protocols import rpc
from dslab.protocols.rpc import Reply, theory
from dslab.protocols.rpc.cases import CALLS_AGAIN, LOCAL, PRINT, call, restart, slow
from dslab.sim.case import Case
from tests.notes.played import broken

LOSE_REQUEST = at(0, "drop_next", source="stub", target="n1")


def run(schedule, until=2_000, **classes):
    return dslab.simulate(rpc.cluster(**classes), seed=1, schedule=schedule, until=until)


def last(trace):
    return trace.state_at(len(trace) - 1)


def outcome(schedule, **options):
    """The status codes and the pages."""
    trace = run(schedule, **options)
    return [one["result"] for one in trace.history], "".join(last(trace)["printer"]["pages"])


def test_the_prediction():
    faults = [slow(0, "stub", "n1", 750), *PRINT, *restart(600, "n1")]
    assert outcome(faults, until=599) == outcome(faults) == (["OK"], "A")
    messages = run(faults, until=rpc.questions.LATE_COPY["reveal"]).messages
    assert (messages[-1].sent_us, messages[-1].fields["status"]) == (750_000, "OK")


def test_a_new_call_is_no_retry():
    assert outcome(CALLS_AGAIN, until=260) == (["DEADLINE_EXCEEDED"], "")
    assert outcome(CALLS_AGAIN, until=rpc.questions.CALLS_AGAIN["reveal"]) == (["DEADLINE_EXCEEDED", "OK"], "AA")
    assert outcome([*CALLS_AGAIN, at(100, "drop", message=1)]) == (["DEADLINE_EXCEEDED", "OK"], "A")


@pytest.mark.parametrize(("server", "start", "expected"), [
    (rpc.PrintsFirst, 140, (["OK"], "AA")),
    (rpc.SavesFirst, 140, (["UNKNOWN"], "A")),
    (rpc.SavesFirst, 80, (["UNKNOWN"], "")),
])
def test_the_steps_of_the_crash(server, start, expected):
    assert outcome([*PRINT, at(start, "crash", node="n1"), at(start, "restart", node="n1")], server=server) == expected


def test_the_steps_with_the_own_stub():
    assert outcome([*PRINT, at(25, "drop", message=1)]) == (["OK"], "A")
    paused = [*PRINT, at(25, "pause", node="n1"), at(1_100, "resume", node="n1")]
    assert outcome(paused, until=1_050) == (["DEADLINE_EXCEEDED"], "")
    assert outcome(paused) == (["DEADLINE_EXCEEDED"], "A")


@pytest.mark.parametrize(("label", "expected"), [
    ("A1", (["OK", "OK"], "A")), ("A3", ([None], "")), ("A4", (["OK"], "AA")), ("A5", (["OK"], ""))])
def test_the_rows_of_the_table(label, expected):
    case, change, *_ = theory.PROOF.without[label]
    assert outcome(case.schedule, **change) == expected


def test_a_late_reply_ends_the_next_call_before_its_page_is_printed():
    case, change, *_ = theory.PROOF.without["A2"]
    assert outcome(case.schedule, until=300, **change) == (["DEADLINE_EXCEEDED", "OK"], "A")


@pytest.mark.parametrize("seed", range(60))
def test_every_line_holds_under_random_faults(seed):
    random = Random(seed)
    schedule = [*LOCAL, *(at(0, "link", source=a, target=b, latency=[5, 500], loss=0.2, duplicate=0.3)
                          for a, b in (("stub", "n1"), ("n1", "stub")))]
    for number, page in enumerate("ABCD"):
        start, pause = 1_100 * number, 1_100 * number + random.randrange(900)
        schedule += [call(start, f"print {page}"), *restart(start + 1_050, "stub"),
                     *restart(start + random.randrange(500), "n1"),
                     at(pause, "pause", node="n1"), at(pause + 150, "resume", node="n1")]
    assert not broken(theory.PROOF, Case("random", "", schedule, 5_000, seed=seed))


@pytest.mark.parametrize("server", [rpc.PrintsFirst, rpc.SavesFirst, theory.Hopeful])
def test_crashes_before_and_after_the_effect_look_the_same(server):
    """Theorem 2: the same messages follow, so one of the two runs has the wrong number of pages."""
    runs = [run([*PRINT, at(ms, "crash", node="n1"), at(200, "restart", node="n1")], server=server)
            for ms in (109, 111)]
    before, after = ([(m.sent_us, m.fields) for m in one.messages if m.sent_us > 111_000] for one in runs)
    assert before == after != []
    assert len(last(runs[1])["printer"]["pages"]) == len(last(runs[0])["printer"]["pages"]) + 1


@pytest.mark.parametrize(("deadline", "ends", "expected"), [
    (1_000, 700, (["OK"], "A")), (620, 620, (["DEADLINE_EXCEEDED"], "A")), (250, 250, (["DEADLINE_EXCEEDED"], ""))])
def test_problem_1(deadline, ends, expected):
    schedule = [*LOCAL, LOSE_REQUEST, at(0, "drop_next", source="n1", target="stub"),
                call(0, f"print A within {deadline}")]
    assert outcome(schedule) == expected and run(schedule).history[0]["completed_us"] == ends * 1000


@pytest.mark.parametrize(("repaired", "pages"), [(False, "A"), (True, "")])
def test_problem_3(repaired, pages):
    class OutOfPaper(rpc.SavesFirst):
        def on_request(self, sender, m):
            if self.now > 500:
                return super().on_request(sender, m)
            if repaired:
                self.table[str(m.number)] = "refused"
            self.send(sender, Reply(m.number, "RESOURCE_EXHAUSTED"))

    schedule = [*LOCAL, slow(0, "stub", "n1", 650), call(0, "print A")]
    assert outcome(schedule, server=OutOfPaper) == (["RESOURCE_EXHAUSTED"], pages)
    assert outcome([*LOCAL, call(0, "paint A")]) == (["INVALID_ARGUMENT"], "")


def test_problem_4():
    """Our server prints 60 ms after a request arrives, so the team's check would let both pages pass."""
    unanswered = [*LOCAL, at(0, "drop_next", source="n1", target="stub"), call(0, "print A within 250"),
                  call(300, "print A")]
    assert outcome(unanswered, until=250)[1] == "A" and outcome(unanswered) == (["DEADLINE_EXCEEDED", "OK"], "AA")
    late = [*LOCAL, slow(0, "stub", "n1", 650), call(0, "print A within 250")]
    assert outcome(late, until=650)[1] == "" and outcome(late, until=650 + 250) == (["DEADLINE_EXCEEDED"], "A")


def test_problem_2():
    def bump(x, y):
        x[0] += 1
        y[0] += 1

    local, remote = [0], [0]
    bump(local, local)
    bump(*(copies := [copy(remote), copy(remote)]))
    assert (local, remote, copies) == ([2], [0], [[1], [1]])
