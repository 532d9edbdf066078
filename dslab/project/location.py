"""Finds a team's files by the names that the brief uses, from a notebook's cell and from a terminal alike.

A cell runs in the folder `notebooks`, whereas JupyterLab's terminal opens in the course folder above it.
"""

from __future__ import annotations

from pathlib import Path

from dslab.common.contents import OUTLINE
from dslab.common.notebook_host import notebook_path
from dslab.grading.own_code import is_confirmed_as_own, is_own_project
from dslab.project.files import ProjectError

_NOTEBOOKS = Path("notebooks")
_BRIEF = "08-design-project"
_EXAMPLES = Path("data", "projects")  # beside the brief


def locate(path: str | Path) -> Path:
    """Returns the path as given, unless it exists only in the other of the two folders."""
    places = [Path(path)]
    if (_NOTEBOOKS / OUTLINE).exists():
        places.append(_NOTEBOOKS / path)
    elif OUTLINE.exists():
        places.append(Path("..", path))
    return next(filter(Path.exists, places), places[0])


def locate_project(folder: str | Path) -> Path:
    """Returns the folder of an existing project. Raises ProjectError if there is none."""
    if not (found := locate(folder)).is_dir():
        raise ProjectError(f"there is no folder {found.absolute()}; check the name, or create the project first")
    return found


def refuse_foreign(folder: Path, remedy: str) -> None:
    """Raises ProjectError unless a project is the user's own, because it is about to run without a sandbox.

    Args:
        remedy: how the user can vouch for it.
    """
    place = folder.resolve()
    if place.parent == Path.cwd().resolve() / _EXAMPLES:  # the brief's own data, wherever the brief lies
        return
    if place.parent.parts[-2:] == _EXAMPLES.parts:
        place = place.parents[1]
    # A student may have been given the brief alone, without a course folder around it.
    is_beside_brief = Path(notebook_path()).name.startswith(_BRIEF) and place.parent == Path.cwd().resolve()
    if not (is_beside_brief or is_own_project(place) or is_confirmed_as_own(folder)):
        raise ProjectError(
            "not run, because it is not stored with your course notebooks, and its code could read and change all "
            f"your files. To judge hand-ins safely, use `project --teams`. If it is your own work, pass {remedy}"
        )


def place_for_project(folder: Path) -> Path:
    """Returns where a new project goes. A bare name goes beside the notebooks, since JupyterLab shows nothing else."""
    if len(folder.parts) == 1 and not folder.exists() and (_NOTEBOOKS / OUTLINE).exists():
        return _NOTEBOOKS / folder
    return locate(folder)
