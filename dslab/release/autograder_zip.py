"""`python -m dslab autograder`: writes the zip from which Gradescope builds an autograder."""

import io
import json
import sys
from collections.abc import Sequence
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from dslab.common.arguments import Parser
from dslab.common.outputs import OutputError, marked, write_file
from dslab.common.places import PACKAGE, ROOT
from dslab.common.terminal import command_line
from dslab.grading.autograder import for_container
from dslab.grading.cli import add_timeout
from dslab.grading.reading.assignment import read_assignment, read_instructors
from dslab.grading.reading.delimiters import changed_marks, with_usual_marks
from dslab.grading.reading.hand_in_file import HandInError, json_of, read_bytes
from dslab.grading.reading.unlisted_files import checked_beside
from dslab.grading.trial import faults_in_text
from dslab.release.assignment import secrets_in_listed_files

_MARK = b"An autograder written by dslab"


def _archive(notebook: Path, timeout: float) -> bytes:
    """Packs the scripts, the package and the assignment. The same files give the same bytes."""
    if not (ROOT / "requirements.txt").is_file():
        raise OutputError(f"{ROOT} has no requirements.txt: run this command from the course folder")
    source = read_instructors(notebook)
    if any(cell.kind == "code" and "stub" in cell.dslab for cell in source.cells):
        command = command_line("build --instructor FOLDER")
        raise HandInError(f"this is the student version: pass the notebook created by `{command}`")
    support_files = checked_beside(notebook, source)
    if faults := faults_in_text(read_assignment(notebook), support_files):  # as `week` does
        raise HandInError("\n  ".join(["wrong answers would earn points:", *faults]))
    beside = support_files.copy_for(notebook.name)
    if faults := secrets_in_listed_files(notebook):  # an answer can print any listed file into its preview
        raise HandInError("\n  ".join(["students' answers could read these files:", *faults]))
    files = {f"assignment/{name}": data for name, data in beside.items()}
    standard = with_usual_marks(json_of(read_bytes(notebook)), changed_marks(notebook))
    files[f"assignment/{notebook.stem}.ipynb"] = json.dumps(standard).encode()
    files["timeout.txt"] = f"{timeout}\n".encode()
    files["pins.txt"] = (ROOT / "requirements.txt").read_bytes().replace(b"\n-e .", b"")
    for script in ("setup.sh", "run_autograder"):
        files[script] = (PACKAGE / "grading/autograder_scripts" / script).read_bytes().replace(b"\r\n", b"\n")
    for path in (ROOT / "pyproject.toml", *PACKAGE.rglob("*")):
        if path.is_file() and path.suffix not in (".pyc", ".ipynb", ".zip"):  # answers can read the package
            files[path.relative_to(ROOT).as_posix()] = path.read_bytes()
    buffer = io.BytesIO()
    with ZipFile(buffer, "w") as archive:
        archive.comment = _MARK
        for name, data in sorted(files.items()):
            entry = ZipInfo(name)
            entry.create_system = 3  # Unix, so that the modes count
            entry.external_attr = (0o100755 if data.startswith(b"#!") else 0o100644) << 16
            archive.writestr(entry, data, ZIP_DEFLATED)
    return buffer.getvalue()


def main(argv: Sequence[str] | None = None) -> int:
    """Writes the zip. Returns 0, or 2 if it can't."""
    parser = Parser(prog="python -m dslab autograder", description="Create the zip file for Gradescope's autograder.")
    parser.add_argument("assignment", type=Path, metavar="INSTRUCTOR.ipynb", help="the notebook with the solutions")
    parser.add_argument("--out", type=Path, required=True, metavar="FILE.zip", help="the zip file to create")
    add_timeout(parser)
    options = parser.parse_args(argv)
    try:
        assignment = for_container(read_assignment(options.assignment))
        write_file(options.out, _archive(options.assignment, options.timeout), ours=marked(_MARK), private=True)
    except (HandInError, OutputError) as error:
        print(f"{options.assignment}: {error}" if isinstance(error, HandInError) else error, file=sys.stderr)
        return 2
    points = sum(check.points for check in assignment.checks if not check.by_hand)
    print(f"{options.out} contains your solutions: upload it only under Configure Autograder.\n"
          f"It can award {points:g} of the {assignment.total:g} points. Allow it 2 GB of memory and 40 minutes.\n"
          "It cannot grade without Landlock (Linux 5.13 or later), which Gradescope does not guarantee.\n"
          "We have not tested it on the real service, so run Test Autograder on your own notebook before students "
          f"submit: it must score {points:g}.")
    return 0
