"""The hints of the exercises keep the course's voice, and use no term that their reader has not met."""

import re
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

import shown
import terms

from dslab.authoring.folders import is_workshop
from dslab.authoring.lint import style
from tests.sections import shipped_sources

pytestmark = pytest.mark.slow

MOST_SENTENCES = 4

each_notebook = pytest.mark.parametrize(
    "source", [source for source in shipped_sources() if source.hints], ids=lambda source: source.name)


def running_text(markdown):
    return "\n".join(style.paragraphs(markdown, headings=False))


def hints_of(source):
    """(cell of hints, number of its part, the part's Markdown above it)"""
    for hints in source.hints:
        number = max((at for at, part in source.numbered.items()
                      if part[0].path == hints.path and part[0].line < hints.line), default=0)
        above = [cell.text for cell in source.numbered.get(number, ())
                 if cell.kind == "markdown" and cell.line < hints.line and "solution" not in cell.tags]
        yield hints, number, "\n\n".join(above)


@each_notebook
def test_sentences(source):
    found = []
    for hints in source.hints:
        assert len(hints.items) == 2, hints.name
        for item in hints.items:
            found += [f"{hints.name}: {fault}" for fault in shown.faults(item, "paxos" in source.name + hints.name)]
            if len(style.sentences(item)) > MOST_SENTENCES:
                found.append(f"{hints.name}: keep to {MOST_SENTENCES} sentences: {item}")
            if re.search(r"\*|\]\(", re.sub("`[^`]*`", "", item)):
                found.append(f"{hints.name}: the card marks only code: {item}")
    assert not found, "\n".join(found)


@each_notebook
def test_terms(source):
    found = []
    for hints, number, above in hints_of(source):
        text, read = running_text(hints.text), running_text(above)
        if is_workshop(source.path):
            faults = terms.faults_of_workshop(source.name, f"{read}\n{text}")
        else:
            faults = terms.faults_of_hint((int(source.name[:2]), number), read, text)
        found += [f"{hints.name}: {fault}" for fault in faults]
    assert not found, "\n".join(found)


@pytest.mark.parametrize(("hint", "fault"), [("It retries.", '"retry" is used before'), ("Take a lock.", "1.3")])
def test_a_term_that_comes_later_is_found(hint, fault):
    (found,) = terms.faults_of_hint((1, 2), "A *timeout* ends the wait.", f"The timeout ends. {hint}")
    assert fault in found
