"""The exercise `ring-property`: there are never two leaders at the same time."""

from collections.abc import Iterator
from random import Random

from dslab.lessons.own_code.properties import Example, History, PropertyTask
from dslab.protocols import highest_id, ring
from dslab.sim import Violation, World, simulate, title, violation
from dslab.sim.case import at


def has_two_leaders(changes: list[tuple[str, str]]) -> bool:
    """Tell whether two servers are leader after any of these changes."""
    moments = [dict(changes[:end]) for end in range(1, len(changes) + 1)]
    return any(list(roles.values()).count("leader") > 1 for roles in moments)


@title("One leader")
def never_two_leaders(world: World) -> Violation | None:
    """There are never two leaders at the same time."""
    leaders = [server.id for server in world.servers if _role(server) == "leader"]
    return violation(f"{leaders[0]} and {leaders[1]} are both leader", nodes=leaders) if len(leaders) > 1 else None


def _role(server: object) -> str:
    return "crashed" if getattr(server, "status", None) == "crashed" else getattr(server, "role", "follower")


def _record(world: World) -> History | None:
    changes = world.memory.setdefault("changes", [])
    server = world.changed
    if server is None or _role(server) == dict(changes).get(server.id, "follower"):
        return None
    changes.append((server.id, _role(server)))
    return (list(changes),)


def _examples() -> Iterator[Example]:
    wins, rival_wins, resigns = ("n1", "leader"), ("n2", "leader"), ("n1", "follower")
    yield Example("Two servers win.", ([wins, rival_wins],), "Which servers are leader after the second entry?")
    yield Example("One leader follows another.", ([wins, resigns, rival_wins],), "Is n1 still leader when n2 wins?")
    yield Example("The winner is reported twice.", ([wins, wins],), "How many different servers are leader?")
    yield Example("n1 steps down late.", ([wins, rival_wins, resigns],), "Can a later entry undo a violation?")
    slow = at(0, "delay_next", source="n3", target="n2", latency=60)
    for name, system in ("ring", ring.cluster(3)), ("first", highest_id.cluster(3, latency=10)):
        history = PROPERTY.history_of(simulate(system, seed=1, schedule=[slow], until=200))
        yield Example(f"This is a run of the {name} election.", history, "Who is leader after each entry?")


def _draw(random: Random) -> History:
    servers = random.sample(["n1", "n2", "n3", "n4", "n10"], 3)
    roles = random.choices(["leader", "follower", "candidate", "crashed"], [3, 2, 1, 1], k=random.randint(0, 12))
    return ([(random.choice(servers), role) for role in roles],)


PROPERTY = PropertyTask("ring-property", never_two_leaders, has_two_leaders, _record, _examples, _draw)
