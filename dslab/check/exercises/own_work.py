"""The rule of the two builds: no server of the course may stand in for the student's own.

The grader sets the same tripwire in the answer's process. Here it is set in a notebook, so that a check can say so.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Callable, Mapping
from functools import wraps
from typing import ParamSpec

from ..grading_mode import is_in_grader
from .feedback import wrong_answer
from .outcome import CheckOutcome
from .tripwire import Tripwire

Arguments = ParamSpec("Arguments")

BUILDS = ("whole-raft", "whole-quorum")
_STORES = "raft kv_store quorum dynamo paxos multi_paxos pbft chain primary_backup local_reads shop spanner"
SERVERS = (*(f"dslab.protocols.{name}:*" for name in _STORES.split()),
           *(f"dslab.{name}:*" for name in ("project", "lessons", "exams", "experiments")))

_IMPORT = re.compile(rb"""(?:^|[;:])[ \t]*(?:from\ +dslab[\w.]*\ +import\b|import\ (?:[\w .]+,)*\ *dslab\b)
                          |(?:import_module|__import__)\(["']dslab\b""", re.MULTILINE | re.VERBOSE)


def own_work(check: Callable[Arguments, CheckOutcome]) -> Callable[Arguments, CheckOutcome]:
    """A check that fails, whatever else it finds, if the answer runs a method of one of the course's servers.

    Its first argument is the exercise's id.
    """

    @wraps(check)
    def watched(*arguments: Arguments.args, **options: Arguments.kwargs) -> CheckOutcome:
        reached: list[str] = []
        tripwire = Tripwire(reached.append, thread=threading.get_ident())  # a lab may be played meanwhile
        try:
            tripwire.watch(() if is_in_grader() else SERVERS)
            outcome = check(*arguments, **options)
        except Exception:
            if not reached:
                raise
        finally:
            tripwire.watch(())
        if reached:
            raise wrong_answer(str(arguments[0]), "your answer runs one of the course's own servers "
                                                  f"({reached[0][:-2]}), so it earns no points: inherit only from "
                                                  "Node, and write each method yourself.")
        return outcome

    return watched


def refuse_imports(name: str, files: Mapping[str, bytes]) -> None:
    """Fails for a program whose Python imports the course. No tripwire reaches into a program's process.

    Raises:
        CheckFailed: one of the files does.
    """
    for path, data in files.items():
        if path.endswith(".py") and _IMPORT.search(re.sub(rb"(?m)^[ \t]*#.*", b"", data)):
            raise wrong_answer(name, f"{path} imports dslab, so your program earns no points: write it without the "
                                     "course package.")
