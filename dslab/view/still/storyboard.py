"""A run as lanes or in up to six pictures, and one paragraph: what a notebook shows without a browser."""

from __future__ import annotations

from collections.abc import Sequence
from html import escape
from typing import Any, NamedTuple

from dslab.sim import System
from dslab.sim.properties import Violation
from dslab.sim.wording import listed
from dslab.view.captions import Wording, wording
from dslab.view.charts.drawing import valid_xml
from dslab.view.charts.marks import note as note_mark
from dslab.view.charts.marks import wrapped
from dslab.view.description import describe
from dslab.view.gloss import reply_types
from dslab.view.interleaving import Interleaving, interleaving
from dslab.view.keyframes import BREAKS, key_frames
from dslab.view.lanes import Still, draw, lay_out, lay_out_disagreement
from dslab.view.narrate import narrate_with_story
from dslab.view.scene import NodeScene, Reading, Scene, scene_at, scenes_at
from dslab.view.sentences.teller import term_words
from dslab.view.strip import strip
from dslab.view.survey import survey
from dslab.view.svg import DANGER, INK, INK2, LINE, PAPER, SANS, disc, n, rect, text
from dslab.view.words import Said, broken_words, plain_text

from .linemap import line_map
from .picture import FRAME, cluster
from .strippicture import strip_paragraph, strip_picture

WIDTH, FRAME_W, FRAME_H, PAD, HEAD = 960, 306, 246, 14, 46
LANES_WIDTH, LANES_WINDOW = 800, 640
SINGLE_SCALE = 1.5


class Storyboard(NamedTuple):
    """The picture, and the paragraph that says the same."""

    svg: str
    text: str


def storyboard(
    reading: Reading, title: str | None = None, also: Sequence[int] = (), note: str = "", asking: bool = False,
    beside: str | None = None, broken: Sequence[str] = (),
    facts: dict[str, Any] | None = None, says: dict[int, Said] | None = None, system: System | None = None,
    picture: str | None = None, violations: Sequence[tuple[int, Violation]] = (), is_observed: bool = False,
    only: int | None = None, quorums: dict[str, int] | None = None,
) -> Storyboard:
    """Draws the key moments of a run.

    Args:
        reading: the trace, read.
        title: a heading; the system's name and the seed if not given.
        also: events that must be shown, such as violations.
        note: a sentence to add, such as why the run stopped early.
        asking: a prediction is open, so the last picture is its moment, and there are no reasons and no summary.
        beside: a field to write beside every server.
        broken: the titles of the properties that the run breaks.
        facts, says: its survey and its narration, if the caller has them.
        system: the one that ran, whose classes declare what stands under a server.
        picture: "Lanes" draws lanes that end at the first violation, unless the run is too long for them.
        violations: each with its event. A disagreement about one index is drawn as lanes, whatever the picture.
        is_observed: the run has neither a seed nor a schedule.
        only: the event at which a lab opens. Its frame takes the place of the key frames, and lanes end there. Of
            what happens later, the picture and the paragraph give only the note.
        quorums: how many servers each node waits for, where that is known.

    Returns:
        A Storyboard; equal traces give equal bytes.
    """
    verdict = broken_words(broken)
    if run := interleaving(reading):
        return _of_threads(run, title, also, f"{verdict} {note}".strip(), asking, verdict)
    stop_note = note if only is not None and not asking else ""  # explains a lab that lacks what its task describes
    declared = wording(reading.trace, system)
    declared.quorums = quorums or {}
    facts, says = facts or survey(reading), says or narrate_with_story(reading, declared)[0]
    frames = key_frames(reading, facts, says, [len(reading.events) - 1] if asking else also)
    if only is not None:
        frames = _until_opening(frames, says, only)
        violations, verdict = (), ""  # they would give the end away
    *scenes, last = scenes_at(reading, [*frames, len(reading.events) - 1])
    captions = _captions(reading, facts, says, frames, scenes, declared, asking)
    ending = "" if asking or only is not None else _ending(last, facts, declared)
    paragraph = _paragraph(reading, declared, is_observed, frames, captions, ending, verdict, note)
    heading = text(PAD + 4, 30, title or f"{reading.trace.system}, seed {reading.trace.seed}", 15, INK, 650)
    heading += describe([f"Title: {title}" if title else ""])  # only this names the rule that a proof switches off
    if lanes := _lanes(reading, declared, picture, () if asking else violations, beside, only):
        steps_told = describe(lanes.text.replace(". At ", ".\nAt ").splitlines())
        shapes = f'{steps_told}<g transform="translate(0 40)">{lanes.body}</g>'
        svg = _judged_sheet(lanes.width, lanes.height + 48, paragraph, heading + shapes, verdict, stop_note)
        return Storyboard(svg, paragraph)
    if only is not None:
        frame = cluster(reading, scene_at(reading, only), only, reply_types(reading), "", beside, asking, declared)
        heading += describe([f"The picture shows the run at {reading.events[only].time_us / 1e6:.3f} s."])
        shapes, height = _single_frame(frame, note if asking else "")
        return Storyboard(_judged_sheet(WIDTH, height, paragraph, heading + shapes, verdict, stop_note), paragraph)
    shapes, width, bottom = _key_frames(reading, frames, scenes, captions, declared, beside, asking)
    line, height = line_map(reading, facts, frames, bottom, width)
    return Storyboard(_judged_sheet(width, height, paragraph, heading + shapes + line, verdict), paragraph)


