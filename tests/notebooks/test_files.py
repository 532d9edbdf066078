"""What can be seen in the committed notebooks without running them."""

import nbformat
import pytest

from dslab.authoring.cli import main as build
from dslab.authoring.course import read_course, sources_in
from dslab.authoring.folders import NOTEBOOKS, all_sources_in, notebook_name, notebook_place
from dslab.authoring.notebooks import READERS_NOTE
from dslab.authoring.source import read_source
from dslab.grading.reading.hand_in_file import read_notebook
from dslab.release.assignment import main as release
from dslab.view.words import UNANSWERED
from dslab.widgets.charts.chart import NO_RUN
from tests.cases import each_notebook

SOURCES = sources_in(NOTEBOOKS)
NAMES = [notebook_name(path) for path in SOURCES]


def test_every_notebook_has_a_source_and_every_source_a_notebook():
    """Nobody edits the generated files, and none is forgotten."""
    assert NAMES
    assert {*NOTEBOOKS.glob("source/[!._]*.py"), *NOTEBOOKS.glob("source/workshops/[!._]*.py")} <= {*all_sources_in()}
    omitted = {NOTEBOOKS / notebook_place(path) for path in read_course().omitted}
    built = {*NOTEBOOKS.glob("*.ipynb"), *NOTEBOOKS.glob("workshops/*.ipynb")}
    assert built - omitted - {NOTEBOOKS / "review.ipynb"} == {NOTEBOOKS / notebook_place(path) for path in SOURCES}


@pytest.mark.notebook("00-start-here")
def test_the_first_notebook_and_the_readme_lead_to_every_notebook():
    card = nbformat.read(NOTEBOOKS / "00-start-here.ipynb", as_version=4).cells[-1].outputs[0].data["text/html"]
    table = (NOTEBOOKS / "README.md").read_text("utf-8").partition("## The notebooks")[2].partition("\n## ")[0]
    assert "clocks.ipynb" not in card + table, "the full course teaches its lessons as parts 1.8 and 4.7"
    for place in (notebook_place(path).as_posix() for path in SOURCES if path.stem not in ("00_start_here", "clocks")):
        assert f'href="{place}"' in card and f"]({place})" in table, place


@pytest.mark.parametrize("source", SOURCES, ids=NAMES)
def test_no_saved_chart_shows_an_error(source):
    """A chart turns every exception into a sentence, so the build does not notice it."""
    for cell in nbformat.read(NOTEBOOKS / notebook_place(source), as_version=4).cells:
        for output in cell.get("outputs", ()):
            text = " ".join(output.get("data", {}).get("text/plain", "").split())
            assert NO_RUN not in text or UNANSWERED in text, cell.id


@pytest.mark.parametrize("source", each_notebook(
    [path for path in SOURCES if read_source(path).exercises], real_services=False))
def test_release_makes_the_committed_notebook_from_the_instructors(source, tmp_path):
    def texts(path):
        cells = read_notebook(path).cells
        # An assignment is not run, so it has no saved pictures and lacks the note about them.
        return {cell.id: cell.source.replace(f"\n\n{READERS_NOTE}", "") for cell in cells}

    place = notebook_place(source)
    assert build([notebook_name(source), "--instructor", str(tmp_path / "own")]) == 0
    assert release([str(tmp_path / "own" / place), "--out", str(tmp_path / "handout")]) == 0
    (released,) = (tmp_path / "handout").rglob(place.name)
    assert texts(released) == texts(NOTEBOOKS / place)
