"""Makes mutants of a Python text: each differs from it in one statement, condition or indentation."""

import ast
import copy
from collections import Counter
from random import Random
from typing import NamedTuple

OPERATORS = {ast.Lt: [ast.LtE, ast.NotEq], ast.LtE: [ast.Lt, ast.Eq], ast.Gt: [ast.GtE, ast.NotEq],
             ast.GtE: [ast.Gt, ast.Eq], ast.Eq: [ast.LtE, ast.GtE], ast.NotEq: [ast.Lt, ast.Gt]}
MIRRORED = {ast.Lt: ast.Gt, ast.Gt: ast.Lt, ast.LtE: ast.GtE, ast.GtE: ast.LtE}
CALLS = {"min": "max", "max": "min", "any": "all", "all": "any", "set": "list", "sorted": "list"}
COPIES = 5      # at most one mutant in so many is a copied statement, because these outnumber all others


class Mutant(NamedTuple):
    change: str
    text: str


def replacements(node):
    """Texts that could stand for a statement or expression by mistake."""
    show = ast.unparse
    match node:
        case ast.Expr(value=ast.Constant()):
            pass
        case ast.Assign(targets=[ast.Tuple(elts=names)], value=ast.Tuple(elts=values)):
            for left_out in range(len(names)):
                yield " = ".join(", ".join(map(show, side[:left_out] + side[left_out + 1:]))
                                 for side in (names, values))
        case ast.Assign() | ast.AugAssign() | ast.Expr() | ast.Delete() | ast.Return() | ast.Break() | ast.Continue():
            yield "pass"
        case ast.BoolOp(op=operator, values=values):
            for left_out in range(len(values)):
                yield show(ast.BoolOp(operator, values[:left_out] + values[left_out + 1:]))
            yield show(ast.BoolOp(ast.Or() if isinstance(operator, ast.And) else ast.And(), values))
        case ast.Compare(left=left, ops=operators, comparators=right):
            for place, operator in enumerate(operators):
                for other in OPERATORS.get(type(operator), ()):
                    yield show(ast.Compare(left, [*operators[:place], other(), *operators[place + 1:]], right))
            if len(right) == 1 and isinstance(operators[0], (ast.Lt, ast.LtE, ast.Gt, ast.GtE)):
                if "len(" in show(left) or "len(" in show(right[0]) or "majority" in show(node):
                    yield from (show(ast.Compare(left, operators, [ast.Constant(size)])) for size in (2, 3))
                else:       # compares only one part of a pair
                    yield from (show(ast.Compare(ast.Subscript(left, ast.Constant(part)), operators,
                                                 [ast.Subscript(right[0], ast.Constant(part))])) for part in (0, 1))
        case ast.BinOp(op=ast.Add() | ast.Sub(), left=left, right=right):
            yield from (show(left), show(right))
        case ast.Call(func=ast.Name(id=name), args=arguments) if name in CALLS:
            yield CALLS[name] + show(node).removeprefix(name)
            if len(arguments) == 2:
                yield from map(show, arguments)
        case ast.Constant(value=bool(value)):
            yield str(not value)
        case ast.Constant(value=int(value)) if value < 3:
            yield from (str(value + 1), str(value - 1))
        case ast.Call(func=ast.Attribute(attr="getrandbits")):
            yield from ("0", "int(self.now)")
        case ast.Attribute(value=ast.Name(id="m" | "self" as owner), attr="term", ctx=ast.Load()):
            yield "self.term" if owner == "m" else "m.term"
        case ast.Attribute(value=ast.Name(id="self"), attr="id"):
            yield "self.peers[0]"


def replaced(text, node, new):
    lines = text.splitlines(keepends=True)
    before = "".join(lines[:node.lineno - 1]) + lines[node.lineno - 1][:node.col_offset]
    after = lines[node.end_lineno - 1][node.end_col_offset:] + "".join(lines[node.end_lineno:])
    return Mutant(f"line {node.lineno}: {ast.unparse(node)} -> {new}",
                  before + (f"({new})" if isinstance(node, ast.expr) else new) + after)


def resets(nodes):
    """The assignments to attributes that need no local name, so that they could stand in any method."""
    for node in nodes:
        if isinstance(node, ast.Assign):
            sides = node.targets[0], node.value
            is_parallel = all(isinstance(side, ast.Tuple) for side in sides)
            for target, value in zip(*(side.elts for side in sides)) if is_parallel else [sides]:
                names = {part.id for part in ast.walk(value) if isinstance(part, ast.Name)}
                if isinstance(target, ast.Attribute) and names <= {"self", "set", "dict", "len"}:
                    yield f"{ast.unparse(target)} = {ast.unparse(value)}"


