"""Drafts a graded part from a lab's failing run, and tests the draft's check before offering it."""

from __future__ import annotations

import inspect
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from string import Template
from tempfile import TemporaryDirectory
from types import ModuleType
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.check.invariants import VIOLATED
from dslab.common.places import PACKAGE, ROOT
from dslab.sim import DslabError, Node, System
from dslab.sim.case import Case
from dslab.sim.message import Message
from dslab.sim.wording import listed

from .definitions import definitions as find_definitions
from .new_part_goals import WORKLOAD, choose_goals, demands, handlers, require_failure
from .portable import experiences, replay

NOTEBOOKS = ROOT / "notebooks"
TEMPLATE = Template((PACKAGE / "authoring" / "new_part_from_lab.txt").read_text("utf-8"))
RESERVED = "at|Case|search|work_is_done|SERVERS|GOALS|OUTCOME"  # the module would redefine these


def part_source(draft: dict[str, str]) -> str:
    """Returns a draft's module and lesson as one text."""
    return "==== questions/what_if.py ====\n" + TEMPLATE.substitute(
        draft, name="what-if", title="What if", module="what_if"
    )


def write_part(draft: dict[str, str], place: str, notebooks: str | Path | None = None) -> str:
    """Writes a draft into the course's sources, and returns what the lecturer does next."""
    folder = Path(notebooks or NOTEBOOKS).resolve()
    if not (folder / "source").is_dir():
        raise DslabError(f"{folder} has no source folder. Parts can be added only to the lecturer's copy of a course.")
    escaped = {field: text.replace("$", "$$") for field, text in draft.items()}  # the build fills in the names
    with TemporaryDirectory() as temporary:
        template = Path(temporary, "part.txt")
        template.write_text(TEMPLATE.safe_substitute(escaped), "utf-8")
        # The build runs as a command, because labs must not load the authoring code and, with it, the grader.
        flags = [f"--new-part={place}", f"--template={template}", f"--notebooks={folder}"]
        command, environment = [sys.executable, "-m", "dslab", "build", *flags], os.environ | {"PYTHONUTF8": "1"}
        build = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, encoding="utf-8")
    if build.returncode:
        raise DslabError(build.stderr.strip())
    steps = build.stdout.strip().replace(str(folder), folder.name)  # full paths would overflow the lab's column
    return (
        "Add your task and model answer to lesson.py, and add a hidden check before the exercise counts for marks.\n"
        f"{steps}"
    )


def draft_part(lab: Any, node: str | None = None, branch: str | None = None) -> dict[str, str]:
    """Returns the fields of `TEMPLATE` for a lab's branch, except those that depend on the part's name.

    Raises:
        DslabError: the run cannot become an exercise. The message says why.
    """
    system = lab._runs.system
    if lab._runs.hidden or (lab._predict and not (lab.feedback and lab.feedback["shown"])):
        raise DslabError(
            "This lab hides its verdicts. Make the prediction and play to the outcome, or remove hide_properties."
        )
    if lab.spec["recorded"] or system.by_hand or {"program", "threads"} & set(system.shown_as[system.servers[0]]):
        raise DslabError("An exercise needs simulated Node classes, not a recording, threads, programs or stepped().")
    case = lab.case("what-if", "This is the run from the lab above.", branch=branch)
    workload = [action for action in case.schedule if action["do"] in WORKLOAD]
    calm = case._replace(name="no-faults", shows="This run has no faults.", schedule=workload)
    broken = [verdict for verdict in lab._run(branch).verdicts if verdict.status == VIOLATED]
    suspects = [lab.trace(branch).events[verdict.event].node for verdict in broken if verdict.event is not None]
    faulty = _choose_class(system, lab.spec["code"], node, suspects)
    servers = [server for server in system.servers if system.classes[server] is faulty]
    signatures = [
        f"{name}({', '.join(inspect.signature(getattr(faulty, name)).parameters)})" for name in handlers(faulty)
    ]
    fields = _system_fields(lab) | {
        "servers": repr(servers),
        "faulty": "SYSTEM.classes[SERVERS[0]]",
        "node": servers[0],
        "where": listed(servers),
        "what_if": _case_code(case),
        "no_faults": _case_code(calm),
        "done": "violated()" if broken else "",
        "view": "".join(f", {key}={lab.spec[key]!r}" for key in ("picture", "beside") if lab.spec[key]),
        "handlers": _bullets([f"`{signature}`" for signature in ["on_start(self)", *signatures]]),
        "handler": ["on_start", *handlers(faulty)][-1],
        "ignored": " = ".join(handlers(faulty)) or "on_start",
    }
    with captured(), _imported(fields) as module:
        if experiences(replay(module.SYSTEM, case)) != experiences(replay(system, case)):
            raise DslabError(
                "The code in the Script tab does not reproduce this run. If you have edited a class, rerun the lab."
            )
        if getattr(module, faulty.__name__, None) is module.Faulty:
            fields["faulty"] = faulty.__name__  # tells the build which lines a model answer may keep
        require_failure(module, [verdict.name for verdict in broken])
        fields |= choose_goals(module)
        fields["demands"] = _bullets(demands(module))
        return fields | _message_fields(module, fields["definitions"])


