"""Random semesters: what happened, the files that say so, and the marks by the manual, calculated without dslab."""

import json
from dataclasses import dataclass, field
from fractions import Fraction
from pathlib import Path

from tests.semester.made_up import export, hand_in, reports, write

STUDENTS = ["anna", "ben", "cleo", "dan", "eva", "finn"]
OPEN, EXCUSED, ABSENT = "not graded yet", "excused", "not handed in"
MOST, PASS = 20, 50


@dataclass
class Answer:
    """What a student or a team handed in. `essay` has the points of each marker who has read it."""

    short: float
    essay: list
    days_late: int
    is_typed: bool


@dataclass
class Sitting:
    """A lab, an exam on paper or a table. `decisions` has an amount for each student and kind of decision."""

    name: str
    kind: str
    keys: dict
    teams: dict = field(default_factory=dict)
    answers: dict = field(default_factory=dict)
    decisions: dict = field(default_factory=dict)

    def owner(self, student):
        return next((team for team, members in self.teams.items() if student in members), student)


def draw_semester(random):
    """Return the sittings, and how many of the first three count in their group."""
    sittings = []
    for number in range(random.randint(4, 5)):
        keys = {"group": "Labs"} if number < 3 else {"weight": random.randint(1, 40), "minimum": random.choice([0, 40])}
        sittings.append(draw_sitting(random, f"work{number}", keys))
        if random.random() < 0.4:
            keys = {"resit_of": f"work{number}", "counts": random.choice(["best", "last"])}
            sittings.append(draw_sitting(random, f"resit{number}", keys | random.choice([{}, {"cap": 50}])))
    for _ in range(random.randint(5, 35)):
        decide(random, random.choice(sittings), random.choice(STUDENTS))
    return sittings, random.randint(1, 3)


def draw_sitting(random, name, keys):
    sitting = Sitting(name, random.choice(["lab", "exam", "table"]), keys)
    if sitting.kind != "exam" and random.random() < 0.5:
        members = random.sample(STUDENTS, 5)
        sitting.teams = {"owls": members[:3], "bats": members[3:]}
    for owner in dict.fromkeys(map(sitting.owner, STUDENTS)):
        if not sitting.answers or random.random() < (0.5 if "resit_of" in keys else 0.9):
            mark = random.randint(0, 16) / 2
            (essay,) = random.choices([[mark], [mark, mark], [mark, mark + 1], []], [20, 6, 1, 1])
            days = random.choice([0, 0, 1, 3]) if sitting.kind == "lab" and not sitting.teams else 0
            is_typed = sitting.kind != "exam" or not sitting.answers or random.random() < 0.9
            sitting.answers[owner] = Answer(random.randint(0, 40) / 4, essay, days, is_typed)
    return sitting


def decide(random, sitting, student):
    """Add a decision about one student, or change its amount."""
    kinds = ["excused", "new_total", "plus", "minus"]
    if sitting.owner(student) in sitting.answers:
        kinds += ["bonus", "deduction", "EX"]
        if sitting.kind != "table":
            kinds += ["appeal", "appeal"]
        if sitting.kind == "lab" and not sitting.teams:
            kinds.append("days")
    kind = random.choice(kinds)
    sitting.decisions.setdefault(student, {})[kind] = random.randint(1, 2 if kind in ("appeal", "days") else 12)


def result_of(sitting, student):
    """Return a percentage, or why there is none."""
    decided, answer = sitting.decisions.get(student, {}), sitting.answers.get(sitting.owner(student))
    if "excused" in decided or "EX" in decided:
        return EXCUSED
    if "new_total" in decided:
        points = decided["new_total"]
    elif answer:
        if len(set(answer.essay)) != 1 or not answer.is_typed:
            return OPEN
        points = answer.short + answer.essay[0] + decided.get("appeal", 0) + decided.get("bonus", 0)
        days = max(0, answer.days_late - decided.get("days", 0))
        points = max(0, points - decided.get("deduction", 0) - 2 * days)
    elif sitting.kind == "table" and "resit_of" not in sitting.keys:
        return OPEN
    elif "resit_of" in sitting.keys or not decided:
        return ABSENT
    else:
        points = 0
    return Fraction(max(0, points + decided.get("plus", 0) - decided.get("minus", 0))) * 100 / MOST


def after_resit(first, second, keys):
    if second in (ABSENT, EXCUSED):
        return first
    if OPEN in (first, second):
        return OPEN
    if first == EXCUSED:
        return second
    second = min(second, keys.get("cap", second))
    return second if keys["counts"] == "last" or first == ABSENT else max(first, second)


def two_decimals(number):
    return f"{(number * 200 + 1) // 2 / 100:.2f}"


def expected_row(sittings, best, student):
    """Return cells of the student's row in marks.csv."""
    results = {}
    for sitting in sittings:
        if first := sitting.keys.get("resit_of"):
            results[first] = after_resit(results[first], result_of(sitting, student), sitting.keys)
        else:
            results[sitting.name] = result_of(sitting, student)
    row = {f"{name} (%)": value if isinstance(value, str) else two_decimals(value) for name, value in results.items()}
    counted = [(sitting.keys, 0 if results[sitting.name] == ABSENT else results[sitting.name])
               for sitting in sittings if results.get(sitting.name, EXCUSED) != EXCUSED]
    if OPEN in results.values() or not counted:
        return row | {"status": "provisional", "result": ""}
    terms = [(keys["weight"], percent) for keys, percent in counted if "weight" in keys]
    if labs := sorted(percent for keys, percent in counted if "group" in keys)[-best:]:
        terms.append((30, Fraction(sum(labs), len(labs))))
    total = two_decimals(Fraction(sum(weight * value for weight, value in terms), sum(weight for weight, _ in terms)))
    passed = float(total) >= PASS and all(percent >= keys.get("minimum", 0) for keys, percent in counted)
    return row | {"status": "final", "total": total, "result": "passed" if passed else "failed"}


