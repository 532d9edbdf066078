"""What the room sees for each heading of a plan."""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Iterator
from dataclasses import dataclass, replace
from html import escape

from dslab.authoring.cells import BuildError
from dslab.authoring.pictures import DRAWN, image, is_worked_run, picture, short_alt, text_form
from dslab.publishing.course import Lecture, Run
from dslab.publishing.notes.excerpts import dropped
from dslab.publishing.notes.manuscript import remark
from dslab.publishing.plans import IMAGE_TYPES, Slide
from dslab.publishing.slides.markup import Pieces, box
from dslab.publishing.slides.rules import new_state, passages
from dslab.publishing.slides.windows import narration, stages

_STEP = re.compile(r"^(\d+)\. +(.*(?:\n +\S.*)*)", re.MULTILINE)
_MARKS = re.compile(r"\s*\*\*\(\d+\)\*\*")
# Where a problem goes on from what is given to what is asked.
_TASK = re.compile(r"(?:\A|(?<=[^\n].\.\s)|(?<=\n\n))"
                   r"(?:(?:Give|Show|Prove|Name|Find|Compute|Explain|Judge)\b|[A-Z](?:[^.\"|]|\.\d)*\?(?!\S))")
_STEPS_SHOWN = 5    # at most; divide.js drops the oldest of them while the slide is too full
_ROWS_KEPT = 4      # a problem's table that is no longer stays above its solution


@dataclass(frozen=True)
class Screen:
    """One slide of a deck, in pieces of HTML.

    Attributes:
        kind: its class in deck.css. label: the small words above its title. said: the speaker's notes.
        page: the path in the site of a page that plays over it. line: of its heading in the plan.
    """

    kind: str
    title: str
    text: str = ""
    label: str = ""
    figure: str = ""
    said: str = ""
    page: str = ""
    line: int = 1


