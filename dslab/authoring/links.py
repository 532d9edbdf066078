"""Makes a notebook's links work in every host: none to another notebook has a fragment, and the rest find anchors."""

from __future__ import annotations

import re

from dslab.authoring.cells import Source
from dslab.view.glossary import LINK

_CODE = r"(?s:```.*?```|~~~.*?~~~)|`[^`\n]*`"
_ADDRESS = r"""(?P<path>[^\s()<>":#]+\.ipynb)(?P<fragment>#[^\s()<>"]+?)"""
_TITLE = r"""(?:\s+(?P<quote>["'])(?P<title>[^"\n]{0,500}?)(?P=quote))?"""
_BEFORE_ADDRESS = r"\]\(|^ {0,3}\[[^\]\n]+\]:\s*"  # in a link, or in the definition of a reference
_MARKDOWN_LINK = re.compile(rf"{_CODE}|(?P<start>{_BEFORE_ADDRESS}){_ADDRESS}{_TITLE}(?= *(?:\)|$))", re.MULTILINE)
_HTML_LINK = re.compile(rf"""{_CODE}|(?P<start><a\s[^<>]*?href=)(?P<quote>["']){_ADDRESS}(?P=quote)""", re.IGNORECASE)


def without_fragments(markdown: str) -> str:
    """Move the fragment of each link to a notebook to the end of its title, or in HTML to `itemref`.

    VS Code opens an address with a fragment as a notebook whose code cells are empty. The extension's cards.js puts
    the fragment back.
    """

    def into_title(link: re.Match[str]) -> str:
        start, path, fragment, title = link.group("start", "path", "fragment", "title")
        title = f"{title} {fragment}" if title else fragment
        return f'{start}{path} "{title}"' if path else link[0]

    def into_itemref(link: re.Match[str]) -> str:
        start, path, fragment = link.group("start", "path", "fragment")
        return f'{start}"{path}" itemref="{fragment}"' if path else link[0]

    return _HTML_LINK.sub(into_itemref, _MARKDOWN_LINK.sub(into_title, markdown))


def anchors_of(source: Source) -> dict[str, str]:
    """Return, by the names of text cells, the anchors to which cards and texts lead.

    A cell's is called "cell-id=NAME", which JupyterLab understands by itself. A code cell can have none, so it lies
    in the text before it, or, for the cell after a check, in the next text.
    """
    cells = [cell for cell in source.cells if not {"solution", "mutant", "hidden"} & set(cell.tags)]
    linked = {name for cell in cells for name in re.findall(r"\]\(#cell-id=([\w-]+)", cell.text)}
    linked |= {part[0].name for part in source.parts if part[0].begins_part or any(cell.exercise for cell in part)}
    anchors = {cell.name: "" for cell in cells if cell.kind == "markdown"}
    has_task = False
    for at, cell in enumerate(cells):
        is_task = bool(cell.tasks)
        follows_check = at > 0 and cells[at - 1].is_code("check") and not cell.is_code("check")
        if is_task or follows_check or cell.name in linked or (cell.is_code("exercise") and not has_task):
            nearest = cells[at:] + cells[at::-1] if follows_check else cells[at::-1] + cells[at:]
            if home := next((one.name for one in nearest if one.name in anchors), None):
                anchors[home] += f'<a id="cell-id={cell.name}"></a>'
        has_task = is_task or (has_task and not cell.is_code("exercise"))
    first_uses = {word: cell.name for cell in cells[::-1] if cell.name in anchors for word in LINK.findall(cell.text)}
    for word, name in first_uses.items():
        anchors[name] += f'<a id="lab-{word}"></a>'
    return anchors
