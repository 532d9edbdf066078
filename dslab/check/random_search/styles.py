"""The styles in which a nemesis attacks. None finds every bug, so a search takes them in turn.

Sources: A. Groce et al., "Swarm Testing", ISSTA 2012; S. Bano et al., "Twins: BFT Systems Made Robust", OPODIS 2021.
"""

from __future__ import annotations

from typing import Any

from dslab.check.random_faults import random_schedule
from dslab.sim import Simulation
from dslab.sim.verbs import DRAWN

from .nemesis import LINK_FAULTS, Nemesis

FAULTS = ("crash", "reboot", "pause", "partition", "timeout", *DRAWN, "join", "leave", *LINK_FAULTS)
MOST_STEPS = 100  # faults or phases of a run, so that a quick network does not make long schedules


def no_faults(nemesis: Nemesis) -> None:
    """Makes a few requests, and leaves time to answer them."""
    for number in range(8):
        nemesis.request(after=number * nemesis.until / 12)


def steady(nemesis: Nemesis) -> None:
    """Lets faults pile up at the pace of `random_schedule`, after a bad moment for the very first messages."""
    for action in random_schedule(nemesis.system, nemesis.random.getrandbits(30), nemesis.until, nemesis.kinds):
        if action["do"] == "request":
            nemesis.request(after=action["at"])
        else:
            nemesis.sim.plan(action)
    senders, kinds = sorted(nemesis.experience.first_senders), nemesis.allowed("loss", "duplicate", "slow")
    if senders and kinds:
        for kind in nemesis.random.sample(kinds, nemesis.random.randint(1, len(kinds))):
            source = "*" if nemesis.chance(0.3) else nemesis.random.choice(senders)
            nemesis.link_fault(kind, source, "*", 2 * nemesis.pace.delay, early=True)


def swarm(nemesis: Nemesis) -> None:
    """Draws a few kinds of fault and a pace for each run, since one kind often hides the effects of another."""
    random, pace = nemesis.random, nemesis.pace
    allowed = nemesis.allowed(*FAULTS)
    kinds = random.sample(allowed, min(len(allowed), random.randint(1, 3)))
    for kind in nemesis.allowed("loss", "duplicate", "slow"):
        if nemesis.chance(0.25):
            nemesis.link_fault(kind, "*", "*", nemesis.until)
    gap = random.choice([1.5 * pace.delay, 4 * pace.delay, 10 * pace.delay, max(pace.timers), nemesis.until / 8])
    length = 2 * random.choice([gap, gap, random.choice(pace.timers)])
    faults = random.choice([2, 6, 30, MOST_STEPS])
    start = random.choice([0, 0, random.uniform(0, nemesis.until / 2)])
    busy = min(random.choice([faults * gap, nemesis.until]), nemesis.until - start)
    for time in sorted(random.uniform(0, busy) for _ in range(random.choice([3, 10, 30]))):
        nemesis.request(after=start + time)
    nemesis.wait(start)
    for _ in range(faults if kinds else 0):
        nemesis.wait(random.uniform(0, 2 * gap))
        nemesis.fault(random.choice(kinds), random.choice(nemesis.servers), random.uniform(0, 2 * length))


def quick_phases(nemesis: Nemesis) -> None:
    """Every few message delays, gives a server a new group and lets one of its timers run out, as Twins does.

    Where no timer may be forced, some phases last until the timers run out by themselves.
    """
    random, delay, half = nemesis.random, nemesis.pace.delay, len(nemesis.servers) // 2
    longest, stay, reboots = random.choice([3, 6, 10]) * delay, random.choice([0, 0.5]), random.choice([0, 0.3, 0.7])
    forced, any_timer, long_share = "timeout" in nemesis.kinds, nemesis.chance(0.25), random.choice([0, 0.2, 0.5, 1])
    server = nemesis.some_server()
    for _ in range(MOST_STEPS):
        if nemesis.now >= nemesis.until:
            break
        length = random.uniform(delay / 2, longest)
        if not forced and nemesis.chance(long_share):
            length += random.uniform(0.5, 1) * max(nemesis.pace.timers)
        if not nemesis.chance(stay):
            server = nemesis.some_server()
        group = nemesis.group_around(server, random.choice([half + 1, half + 1, half]))
        if "partition" in nemesis.kinds:
            nemesis.partition(group)
        elif kinds := nemesis.allowed(*FAULTS):
            nemesis.fault(random.choice(kinds), nemesis.some_server(), length)
        if forced and any_timer:
            nemesis.fault("timeout", server, 0)
        elif forced:
            nemesis.do("timeout", node=server)  # its oldest timer, which saves looking at the run
        if nemesis.chance(0.7):
            nemesis.request(server, random.uniform(0, length))
        nemesis.wait(length)
        if nemesis.chance(reboots):
            restart_quickly(nemesis, random.choice(group))


