"""Formats untrusted text, points and lists for reports and messages."""

import re
from collections.abc import Iterable, Sequence
from typing import Any

# Characters that nobody sees: controls, halves of characters, and those that turn or join the text around them.
_UNSEEN = re.compile(
    "[\x00-\x08\x0b-\x1f\x7f-\x9f\xad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ud800-\udfff]"
)
# Joiners and marks of direction belong to the spelling of Persian, Hebrew or Sinhala, and hide nothing there.
SPELLING = "\u061c\u200c\u200d\u200e\u200f"
LONGEST = 4000  # characters of one text
LONGEST_PAGE = 30_000  # of an answer that somebody reads; a cell of a spreadsheet holds little more
_LISTED = 12


def visible(text: str, most: int = LONGEST, keep: str = "") -> str:
    """A text of bounded length in which signs that nobody sees are spelled out, apart from those to `keep`."""
    def spelled(found: re.Match[str]) -> str:
        around = found.string[max(0, found.start() - 2) : found.end() + 2]
        is_spelling = found[0] in SPELLING and any(one > "\u0590" and one.isalpha() for one in around)
        return found[0] if is_spelling or found[0] in keep else f"⟨U+{ord(found[0]):04X}⟩"

    left = len(text) - most
    text = _UNSEEN.sub(spelled, text[:most])
    return f"{text}… ({left} more characters)" if left > 0 else text


def points_text(value: Any) -> str:
    """2, 0.5 or 0.3, and not 0.30000000000000004."""
    return f"{value:.10g}"


def some(things: Iterable[str], most: int = _LISTED) -> str:
    """A list for a message."""
    things = list(things)
    return ", ".join(things[:most]) + (f" and {len(things) - most} more" if len(things) > most else "")


def some_names(names: Sequence[str]) -> str:
    """The first of several untrusted names, and how many more there are."""
    return some((visible(name, 120) for name in names), 1)
