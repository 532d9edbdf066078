"""Finds Python's usual slips, such as `==` for `=`, and tests whether one takes effect in a failing call or run."""

import ast
import linecache
import re
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import count
from types import FrameType
from typing import Any

from dslab.check.exercises.advice import changed_defaults, definitions
from dslab.check.exercises.pointer import Pointer, Quotation, place_of
from dslab.sim.frames import values_in

from .memory import has_memory

# A line, what to say about it, a statement, and an expression that is true before that statement if the slip does harm.
Slip = tuple[int, str, ast.stmt, str]
MOST_EVENTS = 1_000_000  # of a traced replay, so that an endless loop is not waited for a second time
_PURE = {"len", "range", "enumerate", "isinstance", "get", "items", "keys", "values"}


class _Ended(BaseException):
    """Ends a replay with a pointer or None. A student's `except Exception` lets it through."""


def find_slip(exercise: str, answers: list[Any], replay: Callable[[], object]) -> Pointer | None:
    """Returns the first slip in the code of `answers` that takes effect during `replay`."""
    slips: dict[str, list[Slip]] = {}
    for function, tree in definitions(exercise, answers):
        found = slips.setdefault(function.__code__.co_filename, [])
        found += [_guarded(slip, tree) for slip in (*_unused_results(tree), *_loop_slips(tree))]
        for line, name, value in changed_defaults(function, tree):
            reason = f"All calls share the default value of `{name}`, so it keeps what earlier calls put there."
            if f"return {name}[" not in ast.unparse(tree):  # a cache is meant to be shared
                found.append((line, reason, tree, f"id({name}) == {id(value)}"))

    events = count()
    is_same_replay = not has_memory(exercise, answers)

    def trace(frame: FrameType, *_: object) -> Any:
        if frame.f_code.co_filename in slips and next(events) > MOST_EVENTS:
            raise _Ended(None)
        for line, reason, statement, witness in slips.get(file := frame.f_code.co_filename, ()):
            if frame.f_lineno == statement.lineno and _may_hold(witness, frame):
                code = linecache.getline(file, line).strip()
                values = values_in(frame, code) if is_same_replay else ()
                quoted = Quotation(place_of(file, exercise) or "", line, code, tuple(values))
                raise _Ended(Pointer((quoted,), reason, is_finding=True))
        return trace if slips.get(file) else None

    previous = sys.gettrace()
    try:
        if any(slips.values()):
            sys.settrace(trace)
            with suppress(Exception):  # it is expected to fail again
                replay()
    except _Ended as ended:
        return ended.args[0]
    finally:
        sys.settrace(previous)
    return None


def _may_hold(witness: str, frame: FrameType) -> bool:
    with suppress(Exception):
        return bool(eval(witness, {**frame.f_globals, **frame.f_locals}))
    return True  # `x == 0` raises if it was meant to create x, and an iterator has no `len`


def _guarded(slip: Slip, tree: ast.FunctionDef) -> Slip:
    """Adds to the witness a header on the statement's line, since that line also runs if the statement is skipped."""
    line, reason, statement, witness = slip
    for node in ast.walk(tree):
        match node:
            case ast.If(test) | ast.While(test) if statement in node.body and test.end_lineno == statement.lineno:
                witness = f"({_repeatable(test)}) and ({witness})"
            case ast.For(item, items) if statement in node.body and items.end_lineno == statement.lineno:
                first = f"zip(range(1000), ({_repeatable(items)}))"  # the items may have no end
                witness = f"any(({witness}) for _, ({ast.unparse(item)}) in {first})"
    return line, reason, statement, witness


def _repeatable(header: ast.expr) -> str:
    """Returns a header's code, or the empty tuple's if evaluating it a second time could change the run."""
    called = {ast.unparse(node.func).rpartition(".")[2] for node in ast.walk(header) if isinstance(node, ast.Call)}
    return ast.unparse(header) if called <= _PURE else "()"


def _unused_results(tree: ast.FunctionDef) -> Iterator[Slip]:
    branches = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef | ast.If)]
    ends = [block[-1] for node in branches for block in (node.body, getattr(node, "orelse", [])) if block]
    for node in (node for node in ast.walk(tree) if isinstance(node, ast.Expr)):
        line, code = node.lineno, ast.unparse(node)
        may_return = node in ends and not tree.name.startswith("on_")  # nobody uses a handler's result
        discarded = f"The value of `{code}` is discarded. Did you mean to assign or return it?"
        match node.value:
            case ast.Compare(ast.Name() | ast.Attribute() | ast.Subscript(), [ast.Eq()]):
                yield line, "`==` compares, but does not assign. Did you mean `=`?", node, f"not {code}"
            case ast.Call(ast.Attribute(old, "strip" | "rstrip" | "replace" | "lower" | "union" | "_replace")):
                subject = ast.unparse(old)  # it must be a string or a collection: a path's `replace` has an effect
                yield line, discarded, node, f"hasattr({subject}, '__len__') and {code} != {subject}"
            case ast.BinOp(old) | ast.Call(ast.Name("sorted" | "reversed" | "max" | "min" | "sum"), [old, *_]):
                yield line, discarded, node, f"{may_return} or ({code}) != ({ast.unparse(old)})"
            case ast.Name() | ast.Attribute() | ast.Compare() | ast.Tuple():
                yield line, f"`{code}` is not called, because `()` is missing.", node, f"callable(({code}))"
                yield line, discarded, node, f"{may_return} and ({code}) is not None"


def _loop_slips(tree: ast.FunctionDef) -> Iterator[Slip]:
    for loop in (node for node in ast.walk(tree) if isinstance(node, ast.For | ast.While)):
        items, item = map(ast.unparse, (loop.iter, loop.target)) if isinstance(loop, ast.For) else ("()", "")
        if isinstance(last := loop.body[-1], ast.Return) and ast.Continue not in map(type, ast.walk(loop)):
            reason = "This `return` is inside the loop, so it runs in the first iteration, or never if there is none."
            yield last.lineno, reason, loop, f"len({items}) != 1"
        items = re.sub(r"^enumerate\((.*)\)$|\.(items|keys|values)\(\)$", r"\1", items)
        removal = re.compile(rf"del {re.escape(items)}\[|(.* = )?{re.escape(items)}\.(remove|pop|discard|insert)\(")
        # A list skips the next item, which matters only if the loop would have done something with it.
        test = ast.unparse(last.test) if loop.body == [last] and isinstance(last, ast.If) and not last.orelse else True
        witness = f"any(({test}) for {item} in {items}[{items}.index({item}) + 1 :][:1])"
        for block in (node.body for node in ast.walk(loop) if isinstance(node, ast.For | ast.If)):
            for node in block:
                if removal.match(ast.unparse(node)) and not isinstance(block[-1], ast.Break | ast.Return):
                    yield loop.lineno, f"Line {node.lineno} changes `{items}` during this loop over it.", node, witness
