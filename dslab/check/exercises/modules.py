"""Finds the modules and cells that an answer uses, without running it. Notebook and grader share these rules."""

from __future__ import annotations

import ast
import builtins
import re
import sys
import warnings
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from importlib.util import decode_source
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.common.limits import MODULE_BYTES, MODULE_FILES
from dslab.common.magics import plain_python

Read = Callable[[str], bytes | None]    # the file at a path below the notebook's folder; None if there is none
Names = Callable[[str], tuple[set[str], set[str]]]      # what a cell defines, and what it takes from other cells

_WRITEFILE = re.compile(r"\s*%%(?:write)?file[ \t]+([^\n]*)\n?")


class ModuleError(Exception):
    """A file that the grader can't use. The text names it and gives the remedy."""


class Modules(NamedTuple):
    """The text of each module by its path, and for each path that can't be used, the reason."""

    files: dict[str, str]
    problems: dict[str, str]

    @property
    def packages(self) -> set[str]:
        """Their top-level names."""
        return set(map(top_level, [*self.files, *self.problems]))

    def read(self, path: str) -> bytes | None:
        """A `Read` for these files."""
        return self.files[path].encode(errors="replace") if path in self.files else None


NO_MODULES = Modules({}, {})


class WrittenFile(NamedTuple):
    """What a `%%writefile` cell writes."""

    path: str
    text: str
    appends: bool


def module_name(path: str) -> str:
    """Returns "raft.log" for "raft/log.py"."""
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def top_level(name: str) -> str:
    """Returns "raft" for "raft.log" and for "raft/log.py"."""
    return re.split("[./]", name)[0]


def is_reserved(name: str) -> bool:
    """Whether a module belongs to Python or to the course, so that no student's file may replace it."""
    return top_level(name) in sys.stdlib_module_names or top_level(name) in ("dslab", "__main__")


def written_file(cell: str) -> WrittenFile | None:
    """Parses a `%%writefile` cell. Returns None for any other."""
    if not (found := _WRITEFILE.match(cell)):
        return None
    words = found[1].split()
    rest = [word for word in words if word not in ("-a", "--append")]
    path = PurePosixPath(" ".join(rest).strip("'\"").replace("\\", "/")).as_posix()
    return WrittenFile(path, cell[found.end():].removesuffix("\n") + "\n", rest != words)


def written_files(cells: Iterable[str]) -> dict[str, str]:
    """Returns the files that these cells leave if they run in order. One that they only append to is left out."""
    files: dict[str, str] = {}
    for file in filter(None, map(written_file, cells)):
        if not file.appends:
            files[file.path] = file.text
        elif file.path in files:
            files[file.path] += file.text
    return files


def as_python(answer: str) -> str:
    """Returns the code of an answer cell. One that writes a module stands for all that the module defines."""
    file = written_file(answer)
    if file and file.path.endswith(".py") and all(map(str.isidentifier, file.path[:-3].split("/"))):
        return f"from {module_name(file.path)} import *"
    return answer


def syntax_tree(text: str) -> ast.Module:
    """Parses a cell or module without its magics. The tree is empty if it is not Python, or only writes a file."""
    with suppress(SyntaxError, ValueError, RecursionError, MemoryError), warnings.catch_warnings(action="ignore"):
        return ast.parse(plain_python(text))
    return ast.Module([], [])


@lru_cache(maxsize=512)
def imported_names(text: str, path: str = "") -> tuple[str, ...]:
    """Returns the dotted names that a cell, or the module at `path`, imports anywhere; also "raft.*" and "raft.Log"."""
    found: list[str] = []
    package = path.split("/")[:-1]
    for node in ast.walk(syntax_tree(text)) if "import" in text or "__all__" in text else ():
        match node:
            case ast.Import(names):
                found += [alias.name for alias in names]
            case ast.ImportFrom(module, names, level) if level <= len(package):
                above = package[:len(package) + 1 - level] if level else []
                found += [".".join(filter(None, [*above, module, alias.name])) for alias in names]
            case ast.Call(ast.Name("import_module" | "__import__") | ast.Attribute(attr="import_module"),
                          [ast.Constant(str(name))]):
                found.append(name)
            case ast.Assign([ast.Name("__all__")], ast.List(items) | ast.Tuple(items)) if path.endswith("/__init__.py"):
                found += [".".join([*package, str(item.value)]) for item in items if isinstance(item, ast.Constant)]
    return tuple(name for name in dict.fromkeys(found) if len(name) < 200 and not re.search(r"^\.|\.\.|[/\\:]", name))


