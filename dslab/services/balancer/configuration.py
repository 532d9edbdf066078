"""Prepares a student's HAProxy configuration, so that it does the same in a notebook as in the grader's sandbox.

This is for clear messages and equal results. Safety does not rest on it: the sandbox holds for any text.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from dslab.live.keeper import ServiceError

LONGEST = 20_000  # characters
SECTIONS = ("global", "defaults", "frontend", "backend", "listen")

# The course starts the process itself, as an ordinary user and without a system log.
_ABOUT_THE_PROCESS = re.compile(
    r"(chroot|user|group|uid|gid|daemon|master-worker|pidfile|nbthread|thread-groups?|cpu-map|maxconn|ulimit-n|quiet"
    r"|zero-warning|stats (socket|timeout|maxconn)|ca-base|crt-base|ssl-default-\S+)( |$)"
)
_WITHOUT_EFFECT = re.compile(r"log |errorfile \d+ /etc/haproxy/errors/\d+\.http$")
_NEEDS_MORE = re.compile(
    r"(lua-\S+|program|(option )?external-check|errorfile|server-state-file|resolvers|peers|mailers|ring|log-forward"
    r"|source|dispatch|server-template|(pre|re|un)?setenv)( |$)|.* (-f|file|lf-file|errorfile|crt|ca-file) "
    r"|(default-)?server .*\b(?<!init-)(source|addr|port|agent-port|socks4) |(http|tcp)-check connect .*\b(addr|port) ",
    re.DOTALL,
)
_PIECE = re.compile(r"""'[^']*'|"(?:\\.|[^"\\])*"|(?:\\.?|[^ \t\r'"#\\])+""")
_WORD = re.compile(rf"""(?>{_PIECE.pattern})++|#.*|['"]""")
_ESCAPE = re.compile(r"""\\([ #\\'"trn]|x[0-9a-fA-F]{2})""")


class ConfigurationError(ServiceError):
    """A configuration can't be used; the text says which line, and why."""

    def __init__(self, text: str, line: Line | None = None) -> None:
        super().__init__(text)
        self.line = line


class Line(NamedTuple):
    """A line that is neither empty nor a comment. `section` is one of SECTIONS, or "" before the first."""

    number: int
    text: str
    words: list[str]
    section: str

    def says(self, sentence: str) -> str:
        """A message about this line."""
        return f"Line {self.number} of the configuration, `{self.text[:100]}`: {sentence}"


def lines_of(text: str) -> Iterator[Line]:
    """The lines of a configuration, split into words.

    Raises:
        ConfigurationError: a line can't be split.
    """
    section = ""
    for number, line in enumerate(text.split("\n"), 1):
        unread = Line(number, line.strip().encode(errors="replace").decode(), [], section)
        written = [word for word in _WORD.findall(line) if not word.startswith("#")]
        if "'" in written or '"' in written:
            raise ConfigurationError(unread.says("A closing quotation mark is missing."))
        if not "".join(written).replace("\t", "").isprintable():
            raise ConfigurationError(unread.says("This line contains an invisible character. Retype it."))
        if words := [_PIECE.sub(_meant, word) for word in written]:
            section = words[0] if words[0] in SECTIONS else section
            yield unread._replace(words=words, section=section)


def _meant(piece: re.Match[str]) -> str:
    """A piece of a word without its quotation marks. A backslash stays unless HAProxy knows what follows it."""
    def character(escape: re.Match[str]) -> str:
        name = escape[1]
        return chr(int(name[1:], 16)) if name[1:] else {"t": "\t", "r": "\r", "n": "\n"}.get(name, name)

    text = piece[0]
    return text[1:-1] if text[0] == "'" else _ESCAPE.sub(character, text[1:-1] if text[0] == '"' else text)


def variable(word: str) -> str:
    """The name in `$S1` or `${S1}`; "" for any other word."""
    found = re.fullmatch(r"\$(\w+)|\$\{(\w+)\}", word)
    return found[1] or found[2] if found else ""


def prepared(text: str) -> str:
    """The configuration with empty lines in place of those about HAProxy's own process and its log.

    Raises:
        ConfigurationError: a line needs a file, a program or an address that the exercise does not give.
    """
    if len(text) > LONGEST:
        raise ConfigurationError(f"The configuration is too long. The limit is {LONGEST:,} characters.")
    kept = text.encode(errors="replace").decode().rstrip().split("\n")
    bound = False
    for line in lines_of(text):
        words, joined = line.words, " ".join(line.words)
        if _WITHOUT_EFFECT.match(joined) or (line.section == "global" and _ABOUT_THE_PROCESS.match(joined)):
            kept[line.number - 1] = ""
        elif _NEEDS_MORE.match(joined):
            raise ConfigurationError(line.says("In this lab, the load balancer cannot use files, other programs or "
                                               "other addresses. Remove them from the configuration."))
        elif words[0] == "bind":
            if bound or [variable(word) for word in words[1:2]] != ["SHOP"]:
                raise ConfigurationError(line.says("In this lab, the load balancer has only one address. Write `bind "
                                                   '"$SHOP"` once, and no other `bind` line.'))
            if line.section == "backend":  # HAProxy would only warn, and nothing would listen
                raise ConfigurationError(line.says("This line belongs in a `frontend` section."))
            bound = True
        elif words[0] == "server" and not re.fullmatch(r"S\d+", variable("".join(words[2:3]))):
            raise ConfigurationError(line.says("A server needs a name and one of the given addresses, as in "
                                               '`server s1 "$S1"`.'))
    return "\n".join(kept) + "\n"
