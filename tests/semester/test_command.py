"""What the command says and writes."""

import re
import shutil
import tomllib
from pathlib import Path

import pytest

from dslab.semester.cli import main
from dslab.semester.plan import KEYS
from tests.places import ROOT
from tests.semester.made_up import CLASS, DUE, hand_in, page, reports, run, status, table, totals, work, write

pytestmark = pytest.mark.usefixtures("_with_a_class")
A = work("a", 1)
GROUP = '[[group]]\nname = "G"\nweight = 1\n'
ANNA = 'student = "anna"\nwork = "a"\nreason = "Why."\n'


@pytest.fixture(autouse=True)
def _graded(_with_a_class):
    reports("a", hand_in("anna", 5), hand_in("ben", 7))
    reports("b", hand_in("anna", 10))


@pytest.mark.parametrize(("text", "said"), [
    (A + "wieght = 3", 'work 1 ("a"): "wieght" is not a valid key here; did you mean "weight"?'),
    ("[[works]]", '"works" is not a valid key here; did you mean "work"?'),
    (A + "pass = 50", "move it above"),
    ("[scale]\nF = 0\ndecimals = 1\n" + A, "[scale]: `decimals` is not a grade"),
    ("", "does not define any work"),
    ('[work]\nname = "a"', "in double brackets"),
    (A + "minimum = 1,5", "line 7"),
    (work("a"), 'work 1 ("a"): `weight` is missing'),
    *((work("a", weight), "`weight` cannot be") for weight in (-1, '"15%"', "nan", "inf", "true", "1e999999", [1])),
    (work("a", 0), "counts for nothing"),
    (work("a", 0, "minimum = 1"), "all weights are 0"),
    (GROUP + A, 'group 1 ("G"): no work belongs to it'),
    (GROUP + work("a", more='group = "g2"'), 'there is no group "g2"'),
    (GROUP + "best = 2\n" + work("a", more='group = "G"'), "write 1, without quotes"),
    (GROUP + work("a", more='group = "G"') + work("b", 2, 'group = "G"'), "only some"),
    (GROUP + "best = 1\n" + work("a", 1, 'group = "G"') + work("b", 2, 'group = "G"'), "equally weighted"),
    (A + work("A", 1, folder="b"), 'work 2 ("A"): another piece of work or group has this name'),
    (A + work("b", 1, folder="a"), "counts the same points"),
    (work("c", 1), 'work 1 ("c"): there is no folder c'),
    (work("a", 1, folder="a\\b"), "backslash"),
    (A + 'marks = "gone.csv"', 'work 1 ("a"): gone.csv: the file cannot be read'),
    (A + 'strike = "e9"', "`strike` e9: no hand-in has such a question"),
    (A + 'exercises = "e2"', 'no exercise "e2"'),
    (A + 'due = "05/06/2026"', "not a recognised date and time"),
    (A + f'due = "{DUE}"', "requires a `late_penalty`"),
    (A + "late_penalty = 10", "require a `due`"),
    (A + 'owners = { ana = "ben" }', 'did you mean "anna"?'),
    (A + 'teams = { x = ["anna"], y = ["anna"] }', 'in two teams, "x" and "y"'),
    (A + '[[excused]]\nstudent = "nobody"\nwork = "a"',
     '[[excused]] entry 1 ("nobody"): the class has no student "nobody"'),
    (A + '[[excused]]\nstudent = "Li Wei"\nwork = "a"', 'use one of "li1", "li2"'),
    (A + '[[excused]]\nstudent = "anna"\nwork = "aa"', 'there is no work called "aa"'),
    (A + '[[excused]]\nteam = "owls"\nwork = "a"', 'no team "owls"'),
    (A + '[[adjustment]]\nstudent = "anna"\npercent = 1', "`reason` is missing"),
    (A + f"[[adjustment]]\n{ANNA}points = 1\nnew_total = 2", "exactly one of"),
    (A + f"[[adjustment]]\n{ANNA}points = 1\n" * 2, "adjustment 1"),
    (A + f'due = "{DUE}"\nlate_penalty = 1\n[[extension]]\n{ANNA}until = 2025-10-20', "before the deadline"),
    ("[scale]\nA = 50\n" + A, "no grade begins at 0"),
    ("pass = 45\n[scale]\nA = 50\nF = 0\n" + A, "both pass and fail"),
    ('column = "Email"\n' + A, "identifies the students"),
    ('[[work]]\nname = "t"\nweight = 1\ntable = "t.csv"\nmax_points = 5', 't.csv, row 2 (zed, 1): "zed"'),
])
def test_an_error_is_one_line_that_names_the_place(text, said, capsys):
    write("t.csv", "student,points\nzed,1\n")
    assert status(text) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert line.startswith("semester.toml") and said in line and not Path("OUT").exists()


