"""What all cards are made of: HTML without scripts, so that a saved notebook shows them without a kernel."""

from __future__ import annotations

import re
from functools import cache
from html import escape
from pathlib import Path

from dslab.view.colours import GREYS, LIGHT

_SHEETS = ("host.css", "cards.css")


def with_code(text: str) -> str:
    """Text as HTML, with `code` marked."""
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(text))


def words(head: str, small: str) -> str:
    """A headline above a quiet line."""
    return f'<div class="dc-words"><b>{with_code(head)}</b><div class="dc-quiet">{with_code(small)}</div></div>'


def button(label: str, link: str) -> str:
    """A button with the attributes of a link; without them, nothing."""
    return f' <a class="dc-button" {link}>{label}</a>' if link else ""


def segments(filled: list[bool]) -> str:
    """A bar of small boxes."""
    marks = "".join('<i class="dc-done"></i>' if one else "<i></i>" for one in filled)
    return f'<span class="dc-segments" aria-hidden="true">{marks}</span>'


def card(label: str, content: str) -> str:
    """The frame, with its styles; `label` is its name for a screen reader."""
    return (f"<style>{_style()}</style>"
            f'<div class="dslab-card mathjax_ignore" role="group" aria-label="{label}">{content}</div>')


@cache
def _style() -> str:
    """A card follows the theme of JupyterLab, VS Code or Colab, and is light elsewhere."""
    back, fore = f"var(--jp-layout-color0, {LIGHT.background})", f"var(--jp-ui-font-color0, {LIGHT.foreground})"
    greys = "".join(f"--ds-{name}: color-mix(in srgb, var(--ds-fg) {share}%, var(--ds-bg)); "
                    for name, share in GREYS.items())
    rules = "".join((Path(__file__).parents[1] / "static" / name).read_text("utf-8") for name in _SHEETS)
    return f".dslab-card {{ --ds-bg: {back}; --ds-fg: {fore}; {greys}}}\n" + rules
