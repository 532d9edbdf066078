"""The login server changes its key while users are logged in, and the bank has an old copy of the public keys.

A plan says for each minute which key signs and which keys are published. Before minute 0 there is only the old key.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import product
from typing import Any, NamedTuple

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.repeats import repeatable
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.services import tokens
from dslab.sim import DslabError
from dslab.view.words import UNANSWERED
from dslab.widgets.checks.report import reporting

from .bank import BANK, MINUTE, NOW, log_in

KEYS = {name: tokens.key_from_name(name) for name in ("old", "new")}
SPARE = 2       # minutes that a plan may take longer than it must
TIMES = ((5, 10), (12, 3), (1, 30), *product((1, 2, 3), (1, 2, 3)))      # (cache, lifetime)
Plan = Callable[[int, int, int], Any]

TOKENS = {user: log_in(user, audience="bank", key=KEYS[key]) for user, key in (("Bob", "new"), ("Ann", "old"))}
THE_BANK = BANK._replace(keys=[tokens.public(KEYS["old"])], now=NOW + MINUTE)


class Minute(NamedTuple):
    """What the login server does during one minute."""

    signs: str
    published: tuple[str, ...]


class PlanError(DslabError):
    """A plan gives no usable result for some minute."""


def minutes_of(plan: Plan, cache: int, lifetime: int) -> dict[int, Minute]:
    """Asks a plan for twice the time that a change of keys needs."""
    found = dict.fromkeys(range(-cache - lifetime, 0), Minute("old", ("old",)))
    for minute in range(2 * (cache + lifetime + SPARE)):
        match result := call_answer(plan, (minute, cache, lifetime)):
            case Raised(NotImplementedError() as error):
                raise error
            case ["old" | "new" as signs, list() | tuple() | set() as names] if all(one in [*KEYS] for one in names):
                found[minute] = Minute(signs, tuple(name for name in KEYS if name in names))
            case _:
                returns = "" if isinstance(result, Raised) else "returns "
                raise PlanError(f"In minute {minute}, your function {returns}{outcome_of(result)}.")
    return found


def first_refusal(minutes: dict[int, Minute], cache: int, lifetime: int) -> tuple[int, int, int] | None:
    """The first minute in which the bank can refuse a valid token; when that was signed; and when the copy was made."""
    return next(((now, signed, copied) for now in minutes if now >= 0
                 for signed in range(now, now - lifetime, -1) for copied in range(now, now - cache - 1, -1)
                 if minutes[signed].signs not in minutes[copied].published), None)


def _accepts(key: str, copy: tuple[str, ...], signed: int, now: int, lifetime: int) -> bool:
    token = log_in("Ann", audience="bank", key=KEYS[key], minutes=signed + lifetime)
    try:
        tokens.verify(token, [tokens.public(KEYS[name]) for name in copy], audience="bank", now=NOW + now * MINUTE)
    except tokens.TokenRefused:
        return False
    return True


def table(plan: Plan, *, cache: int = 5, lifetime: int = 10) -> str:
    """Returns a table of a key rotation that follows `plan`, while the bank fetches the keys every `cache` minutes.

    `plan(minute, cache, lifetime)` returns the signing key, "old" or "new", and a list of the published keys. Tokens
    are valid for `lifetime` minutes.
    """
    if not all(type(one) is int and 1 <= one <= 30 for one in (cache, lifetime)):
        raise DslabError("cache and lifetime must be whole numbers of minutes from 1 to 30")
    try:
        minutes = minutes_of(plan, cache, lifetime)
    except NotImplementedError:
        return UNANSWERED
    except PlanError as error:
        return str(error)
    lines, last = ["from minute   signs   published   bank's copy   users refused   stolen old key"], ""
    for now in range(max(minutes) + 1):
        copy = minutes[now - (now + 1) % cache].published       # the worst start: it fetched them in minute -1
        refused = sum(not _accepts(minutes[signed].signs, copy, signed, now, lifetime)
                      for signed in range(now, now - lifetime, -1))
        row = (f"{minutes[now].signs:8}{', '.join(minutes[now].published):12}{', '.join(copy):14}"
               f"{f'{refused} of {lifetime}':16}{'works' if _accepts('old', copy, now, now, lifetime) else 'useless'}")
        if row != last:
            lines.append(f"{now:<14}{row}")
        last = row
    return "\n".join(lines)


@reporting
@repeatable
def judge(name: str, plan: Plan, *, times: Iterable[tuple[int, int]] = TIMES, minutes: int = 15) -> CheckOutcome:
    """Checks that your key rotation retires the old key without rejecting any user, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        plan: `plan(minute, cache, lifetime)` returns the signing key, "old" or "new", and a list of published keys.
        times: pairs (cache, lifetime) to test: how long the bank caches keys and a token is valid, in minutes.

    Raises:
        CheckFailed: a user can be refused, or the old key stays. During grading, a missing answer fails too.
    """
    for cache, lifetime in times:
        try:
            fault = _fault(minutes_of(plan, cache, lifetime), cache, lifetime)
        except NotImplementedError as error:
            return not_answered(name, minutes, stub_used(error, plan))
        except PlanError as error:
            fault = str(error), 'Does it return a key and a list of keys, as in `return "old", ["old"]`?'
        if fault:
            raise wrong_answer(name, f"`cache` is {cache}, and `lifetime` is {lifetime}.", f"  {fault[0]}",
                               observed=fault[0],
                               question=fault[1])
    return right_answer(name, "The old key was retired in time, and no user was rejected.", wrap=False)


def _fault(minutes: dict[int, Minute], cache: int, lifetime: int) -> tuple[str, str] | None:
    if refusal := first_refusal(minutes, cache, lifetime):
        now, signed, copied = refusal
        key = minutes[signed].signs
        return (f"In minute {now}, the bank rejects a token that was signed with the {key} key in minute {signed}. Its "
                f"copy of the keys dates from minute {copied} and does not contain that key.",
                "From which minute onwards does every copy have the new key?" if key == "new" else
                "When does the last token with the old key expire?")
    for now, minute in minutes.items():
        if now >= cache + lifetime + SPARE and "old" in minute.published:
            return (f"In minute {now}, the old key is still published, so a thief can use it.",
                    "How early can you sign with the new key, and who needs the old one after that?")
    return None
