"""`python -m dslab release --course FOLDER`: the course as students receive it, without sources and tests."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from dslab.commands.setup.environment import ROOT, Environment
from dslab.common.arguments import Parser
from dslab.common.contents import read_outline, why_outdated
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import Output, OutputError
from dslab.common.public_list import lines_to_add
from dslab.common.terminal import command_line
from dslab.release.binder import launch_link, link_in, starting_at, with_link
from dslab.release.colab import LINKS, address_in, copy_of, git_address, with_colab
from dslab.release.files import (
    COLAB,
    RELEASED,
    CourseError,
    Files,
    for_students,
    is_notebook,
    names_below,
    omitted_in,
    parts_for_students,
    read,
    remove,
    write,
)
from dslab.release.front_page import front_page_report, with_front_page
from dslab.release.git import ask
from dslab.release.given import file_hash, from_json, given_in, given_until, to_json
from dslab.release.selection.decision import NOT_LISTED, PUBLIC, Selection, select
from dslab.release.selection.safety_net import why_refused
from dslab.release.solutions import Solutions


def refuse_stale(notebooks: Path) -> None:
    """Raises CourseError if a notebook in this folder is not what its source and course.toml give."""
    from dslab.authoring.lint.stale import why_stale
    from dslab.authoring.source import BuildError

    try:
        stale = why_stale(notebooks)
    except BuildError as error:
        raise CourseError(f"Nothing was released: {error}") from None
    if why := why_outdated(notebooks) or stale:
        raise CourseError(why)


def _report_plan(notebooks: Path) -> Iterator[str]:
    """Warn if the plan's tables are out of date. An edited deck changes their hours, but must not stop a release."""
    from dslab.authoring.source import BuildError
    from dslab.authoring.tables import teaching_page_of

    with suppress(BuildError):  # the next build names the mistake
        if (page := teaching_page_of(notebooks)) and page != (notebooks / "README.md").read_text("utf-8-sig"):
            build = command_line("build --changed")
            yield f'The tables in notebooks/README.md are out of date: run "{build}" to update them.'


def refuse_ungradable(notebooks: Path) -> list[str]:
    """Try the exercises that the lecturer has written or changed, and say which of them could not be tried.

    Raises:
        CourseError: one of them would be graded wrongly.
    """
    from dslab.authoring.beside import try_source
    from dslab.authoring.course import read_course
    from dslab.authoring.source import read_source

    course = read_course(notebooks)
    trials = {source.name: try_source(source) for source in (read_source(path, course) for path in course.sources)}
    if faults := [f"{name}: {fault}" for name, trial in trials.items() for fault in trial.faults]:
        raise CourseError("\n  ".join(["Nothing was released, because exercises would be graded wrongly:", *faults]))
    return [f"Warning: {name}: {remark}" for name, trial in trials.items() for remark in trial.remarks]


def _selected(root: Path, package: bool) -> Selection:
    """The package is read even if it stays here, because a handout may quote it."""
    selection = select(root, [part for part in parts_for_students(package=True) if part not in (RELEASED, COLAB)])
    selection.keep_to(parts_for_students(package))
    selection.files = for_students(selection.files, package)
    return selection


def _refuse_faults(selection: Selection, root: Path, folder: Path) -> list[str]:
    """Raise one CourseError for all that is unsafe, missing or ungradable. Otherwise return the trial's warnings."""
    faults = [*selection.faults.values(), *_unlisted_in_earlier(selection, folder)]
    warnings = []
    try:
        warnings = refuse_ungradable(root / "notebooks")
    except CourseError as error:
        faults.append(str(error))
    if faults:
        raise CourseError("\n".join(faults))
    return warnings


