"""A failed check states what its run shows, and blames no line."""

import pytest

from dslab import Case, CheckFailed, ClientReply, Node, System, at, message, raft
from dslab.check.exercises.printed import held_back
from dslab.debug import failing_step
from dslab.debug.failing_step import Place, find_hint
from dslab.lessons.whole_quorum import judge_step, targets
from dslab.lessons.whole_quorum.steps import CONCURRENT
from dslab.lessons.whole_raft import judge
from dslab.lessons.whole_raft.cluster import cluster
from dslab.lessons.whole_raft.monitors import monitor
from dslab.widgets.checks.hints import add_hint
from tests.builds.raft_answers import load

pytest.importorskip("resource")     # `read` comes from a module that forks

from tests.builds.alarms import DESIGNS, first_failure, quorum_alarms, raft_alarms, read

pytestmark = pytest.mark.slow


def edited(name, *edits):
    text = read(name)
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    return text


@pytest.mark.parametrize(("name", "step", "function", "words"), [
    ("match_kept", "messages", "MyRaft.become_leader", "lacks that entry"),
    ("typo_attribute", "no faults", "MyRaft.advance_commit", "`commit_idx`, but no line reads it"),
    ("helper_error", "partitions", "MyRaft.on_append_entries", ""),
    ("heartbeat_truncates", "messages", "MyRaft.on_append_entries", ""),
    ("dedup_strict", "retries", "KVStore.apply", ""),
    ("beat_goes_on", "partitions", "MyRaft.on_beat_timeout", "is no longer leader")])
def test_the_reply_names_the_code_in_which_a_planted_bug_shows(monkeypatch, name, step, function, words):
    monkeypatch.setattr(judge, "SHORTENING", 1_000)
    with pytest.raises(CheckFailed) as caught:
        judge.check_step("whole-raft", load(read(name)), step)
    add_hint(caught.value)
    reply = " ".join(str(caught.value).split())
    assert words in reply and f"`{function}`" in reply
    assert not caught.value.pointer.is_finding or caught.value.error


@pytest.mark.parametrize(("old", "new", "function"), [
    ("m.prev_index > len(self.log) or", "True or", "on_append_entries"),
    ('self.set_timer("beat", after=70)', "pass", "on_beat_timeout"), ("(150, 300)", "(900, 1300)", "reset_timer")])
def test_a_storm_and_a_slow_timer_get_a_hint(old, new, function):
    add_hint(failed := first_failure("raft", edited("right", (old, new))))
    assert f"`MyRaft.{function}`" in str(failed)


APPEND = "self.log.append(Entry(self.term, m.command, sender, m.number))"
NO_COMMIT = ("self.commit_index = n", "pass")
NO_READS = (APPEND, f"if '=' in m.command: {APPEND}")


@pytest.mark.parametrize(("command", "edits", "stage"), [
    ("x=1", [('self.set_timer("election", between=(150, 300))', "pass")], "an election."),
    ("x=1", [(">= mine", "> mine")], "a vote."),
    ("x=1", [("self.votes.add(sender)", "pass")], "a leader."),
    ("x=1", [(APPEND, "pass")], "a new entry."),
    ("x=1", [("self.log[prev:]", "[]")], "replication."),
    ("x=1", [NO_COMMIT], "the commit."),
    ("x=1", [NO_COMMIT, ("after=70", "after=900")],
     "the commit. A majority has stored `x=1`, but no leader commits it. The leader keeps changing"),
    ("x=1", [("self.send(entry.client, ClientReply(entry.number, True, result))", "pass")], "the reply."),
    ("x", [NO_READS], "the reply. A leader receives the read"),
    ("x", [NO_READS, NO_COMMIT], "the commit. A majority has stored the leader's last entry")])
def test_a_raft_that_stalls_is_told_the_stage(command, edits, stage):
    case = Case("stall", "", [at(400, "request", client="c1", command=command)], 2_500)
    hint = find_hint(cluster(load(edited("right", *edits))), case, stalled=True, monitor=monitor)
    assert hint.observations[0].startswith(f"Stage not reached: {stage}") and hint.places


@pytest.mark.parametrize(("old", "new", "function", "words"), [
    ("self.send(sender, UpdateAck(m.rid))", "pass", "on_update", "not reached: the result"),
    ("self.send(sender, QueryReply(m.rid, version, value))", "pass", "on_query", "not reached: a first quorum"),
    ("len(self.everyone) // 2 + 1", "1", "on_update_ack", "not a majority"),
    ("self.ops = {}", "pass", "on_client_request", "`ops` is read before it has a value")])
