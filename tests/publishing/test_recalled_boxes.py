"""Part 2.4 recalls the election of 2.3. Whatever is chosen, a reader gets those rules exactly once."""

import shutil
from types import SimpleNamespace

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.outline import notes_data
from dslab.authoring.parts import parts_in
from dslab.authoring.source import recall_warnings
from dslab.publishing.course import Course, Lecture
from dslab.publishing.notes.manuscript import blocks_of, flat
from dslab.publishing.notes.references import notes_of
from dslab.publishing.plans import Plan, plan_of

pytestmark = pytest.mark.slow


def choose(folder, names):
    shutil.copytree(NOTEBOOKS / "source/02_consensus", folder / "source/02_consensus")
    shutil.copytree(NOTEBOOKS / "source/workshops", folder / "source/workshops")  # a cell's `needs` names one
    (folder / "source/course.toml").write_text(f'[[section]]\nname = "02-consensus"\nparts = {names}\n', "utf-8")


@pytest.mark.parametrize("names", [["raft", "raft-commit"], ["raft-commit"]])
def test_notebook_and_lab_have_a_rule_once(tmp_path, names):
    choose(tmp_path, names)
    parts = parts_in(tmp_path)
    assert sum(part.notes.count("**R5.**") for part in parts) == 1
    assert sum("**R5.**" in box["text"] for part in parts for box in notes_data(part)["boxes"] if box["code"]) == 1
    assert not list(recall_warnings(read_course(tmp_path)))
    lab = notes_data(parts[-1])
    assert lab["switches"].keys() <= lab["assumptions"].keys()
    assert any("**R5.**" in box["text"] for box in lab["boxes"])
    assert {"R1", "R5"} <= set(plan_of(parts[-1]).named("algorithm", "without"))


def test_a_deleted_box_stops_only_the_slides_that_show_it(tmp_path):
    choose(tmp_path, ["raft-commit"])
    shutil.rmtree(tmp_path / "source/02_consensus/raft")
    (part,) = parts_in(tmp_path)
    part.slides.write_text("## Votes\n@without R5\n", "utf-8")
    with pytest.raises(BuildError, match='line 1: @without cannot find "R5"'):
        plan_of(part)


@pytest.mark.parametrize("numbers", [["2.3", "2.4"], ["2.4"]])
def test_the_book_prints_a_rule_once_and_links_to_it(parts, numbers):
    lectures = tuple(Lecture(parts[number], Plan(parts[number].slides), {}) for number in numbers)
    (chapter,) = notes_of(Course("Raft", "", lectures, SimpleNamespace(pandoc=lambda text, *_: text))).chapters
    blocks = [block for _, own in chapter.parts for block in flat(own)]
    (rule,) = [block for block in blocks if (block.kind, block.label) == ("assumption", "R5")]
    assert any(f"[R5](#{rule.anchor})" in block.text for block in chapter.parts[-1][1] if block.kind == "proof")


def edit(folder, part, old, new):
    lesson = folder / "source/02_consensus" / part / "lesson.py"
    lesson.write_text(lesson.read_text("utf-8").replace(old, new), "utf-8")


@pytest.mark.parametrize("names", [["raft", "raft-commit"], ["raft-commit"]])
@pytest.mark.parametrize("name", ["misspelt", "raft-vote-exercise", "commit-notes-algorithm", "raft-notes-algorithm"])
def test_only_a_public_box_of_another_part_is_recalled(tmp_path, names, name):
    choose(tmp_path, names)
    edit(tmp_path, "raft", '"algorithm"]', '"algorithm", "solution"]')
    edit(tmp_path, "raft-commit", 'recalls="raft-notes-algorithm"', f'recalls="{name}"')
    part = parts_in(tmp_path)[-1]
    assert len(notes_data(part)["boxes"]) == 3 and "From the election to the log" in part.notes
    (warning,) = recall_warnings(read_course(tmp_path))
    assert "raft-commit/lesson.py, line" in warning and f'"{name}"' in warning


@pytest.mark.parametrize("keys", ['["notes"] recalls=["a"]', '["notes", "algorithm"] recalls="a"'])
def test_recalls_is_one_name_on_a_cell_that_can_be_replaced(tmp_path, keys):
    choose(tmp_path, ["raft-commit"])
    edit(tmp_path, "raft-commit", '["notes"] recalls="raft-notes-algorithm"', keys)
    with pytest.raises(BuildError, match=r"lesson.py, line \d+: .* has an invalid or misplaced `recalls`"):
        parts_in(tmp_path)


def test_the_book_draws_the_logs_of_term_3_after_their_run(parts):
    """These drawings are the lesson's. The first follows the run, and the second the answer that it would reveal."""
    blocks = blocks_of(Lecture(parts["2.4"], Plan(parts["2.4"].slides), {}))
    at = next(at for at, block in enumerate(blocks) if "Go back to step 3" in block.text)
    assert blocks[at - 3].text.startswith("1. n1 copies") and "In term 3" in blocks[at - 2].svg
    assert blocks[at + 1].text.startswith("**Answer.**") and "A quorum holds" in blocks[at + 2].svg
