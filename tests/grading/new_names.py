"""Rewrites the grader's list of what Python's library has gained, from the stubs that come with mypy.

After a release of Python, update mypy, and run `python -m tests.grading.new_names` with the oldest Python.
"""

import ast
import pkgutil
import re
from importlib.resources import files
from pathlib import Path
from types import SimpleNamespace

from dslab.grading.scoring.newer_python import NEW_NAMES, NEWEST, OLDEST

STUBS = Path(str(files("mypy")), "typeshed", "stdlib")
FIRST = dict(re.findall(r"^([\w.]+): 3\.(\d+)", (STUBS / "VERSIONS").read_text("utf-8"), re.MULTILINE))


def names(body, minor, prefix):
    system = SimpleNamespace(version_info=(3, minor, 99), platform="linux")
    for node in body:
        match node:
            case ast.If(test):
                yield from names(node.body if eval(ast.unparse(test), {"sys": system}) else node.orelse, minor, prefix)
            case ast.ClassDef(name):
                yield prefix + name
                yield from names(node.body, minor, f"{prefix}{name}:")
            case ast.FunctionDef(name, args) | ast.AsyncFunctionDef(name, args):
                yield (function := re.sub(":__(init|new)__", "", prefix + name))
                yield from (
                    f"{function}({arg.arg})" for arg in args.args + args.kwonlyargs if arg.arg not in ("self", "cls")
                )
            case ast.AnnAssign(ast.Name(name)) | ast.Assign([ast.Name(name)]):
                yield prefix + name
            case ast.ImportFrom():
                yield from (prefix + alias.asname for alias in node.names if alias.asname == alias.name)


def library():
    """Returns the first minor version of each name."""
    since = {}
    for path in sorted(STUBS.rglob("*.pyi")):
        module = ".".join(path.relative_to(STUBS).with_suffix("").parts).removesuffix(".__init__")
        first = int(FIRST.get(module) or FIRST[module.partition(".")[0]])
        module = re.sub(r"^(asyncio|concurrent\.futures)\..*|^_(heapq|operator|asyncio)$", r"\1\2", module)
        module = {"posixpath": "os.path", "_collections_abc": "collections.abc"}.get(module, module)
        if not module.startswith(("_", "tkinter", "turtle", "curses", "typing_extensions")):
            body = ast.parse(path.read_text("utf-8")).body
            for minor in range(max(first, OLDEST), NEWEST + 1):
                for name in (module, *names(body, minor, f"{module}.")):
                    since[name] = min(minor, since.get(name, minor))
    return since


def exists_here(name):
    """A stub may begin to list what a class has always inherited."""
    try:
        pkgutil.resolve_name(name.replace(":", "."))
    except (ImportError, AttributeError, ValueError):
        return False
    return True


if __name__ == "__main__":
    since = library()
    new = [
        name
        for name in sorted(since)
        if not re.search("[.:(]_", name)
        and since[name] > since.get(re.sub(r"[.:(]?\w+\)?$", "", name), OLDEST)
        and not exists_here(name)
    ]
    lines = [f"3.{since[name]} {name}" for name in new]
    NEW_NAMES.write_text("\n".join(lines) + "\n", "utf-8")