def cued_phases(nemesis: Nemesis) -> None:
    """Waits until a server gets somewhere, and then strikes at it or at its witness. It forces no timer."""
    random, pace, half = nemesis.random, nemesis.pace, len(nemesis.servers) // 2
    allowed = [kind for kind in nemesis.allowed(*FAULTS) if kind != "timeout"]
    kinds = random.sample(allowed, min(len(allowed), 2))
    if "partition" in allowed and nemesis.chance(0.7):
        kinds = ["partition"]
    cues = random.choice([["turn"], ["turn", "answer"], ["rare"], ["rare"], ["turn", "answer", "rare", "time"]])
    sizes = random.choice([[1], [half], [1, half, half + 1]])
    linger, reboots, split = random.choice([0, 0.5, 0.9]), random.choice([0, 0, 0.3, 0.8]), random.choice([0, 0, 0.6])
    at_witness = random.choice([0, 0.5, 1]) if "rare" in cues else 0
    watcher = Watcher(nemesis)
    for _ in range(random.choice([3, MOST_STEPS, MOST_STEPS, MOST_STEPS])):
        if nemesis.now >= nemesis.until:
            break
        patience = random.uniform(1, 3) * random.choice([max(pace.timers), random.choice(pace.timers)])
        if nemesis.chance(0.5):
            nemesis.request(after=random.choice([0, random.uniform(0, patience)]))
        server = watcher.wait_for(random.choice(cues), patience)
        if nemesis.chance(0.7):
            nemesis.request(server)
        if nemesis.chance(linger):
            nemesis.wait(random.uniform(0, random.choice([2, 6]) * pace.delay))
        target = watcher.witness if nemesis.chance(at_witness) else server
        if kinds == ["partition"]:
            size = half + 1 if watcher.in_vain else random.choice(sizes)  # a majority gets things going again
            nemesis.partition(nemesis.group_around(target, size), nemesis.chance(split))
        elif kinds:
            nemesis.fault(random.choice(kinds), target, patience)
        if nemesis.chance(reboots):
            others = [name for name in nemesis.servers if name != server]
            for victim in random.choice([[server], [watcher.witness], others, nemesis.servers]):
                restart_quickly(nemesis, victim)


def restart_quickly(nemesis: Nemesis, server: str) -> None:
    """Stops and starts a server as quickly as the kinds allow."""
    if "reboot" in nemesis.kinds:
        nemesis.fault("reboot", server, 0)
    elif "crash" in nemesis.kinds and "restart" in nemesis.kinds:
        nemesis.fault("crash", server, 0)


class Watcher:
    """Looks for cues in the types of the messages that servers send. It needs to know nothing of their state.

    The cue "turn" is a new type of broadcast in response to a message, as after winning an election. An "answer" goes
    to a client. A "rare" step is one that the search has seldom seen. With "time", there is no cue.
    """

    def __init__(self, nemesis: Nemesis) -> None:
        self.nemesis, self.cue, self.read = nemesis, "time", 0
        self.actor = self.witness = nemesis.some_server()  # who gave the cue, and whose message led to it
        self.in_vain = False  # whether the last wait ended without its cue
        self.eagerness = nemesis.random.choice([0.5, 1, 2])  # how often in a run each sort of step is a cue
        nemesis.experience.runs += 1
        self.broadcasts: dict[str, frozenset[type]] = {}

    def wait_for(self, cue: str, patience: float) -> str:
        """Runs until the cue, and returns the server that gave it. After `patience` ms, returns any server."""
        self.cue, self.actor, self.in_vain = cue, self.nemesis.some_server(), cue != "time"
        self.nemesis.wait(patience, self._is_cue)
        return self.actor

    def review(self, is_cue: bool, server: str, sender: str, sent: list[tuple[str, Any]]) -> bool:
        """Lets a subclass see each step that sends, and overrule whether it is a cue.

        Args:
            sender: whose message led to the step; the server itself after a timer.
            sent: the receivers, each with its message.
        """
        return is_cue

    def _is_cue(self, sim: Simulation) -> bool:
        assert sim.recorder is not None
        recorder, clients = sim.recorder, sim.system.clients
        first, self.read = self.read, len(recorder.messages)
        if first >= self.read:
            return False
        fresh = list(recorder.select_messages("source", "target", "body", "sent_event", start=first))
        server, _, _, event = fresh[-1]
        if server not in self.nemesis.servers:
            return False
        sent = [(target, m) for _, target, m, sent_in in fresh if sent_in == event]
        trigger = recorder.event_at(self.nemesis.trigger_of(recorder, event))
        kind, sender, heard = trigger.kind, server, None
        if kind == "deliver":
            received = recorder.message_at(trigger.message)
            sender, heard = received.source, received.body
        types = frozenset(type(m) for _, m in sent)
        experience, step = self.nemesis.experience, (type(heard), types)
        experience.steps[step] += 1
        found = False
        if len({target for target, _ in sent if target not in clients}) > 1:
            found = self.cue == "turn" and kind == "deliver" and self.broadcasts.get(server) != types
            self.broadcasts[server] = types
        if self.cue == "answer":
            found = any(target in clients and getattr(m, "ok", True) for target, m in sent)
        elif self.cue == "rare":
            found = self.nemesis.chance(self.eagerness * experience.runs / experience.steps[step])
        found = self.review(found, server, sender, sent)
        if found:
            self.in_vain = False
            self.actor, self.witness = server, sender if sender in self.nemesis.servers else server
        return found


STYLES = (swarm, quick_phases, cued_phases, steady, quick_phases, swarm, cued_phases, quick_phases)
