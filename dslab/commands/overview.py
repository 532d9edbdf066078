"""The text of `python -m dslab --help`, which groups the commands by who needs them."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping

from dslab.common.arguments import Parser

READERS = {
    "for students": ("lab", "update", "grade", "project", "exam", "fetch", "doctor"),
    "for lecturers, who also use grade, project and exam": (
        "demo",
        "week",
        "semester",
        "gradebook",
        "build",
        "release",
        "publish",
        "autograder",
    ),
    "for programmers": ("run", "find-failure", "explore", "maelstrom", "check", "experiment"),
    "for maintainers": ("test",),
}
WIDTH, INDENT = 79, 18


class Overview(Parser):
    """The parser above all commands. It lists them itself, because argparse cannot group subcommands."""

    def __init__(self, summaries: Mapping[str, str]) -> None:
        super().__init__(prog="python -m dslab", description="Distributed systems in Jupyter.")
        self.summaries = summaries

    def format_help(self) -> str:
        blocks = [f"{self.format_usage()}\n{self.description}"]
        for reader, commands in READERS.items():
            rows = [self._format_command(command) for command in commands if command in self.summaries]
            blocks.append("\n".join([f"{reader}:", *rows]))
        blocks.append(f"Run `{self.prog} COMMAND --help` for help on a command; `--version` shows the edition.\n")
        return "\n\n".join(blocks)

    def _format_command(self, command: str) -> str:
        name = f"    {command}".ljust(INDENT)
        return textwrap.fill(self.summaries[command], WIDTH, initial_indent=name, subsequent_indent=" " * INDENT)
