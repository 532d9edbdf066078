"""The saved form of a chart, for pages without a kernel: the same drawing under its caption."""

from __future__ import annotations

from html import escape

from dslab.view.description import describe
from dslab.view.svg import DANGER, INK, INK2, LINE, PAPER, SANS, circle, n, rect
from dslab.view.words import broken_words, plain_text

from .drawing import USUAL, Drawing, Playhead, still, valid_xml
from .marks import LINE_HEIGHT, PATTERNS, line, note, paragraph, wrapped

PAD = 16


def _broken(drawing: Drawing) -> str:
    return broken_words([chip.words for chip in drawing.caption(drawing.opens_at).chips if not chip.holds])


def chart_words(drawing: Drawing) -> str:
    """The headline, what the picture shows, and which properties are broken."""
    headline = drawing.caption(drawing.opens_at).headline.removesuffix(".")
    words = drawing.words if drawing.words.startswith(headline) else f"{headline}. {drawing.words}"
    return valid_xml(plain_text(" ".join(filter(None, [words, _broken(drawing)]))))


def _describe_rows(drawing: Drawing) -> list[str]:
    """Returns one sentence per row of the chart's table, in which each value follows the name of its column."""
    names, *rows = drawing.table or [()]
    pairs = (zip(names, row, strict=False) for row in rows)
    return [plain_text("; ".join(f"{name}: {cell}" for name, cell in row if cell != "")) for row in pairs]


def _playhead(head: Playhead, at: float, veiled: bool) -> str:
    if not head.scale.low <= at < head.scale.high:
        return ""
    x = head.scale(at)
    veil = rect(x, head.top, head.scale.end - x + 2, head.bottom - head.top, PAPER, "", rx=0) if veiled else ""
    turned = ' transform="matrix(0 1 1 0 0 0)"' if head.down else ""
    return f'<g{turned}><g opacity="0.62">{veil}</g>{line(x, head.top, x, head.bottom, INK, 1.5)}</g>'


def chart_picture(drawing: Drawing, width: float = USUAL, question: str = "") -> str:
    """An SVG of the chart as it opens, above the question that it asks."""
    at = drawing.opens_at
    headline, reason = map(plain_text, drawing.caption(at)[:2])
    top = 42 + LINE_HEIGHT * len(wrapped(reason, width - 2 * PAD))
    head = note(PAD, 28, headline, bold=True, size=16) + paragraph(PAD, 48, reason, width - 2 * PAD, INK2)
    for broken in wrapped(_broken(drawing), width - 2 * PAD, 13):  # bold is wider
        head, top = head + note(PAD, top + 6, broken, DANGER, bold=True), top + LINE_HEIGHT
    figure = still(drawing, at) + "".join(_playhead(one, at, not question) for one in drawing.playheads)
    figure += "".join(circle(grip.x, grip.y, 7, PAPER, INK, 2) for grip in drawing.grips if grip.dot)
    asked = wrapped(question and f"Predict: {plain_text(question)}", width - 2 * PAD)
    figure += paragraph(PAD, drawing.height + LINE_HEIGHT, " ".join(asked), width - 2 * PAD)
    figure += describe([chart_words(drawing), *_describe_rows(drawing)]) + describe([" ".join(asked)])
    height = top + drawing.height + (LINE_HEIGHT * len(asked) + 12 if asked else 0)
    wide, high = n(width), n(height)
    return valid_xml(
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {wide} {high}" width="{wide}" height="{high}" '
        f'role="img" font-family="{SANS}"><title>{escape(chart_words(drawing), quote=False)}</title>{PATTERNS}'
        f'{rect(0, 0, width, height, PAPER, "")}{head}{line(0, top, width, top, LINE)}'
        f'<g transform="translate(0 {top})">{figure}</g></svg>')
