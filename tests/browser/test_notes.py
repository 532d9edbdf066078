"""Notes start folded and can be passed in one step; a term that they define can be looked up."""

from __future__ import annotations

import json
import uuid

import pytest

from dslab.authoring.glossary import glossary_of
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source

from .assertions import expect
from .conftest import IS_EMPTY, OPEN
from .test_verdicts import READY, Student

SOURCE = '''# %% [markdown] name="title"
# # Votes

# %% [markdown] name="first-why" tags=["why"]
# ## Counting
# Three of five servers are a *read quorum*. A ballot comes later.

# %% [markdown] name="first-summary" tags=["reflect"]
# ### In short
# Two read quorums share a server.

# %% [markdown] name="first-notes" tags=["notes"]
# ### Notes: why they meet

# %% [markdown] name="first-notes-model" tags=["notes"]
# #### Definitions
#
# - A *quorum* can decide.
# - A *read quorum* has more than $n/2$ members.

# %% name="first-without" tags=["notes"]
print("a read quorum", "has answered")

# %% [markdown] name="first-reading" tags=["reading"]
# ### Reading

# %% [markdown] name="second-why" tags=["why"]
# ## Asking
# A proposer asks read
# quorums.

# %% name="second-play" tags=["play"]
print("Its ballot", "is new")

# %% [markdown] name="second-notes" tags=["notes"]
# #### Definitions
#
# - A *ballot* numbers an attempt.
'''
UNDERLINED = """async (root) => {
  const inside = () => [...CSS.highlights.get('dslab-term')].filter(one => root.contains(one.startContainer));
  while (!inside().some(one => !one.collapsed)) await new Promise(requestAnimationFrame);
  return inside().map(String);
}"""
MIDDLE = """(root, word) => {
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), range = new Range();
  while (!texts.nextNode().data.includes(word));
  range.setStart(texts.currentNode, texts.currentNode.data.indexOf(word));
  range.setEnd(texts.currentNode, range.startOffset + word.length);
  const box = range.getBoundingClientRect();
  return [box.left + box.width / 2, box.top + box.height / 2];
}"""


@pytest.fixture
def student(page, lab_url, tmp_path, run_notebook):
    (tmp_path / "source").mkdir()
    source, folder = tmp_path / "source" / "01_votes.py", uuid.uuid4().hex
    source.write_text(SOURCE)
    page.request.get(f"{lab_url}/lab")
    headers = {"X-XSRFToken": next(one["value"] for one in page.context.cookies() if one["name"] == "_xsrf")}
    book = json.loads(json.dumps(student_notebook(read_source(source))))
    for path, data in (("", {"type": "directory"}), ("/01-votes.ipynb", {"type": "notebook", "content": book}),
                       ("/glossary.md", {"type": "file", "format": "text", "content": glossary_of(tmp_path)})):
        assert page.request.put(f"{lab_url}/api/contents/{folder}{path}", headers=headers, data=data).ok
    if page.url.startswith(lab_url) and page.evaluate(IS_EMPTY):
        page.evaluate(OPEN, f"{folder}/01-votes.ipynb")
    else:
        page.goto(f"{lab_url}/lab/workspaces/{folder}/tree/{folder}/01-votes.ipynb?reset")
    page.evaluate(READY)
    return Student(page, lab_url)


def test_one_key_passes_the_notes_and_one_click_opens_them(student):
    page = student.page
    inside = page.locator("li", has_text="can decide")
    student.cell("first-notes")
    expect(inside).to_be_hidden()
    page.keyboard.press("Shift+Enter")
    expect(page.locator(".jp-Cell.jp-mod-active h3")).to_contain_text("Reading")
    expect(inside).to_be_hidden()
    page.get_by_role("button", name="Show the notes").click()
    expect(inside).to_be_visible()
    expect(student.run("first-without")).to_contain_text("a read quorum has answered")


def test_a_term_is_defined_at_its_first_use_and_looked_up_anywhere(student):
    page = student.page
    assert student.cell("first-why").evaluate(UNDERLINED) == ["read quorum"]       # a later part defines "ballot"
    tip, text = page.locator(".dslab-definition"), student.cell("second-why").locator(".jp-RenderedMarkdown")
    assert text.evaluate(UNDERLINED) == ["read\nquorums"]
    page.mouse.move(*text.evaluate(MIDDLE, "quorums"))
    expect(tip).to_contain_text("A read quorum has more than")
    expect(tip).to_contain_text("Part 1.1")
    expect(tip.locator("mjx-container")).to_have_count(1)
    page.keyboard.press("Escape")
    expect(tip).to_have_count(0)

    output = student.run("second-play")
    expect(output).to_contain_text("Its ballot is new")
    page.mouse.click(*output.evaluate(MIDDLE, "ballot"), button="right")
    page.get_by_role("menuitem", name="Look up “ballot”").click()
    expect(tip).to_contain_text("A ballot numbers an attempt.")

    page.mouse.click(*output.evaluate(MIDDLE, "Its"), button="right")
    expect(page.get_by_role("menuitem", name="Look up")).to_have_count(0)
    page.get_by_role("menuitem", name="Open the glossary").click()
    expect(page.locator(".jp-MarkdownViewer li")).to_have_count(3)
    page.evaluate("() => window.jupyterapp.shell.currentWidget.close()")
