"""Where a request goes: `acl`, `use_backend`, and the rules with which the balancer answers a request itself."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from dslab.services.balancer.configuration import Line

from .harmless import FORMAT, HEADER_CHANGE, joined
from .words import arguments, count, mistake, pattern, unknown

_MATCHES = {"str": "^{}$", "beg": "^{}", "end": "{}$", "sub": "{}", "dom": "(^|[./?:]){}($|[./?:])", "reg": "{}"}
_PREDEFINED = {"TRUE": "always_true", "FALSE": "always_false", "LOCALHOST": "src 127.0.0.0/8",
               "METH_GET": "method GET HEAD", "METH_HEAD": "method HEAD", "METH_POST": "method POST",
               "METH_OPTIONS": "method OPTIONS", "METH_PUT": "method PUT", "METH_DELETE": "method DELETE"}
_CONSTANTS = {"always_true": True, "always_false": False, "ssl_fc": False}
_CRITERION = re.compile(r"(path|url|method)(?:_(beg|end|sub|reg))?|"
                        r"(?:hdr(?:_(beg|end|sub|dom|reg))?|req\.hdr)\(([\w-]+)\)")
_DENIALS = ("200", "400", "401", "403", "404", "405", "408", "410", "429", "500", "502", "503", "504")


class Request(NamedTuple):
    """The head of a request, and the client's IP address."""

    head: str
    source: ipaddress.IPv4Address

    def values(self, name: str) -> list[str]:
        """Of "method", "url", "path", or a header such as "host:"."""
        first, *headers = self.head.partition("\r\n\r\n")[0].split("\r\n")
        method, url, *_ = [*first.split(" "), ""]
        if name.endswith(":"):
            return [value.strip() for one in headers if one.lower().startswith(name)
                    for value in one[len(name):].split(",")]
        return [{"method": method, "url": url, "path": url.partition("?")[0]}[name]]


Test = Callable[[Request], bool]
Reply = tuple[int, str]  # status and text


@dataclass
class Routing:
    """The rules of one section, each with the test that a request must pass."""

    acls: dict[str, list[Test]] = field(default_factory=dict)
    rules: list[tuple[Test, Reply | None]] = field(default_factory=list)  # None lets the request pass
    pages: list[tuple[Test, Reply]] = field(default_factory=list)  # they come after the rules
    backends: list[tuple[Test, Line]] = field(default_factory=list)
    reads_http: bool = False
    headers_read: dict[str, Line] = field(default_factory=dict)
    headers_changed: set[str] = field(default_factory=set)

    def own_reply(self, request: Request) -> Reply | None:
        """What the balancer answers without asking a server."""
        return (next((reply for test, reply in self.rules if test(request)), None)
                or next((reply for test, reply in self.pages if test(request)), None))

    def read(self, line: Line) -> None:
        """Reads `acl`, `use_backend`, `http-request` or `redirect`."""
        keyword, *words = line.words
        if line.section == "defaults" or not words:
            unknown(line)
        if keyword == "acl":
            if not re.fullmatch(r"(?!or$)[\w.:-]+", words[0], re.ASCII | re.IGNORECASE):
                unknown(line)
            self.acls.setdefault(words[0], []).append(self._test(line, words[1:]))
            return
        end = next((place for place, word in enumerate(words) if word in ("if", "unless")), len(words))
        words, test = words[:end], self._condition(line, words[end:])
        if keyword == "use_backend":
            if line.section == "backend":
                mistake(line, "This line belongs in a `frontend` section.")
            if len(words) != 1 or "%" in words[0]:
                unknown(line)
            self.backends.append((test, line))
        elif keyword == "redirect":
            self.pages.append((test, _reply(line, line.words[:end + 1])))
        elif re.fullmatch(HEADER_CHANGE, re.sub(r"%\[(req\.)?hdr\([\w-]+\)\]", "_", joined(words))):
            self.headers_changed.add(words[1].lower())
        else:
            self.rules.append((test, None if words == ["allow"] else _reply(line, words)))

    def read_page(self, line: Line) -> None:
        """Reads `stats uri` or `monitor-uri`. No request for such a page reaches a server."""
        monitor = line.words[0] == "monitor-uri"
        *before, uri = arguments(line, 1 if monitor else 2)
        if before not in ([], ["uri"]) or not uri.startswith("/"):
            unknown(line)
        if not monitor or line.section != "backend":
            test = self._test(line, ["url" if monitor else "url_beg", uri])
            self.pages.append((test, (200, "This page is empty, because this load balancer is not HAProxy.")))

    def _condition(self, line: Line, words: list[str]) -> Test:
        """`words` begin with `if` or `unless`. Without any, every request passes."""
        choices: list[list[tuple[list[Test], bool]]] = [[]]
        rest, negated = iter(words[1:]), False
        for word in rest:
            name = word.lstrip("!")
            negated ^= (len(word) - len(name)) % 2 == 1
            if word.lower() in ("or", "||"):
                choices.append([])
            elif name:
                inside = list(iter(lambda: next(rest, None) or unknown(line), "}")) if name == "{" else None
                choices[-1].append((self._acl(line, name) if inside is None else [self._test(line, inside)], negated))
                negated = False
        if words and not all(choices):
            unknown(line)
        return lambda request: (words[:1] == ["unless"]) != any(
            all(any(test(request) for test in tests) != opposite for tests, opposite in terms) for terms in choices)

    def _acl(self, line: Line, name: str) -> list[Test]:
        if name in self.acls:
            return self.acls[name]
        if name in _PREDEFINED:
            return [self._test(line, _PREDEFINED[name].split())]
        if name.isupper():  # HAProxy predefines more
            unknown(line)
        mistake(line, f"No earlier `acl` line in this section defines `{name}`.")

    def _test(self, line: Line, words: list[str]) -> Test:
        criterion, *values = words or [""]
        if criterion in _CONSTANTS and not values:
            return lambda _: _CONSTANTS[criterion]
        if criterion == "src":
            try:
                networks = [ipaddress.ip_network(value, strict=False) for value in values]
            except ValueError:
                unknown(line)
            return lambda request: any(request.source in network for network in networks)
        found = _CRITERION.fullmatch(criterion) or unknown(line)
        name, match, flags = found[1] or f"{found[4].lower()}:", found[2] or found[3] or "str", 0
        while values[:1] == ["-i"] or (values[:1] == ["-m"] and values[1:] and match == "str" and name != "method"):
            flags, match, values = (re.I, match, values[1:]) if values[0] == "-i" else (flags, values[1], values[2:])
        if match not in _MATCHES or not values or values[0].startswith("-") or criterion.startswith("method_"):
            unknown(line)
        self.reads_http = True
        if found[4]:
            self.headers_read[found[4].lower()] = line
        patterns = [pattern(line, _MATCHES[match].format(value if match == "reg" else re.escape(value)), flags)
                    for value in values]
        return lambda request: any(one.search(value) for one in patterns for value in request.values(name))


def _reply(line: Line, words: list[str]) -> Reply:
    if found := re.fullmatch(rf"redirect (scheme|location|prefix) {FORMAT}( code (?P<code>30[12378]))?", joined(words)):
        return int(found["code"] or 302), ""
    if found := re.fullmatch(rf"deny( deny_status ({'|'.join(_DENIALS)}))?", joined(words)):
        return int(found[2] or 403), ""
    given = dict(zip(words[1::2], words[2::2]))
    if len(words) % 2 and words[0] == "return" and given.keys() - {"status"} in (set(), {"content-type", "string"}):
        return count(line, "status", given.get("status", "200"), 200, 599), given.get("string", "")
    unknown(line)
