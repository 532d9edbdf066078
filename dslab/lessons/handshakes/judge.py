"""Judges a handshake by what an attacker can do to it, whatever its messages look like."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from dslab.check.attacker.search import NAMES, Found, Protocol
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.error_text import without_place
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.sim import BudgetError, DslabError
from dslab.sim.symbolic import subterms


def judge_handshake(name: str, answer: Any, *, names: Sequence[str] = NAMES, callers: Sequence[str] = ("Alice",),
                    answerers: Sequence[str] = ("Alice", "Bob"), minutes: int = 20) -> CheckOutcome:
    """Checks that honest handshakes complete, and that the search finds no attack.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        answer: a class that inherits from `Handshake`.
        names: the names of two honest parties and the attacker. One small search also swaps their roles.
        callers, answerers: the parties that start a handshake, and those that answer one, in the largest search.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run goes wrong, or the answer raises an exception. During grading, a missing answer fails too.
    """
    try:
        with held_back():
            found = next((one for one in _searches(answer, names, callers, answerers) if one.broken), None)
    except DslabError as error:
        if isinstance(error.__cause__, NotImplementedError):
            return not_answered(name, minutes)
        raise _stopped(name, error).caused_by(error) from None
    if found:
        who = f"Here the attacker is {found.names[-1]}. " if found.attacked and found.names != NAMES else ""
        raise wrong_answer(name, who + found.summary, *found.lines(), question=_question(found))
    return right_answer(name, "Honest handshakes complete, and there is no attack within the bounds of the search.")


def _searches(answer: Any, names: Sequence[str], callers: Sequence[str], answerers: Sequence[str]) -> Iterator[Found]:
    first, second, third = names
    protocol = Protocol(answer, names)
    yield protocol.search([first], [second], names)
    yield Protocol(answer, (second, third, first)).search([second], [third], names)
    yield protocol.search(callers, answerers, names)


def _stopped(name: str, error: DslabError) -> CheckFailed:
    question = ("Does every loop terminate, and is every message and part needed?"
                if isinstance(error, BudgetError) else
                "Does your code unpack what was sent, and simply ignore what it does not trust?" if error.__cause__ else
                "Where does your code differ from the calls listed in the exercise?")
    when = [f"  When: {error.place}."] if error.place else []
    return wrong_answer(name, without_place(error), *when, question=question,
                        answer_line=getattr(error.__cause__, "answer_line", None))


def _question(found: Found) -> str:
    """Asks about what the run shows, since the answer's code may have any form."""
    turns, attacker = found.run.turns, found.names[-1]
    call = next((turn for turn in turns if turn.message is None), None)
    if found.broken == "completion":
        if call and attacker in (call.side.name, call.other):
            return f"How could anybody know in advance that {attacker} will cheat?"
        return "What does each side expect to receive, and what does it actually receive?"
    if found.broken == "secrecy":
        return f"In which message can {attacker} read that nonce?"
    fooled = turns[-1].side
    made = next((m for turn in turns if turn.side == fooled for _, m in turn.news.sent), None)
    passed_on = [(number, turn.message) for number, turn in enumerate(turns, start=1)
                 if call and turn.side == call.side != fooled and fooled.nonce in subterms(turn.message)]
    if not call or not passed_on:
        return f"What in the last message proves to {fooled.name} who created it?"
    (number, got), caller = passed_on[0], call.side.name
    if fooled.name in subterms(got):
        return f"The message in step {number} names {fooled.name}. Why does {caller} go on?"
    if got != made and fooled.name in subterms(made):
        return f"Why could {attacker} change {fooled.name}'s message before step {number}?"
    return f"In step {number}, how could {caller} tell who has made the encrypted part?"
