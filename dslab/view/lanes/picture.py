"""A still picture of lanes that ends at some event, and a text that says the same."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from dslab.sim import Trace
from dslab.sim.properties import Violation
from dslab.view.captions import Wording
from dslab.view.charts.marks import line, note
from dslab.view.colours import LIGHT
from dslab.view.scene import Scene
from dslab.view.svg import DANGER, INK, INK2, MARK
from dslab.view.words import plain_text

from .layout import GUTTER, LOOP, Layout
from .marks import Flight, Recall, Text, text_mark
from .runs import lay_out, lay_out_disagreement
from .shapes import HEAD_HEIGHT, Shapes, centred_lines
from .space import Plate, Segment
from .steps import Message, Step
from .text import FONT_SIZE, LINE_HEIGHT, one_line, wrap

MOST_TIPS = 60
MOST_SENTENCES = 60
ZOOM = 1.2  # makes the layout's type 13 px, where the picture is wide enough


class Still(NamedTuple):
    """SVG shapes without a root element, their size, and the text form."""

    body: str
    width: int
    height: int
    text: str


def still(
    trace: Trace,
    wording: Wording,
    last: int | None = None,
    violation: Violation | None = None,
    window: int | None = 380,
    width: int = 720,
) -> Still:
    """Draws the lanes of a run.

    Args:
        trace, wording: the run, and what its classes declare.
        last: the event at which the picture ends; None for the end of the run.
        violation: what broke at that event. A disagreement about one index is drawn by itself.
        window: the greatest height in px, which the latest marks fill; None for all of them.
        width: in px. It is never less than the lanes need.
    """
    layout = lay_out_disagreement(trace, wording, last, violation) if violation and last is not None else None
    return draw(trace, wording, layout or lay_out(trace, wording, last), violation, window, width)


def draw(
    trace: Trace, wording: Wording, layout: Layout, violation: Violation | None, window: int | None, width: int
) -> Still:
    """Draws a layout at its last step, as `still` does. The labels of flying messages stay in the layout's space."""
    full_width, present = max(width, layout.width), layout.now[-1] if layout.now else 0
    zoom = min(ZOOM, full_width / layout.width)
    width, window = int(full_width / zoom), None if window is None else int(window / zoom)
    tips = list(_tips(trace, layout, present - 6))
    labels = list(_flying_labels(layout, tips))
    bottom = max(present, layout.space.bottom + 2)
    verdict = one_line(plain_text(violation.text)) if violation else ""
    foot = [(text, DANGER) for text in wrap(verdict, width - 16, 3, bold=True)]
    foot += [(text, INK2) for text in wrap(_small_print(layout), width - 16, 2)]
    head_height = HEAD_HEIGHT + 10 + (LINE_HEIGHT if any(head["role"] for head in layout.heads) else 0)
    frame_height = head_height + LINE_HEIGHT * len(foot) + 10
    scroll = 0
    if window is not None and frame_height + bottom > window:
        scroll = max(0, min(present - 40, frame_height + 3 * LINE_HEIGHT + 3 + bottom - window))
    recalls = {item["node"]: item for item in layout.recalls.items if scroll and (item["node"] or item["y"] < scroll)}
    if None in recalls:
        foot.insert(0, (recalls[None]["lines"][0], INK))
    top = head_height + (2 * LINE_HEIGHT + 3 if scroll else 0)

    shapes = Shapes(layout, width, scroll, present)
    flying = "".join(shapes.message(segment, flight["tint"], flight["style"], flying=True) for flight, segment in tips)
    run = shapes.lanes() + flying + shapes.marks([*layout.marks, *labels])
    body = _heads(layout, shapes, violation, recalls, head_height) + _emblems(trace, wording, layout, shapes)
    body += f'<g transform="translate(0 {top - scroll})">{run}</g>'
    if scroll:
        body += line(1, top, width - 1, top, MARK, dash="2 3")
    y = top + bottom - scroll + 4
    for text, ink in foot:
        body += centred_lines(width / 2, y, [text], ink, bold=ink == DANGER)
        y += LINE_HEIGHT
    body = f'<g transform="scale({zoom:.3f})">{body}</g>'
    return Still(body, full_width, int((y + 6) * zoom), _text_form(layout, verdict))


def _heads(
    layout: Layout, shapes: Shapes, violation: Violation | None, recalls: dict[str | None, Recall], recall_top: int
) -> str:
    drawn = note(GUTTER * shapes.stretch / 2, 24, "ms", INK2, anchor="middle", size=FONT_SIZE)
    for head in layout.heads:
        x = head["x"] * shapes.stretch
        drawn += shapes.head(head, guilty=violation is not None and head["node"] in violation.nodes)
        if head["role"]:
            drawn += centred_lines(x, HEAD_HEIGHT + 9, [head["role"]], INK)
        if recall := recalls.get(head["node"]):
            drawn += centred_lines(x, recall_top, recall["lines"], LIGHT.tint(recall["tint"])[0])
    return drawn


