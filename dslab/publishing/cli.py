"""`python -m dslab publish FOLDER`: the notes as a book and as pages, the slides, and the notebooks for a browser."""

from __future__ import annotations

import argparse
import shutil
import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from dslab.authoring.cells import BuildError
from dslab.authoring.course import read_course, sources_in
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, is_workshop, notebook_name, notebook_place
from dslab.authoring.lint.omissions import omitted_parts
from dslab.authoring.parts import Part, parts_in
from dslab.authoring.pictures import picture
from dslab.commands.setup.environment import say
from dslab.common.arguments import Parser
from dslab.common.contents import why_outdated
from dslab.common.outputs import Output, OutputError, keep
from dslab.publishing.course import Course, Files
from dslab.publishing.front.pages import front_pages
from dslab.publishing.lab import packages
from dslab.publishing.lab.site import given_out, record_notebooks, site
from dslab.publishing.notes.book import book
from dslab.publishing.notes.excerpts import abbreviations, choices
from dslab.publishing.notes.pages import pages
from dslab.publishing.plans import plan_of
from dslab.publishing.runs import jobs_of, lecture_of, record
from dslab.publishing.slides.decks import decks
from dslab.publishing.tools import ToolError, installed
from dslab.release.files import SOURCES, CourseError
from dslab.services.java.installed import provide
from dslab.sim import DslabError

LONGEST_NAME = 120
_POLICY_END = b"""base-uri 'none'">"""      # in the page of a run
_WITH_SLIDES_FONT = b"""base-uri 'none'; font-src 'self' file:"><link rel="stylesheet" href="../slides/run.css">"""


def _name(text: str) -> str:
    text = " ".join(text.split())
    if len(text) > LONGEST_NAME:
        raise argparse.ArgumentTypeError(f"the name has {len(text)} characters; shorten it to {LONGEST_NAME}")
    return text.encode(errors="replace").decode()


def _parser() -> Parser:
    parser = Parser(prog="python -m dslab publish", epilog="For details, see dslab/docs/publishing.md.",
                    description="Generate a website for the course. It contains the lecture notes, both as a book and "
                                "as web pages, the slides, and notebooks that run in a browser.")
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="the output folder for the site")
    parser.add_argument("--parts", nargs="+", default=[], metavar="PART",
                        help="publish only these parts or sections, such as 2.4 3 (default: all those in course.toml)")
    parser.add_argument("--notebooks", type=Path, default=NOTEBOOKS, metavar="FOLDER",
                        help="another course's notebooks folder, which must contain source/")
    parser.add_argument("--course", type=_name, default="", metavar="NAME",
                        help="the course title (default: Distributed Systems)")
    parser.add_argument("--lecturer", type=_name, default="", metavar="NAME",
                        help="the name to show on the title pages")
    parser.add_argument("--no-lab", dest="lab", action="store_false", help="omit the notebooks and the playground")
    parser.add_argument("--replace", action="store_true",
                        help="remove from an existing site whatever --parts or --no-lab leaves out")
    parser.add_argument("--presenter", type=Path, metavar="FOLDER",
                        help="the private folder for the decks with speaker's notes (default: next to the site, with "
                             "-presenter added to its name)")
    return parser


def _names(number: str, name: str, section: str) -> set[str]:
    """Return the words with which --parts chooses a part."""
    return {number, name, section.lstrip("0"), str(int(section[:2]))}


def _omitted_names(notebooks: Path) -> set[str]:
    course = read_course(notebooks)
    parts = [_names(part.number, part.name, part.section) for part in omitted_parts(course)]
    sections = [_names("", "", notebook_name(path)) for path in course.omitted if not is_workshop(path)]
    return set().union(*parts, *sections)


def _chosen(parser: Parser, wishes: Sequence[str], notebooks: Path) -> list[Part]:
    """Return the parts that --parts names, in the order of the course."""
    parts = parts_in(notebooks)
    wanted = {word.lstrip("0") or word: word for word in " ".join(wishes).replace(",", " ").split()}
    names = {part.number: _names(part.number, part.name, notebook_name(part.path)) for part in parts}
    for name in sorted(set(wanted).difference(*names.values())):
        if name in _omitted_names(notebooks):
            parser.error(f"course.toml omits {wanted[name]}: list it there and build, or remove it from --parts")
        parser.error(f"there is no part or section {wanted[name]!r} to publish; the parts are {' '.join(names)}")
    return [part for part in parts if not wanted or names[part.number] & wanted.keys()]


def _fetch_systems(parts: Sequence[Part]) -> None:
    """Here, because the kernels that record have no settings for a proxy."""
    for system in sorted({"kafka", "zookeeper"} & {cell.keys.get("service") for part in parts for cell in part.cells}):
        try:
            provide(system)
        except DslabError as error:
            say(f"Using a stand-in for {system}: {error}")


def _check_nothing_is_dropped(folder: Path, parts: Sequence[Part], lab: bool, notebooks: Path) -> None:
    """Raise OutputError if the site contains something that the course still has, but this run would leave out."""
    chosen = {part.number for part in parts}
    dropped = [part.number for part in parts_in(notebooks)
               if part.number not in chosen and (folder / "notes" / f"{part.number}.html").is_file()]
    if dropped:
        raise OutputError(f"{folder}: this would remove {' '.join(dropped)} from the site. Add them to --parts, choose "
                          "another folder, or pass --replace to remove them")
    if not lab and (folder / "lab" / "jupyter-lite.json").is_file():
        raise OutputError(f"{folder}: this would remove the notebooks from the site. Leave out --no-lab, choose "
                          "another folder, or pass --replace to remove them")


