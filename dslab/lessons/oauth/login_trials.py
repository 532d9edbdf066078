"""What the shop must do with a student's `login`, `callback` and `logout`.

Every trial begins with an honest login, so a shop that refuses everybody passes none. Ann has the real browser in the
main scene of a trial, and its variations use the HTTP client.
"""

from __future__ import annotations

from collections.abc import Sequence

from dslab.services.oauth.client import challenge_for
from dslab.services.web import Visitor

from . import attacks
from .stage import CALLBACK, HOME, LOGIN, MALLORYS, SECOND, Stage, changed, query_of
from .trial import Trial

REFUSED, NONE = "The login was refused.", "`callback` returns None"
SHORTEST_STATE, SHORTEST_VERIFIER = 16, 43
_WEAKNESSES = {  # what the shop does, and a question
    "predictable": ("generates the {name} without fresh, secret randomness",
                    "Mallory can predict a clock, a counter and the `random` module, and she can hash them too. Which "
                    "function returns a string that she cannot predict?"),
    "few": ("chooses the {name} from too few possible values",
            "Mallory can try them all, however long they are. How much of your {name} is random?"),
    "dependent": ("derives the verifier from the state, the state from the verifier, or both from one value",
                  "The state travels through the browser. Does each of the two get its own random string?"),
}


def _logs_in(trial: Trial, stage: Stage, visitor: Visitor, host: str = LOGIN) -> None:
    trial.now(f"{visitor.name} logs in with {host} and grants access. There is no attack.",
              f"{visitor.name} is logged in", "Which line of `callback` refuses this login, or forgets to `return`?")
    before = len(stage.web.exchanges)
    stage.log_in(visitor, host)
    asked = [one for one in stage.web.exchanges[before:] if (one.receiver, one.path) == (host, "/authorize")]
    if not asked or "code" not in query_of(asked[-1].location):
        trial.question = ("The server did not issue a code. Does `login` return the server's address, including the "
                          "challenge from `challenge_for`?")
    for one in stage.web.exchanges[before:]:
        if asked and one.path == "/token" and one.status != 200:
            trial.fail(f"requests tokens, but {host} refuses",
                       _about_refusal(asked[0].query.get("code_challenge"), one.form.get("code_verifier", "")))
    trial.must_read(visitor, f"logged in as {visitor.name} at {host}")
    if not any("access_token" in one.json for one in stage.web.exchanges[before:] if one.receiver == host):
        trial.fail("does not request tokens", "Where does `callback` use the code?")


def _about_refusal(challenge: str | None, verifier: str) -> str:
    if 0 < len(verifier) < SHORTEST_VERIFIER:
        return f"A verifier needs at least {SHORTEST_VERIFIER} characters. How do you generate yours?"
    if challenge != (challenge_for(verifier) if verifier else None):
        return "Is the challenge in `login` the hash of the verifier that `callback` sends?"
    return "Does `callback` send the code from `query`, and only once?"


def _refuses(trial: Trial, stage: Stage, visitor: Visitor, address: str, story: str, question: str) -> None:
    trial.now(story, NONE, question)
    before = len(stage.requests(LOGIN, "/token"))
    visitor.open(address)
    trial.must_read(visitor, REFUSED)
    if len(stage.requests(LOGIN, "/token")) > before:
        trial.expected = f"{NONE} without contacting the server"
        trial.fail(f"asks {LOGIN} for tokens", "Do all your checks come before `get_tokens`?")


def _new_each_time(trial: Trial, stage: Stage, parameter: str, name: str) -> None:
    trial.now("Ben starts two logins, one after the other.", f"a new random {name} each time",
              f"Can Mallory guess the next {name}?")
    first, second = (query_of(stage.link_for(stage.ben)).get(parameter, "") for _ in range(2))
    if first == second or len(first) < SHORTEST_STATE:
        trial.fail(f"uses the same {name}" if first == second else f"uses a very short {name}")


def _unguessable(trial: Trial, stage: Stage, name: str) -> None:
    trial.now("Mallory knows the shop's source code and observes many logins.",
              f"a new, long random {name} for each login",
              "Does `login` work any number of times?")
    stage.mallory.open(f"{HOME}randomness")
    for weakness, (found, question) in _WEAKNESSES.items():
        if f"{name}: {weakness}" in stage.mallory.text:
            trial.fail(found.format(name=name), question.format(name=name))


