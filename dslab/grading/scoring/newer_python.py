"""Finds answers that need a newer Python than the grader's, and lets their marks wait. It never gives a point.

Most students have a newer Python, so their version alone means nothing: the code must use something new.
If the student's own Python also lacked the feature, the answer counts as wrong.
`python -m tests.grading.new_names` makes new_names.txt from the stubs of typeshed (Apache-2.0).
"""

from __future__ import annotations

import ast
import builtins
import re
import sys
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from functools import cache, lru_cache
from pathlib import Path

from dslab.check.exercises.modules import Modules, answer_cells, find_modules
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import HandIn
from dslab.grading.running.merge import Merged, asked_names
from dslab.grading.running.outcome import Ran
from dslab.grading.scoring.newer_syntax import parse
from dslab.marks.assignment import Assignment
from dslab.marks.results import Check, Entry, by_hand, flag

OLDEST, NEWEST = 11, 15  # minor versions of Python whose differences are known here
NEW_NAMES = Path(__file__).with_name("new_names.txt")  # module.name, module.Class:method, and either with (argument)
_TOO_OLD = re.compile(r"(Syntax|Import|ModuleNotFound|Name|Attribute|Type)Error")  # what new code raises
_UNKNOWN = re.compile(r"SyntaxError|module '[\w.]+' has no attribute|cannot import name|unexpected keyword")

Feature = tuple[int, str]  # the first minor version that has it, and its name


@cache
def _new_names() -> dict[str, int]:
    lines = map(str.split, NEW_NAMES.read_text("utf-8").splitlines())
    return {name: int(version[2:]) for version, name in lines}


@lru_cache(maxsize=512)
def _names(text: str) -> tuple[set[str], set[str]]:
    """As `names_in`, also for a cell in newer syntax."""
    tree, forms = parse(text)
    with suppress(RecursionError, ValueError):
        text = ast.unparse(tree) if forms else text
    return names_in(text)


def _nodes(text: str) -> list[ast.AST]:
    """Returns all nodes, each after its parent, without the blocks that provide for an older Python."""
    nodes: list[ast.AST] = [parse(text)[0]]
    for node in nodes:  # the list grows
        match node:
            case ast.Try(handlers=[ast.ExceptHandler(ast.Name("ImportError" | "ModuleNotFoundError"))]):
                nodes += node.handlers
            case ast.If(ast.Compare(ast.Attribute(attr="version_info")) | ast.Call(ast.Name("hasattr"))):
                pass
            case _:
                nodes += ast.iter_child_nodes(node)
    return nodes


def _library(texts: Collection[str], setups: Collection[str], errors: str, files: Collection[str]) -> Iterator[Feature]:
    """Yields the new names that the code uses. Only an error can tell the class of a method."""
    own = {path.partition("/")[0].removesuffix(".py") for path in files}
    old_modules = sys.stdlib_module_names - _new_names().keys()  # a variable may be called `compression`
    nodes = [node for text in texts for node in _nodes(text)]
    imported: dict[str, str] = {}
    used: set[str] = set()
    for node in [*(node for text in setups for node in _nodes(text)), *nodes]:
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            imported |= {alias.asname or alias.name: prefix + alias.name for alias in node.names}
            used |= {prefix + alias.name for alias in node.names}
    dotted: dict[ast.AST, str] = {}
    for node in reversed(nodes):
        match node:
            case ast.Name(name):
                dotted[node] = imported.get(name, name if name in old_modules else f"builtins.{name}")
            case ast.Attribute(value, attribute):
                dotted[node] = f"{dotted.get(value, '')[:100]}.{attribute}"
            case ast.Call(function, keywords=keywords):
                used |= {f"{dotted.get(function)}({keyword.arg})" for keyword in keywords}
    used |= {*dotted.values(), *(".".join(name.split(".")[:end]) for name in used for end in (1, 2))}
    endings = {name.rpartition(".")[2] for name in used}
    for name, minor in _new_names().items():
        home, _, last = (plain := name.replace(":", ".")).rpartition(".")
        if ":" in name:
            kind, method = home.rpartition(".")[2].removeprefix("Pure"), last.partition("(")[0]
            refusal = f"{kind}.{method}() " if "(" in last else f"{kind}' object has no attribute '{method}'"
            is_used = plain in used or (last in endings and refusal in errors)
        elif "(" not in last and (home == "builtins" or f"{home}.*" in used):
            is_used = f"name '{last}' is not defined" in errors
        else:
            is_used = name in used
        if is_used and name.partition(".")[0] not in own:
            yield minor, f"`{plain.removeprefix('builtins.')}`"


