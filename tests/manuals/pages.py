"""The manuals, and the code, links and headings in them."""

import re
import shlex
from functools import cache
from itertools import pairwise

from markdown_it import MarkdownIt

from dslab.release.files import names_below
from tests.places import ROOT

FILES = [*(path.name for path in ROOT.iterdir() if path.is_file()),
         *(name for part in (".ci", ".readme", "binder", "dslab", "notebooks", "tests")
           for name in names_below(ROOT, part))]
PAGES = {name: (ROOT / name).read_text("utf-8") for name in FILES
         if name.endswith(".md")
         and not re.match(r"tests/(inputs|exams/stored)/|notebooks/source/(explanations/|lectures/|\d)", name)}
INDEX = "dslab/docs/README.md"
TUTORIAL = "dslab/docs/first-week.md"
COMMAND_REFERENCE = "dslab/docs/commands.md"


@cache
def _tokens(text):
    blocks = MarkdownIt("commonmark").enable("table").parse(text)
    return [token for block in blocks for token in (block, *(block.children or ()))]


def spans(text):
    """The code within sentences and tables."""
    return [token.content for token in _tokens(text) if token.type == "code_inline"]


def blocks(text, language=None):
    """The code that stands apart, indented or fenced."""
    return [token.content for token in _tokens(text)
            if token.type in ("code_block", "fence") and language in (None, token.info)]


def links(text):
    """Where the links and pictures lead. A link to a notebook has its fragment in its title."""
    return [token.attrs.get("src") or token.attrs["href"] + "".join(re.findall(r"#\S+$", token.attrs.get("title", "")))
            for token in _tokens(text) if token.type in ("link_open", "image")]


def anchors(text):
    """Those of the headings, as GitHub makes them."""
    titles = [title.content for before, title in pairwise(_tokens(text)) if before.type == "heading_open"]
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def commands(text):
    """The arguments of each `dslab` command, without its comment. One with dots only stands for commands."""
    lines = [*spans(text), *(line for block in blocks(text) for line in block.splitlines())]
    found = (re.match(r"\s*[!$]? ?(?:\S*(?:python3?|py) -m )?dslab +([a-z-].*)", line) for line in lines)
    return {shlex.join(shlex.split(one[1], comments=True)) for one in found if one}
