"""Exams and practice exams obey the contents of the course."""

import csv
import json
import re
import shutil
import sys
from dataclasses import asdict, replace
from random import Random

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.common.contents import COURSE_DATA, OUTLINE, Notebook, Part
from dslab.exams import practice
from dslab.exams.cli import main
from dslab.exams.compose import PLANS, draw_for_course, draw_topics, plan_for, why_no_exam
from dslab.exams.folder import Folder
from dslab.exams.syllabus import Syllabus
from dslab.exams.templates import topic_of
from tests.exams.courses import ELECTIVE, contents_of, course

pytestmark = pytest.mark.slow
PAPER = "--versions 1 --seed a-long-secret-phrase --out E"
OWN = """# %% [markdown] name="gossip-title"
# ## Gossip

# %% [markdown] name="gossip-reserved" tags=["problem", "solution"]
# **Problem 1 (1 mark).** Why does a rumour spread fast?
#
# <details><summary>Solution</summary>
#
# - At first, each round nearly doubles those who know it. **(1)**
#
# </details>
"""


@pytest.fixture
def exam(tmp_path, monkeypatch):
    """Runs a command on a course with the given contents."""
    def run(contents, command):
        data = asdict(contents)
        OUTLINE.write_text(json.dumps(data.pop("notebooks")))
        COURSE_DATA.write_text(json.dumps(data))
        return main([*command.split(), "--notebooks", str(tmp_path)])

    monkeypatch.chdir(tmp_path)
    OUTLINE.parent.mkdir()
    shutil.copytree(NOTEBOOKS / "source" / "03_storage", "source/03_storage")
    return run


@pytest.mark.parametrize("kind", PLANS)
def test_the_full_course_keeps_its_draws_and_another_loses_only_what_it_omits(kind):
    full, smaller = Syllabus(contents_of([], ELECTIVE)), Syllabus(contents_of(["3.5"], ELECTIVE))
    assert plan_for(kind, full) == PLANS[kind]
    for seed in range(200):
        usual, drawn = draw_topics(kind, Random(seed)), draw_for_course(kind, Random(seed), smaller)
        assert draw_for_course(kind, Random(seed), full) == usual
        assert "two_phase_commit" not in drawn and len(drawn) == len(usual)
        assert set(usual) - set(drawn) <= {"two_phase_commit"}


def test_every_choice_gets_the_exam_that_its_table_announces():
    full, random = contents_of(), Random(1)
    sections = [notebook.name for notebook in full.notebooks if notebook.parts]
    for _ in range(200):
        absent = random.sample(list(full.parts), random.randint(0, len(full.parts)))
        covers = random.sample(sections, random.randint(0, 7))
        syllabus = Syllabus(contents_of(absent[::2], absent[1::2], {"09-midterm": covers, "10-final": covers}))
        for kind, usual in PLANS.items():
            drawn = draw_for_course(kind, random, syllabus)
            shown = re.findall(r"`(\w+)`", practice.overview(kind, syllabus))
            assert len(drawn) == len(set(drawn) & set(shown)) == plan_for(kind, syllabus).questions <= usual.questions
            assert bool(drawn) != bool(why_no_exam(kind, syllabus))
            for topic in map(topic_of, shown):
                assert {topic.part, *topic.needs}.isdisjoint(absent) and topic.part[0] in [name[1] for name in covers]


@pytest.mark.parametrize(("command", "said"), [
    (f"final {PAPER} --topics two_phase_commit", "3.5, which is not in"), (f"final {PAPER} --topics 2.3", "elective"),
    (f"final {PAPER} --topics raft_commits", "needs part 2.3"), (f"final {PAPER} --topics crdts", "workshop"),
    (f"final {PAPER} --topics 3 --problems 3.5", "3.5, which is not in"), ("problems 2.3", "elective"),
    (f"midterm {PAPER}", "no midterm"), ("problems midterm", "no midterm"), ("practice midterm", "no midterm"),
    ("practice two_phase_commit", "3.5"), (f"final {PAPER}", "none of the required parts that it covers")])
