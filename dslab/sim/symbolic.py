"""Encryption without mathematics: a ciphertext is a value that says who can open it, and a nonce cannot be guessed.

A *term* is anything that a message may hold.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any

from .errors import NodeError
from .message import FrozenDict, FrozenList, Message, message
from .node import Node


@message
class Nonce:
    """A random number that is made for one handshake."""

    label: str | int


@message
class Encrypted:
    """Only {owner} can read this."""

    owner: str
    parts: Any


def encrypt(owner: str, *parts: Any) -> Encrypted:
    """Returns one value that contains all `parts`, encrypted with `owner`'s public key. Only `owner` can decrypt it."""
    if not isinstance(owner, str) or not parts:
        raise NodeError("encrypt needs a name followed by the parts to encrypt, as in `encrypt(self.partner, "
                        "self.nonce)`")
    return Encrypted(owner, list(parts))


class Handshake(Node):
    """One side of one handshake. The caller begins in `on_call`, and each side ends with `accept`.

    Attributes:
        call: (caller, partner) of the handshake that begins when a simulated run starts.
        accepted: the arguments of `accept`, or None.
    """

    shows = ("accepted",)
    call: tuple[str, str] | None = None
    accepted: tuple[str, Nonce] | None = None

    @cached_property
    def nonce(self) -> Nonce:
        """This node's nonce, a fresh value that nobody else can guess."""
        return Nonce(self.id)

    def on_start(self) -> None:
        """Begins the handshake, if this node is its caller."""
        if self.call and self.call[0] == self.id:
            self.on_call(self.call[1])

    def on_call(self, partner: str) -> None:
        """Sends the first message."""
        raise NodeError("a handshake needs a first message: send it in `def on_call(self, partner):`")

    def decrypt(self, content: Any) -> list[Any]:
        """Decrypts `content` with this node's private key, and returns the list of its parts.

        It raises a `NodeError` unless `content` was created by `encrypt` for this node.
        """
        if not isinstance(content, Encrypted) or content.owner != self.id:
            raise NodeError(f'{self.id} can decrypt only a value created with `encrypt("{self.id}", ...)`')
        return list(content.parts)

    def accept(self, partner: str, nonce: Nonce) -> None:
        """Records that this side now believes it is talking to `partner`, and that `nonce` is the partner's nonce."""
        self.accepted = (partner, nonce)


def parts_of(term: Any) -> tuple[Any, ...]:
    """What a term is put together from; nothing for a name, a nonce or another single value."""
    if isinstance(term, Nonce) or not isinstance(term, (tuple, list, dict)):
        return ()
    return tuple(term.parts if isinstance(term, Encrypted) else term.values() if isinstance(term, dict) else term)


def with_parts(term: Any, parts: Iterable[Any]) -> Any:
    """The same term with other parts."""
    if isinstance(term, Encrypted):
        return Encrypted(term.owner, FrozenList(parts))
    if isinstance(term, tuple) and not isinstance(term, Nonce):
        return tuple.__new__(type(term), parts)
    if isinstance(term, dict):
        return FrozenDict(zip(term, parts))
    return FrozenList(parts) if isinstance(term, list) else term


def subterms(term: Any) -> Iterator[Any]:
    """The term and all that is inside it, encrypted or not."""
    yield term
    for part in parts_of(term):
        yield from subterms(part)


def written(term: Any) -> str:
    """A term for readers, such as `Hello({for Bob: Na, Alice})`."""
    inside = ", ".join(map(written, parts_of(term)))
    if isinstance(term, Nonce):
        return str(term.label)
    if isinstance(term, Encrypted):
        return f"{{for {term.owner}: {inside}}}"
    if isinstance(term, Message):
        return f"{type(term).__name__}({inside})"
    return f"[{inside}]" if inside else str(term)