def _until_opening(frames: list[int], says: dict[int, Said], opening: int) -> list[int]:
    """Returns the key frames up to a lab's opening, together with the last event that is narrated by then."""
    narrated = [event for event in says if event <= opening]
    earlier = [event for event in frames if event <= opening]
    return sorted({*earlier, *narrated[-1:]})


def _of_threads(run: Interleaving, title: str | None, also: Sequence[int], note: str, asking: bool,
                verdict: str) -> Storyboard:
    """Draws a run of threads as one strip of steps."""
    steps = strip(run)
    if asking:
        steps["moments"] = [{**now, "says": [now["says"][0], ""]} for now in steps["moments"]]
        steps["rows"] = [{**row, "should": None} for row in steps["rows"]]
    shapes, height = strip_picture(steps, WIDTH, title, also)
    paragraph = strip_paragraph(steps, also, note)
    return Storyboard(_judged_sheet(WIDTH, height, paragraph, shapes, verdict), paragraph)


def _lanes(reading: Reading, declared: Wording, picture: str | None, violations: Sequence[tuple[int, Violation]],
           beside: str | None, only: int | None) -> Still | None:
    """Draws the run as lanes, up to `only` or its first violation; None if it is to be shown in key frames."""
    trace, in_order = reading.trace, sorted(violations, key=lambda found: found[0])
    for event, violation in in_order:
        if disagreement := lay_out_disagreement(trace, declared, event, violation):
            return draw(trace, declared, disagreement, violation, LANES_WINDOW, LANES_WIDTH)
    if picture != "Lanes":
        return None
    last, first_violation = in_order[0] if in_order else (only, None)
    layout = lay_out(reading, declared, last, beside)
    is_empty = not layout.flights.items and all(mark["kind"] == "time" for mark in layout.marks)
    if only is not None and is_empty:  # a frame shows at least each server's state
        return None
    return draw(trace, declared, layout, first_violation, LANES_WINDOW, LANES_WIDTH) if layout.stop is None else None


