"""The house style is a rule for the parts in shipped.toml, and advice for a lecturer's own."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from dslab.authoring.cells import Source, SourceCell
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.lint.style import MOST_ADVICE, advice, lesson_faults
from dslab.authoring.new_part import write_new_part
from dslab.authoring.source import parse_source, read_source
from tests.places import ROOT
from tests.sections import SHIPPED, section, shipped, shipped_sources

TOO_LONG = "Given `n` euros, we must decide" + " and wait" * 15 + "."
OWN = f'''\
# %% [markdown] name="a-lecturers-why" tags=["why"]
# ## How many servers do we buy?
#
# We keep our files in S3.
# {TOO_LONG}
'''


def own_section(folder, lesson):
    (folder / "source/11_own/spares").mkdir(parents=True)
    (folder / "source/11_own/spares/lesson.py").write_text(lesson, "utf-8")
    return read_source(folder / "source/11_own")


def test_advice_names_the_file_and_the_line(tmp_path):
    shape, sentence = advice(own_section(tmp_path, OWN))
    assert shape.startswith("11_own/spares/lesson.py, line 1: ")
    assert "`Prediction`" in shape and "one exercise" in shape and '"reading"' in shape and '"why"' not in shape
    assert sentence.startswith("11_own/spares/lesson.py, line 5: split this 36-word sentence")
    assert sentence.endswith(': "Given … euros, we must decide and wait and wait and wait …"')


WARM_UP = ("pick", "def pick(): ...", 15)
PROPERTY = ("vote-property", "def holds(): ...", 5)
ACCEPTOR = ("acceptor", "class Acceptor: ...", 25)
PROPOSER = ("proposer", "class Proposer: ...", 35)


@pytest.mark.parametrize(("exercises", "remedy"), [
    ([WARM_UP], None),
    ([ACCEPTOR], None),
    ([WARM_UP, PROPOSER], None),
    ([WARM_UP, PROPERTY, ACCEPTOR, PROPOSER], None),
    ([PROPERTY], "set one exercise"),
    ([PROPOSER], "set one exercise"),
    ([WARM_UP, ("count", "def count(): ...", 10)], "set one exercise"),
    ([WARM_UP, ("learner", "class Learner: ...", 40)], "up to 35 minutes"),
    ([WARM_UP, ACCEPTOR, PROPOSER, ("learner", "class Learner: ...", 10)], "at most 2 classes"),
])
def test_a_property_and_two_classes_may_follow_the_first_exercise(exercises, remedy):
    cells = [SourceCell("markdown", "why", "## Voting", 1, ("why",)), SourceCell("code", "guess", "Prediction()", 2)]
    for name, code, minutes in exercises:
        heading = f"### Exercise: write it ({minutes} minutes)"
        cells.append(SourceCell("markdown", f"{name}-task", heading, 3, ("exercise",), name))
        cells.append(SourceCell("code", name, code, 4, ("exercise",), name))
    cells.append(SourceCell("markdown", "reading", "A paper.", 5, ("reading",)))
    source = Source(Path("11_own"), "11-own", tuple(cells))
    (number,) = source.numbered
    faults = lesson_faults(source, number)
    assert [remedy in fault for fault in faults] == ([True] if remedy else [])


def test_a_step_that_does_not_fit_its_lab_gets_advice(tmp_path):
    step = "Click on it. " * 15
    assert "shorten this step" in "\n".join(advice(own_section(tmp_path, f"{OWN}#\n# 1. {step}\n")))


def test_advice_is_no_flood(tmp_path):
    found = advice(own_section(tmp_path, OWN + f"# {TOO_LONG}\n" * 20))
    assert len(found) == MOST_ADVICE and "17 more" in found[-1]


def test_the_part_to_start_from_gets_no_advice(tmp_path):
    write_new_part(tmp_path, "11-own/spares")
    assert advice(read_source(tmp_path / "source/11_own")) == []


def test_own_parts_are_not_taken_for_shipped_ones(tmp_path):
    ours = shipped(section("generals"))
    longer = parse_source(ours.path, f"{ours.path.read_text('utf-8')}\n{OWN}")
    assert advice(longer) and shipped(longer) == ours
    assert shipped(own_section(tmp_path, OWN)).cells == ()


def test_no_shipped_part_escapes_by_another_name():
    for source in shipped_sources():
        found = {part[0].name for part in source.numbered.values()}
        assert found == set(SHIPPED[source.name]), "rename or remove this part in tests/shipped.toml too"


def test_ruff_accepts_what_we_ship():
    """pyproject.toml keeps ruff out of notebooks/, because one file can hold both our parts and a lecturer's."""
    ours = {(cell.path, cell.line) for source in shipped_sources() for cell in source.cells + source.hints}
    headers = {(cell.path, cell.line) for source in map(section, SHIPPED) for cell in source.cells + source.hints}
    files = [*{path for path, _ in ours}, *NOTEBOOKS.glob("data/projects/*/service.py"),
             NOTEBOOKS / "data/projects/auction.py", NOTEBOOKS / "workshops/questions/your_own_protocol.py"]
    done = subprocess.run([sys.executable, "-m", "ruff", "check", "--output-format=json", *files], cwd=ROOT,
                          capture_output=True, encoding="utf-8")
    assert done.stdout, done.stderr
    found = []
    for finding in json.loads(done.stdout):
        file, row = Path(finding["filename"]), finding["location"]["row"]
        above = [line for path, line in headers if path == file and line <= row]
        if not above or (file, max(above)) in ours:
            found.append(f"{file}:{row}: {finding['code']} {finding['message']}")
    assert not found, "\n".join(found)
