"""Words of the glossary in a notebook's text."""

from pathlib import Path

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import parse_source
from dslab.view.glossary import DEFINED, GLOSSARY

PATH = Path("01_small_sum.py")
CELL = '\n# %% [markdown] name="words" tags=["explain"]\n# Look at\n# a [majority](#lab-{}) of [them](#raft).\n'


@pytest.mark.parametrize("build", [student_notebook, instructor_notebook])
def test_a_word_gets_its_definition_as_title(text, build):
    built = build(parse_source(PATH, text + CELL.format("quorum"))).cells[-1].source
    assert built == f'Look at\na [majority](#lab-quorum "{DEFINED["quorum"]}") of [them](#raft).'


def test_an_unknown_word_is_refused_at_its_line(text):
    text += CELL.format("qourum")
    with pytest.raises(BuildError, match=f'line {len(text.splitlines())}: the glossary has no word "qourum".*quorum'):
        parse_source(PATH, text)


def test_entries_are_short_and_fit_into_a_title():
    for entry in GLOSSARY.values():
        assert len(entry.shows.split()) <= 8 and max(len(entry.means.split()), len(entry.here.split())) <= 15, entry
        assert not set(entry.means) & set('"(){}'), entry
