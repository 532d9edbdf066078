"""Turns the course's Markdown into HTML for the page of first answers.

Formulas are set as in the exams. The book and the slides use pandoc, which a lecturer would first have to download.
"""

from __future__ import annotations

import re
from functools import cache
from typing import Any

from markdown_it import MarkdownIt
from markupsafe import Markup

_FOLDED = re.compile(r"\s*<details>\s*<summary>.*?</summary>(.*)</details>(.*)", re.DOTALL)


def _read_formula(state: Any, silent: bool) -> bool:
    """Leave a formula as it was typed if it cannot be set, so that it does not cost the lecturer the whole page."""
    from dslab.exams.written_text import TextError, read_formula

    try:
        return read_formula(state, silent)
    except TextError:
        return False


@cache
def _reader(allows_html: bool) -> MarkdownIt:
    """Return a reader that keeps only the words of a link, since most links lead to a place in a notebook."""
    reader = MarkdownIt("js-default", {"html": allows_html})
    reader.inline.ruler.before("escape", "formula", _read_formula)
    for rule in ("link_open", "link_close"):
        reader.add_render_rule(rule, lambda *_: "")
    return reader if allows_html else reader.disable("image")


def cell_html(markdown: str) -> Markup:
    """Render a cell of the course with its drawings. One that begins with a fold, as a solution does, is unfolded."""
    folded = _FOLDED.fullmatch(markdown)
    html = _reader(allows_html=True).render(folded[1] + folded[2] if folded else markdown)
    return Markup(re.sub(r"<(/?)h[1-6]>", r"<\1h3>", html))


def phrase_html(markdown: str) -> Markup:
    """Render an option, a prompt or a reason. HTML in it stays text, because a reason may quote an answer."""
    return Markup(_reader(allows_html=False).renderInline(markdown))
