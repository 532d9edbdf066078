"""A primary of PBFT cannot keep its view by looking busy: the timer waits for the oldest pending request."""

import pytest

from dslab import at, find_failure, simulate
from dslab.check.invariants import first_violation
from dslab.check.liveness.progress import calmed, every_request_is_answered, find_stall
from dslab.protocols import pbft
from dslab.protocols.pbft.messages import PrePrepare, digest_of
from dslab.sim import ScheduleError
from dslab.sim.case import Case
from tests.notes.from_boxes import pbft as from_box

X = at(10, "request", command="x=1", to="n1")
Y = at(500, "request", command="y=2", to="n1", client="c2")
BUSY = [at(10 + 100 * i, "request", command=f"x={i}") for i in range(20)]


class AnySlotCounts(pbft.Replica):
    """The planted bug: whatever runs restarts the timer."""

    def made_progress(self):
        self.awaited = "whatever has run"
        super().made_progress()


class Replays:
    """As a primary, a liar gives the first request a new number every 100 ms, and proposes no other."""

    liars = ("n1",)
    first = None
    given = 0

    def on_request(self, sender, m):
        if self.id not in self.liars:
            super().on_request(sender, m)
        elif self.first is None:
            self.first = [m.client, m.number, m.command]
            self.on_again_timeout()

    def on_pre_prepare(self, sender, m):
        if self.id in self.liars:
            self.on_request(sender, m)
        super().on_pre_prepare(sender, m)

    def on_again_timeout(self):
        if self.primary == self.id and not self.changing:
            self.given = max(self.given, self.last_executed) + 1
            self.broadcast(PrePrepare(self.view, self.given, digest_of(*self.first), *self.first))
        self.set_timer("again", after=100)


class Starves:
    """A liar serves every client but c2."""

    liars = ("n1",)

    def on_request(self, sender, m):
        if self.id not in self.liars or m.client != "c2":
            super().on_request(sender, m)


class Watched(pbft.Replica):
    shows = (*pbft.Replica.shows, "patience", "pending")


def attacked(attack, server, f=1):
    lying = type("Server", (attack, server), {"liars": ("n1", "n2")[:f], "customers": None})
    return pbft.cluster(3 * f + 1, server=lying, clients=2, latency=10)


def wait_of_c2(trace):
    (request,) = [operation for operation in trace.history if operation["client"] == "c2"]
    return request["completed_us"] and (request["completed_us"] - request["invoked_us"]) / 1000


@pytest.mark.parametrize(("attack", "load"), [(Replays, [X]), (Starves, BUSY)])
@pytest.mark.parametrize(("server", "wait"), [(AnySlotCounts, None), (pbft.Replica, 510), (from_box.Server, 560)])
def test_a_busy_primary_is_replaced_as_soon_as_a_silent_one(attack, load, server, wait):
    """The client repeats after 300 ms, the timer takes 150 (200 from the box), and six messages take 10 each."""
    trace = simulate(attacked(attack, server), seed=1, schedule=[*load, Y], until=1_900)
    assert wait_of_c2(trace) == wait


@pytest.mark.parametrize(("attack", "load"), [(Replays, [X]), (Starves, BUSY)])
def test_the_next_primary_cannot_do_it_either_and_patience_keeps_growing(attack, load):
    trace = simulate(attacked(attack, Watched, f=2), seed=1, schedule=[*load, Y], until=1_600)
    steps = [
        (world.nodes["n7"].view, world.nodes["n7"].patience)
        for world in trace.states()
        if hasattr(world.nodes["n7"], "patience")
    ]
    assert list(dict.fromkeys(steps)) == [(0, 150), (1, 300), (2, 600), (2, 150)]
    assert wait_of_c2(trace)


@pytest.mark.parametrize("server", [AnySlotCounts, pbft.Replica])
def test_the_check_of_progress_tells_the_two_rules_apart(server):
    system = attacked(Replays, server).recovering(every_request_is_answered, patience=1_000)
    stall = find_stall(system, calmed(system, Case("replay", "", [X, Y], until=500)))
    assert (stall is not None) == (server is AnySlotCounts)
    system.always = (pbft.properties.same_order,)  # primary_proposes does not know that n1 lies
    found = find_failure(system, runs=3, until=600, kinds=["request"], shorten=False, progress=False)
    assert found.result == ("violated" if server is AnySlotCounts else "passed")
    assert found.passed or found.verdict.name == "every_request_is_answered"


@pytest.mark.parametrize(("n", "faults", "spare"), [(3, None, 0), (3, 1, 0), (5, None, 1), (7, None, 2), (7, 1, 1)])
def test_progress_is_demanded_only_while_a_quorum_is_correct(n, faults, spare):
    assert pbft.cluster(n, faults=faults).tolerates == spare


