"""The exercise in which students take the snapshot, as `judge_runs` needs it.

The judge works out each bank's part of the snapshot from the messages alone. A right total is not enough.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord, System, Trace
from dslab.sim.case import Case, at
from dslab.sim.feedback import feedback_lines

from .cases import busy_day
from .protocol import OPENING_BALANCE, cluster

RIGHT = "In every run, your snapshot counted all the money exactly once, and no bank had to stop."
SENDING = "`self.record()` sends the markers. What else does your bank need to send?"
UNTIL = 1_200
HOURS = 7_200_000       # ms

# n1 starts at 100 ms. Its markers arrive at 200 ms, and those of n2 and n3 at 300 ms.
STORIES = {
    "no-payment": ("No payments are made.", ()),
    "on-its-way": ("n2 pays 20 to n1 before it hears of the snapshot.", ((160, "n2", "n1", 20),)),
    "arrived-before": ("Earlier, n2 paid 20 to n3.", ((20, "n2", "n3", 20),)),
    "behind-the-marker": ("Then it pays 10 to n3.", ((130, "n1", "n3", 10),)),
    "two-on-their-way": ("n2 pays 20 and 5 to n3 before it hears of the snapshot.",
                         ((140, "n2", "n3", 20), (160, "n2", "n3", 5))),
    "empty-bank": ("Earlier, it paid all its money to n3. Later, n2 pays 20 to n1.",
                   ((50, "n1", "n3", 100), (160, "n2", "n1", 20))),
    "afterwards": ("n2 pays 20 to n1 after the snapshot is complete.", ((350, "n2", "n1", 20),)),
    "many-on-their-way": ("n2 pays 1 to n1 seventy times before it hears of the snapshot.",
                          tuple((ms, "n2", "n1", 1) for ms in range(110, 180))),
}


def random_case(seed: int) -> Case:
    """Many payments among three to five banks."""
    nodes = 3 + seed % 3
    return Case("busy-day", f"{nodes} banks make many payments during the snapshot.", [], UNTIL, nodes, 0, seed)


CASES = (*(Case(name, f"n1 starts the snapshot. {story}", [], UNTIL, clients=0)
           for name, (story, _) in STORIES.items()),
         *map(random_case, (3, 4, 5)),
         Case("two-banks", "Two banks make many payments during the snapshot.", [], UNTIL, nodes=2, clients=0),
         Case("slow-link", "Four banks make many payments. Each message from n2 takes two hours.",
              [at(0, "link", source="n2", target=bank, latency=HOURS) for bank in ("n1", "n3", "n4")],
              2 * HOURS, nodes=4, clients=0))


def system(server: Any, case: Case) -> System:
    """The banks of a case, which run a student's class."""
    if case.name in STORIES:
        return cluster(server=server, payments=STORIES[case.name][1])
    return cluster(case.nodes, server=server, **busy_day(case.seed, case.nodes))


def judge(case: Case, trace: Trace) -> list[str]:
    """What to tell about the first wrong step of a run; nothing if there is none."""
    if wrong := judge_beginning(trace, len(trace)):
        return wrong
    if not any(m.type == "Marker" for m in trace.messages):
        return feedback_lines("  No bank has started the snapshot.",
                              question="Does your class override `on_start` without calling `super().on_start()`?")
    return []


def judge_beginning(trace: Trace, events: int) -> list[str]:
    """The same for the first events of a run."""
    books = {bank: _Books(bank, [other for other in trace.servers if other != bank]) for bank in trace.servers}
    messages = list(trace.messages)
    for event, world in zip(trace.events[:events], trace.states()):
        if event.node is None:
            continue
        right = books[event.node]
        right.enter(event, None if event.message is None else messages[event.message],
                    [m for m in messages if m.sent_event == event.id])
        if wrong := right.compare(world.nodes[event.node]):
            expected, found, question = wrong
            return feedback_lines((f"At {right.bank}", ", then ".join(right.story[-6:]) or "the run begins"),
                                  ("Expected", expected), ("Your bank", found), question=question)
    return []