def _release(selection: Selection, root: Path, folder: Path, package: bool, solutions: Solutions | None,
             binder: str | None, colab: str | None = None) -> Files:
    files = dict(selection.files)
    if any(folder.resolve().is_relative_to(root / part) for part in ("notebooks", "dslab")) or folder.resolve() == root:
        raise CourseError(f"{folder} is part of the course itself: choose a folder outside it")
    try:
        with Output(folder, "course"):  # for its lock; a release has its own record, which `update` reads
            files |= _model_answers(solutions or Solutions.asked(root), folder)
            files = with_front_page(files, root, folder, package)
            selection.check_made({"README.md": files.get("README.md", b"")})
            address = address_in(folder) if colab is None else colab
            if address not in ("", "none") and package:
                files = with_colab(files, git_address(address))
            _refuse_changed_leaks(selection, files, folder)
            link = link_in(read(folder / "README.md") or b"") if binder is None else binder
            if link and package:
                places = (f"notebooks/{notebook.place}" for notebook in read_outline(root / "notebooks"))
                if first := next((place for place in places if place in files), None):
                    link = starting_at(link, first)
                files["README.md"] = with_link(files.get("README.md", b""), link)
            _put(files, root, folder)
    except OutputError as error:
        raise CourseError(str(error)) from None
    return files


def _model_answers(solutions: Solutions, folder: Path) -> Files:
    earlier = from_json(read(folder / RELEASED))
    leaving = [solutions.places[name] for name in sorted(solutions.withdraw | solutions.omitted)]
    for place in (*leaving, *map(copy_of, leaving)):
        if (data := read(folder / place)) is not None and (place, file_hash(data)) not in earlier:
            raise CourseError(f"{folder / place} was changed after its release: to withdraw it, move it elsewhere "
                              "yourself")
    files = solutions.files({name for name, _ in earlier} & set(names_below(folder, "notebooks")))
    for name in sorted(set(solutions.among(files)) - solutions.add):
        place = solutions.places[name]
        if new := sorted(_answered_in(files[place]) - _answered_in(read(folder / place) or b"")):
            raise CourseError(f"The released model answers for {name} would now also cover {', '.join(new)}: add "
                              f"`--solutions {name}` to allow that, or `--withdraw {name}`")
    return files


def _answered_in(model_answers: bytes) -> set[str]:
    return set(re.findall(r"---- model answer: (\S+) ----", model_answers.decode("utf-8", "replace")))


def _unlisted_in_earlier(selection: Selection, folder: Path) -> Iterator[str]:
    """Students may need a file of an earlier release, so only the lecturer can say whether it should go."""
    released = dict(from_json(read(folder / RELEASED))).keys() & set(names_below(folder))
    if unlisted := sorted(name for name in released if selection.held.get(name) == NOT_LISTED):
        addition = lines_to_add(PUBLIC, unlisted)
        yield f"{folder} has files from an earlier release that are not listed. Delete them there, or {addition}"


def _refuse_changed_leaks(selection: Selection, files: Files, folder: Path) -> None:
    """`_put` removes what an earlier release should not have had, but never a file that somebody has changed."""
    earlier = from_json(read(folder / RELEASED))
    for name in sorted(dict(earlier).keys() & set(names_below(folder)) - files.keys()):
        data = (folder / name).read_bytes()
        if (name, file_hash(data)) not in earlier and (why := why_refused(name, data, selection.secrets)):
            raise CourseError(f"{folder / name} was changed after its release and is not meant for students ({why}): "
                              f"move it out of {folder}")


def _report_folder(selection: Selection, files: Files, folder: Path) -> Iterator[str]:
    """Name the leaks that somebody has put into a release's folder by hand."""
    present = set(names_below(folder))
    for name in sorted(present - files.keys()):
        if why := why_refused(name, (folder / name).read_bytes(), selection.secrets):
            yield f"Warning: move {folder / name} elsewhere before students get the folder. It was not released: {why}"


