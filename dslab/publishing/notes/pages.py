"""The notes as pages, with their contents, a glossary and a search. They need no server."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

from markupsafe import Markup

from dslab.authoring.outline import notes_data
from dslab.authoring.pictures import folded_text_form
from dslab.authoring.schedule import topics_of
from dslab.authoring.settings import read_settings
from dslab.common.contents import contents_in
from dslab.common.joiner import classic_script, join
from dslab.common.templating import template_environment
from dslab.publishing.course import Course, Files, Lecture
from dslab.publishing.notes.excerpts import abbreviations, dropped
from dslab.publishing.notes.manuscript import flat
from dslab.publishing.notes.references import Notes, notes_of
from dslab.widgets import bundle, without

HERE = Path(__file__).parent


def pages(course: Course) -> Files:
    """The folder notes/."""
    notes = notes_of(course, "--to", "html", "--mathml", "--syntax-highlighting=none")
    templates = template_environment(
        HERE, filters={"html": _html, "inline": _inline, "plain": _plain, "size": _size,
                       "folded_text_form": folded_text_form})

    def page(kind: str, lecture: Any = None, **values: Any) -> str:
        return templates.get_template("page.html").render(kind=kind, course=course, notes=notes, lecture=lecture,
                                                          **values)

    files = {"notes/contents.html": page("contents"), "notes/glossary.html": page("glossary"),
             "notes/search.html": page("search", places=[*_places(notes), *_workshops(course)],
                                       abbreviations=abbreviations(course.notebooks)),
             **{f"notes/{name}": (HERE / name).read_text("utf-8")
                for name in ("notes.css", "search.js", "enlarge.js")}}
    files["notes/runs.js"] = _script()
    files["notes/notes.css"] += without.STYLE
    parts = [part for chapter in notes.chapters for part in chapter.parts]
    order = [None, *(lecture.part for lecture in course.lectures), None]
    for (lecture, blocks), before, after in zip(parts, order, order[2:]):
        files[f"notes/{lecture.part.number}.html"] = page("part", lecture=lecture, blocks=blocks, before=before,
                                                          after=after, proof=_proof(lecture))
        files |= {f"notes/figures/{block.anchor}.svg": block.svg for block in flat(blocks) if block.svg}
    return {name: text.encode() for name, text in files.items()}


def _script() -> str:
    return classic_script(join(bundle.file_of("proofpage")) + "showRecordedProofs(document);\n")


def _proof(lecture: Lecture) -> dict[str, Any]:
    """What static/proof/proofpage.js reads."""
    part, rows = lecture.part, dropped(lecture.part)
    recorded = {name: vars(run) | {"shown": [{"page": view.page} if view.page else vars(view) for view in run.shown]}
                for name, run in lecture.runs.items() if name.partition("-")[0] in (*rows, "kept")}
    return {**notes_data(part), "part": part.number, "without": rows, "recorded": recorded,
            "runs": {label: "" for label in rows if label in recorded}}


def _html(text: str) -> Markup:
    """What pandoc wrote, without the marks of the index. Links name their pages, and wide things can be scrolled."""
    text = re.sub(r'<a href="(?:defines|uses):\d+">(.*?)</a>', r"\1", text)
    text = re.sub(r'<a href="#(\d+\.\d+)', r'<a class="cited" href="\1.html#\1', text)
    text = re.sub(r"(?s)<annotation .*?</annotation>", "", text)
    text = re.sub(r"(?s)<math .*?</math>[.,;:)]*", r'<span class="formula">\g<0></span>', text)
    return Markup(re.sub(r"(?s)<table.*?</table>", r'<div class="wide" tabindex="0">\g<0></div>', text))


def _inline(text: str) -> Markup:
    return _html(text.removeprefix("<p>").removesuffix("</p>"))


def _plain(text: str) -> str:
    return _html(text).striptags()


def _size(svg: str) -> dict[str, int]:
    """So that a picture has its room before it is loaded."""
    found = re.search(r'viewBox="\S+ \S+ ([\d.]+) ([\d.]+)"', svg)
    return {"width": round(float(found[1])), "height": round(float(found[2]))} if found else {}


def _places(notes: Notes) -> Iterator[dict[str, str]]:
    """What the search looks through: each term, and the text from each anchor to the next."""
    for entry in notes.glossary:
        yield {"href": f"{entry.label}.html#{entry.anchor}", "title": _plain(entry.title), "text": _plain(entry.text),
               "where": f"Definition in part {entry.label}"}
    for lecture, blocks in (part for chapter in notes.chapters for part in chapter.parts):
        number, name = lecture.part.number, lecture.part.heading
        topics = topics_of(read_settings(lecture.part.file.with_name("part.toml")))
        places = [section := {"href": f"{number}.html", "title": name, "topics": topics, "text": "",
                              "where": lecture.part.section}]
        for block in (block for block in flat(blocks) if block.kind != "definition"):
            if not block.anchor:
                section["text"] += f"{_plain(block.text)} {_plain(block.more)} "
                continue
            title = f"Problem {block.label}" if block.kind == "problem" else _plain(block.title) or block.label
            places.append({"href": f"{number}.html#{block.anchor}", "text": f"{_plain(block.text)} ", "where": name,
                           "title": f"{block.label}: {title}" if block.kind == "claim" and block.label else title})
            if block.kind in ("heading", "divider", "claim"):
                section = places[-1]
        yield from places


def _workshops(course: Course) -> Iterator[dict[str, str]]:
    """The workshops, with their topics and headings. A site without the lab only lists them, on its front page."""
    catalogue = read_settings(course.notebooks / "source" / "catalogue.toml")
    contents = contents_in(course.notebooks)
    for notebook in contents.notebooks if contents else []:
        if not notebook.is_workshop:
            continue
        topics = topics_of(catalogue.table(notebook.name))
        href = f"../lab/lab/index.html?path={quote(notebook.place)}" if course.lab else "../index.html#workshops"
        where = "Workshop" if course.lab else f"Workshop, in your copy of the course: {notebook.place}"
        text = " · ".join(filter(None, [topics, *(part.title for part in notebook.parts)]))
        yield {"href": href, "title": notebook.title, "text": text, "where": where}
