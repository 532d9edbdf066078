"""The table of who can read and who can write each field."""

from __future__ import annotations

from dslab.sim.conversation import Conversation, Send
from dslab.sim.knowledge import Knowledge
from dslab.view.charts.drawing import during, frames
from dslab.view.charts.marks import LINE_HEIGHT, line, note, paragraph, text_width, wrapped
from dslab.view.svg import DANGER, INK2, LINE

from .signs import ability, cut, head

PAD, TOP, ROW = 14, 58, 20
NARROWEST_COLUMN, WIDEST_COLUMN, NARROWEST_HALF, WIDEST_NAME = 21, 44, 84, 130


def _names_width(conversation: Conversation) -> float:
    return min(WIDEST_NAME, max((text_width(one.name) for one in conversation.fields), default=0) + 4)


def least_width(conversation: Conversation) -> float:
    """What the whole table needs. With less, it says only who can read."""
    half = max(NARROWEST_HALF, NARROWEST_COLUMN * len(conversation.lanes) + 6)
    return 2 * PAD + _names_width(conversation) + half * (1 + conversation.writing)


def draw_abilities(conversation: Conversation, states: list[Knowledge], width: float) -> tuple[str, float]:
    """The table at every step with the conversation's note under it, and their height."""
    drawn, y = "", 24
    if conversation.fields:
        drawn, y = _table(conversation, states, width), TOP + ROW * len(conversation.fields) + 18
    rings = [number for number, state in enumerate(states)
             if state.exposed or (state.forgeable and _halves(conversation, width) == 2)]
    if rings:
        drawn += during(rings[0], None, ability(PAD + 9, y - 4, True, True),
                        note(PAD + 24, y, "can, but should not", DANGER))
        y += 20
    drawn += during(len(conversation.steps), None, paragraph(PAD, y, conversation.note, width - 2 * PAD))
    return drawn, y + LINE_HEIGHT * len(wrapped(conversation.note, width - 2 * PAD)) - 6


def _halves(conversation: Conversation, width: float) -> int:
    return 2 if conversation.writing and width >= least_width(conversation) else 1


def _table(conversation: Conversation, states: list[Knowledge], width: float) -> str:
    lanes, fields, halves = conversation.lanes, conversation.fields, _halves(conversation, width)
    names = _names_width(conversation)
    wide = min((width - 2 * PAD - names) / halves, WIDEST_COLUMN * len(lanes) + 6)
    starts = [PAD + names + wide * half for half in range(halves)]
    columns = [(half, lane, start + 3 + (wide - 6) * (at + 0.5) / len(lanes))
               for half, start in enumerate(starts) for at, lane in enumerate(lanes)]
    drawn = [note(start + wide / 2, 24, title, bold=True, anchor="middle")
             for start, title in zip(starts, ("can read it", "can write it"), strict=False)]
    drawn += [line(start, 12, start, TOP + ROW * len(fields), LINE) for start in starts[1:]]
    drawn += [head(x, 45, lane, 9.5) for _, lane, x in columns]
    drawn += [line(PAD, TOP + ROW * row, starts[-1] + wide, TOP + ROW * row, LINE) for row in range(len(fields) + 1)]
    pictures = []
    for number, (step, state) in enumerate(zip([None, *conversation.steps], states, strict=True)):
        can, forbidden, marks = (state.readers, state.writers), (state.exposed, state.forgeable), []
        for row, one in enumerate(fields):
            y, name = TOP + ROW * (row + 0.5), cut(one.name, names)
            in_this_step = isinstance(step, Send) and one.name in step.fields
            marks.append(note(PAD, y + 4, name, bold=True) if in_this_step else note(PAD, y + 4, name, INK2))
            marks += [ability(x, y, lane.name in can[half][one.name], (one.name, lane.name) in forbidden[half])
                      for half, lane, x in columns]
        pictures.append((number, marks))
    return "".join(drawn) + frames(pictures)
