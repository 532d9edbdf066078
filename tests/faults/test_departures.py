"""Where a node departs from its protocol, a lab says what it did, and never what a correct node would have done."""

from __future__ import annotations

from importlib import import_module

import pytest

from dslab import Lab, Network, System, at, show_detector
from dslab.protocols import chandy_lamport, chat, chord, failover, leases, raft, shop, transfer, two_phase_commit
from dslab.protocols.failover import synchronous
from dslab.protocols.mapreduce import theory as mapreduce
from dslab.protocols.mapreduce.protocol import Scheduler
from dslab.protocols.quorum.coordinator import Stored
from dslab.view.gloss import template_of
from dslab.widgets.edits import explain_move

from .broken import broken_cells, runs_of, sentences
from .stories import story_lines


def told(lab: Lab) -> str:
    """Returns all captions, turning points and situations of a lab's run."""
    branch = lab._tree[lab.branch]
    return "\n".join([*sentences(lab, branch), *story_lines(lab, branch)])


@pytest.mark.parametrize(
    ("topic", "without", "true", "false"),
    [
        ("failover", "R4", "n1, the primary, crashes", "leader"),
        ("leases", "M2", "But token 33 was granted before.", "already seen"),
        ("leases", "M3", "But it had already seen token 34.", "It had already seen"),
        ("leases", "R7", "The storage sets its value to c / No write has arrived", "disk timer expires"),
        ("transfer", "R7", "n2 votes yes / It had already committed the transfer", "no yes from"),
        ("rpc", "A1", "The stub reuses the id 1 for a new call", "sends request 1 again"),
        ("rpc", "A2", "The reply is to request 1, which was not sent for this call.", "reuses"),
        ("lost_requests", "R2", "The retry has the new number 2.", "c1 ignores the reply 20"),
        ("quorum", "R6", "It ignores 5, which n2 reported with a newer version.", "picks the newest"),
        ("dynamo", "R3", "n3 acknowledges what n2 sent it", "n3 has stored"),
        ("spanner", "R5", "But the other group asked for at least 191.", "rules out anything lower"),
        (
            "spanner",
            "R2",
            "Group us starts the transaction / But another transaction still has the lock",
            "locks its keys / It coordinates the transaction photo",
        ),
        ("mapreduce", "R4", "But r2 has not been reported as done.", "may read the output"),
        ("causal_delivery", "R3", "Ben wrote “Yes!” after seeing “Lunch?”, but", "“Yes!” are concurrent"),
        ("ntp", "R5", "keeps its width", "may have drifted"),
    ],
)
def test_a_dropped_rule_is_told_as_it_happened(topic: str, without: str, true: str, false: str) -> None:
    proof = import_module(f"dslab.protocols.{topic}.theory").PROOF
    case, change = proof.without[without][:2]
    words = told(Lab(proof.watched(case, **change), seed=case.seed, schedule=case.schedule, until=case.until))
    assert true in words and false not in words


def test_a_coordinator_that_commits_too_soon_is_not_said_to_have_all_votes() -> None:
    proof = import_module("dslab.protocols.transfer.theory").PROOF
    case, change = proof.without["R2"][:2]
    system = proof.watched(case, **change)
    system.always = ()  # a violation would give the reason in its own words
    words = told(Lab(system, seed=case.seed, schedule=case.schedule, until=case.until))
    assert "n1 commits the transfer / But it has no yes from n2." in words


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mutant", "true"),
    [
        ("remember-replies-mutant-by-command", "This request is new, yet it replies without changing the counter."),
        ("merge-the-text-mutant-lower-first", "Two inserts follow the same letter. The result is"),
        ("defer-a-reply-mutant-no-state", "defers its reply to n1 / But it does not want lock A now."),
        ("defer-a-reply-mutant-holder-replies", "immediately / But it holds lock A."),
    ],
)
def test_a_wrong_answer_gets_an_objection_in_place_of_a_reason(mutant: str, true: str) -> None:
    runs = (run for cell in broken_cells(mutant) for run in runs_of(cell, rounds=1))
    assert any(true in sentence for lab, branch in runs for sentence in sentences(lab, branch))


