"""What a health check asks for, and which replies pass it: `option httpchk` and the lines `http-check`."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import NamedTuple

from dslab.services.balancer.configuration import Line

from .harmless import FORMAT, HEADER, joined
from .words import arguments, mistake, pattern, unknown

_SEND = rf"( meth [A-Z]+| uri \S+| ver HTTP/1\.[01]| hdr {HEADER} {FORMAT}| comment \S+)*"
_STEPS = ("connect", "send", "expect")


class _Expectation(NamedTuple):
    in_body: bool  # or else in the status
    pattern: re.Pattern[str]
    negated: bool = False


@dataclass
class PageCheck:
    """The lines about the check in one section. They replace all such lines of `defaults`, as in HAProxy."""

    parts: dict[str, str] | None = None  # of the request; a later line replaces those that it names
    has_option: bool = False
    expectations: list[_Expectation] = field(default_factory=list)
    step: int = -1  # the last of _STEPS that was read

    @property
    def request(self) -> bytes:
        """Without `option httpchk` or `http-check send` in its section, a check waits without having asked."""
        if self.parts is None:
            return b""
        parts = {"meth": "OPTIONS", "uri": "/", "ver": "HTTP/1.0", **self.parts}
        return "{meth} {uri} {ver}\r\n\r\n".format_map(parts).encode()

    @property
    def reads_body(self) -> bool:
        """Whether a check must wait for more than the head of the reply."""
        return any(one.in_body for one in self.expectations) and not self.request.startswith(b"HEAD ")

    def result(self, status: str, body: str) -> str:
        """HAProxy's name for the result of a check that got this reply."""
        for one in self.expectations or [_Expectation(False, re.compile("^[23]"))]:
            text = body if one.in_body else status
            if not text or bool(one.pattern.search(text)) == one.negated:
                return "L7RSP" if one.in_body else "L7STS"
        return "L7OK"

    def read_option(self, line: Line) -> None:
        """Reads `option httpchk`."""
        _, first, second, version = arguments(line, 4)
        version = version.partition("\r\n")[0]  # headers may follow
        if version not in ("", "HTTP/1.0", "HTTP/1.1") or (self.has_option and self.step >= 0):
            unknown(line)
        self.parts, self.has_option = None if self.has_option else self.parts, True  # a second one replaces the first
        method, uri = (first, second) if second else ("", first)
        self._ask([("meth", method), ("uri", uri), ("ver", version)])

    def _ask(self, parts: list[tuple[str, str]]) -> None:
        self.parts = (self.parts or {}) | {name: value for name, value in parts if value}

    def read_step(self, line: Line) -> None:
        """Reads `http-check`. The stand-in knows checks of one connection."""
        name, words = "".join(line.words[1:2]), line.words[2:]
        if name not in _STEPS or (name != "expect" and _STEPS.index(name) <= self.step):
            unknown(line, name, _STEPS)
        self.step = _STEPS.index(name)
        if name == "expect":
            self.expectations.append(_expectation(line, words))
        elif name == "send" and re.fullmatch(_SEND, joined(["", *words])):
            self._ask(re.findall(r" (meth|uri|ver|hdr \S+|comment) (\S+)", joined(["", *words])))
        elif words or name == "send":
            unknown(line)


def _expectation(line: Line, words: list[str]) -> _Expectation:
    negated = "".join(words).startswith("!")
    *before, wanted = words or [""]
    kind = " ".join(before).removeprefix("!").strip()
    if kind == "status":
        return _Expectation(False, re.compile("|".join(_statuses(line, wanted))), negated)
    if kind not in ("rstatus", "string", "rstring") or not wanted:
        unknown(line)
    return _Expectation(kind != "rstatus", pattern(line, re.escape(wanted) if kind == "string" else wanted), negated)


def _statuses(line: Line, text: str) -> list[str]:
    if re.search(r"[^0-9,-]", text):
        mistake(line, "`status` requires status codes, such as `200` or `200-399`.")
    ranges = [part.split("-") for part in text.split(",")]
    if not re.fullmatch(r"\d{3}(-\d{3})?(,\d{3}(-\d{3})?)*", text) or any(one[0] > one[-1] for one in ranges):
        unknown(line)
    return [f"{status:03}" for one in ranges for status in range(int(one[0]), int(one[-1]) + 1)]
