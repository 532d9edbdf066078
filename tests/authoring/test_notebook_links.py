"""Links work where JupyterLab's conventions are unknown."""

import re
from pathlib import Path

import pytest
from markdown_it import MarkdownIt

from dslab.authoring.course import read_course
from dslab.authoring.links import without_fragments
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.common.contents import read_outline

NOTEBOOKS = Path(__file__).parents[2] / "notebooks"


def test_a_fragment_moves_into_the_title():
    moved = without_fragments('[a\n`b`](../c.ipynb#d) [e](f.ipynb#cell-id=g "See")')
    assert moved == '[a\n`b`](../c.ipynb "#d") [e](f.ipynb "See #cell-id=g")'
    kept = f"{moved} [a](#b) [a](b.md#c) [a](https://a.example/b.ipynb#c) `[a](b.ipynb#c)`\n```\n[a](b.ipynb#c)\n```"
    assert without_fragments(kept) == kept


@pytest.mark.parametrize(
    ("link", "attributes"),
    [
        ("[a][r]\n\n[r]: b.ipynb#cd\n[s]: e.md", 'title="#cd"'),
        ('[a]\n\n  [a]:\n  b.ipynb#cd\n  "Raft\'s log" ', 'title="Raft\'s log #cd"'),
        ("[a](b.ipynb#cd 'See')", 'title="See #cd"'),
        ('<a href="b.ipynb#cd">a</a>', 'itemref="#cd"'),
        ("<a href='b.ipynb#cd' title='See'>a</a>", "itemref=\"#cd\" title='See'"),
    ],
)
def test_references_and_html_lose_their_fragments_too(link, attributes):
    assert MarkdownIt().render(without_fragments(link)) == f'<p><a href="b.ipynb" {attributes}>a</a></p>\n'
    for kept in without_fragments(link), f"~~~\n{link}\n~~~", link.replace("b.ipynb", "https://a.example/b.ipynb"):
        assert without_fragments(kept) == kept


@pytest.mark.slow
def test_each_place_that_a_card_or_text_names_has_one_anchor():
    course, outline = read_course(NOTEBOOKS), {one.name: one for one in read_outline(NOTEBOOKS)}
    for source in (read_source(path, course) for path in course.sources):
        text = "\n".join(cell.source for cell in student_notebook(source).cells if cell.cell_type == "markdown")
        cells = [part.cell for part in outline[source.name].parts]
        cells += [cell for one in outline[source.name].exercises for cell in (one.cell, one.after) if cell]
        places = [*(f"cell-id={cell}" for cell in cells), *re.findall(r"\]\(#([^\s)]+)", text)]
        assert [place for place in places if text.count(f'<a id="{place}">') != 1] == [], source.name
        assert ".ipynb#" not in text


def test_nothing_shipped_links_to_a_notebook_with_a_fragment():
    files = [file for pattern in ("*.md", "*.ipynb", "workshops/*.ipynb") for file in NOTEBOOKS.glob(pattern)]
    assert [file.name for file in files if b".ipynb#" in file.read_bytes()] == []
