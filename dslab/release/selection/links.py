"""Finds the files to which the students' text links, so that a release with a dead link can be refused."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from urllib.parse import unquote

from dslab.release.cells import parse

_PAGES = (".md", ".html")
_NOT_SHOWN = re.compile(r"<!--.*?-->|```.*?```", re.DOTALL)
_LINK = re.compile(r"""(?m)(?:\]\(|^ *\[[^\]\n]+\]:) *(?:<([^>\n]+)>|([^\s)]+))|\b(?:src|href)=["']([^"'\n]+)""")


def links_in_text(text: str, folder: str) -> Iterator[str]:
    """Yield the paths of the links and pictures in a text that is read in `folder`."""
    for groups in _LINK.findall(_NOT_SHOWN.sub("", text)):
        target = re.split("[#?]", "".join(groups))[0]
        yield posixpath.normpath(posixpath.join(folder, unquote(target)))


def links_in_file(name: str, data: bytes) -> Iterator[str]:
    """Yield the same for a page, or for a notebook's text cells."""
    folder = posixpath.dirname(name)
    if name.endswith(_PAGES):
        yield from links_in_text(data.decode(errors="replace"), folder)
    elif name.endswith(".ipynb") and (notebook := parse(data)):
        for cell in notebook["cells"]:
            if cell["cell_type"] == "markdown":
                yield from links_in_text(cell["source"], folder)


def with_linked_files(names: Iterable[str], find_unlisted: Callable[[str], Path | None]) -> set[str]:
    """Return the unlisted files among these, and those that they link to in turn, so that one refusal names all."""
    found: set[str] = set()
    waiting = list(names)
    while waiting:
        name = waiting.pop()
        if name not in found and (path := find_unlisted(name)):
            found.add(name)
            if name.endswith(_PAGES):
                waiting += links_in_file(name, path.read_bytes())
    return found
