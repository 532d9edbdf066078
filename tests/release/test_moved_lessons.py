"""The lessons of the released workshop `clocks` are parts now. Work, ticks, points and links follow them."""

import json
import re
import shutil
from datetime import date
from functools import cache

import nbformat
import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.lint.names import first_breach
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.schedule import schedule_of, schedule_warnings
from dslab.authoring.source import read_source
from dslab.authoring.worked import explanations
from dslab.commands.main import main
from dslab.common.contents import read_outline
from dslab.lite import update as site
from dslab.release.assignment import student_version
from dslab.release.cells import exercise_of, key, new_cell, parse, to_bytes
from dslab.release.files import RELEASED
from dslab.release.given import given_in, to_json
from dslab.release.merge import Merge
from dslab.widgets.progress.answers import digest, saved_answer
from dslab.widgets.progress.record import Record
from tests.places import INPUTS
from tests.release.test_update import cells, edit, put, tree, update

pytestmark = pytest.mark.slow

INSTRUCTORS = INPUTS / "released" / "d2fec56" / "clocks.ipynb"
CLOCKS, INTRODUCTION, FAULTS = "workshops/clocks.ipynb", "01-introduction.ipynb", "04-fault-tolerance.ipynb"
HOMES = {"vector-clock": INTRODUCTION, "hold-back": INTRODUCTION, "take-a-snapshot": FAULTS}
WITH_PARTS = """workshops = ["clocks"]
section = [{name = "01-introduction", parts = ["chat", "causal-broadcast"]},
           {name = "04-fault-tolerance", parts = ["retries", "snapshots"]}]
"""
WITHOUT_PARTS = WITH_PARTS.replace(', "causal-broadcast"', "").replace(', "snapshots"', "")


@pytest.fixture(scope="module")
def choose(tmp_path_factory):
    @cache
    def read(text):
        file = tmp_path_factory.mktemp("course") / "course.toml"
        put(file, text)
        return read_course(NOTEBOOKS, file)

    return read


def stamped(notebook):
    notebook["metadata"][site.STAMP] = site.stamp_for(notebook)
    return to_bytes(notebook)


def handouts(course):
    texts = {path: nbformat.writes(student_notebook(read_source(path, course))) for path in course.sources}
    return {notebook_place(path).as_posix(): stamped(parse(text)) for path, text in texts.items()}


def by_command(folder, files):
    for place, data in files.items():
        put(folder.with_name("new") / "notebooks" / place, data.decode())
    update(folder, folder.with_name("new"))


def in_browser(folder, files):
    site.update(folder / "notebooks", files, files.get)


@pytest.fixture
def student(tmp_path):
    """A folder with the released workshop, in which all is answered and every cell has a note below it."""
    folder, handout = tmp_path / "own", stamped(student_version(json.loads(INSTRUCTORS.read_bytes())))
    put(folder / RELEASED, to_json(given_in({f"notebooks/{CLOCKS}": handout})).decode())
    notebook, worked = parse(handout), []
    for cell in notebook["cells"]:
        if exercise_of(cell) or cell["id"] == "money-own":
            cell["source"] += f"\n# mine: in {cell['id']}"
        worked += [cell, new_cell("markdown", f"mine: below {cell['id']}")]
    put(folder / "notebooks" / CLOCKS, to_bytes(notebook | {"cells": worked}).decode())
    return folder


def work_in(folder):
    return sorted((words, place) for place, data in tree(folder / "notebooks").items()
                  for cell in parse(data)["cells"] for words in re.findall(r"mine: ((?:in|below) .*)", cell["source"]))


def moved(work):
    places = {"clocks": CLOCKS, "money": FAULTS, "take": FAULTS}
    return [(words, places.get(re.split("[ -]", words)[1], INTRODUCTION)) for words, _ in work]


@pytest.mark.parametrize("bring", [by_command, in_browser])
@pytest.mark.parametrize("courses", [(WITH_PARTS, WITHOUT_PARTS, WITH_PARTS), (WITHOUT_PARTS, WITH_PARTS)])
def test_work_follows_its_lesson_there_and_back(student, choose, bring, courses):
    work = work_in(student)
    answers = {name: saved_answer(student / "notebooks" / CLOCKS, name) for name in HOMES}
    for text in courses:
        files = handouts(choose(text))
        bring(student, files)
        assert work_in(student) == (moved(work) if text == WITH_PARTS else work)
        once = tree(student / "notebooks")
        bring(student, files)
        assert tree(student / "notebooks") == once
    assert {name: saved_answer(student / "notebooks" / home, name) for name, home in HOMES.items()} == answers


@pytest.mark.parametrize("bring", [by_command, in_browser])
def test_an_old_tab_that_is_saved_after_the_update_doubles_nothing(student, choose, bring):
    work, old, files = work_in(student), (student / "notebooks" / CLOCKS).read_bytes(), handouts(choose(WITH_PARTS))
    bring(student, files)
    (student / "notebooks" / CLOCKS).write_bytes(old)
    bring(student, files)
    assert work_in(student) == moved(work)


def test_a_moved_cell_brings_what_only_another_part_defines(student, choose):
    edit(student / "notebooks" / CLOCKS, "vector-graph", below="nx.number_of_nodes(graph)")
    by_command(student, handouts(choose(WITH_PARTS)))
    texts = [cell["source"] for cell in cells(student / "notebooks" / INTRODUCTION)]
    helper = texts[texts.index("nx.number_of_nodes(graph)") - 1]
    assert "import networkx as nx" in helper and "graph = happened_before(run)" in helper


