"""Reads enough of a PDF's text to search it (ISO 32000-1, 9.4.3 and 9.10.3). Pictures of text are not read."""

from __future__ import annotations

import re
import zlib
from contextlib import suppress

_MOST_BYTES = 50_000_000  # of unpacked pages, and of text
_HEX = rb"<([0-9a-fA-F]{2,16})>\s*"
# A string, a string in hexadecimal, or a gap: a wide step within a line, or a move to another line.
_SHOWN = re.compile(
    rb"\(((?:\\.|[^\\()]){0,500})\)|<((?:[0-9a-fA-F]{2})+)>|-(?<=[)> ]-)[2-9]\d\d|ET|Tm|T\*|TJ"
    rb"|T(?<! 0 T)[dD]"
)
_ESCAPE = re.compile(rb"\\([0-3]?[0-7]{1,2}|.)")
_CONTROLS = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"f": b"\f"}


def pdf_text(data: bytes) -> bytes:
    """Return the title and the text. All glyphs are read by each font's table, since a wrong reading finds nothing."""
    titles, tables, strings, room = [], [], [], _MOST_BYTES
    for section in data.split(b"endstream"):
        head, _, stream = section.partition(b"stream")
        titles += re.findall(rb"/Title ?\(.{0,200}", head)
        if room <= 0 or re.search(rb"/Subtype ?/Image|/Length1", head.rpartition(b" obj")[2]):  # or a font's outlines
            continue
        with suppress(zlib.error):
            stream = zlib.decompressobj().decompress(stream.lstrip(), room)
        room -= len(stream)
        if b"begincmap" in stream:
            tables.append(stream)
        elif b"BT" in stream:
            strings += [
                _ESCAPE.sub(_unescaped, plain) or bytes.fromhex(digits.decode())
                for plain, digits in _SHOWN.findall(stream)
            ]
    letters = b"".join(string or b" " for string in strings)
    glyphs = "".join(string.decode("utf-16-be", "replace") or "\uffff" for string in strings)
    readings = [glyphs.translate(_letters_of(table)).encode() for table in tables[: _MOST_BYTES // (len(glyphs) + 1)]]
    return b"\n".join([b"%PDF", *titles, letters, *readings])


def _unescaped(escape: re.Match[bytes]) -> bytes:
    return bytes([int(escape[1], 8)]) if escape[1][0] in b"01234567" else _CONTROLS.get(escape[1], escape[1])


def _letters_of(table: bytes) -> dict[int, str]:
    letters = {0xFFFF: " "}
    for kind, block in re.findall(rb"beginbf(char|range)([^n]*)", table):
        for codes in re.findall(_HEX * (2 if kind == b"char" else 3), block):
            first, last, letter = (int(code, 16) for code in (codes[0], *codes[-2:]))
            letters |= zip(range(first, last + 1), map(chr, range(letter, 128)))
    return letters
