"""`python -m dslab fetch`: brings now what would come at its first use, so that the course needs no network later."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence

from dslab import extras
from dslab.common.arguments import Parser
from dslab.services.java.installed import PRODUCTS, NotInstalledError, provide


def main(argv: Sequence[str]) -> int:
    """Returns the exit status: 0 if all that was named can run now."""
    choices = ["all", *PRODUCTS, *extras.EXTRAS]
    parser = Parser(prog="python -m dslab fetch",
                    description="Download optional components, such as Kafka, so that you can use them offline later. "
                                "Otherwise, each is downloaded when you first use it.")
    parser.add_argument("names", nargs="+", choices=choices, metavar="NAME", help=", ".join(choices))
    if not argv:
        parser.error(f"name what to download: {', '.join(choices)}")
    status = 0
    named = parser.parse_args(argv).names
    for name in _expand(named):
        if reason := _fetch_system(name) if name in PRODUCTS else _fetch_extra(name):
            print(f"{reason}.", file=sys.stderr)
            if name in named or extras.NO_WHEEL not in reason:  # `all` means all that exists for this system
                status = 1
    return status


def _expand(names: Sequence[str]) -> list[str]:
    """The names with all that they stand for. A system brings Java itself, if the machine has none that fits."""
    wanted = [name for name in names if name != "all"]
    if "all" in names:
        wanted += [name for name in extras.EXTRAS if name != "java"]
        if os.name == "posix":  # Windows has only their stand-ins
            wanted += PRODUCTS
    elif "kafka" in names and extras.can_install():
        wanted.append("kafka-client")
    return list(dict.fromkeys(wanted))


def _fetch_system(name: str) -> str:
    try:
        found = provide(name)
    except NotInstalledError as error:
        return str(error)
    print(f"{PRODUCTS[name].title} {found.version} is in the folder {found.class_path[0].parent} and runs on Java "
          f"{found.java.version}.")
    return ""


def _fetch_extra(name: str) -> str:
    reason = extras.provide(name)
    if not reason:
        print(f"{extras.EXTRAS[name].title} is installed for this Python.")
    return reason