class _Books:
    """What one bank must have, going by what it has sent and received."""

    def __init__(self, bank: str, peers: list[str]) -> None:
        self.bank, self.peers, self.waiting = bank, peers, list(peers)
        self.balance = OPENING_BALANCE
        self.recorded: int | None = None
        self.channels = dict.fromkeys(peers, 0)
        self.early = dict.fromkeys(peers, 0)            # what arrived before the balance was recorded
        self.late = dict.fromkeys(peers, 0)             # what arrived behind a marker
        self.markers: list[str] = []                    # the receivers of those sent so far
        self.story: list[str] = []

    def enter(self, event: Event, got: MessageRecord | None, sent: list[MessageRecord]) -> None:
        if got is not None and got.type == "Transfer" and got.source in self.peers:
            amount = got.fields["amount"]
            self.story.append(f"a payment of {amount} arrives from {got.source}")
            self.balance += amount
            book = self.early if self.recorded is None else self.channels if got.source in self.waiting else self.late
            book[got.source] += amount
        elif got is not None and got.type == "Marker":
            self.story.append(f"{got.source}'s marker arrives")
            self.waiting.remove(got.source)
            self.recorded = self.balance if self.recorded is None else self.recorded
        elif event.detail == "snapshot" and self.recorded is None:
            self.story.append("the snapshot starts")
            self.recorded = self.balance
        for m in sent:
            if m.type == "Transfer":
                self.story.append(f"{self.bank} pays {m.fields['amount']} to {m.target}")
                self.balance -= m.fields["amount"]
            elif m.type == "Marker":
                self.markers.append(m.target)

    def compare(self, state: Any) -> tuple[str, str, str] | None:
        """(expected, found, question) for the first difference."""
        bank = self.bank
        balance, recorded, waiting, channels = (getattr(state, name, None)
                                                for name in ("balance", "recorded", "waiting", "channels"))
        once = f"How can {bank} tell that it has already recorded its balance" + (
            ", even if that was 0?" if self.recorded == 0 else "?")
        if balance != self.balance:
            return _differs("balance", self.balance, balance,
                            "The bank goes on working during a snapshot. What must each transfer do to its balance?")
        if recorded is None and self.recorded is not None and self.markers:
            return _differs("recorded", self.recorded, recorded, "`self.record()` sets `self.recorded` and returns "
                            "nothing. Does your bank call it, and then leave that value alone?")
        if recorded != self.recorded:
            again = recorded == balance and self.recorded is not None and "marker" in self.story[-1]
            return _differs("recorded", self.recorded, recorded,
                            once if again else f"At which single moment must {bank} record its balance?")
        due = [] if self.recorded is None else self.peers
        if sorted(self.markers) != sorted(due):
            return (f"markers sent to {', '.join(due) or 'nobody'}",
                    f"markers sent to {', '.join(self.markers) or 'nobody'}",
                    f"Each call to `self.record()` sends markers. {once}" if len(self.markers) > len(due) else
                    "Every other bank waits for a marker from this one. Which method sends them?")
        if not isinstance(waiting, list | tuple | set | frozenset) or sorted(waiting, key=str) != sorted(self.waiting):
            return _differs("waiting", self.waiting, waiting, f"From which banks does {bank} still expect a marker?")
        if not isinstance(channels, dict) or not channels.keys() <= self.channels.keys():
            return _differs("channels", self.channels, channels,
                            "Does it still contain one number for each of the other banks?")
        for peer, amount in self.channels.items():
            if peer not in self.waiting and (found := channels.get(peer, 0)) != amount:
                return _differs(f"channels[{peer!r}]", amount, found, self._about_link(peer, found))
        return None

    def _about_link(self, peer: str, found: Any) -> str:
        if not isinstance(found, int | float):
            return "This entry must be a number. What does your bank store there?"
        if found > self.channels[peer] and self.late[peer]:
            return f"{peer} paid after it had recorded its balance. Where does the snapshot already count this money?"
        if found > self.channels[peer] and self.early[peer]:
            return f"Money arrived before {self.bank} recorded its balance. Where does the snapshot already count it?"
        if not found:
            zero = f"{self.bank} has recorded 0, which `if` treats like None. " if self.recorded == 0 else ""
            return f"{zero}This money is in neither bank's recorded balance. Where must the snapshot count it?"
        return f"Which transfers from {peer} were in transit, and what is their total?"


def _differs(name: str, expected: Any, found: Any, question: str) -> tuple[str, str, str]:
    return f"self.{name} is {expected!r}", f"self.{name} is {found!r}", question
