"""Which slides a heading of a plan gives, and its mistakes. lecture.py looks at them in a browser."""

import re
import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.parts import parts_in
from dslab.publishing.course import Lecture, Run, Shown
from dslab.publishing.plans import Plan, Slide, plan_of
from dslab.publishing.slides.rules import new_state, passages
from dslab.publishing.slides.screens import Heading

pytestmark = pytest.mark.slow
ASKED = {"question": "Is a < b?", "options": [["y", "Yes", "Look again."], ["n", "No", "Both are 1."]], "right": "n"}
RUNS = {"two": Run("", ("A stand-in ran.",), (Shown("a.html", "", ""), Shown("b.html", "", "")), ASKED),
        "prints": Run("<b>", (), ()), "silent": Run("", (), ())}


@pytest.fixture(scope="module")
def screens():
    plan = Plan(Path("2.4.md"))
    lecture = Lecture(next(part for part in parts_in(whole=True) if part.number == "2.4"), plan, RUNS)

    def of(text="", **uses):
        slide = Slide("Title", 77, {word: [name] for word, name in uses.items()}, text)
        return Heading(lecture, slide, lambda text: text).screens()
    return of


def test_the_answer_comes_after_a_slide_for_each_widget(screens):
    question, *runs, answer = screens(question="two")
    assert [one.page for one in runs] == ["a.html", "b.html"]
    assert "a &lt; b" in question.text and "Both are 1." not in question.text
    assert all(words in answer.text for words in ('"B"', "Both are 1.", r"A stand\-in ran"))


def test_a_rule_stands_under_its_event(screens):
    (screen,) = screens(algorithm="R5")
    assert "RequestVote" in screen.text and "**R5.**" in screen.text and "**R4.**" not in screen.text


def rule_screens(part, *headings):
    """The screen of each heading of a plan that shows only these pieces of the algorithm."""
    slides = [Slide("Rules", line, {"algorithm": names.split()}) for line, names in enumerate(headings)]
    lecture = Lecture(part, Plan(Path("slides.md"), slides), {})
    return [screen for slide in slides for screen in Heading(lecture, slide, lambda text: text).screens()]


def variables_of(screen):
    return re.findall(r"(?m)^\| `(\w+)`", screen.text)


def test_a_variable_is_explained_once_before_the_first_rule_that_uses_it(parts):
    vote, leader, refused = rule_screens(parts["2.4"], "R4", "R7", "R15")
    assert variables_of(vote) == ["term", "voted_for"]
    assert vote.text.index("| `voted_for`") < vote.text.index("**R4.**")
    assert variables_of(leader) == ["votes", "next_index", "match_index"]
    assert "`next_index[" in refused.text and variables_of(refused) == []


def test_a_state_in_prose_comes_once_and_a_plan_may_place_it(parts):
    assert ["`predecessor` and" in screen.text for screen in rule_screens(parts["3.4"], "R1", "R8")] == [True, False]
    assert [variables_of(screen) for screen in rule_screens(parts["2.4"], "State", "R7")][1] == []


def test_a_box_may_have_a_stray_row_and_rules_right_below_its_state():
    text = "**Algorithm.**\n\n**State.**\n\n| a | b |\n|-|-|\n| `x` | c |\n\n| `y` | d |\n\n- **R1.** Raise `y`."
    state, rule = passages(SimpleNamespace(recalled=[], boxes=[SimpleNamespace(text=text)]), ["State", "R1"])
    assert "`x`" in state.text and new_state([rule], []) == "| `y` | d |"
    assert rule.event == ""


@pytest.mark.parametrize("proved", [["Proposition 1.5.1"], ["Proposition 1.5.1", "Theorem 1.5.1"]])
def test_a_false_line_is_never_the_step_of_another_proof(parts, proved):
    part = parts["1.5"]
    proofs = [Slide("Proof", 1, {"proof": [name]}, f"4. A step of {name}.") for name in proved]
    without = Slide("Without", 2, {"without": ["M2"]})
    lecture = Lecture(part, Plan(Path("slides.md"), [*proofs, without]), {"M2": RUNS["prints"]})
    *_, last = Heading(lecture, without, lambda text: text).screens()
    in_notes = part.claims["Theorem 1.5.1"].steps[4].rstrip(" ∎")
    assert ("A step of Theorem 1.5.1." if "Theorem 1.5.1" in proved else in_notes) in last.text
    assert "Proposition" not in last.text


