"""The module in notebooks/README.md agrees with the notebooks, the exams' outcomes and the semester's file."""

import re
import tomllib

from dslab.authoring.folders import NOTEBOOKS
from dslab.exams.outcomes import OUTCOMES
from dslab.places import PACKAGE
from dslab.widgets.progress.outline import read_outline

PAGE = (NOTEBOOKS / "README.md").read_text("utf-8")
COURSE = read_outline(NOTEBOOKS)
SECTIONS = [one for one in COURSE if re.match("0[1-7]", one.name)]


def table(heading):
    text = PAGE.partition(f"# {heading}\n")[2].partition("\n#")[0]
    return [[cell.strip(" *") for cell in line.split("|")[1:-1]] for line in re.findall(r"(?m)^\|.*", text)[2:]]


def minutes(*names):
    return sum(one.minutes for book in COURSE for one in book.exercises if {book.name, one.id} & set(names))


def test_the_outcomes_are_those_of_the_exams():
    assert [(int(number), text) for number, text, _ in table("Learning outcomes")] == list(enumerate(OUTCOMES, 1))


def test_the_weeks_have_each_part_once_and_no_notebook_is_due_before_its_last_part():
    parts = [f"{book.name[1]}.{at}" for book in SECTIONS
             for at, _ in enumerate(book.parts, book.name != "01-introduction")]
    weeks, taught, due = table("The module of 14 weeks"), [], []
    for _, listed, _, handed_in, _ in weeks:
        for first, last in re.findall(r"(\d\.\d)(?: to (\d\.\d))?", listed):
            taught += parts[parts.index(first):parts.index(last or first) + 1]
        due += re.findall(r"0(\d)", handed_in)
        assert all(part in taught for part in parts if part[0] in due)
    assert len(weeks) == 14 and taught == parts and due == list("1234567")


def test_the_hours_follow_from_the_notebooks_minutes():
    rows = {work: (how, int(hours)) for work, how, hours in table("Hours")}
    assert rows.pop("total")[1] == sum(hours for _, hours in rows.values())
    parts, exercises = sum(len(one.parts) for one in SECTIONS), minutes(*(one.name for one in SECTIONS))
    assert rows["lessons"] == (f"{parts} parts of 45 minutes, which include {exercises} minutes of exercises",
                               parts * 45 / 60)
    for build, planned in [("build 1", minutes("build-raft", "key-value", "whole-raft")),
                           ("build 2", minutes("quorum-store", "whole-quorum"))]:
        assert rows[build][0].startswith(f"{planned} minutes") and rows[build][1] == round(planned / 60 + 3)
    assert [(int(row[1]), int(row[2])) for row in table("Hours without the builds") if row[1]] == [
        *((len(one.parts), minutes(one.name)) for one in SECTIONS), (parts, exercises)]


def test_the_weights_and_weeks_are_those_of_a_new_semester():
    text = (PACKAGE / "semester" / "module.toml").read_text("utf-8")
    plan = tomllib.loads(text)
    weights = [one["weight"] for one in plan["group"] + plan["work"] if "weight" in one]
    assert [row[1] for row in table("Weights")] == [f"{weight} %" for weight in weights] and sum(weights) == 100
    called = {"A store on Raft": "build 1", "A quorum store": "build 2"} | {one.name: one.name[:2] for one in SECTIONS}
    due = {called.get(name, name.lower()): week for week, name in re.findall(r'in week (\d+)\nname = "(.+)"', text)}
    assert due == {name.strip("* "): row[0] for row in table("The module of 14 weeks") for name in row[3].split(",")
                   if name}
