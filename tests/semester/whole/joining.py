"""The end of the semester: the instructor's decisions, the command `semester`, and its marks beside the oracle's."""

import json
from fractions import Fraction

from tests.places import INPUTS
from tests.semester.deciding import decide
from tests.semester.whole import oracle, story
from tests.semester.whole.platforms import ZONE, read_table, write_table

STORED = INPUTS / "released" / "38b0abc" / "semester.zip"
WAYS = ("all rules in the file", "rules from the exports")  # in this order, since an export's rules stay


def table(heading, **keys):
    return f"\n{heading}\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())


def rules_of(work, home, platform, task):
    """What the instructor decides about one piece of work, as the options of `gradebook`."""
    rules = {"marks": []}
    if work not in (*story.EXAMS, "Project"):
        rules |= {"due": f"{story.DUE[work]:%Y-%m-%d %H:%M}", "late_penalty": story.PERCENT_A_DAY}
    if work == "Project" or task.get("pages") or task.get("problems"):
        rules["marks"].append(f"reports/{work}/by-hand.csv")
    student, appealed, question, points = story.APPEAL
    if work == appealed:
        write_table(home / "appeal.csv", [["student", "question", "points"],
                                          [platform.known_as(student), question, points]])
        rules["marks"].append("appeal.csv")
    student, struck_in, question = story.STRUCK
    if work == struck_in:
        rules["strike"] = [task["templates"][student.login][question - 1]]
    return {key: value for key, value in rules.items() if value}


def export(dslab, work, home, platform, rules):
    """Fill the platform's list for this piece of work, which leaves the rules with its reports."""
    if days := [[platform.known_as(one), days] for (one, of), days in story.EXTRA_DAYS.items() if of == work]:
        write_table(home / f"{work} extensions.csv", [["student", "extra days"], *days])
        rules = rules | {"extensions": [f"{work} extensions.csv"]}
    rules = rules | {"time_zone": ZONE.key}
    options = [word for key, values in rules.items() for value in (values if isinstance(values, list) else [values])
               for word in (f"--{key.replace('_', '-')}", home / value if key in ("marks", "extensions") else value)]
    dslab("gradebook", home / "reports" / work, home / "lists" / f"{work}.csv", "--out", home / f"{work} filled.csv",
          "--column", "Grade" if platform.name == "moodle" else work, *options)


def beside_the_sheet(home, team):
    """The rubric's points of a team that has no rows for them: 38b0abc wrote none for code that does not run."""
    if any(team.lower() in row["student"].lower() for row in read_table(home / "reports" / "Project" / "by-hand.csv")):
        return 0
    number = list(story.PROJECTS).index(team)
    return sum(story.mark_for(number, *row) for row in enumerate(story.OLD_RUBRIC.values()))


def join(dslab, home, platform, tasks, way):
    """Write the semester's file and run it."""
    exported = way == WAYS[1]
    (home / "semester.toml").unlink(missing_ok=True)  # `gradebook` would find that of the other way
    write_table(home / "class.csv", platform.gradebook(), "utf-8-sig")
    zone = {"time_zone": ZONE.key} if platform.name == "folders" else {}  # only nbgrader's stamps are in UTC
    text = table("", **zone, **{"class": "class.csv", "column": "Module", "pass": story.PASS})
    text += "canvas_late_is_one_day = true\n" if platform.name == "canvas" else ""
    text += table("[scale]", **story.SCALE)
    text += table("[[group]]", name="Sheets", weight=story.WEIGHTS["Sheets"], best=story.BEST_SHEETS)
    for work, task in tasks.items():
        write_table(home / "lists" / f"{work}.csv", platform.listed(work, story.enrolled(work)), "utf-8-sig")
        keys = {"group": "Sheets"} if work in story.NOTEBOOKS else {"weight": story.WEIGHTS[work]}
        rules = rules_of(work, home, platform, task)
        if exported and (work != "Project" or platform.name == "moodle"):  # no other list has the teams
            export(dslab, work, home, platform, rules)
        else:
            keys |= rules | ({"worksheet": f"lists/{work}.csv"} if platform.name == "moodle" else {})
        if work == "Project" and platform.name != "moodle":
            write_table(home / "teams.csv", [["student", "team"], *([one.login, one.team] for one in story.CLASS)])
            keys["teams"] = "teams.csv"
        if work == "Final":
            keys["minimum"] = story.MINIMUM_IN_FINAL
        text += table("[[work]]", name=work, reports=f"reports/{work}", **keys)
    for (student, work), days in () if exported else story.EXTRA_DAYS.items():
        text += table("[[extension]]", student=platform.known_as(student), work=work, days=days)
    for (student, work), reason in story.EXCUSED.items():
        text += table("[[excused]]", student=platform.known_as(student), work=work, reason=reason)
    text += table("[[adjustment]]", student=platform.known_as(story.DEFENCE[0]), work="Project",
                  points=story.DEFENCE[1], reason="Could not explain the run.")
    text += table("[[adjustment]]", team="Wrens", work="Project", points=beside_the_sheet(home, "Wrens"),
                  reason="The code does not compile, so only the rubric counts.")
    (home / "semester.toml").write_text(text, "utf-8")
    dslab("semester", home / "semester.toml", "--out", home / "marks")
    # The Wrens' code does not compile, and old reports have no rubric for them.
    while sum(decide(home / "reports" / "Project", reason) for reason in ("problem", "unjudged")):
        dslab("semester", home / "semester.toml", "--out", home / "marks")


def check(home, platform, tasks):
    """The marks are the oracle's, and the gradebook has them in one column and no other change."""
    wanted = {one: oracle.final_mark(one, tasks, platform.has_times) for one in story.CLASS}
    rows = read_table(home / "marks" / "marks.csv")
    assert len(rows) == len(story.CLASS)
    for student, mark in wanted.items():
        (row,) = [one for one in rows if student.login == one["login"] or student.mail == one["email"]]
        wrong = {key: (row[key], str(mark[key])) for key in mark if read_number(row[key]) != mark[key]}
        assert not wrong, (student.login, wrong)
    assert len(list((home / "marks" / "students").glob("*.html"))) == len(story.CLASS)

    before, after = read_table(home / "class.csv"), read_table(home / "marks" / "gradebook.csv")
    (column,) = [one for one in before[0] if one.startswith("Module")]
    if "Section" in (headings := list(before[0])):  # Canvas gets no other column, and no student without a mark
        kept, known = [*headings[: headings.index("Section") + 1], column], set(map(platform.known_as, story.CLASS))
        before = [{name: row[name] for name in kept} for row in before if not row["ID"] or known & set(row.values())]
    for old, new in zip(before, after, strict=True):
        if students := [one for one in story.CLASS if platform.known_as(one) in old.values()]:
            old[column], new[column] = wanted[students[0]]["total"], Fraction(new[column])
        assert new == old


def read_number(cell):
    return Fraction(cell) if cell[:1].isdigit() else {"excused": None, "not handed in": 0}.get(cell, cell)
