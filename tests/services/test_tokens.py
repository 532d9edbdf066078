"""The rules of `verify` that the published tokens do not try. PyJWT gives a second opinion."""

from __future__ import annotations

import base64
import hmac
import itertools
import json
import runpy
import time
from contextlib import nullcontext
from random import Random

import jwt
import pytest
from joserfc import jwk
from jwt.utils import base64url_encode, to_base64url_uint

from dslab.services import tokens
from dslab.services.tokens import TokenRefused, public, sign, verify
from tests.places import INPUTS


def b64(data):
    return base64url_encode(data).decode()


KEY, OTHER, SECRET = tokens.key_from_name("login"), tokens.key_from_name("other"), {"kty": "oct", "k": b64(b"s" * 64)}


def by_hand(payload=b"{}", header=b'{"alg":"HS256"}', secret=b"s" * 64):
    text = f"{b64(header)}.{b64(payload)}"
    return f"{text}.{b64(hmac.digest(secret, text.encode(), 'sha256'))}"


def flat(token):
    return dict(zip(("protected", "payload", "signature"), token.split("."), strict=True))


def refusal(token, keys=KEY, **wanted):
    with pytest.raises(TokenRefused, match=r"^\w+ .{10,400}$") as caught:
        verify(token, keys, **wanted)
    return caught.value


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "size", "names"), [
    ("oct", 512, "HS256 HS384 HS512"), ("RSA", 2048, "RS256 PS512"), ("EC", "P-256", "ES256"), ("EC", "P-384", "ES384"),
    ("EC", "P-521", "ES512"), ("EC", "secp256k1", "ES256K"), ("OKP", "Ed25519", "EdDSA"), ("OKP", "Ed448", "EdDSA")])
def test_pyjwt_and_we_accept_each_others_signatures(kind, size, names):
    made, claims = jwk.generate_key(kind, size), {"sub": "Zoë"}
    key = made.as_dict(private=True)
    for name in names.split():
        signing_key = jwt.Key.load(made.private_key, name)
        verifying_key = jwt.Key.load(made.public_key, name)
        assert verify(jwt.encode(claims, signing_key, name), key) == claims
        assert jwt.decode(sign(claims, key, alg=name), verifying_key, [name]) == claims


def test_pyjwt_agrees_about_claims():
    now, accepted = int(time.time()), 0
    their_key = jwt.Key.load(b"s" * 64, "HS256")
    times = (None, now - 9999, now + 9999)
    audiences = (None, "bank", "databank", ["shop", "bank"], ["shop"], ["bank", 1], {"bank": 1})
    for *values, audience, issuer in itertools.product(audiences, (None, "login", "log"), times, times,
                                                       (None, "bank"), (None, "login")):
        claims = {name: value for name, value in zip(("aud", "iss", "exp", "nbf"), values, strict=True) if value}
        token, wanted = sign(claims, SECRET), {"audience": audience, "issuer": issuer}
        try:
            theirs = jwt.decode(token, their_key, ["HS256"], **wanted)
        except jwt.InvalidTokenError:
            refusal(token, SECRET, **wanted)
        else:
            accepted += 1
            assert verify(token, SECRET, **wanted) == theirs
    assert accepted == 3 * 4 * 4


def test_a_token_is_valid_from_nbf_until_just_before_exp():
    token = sign({"nbf": 0, "exp": 10}, KEY)
    assert verify(token, KEY, now=0) == verify(token, KEY, now=9.9)
    assert [refusal(token, now=now).at for now in (-1, 10, float("nan"))] == ["nbf", "exp", "exp"]
    for name, value in itertools.product(("exp", "nbf"), ("9", None, True, [], float("inf"), float("nan"), 10**400)):
        assert "not a time" in str(refusal(sign({name: value}, KEY), now=0))


def test_the_token_chooses_neither_algorithm_nor_key():
    for name in ("none", "NoNe", None, ["EdDSA"], "x" * 9999):
        assert refusal(tokens.unsigned({"alg": name}, {}), algorithms=["none", "EdDSA"]).at == "alg"
    for algorithms in (None, ["HS256", "EdDSA"]):
        assert refusal(sign({}, {"kty": "oct", "k": KEY["x"]}), algorithms=algorithms).at == "alg"
    assert refusal(sign({}, OTHER, kid=None, jwk=public(OTHER))).at == "signature"
    assert refusal(sign({}, OTHER)).at == "kid"
    assert refusal(sign({}, SECRET), {**SECRET, "alg": "HS512"}).at == refusal(sign({}, KEY), algorithms=[]).at == "alg"
    assert verify(sign({}, KEY, alg="Ed25519"), KEY, algorithms=["Ed25519"]) == {}