def mutants(text, count, seed):
    """At most so many different mutants, drawn by the seed."""
    nodes = [node for function in ast.walk(ast.parse(text)) if isinstance(function, ast.FunctionDef)
             for node in ast.walk(function)]
    changes = [(node, new) for node in nodes for new in replacements(node)]
    changes += [(node.test, new) for node in nodes if isinstance(node, (ast.If, ast.IfExp))
                for new in ("True", "False")]
    copies = [(node, f"{ast.unparse(node)}; {reset}") for reset in sorted(set(resets(nodes))) for node in nodes
              if isinstance(node, (ast.Assign, ast.Expr)) and reset != ast.unparse(node)]
    random = Random(seed)
    changes += random.sample(copies, min(len(copies), len(changes) // (COPIES - 1)))
    random.shuffle(changes)
    return list({mutant.text: mutant for mutant in (replaced(text, *change) for change in changes)}.values())[:count]


def further_changes(node):
    """Pairs of a node and a text to stand for it, which only short answers can afford to try."""
    show = ast.unparse
    match node:
        case ast.If(test=test) | ast.IfExp(test=test):
            yield from ((test, "True"), (test, "False"))
        case ast.comprehension(ifs=[test]):
            yield test, "True"
        case ast.BinOp(op=ast.Sub() | ast.Div() | ast.FloorDiv() | ast.Mod()):
            yield node, show(ast.BinOp(node.right, node.op, node.left))
        case ast.Compare(ops=[ast.Is() | ast.IsNot() as operator], comparators=[ast.Constant(value=None)]):
            yield node, ("not {}" if isinstance(operator, ast.Is) else "bool({})").format(show(node.left))
        case ast.Compare(ops=[operator]) if type(operator) in MIRRORED:
            yield node, show(ast.Compare(node.left, [MIRRORED[type(operator)]()], node.comparators))
        case ast.Attribute(attr="R" | "W"):
            yield node, show(node.value) + (".W" if node.attr == "R" else ".R")
        case ast.Attribute(value=ast.Name(id="m"), attr="last_term" | "prev_term"):
            yield node, "self.term"
        case ast.Assign(targets=[ast.Name(id="durable")], value=ast.Dict(keys=keys, values=values)):
            for at, key in enumerate(keys):     # the attribute is still there, but no longer on the disk
                if key and isinstance(values[at], ast.Constant):
                    rest = ast.Dict(keys[:at] + keys[at + 1:], values[:at] + values[at + 1:])
                    yield node, f"durable = {show(rest)}; {key.value} = {show(values[at])}"


def is_noise(node, new):
    """Whether a change orders strings, takes a part of what is no pair, or changes nothing."""
    if not isinstance(node, ast.Compare) or new in ("True", "False"):
        return False
    has_string = any(isinstance(side, ast.Constant) and isinstance(side.value, str) for side in node.comparators)
    takes_part = new.endswith(("[0]", "[1]")) and new.count("[") == ast.unparse(node).count("[") + 2
    return has_string or new == ast.unparse(node) or (takes_part and not isinstance(node.left, (ast.Tuple, ast.List)))


def slips(text):
    """Yields each statement that could slip out of the block that it ends, or into the one before it.

    With it come the verb for that slip, the block's statement and the new text.
    """
    tree = ast.parse(text)
    blocks = [(number, field, at) for number, node in enumerate(ast.walk(tree)) for field in ("body", "orelse")
              if isinstance(getattr(node, field, None), list) for at, statement in enumerate(getattr(node, field))
              if isinstance(statement, (ast.If, ast.For, ast.While, ast.With))]
    for number, field, at in blocks:
        for verb in ("dedent", "indent"):
            changed = copy.deepcopy(tree)
            outer = getattr(list(ast.walk(changed))[number], field)
            inner = getattr(outer[at], "orelse", None) or outer[at].body
            if verb == "dedent" and len(inner) > 1:
                outer.insert(at + 1, moved := inner.pop())
            elif verb == "indent" and outer[at + 1:] and not isinstance(inner[-1], (ast.Return, ast.Continue)):
                inner.append(moved := outer.pop(at + 1))
            else:
                continue
            yield moved, verb, outer[at], ast.unparse(changed)


def in_its_line(text, node, new):
    """A change amid the rest of its line, as in `self.calls = {0 -> 1}`."""
    lines = text.splitlines()
    before, after = lines[node.lineno - 1][:node.col_offset], lines[node.end_lineno - 1][node.end_col_offset:]
    return f"{before}{{{ast.unparse(node)} -> {new}}}{after.partition('  #')[0]}".strip()


def all_mutants(text, stub):
    """Every mutant of the lines that a student writes, which are those that the stub lacks.

    A change names its function and quotes its line. It has no line number, so it outlasts edits elsewhere.
    """
    nodes, lines = list(ast.walk(ast.parse(text))), text.splitlines()
    given = {line.strip() for line in stub.splitlines()}
    changes = [(node, new) for node in nodes for new in replacements(node)]
    changes += [change for node in nodes for change in further_changes(node)]
    found = [(node.lineno, in_its_line(text, node, new), replaced(text, node, new).text) for node, new in changes
             if not (is_noise(node, new) or lines[node.lineno - 1].strip() in given)]
    found += [(moved.lineno, f"{verb} {ast.unparse(moved).splitlines()[0]}", new)
              for moved, verb, block, new in slips(text) if lines[block.lineno - 1].strip() not in given]
    by_text, seen = {}, Counter()
    for line, change, new in sorted(found):
        if new not in by_text:
            around = [node.name for node in nodes
                      if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and node.lineno <= line <= node.end_lineno]
            seen[name := ": ".join([*around[-1:], change])] += 1
            by_text[new] = Mutant(name if seen[name] == 1 else f"{name} ({seen[name]})", new)
    return list(by_text.values())
