"""The numbers and runs in the notes on Spanner (3.6)."""

from random import Random

import pytest

from dslab import Case, Operation, at, check_history, check_trace, simulate
from dslab.protocols import spanner
from dslab.protocols.spanner.theory import PROOF
from tests.notes.played import broken

COMMANDS = ("album={}", "bio={}", "photo={}", "album={0} photo={0}", "album photo", "album bio photo")


def stormy(seed, skew):
    """Clocks that jump, links that lose, copy and reorder, and servers that crash or pause; leaders do so first."""
    random, replicas = Random(seed), 3 if seed % 2 else 1
    system = spanner.database(replicas=replicas, clients=3)
    schedule = [at(random.choice((0, random.randrange(1_500))), "skew", node=node, offset=random.randint(-skew, skew))
                for node in system.nodes * 2]
    schedule += [at(0, "link", source=source, target=target, latency=[1, 30], loss=0.05, duplicate=0.1, fifo=False)
                 for source in system.servers for target in system.nodes if source != target]
    for node in "eu1", "us1", random.choice(system.servers):
        down, (stop, go) = random.randrange(50, 1_200), random.choice([("crash", "restart"), ("pause", "resume")])
        schedule += [at(down, stop, node=node), at(down + random.randrange(10, 600), go, node=node)]
    schedule += [at(random.randrange(1_200), "request", client=f"c{1 + number % 3}",
                    command=random.choice(COMMANDS).format(number)) for number in range(9)]
    return Case("stormy", "", sorted(schedule, key=lambda action: action["at"]), 3_000, 2 * replicas, 3, seed)


def played(case, **change):
    return simulate(PROOF.watched(case, **change), seed=case.seed, schedule=case.schedule, until=case.until)


def verdict(trace, consistency):
    """What the general checker, which knows no timestamps, says about the clients' results."""
    first = tuple(("w", *pair) for pair in spanner.FIRST.items())
    found = [Operation("first", "txn", None, first, first, -2, -1)]
    for one in trace.history:
        writes = tuple(("w", *pair) for pair in spanner.clients.writes_in(one["command"]).items())
        reads = tuple(("r", *pair) for pair in (one["result"] or {}).get("read", {}).items())
        if writes or reads:
            done = one["result"] is not None
            found.append(Operation(one["client"], "txn", None, writes or tuple(("r", key, None) for _, key, _ in reads),
                                   writes or reads if done else None, one["invoked"], one["completed"],
                                   "ok" if done else "unknown"))
    return check_history(found, "rw-register", consistency).verdict


SEEDS = range(12)


@pytest.mark.parametrize("seed", SEEDS)
def test_every_line_holds_under_random_faults_and_the_results_are_strictly_serializable(seed):
    trace = played(stormy(seed, 100))
    assert {one.status for one in check_trace(trace)} == {"held"}
    assert any(one["result"] for one in trace.history) and verdict(trace, "strict serializable") == "ok"


@pytest.mark.parametrize("seed", SEEDS)
def test_theorem_2_needs_no_clock(seed):
    assert set(broken(PROOF, stormy(seed, 1_000))) <= {"step 1", "step 2", "Theorem 1"}


def test_the_general_checker_refuses_the_run_with_a_wrong_clock():
    trace = played(PROOF.without["M1"].case)
    assert (verdict(trace, "serializable"), verdict(trace, "strict serializable")) == ("ok", "violation")


def case_of(*schedule, until=900):
    return Case("spanner", "", sorted(schedule, key=lambda action: action["at"]), until, 2, 3)


def results(trace):
    return [one["result"] for one in trace.history]


def test_the_rows_of_the_table():
    def last(label):
        return results(played(PROOF.without[label].case, **PROOF.without[label].change))

    assert last("M2")[2]["read"]["album"] == "public"
    assert last("R5")[1]["timestamp"] < last("R5")[0]["timestamp"]
    assert len({one["timestamp"] for one in last("R2")}) == 1
    assert last("R10")[1]["read"] == spanner.FIRST


class AsksNobody(spanner.Server):
    """Commits without the participant, which therefore never gets the version."""

    def on_write(self, sender, m):
        self.heard[m.name] = 0
        super().on_write(sender, m)

    def send_to_group(self, group, m):
        pass


class TwoPrefixes(spanner.Server):
    """Looks for unapplied writes first, and at h in a later prefix."""

    def on_read(self, sender, m):
        self.clear = all(one["step"] == "locked" for one in self.holders(m.key))
        super().on_read(sender, m)

    def is_safe(self, m):
        return self.clear and m.timestamp <= self.highest


