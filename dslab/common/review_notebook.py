"""The notebook *Review*, which is the same in every course. It is not in the outline, and nobody hands it in."""

from __future__ import annotations

import json
from pathlib import Path

REVIEW_NOTEBOOK = Path("review.ipynb")
_TEXT = """\
# Review

Run the cell below to answer again the predictions and problems that you got wrong. A question is due one day after a
wrong answer. If you keep getting it right, it returns after 3, 7 and 21 days, and is then retired. For one that needs a
lab or code, you get a link instead. Nothing here is marked. The [revision sheet](revision.md) has the main points."""
_CODE = "from dslab.review import Review\n\nReview()"


def review_notebook() -> str:
    """Return the text of the notebook's file. Its kind is not "student", so the extension offers no *Hand in*."""
    text = {"cell_type": "markdown", "id": "review-title", "metadata": {}, "source": _TEXT.splitlines(keepends=True)}
    code = {
        "cell_type": "code",
        "execution_count": None,
        "id": "review-questions",
        "metadata": {"dslab": {"role": "demo"}},
        "outputs": [],
        "source": _CODE.splitlines(keepends=True),
    }
    metadata = {
        "dslab": {"kind": "review", "name": REVIEW_NOTEBOOK.stem},
        "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
        "language_info": {"name": "python"},
    }
    notebook = {"cells": [text, code], "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}
    return json.dumps(notebook, indent=1) + "\n"
