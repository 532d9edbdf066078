"""Draws servers and clients: a name in each, a crown on a leader, and a caption and values underneath."""

from __future__ import annotations

import math

from ..colours import GOLD
from ..scene import STANDING, NodeScene, Scene, granted
from ..svg import DANGER, INK, INK2, MARK, MONO, PAPER, circle, n, path, rect, term_fill
from ..words import as_written, shorten
from .canvas import LINE_HEIGHT, MONO_LETTER, Box, Canvas, centred, text_width
from .captions import Lettering, value_line
from .islands import CROWN_HEIGHT, SERVER_R, Spot, client_width

NAMED_FROM_R, CAPTIONED_FROM_R = 6, 9.5
MOST_PIPS, MOST_LETTERS, VALUE_LETTERS = 9, 12, 17
EMBLEMS = {  # as in static/stage/emblems.js
    "crown": "M-11 0l-2.5-12.5 7.5 5L0-15l6 7.5 7.5-5L11 0z",
    "lock": "M-8.5 0v-11h17V0zM-5.8-11v-2.2a5.8 5.8 0 0 1 11.6 0v2.2H3v-2.2a3 3 0 0 0-6 0v2.2z",
}


def _emblem(name: str, x: float, y: float, scale: float) -> str:
    """A crown or a padlock that stands on x, y."""
    place = f"translate({n(x)} {n(y)})scale({0.6 * scale:.2f})"
    return f'<path transform="{place}" d="{EMBLEMS[name]}" fill="{GOLD}" stroke="{INK}" stroke-width="1.5"/>'


def cross(x: float, y: float, arm: float = 3) -> str:
    """The mark of a crash, and of a lost message."""
    return path(
        f"M{n(x - arm)} {n(y - arm)}l{n(2 * arm)} {n(2 * arm)}m0 {n(-2 * arm)}l{n(-2 * arm)} {n(2 * arm)}", DANGER, 1.8
    )


def half_width(name: str, r: float) -> float:
    """Half the width of a server, whose circle is stretched for a long name."""
    if len(name) <= 3 or r < NAMED_FROM_R:
        return r
    return max(r, text_width(shorten(name, MOST_LETTERS), _name_size(name, r), bold=True) / 2 + 4)


def _name_size(name: str, r: float) -> float:
    return round(min(11, r * (0.95 if len(name) <= 2 else 0.78 if len(name) == 3 else 0.62)), 1)


def _outline(x: float, y: float, r: float, half: float, fill: str, stroke: str, dash: str = "") -> str:
    if half == r:
        return circle(x, y, r, fill, stroke, dash=dash)
    return rect(x - half, y - r, 2 * half, 2 * r, fill, stroke, dash, rx=r)


def _star(x: float, y: float, r: float, half: float, fill: str) -> str:
    """The outline of a faulty server, with eight points."""
    corners = [(1.15 if i % 2 == 0 else 0.9, i * math.pi / 8) for i in range(16)]
    line = "L".join(f"{n(x + half * far * math.sin(a))} {n(y - r * far * math.cos(a))}" for far, a in corners)
    return path(f"M{line}z", fill=fill)


def draw_body(canvas: Canvas, node: NodeScene, spot: Spot, colours: tuple[str, str]) -> None:
    """Draws a server with its name. `colours` are those of its fill and its name while it runs."""
    x, y, r = spot[:3]
    half, (fill, ink) = half_width(node.id, r), colours
    if node.status in ("crashed", "absent"):
        body, ink = _outline(x, y, r, half, PAPER, MARK, "2 2"), INK2
    elif node.traitor:
        body = _star(x, y, r, half, fill)
    else:
        body = _outline(x, y, r, half, fill, INK if fill == PAPER else "")
    canvas.marks.append(body)
    canvas.take(Box.around(x, y, 2 * half, 2 * r), node.id)
    if r >= NAMED_FROM_R:
        canvas.marks.append(centred(x, y, shorten(node.id, MOST_LETTERS), ink, True, _name_size(node.id, r)))
    if node.status == "crashed":
        canvas.marks.append(cross(x + half - 0.2 * r, y - 0.8 * r, max(2, r / 4)))


def draw_server(canvas: Canvas, scene: Scene, node: NodeScene, spot: Spot, lettering: Lettering) -> None:
    """Draws a server with its emblem, or with the votes that it has collected for a crown."""
    x, y, r = spot[:3]
    draw_body(canvas, node, spot, term_fill(lettering.colour(node)))
    canvas.sentences.append(_describe_server(node, lettering))
    if emblem := lettering.emblem(node):
        scale = max(0.6, r / SERVER_R)
        canvas.marks += [
            _outline(x, y, r + 2, half_width(node.id, r) + 2, "none", INK),
            _emblem(emblem, x, y - r - 3.2, scale),
        ]
        canvas.take(Box(x - 8 * scale, y - r - CROWN_HEIGHT * scale, x + 8 * scale, y - r), node.id)
    elif node.role in STANDING and node.status == "up" and "votes" in node.fields:
        voters, votes = len(scene.voters_of(node.id)), granted(node.fields["votes"])
        if voters <= MOST_PIPS:
            canvas.sentences.append(f"{node.id} has {votes} of {voters} votes.")
            for vote in range(voters):
                angle = (vote - (voters - 1) / 2) * 6 / (r + 5)
                at = x + (r + 5) * math.sin(angle), y - (r + 5) * math.cos(angle)
                canvas.marks.append(circle(*at, 2.1, GOLD if vote < votes else PAPER))
            canvas.take(Box(x - r, y - r - 8, x + r, y - r), node.id)


