"""A number on a class is shared by all nodes, so a handler may read it but not change it."""

import pytest

from dslab import Node, System, explore, simulate
from dslab.sim import DeterminismError, Simulation

SOURCE = """
class Ids:
    last = 0

class Base(Node):
    inherited = 0

class Server(Base):
    count, rate, names = 0, 0.5, ()

    def on_start(self):
        self.set_timer("go", after=10)

    def on_go_timeout(self):
        {change}
"""


def define(change):
    names = {"Node": Node, "__name__": "__main__"}
    exec(SOURCE.format(change=change), names)
    return names


def attributes_of(cls):
    return {name: value for name, value in vars(cls).items() if not name.startswith("__")}


@pytest.mark.parametrize(
    "run",
    [lambda system: simulate(system, seed=1, until=100), lambda system: explore(system, timeouts=2)],
    ids=["simulate", "explore"],
)
@pytest.mark.parametrize(
    ("change", "attribute"),
    [
        ("Server.count += 1", "Server.count"),
        ("Server.count = self.count + 1", "Server.count"),
        ("type(self).count += 1", "Server.count"),
        ("self.__class__.rate *= 2", "Server.rate"),
        ("(cls := type(self)).count += 1", "Server.count"),
        ("setattr(Server, 'count', 1)", "Server.count"),
        ("type(self).inherited += 1", "Server.inherited"),
        ("Ids.last += 1; Server.count += 1", "(Ids.last|Server.count)"),
        ("Server.names += (self.id,)", "Server.names"),
        ("Server.leader = self.id", "Server.leader"),
        ("del Server.count", "Server.count"),
    ],
)
def test_a_handler_that_changes_its_class_is_reported_and_the_class_is_restored(run, change, attribute):
    names = define(change)
    classes = [names[name] for name in ("Ids", "Base", "Server")]
    before = [attributes_of(cls) for cls in classes]
    with pytest.raises(DeterminismError, match=f"on_go_timeout.*it changes {attribute}, which all nodes share"):
        run(System(names["Server"], nodes=2))
    assert [attributes_of(cls) for cls in classes] == before


@pytest.mark.parametrize("change", ["self.count += 1", "self.count = Server.count + 1", "del self.peers_seen"])
def test_a_number_that_is_only_a_default_is_not_even_watched(change):
    """Watching costs time after every event."""
    assert not Simulation(System(define(change)["Server"], nodes=2), seed=1).constants.is_watching


def test_a_node_may_assign_an_attribute_of_the_same_name_elsewhere():
    server = define("me = self; me.count += 1")["Server"]
    run = Simulation(System(server, nodes=2), seed=1).run(100)
    assert [node.count for node in run.nodes.values()] == [1, 1] and server.count == 0


def test_the_owner_may_change_the_number_between_two_steps():
    server = define("me = self; me.count += 1")["Server"]
    run = Simulation(System(server, nodes=1), seed=1).run(5)
    server.count = 7
    assert run.run(100).nodes["n1"].count == 8
