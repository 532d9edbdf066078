"""The jars that the course pins, one list for each system beside this file, and how they reach this machine."""

from __future__ import annotations

import hashlib
import os
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from pathlib import Path
from typing import NamedTuple

from dslab.sim import DslabError

Advance = Callable[[int], object]  # is told of each piece that has arrived, in bytes
Progress = Callable[[str, int], AbstractContextManager[Advance]]  # opens a bar with a title, for so many bytes
_TIMEOUT = 20  # seconds without a byte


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
        return self.path.is_file() and self.path.stat().st_size == self.size


def folder() -> Path:
    """Where jars are kept. DSLAB_JARS names another place, such as one for all users of a hub."""
    return Path(os.environ.get("DSLAB_JARS") or Path.home() / ".cache" / "dslab" / "jars").absolute()


def pinned(system: str) -> list[Jar]:
    """The class path of a system; the first jar has its version."""
    lines = Path(__file__).with_name(f"{system}.jars").read_text("utf-8").splitlines()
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

    jgo writes a download under its final name and only warns of a wrong checksum. So it gets a folder of its own, and
    a jar moves to its place when its hash is the pinned one.

    Raises:
        FetchError: there is no network or no room, or a file is not the pinned one.
    """
    if not (missing := [jar for jar in jars if not jar.is_here]):
        return
    try:
        folder().mkdir(parents=True, exist_ok=True)
        with (tempfile.TemporaryDirectory(prefix=".fetching-", dir=folder()) as scratch,
              progress(f"Fetching {title}", sum(jar.size for jar in missing)) as advance):
            for jar in missing:
                arrived = _download(jar, Path(scratch), advance)
                if hashlib.sha256(arrived.read_bytes()).hexdigest() != jar.sha256:
                    raise FetchError(f"{jar.path.name} arrived with other bytes than the course expects, and was not "
                                     "kept; try again in another network")
                arrived.replace(jar.path)
    except OSError as error:
        raise FetchError(f"{title} can't be saved in {folder()} ({error.strerror}); "
                         "set DSLAB_JARS to a folder with room that you may write to") from None


def _download(jar: Jar, scratch: Path, advance: Advance) -> Path:
    import requests
    from jgo.maven import MavenContext, PythonResolver

    mirror = os.environ.get("DSLAB_MAVEN", "").rstrip("/")
    maven = MavenContext(resolver=PythonResolver(progress_callback=lambda *_: nullcontext(advance)), repo_cache=scratch,
                         remote_repos={"mirror": mirror} if mirror else None, timeout=_TIMEOUT)  # fmt: skip
    group, name, version = jar.coordinates.split(":")
    try:
        return Path(maven.project(group, name).at_version(version).artifact().resolve())
    except (requests.RequestException, RuntimeError):
        raise FetchError(f"{jar.path.name} can't be fetched from {mirror or 'Maven Central'}; "
                         "connect to the internet and try again") from None
