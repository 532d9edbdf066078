"""No style of ours has a form that Chromium takes and Safari drops without a word."""

import re

import pytest

from tests.places import ROOT

SUFFIXES = {".css", ".js", ".html", ".svg", ".py"}
LINES = {"none", "inherit", "underline", "overline", "line-through", "!important"}
NEED_PREFIX = ("user-select", "backdrop-filter", "box-decoration-break", "text-size-adjust", "initial-letter")


def advice(text):
    """Yield what to change in a style sheet, or in a program that holds one."""
    for value in re.findall(r"""text(?:-d|D)ecoration["']?\s*[:=]\s*["'`]?([^;}"'`]+)""", text):
        if not LINES.issuperset(value.split()):
            yield f"write `{value}` as text-decoration-line, -style, -color and -thickness"
    for name in NEED_PREFIX:
        if text.count(f"{name}:") != 2 * text.count(f"-webkit-{name}:"):
            yield f"write -webkit-{name} beside each {name}"


def test_safari_understands_our_styles():
    folders = ROOT / "dslab", ROOT / "notebooks/source"
    files = [file for folder in folders for file in folder.rglob("*") if file.suffix in SUFFIXES]
    assert [f"{file}: {change}" for file in files for change in advice(file.read_text("utf-8"))] == []


@pytest.mark.parametrize(
    "text",
    [
        "a { text-decoration: underline dotted }",
        '<s style="text-decoration:line-through 2px">',
        'link.style.textDecoration = "underline var(--ink)";',
        "a { -webkit-user-select: none; user-select: none } b { user-select: text }",
    ],
)
def test_a_planted_style_is_found(text):
    assert len(list(advice(text))) == 1