def _describe_server(node: NodeScene, lettering: Lettering) -> str:
    facts = [line for form in lettering.captions(node)[:1] for line in form]
    if emblem := lettering.emblem(node):
        facts.append(f"marked with a {emblem}")
    facts += [f"{name}: {shorten(as_written(value), 60)}" for name, value in lettering.values(node).items()]
    return f"{node.id}: {'; '.join(facts) or node.status}."


def draw_words(canvas: Canvas, node: NodeScene, spot: Spot, lettering: Lettering) -> None:
    """Writes a server's caption and values under it, as far as they fit. The field `beside` gives way to nothing."""
    values = lettering.values(node)
    if spot.r < CAPTIONED_FROM_R:
        values = {name: value for name, value in values.items() if name == lettering.beside}
    y, lines = spot.y + spot.r + 3 + LINE_HEIGHT / 2, spot.lines
    kept = 1 if lettering.beside in values else 0
    if used := _draw_caption(canvas, node, spot._replace(lines=lines - kept), y, lettering):
        y, lines = y + used * LINE_HEIGHT + (1 if lettering.emblem(node) else 0), lines - used
    written = []
    for name, value in list(values.items())[:lines]:
        for letters in range(min(VALUE_LETTERS, int((spot.room - 8) / MONO_LETTER)), 3, -2):
            line = value_line(node, name, value, letters)
            if canvas.claim(Box.around(spot.x, y, MONO_LETTER * len(line), LINE_HEIGHT - 2), node.id):
                written.append(centred(spot.x, y, line))
                y += LINE_HEIGHT
                break
    if written:
        canvas.marks.append(f'<g font-family="{MONO}">{"".join(written)}</g>')
    if written and len(values) > len(written):
        more = f"+{len(values) - len(written)} more"
        width = text_width(more, size=7.5)
        x = spot.x + half_width(node.id, spot.r) + 4 + width / 2
        if canvas.claim(Box.around(x, spot.y + 6, width, LINE_HEIGHT), node.id):
            canvas.marks.append(centred(x, spot.y + 6, more, size=7.5))


def _draw_caption(canvas: Canvas, node: NodeScene, spot: Spot, y: float, lettering: Lettering) -> int:
    """Writes the best form of the caption that fits, and returns the number of its lines. A leader's is solid."""
    solid, alarming = bool(lettering.emblem(node)), node.status == "crashed" or node.traitor
    bold, ink = solid or alarming, PAPER if solid else DANGER if alarming else INK2
    if spot.r < CAPTIONED_FROM_R and not bold:
        return 0
    for lines in lettering.captions(node):
        width = max(text_width(line, bold=bold) for line in lines) + (7 if solid else 0)
        box = Box(spot.x - width / 2 - 2, y - 4.7, spot.x + width / 2 + 2, y + LINE_HEIGHT * len(lines) - 5.8)
        if width <= spot.room and len(lines) <= spot.lines and canvas.claim(box, node.id):
            for row, line in enumerate(lines):
                if solid:
                    canvas.marks.append(
                        rect(spot.x - width / 2, y + row * LINE_HEIGHT - 5, width, 11.5, INK, "", rx=5.7)
                    )
                canvas.marks.append(centred(spot.x, y + row * LINE_HEIGHT + (0.5 if solid else 0), line, ink, bold))
            return len(lines)
    return 0


def draw_client(canvas: Canvas, node: NodeScene, spot: Spot, emblem: str | None) -> None:
    """Draws a client, with a padlock if it holds a lock, and a sign at its corner unless it runs."""
    x, y, r = spot[:3]
    width, dash = client_width(node.id), "2 2" if node.status == "crashed" else ""
    canvas.marks += [rect(x - width / 2, y - r, width, 2 * r, PAPER, dash=dash), centred(x, y, node.id, INK, True)]
    canvas.take(Box.around(x, y, width, 2 * r), node.id)
    canvas.sentences.append(f"{node.id}: {node.status}{f'; marked with a {emblem}' if emblem else ''}.")
    corner = x + width / 2, y - r
    if emblem:
        canvas.marks.append(_emblem(emblem, x, y - r - 1, 0.7))
    if node.status == "crashed":
        canvas.marks.append(cross(*corner, 2.5))
    elif node.status == "paused":
        bars = f"M{n(corner[0] - 1.2)} {n(corner[1] - 2)}v4m2.4 0v-4"
        canvas.marks += [circle(*corner, 4.2, INK, ""), path(bars, PAPER, 1.2)]
