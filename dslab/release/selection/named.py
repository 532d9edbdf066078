"""Finds the files that students' cells, pages and modules name, and so which of a lecturer's files are meant for them.

The grader's `support_files` takes whatever an assignment might need. Here a wrong guess gives a private file away, so
only a whole path counts, seen from the place where it is used. A comment, a folder, a pattern or a bare file name in
prose does not count, and neither does a file that the code writes, since the lecturer's copy holds their own results.
"""

from __future__ import annotations

import ast
import posixpath
import re
from collections.abc import Collection, Iterator, Sequence
from urllib.parse import unquote

from dslab.common.contents import Notebook
from dslab.release.cells import parse
from dslab.release.files import Files

_COMMENT = re.compile(r"<!--.*?-->", re.DOTALL)
_CODE_BLOCK = re.compile(r"```.*?```", re.DOTALL)
_LINK = re.compile(r"""(?m)(?:\]\(|^ *\[[^\]\n]+\]:) *(?:<([^>\n]+)>|([^\s)]+))|\b(?:src|href)=["']([^"'\n]+)""")
_PATH_WITH_FOLDER = re.compile(r"(?<![\w./:-])(?:[\w.-]+/)+[\w.-]+\.\w+")
_PARTS_MODULE = re.compile(r"`(questions(?:\.\w+)+)")  # any other dotted name, such as `raft.log`, may be an attribute
_SCRIPT_IMPORT = re.compile(r"""\b(?:from|import)[ (]+["'](\.[^"'\n]+)""")
_MAGIC = re.compile(r"(?m)^[ \t]*[%!](?:run|load|pycat|python3?|cat|head|tail|wc|bash|sh|node|pip) ([^#>\n]*)")
_WRITES = re.compile(r"save\w*|write\w*|to_\w+|dump|touch|unlink|remove")


def named_files(files: Files, roots: Collection[str], package: Collection[str]) -> set[str]:
    """Return the `roots`, and those of `files` that they name, directly or through each other.

    Of the `package`, only imports count, because its code and manual name many files that a lecturer keeps private.
    """
    stems = {posixpath.basename(name.removesuffix("/__init__.py")).partition(".")[0].encode()
             for name in files if name.startswith("dslab/") and name not in package}  # fmt: skip
    importers = [name for name in package if name in files and any(stem in files[name] for stem in stems)]
    waiting = [(name, posixpath.dirname(name)) for name in (*roots, *importers) if name in files]
    seen = set(waiting)
    for name, folder in waiting:
        for path in map(posixpath.normpath, _paths_in(name, files[name], folder, name in package)):
            if path in files and path not in package and (path, folder) not in seen:
                seen.add((path, folder))
                waiting.append((path, folder))
    return {name for name, _ in seen}


def _paths_in(name: str, data: bytes, folder: str, only_imports: bool) -> Iterator[str]:
    """Yield the paths that a file names. `folder` is the working directory of the notebook that led to it."""
    here = posixpath.dirname(name)
    if name.endswith(".py"):
        code = data.decode("utf-8-sig", "replace")
        yield from _imported(code, name, folder) if only_imports else _Code(name, folder).paths([code])
    elif name.endswith(".js"):
        yield from (posixpath.join(here, path) for path in _SCRIPT_IMPORT.findall(data.decode(errors="replace")))
    elif name.endswith((".md", ".html")) and not only_imports:
        yield from paths_in_page(data.decode(errors="replace"), here)
    elif name.endswith(".ipynb") and (notebook := parse(data)):
        cells = notebook["cells"]
        yield from _Code(name, here).paths([cell["source"] for cell in cells if cell["cell_type"] == "code"])
        for cell in cells:
            if cell["cell_type"] == "markdown":
                yield from paths_in_page(cell["source"], here)


def paths_in_hints(outline: Sequence[Notebook]) -> Iterator[str]:
    """Yield the paths that the exercises' hints spell. Students read these in the outline, and not in a cell."""
    for notebook in outline:
        hints = [hint for part in notebook.parts for exercise in part.exercises for hint in exercise.hints]
        yield from paths_in_page("\n".join(hints), posixpath.dirname(f"notebooks/{notebook.place}"))


