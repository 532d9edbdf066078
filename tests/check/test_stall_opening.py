"""The lab of a stall opens where progress ended, and not where the search gave up."""

import pytest

from dslab import Node, System, find_failure


class Climber(Node):
    """Takes a step each 100 ms, and never gets past the fifth."""

    def on_start(self):
        self.height = 0
        self.set_timer("step", after=100)

    def on_step_timeout(self):
        self.height = min(5, self.height + 1)
        self.set_timer("step", after=100)


def holds_twice(world):
    return world.servers[0].height in (0, 2)


def never_holds(world):
    return False


def gets_nearer(world):
    return "it is far" if world.servers[0].height < 4 else "it is near"


def names_the_time(world):
    return world.servers[0].height < 2 or f"too high at {world.time_us}"


@pytest.mark.parametrize(
    ("goal", "ms"), [(holds_twice, 300), (never_holds, 500), (gets_nearer, 400), (names_the_time, 200)]
)
def test_a_stall_opens_where_progress_ended(goal, ms):
    found = find_failure(System(Climber, 1, after_faults=[goal], patience=2000), runs=1, progress=False)
    lab = found.lab()
    assert lab.cursor["time_us"] == lab.spec["stalled_us"] == 1000 * ms < found.verdict.time_us
