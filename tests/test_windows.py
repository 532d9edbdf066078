"""The package's modules and the test files load when the standard library shows them only what it has on Windows.

This file is also the program that loads them. It says nothing about what their functions do there.
A test file that needs Unix from its start says so first, as with `pytest.importorskip("fcntl", reason=...)`.
"""

import ast
import builtins
import importlib
import importlib.util
import json
import subprocess
import sys
import traceback
import types
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]
STUBS = Path(importlib.util.find_spec("mypy").origin).parent / "typeshed" / "stdlib"
MISSING = {"fcntl", "grp", "posix", "pty", "pwd", "readline", "resource", "syslog", "termios", "tty", "curses"}
SMALLER = ("os", "time", "signal", "socket", "select", "selectors", "mmap", "socketserver")
OTHERWISE = {"sys": {"platform": "win32"}, "os": {"name": "nt"}}
# They run only in processes of their own, which are started only on Unix.
UNIX_ONLY = {"dslab.sandbox.browser_supervisor", "dslab.sandbox.haproxy_supervisor",
             "dslab.live.journal", "dslab.live.process", "dslab.live.supervisor"}
BROWSER_ONLY = {"dslab.lite.browser", "dslab.lite.kernel", "dslab.lite.packages"}


def declared(body, platform):
    """The names that mypy's description of a module has on a platform."""
    here = {"sys": types.SimpleNamespace(platform=platform, version_info=sys.version_info)}
    for node in body:
        if isinstance(node, ast.If):
            yield from declared(node.body if eval(ast.unparse(node.test), here) else node.orelse, platform)
        elif isinstance(node, ast.ImportFrom):
            yield from (name.asname or name.name for name in node.names)
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            yield ast.unparse(node.targets[0] if isinstance(node, ast.Assign) else node.target)
        elif isinstance(node, (ast.FunctionDef, ast.ClassDef)):
            yield node.name


def as_on_windows(name):
    view = types.ModuleType(name)
    vars(view).update(vars(importlib.import_module(name)), **OTHERWISE.get(name, {}))
    if name in SMALLER:
        stub = STUBS / name / "__init__.pyi" if (STUBS / name).is_dir() else STUBS / f"{name}.pyi"
        body = ast.parse(stub.read_text("utf-8")).body
        for lacking in set(declared(body, sys.platform)) - set(declared(body, "win32")):
            vars(view).pop(lacking, None)
    return view


def load_all(files):
    """Says why each module fails that does. Other packages keep the real library, since they are built for it."""
    views, real = {name: as_on_windows(name) for name in {*SMALLER, *OTHERWISE}}, builtins.__import__

    def importing(name, scope=None, inner=None, fromlist=(), level=0):
        if not level and (scope or {}).get("__name__", "").partition(".")[0] in ("dslab", "tests"):
            if name in MISSING:
                raise ModuleNotFoundError(f"No module named {name!r}")
            if name in views:
                return views[name]
        return real(name, scope, inner, fromlist, level)

    def import_or_skip(name, **options):
        if name in MISSING:
            pytest.skip(allow_module_level=True)
        return real_import_or_skip(name, **options)

    real_import_or_skip, pytest.importorskip = pytest.importorskip, import_or_skip
    builtins.__import__, failed = importing, {}
    for file in files:
        name = ".".join(file.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
        try:
            importlib.import_module(name)
        except pytest.skip.Exception as skipped:
            if not skipped.allow_module_level:
                raise
        except Exception as error:
            place = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename != __file__][-1]
            failed[name] = f"{place.filename}:{place.lineno}: {error!r}"
    return failed


def test_the_names_are_really_missing():
    for name, lacking in {"time": "clock_gettime", "os": "fork", "signal": "SIGKILL", "socket": "AF_UNIX"}.items():
        assert not hasattr(as_on_windows(name), lacking)


@pytest.fixture(scope="module")
def failures():
    done = subprocess.run([sys.executable, "-m", "tests.test_windows"], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.mark.landing
@pytest.mark.slow
def test_every_module_that_students_use_loads(failures):
    assert {name for name in failures if name.startswith("dslab")} == UNIX_ONLY | BROWSER_ONLY, failures


@pytest.mark.landing
@pytest.mark.slow
def test_every_test_file_loads_or_skips_itself(failures):
    assert {name: why for name, why in failures.items() if name.startswith("tests")} == {}


if __name__ == "__main__":
    patterns = ("dslab/**/*.py", "tests/**/conftest.py", "tests/**/test_*.py")
    print(json.dumps(load_all(file for pattern in patterns for file in sorted(ROOT.glob(pattern)))))