def login_and_logout(trial: Trial) -> str:
    """Honest users."""
    stage = Stage(shop=trial.shop, browser=trial.browser)
    _logs_in(trial, stage, stage.ann)
    trial.now("Ann clicks Log out.", "Ann is logged out", "What does the session still contain?")
    stage.ann.click("Log out")
    trial.must_read(stage.ann, "not logged in")
    stage.ann.open(f"{HOME}session")
    if stage.ann.text:
        trial.expected = "her session is empty"
        trial.fail(f"keeps {stage.ann.text}")
    trial.now("Ann has logged out. A thief tries her refresh token, taken from a backup of the shop.",
              f"{LOGIN} refuses it",
              "Which token does `logout` ask the server to revoke?")
    *_, token = (one.json["refresh_token"] for one in stage.requests(LOGIN, "/token") if one.status == 200)
    if stage.web.session("Mallory").post(f"https://{LOGIN}/token", auth=("prints", str(stage.secrets[LOGIN])),
                                         data={"grant_type": "refresh_token", "refresh_token": token}).ok:
        trial.fail("has left the token valid")
    stage.begin(stage.ben)
    _refuses(trial, stage, stage.ben, stage.consent(stage.ben, "Deny", stop_at=CALLBACK),
             "Ben starts a login but then clicks Deny.", "What does `query` contain if there is no code?")
    _refuses(trial, stage, stage.ben, changed(stage.log_in(stage.ben, stop_at=CALLBACK), code=None),
             "Ben's callback has neither a code nor an error.", "What does `callback` do if there is no code?")
    trial.now("Ben starts a login. Before he finishes it, somebody else starts another.", "Ben is logged in",
              "Where can you keep values that belong to one browser?")
    stage.begin(stage.ben)
    stage.link_for(stage.mallory)
    stage.consent(stage.ben)
    trial.must_read(stage.ben, "logged in as Ben")
    return "Ann and Ben can log in. After Ann logs out, her refresh token no longer works."


def stolen_code(trial: Trial) -> str:
    """PKCE, with a verifier that is new and secret."""
    stage = Stage(shop=trial.shop, browser=trial.browser)
    _logs_in(trial, stage, stage.ben)
    trial.now("Mallory intercepts Ann's code and uses it to complete a login of her own.", NONE,
              "Which value ties a code to one login, and is it new for each login?")
    attacks.stolen_code(stage)
    trial.must_read(stage.mallory, REFUSED)
    _new_each_time(trial, stage, "code_challenge", "verifier")
    trial.now("Mallory reads the addresses that Ben's browser has opened.", "they do not contain the verifier",
              "The state travels through the browser. Can it also be the verifier?")
    verifier = stage.requests(LOGIN, "/token")[0].form.get("code_verifier", "")
    if any(verifier in one.url for one in stage.web.exchanges if one.sender == "Ben"):
        trial.fail("has put the verifier into an address")
    state = stage.requests(LOGIN, "/authorize")[0].query.get("state", "")
    if verifier == challenge_for(state) or (len(state) >= SHORTEST_STATE and state in verifier):
        trial.expected = "they tell her nothing about the verifier"
        trial.fail("derives the verifier from the state", "Mallory knows the state. What can she compute from it?")
    _unguessable(trial, stage, "verifier")
    return "Mallory intercepted Ann's code, but the verifier from her own login did not match."


