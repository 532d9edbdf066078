"""The tokens that come to the bank in the exercise, as situations for `judge_calls`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import permutations
from random import Random
from typing import Any

from dslab.check.exercises.situations import Situation
from dslab.services import tokens
from dslab.sim.feedback import Condition

from .bank import MINUTE, NOW, log_in

RIGHT = "Your check accepts the valid tokens for the bank and rejects all others."
FORGER = {**tokens.key_from_name("forger"), "kid": "login"}
ANN, FOR_PHOTOS = log_in("Ann", audience="bank"), log_in("Ann", audience="photos")
FORGED = tokens.unsigned({"alg": "none"}, {**tokens.read(ANN)[1], "sub": "admin"})
VISITORS = {"from Ann": ANN, "from the photo service": FOR_PHOTOS, "from a forger": FORGED,
            "from last week": log_in("Ann", audience="bank", minutes=-7 * 24 * 60), "from a thief": ANN}

ANY_VALUE = Condition(lambda _: True)
NO_CLAIMS = dict.fromkeys((TypeError, AttributeError),
                          "What does `bank.signed_claims` return if the login server has not signed the token?")
NO_AUDIENCE = dict.fromkeys((KeyError, TypeError), "This token has no `aud`. How can your function find that out?")
WHO_WROTE = "Anyone can write claims. How does your function find out who wrote these?"


def _visit(story: str, token: str, user: str | None, questions: dict[Any, str], now: int = NOW) -> Situation:
    """The story also tells the claims, which a student cannot read in the call."""
    other = {None: "Does one of your checks reject this token, or is a `return` missing?",
             ANY_VALUE: "The bank has to know whose account to open. Which claim says that?"}
    refusal = {ANY_VALUE: "What should your function return to reject a token?"}
    return Situation(f"{story} The claims are {tokens.read(token)[1]}.", (token, now), user,
                     [*questions.items(), *(other if user else refusal).items()])


def _small_visits() -> Iterator[Situation]:
    """Yields each audience of one or two of these names, just before, at and after the time at which it expires."""
    names = ["bank", "Bank", "ban"]
    audiences: list[Any] = [*names, "", *([name] for name in names), *map(list, permutations(names, 2))]
    for audience in audiences:
        token = log_in("Ann", audience=audience, minutes=0)
        for_bank = audience == "bank" or "bank" in list(audience)
        for now in NOW - 1, NOW, NOW + 1:
            yield _visit("Ann sends a token that the login server has signed.", token,
                         "Ann" if for_bank and now < NOW else None,
                         {"Ann": "Which of your checks should reject this token?"}, now)


CASES = [
    _visit("Ann has logged in to use the bank and sends her token.", ANN, "Ann", {}),
    _visit("Ann has logged in to use the photo service, which sends her token to the bank.", FOR_PHOTOS, None,
           {"Ann": "The token is genuine. Which server is it for?"}),
    _visit("Ann has changed the name in her token to Bob.", tokens.changed(ANN, claims={"sub": "Bob"}), None,
           {"Bob": WHO_WROTE, **NO_CLAIMS}),
    _visit('A forger sends a token whose header says "alg": "none".', FORGED, None,
           {"admin": "Should the sender of a token decide whether its signature is checked?", **NO_CLAIMS}),
    _visit("Ann's token expired a minute ago.", ANN, None,
           {"Ann": "Which claim do you have to compare with `now`?"}, NOW + 11 * MINUTE),
    _visit("Ann's token expires at this very second.", ANN, None,
           {"Ann": "A token is invalid from time `exp` onwards. What if `now` equals `exp`?"}, NOW + 10 * MINUTE),
    _visit("Bob's token is valid for one more second.", log_in("Bob", audience="bank", minutes=30), "Bob", {},
           NOW + 30 * MINUTE - 1),
    _visit("Ann has a single token for three servers.", log_in("Ann", audience=["photos", "bank", "shop"]), "Ann",
           {None: "`aud` is a list here. Is the bank in it?"}),
    *(_visit(f"Ann has a token for a server called {name}.", log_in("Ann", audience=name), None,
             {"Ann": f'"bank" is only a part of the text "{name}". How can you compare whole names?'})
      for name in ("databank", "bank-news")),
    *(_visit("Ann's token has a list as its audience.", log_in("Ann", audience=names), None,
             {"Ann": 'Is one of the names in this list exactly "bank"?'}) for names in (["photos", "databank"], [])),
    _visit("Ann's token for two servers has expired.", log_in("Ann", audience=["bank", "shop"], minutes=-1), None,
           {"Ann": "Does your function also check the time when `aud` is a list?"}),
    _visit("The login server has issued a token without an audience.", log_in("Ann", audience=None), None,
           {"Ann": "Can the bank know that this token is meant for it?", **NO_AUDIENCE}),
    *(Situation("Somebody sends a string that is not a token.", (text, NOW), None,
                {Exception: "`bank.signed_claims` accepts any string. Does your function use the string before that "
                            "call?"})
      for text in ("hello", "", "..", "a.b.c", "é.é.é")),
    _visit("A forger has signed a token with a key of her own.", tokens.sign(tokens.read(ANN)[1], FORGER), None,
           {"Ann": WHO_WROTE, **NO_CLAIMS}),
    *(_visit("Ann's token is for one server with an unusual name.", log_in("Ann", audience=name), None,
             {"Ann": 'Is this name exactly "bank"?'}) for name in ("bank ", "food bank", "bank,shop", "bank.org", "*")),
    *(_visit("A user with an unusual name has logged in to use the bank.", log_in(user, audience="bank"), user,
             {None: "Which of the three conditions does this token violate?",
              ANY_VALUE: "A different spelling means a different user. Do you return `sub` unchanged?"})
      for user in ("admin", " ann ", "Zoë@mail.test")),
    _visit("Ann's token expired in 1970.", log_in("Ann", audience="bank", exp=0), None,
           {"Ann": "`if` treats 0 like None. Do you always compare `exp` with `now`?"}),
    _visit("Ann's token is valid for centuries.", log_in("Ann", audience="bank", exp=10**10), "Ann", {}),
    *_small_visits(),
]


def random_cases(seeds: Iterable[int]) -> list[Situation]:
    """Other tokens under the same rules, one for each seed."""
    cases = []
    for seed in seeds:
        random = Random(f"visits/{seed}")
        user = random.choice(["Bob", "Eve", "Zoë"]) + str(random.randrange(100))
        ours: list[Any] = ["bank", ["bank"], ["mail", "bank"], ["bank", "mail", "maps"]]
        others: list[Any] = ["mail", "ban", "banks", "riverbank", ["mail"], ["banks", "maps"], [], None]
        audience, left = random.choice(ours * 3 + others), random.choice([-300, -1, 0, 1, 1, 60, 600, 90_000])
        now, genuine = NOW + random.randrange(-10**8, 10**8), random.random() < 0.8
        token = log_in(user, audience=audience, exp=now + left)
        if not genuine:
            claims = tokens.read(token)[1]
            token = random.choice([tokens.sign(claims, FORGER), tokens.unsigned({"alg": "none"}, claims),
                                   tokens.changed(ANN, claims=claims)])
        story = f"Somebody sends a token that the login server has {'' if genuine else 'not '}signed."
        cases.append(_visit(story, token, user if genuine and left > 0 and audience in ours else None,
                            {user: "Which of your checks should reject this token?"}, now))
    return cases
