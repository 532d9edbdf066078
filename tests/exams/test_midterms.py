"""The final repeats no template of a student's midterm, or the command says for whom it may."""

import pytest

from dslab.commands.main import main
from dslab.exams.folder import Folder
from dslab.exams.midterms import Midterms
from dslab.marks.platforms.class_list import Student


def student(name="", mail="", login="", number="", participant=""):
    return Student(number, login, mail, name, participant)


SAT = [student("Anna Ek", "anna@uni.example", number="Participant 7", participant="7"),
       student("Anna Ek", "ek2@uni.example"), student("Zoë Müller"), student("bli"),
       student("علی⟨U+200C⟩رضا نمونه"), student("Cleo Ng", number="41")]


@pytest.mark.parametrize(("now", "row"), [
    (student("Anna Berg", "ANNA@uni.example"), 0), (student("Anna Ek", login="ek2"), 1), (student("Anna Ek"), None),
    (student("Muller, Zoe", "z@uni.example"), 2), (student("Ben Li", login="bli"), 3), (student("ek2@uni.example"), 1),
    (student("علی\u200cرضا نمونه"), 4), (student("Cleo Berg", number="41"), 5),
    (student("New One", "new@uni.example", number="Participant 7", participant="7"), None)])
def test_a_student_is_found_in_a_list_of_another_form(now, row):
    midterms = Midterms([[{"student": one, "templates": [at]} for at, one in enumerate(SAT)]])
    assert midterms.seen_by(now) == ([] if row is None else [row])


@pytest.mark.slow
def test_the_final_gives_the_other_twin_and_says_where_it_cannot(tmp_path, capsys):
    def write(kind, out, rows, *more):
        (tmp_path / "class.csv").write_text("Name,Email\n" + "".join(f"{one} X,{one}@uni.example\n" for one in rows))
        status = main(["exam", kind, "--students", str(tmp_path / "class.csv"), "--out", str(tmp_path / out), *more])
        return status, "".join(capsys.readouterr())

    def templates(out):
        return {one["student"].mail[0]: set(one["templates"]) for one in Folder(tmp_path / out).templates()}

    midterm = ("--midterm", str(tmp_path / "M"))
    assert write("final", "F", "a", *midterm)[0] == 2 and not (tmp_path / "F").exists()
    write("midterm", "M", "ab", "--seed", "the first long phrase")
    assert "if they sat it: c@uni.example." in write("final", "F", "ca", *midterm)[1]
    assert "earlier sittings: 2" in write("final", "F", "b")[1]  # the folder remembers
    assert [templates("M")[one] & templates("F")[one] for one in "ab"] == [set(), set()]
    assert "No midterm was specified" in write("final", "G", "a", "--seed", "another long phrase")[1]
    before = templates("G")
    assert "A template repeats" in write("final", "G", "a", *midterm)[1] and templates("G") == before
    assert write("final", "H", "a", "--midterm", str(tmp_path / "G"))[0] == 2


def test_the_last_line_warns_that_moodle_shows_the_exams_at_once(tmp_path, capsys):
    sheet = tmp_path / "sheet.csv"
    sheet.write_text("Identifier,Full name,Email address\nParticipant 7,Anna Ek,a@uni.example\n")
    assert main(["exam", "midterm", "--students", str(sheet), "--out", str(tmp_path / "M")]) == 0
    assert "hide the activity" in capsys.readouterr().out.splitlines()[-1]
