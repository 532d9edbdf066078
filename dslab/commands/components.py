"""The optional parts of a machine that tests and real-system labs use: how to find and how to get each."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from dslab.common.places import ROOT
from dslab.services.java.installed import PRODUCTS, NotInstalledError, how_to_fetch
from dslab.services.java.installed import find as find_installed
from dslab.services.java.runtime import find_java

OFTEN_NOT_ON_PATH = () if os.name == "nt" else ("/usr/sbin", "/usr/local/sbin", "/usr/local/bin", "/opt/homebrew/bin")
CHROMIUM_PLACES = (
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
    "C:/Program Files/Google/Chrome/Application/chrome.exe",
    "C:/Program Files (x86)/Microsoft/Edge/Application/msedge.exe",
)


@dataclass(frozen=True)
class Part:
    """One optional part: the programs that may provide it, how they tell their version, how to get it.

    Args:
        programs: names on PATH, the preferred one first.
        purpose: what in the course uses it.
        get: where it comes from, in a few words.
        ask: the argument that makes the program print its version; empty if there is none.
        places: further full paths.
        oldest: the first version that the course can use.
    """

    programs: tuple[str, ...]
    purpose: str
    get: str
    ask: str = "--version"
    places: tuple[str, ...] = ()
    oldest: tuple[int, ...] = ()


@dataclass(frozen=True)
class Found:
    """What was found of a part: where and which version, or why not."""

    path: Path | None
    version: str = ""
    why_not: str = ""


PARTS = {
    "python": Part(("python3", "python"), "everything", "python.org, or your package manager"),
    "uv": Part(("uv",), "tests (the set-up downloads its own copy)", "`pip install uv`, or docs.astral.sh/uv"),
    "git": Part(("git",), "tests of a fresh clone", "git-scm.com; Debian: git"),
    "node": Part(("node", "nodejs"), "tests of the widgets' JavaScript", "nodejs.org; Debian: nodejs"),
    "npm": Part(("npm",), "tests of the widgets' JavaScript", "comes with Node.js; Debian: npm"),
    "chromium": Part(
        ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable"),
        "tests of the widgets in a browser",
        "Chromium or Google Chrome; Debian: chromium",
        places=CHROMIUM_PLACES,
    ),
    "browser": Part(
        ("chromium-headless-shell", "chrome-headless-shell", "google-chrome", "google-chrome-stable", "chromium",
         "chromium-browser", "microsoft-edge"),
        "a real browser in the security notebook, and grading its web application",
        "Chromium, Google Chrome or Microsoft Edge; Debian: chromium-headless-shell",
        ask="" if os.name == "nt" else "--version",  # there it would open a window
        places=CHROMIUM_PLACES,
    ),
    "nbgrader": Part(
        ("nbgrader",),
        "tests that compare it with our grader",
        "`pipx install nbgrader` (it pins different versions, so it needs its own environment)",
    ),
    "sslyze": Part(
        ("sslyze",),
        "the test that scans our TLS server",
        "`pipx install sslyze` (its licence and pinned versions differ from ours, so it needs its own environment)",
        ask="",
    ),
    "openssl": Part(("openssl",), "tests of our TLS server", "openssl.org; Debian: openssl", ask="version"),
    "bash": Part(("bash",), "the tests of binder/", "your package manager; Windows: Git Bash"),
    "nc": Part(("nc.openbsd", "nc"), "talking to your own server", "included in macOS; Debian: netcat-openbsd", ask=""),
    "java": Part((), "ZooKeeper and Kafka", how_to_fetch("java")),
    "haproxy": Part(
        ("haproxy",),
        "a real load balancer in the fault-tolerance notebook, and grading its exercise",
        "Debian and Ubuntu: haproxy; macOS: `brew install haproxy`; Windows: only in WSL",
        ask="-v",
        places=tuple(f"{folder}/haproxy" for folder in OFTEN_NOT_ON_PATH),
    ),
    "zookeeper": Part((), "the ZooKeeper lab, and grading its exercises", how_to_fetch("zookeeper")),
    "kafka": Part((), "the Kafka lab, and grading its exercises", how_to_fetch("kafka")),
    "etcd": Part(
        ("etcd",),
        "a real Raft cluster in the consensus notebook",
        "etcd.io; Debian 12, Ubuntu 24.04 and later: etcd-server",
        oldest=(3, 4),
    ),
}
# The public test data, which others have published and the repository does not hold: see docs/running-tests.md.
SHARED_DATA = Path(os.environ.get("DSLAB_PUBLIC_DATA") or ROOT.parent / "shared" / "data").absolute()


def ask_version(program: Path, argument: str, **variables: str) -> str | None:
    """The version a program prints, or None if it does not start or prints none."""
    try:
        answer = subprocess.run(
            [str(program), argument],
            capture_output=True,
            text=True,
            errors="replace",
            stdin=subprocess.DEVNULL,
            timeout=60,
            env=os.environ | variables,
        )
    except (OSError, subprocess.TimeoutExpired):
        return None
    said = answer.stdout + answer.stderr
    # etcd runs on some architectures only if a variable names the one that its refusal tells
    if not variables and (refused := re.search(r'ETCD_UNSUPPORTED_ARCH(?:=|.*"arch": ?")(\w+)', said)):
        return ask_version(program, argument, ETCD_UNSUPPORTED_ARCH=refused[1])
    # nbgrader names Python's version before its own, and etcd may log the time first
    number = re.search(rf"{re.escape(program.stem)} [vV]ersion:? (\d+(?:\.\d+)+)", said) or re.search(
        r"(\d+(?:\.\d+)+)", said
    )
    return number[1] if answer.returncode == 0 and number else None


def interpreters() -> Iterator[Path]:
    """Every Python program that may be on this machine: this one, those on PATH, pyenv's."""
    yield Path(sys.executable)
    root = os.environ.get("PYENV_ROOT")
    if not root and shutil.which("pyenv"):
        answer = subprocess.run(["pyenv", "root"], capture_output=True, text=True, timeout=60)
        root = answer.stdout.strip() if answer.returncode == 0 else ""
    versions = Path(root or Path.home() / ".pyenv", "versions")
    # pyenv's stubs lead to those versions, and each takes a third of a second to say so.
    folders = [folder for folder in os.get_exec_path() if Path(folder) != versions.with_name("shims")]
    for version in ("2.7", *(f"3.{minor}" for minor in range(6, 20))):
        path = shutil.which(f"python{version}", path=os.pathsep.join(folders))
        if path:
            yield Path(path)
    if os.access(versions, os.R_OK):  # PYENV_ROOT may lie in the home of another user
        for name in ("[23].*", "mini*", "anaconda*", "mambaforge*"):
            yield from sorted(versions.glob(f"{name}/python.exe" if os.name == "nt" else f"{name}/bin/python"))


