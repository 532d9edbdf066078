"""A client pays at a shop over real TLS, with an attacker between them. OpenSSL decides how each attack ends."""

from __future__ import annotations

import ssl
from dataclasses import replace

from dslab.services.tls import Authority
from dslab.services.tls.ends import End, shake_hands
from dslab.services.tls.text import certificate_text, key_id, record_text
from dslab.sim.conversation import Check, Conversation, Key, Send, Step

from .steps import ATTACKER, CARD, CLIENT, FIELDS, KEY, LANES, NAME, ORDER, REPLY, SECRET, SHOP, handshake_steps

ATTACKS = READS, REPEATS, ALTERS, FORGES, OWNS = (
    "reads", "repeats the order", "alters the order", "forges a certificate", "uses its own certificate")
_SECOND_KEY = "k2"
_OTHER_NAME = 62  # OpenSSL's X509_V_ERR_HOSTNAME_MISMATCH


def pay(attacker: str, check_name: bool, check_authority: bool = True) -> Conversation:
    """One payment, with new keys. `attacker` is one of `ATTACKS`."""
    authority = Authority()
    genuine = authority.issue(SHOP)
    identity = {FORGES: Authority().issue(SHOP), OWNS: authority.issue("evil.test")}.get(attacker, genuine)
    lane = SHOP if identity is genuine else ATTACKER
    context = authority.client_context()
    context.check_hostname = check_name
    context.verify_mode = ssl.CERT_REQUIRED if check_authority else ssl.CERT_NONE
    client, server = End(context, SHOP), End(identity.server_context())
    shake_hands(client, server)
    checked = certificate_text(identity)
    if check_authority:
        checked += f"\n\nThe client trusts the issuer with the key id {key_id(authority.certificate)}"
    checks = [replace(check, evidence=checked) for check in _checks(client, context, identity.names[0])]
    steps = handshake_steps(server, lane, identity, checks)
    if client.established and lane == SHOP:
        steps += _order_from_shop(client, server, attacker)
    elif client.established:
        onward = End(authority.client_context(), SHOP)
        steps += _order_from_attacker(client, server, onward, End(genuine.server_context()))
    return Conversation(
        LANES, steps, [Key(KEY, (CLIENT, lane)), Key(_SECOND_KEY, (ATTACKER, SHOP))], FIELDS,
        chips=[(SECRET, lane == SHOP or not server.received)], asks_at=1, writing=False,
    )


def _checks(client: End, context: ssl.SSLContext, name: str) -> list[Step]:
    if context.verify_mode == ssl.CERT_NONE:
        return [Check(CLIENT, "not checked", "missing", headline="The client accepts any certificate",
                      reason="Anyone can create a certificate with the shop's name in it.")]
    if client.error and getattr(client.error, "verify_code", None) != _OTHER_NAME:
        return [Check(CLIENT, "unknown authority", "refused", headline="The client hangs up: unknown authority",
                      reason=f"The certificate names {name} but was signed by the attacker.")]
    signed = Check(CLIENT, "authority, dates", headline="The certificate is genuine",
                   reason="It is signed by the authority that the client trusts and has not expired.")
    if client.error:
        return [signed, Check(CLIENT, "name differs", "refused", headline="The client hangs up: name mismatch",
                              reason=f"The certificate is genuine, but it is for {name}.")]
    if context.check_hostname:
        return [signed, Check(CLIENT, "name", headline="The name matches", reason=f"The client asked for {SHOP}.")]
    return [signed, Check(CLIENT, "name not checked", "missing", headline="The client does not compare the names",
                          reason=f"It asked for {SHOP}, but the certificate is for {name}.")]


def _order_from_shop(client: End, shop: End, attacker: str) -> list[Step]:
    """The attacker has only the encrypted bytes."""
    record = client.encrypt(ORDER)
    steps: list[Step] = [Send(CLIENT, ATTACKER if attacker == ALTERS else SHOP, ORDER.decode(), KEY, (CARD,),
                              headline="The client sends its order", reason=f"The attacker does not have {KEY}.",
                              evidence=record_text(record))]
    if attacker == ALTERS:
        record = record[:15] + bytes([record[15] ^ 1]) + record[16:]  # the first digit of the card number
        steps.append(Send(ATTACKER, SHOP, "one bit changed", KEY, how="altered", evidence=record_text(record),
                          headline="The attacker changes one bit", reason="It does not need a key to do that."))
    shop.take(record)
    if shop.error:
        return [*steps, Check(SHOP, "check fails", "refused", headline="The shop rejects the altered order",
                              reason=f"Each message has a checksum that can be computed only with {KEY}.",
                              evidence=record_text(record))]
    client.take(reply := shop.encrypt(REPLY))
    steps.append(Send(SHOP, CLIENT, client.received.decode(), KEY, headline="Only the shop has read the order",
                      reason=f"The attacker saw every byte, but it cannot compute {KEY} from them.",
                      evidence=record_text(reply)))
    if attacker == REPEATS:
        shop.take(record)
        steps.append(Send(ATTACKER, SHOP, "the same order", KEY, how="replayed", evidence=record_text(record),
                          headline="The attacker sends the same bytes again",
                          reason="It does not need a key to do that."))
    if shop.error:
        steps.append(Check(SHOP, "check fails", "refused", headline="The shop rejects the copy",
                           reason="Both ends count the messages, so a copy has the wrong number.",
                           evidence=record_text(record)))
    return steps


def _order_from_attacker(client: End, attacker: End, onward: End, shop: End) -> list[Step]:
    """The attacker is the client's server and, as `onward`, the shop's client."""
    attacker.take(order := client.encrypt(ORDER))
    shake_hands(onward, shop)
    shop.take(passed_order := onward.encrypt(attacker.received))
    onward.take(reply := shop.encrypt(REPLY))
    client.take(passed_reply := attacker.encrypt(onward.received))
    return [
        Send(CLIENT, ATTACKER, attacker.received.decode(), KEY, (CARD,), headline="The attacker decrypts the order",
             reason=f"The client agreed on {KEY} with the attacker.", evidence=record_text(order)),
        Send(ATTACKER, SHOP, "a second handshake", count=len(shop.messages), fields=(NAME,),
             headline="The attacker connects to the shop", reason="To the shop, it looks like any other client."),
        Send(ATTACKER, SHOP, shop.received.decode(), _SECOND_KEY, (CARD,), headline="The attacker forwards the order",
             reason="It could also have changed the order.", evidence=record_text(passed_order)),
        Send(SHOP, ATTACKER, onward.received.decode(), _SECOND_KEY, headline="The shop replies",
             reason="It has received an ordinary order.", evidence=record_text(reply)),
        Send(ATTACKER, CLIENT, client.received.decode(), KEY, headline="The attacker has read the card number",
             reason="The order was encrypted, but the attacker was at the other end.",
             evidence=record_text(passed_reply)),
    ]
