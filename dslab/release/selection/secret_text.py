"""Finds a course's solutions, hidden checks and reserved problems in other texts.

Texts are compared by their shingles, the runs of six words (Broder, "On the resemblance and containment of documents",
1997). A shingle that a lesson shows to students is no secret.
"""

from __future__ import annotations

import copy
import hashlib
import re
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from dslab.release.files import names_below
from dslab.release.selection.unpacking import readings_of, words_in

Shingles = set[tuple[bytes, ...]]

WIDTH = 6  # words
ENOUGH = 12  # shingles of one secret, which is about two lines; a shorter secret must be there whole
SOLUTION, HIDDEN = "the solution", "the hidden check"

_CHUNK = 1_000_000  # bytes that are split into words at a time
_LAYOUT = b"# \t\r\n"
_HEADER = re.compile(rb"\n([# \t]*%%(?!\w).*)")  # also one that is commented out
_REGION = re.compile(rb"BEGIN (SOLUTION|HIDDEN TESTS|MARK SCHEME)(.*?)(?:END \1|\Z)", re.DOTALL)
_STUB = re.compile(rb"(?:###|//) STUB(.*)")


class Secret(NamedTuple):
    """A text that students must not read, and the file and line where it stands."""

    kind: str
    place: str
    text: bytes
    shingles: Shingles


def _shingles(words: bytes) -> Iterator[tuple[bytes, ...]]:
    split = words.split()
    return zip(*(split[offset:] for offset in range(WIDTH)))


def _passages(name: str, text: bytes) -> Iterator[tuple[str, int, bytes]]:
    """Yield the kind, line and text of each passage of a source. The kind is "" for what students see."""
    if name.endswith("/answers.md") or name.startswith("source/explanations/"):
        yield "the explanation of a model answer", 1, text
    if not name.endswith(".py"):
        return
    before, *cells = _HEADER.split(b"\n" + text)
    line = before.count(b"\n") + 1
    for header, body in zip(cells[::2], cells[1::2]):
        tags = re.findall(rb"[\w-]+", header.partition(b"tags")[2].partition(b"]")[0])
        if b"hidden" in tags:
            yield HIDDEN, line, body
        elif b"solution" in tags:
            yield "the reserved problem" if b"problem" in tags else "the instructor's cell", line, body
        elif b"mutant" not in tags:
            if b"off" not in tags:
                yield "", line, _REGION.sub(lambda region: b"\n".join(_STUB.findall(region[2])), body)
            solved = _STUB.sub(b"", body)
            if regions := _REGION.findall(solved):
                kind = SOLUTION if regions[0][0] == b"SOLUTION" else HIDDEN
                yield kind, line, _REGION.sub(rb"\2", solved)
                if len(words_in(alone := b"".join(inside for _, inside in regions)).split()) > WIDTH + 2:
                    yield kind, line, alone
        line += body.count(b"\n") + 1


def checks_and_other_cells(name: str, source: bytes) -> tuple[list[str], list[str]]:
    """Return a source's hidden checks, and the cells that students see or answer."""
    passages = [(kind, text.decode(errors="replace")) for kind, _, text in _passages(name, source)]
    hidden_checks = [text for kind, text in passages if kind == HIDDEN]
    other_cells = [text for kind, text in passages if kind in ("", SOLUTION)]
    return hidden_checks, other_cells


class Secrets:
    """The secrets of all sources in a folder of notebooks, also of those that the course omits.

    Attributes:
        in_package: the shingles that the package has too, since it runs the protocols that students write.
        repeated: by the source that has it, a sentence on a visible cell that repeats a secret sign for sign.
    """

    def __init__(self, sources: tuple[tuple[str, bytes], ...]) -> None:
        self._found: dict[bytes, Shingles] = {}  # by the digest of the text that was searched
        self._secrets: list[Secret] = []
        self.in_package: Shingles = set()
        self.repeated: dict[str, str] = {}
        shown = {}
        for name, source in sources:
            for kind, line, text in _passages(name, source):
                if kind:
                    shingles = {words for words in _shingles(words_in(text)) if not b"".join(words).isdigit()}
                    self._secrets.append(Secret(kind, f"notebooks/{name}:{line}", text, shingles))
                else:
                    shown[f"notebooks/{name}", line] = text
        self._all: Shingles = set().union(*(secret.shingles for secret in self._secrets))
        self._all -= self._search(b"\n".join(shown.values()))
        for secret in self._secrets:
            if secret.shingles and secret.shingles.isdisjoint(self._all):
                self._find_repeats(secret, shown)
            secret.shingles.intersection_update(self._all)

    def _find_repeats(self, secret: Secret, shown: dict[tuple[str, int], bytes]) -> None:
        signs = secret.text.translate(None, _LAYOUT)
        for (name, line), text in shown.items():
            if signs in text.translate(None, _LAYOUT) and secret.place != f"{name}:{line}":
                self.repeated[name] = f"its cell at line {line} shows {secret.kind} from {secret.place}"

    def shingles_in(self, text: bytes) -> Shingles:
        """Return the secret shingles that a text has."""
        digest = hashlib.sha256(text).digest()
        if digest not in self._found:
            self._found[digest] = self._search(text)
        return self._found[digest]

    def _search(self, text: bytes) -> Shingles:
        found: Shingles = set()
        for words in readings_of(text) if self._all else ():
            for start in range(0, len(words), _CHUNK):
                chunk = words[start : start + _CHUNK + 1000]
                if chunk.strip(b" 0123456789"):  # numbers alone are no secret, and large tables have little else
                    found |= self._all.intersection(_shingles(chunk))
        return found

    def quoted(self, found: Shingles) -> str:
        """Name a secret of which these shingles tell more than the package does, or return ""."""
        found = found - self.in_package
        for secret in self._secrets if found else ():
            if (common := found & secret.shingles) and len(common) >= min(ENOUGH, len(secret.shingles)):
                return _reason(secret, common)
        return ""

    def copied(self, found: Shingles, *, solutions: bool = True) -> str:
        """Name a secret that is whole among these shingles, or return ""."""
        for secret in self._secrets if found else ():
            if len(secret.shingles) > 1 and secret.shingles <= found and (solutions or secret.kind != SOLUTION):
                return _reason(secret, secret.shingles)
        return ""


_last_secrets = lru_cache(maxsize=1)(Secrets)


def secrets_in(notebooks: Path) -> Secrets:
    """Read the secrets of a folder of notebooks. While its sources stay the same, no text is searched twice."""
    names = [name for name in names_below(notebooks, "source") if not name.startswith("source/kept/")]
    secrets = copy.copy(_last_secrets(tuple((name, (notebooks / name).read_bytes()) for name in names)))
    secrets.in_package = set()
    return secrets


def _reason(secret: Secret, common: Shingles) -> str:
    return f'it contains {secret.kind} from {secret.place}, including the words "{b" ".join(max(common)).decode()}"'
