"""What the manual and the student notebooks show is public, so each name that they show must exist."""

import importlib
import inspect
import textwrap
from contextlib import suppress

import pytest

from dslab.authoring.notebooks import student_notebook
from tests.editions.needed_names import needed_names
from tests.manuals.pages import PAGES, blocks, spans
from tests.sections import shipped_sources

FOR_MAINTAINERS = ("changelog.md", "changing-the-code.md", "javascript.md", "releasing.md", "running-tests.md")


def shown_code():
    """Yield each piece of code with its page or notebook. Not all of it is Python."""
    for page, text in PAGES.items():
        if not page.endswith(FOR_MAINTAINERS):
            yield from ((page, code) for code in (*blocks(text), *spans(text)))
    for source in shipped_sources():
        for cell in student_notebook(source)["cells"]:
            text = cell["source"]
            pieces = [text] if cell["cell_type"] == "code" else [*blocks(text), *spans(text)]
            yield from ((source.name, code) for code in pieces)


def exists(name):
    """Tell whether a result of `needed_names` exists. What a call returns is not followed."""
    path, _, rest = name.partition("(")
    found = importlib.import_module("dslab")
    try:
        for part in path.split(".")[1:]:
            found = (
                getattr(found, part) if hasattr(found, part) else importlib.import_module(f"{found.__name__}.{part}")
            )
        if rest.endswith("=)") and "(" not in rest:
            inspect.signature(found).bind_partial(**{rest.removesuffix("=)"): None})
    except (ImportError, AttributeError, TypeError):
        return False
    return True


@pytest.mark.landing
@pytest.mark.slow
def test_each_name_that_the_manual_or_a_student_notebook_shows_exists():
    shown = {}
    for place, code in shown_code():
        with suppress(SyntaxError):
            shown |= dict.fromkeys(needed_names(textwrap.dedent(code)), place)
    assert {"dslab.Lab", "dslab.simulate"} <= shown.keys()
    assert {name: place for name, place in shown.items() if not exists(name)} == {}
    assert not exists("dslab.raft.Server.on_nothing") and not exists("dslab.simulate(nothing=)")
