"""Keeps the SVG files of a part equal to what its figures.py draws."""

from __future__ import annotations

import re
import runpy
import traceback
from pathlib import Path

from dslab.authoring.cells import BuildError
from dslab.authoring.edits import write_built
from dslab.authoring.last_build import USES_OTHER_FILES, remembered

from .drawing import SIGNATURE, draw

SCRIPT = "figures.py"


def _draw_all(script: Path, _code: bytes) -> dict[str, str]:
    runs = runpy.run_path(str(script)).get("FIGURES")
    if not isinstance(runs, dict):
        raise ValueError('the file does not define any figures: end it with FIGURES = {"name": run}')
    return {f"{name}.svg": draw(run) for name, run in runs.items()}


def renew_figures(folder: Path, *, write: bool = True) -> list[Path]:
    """Writes the figures of a part's folder that are out of date, and returns their paths.

    Raises:
        BuildError: its script fails, or would replace a drawing that was made by hand.
    """
    script, outdated = folder / SCRIPT, []
    if not script.is_file() or b"dslab.authoring.figures" not in script.read_bytes():
        return []  # a lecturer may have another tool of this name
    try:
        code = script.read_bytes()
        draw_all = _draw_all if USES_OTHER_FILES.search(code.decode("utf-8", "replace")) else remembered(_draw_all)
        drawings = draw_all(script, code)
    except Exception as error:
        lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == str(script)]
        line = lines[-1] if lines else getattr(error, "lineno", None)
        raise BuildError(script, line or 1, f"{type(error).__name__}: {error}") from None
    for name, drawing in drawings.items():
        path = folder / name
        stored = path.read_text("utf-8", "replace") if path.is_file() else SIGNATURE
        if SIGNATURE not in stored or not re.fullmatch(r"[\w.-]+", name):
            why = "is not a plain file name" if SIGNATURE in stored else "would overwrite a hand-drawn figure"
            raise BuildError(script, 1, f"{name} {why}: rename the figure")
        if stored != drawing:
            outdated.append(path)
            if write:
                write_built(path, drawing.encode())
    return outdated
