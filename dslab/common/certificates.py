"""A small certificate authority. Its key is new in every run, is never written down, and enters no trust store."""

from __future__ import annotations

import ipaddress
import os
import re
import secrets
import ssl
import tempfile
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from dslab.sim import DslabError

Key = ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey

_PEM = serialization.Encoding.PEM
_SERVER, _CLIENT = ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH
_USES = {"server": [_SERVER], "client": [_CLIENT], "both": [_SERVER, _CLIENT]}


@dataclass(frozen=True, repr=False)
class Identity:
    """A private key, and the certificate that says whose it is."""

    key: Key
    certificate: x509.Certificate

    def __repr__(self) -> str:
        return f"<key and certificate for {', '.join(self.names)}>"

    @property
    def names(self) -> tuple[str, ...]:
        """The host names and addresses in the certificate."""
        listed = self.certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        return tuple(str(name.value) for name in listed)

    def pem(self, password: str | None = None) -> str:
        """Returns the private key and the certificate as PEM text. With a `password`, the key is encrypted."""
        lock = serialization.BestAvailableEncryption(password.encode()) if password else serialization.NoEncryption()
        key = self.key.private_bytes(_PEM, serialization.PrivateFormat.PKCS8, lock)
        return (key + self.certificate.public_bytes(_PEM)).decode()

    def save(self, path: str | Path, password: str | None = None) -> Path:
        """Writes the private key and the certificate to the file `path`, and returns the path.

        `SSLContext.load_cert_chain` can load the file, which only its owner may read. With a `password`, the key is
        encrypted.
        """
        Path(path).unlink(missing_ok=True)  # an old file would keep its rights
        with os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            file.write(self.pem(password).encode())
        return Path(path)

    def load_into(self, context: ssl.SSLContext) -> None:
        """Lets a context show this certificate. `ssl` reads keys only from files, so one exists for a moment."""
        password = secrets.token_hex()
        with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
            context.load_cert_chain(self.save(Path(folder, "key.pem"), password), password=password)

    def server_context(self, clients: Authority | None = None) -> ssl.SSLContext:
        """Returns an `SSLContext` for a TLS 1.3 server that presents this certificate.

        If you pass an `Authority` as `clients`, every client must present a certificate signed by that authority.
        """
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        self.load_into(context)
        if clients:
            _trust(context, clients)
        return context


class Authority:
    """A certificate authority called `name`. Only programs that are given its `pem` trust the certificates it signs.

    Attributes:
        pem: the authority's own certificate, as PEM text.
    """

    def __init__(self, name: str = "Course authority") -> None:
        self.name = name
        self._key = ec.generate_private_key(ec.SECP256R1())
        self.certificate = self._draft(name, self._key, days=(-60, 365)).sign(self._key, hashes.SHA256())
        self.pem = self.certificate.public_bytes(_PEM).decode()

    def __repr__(self) -> str:
        return f"Authority({self.name!r})"

    def issue(self, name: str, *more_names: str, use: str = "server", key: str = "ec",
              expired: bool = False) -> Identity:
        """Returns an `Identity` with a new private key and a certificate for it, which is valid for 30 days.

        Args:
            name, more_names: the host names or IP addresses for which the certificate is valid.
            use: who may present the certificate: "server", "client" or "both".
            key: the kind of key: "ec" for an elliptic-curve key (P-256), or "rsa" for an RSA key of 2048 bits.
            expired: True issues a certificate that expired yesterday.

        Raises:
            DslabError: `use` or `key` has an unknown value.
        """
        if use not in _USES:
            raise DslabError(f'`use` must be "server", "client" or "both", not {use!r}')
        if key not in ("ec", "rsa"):
            raise DslabError(f'`key` must be "ec" or "rsa", not {key!r}')
        names = x509.SubjectAlternativeName([_host(one) for one in (name, *more_names)])
        private: Key = ec.generate_private_key(ec.SECP256R1()) if key == "ec" else rsa.generate_private_key(65537, 2048)
        draft = (
            self._draft(name, private, days=(-31, -1) if expired else (-1, 30))
            .add_extension(names, critical=False)
            .add_extension(x509.ExtendedKeyUsage(_USES[use]), critical=False)
        )
        return Identity(private, draft.sign(self._key, hashes.SHA256()))

    def save(self, path: str | Path) -> Path:
        """Writes the authority's certificate, without its private key, to the file `path`, and returns the path."""
        Path(path).write_text(self.pem, "ascii")
        return Path(path)

    def client_context(self, identity: Identity | None = None) -> ssl.SSLContext:
        """Returns an `SSLContext` for a client that trusts only this authority and checks the server's name.

        If the server asks for a client certificate, the client presents `identity`.
        """
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        _trust(context, self)
        if identity:
            identity.load_into(context)
        return context

    def _draft(self, name: str, key: Key, days: tuple[int, int]) -> x509.CertificateBuilder:
        """A certificate with the extensions that strict verification demands; `days` count from now."""
        own, now = key is self._key, datetime.now(UTC)
        usage = x509.KeyUsage(
            digital_signature=True, key_encipherment=isinstance(key, rsa.RSAPrivateKey), key_cert_sign=own,
            crl_sign=own, content_commitment=False, data_encipherment=False, key_agreement=False,
            encipher_only=False, decipher_only=False,
        )
        return (
            x509.CertificateBuilder()
            .subject_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]))
            .issuer_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, self.name)]))
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now + timedelta(days[0]))
            .not_valid_after(now + timedelta(days[1]))
            .add_extension(x509.BasicConstraints(ca=own, path_length=0 if own else None), critical=True)
            .add_extension(usage, critical=True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
            .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key()), critical=False)
        )


def _host(name: str) -> x509.GeneralName:
    if not isinstance(name, str) or not re.fullmatch(r"[\w.*:-]{1,64}", name, re.ASCII):
        raise DslabError(f'a certificate needs a host name of up to 64 characters, such as "shop.test", not {name!r}')
    try:
        return x509.IPAddress(ipaddress.ip_address(name))
    except ValueError:
        return x509.DNSName(name)


def _trust(context: ssl.SSLContext, authority: Authority) -> None:
    context.verify_mode = ssl.CERT_REQUIRED
    context.verify_flags |= ssl.VERIFY_X509_STRICT  # as `create_default_context` does from Python 3.13 on
    context.load_verify_locations(cadata=authority.pem)
