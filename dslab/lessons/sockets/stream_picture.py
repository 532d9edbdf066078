"""The saved picture of a stream, for pages without a kernel."""

from __future__ import annotations

from html import escape

from dslab.view.description import describe
from dslab.view.svg import DANGER, INK, INK2, MONO, PAPER, SANS, n, rect, text

from .stream_data import Chart, stream_words

PAD, LEFT, PITCH, HIGH, LINE = 16, 156, 28, 30, 20


def _literal(x: float, y: float, words: str, fill: str = INK, style: str = "") -> str:
    """Text in which nothing is markup, because a student has chosen the bytes."""
    return f'<text x="{n(x)}" y="{n(y)}" font-size="13" fill="{fill}"{style}>{escape(words, quote=False)}</text>'


def _bytes(row: Chart, signs: list[str], y: float) -> list[str]:
    drawn, x = [text(PAD, y + 20, row["name"], 13, INK, 600)], LEFT
    for size in row["sizes"]:
        drawn.append(rect(x + 2, y, PITCH * size - 4, HIGH, PAPER, rx=4))
        x += PITCH * size
    style = f' text-anchor="middle" font-family="{MONO}"'
    return drawn + [_literal(LEFT + PITCH * (at + 0.5), y + 20, sign, INK, style) for at, sign in enumerate(signs)]


def stream_picture(chart: Chart) -> str:
    """An SVG of what `stream_chart` gives."""
    drawn, y = [text(PAD, 28, chart["headline"], 16, INK, 650), text(PAD, 48, chart["reason"], 13, INK2)], 64
    for row in filter(None, (chart["sent"], chart["read"])):
        drawn += _bytes(row, chart["signs"], y)
        y += HIGH + 14
    for server in chart["servers"]:
        drawn.append(text(PAD, y + 14, server["name"], 13, INK, 600))
        for number, told in enumerate(server["reads"], start=1):
            for kind, words in told:
                drawn.append(_literal(LEFT + 2, y + 14, f"Read {number}: {words}", DANGER if kind == "wrong" else INK))
                y += LINE
        y += 10
    drawn.append(describe(stream_words(chart).splitlines()))
    width = max(600, LEFT + PITCH * len(chart["signs"]) + PAD)
    return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {y}" width="{width}" height="{y}" '
            f'role="img" font-family="{SANS}"><title>{escape(stream_words(chart), quote=False)}</title>'
            f'{rect(0, 0, width, y, PAPER, "")}{"".join(drawn)}</svg>')
