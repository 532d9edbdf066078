"""The whole figure of a sequence. Its clock counts steps, and a window of rows follows the clock."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from dslab.sim.conversation import Check, Conversation, Note, Send, Step
from dslab.sim.knowledge import Knowledge, knowledge
from dslab.view.charts.drawing import BACK_ROW, BACK_ROW_HEIGHT, Drawing, Listing, during, frames, seeking, valid_xml
from dslab.view.charts.marks import line, note, text_width
from dslab.view.svg import INK2, LINE, PAPER, WASH2, n, rect

from .abilities import draw_abilities, least_width
from .lanes import GUTTER, Lanes
from .words import captions, summary, table

HEIGHT, HEIGHT_ASKING = 396, 286  # the same for every run, so that a switch stays under the pointer
LOW_HEIGHT, LOW_ROW = 340, 25
SIDE_BY_SIDE = 760
LOWEST_ROW, HIGHEST_ROW, HINT = 30, 44, 18
SECONDS_A_STEP, LONGEST_PLAY = 1.2, 20
LISTING_WIDTH, LISTING_HEIGHT = 262, 160


class _Panel(NamedTuple):
    """The table and the steps' evidence, with the sizes that result."""

    lanes_width: float
    figure_height: float
    marks: list[str]
    listing: Listing | None = None


def draw_sequence(conversation: Conversation, width: float, asking: bool, low: bool = False) -> Drawing:
    """While `asking`, it is drawn from the steps up to the question alone, and judges none of them.

    A `low` figure has closer rows, and leaves room for the reply to a prediction.
    """
    if asking:
        steps = [_unjudged(step) for step in conversation.steps[:conversation.asks_at]]
        conversation = Conversation(conversation.lanes, steps, conversation.keys)
    states, last = knowledge(conversation), len(conversation.steps)
    bottom, lowest = (HEIGHT_ASKING, LOWEST_ROW) if asking else (LOW_HEIGHT, LOW_ROW) if low else (HEIGHT, LOWEST_ROW)
    if width == BACK_ROW:
        bottom, lowest = min(bottom, BACK_ROW_HEIGHT), LOW_ROW
    texts = ["", *(valid_xml(step.evidence) for step in conversation.steps)]
    if asking or not any(texts):
        texts = []
    panel = _Panel(width, bottom, [])
    if conversation.fields or conversation.note or texts:
        place = _panel_beside if width >= SIDE_BY_SIDE else _panel_below
        panel = place(conversation, states, texts, width, bottom)
    left, height, marks, listing = panel
    marks += _window(Lanes(conversation, left), states, bottom - 2, lowest, asking)
    at = last if conversation.opens_at is None else min(last, conversation.opens_at)
    return Drawing(height, marks, captions(conversation, states, asking), summary(conversation, states[at], asking),
                   table(conversation, states[-1]), until=last, at=at, stops=range(last),
                   seconds=min(LONGEST_PLAY, SECONDS_A_STEP * last), counts_steps=True,
                   listings=[listing] if listing and texts else [])


def _panel_beside(conversation: Conversation, states: list[Knowledge], texts: list[str], width: float,
                  bottom: float) -> _Panel:
    right = max(least_width(conversation), width * 0.28, LISTING_WIDTH if texts else 0)
    drawn, high = draw_abilities(conversation, states, right)
    left, height, top = width - right, max(bottom, high), high - 6
    return _Panel(left, height, [line(left, 0, left, height, LINE), _placed(left, 0, drawn)],
                  Listing(texts, left, top, right, height - top))


def _panel_below(conversation: Conversation, states: list[Knowledge], texts: list[str], width: float,
                 bottom: float) -> _Panel:
    if texts and conversation.fields and width >= least_width(conversation) + LISTING_WIDTH:
        drawn, high = draw_abilities(conversation, states, width - LISTING_WIDTH)
        listing = Listing(texts, width - LISTING_WIDTH, bottom + 6, LISTING_WIDTH, high)
    else:
        drawn, high = draw_abilities(conversation, states, width)
        listing = Listing(texts, 0, bottom + high, width, LISTING_HEIGHT if texts else 0)
    marks = [line(0, bottom, width, bottom, LINE), _placed(0, bottom, drawn)]
    return _Panel(width, listing.y + listing.height, marks, listing)


def _unjudged(step: Step) -> Step:
    if isinstance(step, Check) and step.result == "missing":
        return Note(step.lane, step.text, headline=step.headline)
    return replace(step, danger=False) if isinstance(step, Note) else step


def _placed(x: float, y: float, drawn: str) -> str:
    return f'<g transform="translate({n(x)} {n(y)})">{drawn}</g>'


def _window(lanes: Lanes, states: list[Knowledge], bottom: float, lowest: float, asking: bool) -> list[str]:
    """For each time, the rows that fit. The present one lies on a band, and later ones under a veil."""
    last, top, room = len(states) - 1, lanes.top, bottom - lanes.top
    if last * lowest > room:
        top, room = top + HINT, room - 2 * HINT
    rows = min(last, int(room // lowest))
    pitch = min(HIGHEST_ROW, room / max(1, rows))
    bands, pictures, veils = [], [], []
    for now, state in enumerate(states):
        above = max(0, min(now + 1, last) - rows)
        below, edge = last - above - rows, top + pitch * (now - above)
        pictures.append((now, [_placed(0, top + pitch * (row + 0.5), _row(lanes, above + row + 1, state, pitch, asking))
                               for row in range(rows)]))
        if now:
            bands.append(during(now, now + 1, rect(4, edge - pitch, lanes.width - 8, pitch, WASH2, "", rx=5)))
        veil = rect(0, edge + 2, lanes.width - 1, bottom - edge - 2, PAPER, "", rx=0) if now < last else ""
        veils.append(during(now, now + 1, f'<g opacity="0.62" pointer-events="none">{veil}</g>',
                            _hint(lanes.top, above, "earlier", above),
                            _hint(bottom - HINT, below, "more", min(last, above + 2 * rows - 1))))
    return [*bands, lanes.draw(bottom), frames(pictures), *veils]


def _hint(y: float, count: int, which: str, leads_to: int) -> str:
    words = f"{count} {which} step{'s' * (count > 1)}"
    button = rect(6, y, text_width(words) + 10, HINT - 1, PAPER, LINE, rx=8)
    label = note(11 + text_width(words) / 2, y + 12.5, words, INK2, anchor="middle")
    return seeking(leads_to, button, label) if count else ""


def _row(lanes: Lanes, number: int, state: Knowledge, pitch: float, asking: bool) -> str:
    step = lanes.conversation.steps[number - 1]
    if isinstance(step, Send):
        spies = [name for name in lanes.conversation.attackers
                 if not asking and name != step.source and name in state.opened.get(number, ())]
        drawn = lanes.message(step, spies, any(name in step.fields and lane in spies for name, lane in state.exposed))
    else:
        drawn = lanes.remark(step)
    return seeking(number, rect(0, -pitch / 2, lanes.width, pitch, "none", ""),
                   note(GUTTER - 6, 4, str(number), INK2, anchor="end", size=11), drawn)
