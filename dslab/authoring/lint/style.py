"""The house style, as advice for those who write a part or a workshop. It reads the text and runs nothing."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator

from markdown_it import MarkdownIt
from markdown_it.token import Token
from nbformat import NotebookNode

from dslab.authoring.cells import BuildError, Source, SourceCell
from dslab.authoring.pictures import description
from dslab.authoring.sections import ELECTIVE

MOST_ADVICE = 5  # sentences for one notebook
LONGEST_SENTENCE = 35  # words
LONGEST_STEP = 190  # characters, which fill two lines of a lab
CODE = "CODE"  # stands for a piece of code in a sentence, where it counts as one word

NO_LESSONS = ("00-start-here", "08-design-project", "09-midterm", "10-final", "playground")
_WHOLE_BUILDS = ("whole-raft", "whole-quorum", "sharded-bank")  # each is one task of many hours
_LONGER_EXERCISES = {"build-raft": 90, "your-store": 45}  # minutes
_WARM_UPS = ("raft-majority", "vector-clock")  # each prepares the main exercise of its part
_MOST_CLASSES = 2  # that may follow a part's first exercise: one per role, such as Paxos's acceptor and proposer
_LONGEST_CLASS = 35  # minutes

_MARKDOWN = MarkdownIt().enable("table")
_END = re.compile(r"""(?:(?<=[.?!])|(?<=[.?!]["”’)*]))(?<!e\.g\.)(?<!i\.e\.)(?<! al\.)\s+""")


def advice(source: Source) -> list[str]:
    """Return a few sentences, each with file and line, on where a source departs from the house style."""
    found: list[BuildError] = []
    for number, part in source.numbered.items():
        if faults := lesson_faults(source, number):
            found.append(source.error(part[0], f"to make this part like the others, {'; '.join(faults)}"))
    for cell in handed_out(source.cells):
        if cell.kind == "markdown":
            text = _as_written(cell)
            for fault in [*sentence_faults(text), *step_faults(text)]:
                remedy, _, quotation = fault.partition(": ")
                beginning = textwrap.shorten(quotation.replace(CODE, "…"), 60, placeholder=" …")
                found.append(source.error(cell, f'{remedy}: "{beginning}"', _line_of(quotation, cell)))
    found += _undescribed_drawings(source)
    shown = [str(remark) for remark in found[:MOST_ADVICE]]
    if len(found) > MOST_ADVICE:
        shown[-1] += f" (and {len(found) - MOST_ADVICE} more in this notebook)"
    return shown


def _undescribed_drawings(source: Source) -> Iterator[BuildError]:
    """Name the drawings without a description. Whole folders are searched, since some drawings are only on slides."""
    folders = {cell.path.parent for cell in source.cells if cell.path}
    for file in sorted(file for folder in folders for file in folder.glob("[!.]*.svg") if file.is_file()):
        if not description(file.read_text("utf-8", "replace")):
            yield BuildError(file, 1, "describe this drawing for blind students: add a <desc> after its <title>")


def time_mistakes(source: Source, handout: NotebookNode) -> Iterator[str]:
    """Name the checks whose default time differs from their exercise's heading. `handout` is executed."""
    outputs = {cell.id: str(cell.get("outputs")) for cell in handout.cells}
    for check in source.tagged("check"):
        announced, told = source.minutes_of(check.exercise), re.search(r"takes about (\d+) min", outputs[check.name])
        if announced and told and int(told[1]) != announced and "minutes" not in check.text:
            words = f'the check "{check.name}" says {told[1]} minutes, but the heading says {announced}'
            yield str(source.error(check, f"{words}: pass minutes={announced} to its judge"))


def handed_out(cells: Iterable[SourceCell]) -> list[SourceCell]:
    """Return the cells that students get."""
    return [cell for cell in cells if not {"mutant", "hidden", "solution"} & set(cell.tags)]


def _as_written(cell: SourceCell) -> str:
    """Return a cell's text without the remarks that a choice of parts adds."""
    return cell.text.replace(ELECTIVE, "").replace(" (not in your course)", "")


def _line_of(quotation: str, cell: SourceCell) -> int:
    """Count the lines from a cell's header to a quotation. The file is searched, since the build adds lines."""
    if cell.path is None or not cell.path.is_file():
        return 0
    lines = cell.path.read_text("utf-8-sig").split("\n")
    text = "\n".join(lines[cell.line:]).partition("\n# %%")[0]
    words = [r"(?:`[^`]*`|\$[^$]*\$)" if word == CODE else word for word in re.findall(r"\w+", quotation)[:5]]
    found = re.search(r"(?:\]\(\S*\))?\W+".join(words), text)
    return text.count("\n", 0, found.start()) + 1 if found else 0


def lesson_faults(source: Source, number: int) -> list[str]:
    """Say what to change in the shape of a part's lesson. Its notes and problems do not count."""
    if source.name in (*NO_LESSONS, *_WHOLE_BUILDS):
        return []
    cells = [cell for cell in handed_out(source.numbered[number])
             if not {"notes", "problem"} & set(cell.tags) and not cell.name.endswith("-summary")]
    code = "\n".join(cell.text for cell in cells if cell.kind == "code")
    faults = []
    if not cells or "why" not in cells[0].tags:
        faults.append('begin with an incident in a cell tagged "why"')
    if len(re.findall(r"\bPrediction\(", code)) != 1:
        faults.append("include exactly one `Prediction`")
    faults += _exercise_faults(source, cells)
    if not cells or "reading" not in cells[-1].tags:
        faults.append('end with a cell tagged "reading"')
    return faults


def _exercise_faults(source: Source, cells: list[SourceCell]) -> Iterator[str]:
    """Say how a lesson departs from one exercise, which a property and the classes of a protocol may follow."""
    exercises = [cell for cell in cells if cell.is_code("exercise")]
    times = [int(minutes) for cell in cells for _, minutes in cell.tasks]
    if len(times) != len(exercises):
        yield 'give each exercise a heading such as "### Exercise: count the votes (10 minutes)"'
        return
    main_times: list[int] = []
    class_times: list[int] = []
    for cell, minutes in zip(exercises, times):
        if cell.exercise in _WARM_UPS or cell.exercise.endswith("-property"):
            continue
        if main_times and re.search(r"(?m)^class ", cell.text):
            class_times.append(minutes)
        else:
            main_times.append(minutes)
    longest = _LONGER_EXERCISES.get(source.name, 25)
    if len(main_times) != 1 or not 8 <= main_times[0] <= longest:
        yield f"set one exercise of 8 to {longest} minutes"
    if len(class_times) > _MOST_CLASSES or max(class_times, default=0) > _LONGEST_CLASS:
        yield f"after the first exercise, set at most {_MOST_CLASSES} classes of up to {_LONGEST_CLASS} minutes each"


def sentence_faults(markdown: str) -> Iterator[str]:
    """Say which sentences to rewrite, and how."""
    for sentence in sentences(markdown):
        if count_words(sentence) > LONGEST_SENTENCE:
            yield f"split this {count_words(sentence)}-word sentence: {sentence}"


def step_faults(markdown: str) -> Iterator[str]:
    """Say which numbered steps are too long for the lab that shows them."""
    text = re.sub(r"(?s)<details>(?!<summary>The steps of this lab<).*?</details>", "", markdown)
    for item in re.findall(r"^\d+\. (.*(?:\n   .*)*)", text, re.MULTILINE):
        step = " ".join(re.sub(r"\]\(.*?\)|[*`[]", "", item).split())
        if len(step) > LONGEST_STEP and re.search(r"\b(press|click|choose)\b", step, re.IGNORECASE):
            yield f"shorten this step to {LONGEST_STEP} characters, so that it fits into its lab: {step}"


def paragraphs(markdown: str, headings: bool = True) -> list[str]:
    """Return the text of each paragraph, list item and table cell, but no block of code. Italics keep their stars."""
    found = []
    markdown = re.sub(r"</?(details|summary)\b[^>]*>", "\n\n", markdown)
    markdown = re.sub(r"\$[^$\s](?:[^$\n]*[^$\s])?\$(?!\d)", "`formula`", markdown)  # one word, like code
    tokens = _MARKDOWN.parse(markdown)
    for at, token in enumerate(tokens):
        if token.type == "html_block":
            found.append(re.sub(r"<[^>]*>", " ", token.content))
        elif token.type == "inline" and (headings or tokens[at - 1].type != "heading_open"):
            found.append("".join(map(_text_of, token.children or ())))
    return [" ".join(text.split()) for text in found if text.strip()]


def _text_of(token: Token) -> str:
    marks = {"code_inline": CODE, "em_open": "*", "em_close": "*", "softbreak": " ", "hardbreak": " "}
    return token.content if token.type == "text" else marks.get(token.type, "")


def sentences(markdown: str) -> list[str]:
    return [sentence for text in paragraphs(markdown) for sentence in _END.split(text)]


def count_words(text: str) -> int:
    return sum(any(letter.isalnum() for letter in word) for word in text.split())
