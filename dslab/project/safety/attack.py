"""The style in which the random search's nemesis attacks a project. The brief announces every fault that it uses.

A run has phases. Each ends when a server gets somewhere, and the next is built around that server. No timer is forced,
since that would break a sound lease. No action names a message by its number, so each keeps its meaning when a run is
shortened.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from itertools import cycle, permutations
from random import Random
from typing import Any

from dslab.check.liveness.progress import calmed
from dslab.check.random_search.nemesis import Experience, Nemesis, Pace
from dslab.check.random_search.styles import Watcher
from dslab.project.briefs import READ
from dslab.project.faults import CLIENTS, LATENCY, PATIENCE_MS, SERVERS, Action, Scenario
from dslab.project.safety.plans import Phase, Plan, draw_plan
from dslab.sim import Simulation, System
from dslab.sim.case import Case, at

LATEST_MS = 3_000  # that a message takes
JUMP_MS, RATES = 2_000, (0.9, 1, 1.1)  # of a clock, once in a run
MOST_CRASHES = 12  # in a run; each start costs a new process in the sandbox
PARTITIONS = ("actor", "other")


def draw_scenario(seed: str, number: int) -> Scenario:
    """Returns a safety run whose faults are chosen while it runs."""
    random = Random(f"project/safety/{seed}/{number}")
    plan = draw_plan(random, number)
    return Scenario(
        f"safety {number}",
        random.randrange(10**9),
        more=[at(plan.length, "heal")],
        patience=PATIENCE_MS[0],
        haste=plan.haste,
        steer=partial(_steer, plan, random.getrandbits(64)),
    )


def ends_of_faults(system: System, actions: Sequence[Action], calm: int) -> list[Action]:
    """Returns what must be repaired after these actions, besides healing the network. Clocks stay as they are."""
    repairs = calmed(system, Case("", "", list(actions), calm)).schedule[len(actions) :]
    return [action for action in repairs if action["do"] not in ("heal", "mend", "skew")]


def _steer(plan: Plan, seed: int, sim: Simulation) -> None:
    assert sim.recorder is not None
    sim.recorder.fields = dict.fromkeys(sim.system.nodes, ())  # only a replay is watched, so this run needs no states
    nemesis = Nemesis(sim, Random(seed), ["restart"], lambda *_: READ, Pace(), plan.length, Experience())
    attack, phases = _Attack(nemesis, plan), cycle(plan.phases)
    while nemesis.now < plan.length:
        attack.carry_out(next(phases))
    for action in ends_of_faults(sim.system, sim.schedule, plan.length):
        sim.plan(action)


class _Attack(Watcher):
    """Watches one run, and strikes at its cues."""

    def __init__(self, nemesis: Nemesis, plan: Plan) -> None:
        super().__init__(nemesis)
        self.plan, self.random = plan, nemesis.random
        self.busy = self.actor  # the server that last got somewhere
        self.alone: str | None = None  # the server that is cut off
        self.lossy = False  # whether some links lose all that is sent in this phase
        self.true_clocks = list(SERVERS)
        self.routine: dict[str, set[type]] = {}  # what each server last broadcast in response to a message
        self.crashes = 0

    def review(self, is_cue: bool, server: str, sender: str, sent: list[tuple[str, Any]]) -> bool:
        """Notes who makes progress, and disturbs single exchanges between servers."""
        nemesis, sim = self.nemesis, self.nemesis.sim
        if server == self.alone:
            return is_cue and self.cue != "answer"
        if is_cue or any(target in CLIENTS and getattr(m, "ok", False) for target, m in sent):
            self.busy = server
        peers = sorted({target for target, _ in sent if target in SERVERS and target != server})
        if len(peers) > 1:
            peer, types = self.random.choice(peers), {type(m) for _, m in sent}
            soon = sim.now_us // 1000 + 1 - nemesis.now  # `now` is already the end of the wait
            if sender != server:
                self.routine[server] = types
            is_call = self.routine.get(server) != types
            if is_call and not (self.alone or sim.cuts) and nemesis.chance(self.plan.half):
                nemesis.do("cut", soon, source=server, target=peer)
            elif peer != self.alone and nemesis.chance(self.plan.late if is_call else self.plan.late / 4):
                source, target = (peer, server) if is_call else self.random.sample([peer, server], 2)
                latency = self.random.randint(100, self.random.choice([600, 1_200, 1_200, LATEST_MS]))
                nemesis.do("delay_next", soon, source=source, target=target, latency=latency)
        return is_cue

    def carry_out(self, phase: Phase) -> None:
        """Waits for a cue, and then changes the faults."""
        nemesis, plan, random = self.nemesis, self.plan, self.random
        if isinstance(phase.cue, int):
            self.wait_for("time", phase.cue * random.uniform(0.5, 1.3))
        else:
            self.wait_for(phase.cue, random.uniform(600, 1_100))
        actor = self.busy
        if nemesis.chance(plan.linger):
            self.wait_for("time", random.uniform(0, random.choice([40, 300])))
        if phase.shape != "keep":
            self._cut(phase.shape, actor)
        if phase.reboot != "nobody":
            self._reboot(phase.reboot, actor)
        elif nemesis.chance(plan.stop) and self.crashes < MOST_CRASHES:
            self.crashes += 1
            nemesis.fault(random.choice(["crash", "pause"]), random.choice(SERVERS), random.uniform(50, 1_500))
        if nemesis.chance(plan.noise):
            self._spoil_links(random.choice([actor, *SERVERS]))
        for server in list(self.true_clocks):
            if nemesis.chance(plan.clock if server == actor else plan.clock / 3):
                self.true_clocks.remove(server)
                offset = random.choice([-JUMP_MS, -JUMP_MS, JUMP_MS, random.randint(-JUMP_MS, JUMP_MS)])
                nemesis.do("skew", node=server, offset=offset, rate=random.choice(RATES))
        self.wait_for("time", LATENCY[1])  # answers that are on their way arrive, and so bear witness
        self._place_clients(phase.sides)

    def _cut(self, shape: str, actor: str) -> None:
        """Replaces the last phase's cuts."""
        nemesis = self.nemesis
        others = self.random.sample(_others(actor), 2)
        self.alone = {"actor": actor, "leaky": actor, "echo": actor, "other": others[0]}.get(shape)
        if nemesis.sim.cuts or (nemesis.sim.groups and shape not in PARTITIONS):
            nemesis.do("heal")
        if self.lossy:
            self._mend_links()
        outward, inward = [(actor, other) for other in others], [(other, actor) for other in others]
        if shape in PARTITIONS:
            nemesis.do("partition", groups=[[self.alone]])
        elif shape == "leaky":
            self._delay(inward, [300, 1_200])
            self._lose(inward)
        elif shape == "echo":
            self._delay(outward, [250, 500])
            self._mend_links()
            self.wait_for("time", self.random.uniform(100, 250))
            self._lose(outward)
        cuts = {"mute": outward, "leaky": outward, "deaf": inward, "echo": inward, "bridge": [outward[0], inward[0]]}
        cuts["any"] = [link for link in permutations(SERVERS, 2) if nemesis.chance(0.5)]
        for source, target in cuts.get(shape, []):
            nemesis.do("cut", source=source, target=target)

    def _delay(self, links: list[tuple[str, str]], latency: list[int]) -> None:
        """Delays and doubles messages, and waits until some are on their way."""
        for source, target in links:
            self.nemesis.do("link", source=source, target=target, latency=latency, duplicate=1)
        self.wait_for("time", self.random.uniform(20, 120))

    def _mend_links(self) -> None:
        self.lossy = False
        self.nemesis.do("link", source="*", target="*", latency=list(LATENCY), loss=0, duplicate=0)

    def _lose(self, links: list[tuple[str, str]]) -> None:
        """Loses all new messages. A cut would also lose those that are on their way."""
        self.lossy = True
        for source, target in links:
            self.nemesis.do("link", source=source, target=target, loss=1, duplicate=0)

    def _place_clients(self, sides: str) -> None:
        nemesis, alone = self.nemesis, self.alone
        if sides == "unheard":
            self._lose([(client, "*") for client in CLIENTS])
        elif sides == "none":
            servers = [[alone], _others(alone)] if alone else [list(SERVERS)]
            nemesis.do("partition", groups=[*servers, list(CLIENTS)])
        elif alone and sides == "visit":
            for client in self.random.sample(CLIENTS, 2):
                self.wait_for("answer", 500)
                self.wait_for("time", self.random.uniform(50, 150))
                for server in _others(alone):
                    nemesis.do("cut", source=client, target=server)
        elif alone and sides != "free":
            near = [client for client in CLIENTS if sides == "near" or nemesis.chance(0.5)]
            far = [client for client in CLIENTS if client not in near]
            nemesis.do("partition", groups=[[alone, *near], [*_others(alone), *far]])

    def _reboot(self, whom: str, actor: str) -> None:
        """Crashes servers and restarts them at once, and sometimes again while they recover."""
        groups = {"actor": [actor], "witness": [self.witness], "others": _others(actor), "all": list(SERVERS)}
        for after in [0, self.random.randint(3, 150)] if self.nemesis.chance(0.2) else [0]:
            for server in groups[whom][: MOST_CRASHES - self.crashes]:
                self.crashes += 1
                self.nemesis.do("crash", after, node=server)
                self.nemesis.do("restart", after, node=server)

    def _spoil_links(self, server: str) -> None:
        """For a while, messages to or from a server are lost, doubled and reordered, also those of clients."""
        source, target = self.random.sample([server, "*"], 2)
        change = partial(self.nemesis.do, "link", source=source, target=target)
        change(latency=[LATENCY[0], self.random.choice([60, 300, 1_200])], loss=0.15, duplicate=0.3)
        change(self.random.uniform(100, 800), latency=list(LATENCY), loss=0, duplicate=0)


def _others(server: str) -> list[str]:
    return [other for other in SERVERS if other != server]
