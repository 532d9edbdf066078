"""The files of the marking page on their way to the gradebook and the students' pages."""

import csv
import json
import random
import re
from fractions import Fraction

import pytest

from dslab.marks.gradebook_rows import Rules
from dslab.marks.gradebook_rows import settle as settle_class
from dslab.marks.marking.answers import answers_in
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, rows_in
from dslab.marks.reports import write_reports
from dslab.marks.results import unmarked
from dslab.project.report import not_judged, project_assignment
from tests.exams import test_written
from tests.exams.test_written import MINE, pages, run, sheet, write
from tests.places import ROOT

graded, home = test_written.graded, test_written.home


def hand_in(name="anna", rubric=False, version="v1", weights=(4, 6)):
    check = {"exercise": "essay", "title": "Essay", "page": "Essay", "status": "not run", "message": "marked by hand",
             "points": 0, "version": version, "hidden": False}
    checks = [check | {"id": f"essay-{at}", "max_points": weight} for at, weight in enumerate(weights)] if rubric else [
        check | {"id": "essay", "max_points": 10, "written": True, "scheme": list(zip("ab", weights))}]
    return {"name": name, "points": 0, "max_points": 10, "checks": checks, "flags": []}


def tick(rows, work=None, **more):
    answer = next(answers_in(work or hand_in()))
    return {answer.id: {"scheme": answer.scheme, "rows": rows, "done": True, "at": 1} | more}


def weigh(points, work=None, at=1):
    return {"essay": {"scheme": next(answers_in(work or hand_in())).scheme, "points": points, "at": at}}


def saved(marker, marks, **more):
    return json.dumps({"format": "dslab-marks", "schema": 1, "assignment": "midterm", "marker": marker, "marks": marks}
                      | more, indent=1)


def settle(texts, works=None):
    works = works or [hand_in()]
    files = [(f"file{at}", rows_in(text.encode(), "file")) for at, text in enumerate(texts)]
    roster = Roster([["login"], *([work["name"]] for work in works)], 0)
    return settle_class(works, roster, Rules(files, names=("midterm",)))


def points(settled, name="anna"):
    return None if unmarked(settled.hand_ins[name]) else settled.hand_ins[name]["points"]


def data_in(folder):
    page = (folder / "by-hand.html").read_text("utf-8")
    return json.loads(re.search(r'<script[^>]*application/json[^>]*>(.*?)</script>', page, re.DOTALL)[1])


ADA, BEN = saved("Ada", tick([1, 0])), saved("Ben", tick([0, 1]))
SETTLED = saved("Cy", tick([1, 0.5], settles={"Ada": 1, "Ben": 1}))
SHEET = "student,question,points\nanna,essay,%d\n"


@pytest.mark.parametrize(("texts", "expected", "note"), [
    ([ADA, saved("Ben", tick([0, 0.5], other=1)), SHEET % 4], 4, ""),
    ([SHEET % 4, SHEET % 4], 4, ""),
    ([SHEET % 4, SHEET % 5], None, "disagree"),
    ([ADA, SHEET % 5], None, "disagree"),
    ([ADA, BEN], None, "Ada gives 4, Ben gives 6"),
    ([ADA, BEN, SHEET % 5, SETTLED], 7, ""),
    ([ADA, BEN, SETTLED, saved("Ben", tick([1, 1], at=2))], None, "disagree"),
    ([ADA, saved("ada", tick([1, 1], at=2))], 10, ""),
    ([ADA, saved("Ada", tick([1, 0], at=2, done=False))], None, ""),
    ([ADA, saved("Ben", {}, weights=weigh([2, 8]))], 2, "2 + 8"),
    ([ADA, saved("Ben", {}, weights=weigh([2, 8])), saved("Ben", {}, weights=weigh([4, 6], at=2))], 4, ""),
    ([SHEET % 4, saved("Ben", {}, weights=weigh([2, 8]))], 4, "count as entered"),
    ([ADA, saved("Ben", {}, weights=weigh([2, 8], hand_in(weights=(5, 5))))], 4, "weights for Essay are not used"),
    ([saved("Ada", tick([1, 0], hand_in(weights=(5, 5))))], None, "scheme has changed"),
    ([saved("Ada", tick([1, 0], hand_in(version="v0")))], None, "answer has changed"),
    ([saved("Ada", tick([1, 0]) | tick([1, 0], hand_in("gone")))], 4, "not in the reports"),
    ([ADA, saved("Ben", {}, flags=tick([], on=True))], 4, "flagged"),
    ([ADA, "student,question,bonus\nanna,essay,2\n"], 6, None),
    ([ADA, BEN, "student,question,bonus\nanna,essay,2\n"], None, "disagree"),
], ids=lambda value: value if isinstance(value, str) else "")
def test_files_count_in_any_order(texts, expected, note):
    for settled in (settle(texts), settle(texts[::-1])):
        assert points(settled) == expected
        assert note is None or (note in " ".join(settled.notes) and bool(note) == bool(settled.notes))