def starred(cell: str) -> set[str]:
    """Returns the top-level names in a cell's `from ... import *`, without Python's and the course's."""
    return {top_level(name) for name in imported_names(cell) if name.endswith("*") and not is_reserved(name)}


def find_modules(cells: Iterable[str], read: Read) -> Modules:
    """Returns the modules that these cells import, directly or through each other."""
    modules, room = Modules({}, {}), MODULE_BYTES
    seen: set[str] = set()
    waiting = [name for cell in cells for name in imported_names(cell)]
    for name in waiting:
        parts = [] if is_reserved(name) else name.split(".")
        for stem in ("/".join(parts[:end + 1]) for end in range(len(parts))):
            for path in () if stem in seen else (f"{stem}/__init__.py", f"{stem}.py"):
                try:
                    if (data := read(path)) is None:
                        continue
                    if len(data) > room or len(modules.files) == MODULE_FILES:
                        raise ModuleError(f"With {path}, your modules exceed {MODULE_FILES} files or "
                                          f"{MODULE_BYTES // 1000} kB in total. Remove anything that the answer does "
                                          "not need.")
                    modules.files[path] = decode_source(data)
                except ModuleError as error:
                    modules.problems[path] = str(error)
                except (SyntaxError, ValueError, LookupError):
                    modules.problems[path] = f"{path} is not UTF-8 text. Save it as UTF-8."
                else:
                    room -= len(data)
                    waiting += imported_names(modules.files[path], path)
                break
            seen.add(stem)
    return modules


def read_file(folder: Path, path: str) -> bytes | None:
    """A `Read` for a folder on disk. Like `import`, it tells capitals from small letters on every system.

    Raises:
        ModuleError: the file can't be opened, or its path has a link.
    """
    steps = [folder / step for step in (PurePosixPath(path), *PurePosixPath(path).parents[:-1])]
    try:
        if not steps[0].is_file() or any(step.name not in [it.name for it in step.parent.iterdir()] for step in steps):
            return None
        if any(step.is_symlink() for step in steps):
            raise ModuleError(f"{path} is reached through a symbolic link. Put the file itself next to the notebook.")
        with steps[0].open("rb") as file:
            return file.read(MODULE_BYTES + 1)
    except OSError as error:
        raise ModuleError(f"{path} cannot be read ({error.strerror}). Save it again.") from None


def needed_cells(answer: str, asked: Collection[str], others: Sequence[str], names: Names) -> Iterator[str]:
    """Yields, for each name that the answer lacks or is `asked` for, the last cell that defines it, and so on."""
    defines = {cell: names(cell)[0] for cell in others}
    waiting, found = [(answer, set(asked))], set[str]()
    for cell, more in waiting:
        defined, needed = names(cell)
        found = (found | defined) - {*re.findall(r"^class (\w+)\(\1\)", cell, re.MULTILINE)}
        for name in sorted(needed | more):
            if name in found:
                continue
            giving = [other for other in others if name in defines[other]][-1:]
            for other in giving or [other for other in others if starred(other) and not hasattr(builtins, name)]:
                others = [rest for rest in others if rest != other]
                found |= defines[other]
                waiting.append((other, set()))
                yield other


def answer_cells(answer: str, asked: Collection[str], others: Sequence[str], names: Names, read: Read) -> list[str]:
    """Returns an answer's code and the cells that it needs. A name that its `import *` may give needs no other cell."""
    code = as_python(answer)
    words = re.findall(r"\w+", " ".join(find_modules([code], read).files.values())) if starred(code) else []
    return [code, *needed_cells(code, set(asked) - set(words), others, names)]


def changing_line(cell: str, name: str, replacing: bool = False) -> str:
    """Returns the line in which a cell adds to a class of an earlier cell, or "".

    Args:
        replacing: a line that defines the name anew counts too.
    """
    adds = rf"{name}(?:\.\w+)+(?:\[.*\])? *[-+|]?=(?!=)|setattr\({name},|class {name}\((?:.*, )?{name}[,)]"
    defines = rf"(?:class|def) {name}\b|{name} = |from \S+ import (?:.* )?{name}(?:,|$)"
    for statement in syntax_tree(cell).body if name in cell else ():
        with suppress(RecursionError, ValueError):
            line = next(line for line in ast.unparse(statement).split("\n") if not line.startswith("@"))[:200]
            if re.match(adds, line):
                return line
            if re.match(defines, line):
                return line if replacing else ""
    return ""


def does_not_count(line: str) -> str:
    """Returns what a student is told about such a line."""
    return (f"The later cell with `{line}` does not count, because the grader does not run it. "
            "Move its code into the answer cell, or into a file that the answer imports.")
