"""What the shop must do with a student's `ask_for_access` and `fetch_photos`."""

from __future__ import annotations

import random

from dslab.services.oauth.first_shop import NO_ACCESS
from dslab.services.web import Exchange, Visitor

from .access import first_stage, order_prints
from .stage import ALBUMS, CALLBACK, LOGIN, PHOTOS, SHOP, Stage, changed
from .trial import Trial

_ASKING = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
_AWKWARD = ["zoo 2.PNG", "Zoë & me.jpg", "notes", "a,b.jpg", "notes", *(f"{number}.gif" for number in range(12, 0, -1))]


def fetches_photos(trial: Trial, seed: int) -> str:
    """Visitors get their own photos, and a refused code gets none. A seed other than 0 chooses other photos."""
    dice = random.Random(seed)
    albums = {name: [f"{dice.randrange(10_000)}.jpg" for _ in range(size)] for name, size in (("Ann", 4), ("Ben", 1))}
    stage = first_stage(trial.shop, albums if seed else ALBUMS)
    _asks(trial, stage)
    _orders(trial, stage, stage.ann, "What does the photo service return, and which part of it does the shop need?")
    _orders(trial, stage, stage.ben, "Ann was here before Ben. Whose token does your function use now?")
    trial.now("Mallory presents a fabricated code, and login.test rejects it.", "`fetch_photos` returns None",
              "How can your function tell that the reply has no token?")
    stage.mallory.open(changed(CALLBACK, code="made-up"))
    trial.must_read(stage.mallory, NO_ACCESS)
    trial.now("Mallory presents the code that Ann has already used, which login.test would reject.",
              "`fetch_photos` returns None", "Does your function keep anything from an earlier call?")
    stage.mallory.open(stage.requests(SHOP, "/callback")[0].url)
    trial.must_read(stage.mallory, NO_ACCESS)
    stage.api.photos.update(Ann=_AWKWARD, Ben=[])
    _orders(trial, stage, stage.ann, "Ann has new photos. Do you return the service's list unchanged?")
    _orders(trial, stage, stage.ben, "Ben has deleted his photos. How does an empty list differ from a rejected code?")
    _keeps_the_secret(trial, stage)
    return "Your shop fetched Ann's and Ben's photos. It never saw a password, and its tokens cannot delete anything."


def _keeps_the_secret(trial: Trial, stage: Stage) -> None:
    trial.now("The shop has fetched the photos.", f"only {LOGIN} has seen the shop's secret",
              "Anyone who has the secret can impersonate the shop. Which request needs it?")
    for exchange in stage.web.exchanges:
        if exchange.receiver != LOGIN and str(stage.secrets[LOGIN]) in f"{exchange.url} {exchange.headers}":
            trial.fail(f"sends the secret to {exchange.receiver}")


def _asks(trial: Trial, stage: Stage) -> None:
    trial.now("The shop redirects Ann to the URL returned by `ask_for_access`.",
              f"https://{LOGIN}/authorize? followed by four parameters", "Which URL does your function return?")
    stage.begin(stage.ann)
    trial.must_read(stage.ann, "")
    asked = stage.requests(LOGIN, "/authorize")
    if not asked:
        trial.fail("redirects her to a different page",
                   "Is there a question mark between /authorize and the parameters?")
    if "photos:delete" in asked[0].query.get("scope", ""):
        trial.expected = "only the scope needed for printing"
        trial.fail("asks for photos:delete", "What could a thief do with the shop's token?")
    _compare(trial, asked[0].query, _ASKING)


def _compare(trial: Trial, sent: dict[str, str], wanted: dict[str, str]) -> None:
    for name, value in wanted.items():
        if sent.get(name) != value:
            trial.expected = f"{name} is {'the code that the shop received' if name == 'code' else repr(value)}"
            trial.fail(f"sends {sent[name]!r}" if name in sent else f"does not send {name}",
                       f"Where does your function set `{name}` for this request?")


def _orders(trial: Trial, stage: Stage, visitor: Visitor, question: str) -> None:
    photos, before = f"Your photos: {', '.join(stage.api.photos[visitor.name]) or 'none'}", len(stage.web.exchanges)
    trial.now(f"{visitor.name} grants access, and the shop calls `fetch_photos` with the code.",
              f'{visitor.name} sees "{photos}"', question)
    try:
        order_prints(stage, visitor)
    finally:  # a refused request explains an exception better than the exception itself
        _requests(trial, stage.web.exchanges[before:])
    trial.must_read(visitor, photos)
    if visitor.text != photos:
        trial.fail(f'{visitor.name} sees "{visitor.text}"')
    if not any(one.json.get("owner") == visitor.name for one in stage.requests(PHOTOS, "/photos")):
        trial.fail("does not contact the photo service", "Where do the names come from?")


def _requests(trial: Trial, exchanges: list[Exchange]) -> None:
    code = next((one.query.get("code", "") for one in exchanges if one.path == "/callback"), "")
    for one in exchanges:
        if one.receiver not in (LOGIN, PHOTOS) or one.status < 400:
            continue
        if one.status in (404, 405):
            trial.fail(f"sends {one.method} to {one.receiver}{one.path}, which does not support that request",
                       "Which URL does this request need, and is it a `get` or a `post`?")
        if one.receiver == PHOTOS:
            if code in one.headers.get("authorization", ""):
                trial.fail("sends the code to the photo service", "What must the shop first exchange the code for?")
            trial.fail("is rejected by the photo service", "Does your header contain `Bearer`, a space and the access "
                                                          "token?")
        if not one.form:
            trial.fail(f"does not send a form to {LOGIN}", "Do you pass the values as `data=`?")
        _compare(trial, one.form, {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK})
        trial.fail(f"is rejected by {LOGIN}", "How does the server know that this request comes from the shop?"
                   if one.json.get("error") == "invalid_client" else "Do you send the code and the secret only once?")