@pytest.mark.parametrize("second", [SECRET, {**public(OTHER), "kid": "login"}], ids=["mixed", "same kid"])
def test_a_list_may_do_what_a_set_may_not(second):
    token, keys = sign({}, KEY), [second, public(KEY)]
    assert verify(token, keys) == verify(token, [{"keys": [key]} for key in keys]) == {}
    assert "set" in str(refusal(token, {"keys": keys})) and "set" in str(refusal(token, [{"keys": keys}]))


@pytest.mark.slow
@pytest.mark.parametrize(("name", "said"), [
    ("one-kid-for-signing-and-encrypting", ""), ("one-kid-for-two-algorithms", ""), ("two-audiences", ""),
    ("bearer-in-front", "begins with 'Bearer'"), ("no-key-set-at-all", "JWK set is at the URL in `jwks_uri`")])
def test_calls_as_people_write_them(name, said):
    with pytest.raises(TokenRefused, match=said) if said else nullcontext():
        runpy.run_path(str(INPUTS / "answers" / f"k8-{name}.py"))


def test_a_repeated_kid_matters_only_if_the_token_could_mean_two_keys():
    token, mine, twin = sign({}, KEY), public(KEY), {**public(OTHER), "kid": "login"}
    for others in ([mine], [{**twin, "use": "enc"}], [{**twin, "key_ops": ["deriveKey"]}], [{**twin, "alg": "Ed25519"}],
                   [{**twin, "crv": "X25519"}], [{**twin, "kid": "old"}, {**mine, "kid": "old"}]):
        for keys in ([*others, mine], [mine, *others]):
            assert verify(token, {"keys": keys}) == {}
            assert "does not match" in str(refusal(sign({}, OTHER, kid="login"), {"keys": keys}))


def test_a_key_may_be_written_in_plain_base64():
    plain = {**public(KEY), "x": base64.b64encode(base64.urlsafe_b64decode(KEY["x"] + "=")).decode()}
    assert verify(sign({}, KEY), plain) == verify(sign({}, KEY), {"keys": [plain, public(KEY)]}) == {}


@pytest.mark.parametrize("kind", [list, tuple, set])
@pytest.mark.parametrize(("claim", "argument"), [("aud", "audience"), ("iss", "issuer")])
def test_a_receiver_may_accept_several_names(kind, claim, argument):
    names = {argument: kind(["shop", "old"])}
    assert verify(sign({claim: "old"}, KEY), KEY, **names) == {claim: "old"}
    assert "is 'sho', not 'old' or 'shop'" in str(refusal(sign({claim: "sho"}, KEY), **names))
    assert refusal(sign({claim: [["shop"]]}, KEY), **names).at == claim
    for wrong in (kind(), kind([7]), 7, b"old"):
        assert "must be a name" in str(refusal(sign({claim: "old"}, KEY), **{argument: wrong}))


def test_a_refusal_says_what_was_given_in_place_of_a_token_or_a_key():
    token = sign({}, KEY)
    for text, said in ((f"Authorization: bearer {token}", "begins with"), (f"{token}\n", "line break"),
                       (f'"{token}"', "quotation mark"), (f"{token}.a.b", "encrypted")):
        assert said in str(refusal(text))
    assert "json.loads" in str(refusal(token, json.dumps({"keys": [public(KEY)]})))
    assert "`kty`" in str(refusal(token, {"login": "-----BEGIN CERTIFICATE-----"}))


def test_one_valid_signature_is_enough():
    good, bad = flat(sign({"a": 1}, KEY)), [flat(sign({"a": 1}, OTHER, kid="login")), {"protected": "?"}]
    for signatures in itertools.permutations([good, *bad]):
        assert verify({"payload": good["payload"], "signatures": signatures}, KEY) == {"a": 1}
    assert refusal({"payload": good["payload"], "signatures": bad}).at == "signature"
    assert refusal({"payload": "e30", "signatures": [good]}).at == "signature"
    assert "more than 32" in str(refusal({"payload": good["payload"], "signatures": [good] * 33}))


