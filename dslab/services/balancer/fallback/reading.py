"""Reads a configuration for the stand-in. It calls a line a mistake only if HAProxy refuses it too."""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from dslab.services.balancer.configuration import SECTIONS, ConfigurationError, Line, lines_of, prepared, variable

from .harmless import SERVER_OPTIONS, is_harmless
from .health import PageCheck
from .routing import Routing
from .words import LARGEST, UNITS, UnknownLineError, arguments, count, mistake, seconds, unknown

__all__ = ["Section", "ServerLine", "UnknownLineError", "backend_of", "read"]

_RULES = ("roundrobin", "static-rr", "leastconn", "source", "first", "random")
_TIMEOUTS = ("connect", "client", "server", "check", "queue", "http-request", "tunnel",
             "http-keep-alive", "client-fin", "server-fin", "tarpit")  # nothing here waits for the last four
_TIMES = ("inter", "fastinter", "downinter")
_COUNTS = {"fall": (1, LARGEST), "rise": (1, LARGEST), "maxconn": (0, LARGEST), "weight": (0, 256)}
_FLAGS = ("check", "backup", "no-check", "no-backup", "disabled")
_RETRYABLE = ("conn-failure", "empty-response", "junk-response", "response-timeout", "0rtt-rejected",
              "500", "502", "503", "504")
_RETRY_ON = (*_RETRYABLE, "401", "403", "404", "408", "425", "501", "all-retryable-errors")


@dataclass
class ServerLine:
    """What `server` and `default-server` say about a server, under HAProxy's names. Times are in seconds."""

    name: str = ""
    address: str = ""
    check: bool = False
    backup: bool = False
    inter: float = 2.0
    fastinter: float = 0.0
    downinter: float = 0.0
    fall: int = 3
    rise: int = 2
    maxconn: int = 0
    weight: int = 1
    disabled: bool = False


@dataclass
class Section:
    """One section, with what it inherits from `defaults`. `line` is its heading."""

    line: Line
    http: bool = False
    bound: bool = False
    default_backend: Line | None = None
    balance: str = "roundrobin"  # HAProxy's default up to 3.2; from 3.3 on, that is `random`
    draws: int = 2
    retries: int = 3
    redispatch: int = 0  # at every so many retries; -1 is at the last, 0 is never
    retry_on: tuple[str, ...] = ("conn-failure",)
    allbackups: bool = False
    maxconn: int = 0
    httpchk: bool = False
    page_check: PageCheck | None = None
    inherited_check: PageCheck | None = None
    routing: Routing = field(default_factory=Routing)
    timeouts: dict[str, float | None] = field(default_factory=dict)
    default_server: ServerLine = field(default_factory=ServerLine)
    servers: list[ServerLine] = field(default_factory=list)

    @property
    def name(self) -> str:
        return self.line.words[1]

    @property
    def check(self) -> PageCheck | None:
        """What its health checks ask for; None if they only connect."""
        return (self.page_check or self.inherited_check) if self.httpchk else None

    @property
    def is_frontend(self) -> bool:
        return self.line.section in ("frontend", "listen")

    @property
    def is_backend(self) -> bool:
        return self.line.section in ("backend", "listen")


def _mode(section: Section, line: Line) -> None:
    if (mode := arguments(line, 1)[0]) not in ("http", "tcp"):
        unknown(line, mode, ["http", "tcp"])
    section.http = mode == "http"


def _timeout(section: Section, line: Line) -> None:
    name, time = arguments(line, 2)
    if name not in _TIMEOUTS:
        unknown(line, name, _TIMEOUTS)
    section.timeouts[name] = seconds(line, f"timeout {name}", time) or None


def _balance(section: Section, line: Line) -> None:
    rule, section.draws = arguments(line, 1)[0] or "roundrobin", 2
    if found := re.fullmatch(r"random\((\d{1,3})\)", rule):
        rule, section.draws = "random", count(line, "random", found[1], 1)
    if rule not in _RULES:
        unknown(line, rule, () if rule.startswith("random") else _RULES)
    section.balance = "roundrobin" if rule == "static-rr" else rule


