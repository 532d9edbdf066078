"""The record of the last build. It lies below source/, which students never get, in a folder that Git ignores."""

import hashlib
import os
import pickle
import re
import sysconfig
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cached_property, lru_cache
from glob import glob
from pathlib import Path
from typing import Any, TypeVar, cast

from dslab.authoring.cells import Source
from dslab.common.outputs import replace_file
from dslab.common.places import PACKAGE

_Result = TypeVar("_Result")
# No cell reads the manual or the sources. The rest is left behind by building, running or editing a notebook.
_NO_INPUT = re.compile(r"^(docs|source|notebooks)[/\\]|__pycache__|my-programs|dslab-\w+\.json|(\.sha256|\.ipynb|~)$")
_KNOWN_MODULES = "dslab|collections|fractions|itertools|math|matplotlib|random|typing"
USES_OTHER_FILES = re.compile(rf"(?m)^\s*(?:import .*,|(?:from|import) (?!(?:{_KNOWN_MODULES})\b))|\bopen\(")


def digest(*values: object) -> str:
    return hashlib.sha256(ascii(values).encode()).hexdigest()


def input_files(folder: Path) -> dict[Path, str]:
    """Return the digest of each file that can affect an output, in the package or in a folder of notebooks."""
    names = sorted(glob("**", root_dir=folder, recursive=True))  # noqa: PTH207, since rglob skips linked folders
    files = [folder / name for name in names if not _NO_INPUT.search(name) and os.access(folder / name, os.R_OK)]
    return {file: hashlib.sha256(file.read_bytes()).hexdigest() for file in files if file.is_file()}


class LastBuild:
    """Keeps one value for each name, with a digest of its inputs. Unless `reuse` is set, a build only writes them."""

    def __init__(self, folder: Path, *, reuse: bool) -> None:
        self.folder, self._reuse = folder.resolve(), reuse
        self.files = input_files(self.folder)
        libraries = sorted(Path(sysconfig.get_path("purelib")).glob("*.dist-info"))
        self._package = digest(input_files(PACKAGE), libraries)

    @cached_property
    def beside_lessons(self) -> str:
        """A digest of the settings and drawings in source/. Ask for it only after the build has renewed those."""
        files = input_files(self.folder / "source")
        parts = sorted(self.folder.glob("source/[0-9]*/*/"))  # a text omits the drawing of a folder that is gone
        return digest(parts, {file: content for file, content in files.items() if file.suffix in (".toml", ".svg")})

    def _file(self, name: object) -> Path:
        return self.folder / "source" / "__pycache__" / digest(self.folder, name)[:24]

    def read(self, name: object, inputs: object) -> Any:
        """Return the value if this package has computed it from these inputs, and otherwise None."""
        with suppress(Exception):  # a missing or damaged file only costs time
            stamp, value = pickle.loads(self._file(name).read_bytes())
            return value if self._reuse and stamp == digest(self._package, inputs) else None
        return None

    def write(self, name: object, inputs: object, value: object) -> None:
        with suppress(OSError):
            self._file(name).parent.mkdir(exist_ok=True)
            self._file(name).with_name(".gitignore").write_bytes(b"*\n")
            replace_file(self._file(name), pickle.dumps((digest(self._package, inputs), value)))

    def recall(self, name: object, inputs: object, compute: Callable[[], _Result]) -> _Result:
        """Return the recorded value, or else compute and record it."""
        if (result := self.read(name, inputs)) is None:
            result = compute()
            self.write(name, inputs, result)
        return cast(_Result, result)


LAST_BUILD: ContextVar[LastBuild] = ContextVar("last_build")  # set while handouts are built


@contextmanager
def recording(folder: Path, *, reuse: bool) -> Iterator[None]:
    """Keep the record of the build in this block."""
    token = LAST_BUILD.set(LastBuild(folder, reuse=reuse))
    try:
        yield
    finally:
        LAST_BUILD.reset(token)


def remembered(function: Callable[[Path, Any], _Result]) -> Callable[[Path, Any], _Result]:
    """Cache a function of a path and its content, both in this process and from one build to the next."""

    @lru_cache(maxsize=512)
    def recall(path: Path, content: Any) -> _Result:
        if (last_build := LAST_BUILD.get(None)) is None:
            return function(path, content)
        return last_build.recall((function.__name__, path), content, lambda: function(path, content))

    return recall


def derived(name: str, source: Source, compute: Callable[[], _Result]) -> _Result:
    """Return what `compute` makes of a source. Besides it, only the course's settings and drawings may matter."""
    last_build = LAST_BUILD.get(None)
    if last_build is None or any(USES_OTHER_FILES.search(key.text) for key in source.answer_keys):
        return compute()
    return last_build.recall((name, source.path), (source, last_build.beside_lessons), compute)
