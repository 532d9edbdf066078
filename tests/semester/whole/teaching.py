"""The instructor's commands for each piece of work, and the students' answers in between.

Each step returns what the oracle must know of the task: its points and parts, from the instructor's copies and keys.
"""

import io
import json
import re
import zipfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.semester.whole import story
from tests.semester.whole.platforms import read_table, write_table, write_zip

SEED = "a phrase that nobody guesses"
SOURCES = {"Sheet 1": "00-start-here", "Sheet 2": "02-consensus", "Sheet 3": "rings", "Build": "whole-quorum"}
OLD_SOURCES = SOURCES | {"Sheet 1": "01-introduction", "Sheet 3": "03-storage", "Build": "quorum-store"}
TEXT = "Any two majorities share a server, and 1 < 2."
OWN_PROBLEM = """# Two leaders

Prove that with $n = 2f + 1$ servers, no term has two leaders.

## Marking scheme
- Each leader needs $f + 1$ votes, and two such sets share a server. (4.5)
- That server votes only once in a term. (3)
"""


def read_json(path):
    return json.loads(path.read_text("utf-8"))


@dataclass
class Teaching:
    home: Path
    platform: Any
    dslab: Any  # runs a command
    course: Path  # the checkout whose commands these are
    is_old: bool = False  # 38b0abc, which has no builds, no written half and no zip files of teams

    def everything(self):
        sources = OLD_SOURCES if self.is_old else SOURCES
        self.dslab("build", "--instructor", self.home / "instructor", *sources.values())
        tasks = {work: self.notebook(work, name) for work, name in sources.items()}
        return tasks | {"Midterm": self.exam("Midterm"), "Project": self.project(), "Final": self.exam("Final")}

    def reports(self, work):
        return self.home / "reports" / work

    def download(self, work, contents):
        """The platform's zip file with these hand-ins."""
        return write_zip(self.home / f"{work}.zip", contents)

    def collect(self, work, name, notebooks):
        return self.download(work, {place: content for student, notebook in notebooks.items() for place, content
                                    in self.platform.files(student, work, name, json.dumps(notebook)).items()})

    def mark(self, work, points_for):
        """Fill in the sheet that grading wrote."""
        rows = read_table(sheet := self.reports(work) / "by-hand.csv")
        filled = [(row | {"points": points_for(row)}).values() for row in rows]
        write_table(sheet, [list(rows[0]), *filled], "utf-8-sig")

    def notebook(self, work, name):
        (own,) = (self.home / "instructor").rglob(f"{name}.ipynb")
        self.dslab("release", own, "--out", self.home / "handouts" / work)
        cells = read_json(own)["cells"]
        points, pages, models = {}, {}, {}
        for cell in cells:
            about = cell["metadata"].get("dslab", {})
            if about.get("role") == "check":
                points[about["exercise"]] = points.get(about["exercise"], 0) + cell["metadata"]["nbgrader"]["points"]
            elif about.get("role") == "written":
                pages[cell["id"]] = [most for _, most in about["rubric"]]
            elif about.get("role") == "answer":
                models[about["exercise"]] = re.sub(r"(?m)^ *### .*\n?", "", "".join(cell["source"]))

        def answered(student):
            answers = {f"{one}-exercise": models[one] for one in story.solved(student, work, points)}
            answers |= {page: TEXT for place, page in enumerate(pages) if story.writes(student, place)}
            notebook = read_json(self.home / "handouts" / work / own.name)
            return notebook | {"cells": [one | {"source": answers.get(one["id"], one["source"])}
                                         for one in notebook["cells"]]}

        def points_for(row):
            page, _, number = row["question"].rpartition("-")
            student = self.platform.student_in(work, row["student"])
            return story.mark_for(student.number, int(number), pages[page][int(number) - 1])

        hand_ins = self.collect(work, own.name, {one: answered(one) for one in story.handing_in(work)})
        self.dslab("grade", hand_ins, "--assignment", own, "--out", self.reports(work), "--workers", 1,
                   "--grade-anyway")  # test_proofs.py grades the instructor's own answers
        if pages:
            self.mark(work, points_for)
        return {"exercises": points, "pages": list(pages.values())}

    def write_exam(self, work):
        folder = self.home / "exams" / work
        options = ["--seed", SEED]
        if not self.is_old:
            (mine := self.home / "mine.md").write_text(OWN_PROBLEM, "utf-8")
            options += ["--written"] if work == "Midterm" else [
                "--written", "--problems", mine, "--versions", 2, "--midterm", folder.with_name("Midterm")]
        joins_late = [story.FINN] if work == "Midterm" else []
        for students in filter(None, ([one for one in story.CLASS if one not in joins_late], joins_late)):
            listed = write_table(self.home / "sitting.csv", self.platform.listed(work, students))
            self.dslab("exam", work.lower(), "--students", listed, "--out", folder, *options)
            options = []
        return folder

    def exam(self, work):
        folder = self.write_exam(work)
        keys = read_table(folder / "keys" / "keys.csv")
        notebooks, answers, parts, templates = {}, {}, {}, {}
        for student in story.CLASS:
            own = [row for row in keys if row["student"] in (student.login, student.mail)]
            code = own[0]["code"].split()[-1]
            (path,) = [one for one in (folder / "notebooks").iterdir() if code in one.read_text("utf-8")]
            parts[student.login] = list(Counter(row["part"][:-1] for row in own).values())
            if work == story.STRUCK[1]:
                exam = read_json(folder / "keys" / "exams" / f"{path.stem}.json")
                templates[student.login] = [one["template"] for one in exam["questions"]]
            if student in story.handing_in(work):
                answers[student] = {row["part"]: answer_of(student, row) for row in own}
                notebooks[student] = sat(student, read_json(path), answers[student])
        problems = problems_in(notebooks[story.ANNA])
        if work == "Final" and not self.is_old:
            hand_ins = self.typed(folder, answers)
        else:
            hand_ins = self.collect(work, f"{work.lower()}.ipynb", notebooks)
        self.dslab("grade", hand_ins, "--assignment", folder, "--out", self.reports(work))

        def points_for(row):
            student, number = self.platform.student_in(work, row["student"]), row["question"].removeprefix("question-")
            if student not in answers:
                return ""
            place = list(problems).index(number)
            return story.mark_for(student.number, place, problems[number]) if story.writes(student, place) else 0

        if problems:
            self.mark(work, points_for)
        return {"parts": parts, "templates": templates, "problems": list(problems.values())}

    def typed(self, folder, answers):
        """The answer sheets of an exam on paper, typed into a copy of the table."""
        rows = read_table(folder / "answers.csv")
        for row in rows:
            given = answers.get(self.platform.student_in("Final", row["student"]))
            row |= {f"Q{part}": text or "-" for part, text in given.items()} if given else {"Q1a": "absent"}
        return write_table(self.home / "typed.csv", [list(rows[0]), *(row.values() for row in rows)])

    def project(self):
        files = {}
        for team, example in story.PROJECTS.items():
            folder = self.course / "notebooks" / "data" / "projects" / (example or "weak")
            own = {name: (folder / name).read_text("utf-8") for name in ("claims.toml", "design.md", "service.py")}
            own |= {} if example else {"service.py": "class Server(:\n"}
            files[self.platform.team_file(team)] = write_zip(io.BytesIO(), own).getvalue()
        teams = self.download("Project", files)
        if self.is_old:
            teams = teams.with_suffix("")
            for place, content in files.items():
                zipfile.ZipFile(io.BytesIO(content)).extractall(teams / place.split("/")[0].removesuffix(".zip"))
        self.dslab("project", teams, "--teams", "--seed", 5, "--out", self.reports("Project"))
        self.mark("Project", lambda row: story.mark_for(
            list(story.PROJECTS).index(team_in(row["student"])), list(story.RUBRIC).index(row["question"]),
            story.RUBRIC[row["question"]]))
        results = read_json(self.reports("Project") / "results.json")["hand_ins"]
        return {"automatic": {team_in(one["name"]): one["points"] for one in results},
                "rubric": story.OLD_RUBRIC if self.is_old else story.RUBRIC}


def team_in(name):
    return name.split("_")[0].capitalize()


def answer_of(student, key):
    """The right answer, or else a wrong number where that is sure to be wrong, or else none."""
    question, part = int(key["part"][:-1]), "abcdef".index(key["part"][-1])
    right = key["a right answer"].removeprefix("'")
    if story.knows(student, question, part):
        return right
    return str(int(right) + 1000) if right.isdigit() else ""


def sat(student, notebook, answers):
    for cell in notebook["cells"]:
        cell["source"] = re.sub(r'(?m)^answer_(\d+[a-z]) = ""',
                                lambda found: f'answer_{found[1]} = "{answers[found[1]]}"', "".join(cell["source"]))
    for place, cell in enumerate(one for one in notebook["cells"] if one["id"].startswith("written-")):
        if story.writes(student, place):
            cell["source"] = TEXT
    return notebook


def problems_in(notebook):
    """The points of each written problem by its number, as its heading tells the student."""
    cells = {one["id"]: one["source"] for one in notebook["cells"]}
    numbers = [one.removeprefix("written-") for one in cells if one.startswith("written-")]
    return {one: float(re.search(r"\(([\d.]+) points", cells[f"question-{one}"])[1]) for one in numbers}
