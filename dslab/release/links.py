"""Takes out of a release's Markdown pages what leads to files that students do not get."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path
from urllib.parse import unquote

from dslab.release.files import Files, omitted_in

_CODE_OR_LINK = re.compile(r'```.*?```|`[^`\n]*`|(?<!!)\[([^\[\]]*)\]\(([^\s():]{1,200})(?: "[^"]*")?\)', re.DOTALL)
_NOTEBOOK_LINK = re.compile(r'\[[^\[\]]*\]\(([\w/-]+\.ipynb)(?:(?: ")?#([\w-]+)"?)?\)')
_WORKED_PROJECTS = re.compile(r"notebooks/data/projects/(README\.md|auction\.py|strong/|fair/|weak/)")


def without_omitted(files: Files, root: Path) -> Files:
    """Return a release's files, in whose pages each link to a file that stays in `root` is plain text."""
    omitted = omitted_in(files)
    if "notebooks/08-design-project.ipynb" in omitted:
        files = {name: data for name, data in files.items() if not _WORKED_PROJECTS.match(name)}
    pages = {}
    for name, data in files.items():
        if name.endswith(".md"):
            text = data.decode(errors="surrogateescape")
            if name == "notebooks/studying.md":
                text = "".join(_shorten_row(line, files) for line in text.splitlines(keepends=True))
            pages[name] = _unlink(text, name, files, omitted, root).encode(errors="surrogateescape")
    return files | pages


def _unlink(text: str, page: str, files: Files, omitted: set[str], root: Path) -> str:
    def replacement(link: re.Match[str]) -> str:
        path, _, anchor = unquote(link[2] or "").partition("#")
        target = posixpath.normpath(posixpath.join(page, "..", path))
        if not path or target.partition("/")[0] in ("", ".", ".."):
            return link[0]
        if target in omitted:
            return f"{link[1]} (not in your course)"
        if target == "README.md" and anchor and page.startswith("dslab/"):
            return f"{link[1]} (in the full repository)"
        if target in files or any(name.startswith(f"{target}/") for name in files):
            return link[0]
        if target.startswith("dslab/"):
            return f"{link[1]} (`{target}`)"
        return link[1] if page.startswith("dslab/") or (root / target).exists() else link[0]

    return _CODE_OR_LINK.sub(replacement, text)


def _shorten_row(line: str, files: Files) -> str:
    """In a table's row that begins with a list of parts and notebooks, keep the released ones. Drop an empty row."""
    first, _, rest = line.partition(" | ")
    links = list(_NOTEBOOK_LINK.finditer(first))
    if not links or first != "| " + ", ".join(link[0] for link in links):
        return line
    kept = []
    for link in links:
        notebook = files.get(f"notebooks/{link[1]}")
        if notebook and (not link[2] or rf"<a id=\"{link[2]}\">".encode() in notebook):
            kept.append(link[0])
    return f"| {', '.join(kept)} | {rest}" if kept else ""
