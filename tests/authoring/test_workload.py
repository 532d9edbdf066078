"""Hours, expected work and the order of workshops, in a course that is small enough to count by hand."""

import re

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.course import read_course
from dslab.authoring.generated import renew_files
from dslab.authoring.schedule import Schedule, schedule_warnings
from dslab.authoring.workload import part_minutes
from dslab.common.contents import read_contents, why_outdated
from dslab.release.release import _report_plan
from dslab.widgets.progress.cards import Cards
from dslab.widgets.progress.record import Record
from tests.authoring.test_course import edit, write

PART = "01_trees/oak/part.toml"
MARKS = 'expected_problems = [2]\nexpected_reading = { "Oaks, §2" = 6 }\n'
COURSE = """workshops = ["acorn", "bark", "cone", "drill", "elm"]
[[section]]
name = "01-trees"
parts = ["oak"]
[[build]]
name = "A hut"
notebooks = ["elm"]
[[week]]
parts = ["oak"]
[[week]]
[hours]
lectures = 1
[minutes]
hundred_words = 100
slide = 60
mark = 2
"""
LESSON = """# %% [markdown] name="oak-why"
# ## Oak

# %% name="oak-play" tags=["play"]
print(1)

# %% [markdown] name="oak-notes" tags=["notes"]
# **Proof.** It [grows](https://example.org/a/b). ∎

# %% [markdown] name="oak-one" tags=["problem"]
# **Problem 1 (4 marks).** Why?

# %% [markdown] name="oak-two" tags=["problem"]
# **Problem 2 (5 marks).** How?

# %% [markdown] name="oak-three" tags=["problem", "solution"]
# **Problem 3 (9 marks): Roots.** Where?

# %% [markdown] name="oak-reading" tags=["reading"]
# ### Reading
# - Oaks
"""


@pytest.fixture
def folder(tmp_path):
    write(tmp_path, "course.toml", COURSE)
    write(tmp_path, "catalogue.toml", 'guides = ["drill"]\n[bark]\nneeds = ["workshops/cone"]\n[cone]\nneeds = ["oak"]')
    write(tmp_path, PART, 'number = "1.1"\n' + MARKS)
    write(tmp_path, "01_trees/oak/lesson.py", LESSON)
    write(tmp_path, "01_trees/oak/slides.md", "## One\n## Two\n## Three\n")
    for name in ("acorn", "bark", "cone", "drill", "elm"):
        write(tmp_path, f"workshops/{name}.py", f'# %% [markdown] name="{name}-title"\n# # {name}\n')
    (tmp_path / "README.md").write_text(
        "".join(f"<!-- generated: {name} -->\n<!-- end -->\n" for name in ("topics", "weeks", "hours")), "utf-8"
    )
    return tmp_path


def minutes(folder):
    schedule = Schedule(read_course(folder))
    return part_minutes(schedule.parts["1.1"], schedule)


def page(folder):
    renew_files(folder)
    return (folder / "README.md").read_text("utf-8")


def hours_by_week(text):
    table = text[text.index("| week |") :].partition("\n\n")[0]
    heading, _, *rows = ([cell.strip() for cell in line.split("|")] for line in table.splitlines())
    return [int(row[heading.index("estimated hours")]) for row in rows]


def total_hours(text):
    return int(re.search(r"\*\*total\*\* \|  \| \*\*(\d+)", text)[1])


def test_only_expected_work_is_marked_and_counted(folder):
    part = Schedule(read_course(folder)).parts["1.1"]
    assert part.texts("problem")[:2] == ["**Problem 1 (4 marks).** Why?", "**Problem 2 (5 marks, expected).** How?"]
    assert part.texts("reading")[0].startswith("### Reading\n\n**Expected:** Oaks, §2 (about 6 pages).")
    assert minutes(folder)[-2:] == (6 + 5 * 2, 60)


def test_a_part_without_marks_counts_all_problems_but_the_reserved_one(folder):
    edit(folder, PART, MARKS, "")
    assert minutes(folder) == pytest.approx((180, 4 + 3, 3 + 10, 10 + 9 * 2, 0))


def test_checked_questions_add_their_words_and_a_lab_unless_they_have_marks(folder):
    before = minutes(folder)
    key = 'tags=["key"]\nfrom dslab.problems import *\nProblem(rings=Value("how many", 7, "Count them."))\n\n'
    keys = "".join(f'# %% name="oak-{name}-key" {key}' for name in ("notes", "one", "two"))
    write(folder, "01_trees/oak/lesson.py", f"{LESSON}\n{keys}")
    assert [new - old for new, old in zip(minutes(folder), before, strict=True)] == [0, 0, 2 + 3, 2, 0]