def test_a_store_gets_a_hint(old, new, function, words):
    add_hint(failed := first_failure("quorum", edited("q_right", (old, new))))
    assert f"`Store.{function}`" in str(failed) and words in " ".join(failed.hint.observations)


@pytest.mark.parametrize("design", DESIGNS["raft"])
def test_no_right_raft_raises_an_alarm(design):
    assert list(raft_alarms(DESIGNS["raft"][design], ["partitions", "messages"], slice(1))) == [[], []]


@pytest.mark.parametrize("design", DESIGNS["quorum"])
def test_no_right_store_raises_an_alarm(design):
    assert list(quorum_alarms(DESIGNS["quorum"][design], [CONCURRENT])) == [[]]


@message
class Job:
    client: str
    number: int


class Relay(Node):
    def on_client_request(self, sender, m):
        self.send(self.peers[0], Job(sender, m.number))

    def on_job(self, sender, m):
        if m.number > 1:
            self.send(m.client, ClientReply(m.number, True, "done"))


REQUEST = Case("request", "", [at(10, "request", to="n1", command="x=1")], 1_000)


def test_any_protocol_is_told_how_far_a_request_gets():
    hint, again = (find_hint(System(Relay, 2, clients=1), REQUEST, stalled=True) for _ in range(2))
    assert hint == again and hint.places[0].function == "Relay.on_job"
    assert "the Job message to n2" in hint.observations[0] and "never runs" in hint.observations[0]


def test_the_code_of_the_course_is_never_named():
    assert find_hint(raft.cluster(3), REQUEST, stalled=True) is None


def test_a_failure_of_the_debugger_costs_only_the_hint(monkeypatch):
    monkeypatch.setattr(failing_step, "record", lambda *_, **__: 1 / 0)
    assert find_hint(System(Relay, 2, clients=1), REQUEST) is None


@pytest.mark.parametrize(("file", "ending"), [
    ("/tmp/ipykernel_7/123.py", ""), ("<ipython-input-3-ab>", ""), (r"C:\course\raft.py", " of raft.py"),
    ("<pair/facts.py>", " of facts.py")])
def test_a_file_is_named_and_a_cell_is_not(file, ending):
    assert str(Place("vote", file, 3, 0)) == f"`vote`, line 3{ending}"


def named(failed):
    add_hint(failed)
    return [place.function.rpartition(".")[2] for place in failed.hint.places]


@pytest.mark.parametrize(("build", "design", "old", "new", "function"), [
    ("raft", "right", "self.commit_index = n", "while n: pass", "advance_commit"),
    ("raft", "right", "(150, 300)", "(150, 1 / 0)", "reset_timer"),
    ("raft", "right", "return (len(self.peers) + 1) // 2 + 1", "pass", "majority"),
    ("quorum", "q_right", "self.send(sender, UpdateAck(m.rid))", "while m: pass", "on_update"),
    ("quorum", "q_right", "self.ops = {}", "1 / 0", "on_start")])
def test_a_loop_a_failed_start_and_a_missing_result_get_a_hint(monkeypatch, build, design, old, new, function):
    monkeypatch.setattr("dslab.sim.watchdog.HANDLER_SECONDS", 1)
    assert function in named(first_failure(build, edited(design, (old, new))))


@pytest.mark.parametrize(("step", "number", "function"), [
    ("few messages", 0, "on_append_entries"), ("low latency", 0, "replicate"), ("low latency", 1, "reset_timer")])
def test_a_raft_that_misses_a_target_gets_a_hint(step, number, function):
    with pytest.raises(CheckFailed, match="misses a target") as caught, held_back() as printed:
        judge._measure("whole-raft", load(read("right")), judge.TARGETS[step][number]._replace(most=1), printed, step)
    assert function in named(caught.value)


@pytest.mark.parametrize(("step", "limit"), [
    (targets.FEW_MESSAGES, "MESSAGES_EACH"), (targets.LOW_LATENCY, "SLOWEST_MS")])
def test_a_store_that_misses_a_target_gets_a_hint(monkeypatch, step, limit):
    monkeypatch.setattr(targets, limit, 1)
    with pytest.raises(CheckFailed, match="The target") as caught:
        judge_step("store", load(read("q_right") + "\nMyRaft = Store\n"), step)
    assert named(caught.value)
