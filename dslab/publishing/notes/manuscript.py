"""A lecture as the row of blocks that both the book and its page show."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from xml.etree import ElementTree

from dslab.authoring.folders import notebook_name
from dslab.authoring.parts import CLAIM, PROOF, Part
from dslab.authoring.pictures import DRAWN, is_worked_run, picture, short_alt
from dslab.authoring.quotations import stale_quotations
from dslab.commands.setup.environment import say
from dslab.publishing.course import Lecture
from dslab.publishing.notes import excerpts
from dslab.publishing.plans import relabel
from dslab.sim.proof import full_label
from dslab.view.still.storyboard import FRAME_H, FRAME_W, PAD, sheet


@dataclass
class Block:
    """A piece of a part. book.typ and page.html have a look for each kind.

    Attributes:
        text, title, more: Markdown. The last is an answer, a solution or the first false line.
        label: plain text, such as "A3" or "Figure 2.4.1". anchor: its name in the whole book, if links lead to it.
        inner: the drawings of a proof, the lines of an algorithm, or the rows of the table of dropped assumptions.
        alt: the alternative text of `svg`, whose own description adds the details.
    """

    kind: str
    text: str = ""
    title: str = ""
    more: str = ""
    label: str = ""
    anchor: str = ""
    svg: str = ""
    inner: list[Block] = field(default_factory=list)
    alt: str = ""


def flat(blocks: list[Block]) -> list[Block]:
    """With their inner ones."""
    return [one for block in blocks for one in (block, *block.inner)]


def anchor(part: Part, name: str) -> str:
    """Such as "2.4-problem-1"."""
    return "-".join([part.number, *re.findall("[a-z0-9]+", name.lower())])


def claim_anchor(label: str) -> str:
    """Return "2.4-lemma-1" for "Lemma 2.4.1"."""
    kind, number = label.split()
    part, _, count = number.rpartition(".")
    return f"{part}-{kind.lower()}-{count}"


def literal(text: str) -> str:
    """Plain text as Markdown. Backticks still mark code."""
    return re.sub(r"(`[^`]*`)|([\\*_$<>\[\]#&|~+.)-])", lambda one: one[1] or f"\\{one[2]}", " ".join(text.split()))


def blocks_of(lecture: Lecture) -> list[Block]:
    """The story, the lesson, the notes, the problems and the reading, with numbered figures."""
    part = lecture.part
    for warning in stale_quotations(part):
        say(warning)
    blocks = [Block("text", excerpts.story(part)), *_lesson(lecture), *_notes(part, excerpts.notes(part))]
    if not part.notes:
        blocks.append(Block("text", f"The full lesson is in the `{notebook_name(part.path)}` notebook."))
    blocks += [_heading(part, "Problems")] if part.problems else []
    for number, (question, solution) in part.problems.items():
        label = f"{part.number}.{number}"
        blocks.append(Block("problem", re.sub(r"^\*\*Problem \d+", f"**Problem {label}", question), more=solution,
                            label=label, anchor=anchor(part, f"problem {number}")))
    blocks += [_heading(part, one) if one[0] == "#" else Block("text", one) for one in excerpts.reading(part)]
    _add_drawings(lecture, blocks)
    after = next((at + 1 for at, block in enumerate(blocks) if block.kind == "dropped"), 0)
    blocks[after:after] = _still(lecture)
    for number, figure in enumerate((one for one in flat(blocks) if one.svg), start=1):
        figure.label, figure.anchor = f"Figure {part.number}.{number}", anchor(part, f"figure {number}")
    taken = {part.number}
    for block in (block for block in flat(blocks) if block.anchor):
        while block.anchor in taken:
            block.anchor += "-again"
        taken.add(block.anchor)
    return blocks


def _heading(part: Part, line: str) -> Block:
    title = line.lstrip("# ")
    if title.startswith("Notes: "):
        return Block("divider", title=title[7].upper() + title[8:], anchor=anchor(part, "notes"))
    return Block("heading", title=title, anchor=anchor(part, title))


def _lesson(lecture: Lecture) -> Iterator[Block]:
    asked = [lecture.runs[name].prediction for name in lecture.plan.named("question")]
    for title, passages in excerpts.lesson(lecture.part).items():
        if title == "In short":
            yield from (Block("summary", one, title, anchor=anchor(lecture.part, title)) for one in passages)
            continue
        if any(passages):
            yield _heading(lecture.part, title)
        for passage in filter(None, passages):
            if passage.startswith(excerpts.DRAWING):
                yield from (_drawing(lecture, name) for name in lecture.plan.pictures if name == passage[1:])
            elif passage.startswith(excerpts.OUTPUT):
                yield from _output(lecture, passage)
            elif passage != excerpts.QUESTION:
                yield Block("text", passage)
            elif asked and (prediction := asked.pop(0)):
                _, answer, why, *_ = next(one for one in prediction["options"] if one[0] == prediction["right"])
                yield Block("question", literal(prediction["question"]),
                            more=literal(f"{answer.removesuffix('.')}. {excerpts.on_paper(why)}"))


def _output(lecture: Lecture, passage: str) -> Iterator[Block]:
    """What a run of the lecture prints. If a caption follows its name, also what it shows."""
    name, _, caption = passage[1:].partition(" ")
    if run := lecture.runs.get(name):
        yield from [Block("text", f"```\n{run.printed}\n```")] if run.printed else []
        yield from (Block("text", remark(note)) for note in run.notes)
        yield from (Block("output", caption, svg=_upright(shown.svg), alt=shown.words)
                    for shown in run.shown if caption)
    elif lecture.plan.slides:
        say(str(excerpts.choices(lecture.part).error(passage, f'the lecture has no run "{name}": add it to the plan')))


def remark(note: str) -> str:
    """A note of a run as Markdown. A recorded table has two spaces after each cell."""
    if "  \n" not in note:
        return literal(f"From the recording: {note}".replace("This cell", "This run").replace(" on this computer", ""))
    head, *rows = (row.rstrip().split("  ") for row in note.splitlines())
    head = [""] * (len(rows[0]) - len(head)) + head
    lines = [f"| {' | '.join(map(literal, row))} |" for row in (head, *rows)]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def _notes(part: Part, rest: list[str]) -> Iterator[Block]:
    defined = {f"- {one.text}": one for one in part.definitions.values()}
    while rest:
        text = rest.pop(0)
        if text.startswith("#### Algorithm") and excerpts.BOX_END in rest:
            end, title = rest.index(excerpts.BOX_END), text.lstrip("# ")
            yield Block("algorithm", title=title, anchor=anchor(part, title), inner=[*_notes(part, rest[:end])])
            del rest[:end + 1]
        elif text[0] == "#":
            yield _heading(part, text)
        elif found := CLAIM.match(text):
            del rest[:len(excerpts.paragraphs(part.claims[found[1]].text)) - bool(text[found.end():].strip())]
            full = full_label(found[1], part.number)
            yield Block("claim", part.claims[found[1]].text, found[0].strip("*."),
                        label="" if full == found[1] else full, anchor=claim_anchor(full))
        elif PROOF.match(text):
            while "∎" not in text and rest and rest[0][0] != "#" and not CLAIM.match(rest[0]):
                text += f"\n\n{rest.pop(0)}"
            yield Block("proof", text.replace(" ∎", "\N{NO-BREAK SPACE}∎"))
        elif text.startswith("| without |"):
            yield Block("dropped", inner=[Block("row", what, more=line, label=label, title=label)
                                          for label, (what, line) in excerpts.dropped(part).items()])
        elif re.search(r"(?m)^- \*\*[AGMR]\d", text) or defined.keys() & text.split("\n"):
            for item in re.split(r"\n(?=- )", text):
                if found := re.match(r"- \*\*([AGMR]\d+)\.\*\* ", item):
                    yield Block("assumption", item[found.end():], label=found[1], anchor=anchor(part, found[1]))
                elif item in defined:
                    yield Block("definition", item[2:], anchor=anchor(part, f"term {defined[item].terms[0]}"))
                else:
                    yield Block("text", item)
        else:
            yield Block("lead" if rest and rest[0][0] == "|" else "text", text)


def _still(lecture: Lecture) -> list[Block]:
    """The picture of one run without an assumption, if possible of one that the lecture shows."""
    rows = excerpts.dropped(lecture.part)
    for label in excerpts.choices(lecture.part).values.get("still", (*lecture.plan.named("without"), *rows)):
        label = label if label in rows else relabel(lecture.part, label)
        if label in rows and (run := lecture.runs.get(label)) and run.shown:
            caption = f"The run without {label}. {rows[label][0]} {literal(' '.join(run.notes))}"
            return [Block("still", caption, svg=_upright(run.shown[0].svg), alt=run.shown[0].words)]
    return []


def _upright(svg: str) -> str:
    """A storyboard is too wide to read on paper, so only its moments are kept, in two columns."""
    svg = svg.replace(" (click to edit)", "")
    moments = [one for one in ElementTree.fromstring(svg) if one.find("{*}g[@transform='translate(0 74)']") is not None]
    if len(moments) < 3:
        return svg
    if len(moments) % 2 and "0.000 s" in moments[0].itertext():
        del moments[0]      # the bare start is not worth another row
    for at, moment in enumerate(moments):
        moment.set("transform", f"translate({PAD + at % 2 * (FRAME_W + PAD)} {PAD + at // 2 * (FRAME_H + 10)})")
        moment.findall("{*}text")[0].text = str(at + 1)
        for element in moment.iter():
            element.tag = element.tag.rpartition("}")[2]
    return sheet(2 * FRAME_W + 3 * PAD, PAD + (len(moments) + 1) // 2 * (FRAME_H + 10), "",
                 "".join(ElementTree.tostring(moment, "unicode") for moment in moments))


def _drawing(lecture: Lecture, name: str) -> Block:
    svg, caption = picture(lecture.plan.picture(name))
    return Block("run" if is_worked_run(svg) else "drawing", literal(caption), svg=svg, alt=short_alt(svg))


def _add_drawings(lecture: Lecture, blocks: list[Block]) -> None:
    """Put each beside its proof, else after the paragraph that it follows in the notebook, else by its words."""
    part, slides = lecture.part, lecture.plan.slides
    texts = excerpts.paragraphs("\n\n".join(cell.text for cell in part.cells if cell.kind == "markdown"))
    follows = {found[1]: before for before, text in pairwise(texts) if (found := DRAWN.match(text))}
    for name in (*lecture.plan.named("picture"), *follows):
        if name not in lecture.plan.pictures or (figure := _drawing(lecture, name)) in flat(blocks):
            continue
        showing = [slide for slide in slides if name in slide.uses.get("picture", ())]
        proofs = [DRAWN.sub("", part.claims[label].proof).split()[:20]
                  for slide in showing for label in slide.uses.get("proof", ())]
        ending = follows.get(name, "").split("\n")[-1][-40:]
        places = [at for at, block in enumerate(blocks) if ending and ending in " ".join(block.text.split())]
        if proof := next((one for one in blocks if one.kind == "proof" and one.text.split()[:20] in proofs), None):
            proof.inner.append(figure)
        elif places:
            blocks.insert(places[0] + 1, figure)
        else:
            told = [figure.text, follows.get(name, ""), *(f"{slide.title} {slide.text}" for slide in showing[:1])]
            blocks.insert(_place(blocks, told, f"({name}.svg)" in part.notes), figure)


def _place(blocks: list[Block], texts: list[str], late: bool) -> int:
    """After the block that shares most words with these texts. A late drawing leans to the notes, not the lesson."""
    def words(text: str) -> set[str]:
        return {word[:6] for word in re.findall(r"\w{4,}|\w\d", text.lower())}

    def likeness(at: int) -> float:
        own = words(f"{blocks[at].text} {blocks[at].more}")
        shared = sum(len(own & one) / (len(one) + 5) for one in wanted) / (len(own) + 20) ** 0.3
        return float(shared * (1.4 if (at > divider) == late else 1))

    kinds = [block.kind for block in blocks] + ["divider", "problem"]
    divider, wanted = kinds.index("divider"), [words(text) for text in texts]
    at = max((at for at, kind in enumerate(kinds[:kinds.index("problem")])
              if kind in ("text", "question", "definition", "assumption", "proof")), key=likeness) + 1
    while kinds[at] in ("definition", "assumption", "drawing", "dropped"):
        at += 1
    return at
