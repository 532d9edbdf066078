"""The package avoids what some builds of Python lack or get wrong, although they have a version that we promise."""

import ast
import importlib
import re
import sys
from functools import cache
from re import _parser

import pytest

from dslab.common.places import PACKAGE

SYSTEM_MODULES = ("os", "fcntl", "signal", "socket", "select", "resource")
# CPython leaves these out if the headers of its build lack them. conda builds with old headers, to run anywhere.
OPTIONAL = re.compile(
    r"os\.(O_PATH|O_TMPFILE|memfd_create|MFD_\w+|pidfd_open|P_PIDFD|eventfd\w*|EFD_\w+|copy_file_range|splice|RWF_\w+"
    r"|getrandom|SEEK_DATA|SEEK_HOLE|unshare|setns|CLONE_\w+|timerfd_\w+)"
    r"|fcntl\.(F_[GS]ETPIPE_SZ|F_OFD_\w+|F_\w+_SEALS|FICLONE\w*)"
    r"|signal\.pidfd_send_signal|resource\.prlimit|socket\.(MSG_FASTOPEN|SO_REUSEPORT|TCP_USER_TIMEOUT)"
)
POSSESSIVE_GROUP = re.compile(r"\)([*+?]|\{+\d*,?\d*\}+)\+")


@cache
def sources():
    return {file.relative_to(PACKAGE).as_posix(): file.read_text("utf-8") for file in sorted(PACKAGE.rglob("*.py"))}


def system_names(source):
    """Yields each `os.NAME` and the like, for the modules that a source imports."""
    imported = [module for module in SYSTEM_MODULES if re.search(rf"(?m)^ *import {module}$", source)]
    for node in ast.walk(ast.parse(source)) if imported else ():
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in imported:
            yield node.value.id, node.attr


def texts(tree):
    """Yields a tree's string literals, with a letter in the place of an f-string's fields."""
    if isinstance(tree, ast.JoinedStr):
        yield "".join(part.value if isinstance(part, ast.Constant) else "x" for part in tree.values)
    elif isinstance(tree, ast.Constant) and isinstance(tree.value, str | bytes):
        yield tree.value if isinstance(tree.value, str) else tree.value.decode("latin-1")
    else:
        for child in ast.iter_child_nodes(tree):
            yield from texts(child)


def has_unsafe_repeat(parsed):
    """Up to 3.11.4, a possessive repeat goes on from where its failed last round stopped (CPython's bug 106052).

    An atomic group gives that place back, and a single character never moves it.
    """
    if not isinstance(parsed, list | tuple | _parser.SubPattern):
        return False
    if len(parsed) == 2 and parsed[0] is _parser.POSSESSIVE_REPEAT:
        kinds = [kind.name for kind, _ in parsed[1][2]]
        if kinds not in (["ATOMIC_GROUP"], ["LITERAL"], ["NOT_LITERAL"], ["IN"], ["ANY"]):
            return True
    return any(map(has_unsafe_repeat, parsed))


def unsafe_patterns(source):
    found = []
    for text in texts(ast.parse(source)) if POSSESSIVE_GROUP.search(source) else ():
        if POSSESSIVE_GROUP.search(text):
            whole = text.replace("(?P=", "(?:")  # a piece may refer to a group of another piece
            flags = re.VERBOSE if "\n" in text else 0
            if has_unsafe_repeat(_parser.parse(whole, flags)):
                found.append(text)
    return found


def test_a_possessive_repeat_takes_only_an_atomic_group():
    found = {file: patterns for file, source in sources().items() if (patterns := unsafe_patterns(source))}
    assert not found, "Write `(?>…)*+` for `(?:…)*+`"


@pytest.mark.parametrize("literal", ['"(?:ab?c)*+"', 'b"x(a|bc)++"', 'f"(?>a(?:{inner}b){{0,9}}+)*+"', '"(?:a" "b)?+"'])
def test_a_planted_possessive_repeat_is_found(literal):
    assert unsafe_patterns(f"re.compile({literal})")
    assert not unsafe_patterns('re.compile("(?>ab?c)*+[a-z]++")')


@pytest.mark.skipif(sys.platform != "linux", reason="test_windows.py covers the names that other systems lack")
def test_no_name_is_used_that_a_build_for_linux_may_lack():
    """CI also runs this with the oldest Python of conda, which is a second opinion on the list."""
    lacking = [
        f"{file}: {module}.{name}"
        for file, source in sources().items()
        for module, name in system_names(source)
        if OPTIONAL.fullmatch(f"{module}.{name}") or not hasattr(importlib.import_module(module), name)
    ]
    assert not lacking, "Define the number in system_calls.py, or use getattr with a default"
