"""The course's own notebooks are trusted, so that JupyterLab shows their pictures: those that are as they came.

`dslab/notebooks.sha256` lists them; `python -m dslab build` writes it. Whoever could change that file could change
the program, too, so a notebook that it lists is as good as the program.
"""

from __future__ import annotations

import contextlib
import hashlib
from pathlib import Path

from dslab.commands.course.files import RELEASED, is_notebook, read
from dslab.commands.course.given import file_hash, from_json
from dslab.commands.environment import ROOT
from dslab.commands.ready import course_around

LIST = ROOT / "dslab" / "notebooks.sha256"
SEEN = "dslab"  # in place of an algorithm: the file with this digest has been signed


def trust_notebooks(listed: Path = LIST, course: Path | None = None) -> list[Path]:
    """Sign the listed notebooks that are unchanged, as `jupyter trust` does. Returns those signed now.

    Args:
        course: the folder that has `notebooks`, if the list is not in it.
    """
    ours = []
    for line in listed.read_text("utf-8").splitlines() if listed.is_file() else ():
        digest, _, name = line.partition("  ")
        path = (course or listed.parents[1]) / name
        content = path.read_bytes() if path.is_file() else b""
        if hashlib.sha256(content).hexdigest() == digest:
            ours.append((path, digest, content))
    return _sign(ours)


def trust_course_in_use() -> None:
    """Sign the unchanged notebooks of the course around this kernel, because on a hub nobody runs `lab`."""
    with contextlib.suppress(Exception):  # a full disk or a locked database must not make `import dslab` fail
        if course := course_around(Path.cwd()):
            trust_notebooks(LIST, course)
            _trust_release(course)


def _trust_release(course: Path) -> None:
    """Sign the notebooks that match their release's record, which may be newer than the installed package.

    Whoever could forge the record could also put a `dslab.py` beside the notebooks, which `import dslab` would run.
    That argument holds only once the user runs a cell there, so merely opening a notebook must never lead here.
    """
    released = from_json(read(course / RELEASED))
    ours = []
    for name in sorted({name for name, _ in released if is_notebook(name)}):
        content = read(course / name)
        if content and (name, file_hash(content)) in released:
            ours.append((course / name, hashlib.sha256(content).hexdigest(), content))
    _sign(ours)


def _sign(ours: list[tuple[Path, str, bytes]]) -> list[Path]:
    """Sign notebooks, each given by its path, SHA-256 digest and content. Returns those not signed before."""
    if not ours:
        return []
    import nbformat
    from nbformat.sign import NotebookNotary

    notary = NotebookNotary()
    with notary if hasattr(notary, "__enter__") else contextlib.closing(notary.store):  # nbformat 5.10 has no `with`
        new = [found for found in ours if not notary.store.check_signature(found[1], SEEN)]
        for _, digest, content in new:
            notary.sign(nbformat.reads(content.decode(), as_version=4))
            notary.store.store_signature(digest, SEEN)
    return [path for path, _, _ in new]