def test_a_week_holds_its_slides_unless_they_are_elective(folder):
    assert "per week | 4 |" in page(folder) and "busiest week has 180 minutes" in page(folder)
    edit(folder, "course.toml", "[[build]]", 'elective = ["oak"]\n[[build]]')
    assert "per week | 2 |" in page(folder) and "| expected reading" not in page(folder)


@pytest.mark.parametrize(("file", "old", "new"), [("slides.md", "## Two", ""), ("lesson.py", "It ", "It " * 30)])
def test_old_hours_are_mentioned_until_the_next_build(folder, file, old, new):
    before = page(folder)
    edit(folder, f"01_trees/oak/{file}", old, new)
    assert why_outdated(folder) is None and "build --changed" in "".join(_report_plan(folder))
    assert page(folder) != before and not list(_report_plan(folder)) and not (folder / "source/kept").exists()


def test_fixed_hours_replace_the_counts(folder):
    edit(folder, "course.toml", "lectures = 1", "lectures = 0\nlesson = 2\nnotes = 3\nbuild = 4")
    assert minutes(folder) == (0, 120, 180, 0, 60) and "**10**" in page(folder)


@pytest.mark.parametrize(
    ("weeks", "hours"),
    [
        ([["elm", "cone"], [], ["08-design-project"], ["10-final"]], [6 + 12, 0, 24 + 4, 4]),
        ([["elm"], ["elm", "cone"], ["08-design-project"], ["08-design-project", "10-final"]], [6 + 3, 9, 16, 16]),
        ([["10-final"], ["elm"], ["bark"], ["08-design-project"]], [6 + 8, 12, 0, 24]),  # cone is in no week
        ([[], [], [], []], [6 + 6, 6, 6 + 4, 6 + 4 + 12]),
    ],
)
def test_longer_work_is_divided_among_its_weeks(folder, weeks, hours):
    """The part takes 6 hours, the build's two workshops 6 each, the project 24 and the final 8."""
    text = COURSE.partition("[[week]]")[0].replace('["elm"]', '["elm", "cone"]')
    text += "[hours]\nlectures = 0\nlesson = 2\nnotes = 3\nbuild = 12\nproject = 24\nfinal = 8\n"
    for name in ("08-design-project", "10-final"):
        write(folder, f"{name.replace('-', '_')}.py", f'# %% [markdown] name="title-{name}"\n# # {name}\n')
        text += f'[[section]]\nname = "{name}"\n'
    write(folder, "course.toml", text + "".join(f"[[week]]\nnotebooks = {names}\n" for names in weeks))
    assert hours_by_week(page(folder)) == hours and total_hours(page(folder)) == 50


def test_rounded_weeks_add_up_to_the_total(folder):
    edit(folder, "course.toml", "[hours]\nlectures = 1", "[[week]]\n" * 8 + "[hours]\nlectures = 0.4")
    hours = hours_by_week(page(folder))
    assert sum(hours) == total_hours(page(folder)) and set(hours[2:]) == {0, 1}


@pytest.mark.parametrize(
    ("file", "old", "new", "sentence"),
    [
        (PART, "[2]", '["2"]', "line 2: .*not a list of numbers"),
        (PART, "= 6", "= -6", "line 3: .*cannot have -6 pages"),
        ("course.toml", "slide =", "slides =", 'line 15: .*you mean "slide"'),
        ("course.toml", "= 60", "= nan", "line 15: .*to 600"),
    ],
)
def test_a_mistake_is_named_with_its_line(folder, file, old, new, sentence):
    edit(folder, file, old, new)
    with pytest.raises(BuildError, match=sentence):
        minutes(folder)


def test_an_expected_problem_that_students_lack_is_only_a_warning(folder):
    edit(folder, PART, "[2]", "[2, 3, 4]")
    assert re.findall(r"no Problem (\d)", "".join(schedule_warnings(read_course(folder)))) == ["3", "4"]


def test_index_and_card_list_builds_then_guides_then_the_others_by_section(folder):
    index, contents = page(folder), read_contents(folder)
    card = Cards(contents.notebooks, Record(), None).progress(contents.schedule).html
    order = ["Builds", "elm", "Guides", "drill", "Optional: Trees", "cone", "bark", "Optional: other", "acorn"]
    for text in (index, card):
        assert re.findall(r"Builds|Guides|Optional: \w+|(?<=workshops/)\w+", text) == order
