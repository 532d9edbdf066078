"""The notebooks of the builds say what they count in the course at hand, and show the drawings of the notes."""

import pytest

from dslab.authoring.build_titles import build_labels
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.pictures import DRAWN, with_drawings
from dslab.authoring.schedule import Schedule
from dslab.authoring.source import read_source

WORKSHOPS, COURSES = NOTEBOOKS / "source/workshops", NOTEBOOKS / "source/courses"


def opening(workshop, course):
    return read_source(WORKSHOPS / f"{workshop}.py", course).cells[0].text


@pytest.mark.parametrize(
    ("name", "labels"), [("algorithms", "1a 1b 1c 2a 2b"), ("ten-weeks", "1a 1b 1c"), ("six-weeks", "1")]
)
def test_label_and_weight_follow_the_course(name, labels):
    course = read_course(file=COURSES / f"{name}.toml")
    assert list(build_labels(course).values()) == [f"Build {label}" for label in labels.split()]
    text = opening("build_raft", course)
    assert text.startswith(f"# Build {labels.split()[0]}: ")
    assert "Its 36 points" in text
    assert f" {Schedule(course).weights['builds']:g}% " in text


def test_only_what_counts_is_called_graded():
    course = read_course(file=COURSES / "ten-weeks.toml")
    assert 'Only the 10 points for "write the service"' in opening("your_store", course)
    assert not any(word in opening("quorum_store", course) for word in ("Build", "graded", "<!--"))


def test_a_weight_that_is_rescaled_is_not_stated(tmp_path):
    text = (COURSES / "six-weeks.toml").read_text("utf-8").replace("final = 60", "final = 40\nproject = 20")
    (tmp_path / "course.toml").write_text(text, "utf-8")
    assert "%" not in opening("build_raft", read_course(file=tmp_path / "course.toml"))


@pytest.mark.parametrize("workshop", ["build_raft", "your_store", "whole_raft", "quorum_store", "whole_quorum"])
def test_the_drawings_of_the_notes_are_embedded_unless_their_part_is_deleted(workshop, tmp_path):
    text = "\n".join(cell.text for cell in read_source(WORKSHOPS / f"{workshop}.py").cells)
    assert with_drawings(text, WORKSHOPS).count("<figure") == len(DRAWN.findall(text)) > 0
    assert ".svg" not in with_drawings(text, tmp_path)
