"""Worked runs show what the simulator did, stay up to date, and fit on slides."""

import re
import runpy
from itertools import combinations, pairwise
from xml.etree import ElementTree

import pytest
from matplotlib.path import Path as Outline

from dslab import at, simulate
from dslab.authoring.cells import BuildError
from dslab.authoring.cli import _renew_figures
from dslab.authoring.figures import WorkedRun
from dslab.authoring.figures.drawing import SIGNATURE, draw
from dslab.authoring.figures.files import SCRIPT, renew_figures
from dslab.authoring.pictures import folded_text_form, picture, text_form, with_drawings
from dslab.common.places import PACKAGE
from dslab.protocols import transfer
from dslab.publishing.slides.windows import stages
from tests.sections import shipped_parts

MANUAL = (PACKAGE / "docs/editing-slides.md").read_text("utf-8")
EXAMPLE = re.search(r"(?s)## Worked runs.*?```python\n(.*?)```", MANUAL)[1]
FOLDERS = {part.name: part.path for part in shipped_parts() if (part.path / SCRIPT).is_file()}


def texts_of(svg):
    return re.findall(r"<text.*?</text>", svg)


def outlines_of(svg):
    """The rectangle behind each note, label and divider, read from the file."""
    for group in ElementTree.fromstring(svg).iterfind(".//*[@data-rows]"):
        x, y, width, height = (float(group.find("{*}rect").get(key)) for key in ("x", "y", "width", "height"))
        a, b, c, d, e, f = map(float, re.findall(r"[-\d.]+", group.get("transform", "1 0 0 1 0 0")))
        left, top, right, bottom = x + 1, y + 1, x + width - 1, y + height - 1
        corners = [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)]
        yield "".join(group.itertext()), Outline([(a * u + c * v + e, b * u + d * v + f) for u, v in corners])


def test_the_example_of_the_manual_is_drawn_and_kept_up_to_date(tmp_path, capsys):
    (part := tmp_path / "bank").mkdir()
    (part / "lesson.py").touch()
    (part / SCRIPT).write_text(EXAMPLE)
    assert _renew_figures([tmp_path], check=False) and _renew_figures([tmp_path], check=True)
    (part / SCRIPT).write_text(EXAMPLE.replace("bank()", "bank(amount=5)"))
    assert not _renew_figures([tmp_path], check=True)
    assert "payment.svg is out of date" in capsys.readouterr().err
    assert "<li>Step 1. At Ada: R9 committed, 70 euros.</li>" in with_drawings("![](payment.svg)", part)
    renew_figures(part)
    assert "95 euros" in with_drawings("![](payment.svg)", part)


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ('"n2", "Decision"', '"n2", "Vote"', 'line 11: .*no matching event "Vote".*Prepare at 30'),
        ("step=1", "nth=2", "no matching event"),
        ("step=1", "sender='n3'", "no matching event"),
        ("step=1", "after=51", "no matching event"),
        ("{balance}", "{money}", "no field 'money'.*balance"),
        ('"n3":', '"n9":', "no n9: choose from n1, n2, n3"),
        ('"Vote":', '"Veto":', "no Veto"),
        ("{state}", "w" * 40, "wider than n2's lane"),
        ("FIGURES", "run.note('n2', 'Decision'); FIGURES", "already has a note"),
        ("FIGURES", "FIGS", "FIGURES"),
        ('"payment"', '"../payment"', "rename the figure"),
        ('"payment"', '"mine"', "hand-drawn figure"),
    ],
)
def test_a_mistake_is_named_and_nothing_is_written(tmp_path, old, new, said):
    (tmp_path / "mine.svg").write_text("<svg/>")
    (tmp_path / SCRIPT).write_text(EXAMPLE.replace(old, new))
    with pytest.raises(BuildError, match=said):
        renew_figures(tmp_path)
    assert [path.read_text() for path in tmp_path.glob("*.svg")] == ["<svg/>"]


def test_the_text_form_tells_crashes_and_fates_and_markup_stays_text():
    trace = simulate(transfer.bank(), seed=1, schedule=[at(35, "crash", node="n1")], until=135)
    svg = draw(WorkedRun(trace, "<i>", lanes={"n1": "<b>", "n2": "Ada"}, messages={"Vote": "a&b", "Ask": "Ask"}))
    assert "<b>" in ElementTree.fromstring(svg).itertext()
    assert "<li>At &lt;b&gt;: crashes.</li>" in folded_text_form(svg)
    assert text_form(svg) == (
        "Ada sends “a&b” to <b>, which is lost. At <b>: crashes. "
        "Ada sends “Ask” to <b>, which is still on its way at the end."
    )


@pytest.mark.slow
@pytest.mark.parametrize("part", FOLDERS)
def test_the_figures_of_the_course_are_current_and_legible(part):
    folder = FOLDERS[part]
    drawn = {f"{name}.svg": draw(run) for name, run in runpy.run_path(str(folder / SCRIPT))["FIGURES"].items()}
    stored = {path.name: text for path in folder.glob("*.svg") if SIGNATURE in (text := path.read_text("utf-8"))}
    assert not {name for name, _ in drawn.items() ^ stored.items()}, "build again, and delete unused figures"
    for name, svg in drawn.items():
        for (first, outline), (second, other) in combinations(outlines_of(svg), 2):
            assert not outline.intersects_path(other), (name, first, second)
        whole = picture(folder / name).svg
        slides = [[set(texts_of(stage)) for stage in slide] for slide in stages(whole)]
        assert set().union(*(slide[-1] for slide in slides)) == set(texts_of(whole)), name
        assert len(slides[0]) > 1 and all(before < after for slide in slides for before, after in pairwise(slide)), name


def test_a_slide_uncovers_a_worked_run_at_its_numbered_steps():
    (slide,) = stages(picture(FOLDERS["raft"] / "election.svg").svg)
    marks = ["candidate in term 1", "votes for n2", "leader in term 1", "follows n2"]
    assert [[stage.partition("</desc>")[2].count(mark) for mark in marks] for stage in slide] == [
        [1, 0, 0, 0],
        [1, 2, 0, 0],
        [1, 2, 1, 0],
        [1, 2, 1, 2],
    ]
