"""Reads the words of one line, and refuses a line either as a mistake or as unknown."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection
from contextlib import suppress
from typing import NoReturn

from dslab.services.balancer.configuration import ConfigurationError, Line

UNITS = {"us": 1e-6, "ms": 1e-3, "": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}
LARGEST = 2**31 - 1
_LOOK_ALIKES = ("httpslog", "minconn", "http-reuse", "tcp-request", "tcp-check")  # HAProxy's own, and not misspelt


class UnknownLineError(ConfigurationError):
    """The stand-in does not know a line. HAProxy may know it, so this says nothing about the answer."""


def mistake(line: Line, sentence: str) -> NoReturn:
    """Refuses a line that HAProxy refuses too."""
    raise ConfigurationError(line.says(sentence), line)


def unknown(line: Line, word: str = "", known: Collection[str] = ()) -> NoReturn:
    """Gives up on a line. It is a mistake only if `word` is a misspelling of a `known` one."""
    near = difflib.get_close_matches(word.lower(), known, 1, 0.8)
    if near and abs(len(near[0]) - len(word)) <= 2 and word not in (*known, *_LOOK_ALIKES):
        mistake(line, f"`{word}` is an unknown keyword. Did you mean `{near[0]}`?")
    raise UnknownLineError(line.says("The stand-in load balancer does not support this line, although HAProxy may. Use "
                                     "the lines listed in the exercise, or install HAProxy."), line)


def seconds(line: Line, name: str, word: str) -> float:
    """The time that `word` gives to the setting `name`."""
    found = re.fullmatch(r"([0-9]{1,12})(us|ms|s|m|h|d|)", word)
    if not found and re.match(r"[0-9]+(us|[smhd])", word):
        unknown(line)  # some versions of HAProxy ignore what follows the unit
    if not found or (time := int(found[1]) * UNITS[found[2]]) * 1000 > LARGEST:
        mistake(line, f"`{name}` needs a whole number with a unit, such as `500ms` or `2s`. The maximum is 24 days.")
    return time and max(time, 0.001)


def count(line: Line, name: str, word: str, least: int = 0, most: int = LARGEST) -> int:
    """The number that `word` gives to the setting `name`."""
    if (word or name in ("weight", "maxconn")) and not re.fullmatch(r"[0-9]{1,9}", word):
        unknown(line)  # HAProxy reads the digits at the beginning and ignores the rest
    if not word or not least <= int(word) <= most:
        mistake(line, f"`{name}` needs a whole number from {least} {f'to {most}' if most < LARGEST else 'upwards'}.")
    return int(word)


def arguments(line: Line, many: int) -> list[str]:
    """The words after the first, with "" for each that is missing."""
    if len(line.words) > many + 1:
        unknown(line)
    return (line.words[1:] + [""] * many)[:many]


def pattern(line: Line, text: str, flags: int = 0) -> re.Pattern[str]:
    """A regular expression that means the same to Python as to HAProxy."""
    if "[:" not in text:  # Python has no classes such as [[:digit:]]
        with suppress(re.error):
            return re.compile(text, flags)
    unknown(line)