def test_a_false_line_is_a_step_of_the_proof_above_the_table(parts):
    part = parts["2.2"]
    paxos, flp = (part.claims[name].steps[2] for name in ("Theorem 2.2.1", "Lemma 2.2.3"))
    without = Slide("Without", 1, {"without": ["R4"]})
    lecture = Lecture(part, Plan(Path("slides.md"), [without]), {"R4": RUNS["prints"]})
    *_, last = Heading(lecture, without, lambda text: text).screens()
    assert paxos in last.text and flp not in last.text


def test_the_speaker_explains_an_event_and_each_rule_has_its_own_card(parts):
    (screen,) = rule_screens(parts["2.3"], "R4 R5 R6")
    assert screen.said.count("Grant your vote, unless") == 1 and "Grant your vote, unless" not in screen.text
    assert [re.findall(r"R\d+(?=\.\*\*)", card) for card in screen.text.split("<div")[-3:]] == [["R4"], ["R5"], ["R6"]]


def test_a_problem_keeps_its_picture(parts):
    part = parts["2.3"]
    slide = Slide("Title", 1, {"problem": ["1"], "picture": ["retry"]})
    task, solution = Heading(Lecture(part, Plan(part.slides), {}), slide, lambda text: text).screens()
    assert task.kind == "problem" and "<img" in task.figure and task.figure == solution.figure


def test_a_lecturers_image_is_shown_or_else_named(tmp_path):
    shutil.copytree(NOTEBOOKS / "source/02_consensus", tmp_path / "source/02_consensus")
    shutil.copytree(NOTEBOOKS / "source/workshops", tmp_path / "source/workshops")  # a cell's `needs` names one
    (tmp_path / "source/course.toml").write_text('[[section]]\nname = "02-consensus"\nparts = ["raft"]\n', "utf-8")
    (part,) = parts_in(tmp_path)
    part.slides.with_name("my rack (1).PNG").write_bytes(b"abc")
    part.slides.write_text(
        "## Ours\n![A `<rack>`](my%20rack (1).PNG)\n- Three, and `![code](x.png)`.\n![](second.png)\n"
        "## Theirs\n![](https://example.org/a.png)\n![](timeline.svg)\n", "utf-8")
    plan = plan_of(part)
    (screen,) = Heading(Lecture(part, plan, {}), plan.slides[0], lambda text: text).screens()
    assert screen.figure == '<img src="data:image/png;base64,YWJj" alt="A `&lt;rack&gt;`">'
    assert "rack" not in screen.text
    assert [re.search(r"line (\d): the image (\S+)", warning).groups() for warning in plan.warnings] == [
        ("1", "second.png"), ("5", "https://example.org/a.png"), ("5", "timeline.svg")]


def test_what_a_run_prints_stays_text(screens):
    assert ["&lt;b&gt;" in one.text for one in screens(run="prints")] == [True]


@pytest.mark.parametrize("heading, words", [
    ({"proof": "Theorem 2.4.1", "text": "1. One.\n12. Twelve."}, "no step 12"),
    ({"proof": "Theorem 2.4.1", "text": "2. Two.\n1. One."}, "increasing numbers"),
    ({"proof": "Theorem 2.4.1"}, "needs a list"),
    ({"run": "two", "problem": "1"}, "cannot share a slide"),
    ({"run": "silent"}, "produces no output"),
    ({"without": "A1"}, "needs a run that drops assumption A1")])
def test_a_mistake_names_its_line(screens, heading, words):
    with pytest.raises(BuildError, match=f"2.4.md.*77.*{words}"):
        screens(**heading)
