"""Users log out, but their tokens stay valid unless the bank has a list of them. The exercise writes that list."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from random import Random
from typing import Any

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.situations import Situation
from dslab.check.exercises.wrong_calls import outcome_of
from dslab.sim.feedback import Condition
from dslab.sim.specification import Specification
from dslab.view.words import UNANSWERED
from dslab.widgets.charts.chart import Chart

from .bank import BANK, NOW, log_in
from .chart import show_token
from .receiver import Receiver

BEHIND = 60     # seconds by which the bank's clock may be slow
RIGHT = "Your list blocks every revoked token and drops those that have expired."
Logout = tuple[int, str, str | None]    # when, who, and the id of the token; None for all of this user's

ANNS_TOKEN = log_in("Ann", audience="bank", jti="t1")


def bank_with(denied: Iterable[str], *, clock: float = 0) -> Receiver:
    """Returns a bank, as a `Receiver` for `show_token`, that refuses the tokens whose ids are in `denied`.

    `clock` is the bank's current time, in seconds after Ann's login.
    """
    return BANK._replace(revoked=tuple(denied), now=NOW + clock)


def _token(jti: str, user: str, iat: int, seconds: int = 600) -> dict[str, Any]:
    return {"jti": jti, "sub": user, "iat": iat, "exp": iat + seconds}


def _is_list(found: object) -> bool:
    return isinstance(found, list | tuple | set | frozenset) and all(isinstance(one, str) for one in found)


def _exactly(ids: Iterable[str]) -> Condition:
    wanted = sorted(ids)
    return Condition(lambda found: _is_list(found) and sorted(set(found)) == wanted, repr(wanted))


def _case(story: str, issued: list[dict[str, Any]], logouts: list[Logout], now: int, ids: Iterable[str],
          question: str) -> Situation:
    return Situation(story, (issued, logouts, now), _exactly(ids),
                     [(Condition(_is_list), question),
                      (Condition(lambda found: found is not None), "Does your list contain only ids, such as 't1'?")])


_ONE, _TWO, _BOBS = _token("t1", "Ann", 0), _token("t2", "Ann", 50), _token("t3", "Bob", 60)
CASES = [
    _case("Ann logs out.", [_ONE], [(100, "Ann", "t1")], 100, ["t1"],
          "Her token is valid until second 600. What else can stop it?"),
    _case("Nobody has logged out.", [_ONE], [], 100, [], "Which logout puts this token on your list?"),
    _case("Ann logs out on her laptop, but not on her phone.", [_ONE, _TWO], [(100, "Ann", "t1")], 110, ["t1"],
          "Which of her tokens does this logout name?"),
    _case("Ann logs out everywhere. Bob does not.", [_ONE, _TWO, _BOBS], [(100, "Ann", None)], 110, ["t1", "t2"],
          "Which tokens does a logout without an id revoke?"),
    _case("Ann logs out everywhere and then logs in again.", [_ONE, _TWO], [(20, "Ann", None)], 110, ["t1"],
          "Did her second token exist when she logged out?"),
    _case("Ann logs out everywhere twice.", [_ONE, _TWO], [(20, "Ann", None), (70, "Ann", None)], 110, ["t1", "t2"],
          "Does your function look at every logout?"),
    _case("Ann logs out everywhere, logs in again, and logs out on one device.", [_ONE, _TWO],
          [(20, "Ann", None), (70, "Ann", "t2")], 110, ["t1", "t2"], "Does the first logout still count?"),
    _case("Ann's token expired long ago.", [_ONE], [(100, "Ann", "t1")], 5_000, [],
          "Could the bank still accept this token without your list?"),
    _case("Ann's token expired 59 seconds ago.", [_ONE], [(100, "Ann", "t1")], 659, ["t1"],
          "What time does a slow clock at the bank show now?"),
    _case("Ann's token expired 61 seconds ago.", [_ONE, _TWO], [(100, "Ann", None)], 661, ["t2"],
          "Which of these tokens has expired even by the slowest clock?"),
    _case("Bob's token is valid for an hour.", [_token("t3", "Bob", 0, 3_600)], [(10, "Bob", "t3")], 3_000, ["t3"],
          "Which claim says when this token expires?"),
    _case("Anna logs out on one device, and then everywhere. Ann does not.", [_ONE, _token("t10", "Anna", 50)],
          [(100, "Anna", "t10"), (105, "Anna", None)], 110, ["t10"], "Do you compare whole names and whole ids?"),
    _case("Ann logs in and logs out everywhere in the same second.", [_TWO], [(50, "Ann", None)], 110, ["t2"],
          "Does a logout revoke a token issued in that same second?"),
    _case("Ann's token expired exactly 60 seconds ago.", [_ONE], [(100, "Ann", "t1")], 660, [],
          "The slowest clock shows second 600. Is the token still valid then?"),
]


def _draw_history(random: Random) -> tuple[list[dict[str, Any]], list[Logout], int]:
    """Draws logins and logouts at round times, so that some share a second and `now` often falls on a limit."""
    users = random.sample(["Ann", "Anna", "Bob"], random.randint(1, 3))
    issued: list[dict[str, Any]] = []
    logouts: list[Logout] = []
    time = 0
    for _ in range(random.randint(0, 8)):
        user = random.choice(users)
        own_ids = [token["jti"] for token in issued if token["sub"] == user]
        if own_ids and random.random() < 0.5:
            jti = random.choice([None, random.choice(own_ids)])
            logouts.append((time, user, jti))
        else:
            jti = f"t{len(issued) + 8}"  # ids such as t9 and t10 do not sort by age
            lifetime = random.choice([60, 120, 600, 3_600])
            issued.append(_token(jti, user, time, lifetime))
        time += random.choice([0, 60, 60, 120, 600])
    return issued, logouts, time + random.choice([0, 1, 59, 60])


def _denied_ids(issued: list[dict[str, Any]], logouts: list[Logout], now: int) -> set[str]:
    revoked = set()
    for time, user, jti in logouts:
        if jti is None:
            revoked |= {token["jti"] for token in issued if token["sub"] == user and token["iat"] <= time}
        else:
            revoked.add(jti)
    unexpired = {token["jti"] for token in issued if now - BEHIND < token["exp"]}
    return revoked & unexpired


def _harm(issued: list[dict[str, Any]], logouts: list[Logout], now: int, found: Any) -> str:
    if not _is_list(found):
        return ""
    denied = _denied_ids(issued, logouts, now)
    if missing := denied - set(found):
        return f"The bank may still accept {min(missing)}, although it has been revoked."
    needless = [token for token in issued if token["jti"] in set(found) - denied]
    for token in needless:
        if now - BEHIND < token["exp"]:
            return f"The bank refuses {token['sub']}'s token {token['jti']}, although no logout has revoked it."
    if needless:
        return f"The list is longer than necessary, because the bank already refuses {needless[0]['jti']} as expired."
    return ""


SPECIFICATION = Specification(
    _draw_history,
    lambda issued, logouts, now: _exactly(_denied_ids(issued, logouts, now)),
    draws=100,
    story=lambda *_: "Users log in and out.",
    harm=_harm,
)


def random_cases(seeds: Iterable[int]) -> list[Situation]:
    """Returns one generated situation per seed. The hidden checks of earlier editions call this function."""
    single = replace(SPECIFICATION, draws=1)
    return [Situation(*single.situations(seed)[0]) for seed in seeds]


def show_list(deny_list: Callable[..., Any]) -> Chart | None:
    """Shows a chart of which tokens the bank accepts after Ann loses her phone, logs out and logs in again.

    `deny_list` is your function from the exercise, which returns the ids of the tokens that the bank must refuse.
    """
    issued = {"Ann's lost phone": _token("t1", "Ann", NOW - 300), "Bob's laptop": _token("t2", "Bob", NOW - 200),
              "Ann's new login": _token("t3", "Ann", NOW - 50)}
    denied = call_answer(deny_list, (list(issued.values()), [(NOW - 100, "Ann", None)], NOW))
    if not _is_list(denied):
        unanswered = isinstance(denied, Raised) and isinstance(denied.error, NotImplementedError)
        print(UNANSWERED if unanswered else f"Your function does not return a list of ids: {outcome_of(denied)}")
        return None
    texts = {label: log_in(claims["sub"], audience="bank", **claims) for label, claims in issued.items()}
    return show_token(texts, bank_with(denied), switch="jti")
