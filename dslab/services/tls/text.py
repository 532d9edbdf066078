"""Writes the main fields of certificates and recorded TLS messages for a narrow column."""

from __future__ import annotations

from cryptography import x509

from dslab.common.certificates import Identity

from .records import CLIENT_HELLO, HEADER, KEY_SHARE, SERVER_HELLO, pieces

_SERVER_NAME = 0  # an extension
_MESSAGE_NAMES = {12: "ServerKeyExchange", 15: "CertificateVerify", 16: "ClientKeyExchange", 20: "Finished"}


def certificate_text(identity: Identity) -> str:
    """Returns what a client checks. The id of the issuer's key tells two authorities of one name apart."""
    certificate = identity.certificate
    issuer = certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value
    lines = [
        "Certificate",
        f"Names: {', '.join(identity.names)}",
        f"Key id: {key_id(certificate)}",
        f"Not before: {certificate.not_valid_before_utc:%Y-%m-%d}",
        f"Not after: {certificate.not_valid_after_utc:%Y-%m-%d}",
        f"Issuer: {certificate.issuer.rfc4514_string()}",
        f"Issuer's key id: {_hex(issuer.key_identifier or b'')}",
    ]
    return "\n".join(lines)


def key_id(certificate: x509.Certificate) -> str:
    """Returns the beginning of the hash of a certificate's public key."""
    return _hex(x509.SubjectKeyIdentifier.from_public_key(certificate.public_key()).digest)


def handshake_text(message: bytes) -> str:
    """Returns the fields of a hello, or the name and first bytes of another message of the handshake."""
    if message[0] in (CLIENT_HELLO, SERVER_HELLO):
        return _hello_text(message)
    body = message[4:]
    return f"{_MESSAGE_NAMES.get(message[0], 'Handshake')}, {len(body)} bytes\n{_hex(body, 24)}"


def record_text(record: bytes) -> str:
    """Returns encrypted data as the network sees it."""
    body = record[HEADER:]
    return f"Encrypted data, {len(body)} bytes\n{_hex(body, 40)}"


def _hello_text(message: bytes) -> str:
    from_client = message[0] == CLIENT_HELLO
    rest = _skip_vector(message[38:], 1)  # header, version, random number and session id
    rest = _skip_vector(_skip_vector(rest, 2), 1) if from_client else rest[3:]  # ciphers and compression
    extensions = {int.from_bytes(piece[:2]): piece[4:] for piece in pieces(rest[2:], 2, 2)}
    lines = ["ClientHello" if from_client else "ServerHello", f"random: {_hex(message[6:38])}"]
    if name := extensions.get(_SERVER_NAME, b"")[5:]:
        lines.append(f"server_name: {name.decode(errors='replace')}")
    if share := extensions.get(KEY_SHARE, b"")[6 if from_client else 4 :]:
        lines.append(f"key_share: {_hex(share)}")
    return "\n".join(lines)


def _skip_vector(data: bytes, length_bytes: int) -> bytes:
    return data[length_bytes + int.from_bytes(data[:length_bytes]) :]


def _hex(data: bytes, most: int = 4) -> str:
    return data[:most].hex(" ") + ("…" if len(data) > most else "")