def test_a_primary_that_stops_waiting_is_not_said_to_have_waited() -> None:
    class Impatient(synchronous.WaitingPrimary):
        def on_heartbeat_timeout(self) -> None:
            self.on_stored("n2", synchronous.Stored(tuple(self.orders)))
            super().on_heartbeat_timeout()

    system = System({"n1": Impatient, "n2": synchronous.AcknowledgingBackup}, clients=1, client=failover.Customer)
    schedule = [at(10, "crash", node="n2"), at(20, "request", client="c1", to="n1", command="a")]
    words = told(Lab(system, schedule=schedule, until=300))
    assert "n1 confirms order a / But no acknowledgement of order a has arrived." in words
    assert "c1's order a is confirmed after" in words and "n1 stopped waiting before n2" in words
    assert "waited until" not in words and "leader" not in words


class NeverReplies(synchronous.WaitingPrimary):
    def on_stored(self, sender, m):
        self.waiting.clear()


class TakesAnyAcknowledgement(synchronous.WaitingPrimary):
    def on_stored(self, sender, m):
        super().on_stored(sender, synchronous.Stored(tuple(self.orders)))


@pytest.mark.parametrize("disk", [0, 1])
@pytest.mark.parametrize(
    ("primary", "true", "false"),
    [
        (synchronous.WaitingPrimary, "n1 confirms order b / It now knows that n2 has a copy.", "But no"),
        (NeverReplies, "n1 gives up on order a / It sends c1 no confirmation.", "n1 confirms"),
        (TakesAnyAcknowledgement, "But no acknowledgement of order b has arrived.", "It now knows"),
    ],
)
def test_a_confirmation_is_told_from_the_reply_and_the_acknowledgement(primary, true, false, disk) -> None:
    system = System({"n1": primary, "n2": synchronous.AcknowledgingBackup}, clients=2, network=Network(10), disk=disk)
    schedule = [at(20 + 8 * n, "request", client=f"c{n + 1}", to="n1", command=order) for n, order in enumerate("ab")]
    words = told(Lab(system, schedule=schedule, until=100))
    assert true in words and false not in words


def test_a_participant_is_said_to_save_first_only_if_its_vote_waits_for_the_disk() -> None:
    class Forgetful(two_phase_commit.ResourceManager):
        durable, state = {}, "working"

    assert "is prepared / It saves this first" in told(Lab(two_phase_commit.cluster(), until=300))
    words = told(Lab(two_phase_commit.cluster(resource=Forgetful), until=300))
    assert "it sends Prepared to tm." in words and "saves this first" not in words


def test_a_yes_to_an_overdraft_gets_an_objection() -> None:
    class Generous(transfer.protocol.Patient):
        def on_prepare(self, sender, m):
            self.state = "prepared"
            super().on_prepare(sender, m)

    objection = "n2 votes yes / But its balance of 100 is too low to pay 130."
    assert objection in told(Lab(transfer.bank(Generous, amount=130), until=100))
    assert "too low" not in told(Lab(transfer.bank(Generous, amount=100), until=100))


def test_a_payment_is_placed_by_the_marker_and_not_by_what_the_bank_waits_for() -> None:
    class WaitsForNobody(chandy_lamport.Server):
        def record(self):
            super().record()
            self.waiting = []

    words = told(Lab(chandy_lamport.cluster(server=WaitsForNobody), until=600))
    assert "n1 receives 20 from n2 before n2's marker" in words and "n2's marker came first" not in words


def test_a_heal_promises_nothing_of_the_old_leader() -> None:
    schedule = [at(400, "partition", groups=[["n1"]]), at(1_500, "heal")]
    words = told(Lab(raft.cluster(5), seed=7, schedule=schedule, until=1_510))
    assert "The network heals / n1 still believes it is leader, but" in words


def test_an_acknowledgement_is_glossed_as_its_senders_word() -> None:
    assert template_of(Stored).startswith("{source} reports that")


