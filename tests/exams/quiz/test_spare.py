"""Questions on the course's own servers, which fill the gaps of a sheet."""

import re

import pytest

from dslab.debug.spoilers import IN_SECTIONS
from dslab.exams.quiz import spare
from dslab.exams.quiz.changes import changes_by_line
from tests.exams.quiz.second_replay import spare_keys_of
from tests.exams.quiz.sheets import QUORUM, RAFT, drawn, student, write


@pytest.mark.parametrize(("build", "package"), [(RAFT, "raft"), (QUORUM, "quorum")])
def test_no_solution_to_a_lessons_exercise_is_listed_or_changed(build, package):
    entries = [entry.split(": ") for exercise in IN_SECTIONS.values() for entry in exercise.split("; ")]
    hidden = [name for module, names in entries if module.split(".")[0] == package for name in names.split()]
    files, _ = spare.spare_server(build)
    text = re.sub(r"\n\s*\n", "\n", "\n".join(files.values()))
    bodies = re.findall(rf"def (?:{'|'.join(hidden)})\(.*\n((?: {{8}}.*\n)+)", text)
    assert bodies and all(re.fullmatch(r' +"Not shown: .*"\n', body) for body in bodies)
    changes = [changes[0] for name, text in files.items() for changes in changes_by_line(name, text)]
    assert not any("Not shown" in change.old or "sha1" in change.old for change in changes)


@pytest.mark.slow
@pytest.mark.parametrize(("build", "count"), [(RAFT, 3), (QUORUM, 2)])
def test_spare_yields_a_full_sheet_whose_keys_a_second_replay_confirms(build, count):
    sheet = spare.draw_spare(build, "1")
    keys = [[part["key"] for part in question["parts"]] for question in sheet["questions"]]
    assert len({question["situation"] for question in sheet["questions"]}) == count
    assert [spare_keys_of(sheet["files"], question) for question in sheet["questions"]] == keys


@pytest.mark.parametrize("name", ["pages/ann.html", "print.html", "notebooks/ann.ipynb", "keys/tutors/ann.html"])
def test_spare_questions_are_labelled_and_come_with_their_own_listing(tmp_path, name):
    own, files = drawn(RAFT, 1, line="self.mine = 1")
    other, other_files = drawn(RAFT, line="self.theirs = 1", file="protocol.py")
    write(tmp_path, {student("ann"): [(own | {"spare": other | {"files": other_files}}, files)]}, [RAFT])
    text = (tmp_path / name).read_text("utf-8")
    assert text.count("own server, not your code") == (
        4 if name.startswith("pages") else 2
    )  # a page embeds the notebook
    assert re.search(r"(?s)self\.mine.*Spare server .{1,3}Raft.{1,9}protocol.*self\.theirs", text)
