"""Finds slips in the key `done`, whose conditions only the browser runs (widgets/static/shared/conditions.js)."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping
from types import SimpleNamespace
from typing import Any

from dslab.authoring.cells import Source
from dslab.authoring.targets import nodes_in
from dslab.common.toml_tables import suggestion
from dslab.sim.verbs import VERBS

_QUANTIFIERS = ("any", "all", "count")
_CALLS = (
    *_QUANTIFIERS,
    "len",
    "side",
    "rings",
    "sent",
    "delivered",
    "dropped",
    "did",
    "had",
    "answered",
    "violated",
    "reached",
)
_WORDS = ("true", "True", "false", "False", "none", "None", "null", "time", "kind")
_TOKEN = re.compile(r"""("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[\d.]+|[=!<>]=)|(\w+)|&&|\|\||\S""")
_PYTHON = {"=": "==", "≠": "!=", "≥": ">=", "≤": "<=", "&&": "and", "||": "or", "!": "not", "where": ", where ="}
_PYTHON |= {word: word for word in ("and", "or", "not", "in")}
_NOT_IN_BROWSER = (ast.BinOp, ast.NotIn, ast.Tuple, ast.Dict, ast.Set, ast.Slice)


def _parse(stage: str) -> ast.expr:
    """Read a stage as Python. Each name gets an underscore first, so that a field may be called `from`."""
    words = [_PYTHON.get(token[0], f"_{token[0]}" if token[2] else token[0]) for token in _TOKEN.finditer(stage)]
    return ast.parse(" ".join(words).replace("( ,", "("), mode="eval").body


def _call_slips(name: str, texts: list[str], nodes: list[str]) -> Iterator[str]:
    if name not in _CALLS:
        yield f'there is no "{name}(…)": {suggestion(name, _CALLS)}'
    elif name in ("did", "had") and texts:
        verb, *values = texts
        if verb not in VERBS:
            yield f'there is no action "{verb}": {suggestion(verb, VERBS)}'
            return
        system = SimpleNamespace(classes=nodes, nodes=nodes, servers=nodes, clients=nodes) if nodes else None
        for value in values:
            if all(why_not(value, system) for _, why_not in VERBS[verb].values()):
                yield f'"{verb}" cannot act on "{value}": {suggestion(value, nodes)}'
    elif name == "side" and texts and nodes and texts[0] not in nodes:
        yield f'there is no node "{texts[0]}": {suggestion(texts[0], nodes)}'


def _slips(tree: ast.AST, nodes: list[str], has_fields: bool = False) -> Iterator[str]:
    """Yield what is unknown in an expression. With `has_fields`, as after `where`, any name may be a field."""
    children = list(ast.iter_child_nodes(tree))
    if isinstance(tree, _NOT_IN_BROWSER) or (isinstance(tree, ast.Compare) and len(tree.ops) > 1):
        yield "a lab supports only ==, !=, <, <=, >, >= and `in`, combined with `and`, `or` and `not`"
    elif isinstance(tree, ast.Name) and nodes and not has_fields and tree.id[1:] not in (*nodes, *_WORDS):
        yield f'there is no node "{tree.id[1:]}": {suggestion(tree.id[1:], nodes)}'
    elif isinstance(tree, ast.Call):
        name, children = ast.unparse(tree.func)[1:], children[1:]
        texts = [text.value for text in tree.args if isinstance(text, ast.Constant) and isinstance(text.value, str)]
        yield from _call_slips(name, texts, nodes)
        has_fields |= name in _QUANTIFIERS or name not in _CALLS
    for child in children:
        yield from _slips(child, nodes, has_fields or isinstance(child, ast.keyword))


def slips_in(condition: str, nodes: list[str]) -> Iterator[str]:
    """Say why a condition can never come true. Without `nodes`, every name of a node passes."""
    for stage in map(str.strip, condition.split(" then ") if condition else ()):
        if re.fullmatch(r"end|wait \d+", stage):
            continue
        try:
            yield from _slips(_parse(stage), nodes)
        except (SyntaxError, ValueError):
            yield f"`{stage}` cannot be parsed: close each bracket and quote, and join stages with `then`"


def condition_mistakes(source: Source, labs: Mapping[str, Mapping[str, Any]]) -> Iterator[str]:
    """Name each step that can never be ticked or marked. `labs` has the `spec` of each cell's lab, by its name."""
    for cell in source.cells:
        spec = labs.get(cell.name, {})
        nodes = [*spec.get("servers", ()), *spec.get("clients", ())]
        for step, condition in enumerate(cell.keys.get("done", ()), start=1):
            for slip in slips_in(condition, nodes):
                yield str(source.error(cell, f'step {step} of "{cell.name}" can never be ticked, because {slip}'))
        for step, targets in enumerate(cell.keys.get("targets", ()), start=1):
            for node in (node for node in nodes_in(targets) if nodes and node not in nodes):
                slip = f'there is no node "{node}": {suggestion(node, nodes)}'
                yield str(source.error(cell, f'step {step} of "{cell.name}" cannot mark its target, because {slip}'))