def test_other_payloads_come_back_as_bytes_but_name_no_audience():
    for payload in (b"", b"[1]", b"{oops", b"{\xff"):
        assert verify(by_hand(payload).encode(), SECRET) == payload
        assert refusal(by_hand(payload), SECRET, audience="bank").at == "aud"


def test_weak_keys_are_refused():
    for secret in (b"", b"s" * 31, jwk.import_key(public(KEY)).as_pem()):
        assert "weak" in str(refusal(by_hand(secret=secret), {"kty": "oct", "k": b64(secret)}))
    prime, larger = 2**1279 - 1, 2**2203 - 1
    for n, e in ((prime, 3), (prime * larger, 1), (prime * prime, 3), (5 * larger, 3)):
        key = {"kty": "RSA", "n": to_base64url_uint(n).decode(), "e": to_base64url_uint(e).decode()}
        assert "weak" in str(refusal(tokens.unsigned({"alg": "RS256"}, {}), key))
    neutral = b"\1" + bytes(31)
    order_8 = bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85")
    for point in (neutral, bytes(32), order_8):
        token = tokens.unsigned({"alg": "EdDSA"}, {}) + b64(neutral + bytes(32))
        assert "weak" in str(refusal(token, {**public(KEY), "x": b64(point)}))


def test_malformed_and_oversized_tokens_are_refused_even_if_signed():
    good, ring, wide = by_hand(), {}, []
    ring["payload"] = ring
    for _ in range(12):
        wide = ["x" * 500, *[wide] * 20]
    headers = [b'{"alg":"HS256",%s}' % more for more in (b'"crit":["x"],"x":1', b'"crit":[]', b'"b64":false',
                                                        b'"alg":"HS256"')]
    for token in ("", "..", "a.b.c", "é.é.é", "\ud800..", "{", "{}", None, 7, b"\xff", [good], ring, {"payload": wide},
                  good + "=", good + "\n", " " + good, good + ".", '{"a":' * 30_000, by_hand(header=b"[]"),
                  by_hand(b"x" * 200_000), flat(by_hand(b"x" * 200_000)), by_hand(b'{"exp":1,"exp":9e99}'),
                  by_hand(b'{"exp":1,"n":%s}' % (b"9" * 5000)),
                  by_hand(b'{"exp":1,"n":%s}' % (b"[" * 50_000 + b"]" * 50_000)),
                  {**flat(good), "header": {"alg": "HS256"}}, {**flat(good), "signatures": [flat(good)]},
                  *(by_hand(header=header) for header in headers)):
        refusal(token, SECRET)


def test_any_wrong_value_in_a_token_or_a_key_is_refused():
    odd = (None, 7, True, "", "?", "AA", "\ud800", [], [None], [[]], {"a": {}})
    for key in (KEY, SECRET, tokens.new_key("k", "ES256"), tokens.new_key("k", "RS256")):
        token = sign({}, key)
        for value in odd:
            refusal(token, value)
            refusal(token, {"keys": value})
            for name in {"use", "key_ops"} | key.keys() & {"kty", "crv", "k", "n", "e", "x", "y"}:
                refusal(token, {**key, name: value})
            for name in ("protected", "payload", "signature", "signatures"):
                refusal(json.dumps({**flat(token), name: value}), key)
            for name in ("alg", "kid", "crit", "b64"):
                refusal(tokens.changed(token, {name: value}), key)


def test_no_character_can_be_changed():
    random, token = Random(1), sign({"sub": "Ann"}, KEY)
    for place, old in enumerate(token):
        for new in ("", old * 2, random.choice("ABab09-_+/=. \n".replace(old, ""))):
            refusal(token[:place] + new + token[place + 1:])


def test_a_public_key_reads_and_verifies_but_does_not_sign():
    token = sign({"salary": 5200}, tokens.key_from_name("login"))
    assert token == sign(verify(token, public(KEY)), KEY)
    assert verify(token, public({**KEY, "key_ops": ["sign"]})) == {"salary": 5200}
    assert tokens.read(token) == ({"alg": "EdDSA", "kid": "login"}, {"salary": 5200})
    with pytest.raises(ValueError, match="private or secret key"):
        sign({}, public(KEY))