@pytest.mark.parametrize(("texts", "said"), [
    ([saved("Ada", {}, weights=weigh([2, 8])), saved("Ben", {}, weights=weigh([3, 7]))], "same weights"),
    ([saved("Ada", tick([1, 0]), assignment="final")], "another assignment"),
    ([saved("Ada", tick([1, 0], hand_in("last year")))], "another assignment"),
    ([saved("Ada", {}, schema=2)], "newer version"),
    *(([text], "damaged") for text in (ADA[:90], '{"a": 1}', saved("", {}), saved("Ada", tick([2, 0])),
                                       saved("Ada", tick([1, 0], other=float("nan"))), saved("Ada", tick("10")))),
])
def test_a_file_that_cannot_count_is_refused(texts, said):
    with pytest.raises(GradebookError, match=said):
        settle(texts)


def test_points_for_an_absent_student_stop_the_export():
    here, absent = hand_in() | {"exam": "AB12"}, hand_in("ben") | {"exam": "CD34"}
    assert points(settle([saved("Ada", tick([1, 0], here) | tick([0, 0], absent))], [here])) == 4
    with pytest.raises(GradebookError, match="CD34, which was entered as absent"):
        settle([saved("Ada", tick([1, 0], here) | tick([1, 0], absent))], [here])


@pytest.mark.parametrize("seed", range(20))
def test_random_markers_against_exact_sums(seed):
    rng = random.Random(seed)
    works = [hand_in(f"student{at}", rubric=seed % 2) for at in range(12)]
    weights, given = [rng.randrange(9), rng.randrange(9)], {work["name"]: set() for work in works}
    texts = [saved("Head", {}, weights=weigh(weights, works[0]))]
    for marker in ("Ada", "Ben", "Cy"):
        marks = {}
        for work in rng.sample(works, 5):
            quarters, other = rng.choices([0, 1, 4, 4], k=2), rng.choice([0, 0, 0, -3, 2])
            marks |= tick([quarter / 4 for quarter in quarters], work, other=other, at=2)
            exact = Fraction(quarters[0] * weights[0] + quarters[1] * weights[1], 4) + other
            given[work["name"]].add(max(0, min(10, exact)))
            texts.append(saved(marker, tick([0.5, 0.5], work)))
        texts.append(saved(marker, marks))
    settled = settle(rng.sample(texts, len(texts)), works)
    for name, sums in given.items():
        assert points(settled, name) == (min(sums) if len(sums) == 1 else None)
        assert any(note.startswith(f"{name}, Essay") for note in settled.notes) == (len(sums) > 1)


