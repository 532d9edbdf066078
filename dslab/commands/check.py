"""`python -m dslab check MODEL FILE`: the verdict on a recorded history, from the shell."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence
from math import isfinite
from pathlib import Path
from typing import Any, NamedTuple

from dslab.commands.run import WrongArgumentError
from dslab.commands.setup.environment import say
from dslab.common.arguments import Parser, whole_number
from dslab.common.outputs import OutputError, check_file, marked, write_file

SHOWN = 12          # operations of an order that are printed
LONGEST = 400       # characters of an error
LABEL = 44          # characters before the bars of a chart
OTHER_PICTURES = (".png", ".jpg", ".jpeg", ".gif", ".webp", ".pdf")     # no viewer opens SVG under these names


def build_parser() -> Parser:
    """The parser of this command."""
    from dslab.check.consistency.formats import FORMATS, USUAL
    from dslab.check.consistency.objects import MODELS

    parser = Parser(prog="python -m dslab check",
                    description="Check whether a recorded history of client operations satisfies a consistency model, "
                                "such as linearizability. The verdict is `ok` if it does, `violation` if it does not, "
                                "and `unknown` if the checker cannot decide.")
    parser.add_argument("model", metavar="MODEL", help=f"the kind of object: {', '.join([*MODELS, *USUAL])}; for "
                                                       "transactions, the isolation level, such as serializable")
    parser.add_argument("file", metavar="FILE", help="the history file, or a Jepsen folder such as `store`")
    parser.add_argument("--format", metavar="FORMAT", help=f"how to interpret the events: {', '.join(FORMATS)} "
                                                           "(default: detected from the file)")
    parser.add_argument("--consistency", metavar="NAME", help="the consistency model to check (default: linearizable, "
                                                              "or the usual one for MODEL)")
    parser.add_argument("--independent", action=argparse.BooleanOptionalAction,
                        help="treat values as [key value] pairs for independent objects (default: on if every value "
                             "is a pair)")
    parser.add_argument("--steps", type=whole_number(1), metavar="N",
                        help="maximum number of steps in each search for a valid order")
    parser.add_argument("--picture", metavar="FILE.svg", help="draw the operations that contradict each other")
    parser.add_argument("--json", action="store_true", help="print the result as a JSON object")
    return parser


class Read(NamedTuple):
    """What stands in the file: its operations, the format by which they were read, and what else is known of them."""

    operations: list[Any]
    form: str
    found: Any


def read(chosen: argparse.Namespace) -> Read:
    """The history in the file.

    Raises:
        WrongArgumentError: it cannot be read.
    """
    from dslab.check.consistency.files import history_in, text_of
    from dslab.check.consistency.formats import FORMATS, read_history
    from dslab.check.consistency.recorded import format_of
    from dslab.check.consistency.recording import recording

    if chosen.format is not None and chosen.format not in FORMATS:
        raise WrongArgumentError(f"unknown format {chosen.format!r}: choose from {', '.join(FORMATS)}")
    path, runs = Path(chosen.file), 0
    try:
        if path.is_dir():
            path, runs = history_in(path)
        text = text_of(path)
    except OSError as error:
        raise WrongArgumentError(f"{chosen.file} cannot be read ({error.strerror or error}): FILE must be a text file "
                                 "containing a history") from None
    found = recording(text, chosen.independent)
    if runs:
        found.notes.insert(0, f"checked {path}" + (f", the newest of {runs} runs" if runs > 1 else ""))
    form = chosen.format or format_of(found, chosen.model)
    return Read(read_history(found, form), form, found)


def contradiction(verdict: Any, history: Read) -> list[Any]:
    """The operations that cannot all have happened as they were told, each at its time."""
    from dslab.check.consistency.recorded import one_after_another

    timed = history.operations if history.found.order == "realtime" else one_after_another(history.operations)
    return [timed[i] for i in verdict.smallest]


def picture(verdict: Any, history: Read, title: str) -> str:
    """A violation as SVG."""
    from dslab.view.history import history_chart
    from dslab.view.still.historypicture import history_picture

    names = ("process", "do", "key", "argument", "result", "invoked", "completed", "status")
    plain = [{name: getattr(one, name) for name in names} for one in contradiction(verdict, history)]
    part = range(len(plain))
    known = {name: getattr(verdict, name) for name in ("model", "consistency", "verdict", "why")}
    stuck = verdict.smallest.index(verdict.stuck) if verdict.stuck in verdict.smallest else None
    return history_picture(history_chart(plain, {**known, "stuck": stuck, "smallest": part}), title)


def as_json(verdict: Any, history: Read) -> dict[str, Any]:
    """The verdict as one object; operations are told with their lines."""
    operations = history.operations

    def told(i: int) -> dict[str, Any]:
        o = operations[i]
        return {"index": i, "line": o.line, "process": o.process, "do": o.do, "key": o.key,
                "argument": _plain(o.argument), "result": _plain(o.result), "status": o.status}

    return {"verdict": verdict.verdict, "model": verdict.model, "consistency": verdict.consistency,
            "format": history.form, "operations": len(operations), "notes": history.found.notes, "why": verdict.why,
            "witness": None if verdict.witness is None else list(verdict.witness),
            "stuck": None if verdict.stuck is None else told(verdict.stuck),
            "smallest": [told(i) for i in verdict.smallest], "tried": dict(verdict.tried),
            "details": _plain(dict(verdict.details))}


def _plain(value: Any) -> Any:
    """A value that JSON can hold."""
    if isinstance(value, dict):
        return {str(key): _plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_plain(item) for item in value]
    if isinstance(value, float) and not isfinite(value):
        return str(value)
    return value if value is None or isinstance(value, (str, int, float, bool)) else str(value)


def report(verdict: Any, history: Read, file: str) -> str:
    """The verdict for people."""
    operations = history.operations
    size = f"{len(operations):,} operation{'s' if len(operations) != 1 else ''}"
    lines = [f"{verdict.verdict:10}{file}: {verdict.consistency}, {verdict.model}, {size}"]
    lines.append(f"{'why':10}{verdict.why}")
    lines += [f"{'note':10}{note}" for note in history.found.notes]
    if verdict.stuck is not None:
        lines.append(f"{'stuck':10}{placed(operations[verdict.stuck])}")
    if verdict.smallest:
        lines.append(f"{'smallest':10}these operations cannot all have happened as recorded, regardless of the others:")
        lines += chart(contradiction(verdict, history))
    if verdict.witness:
        lines.append(f"{'order':10}{len(verdict.witness):,} of the operations, in sequence:")
        lines += [f"{'':10}{operations[i]}" for i in verdict.witness[:SHOWN]]
        if len(verdict.witness) > SHOWN:
            lines.append(f"{'':10}and {len(verdict.witness) - SHOWN:,} more; --json lists them all")
    if verdict.tried:
        lines.append(f"{'tried':10}" + ", ".join(f"{name} {number:,}" for name, number in verdict.tried.items()))
    return "\n".join(lines)


def placed(operation: Any) -> str:
    """An operation with its line, where it has one."""
    return str(operation) if operation.line is None else f"line {operation.line}: {operation}"


def chart(part: list[Any]) -> list[str]:
    """Operations as bars in real time; one that was never answered stays open."""
    moments = sorted({o.invoked for o in part} | {o.completed for o in part if o.completed is not None})
    at = {moment: 2 * place for place, moment in enumerate(moments)}
    rows = []
    for o in part[:SHOWN]:
        end = 2 * len(moments) if o.completed is None else at[o.completed]
        bar = " " * at[o.invoked] + "|" + "-" * (end - at[o.invoked] - 1) + (">" if o.completed is None else "|")
        rows.append(f"{'':10}{placed(o)[:LABEL]:{LABEL}}  {bar}")
    if len(part) > SHOWN:
        rows.append(f"{'':10}and {len(part) - SHOWN:,} more; --json lists them all")
    return rows


def main(argv: Sequence[str]) -> int:
    """Judge one history. Returns the exit status: 0 ok, 1 violation or unknown, 2 a wrong argument or no history."""
    from dslab.check.consistency.history import HistoryError
    from dslab.check.consistency.recorded import judged
    from dslab.sim.collector import uncollected
    from dslab.view.svg import SANS

    chosen = build_parser().parse_args(list(argv))
    ours = marked(b"<svg ", f'role="img" font-family="{SANS}"'.encode())
    rules: dict[str, Any] = {"inputs": [chosen.file], "ours": ours}
    try:
        if chosen.picture is not None:
            check_file(chosen.picture, **rules)
            if Path(chosen.picture).suffix.lower() in OTHER_PICTURES:
                raise WrongArgumentError(f"{chosen.picture} cannot be written, because the picture is SVG: specify a "
                                         "name that ends in .svg")
        with uncollected():
            history = read(chosen)
            verdict = judged(history.found, history.operations, history.form, chosen.model, chosen.consistency,
                             chosen.steps)
        if chosen.picture is not None and verdict.smallest:
            title = f"{Path(chosen.file).name}: {verdict.model}, not {verdict.consistency}"
            write_file(chosen.picture, picture(verdict, history, title), **rules)
        elif chosen.picture is not None:
            history.found.notes.append(f"{chosen.picture} was not written: there is no violation to draw")
    except (WrongArgumentError, OutputError) as error:
        say(f"python -m dslab check: {error}")
        return 2
    except MemoryError:
        say(f"python -m dslab check: {chosen.file}: not enough memory to check this file; try a shorter history")
        return 2
    except HistoryError as error:
        say(f"python -m dslab check: {chosen.file}: {str(error)[:LONGEST]}")
        return 2
    text = json.dumps(as_json(verdict, history)) if chosen.json else report(verdict, history, chosen.file)
    coding = sys.stdout.encoding or "utf-8"           # a text may hold what a terminal cannot show
    print(text.encode(coding, "backslashreplace").decode(coding))
    return 0 if verdict.verdict == "ok" else 1
