"""Corrections after a sitting: striking out a task, accepting a second answer, and marks typed as columns."""

import csv
import json
import re
from collections import defaultdict
from pathlib import Path
from random import Random

import pytest

from dslab.__main__ import main
from dslab.exams.folder import Folder
from dslab.exams.templates import template_of, templates_of, topic_of, topics
from dslab.exams.variants import variant
from dslab.marks.exam_tasks import Tasks
from dslab.marks.holds.value import reasons_in
from dslab.marks.steps.striking import strike_doubts, with_strikes
from tests.marks import saved_rules

pytestmark = pytest.mark.slow
CONFIRMATIONS = "raft_commits/confirmations"
GRADEBOOK = ["gradebook", "R", "class.csv", "--column", "M", "--out", "filled.csv"]
# What a template draws within one task: numbers, names, and a few settings.
DRAWN = re.compile(
    r'\d+|"[^"]*"|(?<=record )`.`|(?<=key )`\w+`|(?<=at )`\w+`|`/\w+`|(?<= )[A-Z]\w+|(?<!value that )\b[v-z]\b'
    r"|(?<=wants )\w+\.test[^.]*|(?<=are on:)[^.]*|(?<=a server that ).*|(?<=both accounts commit).*"
    r"|\b(bike|clock|lamp|vase|books|games|shoes|packed|sorted|shipped|delivered|eu|us|more|less)(?![a-z])"
)


def best(answer):
    """Returns the shortest of several right rows, or else the one answer."""
    if isinstance(answer, list | tuple) and isinstance(answer[0], list | tuple):
        return {tuple(row) for row in answer if len(row) == min(map(len, answer))}
    return {repr(answer)}


def as_hand_in(question, tasks):
    parts = [[0, 6 / len(question["parts"])]] * len(question["parts"])
    check = {
        "id": "question-1",
        "status": "wrong",
        "points": 0,
        "max_points": 6,
        "parts": parts,
        "template": question["template"],
        "predicted": 0.5,
        "tasks": tasks.of(question),
    }
    return {"points": 0, "checks": [check]}


@pytest.mark.parametrize("name", [name for topic in topics() for name in templates_of(topic)])
def test_every_strike_credits_exactly_those_who_had_the_task(name, monkeypatch):
    """The oracle reads the printed prompts. Only where a paper repeats a prompt does it ask the template's solver."""
    template, settings = template_of(name), []
    confirm = template.confirm
    monkeypatch.setattr(template, "confirm", lambda setting: settings.append(setting) or confirm(setting))
    questions = [variant(name, Random(f"strike {student}")) for student in range(20)]
    wordings = [[DRAWN.sub("", part["prompt"]) for part in question["parts"]] for question in questions]
    repeated = any(len(set(paper)) < len(paper) for paper in wordings)
    places = defaultdict(set)
    for paper in wordings:
        for place, wording in enumerate(paper):
            places[wording].add(place)
    is_fixed = all(len(found) == 1 for found in places.values())
    expected = defaultdict(set)
    for student, (paper, setting) in enumerate(zip(wordings, settings, strict=True)):
        right = template.solve(setting)
        misled = [template.solve(setting, [belief]) for belief in topic_of(name).misconceptions]
        for place, wording in enumerate(paper):
            case = tuple(best(answers[place]) <= best(right[place]) for answers in misled if repeated)
            expected[place if is_fixed else (wording, case)].add((student, f"Question 1{'abc'[place]}"))
    tasks = Tasks({"questions": [question]} for question in questions)
    hand_ins = [as_hand_in(question, tasks) for question in questions]
    assert [task["prompt"] for task in tasks.of(questions[0])] == [part["prompt"] for part in questions[0]["parts"]]
    for prefix in ("1", f"{name}:"):
        credited = [
            {
                (student, struck["title"])
                for student, hand_in in enumerate(hand_ins)
                for struck in with_strikes(hand_in, [prefix + letter], False)[0].get("struck", ())
                if struck["points"] == struck["most"]
            }
            for letter in "abcdefghijkl"
        ]
        assert sorted(map(sorted, filter(None, credited))) == sorted(map(sorted, expected.values())), list(expected)


def test_a_stored_question_with_unknown_wording_is_held():
    question = variant("retries/tickets", Random(1))
    question["parts"][0]["prompt"] = "How many tickets at most?"
    hand_in = as_hand_in(question, Tasks([{"questions": [question]}]))
    (doubt,) = strike_doubts([hand_in], ["1b"])
    assert doubt.kind == "strike" and "strike out the whole template" in doubt.detail
    struck, _ = with_strikes(hand_in, ["1b"], average=False)
    assert "strike" in reasons_in(struck)


