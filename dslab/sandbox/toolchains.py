"""The compilers and runtimes of this machine: where they really are, and what a program may therefore read.

Nothing here depends on a hand-in. Every program sees all toolchains, because a script of a folder may use any.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple

from dslab.common.places import PACKAGE
from dslab.programs.recipes import PYTHON
from dslab.sandbox import confinement

_GO_PACKAGES = """bufio bytes cmp container/heap container/list context crypto/rand crypto/sha256 encoding/binary
encoding/hex encoding/json errors fmt hash/fnv io log log/slog maps math math/rand os os/signal slices sort strconv
strings sync sync/atomic time"""
GO_PACKAGES = _GO_PACKAGES.split()  # that are compiled once for all hand-ins


class Language(NamedTuple):
    """A language by its commands, with the least program that shows whether they work."""

    title: str
    tools: tuple[str, ...]
    file: str
    text: str


LANGUAGES = (
    Language("Python", (PYTHON,), "trial.py", "import json"),
    Language("C", ("cc", "gcc"), "trial.c", "#include <stdio.h>\nint main(void) { return 0; }"),
    Language("C++", ("c++", "g++"), "trial.cpp", "#include <cstdio>\nint main() {}"),
    Language("Go", ("go",), "trial.go", "package main\nfunc main() {}"),
    Language("Rust", ("rustc", "cargo"), "trial.rs", "fn main() {}"),
    Language("Java", ("javac", "java"), "Trial.java", "public class Trial { public static void main(String[] a) {} }"),
    Language("Node.js", ("node",), "trial.js", ""),
    Language("Ruby", ("ruby",), "trial.rb", "require 'json'"),
)
KNOWN = ("make", *(tool for language in LANGUAGES for tool in language.tools))  # a grader may be expected to have them

# Not all of /usr: /usr/src and /usr/local may hold a course.
_SYSTEM = """/bin /lib /lib64 /usr/bin /usr/lib /usr/lib64 /usr/libexec /usr/include /usr/share /usr/local/lib
/usr/local/include /etc/alternatives /etc/ld.so.cache"""
# The command on the path may be a version manager's launcher. These print the folder that has the real one in bin/.
_HOMES = {
    "go": ["go", "env", "GOROOT"],
    "rustc": ["rustc", "--print", "sysroot"],
    "cargo": ["rustc", "--print", "sysroot"],
    "node": ["node", "-p", "path.resolve(process.execPath, '../..')"],
    "ruby": ["ruby", "--disable-gems", "-rrbconfig", "-e", "puts RbConfig::CONFIG['prefix']"],
}


class Toolchains(NamedTuple):
    """The real file of each known command that is installed, the trees that they need, and a PATH for them.

    `hidden` are the installed copies of this package, which hold solutions. The sandbox covers them.
    """

    commands: dict[str, Path]
    readable: tuple[Path, ...]
    path: str
    hidden: tuple[Path, ...] = ()

    def find(self, word: str) -> Path | None:
        """The file that a command's first word means in the sandbox. It looks at nothing that can't be read there."""
        if word in KNOWN:
            return self.commands.get(word)
        if "/" in word and not self.holds(word):
            return None
        found = shutil.which(word, path=self.path)
        return Path(found) if found and self.holds(found) else None

    def holds(self, path: str) -> bool:
        """Whether an absolute path lies in a readable tree."""
        lies_in = Path(path).is_relative_to
        return ".." not in Path(path).parts and any(map(lies_in, self.readable)) and not any(map(lies_in, self.hidden))


def _real(tool: str) -> Path | None:
    if not (found := shutil.which(tool)):
        return None
    if tool in _HOMES and Path(found).resolve().parent != Path("/usr/bin"):
        with suppress(OSError, subprocess.SubprocessError):
            home = subprocess.run(_HOMES[tool], cwd="/", capture_output=True, text=True, timeout=60, check=True).stdout
            found = shutil.which(f"{home.strip()}/bin/{tool}") or found
    return Path(found) if tool == PYTHON or found.startswith("/usr/bin/") else Path(found).resolve()


def _trees(tool: str, file: Path) -> list[Path]:
    """What a command needs. Its prefix may be a home folder, so only Go and Java, which have their own, get all."""
    prefix = file.resolve().parent.parent
    if (tool == "go" and (prefix / "src/runtime").is_dir()) or (prefix / "lib/modules").is_file():
        return [file, prefix]
    return [file, file.resolve(), *(prefix / name for name in ("lib", "libexec", "include"))]


@cache
def installed() -> Toolchains:
    """What this machine has."""
    commands = {tool: file for tool in KNOWN if (file := _real(tool))}
    trees = [*map(Path, _SYSTEM.split()), *Path("/etc").glob("java*")]
    trees += [path for path in confinement.system_paths() if path != PACKAGE]
    trees += [tree for tool, file in commands.items() for tree in _trees(tool, file)]
    folders = [str(file.parent) for file in commands.values() if file.parent != Path("/usr/bin")]
    readable = tuple(tree for tree in dict.fromkeys(trees) if os.access(tree, os.R_OK))
    copies = [copy for tree in readable for place in ("", "python*/*-packages/") for copy in tree.glob(f"{place}dslab")
              if os.access(copy / "protocols", os.F_OK)]
    path = ":".join(dict.fromkeys([*folders, "/usr/bin", "/bin"]))
    return Toolchains(commands, readable, path, tuple(dict.fromkeys([PACKAGE, *copies])))


def why_exposed(secrets: Iterable[Path]) -> str:
    """Names the first of these files or folders that an answer in the sandbox could read; "" if there is none."""
    trees = {tree.resolve() for tree in (PACKAGE, *installed().readable)}
    for path in secrets:
        real = Path(os.path.realpath(path))  # Path.resolve raises for a loop of links
        if around := trees.intersection([real, *real.parents]):
            return (f"{path} is inside the folder {min(around)}, which every hand-in can read: choose a location "
                    "outside that folder")
    return ""