@cache
def pythons() -> dict[str, Found]:
    """The first interpreter that starts for each minor version found, by "3.N", or "2.7".

    A version manager's stub on PATH may stand for a version that is not switched on; asking tells.
    """
    found: dict[str, Found] = {}
    for program in interpreters():
        version = ask_version(program, "--version")
        if version:
            found.setdefault(".".join(version.split(".")[:2]), Found(program, version))
    return dict(sorted(found.items(), key=lambda item: int(item[0].split(".")[1])))


@cache
def find(name: str) -> Found:
    """Look for one part: a name of PARTS, "python3.N", or "shared-data".

    Raises:
        KeyError: no part has that name.
    """
    if name == "shared-data":
        why_not = f'"{SHARED_DATA}" is not a folder (set DSLAB_PUBLIC_DATA to use another location)'
        return Found(SHARED_DATA) if SHARED_DATA.is_dir() else Found(None, why_not=why_not)
    if name == "python":
        return Found(Path(sys.executable), ".".join(map(str, sys.version_info[:3])))
    if re.fullmatch(r"python3\.\d+", name):
        return pythons().get(
            name.removeprefix("python"), Found(None, why_not=f"no {name} on PATH or in pyenv")
        )
    if name == "java":
        java = find_java()
        return Found(java.path, java.version) if java else Found(None, why_not="no working java")
    if name in PRODUCTS:
        try:
            installed = find_installed(name)
        except NotInstalledError as error:
            return Found(None, why_not=str(error).partition("; ")[0])
        return Found(installed.class_path[0], f"{installed.version} on Java {installed.java.version}")
    part = PARTS[name]
    places = [*map(shutil.which, part.programs), *part.places]
    variable = f"DSLAB_{name.upper()}"
    if name in ("haproxy", "browser") and (told := os.environ.get(variable)):  # as the labs and the grader do
        if not (named := shutil.which(told)):
            return Found(None, why_not=f"{variable} does not point to a program")
        places = [named]
    for place in places:
        if place and Path(place).is_file():
            if not part.ask:
                return Found(Path(place), "unknown")
            version = ask_version(Path(place), part.ask)
            if version and tuple(map(int, version.split("."))) < part.oldest:
                oldest = ".".join(map(str, part.oldest))
                return Found(None, why_not=f"{name} {version} is too old (requires {oldest} or newer)")
            return Found(Path(place), version) if version else Found(None, why_not=f"{place} does not start")
    return Found(None, why_not=f"no {' or '.join(part.programs) if len(part.programs) < 5 else name} on PATH")


def why_missing(name: str) -> str | None:
    """None if the part is there; else one sentence: what is missing and how to get it."""
    found = find(name)
    if found.path is not None:
        return None
    get = f"; to install: {PARTS[name].get}" if name in PARTS else ""
    return f"needs {name}: {found.why_not}{get}"