@pytest.mark.slow
def test_an_exam_from_the_page_to_the_students(home, capsys):
    data = data_in(home / "out")
    assert not re.search(r"Anna|Ben Li|cleo|dan@", json.dumps(data)) and len(data["answers"]) == 16
    marks = {answer["id"]: {"scheme": data["questions"][0]["scheme"], "rows": [1, 0.5], "other": -1, "done": True,
                            "remark": "<i>Why?", "at": 1} for answer in data["answers"][:4]}
    assert sorted(bool(answer["code"]) for answer in data["answers"][:4]) == [False, True, True, True]
    (home / "ada.json").write_text(saved("Ada", marks))
    export = ("gradebook", home / "out", home / "class.csv", "--column", "Grade", "--out", home / "filled.csv")
    grade = ("grade", home / "in", "--assignment", home / "exams", "--out", home / "out")
    assert run(*export, "--marks", home / "ada.json") == 0 and run(*grade) == 0 and run(*export) == 0
    assert [row["Grade"] for row in sheet(home, "filled.csv")] == [""] * 4  # three more questions wait for their marks
    assert data_in(home / "out") == data
    for page in pages(home, "Anna") + pages(home, "cleo"):
        assert re.findall("<td><b>(.*?)</b>", page) == ["6", "2", "-1"] and "&lt;i&gt;Why?" in page
    rest = {answer["id"]: {"scheme": question["scheme"], "rows": [0] * len(question["rows"]), "done": True, "at": 1}
            for place, question in enumerate(data["questions"]) if place
            for answer in data["answers"][4 * place:4 * place + 4]}
    (home / "cem.json").write_text(saved("Cem", rest))
    assert run(*export, "--marks", home / "cem.json") == 0
    assert [row["Grade"] for row in sheet(home, "filled.csv")] == ["49", "7", "", ""]  # two lack the short questions

    (home / "ben.json").write_text(saved("Ben", {name: mark | {"other": 0} for name, mark in marks.items()}))
    (home / "semester.toml").write_text('class = "class.csv"\n[[work]]\nname = "Mid"\nweight = 1\nreports = "out"\n'
                                        'marks = ["ben.json", "ada.json"]\n')
    assert run("semester", home / "semester.toml", "--out", home / "final") == 0
    assert (home / "final" / "summary.html").read_text("utf-8").count("Ada gives 7, Ben gives 8") >= 4

    row = sheet(home)[0] | {"points": 3}
    with (home / "ben.csv").open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([row, row.values()])
    (home / "mine.md").write_text(MINE.replace("(6)", "(2)").replace("(4)", "(8)"))
    assert write(home, "--problems", home / "mine.md", "2.4", "3.1", "1.7") == 0 and run(*grade) == 0
    assert run(*export, "--marks", home / "ben.csv") == 0
    said = capsys.readouterr().err
    assert "not used, because the scheme has changed" in said and "ben.csv: the scheme" in said


def test_a_projects_defence_stays_open_when_its_text_is_marked(tmp_path):
    result = not_judged("owls", "it does not start", "# Design\n<script>")
    write_reports(project_assignment(), [result], tmp_path, isolation="full")
    text, defence = data_in(tmp_path)["answers"]
    assert "&lt;script&gt;" in text["html"] and "owls" not in json.dumps(text) and defence["code"] == "owls"
    marked = settle([saved("Ada", tick([1] * 7, result["json"]))], [result["json"]]).hand_ins["owls"]
    assert (marked["points"], unmarked(marked)) == (42, ["defence"])


@pytest.mark.notebook("08-design-project")
def test_a_projects_markers_see_the_levels_of_the_brief(tmp_path):
    write_reports(project_assignment(), [not_judged("owls", "no start", "Text")], tmp_path, isolation="full")
    shown = "".join(question["task"] for question in data_in(tmp_path)["questions"]).replace("&quot;", '\\"')
    levels = re.findall(r"\| \*\*(\d+)\*\* ([^|]+) ", (ROOT / "notebooks/08-design-project.ipynb").read_text("utf-8"))
    assert levels and re.findall(r"<li><strong>(\d+)</strong> (.*)</li>", shown) == levels


def test_a_settler_keeps_the_first_mark_for_the_means():
    [first] = tick([0, 1]).values()
    settled = settle([ADA, BEN, saved("Ben", tick([1, 0.5], at=2, settles={"Ada": 1}, first=first))])
    assert points(settled) == 7 and settled.hand_ins["anna"]["checks"][0]["sums"] == {"Ada": 4, "Ben": 6}
