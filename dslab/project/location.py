"""Finds a team's files by the names that the brief uses, from a notebook's cell and from a terminal alike.

A cell runs in the folder `notebooks`, whereas JupyterLab's terminal opens in the course folder above it.
"""

from __future__ import annotations

from pathlib import Path

from dslab.common.contents import OUTLINE
from dslab.project.files import ProjectError

_NOTEBOOKS = Path("notebooks")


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


def place_for_project(folder: Path) -> Path:
    """Returns where a new project goes. A bare name goes beside the notebooks, since JupyterLab shows nothing else."""
    if len(folder.parts) == 1 and not folder.exists() and (_NOTEBOOKS / OUTLINE).exists():
        return _NOTEBOOKS / folder
    return locate(folder)
