"""Finds the files of the manual that a student can reach by following links, so that JupyterLab gets no others."""

from __future__ import annotations

from collections.abc import Callable

from dslab.release.files import Files
from dslab.release.selection.links import links_in_file

ADDRESS = "dslab-manual"  # below the address of a server or a site; the extension's help/manual.js reads from there
SETTING = "dslabManual"  # tells the extension which files are there

# The Help menu, the notebooks and studying.md link to these pages.
FIRST_PAGES = (
    "dslab/docs/debugging.md",
    "dslab/docs/installing.md",
    "dslab/docs/labs.md",
    "dslab/docs/reference.md",
    "dslab/docs/testing-programs.md",
    "dslab/docs/using-the-library.md",
)


def manual_files(read_public: Callable[[str], bytes | None]) -> Files:
    """Return FIRST_PAGES and every file of the package to which they lead, by their paths in the course folder.

    Args:
        read_public: returns the content of a file, or None if students do not get that file.
    """
    files: Files = {}
    waiting = list(FIRST_PAGES)
    while waiting:
        name = waiting.pop()
        if name in files or not name.startswith("dslab/"):
            continue
        content = read_public(name)
        if content is not None:
            files[name] = content
            waiting.extend(links_in_file(name, content))
    return files