def test_names_and_reasons_stay_text():
    write("class.csv", CLASS.replace("Anna Ek", "=1+1 <img src=x>"))
    rows = run('title = "<script>"\n[scale]\n"+<i>" = 0\n' + work("@<u>", 1, folder="a")
               + '[[adjustment]]\nstudent = "anna"\npercent = 1\nreason = "=A1 </td><script>{{ 7 * 7 }}"')
    cells = [cell for name in ("marks", "gradebook") for row in table(f"OUT/{name}.csv")
             for cell in (*row, *row.values())]
    assert rows["anna"]["total"] == "51.00" and not [cell for cell in cells if cell.startswith(tuple("=+-@"))]
    assert "&lt;script&gt;{{ 7 * 7 }}" in page("students/anna")
    assert not re.search("<(script|img|i|u)\\b", page("students/anna") + page("summary"))


def test_a_students_page_has_nothing_of_the_others():
    run(work("a", 1, 'teams = { owls = ["anna", "li1"] }')
        + '[[adjustment]]\nstudent = ["anna", "ben"]\npercent = 1\nreason = "Helped."')
    assert not re.search("(?i)anna|ben|li2|helped", page("students/li1").partition("</style>")[2])


def test_a_later_run_says_what_has_changed_and_keeps_what_is_not_its_own(capsys):
    run(A)
    first = {path: path.read_bytes() for path in Path("OUT").rglob("*.csv")}
    run(A)
    assert "nobody's mark has changed" in capsys.readouterr().out
    assert first == {path: path.read_bytes() for path in first}
    write("OUT/marks.csv", "edited")
    write("OUT/notes.txt", "mine")
    write("class.csv", CLASS.replace("Li Wei,li2,li2@uni.example", "Cleo Null,cleo,cleo@uni.example"))
    run(A + f"[[adjustment]]\n{ANNA}points = 1")
    assert [line.strip() for line in capsys.readouterr().out.splitlines() if line.startswith("  ")] == [
        "Anna Ek (anna): 50.00 before, 60.00 now [a: 50.00 -> 60.00]",
        "Cleo Null (cleo): new to the class, with 0.00",
        "li2: no longer in the class (previously 0.00)"]
    assert Path("OUT/marks.csv.kept").read_text() == "edited" and Path("OUT/notes.txt").read_text() == "mine"
    assert not Path("OUT/students/li2.html").exists()


def test_it_writes_neither_over_a_file_nor_into_the_reports():
    write("OUT/marks.csv", "mine")
    assert status(A) == 2 and [path.name for path in Path("OUT").iterdir()] == ["marks.csv"]
    assert [main(["semester.toml", "--out", folder]) for folder in ("a", "a/marks")] == [2, 2]
    assert [path.name for path in Path("a").iterdir()] == ["results.json"]
    assert main(["--new"]) == 2 and "[scale]" not in Path("semester.toml").read_text()


