"""The judge of a load balancer, its table, and that nothing is left behind. `all_configurations.py` tries many more."""

from __future__ import annotations

import itertools
import os
import re
import signal
import subprocess
import sys
from collections import Counter
from contextlib import ExitStack, nullcontext
from pathlib import Path

import psutil
import pytest

sys.path.insert(0, str(Path(__file__).parent))

from configurations import ANSWERS, NAME, PAGE, REDISPATCH, REFERENCE, changed

from dslab import CheckFailed, judge_balancer
from dslab.lessons.balancing import TAKING_TURNS, compare_rules, judge, lesson, measure_rules, try_out
from dslab.lessons.balancing.verdicts import failure_in
from dslab.services.balancer.haproxy import Plain
from dslab.services.balancer.record import TAKES, Plan, Record, Sample, Try
from dslab.services.balancer.running import run_trials
from dslab.services.balancer.servers import SERVERS, StalledError
from dslab.services.balancer.statistics import Belief
from dslab.services.balancer.trial import arrivals
from dslab.services.confined import MachineError
from dslab.sim import DslabError
from tests.lessons.all_configurations import in_a_notebook
from tests.places import INPUTS

ROOT = Path(__file__).resolve().parents[2]
OWNER = """
import sys
from dslab.services.balancer.record import Plan
from dslab.services.balancer.running import run_trials
plan = Plan(sys.argv[1], (("pause", "s2"),), rate=5, seconds=200)
run_trials([plan], lambda records: records[0].faults and print("paused", flush=True))
"""


@pytest.fixture(params=[pytest.param("haproxy", marks=pytest.mark.needs("haproxy")), "stand-in"])
def either_balancer(request, monkeypatch):
    if request.param == "stand-in":
        monkeypatch.setenv("DSLAB_HAPROXY", "none")
    return request.param


def message(configuration):
    with pytest.raises(CheckFailed) as failed:
        judge_balancer(NAME, configuration, "crash", "s1")
    return " ".join(str(failed.value).split())


# ---- with real processes


@pytest.mark.landing
@pytest.mark.needs("haproxy")
def test_each_missing_line_is_found_by_its_fault():
    """The build proves the reference and the first two mutants, which lack the other two lines."""
    cases = {"only-connects": ("pause", "s2"), "front-page": ("drain", "s3"), "answers-itself": ("crash", "s1")}
    records = run_trials([judge.plan_for(ANSWERS[name].text, case) for name, case in cases.items()])
    for name, record in zip(cases, records, strict=True):
        # The judge repeats a trial that a stall of the machine could have decided.
        failure = failure_in(record) if record.stall < 0.1 else judge._verdict(ANSWERS[name].text, cases[name])
        assert ANSWERS[name].phrase in f"{failure.found} {failure.question}"


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted((INPUTS / "answers").glob("k[67]-*.cfg")), ids=lambda path: path.stem)
def test_configurations_as_people_write_them(path, monkeypatch):
    """The first lines of each file give its faults, the right result, and what a refusal must say."""
    head = dict(re.findall(r"(?m)^# (\w+): (.*)", text := path.read_text("utf-8")))
    cases = [case for case in judge.CASES if case[0] in head["exercise"].split()]
    monkeypatch.setattr(judge, "CASES", cases)
    if "with" in head:
        monkeypatch.setenv(*head["with"].split("="))
    for case in cases:
        with pytest.raises(CheckFailed) if head["right"] == "refused" else nullcontext() as failed:
            judge_balancer(NAME, text, *case)
        assert not failed or re.search(head["says"], " ".join(str(failed.value).split()))


ON_BOTH = ["reference", "best-of-two", "own-intervals", "observes-too", "no-redispatch", "only-connects", "one-queue",
           "accepts-errors", "s1-checked-late", "no-balance", "weights-for-s3", "misspelt"]


@pytest.mark.slow
@pytest.mark.parametrize("name", ON_BOTH)
def test_the_stand_in_gives_the_verdict_of_haproxy_or_none(name, either_balancer):
    assert not in_a_notebook(name)