def test_a_repeated_reduce_task_is_not_said_to_have_lost_its_pairs() -> None:
    class Repeats(Scheduler):
        def on_done(self, sender, m):
            if m.task in self.job.reduces:
                self._move(m.task, self.waiting)
            else:
                super().on_done(sender, m)

    case = mapreduce.PROOF.without["R4"].case
    lab = Lab(mapreduce.PROOF.watched(case, coordinator=Repeats), until=2_500)
    _, draft = lab._runs.of(lab._tree[lab.branch])._narration  # only a violation would show this turn's reason
    assert dict(draft.turns.values())["r1 is reassigned to w3"].startswith("w3 has already reported back.")


@pytest.mark.parametrize(("resumed", "effect"), [(1_400, "repeats a value that"), (4_000, "replaces x=2, which")])
def test_an_old_leaders_write_names_what_it_replaces(resumed: int, effect: str) -> None:
    first, second = leases.elected.WRITES
    faults = [at(300, "pause", node="n3"), at(resumed, "resume", node="n3")]
    schedule = sorted([first, {**second, "at": 2_500}, *faults], key=lambda action: action["at"])
    words = told(Lab(leases.elected.cluster(ask_store=False), schedule=schedule, until=resumed + 100))
    assert f"store accepts x=1 from the old leader n3 / This {effect} came from the newer leader n2." in words


def test_a_moved_decision_is_called_as_its_arrow_is_labelled() -> None:
    calm = Lab(transfer.bank(), until=300)._run(None)
    decision = next(m for m in calm.trace.messages if m.type == "Decision")
    crash = at(decision.sent_us / 1000 + 1, "crash", node=decision.target)
    crashed = Lab(transfer.bank(), schedule=[crash], until=300)._run(None)
    assert explain_move(calm, crashed, decision.id) == [f"That Commit is lost: {decision.target} is not running."]


def test_a_moved_message_is_not_called_by_a_class_that_its_arrow_does_not_show() -> None:
    calm = Lab(chat.cluster(), until=300)._run(None)
    line = next(m for m in calm.trace.messages if m.type == "Line")
    crash = at(line.sent_us / 1000 + 1, "crash", node=line.target)
    crashed = Lab(chat.cluster(), schedule=[crash], until=300)._run(None)
    assert explain_move(calm, crashed, line.id) == [f"That message is lost: {line.target} is not running."]


def test_a_chart_that_has_not_ended_promises_nothing_of_the_rest() -> None:
    *earlier, last = show_detector(failover.recordings.five_minutes()).drawing.captions
    assert {caption.chips[0].words for caption in earlier} == {"No false alarm so far"}
    assert last.chips[0] == ("No false alarm in this picture", False)


@pytest.mark.slow
def test_a_ring_names_the_owners_after_a_join_and_a_partition() -> None:
    schedule = [
        at(100, "request", client="c1", to="n1", command="song=1"),
        at(500, "join", node="n8", to="n1"),
        at(1_500, "partition", groups=[["n1", "n2", "n3", "n4"]]),
    ]
    words = told(Lab(chord.dht.ring(), seed=1, schedule=schedule, until=6_000))
    assert "! n8 is the new owner of blues / The ring is whole again" in words
    assert "! song has two owners: n1 and n5 / The servers form 2 separate rings" in words


def test_two_primaries_are_told_by_the_clients_that_they_answer() -> None:
    split = told(Lab(failover.cluster(), schedule=failover.cases.SPLIT_BRAIN, until=3_700))
    assert "n2 answers c1, while n1 answers c2 / Both act as the primary, because n2 could not tell a pause" in split
    crash = sorted([*failover.cases.ORDERS, at(1_170, "crash", node="n1")], key=lambda action: action["at"])
    assert "while n1 answers" not in told(Lab(failover.cluster(), schedule=crash, until=3_700))


def test_a_refusal_is_compared_only_with_a_request_that_was_answered_at_once() -> None:
    def knows_sales(client: str, action: str, seat: str | None, owners: dict[str, str | None], waited: bool) -> str:
        if seat and owners[seat]:
            return "taken"
        return "refuse" if waited else "ask"

    prompt = told(Lab(shop.cluster(decide=knows_sales), schedule=shop.cases.CUT, until=2_500))
    assert "n3 answered buy A1 at once, but not buy A2" in prompt
    assert "at once, but not" not in told(Lab(shop.cluster(), schedule=shop.cases.CUT, until=2_500))
