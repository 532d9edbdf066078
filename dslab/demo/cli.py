"""`python -m dslab demo FOLDER`: makes a sample class, grades it with `week`, and opens the reports."""

from __future__ import annotations

import shlex
import webbrowser
from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import NOTEBOOKS
from dslab.commands.lab import browser_at_hand
from dslab.commands.setup.environment import say
from dslab.common.arguments import Parser
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import OutputError, make_folder
from dslab.common.terminal import command_line
from dslab.demo.sample_class import ASSIGNMENT, HAND_INS, INSTRUCTOR, REPORTS, SEMESTER, sample_files
from dslab.sandbox import confinement
from dslab.sandbox.remedies import MANUAL
from dslab.week import cli as week
from dslab.week.trust import lies_in


def _write(files: Mapping[str, bytes], folder: Path) -> None:
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        with (folder / name).open("xb") as file:
            file.write(data)


def _make_sample(folder: Path) -> dict[str, bytes]:
    """Write the sample and return its files. Raises OutputError if the folder holds anything."""
    if lies_in(folder, NOTEBOOKS):
        raise OutputError(f"{folder} is inside the notebooks folder, which students receive: choose a folder elsewhere")
    if folder.exists() and any(path.name != ".DS_Store" for path in folder.iterdir()):
        page = folder / REPORTS / "index.html"
        earlier = f", or open the existing reports at {page.resolve().as_uri()}" if page.is_file() else ""
        raise OutputError(f"{folder} is not empty, and `demo` never overwrites files: choose a new folder{earlier}")
    files = sample_files()
    make_folder(folder, private=True)  # the sample contains model answers
    _write(files, folder)
    print(f"Created a sample class in {folder}, with the first exercises of {ASSIGNMENT} and a written question.")
    print(
        "Its answers, both correct and incorrect, come from the course. One hand-in is late, one is empty, and one is "
        "broken."
    )
    return files


def _grade_private_copy(files: Mapping[str, bytes], folder: Path) -> int:
    """Grade the sample with whatever isolation there is, and return the exit status of `week`.

    Others may be able to change `folder` meanwhile, so all code comes from a copy that only this user can reach.
    """
    with TemporaryDirectory(prefix="dslab-demo-") as private:
        _write(files, Path(private))
        code = [str(Path(private, HAND_INS)), "--assignment", str(Path(private, INSTRUCTOR))]
        return week.main([ASSIGNMENT, *code, "--semester", str(folder / SEMESTER)], is_own_sample=True)


def _grade_without_isolation(files: Mapping[str, bytes], folder: Path) -> int:
    """Grade on a machine where `week` refuses, so that no command can be offered. Return the exit status."""
    print("\nGrading it without isolation, which is safe only because it contains nothing but the course's code.\n")
    status = _grade_private_copy(files, folder)
    if status:
        say("The sample was not fully graded. To try again, run `demo` with a new folder.")
    else:
        print("\nThe sample was graded without isolation: this machine has neither a private file tree nor Landlock.")
    print("`week` will refuse to run here, even for this sample and even with --allow-reduced.")
    print(f"To continue the tutorial or to grade a real class, first read {MANUAL}.")
    return status


def _grade(files: Mapping[str, bytes], folder: Path) -> int:
    """Grade the sample, and print the command that repeats this if there is one. Return the exit status of `week`."""
    layers = confinement.probe()
    if confinement.why_too_reduced([layer.name for layer in layers if layer.works]):
        return _grade_without_isolation(files, folder)
    arguments = [ASSIGNMENT, str(folder / HAND_INS), "--semester", str(folder / SEMESTER)]
    if why := confinement.why_reduced(layers):
        print(f"\nHand-ins cannot be fully isolated here: this machine has {why}.")
        print("The sample contains only the course's code, so it is graded as with --allow-reduced.")
        print(f"Before you grade a real class, read {MANUAL}.")
        arguments.append("--allow-reduced")
    command = command_line(shlex.join(["week", *arguments]))
    print(f"\nGrading it with the command you would use for a real class:\n\n    {command}\n", flush=True)
    status = _grade_private_copy(files, folder) if why else week.main(arguments)
    if status:
        say(f"The sample was not fully graded. To continue, run:\n\n    {command}")
    return status


def _show(page: Path, browser: bool) -> None:
    """Print the page's address, and open it if a browser is wanted and at hand."""
    print("\nThis page links to the marks, the feedback, the common mistakes, the first answers and the marking page:")
    print(page.as_uri(), flush=True)
    if browser and not (browser_at_hand() and webbrowser.open(page.as_uri())):
        say("Cannot open a browser here: open that page yourself, or copy the folder to a machine that has one")
    elif browser and Path("/snap/bin").is_dir() and not page.is_relative_to(Path.home().resolve()):
        say(
            "If the browser cannot find it, move the folder into your home folder: Ubuntu's browsers can only read "
            "files there"
        )


def main(argv: Sequence[str] | None = None) -> int:
    """Return the exit status of `week`, or 2 if the sample cannot be made or graded here."""
    parser = Parser(
        prog="python -m dslab demo",
        description="Try out grading on a made-up class. The command creates sample hand-ins, grades them "
        "and opens the reports in your browser.",
    )
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="a new or empty folder, such as ../sample")
    parser.add_argument("--no-browser", action="store_true", help="only print the page's address")
    options = parser.parse_args(argv)
    folder = options.folder
    if str(folder).startswith("-"):  # `week` would take it for an option
        folder = folder.absolute()
    try:
        files = _make_sample(folder)
        status = _grade(files, folder)
    except (OutputError, BuildError) as error:
        say(str(error))
        return 2
    except OSError as error:
        say(why_no_room(error) or f"Cannot create the sample ({error.strerror}: {error.filename}): choose a new folder")
        return 2
    if status == 0:
        _show((folder / REPORTS / "index.html").resolve(), browser=not options.no_browser)
    return status