def paths_in_page(text: str, folder: str) -> Iterator[str]:
    """Yield the targets of a page's links and pictures, and the paths and modules that it spells with their folder."""
    text = _CODE_BLOCK.sub("", _COMMENT.sub("", text))
    paths = [unquote(re.split("[#?]", "".join(groups))[0]) for groups in _LINK.findall(text)]
    paths += _PATH_WITH_FOLDER.findall(text)
    paths += [path for dotted in _PARTS_MODULE.findall(text) for path in _module_paths(dotted) if "/" in path]
    yield from (posixpath.normpath(posixpath.join(folder, path)) for path in paths)


def _module_paths(dotted: str) -> Iterator[str]:
    steps = dotted.split(".")
    for end in range(1, len(steps) + 1):
        stem = "/".join(steps[:end])
        yield from (f"{stem}.py", f"{stem}/__init__.py")


def _imported(code: str, name: str, folder: str) -> Iterator[str]:
    from dslab.check.exercises.modules import imported_names

    module = name if name.startswith("dslab/") else name.removeprefix(f"{folder}/")
    for dotted in imported_names(code, module):
        starts = [""] if dotted.startswith("dslab.") else [folder, posixpath.dirname(name)]  # the second, for a script
        yield from (posixpath.join(start, path) for start in starts for path in _module_paths(dotted))


class _Code(ast.NodeVisitor):
    """Collects the paths that a notebook's cells or a module read, also those that they join from several pieces."""

    def __init__(self, name: str, folder: str) -> None:
        self.name, self.folder = name, folder
        self.variables = {"__file__": f"/{name}"}  # a leading slash stands for the course folder
        self.named: set[str] = set()
        self.written: set[str] = set()

    def paths(self, cells: Sequence[str]) -> set[str]:
        """Return what these cells import or name, without what they write."""
        from dslab.check.exercises.modules import syntax_tree, written_files

        self.written.update(written_files(cells))
        imported: set[str] = set()
        for cell in cells:
            imported.update(_imported(cell, self.name, self.folder))
            self.named.update(word.strip("\"'") for line in _MAGIC.findall(cell) for word in line.split())
            self.visit(syntax_tree(cell))
        named = {self._in_course(path) for path in self.named if "." in path or "/" in path}
        return (imported | named) - set(map(self._in_course, self.written))

    def _in_course(self, path: str) -> str:
        return posixpath.normpath(posixpath.join(self.folder, path.replace("\\", "/"))).removeprefix("/")

    def visit(self, node: ast.AST) -> None:
        """Note a whole path, and never its pieces, which may be the names of files in other folders."""
        match node:
            case ast.Assign([ast.Name(variable)], value):
                self.variables[variable] = self._path(value)
            case ast.Call(function, arguments, keywords):
                called = getattr(function, "attr", getattr(function, "id", ""))
                options = [self._path(value) for value in (*arguments, *(keyword.value for keyword in keywords))]
                opens_to_write = called == "open" and any(re.fullmatch(r"[wx][bt+]*|a[bt]?", mode) for mode in options)
                if opens_to_write or _WRITES.fullmatch(called):
                    self.written.update([self._path(getattr(function, "value", function)), *options[:1]])
        if (path := self._path(node)) == "?":
            self.generic_visit(node)
            return
        self.named.add(path)
        for inner in ast.walk(node):
            if isinstance(inner, ast.Call) and self._path(inner) == "?":
                self.visit(inner)

    def _path(self, node: ast.AST) -> str:
        """Evaluate an expression that builds a path. A question mark stands for each unknown piece."""
        match node:
            case ast.Constant(str(text)):
                return text
            case ast.Name(variable):
                return self.variables.get(variable, "?")
            case ast.BinOp(left, ast.Div(), right):
                return posixpath.join(self._path(left), self._path(right))
            case ast.BinOp(left, ast.Add(), right):
                return self._path(left) + self._path(right)
            case ast.JoinedStr(pieces):
                return "".join(map(self._path, pieces))
            case ast.FormattedValue(value):
                return self._path(value)
            case ast.Attribute(path, "parent") | ast.Call(ast.Attribute(attr="dirname"), [path]):
                return posixpath.join(self._path(path), "..")
            case ast.Call(ast.Attribute(path, "with_name"), [name]):
                return posixpath.join(self._path(path), "..", self._path(name))
            case ast.Call(ast.Attribute(path, "resolve" | "absolute")) | ast.Call(
                ast.Attribute(attr="abspath"), [path]
            ):
                return self._path(path)
            case ast.Call(function, pieces) if ast.unparse(function).endswith(("Path", "path.join", "cwd")):
                return posixpath.join("", *map(self._path, pieces))
        return "?"
