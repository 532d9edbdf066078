"""A question in Review brings its set-up and whatever it cites, but never its answer."""

import json
import re
import shutil
from html import unescape

import pytest

from dslab.authoring.cells import SourceCell
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.parts import Part
from dslab.authoring.questions import problems_of
from dslab.authoring.review import review_data_of, review_warnings
from dslab.authoring.review_context import cited_by, text_above
from dslab.problems import Problem
from dslab.problems.keys import run_key

pytestmark = pytest.mark.slow

LABEL = r"\b[AGMR]\d+\b(?! of (?:part )?\d)|\b(?:Theorem|Lemma|Proposition|Corollary|Claim|Problem) \d+(?:\.\d+)*"


@pytest.fixture(scope="module")
def data():
    return json.loads(review_data_of(NOTEBOOKS))


def plain(html):
    return " ".join(unescape(re.sub(r"<[^>]*>", "", html)).split())


def shown(question):
    return plain(question["html"] + question["cited"])


def test_every_label_that_a_question_cites_is_defined_in_what_review_shows(data):
    keys = json.loads(problems_of(NOTEBOOKS))
    citing = 0
    for name, question in data["questions"].items():
        key = run_key(keys[name]) if name in keys else None
        prompts = [blank.prompt for blank in key.blanks.values()] if isinstance(key, Problem) else []
        # A drawing's caption may name the problem to which it belongs.
        figure_free = re.sub(r"(?<=<figcaption>)([^<]*)Problem \d+", r"\1", question["html"] + question["cited"])
        text = " ".join([plain(figure_free), *prompts])
        cited = set(re.findall(LABEL, text))
        for letter, first, last in re.findall(r"\b([AGMR])(\d+) to [AGMR](\d+)", text):
            cited |= {f"{letter}{number}" for number in range(int(first), int(last))}
        assert cited <= set(re.findall(r"<strong>([^<]*)\.</strong> \S", question["cited"])), name
        citing += bool(cited)
    assert citing > 60


@pytest.mark.parametrize(
    ("name", "facts"),
    [
        ("storm-predict", ["100 requests per second", "60 new users", "within one second", "three failed tries"]),
        ("money-predict", ["balance of 100"]),
        ("chat-predict", ["sort messages by these times"]),
        ("dead-problem-gaps", ["receives Heartbeat while it suspects n1", "Increase timeout by 100 ms"]),
        ("raft-problem-saved", ["c1, 1 c2, 1 c1, 1 c2, 2", "The picture as text"]),
        ("lost-problem-pseudocode", ["ignores copies with lower numbers"]),
        ("storm-problem-rates", ["Theorem 4.5.1.", "A6."]),
        ("frees-problem-pause", ["Claim 6.1.2."]),
        ("follower-predict", ["self.applied = m.index"]),
        ("handover-predict", ["self.moved = m.key", "reads at 200 ms"]),
        ("balance-problem-rates", ["fraction of time that it is busy"]),
        ("tls-problem-marks", ["A chain of trust is"]),
        ("histories-notes-without", ["An operation's point is"]),
        ("ensemble-follower", ["leader decides when a session expires", "c1 and z1 can reach each other"]),
    ],
)
def test_a_question_has_the_facts_that_decide_its_answer(data, name, facts):
    assert [fact for fact in facts if fact not in shown(data["questions"][name])] == []


@pytest.mark.parametrize(
    "foreign", ["R2 of part 9.9", "R1 to R2 of part 9.9", "R1 and R2 of 9.9", "R1, R2 or R4 of 9.9"]
)
def test_a_rule_of_another_part_is_not_replaced_by_this_parts_rule_of_that_number(foreign):
    rules = "- **R1.** Ask.\n- **R2.** Wait.\n- **R3.** Reply."
    notes = SourceCell("markdown", "notes", rules, 1, tags=("notes",))
    part = Part(number="", title="", section="", path=NOTEBOOKS, opening=(), cells=(notes,))
    assert cited_by(f"Compare R3 with {foreign}.", part).strip() == "**R3.** Reply."


def test_a_comment_in_the_code_above_a_prediction_does_not_cut_its_set_up():
    set_up = "Both threads run this:\n\n```python\n# no lock\nx += 1\n```"
    task = SourceCell("markdown", "task", f"The last lab is over.\n\n### Two threads\n\n{set_up}", 1)
    lab = SourceCell("code", "lab", "Lab(system, predict=Prediction(**QUESTION))", 12)
    assert text_above(lab, [task, lab]).strip() == set_up


def test_no_question_shows_a_solution_or_an_instruction_for_its_lab(data):
    for name, question in data["questions"].items():
        summaries = set(re.findall(r"<summary>(.*?)</summary>", question["html"] + question["cited"]))
        assert summaries <= {"The picture as text", "What these statements cite"}, name
        assert not re.search(r"(?i)\(1\)|press play|your prediction|\{\{|\blab\b", shown(question)), name


def test_every_set_up_finds_its_question_and_its_quotations(data):
    assert [name for name, question in data["unasked"].items() if "missing" in question] == []
    set_ups = re.findall(r"(?m)^([\w-]+) = ", (NOTEBOOKS / "source/review.toml").read_text("utf-8"))
    assert set(set_ups) <= data["questions"].keys()
    assert {"rely-predict", "storm-problem-measure"} <= data["unasked"].keys()


def test_a_lecturers_sources_build_with_a_reworded_lesson_and_without_any_set_ups(tmp_path):
    source = shutil.copytree(NOTEBOOKS / "source", tmp_path / "source")
    lesson = source / "04_fault_tolerance/retries/lesson.py"
    lesson.write_text(lesson.read_text("utf-8").replace("Server s1 can handle", "Our server manages"), "utf-8")
    (tmp_path / "data").mkdir()
    (tmp_path / "data/review.json").write_text(review_data_of(tmp_path), "utf-8")
    (warning,) = review_warnings(read_course(tmp_path))
    assert warning.startswith("review.toml, line ") and '"storm-predict"' in warning

    (source / "review.toml").unlink()
    questions = json.loads(review_data_of(tmp_path))["questions"]
    assert "Our server manages 100 requests" in shown(questions["storm-predict"])
    for name in ("storm-predict", "frees-predict", "write-back-predict", "paxos-predict-own-mind"):
        assert not re.search("Answer|Click|Make your|still waiting", shown(questions[name])), name
