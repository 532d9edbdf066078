"""Tells hatchling which files a wheel or a source archive has. pyproject.toml names this file."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_EXTENSIONS = "dslab/widgets/labextensions"
_SHARED = "share/jupyter/labextensions"  # so that any JupyterLab beside the package, as on a hub, shows saved labs


class SelectionHook(BuildHookInterface):
    """Adds the files that students get."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Fill in hatchling's tables of files. An editable install gives nothing out, so nothing is searched."""
        self._scratch = tempfile.TemporaryDirectory()
        sys.path.insert(0, self.root)
        try:
            if version == "editable":
                build_data["shared_data"][_EXTENSIONS] = _SHARED
                self._add_link(build_data)
                return
            names = self._selected(Path(self.root))
            stand_ins = self._unused_review()
        finally:
            sys.path.remove(self.root)
        for name in names:
            path = str(stand_ins.get(name, Path(self.root, name)))
            if self.target_name == "sdist":
                build_data["force_include"][path] = name
            elif "/" in name and path not in self.build_config.force_include:
                build_data["force_include"][path] = f"dslab/{name.removeprefix('dslab/')}"
                if name.startswith(f"{_EXTENSIONS}/"):
                    build_data["shared_data"][path] = _SHARED + name.removeprefix(_EXTENSIONS)

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the temporary files."""
        self._scratch.cleanup()

    def _unused_review(self) -> dict[str, Path]:
        """Write the notebook Review anew, because the one in the folder may hold the outputs of a sitting."""
        from dslab.common.review_notebook import review_notebook
        from dslab.release.selection.decision import REVIEW

        file = Path(self._scratch.name, Path(REVIEW).name)
        file.write_bytes(review_notebook().encode())
        return {REVIEW: file}

    def _add_link(self, build_data: dict[str, Any]) -> None:
        """Add our own `.pth` file. That of hatchling is UTF-8, which Python on Windows may misread."""
        from dslab.commands.setup.link import LINK_NAME, link_content

        link = Path(self._scratch.name, LINK_NAME)
        link.write_bytes(link_content(Path(self.root)))
        build_data["force_include"][str(link)] = LINK_NAME

    def _selected(self, root: Path) -> list[str]:
        from dslab.release.files import RELEASED, SOURCES, names_below, read
        from dslab.release.given import file_hash, from_json
        from dslab.release.selection.decision import REVIEW, select

        selection = select(root, ("dslab", "notebooks", "README.md", "requirements.txt"))
        ignored = set(filter(self.build_config.path_is_excluded, selection.files.keys() - selection.public))
        selection.held |= dict.fromkeys(ignored, ".gitignore or pyproject.toml excludes it")
        cleaned = {name for name, data in selection.files.items() if data != read(root / name)} - {REVIEW}
        selection.held |= dict.fromkeys(cleaned, "it contains your first answers, which only `release` can remove")
        ignored |= cleaned
        selection.own = [name for name in selection.own if name not in ignored]
        names = selection.files.keys() - ignored
        if (root / SOURCES).is_dir():
            if selection.faults:
                sys.exit("\n".join(selection.faults.values()))
        else:  # a release or a source archive: what was let into it stays, and a student's answers stop no install
            released = from_json(read(root / RELEASED))
            for name in {*names_below(root, "dslab"), *names_below(root, "notebooks")} - names:
                if (root / "PKG-INFO").exists() or (name, file_hash((root / name).read_bytes())) in released:
                    names.add(name)
            selection.held |= dict.fromkeys(selection.faults, "it has been edited")
            selection.held = {name: reason for name, reason in selection.held.items() if name not in names}
        for line in selection.report():
            self.app.display_warning(line)
        return sorted(names)
