"""A quiz's folder, and its way through `grade`, `gradebook` and `semester`."""

import csv
import html
import json
import re
from pathlib import Path

import nbformat
import pytest
from markdown_it import MarkdownIt

from dslab.commands.main import main
from dslab.exams import pages
from dslab.exams.folder import ExamError, Folder
from dslab.exams.notebook import notebook_of
from dslab.exams.quiz.sheet import comparison, quiz_for
from tests.exams.quiz.sheets import HOSTILE, KEYS, QUORUM, RAFT, drawn, student, usual_class, write
from tests.semester.made_up import page, table, totals, work

QUIZ = work("quiz", 1, folder="R")


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Username,Name\nann,Ann\nben,Ben\ncem,Cem\n")
    return write(Path("Q"), usual_class())


def text_of(path):
    return Path(path).read_text("utf-8")


def save_table(path, rows):
    with Path(path).open("w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)


def grade(source):
    assert main(["grade", source, "--assignment", "Q", "--out", "R"]) == 0
    return {hand_in["name"].split("/")[0]: hand_in for hand_in in json.loads(text_of("R/results.json"))["hand_ins"]}


def grade_papers(**first_answers):
    """Everybody is right, except in the first answers that are given."""
    rows = table("Q/answers.csv")
    for row in rows:
        own = [name for name, cell in row.items() if not cell]
        row.update(zip(own, KEYS * 5, strict=False))
        if row["student"] in first_answers:
            row.update(dict.fromkeys(own, "") if first_answers[row["student"]] == "absent" else {})
            row["Q1a"] = first_answers[row["student"]]
    save_table("typed.csv", rows)
    return grade("typed.csv")


def grade_notebooks(*logins):
    Path("H").mkdir()
    for login in logins:
        text = text_of(f"Q/notebooks/{login}.ipynb")
        for letter, key in zip("abc", KEYS, strict=True):
            text = text.replace(f'{letter} = \\"\\"', f'{letter} = \\"{key}\\"')
        Path(f"H/{login}.ipynb").write_text(text, "utf-8")
    return grade("H")


def enter_defences(**points):
    save_table("R/by-hand.csv", [row | {"points": points[row["student"]]} for row in table("R/by-hand.csv")])


def test_short_sheet_keeps_its_questions_in_their_places(folder):
    parts = [[len(question["parts"]) for question in folder.exam(entry)["questions"]] for entry in folder.entries]
    assert parts == [[3, 0, 0, 3, 3], [3] * 5, [0] * 5]
    assert [entry["minutes"] for entry in folder.entries] == [50] * 3
    assert "no full sheet; give marks for question 2, question 3" in text_of("Q/keys/examiner.html")


def test_sheet_does_not_depend_on_other_students(folder):
    write(Path("alone"), {student("ben"): usual_class()[student("ben")]})
    for name in ("pages/ben.html", "notebooks/ben.ipynb", "keys/exams/ben.json", "keys/tutors/ben.html"):
        assert text_of(f"alone/{name}") == text_of(f"Q/{name}")


def test_namesakes_without_questions_have_different_codes(tmp_path):
    folder = write(tmp_path, {student("a", "Li Wei"): [], student("b", "Li Wei"): []})
    assert len({entry["code"] for entry in folder.entries}) == 2


def test_student_files_do_not_depend_on_keys(tmp_path):
    other = drawn(RAFT)
    for part in other[0]["questions"][0]["parts"]:
        part.update(key=1, kind="late")
    for name, build in (("one", drawn(RAFT)), ("other", other)):
        write(tmp_path / name, {student("ann"): [build]}, [RAFT])
    for name in ("pages/ann.html", "notebooks/ann.ipynb", "print.html", "answers.csv"):
        assert text_of(tmp_path / "one" / name) == text_of(tmp_path / "other" / name)
    assert text_of(tmp_path / "one/keys/keys.csv") != text_of(tmp_path / "other/keys/keys.csv")


@pytest.mark.parametrize("name", ["pages/ben.html", "print.html", "notebooks/ben.ipynb", "keys/tutors/ben.html"])
def test_sheet_quotes_both_lines_and_lists_the_code_without_comments(folder, name):
    text = html.unescape(re.sub("</?u>", "", text_of(f"Q/{name}")))
    assert re.search(r"Original.{0,20}if m\.term > self\.term:.{0,40}Changed.{0,20}if m\.term >= ", text, re.DOTALL)
    assert "def on_vote(self, sender, m):" in text
    assert "gives the answer away" not in text


def test_what_a_change_replaces_is_underlined():
    page = pages.practice_questions(quiz_for("", [drawn(RAFT, 1)], complete=False))
    underlined = list(map(html.unescape, re.findall("<u>(.*?)</u>", page)))
    assert underlined == [">", ">=", "", " + 1", "self.send(sender, Ack(self.term))"]


def test_code_without_questions_is_listed_only_for_the_tutor(tmp_path):
    write(tmp_path, {student("ann"): [drawn(RAFT, 0)]}, [RAFT])
    listed = [path.relative_to(tmp_path).as_posix() for path in tmp_path.rglob("*.*") if "on_vote" in text_of(path)]
    assert sorted(listed) == ["keys/exams/ann.json", "keys/tutors/ann.html"]
    assert "it never elects a leader" in text_of(tmp_path / "keys/tutors/ann.html")


def test_student_text_is_never_markup():
    exam = quiz_for("Ann", [drawn(RAFT, message=HOSTILE, line=HOSTILE + "\u2028answer_1a = 2", file="<b>`|.py")])
    nbformat.validate(notebook := notebook_of(exam))
    markdown = MarkdownIt("commonmark").enable("table")
    cells = "".join(markdown.render(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "markdown")
    shown = HOSTILE.replace("\u202e\0", "⟨U+202E⟩⟨U+0000⟩")
    for text in (cells, pages.practice_questions(exam)):
        assert not re.search(r"<script|<a |<b>`|<strong>b|<em>i|[\u2028\u202e\0]", text)
        assert any(html.unescape(code) == shown for code in re.findall("<code>(.*?)</code>", text))


def test_comparison_ends_at_the_first_difference_and_marks_it_in_words():
    question = drawn(RAFT)[0]["questions"][0]
    render = pages.environment().get_template("quiz.html").module.table
    differing, same, _ = (str(render(comparison(question, part))) for part in question["parts"])
    assert re.search(r"▶ 2</th>.*Vote\(term=2\).*Surprise\(\).*First difference", differing, re.DOTALL)
    assert (differing.count('scope="row"'), same.count('scope="row"')) == (2, 4)
    assert "First difference" not in same


def test_later_students_and_extra_time_change_no_other_sheet(folder):
    before = text_of("Q/pages/ben.html")
    assert list(map(bool, folder.entries_of([student("ann"), student("dora")]))) == [True, False]
    write(Path("Q"), {student("ann"): None}, minutes=65)
    later = write(Path("Q"), {student("dora"): [drawn(RAFT)], student("ben"): [drawn(RAFT, message="Other()")]})
    assert [entry["minutes"] for entry in later.entries] == [65, 50, 50, 50]
    assert [entry["code"] for entry in later.entries[:3]] == [entry["code"] for entry in folder.entries]
    assert 'data-minutes="65"' in text_of("Q/pages/ann.html")
    assert text_of("Q/pages/ben.html") == before


def test_only_a_fuller_sheet_replaces_a_short_one(folder):
    codes = [entry["code"] for entry in folder.entries]
    write(Path("Q"), {student("ann"): [drawn(RAFT)], student("cem"): [drawn(RAFT)]})  # Ann's would lose the store
    ann, _, cem = Folder(Path("Q")).entries
    assert ann["code"] == codes[0]
    assert cem["code"] != codes[2]
    assert cem["code"] in text_of("Q/answers.csv")


def test_folder_refuses_other_builds(folder):
    with pytest.raises(ExamError, match="already contains a quiz on whole-raft and whole-quorum"):
        write(Path("Q"), usual_class(), [QUORUM])


def test_typed_answers_are_marked_and_explained(folder, capsys):
    results = grade_papers(ben="3")
    assert [(result["points"], result["max_points"]) for result in results.values()] == [(18, 30), (28, 30), (0, 30)]
    assert "provisional for anyone who did not get a full sheet: ann, cem." in capsys.readouterr().out
    for name in ("students", "appeals"):
        assert text_of(f"R/{name}/ben.html").count("First difference") == 10
    assert "Not marked yet: questions 2, 3" in text_of("R/students/ann.html")


@pytest.mark.parametrize("sitting", [grade_papers, lambda: grade_notebooks("ann", "ben")], ids=["paper", "notebooks"])
def test_short_sheet_is_provisional_until_the_defence_is_marked(folder, sitting):
    sitting()
    assert totals(QUIZ) == [None, 100, None]
    enter_defences(ann=3, cem=0)
    assert totals(QUIZ + 'marks = "R/by-hand.csv"') == [80, 100, 0]


@pytest.mark.parametrize(
    "sitting",
    [lambda: grade_notebooks("ben"), lambda: grade_notebooks("ben", "cem"), lambda: grade_papers(ann="absent")],
    ids=["only full sheets came back", "an empty sheet came back", "absent"],
)
def test_short_sheet_is_never_a_silent_zero(folder, sitting, capsys):
    sitting()
    assert totals(QUIZ) == [None, 100, None]
    assert "the quiz sheet was incomplete" in capsys.readouterr().err
    assert "Your quiz was missing a question" in page("students/cem")
    decision = '[[adjustment]]\nstudent = "{}"\nwork = "quiz"\nnew_total = {}\nreason = "Defence"\n'
    assert totals(QUIZ + decision.format("ann", 15) + decision.format("cem", 0)) == [50, 100, 0]


def test_gradebook_strikes_only_whole_questions_and_withholds_an_empty_sheet(folder, capsys):
    grade_papers(ben="3")
    Path("book.csv").write_text("Username,Quiz\nann,\nben,\ncem,\n")

    def filled(question):
        Path("semester.toml").write_text(f'class = "class.csv"\n{QUIZ}strike = "{question}"\n')
        assert main(["gradebook", "R", "book.csv", "--column", "Quiz", "--out", "filled.csv"]) == 0
        return {row["Username"]: row["Quiz"] for row in table("filled.csv")}

    template = folder.exam(folder.entries[1])["questions"][0]["template"]
    for part in ("1a", f"{template}:a"):
        assert filled(part) == {"ann": "", "ben": "", "cem": ""}
        assert "every student has different parts" in capsys.readouterr().err
        assert totals(f'{QUIZ}strike = "{part}"') == [None, None, None]
    capsys.readouterr()
    assert filled("1") == {"ann": "", "ben": "30", "cem": ""}
    assert "the quiz sheet was incomplete" in "".join(capsys.readouterr())
