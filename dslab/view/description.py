"""Stores a picture's text equivalent in its SVG, from where `labextensions/dslab/saved.js` lists it line by line."""

from __future__ import annotations

from collections.abc import Iterable
from html import escape


def describe(sentences: Iterable[str]) -> str:
    """Returns a <desc> element with one sentence per line, or "" if there is nothing to say."""
    lines = "\n".join(" ".join(sentence.split()) for sentence in sentences if sentence)
    return f"<desc>{escape(lines, quote=False)}</desc>" if lines else ""
