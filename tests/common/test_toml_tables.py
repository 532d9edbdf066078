"""The course's settings and the semester file give the same advice, each with its own name for the place."""

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.settings import read_settings
from dslab.marks.platforms.tables import GradebookError
from dslab.semester.plan import read_plan


def read_course(path):
    for table in read_settings(path).tables("work"):
        table.allow_in_course("name", "weight")
        table.text("name")


@pytest.mark.parametrize(("read", "error"), [(read_course, BuildError), (read_plan, GradebookError)])
@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ('[[work]]\ntitle = "Systems"', "move it above the first header"),
        ("[[work]]\nWEIGHT = 1", 'did you mean "weight"'),
        ("[[work]]\nname = 1", "`name` must be a string in quotes"),
        ("[work]\nweight = 1", "in double brackets"),
        ("[[work]]\nweight = 1,5", "line 3: the file is not valid TOML.*decimal point"),
        ("<<<<<<< ours\n[[work]]", "line 2: there is a Git merge conflict"),
        ("weight = " + "[" * 5000, "not valid TOML"),
    ],
    ids=["misplaced", "capitals", "type", "brackets", "comma", "conflict", "deep"],
)
def test_both_kinds_of_file_get_the_advice(tmp_path, read, error, text, advice):
    path = tmp_path / "settings.toml"
    path.write_text(f'class = "class.csv"\n{text}\n', "utf-8")
    with pytest.raises(error, match=advice):
        read(path)