def shuffled(random, items):
    return random.sample(list(items), len(items))


def write_table(random, name, rows):
    """Write rows and columns in any order, with decimal points or commas."""
    headings = shuffled(random, dict.fromkeys(heading for row in rows for heading in row))
    lines = [headings, *([str(row.get(heading, "")) for heading in headings] for row in shuffled(random, rows))]
    delimiter, point = random.choice([",.", ";,"])
    write(name, "".join(delimiter.join(line).replace(".", point) + "\n" for line in lines))
    return name


def write_points(random, sitting):
    rows = {owner: {"points": answer.short + answer.essay[0] if len(set(answer.essay)) == 1 else ""}
            for owner, answer in sitting.answers.items()}
    for student, decided in sitting.decisions.items():
        if "EX" in decided:
            rows[student] = random.choice([{"points": "EX"}, {"points": 0, "excused": "yes"}])
        elif changes := {kind: decided[kind] for kind in ("bonus", "deduction") if kind in decided}:
            rows[student] = rows.get(student, {}) | changes
    rows = [row | {"student": owner} for owner, row in rows.items()]
    return {"table": write_table(random, f"{sitting.name}.csv", rows), "max_points": MOST}


def entry_of(random, sitting, owner):
    answer = sitting.answers[owner]
    entry = hand_in(owner, answer.short if answer.is_typed else 0, written=10)
    if sitting.kind == "exam":
        entry["checks"][-1]["written"] = True
        entry |= {"exam": owner, "written_for": [owner]}
        entry |= {"typed": ""} if answer.is_typed else {"on_paper": True, "problem": "no notebook"}
    elif sitting.teams:
        entry["name"] = random.choice([owner, *sitting.teams.get(owner, ())])
    else:
        entry["name"] = f"Lab_{owner}_attempt_2026-10-{10 + answer.days_late}-15-00-00_x"
    return entry


def write_reports(random, sitting):
    """Write the results and their tables of marks, and perhaps give some of these to `gradebook` first."""
    entries = {owner: entry_of(random, sitting, owner) for owner in sitting.answers}
    reports(sitting.name, *shuffled(random, entries.values()))
    tables = {}
    for owner, answer in sitting.answers.items():
        for marker, points in zip(shuffled(random, ["ada", "bob"]), answer.essay, strict=False):
            tables.setdefault(marker, []).append({"student": owner, "question": "essay", "points": points})
    for student, decided in sitting.decisions.items():
        for kind, amount in decided.items():
            cells = {"bonus": {"bonus": amount}, "deduction": {"deduction": amount}, "EX": {"excused": "yes"},
                     "appeal": {"question": "essay", "bonus": amount}}
            if kind in cells:
                tables.setdefault(kind, []).append({"student": student} | cells[kind])
    files = shuffled(random, [write_table(random, f"{sitting.name}-{name}.csv", rows) for name, rows in tables.items()])
    if not sitting.teams and random.random() < 0.2:
        stored = random.randint(0, len(files))
        export(sitting.name, "class.csv", *(f"--marks={file}" for file in files[:stored]))
        files = files[random.randint(0, stored):]
    keys = {"reports": sitting.name, "marks": files}
    return keys | {"due": "2026-10-10 23:59"} if sitting.kind == "lab" and not sitting.teams else keys


def write_semester(random, sittings, best):
    """Write all files into the current folder. `random` chooses only their order and form."""
    write("class.csv", "login,name\n" + "".join(f"{name},{name.title()} Ek\n" for name in shuffled(random, STUDENTS)))
    sections = [("group", {"name": "Labs", "weight": 30, "best": best})]
    for sitting in sittings:
        source = (write_points if sitting.kind == "table" else write_reports)(random, sitting)
        teams = {f"teams.{team}": members for team, members in sitting.teams.items()}
        sections.append(("work", {"name": sitting.name, "extra_points": MOST} | sitting.keys | source | teams))
        for student, decided in sitting.decisions.items():
            for kind, amount in decided.items():
                forms = {"excused": ("excused", {}), "days": ("extension", {"days": amount}),
                         "plus": ("adjustment", {"points": amount}), "minus": ("adjustment", {"points": -amount}),
                         "new_total": ("adjustment", {"new_total": amount})}
                if kind in forms:
                    heading, keys = forms[kind]
                    sections.append((heading, keys | {"student": student, "work": sitting.name, "reason": "Why."}))
    lines = ['class = "class.csv"', f"pass = {PASS}", "late_penalty = 10"]
    for heading, keys in shuffled(random, sections):
        lines += [f"[[{heading}]]", *(f"{name} = {json.dumps(value)}" for name, value in keys.items())]
    Path("semester.toml").write_text("\n".join(lines), "utf-8")
