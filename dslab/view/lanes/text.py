"""Measures, shortens and wraps texts without a browser.

The widths are those of DejaVu Sans, rounded up. It is the font of saved PNGs, and wider than the usual system fonts.
"""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from functools import lru_cache

from dslab.view.charts.drawing import valid_xml

FONT_SIZE, LINE_HEIGHT = 11, 13
MOST_CHARACTERS = 200

# Characters by their width, in percent of the font's size.
# fmt: off
_REGULAR = {
    28: "'ijl", 32: " ,.IJ·’", 36: "/:;\\f|", 40: "()-[]t", 44: "!r", 52: '"*_`', 56: "?Lcsz", 60: "Fkvxy",
    64: "$0123456789EPSTYabdeghnopqu{}", 72: "ABCKRVXZ", 80: "&DGHNOQU", 84: "#+<=>^w~→×−✓", 100: "%@MWm…",
}
_BOLD = {
    36: " 'ijl", 40: ",./:;IJ\\|·’", 44: "-f", 48: "!()[]t", 52: "_`r", 60: '"*?csz', 68: "Laekvxy",
    72: "$0123456789EFTbdghnopqu{}", 80: "ABCKPRSVXYZ", 88: "#&+<=>DGHNOQU^~→×−✓", 100: "@Mw…", 112: "%Wm",
}
# fmt: on
_WIDTHS = {
    bold: {character: width for width, characters in table.items() for character in characters}
    for bold, table in ((False, _REGULAR), (True, _BOLD))
}
_UNKNOWN_WIDTH = 135  # as wide as an emoji


def one_line(text: str) -> str:
    """Returns a user's text as one line of bounded length that an SVG may hold."""
    if len(text) > MOST_CHARACTERS:
        text = text[: MOST_CHARACTERS - 1] + "…"
    return valid_xml(" ".join(text.split()))


@lru_cache(maxsize=4096)
def text_width(text: str, bold: bool = False, size: int = FONT_SIZE) -> int:
    """Returns the width of a line in px."""
    widths = _WIDTHS[bold]
    return math.ceil(size * sum(widths.get(character, _UNKNOWN_WIDTH) for character in text) / 100)


def truncate(text: str, width: float, bold: bool = False, size: int = FONT_SIZE) -> str:
    """Returns the text if it fits the width, or else its beginning and an ellipsis."""
    if text_width(text, bold, size) <= width:
        return text
    room = width * 100 / size - _WIDTHS[bold]["…"]
    kept = ""
    for character in text:
        room -= _WIDTHS[bold].get(character, _UNKNOWN_WIDTH)
        if room < 0:
            break
        kept += character
    return kept.rstrip() + "…"


def truncate_name(name: str, width: float, bold: bool = False, size: int = FONT_SIZE) -> str:
    """Shortens a node's name, but keeps its end, which is what tells most names apart."""
    name = one_line(name)
    if text_width(name, bold, size) <= width:
        return name
    return truncate(name, width - text_width(name[-2:], bold, size), bold, size) + name[-2:]


@lru_cache(maxsize=4096)
def wrap(text: str, width: int, most_lines: int, bold: bool = False) -> tuple[str, ...]:
    """Breaks a text into lines, at commas and colons if that takes no more. What does not fit is truncated."""
    lines = _fill(text.split(), width, most_lines, bold)
    if len(lines) > 1:
        clauses = _fill(re.split(r"(?<=[,:]) ", text), width, len(lines), bold)
        if all(text_width(line, bold) <= width for line in clauses):
            return tuple(clauses)
    return tuple(truncate(line, width, bold) for line in lines)


def wrap_parts(parts: Sequence[str], width: int, most_lines: int, bold: bool = False) -> tuple[str, ...]:
    """Wraps the parts of a caption. Each begins a line, if that takes no more lines or a part would be torn."""
    running = wrap(", ".join(parts), width, most_lines, bold)
    if len(parts) < 2:
        return running
    pieces = [*(f"{part}," for part in parts[:-1]), parts[-1]]
    apart = tuple(line for piece in pieces for line in wrap(piece, width, most_lines, bold))
    is_torn = not all(line.endswith(",") for line in running[:-1])
    return apart if len(apart) <= (most_lines if is_torn else len(running)) else running


def _fill(pieces: list[str], width: int, most_lines: int, bold: bool) -> list[str]:
    lines: list[str] = []
    for piece in pieces:
        if lines and (len(lines) == most_lines or text_width(f"{lines[-1]} {piece}", bold) <= width):
            lines[-1] += f" {piece}"
        else:
            lines.append(piece)
    return lines