def _emblems(trace: Trace, wording: Wording, layout: Layout, shapes: Shapes) -> str:
    """Draws the crowns and locks that the nodes have at the last step."""
    scene = Scene(trace.servers, trace.clients, trace.shown_as, in_place=True)
    for event in trace.events[: len(layout.steps)]:
        scene.apply(event)
    emblems = [(head, wording.caption(scene.nodes[head["node"]])[1]) for head in layout.heads]
    return "".join(shapes.emblem(head, emblem) for head, emblem in emblems if emblem)


def _tips(trace: Trace, layout: Layout, y: int) -> Iterator[tuple[Flight, Segment]]:
    """Yields the messages on their way, each with a line that has covered its share of the distance."""
    taken: list[int] = []
    faulty_first = sorted(layout.flights.flying.values(), key=lambda message: (not message.faults, not message.tint))
    for message in faulty_first[:MOST_TIPS]:
        flight = layout.flights.items[message.id]
        record, x1, x2 = trace.messages[flight["m"]], flight["x1"], flight["x2"]
        share = (layout.steps[-1].time_us - record.sent_us) / max(1, record.due_us - record.sent_us)
        wanted = x1 + LOOP if x1 == x2 else round(x1 + (x2 - x1) * min(0.9, max(0.3, share)))
        nearby = (wanted + shift for shift in (0, -11, 11, -22, 22) if min(x1, x2) < wanted + shift < max(x1, x2))
        taken.append(next((x for x in nearby if all(abs(x - other) >= 10 for other in taken)), wanted))
        yield flight, Segment(x1, flight["y1"], taken[-1], y)


def _flying_labels(layout: Layout, tips: list[tuple[Flight, Segment]]) -> Iterator[Text]:
    """Yields a label for each message on its way: on its line, or else under its tip. A broadcast shares one."""
    space = layout.space
    for _, segment in tips:
        space.take(segment.tip, tip=True)
    written = set()
    for flight, segment in tips:
        label = flight["changes"][-1] if "changes" in flight else flight
        plate = Plate(label["text"], (label["text"],), label["w"] + label["w"] % 2, LINE_HEIGHT + 1)
        if not plate.text or (label["e"], plate.text) in written:
            continue
        box = space.place_label(plate, segment) or space.first_free(segment.x2, segment.y2 + 6, plate)
        if box.top < segment.y2 + (2 if label["fault"] else 1) * LINE_HEIGHT:
            written.add((label["e"], plate.text))
            space.take(box)
            yield text_mark("label", label["e"], plate, box, flight["tint"], "fault" if label["fault"] else "")


def _small_print(layout: Layout) -> str:
    omitted = layout.steps[-1].omitted if layout.steps else 0
    parts = [
        layout.about,
        f"{omitted:,} {'message' if omitted == 1 else 'messages'} omitted" if omitted else "",
        layout.stopped,
    ]
    return one_line(" · ".join(filter(None, parts)))


def _text_form(layout: Layout, verdict: str) -> str:
    """Tells the latest steps in order, and then what is still on its way."""
    sentences = [sentence for step in layout.steps if (sentence := _sentence(step))]
    sentences += [f"{_name(message)} is in transit" for message in layout.flights.flying.values()]
    if len(sentences) > MOST_SENTENCES:
        sentences[:-MOST_SENTENCES] = ["Earlier steps are omitted"]
    lanes = ", ".join(f"{head['node']} ({head['role']})" if head["role"] else head["node"] for head in layout.heads)
    told = [f"Lanes: {lanes}", *sentences, *_small_print(layout).split(" · "), verdict and f"Violation: {verdict}"]
    return " ".join(f"{one_line(sentence).removesuffix('.')}." for sentence in told if sentence)


def _quote(words: str) -> str:
    """Puts words in quotation marks, and turns any within them into single ones."""
    if words.rfind("“") == 0 and words.endswith("”"):
        return words
    return "“" + words.replace("“", "‘").replace("”", "’") + "”"


def _name(message: Message) -> str:
    faults = ", ".join(fault for fault in message.faults if fault != "lost")
    return f"{_quote(message.words)}{f' ({faults})' if faults else ''} from {message.source} to {message.target}"


def _sentence(step: Step) -> str:
    clauses = []
    if message := step.arrival:
        clauses.append(f"{_name(message)} {'is lost' if message.lost else 'arrives'}")
    if step.fault:
        clauses.append(step.fault_clause)
    if step.remark:
        clauses.append(f"{step.node}'s {step.timer} timer expires{' early' if step.is_early else ''}")
    if news := ", ".join(step.news):
        told = f"receives {_quote(step.result)}" if step.result else f"now shows {_quote(news)}"
        clauses.append(f"{step.node} {told}")
    clauses += [f"{step.node}'s tally shows {_quote(note)}" for note in (*step.tallies, *step.refusals)]
    return f"At {step.time_us // 1000} ms, {'; '.join(clauses)}" if clauses else ""
