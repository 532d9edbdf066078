"""Which check a site made or left out, concluded from what it was sent and what it did next."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.services.oauth.client import challenge_for
from dslab.services.web import Exchange
from dslab.sim.conversation import Check

from .stage import LOGIN, NEIGHBOUR, PHOTOS, SHOP, query_of


def issuing(code: str | None, exchanges: Sequence[Exchange]) -> Exchange | None:
    """The exchange in which the authorization server gave out a code."""
    return next((one for one in exchanges
                 if code and one.receiver == LOGIN and query_of(one.location).get("code") == code), None)


def finding(one: Exchange, exchanges: Sequence[Exchange]) -> Check | None:
    """What is remarkable about a request, and whether its receiver noticed."""
    earlier, accepted = [other for other in exchanges if other.sent < one.sent], one.status < 400
    if (one.receiver, one.path) == (SHOP, "/callback"):
        flaw = _in_callback(one, earlier)
        accepted = any(one.sent < other.sent < one.replied and other.path == "/token" for other in exchanges)
    elif (one.receiver, one.path) == (LOGIN, "/token"):
        flaw = _in_token_request(one, earlier)
    elif (one.receiver, one.path) == (LOGIN, "/authorize") and one.method == "GET":
        flaw = "not the shop's address" if NEIGHBOUR in one.query.get("redirect_uri", "") else ""
    elif (one.receiver, one.method) == (PHOTOS, "DELETE"):
        allowed = any("photos:delete" in other.json.get("scope", "") for other in earlier if other.receiver == LOGIN)
        flaw = "" if allowed else "out of scope"
    else:
        flaw = "token was for the quiz" if one.path == "/enter" else ""
    if not flaw:
        return None
    if accepted:
        return Check(one.receiver, f"unnoticed: {flaw}", "missing", headline=f"Unnoticed: {flaw}")
    return Check(one.receiver, flaw, "refused", headline=f"Refused: {flaw}")


def _in_callback(one: Exchange, earlier: Sequence[Exchange]) -> str:
    begun = [other.location for other in earlier if (other.sender, other.path) == (one.sender, "/login")]
    if not begun or query_of(begun[-1]).get("state") != one.query.get("state"):
        return "state differs"
    return "" if begun[-1].startswith(f"{one.query.get('iss')}/") else "issuer differs"


def _in_token_request(one: Exchange, earlier: Sequence[Exchange]) -> str:
    code, verifier = one.form.get("code"), one.form.get("code_verifier")
    issued = issuing(code, earlier)
    if one.json.get("error") == "invalid_client":
        return "not the shop's secret"
    if issued is None:
        return ""
    # A server that ignores PKCE leaves the challenge out of its forms, so only the first request has it.
    asked = next(other for other in earlier if (other.sender, other.receiver) == (issued.sender, LOGIN))
    challenge = asked.query.get("code_challenge")
    used = any(other.form.get("code") == code and "access_token" in other.json for other in earlier)
    if challenge and challenge != challenge_for(verifier or ""):
        return "used code, other verifier" if used else "verifier mismatch"
    if used:
        return "code already used"
    if verifier and not challenge:
        return "code has no challenge"
    brought_by = [other.sender for other in earlier if other.path == "/callback"][-1:]
    return "another login's code" if one.status == 200 and not challenge and brought_by != [issued.sender] else ""
