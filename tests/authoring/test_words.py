"""Words of the glossary in a notebook's text."""

import re
from pathlib import Path

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.glossary import GLOSSARY as GLOSSARY_PAGE
from dslab.authoring.glossary import glossary_of
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import parse_source
from dslab.view.glossary import DEFINED, GLOSSARY

PATH = Path("01_small_sum.py")
CELL = '\n# %% [markdown] name="words" tags=["explain"]\n# Look at\n# a [majority](#lab-{}) of [them](#raft).\n'


@pytest.mark.parametrize("build", [student_notebook, instructor_notebook])
def test_a_word_gets_its_definition_as_title(text, build):
    built = build(parse_source(PATH, text + CELL.format("quorum"))).cells[-1].source
    anchor, _, built = built.partition("\n\n")
    assert anchor.endswith('<a id="lab-quorum"></a>')
    assert built == f'Look at\na [majority](#lab-quorum "{DEFINED["quorum"]}") of [them](#raft).'


def test_an_unknown_word_is_refused_at_its_line(text):
    text += CELL.format("qourum")
    expected = f'line {len(text.splitlines())}: the glossary has no entry for "qourum".*quorum'
    with pytest.raises(BuildError, match=expected):
        parse_source(PATH, text)


def test_entries_are_short_and_fit_into_a_title():
    for entry in GLOSSARY.values():
        assert len(entry.shows.split()) <= 8 and max(len(entry.means.split()), len(entry.here.split())) <= 15, entry
        assert not set(entry.means) & set('"(){}'), entry


NOTES = '''
# %% [markdown] name="sum-notes" tags=["notes"]
# ### Notes: sums

# %% [markdown] name="sum-notes-model" tags=["notes"]
# #### Definitions
#
# - A *sum* is $a * b * c$ or `x*y*z`, if one is
#   careless.
# - *Addition* and *adding* give a *total*.
#
# #### Assumptions
#
# - **A1.** Numbers are *whole*.
'''


def test_the_glossary_has_each_term_of_the_definitions_and_nothing_else(text, tmp_path):
    (tmp_path / "source").mkdir()
    (tmp_path / "source" / PATH).write_text(text)
    assert glossary_of(tmp_path) is None
    (tmp_path / "source" / PATH).write_text(text + NOTES)
    entries = re.findall(r'^- (.*) \(\[1\.\d\]\(01-small-sum.ipynb "#cell-id=sum-notes"\)\): (.*)',
                         glossary_of(tmp_path), re.MULTILINE)
    assert entries == [("**adding**, **Addition**", "*Addition* and *adding* give a *total*."),
                       ("**sum**", "A *sum* is $a * b * c$ or `x*y*z`, if one is careless."),
                       ("**total**", "*Addition* and *adding* give a *total*.")]


def test_the_courses_glossary_is_what_its_notes_define():
    assert (NOTEBOOKS / GLOSSARY_PAGE).read_text("utf-8") == glossary_of(NOTEBOOKS)


def test_only_the_heading_of_the_notes_starts_folded(text):
    cells = student_notebook(parse_source(PATH, text + NOTES)).cells
    assert [cell.id for cell in cells if cell.metadata.get("jp-MarkdownHeadingCollapsed")] == ["sum-notes"]
