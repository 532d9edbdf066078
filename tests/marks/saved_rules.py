"""Runs `gradebook` on reports that remember rules, as they do if edition 2027.5 was given these by flag."""

import argparse
from pathlib import Path
from unittest.mock import patch

from dslab.commands.main import main as dslab_main
from dslab.marks import cli
from dslab.marks.export_record import Export
from dslab.marks.platforms.times import read_deadline, time_text
from dslab.week import gradebook


def _parser():
    parser = argparse.ArgumentParser(allow_abbrev=False, argument_default=argparse.SUPPRESS)
    parser.add_argument("--due", type=lambda text: time_text(read_deadline(text).time))
    parser.add_argument("--late-penalty", type=float)
    parser.add_argument("--grace", type=float, dest="grace_minutes")
    for flag in ("--attempt", "--struck", "--rows-for", "--time-zone"):
        parser.add_argument(flag)
    for flag in ("--marks", "--extensions", "--strike", "--drop"):
        parser.add_argument(flag, action="append", default=[])
    return parser


def _remember(export, given):
    export.rules = rules = export.flags
    for what in given.drop:
        export.drop(what)
    for name, value in vars(given).items():
        if not isinstance(value, list):
            setattr(rules, name, value)
    rules.strike = list(dict.fromkeys([*rules.strike, *given.strike]))
    for name in ("marks", "extensions"):
        for path in getattr(given, name):
            export.give(getattr(rules, name), Path(path))
    return export


def main(arguments, command=cli.main):
    given, rest = _parser().parse_known_args(list(map(str, arguments)))
    with patch.object(cli, "Export", lambda folder: _remember(Export(folder), given)):
        return command(rest)


def with_semester_file(arguments):
    return main(arguments, gradebook.main)


def dslab(arguments):
    """Any command, of which `gradebook` takes these flags."""
    name, *rest = map(str, arguments)
    return with_semester_file(rest) if name == "gradebook" else dslab_main([name, *rest])
