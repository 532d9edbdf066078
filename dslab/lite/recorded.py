"""What a cell shows that can't run in a browser: one sentence, and the run that was recorded for the site."""

from __future__ import annotations

import hashlib
from html import escape
from typing import Any

from dslab.widgets.progress.pieces import card, with_code

Output = dict[str, Any]     # "data" and "metadata", as in a notebook
_SUBJECTS = {"check": "This check", "setup": "Some code in this part"}


def file_of(cell: str, code: str) -> str:
    """Where the site has the outputs of the cell with this id. A cell that a student has changed has none."""
    if code.startswith("# "):  # the heading of a folded cell, which a student's older notebook lacks
        code = code.partition("\n")[2]
    return f"recorded/{hashlib.sha256(f'{cell} {code.strip()}'.encode('utf-8', 'replace')).hexdigest()[:16]}.json"


def notice(reason: str, role: str, has_run: bool) -> Output:
    """The sentence, as a card. A set-up speaks for its part, because its other imports still work."""
    said = f"{_SUBJECTS.get(role, 'This cell')} {reason}"
    more = "Your answer was not checked." if role == "check" else "A recorded run is shown below." * has_run
    content = f'<div class="dc-line dc-slim"><div class="dc-words">{escape(said)}<div class="dc-quiet">{more}</div>'
    return _output(f"{said} {more}".strip(), card("Where this cell runs", f"{content}</div></div>"), elsewhere=reason)


def question(prediction: dict[str, Any]) -> Output:
    """The fields of a `Prediction`, as a card. The site's style hides the outputs below it until one fold is open."""
    right = next(option for option in prediction["options"] if option[0] == prediction["right"])
    folds = ""
    for option in prediction["options"]:
        reply = f"Not right. {option[2]} The right answer is: {right[1]}" if option is not right else "Right."
        folds += (f'<details class="dc-part dc-guess"><summary>{with_code(option[1])}</summary>'
                  f"<p>{with_code(reply)}</p><p>{with_code(right[2])}</p></details>")
    head = (f'<div class="dc-line"><div class="dc-words"><b>{with_code(prediction["question"])}</b>'
            '<div class="dc-quiet">Click your answer to see the recorded run.</div></div></div>')
    return _output(prediction["question"], card("Prediction", head + folds))


def _output(text: str, html: str, **about: str) -> Output:
    return {"data": {"text/plain": text, "text/html": html}, "metadata": {"dslab": about} if about else {}}