def _choose_class(system: System, code: str, node: str | None, suspects: list[str]) -> type[Node]:
    """Returns `node`'s class. By default, prefers one that the cell names, and then one that violates a property."""
    if node is not None and node not in system.servers:
        raise DslabError(
            f"Students can repair a server's class, but not {node!r}. Choose a server, such as {system.servers[0]!r}."
        )
    classes = [system.classes[server] for server in (*suspects, *system.servers) if server in system.servers]
    named = [cls for cls in classes if cls.__name__ in re.findall(r"\w+", code)]
    return system.classes[node] if node else (named or classes)[0]


def _system_fields(lab: Any) -> dict[str, str]:
    """Returns the expression for the lab's system with its watched properties, and the definitions that it needs."""
    code, imports = lab.spec["code"], lab.spec["imports"].splitlines()
    for chip in lab.spec["properties"]:
        if chip["name"] in lab._runs.properties.own:
            code += f".{'expecting' if chip['kind'] == 'always' else 'recovering'}({chip.get('code', chip['name'])})"
            imports.append(chip.get("imports", ""))
    own = find_definitions("\n".join([*imports, code]), warn_of_copies=False)
    definitions = "\n".join([*dict.fromkeys(imports), own]).strip()
    if taken := re.search(rf"(?m)^(?:def |class )?({RESERVED})\b", definitions):
        raise DslabError(f"The part's module reserves the name {taken[1]}. Rename yours and rerun the lab.")
    return {"system": code, "definitions": definitions}


def _case_code(case: Case) -> str:
    lines = [f"Case({case.name!r}, {case.shows!r}, ["]
    for action in case.schedule:
        arguments = "".join(f", {key}={value!r}" for key, value in action.items() if key not in ("at", "do"))
        lines.append(f"    at({action['at']!r}, {action['do']!r}{arguments}),")
    return "\n".join([*lines, f"], until={case.until}, nodes={case.nodes}, clients={case.clients}, seed={case.seed})"])


@contextmanager
def _imported(fields: dict[str, str]) -> Iterator[Any]:
    """Runs the draft's module without goals, so that the code under test is the code that students get."""
    source = TEMPLATE.template.partition("==== lesson.py")[0]
    module = sys.modules["drafted_part"] = ModuleType("drafted_part")  # dataclasses look up their module
    try:
        exec(Template(source).substitute(fields, outcome="{}", in_every_run="", in_some_run=""), vars(module))
    except Exception as error:  # it is the lecturer's code
        raise DslabError(
            f"The code in the Script tab cannot rebuild this system ({type(error).__name__}: {error}). Define its "
            "classes and functions at the top level of a notebook cell, and rerun the lab."
        ) from error
    else:
        yield module
    finally:
        del sys.modules["drafted_part"]


def _message_fields(module: Any, definitions: str) -> dict[str, str]:
    """Returns the fields that give students the protocol's messages, including those that this run never sends."""
    messages = {
        name: home.__name__
        for home in [*(sys.modules.get(cls.__module__, module) for cls in reversed(module.Faulty.__mro__)), module]
        for name, value in vars(home).items()
        if isinstance(value, type) and Message in value.__mro__[1:]
    }
    imports = [f"from {home} import {name}" for name, home in messages.items() if name not in vars(module)]
    return {"definitions": "\n".join([*imports, definitions]), "given": ", ".join(sorted([*messages, "Faulty"]))}


def _bullets(sentences: Iterable[str]) -> str:
    return "\n".join(f"# - {' '.join(sentence.splitlines())}" for sentence in sentences)