def _annotations(text: str, known: Collection[str], errors: str, is_helper: bool, theirs: int) -> Iterator[Feature]:
    """Yields a feature if an annotation fails because it is evaluated with its definition, as before Python 3.14."""
    nodes, lines = _nodes(text), dict(enumerate(map(str.strip, text.split("\n")), 1))
    functions = [node for node in nodes if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)]
    annotations = [function.returns for function in functions]
    annotations += [node.annotation for node in nodes if isinstance(node, ast.arg)]
    annotations += [
        field.annotation
        for node in nodes
        if isinstance(node, ast.Module | ast.ClassDef)
        for field in node.body
        if isinstance(field, ast.AnnAssign)
    ]
    parts = [part for annotation in annotations if annotation for part in ast.walk(annotation)]
    if re.search(r"^from __future__ import .*annotations", text, re.MULTILINE) or parse(text)[1] and not errors:
        return
    names = {part.id for part in parts if isinstance(part, ast.Name)} - vars(builtins).keys()
    undefined = set(re.findall(r"name '(\w+)' is not defined", errors))
    computed = [part for part in parts if isinstance(part, ast.BinOp | ast.Subscript | ast.Attribute | ast.Call)]
    stops = re.findall(r"^(?:Type|Attribute)Error at (.*)", errors, re.MULTILINE)
    has_stopped = is_helper and undefined & names_in(text)[0]  # the error of such a cell is not reported
    if names & undefined or (not errors and "import *" not in text and names.difference(known)):
        yield 14, "an annotation with a name that is not defined there"
    elif (has_stopped and (names or computed)) or any(lines.get(part.lineno) in stops for part in computed):
        yield min(14, theirs), "an annotation that an older Python cannot evaluate"  # as `Generator[int]` before 3.13


def _features(
    assignment: Assignment, merged: Merged, modules: Modules, exercise: str, errors: str = "", theirs: int = NEWEST
) -> list[Feature]:
    """Returns what is new in an answer, with its cells and modules, oldest first.

    Args:
        errors: of its run, if it has failed.
        theirs: the minor version of the student's Python.
    """
    others = [*merged.own, *(text for name, text in merged.answers.items() if name != exercise)]
    cells = answer_cells(merged.answers[exercise], asked_names(assignment, exercise), others, _names, modules.read)
    files = find_modules(cells, modules.read).files
    texts = [*cells, *files.values()]
    setups = [cell.text for cell in assignment.cells if cell.role == "setup"]
    known = {name for text in (*setups, *texts) for name in _names(text)[0]}
    features = [*_library(texts, setups, errors, files), *(form for text in texts for form in parse(text)[1])]
    features += [found for text in texts for found in _annotations(text, known, errors, text != cells[0], theirs)]
    return sorted(features)


def python_warning(assignment: Assignment, merged: Merged, modules: Modules) -> str:
    """Tells a student of an answer that runs here, but not in every Python that a grader may have; or returns ""."""
    for exercise in sorted(assignment.stubs.keys() & merged.answers.keys() - merged.untouched):
        minor, feature = max(_features(assignment, merged, modules, exercise), default=(OLDEST, ""))
        if OLDEST < minor <= sys.version_info.minor:
            return (
                f"Your answer to {exercise} needs Python 3.{minor}, because it uses {feature}. If your lecturer's "
                "Python is older, your mark will be delayed."
            )
    return ""


