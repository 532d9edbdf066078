"""Draws questions on the course's own Raft and quorum servers, for a student whose code yields too few.

Students have this code from the lessons. The functions that solve the lessons' exercises are described instead of
listed, so a sheet neither prints nor asks about them.
"""

from __future__ import annotations

import ast
import inspect
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType
from typing import Any

from dslab.protocols.quorum import abd, coordinator
from dslab.protocols.quorum import protocol as quorum
from dslab.protocols.raft import protocol as raft

from .parts import Load
from .questions import Drawn, draw_questions
from .tables import RAFT, STORE

MODULES = {RAFT: [raft], STORE: [coordinator, quorum, abd]}
# What `debug/spoilers.py` hides in every notebook. A description names each helper that a question might change.
NOT_SHOWN = {
    "on_request_vote": "calls adopt, then votes and resets its election timer if grants agrees, and replies",
    "grants": "follows Raft's rules for a vote, using up_to_date",
    "up_to_date": "compares the logs by Raft's rule, using last_index and term_at",
    "committable": "follows Raft's commit rule, using last_index, match_index, quorum and term_at",
    "newest": "returns the latest of the answers, or None if there are fewer than R",
}
# The build's clients expect a plain value, and nobody can compute a hash on paper.
_ADAPTED = {
    'result = [operation["version"], operation["value"]]': 'result = operation["value"]',
    'int.from_bytes(hashlib.sha1(key.encode()).digest(), "big")': "0",
}
_FOR_LABS = re.compile(r"(class Customer|[A-Z]+_LABEL|COMMANDS|HOLDS|VERSION|caption|label|shown_as|staging|tint)\b")


def draw_spare(build: str, seed: str) -> Drawn:
    """Return what `draw_questions` does for the spare server, and its `files` as the sheet lists them."""
    files, load = spare_server(build)
    return draw_questions(build, files, load, f"{seed}/spare") | {"files": files}


def spare_server(build: str) -> tuple[dict[str, str], Load]:
    """Return the files to list, and a `load` that puts back what they leave out."""
    sources = {Path(inspect.getfile(module)).name: _server_lines(module) for module in MODULES[build]}
    listed = {name: _without_solutions(lines) for name, lines in sources.items()}

    @contextmanager
    def load(files: dict[str, str]) -> Iterator[Any]:
        # The course's own code needs no sandbox. Its files share one module, so each inherits from the changed ones.
        spare = sys.modules["dslab_spare"] = ModuleType("dslab_spare")
        for module in MODULES[build]:
            vars(spare).update({name: value for name, value in vars(module).items() if not name.startswith("__")})
        vars(spare)["quorum"] = spare
        for name, text in files.items():
            versions = zip(sources[name], listed[name], text.split("\n"), strict=True)
            code = "\n".join(original if line == shown else line for original, shown, line in versions)
            exec(compile(code, name, "exec"), vars(spare))
        yield spare.Server

    return {name: "\n".join(lines) for name, lines in listed.items()}, load


def _server_lines(module: ModuleType) -> list[str]:
    """Return a module's lines, with all but the constants, the messages and the server blanked out."""
    source = inspect.getsource(module)
    for old, new in _ADAPTED.items():
        source = source.replace(old, new)
    tree, lines = ast.parse(source), source.split("\n")
    members = [member for node in tree.body if isinstance(node, ast.ClassDef) for member in node.body]
    unused = [node for node in tree.body if not isinstance(node, ast.ClassDef | ast.Assign)]
    unused += [node for node in [*tree.body, *members] if _FOR_LABS.match(lines[node.lineno - 1].strip())]
    for node in unused:
        first = min(part.lineno for part in [node, *getattr(node, "decorator_list", ())]) - 1
        lines[first : node.end_lineno] = ["" for _ in lines[first : node.end_lineno]]
    return lines


def _without_solutions(lines: list[str]) -> list[str]:
    """Return the same number of lines, with a description in the place of each body in `NOT_SHOWN`."""
    listed = lines.copy()
    for node in ast.walk(ast.parse("\n".join(lines))):
        if isinstance(node, ast.FunctionDef) and node.name in NOT_SHOWN:
            listed[node.lineno : node.end_lineno] = ["" for _ in lines[node.lineno : node.end_lineno]]
            listed[node.lineno] = f'        "Not shown: {NOT_SHOWN[node.name]}."'
    return listed