def _put(files: Files, root: Path, folder: Path) -> None:
    earlier = from_json(read(folder / RELEASED))
    if not earlier and any(names_below(folder)):
        raise CourseError(f"{folder} is neither empty nor an earlier release: choose a new folder")
    present = {name: (folder / name).read_bytes() for name in names_below(folder)}
    untouched = {name for name, data in present.items() if (name, file_hash(data)) in earlier}
    for name in sorted((files.keys() | omitted_in(files)) & present.keys() - untouched):
        if files.get(name) != present[name]:
            raise CourseError(f"{folder / name} was changed after its release: move it elsewhere, or choose a new "
                              "folder")
    history = given_until(root, ask(root, "rev-parse", "--verify", "HEAD"))
    history = {(name, value) for name, value in history if is_notebook(name) or "/" not in name}  # and their cells
    write(folder / RELEASED, to_json(earlier | history | given_in(files)))
    for name in untouched - files.keys():
        remove(folder, name)
    for name, data in files.items():
        if present.get(name) != data:
            write(folder / name, data)


def main(argv: Sequence[str]) -> int:
    """The command. Returns 0, or raises CourseError."""
    parser = Parser(prog="python -m dslab release", description="Create the student version of the course.")
    parser.add_argument("--course", required=True, type=Path, metavar="FOLDER",
                        help="the output folder, which must be empty or an earlier release")
    parser.add_argument(
        "--notebooks-only", action="store_true", help="omit the package and its pinned requirements, for servers that "
                                                      "already have them"
    )
    for flag, words in (("--solutions", "add the model answers for these notebooks, such as 01-introduction"),
                        ("--withdraw", "withdraw the model answers for these notebooks"),
                        ("--closed", "confirm that these notebooks can no longer be handed in for marks, so that "
                                     "--solutions may give away part of them")):
        parser.add_argument(flag, nargs="+", action="extend", default=[], metavar="NAME", help=words)
    parser.add_argument("--binder", metavar="ADDRESS",
                        help="add a Binder link to the README, given the release's public Git URL; `none` removes it")
    parser.add_argument("--colab", metavar="ADDRESS",
                        help="add Colab notebooks, given the release's public Git URL; `none` removes them")
    options = parser.parse_args(argv)
    link = None
    if options.binder is not None:
        link = "" if options.binder == "none" else launch_link(options.binder)
    if link and options.notebooks_only:
        parser.error("Binder needs the package: leave out --notebooks-only or --binder")
    colab = options.colab if options.colab in (None, "none") else git_address(options.colab)
    if colab not in (None, "none") and options.notebooks_only:
        parser.error("Colab needs the package: leave out --notebooks-only or --colab")
    if not Environment().can_be_made():
        raise CourseError("The course cannot be released from an installed package: run this command in the course "
                          "folder")
    try:
        refuse_stale(ROOT / "notebooks")
        solutions = Solutions.asked(ROOT, options.solutions, options.withdraw, options.closed)
        selection = _selected(ROOT, not options.notebooks_only)
        warnings = _refuse_faults(selection, ROOT, options.course)
        files = _release(selection, ROOT, options.course, not options.notebooks_only, solutions, link, colab)
        warnings += [*_report_folder(selection, files, options.course), *_report_plan(ROOT / "notebooks")]
    except OSError as error:
        place = error.filename or options.course
        raise CourseError(why_no_room(error, place) or f"The release stopped at {place} ({error.strerror or error}): "
                                                       "fix that and run the same command again") from None
    print(f"{options.course}: released {'without' if options.notebooks_only else 'with'} the package and its pinned "
          "requirements")
    print("\n".join(f"  {name}" for name in files if name.startswith("notebooks/") and name not in selection.own))
    for line in (front_page_report(files), *selection.report(), *warnings, *solutions.report(files)):
        print(line)
    if link := link_in(files.get("README.md", b"")):
        print(f"Push {options.course}, not your own repository, which contains the solutions. This link will then "
              "launch the course:\n"
              f"  {link}")
    if LINKS in files and address_in(options.course).startswith("file:"):
        print("The Colab notebooks fetch the course from a local folder, which is only for testing: next, pass the "
              "public URL to --colab.")
    elif LINKS in files:
        print(f"For Colab, push {options.course} (not your own repository, which contains the solutions) to "
              f"{address_in(options.course)}\n"
              f"  The links for students are in {options.course / LINKS}")
    return 0
