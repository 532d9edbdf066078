"""Gives a check that is made of `assert`s the line that lets it speak as a judge does."""

from __future__ import annotations

import ast
from dataclasses import replace

from dslab.authoring.cells import Source, SourceCell
from dslab.check.exercises.stubs import stub_digest
from dslab.grading.reading import regions
from dslab.grading.reading.assignment import is_bare_test

_DEFAULT_MINUTES = 10  # of `plain_check`
_IS_NO_FAILURE = "_is_no_failure"  # the function that it yields


def as_run(source: Source, cell: SourceCell) -> SourceCell:
    """Returns a visible check with an `assert` inside `with dslab.plain_check(...)`, and any other cell as it is."""
    if not cell.is_code("check"):
        return cell
    try:
        tree = ast.parse(cell.text)
    except SyntaxError:  # it has a magic
        return cell
    nodes = list(ast.walk(tree))
    is_plain = any(isinstance(node, ast.Assert) for node in nodes) or any(map(is_bare_test, tree.body[-1:]))
    if not is_plain or any(map(_minds_stubs, nodes)):
        return cell
    cell = replace(cell, text=_with_last_value_asserted(cell.text, tree.body[-1]))
    answer = next(answer for answer in source.tagged("exercise", cell.exercise) if answer.kind == "code")
    stub = stub_digest(regions.with_marker(cell.exercise, regions.stub_of(answer.text)))
    arguments = f'"{cell.exercise}", stub="{stub}"'
    if (minutes := source.minutes_of(cell.exercise)) not in (None, _DEFAULT_MINUTES):
        arguments += f", minutes={minutes}"
    target = f" as {_IS_NO_FAILURE}" if f"{_IS_NO_FAILURE}(" in cell.text else ""
    lines = ["import dslab", f"with dslab.plain_check({arguments}){target}:"]
    in_texts = _lines_in_texts(cell.text)
    for number, line in enumerate(cell.text.split("\n"), start=1):
        if line != "import dslab" or number in in_texts:
            lines.append(f"    {line}" if line and number not in in_texts else line)
    return replace(cell, text="\n".join(lines))


def _with_last_value_asserted(text: str, last: ast.stmt) -> str:
    """False or a failed result fails a check, but inside a `with` statement nobody would see that value."""
    code = ast.get_source_segment(text, last) or ""
    if not isinstance(last, ast.Expr):
        return text
    if isinstance(last.value, ast.Call) and code.startswith(("print(", "display(", "dslab.judge_", "dslab.verify(")):
        return text
    start = text.index(code, sum(len(line) + 1 for line in text.split("\n")[: last.lineno - 1]))
    before, after = text[:start], text[start + len(code) :]
    argument = f"({code})" if isinstance(last.value, ast.Tuple) else code
    is_no_failure = f"{_IS_NO_FAILURE}({argument})"
    return f"{before}assert {code if is_bare_test(last) else is_no_failure}{after}"


def _minds_stubs(node: ast.AST) -> bool:
    """Whether this piece of a check deals with an untouched stub itself, so that the check has its own words for it."""
    match node:
        case ast.ExceptHandler(caught) if caught:
            return "NotImplementedError" in ast.unparse(caught)
        case ast.Call(ast.Name("print") | ast.Attribute(attr="print"), [ast.Constant() | ast.JoinedStr() as text, *_]):
            return "not answered yet" in ast.unparse(text).lower()
        case ast.Call(ast.Name(name) | ast.Attribute(attr=name)):
            return name.endswith("not_answered")
    return False


def _lines_in_texts(code: str) -> set[int]:
    """The lines that go on with a string, which an indentation would change."""
    texts = [node for node in ast.walk(ast.parse(code)) if isinstance(node, ast.Constant | ast.JoinedStr)]
    return {number for node in texts for number in range(node.lineno + 1, (node.end_lineno or 0) + 1)}
