"""A check ends a run when the system is at rest, and no sooner."""

import pytest

from dslab.check.exercises.answers import verify
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.liveness.quiescence import Rest
from dslab.sim import ClientReply, Node, System
from dslab.sim.case import Case, at
from dslab.sim.simulation import Simulation


class Beating(Node):
    """Has a heartbeat and answers requests."""

    shows = ("broken",)
    at_rest_after = 100

    def on_start(self):
        self.broken = False
        self.on_beat_timeout()

    def on_beat_timeout(self):
        self.set_timer("beat", after=30)

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, True))


class Deaf(Beating):
    def on_client_request(self, sender, m):
        pass


class Late(Beating):
    def on_start(self):
        super().on_start()
        self.set_timer("late", after=700)

    def on_late_timeout(self):
        self.broken = True


class Tiring(Beating):
    """Nothing tells beforehand that it will break."""

    def on_beat_timeout(self):
        super().on_beat_timeout()
        self.broken = self.now > 900


def whole(world):
    """No server is broken."""
    return "broken" if getattr(world.changed, "broken", False) else None


def cluster(server, nodes=1, clients=1):
    return System(server, nodes, clients=clients, always=[whole])


def check(answer, right=Beating):
    return verify("x", answer, cluster, like=lambda *size, **more: cluster(right, *size, **more),
                  cases=[Case("calm", "Nothing happens.", [], 1000, nodes=1)])


@pytest.mark.parametrize(("server", "schedule", "earliest", "latest"), [
    (Beating, [], 100, 130),
    (Beating, [at(1000, "heal")], 1100, 1160),
    (Late, [], 800, 830),
    (Deaf, [at(10, "request", command="x=1")], 2000, 2000),
])
def test_rest_waits_for_actions_timers_and_answers(server, schedule, earliest, latest):
    rest = Rest(100)
    run = Simulation(cluster(server), 1, schedule).run(2000, rest)
    assert earliest <= run.now_us / 1000 <= latest
    assert rest.reached == (latest < 2000)


def test_only_the_right_system_lets_a_run_end_early():
    class Restless(Beating):
        at_rest_after = 0

    assert "right" in check(Tiring)
    with pytest.raises(CheckFailed):
        check(Tiring, Restless)


def test_a_run_that_fails_or_prints_has_its_full_length(capsys):
    class Loud(Beating):
        def on_beat_timeout(self):
            super().on_beat_timeout()
            print(self.now)

    with pytest.raises(CheckFailed, match="violated"):
        check(Late)
    check(Loud)
    assert capsys.readouterr().out.splitlines()[-2].endswith("] 990.0")
