"""For seeded choices and orders of the real parts, everything that is made from them agrees with the list."""

import json
import posixpath
import re
import shutil
import tomllib
from random import Random

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.generated import renew_files
from dslab.authoring.lint.omissions import warnings_of
from dslab.authoring.source import read_source
from dslab.common.contents import read_contents, why_outdated
from dslab.exams.compose import draw_for_course, why_no_exam
from dslab.exams.syllabus import read_syllabus
from dslab.exams.templates import topic_of
from dslab.semester.new_file import new_file

pytestmark = pytest.mark.slow

TEXT = (NOTEBOOKS / "source" / "course.toml").read_text("utf-8")
PARTS = {path.parent.name: tomllib.loads(path.read_text("utf-8")) for path in NOTEBOOKS.glob("source/*/*/part.toml")}


def draw(seed):
    """Return the sections and the workshops of a course, which has from a tenth to nearly all of ours."""
    random, course = Random(seed), tomllib.loads(TEXT)
    share = (0.1, 0.4, 0.7, 0.9)[seed % 4]
    sections = [section for section in course["section"] if random.random() < 0.85]
    for section in sections:
        if "parts" in section:
            section["parts"] = [name for name in section["parts"] if random.random() < share]
            random.shuffle(section["parts"])
            section["elective"] = [name for name in section["parts"] if random.random() < 0.2]
    if seed % 3 == 0:
        random.shuffle(sections)
    return sections, [name for name in course["workshops"] if random.random() < share]


def choose(folder, sections, workshops):
    lines = [f"workshops = {json.dumps(workshops)}"]
    for section in sections:
        lines += ["[[section]]", *(f"{key} = {json.dumps(value)}" for key, value in section.items())]
    (folder / "source" / "course.toml").write_text("\n".join([*lines, TEXT[TEXT.index("[outcomes]"):]]), "utf-8")
    assert why_outdated(folder)
    renew_files(folder)
    assert why_outdated(folder) is None


def check_contents(folder, sections, workshops):
    contents = read_contents(folder)
    names = [section["name"] for section in sections if section.get("parts") != []]
    assert [notebook.name for notebook in contents.notebooks] == names + workshops
    listed = [(name, PARTS[name]["number"], PARTS[name].get("outcome"), name in section["elective"])
              for section in sections for name in section.get("parts", ())]
    assert [(part.name, part.number, part.outcome, part.elective) for part in contents.parts.values()] == listed
    assert all(part.title.startswith(f"{number} ") for number, part in contents.parts.items())
    assert sorted(number for week in contents.schedule["weeks"] for number in week["parts"]) == sorted(contents.parts)


def check_links(folder, sections):
    course = read_course(folder)
    texts = {name: (folder / name).read_text("utf-8") for name in ("README.md", "glossary.md")}
    targets = set()
    for path in course.sources:
        place, cells = notebook_place(path).as_posix(), read_source(path, course).cells
        texts[place] = "\n".join(cell.text for cell in cells if cell.kind == "markdown")
        anchors = ["", *re.findall('<a id="(.+?)"', texts[place]), *(f"cell-id={cell.name}" for cell in cells)]
        targets |= {(place, anchor) for anchor in anchors}
    for place, text in texts.items():
        for file, anchor in re.findall(r'\]\(([\w./-]*)(?: ")?#?([^)\s:"]*)"?\)', text):
            target = posixpath.normpath(posixpath.join(place, "..", file)) if file else place
            if target.endswith(".ipynb") and not anchor.startswith("lab-"):
                assert (target, anchor) in targets, place
    for section in sections:
        if section.get("parts"):
            assert re.findall(r"(?m)^- \[\d.*?\]\(#(.+?)\)", texts[f"{section['name']}.ipynb"]) == section["parts"]


def check_prerequisites(folder, order, required):
    unmet = {(name, need) for at, name in enumerate(order) for need in PARTS[name].get("needs", ())
             if need not in order[:at] or (name in required and need not in required)}
    warnings = "\n".join(warnings_of(read_course(folder)))
    assert sorted(re.findall(r'part.toml, line \d+: \S+ "(.+?)" needs \S+ "(.+?)"', warnings)) == sorted(unmet)


def check_exams(folder, required):
    syllabus = read_syllabus(folder)
    outcomes = {keys["number"]: keys.get("question_outcome", keys.get("outcome")) for keys in map(PARTS.get, required)}
    for kind in ("midterm", "final"):
        for seed in range(50):
            asked = draw_for_course(kind, Random(seed), syllabus)
            assert bool(asked) != bool(why_no_exam(kind, syllabus)) and len(set(asked)) == len(asked)
            for topic in asked:
                assert {topic_of(topic).part, *topic_of(topic).needs} <= set(outcomes), topic
                assert syllabus.outcome_of_topic(topic) == (outcomes[topic_of(topic).part] or None)


def check_weights(folder, sections, workshops):
    plan = tomllib.loads(new_file(folder))
    weights = {row["name"].lower(): row["weight"] for row in plan.get("group", []) + plan["work"] if "weight" in row}
    stated = {kind: tomllib.loads(TEXT)["weights"][kind] for kind in weights}
    assert sum(weights.values()) == pytest.approx(100)
    assert weights == pytest.approx({kind: 100 * stated[kind] / sum(stated.values()) for kind in stated}, abs=1)
    marked = [section["name"] for section in sections if section.get("parts") != section.get("elective")]
    assert [work["name"] for work in plan["work"] if work.get("group") == "Exercises"] == marked
    stages = {part["reports"].removeprefix("reports/") for work in plan["work"] for part in work.get("part", ())}
    assert stages == {name for build in tomllib.loads(TEXT)["build"] for name in build["notebooks"]} & set(workshops)
    assert ("quiz" in weights) == bool({"whole-raft", "whole-quorum"} & set(workshops))
    assert ("project" in weights) == ({"name": "08-design-project"} in sections)
    for kind in ("midterm", "final"):
        assert (kind in weights) == bool(read_syllabus(folder).sections(kind))


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return shutil.copytree(NOTEBOOKS, tmp_path_factory.mktemp("course") / "notebooks",
                           ignore=shutil.ignore_patterns("*.ipynb", ".*"))


@pytest.mark.parametrize("seed", range(5))
def test_everything_agrees_with_the_list(folder, seed):
    sections, workshops = draw(seed)
    choose(folder, sections, workshops)
    order = [name for section in sections for name in section.get("parts", ())]
    required = set(order) - {name for section in sections for name in section.get("elective", ())}
    check_contents(folder, sections, workshops)
    check_links(folder, sections)
    check_prerequisites(folder, order, required)
    check_exams(folder, required)
    check_weights(folder, sections, workshops)
