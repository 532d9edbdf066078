"""Writes a recorded request or reply for a narrow column: one decoded parameter in each line.

Of the headers, only those that OAuth uses are shown. Long random values keep their beginning and their end.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from http.client import responses
from urllib.parse import parse_qsl

from dslab.services.web import Exchange
from dslab.services.web.page import Page
from dslab.view.words import shorten

LONGEST_TEXT = 2000
_RANDOM_VALUE = re.compile(r"[\w+-]{30,}[\w.+/=-]*")


def request_text(exchange: Exchange) -> str:
    """Returns the method, address, credentials and body of a request."""
    lines = _address_lines(exchange.method, exchange.url)
    if "authorization" in exchange.headers:
        lines.append(f"Authorization: {exchange.headers['authorization']}")
    body = exchange.body.decode(errors="replace")
    lines += ["", *(_parameter_lines("", body) if exchange.form else [body])]
    return _abbreviate(lines)


def reply_text(exchange: Exchange) -> str:
    """Returns the status of a reply, with its redirect, its JSON or the text of its page."""
    lines = [f"{exchange.status} {responses.get(exchange.status, '')}"]
    headers = dict(exchange.reply.headers)
    if "www-authenticate" in headers:
        lines.append(f"WWW-Authenticate: {headers['www-authenticate']}")
    if exchange.location:
        lines += _address_lines("Location:", headers["location"])
    elif exchange.json:
        members = [f"{json.dumps(name)}: {json.dumps(value)}" for name, value in exchange.json.items()]
        lines += ["", "{" + ",\n ".join(members) + "}"]
    else:
        lines += ["", Page(exchange.text).text]
    return _abbreviate(lines)


def _address_lines(label: str, address: str) -> list[str]:
    path, _, query = address.partition("?")
    return [f"{label} {path}", *_parameter_lines("?", query)]


def _parameter_lines(prefix: str, encoded: str) -> list[str]:
    pairs = parse_qsl(encoded, keep_blank_values=True)
    return [f"{'&' if index else prefix}{name}={value}" for index, (name, value) in enumerate(pairs)]


def _abbreviate(lines: Iterable[str]) -> str:
    text = _RANDOM_VALUE.sub(lambda value: f"{value[0][:4]}…{value[0][-4:]}", "\n".join(lines))
    return shorten(text.strip(), LONGEST_TEXT)
