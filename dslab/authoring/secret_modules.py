"""Finds the lecturer's modules that students must not get, across all sources of a course.

A wheel's build calls this too, so it needs no installed package.
"""

from __future__ import annotations

from pathlib import Path

from dslab.authoring.cells import raw_cells
from dslab.authoring.folders import WORKSHOPS, is_workshop
from dslab.grading.reading import regions
from dslab.grading.reading.support_files import secret_modules

_NOT_HANDED_OUT = {"hidden", "mutant", "solution", "off"}


def secret_modules_of_course(notebooks: Path) -> set[str]:
    """Return the paths, relative to the notebooks folder, of the modules that no handout uses but a secret cell does.

    Parts that the course omits count too, because their checks may return next year.
    """
    sources = set(notebooks.glob("source/**/*.py")) - set(notebooks.glob("source/kept/**/*.py"))
    workshops = set(filter(is_workshop, sources))
    of_workshops = {f"{WORKSHOPS}/{path}" for path in _secret_in(workshops, notebooks / WORKSHOPS)}
    return _secret_in(sources - workshops, notebooks) | of_workshops


def _secret_in(sources: set[Path], folder: Path) -> set[str]:
    shown, hidden, solutions = [], [], []
    for path in filter(Path.is_file, sorted(sources)):
        for tags, text in raw_cells(path):
            if tags & _NOT_HANDED_OUT:
                hidden.append(text)
            else:
                shown.append(stub := _stub_of(text))
                if stub != text:
                    solutions.append(text)
    return secret_modules(folder, shown, hidden, solutions)


def _stub_of(text: str) -> str:
    try:
        return regions.stub_of(text)
    except regions.RegionError:  # the build refuses this cell, so students don't get it
        return ""
