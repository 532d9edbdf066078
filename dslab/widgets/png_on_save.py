"""Adds the widgets' PNGs when the server of `lab` saves a notebook, so that cells need not draw them.

The file may be opened elsewhere, and Jupyter without the course's extension shows no SVG of an untrusted notebook.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
from pathlib import Path
from typing import Any

from .png import PNG, SERVER_ADDS_PNG, encoded_png, saved_pictures


class PngOnSave:
    """A mixin for an asynchronous contents manager of Jupyter's server."""

    log: Any
    _get_os_path: Any

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        os.environ[SERVER_ADDS_PNG] = "1"  # kernels inherit it
        # Both locks are fair, so a save that has much to draw cannot overwrite a later one.
        self._drawing = asyncio.Lock()
        self._writing = asyncio.Lock()

    async def save(self, model: dict[str, Any], path: str = "") -> Any:
        """Save a file. A notebook is saved even if drawing fails, or the server is stopped meanwhile."""
        save = super().save  # type: ignore[misc]
        if model.get("type") != "notebook":
            return await save(model, path)
        try:
            with contextlib.suppress(asyncio.CancelledError):
                async with self._drawing:
                    await _add_pngs(model["content"], Path(self._get_os_path(path.strip("/"))))
        except Exception:
            self.log.warning("%s gets no PNG pictures", path, exc_info=True)
        async with self._writing:
            return await save(model, path)

    async def get(self, path: str, content: bool = True, *arguments: Any, **options: Any) -> Any:
        """Read a file. A notebook's content includes the saves that are under way."""
        if content and path.endswith(".ipynb"):  # a save itself asks without content
            await self._wait_for_saves()
        return await super().get(path, content, *arguments, **options)  # type: ignore[misc]

    async def rename(self, old_path: str, new_path: str) -> None:
        """Rename a file or folder after the saves that are under way, which would write to the old name."""
        await self._wait_for_saves()
        await super().rename(old_path, new_path)  # type: ignore[misc]

    async def _wait_for_saves(self) -> None:
        async with self._drawing, self._writing:
            pass


async def _add_pngs(notebook: dict[str, Any], file: Path) -> None:
    """Draw only the pictures that the file does not have yet. Runs are repeatable, so it has most of them."""
    missing = [(svg, data) for svg, data in saved_pictures(notebook) if PNG not in data]
    if not missing:
        return
    known = await asyncio.to_thread(_read_pngs, file)
    for svg, data in missing:
        if png := known.get(svg) or await asyncio.to_thread(encoded_png, svg):
            data[PNG] = png


def _read_pngs(file: Path) -> dict[str, str]:
    """Return a notebook's PNGs by their SVGs; none if the file is new or damaged."""
    try:
        return {svg: data[PNG] for svg, data in saved_pictures(json.loads(file.read_bytes())) if PNG in data}
    except (OSError, ValueError, AttributeError, TypeError):
        return {}
