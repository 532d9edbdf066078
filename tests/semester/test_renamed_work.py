"""Renaming a piece of work never ends the hold on its adjustments, nor loses its decisions."""

import pytest

from tests.semester.deciding import add_row, rows
from tests.semester.made_up import hand_in, reports, status, totals, work, write

pytestmark = pytest.mark.usefixtures("_with_a_class")


def bonus(name):
    return f'[[adjustment]]\nstudent = "anna"\nwork = "{name}"\npoints = 3\nreason = "Appeal granted."\n'


def oral(name, points, more=""):
    write("oral.csv", f"student,points\nanna,{points}\nben,5\nli1,6\nli2,7\n")
    return f'[[work]]\nname = "{name}"\nweight = 1\ntable = "oral.csv"\nmax_points = 10\n{more}\n'


def test_renaming_a_work_does_not_end_the_hold_on_its_bonus(capsys):
    """The examiner enters the appeal's 3 points in the table too."""
    assert totals(oral("Oral", 4) + bonus("Oral"))[0] == 70
    assert totals(oral("Oral", 7) + bonus("Oral"))[0] is None
    for _ in ("at once", "when the command is repeated"):
        assert status(oral("Oral exam", 7) + bonus("Oral exam")) == 2
        assert 'renamed_from = "Oral"' in capsys.readouterr().err
    renamed = oral("Oral exam", 7, 'renamed_from = "Oral"')
    assert totals(renamed + bonus("Oral exam")) == [None, 50, 60, 70]
    assert [row["work"] for row in rows(".")] == ["Oral exam"]
    assert totals(renamed) == [70, 50, 60, 70]


@pytest.mark.parametrize("earlier", ["Oral", ""])
def test_one_line_ends_the_stop_and_is_needed_only_once(earlier):
    assert totals(oral("Oral", 4) + bonus("Oral"))[0] == 70
    assert status(oral("Talk", 4, 'renamed_from = "Orla"') + bonus("Talk")) == 2
    assert totals(oral("Talk", 4, f'renamed_from = "{earlier}"') + bonus("Talk"))[0] == 70
    assert totals(oral("Talk", 4) + bonus("Talk"))[0] == 70


def test_a_work_whose_adjustment_has_gone_can_be_renamed_freely():
    assert totals(oral("Oral", 4) + bonus("Oral"))[0] == 70
    assert totals(oral("Talk", 7))[0] == 70


def test_a_decision_stops_the_command_until_it_follows_its_work():
    totals(oral("Oral", 4))
    add_row(".", "anna", "total", "9", work="Oral")
    assert totals(oral("Oral", 4))[0] == 90
    assert status(oral("Talk", 4)) == 2
    assert totals(oral("Talk", 4, 'renamed_from = "Oral"'))[0] == 90


def test_work_that_shares_a_folder_is_followed_too():
    def pieces(name, more=""):
        first = work(name, 1, f'exercises = ["e1"]\n{more}', folder="a")
        return first + work("Second", 1, 'exercises = ["e2"]', folder="a") + bonus(name)

    reports("a", hand_in("anna", 4, 7))
    assert totals(pieces("First"))[0] == 70
    reports("a", hand_in("anna", 7, 7))
    assert status(pieces("Start")) == 2
    assert totals(pieces("Start", 'renamed_from = "First"'))[0] is None
