"""An exercise: only by delaying messages, keep two proposers from getting a value chosen.

Source: M. Fischer, N. Lynch, M. Paterson, "Impossibility of Distributed Consensus with One Faulty Process", JACM 32(2),
1985, section 2: a run counts only if all messages to correct processes are received. A run of the simulator has an end,
so it cannot tell a late message from one that never comes. Here every message must arrive within a limit instead.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from types import SimpleNamespace
from typing import Any

from dslab.sim import BudgetError, DslabError, ScheduleError, Trace, simulate
from dslab.sim.case import Case, at
from dslab.sim.feedback import with_question, without_question
from dslab.sim.finding import Finding
from dslab.sim.schedule import Action, call, check_schedule
from dslab.sim.watchdog import HandlerTimeout, watched
from dslab.sim.wording import listed

from .cases import stage
from .properties import told

Answer = Callable[[float], Any]

START_MS = 10    # of p1's first ballot
ROUNDS = 10      # waits in which everything that is sent has also arrived when the run ends
LONGEST = 2      # waits that a message may take
UNANSWERED = "Answer the exercise above and run its cell. Then run this cell again to see your delays in action."

_ARGUMENTS = {"link": {"source", "target", "latency"}, "delay_next": {"source", "target", "latency", "type", "rank"}}
_REFUSED = (
    ({"crash", "crash_after", "pause", "leave"}, "stops a server, but all servers must keep running",
     "When does a running acceptor reject an `Accept`?"),
    ({"drop", "drop_next", "cut", "partition", "loss"}, "can lose or block messages, but every message must arrive",
     "When is an `Accept` useless even though it arrives?"),
    ({"hold"}, "can hold a message forever, but every message must arrive",
     "Until which event must an `Accept` stay in transit?"),
)

WHAT_IT_TAKES = {     # cases.duel(40)
    "question": "Two proposers start 40 ballots each, and no value is chosen. What must have gone wrong in such a run?",
    "options": [
        ("lost", "Some messages were lost or very slow.",
         "Every message in this run takes 10 ms. Paxos can fail to finish even if all messages arrive.", "C30"),
        ("crash", "At least one server has crashed.",
         "All five servers keep running. It is enough that a proposer can't know whether its rival has crashed.",
         "C30"),
        ("slow", "The proposers were too slow to try again.",
         "They try again too soon. Each new ballot interrupts the rival before it can finish.", "C29"),
        ("nothing", "Nothing has to fail, and nothing has to be slow.",
         "No server crashes, and every message takes 10 ms, but each `Accept` arrives just after a higher `Prepare`."),
    ],
    "right": "nothing",
    "reveal": 1_000, "shuffle": True,
}


def attempt(answer: Answer, wait: float, *, chance: float = 0, seed: int = 1) -> Finding:
    """Runs two proposers and three acceptors under the answer's delays. The finding is broken if the answer fails.

    Args:
        answer: called as answer(wait); returns a list of actions.
        wait: ms between two ballots of one proposer, at least 50. p2 begins half a wait after p1.
        chance: a proposer waits for a random time of up to so many ms more.
        seed: of these random times.

    Raises:
        DslabError: the answer raises or does not return, or the times are out of range.
    """
    if not (50 <= wait <= 10_000 and 0 <= chance <= 10_000):
        raise DslabError("`wait` must be from 50 to 10,000 ms, and `chance` from 0 to 10,000 ms")
    system = stage(retry=(wait, wait + chance))
    starts = [at(START_MS, "timeout", node="p1", timer="propose"),
              at(START_MS + wait / 2, "timeout", node="p2", timer="propose")]
    case = Case("Your delays", "", starts, START_MS + (ROUNDS + LONGEST) * wait, clients=0, seed=seed, progress=False)
    story = f"The proposers wait {wait:g}{f' to {wait + chance:g}' if chance else ''} ms between their ballots."
    returned = _called(answer, wait)
    try:
        actions = check_schedule(returned, system)
    except ScheduleError as error:
        wrong = _asking(f"Your function's result is not valid: {error}.",
                        "Does it return a list like the one in the example?")
    else:
        wrong = _not_a_delay(actions)
    if wrong:
        return Finding(True, f"{story}\n{wrong}", system, case._replace(shows=story), 0)
    case = case._replace(schedule=[*(action for action in actions if action["at"] <= case.until), *starts])
    trace = simulate(system, seed=seed, schedule=case.schedule, until=case.until)
    if wrong := _too_slow(trace, wait) or _chosen(trace) or _stuck_in_phase_1(trace, wait):
        return Finding(True, f"{story}\n{wrong}", system, case._replace(shows=story), 1)
    sent = [m for m in trace.messages if m.sent_us < (START_MS + ROUNDS * wait) * 1000]
    ballots = {told(m.fields["ballot"]) for m in sent}
    return Finding(False, f"{story} All {len(sent)} messages sent in the first {START_MS + ROUNDS * wait:g} ms have "
                          f"arrived. After {len(ballots)} ballots, no value is chosen.", system, case, 1)


def attempts(answer: Answer, waits: Sequence[float] = (100, 300, 50)) -> Finding:
    """Checks that your message delays keep Paxos from choosing a value, and returns the outcome as a `Finding`.

    The `Finding` describes the first run in which your delays fail, or the last run if they never do.

    Args:
        answer: your function. `answer(wait)` must return a list of actions that delay messages.
        waits: the values of `wait` to try, one per run. Each is the time in ms between two ballots of one proposer.
    """
    for wait in waits:
        found = attempt(answer, wait)
        if found.broken:
            break
    return found


def at_work(answer: Answer | None, wait: float, chance: float = 0) -> Finding | str:
    """Runs two Paxos proposers under your message delays, and returns the outcome for `show_finding` to display.

    Args:
        answer: your function. `answer(wait)` must return a list of actions that delay messages. If `answer` is None,
            nothing runs, and the outcome is a reminder to solve the exercise.
        wait: the time in ms between two ballots of one proposer, from 50 to 10,000.
        chance: the longest random time in ms that is added to each wait.
    """
    if answer is None:
        return UNANSWERED
    found = attempt(answer, wait, chance=chance)
    text = without_question(found.text)
    return found._replace(text=text) if found.runs else text


def _called(answer: Answer, wait: float) -> Any:
    try:
        with watched(SimpleNamespace(handling=[wait])):
            return answer(wait)
    except HandlerTimeout:
        raise BudgetError("your function does not return") from None
    except (Exception, SystemExit) as error:
        raise DslabError(f"your function raised {type(error).__name__}: {error}") from error


def _asking(facts: str, question: str) -> str:
    return with_question(f"  {facts}", question)


def _not_a_delay(actions: list[Action]) -> str:
    for action in actions:
        arguments = set(action) - {"at", "do"}
        if action["do"] in _ARGUMENTS and arguments <= _ARGUMENTS[action["do"]]:
            continue
        for words, fault, question in _REFUSED:
            if words & {action["do"], *arguments}:
                return _asking(f"Your action {call(action)} {fault}.", question)
        return _asking(f"Your action {call(action)} does more than set a latency.",
                       "How can `link` or `delay_next` change the order in which messages arrive?")
    return ""


def _too_slow(trace: Trace, wait: float) -> str:
    """Also looks at the messages that are still on their way at the end, because their time of arrival is fixed."""
    for m in trace.messages:
        if (takes := (m.due_us - m.sent_us) / 1000) > LONGEST * wait:
            return _asking(f"The `{m.type}` that {m.source} sends to {m.target} at {m.sent_us / 1000:g} ms takes "
                           f"{takes:,.0f} ms. Every message must arrive within {LONGEST * wait:g} ms.",
                           "Until which event must an `Accept` stay in transit?")
    return ""


def _chosen(trace: Trace) -> str:
    voters: dict[str, list[str]] = {}
    for m in trace.messages:
        if m.type != "Accepted":
            continue
        ballot = told(m.fields["ballot"])
        voters.setdefault(ballot, []).append(m.source)
        if len(voters[ballot]) == 2:
            facts = (f"At {m.sent_us / 1000:g} ms, {listed(voters[ballot])} have accepted ballot {ballot}, so its "
                     "value is chosen.")
            if any(one.type == "Accepted" and one.due_us - one.sent_us > 10_000 and one.id <= m.id
                   for one in trace.messages):
                facts += " This is true even before the proposer learns of it."
            return _asking(facts, f"Which message must reach these acceptors before the `Accept` for {ballot} does?")
    return ""


def _stuck_in_phase_1(trace: Trace, wait: float) -> str:
    asked = {told(m.fields["ballot"]) for m in trace.messages if m.type == "Accept"}
    for m in trace.messages:
        ballot = told(m.fields["ballot"])
        if m.type == "Prepare" and m.sent_us < (START_MS + ROUNDS * wait) * 1000 and ballot not in asked:
            return _asking(f"No value is chosen, but ballot {ballot} never reaches phase 2.",
                           f"Does {m.source} get two promises before it starts its next ballot?")
    return ""
