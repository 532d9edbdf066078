"""Collects what a question takes from its lesson, so that *Review* can show it alone: its set-up and what it cites."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import groupby

from dslab.authoring.cells import SourceCell
from dslab.authoring.parts import FOLDED, Part
from dslab.sim.proof import RESULTS

_QUOTATION = re.compile(r"\{\{(.+?)\}\}", re.DOTALL)
_REFERENCE = re.compile(r"\s+\([AGMR]\d+\b[^()]*\)")  # such as "(R3 of part 2.3)", which only backs up its sentence
_INSTRUCTION = re.compile(r"(?s)(?:^|(?<=[.?]\s))(?:Make your prediction|Answer \w+ question|Run the|Press|Click)\b.*")
_STEPS = re.compile(r"\d+\. .*?\b(?:Press|Click|Set|Drag)\b", re.DOTALL)
_CODE_OR_HEADING = re.compile(r"(?ms)^```.*?^```|(^#+ [^\n]*)")
_LABELS = re.compile(r"\b([AGMR])(\d+)(?:\s+to\s+\1(\d+))?\b")
_RESULT = re.compile(rf"\b(?:{RESULTS}|Problem)\s+\d+(?:\.\d+)*")
_OF_ANOTHER_PART = re.compile(  # such as "R3, R5 and R11 to R14 of part 2.3"
    r"\b(?:[AGMR]|Problem\s+)\d+(?:(?:,|,?\s+(?:and|or|to))\s+[AGMR]\d+)*\s+of\s+(?:part\s+)?\d"
)
_EVENT = re.compile(r"(?ms)^\*\*([^*]+)\*\*(.*?)(?=^\*\*|\Z)")
_PROBLEM = re.compile(r"(?ms)^\*\*(Problem \d+)[^*]*\*\* *(.*?)(?=^<details|\Z)")


class MissingQuotationError(LookupError):
    """A set-up quotes words that its lesson does not contain. They are the exception's text."""


def written_set_up(template: str, cells: Sequence[SourceCell]) -> str:
    """Fill in a set-up of review.toml: `{{First words … last words}}`, or `{{First words}}` up to a paragraph's end."""

    def passage(quotation: re.Match[str]) -> str:
        first, _, last = (r"\s+".join(map(re.escape, words.split())) for words in quotation[1].partition("…"))
        ending = last or r"(?=\n\n|\Z)"
        for cell in cells:
            if found := re.search(f"{first}.*?{ending}", cell.text, re.DOTALL):
                return f"```python\n{found[0]}\n```" if cell.kind == "code" else _REFERENCE.sub("", found[0])
        raise MissingQuotationError(" ".join(quotation[1].split()))

    return _QUOTATION.sub(passage, template)


def text_above(cell: SourceCell, cells: Sequence[SourceCell]) -> str:
    """Return the text that introduces a prediction, without its folds and its instructions for the lab."""
    above = cells[: cells.index(cell)]
    if not above or above[-1].kind != "markdown":
        return ""
    text = FOLDED.sub("", above[-1].text)
    # What precedes the last heading concludes the lab before. A comment in a block of code is no heading.
    heading_ends = [found.end() for found in _CODE_OR_HEADING.finditer(text) if found[1]]
    text = text[max(heading_ends, default=0) :]
    paragraphs = [_INSTRUCTION.sub("", paragraph) for paragraph in text.split("\n\n") if not _STEPS.match(paragraph)]
    return _REFERENCE.sub("", "\n\n".join(paragraphs))


def _stated(statements: dict[str, str], labels: set[str], part: Part) -> str:
    """Return some statements as Markdown. A rule follows the event to which it responds, as it does in its box."""
    sections = [section for box in (*part.recalled, *part.boxes) for section in _EVENT.findall(box.text)]
    events = {label: f"*{event}*" for event, rules in sections for label in re.findall(r"\*\*(R\d+)\.", rules)}
    paragraphs = []
    for event, group in groupby(
        (label for label in statements if label in labels), lambda label: events.get(label, "")
    ):
        paragraphs += [event, *(f"**{label}.** {statements[label]}" for label in group)]
    return "\n\n".join(paragraphs)


def _labels_in(text: str, part: Part) -> set[str]:
    """Return the labels of this part's statements that a text may mean. Each part numbers its rules from 1."""
    text = _OF_ANOTHER_PART.sub("", text)
    labels = {" ".join(label.split()) for label in _RESULT.findall(text)}
    for letter, first, last in _LABELS.findall(text):
        labels |= {f"{letter}{number}" for number in range(int(first), int(last or first) + 1)}
    labels |= {label for label in part.claims if f'"{label.split()[-1]}"' in text}  # an option such as "6.1.2"
    theorems = [label for label in part.claims if label.startswith("Theorem")]
    if len(theorems) == 1 and re.search(r"\b[Tt]he\s+theorem\b", text):
        labels.add(theorems[0])
    return labels


def cited_by(question: str, part: Part) -> str:
    """Return Markdown that states what a question cites. What those statements cite in turn is folded below them."""
    statements = part.assumptions | {label: claim.text for label, claim in part.claims.items()}
    statements |= dict(problem for text in part.texts("problem") for problem in _PROBLEM.findall(text))
    direct = _labels_in(question, part) & statements.keys()
    cited: set[str] = set()
    new = direct
    while new:
        cited |= new
        new = (_labels_in(" ".join(statements[label] for label in new), part) & statements.keys()) - cited
    text = _stated(statements, direct, part)
    if indirect := _stated(statements, cited - direct, part):
        text += f"\n\n<details><summary>What these statements cite</summary>\n\n{indirect}\n\n</details>"
    return text