def test_the_gradebook_changes_only_in_the_final_marks():
    book = ('\ufeffVorname;Nachname;E-Mail-Adresse;"Kurs (Punkte)";Endnote\r\nLi;Wei;li2@uni.example;-;\r\n'
            "Anna;Ek;anna@uni.example;-;\r\nBen;Roth;ben@uni.example;9,5;\r\nGus;Gone;gus@uni.example;-;\r\n")
    Path("book.csv").write_bytes(book.encode())
    reports("a", hand_in("anna", 5.25), hand_in("ben", 7, written=1))
    run('gradebook = "book.csv"\ncolumn = "Kurs"\ngrade_column = "Endnote"\n[scale]\nP = 50\nF = 0\n' + A)
    assert Path("OUT/gradebook.csv").read_bytes().decode() == book.replace("-;", "0;F", 1).replace("-;", "52,5;P", 1)
    assert "Li Wei (li1): no unique matching row" in page("summary") and "the cell is unchanged" in page("summary")


def test_the_new_file_is_the_module_and_runs_at_once():
    assert main(["--new"]) == 0
    text = Path("semester.toml").read_text("utf-8")
    plan = tomllib.loads(text)
    assert {one["name"]: one["weight"] for one in plan["group"] + plan["work"] if "weight" in one} == {
        "Exercises": 10, "Builds": 15, "Quiz": 10, "Project": 20, "Midterm": 15, "Final": 30}
    folders = re.findall(r'(?m)^reports = "(.*)"', text)
    for folder in folders:
        assert folder == "reports/quiz" or list((ROOT / "notebooks").rglob(f"*{Path(folder).name}.ipynb"))
        assert Path(folder).is_dir()
    assert main(["--out", "OUT"]) == 0 and {row["status"] for row in table()} == {"provisional"}
    for folder in folders:
        one = hand_in("anna", 8)
        one["checks"][0]["exercise"] = "key-value"
        reports(folder, one)
    assert main(["--out", "OUT"]) == 0 and (table()[0]["total"], table()[0]["grade"]) == ("80.0", "B")


def test_the_new_file_strikes_out_a_part_by_its_template():
    """A position such as 3b is refused if the question comes from several templates."""
    assert main(["--new"]) == 0
    (line,) = re.findall(r"(?m)^# (strike = .*)", Path("semester.toml").read_text("utf-8"))
    assert tomllib.loads(line) == {"strike": ["TEMPLATE:b"]}
    assert "parts.csv" in line


@pytest.mark.parametrize(("final", "result"), [(0, "failed"), (39, "failed"), (40, "passed")])
def test_homework_alone_does_not_pass(final, result):
    def as_table(found):
        write(f"{found[1]}.csv", f"student,points\nanna,{exams.get(found[1], 100)}\n")
        return f'table = "{found[1]}.csv"\nmax_points = 100'

    exams = {"midterm": 0, "final": final}
    assert main(["--new"]) == 0
    text = Path("semester.toml").read_text("utf-8")
    write("semester.toml", re.sub(r'(?m)^reports = "reports/(.*)"(\nexercises.*)?', as_table, text))
    assert main(["--out", "OUT"]) == 0
    assert float(table()[0]["total"]) >= 55 and table()[0]["result"] == result


def test_the_manual_has_every_key_and_its_examples_run():
    manual = "".join((ROOT / "dslab/docs" / page).read_text("utf-8") for page in ("final-marks.md", "gradebook.md"))
    only_stored = {"confirm"}  # an earlier edition's lines are converted
    manual = manual.replace("02-consensus", "Midterm")
    assert [name for names in KEYS.values() for name in set(names) - only_stored
            if not re.search(rf"`\[*{name}|\b{name}( =|]])", manual)] == []
    shutil.copytree("a", "reports/midterm")
    write("class.csv", "Login,Email\nanna,s5@example.org\nben,s8@example.org\ncleo,s2@example.org\n")
    assert totals("".join(re.findall("(?s)```toml\n(.*?)```", manual)).partition("\n")[2]) == [50, None, 30]


def test_a_pasted_space_is_accepted_and_a_curly_quote_is_named(capsys):
    reports("A", hand_in("anna", 5))
    assert status("pass\u00a0= 50\n" + work("A", 100)) == 0
    assert status("title = \u201cWinter\u201d\n" + work("A", 100)) == 2
    assert "line 2 contains U+201C" in capsys.readouterr().err