def test_what_the_course_lacks_is_refused_in_one_sentence(exam, capsys, command, said):
    assert exam(contents_of(["3.5", "crdts", "09-midterm"], ["2.3"], {"10-final": []}), command) == 2
    [line] = capsys.readouterr().err.splitlines()
    assert said in line


@pytest.mark.parametrize("has_record", [True, False])
def test_a_stored_exam_outlasts_a_change_of_the_course(exam, tmp_path, capsys, has_record):
    command, keys = f"midterm {PAPER} --topics 3.6 --problems 3.6", tmp_path / "E" / "keys"
    assert exam(contents_of(["3.5"]), command) == 0
    before = {name: (keys / name).read_text("utf-8") for name in ("outcomes.csv", "examiner.html", "versions/A.json")}
    _, short, written, _ = csv.reader(before["outcomes.csv"].splitlines())
    assert (short[2], short[-1], written[2], written[3 + 2]) == ("part 3.6", "6", "part 3.6", "10")
    if has_record:
        (keys / "outcomes.csv").unlink()
    else:
        (keys / "class.json").write_text(json.dumps(json.loads((keys / "class.json").read_text()) | {"outcomes": None}))
    lesson = tmp_path / "source/03_storage/spanner/lesson.py"
    lesson.write_bytes(lesson.read_bytes().replace(b"# ## ", b"# ## Renamed "))
    (tmp_path / "class.txt").write_text("anna\n")
    changed = replace(contents_of(["03-storage", "09-midterm"]), outcomes={1: "do something else"})
    assert exam(changed, f"{command} --students class.txt") == 0
    assert "keep their questions on commit_wait, 3.6" in capsys.readouterr().err
    assert {name: (keys / name).read_text("utf-8") for name in before} == before


def test_an_own_section_gives_its_problem_and_a_missing_outcome_is_not_stated(exam, tmp_path):
    (folder := tmp_path / "source/11_more/gossip").mkdir(parents=True)
    (folder / "lesson.py").write_text(OWN)
    contents = replace(contents_of(covers={"10-final": ["06-lab-zookeeper", "11-more"]}), outcomes={9: "gossip"})
    contents.notebooks.append(Notebook("11-more", "More", "", [Part("", "", [], "gossip", "11.1", outcome=9)]))
    assert exam(contents, f"final {PAPER} --written") == 0
    assert Folder(tmp_path / "E").usual()["minutes"] == 20
    rows = (tmp_path / "E/keys/outcomes.csv").read_text("utf-8").splitlines()
    assert rows[0].endswith("9: gossip,none: (not stated)")
    assert rows[-2:] == ["3,Gossip,part 11.1,2,2,", "total,,,14,2,12"]


def test_practice_follows_the_folder_of_the_notebook(exam, monkeypatch, capsys):
    contents = contents_of(["6.3"], covers={"09-midterm": ["05-security", "06-lab-zookeeper"], "10-final": []})
    assert exam(contents, "topics") == 0 and "ensembles" not in capsys.readouterr().out
    monkeypatch.setattr(practice, "notebook_shell", lambda: None)
    monkeypatch.setattr(practice, "show_note", print)
    monkeypatch.setattr(practice, "Practice", lambda drawn: [question["part"] for question in drawn["questions"]])
    monkeypatch.setattr(sys, "platform", "emscripten")
    assert practice.practice("midterm", 1) == ["6.1", "6.2"] and "In a browser" in capsys.readouterr().out
    assert practice.practice("final") is None and "no practice questions" in capsys.readouterr().out


def test_a_revision_question_goes_with_its_part():
    path = NOTEBOOKS / "source" / "09_midterm.py"
    chosen = replace(course(), sources=[path.with_name("02_consensus"), path],
                     parts={"liars": course().all_parts["liars"]})
    text = "".join(cell.text for cell in read_source(path, chosen).cells)
    assert "PBFT" in text and not re.search("Paxos|Raft|Storage|Chord", text)
