"""What a student can set in a chart. Each control's value is a keyword argument of the chart's `run`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from numbers import Real
from typing import Any

from dslab.sim import DslabError


class ChartError(DslabError):
    """A control of a chart cannot have this value."""


@dataclass(frozen=True)
class Slider:
    """A number. With the unit "ms", a second or more is shown in seconds."""

    name: str
    label: str
    value: float
    low: float
    high: float
    step: float = 1
    unit: str = ""

    def checked(self, value: Any) -> float:
        """The value, if it lies on the slider."""
        if isinstance(value, bool) or not isinstance(value, Real) or not self.low <= float(value) <= self.high:
            raise ChartError(f"{self.name} must be a number from {self.low:g} to {self.high:g}, not {value!r:.60}")
        number = float(value)
        return int(number) if number.is_integer() else number


@dataclass(frozen=True)
class Switch:
    """On or off."""

    name: str
    label: str
    value: bool = False

    def checked(self, value: Any) -> bool:
        """The value, if it is True or False."""
        if not isinstance(value, bool):
            raise ChartError(f"{self.name} must be True or False, not {value!r:.60}")
        return value


@dataclass(frozen=True)
class Choice:
    """One of a few texts."""

    name: str
    label: str
    value: str
    options: Sequence[str]

    def checked(self, value: Any) -> str:
        """The value, if it is an option."""
        if value not in self.options:
            raise ChartError(f"{self.name} must be one of {', '.join(map(repr, self.options))}, not {value!r:.60}")
        return str(value)


@dataclass(frozen=True)
class Texts:
    """What a student has typed into the figure: a text for the key of each `TextBox` that they changed."""

    name: str
    value: dict[str, str] = field(default_factory=dict)
    longest: int = 500

    def checked(self, value: Any) -> dict[str, str]:
        """The value, if it is a dictionary of texts; each is cut to `longest` characters."""
        if not isinstance(value, dict) or not all(isinstance(text, str) for text in value.values()):
            raise ChartError(f"{self.name} must be a dictionary of strings, not {value!r:.60}")
        return {key: text[:self.longest] for key, text in value.items()}


Control = Slider | Switch | Choice | Texts