@pytest.mark.parametrize(("server", "writes", "reads_at"), [(AsksNobody, "album=private photo=party", 400),
                                                            (TwoPrefixes, "album=private", 55)])
def test_theorem_2_needs_every_vote_and_one_prefix(server, writes, reads_at):
    case = Case("spanner", "", [at(0, "skew", node="c2", offset=50), at(30, "request", command=writes),
                                at(reads_at, "request", command="album photo", client="c2")], 600, 6, 2)
    assert "Theorem 2" in broken(PROOF, case, server=server) and not broken(PROOF, case)


def test_a_write_after_a_read_may_get_the_lower_timestamp():
    case = case_of(at(0, "skew", node="c1", offset=90), at(20, "request", command="album"),
                   at(50, "request", command="photo=party"))
    read, write = results(played(case))
    assert write["timestamp"] < read["timestamp"] and not broken(PROOF, case)


def test_problem_1():
    """Reads leave h at 1005 and 1008. The vote arrives when the coordinator's clock shows 1000."""
    schedule = [at(0, "skew", node="c2", offset=101), at(0, "skew", node="c3", offset=104),
                at(900, "request", command="album", client="c2"), at(900, "request", command="photo", client="c3"),
                at(970, "request", command="album=private photo=party")]
    trace = simulate(spanner.database(clients=3, epsilon=4), seed=1, schedule=schedule, until=1_100)
    assert [one["timestamp"] for one in results(trace)] == [1005, 1008, 1009]
    assert trace.history[2]["completed_us"] == (1013 + 1 + spanner.LATENCY) * 1000
    assert (1000 / (2 * 4), 30 * 0.2, 1000 / (2 * 250)) == (125, 6, 2)
    queued = [at(20, "request", command=f"album={number}", client=f"c{number}") for number in (1, 2, 3)]
    trace = simulate(spanner.database(clients=3, epsilon=4), seed=1, schedule=queued, until=100)
    assert sorted(one["timestamp"] for one in results(trace)) == [34, 43, 52] and 1000 // 9 == 111


class AsksEarly(spanner.Server):
    """Keeps R6 with the `latest` of the moment at which the writes arrived."""

    def on_write(self, sender, m):
        self.arrived = self.true_time().latest
        super().on_write(sender, m)

    def choose_timestamp(self, prepared):
        return max(self.arrived, self.highest + 1, *prepared)


@pytest.mark.parametrize(("server", "apart"), [(spanner.Server, 201), (AsksEarly, 1)])
def test_the_limit_of_problem_1_needs_latest_from_under_the_lock(server, apart):
    case = case_of(*(at(20, "request", command=f"album={client}", client=client) for client in ("c1", "c2")))
    first, second = played(case, server=server).history
    assert abs(second["completed_us"] - first["completed_us"]) == apart * 1000
    assert not broken(PROOF, case, server=server)


class RepliesLate(spanner.variants.NoWait):
    def send(self, to, m):
        if isinstance(m, spanner.Committed):
            self.reply = to, m
            self.set_timer("reply", after=m.timestamp - self.true_time().earliest + 1)
        else:
            super().send(to, m)

    def on_reply_timeout(self):
        super().send(*self.reply)


@pytest.mark.parametrize(("server", "second"), [(spanner.Server, "private"), (RepliesLate, "public")])
def test_problem_3(server, second):
    case = case_of(at(0, "skew", node="c2", offset=90), at(0, "skew", node="c3", offset=-90),
                   at(20, "request", command="album=private"), at(40, "request", command="album", client="c2"),
                   at(70 if server is RepliesLate else 250, "request", command="album", client="c3"))
    _, first, later = played(case, server=server).history
    assert first["completed"] < later["invoked"] and not broken(PROOF, case, server=server)
    assert (first["result"]["read"]["album"], later["result"]["read"]["album"]) == ("private", second)


@pytest.mark.parametrize(("wait", "timestamps"), [(10, [110, 102.001]), (20, [110, 112.001])])
def test_problem_4(wait, timestamps):
    class OwnClock(spanner.Shard):
        def choose_timestamp(self, prepared):
            return self.now

        def on_decided(self, name, timestamp):
            self.last = name
            self.set_timer("wait", after=wait + 0.001)

        def on_wait_timeout(self):
            self.finish(self.last)

    schedule = [at(0, "skew", node="eu1", offset=10), at(0, "skew", node="us1", offset=-10),
                at(99, "request", command="album=private"), at(99, "request", command="photo=party")]
    trace = simulate(spanner.database(OwnClock).replace(latency=1), seed=1, schedule=schedule, until=200)
    assert [one["timestamp"] for one in results(trace)] == timestamps
