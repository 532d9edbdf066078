"""Judges the runs of a broadcast under a setting, and tells the first one that goes wrong."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import DslabError, Node, NodeError, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.finding import Finding
from dslab.sim.schedule import LONGEST_MS, Action
from dslab.sim.simulation import Simulation
from dslab.sim.wording import count, listed

from ..fault_search import case_of, last_world
from .protocol import LIE, Server, all_have_heard, cluster, rightly_sure, working
from .settings import named

MOST_EVENTS = 600       # a longer run counts as endless; if each server tells each other one, there are 26
UNANSWERED = "Your class is not finished yet. Answer the exercise, then run this cell again."


class Outcome(NamedTuple):
    """The first run that goes wrong, or else the one in which the message gets past the most faults.

    Attributes:
        flaw: a few words for what is wrong; empty if nothing is.
        facts: the same in sentences.
        trace: the run. runs: how many were tried.
    """

    flaw: str
    facts: str
    trace: Trace
    runs: int

    @property
    def story(self) -> str:
        """The faults and their result."""
        return f"{told(self.trace)} {self.facts}".strip()

    def case(self, title: str) -> Case:
        """The run for a lab; an endless one is paused early, while it is still small enough to draw."""
        case = case_of(self.trace, title)
        if len(self.trace) <= MOST_EVENTS:
            return case
        ms = self.trace.events[MOST_EVENTS // 10].time_us // 1000
        pauses = [at(ms, "pause", node=server) for server in self.trace.servers]
        return case._replace(schedule=[*case.schedule, *pauses], until=ms)


def system_of(server: Any, **options: Any) -> System:
    """`cluster` for a class that a student has written."""
    if not (isinstance(server, type) and hasattr(server, "on_announce_timeout")):
        raise NodeError("your server must be a class that inherits from broadcast.Server")
    if "news" not in (getattr(server, "shows", None) or ["news"]):
        raise NodeError(f'{server.__name__}.shows must include "news"')
    return cluster(server=server, **options)


def examine(system: System, setting: str, seed: int = 1) -> Outcome:
    """Tries the runs of a setting until one goes wrong.

    Raises:
        DslabError: there is no such setting, or a server's code fails.
    """
    def run(schedule: list[Action]) -> Trace:
        simulation = Simulation(system, seed, schedule)
        return simulation.run(LONGEST_MS, stop=_too_long).trace()

    passed: list[Trace] = []
    for trace in named(setting).runs(run):
        if wrong := judge(system, trace):
            return Outcome(*wrong, trace, len(passed) + 1)
        passed.append(trace)
    example = max(passed, key=lambda trace: (all_have_heard(last_world(trace)), len(trace.schedule)))
    return Outcome("", "", example, len(passed))


def _too_long(simulation: Simulation) -> bool:
    assert simulation.recorder is not None
    return len(simulation.recorder.events) > MOST_EVENTS


def judge(system: System, trace: Trace) -> tuple[str, str] | None:
    """What is wrong with a run, as the `flaw` and `facts` of an Outcome."""
    if len(trace) > MOST_EVENTS:
        return _endless(trace)
    world = last_world(trace)
    sender = world.nodes[system.options.get("announcer", Server.announcer)]
    if not trace.messages and not trace.schedule:
        return "not sent", f"{sender.id} never broadcasts the message."
    if rightly_sure in system.always:
        if wrong := next(filter(None, map(rightly_sure, trace.states())), None):
            return "wrongly sure", f"{wrong.text}."
        if sender in working(world) and not sender.sure:
            return "never sure", f"{sender.id} is never sure."
    return _all_or_none(trace, working(world), sender, system.options.get("announcement", Server.announcement))


def _endless(trace: Trace) -> tuple[str, str]:
    """Servers often go on because they never store the message, so that is looked for first."""
    facts = f"The servers have sent {count(len(trace.messages), 'message')} and are still not finished."
    nodes = last_world(trace).nodes
    for m in trace.messages:
        if m.fate == "delivered" and m.type == "News" and getattr(nodes[m.target], "news", None) is None:
            flaw = "other value" if m.fields.get("text") is None else "not stored"
            return flaw, f"{m.target} receives News({m.fields.get('text')!r}), but its self.news is still None. {facts}"
    return "endless", facts


def _all_or_none(trace: Trace, servers: list[Any], sender: Any, news: str) -> tuple[str, str] | None:
    """All correct servers deliver the same message, which has reached them; the sender's, if the sender is correct."""
    messages = [m for m in trace.messages if m.fate == "delivered"]
    versions = [news, LIE] if any(m.forged for m in messages) else [news]
    holders: dict[str | None, list[str]] = {}
    for server in servers:
        has = getattr(server, "news", None)
        heard = server is sender or any(
            m.target == server.id != m.source and (has is None or str(has) in str(m.fields)) for m in messages)
        if has is not None and has not in versions:
            return "other value", f"The message is {news!r}, but {server.id} ends with self.news = {repr(has)[:60]}."
        if has is not None and not heard:
            return "not received", f"{server.id} has delivered the message, but never received it from another server."
        if has is None and heard and not trace.schedule:
            return "not stored", f"{server.id} receives the message, but ends with self.news = None."
        holders.setdefault(has, []).append(server.id)
    if len(holders) < 2 and (sender not in servers or news in holders):
        return None
    parts = [f"{listed(names)} {'has' if len(names) == 1 else 'have'} {'nothing' if has is None else repr(has)}"
             for has, names in holders.items()]
    return "split", f"At the end of the run, {', but '.join(parts)}."


