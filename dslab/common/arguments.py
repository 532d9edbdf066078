"""The parser of every command line, and types for numbers. A mistake is answered in one line."""

from __future__ import annotations

import argparse
import math
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn, TypeVar

_Number = TypeVar("_Number", int, float)


class Parser(argparse.ArgumentParser):
    """An argument parser that ends with status 2 and one line saying what is accepted.

    Attributes:
        other_settings: says where the settings without a flag belong, after an unknown argument.
    """

    other_settings = ""

    def error(self, message: str) -> NoReturn:
        if message.startswith("unrecognized arguments"):
            message += f"; `{self.prog} --help` lists the valid arguments"
            if self.other_settings:
                message += f". {self.other_settings}"
        self.exit(2, f"{self.prog}: {message}\n")


def number(least: float, most: float) -> Callable[[str], float]:
    """An argument type: a number within bounds."""
    return lambda text: _read_number(float, text, least, most, ",")


def whole_number(least: int, most: int | None = None, *, separator: str = ",") -> Callable[[str], int]:
    """An argument type: a whole number within bounds. Its message groups thousands with `separator`."""
    return lambda text: _read_number(int, text, least, math.inf if most is None else most, separator)


def whole(text: str, most: int | None = None) -> int:
    """An argument type: a whole number from 1, and perhaps up to a limit."""
    return whole_number(1, most, separator="")(text)


def _read_number(kind: Callable[[str], _Number], text: str, least: float, most: float, separator: str) -> _Number:
    with suppress(ValueError):
        if least <= (value := kind(text)) <= most:
            return value
    noun = "whole number" if kind is int else "number"
    end = "upwards" if most == math.inf else f"to {most:{separator}}"
    raise argparse.ArgumentTypeError(f"{text[:40]!r} is not a {noun} from {least} {end}")