def test_two_helpers_of_one_name_are_reported_when_they_meet(choose):
    old, new = handouts(choose(WITHOUT_PARTS)), handouts(choose(WITH_PARTS))
    merge = Merge({place: parse(data) for place, data in new.items()}, given_in(old), given_in(old) | given_in(new))
    for place in (INTRODUCTION, CLOCKS):
        notebook = parse(old[place])
        answer = next(filter(exercise_of, notebook["cells"]))
        answer["source"] += "\nlater(math.pi)"
        helper = new_cell("code", f"import math\nunused = {place!r}\ndef later(time): return {place!r}")
        notebook["cells"].insert(notebook["cells"].index(answer), helper)
        merge.take(place, notebook)
    merge.cells(INTRODUCTION)
    assert re.findall(r"now define (\w+)", " ".join(merge.notes[INTRODUCTION])) == ["later"]


def test_ticks_stay(student, choose):
    folder = student / "notebooks"
    for cell in cells(folder / CLOCKS):
        if key(cell, "role") == "check":
            Record(folder).add(cell["id"], date.min, digest(saved_answer(folder / CLOCKS, key(cell, "exercise"))))
    by_command(student, handouts(choose(WITH_PARTS)))
    record = Record(folder, lambda name: digest(saved_answer(folder / HOMES[name], name)))
    exercises = [exercise for notebook in read_outline(NOTEBOOKS) for exercise in notebook.exercises]
    assert {exercise.id for exercise in exercises if record.is_right(exercise)} == HOMES.keys()


@pytest.mark.parametrize(("text", "exercises"), [(WITH_PARTS, []), (WITHOUT_PARTS, list(HOMES))], ids=["new", "old"])
def test_the_workshop_keeps_its_anchors_and_has_what_the_sections_lack(choose, text, exercises):
    source = read_source(choose(text).sources[-1], choose(text))
    assert source.exercises == list(explanations(source)) == exercises and first_breach(source) is None
    page = "\n".join(cell.text for cell in source.cells)
    for anchor in re.findall('<a id=".+?">', "".join(cell["source"] for cell in cells(INSTRUCTORS))):
        assert page.count(anchor) == 1
    assert all((NOTEBOOKS / "workshops" / file).exists() for file in re.findall(r"\]\(([\w./-]+\.ipynb)", page))


@pytest.mark.parametrize(
    ("file", "is_listed"), [("course.toml", False), ("courses/six-weeks.toml", True), ("courses/ten-weeks.toml", True)]
)
def test_the_plan_lists_the_workshop_only_while_it_has_a_lesson(file, is_listed):
    course = read_course(NOTEBOOKS, NOTEBOOKS / "source" / file)
    schedule = schedule_of(course)
    assert "clocks" in [path.stem for path in course.sources]
    assert any("clocks" in names for names in schedule["workshops"].values()) == is_listed
    assert schedule["signposts"] == ([] if is_listed else ["clocks"])


def test_a_marked_workshop_keeps_its_exercises(choose):
    course = choose(WITH_PARTS + 'build = [{name = "Time", notebooks = ["clocks"], only = {clocks = ["hold-back"]}}]')
    assert read_source(course.sources[-1], course).exercises == list(HOMES)
    assert "students get them twice" in "".join(schedule_warnings(course))


def test_a_released_hand_in_keeps_its_points(tmp_path):
    (tmp_path / "class").mkdir()
    shutil.copy(INSTRUCTORS, tmp_path / "class" / "anna.ipynb")
    assert main(["build", "clocks", "--instructor", str(tmp_path / "today")]) == 0
    assert main(["grade", str(tmp_path / "class"), "--assignment", str(tmp_path / "today" / CLOCKS), "--workers", "1",
                 "--out", str(tmp_path / "out"), "--allow-reduced"]) == 0
    (result,) = json.loads((tmp_path / "out" / "results.json").read_bytes())["hand_ins"]
    assert (result["points"], result["max_points"]) == (16, 16)


def test_an_updated_hand_in_says_where_its_answers_are(tmp_path, choose):
    updated = parse(handouts(choose(WITH_PARTS))[CLOCKS])
    answers = [new_cell("code", cell["source"]) for cell in cells(INSTRUCTORS) if exercise_of(cell)]
    for name, copied in (("anna", []), ("ben", answers[:1]), ("cleo", answers)):
        put(tmp_path / "class" / f"{name}.ipynb", to_bytes(updated | {"cells": updated["cells"] + copied}).decode())
    main(["grade", str(tmp_path / "class"), "--assignment", str(INSTRUCTORS), "--workers", "1",
          "--out", str(tmp_path / "out"), "--allow-reduced"])
    anna, ben, cleo = json.loads((tmp_path / "out" / "results.json").read_bytes())["hand_ins"]
    assert INTRODUCTION in anna["problem"] and FAULTS in anna["problem"]
    assert (ben["points"], cleo["points"]) == (6, 16)
    put(tmp_path / "class.csv", "login\nanna\nben\ncleo\n")
    put(tmp_path / "semester.toml", 'class = "class.csv"\nwork = [{name = "Clocks", reports = "out", weight = 1}]')
    assert main(["semester", str(tmp_path / "semester.toml"), "--out", str(tmp_path / "marks")]) == 0
    assert (tmp_path / "marks" / "summary.html").read_text("utf-8").count("an update has moved answers") == 2
    assert re.search("anna.*provisional", (tmp_path / "marks" / "marks.csv").read_text("utf-8"))
