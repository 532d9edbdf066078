"""What a verdict offers besides hints: the model answer, and the student's last passing answer.

An output is saved with its notebook and handed in, so an offer never contains either answer. It contains only what
the extension needs to show a button, and without the extension, a link or a sentence.
"""

from __future__ import annotations

import os
from html import escape
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote
from zlib import crc32

from dslab.common.model_answers import find_model_answers
from dslab.common.notebook_host import current_host, has_extension, kernel_folder

from .answers import normalized
from .kept_answers import KeptAnswer
from .pieces import with_code

# `model_answer.js` reveals the button, so it does not show where it would do nothing, as in an export.
# In an untrusted notebook, JupyterLab would drop a `hidden` that has no value.
_COMPARE = '<button type="button" class="dc-compare" hidden="hidden">Compare with the model answer</button>'


class Offer(NamedTuple):
    """HTML for a verdict, and entries for its metadata."""

    html: str
    metadata: dict[str, Any]


NO_OFFER = Offer("", {})


def offer_model_answer(folder: Path, exercise: str) -> Offer:
    """Offer the model answer to an exercise if this folder of notebooks contains it."""
    places = find_model_answers(folder, exercise)
    if not places:
        return NO_OFFER
    if has_extension():
        return Offer(_COMPARE, {"model_answer_in": _relative(places[0])})
    released = places[-1]
    if released.suffix != ".ipynb" or current_host() == "colab":  # Colab's outputs cannot link to a file
        return NO_OFFER
    return Offer(f'<a href="{escape(quote(_relative(released)))}"><u>Open the model answers</u></a>', {})


def _relative(place: Path) -> str:
    return Path(os.path.relpath(place, kernel_folder())).as_posix()


def offer_kept_answer(kept: KeptAnswer, checks: int, is_lost: bool) -> Offer:
    """Offer the kept answer to an exercise with this many checks. `is_lost` says that another answer did not pass."""
    about = {"checksum": crc32(normalized(kept.code)), "passed": kept.passed_checks, "of": checks, "lost": is_lost}
    html = ""
    if is_lost and not has_extension():
        call = f'import dslab; dslab.restore("{kept.exercise}", passed=True)'
        advice = f"To see your last passing answer, run `{call}` in a new cell."
        html = f"<p>{with_code(advice)}</p>"
    return Offer(html, {"kept": about})
