"""Says how a source is built and started. It runs nothing."""

from __future__ import annotations

import os
import re
import shlex
import sys
import tomllib
from pathlib import PurePosixPath
from typing import Any, NamedTuple

from .java import main_class
from .source import SUFFIXES, BuildError, Source

OWN, BINARY, CLASSES = "program.toml", "./dslab-node", "./dslab-classes"
PYTHON = os.path.normpath(sys.executable)                  # started as ../.venv/bin/python, it keeps the dots
_ADVICE = f'Add a {OWN} file with lines such as build = "make" and run = "./node".'


class Recipe(NamedTuple):
    """Two commands, with paths that start in the program's folder. For a script, `build` checks the syntax."""

    build: list[str]
    run: list[str]

    @property
    def tools(self) -> list[str]:
        """The programs that must be installed."""
        return list(dict.fromkeys(words[0] for words in self if words and _is_tool(words[0])))


def _is_tool(word: str) -> bool:
    return "/" not in word or word.startswith("/")


def recipe(source: Source) -> Recipe:
    """How to build and start a source: as its program.toml says, or else as its files suggest."""
    if OWN in source.files:
        return _own(source)
    if "Cargo.toml" in source.files:
        return _cargo(source)
    found = {PurePosixPath(path).suffix for path in source.files if "node_modules/" not in path} & set(SUFFIXES)
    suffixes = {".go"} if "go.mod" in source.files else found
    if len(suffixes) > 1:
        suffixes = {path.suffix for path in map(PurePosixPath, source.files) if path.stem.lower() == "main"} & found
    if len(suffixes) != 1:
        has = f"files that end in {' and '.join(sorted(found))}" if found else "no source files in a known language"
        raise BuildError(f"{source.name} has {has}. {_ADVICE}")
    suffix = suffixes.pop()
    files = [path for path in source.files if path.endswith(suffix)]
    if suffix == ".go":
        return _go(source, [path for path in files if not path.endswith("_test.go")])
    if suffix == ".java":
        return _java(source, files)
    if suffix in (".c", ".cpp"):
        compiler = ["cc"] if suffix == ".c" else ["c++", "-std=c++20"]
        return Recipe([*compiler, "-O1", "-pthread", "-o", BINARY, *map(_word, files), "-lm"], [BINARY])
    return _from_main(_main_file(source, files), alone=len(files) == 1)


def _word(path: str) -> str:
    """A path that no tool takes for an option."""
    return path if path[0].isalnum() else f"./{path}"


def _from_main(main: str, alone: bool) -> Recipe:
    if main.endswith(".rs"):
        return Recipe(["rustc", "--edition=2021", "-O", "--crate-name=node", "-o", BINARY, _word(main)], [BINARY])
    if main.endswith(".py"):
        # With -P, a cell called queue.py does not hide Python's own module.
        return Recipe([PYTHON, "-IS", "-m", "py_compile", _word(main)],
                      [PYTHON, *["-P"] * alone, f"./{main}"])
    tool, check = ("ruby", "-c") if main.endswith(".rb") else ("node", "--check")
    return Recipe([tool, check, _word(main)], [tool, f"./{main}"])


def _main_file(source: Source, files: list[str]) -> str:
    for stem in ("main", "__main__", "src/main", "index", "src/index", source.name):
        if named := [path for path in files if path.rpartition(".")[0] == stem]:
            return named[0]
    outer = [path for path in files if "/" not in path] or files
    return _only(source, outer, f"Name the entry point main{PurePosixPath(files[0]).suffix}.")


def _only(source: Source, starts: list[str], remedy: str = _ADVICE) -> str:
    if not starts:
        raise BuildError(f"{source.name} has no main function, so it cannot be started.")
    if len(starts) > 1:
        raise BuildError(f"{source.name} has more than one possible entry point: {' or '.join(starts[:4])}. {remedy}")
    return starts[0]


def _go(source: Source, files: list[str]) -> Recipe:
    mains = sorted({str(PurePosixPath(path).parent) for path in files if not path.startswith("vendor/")
                    and re.search(rb"(?m)^package\s+main\b", source.files[path])})
    if files and not mains:
        raise BuildError(f"{source.name} is missing the line `package main`, so Go would not build an executable from "
                         "it.")
    place = "." if "." in mains else _only(source, mains)
    what = [f"./{place}"] if "go.mod" in source.files else [
        _word(path) for path in files if str(PurePosixPath(path).parent) == place]
    return Recipe(["go", "build", "-buildvcs=false", "-trimpath", "-o", BINARY, *what], [BINARY])


def _java(source: Source, files: list[str]) -> Recipe:
    files = [path for path in files if not path.startswith("src/test/")]
    mains = [name for path in files if (name := main_class(source.files[path].decode(errors="replace")))]
    main = _only(source, [name for name in mains if name.rpartition(".")[2] == "Main"] or mains)
    path = ":".join([CLASSES, *[f"./{jar}" for jar in source.files if jar.endswith(".jar")]])
    return Recipe(["javac", "-encoding", "UTF-8", "-cp", path, "-d", CLASSES, *map(_word, files)],
                  ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", path, main])


def _table(source: Source, file: str) -> dict[str, Any]:
    try:
        return tomllib.loads(source.files[file].decode("utf-8-sig"))
    except (ValueError, RecursionError) as error:
        raise BuildError(f"{file} in {source.name} cannot be read: {error}.") from None


def _cargo(source: Source) -> Recipe:
    table = _table(source, "Cargo.toml")
    try:
        package = table["package"]
        names = [one["name"] for one in table.get("bin", [])] or [package["name"]] * ("src/main.rs" in source.files)
        names = [package["default-run"]] if "default-run" in package else names
    except (KeyError, TypeError):
        raise BuildError(f"Cargo.toml in {source.name} does not name a program. {_ADVICE}") from None
    names = names or [PurePosixPath(path).stem for path in source.files if re.fullmatch(r"src/bin/[^/]+\.rs", path)]
    name = _only(source, list(map(str, names)), "Choose one with default-run in Cargo.toml.")
    return Recipe(["cargo", "build", "--release", "--quiet", "--target-dir=target", f"--bin={name}"],
                  [f"./target/release/{name}"])


def _own(source: Source) -> Recipe:
    table = _table(source, OWN)
    if (unknown := set(table) - {"build", "run"}) or not table.get("run"):
        raise BuildError(f"{OWN} in {source.name} has "
                         f"{f'the unknown key {min(unknown)!r}' if unknown else 'no `run` line'}. It needs a line such "
                         'as run = "./node", plus build = "make" if there is something to build.')
    return Recipe(_command(source, "build", table.get("build", [])), _command(source, "run", table["run"]))


def _command(source: Source, key: str, given: Any) -> list[str]:
    try:
        words = shlex.split(given) if isinstance(given, str) else given
    except ValueError:
        words = None
    if (not isinstance(words, list) or not all(isinstance(word, str) and "\0" not in word for word in words)
            or {"&&", "|", ";", ">"} & set(words) or (key == "run" and not words)):
        raise BuildError(f"{key} in {source.name}'s {OWN} must be a single command, as a string or a list of strings. "
                         "It is not run by a shell, so put multiple commands in a script.")
    return [PYTHON, *words[1:]] if words[:1] in (["python"], ["python3"]) else words