class Heading:
    """Makes the screens of one heading."""

    def __init__(self, lecture: Lecture, slide: Slide, pieces: Pieces) -> None:
        self._part, self._plan, self._runs = lecture.part, lecture.plan, lecture.runs
        self._slide, self._html = slide, pieces
        pieces.line = slide.line
        cells = {cell.name: cell.text for cell in self._part.cells}
        said = pieces(slide.said) + "".join(pieces(cells[name]) for name in slide.uses.get("notes", ()))
        said += "".join(pieces(self._part.claims[name].idea) for name in slide.uses.get("claim", ()))
        self._passages = passages(self._part, slide.uses.get("algorithm", ()))
        explained = [f"{rule.event} {rule.explanation}" for rule in self._passages if rule.explanation]
        said += "".join(map(pieces, dict.fromkeys(explained)))
        self._empty = Screen("plain", pieces(f"## {slide.title}"), said=said, line=slide.line)

    def screens(self) -> list[Screen]:
        """In their order.

        Raises:
            BuildError: the plan asks for something that can't be shown.
        """
        uses = self._slide.uses
        makers = {"question": self._question, "run": self._run, "proof": self._proof, "without": self._without,
                  "problem": self._problem}
        words = [word for word in uses if word in makers]
        if len(words) > 1:
            raise self._mistake(f"@{words[0]} and @{words[1]} cannot share a slide: begin another one")
        own = _STEP.sub("", self._slide.text) if "proof" in uses else self._slide.text
        first = replace(self._empty, text="".join(self._stated()) + self._html(own), figure=self._picture())
        if words:
            return [one for one in makers[words[0]](uses[words[0]][0], first) if one.text or one.figure]
        return self._worked_run(first) or [first]

    def _worked_run(self, first: Screen) -> list[Screen]:
        """A worked run needs the whole width, so it follows the slide's text."""
        for name in self._slide.uses.get("picture", ()):
            svg = picture(self._plan.picture(name)).svg
            if is_worked_run(svg):
                screens = [replace(first, figure="")] if first.text else []
                slides = list(stages(svg))
                words = narration(svg, [stage for slide in slides for stage in slide])
                for start, *later in slides:
                    figure = image(start, f"{short_alt(svg)} {next(words)}")
                    figure += "".join(box("fragment", image(stage, next(words))) for stage in later)
                    screens.append(replace(self._empty, figure=figure))
                return screens
        return []

    def _mistake(self, words: str) -> BuildError:
        return BuildError(self._plan.path, self._slide.line, words)

    def _picture(self, step: int | None = None) -> str:
        if self._slide.image:
            file, words = self._slide.image
            data = b64encode(file.read_bytes()).decode()
            return f'<img src="data:image/{IMAGE_TYPES[file.suffix.lower()]};base64,{data}" alt="{escape(words)}">'
        drawings = [picture(self._plan.picture(name), step) for name in self._slide.uses.get("picture", ())]
        # The room doesn't see the caption, which may tell how the proof ends.
        return "".join(image(svg, text_form(svg, step) or caption) for svg, caption in drawings)

    def _card(self, kind: str, label: str, text: str) -> str:
        return f'<div class="card {kind}" data-label="{escape(label)}">{self._html(text)}</div>'

    def _named(self, label: str) -> str:
        name = re.sub("[$`*]", "", self._part.claims[label].name)
        return f"{label} ({name})" if name else label

    def _stated(self) -> Iterator[str]:
        for word, names in self._slide.uses.items():
            if word == "define":
                for one in dict.fromkeys(self._part.definitions[name] for name in names):
                    yield self._card("definition", "Definition", one.text)
            elif word == "assume":
                yield from (self._card("assumption", name, self._part.assumptions[name]) for name in names)
            elif word == "claim":
                yield self._card("claim", self._named(names[0]), self._part.claims[names[0]].text)
            elif word == "algorithm":
                yield from self._algorithm()

    def _algorithm(self) -> Iterator[str]:
        """A card for the state that the room has not seen yet, and one for each rule. divide.js makes them steps."""
        earlier = [slide for slide in self._plan.slides if slide.line < self._slide.line]
        shown = passages(self._part, [label for slide in earlier for label in slide.uses.get("algorithm", ())])
        if state := new_state(self._passages, shown):
            yield self._card("algorithm state", "State", state)
        event = ""
        for passage in self._passages:
            kind = "algorithm same-event" if event and passage.event == event else "algorithm"
            yield self._card(kind, "", f"{passage.event}\n\n{passage.text}")
            event = passage.event

    def _played(self, name: str, said: str = "") -> Iterator[Screen]:
        run, screen = self._runs[name], replace(self._empty, said=said + self._empty.said)
        if not (run.shown or run.printed or run.notes):
            raise self._mistake(f'the run "{name}" produces no output: end it with a lab or a chart')
        lines = run.printed.splitlines()
        short = len(lines) <= 8 and all(len(line) <= 60 for line in lines)
        printed = box("lines short" if short else "lines", "".join(f"<pre>{escape(one) or ' '}</pre>" for one in lines))
        for one in run.shown:
            yield replace(screen, kind="run", figure=image(one.svg, one.words), page=one.page,
                          said=screen.said + printed)
        if not run.shown:
            yield replace(screen, kind="printed", label="Output of the run", text=printed + self._remarks(run))

    def _remarks(self, run: Run) -> str:
        return "".join(box("remarks", self._html(remark(note))) for note in run.notes)

    def _about(self, name: str) -> str:
        """The remarks of a run whose labs and charts leave no room for them."""
        return self._remarks(self._runs[name]) if self._runs[name].shown else ""

    def _run(self, name: str, first: Screen) -> Iterator[Screen]:
        yield replace(first, text=first.text + self._about(name))
        yield from self._played(name)

    def _question(self, name: str, first: Screen) -> Iterator[Screen]:
        asked = self._runs[name].prediction or {}
        options = answer = reasons = ""
        for at, (key, text, reason, *_) in enumerate(asked["options"]):
            letter = chr(ord("A") + at)
            option = f'<div class="card option" data-label="{letter}">{_paragraph(text)}</div>'
            options += option
            if key == asked["right"]:
                answer = option + _paragraph(reason)
            else:
                reasons += _paragraph(f"For those who chose {letter} ({text}): {reason}")
        question = box("asked", _paragraph(asked["question"]))
        yield first
        yield replace(self._empty, kind="question", label="What do you predict?", text=question + options)
        yield from self._played(name)
        yield replace(self._empty, kind="answer", label="The answer", said=reasons,
                      text=question + answer + self._about(name))

    def _proof(self, name: str, first: Screen) -> Iterator[Screen]:
        claim = self._part.claims[name]
        steps = [(int(number), " ".join(text.split())) for number, text in _STEP.findall(self._slide.text)]
        numbers = [number for number, _ in steps]
        if not steps or numbers != sorted(set(numbers)):
            raise self._mistake('@proof needs a list with increasing numbers: write its steps as "1. …", "2. …"')
        if claim.steps and (lacking := [number for number in numbers if number not in claim.steps]):
            raise self._mistake(f'the proof of "{name}" has no step {lacking[0]}: '
                                f"choose from {', '.join(map(str, claim.steps))}")
        word = re.match(r"\*\*(Argument|Sketch|Proof sketch)", claim.proof)
        label = f"{word[1] if word else 'Proof'} · {escape(self._named(name))}"
        if first.text:
            yield replace(first, label=label, figure=self._picture(numbers[0] - 1))
        cards = [self._card("step", str(number), text) for number, text in steps]
        for at, number in enumerate(numbers, start=1):
            said = self._html(f"**Step {number}.** {claim.steps[number]}" if claim.steps else claim.proof)
            yield replace(first, kind="proof", label=label, text="".join(cards[:at][-_STEPS_SHOWN:]),
                          figure=self._picture(number), said=said + first.said)

    def _without(self, name: str, first: Screen) -> Iterator[Screen]:
        if name not in self._runs:
            raise self._mistake(f"the part needs a run that drops assumption {name}: add a block ```python run={name}")
        what, line = dropped(self._part)[name]
        label, happens = f"Without {name}", self._html(what)
        assumption = self._card("assumption dropped", name, self._part.assumptions[name])
        yield replace(first, label=label, text=assumption + first.text + self._about(name))
        yield from self._played(name, happens)
        yield replace(self._empty, label=f"{label}: what happened",
                      text=happens + self._false_line(line))

    def _false_line(self, line: str) -> str:
        """Quotes the claim or the step, if only one can be meant. The room knows a step in the plan's short words."""
        claims = self._part.claims
        steps = {name: text.rstrip(" ∎") for name, claim in claims.items() for at, text in claim.steps.items()
                 if line == f"step {at}"}
        # A proof below the table may count from 1 again. As in the lab, the table means the proof above it.
        above = self._part.notes.partition("\n| without |")[0]
        steps = {name: text for name, text in steps.items() if claims[name].proof in above} or steps
        texts = {claim.text for label, claim in claims.items() if label == self._part.claim_label(line)}
        texts.update(steps.values())
        # A plan may number the steps of another proof, which has none in the notes.
        proofs = [slide for slide in self._plan.slides if steps.keys() & slide.uses.get("proof", ())]
        shown = {" ".join(text.split()) for slide in proofs for at, text in _STEP.findall(slide.text)
                 if line == f"step {at}"}
        if len(texts) == 1:
            return self._card("false fragment", f"First false line: {line}", min(shown if len(shown) == 1 else texts))
        return self._card("false fragment", "First false line", line)

    def _problem(self, name: str, first: Screen) -> Iterator[Screen]:
        question, solution = self._part.problems[int(name)]
        question = re.sub(r"^\*\*Problem[^*]*\*\*\s*", "", DRAWN.sub("", question))
        marked = [*_MARKS.finditer(solution)]       # what follows the last mark is for those who grade
        points = _MARKS.sub("", solution[:marked[-1].end()] if marked else solution)
        at = found.start() if (found := _TASK.search(question)) else 0
        table = "\n".join(re.findall(r"(?m)^\|.*", question))
        kept = box("kept", self._html(table)) if table.count("\n") <= _ROWS_KEPT and not first.figure else ""
        yield from self._worked_run(first) or ([first] if first.text else [])
        yield replace(self._empty, kind="problem", label=f"Problem {name}", figure=first.figure,
                      text=self._html(question[:at]) + self._card("task", "", question[at:]))
        yield replace(self._empty, kind="solution", label=f"Problem {name}: solution", text=kept + self._html(points),
                      figure=first.figure, said=self._html(question) + self._html(solution))


def _paragraph(text: str) -> str:
    return "<p>" + re.sub("`([^`]+)`", r"<code>\1</code>", escape(text)) + "</p>"