def test_a_part_of_several_templates_holds_whoever_gains():
    questions = {"anna": variant("retries/tickets", Random(1)), "ben": variant("offsets/moment", Random(1))}
    tasks = Tasks([{"questions": list(questions.values())}])
    hand_ins = [as_hand_in(question, tasks) | {"name": name} for name, question in questions.items()]
    assert {doubt.kind for doubt in strike_doubts(hand_ins, ["1", "offsets/moment:b", "retries/tickets:b"])} == {"rule"}

    hand_ins[1]["checks"][0]["parts"] = [[most, most] for _, most in hand_ins[1]["checks"][0]["parts"]]
    (held,) = [doubt for doubt in strike_doubts(hand_ins, ["1b"]) if doubt.kind != "rule"]
    assert held.kind == "ambiguous-strike" and [target.hand_ins for target in held.whom] == [("anna",)]
    assert "offsets/moment:b, retries/tickets:b" in held.detail


@pytest.fixture(autouse=True)
def in_a_course_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("login\n" + "".join(f"s{number:02}\n" for number in range(12)))


def rows(path):
    return list(csv.DictReader(Path(path).read_text("utf-8-sig").splitlines()))


def save(path, table):
    with Path(path).open("w", newline="") as file:
        csv.writer(file).writerows([table[0], *(row.values() for row in table)])


def grade():
    return main(["grade", "typed.csv", "--assignment", "A", "--out", "R"])


def write_semester(rule=""):
    Path("semester.toml").write_text(f'class = "class.csv"\n[[work]]\nname = "M"\nreports = "R"\nweight = 1\n{rule}')


def fill(**rules):
    write_semester("".join(f'{key} = "{value}"\n' for key, value in rules.items()))
    status = main(GRADEBOOK)
    return status or [float(row["M"]) if row["M"] else None for row in rows("filled.csv")]


def sit(answer, *options):
    """Everybody types the right answers, except where `answer` returns another. Returns each student's question."""
    assert (
        main(
            [
                "exam",
                "midterm",
                "--students",
                "class.csv",
                "--topics",
                "raft_commits",
                "--seed",
                "a very long seed",
                "--out",
                "A",
                *options,
            ]
        )
        == 0
    )
    folder, table = Folder(Path("A")), rows("A/answers.csv")
    questions = [folder.exam(entry)["questions"][0] for entry in folder.entries]
    for row, question in zip(table, questions, strict=True):
        for letter, part, solution in zip("abc", question["parts"], question["solution"]["parts"], strict=True):
            row[f"Q1{letter}"] = answer(part) or solution["key"][0]
    save("typed.csv", table)
    assert grade() == 0
    return questions


def skip_dropping(part):
    return "-" if "you may drop" in part["prompt"] else None


def test_the_task_that_went_badly_is_listed_and_struck_for_all(capsys):
    sit(skip_dropping)
    [bad] = [row for row in rows("R/parts.csv") if row["share of points"] != "1.00"]
    assert len(set(re.findall(r": (1.)", bad["on the papers"]))) > 1 and fill().count(4) == int(bad["students"])
    assert fill(strike=bad["task"]) == [6] * 12 and "you may drop" in capsys.readouterr().err


def test_with_versions_a_letter_is_that_of_version_a():
    def skip(part):
        return "-" if re.search("you may drop|the first entry", part["prompt"]) else None

    letters = ["abc"[list(map(skip, question["parts"])).index("-")] for question in sit(skip, "--versions", "6")]
    assert len(set(letters)) > 1 and fill() == [4] * 12 and fill(strike=f"1{letters[0]}") == [6] * 12


def test_old_reports_hold_the_marks_that_a_struck_part_may_change(capsys):
    def statuses(rule=""):
        write_semester(rule)
        assert main(["semester", "semester.toml", "--out", "MARKS"]) == 0
        return [row["status"] for row in rows("MARKS/marks.csv")]

    questions = sit(skip_dropping)
    assert saved_rules.dslab([*GRADEBOOK, "--strike", f"{CONFIRMATIONS}:b"]) == 0
    old = json.loads(
        Path("R/results.json").read_text("utf-8"),
        object_hook=lambda data: {name: value for name, value in data.items() if name != "tasks"},
    )
    Path("R/results.json").write_text(json.dumps(old))
    assert fill() == [None if question["template"] == CONFIRMATIONS else 6 for question in questions]
    capsys.readouterr()
    assert fill(strike="1a") == [None] * 12
    assert re.search("`strike` 1a: .*grade the exams again", capsys.readouterr().err)
    affected = ["provisional" if question["template"] == CONFIRMATIONS else "final" for question in questions]
    assert statuses() == statuses(f'strike = "{CONFIRMATIONS}:c"') == affected
    assert grade() == 0 and statuses() == ["final"] * 12


