"""`python -m dslab demo FOLDER`: makes a sample class, grades it with `week`, and opens the reports."""

from __future__ import annotations

import shlex
import webbrowser
from collections.abc import Sequence
from pathlib import Path

from dslab.arguments import Parser
from dslab.authoring.cells import BuildError
from dslab.authoring.folders import NOTEBOOKS
from dslab.commands.environment import say
from dslab.commands.lab import browser_at_hand
from dslab.demo.sample_class import ASSIGNMENT, HAND_INS, REPORTS, SEMESTER, sample_files
from dslab.disk_space import why_no_room
from dslab.outputs import OutputError
from dslab.sandbox import confinement
from dslab.terminal import command_line
from dslab.week import cli as week
from dslab.week.trust import lies_in


def _write_sample(folder: Path) -> None:
    """Write the sample. Raises OutputError if the folder holds anything, which could be somebody else's code."""
    if lies_in(folder, NOTEBOOKS):
        raise OutputError(f"{folder} lies among the notebooks, which students get: give a folder elsewhere")
    if folder.exists() and any(path.name != ".DS_Store" for path in folder.iterdir()):
        page = folder / REPORTS / "index.html"
        earlier = f", or open its reports at {page.resolve().as_uri()}" if page.is_file() else ""
        raise OutputError(f"{folder} is not empty, and `demo` replaces nothing: give a new folder{earlier}")
    for name, data in sample_files().items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        with (folder / name).open("xb") as file:
            file.write(data)
    print(f"Made a sample class in {folder}, with the first exercises of {ASSIGNMENT} and a written question.")
    print("Its answers are the course's own, right and wrong. One hand-in is late, one is empty, and one is broken.")


def _grade(folder: Path) -> int:
    """Print the command that grades the sample, and run it. Return its exit status."""
    arguments = [ASSIGNMENT, str(folder / HAND_INS), "--semester", str(folder / SEMESTER)]
    if why := confinement.why_reduced(confinement.probe()):
        print(f"\nHand-ins cannot be isolated fully here: {why}.")
        print("The sample holds only the course's code, so it is graded with --allow-reduced.")
        print("Before you grade a real class, read dslab/docs/preparing-a-grading-machine.md.")
        arguments.append("--allow-reduced")
    command = command_line(shlex.join(["week", *arguments]))
    print(f"\nGrading it with the command for a real week:\n\n    {command}\n", flush=True)
    if status := week.main(arguments):
        say(f"The sample is not fully graded. To go on, run:\n\n    {command}")
    return status


def _show(page: Path, browser: bool) -> None:
    """Print the page's address, and open it if a browser is wanted and at hand."""
    print("\nThis page leads to the marks, the feedback, the common mistakes and marking:")
    print(page.as_uri(), flush=True)
    if browser and not (browser_at_hand() and webbrowser.open(page.as_uri())):
        say("No browser can be opened here: open that page yourself, or copy the folder to a machine that has one")
    elif browser and Path("/snap/bin").is_dir() and not page.is_relative_to(Path.home().resolve()):
        say("If the browser cannot find it, move the folder into your home folder: Ubuntu's browsers read only that")


def main(argv: Sequence[str] | None = None) -> int:
    """Return the exit status of `week`, or 2 if the sample cannot be made or graded here."""
    parser = Parser(prog="python -m dslab demo", description="Make a sample class, grade it, and open its reports.")
    parser.add_argument("folder", type=Path, metavar="FOLDER", help="a new or empty folder, such as ../sample")
    parser.add_argument("--no-browser", action="store_true", help="only print the page's address")
    options = parser.parse_args(argv)
    folder = options.folder
    if str(folder).startswith("-"):  # `week` would take it for an option
        folder = folder.absolute()
    if why := confinement.why_too_reduced([layer.name for layer in confinement.probe() if layer.works]):
        say(why)
        return 2
    try:
        _write_sample(folder)
    except (OutputError, BuildError) as error:
        say(str(error))
        return 2
    except OSError as error:
        say(why_no_room(error) or f"The sample cannot be made ({error.strerror}: {error.filename}): give a new folder")
        return 2
    status = _grade(folder)
    if status == 0:
        _show((folder / REPORTS / "index.html").resolve(), browser=not options.no_browser)
    return status
