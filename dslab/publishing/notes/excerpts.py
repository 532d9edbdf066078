"""Selects the text that makes sense on paper. A part's [book] chooses it; see docs/editing-slides.md."""

from __future__ import annotations

import re
from pathlib import Path

from dslab.authoring.parts import FOLDED, Part
from dslab.authoring.quotations import (
    DRAWING,
    OUTPUT,
    QUESTION,
    SENTENCE_END,
    choices,
    chosen_passages,
    lesson_text,
    paragraphs,
    passage,
    reworded,
)
from dslab.authoring.settings import read_settings

BOX_END = "#### End of the box"
_ANSWER = re.compile(r"(?<=<summary>Answer</summary>)\s*")  # paper has no fold, so an answer needs a label
_NOTEBOOK = re.compile(r"\b(?:cells?|labs?|charts?|tab|slider|[Pp]ress play|Click|Switch on|Answer the question|"
                       r"You start from)\b")
_TASK = re.compile(r"^(?:In this part,?|Then|You) (?:you )?will (?!study)")
_POINTER = re.compile(r"^(?:Below|When the (?:next )?lab opens|In the next lab), ")


def index_words(part: Part) -> list[str]:
    """Read the single words that the index follows, from the file that lists them for this part."""
    file = part.path.with_name("catalogue.toml") if part.folder else part.slides.with_name("book.toml")
    return read_settings(file).names("index")


def abbreviations(notebooks: Path) -> dict[str, str]:
    """Read the catalogue's abbreviations, with the words that each stands for. A mistake raises BuildError."""
    table = read_settings(notebooks / "source" / "catalogue.toml").table("abbreviations")
    return {short: table.get(short, str) for short in table.values}


def on_paper(text: str) -> str:
    """Paragraphs without their sentences about the notebook and its exercises."""
    lines = []
    for line in text.split("\n"):
        sentences = [_POINTER.sub("In our example, ", one) for one in re.split(SENTENCE_END, line)]
        kept = [one for one in sentences
                if not _NOTEBOOK.search(re.sub(r"\]\([^)]*", "", one)) and not _TASK.match(one)]
        lines.append(line if line.startswith("|") else " ".join(kept))
    return "\n".join(lines).strip()


def dropped(part: Part) -> dict[str, tuple[str, str]]:
    """`Part.without`, reworded where a row leans on the column that tells what to do in the notebook."""
    return {label: (reworded(part, [what]), line) for label, (what, line) in part.without.items()}


def story(part: Part) -> str:
    """Its first cell, without the title. If a lab follows the title at once, the next cell tagged "why"."""
    texts = (re.sub(r"(?m)^##? .*", "", reworded(part, [text])) for text in (part.cells[0].text, *part.texts("why")))
    return on_paper(next((text for text in texts if paragraphs(text)), ""))


def opening(part: Part) -> str:
    """The first paragraph of its section, up to where that tells of the exercises."""
    first = "".join(paragraphs(part.opening[0].text)[1:2])
    if first.startswith(("- ", "#")):   # it goes straight to its parts
        return ""
    return re.split(r"[^.]*\b(?:you will|notebook)\b", first)[0]


def lesson(part: Part) -> dict[str, list[str]]:
    """The chosen passages by their headings, and last the summary."""
    text = lesson_text(part)
    if not chosen_passages(part):
        explained = paragraphs(reworded(part, [FOLDED.sub("", one) for one in part.texts("explain")]))
        chosen = {"How it works": [one for one in explained if one[0] != "#" and not _NOTEBOOK.search(one)]}
    else:
        chosen = {heading: [one if one.startswith((QUESTION, DRAWING, OUTPUT)) else on_paper(passage(text, one))
                            for one in passages]
                  for heading, passages in chosen_passages(part).items()}
    summaries = re.findall(r"^### In short\n\n(.*?)(?=\n\n#|\Z)", text, re.M | re.S)
    return chosen | {"In short": [re.sub(r"\n\n.*\b(?:next part|notebook).*", "", one) for one in summaries]}


def reading(part: Part) -> list[str]:
    """The paragraphs of its reading list, without those that lead on through the notebook."""
    return [one for one in paragraphs(reworded(part, [*part.texts("reading")]))
            if one[0] in "#-" or not re.search("next part|notebook", one)]


def notes(part: Part) -> list[str]:
    """The paragraphs of its notes. A cell without a heading that introduces code is an instruction, and is left out."""
    cells = [cell for cell in part.cells if "notes" in cell.tags]
    text = reworded(part, [f"{cell.text}\n\n{BOX_END}" if cell in part.boxes else _ANSWER.sub("**Answer.** ", cell.text)
                           for cell, after in zip(cells, cells[1:] + cells[:1])
                           if cell.kind == "markdown" and (after.kind != "code" or cell.text.startswith("#"))])
    for words in choices(part).values.get("omit", ()):
        text = text.replace(passage(text, words), "")
    return paragraphs(text)
