"""The sentences that belong to no topic are never withheld, so they assume nothing about a user's code."""

import pytest

from dslab import Client, ClientReply, ClientRequest, Lab, Node, System, at, message, raft
from dslab.view import read
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.words import plain_text
from tests.truth.attested import play

N1_LEADS = at(10, "timeout", node="n1", timer="election")


def told(system, *schedule, until=600):
    """Return each caption of a run as one text."""
    run = play(system, *schedule, until=until)
    says, draft = narrate_with_story(read(run.trace), node_wording(system))
    assert draft.error is None
    return [plain_text(f"{headline}. {reason}") for headline, reason in says.values()]


def story_of(lab):
    turns = lab._runs.describe(lab._tree[lab.branch], {})[0]["story"]["turns"]
    return [plain_text(f"{turn['headline']}. {turn['reason']}").strip() for turn in turns]


class Restless(raft.Server):
    def on_start(self):
        super().on_start()
        self.term += 5


class Deaf(raft.Server):
    def on_client_request(self, sender, m):
        pass


class Unchanged(raft.Server):
    def on_client_request(self, sender, m):
        super().on_client_request(sender, m)


class Points(raft.Server):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, ok=False, leader="n3"))


def test_a_term_that_a_node_sets_at_its_start_is_not_said_to_come_from_its_disk():
    faults = at(20, "crash", node="n2"), at(30, "restart", node="n2")
    assert "n2 restarts. It starts again with term 10 and no entries." in told(
        raft.cluster(3, server=Restless), *faults
    )


@pytest.mark.parametrize(
    ("server", "reason"),
    [
        (raft.Server, "No server is sending heartbeats now, so a follower's timer will expire."),
        (Unchanged, "2 of 3 servers are still running, which is a majority."),
    ],
)
def test_only_the_courses_followers_are_expected_to_notice_a_crash(server, reason):
    sentences = told(raft.cluster(3, server=server), N1_LEADS, at(100, "crash", node="n1"))
    assert f"n1, the leader in term 1, crashes. {reason}" in sentences


@pytest.mark.parametrize(
    ("server", "reason"),
    [
        (Unchanged, "n1 is leader, so it appends the command to its log first."),
        (Deaf, "n1 is leader. Now c1 waits for the reply."),
    ],
)
def test_a_users_leader_is_said_to_append_a_request_only_if_it_does(server, reason):
    sentences = told(raft.cluster(3, server=server), N1_LEADS, at(100, "request", command="x=1", to="n1"))
    assert f"c1 asks n1 to run x=1. {reason}" in sentences


def test_a_redirection_is_told_from_the_reply():
    sentences = told(raft.cluster(3, server=Points), N1_LEADS, at(100, "request", command="x=1", to="n1"))
    assert "n1 redirects c1 to n3. The reply tells c1 to ask n3 instead." in sentences
    assert "n3 refuses c1's request. n3 has replied with an error." in sentences


@pytest.mark.parametrize(("earlier", "headline"), [("y=1", "sends n1 the request x"), ("x=1", "asks n1 to read x")])
def test_a_single_word_is_a_read_only_if_the_run_writes_to_it(earlier, headline):
    schedule = [N1_LEADS, at(100, "request", command=earlier, to="n1"), at(200, "request", command="x", to="n1")]
    assert f"c1 {headline}." in story_of(Lab(raft.cluster(3, server=Unchanged), schedule=schedule, until=300))


def test_an_election_that_is_hurried_after_it_was_won_needs_no_sentence():
    again, misspelt = at(100, "timeout", node="n1", timer="election"), at(110, "timeout", node="n1", timer="elect")
    sentences = told(raft.cluster(3), N1_LEADS, again, misspelt)
    assert [text for text in sentences if "No timer" in text] == ["No timer expires. n1 has no elect timer running."]


@message
class Probe:
    target: str
    attempt: int


class TwoTimers(Node):
    def on_start(self):
        self.set_timer("slow", between=(100, 200))
        self.set_timer("fast", after=10)

    def on_slow_timeout(self):
        pass

    def on_fast_timeout(self):
        pass


def test_the_shortest_random_timeout_need_not_expire_first():
    assert told(System(TwoTimers, nodes=2))[0].endswith("drew the shortest slow timeout.")


class Prober(Node):
    durable = {"probes": 0}

    def on_start(self):
        if self.id == "n1":
            self.send("n2", Probe("n3", 1))

    def on_probe(self, sender, m):
        if self.id == "n3":
            self.probes += 1
            self.send("n1", Probe("n1", 1))
        elif self.id == "n2":
            self.send("n3", m)


def test_a_field_called_target_keeps_its_value():
    assert any(text.endswith("to n2: target n3, attempt 1.") for text in told(System(Prober, nodes=3)))


def test_a_step_whose_message_waits_for_the_disk_is_not_said_to_send_nothing():
    story = story_of(Lab(System(Prober, nodes=3, disk=5), until=200))
    assert "n3 receives Probe from n2. Now probes is 1. The node sends Probe to n1." in story


class Retries(Node):
    def on_client_request(self, sender, m):
        self.send("n2", Probe("n2", 1))
        self.set_timer("again", after=100)

    def on_again_timeout(self):
        self.send("n2", Probe("n2", 2))

    def on_probe(self, sender, m):
        pass


class Patient(Client):
    def _ask(self):
        self.send("n1", ClientRequest(self.number, self.command))


def test_a_message_that_is_resent_with_another_number_is_not_said_to_be_given_up():
    system = System(Retries, nodes=2, clients=1, client=Patient)
    schedule = [at(0, "cut", source="n1", target="n2"), at(1, "request", command="go", to="n1"), at(80, "heal")]
    lab = Lab(system, schedule=schedule, until=500)
    assert lab._run(lab.branch).dead_end[1] == "c1 is still waiting, and no messages or timers are pending."


def test_a_users_client_is_not_said_to_ask_a_server_to_which_it_sends_nothing():
    sentences = told(System(Retries, nodes=2, clients=1, client=Patient), at(1, "request", command="go", to="n2"))
    assert "c1 begins the operation go. It sends ClientRequest to n1." in sentences


def violations(system, case):
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=min(case.until, 700))
    return [violation.text for _, violation in lab._run(lab.branch).violations]


def test_a_leader_with_another_entry_is_not_said_to_lack_one():
    system = raft.snapshots.cluster(3, server=raft.snapshots_variants.TrimsAfterwards, clients=5, snapshot_after=4)
    text = "n1 is leader in term 2 but has `c=1` at index 5 instead of `e=1`, which was committed in term 1"
    assert text in violations(system, raft.snapshots_cases.BETWEEN_TWO_WRITES)


def test_a_wrong_store_names_the_request_that_ran_twice():
    system = raft.snapshots.cluster(3, clients=4, captures=("store",))
    text = "n2 has run c1's request x=1 twice, so its store holds x=1 instead of x=2"
    assert text in violations(system, raft.snapshots_cases.ASKED_TWICE)
