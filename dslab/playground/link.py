"""A run as a short text: `dslab1.BODY.CRC`, where BODY is compressed JSON. It is data, and nothing in it is run."""

from __future__ import annotations

import json
import re
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from contextlib import suppress
from dataclasses import asdict
from urllib.parse import unquote

from dslab.common import limits
from dslab.sim import DslabError, NodeError, Simulation

from .setups import Position, Setup

DAMAGED = "This link is damaged or incomplete: ask for it again and copy all of it."
TOO_LARGE = "This run is too large for a link, so share it with “Save as a page”."
_WRAPPING = re.compile(r"=\r?\n|[\s>\u00ad\u200b]")      # what mail programs put into a long line


class LinkError(DslabError):
    """A link cannot be made or opened. One sentence says why."""


def encode(positions: list[Position], digest: str) -> str:
    """Writes the link of one or two runs. Raises LinkError where `decode` would refuse it."""
    if not all(isinstance(position.setup.protocol, str) for position in positions):
        raise LinkError("A link cannot contain code, so share a run of your own system with “Save as a page”.")
    runs = [[asdict(position.setup), *position[1:]] for position in positions]
    data = json.dumps([digest, *runs], separators=(",", ":")).encode()
    body = urlsafe_b64encode(zlib.compress(data, 9)).rstrip(b"=")
    link = f"dslab1.{body.decode()}.{zlib.crc32(body):08x}"
    decode(link)
    return link


def decode(text: str) -> tuple[list[Position], str]:
    """Reads the link in a text or URL. Raises LinkError, or for wrong data whatever the first check of it raises."""
    if not text.strip():
        raise LinkError("Paste the link or the text of a run first.")
    if len(text) > 2 * limits.LINK_CHARACTERS:      # with room for an address and for line breaks
        raise LinkError(TOO_LARGE)
    found = re.search(r"dslab(\d{1,3})\.([\w-]+)\.([0-9a-f]{8})", _WRAPPING.sub("", unquote(text)), re.ASCII)
    if not found or zlib.crc32(found[2].encode()) != int(found[3], 16):
        raise LinkError(DAMAGED)
    if found[1] != "1":
        raise LinkError("This link requires a different version of the course: update yours or ask for a saved page.")
    data = zlib.decompressobj().decompress(urlsafe_b64decode(found[2] + "=="), limits.LINK_BYTES + 1)
    if len(data) > limits.LINK_BYTES or len(found[0]) > limits.LINK_CHARACTERS:
        raise LinkError(TOO_LARGE)
    digest, *runs = json.loads(data)
    if len(runs) not in (1, 2):
        raise LinkError(DAMAGED)
    positions = [Position(Setup(**setup), *rest) for setup, *rest in runs]
    for position in positions:
        _check_work(position)
    return positions, digest


def _check_work(position: Position) -> None:
    """Runs the schedule, and stops as soon as it is more than a lab can open quickly."""
    setup, schedule, until = position[:3]
    if not all(0 <= action["at"] <= until for action in schedule):
        raise LinkError(DAMAGED)
    lies = json.dumps([action.get("fields") for action in schedule])    # a handler may count up to a forged number
    if until > limits.LINK_MS or re.search(rf"\d{{{limits.LINK_LIE_DIGITS + 1}}}", lies):
        raise LinkError(TOO_LARGE)
    counted = size = 0

    def too_much(run: Simulation) -> bool:
        nonlocal counted, size
        assert run.recorder
        size += sum(len(repr(body)) for body in run.recorder.select_messages("body", start=counted))
        size += len(repr(run.recorder.patches.get(run.recorder.open)))
        counted = len(run.recorder.messages)
        return size > limits.LINK_TRACE_BYTES or len(run.recorder.events) > limits.LINK_EVENTS

    with Simulation(setup.system, setup.seed, schedule) as run, suppress(NodeError):    # the lab shows a failed handler
        if too_much(run.run(until, too_much)):
            raise LinkError(TOO_LARGE)