def _saved_version(hand_in: HandIn) -> int:
    """Returns the minor version of the student's Python. Some editors save none, and then it may be the newest."""
    about = hand_in.metadata.get("language_info")
    found = re.match(r"3\.(1[1-9])\b", str(about.get("version"))) if isinstance(about, dict) else None
    return int(found[1]) if found else NEWEST


def _errors(assignment: Assignment, exercise: str, ran: Ran) -> str:
    """Returns a line for what each cell of an exercise has raised, and one for where its answer cell stopped."""
    lines = []
    for cell in assignment.cells:
        if cell.exercise == exercise and (outcome := ran.outcomes.get(cell.id)):
            note = ran.feedback.get(cell.id, {})
            said = f"{note.get('error')}: {note.get('said')} {outcome.evalue[-10_000:]}"
            lines.append(" ".join(said.split()))
            if cell.role == "answer" and "code" in note:
                lines.append(f"{note.get('error')} at {note['code']}")
    return "\n".join(lines)


def _failed_checks(entry: Entry) -> list[Check]:
    return [check for check in entry["checks"] if check["points"] < check["max_points"] and not by_hand(check)]


def hold_project(entry: Entry, files: Mapping[str, str], error: str) -> None:
    """Lets a project's mark wait if its Python files have stopped with this error, and use something too new."""
    if not (kind := _TOO_OLD.search(error)):
        return
    if place := re.search(r"\(line \d+: (.*)\)$", error):
        error += f"\n{kind[0]} at {place[1]}"  # as `_errors` writes it
    features = list(_library(files.values(), (), error, files))
    for text in files.values():
        features += [*parse(text)[1], *_annotations(text, (), error, False, NEWEST)]
    minor, feature = max(features, default=(OLDEST, ""))
    if minor <= sys.version_info.minor:
        return
    for check in _failed_checks(entry):
        check["needs_python"] = f"3.{minor}"
    entry["problem"] = (
        f"the code uses {feature}, which needs Python 3.{minor}: the mark is on hold until the lecturer regrades with "
        "that version or newer, or sets a new total"
    )


def hold_for_newer_python(
    entry: Entry, assignment: Assignment, hand_in: HandIn, merged: Merged, modules: Modules, ran: Ran
) -> None:
    """Notes in a graded hand-in the failed checks that a newer Python has to judge, and makes that its "problem"."""
    ours, theirs, needed = sys.version_info.minor, _saved_version(hand_in), 0
    for answer in assignment.answers:
        lost = [check for check in _failed_checks(entry) if check["exercise"] == answer.exercise]
        if not lost or answer.exercise not in merged.answers.keys() - merged.untouched:
            continue
        if all(check["status"] == "memory" for check in lost):
            continue  # a missing name or newer syntax does not fill the memory
        errors = _errors(assignment, answer.exercise, ran)
        features = _features(assignment, merged, modules, answer.exercise, errors, theirs)
        if theirs > NEWEST and _UNKNOWN.search(errors):
            features.append((theirs, "what may be a new feature"))
        if not (features := [found for found in features if found[0] > ours]):
            continue
        minor, feature = max((found for found in features if found[0] <= theirs), default=features[0])
        text = f"the answer to {answer.exercise} uses {feature}, which needs Python 3.{minor}"
        entry["flags"].append(flag("newer-python", text, answer.id))
        if minor <= theirs:  # otherwise it has failed for the student too
            needed = max(needed, minor)
            for check in lost:
                check["needs_python"] = f"3.{theirs}"
    if needed:
        entry["problem"] = (
            f"an answer needs Python 3.{needed}, but the grader has 3.{ours}: it is on hold until the lecturer "
            f"regrades with Python 3.{theirs} or newer, or marks it by hand"
        )
