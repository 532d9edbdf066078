"""The course's problems are numbered in order, and every reference to a number means the intended problem.

problem_references.json lists, for each file of a part, the ids of the problems that it refers to. Update it when you
add such a reference or change what a part expects.
"""

import json
import re
import tomllib
from pathlib import Path

import pytest

from dslab.authoring.folders import NOTEBOOKS

MEANT = json.loads(Path(__file__).with_name("problem_references.json").read_text(encoding="utf-8"))
FOLDERS = {settings.parent.name: settings.parent for settings in NOTEBOOKS.glob("source/0*/*/part.toml")}
MENTION = re.compile(r"(?:(?<!\*\*)Problem|@problem) (\d+)")


def numbered_problems(folder):
    """Return the id of each problem by its number, in the order of the lesson."""
    lesson = (folder / "lesson.py").read_text(encoding="utf-8")
    problems = {}
    for cell in lesson.split("# %%"):
        if label := re.search(r"\*\*Problem (\d+)", cell):
            name = re.search(r'name="(.*?)"', cell)
            problems[int(label[1])] = name[1]
    return problems


def test_the_problems_of_every_part_are_numbered_in_order():
    assert FOLDERS.keys() == MEANT.keys()
    for name, folder in FOLDERS.items():
        numbers = list(numbered_problems(folder))
        assert numbers == list(range(1, len(numbers) + 1)), name


@pytest.mark.parametrize("name", MEANT)
def test_every_number_means_the_intended_problem(name):
    folder = FOLDERS[name]
    problems = numbered_problems(folder)
    references = {}
    for path in folder.glob("*.*"):
        text = path.read_text(encoding="utf-8")
        if path.name == "part.toml":
            expected = tomllib.loads(text).get("expected_problems", [])
            references[path.name] = sorted(problems[number] for number in expected)
        else:
            references[path.name] = [problems[int(number)] for number in MENTION.findall(text)]
    assert {file: ids for file, ids in references.items() if ids} == MEANT[name]