def told(trace: Trace) -> str:
    """The faults that a setting has put into a run, in sentences."""
    if not trace.schedule:
        return "This run has no faults."
    first, number = trace.schedule[0], len(trace.schedule)
    messages = f"The first {'message' if number == 1 else f'{number} messages'} to {first.get('target')}"
    match first["do"]:
        case "crash_after":
            return " ".join(_crash(trace, action["node"]) for action in trace.schedule)
        case "drop_next":
            return f"{messages} {'is' if number == 1 else 'are'} lost."
        case "delay_next":
            return f"{messages} {'takes' if number == 1 else 'take'} {first['latency']:,} ms."
        case "link":
            return f"The link from {first['source']} to {first['target']} has a latency of {first['latency']} ms."
        case "partition":
            return f"For a while, the others cannot reach {listed(first['groups'][0])}."
    return f"{first['node']} {'lies' if 'fields' in first else 'sends nothing'} to {listed(first['to'])}."


def _crash(trace: Trace, node: str) -> str:
    targets = [*dict.fromkeys(m.target for m in trace.messages if m.source == node)]
    return f"{node} sends to {listed(targets)}, then crashes." if targets else f"{node} crashes before it can send."


def excuse(error: DslabError) -> str:
    """Why a search could not judge a class."""
    if isinstance(error.__cause__, NotImplementedError):
        return UNANSWERED
    return f"Your class raised an error. {error}"


def search(server: type[Node], setting: str, **options: Any) -> Finding | str:
    """Searches for a run in which a broadcast goes wrong under the system model `setting`.

    Args:
        server: the class that the servers run, which is `Server` or a subclass of it.
        setting: the name of the system model, such as "lossy", "crash" or "asynchronous".
        options: further options for `broadcast.cluster`, such as announcer="n3" to make n3 the sender.

    Returns:
        A `Finding` that holds and describes the first run that goes wrong, or a correct run if there is none. If the
        class cannot run, the result is a sentence that explains why.
    """
    means = named(setting).means
    try:
        system = system_of(server, **options)
        outcome = examine(system, setting)
    except DslabError as error:
        return excuse(error)
    result = " and found this one." if outcome.flaw else ", and none went wrong. Here is an example."
    text = f"The search tried {count(outcome.runs, 'run')}{result}\n{outcome.story}"
    return Finding(bool(outcome.flaw), text, system, outcome.case(means.removesuffix(".")), outcome.runs)
