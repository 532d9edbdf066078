"""Measures how much of a login's state and verifier is random. This runs in the process of the student's shop.

A hash looks random whatever went into it, so values alone tell little. We therefore repeat a login with all that an
attacker could know held fixed: the clock, the module `random` and the answer's global variables. In place of the
operating system's random bytes it gets ours, of which we flip one bit at a time. A value that differs even without a
flip has a source that we don't know, and only its variety counts, so a hash of something guessable can then pass.
"""

from __future__ import annotations

import copy
import datetime
import importlib
import io
import math
import pickle
import pkgutil
import random
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, redirect_stdout, suppress
from itertools import zip_longest
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from dslab.services.student.launch import AnswerPickler
from dslab.sim.guard import FORBIDDEN_CALLS

from .client import Server

ENOUGH_BITS = 56  # far too few for real use, but 16 random characters must pass
_SAMPLES, _MOST_FLIPS = 64, 4096
_NOW = 1_800_000_000
_SOURCES = ("os.urandom", "random._urandom", "ssl.RAND_bytes")
_CLOCKS = [f"time.{clock}{unit}" for clock in ("time", "monotonic", "perf_counter") for unit in ("", "_ns")]


class _StoppedDatetime(datetime.datetime):
    @classmethod
    def now(cls, tz: Any = None) -> Any:
        return cls.fromtimestamp(_NOW, tz)

    @classmethod
    def utcnow(cls) -> Any:
        return cls.now()


class _SourcesByName(AnswerPickler):
    """Makes a copy look up again what the answer has imported with `from`, even if the grader has wrapped it."""

    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file)
        wrapped = [f"{owner.__name__}.{name}" for owner, name, topic in FORBIDDEN_CALLS if topic != "threading"]
        self._places = {id(pkgutil.resolve_name(place)): place for place in [*wrapped, *_SOURCES, *_CLOCKS]}

    def reducer_override(self, value: Any) -> Any:
        if place := self._places.get(id(value)):
            return pkgutil.resolve_name, (place.replace(".", ":"),)
        return super().reducer_override(value)


class _Logins:
    """Repeats a login, each time with a new copy of the student's functions."""

    def __init__(self, functions: list[Any], server: Server) -> None:
        self._functions, self._server = functions, server
        self._pickled = b""
        with suppress(Exception), io.BytesIO() as file:  # what can't be copied runs as it is
            _SourcesByName(file).dump(functions)
            self._pickled = file.getvalue()
        self._source, self._flip = random.Random(), -1
        self.bits_drawn = 0

    def urandom(self, size: int) -> bytes:
        """Returns the next bytes for the current login."""
        bits = self._source.getrandbits(8 * size)
        if 0 <= self._flip - self.bits_drawn < 8 * size:
            bits ^= 1 << (self._flip - self.bits_drawn)
        self.bits_drawn += 8 * size
        return bits.to_bytes(size)

    def run(self, seed: int = 0, flip: int = -1) -> dict[str, str]:
        """Returns the state and the verifier that come from these random bits, with bit number `flip` inverted."""
        login, callback = pickle.loads(self._pickled) if self._pickled else self._functions
        random.seed(0)
        self._source, self._flip, self.bits_drawn = random.Random(seed), flip, 0
        session: dict[str, Any] = {}
        server: Any = copy.copy(self._server)
        query = dict(parse_qsl(urlsplit(login(session, server)).query))
        values = {"state": query.get("state", ""), "verifier": query.get("code_challenge", "")}
        server.get_tokens = lambda code, verifier=None: values.update(verifier=str(verifier))
        with suppress(Exception):  # it gets no tokens; other trials judge what it does then
            callback(session, server, {"state": values["state"], "iss": server.issuer, "code": "code"})
        return values


@contextmanager
def _controlled(urandom: Callable[[int], bytes]) -> Iterator[None]:
    """Stops the clocks, and replaces the operating system's random bytes."""
    replacements: dict[str, Any] = {"datetime.datetime": _StoppedDatetime}
    replacements.update(dict.fromkeys(_SOURCES, urandom))
    replacements.update(dict.fromkeys(_CLOCKS, lambda: _NOW))
    with ExitStack() as stack, redirect_stdout(io.StringIO()):
        stack.callback(random.setstate, random.getstate())
        for place, replacement in replacements.items():
            module_name, name = place.split(".")
            module = importlib.import_module(module_name)
            stack.callback(setattr, module, name, getattr(module, name))
            setattr(module, name, replacement)
        yield


def weaknesses(login: Any, callback: Any, server: Server) -> dict[str, str]:
    """Maps "state" and "verifier", if they are weak, to "predictable", "few" or "dependent"."""
    logins = _Logins([login, callback], server)
    with _controlled(logins.urandom):
        samples = [logins.run(seed) for seed in range(_SAMPLES)]
        repeated = logins.run()
        found = {name: _lack_of_variety([sample[name] for sample in samples]) for name in repeated}
        repeatable = {name: value for name, value in repeated.items() if value == samples[0][name] and not found[name]}
        if repeatable:
            found.update(_lack_of_bits(logins, repeatable))
    return {name: weakness for name, weakness in found.items() if weakness}


def _lack_of_variety(values: Sequence[str]) -> str:
    if len(set(values)) == 1:
        return "predictable"
    most_bits = sum(math.log2(len(set(characters))) for characters in zip_longest(*values))
    return "few" if most_bits < ENOUGH_BITS or len(set(values)) < len(values) else ""


def _lack_of_bits(logins: _Logins, values: dict[str, str]) -> dict[str, str]:
    """Each value of the latest login needs enough random bits that change it, and don't change the other."""
    used: Counter[str] = Counter()
    own: Counter[str] = Counter()
    flips = random.Random(0).sample(range(logins.bits_drawn), min(logins.bits_drawn, _MOST_FLIPS))
    for count, flip in enumerate(flips, 1):
        flipped = logins.run(flip=flip)
        changed = [name for name in values if flipped[name] != values[name]]
        used.update(changed)
        if len(changed) == 1:
            own.update(changed)
        if count == _MOST_FLIPS or all(own[name] >= ENOUGH_BITS for name in values):
            return {}
    return {name: "few" for name in values if used[name] < ENOUGH_BITS} or {"verifier": "dependent"}