@pytest.mark.needs("haproxy")
def test_equal_shares_are_not_equal_waits():
    """s3 gets 3 s of work in 2 s, so its last clients wait a second, unless the machine kept clients from coming."""
    turns, least = measure_rules(["roundrobin", "leastconn"], seconds=2).values()
    assert turns.requests == (60, 60, 60) and sum(least.requests) == 180
    assert turns.p99 > 900 - 1000 * turns.stall
    if max(turns.stall, least.stall) < 0.1:
        assert least.requests[2] < 50 and turns.p99 > 2 * least.p99 and turns.p99 > 4 * turns.p50


@pytest.mark.slow
def test_a_refusal_names_the_line_and_the_balancer(either_balancer, capsys):
    assert "Line 14 of the configuration, `options httpchk GET /health`" in message(ANSWERS["misspelt"].text)
    assert "a whole number" in message(changed("300ms", "0.3s"))
    assert ("the real HAProxy" if either_balancer == "haproxy" else "apt install haproxy") in capsys.readouterr().out


@pytest.mark.needs("haproxy")
def test_nothing_is_left_when_the_kernel_is_killed(tmp_path):
    """Not even a paused server or a daemon. A port is open only while a process holds it."""
    text = f"global\n    daemon\n    master-worker\n    stats socket {tmp_path}/stats\n{REFERENCE}"
    with subprocess.Popen([sys.executable, "-c", OWNER, text], stdout=subprocess.PIPE, cwd=tmp_path,
                          env=os.environ | {"PYTHONPATH": str(ROOT), "TMPDIR": str(tmp_path)}) as owner:
        try:
            assert owner.stdout.readline() == b"paused\n"
            left = psutil.Process(owner.pid).children(recursive=True)
            assert [one.name() for one in left].count("haproxy") == 1 and len(left) >= 5
        finally:
            owner.send_signal(signal.SIGKILL)
    for _ in range(600):
        left = [one for one in psutil.wait_procs(left, timeout=0.05)[1] if is_alive(one)]
    assert not left and not list(tmp_path.iterdir())


def is_alive(process):
    try:
        return process.status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


def test_an_interrupt_leaves_nothing(either_balancer):
    def interrupt(_records):
        raise KeyboardInterrupt

    me = psutil.Process()
    children, ports = set(me.children()), {one.laddr for one in me.net_connections()}
    with pytest.raises(KeyboardInterrupt):
        run_trials([Plan(REFERENCE, (("slow", "s3"),), seconds=1_000)], interrupt)
    assert set(me.children()) <= children and {one.laddr for one in me.net_connections()} <= ports


def test_a_trial_ends_when_its_clients_are_far_overdue(monkeypatch):
    monkeypatch.setattr("dslab.services.balancer.trial.arrivals", lambda _rate: [-10])
    with pytest.raises(StalledError, match="send the requests"):
        run_trials([judge.plan_for(REFERENCE, ("pause", "s2"))])


