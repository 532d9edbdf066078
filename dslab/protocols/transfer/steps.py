"""The exercise: an account that takes part in two-phase commit. `judge_runs` takes this module.

Only its balance, its state and its votes count. So it may remember the change in any way.
"""

from __future__ import annotations

from dataclasses import dataclass
from random import Random

from dslab.sim import MessageRecord, Node, System, Trace, simulate
from dslab.sim.case import Case, at
from dslab.sim.errors import BudgetError
from dslab.sim.feedback import feedback_lines
from dslab.sim.schedule import Action

from .protocol import AMOUNT, BALANCE, COORDINATOR, PAYEE, PAYER, bank

RIGHT = "Both accounts changed or neither did, even with restarts and with lost, late and duplicated messages."
SENDING = "`self.vote` and `self.ask` already send every required message. What does your account send?"
RESTARTED = "A restart keeps only what `durable` lists, and then runs `on_start`. What does your account still know?"
FINAL = "Your account had already finished this transfer. Should a later message or timer change anything?"
AMOUNTS = {"too-much": 130, "everything": BALANCE, "one-too-much": BALANCE + 1, "nothing": 0}
UNTIL, OUTAGE, HOURS = 1_500, 105_000, 7_200_000    # ms; in OUTAGE, an account asks more than 1,000 times
MOST_EVENTS = 3_000


def _restart(node: str, down: int, up: int) -> list[Action]:
    return [at(down, "crash", node=node), at(up, "restart", node=node)]


def _link(ms: int, target: str, **how: object) -> Action:
    return at(ms, "link", source=COORDINATOR, target=target, **how)


def _case(name: str, story: str, *schedule: Action, until: int = UNTIL) -> Case:
    return Case(name, story, sorted(schedule, key=lambda action: action["at"]), until, clients=0)


def random_case(seed: int) -> Case:
    """A transfer with slow, lost and copied messages and two restarts. The faults end after 600 ms."""
    random, schedule = Random(f"transfer/{seed}"), []
    for account in PAYER, PAYEE:
        for source, target in (COORDINATOR, account), (account, COORDINATOR):
            schedule += [at(0, "link", source=source, target=target, latency=[1, 70], loss=0.1, duplicate=0.5),
                         at(600, "link", source=source, target=target, loss=0)]
    for node in random.sample((COORDINATOR, PAYER, PAYEE), 2):
        down = random.randrange(40, 250)
        schedule += _restart(node, down, down + random.randrange(10, 300))
    return _case(f"seed-{seed}", "Messages were lost, delayed and duplicated, and two servers restarted.",
                 *schedule)._replace(seed=seed)


CASES = (
    _case("plain", "n1 asked to move 30 from n2 to n3. Nothing failed."),
    _case("too-much", "n1 asked to move 130 from n2 to n3, but n2 has only 100."),
    _case("everything", "n1 asked to move all 100 from n2 to n3."),
    _case("decision-lost", "Both accounts voted yes. The decision to commit did not reach n3.",
          at(35, "drop_next", source=COORDINATOR, target=PAYEE)),
    _case("coordinator-down", "Both accounts voted yes. n1 crashed, and restarted much later.",
          *_restart(COORDINATOR, 35, 700)),
    _case("answer-lost", "Both accounts voted yes. For some time, all messages from n1 to n3 were lost.",
          _link(35, PAYEE, loss=1), _link(500, PAYEE, loss=0)),
    _case("restart", "n2 voted yes and crashed. n1 decided to commit, and then n2 restarted.",
          *_restart(PAYER, 35, 200)),
    _case("restart-after", "n2 committed the transfer. Then it crashed and restarted.", *_restart(PAYER, 80, 200)),
    _case("twice", "Each message from n1 to n2 arrived twice.", _link(0, PAYER, duplicate=1)),
    _case("prepare-late", "The vote request took so long that the decision to abort reached n3 first.",
          at(1, "delay_next", source=COORDINATOR, target=PAYEE, latency=300)),
    *map(random_case, range(12)),
    _case("one-too-much", "n1 asked to move 101 from n2 to n3, but n2 has only 100."),
    _case("nothing", "n1 asked to move 0 from n2 to n3. This is a transfer like any other."),
    # These runs go on long after the outage, for an account that asks less and less often.
    _case("long-outage", f"n1 decided to commit, but n3 was cut off for {OUTAGE // 1_000} seconds.",
          at(35, "drop_next", source=COORDINATOR, target=PAYEE), at(60, "partition", groups=[[PAYEE]]),
          at(OUTAGE, "heal"), until=12 * OUTAGE),
    _case("down-for-hours", "Both accounts voted yes. Then n2 crashed, and n3 paused. They came back after two hours.",
          *_restart(PAYER, 35, HOURS), at(35, "drop_next", source=COORDINATOR, target=PAYEE),
          at(60, "pause", node=PAYEE), at(HOURS, "resume", node=PAYEE), until=HOURS + OUTAGE),
)


def system(server: type[Node], case: Case) -> System:
    """The coordinator with two of the student's accounts."""
    amount = Random(case.seed).randrange(1, 125) if case.name.startswith("seed-") else AMOUNTS.get(case.name, AMOUNT)
    return bank(server, amount=amount)


def simulate_case(system: System, case: Case) -> Trace:
    """Runs a case. A long run ends early if an account asks very often, which the task allows."""
    try:
        return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=MOST_EVENTS)
    except BudgetError as error:
        events = error.trace.events
        if case.until == UNTIL or len(events) < MOST_EVENTS or events[-100].time_us == events[-1].time_us:
            raise
        return error.trace