def _key_frames(reading: Reading, frames: list[int], scenes: list[Scene], captions: list[Said], declared: Wording,
                beside: str | None, asking: bool) -> tuple[str, float, float]:
    """Draws the cluster at each of these events. Returns the shapes, their width and their lower edge."""
    columns = max(1, min(len(frames), 2 if len(frames) == 4 else 3))
    gap = (WIDTH - 2 * PAD - 3 * FRAME_W) / 2
    width = 2 * PAD + columns * FRAME_W + (columns - 1) * gap
    answers = reply_types(reading)
    body: list[str] = []
    for number, (event, scene, caption) in enumerate(zip(frames, scenes, captions, strict=True)):
        x, y = PAD + (number % columns) * (FRAME_W + gap), HEAD + (number // columns) * (FRAME_H + 10)
        time = reading.events[event].time_us
        picture = cluster(reading, scene, event, answers, " ".join(caption), beside, asking, declared)
        body += [f'<g transform="translate({n(x)} {n(y)})">', _heading(number + 1, time, caption),
                 '<g transform="translate(0 74)">', picture, "</g></g>"]
    return "".join(body), width, HEAD + -(-len(frames) // columns) * (FRAME_H + 10)


def _single_frame(frame: str, question: str) -> tuple[str, float]:
    """Enlarges one frame, and writes a question beside it. Returns the shapes and their lower edge."""
    left = 3 * PAD + FRAME_W * SINGLE_SCALE
    lines = wrapped(question, WIDTH - left - 2 * PAD, 17)
    shapes = [text(left, HEAD + 24 * row, line, 17) for row, line in enumerate(lines, 2)]
    shapes.append(f'<g transform="translate({PAD} {HEAD}) scale({SINGLE_SCALE})">{frame}</g>')
    return "".join(shapes), HEAD + FRAME.bottom * SINGLE_SCALE + PAD


def _judged_sheet(width: float, height: float, paragraph: str, body: str, verdict: str, remark: str = "") -> str:
    """A sheet with the verdict and a remark in its last lines."""
    for line in wrapped(valid_xml(verdict), width - 2 * PAD, 14):  # bold is wider
        body, height = body + note_mark(PAD + 4, height + 6, line, DANGER, bold=True, size=13), height + 20
    for line in wrapped(valid_xml(remark), width - 2 * PAD, 13):
        body += note_mark(PAD + 4, height + 6, line, INK2, size=13)
        height += 20
    return sheet(width, height, paragraph, body)


def sheet(width: float, height: float, paragraph: str, body: str) -> str:
    """Paints its own paper, so that it can be read on a dark page too."""
    size = f'viewBox="0 0 {n(width)} {n(height)}" width="{n(width)}" height="{n(height)}"'
    style = f'style="max-width:100%;height:auto" role="img" font-family="{SANS}"'
    title = f"<title>{escape(paragraph, quote=False)}</title>"
    paper = rect(0.5, 0.5, width - 1, height - 1, PAPER, LINE, rx=8)
    return valid_xml(f'<svg xmlns="http://www.w3.org/2000/svg" {size} {style}>{title}{paper}{body}</svg>')


def _heading(number: int, time_us: int, caption: Said) -> str:
    headline, reason = caption
    lines = [text(4, 54 + 14 * i, line, 11, INK2) for i, line in enumerate(_wrap(reason, 50)[:2])]
    time = text(28, 16, f"{time_us / 1e6:.3f} s", 11, INK2)
    told = describe([plain_text(f"At {time_us / 1e6:.3f} s: {headline}. {reason}")])
    return "".join([disc(12, 12, number), time, text(4, 38, headline, 13, INK, 650), *lines, told])


def _wrap(words: str, width: int) -> list[str]:
    lines = [""]
    for word in words.split(" "):
        if lines[-1] and len(plain_text(f"{lines[-1]} {word}")) > width:
            lines.append("")
        lines[-1] = f"{lines[-1]} {word}".strip()
    return lines


def _captions(reading: Reading, facts: dict[str, Any], says: dict[int, Said], frames: list[int], scenes: list[Scene],
              declared: Wording, asking: bool) -> list[Said]:
    """Returns a caption for each frame, without its reason while a prediction is open."""
    first_fault = next((event for event in facts["interesting"] if reading.events[event].kind in BREAKS), None)
    captions = [_caption(facts, says, event, scene, declared, first_fault)
                for event, scene in zip(frames, scenes, strict=True)]
    if asking:
        return [Said((fact, "")) for fact, _ in captions]
    return captions


def _caption(facts: dict[str, Any], says: dict[int, Said], event: int, scene: Scene, declared: Wording,
             first_fault: int | None) -> Said:
    if event in says:
        return says[event]
    leaders = scene.leaders()
    if leaders:
        is_before_fault = event + 1 == first_fault
        reason = "This is just before the first fault." if is_before_fault else ""
        if _shows_commits(scene):
            committed = max((c["index"] for c in facts["commits"] if c["event"] <= event), default=0)
            when = "Just before the first fault" if is_before_fault else "So far"
            reason = f"{when}, {_entries(committed)} committed."
        return Said((_leads(leaders[0], declared), reason))
    earlier = [e for e in says if e <= event]
    return says[earlier[-1]] if earlier else Said(("The run begins", ""))


def _leads(leader: NodeScene, declared: Wording) -> str:
    if leader.id in declared.own_words:
        caption = declared.own_caption(leader)
        return f"{leader.id} is “{caption}”" if caption else f"{leader.id} wears the crown"
    return f"{leader.id} is {leader.role}" + (f" in {term_words(leader)}" if leader.term else "")


def _shows_commits(scene: Scene) -> bool:
    return any("commit_index" in node.fields for node in scene.nodes.values())


def _paragraph(reading: Reading, declared: Wording, is_observed: bool, frames: list[int], captions: list[Said],
               *more: str) -> str:
    trace = reading.trace
    kind = "computer" if "chat" in trace.shown_as[trace.servers[0]] else "server"
    absent = {event.node for event in reading.events if event.kind == "absent"}
    present = [node for node in reading.servers if node not in absent]
    servers = len(declared.serving(present))
    counts = {kind: servers, "client": len(trace.clients), "other node": len(present) - servers}
    what = f"{trace.system}, {listed([_count(number, noun) for noun, number in counts.items() if number])}"
    run = f"{trace.until_us / 1e6:g} s"
    if not is_observed:
        run = f"seed {trace.seed}, {run}, {_count(len(trace.schedule), 'action')}"
    sentences = [f"{what}, {run}."]
    previous = None
    for event, caption in zip(frames, captions, strict=True):
        if caption != previous:  # a frame without narration borrows an earlier caption, which happened only once
            sentences.append(f"{reading.events[event].time_us / 1e6:.3f} s: {plain_text(caption[0])}.")
        previous = caption
    return " ".join([*sentences, *filter(None, more)])


def _ending(last: Scene, facts: dict[str, Any], declared: Wording) -> str:
    if not facts["stations"] and not facts["commits"]:
        return ""
    leaders = last.leaders()
    if leaders:
        leads = plain_text(_leads(leaders[0], declared))
    elif declared.own_words:
        leads = "no server wears the crown"
    else:
        has_views = any("view" in node.fields for node in last.nodes.values())
        leads = f"there is no {'primary' if has_views else 'leader'}"
    if not _shows_commits(last):
        return f"At the end, {leads}."
    committed = facts["commits"][-1]["index"] if facts["commits"] else 0
    return f"At the end, {leads} and {_entries(committed)} committed."


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def _entries(number: int) -> str:
    return "1 entry is" if number == 1 else f"{number or 'no'} entries are"