def test_grading_uses_neither_a_plain_process_nor_the_stand_in(monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING", "1")
    with pytest.raises(MachineError, match="outside the sandbox"), ExitStack() as stack:
        Plain("-c", [REFERENCE], {}, [], stack)
    monkeypatch.setenv("DSLAB_HAPROXY", "none")
    with pytest.raises(MachineError):
        judge_balancer(NAME, REFERENCE, "crash", "s1")


# ---- with records that are made up


@pytest.fixture
def runs(monkeypatch):
    """`runs(a, b)` gives the trial of `case` these (wait, stall) in turn. Returns the sizes of the runs."""
    def prepare(*outcomes, case=("slow", "s3")):
        coming, sizes = iter(outcomes), []

        def record(plan):
            ((fault, name),) = plan.faults
            wait, stall = next(coming) if (fault, name) == case else (0.01, 0)
            if wait is None:
                raise StalledError
            sample = Sample(0, dict.fromkeys(SERVERS, Belief("UP", sent=1)))
            return Record(plan, [Try(0, 1, 0, wait, 200, "s1")], [sample], {name: (fault, 0)}, stall)

        monkeypatch.setattr(judge, "_unread", {})
        monkeypatch.setattr(judge, "run_trials", lambda plans: sizes.append(len(plans)) or [*map(record, plans)])
        return sizes
    return prepare


def test_the_checks_share_a_run_and_a_repeated_check_measures_again(runs):
    sizes = runs((0.1, 0), (1.5, 0))
    for case in judge.CASES:
        judge_balancer(NAME, REFERENCE, *case)
    with pytest.raises(CheckFailed, match="99% of clients"):
        judge_balancer(NAME, REFERENCE, "slow", "s3")
    assert sizes == [5, 5]


NEWER = [changed("fall 2", "fall 2 init-state up"), changed("/health", "/health HTTP/1.1 shop.test")]


@pytest.mark.parametrize("version", [(2, 6), (3, 1)], ids=str)
@pytest.mark.parametrize(("text", "line"), [(REFERENCE, 0), (NEWER[0], 15), (NEWER[1], 14)],
                         ids=["reference", "init-state", "host"])
def test_a_newer_haproxy_warns_of_lines_that_an_older_may_refuse(version, text, line, runs, monkeypatch, capsys):
    runs((0.1, 0))
    monkeypatch.setattr(lesson, "uses_haproxy", lambda: True)
    monkeypatch.setattr(lesson, "installed_version", lambda: version)
    judge_balancer(NAME, text, "crash", "s1")
    said = capsys.readouterr().out
    assert "HAProxy {}.{} on this computer".format(*version) in said
    assert re.findall(r"may reject line (\d+)", said) == ([str(line)] if line and version > (2, 6) else [])


def test_a_lucky_default_rule_does_not_pass(runs):
    runs((0.1, 0))
    with pytest.raises(CheckFailed, match="depends on the HAProxy version"):
        judge_balancer(NAME, ANSWERS["no-balance"].text, "slow", "s3")


def test_servers_with_different_settings_each_get_the_fault(runs):
    sizes = runs((0.1, 0))
    judge_balancer(NAME, ANSWERS["own-intervals"].text, "pause", "s2")
    judge_balancer(NAME, ANSWERS["own-intervals"].text, "slow", "s3")
    assert sizes == [5, 1, 1]


def test_only_a_trial_that_failed_during_a_stall_is_repeated(runs):
    sizes = runs((1.5, 1), (0.9, 0.8))
    judge_balancer(NAME, REFERENCE, "slow", "s3")
    assert sizes == [5, 1]


def test_a_machine_that_always_stalls_is_not_the_students_fault(runs):
    runs(*[(1.5, 1)] * judge.ATTEMPTS)
    with pytest.raises(MachineError, match="too busy"):
        judge_balancer(NAME, REFERENCE, "slow", "s3")
    judge_balancer(NAME, REFERENCE, "crash", "s1")


@pytest.mark.parametrize(("stall", "error"), [(0.2, CheckFailed), (1.11, MachineError)])
def test_retries_that_a_stall_causes_are_not_held_against_the_rule(monkeypatch, stall, error):
    """On an overloaded machine, a right configuration sent the slow server 182 requests during a stall of 1.11 s."""
    def overloaded(plan):
        ((fault, name),) = plan.faults
        sample = Sample(0, dict.fromkeys(SERVERS, Belief("UP", sent=182)))
        unanswered = Try(0, 1, 0, 2, 0, "")
        retried = Try(0, 2, 2, 3, 200, "s1")
        return Record(plan, [unanswered, retried], [sample], {name: (fault, 0)}, stall)

    monkeypatch.setattr(judge, "_unread", {})
    monkeypatch.setattr(judge, "run_trials", lambda plans: [overloaded(plan) for plan in plans])
    with pytest.raises(error, match=r"more requests than it can handle|too busy"):
        judge_balancer(NAME, REFERENCE, "slow", "s3")


def test_a_pass_that_a_stall_could_explain_is_repeated_but_counts_in_doubt(runs):
    for stalls in ([1, 0], [1] * judge.ATTEMPTS):
        sizes = runs(*[(0.1, stall) for stall in stalls], case=("pause", "s2"))
        judge_balancer(NAME, REFERENCE, "pause", "s2")
        assert sizes == [5] + [1] * (len(stalls) - 1)


def test_a_machine_that_cannot_run_all_trials_gets_one(runs):
    sizes = runs((None, 0), (0.1, 0))
    judge_balancer(NAME, REFERENCE, "slow", "s3")
    assert sizes == [5, 1]


@pytest.mark.parametrize("fault", ["pause", "drain"])
def test_a_server_without_the_fault_needs_a_check_too(fault):
    sample = Sample(3, {"s1": Belief("no check"), "s2": Belief("DOWN"), "s3": Belief("UP")})
    record = Record(Plan(""), [Try(0, 1, 0, 0.1, 200, "s1")], [sample], {"s2": (fault, 0)})
    assert failure_in(record).found == "never checks s1"


def moved(line, below='bind "$SHOP"'):
    return changed(line, "", below, f"{below}\n    {line}")


@pytest.mark.parametrize(("text", "fault", "belief", "said"), [
    (moved(REDISPATCH), "crash", Belief("UP", retried=3), "Line 9, `option redispatch`, has no effect"),
    (moved("balance leastconn"), "slow", Belief("UP", sent=999), "`balance leastconn`, has no effect"),
    (changed(PAGE, "") + f"defaults\n{PAGE}", "pause", Belief("UP", "L4OK"), "in this `defaults` section"),
    (changed(PAGE, "http-check send uri /health"), "drain", Belief("UP", "L4OK"), "without `option httpchk`"),
    (REFERENCE, "drain", Belief("UP", "L7OK", 503), "`http-check expect`"),
    (changed(PAGE, "retry-on 503"), "crash", Belief("UP", refused=1), "`conn-failure` missing"),
    (changed("balance leastconn", ""), "slow", Belief("UP", sent=999), "`random` from version 3.3 on"),
    (changed("fall 2", "fastinter 5s"), "drain", Belief("UP"), "the pause is `fastinter`"),
    (changed(PAGE, f"{PAGE}\ntimeout check 5s"), "pause", Belief("UP"), "`timeout check 5s`, sets how long"),
    (changed("frontend shop", "frontend shop\ntimeout check 5s"), "pause", Belief("UP"), "`inter` has elapsed"),
    (moved(PAGE, "mode http") + "http-check expect status 200", "slow", Belief("DOWN", "L7TOUT"), "in one section"),
], ids=lambda value: value[:20] if isinstance(value, str) else "")
def test_the_question_names_the_line_that_is_the_cause(text, fault, belief, said):
    sample = Sample(3, {"s1": belief, "s2": Belief("UP", sent=1), "s3": Belief("UP", sent=1)})
    tries = [Try(0, 1, 0, 0.1, 200, "s2"), Try(1, 1, 1, 3, 0, "")]
    record = Record(Plan(text), tries, [sample], {"s1": (fault, 0)}, checked_while_draining=True)
    assert said in failure_in(record).question


def test_the_numbers_of_the_lesson():
    plan = Plan(TAKING_TURNS)
    assert Counter(map(int, itertools.islice(arrivals(plan.rate), 360))) == {0: 90, 1: 90, 2: 90, 3: 90}
    assert (TAKES, 1 / plan.slow, plan.seconds, plan.patience) == (0.01, 20, 4, 2)


def test_the_stub_is_not_answered(capsys, monkeypatch):
    judge_balancer(NAME, f"\n{TAKING_TURNS}  # later", "crash", "s1")
    assert "not answered yet" in capsys.readouterr().out
    monkeypatch.setenv("NBGRADER_EXECUTION", "autograde")
    assert "not answered yet" in message(TAKING_TURNS)


@pytest.mark.parametrize(("answer", "said"), [
    (None, "is not a string"), ((REFERENCE,), "is not a string"),
    (changed('bind "$SHOP"', ""), "No client can connect"),
    (changed("300ms", "1"), "Which unit"), (changed("server 2s", "server 99ms"), "at least 100 ms")])
def test_an_answer_of_the_wrong_form(answer, said):
    assert said in message(answer)


@pytest.mark.parametrize("call", [
    lambda: try_out(None), lambda: try_out(REFERENCE, pause="s4"), lambda: try_out(REFERENCE, crash=True),
    lambda: try_out(REFERENCE, pause="s1", crash="s1"), lambda: try_out(REFERENCE, seconds=4_000),
    lambda: compare_rules([]), lambda: compare_rules(rate=0), lambda: judge_balancer(NAME, REFERENCE, "fire", "s1")])
def test_wrong_arguments_are_explained(call):
    with pytest.raises(DslabError):
        call()
