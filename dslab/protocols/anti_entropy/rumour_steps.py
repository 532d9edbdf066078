"""The exercise: a peer that passes a rumour on, and stops after k useless calls in a row.

`judge_runs` takes this module. Only messages count, so a peer may keep its notes in any way.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Any

from dslab.sim import Network, Node, System, Trace, message
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines

ROUND = 100                      # ms; a call and its answer take 20
MANY_CALLERS = 9                 # so many hardly ever choose the same two peers by chance
RIGHT = "Your peers passed the update on, and each stopped after k useless calls in a row."
SENDING = "`self.send` takes the name of one peer, and `News()` or `Answer(knew)`. How does your code differ?"


@message
class News:
    """A peer that is spreading the update sends this message to call another peer, which replies with an `Answer`.

    Labs describe it as:
        {source} tells {target} about the update.
    """

    tint = "knows"


@message
class Answer:
    """A peer that receives `News` sends this message back to the caller.

    Attributes:
        knew: True if the answering peer already had the update before this call, and False otherwise.

    Labs describe it as:
        {source} tells {target} whether it already knew: {knew}.
    """

    knew: bool


class Peer(Node):
    """The base class for your peer, which spreads an update as a rumour.

    You write `each_round`, which runs once per round, `on_news`, which handles a call from another peer, and
    `on_answer`, which handles the answer to this peer's own call.

    Attributes:
        knows: whether this peer has heard the update. Initially, only n1 has.
        k: the number of calls in a row to peers that already knew, after which this peer must stop.
        useless: a counter for your own use, which starts at 0.
    """

    shows = ("knows", "useless", "news")
    shown_as = ("anti_entropy",)
    caption = ("{knows?}knows", "no news")
    tint = "{knows?}knows"
    k = 2

    def on_start(self) -> None:
        self.knows, self.useless = self.id == "n1", 0
        self.set_timer("round", after=ROUND)

    @property
    def news(self) -> str:
        return "knows" if self.knows else "-"

    def on_round_timeout(self) -> None:
        self.set_timer("round", after=ROUND)
        self.each_round()

    def each_round(self) -> None:
        """Runs once in every round."""


def peers(server: type[Node], nodes: int = 10, k: int = 2) -> System:
    """Returns a system of peers that spread a rumour, which initially only n1 knows.

    Args:
        server: the class that the peers run, which is your subclass of `Peer`.
        nodes: the number of peers.
        k: the number of calls in a row to peers that already knew, after which a peer must stop. Your class reads it as
            `self.k`.
    """
    return System(server, nodes, network=Network(latency=10), options={"k": k}, name="rumour",
                  imports="from dslab.protocols.anti_entropy import rumour_steps",
                  code=f"rumour_steps.peers({server.__name__}, {nodes}, k={k})")


def _k(case: Case) -> int:
    return 1 + case.seed % 4


def _case(seed: int, nodes: int, crash_at: int = 0) -> Case:
    case = Case(f"seed-{seed}", "", [at(crash_at, "crash", node="n1")] if crash_at else [], 1_550, nodes, 0, seed)
    crash = f" n1 crashes after {crash_at} ms." if crash_at else ""
    return case._replace(shows=f"n1 is one of {nodes} peers and has an update. k is {_k(case)}.{crash}")


CASES = (_case(4, 4), _case(1, 10), _case(2, 14), _case(6, 12, crash_at=250))


def random_case(seed: int) -> Case:
    """Another number of peers, another k, and other random choices."""
    return _case(seed, 8 + seed % 7)


def system(server: type[Node], case: Case) -> System:
    """The student's peers for a case."""
    return peers(server, case.nodes, _k(case))


def _round(name: str, answers: list[bool] | None, k: int, sent: Sequence[Any]) -> tuple[str, str] | None:
    """What is wrong with a round of a peer that has got these answers, or has not heard the update."""
    if answers is None:
        return (f"{name} has not heard the update, but it sends a message.",
                "Which peers have anything to pass on?") if sent else None
    got = (f"So far, {name} has received these answers: "
           f"{', '.join('knew' if one else 'did not know' for one in answers)}.")
    got = got if answers else f"{name} has the update and has not received an answer yet."
    if answers[-k:] == [True] * k:
        return (f"{got} It still makes a call.",
                "When should a peer stop, and should anything make it start again?") if sent else None
    if not sent:
        return f"{got} It does not make a call in this round.", (
            "How many of its calls in a row were useless?" if answers
            else "What should a peer do once it has heard the update?")
    if [m.type for m in sent] != ["News"] or sent[0].target == name:
        return (f"{name} sends {', '.join(f'{m.type} to {m.target}' for m in sent)} in one round.",
                "How many other peers should it tell in a round?")
    return None


def _called(name: str, caller: str, knew: bool, sent: Sequence[Any]) -> tuple[str, str] | None:
    """What is wrong with the messages of a peer that has just been told the update."""
    if [(m.type, m.target) for m in sent] != [("Answer", caller)]:
        what = ", ".join(f"{m.type} to {m.target}" for m in sent) or "nothing"
        return f"{caller} calls {name}, which sends {what}.", "Which single message is the caller waiting for?"
    if sent[0].fields["knew"] != knew:
        return (f"{caller} calls {name}, which {'already knew' if knew else 'did not know yet'}. It answers "
                f"{sent[0].fields['knew']!r}.", "Does your answer say what the peer knew before this call?")
    return None


def _not_random(trace: Trace) -> list[str]:
    calls: dict[str, list[str]] = {}
    for m in trace.messages:
        if m.type == "News":
            calls.setdefault(m.source, []).append(m.target)
    pairs = [pair for targets in calls.values() for pair in pairwise(targets)]
    if len(pairs) >= MANY_CALLERS and len(trace.servers) > MANY_CALLERS and all(one == two for one, two in pairs):
        fact = "Each peer keeps calling the same peer."
    elif len(calls) >= MANY_CALLERS and len({targets[0] for targets in calls.values()}) <= 2:
        fact = "All peers start by calling the same one or two peers."
    else:
        return []
    return feedback_lines(f"  {fact}", question="Does a peer choose at random in every round?")


def judge(case: Case, trace: Trace) -> list[str]:
    """The first step in which a peer sends something wrong, and a question; nothing if the run is right."""
    sent: dict[int | None, list[Any]] = {}
    for m in trace.messages:
        sent.setdefault(m.sent_event, []).append(m)
    answers: dict[str, list[bool]] = {"n1": []}          # of each peer that has the update
    for event in trace.events:
        name, now, wrong = event.node or "", sent.get(event.id, []), None
        if event.kind == "timer":
            wrong = _round(name, answers.get(name), _k(case), now)
        elif event.kind == "deliver" and (m := trace.messages[event.message or 0]).type == "News":
            wrong = _called(name, m.source, name in answers, now)
            answers.setdefault(name, [])
        elif now:
            wrong = f"{name} sends {now[0].type} between two rounds.", "When should a peer make its next call?"
        elif event.kind == "deliver":
            answers[name].append(bool(m.fields["knew"]))
        if wrong:
            return feedback_lines(f"  At {event.time_us / 1000:g} ms: {wrong[0]}", question=wrong[1])
    return _not_random(trace)
