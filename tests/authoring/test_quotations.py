"""A part's [book] quotes its lesson, so an edit of the lesson must not leave a quotation behind unnoticed."""

import pytest

from dslab.authoring import cli
from dslab.authoring.new_part import write_new_part
from dslab.authoring.parts import parts_of
from dslab.authoring.quotations import stale_quotations
from dslab.authoring.source import read_source
from dslab.publishing.notes.excerpts import lesson
from tests.sections import shipped_sources

LESSON = """\
# %% [markdown] name="spares-why" tags=["why"]
# ## Spares
#
# A server failed.

# %% [markdown] name="spares-explain" tags=["explain"]
# Below, n1 is the *primary*, and n2 waits
# until it fails.

# %% [markdown] name="spares-notes" tags=["notes"]
# Run the cell.
"""


def section_with(folder, book):
    write_new_part(folder, "11-own/spares")
    part = folder / "source/11_own/spares"
    (part / "lesson.py").write_text(LESSON, "utf-8")
    (part / "answers.md").unlink(missing_ok=True)
    with (part / "part.toml").open("a", encoding="utf-8") as file:
        file.write(f"\n[book]\n{book}\n")
    return read_source(part.parent)


def stale_in(source):
    return [warning for part in parts_of(source) for warning in stale_quotations(part)]


@pytest.mark.landing
@pytest.mark.slow
def test_every_quotation_of_the_shipped_course_matches():
    assert [warning for source in shipped_sources() for warning in stale_in(source)] == []


@pytest.mark.parametrize(
    "book",
    [
        'Idea = ["n1 is the primary … waits until", "?", "@ring"]',
        'reword = ["Below, n1 → n1", "n1 is → Server n1 is"]\nIdea = ["Server n1"]',
        'reword = ["A server failed → One server failed"]',
        'omit = ["Run the"]',
    ],
)
def test_words_that_the_part_has_get_no_warning(tmp_path, book):
    assert stale_in(section_with(tmp_path, book)) == []


@pytest.mark.parametrize(
    ("book", "words"),
    [
        ('Idea = ["n1 is the leader"]', 'no passage "n1 is the leader"'),
        ('Idea = ["n1 is … crashes"]', 'no passage "n1 is … crashes"'),
        ('omit = ["Below, n1"]', "cannot omit it"),
        ('reword = ["Above, n1 → n1"]', 'no longer says "Above, n1"'),
    ],
)
def test_a_stale_quotation_is_named_with_its_line(tmp_path, book, words):
    (warning,) = stale_in(section_with(tmp_path, book))
    lines = (tmp_path / "source/11_own/spares/part.toml").read_text("utf-8").splitlines()
    assert f"spares/part.toml, line {lines.index(book) + 1}: " in warning
    assert words in warning


@pytest.mark.slow
def test_build_warns_and_still_writes_the_notebook(tmp_path, capsys):
    section_with(tmp_path, 'reword = ["Above, n1 → n1"]')
    assert cli.main(["11-own", "--notebooks", str(tmp_path)]) == 0
    assert 'no longer says "Above, n1"' in capsys.readouterr().err
    assert (tmp_path / "11-own.ipynb").is_file()


def test_a_table_of_settings_alone_keeps_the_explanation(tmp_path):
    (part,) = parts_of(section_with(tmp_path, 'reword = ["n2 waits → the backup waits"]'))
    (passage,) = lesson(part)["How it works"]
    assert passage.endswith("n1 is the *primary*, and the backup waits until it fails.")
