"""The real etcd: started, asked, killed, stopped, and put away."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest

from dslab.commands.components import find
from dslab.live.keeper import Keeper, ServiceError
from dslab.services.etcd import NoAnswerError, etcd, probe

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
SECONDS = 60
FAST = {"heartbeat": 50, "election_timeout": 500}  # ms


@pytest.fixture(scope="module")
def cluster():
    """Three members."""
    with etcd(3, **FAST) as cluster:
        yield cluster


def eventually(condition):
    """Wait for what other processes do; fail if it does not happen."""
    end = time.monotonic() + SECONDS
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)  # they tell nobody unasked


@pytest.mark.needs("etcd")
def test_the_probe_and_the_doctor_find_the_same():
    """Path and version."""
    found = probe()
    assert (found.path, found.version, found.why_not) == (str(find("etcd").path), find("etcd").version, "")


@pytest.mark.needs("etcd")
def test_what_is_written_at_one_member_is_read_at_all(cluster):
    """Linearizable reads; any text."""
    cluster.put("Füße", "naïve\n✓", member="m1")
    assert [cluster.get("Füße", member=m) for m in cluster.members] == ["naïve\n✓"] * 3
    cluster.put("empty", "")
    assert cluster.get("empty") == "" and cluster.get("nothing") is None


@pytest.mark.needs("etcd")
def test_one_member_leads(cluster):
    """And all say so."""
    leader = cluster.leader()
    status = cluster.status()
    assert [m for m in cluster.members if status[m]["role"] == "leader"] == [leader]
    assert {status[m]["leader"] for m in cluster.members} == {leader}
    assert len({status[m]["term"] for m in cluster.members}) == 1
    assert repr(cluster) == f"<etcd {probe().version}: m1 up, m2 up, m3 up>"


@pytest.mark.landing
@pytest.mark.needs("etcd")
def test_a_killed_leader_is_replaced_and_nothing_is_lost(cluster):
    """The term grows; the killed member learns what was written without it."""
    cluster.put("kept", "through the kill")
    old, term = cluster.leader(), cluster.status()["m1"]["term"]
    elected, written = cluster.downtime()
    assert 0 < elected <= written
    assert cluster.leader() != old or cluster.status()[old]["term"] > term + 1
    assert cluster.status()["m1"]["term"] > term
    assert cluster.get("kept", member=old) == "through the kill" and cluster.get("downtime") is not None


@pytest.mark.needs("etcd")
def test_a_stopped_leader_comes_back_as_a_follower(cluster):
    """SIGSTOP: it believes that it leads until it hears of the new term."""
    old = cluster.leader()
    cluster.pause(old)
    others = [m for m in cluster.members if m != old]
    eventually(lambda: cluster.status(seconds=0.2)[others[0]]["leader"] in others)
    cluster.put("while it slept", "yes", member=others[0])
    cluster.resume(old)
    eventually(lambda: cluster.leader() in others)
    assert cluster.get("while it slept", member=old) == "yes"


@pytest.mark.needs("etcd")
def test_without_a_majority_nothing_is_answered(cluster):
    """Neither writes nor linearizable reads; with it again, all is there."""
    cluster.put("x", "before")
    cluster.crash("m1")
    cluster.crash("m2")
    with pytest.raises(NoAnswerError, match="m3 "):
        cluster.put("x", "lost", member="m3", seconds=1)
    with pytest.raises(NoAnswerError, match="m3 "):
        cluster.get("x", member="m3", seconds=1)
    with pytest.raises(NoAnswerError, match="m1 is not responding: ConnectionRefusedError"):
        cluster.get("x", member="m1")
    assert {m: about["role"] for m, about in cluster.status().items() if m != "m3"} == {"m1": "down", "m2": "down"}
    cluster.start("m1")
    cluster.restart("m2")
    assert cluster.get("x") in ("before", "lost")  # no answer is no promise


@pytest.fixture
def no_etcd(monkeypatch, tmp_path):
    """A machine on which etcd is not installed."""
    monkeypatch.setattr("dslab.services.etcd.PLACES", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path))
    return tmp_path


def test_where_it_is_not_installed_one_sentence_says_how_to_get_it(no_etcd):
    words = r"^etcd is not installed; get it from .*apt-get install etcd-server"
    with pytest.raises(ServiceError, match=words), etcd():
        pass


@pytest.mark.parametrize(
    ("text", "words"),
    [("#!/bin/sh\necho something else\n", "is not etcd 3.4 or newer"), ("no program", "does not start")],
)
def test_another_program_of_that_name_is_not_taken_for_it(no_etcd, text, words):
    """The sentence names it."""
    program = no_etcd / "etcd"
    program.write_text(text)
    program.chmod(0o755)
    assert probe().path is None and f"{program} {words}" in probe().why_not


@pytest.mark.parametrize("nodes", [0, 10, "three", None])
def test_a_wrong_number_of_members_is_refused(nodes):
    """Before anything starts."""
    with pytest.raises(ServiceError, match="must have 1 to 9 members"), etcd(nodes):
        pass


@pytest.mark.needs("etcd")
def test_a_member_that_does_not_exist_is_refused(cluster):
    """The sentence names those that do."""
    with pytest.raises(ServiceError, match="there is no member 'm7'; the members are m1, m2, m3"):
        cluster.get("x", member="m7")


def stand_in(folder, version, first=""):
    """A program that tells its version as etcd does, and ends with a word where etcd would serve."""
    program = folder / "etcd"
    program.write_text(f'#!/bin/sh\n{first}\n[ "$1" = --version ] && echo "etcd Version: {version}" || echo goodbye\n')
    program.chmod(0o755)


@pytest.mark.parametrize(("version", "old"), [("2.9.0", True), ("3.3.25", True), ("3.4.0", False), ("3.10.1", False)])
def test_the_probe_and_the_doctor_refuse_too_old_a_version(no_etcd, version, old):
    """Debian 11 and Ubuntu 22.04 have 3.3.25."""
    stand_in(no_etcd, version)
    for found in (probe(), find.__wrapped__("etcd")):
        assert (found.path is None) == old
        assert found.why_not.startswith(f"etcd {version} is too old (requires 3.4 or newer)") == old


@pytest.mark.parametrize(("arch", "refusal"), [
    ("arm", "echo etcd on unsupported platform without ETCD_UNSUPPORTED_ARCH=arm set"),
    ("riscv64", """echo '{"msg":"... since ETCD_UNSUPPORTED_ARCH is not set","arch":"riscv64"}' >&2"""),
])  # fmt: skip
def test_it_starts_on_any_architecture_and_its_last_words_are_told(no_etcd, arch, refusal):
    """The program's architecture counts, which need not be the kernel's."""
    stand_in(no_etcd, "3.5.1", f'[ "$ETCD_UNSUPPORTED_ARCH" = {arch} ] || {{ {refusal}; exit 1; }}')
    assert probe().version == find.__wrapped__("etcd").version == "3.5.1"
    with pytest.raises(ServiceError, match="m1 exited unexpectedly; its last output was: 'goodbye'"), etcd(1):
        pass


@pytest.mark.parametrize(("heartbeat", "timeout", "better"), [
    (100, 499, (100, 500)), (100, 50_001, (100, 50_000)), (20_000, 100_000, (10_000, 50_000)),
    (0, 1000, (100, 1000)), (7.5, 1000, (100, 1000)), (100, (1000, 2000), (100, 1000)),
])  # fmt: skip
def test_timings_that_etcd_refuses_are_refused_before_it_starts(no_etcd, heartbeat, timeout, better):
    """Those that the sentence names get as far as looking for the program."""
    advice = "use heartbeat={}, election_timeout={}$".format(*better)
    with pytest.raises(ServiceError, match=advice), etcd(heartbeat=heartbeat, election_timeout=timeout):
        pass
    with pytest.raises(ServiceError, match="not installed"), etcd(heartbeat=better[0], election_timeout=better[1]):
        pass


@pytest.mark.needs("etcd")
def test_etcd_takes_the_advised_timings_whatever_variables_the_shell_has(monkeypatch, tmp_path):
    """Each of the variables would end a member."""
    monkeypatch.setenv("ETCD_INITIAL_CLUSTER_STATE", "existing")
    monkeypatch.setenv("ETCD_CONFIG_FILE", str(tmp_path / "missing.yml"))
    with etcd(1, heartbeat=75, election_timeout=375) as alone:
        assert alone.leader() == "m1"


PROGRAM = """
import json, sys, time
from dslab.live.keeper import Keeper
keeper = Keeper()
pids = [keeper.start(f"p{i}", ["sleep", "600"]) for i in range(2)]
keeper.signal("p1", 19)
print(json.dumps([[*pids, keeper._process.pid], str(keeper.folder)]), flush=True)
"""


def lives(pid):
    """Whether a process has not ended."""
    try:
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


def gone(pids, folder):
    """Wait until nothing is left."""
    eventually(lambda: not any(map(lives, pids)))
    eventually(lambda: not Path(folder).exists())


@pytest.mark.parametrize("end", ["", "keeper.stop()", "time.sleep(600)", "raise ValueError"])
def test_programs_end_with_whoever_started_them(end):
    """Also one that is stopped, and also after a SIGKILL."""
    program = subprocess.Popen([sys.executable, "-c", PROGRAM + end], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                               env={**os.environ, "PYTHONPATH": str(ROOT)})  # fmt: skip
    pids, folder = json.loads(program.stdout.readline())
    if "sleep" in end:
        program.kill()
    gone(pids, folder)
    program.communicate(timeout=SECONDS)


def test_programs_end_with_their_keeper():
    """The kernel kills them; whoever asks is told."""
    keeper = Keeper()
    pid = keeper.start("p", ["sleep", "600"])
    os.kill(keeper._process.pid, signal.SIGKILL)
    eventually(lambda: not lives(pid))
    with pytest.raises(ServiceError, match="the process that runs these programs has exited; start them again"):
        keeper.alive("p")
    keeper.stop()


def test_what_a_program_prints_and_how_it_ends_is_known():
    """From the keeper's folder."""
    keeper = Keeper()
    keeper.start("p", ["sh", "-c", "echo $WORD; echo to stderr >&2; pwd"], {"WORD": "hello"})
    eventually(lambda: not keeper.alive("p"))
    assert keeper.output("p") == f"hello\nto stderr\n{keeper.folder.resolve()}"
    assert keeper.output("unknown") == ""
    keeper.start("q", ["no-such-program"])
    eventually(lambda: not keeper.alive("q"))
    assert keeper.output("q") == "no-such-program cannot be started: No such file or directory"
    keeper.stop()
    assert not keeper.folder.exists()
