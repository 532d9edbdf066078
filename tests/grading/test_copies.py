"""Copies of a build are flagged, and independent answers are not; `tests.builds.copied` prints the shares."""

import pytest
from nbformat.v4 import new_code_cell, new_notebook

from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.grading.scoring.answer_listing import whole_answer
from dslab.lessons.any_language.starting import starter_cell
from dslab.lessons.whole_raft.judge import check_step
from dslab.lessons.whole_raft.scenarios import VISIBLE
from dslab.marks import similarity
from dslab.marks.holds.value import Final, Held, mark_in
from dslab.programs.source import Source
from tests.builds.copied import HONEST, OWN, STORES, edited, of_the_course, renamed, shares
from tests.builds.raft_answers import load
from tests.builds.short_cuts import graded

STUB = "class Store(Node):\n    pass"


def build(exercise):
    about = {"exercise": exercise}
    return assignment_of(hand_in_of(new_notebook(metadata={"dslab": {"name": "build"}}, cells=[
        new_code_cell(STUB, id="answer", metadata={"dslab": about | {"role": "answer"}}),
        new_code_cell("Store", id="check", metadata={"dslab": about | {"role": "check"}, "nbgrader": {"points": 1}}),
    ])), "build")


def mark_for(exercise, text, points=1):
    checks = [{"id": "check", "exercise": exercise, "status": "passed", "points": points, "max_points": 1}]
    found = similarity.copied_server_flags(build(exercise), {exercise: text}, checks)
    return mark_in({"name": "anna", "points": points, "max_points": 1, "checks": checks, "flags": found})


def flags(exercise, answers):
    found = similarity.copy_flags(build(exercise), {name: {exercise: text} for name, text in answers.items()})
    return {name: [one["text"] for one in ones] for name, ones in found.items() if ones}


@pytest.mark.parametrize("exercise", OWN)
def test_every_copy_of_the_courses_code_is_flagged_and_no_independent_answer(exercise):
    copied = of_the_course()[exercise]
    assert [name for name, texts in flags(exercise, copied).items() if "the course's" in texts[0]] == list(copied)
    assert flags(exercise, OWN[exercise]) == {}


@pytest.mark.parametrize("exercise", OWN)
def test_a_nearly_verbatim_copy_is_held_unless_it_earns_nothing(exercise):
    for name, text in of_the_course()[exercise].items():
        if "edited" not in name:
            assert shares(exercise, {name: text})[name, None] > similarity.COPIED + 0.15, name
            assert mark_for(exercise, text) == Held(("copy",)), name
            assert mark_for(exercise, text, points=0) == Final(0), name


@pytest.mark.parametrize("exercise", HONEST)
def test_no_honest_design_comes_near_to_being_held(exercise):
    for name, text in HONEST[exercise].items():
        assert shares(exercise, {name: text})[name, None] < similarity.COPIED - 0.15, name
        assert mark_for(exercise, text) == Final(1), name


@pytest.mark.slow
def test_the_design_from_the_workshop_is_a_right_answer():
    assert "right" in check_step("whole-raft", load(HONEST["whole-raft"]["from build-raft"]), *VISIBLE, seeds=[1])


@pytest.mark.slow
def test_the_grader_stores_the_hold_with_the_result():
    answers = {"raft-pasted": of_the_course()["whole-raft"]["pasted"],
               "raft-honest": HONEST["whole-raft"]["from build-raft"]}
    try:
        pasted, honest = (graded(name, ["whole-raft-check"], answers) for name in answers)
    finally:
        worker.close()
    assert pasted["points"] == honest["points"] == 6
    assert "copy" in mark_in(pasted).reasons and honest["flags"] == []


def test_copies_between_students_are_flagged_in_any_language_and_starters_are_not():
    go, plain, java = STORES["right_rename.go"], STORES["right_plain.py"], starter_cell("java", "Store")
    found = flags("whole-quorum", {"anna": go, "ben": renamed(go), "cleo": plain, "dan": renamed(edited(plain)),
                                   "eva": java, "finn": java})
    assert {name: text.partition("that of ")[2].split()[0] for name, (text,) in found.items()} == {
        "anna": "ben", "ben": "anna", "cleo": "dan", "dan": "cleo"}


def test_a_class_with_one_answer_gets_one_line_for_each_student():
    (text,) = flags("whole-quorum", dict.fromkeys("abcdef", STORES["model"]))["b"]
    assert "that of a (100%), c (100%), d (100%) and of 2 more" in text


def test_a_copy_is_found_in_a_folder():
    go = STORES["right_rename.go"]
    files = {"main.go": renamed(go).partition("\n")[2].encode(), "vendor/a/a.go": b"library", "notes.txt": b"remark"}
    text = whole_answer('Store = folder("mine")', STUB, "Store", [], {"mine": Source("mine", files)})
    assert "library" not in text and "remark" not in text
    assert list(flags("whole-quorum", {"anna": go, "ben": text})) == ["anna", "ben"]


@pytest.mark.parametrize(("answer", "used"), [
    ("class Store(Node): pass", []),
    ("class Store(Base): pass", [1, 0]),
    ("class Store(Store): pass", [3]),
    ("# see above", [3]),
    ("Store = other", [4]),
])
def test_the_other_cells_that_an_answer_needs_belong_to_it(answer, used):
    own = ["def f(): pass", "class Base(Node): g = f", "class Store: old = 1", "class Store: new = 1",
           "%%program other.go\npackage main", "unused = 1"]
    text = whole_answer(answer, STUB, "Store", own, {})
    assert text.split("\n\n# ---- another cell ----\n") == [answer, *(own[at] for at in used)]