def _presenters_folder(site: Path, chosen: Path | None) -> Output:
    """Open the folder for the decks with speaker's notes. Raises OutputError if it is inside the site or unusable."""
    folder = chosen or Path(f"{site.resolve()}-presenter")
    if folder.resolve().is_relative_to(site.resolve()):
        raise OutputError(f"{folder} is inside the site, where everybody could read the speaker's notes; pass "
                          "--presenter with a folder elsewhere")
    try:
        return Output(folder, "notes and slides", "the presenter", private=True)
    except OutputError as error:
        raise OutputError(f"{error} for the presenter's decks with --presenter") from None


def _replace_contents(out: Output, files: Files) -> None:
    out.renew(files)
    for name in sorted(out.record.files.keys() - files.keys()):
        out.remove(name)


def _front_pages(course: Course) -> Files:
    parts = [lecture.part for lecture in course.lectures]
    with_slides = {lecture.part.number for lecture in course.lectures if lecture.plan.slides}
    return front_pages(course.title, course.lecturer, parts, with_slides, course.lab, course.notebooks)


def _write_presenters(out: Output, course: Course, site: Path, files: Files) -> None:
    """Write the decks with their notes, and a copy of all that they link to, so that the folder works anywhere."""
    offline = replace(course, lab=False)    # the notebooks would need a web server
    presented = decks(offline, with_notes=True)
    if presented:
        presented |= {name: data for name, data in files.items() if name.startswith("runs/")}
        presented |= pages(offline) | _front_pages(offline) | {"notes.pdf": files["notes.pdf"]}
        presented[".gitignore"] = b"*\n"    # the site may be a folder of a public repository
        print(f"The decks with speaker's notes are in {out.path / 'slides'}, outside the site.")
    _replace_contents(out, presented)
    for edited in sorted(site.glob("slides/*.html.kept*")):     # a deck that somebody edited may contain notes
        target = out.path / edited.name
        if target.exists():
            keep(target)
        shutil.move(edited, target)
        say(f"Moved {edited} out of the site, to {target}")


def publish(folder: Path, parts: Sequence[Part], title: str, lecturer: str, lab: bool = True,
            notebooks: Path = NOTEBOOKS, presenter: Path | None = None) -> None:
    """Nothing is written until all is made. `lab` adds the notebooks for a browser; `presenter` is as --presenter."""
    plans, lectures = [plan_of(part) for part in parts], []
    for part, plan in zip(parts, plans):    # a mistake is told before the long work
        choices(part)
        for warning in plan.warnings:
            say(f"warning: {warning}")
        for name in plan.named("picture"):
            picture(plan.picture(name))
    abbreviations(notebooks)    # likewise
    with (Output(folder, "notes and slides", inputs=[notebooks, notebooks / "source"]) as out,
          _presenters_folder(folder, presenter) as presenters,
          packages.selecting(notebooks) as selection):
        if not lab:
            selection.check(below=SOURCES)
        out.check(["index.html", "cluster.html", "notes.pdf", *["lab/index.html", "playground.html"] * lab])
        given, tools = given_out(notebooks) if lab else {}, installed()
        if lab:
            packages.installed()
            for line in selection.report():
                say(line)
        _fetch_systems(parts)
        files: Files = {".nojekyll": b""}   # or else GitHub Pages leaves out some files, and rewrites others
        for at, (part, plan) in enumerate(zip(parts, plans), start=1):
            say(f"Recording the runs of part {part.number} ({at} of {len(parts)})")
            lectures.append(lecture_of(part, plan, record(part, jobs_of(part, plan)), files))
        say("Writing the slides, the pages and the book")
        course = Course(title, lecturer, tuple(lectures), tools, lab, notebooks)
        if any(plan.slides for plan in plans):
            files |= {name: page.replace(_POLICY_END, _WITH_SLIDES_FONT, 1) for name, page in files.items()}
        files |= decks(course) | pages(course) | {"notes.pdf": book(course)}
        files |= _front_pages(course)
        selection.check_made({name: data for name, data in files.items() if name.endswith(".html")})
        if lab:
            chosen = {(part.path, cell.name) for part in parts for cell in (*part.opening, *part.cells)}
            recordings = record_notebooks(given, None if len(parts) == len(parts_in(notebooks)) else chosen, notebooks)
            files |= site(given, recordings, title, notebook_place(sources_in(notebooks)[0]).as_posix())
        _replace_contents(out, files)
        _write_presenters(presenters, course, folder, files)
    print(f"open: {folder / 'index.html'}")


def main(argv: Sequence[str] | None = None) -> int:
    """Returns 0, or 2 if a source or the folder can't be used."""
    parser = _parser()
    options = parser.parse_args(sys.argv[1:] if argv is None else argv)
    notebooks = options.notebooks.resolve()
    if not all_sources_in(notebooks):
        parser.error(f"there are no sources in the folder {notebooks / 'source'}: pass --notebooks with the folder "
                     "that contains source/")
    try:
        parts = _chosen(parser, options.parts, notebooks)
        if why := why_outdated(notebooks):
            say(why)
            return 2
        if not parts and not options.lab:
            parser.error("this course has no part with notes or slides: leave out --no-lab to publish its notebooks")
        if not options.replace:
            _check_nothing_is_dropped(options.folder, parts, options.lab, notebooks)
        publish(options.folder, parts, options.course or "Distributed Systems", options.lecturer, options.lab,
                notebooks, options.presenter)
    except (BuildError, CourseError, OutputError, ToolError) as error:
        say(str(error))
        return 2
    return 0
