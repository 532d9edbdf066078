"""Makes dslab/docs/commands.md from the commands' parsers; `python -m tests.reference` writes it.

The layout is our own, because that of argparse depends on the terminal and on the version of Python.
"""

from __future__ import annotations

import argparse
import re
from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import suppress
from importlib import import_module
from unittest.mock import patch

from dslab.commands.main import HANDED_OVER, build_parser

Row = tuple[str, str]

# An argument sends these commands to another parser: the heading of that form, and its module.
SECOND_FORMS = {
    "grade": ("grade (an exam)", "dslab.exams.marking"),
    "release": ("release (the whole course)", "dslab.release.release"),
}
INTRODUCTION = """\
# Commands

Every command begins with `python -m dslab`. To see a command's arguments in the terminal, add `--help`, as in
`python -m dslab run --help`. Until the course's packages are installed, some commands show less help than this page
does, because `--help` never installs them.

To find out which edition of the course you have, run `python -m dslab --version`. In Python, read
`dslab.__version__`.

[The page on support](support.md) says which files a command overwrites, and how large its input may be."""


def parser_of(module: str) -> argparse.ArgumentParser:
    """Return the parser that answers when a module's `main` is asked for help."""
    with patch.object(argparse.ArgumentParser, "print_help", autospec=True) as print_help, suppress(SystemExit):
        import_module(module).main(["--help"])
    return print_help.call_args.args[0]


def subcommands(parser: argparse.ArgumentParser) -> Iterator[tuple[str, str, argparse.ArgumentParser]]:
    """Yield the name, the summary and the parser of each subcommand."""
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            summaries = {choice.dest: _help(choice) for choice in action._choices_actions}
            for name, child in action.choices.items():
                yield name, summaries.get(name, ""), child


def page() -> str:
    """Return the text of commands.md."""
    contents, sections = [], []
    for name, summary, parser in subcommands(build_parser()):
        contents.append((f"[{name}](#{name})", _escape(summary)))
        if name in HANDED_OVER:
            parser = parser_of(HANDED_OVER[name][0])
        sections += section(f"## {name}", parser)
        if name in SECOND_FORMS:
            heading, module = SECOND_FORMS[name]
            sections += section(f"### {heading}", parser_of(module))
    return "\n\n".join([INTRODUCTION, _table("command", contents), *sections]) + "\n"


def section(heading: str, parser: argparse.ArgumentParser, summary: str = "",
            said_above: Collection[Row | str] = ()) -> Iterator[str]:
    """Yield the blocks of Markdown for a command and its subcommands.

    Args:
        said_above: the rows and closing notes that the parent command's section states for its subcommands.
    """
    actions = _shown_actions(parser)
    shared_rows, shared_notes = _shared_by([child for _, _, child in subcommands(parser)])
    yield heading
    if description := parser.description or summary:
        yield _escape(description[0].upper() + description[1:].rstrip(".\n") + ".")
    yield f"    {_usage(parser, actions)}"
    if rows := [row for row in _rows(parser) if row not in said_above and row not in shared_rows]:
        yield _table("argument", rows)
    for group in parser._mutually_exclusive_groups:
        *others, last = [f"`{''.join(action.option_strings[-1:]) or action.metavar}`"
                         for action in group._group_actions]
        if others:
            rule = "must pass exactly" if group.required else "may pass at most"
            yield f"You {rule} one of the options {', '.join(others)} and {last}."
    if parser.epilog and parser.epilog not in said_above:
        yield _escape(parser.epilog)
    if shared_rows:
        yield _table("argument of every subcommand", shared_rows)
    yield from map(_escape, shared_notes)
    for name, child_summary, child in subcommands(parser):
        yield from section(f"#{heading} {name}", child, child_summary, said_above=[*shared_rows, *shared_notes])


def _shown_actions(parser: argparse.ArgumentParser) -> list[argparse.Action]:
    return [action for action in parser._actions if action.dest != "help" and action.help != argparse.SUPPRESS]


def _rows(parser: argparse.ArgumentParser) -> list[Row]:
    arguments = [action for action in _shown_actions(parser) if action.nargs != argparse.PARSER]
    return [(f"`{_spelling(action, action.option_strings)}`", _meaning(action)) for action in arguments]


def _shared_by(parsers: list[argparse.ArgumentParser]) -> tuple[list[Row], list[str]]:
    """Return the rows that all these subcommands have, and the closing notes that several of them have."""
    row_counts = Counter(row for parser in parsers for row in _rows(parser))
    note_counts = Counter(parser.epilog for parser in parsers if parser.epilog)
    rows = [row for row, count in row_counts.items() if count == len(parsers)]
    notes = [note for note, count in note_counts.items() if count > 1]
    return rows, notes


def _usage(parser: argparse.ArgumentParser, actions: list[argparse.Action]) -> str:
    if parser.usage:
        return parser.usage % {"prog": parser.prog}
    needed = [action for action in actions if action.required or not action.option_strings]
    words = [parser.prog, *(_spelling(action, action.option_strings[-1:]) for action in needed)]
    if needed != actions:
        words.append("[options]")
    return " ".join(words)


def _spelling(action: argparse.Action, flags: list[str]) -> str:
    name = action.metavar or action.dest.upper()
    if isinstance(name, tuple):
        values = " ".join(name)
    elif isinstance(action.nargs, int):
        values = " ".join([name] * action.nargs)
    else:
        values = {None: name, "?": f"[{name}]", "*": f"[{name} ...]"}.get(action.nargs, f"{name} ...")
    return f"{', '.join(flags)} {values}".strip()


def _help(action: argparse.Action) -> str:
    return (action.help or "") % vars(action)


def _meaning(action: argparse.Action) -> str:
    text = _help(action)
    choices = [str(choice) for choice in action.choices or ()]
    if not set(choices) <= set(re.findall(r"[\w.-]+", text)):
        text = f"{text}; one of {', '.join(choices)}".removeprefix("; ")
    return _escape(text)


def _escape(text: str) -> str:
    """Put text on one line, and escape Markdown's signs outside code."""
    return re.sub(r"(`[^`]*`)|[*<\\]", lambda match: match[1] or "\\" + match[0], " ".join(text.split()))


def _table(subject: str, rows: list[Row]) -> str:
    lines = ["| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |" for row in rows]
    return "\n".join([f"| {subject} | meaning |", "|---|---|", *lines])
