"""`lab.case` repeats a clicked run without message numbers, so its faults also hit the messages of other code."""

import random

import pytest

from dslab import Lab, Network, Node, System, at, find_failure, message, quorum, raft, simulate, transfer
from dslab.check.missed_faults import missed_faults

UNTIL = 600
REQUESTS = [at(20, "request", "x=1"), at(170, "request", "x"), at(320, "request", "x=2")]
SPLIT = [at(50, "partition", [["n2"]]), at(120, "heal")]
QUEUED = [at(0, "delay_next", "n1", "n3", 40), at(0, "delay_next", "n1", "n3", 30), at(0, "duplicate_next", "n1", "n2")]
LABS = {
    "bank": (transfer.bank(), []),
    "stepped": (transfer.bank().stepped(), []),
    "raft": (raft.cluster(3), [*REQUESTS, at(400, "crash", "n1")]),
    "fifo": (quorum.cluster(3).replace(network=Network(fifo=True)), REQUESTS),
    "lossy": (quorum.cluster(3).replace(network=Network(loss=0.1, duplicate=0.3)), REQUESTS),
    "split": (quorum.cluster(3), [*REQUESTS, *SPLIT, *QUEUED]),
}


def clicked(system, schedule, seed):
    """A lab after up to six random clicks on messages in flight, often on the same one or on its copy."""
    dice, schedule, now_us = random.Random(seed), list(schedule), 0
    for _ in range(dice.randint(1, 6)):
        messages = simulate(system, seed=seed, schedule=schedule, until=UNTIL).messages
        flying = [m for m in messages if m.source != m.target and (m.end_us is None or m.end_us > now_us)]
        if not flying:
            break
        m = dice.choice(flying[:6])
        now_us = max(now_us, m.sent_us) + dice.choice([0, dice.randrange(9_000)])
        verb = dice.choice(["drop", "release" if m.fate == "held" else "hold", "delay", "duplicate", "deliver"])
        by = {"by": dice.choice([5, 10, 100])} if verb == "delay" else {}
        schedule.append(at(min(now_us / 1000, UNTIL), verb, message=m.id, **by))
    return Lab(system, seed=seed, schedule=schedule, until=UNTIL)


def run(system, case):
    return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)


def deliveries(trace):
    return sorted(
        (m.end_us, m.source, m.target, m.type, str(m.fields)) for m in trace.messages if m.fate == "delivered"
    )


@pytest.mark.parametrize("name", LABS)
def test_a_case_repeats_the_clicked_run(name, recwarn):
    system, schedule = LABS[name]
    for seed in range(12):
        lab = clicked(system, schedule, seed)
        case = lab.case("clicked")
        trace = run(system, case)
        assert deliveries(trace) == deliveries(lab.trace())
        assert trace.state_at(len(trace) - 1) == lab.trace().state_at(len(lab.trace()) - 1)
        assert missed_faults(case, trace) == []
    assert not recwarn


@message
class Tick:
    number: int


@message
class Chatter:
    pass


class Ticker(Node):
    def on_start(self):
        self.number = 0
        self.set_timer("tick", after=20)

    def on_tick_timeout(self):
        self.broadcast(Tick(self.number))
        self.number += 1
        self.set_timer("tick", after=20)

    def on_tick(self, sender, m):
        pass


class Chatty(Ticker):
    """Sends the same ticks, among other messages."""

    def on_tick_timeout(self):
        self.send(self.id, Tick(-1))
        self.broadcast(Chatter())
        super().on_tick_timeout()

    def on_chatter(self, sender, m):
        pass


@pytest.mark.parametrize("seed", range(20))
def test_a_case_hits_the_same_messages_of_an_answer_that_sends_more(seed):
    system, chatty = (System(cls, 3, network=Network(latency=10)) for cls in (Ticker, Chatty))
    lab = clicked(system, [at(45, "skew", "n1", offset=3)], seed)
    ticks = [row for row in deliveries(run(chatty, lab.case("clicked"))) if row[1] != row[2] and row[3] == "Tick"]
    assert ticks == deliveries(lab.trace())


class VotesTwice:
    def vote(self, yes):
        super().vote(yes)
        super().vote(yes)


class Asks(transfer.variants.Impatient):
    def on_wait_timeout(self):
        if self.state == "prepared":
            self.ask()


@pytest.mark.parametrize("click", [at(40, "drop", 5), at(40, "delay", 5, by=150), at(40, "hold", 5)])
@pytest.mark.parametrize(("account", "is_right"), [(transfer.variants.Impatient, False), (Asks, True)])
def test_a_lost_commit_judges_accounts_that_vote_twice(click, account, is_right):
    case = Lab(transfer.bank(transfer.variants.Impatient), schedule=[click], until=400).case("lost-commit")
    for answer in account, type("Twice", (VotesTwice, account), {}):
        assert find_failure(transfer.bank(answer), runs=0, cases=[case], progress=False).passed is is_right


def ticking(*schedule, **network):
    return Lab(System(Ticker, 2, network=Network(latency=10, **network)), seed=4, schedule=schedule, until=200)


def test_a_rank_counts_from_the_earliest_action_that_makes_it_lowest():
    skews = [at(ms, "skew", "n1", offset=ms) for ms in (30, 45, 50, 90)]
    plans = [action for action in ticking(*skews, at(62, "drop", 4)).case("third").schedule if action not in skews]
    assert plans == [at(45, "drop_next", source="n1", target="n2", type="Tick")]


@pytest.mark.parametrize(("by", "holds"), [(5, False), (50, True)])
def test_a_case_breaks_the_order_of_a_link_only_if_the_click_did(by, holds):
    (plan,) = ticking(at(22, "delay", 0, by=by), fifo=True).case("late").schedule
    assert plan.get("hold", False) is holds


def test_a_case_has_the_size_seed_and_length_of_its_branch_and_no_idle_click():
    lab = ticking(at(5, "drop", 0), at(100, "crash", "n2"))
    first = lab.branch
    lab.fork(0)
    lab.crash("n1", at=10)
    case = lab.case("crash", "n2 crashes.", "Why?", branch=first)
    assert case == ("crash", "n2 crashes.", [at(100, "crash", "n2")], 200, 2, 0, 4, True, "", "Why?")


def test_a_case_that_cannot_repeat_the_run_says_so():
    """The clicks make n1's first three ticks arrive at one instant, in the reverse order of their sending."""
    lab = ticking(at(20, "hold", 0), at(40, "hold", 2), *(at(65, "deliver", number) for number in (4, 2, 0)))
    with pytest.warns(UserWarning, match="does not reproduce the lab's run exactly"):
        lab.case("reversed")
