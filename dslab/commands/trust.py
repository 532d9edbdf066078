"""The course's own notebooks are trusted, so that JupyterLab shows their pictures: those that are as they came.

`dslab/notebooks.sha256` lists them; `python -m dslab build` writes it. Whoever could change that file could change
the program, too, so a notebook that it lists is as good as the program.
"""

from __future__ import annotations

import contextlib
import hashlib
from pathlib import Path

from dslab.commands.ready import course_around
from dslab.commands.setup.environment import ROOT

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


def pass_on_trust(old: bytes, new: bytes) -> bool:
    """Sign a notebook whose outputs all come from `old`, if that is trusted. Returns whether it was signed."""
    with contextlib.suppress(Exception):  # the notebook is usable without a signature, whatever prevents one
        import nbformat
        from nbformat.sign import NotebookNotary

        notary = NotebookNotary()
        with notary if hasattr(notary, "__enter__") else contextlib.closing(notary.store):
            if notary.check_signature(nbformat.reads(old.decode(), as_version=4)):
                notary.sign(nbformat.reads(new.decode(), as_version=4))
                return True
    return False


def trust_course_in_use() -> None:
    """Sign the unchanged notebooks of the course around this kernel, because on a hub nobody runs `lab`.

    Only the installed package's list counts, since anybody could have written a list that lies beside the notebooks.
    """
    with contextlib.suppress(Exception):  # a full disk or a locked database must not make `import dslab` fail
        if course := course_around(Path.cwd()):
            trust_notebooks(LIST, course)
