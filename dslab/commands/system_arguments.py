"""The arguments that choose a system, and the loader of a user's own: FILE.py or FILE.py:NAME."""

from __future__ import annotations

import argparse
import sys
import traceback
from contextlib import redirect_stdout
from pathlib import Path
from types import FunctionType, ModuleType, SimpleNamespace

from dslab.commands.setup.environment import Environment, inside
from dslab.common.arguments import number, whole_number
from dslab.common.places import PACKAGE

SYSTEM_HELP = "a protocol in dslab.protocols (such as paxos), a FILE.py that defines `system`, or FILE.py:NAME"


class WrongArgumentError(Exception):
    """An argument names something that is not there; one sentence says what is accepted."""


class MissingPackageError(Exception):
    """A user's file needs a package that this Python lacks and the course's may have. The text is its name."""


def add_system_arguments(parser: argparse.ArgumentParser, nodes: str) -> None:
    """Adds what `run` and `find-failure` share. `nodes` describes the default size."""
    parser.add_argument("system", metavar="SYSTEM", help=SYSTEM_HELP)
    parser.add_argument(
        "--nodes", type=whole_number(1, 1000, separator=""), metavar="N", help=f"number of servers (default: {nodes})"
    )
    parser.add_argument("--variant", metavar="NAME", help="a broken variant, such as half-is-enough")
    parser.add_argument(
        "--set", action="append", metavar="NAME=VALUE", help="a playground setting, such as heartbeat=50"
    )
    parser.add_argument(
        "--loss", type=number(0, 1), metavar="P", default=0, help="message loss probability on all links, such as 0.05"
    )
    parser.add_argument("--delay", type=number(1, 10_000), metavar="MS", help="the mean latency of all links")


def is_file_name(argument: str) -> bool:
    """Whether SYSTEM names a user's file, and no protocol of the course."""
    return argument.endswith(".py") or ".py:" in argument


def _may_be_in_course_python(error: ModuleNotFoundError) -> bool:
    """Whether to look for a module in the course's Python. Only dslab's own imports are worth setting that up."""
    environment = Environment()
    if inside(environment):
        return False
    importer = Path(traceback.extract_tb(error.__traceback__)[-1].filename)
    return importer.is_relative_to(PACKAGE) or (environment.can_be_made() and environment.is_installed())


def load_system(argument: str) -> SimpleNamespace:
    """Runs the file, and returns what stands in for a protocol's module: an object with a `cluster`.

    Raises:
        WrongArgumentError: the file fails, or the name is neither a System nor a function that returns one.
        MissingPackageError: the command should start again in the course's Python.
    """
    from dslab.sim import System

    file, name = (argument, "system") if argument.endswith(".py") else argument.rsplit(":", 1)
    path = Path(file).resolve()
    module = ModuleType(f"user_{path.stem}")  # a file called queue.py must not replace Python's module
    module.__file__ = str(path)
    sys.modules[module.__name__] = module
    sys.path.append(str(path.parent))
    try:
        with redirect_stdout(sys.stderr):  # keeps --json and --digest clean
            exec(compile(path.read_bytes(), str(path), "exec", dont_inherit=True), vars(module))
            named = getattr(module, name, None)
            system = named() if isinstance(named, FunctionType) else named
    except (Exception, SystemExit) as error:
        if isinstance(error, ModuleNotFoundError) and error.name and _may_be_in_course_python(error):
            raise MissingPackageError(error.name) from None
        lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == str(path)]
        place = f"{file}, line {lines[-1]}" if lines else argument
        raise WrongArgumentError(
            f"{place}: {type(error).__name__}: {error}. SYSTEM must be a Python file that creates a System, either on "
            "import or in a function without arguments"
        ) from None
    if not isinstance(system, System):
        others = [f"{file}:{key}" for key, value in vars(module).items() if isinstance(value, System)]
        advice = f"choose from {', '.join(others)}" if others else f"add a line such as {name} = System(Server, 3)"
        raise WrongArgumentError(f"{file} has no System called {name!r}: {advice}")
    return SimpleNamespace(cluster=lambda: system)
