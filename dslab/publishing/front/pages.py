"""Writes the site's first page, the playground, and the cluster alone for a frame. This takes only seconds."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import Any

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.parts import Part
from dslab.common.contents import COURSE_DATA, Contents, read_contents
from dslab.common.joiner import classic_script, join
from dslab.common.templating import template_environment
from dslab.playground.page import open_page
from dslab.publishing.course import Files
from dslab.publishing.front.runtime import runtime
from dslab.publishing.lab.packages import named_by_content
from dslab.widgets import bundle

HERE = Path(__file__).parent


def front_pages(title: str, lecturer: str, parts: Sequence[Part], slides: Collection[str], lab: bool = True,
                notebooks: Path = NOTEBOOKS) -> Files:
    """`slides` has the numbers of the parts with a deck. Without `lab` there is no Python, only a recording."""
    contents = read_contents(notebooks) if (notebooks / COURSE_DATA).is_file() else Contents([])
    files = runtime(notebooks) if lab else {}
    worker = next((name for name in files if name.endswith("/worker.js")), None)

    def add(pattern: str, text: str) -> str:
        name = named_by_content(pattern, text.encode())
        files[name] = text.encode()
        return name

    style = add("front/style-{}.css", bundle.css() + (HERE / "front.css").read_text("utf-8"))
    cluster = {"worker": worker, "first": _first_look("cluster"), "recording": _first_look("recording")}
    scripts = dict.fromkeys(("index", "cluster"), add("front/cluster-{}.js", _script("cluster", cluster)))
    if lab:
        playground = {"worker": worker, "first": _first_look("playground"), "places": _places(parts, contents)}
        scripts["playground"] = add("front/playground-{}.js", _script("playground", playground, _lab_program()))
    template = template_environment(HERE, filters={}).get_template("page.html")
    for kind, script in scripts.items():
        files[f"{kind}.html"] = template.render(kind=kind, script=script, style=style, title=title, lecturer=lecturer,
                                                parts=parts, slides=slides, lab=lab, contents=contents).encode()
    return files


def _first_look(kind: str) -> Any:
    """What the browser's Python will say first. The page plays it until then."""
    posted: list[str] = []
    for lab in open_page(kind, posted.append).labs:
        lab.close()
    return json.loads(posted[0])


def _places(parts: Sequence[Part], contents: Contents) -> dict[str, tuple[str, str]]:
    """The title and address of each part and workshop, by the name that an offer gives it."""
    places = {notebook.name.replace("-", "_"): (notebook.title, f"lab/lab/index.html?path={notebook.place}")
              for notebook in contents.notebooks if notebook.is_workshop}
    return places | {part.name: (part.heading, f"notes/{part.number}.html") for part in parts}


def _lab_program() -> str:
    """A function that makes the whole program of a lab anew, since each lab has its own `parts`."""
    source = bundle.code()
    return f"() => {{\n{source}return {{ render, parts }};\n}}"


def _script(entry: str, site: dict[str, Any], lab_program: str = "null") -> str:
    """A file of this folder with its imports. It is no module, which a page on a disk could not load."""
    return classic_script(join(HERE / f"{entry}.js") + f"startPage({json.dumps(site)}, {lab_program});\n")