def test_a_replay_is_never_pending_even_after_a_restart():
    schedule = [X, at(135, "crash", node="n3"), at(138, "restart", node="n3")]
    trace = simulate(attacked(Replays, Watched), seed=1, schedule=schedule, until=400)
    n3 = [world.nodes["n3"] for world in trace.states() if getattr(world.nodes["n3"], "last_executed", 0)]
    assert n3 and not any(getattr(state, "pending", None) for state in n3)


def test_a_null_request_does_not_reset_patience():
    """Nobody hears of number 1, so the next view fills it. Then the prepares for number 2 are lost."""

    class Server(Watched):
        def on_pre_prepare(self, sender, m):
            if m.sequence != 1:
                super().on_pre_prepare(sender, m)

        def on_prepare(self, sender, m):
            if (m.view, m.sequence) != (1, 2):
                super().on_prepare(sender, m)

    system = pbft.cluster(4, server=Server, clients=2, latency=10)
    trace = simulate(system, seed=1, schedule=[X, Y | {"at": 12}], until=300)
    assert "n3 runs the null request" in pbft.theory.run_first(trace)
    assert trace.state_at(len(trace) - 1)["n3"]["patience"] == 300


def test_a_correct_primary_keeps_its_view_while_requests_are_always_pending():
    schedule = [
        at(10 + 15 * c, "request", command=f"x={i}", client=f"c{c}", to="n1") for c in (1, 2, 3) for i in range(10)
    ]
    trace = simulate(pbft.cluster(4, clients=3), seed=1, schedule=schedule, until=1_000)
    assert all(operation["completed_us"] for operation in trace.history)
    assert not any(m.type == "ViewChange" for m in trace.messages)


def test_a_state_that_arrives_during_a_view_change_leaves_its_timer_running():
    """n4 alone gives up on view 0, and then fetches the state of a checkpoint. It must go on repeating its report."""
    schedule = [X, at(35, "partition", groups=[["n4"]]), at(250, "heal"), *BUSY[1:4]]
    trace = simulate(pbft.cluster(4, latency=10), seed=1, schedule=schedule, until=1_000)
    types = [m.type for m in trace.messages]
    assert "ViewChange" in types[types.index("Snapshot") :]


def test_lost_checkpoints_do_not_leave_the_log_full_for_ever():
    class Server(pbft.Replica):
        lost = 0

        def on_checkpoint(self, sender, m):
            self.lost += 1
            if self.lost > 6:  # two checkpoints of three others
                super().on_checkpoint(sender, m)

    trace = simulate(pbft.cluster(4, server=Server), seed=1, schedule=BUSY[:9], until=3_000)
    assert [operation["result"] for operation in trace.history] == list("012345678")
    assert first_violation(trace, pbft.ALWAYS) is None


def test_a_timer_that_a_subclass_has_started_is_stopped():
    class Server(pbft.Replica):
        def wait_for_progress(self, asked_again=False):
            self.waits = True
            self.set_timer("view_change", after=self.patience)

    trace = simulate(pbft.cluster(4, server=Server), seed=1, schedule=[X], until=500)
    assert not any(m.type == "ViewChange" for m in trace.messages)


def with_straggler(server, *more):
    """n4 hears nothing of view 1. There only n2 and n3 run x=1, and n2 crashes, so n3 has no reason to time out."""

    class Server(server):
        customers = None

        def on_commit(self, sender, m):
            if (self.id, m.view) != ("n1", 1):
                super().on_commit(sender, m)

    schedule = [at(1, "cut", source="n1", target=node) for node in ("n2", "n3")]
    schedule += [at(1, "cut", source=node, target="n4") for node in ("n1", "n2", "n3")]
    schedule += [at(1, "cut", source="n2", target="c1"), X]
    schedule += [at(400, "mend", source="n1", target=node) for node in ("n2", "n3")]
    schedule += [at(700, "crash", node="n2"), at(701, "heal")]
    return simulate(pbft.cluster(4, server=Server, latency=10), seed=1, schedule=[*schedule, *more], until=4_000)


@pytest.mark.parametrize("server", [pbft.Replica, from_box.Server])
def test_a_backup_tells_a_straggler_of_a_view_whose_primary_has_crashed(server):
    assert with_straggler(server).history[0]["result"] == "1"


def test_a_traitor_cannot_change_the_message_that_it_passes_on():
    lie = at(702, "turn_traitor", node="n3", behaviour="corrupt", fields={"view": 9, "proposals": [], "proofs": []})
    passed_on = [m for m in with_straggler(pbft.Replica, lie).messages if (m.type, m.source) == ("ViewBegun", "n3")]
    assert {m.fields["new_view"]["view"] for m in passed_on} == {1}
    with pytest.raises(ScheduleError, match="only its author can sign"):
        with_straggler(pbft.Replica, lie | {"fields": {"new_view": {"view": 9}}})
