"""The jars that the course pins, in `versions.txt` of each system's folder, and how they reach this machine."""

from __future__ import annotations

import hashlib
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext  # noqa: F401 - callers make a silent bar
from pathlib import Path
from typing import NamedTuple

from dslab.common.caches import cache_path
from dslab.common.outputs import replace_file
from dslab.common.places import PACKAGE
from dslab.sim import DslabError

Advance = Callable[[int], object]  # is told of each piece that has arrived, in bytes
Progress = Callable[[str, int], AbstractContextManager[Advance]]  # opens a bar with a title, for so many bytes


class FetchError(DslabError):
    """A jar could not be fetched. Those that have arrived are kept."""


class Jar(NamedTuple):
    """One file of a class path."""

    coordinates: str
    size: int
    sha256: str

    @property
    def path(self) -> Path:
        """Where it is kept."""
        _, name, version = self.coordinates.split(":")
        return folder() / f"{name}-{version}.jar"

    @property
    def is_here(self) -> bool:
        """Only a file with the right hash gets its name, so the size is enough to tell."""
        try:
            return self.path.is_file() and self.path.stat().st_size == self.size
        except OSError:
            return False


def folder() -> Path:
    """Where jars are kept. DSLAB_JARS names another place, such as one for all users of a hub."""
    return Path(os.environ.get("DSLAB_JARS") or cache_path("jars")).absolute()


def pinned(system: str) -> list[Jar]:
    """The class path of a system; the first jar has its version."""
    lines = (PACKAGE / "services" / system / "versions.txt").read_text("utf-8").splitlines()
    rows = [line.split() for line in lines if not line.startswith("#")]
    return [Jar(coordinates, int(size), sha256) for coordinates, size, sha256 in rows]


@contextmanager
def bar_in_terminal(title: str, total: int) -> Iterator[Advance]:
    """A progress bar on the error stream."""
    from tqdm import tqdm

    with tqdm(desc=title, total=total, unit="B", unit_scale=True, file=sys.stderr) as bar:
        yield bar.update


def fetch(title: str, jars: Sequence[Jar], progress: Progress = bar_in_terminal) -> None:
    """Brings those jars that are missing, from Maven Central or from the mirror that DSLAB_MAVEN names.

    A jar gets its name when it is whole and its hash is the pinned one. The first failure ends the fetch.

    Raises:
        FetchError: a file does not arrive or is not the pinned one, or there is no room.
    """
    if not (missing := [jar for jar in jars if not jar.is_here]):
        return
    try:
        folder().mkdir(parents=True, exist_ok=True)
        with progress(f"Fetching {title}", sum(jar.size for jar in missing)) as advance:
            for jar in missing:
                replace_file(jar.path, _download(jar, advance))
    except OSError as error:
        raise FetchError(f'{title} cannot be saved in "{folder()}" ({error.strerror}); set DSLAB_JARS to a writable '
                         "folder with enough free space") from None


def _download(jar: Jar, advance: Advance) -> bytes:
    from .download import DownloadError, download, source  # it needs requests, and finding jars does not

    group, name, version = jar.coordinates.split(":")
    try:
        data = download("/".join([*group.split("."), name, version, jar.path.name]), jar.size, advance)
    except DownloadError as error:
        raise FetchError(f"{jar.path.name} cannot be fetched from {source()}: {error}") from None
    if hashlib.sha256(data).hexdigest() != jar.sha256:
        raise FetchError(f"{jar.path.name} from {source()} has the wrong checksum and was discarded; log in to the "
                         "network if required, or try again on another network")
    return data
