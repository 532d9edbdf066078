"""The price of each kind of replication, as the lesson, the notes and the problems of part 4.1 state it."""

from random import Random

import pytest

from dslab import Network, System, at, simulate
from dslab.protocols.failover import Backup, Customer, Primary, cases
from dslab.protocols.failover.synchronous import AcknowledgingBackup, Stored, WaitingPrimary, cluster
from dslab.view import narrate, read


class TrustsAnyAnswer(WaitingPrimary):
    def on_stored(self, sender, m):
        super().on_stored(sender, Stored(tuple(self.orders)))


class GoesOnAlone(WaitingPrimary):
    """The primary of Problem 2."""

    def on_client_request(self, sender, m):
        if not self.waiting:
            self.set_timer("patience", after=1_000)
        super().on_client_request(sender, m)

    def on_patience_timeout(self):
        self.on_stored("n2", Stored(tuple(self.orders)))


def shop(primary, backup=AcknowledgingBackup, latency=(5, 80)):
    return System({"n1": primary, "n2": backup}, clients=4, network=Network(latency=latency))


def confirmed_and_copied(system, schedule, until=4_000, seed=1):
    trace = simulate(system, seed=seed, schedule=sorted(schedule, key=lambda action: action["at"]), until=until)
    confirmed = "".join(sorted(order["command"] for order in trace.history if order["result"]))
    return confirmed, trace.state_at(len(trace) - 1)["n2"]["has"]


def loses_an_order(system, seed):
    random = Random(seed)
    schedule = [at(random.randrange(1, 200), "request", client=f"c{i}", command=str(i)) for i in range(1, 5)]
    schedule.append(at(random.randrange(50, 250), "cut", source="n1", target="n2"))
    schedule.append(at(random.randrange(100, 600), "crash", node="n1"))
    confirmed, copied = confirmed_and_copied(system, schedule, until=800, seed=seed)
    return not set(confirmed) <= set(copied)


@pytest.mark.parametrize(("primary", "loses"), [(WaitingPrimary, False), (Primary, True), (TrustsAnyAnswer, True)])
def test_only_waiting_for_the_orders_own_copy_loses_nothing(primary, loses):
    assert any(loses_an_order(shop(primary), seed) for seed in range(60)) == loses


def test_a_crashed_backup_blocks_the_shop_until_its_restart():
    crash = [*cases.ORDERS, at(cases.ORDERED, "crash", node="n2")]
    assert confirmed_and_copied(cluster(), crash)[0] == "a"
    assert confirmed_and_copied(cluster(), [*crash, at(2_000, "restart", node="n2")])[0] == "abcdef"


def test_the_lab_tells_a_confirmation_only_after_the_copy():
    trace = simulate(cluster(), seed=1, schedule=cases.ORDERS, until=700)
    told = [headline for headline, _ in narrate(read(trace)).values() if "order" in headline]
    assert told == ["n1 does not confirm order `a` yet", "n2 stores order `a`", "n1 confirms order `a`"]


def test_a_replaced_primary_confirms_no_new_order():
    assert confirmed_and_copied(cluster(), cases.SPLIT_BRAIN) == ("abdf", "abdf")


@pytest.mark.parametrize(
    ("primary", "backup", "ms"), [(Primary, Backup, 40), (WaitingPrimary, AcknowledgingBackup, 80)]
)
def test_waiting_costs_a_round_trip(primary, backup, ms):
    trace = simulate(shop(primary, backup, 20), seed=1, schedule=[at(5, "request", command="a")], until=99)
    assert [event.time_us for event in trace.events if event.kind == "complete"] == [1000 * (5 + ms)]


def test_a_primary_that_stops_waiting_loses_a_write():
    schedule = [
        at(1, "cut", source="n1", target="n2"),
        at(5, "request", client="c2", command="a"),
        at(1_100, "crash", node="n1"),
    ]
    system = System({"n1": GoesOnAlone, "n2": AcknowledgingBackup}, clients=2, client=Customer)
    assert confirmed_and_copied(system, schedule) == ("a", "")


@pytest.mark.parametrize(
    ("hours_up", "seconds_down", "percent"),
    [
        (1000, 3600, 99.9),
        (1000, 360, 99.99),
        (1000, 36, 99.999),
        (500, 1800, 99.9),
        (500, 180, 99.99),
        (1000, 1800, 99.95),
        (500, 18, 99.999),
    ],
)
def test_the_availabilities(hours_up, seconds_down, percent):
    assert round(100 * hours_up / (hours_up + seconds_down / 3600), 3) == percent
