"""Tells attempts apart by what they contain, and gives them short codes that a lecturer can type."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any

_LETTERS = "bcdfghjkmnpqrstvwxyz"  # a spreadsheet takes no such code for a number or a date
_LENGTH = 6


def code_for(*values: object) -> str:
    """Return a few letters that are the same for the same values on every machine."""
    digest = hashlib.sha256(ascii(values).encode()).digest()
    return "".join(_LETTERS[byte % len(_LETTERS)] for byte in digest[:_LENGTH])


def fingerprint_of(hand_in: Mapping[str, Any]) -> str:
    """Return a text that is the same for two hand-ins with the same answers.

    An edition that did not hash the answers knew a hand-in by its bytes, or else by its name. Such a hand-in keeps
    that fingerprint as its "former" one when it is graded again, so that decisions about it still hold.
    """
    return str(hand_in.get("former") or hand_in.get("content") or hand_in.get("digest") or hand_in["name"])


def attempt_code(hand_in: Mapping[str, Any], student: str) -> str:
    """Return what a decision calls a hand-in. `student` is that of its `Origin`."""
    return code_for(student, fingerprint_of(hand_in))
