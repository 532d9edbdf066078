"""The drawings of the lectures. Their files say only what stands where; docs/editing-slides.md lists their classes."""

from __future__ import annotations

import re
from base64 import b64encode
from html import escape, unescape
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from dslab.authoring.cells import BuildError
from dslab.authoring.last_build import remembered

# A drawing in a Markdown cell. A workshop names that of a part as ../02_consensus/raft/roles.svg.
DRAWN = re.compile(r"^!\[\]\(((?:\.\./\d\d_\w+/[\w-]+/)?[\w.-]+)\.svg\)$", re.MULTILINE)
_DESC = re.compile(r"<desc\b[^>]*(?<!/)>(.*?)</desc>", re.DOTALL)
_STEP = re.compile(r"Step (\d+)\b")
_COLOURS = {"blue": ("#0063a0", "#d6eaf8"), "orange": ("#9a5b00", "#fde9c4"), "green": ("#00704f", "#d3f1e4"),
            "red": ("#b3261e", "#fbdcd9"), "grey": ("#62666d", "#eceef0")}
_INK = "#1c1e21"
_FONT = "'Segoe UI', 'Helvetica Neue', Arial, 'Liberation Sans', 'DejaVu Sans', sans-serif"
_RUN_STYLE = ' style="font-size-adjust: 0.51"'  # or else DejaVu Sans is too wide for the boxes
_CLASSES = {"dashed": {"stroke-dasharray": "8 6"}, "thick": {"stroke-width": "5"}, "open": {"fill": "none"},
            "left": {"text-anchor": "start"}, "right": {"text-anchor": "end"}, "bold": {"font-weight": "700"},
            "symbol": {"font-style": "italic"}}
_HEAD = ('<marker id="head-{0}" viewBox="0 0 10 10" refX="8" refY="5" markerWidth="{1}" markerHeight="{1}" '
         'markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L10 5L0 10z" fill="#{0}"/></marker>')


class Picture(NamedTuple):
    """An SVG on white that needs no style sheet, and the sentence that stands below it."""

    svg: str
    caption: str


def picture(path: Path, step: int | None = None) -> Picture:
    """A drawing as it is at a step of its proof, or else whole.

    Raises:
        BuildError: the file is no SVG with a viewBox and a title.
    """
    return _picture(path, (path.read_bytes(), step))


@remembered
def _picture(path: Path, content: tuple[bytes, int | None]) -> Picture:
    data, step = content
    try:
        root = ElementTree.fromstring(data)
        _, _, width, height = root.attrib["viewBox"].split()
        head_size, style = (10, _RUN_STYLE) if root.get("class") == "run" else (15, "")
        _dress(root, set(), step)
        caption = " ".join("".join(root.findall("title")[0].itertext()).split())
    except (ElementTree.ParseError, KeyError, IndexError, ValueError) as error:
        raise BuildError(path, getattr(error, "position", (1,))[0], "a picture must be well-formed SVG with a viewBox, "
                         "a <title>, and whole numbers in data-step: correct it") from None
    body = "".join(ElementTree.tostring(one, "unicode") for one in root)
    heads = "".join(_HEAD.format(colour, head_size) for colour in sorted(set(re.findall(r"#head-(\w+)", body))))
    return Picture(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" '
                   f'height="{height}" font-family="{_FONT}" font-size="22" text-anchor="middle"{style}>'
                   f'<defs>{heads}</defs><rect width="{width}" height="{height}" fill="#fff"/>{body}</svg>', caption)


def is_worked_run(svg: str) -> bool:
    """Returns whether the build drew this picture from a run of the simulator."""
    return '<desc id="events">' in svg


def description(svg: str, step: int | None = None) -> list[str]:
    """Returns the lines of a picture's <desc> elements, without those about the steps of its proof after `step`."""
    text = unescape("\n".join(_DESC.findall(svg)))
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    if step is None or is_worked_run(svg):  # a run numbers its own steps, and a proof shows all of them
        return lines
    return [line for line in lines if not (found := _STEP.match(line)) or int(found[1]) <= step]


def short_alt(svg: str) -> str:
    """Returns the alternative text of a drawing whose caption and full description follow it."""
    if is_worked_run(svg):
        return "A space-time diagram of a run, with a lane for each node and time running downwards."
    return next(iter(description(svg)), "Drawing")


def text_form(svg: str, step: int | None = None) -> str:
    """Returns a picture's description as one paragraph, or "" if it has none."""
    return " ".join(description(svg, step))


def folded_text_form(svg: str) -> str:
    """Returns a picture's description as a folded HTML list, or "" if it has none."""
    items = "".join(f"<li>{escape(line)}</li>" for line in description(svg))
    return f"<details><summary>The picture as text</summary><ul>{items}</ul></details>" if items else ""


def image(svg: str, words: str) -> str:
    """A picture whose ids and styles stay its own."""
    return f'<img src="data:image/svg+xml;base64,{b64encode(svg.encode()).decode()}" alt="{escape(words)}">'


def with_drawings(markdown: str, folder: Path) -> str:
    """Embed the folder's drawings that a text names. JupyterLab shows no SVG that is inline or an attachment."""
    for found in DRAWN.finditer(markdown):
        if (file := folder / f"{found[1]}.svg").is_file():
            svg, caption = picture(file)
            figure = f"{image(svg, short_alt(svg))}<figcaption>{escape(caption)}{folded_text_form(svg)}</figcaption>"
            classes = "dslab-drawing dslab-run" if is_worked_run(svg) else "dslab-drawing"
            markdown = markdown.replace(found[0], f'<figure class="{classes}">{figure}</figure>')
        elif "/" in found[1] and not file.parent.is_dir():  # a lecturer has deleted that part
            markdown = markdown.replace(found[0], "")
    return markdown


def _dress(element: ElementTree.Element, outer: set[str], step: int | None) -> None:
    element.tag = tag = element.tag.rpartition("}")[2]
    own = set(element.attrib.pop("class", "").split())
    classes = own | (outer - _COLOURS.keys() if own & _COLOURS.keys() else outer)
    strong, pale = next((pair for name, pair in _COLOURS.items() if name in classes), (_INK, "#fff"))
    if tag not in ("svg", "g", "title", "desc"):
        fill = strong if "solid" in classes else "none" if tag in ("line", "path", "polyline") else pale
        look = {"fill": strong} if tag in ("text", "tspan") else {"stroke": strong, "stroke-width": "2.5", "fill": fill}
        for name in sorted(classes & _CLASSES.keys() - ({"open"} if tag in ("text", "tspan") else set())):
            look |= _CLASSES[name]
        if "arrow" in classes:
            look["marker-end"] = f"url(#head-{strong[1:]})"
        element.attrib = look | element.attrib
    for child in list(element):
        if (first := int(child.attrib.pop("data-step", 0))) and step is not None and first > step:
            element.remove(child)
        else:
            _dress(child, classes, step)