def _page_check(section: Section) -> PageCheck:
    section.page_check = section.page_check or PageCheck()
    return section.page_check


def _option(section: Section, line: Line) -> None:
    name, *rest = line.words[1:] or [""]
    if name == "httpchk":
        section.httpchk = True
        _page_check(section).read_option(line)
    elif name == "redispatch" and len(rest) <= 1:
        section.redispatch = -1 if rest in ([], ["-1"]) else count(line, name, rest[0])
    elif name == "allbackups" and not rest:
        section.allbackups = True
    elif name == "tcp-check" and not rest:
        section.httpchk = False
    else:
        unknown(line, name, ("httpchk", "redispatch", "httplog", "dontlognull", "forwardfor", "http-server-close"))


def _no(section: Section, line: Line) -> None:
    if line.words[1:] == ["option", "redispatch"]:
        section.redispatch = 0
    elif line.words[1:] == ["option", "allbackups"]:
        section.allbackups = False
    else:
        unknown(line)


def _retry_on(section: Section, line: Line) -> None:
    if line.section == "frontend":
        mistake(line, "This line belongs in a `backend` section.")
    if (words := line.words[1:]) != ["none"] and not (words and set(words) <= set(_RETRY_ON)):
        unknown(line)
    section.retry_on = (*words, *(_RETRYABLE if "all-retryable-errors" in words else ()))


def _maxconn(section: Section, line: Line) -> None:
    section.maxconn = count(line, "maxconn", arguments(line, 1)[0] or mistake(line, "`maxconn` needs a number."))


def _retries(section: Section, line: Line) -> None:
    section.retries = count(line, "retries", arguments(line, 1)[0])


def _bind(section: Section, line: Line) -> None:
    arguments(line, 1)
    if not section.is_frontend:
        mistake(line, "This line belongs in a `frontend` section.")
    section.bound = True


def _default_backend(section: Section, line: Line) -> None:
    if not arguments(line, 1)[0]:
        mistake(line, "The backend name is missing.")
    if line.section == "backend" and line.words[1] == section.name:
        mistake(line, "This line belongs in a `frontend` section.")
    section.default_backend = line


def _set_options(server: ServerLine, line: Line, start: int) -> None:
    if line.section == "frontend":
        mistake(line, "This line belongs in a `backend` section.")
    words = iter(line.words[start:])
    for word in words:
        if word in _FLAGS:
            setattr(server, word.removeprefix("no-"), not word.startswith("no-"))
        elif word in _COUNTS:
            setattr(server, word, count(line, word, next(words, ""), *_COUNTS[word]))
        elif word in _TIMES:
            setattr(server, word, seconds(line, word, next(words, "")) or mistake(line, f"`{word}` cannot be 0."))
        elif word in SERVER_OPTIONS:
            if not re.fullmatch(SERVER_OPTIONS[word], next(words, "")):
                unknown(line)
        elif word in UNITS and word:
            mistake(line, "Write the duration without a space, as in `500ms`.")
        else:
            unknown(line, word, [*_FLAGS, *_COUNTS, *_TIMES])


def _server(section: Section, line: Line) -> None:
    if line.section == "defaults":
        mistake(line, "This line belongs in a `backend` section.")
    server = replace(section.default_server, name=_name(line), address=variable(line.words[2]))
    if any(other.name == server.name for other in section.servers):
        mistake(line, f"Another server is already called `{server.name}`.")
    _set_options(server, line, 3)
    section.servers.append(server)


_KEYWORDS: dict[str, Callable[[Section, Line], None]] = {
    "mode": _mode, "timeout": _timeout, "balance": _balance, "option": _option, "retries": _retries, "bind": _bind,
    "default_backend": _default_backend, "server": _server, "no": _no, "retry-on": _retry_on, "maxconn": _maxconn,
    "http-check": lambda section, line: _page_check(section).read_step(line),
    **dict.fromkeys(["acl", "use_backend", "http-request", "redirect"], lambda one, line: one.routing.read(line)),
    **dict.fromkeys(["stats", "monitor-uri"], lambda section, line: section.routing.read_page(line)),
    "default-server": lambda section, line: _set_options(section.default_server, line, 1),
}  # fmt: skip


