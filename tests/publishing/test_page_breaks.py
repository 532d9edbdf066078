"""Where the book's pages end in a box of rules."""

import io
import re

import pypdf
import pytest

from dslab.common.places import PACKAGE
from dslab.publishing.notes.book import _fields
from dslab.publishing.notes.manuscript import Block
from dslab.publishing.tools import installed

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]


@pytest.mark.parametrize("rules_per_event", [3, 12])
def test_a_long_box_fills_the_page_and_breaks_no_rule(tmp_path, rules_per_event):
    lines = []
    for number in range(12):
        if number % rules_per_event == 0:
            lines.append(Block("text", "EVENT"))
        lines.append(Block("assumption", "BEGIN #lorem(30) END", label=f"R{number}", anchor=f"r{number}"))
    box = Block("algorithm", title="Voting", anchor="voting", inner=lines)
    template = (PACKAGE / "publishing/notes/book.typ").read_text("utf-8")
    main = tmp_path / "box.typ"
    main.write_text(f"{template}\n#block(height: 16cm)\n#algorithm({_fields(box)})", "utf-8")

    first, second = (page.extract_text() for page in pypdf.PdfReader(io.BytesIO(installed().typst(main))).pages)
    assert re.findall("EVENT|BEGIN|END", first)[-1] == "END"
    assert re.findall("EVENT|BEGIN|END", second)[0] == ("EVENT" if rules_per_event == 3 else "BEGIN")
    assert "continued" not in first and "Voting (continued)" in second