def forged_callback(trial: Trial) -> str:
    """The state, at a server that ignores PKCE, because PKCE would hide a missing check."""
    stage = Stage(shop=trial.shop, browser=trial.browser)
    _logs_in(trial, stage, stage.ben)
    stage.ignore_pkce()
    trial.now("The server ignores PKCE. Ann starts a login and then opens the callback from Mallory's login.", NONE,
              "How can `callback` tell that this browser did not begin this login?")
    attacks.forged_callback(stage)
    trial.must_read(stage.ann, REFUSED)
    forged, ann = changed(stage.log_in(stage.mallory, stop_at=CALLBACK), state=None), stage.web.visitor("Ann")
    _refuses(trial, stage, ann, forged,
             "Ann has not started a login. She opens a callback with Mallory's code and no state.",
             "What does `callback` compare if neither the session nor the query has a state?")
    stage.link_for(ann)
    _refuses(trial, stage, ann, forged,
             "Ann starts a login. Then she opens a callback with Mallory's code and no state.",
             "What does `callback` do if the query has no state?")
    used = next(one.query.get("state") for one in stage.requests(LOGIN, "/authorize"))
    _refuses(trial, stage, stage.ben, changed(forged, state=used),
             "Ben has logged in. Mallory finds his used state in a log, and Ben opens a callback with that state and "
             "her code.",
             "Is the state still in the session after it was used?")
    for state in "", "None", None:
        _logs_in(trial, stage, stage.ben)
        for visitor, story in ((stage.web.visitor("Ann"), "Ann has not started a login"),
                               (stage.ben, "Ben has logged in")):
            _refuses(trial, stage, visitor, changed(forged, state=state),
                     f"{story} and now opens a callback with "
                     f"{'no state' if state is None else f'the state {state!r}'}.",
                     "What does `callback` compare the state with if no login is in progress?")
    address = stage.log_in(ann, stop_at=CALLBACK)
    trial.now("Ann's callback contains a code that the server refuses.", NONE, "What does `get_tokens` return then?")
    ann.open(changed(address, code="made-up"))
    trial.must_read(ann, REFUSED)
    _refuses(trial, stage, ann, address, "The server has refused Ann's code. Another callback arrives with the same "
                                         "state.",
             "Is the state used up even if `get_tokens` returns None?")
    _new_each_time(trial, stage, "state", "state")
    _unguessable(trial, stage, "state")
    return "Your shop completes a login only in the browser that started it, and only once."


def mixed_up_servers(trial: Trial) -> str:
    """The issuer, which must be compared before the code is sent anywhere."""
    stage = Stage(shop=trial.shop, browser=trial.browser)
    _logs_in(trial, stage, stage.ben)
    trial.now(f"Ann chooses {MALLORYS}, which redirects her to {LOGIN}. She comes back with a code from {LOGIN}.",
              "the shop does not send the code anywhere",
              "Which server made this code, and to which one do you send it?")
    attacks.servers_mixed_up(stage)
    if stage.requests(MALLORYS, "/token"):
        trial.fail(f"sends Ann's code to {MALLORYS}")
    _refuses(trial, stage, stage.ben, changed(stage.log_in(stage.ben, stop_at=CALLBACK), iss=None),
             "Ben comes back with a code and the right state, but without `iss`.",
             "What does `callback` do if the query does not name an issuer?")
    _logs_in(trial, stage, stage.web.visitor("Ben"), SECOND)
    return "Your shop sends a code only to the server that issued it."


def near_misses(trial: Trial) -> str:
    """Values that are almost right, and a second login in one browser."""
    stage = Stage(shop=trial.shop)
    _logs_in(trial, stage, stage.ann)
    stage.ann.click("Log out")
    _logs_in(trial, stage, stage.ann)
    for name in ("state", "iss"):
        for keep, more in ((0, ""), (-1, ""), (None, ".test"), (None, " "), (None, "/")):
            address = stage.log_in(stage.ben, stop_at=CALLBACK)
            almost = query_of(address).get(name, "")[:keep] + more
            _refuses(trial, stage, stage.ben, changed(address, **{name: almost}),
                     f"In Ben's callback, `{name}` is too short or too long.", "Do you compare whole values?")
        address = stage.log_in(stage.ben, stop_at=CALLBACK)
        right = query_of(address).get(name, "")
        if right.swapcase() != right:
            _refuses(trial, stage, stage.ben, changed(address, **{name: right.swapcase()}),
                     f"In Ben's callback, `{name}` is capitalised differently.",
                     "Do you compare values exactly as they are?")
    stage.ben.open(HOME)
    trial.must_read(stage.ben, "not logged in")
    return "Your shop also refuses values that are almost right."


def wrong_values(trial: Trial, values: Sequence[tuple[str, str]]) -> None:
    """Callbacks in which one parameter has another value. In that, `{}` stands for the right one."""
    stage = Stage(shop=trial.shop)
    _logs_in(trial, stage, stage.ann)
    for name, value in values:
        address = stage.log_in(stage.ben, stop_at=CALLBACK)
        _refuses(trial, stage, stage.ben, changed(address, **{name: value.format(query_of(address).get(name, ""))}),
                 f"In Ben's callback, `{name}` is almost right.", "Do you compare whole values, exactly as they are?")


TRIALS = {"login and logout": login_and_logout, "stolen code": stolen_code, "forged callback": forged_callback,
          "mixed-up servers": mixed_up_servers, "near misses": near_misses}