def _name(line: Line) -> str:
    if not re.fullmatch(r"[A-Za-z0-9_.:-]+", name := "".join(line.words[1:2])):
        mistake(line, f"`{line.words[0]}` needs a name made up of letters and digits.")
    return name


def _opened(line: Line, before: list[Section]) -> Section:
    """The section that this heading begins."""
    defaults = [one for one in before if one.line.section == "defaults"]
    if line.words[2:3] == ["from"] and line.section != "global":
        defaults = [one for one in defaults if one.line.words[1:2] == arguments(line, 3)[2:]] or unknown(line)
    else:
        arguments(line, 0 if line.section == "global" else 1)
        if line.section in ("global", "defaults"):
            return Section(line)
    section, name = copy.deepcopy(defaults[-1]) if defaults else Section(line), _name(line)
    section = replace(section, line=line, page_check=None, inherited_check=section.check)
    for one in before:
        if ((one.is_frontend and section.is_frontend) or (one.is_backend and section.is_backend)) and one.name == name:
            mistake(line, f"Another section is already called `{name}`.")
    return section


def backend_of(frontend: Section, sections: list[Section], line: Line | None = None) -> Section | None:
    """The section whose servers get a frontend's requests: the one that this `use_backend` line names, or the usual."""
    if (line := line or frontend.default_backend) is None:
        return frontend if frontend.is_backend else None
    found = [one for one in sections if one.is_backend and one.name == line.words[1] and one is not frontend]
    if not found:
        mistake(line, f"There is no backend called {line.words[1]}.")
    if frontend.http and not found[0].http:
        mistake(line, f"This frontend has `mode http`, so the backend {line.words[1]} needs that line too.")
    return found[0]


def _check_routes(section: Section, sections: list[Section]) -> None:
    switches = [line for _, line in section.routing.backends]
    if section.is_frontend:
        for line in [None, *switches]:
            backend_of(section, sections, line)
    if switches and section.routing.reads_http and not section.http:
        unknown(switches[0])
    for name, line in section.routing.headers_read.items():  # the stand-in does not really change headers
        if name.startswith("x-") or any(name in one.routing.headers_changed for one in sections):
            unknown(line)


def read(text: str, addresses: Mapping[str, str]) -> list[Section]:
    """The frontends and backends of a configuration. `addresses` has the values of `$S1` and the others.

    Raises:
        ConfigurationError: a line has a mistake, or is one that the stand-in does not know (UnknownLineError).
    """
    sections: list[Section] = []
    for line in lines_of(prepared(text)):
        keyword = line.words[0]
        if keyword in SECTIONS:
            sections.append(_opened(line, sections))
        elif is_harmless(line):
            continue
        elif keyword in ("check", "inter", "fall", "rise", "weight"):
            mistake(line, f"`{keyword}` belongs on a `server` or `default-server` line.")
        elif keyword not in _KEYWORDS or (line.section == "global" and keyword in ("stats", "no")):
            unknown(line, keyword, [*SECTIONS, *_KEYWORDS])
        elif line.section in ("", "global"):
            mistake(line, "This line belongs in a section such as `defaults`, `frontend` or `backend`.")
        elif keyword == "server" and variable(line.words[2]) not in addresses:
            mistake(line, f"There is no server at {line.words[2]}.")
        else:
            _KEYWORDS[keyword](sections[-1], line)
    sections = [one for one in sections if one.is_frontend or one.is_backend]
    if not any(one.bound for one in sections):
        raise ConfigurationError('No section listens for clients. A frontend needs the line `bind "$SHOP"`.')
    for section in sections:
        _check_routes(section, sections)
        for server in section.servers:
            server.address = addresses[server.address]
    return sections