def test_a_second_answer_counts_for_everyone_who_gave_it(capsys):
    def accept(row):
        Path("A/keys/accepted.csv").write_text(f"paper,part,answer\n{row}\n")
        return grade() or fill()

    def lost(part):
        return "B" if "after the crash" in part["prompt"] else None

    questions, before = sit(lost), fill()
    first = before.index(4)
    where = f"s{first:02},1{'abc'[list(map(lost, questions[first]['parts'])).index('B')]}"
    assert before.count(4) > 1 and accept(f"{where},b") == [*before[:first], 6, *before[first + 1 :]]
    assert accept(f"{where},doomed") == accept(f'{where},"It is lost, whichever server wins."') == [6] * 12
    assert "your instructor also accepts" in Path(f"R/students/s{first:02}.html").read_text("utf-8")
    assert accept(f"{where},A") == accept("") == before
    for row in (f"{where},", f"{where},Z", f"{where},A,B", "nobody,1a,A", "s00,9a,A", "s00"):
        assert accept(row) == 2 and "accepted.csv, row 2" in capsys.readouterr().err


def test_a_letter_is_accepted_only_on_its_version():
    questions = sit(lambda part: "99" if part["form"] == "number" else "A", "--versions", "2")
    before, part = fill(), questions[1]["parts"][0]
    Path("A/keys/accepted.csv").write_text(f"paper,part,answer\nb,Q1a,{99 if part['form'] == 'number' else 'A'}\n")
    assert grade() == 0 and [now - then for now, then in zip(fill(), before, strict=True)] == [0, 2] * 6


def test_written_marks_are_typed_beside_the_answers(capsys):
    sit(lambda _: None, "--problems", "2.4", "2.3", "--versions", "2")
    table = [row | {"Q2": "9", "Question 3 (/10)": "0,5", "pen": "blue"} for row in rows("typed.csv")]
    table[0]["Q2"] = ""
    save("typed.csv", table)
    assert grade() == 0
    advice = capsys.readouterr().err
    assert re.search("under Q2, Question 3.*under `marks` in the semester file.*\n.*not read: pen", advice)
    for wrong in ("11", "-1", "good"):
        save("wrong.csv", [{"student": "s01", "Q2": wrong}])
        assert fill(marks="wrong.csv") == 2 and 'row 2, column "Q2"' in capsys.readouterr().err
    assert fill(marks="typed.csv") == fill(marks="typed.csv") == [None, *[15.5] * 11]
    said = capsys.readouterr().err
    assert '"pen" contains "blue"' in said and "held: s00: a written answer has no mark" in said


def test_columns_that_may_not_be_the_points_earned_never_count_silently(capsys):
    sit(lambda _: None, "--problems", "2.4", "2.3", "--versions", "1")
    for text in ("student,Q2 (%)\ns01,10", "student,Q2,Q2\ns01,9,3", "Deductions,\nstudent,Q2\ns01,1"):
        Path("marks.csv").write_text(text)
        assert fill(marks="marks.csv") == 2, text
    save("marks.csv", [row | {"Q2": 9, "Total": 9} for row in rows("typed.csv")])
    assert fill(marks="marks.csv") == 2 and '"Total"; remove that column' in capsys.readouterr().err
    for short in ({}, {"Q1": ""}):  # as in a copy of the cover's table
        save("marks.csv", [{"student": "s01", **short, "Q2": 5, "Q3": 4, "Total": 9}])
        assert fill(marks="marks.csv") == 2 and "only their sum" in capsys.readouterr().err
    save("marks.csv", [{"student": "s01", "Q1": 6, "Q2": 5, "Q3": 4, "Total": 15}])
    assert fill(marks="marks.csv")[1] == 15


def test_a_numbered_option_is_not_accepted_across_papers(capsys):
    question = sit(lambda _: None, "--without", "raft_commits", "--topics", "elections", "--versions", "2")[0]
    option = next(option for option in question["parts"][0]["options"] if re.search(r"n\d", option))
    save("A/keys/accepted.csv", [{"paper": "A", "part": "1a", "answer": option}])
    assert grade() == 2 and "contains no number" in capsys.readouterr().err