@dataclass
class _Expected:
    """What an account must hold after the messages that it has received."""

    state: str = "new"
    balance: int = BALANCE
    change: int = 0

    def receive(self, m: MessageRecord) -> None:
        if m.type == "Prepare" and self.state == "new":
            self.change = m.fields["change"]
            self.state = "prepared" if self.balance + self.change >= 0 else "aborted"
        elif m.type == "Decision" and self.state in ("new", "prepared"):
            self.state = "committed" if m.fields["commit"] else "aborted"
            self.balance += self.change if m.fields["commit"] else 0


def judge(case: Case, trace: Trace) -> list[str]:
    """What was expected, what an account did, and a question; nothing if the run is right."""
    expected = {PAYER: _Expected(), PAYEE: _Expected()}
    if wrong := _first_wrong_step(trace, len(trace), expected):
        return wrong
    if case.until > UNTIL and len(trace) >= MOST_EVENTS:    # it has ended before the decision could arrive
        return []
    for name, right in expected.items():
        if right.state == "prepared":
            restarted = any(event.kind == "restart" and event.node == name for event in trace.events)
            return _lines(f"{name} eventually learns the decision", f"{name} is still prepared",
                          "A crash stops all timers. How does your account learn the decision after a restart?"
                          if restarted else "n1 announces its decision only once. How can your account still learn it?",
                          f"{name} can neither commit nor abort, so the transfer stays unfinished.")
    return []


def judge_beginning(trace: Trace, events: int) -> list[str]:
    """The same for the first events of a run that ended with an exception."""
    return _first_wrong_step(trace, events, {PAYER: _Expected(), PAYEE: _Expected()})


def judge_exception(trace: Trace, told: str) -> list[str]:
    """An account that raises after a restart may have forgotten something. `told` names the line and the exception."""
    last = trace.events[-1]
    if last.kind == "deliver" and any(one.kind == "restart" and one.node == last.node for one in trace.events):
        return _lines(f"{last.node} continues after its restart", told, RESTARTED)
    return []


def _first_wrong_step(trace: Trace, events: int, expected: dict[str, _Expected]) -> list[str]:
    restarted = set()
    all_votes = [m for m in trace.messages if m.type == "Vote"]
    for world in trace.states():
        event = trace.events[world.event]
        if event.id >= events:
            break
        name = event.node or ""
        if name not in expected or world.nodes[name].status != "up":
            continue
        right, before, step = expected[name], expected[name].state, event.kind
        if step == "restart":
            restarted.add(name)
        elif step == "deliver":
            m = trace.messages[event.message or 0]
            right.receive(m)
            step = m.type
        votes = [vote.fields["yes"] for vote in all_votes if vote.sent_event == event.id]
        if wrong := _wrong_vote(name, step, before, right, votes):
            return wrong
        state, balance = (getattr(world.nodes[name], field, None) for field in ("state", "balance"))
        if (state, balance) != (right.state, right.balance):
            forgot = name in restarted and step == "Decision" and state == right.state
            return _lines(f"{name} has state {right.state!r} and balance {right.balance}",
                          f"{name} has state {state!r:.30} and balance {balance!r:.30}",
                          _question(step, before, right, forgot), _harm_of_balance(name, balance, right))
    return []


def _harm_of_balance(name: str, balance: object, right: _Expected) -> str:
    if not isinstance(balance, int) or balance == right.balance:
        return ""
    if right.state == "prepared":
        return f"{name}'s balance has changed for a transfer that it may still have to abort."
    difference = balance - right.balance
    return f"{name} holds {abs(difference)} euros too {'many' if difference > 0 else 'few'}."


def _wrong_vote(name: str, step: str, before: str, right: _Expected, votes: list[bool]) -> list[str]:
    yes = right.state == "prepared"
    if step == "Prepare" and before == "new" and set(votes) != {yes}:
        harm = "The transfer cannot commit, although the balance allows it." if yes and True not in votes else ""
        if not yes and votes:
            harm = f"n1 may now commit a transfer that overdraws {name}."
        return _lines(f"{name} votes {'yes' if yes else 'no'}",
                      f"{name} votes {'no' if yes else 'yes'}" if votes else f"{name} does not vote",
                      f"The balance would be {right.balance + right.change} after the change. Is that allowed?"
                      if votes else "n1 waits for a vote from each account. Where do you call `self.vote`?", harm)
    if before == "prepared" and yes and False in votes:
        return _lines(f"{name} stands by its yes vote", f"{name} now votes no", "May an account take back its vote?")
    if before == "aborted" and True in votes:
        return _lines(f"{name} does not vote yes after it has aborted", f"{name} votes yes", FINAL,
                      f"{name} promises to commit a transfer that it has already aborted.")
    return []


def _question(step: str, before: str, right: _Expected, forgot: bool) -> str:
    if before == "prepared" and step in ("timer", "restart"):
        return ("Your account has voted yes but does not know the decision. What may n1 have decided meanwhile?" +
                (" And is `state` still in `durable`?" if step == "restart" else ""))
    if step == "restart" or forgot and before == "prepared":
        return RESTARTED
    if before in ("committed", "aborted"):
        return FINAL
    if step == "Prepare":
        return ("The other account may still vote no. What may change before the decision, and what must wait?"
                if right.state == "prepared" else "After a no vote, only one decision is possible. Which one?")
    if step == "Decision":
        return f"n1 has decided to {'commit' if right.state == 'committed' else 'abort'}. What must change now?"
    return ("`on_start` also runs when the server first starts. Should an account do anything before it is asked to "
            "vote?")


def _lines(expected: str, found: str, question: str, harm: str = "") -> list[str]:
    return feedback_lines(("Expected", expected), ("Your account", found), harm=harm, question=question)
