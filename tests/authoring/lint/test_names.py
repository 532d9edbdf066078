"""Each part of a notebook starts on its own, and no check needs a name that a student may define."""

from __future__ import annotations

from pathlib import Path

import pytest

from dslab.authoring.cli import main
from dslab.authoring.lint.names import first_breach
from dslab.authoring.source import parse_source

SECOND = '''
# %% [markdown] name="more-why" tags=["why"]
# <a id="more"></a>
# ## More sums
# This part is for tomorrow.

# %% name="more-setup"
import math

# %% name="more-play" tags=["play"]
math.fsum([0.1, 0.2])
'''


def breach(text):
    """The cell and the sentence of the first breach, or None."""
    found = first_breach(parse_source(Path("01_small_sum.py"), text))
    return found and (found[0].name, found[1])


def test_a_heading_of_level_two_begins_a_part(text):
    """What stands before the first one is a part, too; other headings begin none."""
    end = '\n# %% [markdown] name="more-end"\n# ### The end\n'
    source = parse_source(Path("01_small_sum.py"), text + SECOND + end)
    assert [[part[0].name, part[-1].name] for part in source.parts] == [
        ["sum-why", "sum-later"],
        ["more-why", "more-end"],
    ]
    assert sum(source.parts, ()) == source.cells


def test_a_sound_source_has_no_breach(text):
    """Answers may use what their part defines, and checks the answer."""
    assert breach(text + SECOND) is None


PARTS = [
    pytest.param("import math\n", "1\n", "more-play", 'needs "math"', id="import missing"),
    pytest.param("math.fsum(", "os.getcwd(", "more-play", 'needs "os"', id="import of another part"),
    pytest.param("math.fsum(", "add(*", "more-play", 'needs "add"', id="answer of another part"),
    pytest.param("math.fsum(", "import os\n(", "more-play", "in the middle of a part", id="import in the middle"),
    pytest.param(' tags=["play"]\nmath', "\nmath", "more-play", "in the middle of a part", id="second set-up"),
]


@pytest.mark.parametrize(("old", "new", "cell", "words"), PARTS)
def test_a_part_that_does_not_start_alone_is_named(text, old, new, cell, words):
    """With the cell that must import or define it."""
    assert old in SECOND
    where, said = breach(text + SECOND.replace(old, new, 1))
    assert where == cell and words in said
    assert said.endswith(' "more-setup", the first code cell of its part')


def test_a_cell_that_uses_a_switched_off_answer_must_be_switched_off_too(tmp_path, text):
    exercise = '# %% name="more-mean-exercise" tags=["exercise", "off"]\ndef mean(values):\n    pass\n\n'
    path = tmp_path / "01_small_sum.py"
    play = '# %% name="more-play"'
    path.write_text(text + SECOND.replace("math.fsum", "mean").replace(play, exercise + play))
    cell, said, _ = first_breach(parse_source(path, path.read_text()))
    assert cell.name == "more-play" and 'add "off" to the tags of this cell' in said and "import" not in said


CHECKS = [
    pytest.param("builtins.print(", "print(", '"import builtins" and "builtins.print"', id="built-in"),
    pytest.param("assert (add", "assert os and (add", '"import dslab" and the full name', id="name of the set-up"),
    pytest.param("import builtins", "import json, builtins", '"import dslab"', id="module that a student may have"),
    pytest.param("try:", "wanted = (3, 3)\ntry:", '"import dslab"', id="name of its own"),
    pytest.param("assert add(1001", "assert sorted([1]) and add(1001", '"builtins.sorted"', id="hidden check"),
]


@pytest.mark.parametrize(("old", "new", "remedy"), CHECKS)
def test_a_check_that_needs_or_replaces_a_name_is_named(text, old, new, remedy):
    """A student may have given the name to something else, or need it."""
    assert old in text
    where, said = breach(text.replace(old, new, 1))
    assert where in ("sum-add-check", "sum-add-hidden") and "a student may have defined" in said and remedy in said


def test_the_build_stops_at_a_breach(course, capfd):
    """In one sentence with file and line; nothing is written."""
    source = course / "source" / "01_small_sum.py"
    text = source.read_text("utf-8").replace("builtins.print(", "print(")
    source.write_text(text, encoding="utf-8")
    assert main(["build", "--notebooks", str(course)]) == 1
    line = text[: text.index('# %% name="sum-add-check"')].count("\n") + 1
    said = capfd.readouterr().err
    assert said.startswith(f'01_small_sum.py, line {line}: the check "sum-add-check" uses "print"')
    assert said.count("\n") == 1
    assert not (course / "01-small-sum.ipynb").exists()


def test_a_check_may_loop_over_names_that_are_reserved_for_checks(text):
    loop = "for n in (1, 2):\n    assert add(n, 0) == n\nassert add(1001"
    assert 'call it "dslab_n"' in breach(text.replace("assert add(1001", loop))[1]
    assert breach(text.replace("assert add(1001", loop.replace(" n", " dslab_n").replace("(n", "(dslab_n"))) is None
