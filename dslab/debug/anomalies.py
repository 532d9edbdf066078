"""Finds data-flow anomalies in a student's code: names that are set and not read, or read and not set."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

from .recording import Recording, Step
from .statements import parsed
from .symptoms import deliveries


def anomalies(recording: Recording, steps: list[Step]) -> list[str]:
    """A sentence for each anomaly of the statements that ran in these steps."""
    nodes = {file: list(ast.walk(parsed("\n".join(lines)))) for file, lines in recording.sources.items()}
    read = {part[1:] for step in recording.steps for path in step.reads for part in path}
    for node in (node for file in nodes for node in nodes[file]):
        match node:
            case ast.Attribute(attr=name, ctx=ast.Load()) | ast.Constant(value=str(name)):     # as in `shows`
                read.add(name)
            case ast.MatchClass(kwd_attrs=names):
                read.update(names)
    found = [*_missing_attributes(recording, steps), *_unread_attributes(recording, steps)]
    for file in nodes:
        found += _unread_variables(nodes[file], [step for step in steps if step.file == file])
    classes = {node.name for file in {step.file for step in steps} for node in nodes.get(file, ())
               if isinstance(node, ast.ClassDef)}
    return [*found, *_unread_fields(recording, classes, read)]


def _missing_attributes(recording: Recording, steps: list[Step]) -> Iterator[str]:
    text = f"{recording.error} {getattr(recording.error, '__cause__', '')}"
    missing = re.search(r"'(\w+)' object has no attribute '(\w+)'", text)
    if missing is None:
        return
    owner, name = missing.groups()
    if any(step.function.startswith(f"{owner}.") for step in steps):
        yield f"`{name}` is read before it has a value."


def _unread_attributes(recording: Recording, steps: list[Step]) -> Iterator[str]:
    setting = {path[-1][1:]: step for path, step in recording.never_read.items() if step in steps}
    for name, step in reversed(setting.items()):      # a misspelt name is first set later than the others
        yield f"Line {step.line} sets the attribute `{name}`, but no line reads it in this run."


def _unread_variables(nodes: list[ast.AST], steps: list[Step]) -> Iterator[str]:
    ran = {step.line for step in steps}
    for function in (node for node in nodes if isinstance(node, ast.FunctionDef)):
        inner = list(ast.walk(function))
        read = {node.id for node in inner if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)}
        read.update(name for node in inner if isinstance(node, (ast.Nonlocal, ast.Global)) for name in node.names)
        read.update(["_"], (ast.unparse(node.target) for node in inner if isinstance(node, ast.AugAssign)))
        for node in inner:
            match node:
                case ast.Assign(targets=[ast.Name(id=name)], lineno=line) if name not in read and line in ran:
                    yield f"Line {line} sets the variable `{name}`, but no line reads it."


def _unread_fields(recording: Recording, classes: set[str], read: set[str]) -> Iterator[str]:
    """A message none of whose fields is named is probably unpacked, so it does not count."""
    delivered = deliveries(recording.trace)
    for kind, fields in {m.type: m.fields for m in delivered.values() if m.type in classes}.items():
        unread = [name for name in fields if name not in read]
        if 0 < 2 * len(unread) <= len(fields):
            yield f"No line reads the field `{unread[0]}` of {kind} by name."
