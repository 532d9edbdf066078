"""A course.toml chooses the parts, and each mistake in it gets one sentence that names its place."""

import re

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.cli import main
from dslab.authoring.course import read_course
from dslab.authoring.generated import record_numbers, renew_files
from dslab.authoring.lint.omissions import warnings_of
from dslab.authoring.parts import parts_of
from dslab.authoring.source import read_source
from dslab.common.contents import COURSE_DATA, read_contents, read_data, why_outdated
from dslab.release.front_page import front_page

LIST = '"oak", "elm", "ash"'


def lesson(name, text=""):
    return f'# %% [markdown] name="{name}-why"\n# ## The {name}\n#\n# {text}\n'


def write(folder, name, text):
    (folder / "source" / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / "source" / name).write_text(text, "utf-8")


def edit(folder, name, old, new):
    text = (folder / "source" / name).read_text("utf-8")
    assert old in text
    write(folder, name, text.replace(old, new))


def numbers(folder, source="01_trees"):
    return [(part.number, part.title) for part in parts_of(read_source(folder / "source" / source))]


@pytest.fixture
def folder(tmp_path):
    write(tmp_path, "course.toml", f'# "elms" is a comment\n[[section]]\nname = "01-trees"\nparts = [{LIST}]\n')
    for number, name in enumerate(["oak", "elm", "ash"], 1):
        write(tmp_path, f"01_trees/{name}/lesson.py", lesson(name))
        write(tmp_path, f"01_trees/{name}/part.toml", f'number = "1.{number}"\n')
    write(tmp_path, "01_trees/ash/part.toml", 'number = "1.3"\nneeds = ["elm"]\nformer_titles = ["Why ash?"]\n')
    return tmp_path


def test_a_number_is_a_label_and_old_anchors_stay(folder):
    edit(folder, "course.toml", LIST, '"ash", "oak"')
    opening, ash, _ = read_source(folder / "source" / "01_trees.py").cells
    assert opening.text == "# Trees\n\n- [1.3 The ash](#ash)\n- [1.1 The oak](#oak)"
    assert re.findall('id="(.+?)"', ash.text) == ["ash", "Why-ash?"] and "\n## 1.3 The ash\n" in ash.text


def test_a_new_part_keeps_its_number_and_takes_none_of_an_omitted_part(folder):
    for name in ("yew", "fir"):
        write(folder, f"01_trees/{name}/lesson.py", lesson(name))
    edit(folder, "course.toml", LIST, '"yew"')
    record_numbers(read_course(folder))
    edit(folder, "course.toml", '"yew"', '"fir", "yew"')
    assert numbers(folder) == [("1.5", "The fir"), ("1.4", "The yew")]


@pytest.mark.parametrize(("parts", "reason"), [
    ('["oak", "ash"]', "omits"), ('["ash", "elm"]', "puts after it"), (f'[{LIST}]\nelective = ["elm"]', "makes")])
def test_an_unmet_prerequisite_gets_one_warning(folder, parts, reason):
    edit(folder, "course.toml", f"[{LIST}]", parts)
    (warning,) = warnings_of(read_course(folder))
    assert warning.startswith(f'01_trees/ash/part.toml, line 2: 1.3 "ash" needs 1.2 "elm", which course.toml {reason}')


@pytest.mark.parametrize("address", ["#ash", "01-trees.ipynb#ash", "./01-trees.ipynb#cell-id=ash-why", "#Why-ash%3F"])
def test_a_link_to_an_omitted_part_is_named_and_taken_out(folder, address):
    write(folder, "01_trees/oak/lesson.py", lesson("oak", f"See [this]({address}) and [that](#elm)."))
    edit(folder, "course.toml", ', "ash"', "")
    (warning,) = warnings_of(read_course(folder))
    assert warning.startswith('01_trees/oak/lesson.py, line 4: a link points to "ash"')
    assert "See this (not in your course) and [that](#elm)." in read_source(folder / "source/01_trees").cells[1].text


@pytest.mark.parametrize(("file", "old", "new", "line", "words"), [
    ("course.toml", '"elm"', '"elms"', 4, 'did you mean "elm"'),
    ("course.toml", '"elm"', '"oak"', 4, '"oak" twice'),
    ("course.toml", '"elm",', '"elm"', 4, "the file is not valid TOML"),
    ("course.toml", '"elm"', "1.2", 4, "not a list of names"),
    ("course.toml", "parts", "part", 4, 'you mean "parts"'),
    ("course.toml", "01-trees", "01_trees", 3, 'you mean "01-trees"'),
    ("course.toml", LIST, "", 1, "the course is empty"),
    ("01_trees/ash/part.toml", '"elm"', '"elms"', 2, 'you mean "elm"'),
    ("01_trees/oak/part.toml", "1.1", "1.2", 1, "both have the number 1.2"),
    ("01_trees/oak/part.toml", "1.1", "2.1", 1, "not a valid part number for section 1"),
    ("01_trees/elm/lesson.py", "elm-why", "oak-why", 1, "line 1 of 01_trees/oak/lesson.py"),
    ("01_trees/elm/lesson.py", "## ", "### ", 1, "has no title"),
    ("01_trees/elm/lesson.py", "#\n", "<<<<<<< HEAD\n", 3, "there is a Git merge conflict"),
])
def test_a_mistake_gets_one_sentence(folder, capsys, file, old, new, line, words):
    edit(folder, file, old, new)
    assert main(["--notebooks", str(folder)]) == 1
    (sentence,) = capsys.readouterr().err.splitlines()
    assert sentence.startswith(f"{file}, line {line}: ") and words in sentence
    assert why_outdated(folder)


def test_a_changed_choice_must_be_built_but_a_changed_comment_need_not(folder):
    renew_files(folder)
    edit(folder, "course.toml", "# ", "\ufeff#\r\n# ")
    assert why_outdated(folder) is None
    edit(folder, "course.toml", '"oak", ', "")
    assert "build --changed" in why_outdated(folder)
    renew_files(folder)
    assert why_outdated(folder) is None and list(read_contents(folder).parts) == ["1.2", "1.3"]


def test_sources_in_one_file_stay_in_the_course(folder):
    anchored = lesson("ash").replace("# ## ", '# <a id="ash"></a>\n# ## ')
    write(folder, "01_trees.py", f"{lesson('yew')}\n{anchored}")
    write(folder, "workshops/mine.py", lesson("fir"))
    course = read_course(folder)
    assert [path.name for path in course.sources] == ["01_trees.py"]
    assert folder / "source/workshops/mine.py" in course.omitted
    assert [warning.partition(",")[0] for warning in warnings_of(course)] == ["01_trees.py", "mine.py"]
    assert numbers(folder, "01_trees.py") == [("1.4", "The yew"), ("1.3", "The ash")]


@pytest.mark.parametrize("place", ["yew", "01-tree/yew", "01-trees/oak", "01-trees/../yew", "01-trees/My Part"])
def test_a_new_part_with_a_bad_name_writes_nothing(folder, capsys, place):
    before = {path: path.read_bytes() for path in folder.rglob("*.*")}
    assert main(["--notebooks", str(folder), "--new-part", place]) == 2
    assert len(capsys.readouterr().err.splitlines()) == 1
    assert {path: path.read_bytes() for path in folder.rglob("*.*")} == before


def test_a_build_that_stops_leaves_the_contents_as_they_were(folder):
    renew_files(folder)
    before, mistake = read_contents(folder), '"oak"]\n[[week]]\nparts = ["oaks"'
    edit(folder, "course.toml", LIST, mistake)
    with pytest.raises(BuildError):
        renew_files(folder)
    edit(folder, "course.toml", mistake, LIST)
    assert why_outdated(folder) is None and read_contents(folder) == before


def test_an_own_file_takes_no_numbers_from_another_section(folder):
    write(folder, "01_weeds.py", f'# %% [markdown] name="weeds"\n# # Weeds\n\n{lesson("ivy")}\n{lesson("moss")}')
    edit(folder, "course.toml", f"{LIST}]", '"elm"]\n[[section]]\nname = "01-weeds"\n[[week]]')
    renew_files(folder)
    contents = read_contents(folder)
    assert [part.name for part in contents.parts.values()] == ["elm"]
    assert contents.schedule["weeks"][0]["parts"] == ["1.2"]
    assert "01-trees has the same number" in "".join(warnings_of(read_course(folder)))


def test_a_new_part_takes_no_number_of_a_deleted_folder(folder):
    write(folder, "catalogue.toml", 'last_numbers = ["1.5", "11.9"]')
    write(folder, "01_trees/yew/lesson.py", lesson("yew"))
    edit(folder, "course.toml", LIST, '"yew"')
    assert numbers(folder) == [("1.6", "The yew")]


def test_an_elective_that_is_not_among_the_parts_gets_a_warning(folder):
    edit(folder, "course.toml", ', "ash"]', ']\nelective = ["ash"]')
    (warning,) = warnings_of(read_course(folder))
    assert warning.startswith('course.toml, line 5: students do not get the elective "ash"')


def test_a_picture_among_the_sources_gets_a_warning(folder):
    write(folder, "01_trees/oak/lesson.py", lesson("oak", "![A leaf](leaf.svg)"))
    write(folder, "01_trees/oak/leaf.svg", "")
    (warning,) = warnings_of(read_course(folder))
    assert warning.startswith("01_trees/oak/lesson.py, line 4: students do not get leaf.svg")
    (folder / "leaf.svg").touch()
    assert warnings_of(read_course(folder)) == []


def test_the_number_of_an_omitted_part_gets_one_remark(folder):
    write(folder, "01_trees/oak/lesson.py", lesson("oak", "Parts 1.2 and 1.3 use TLS 1.3, says [part 1.3](#ash)."))
    edit(folder, "course.toml", ', "ash"', "")
    text = read_source(folder / "source/01_trees").cells[1].text
    assert "Parts 1.2 and 1.3 (not in your course) use TLS 1.3, says part 1.3 (not in your course)." in text


@pytest.mark.parametrize("space", ["\u00a0", "\u202f", "\u3000", "\u200b", "\ufeff", "\u200e"])
def test_pasted_spaces_between_values_change_nothing(folder, space):
    renew_files(folder)
    for file in ("course.toml", "01_trees/ash/part.toml"):
        edit(folder, file, " ", space)
        edit(folder, file, "\n", f"{space}\n{space}")
    assert why_outdated(folder) is None and renew_files(folder) == []


@pytest.mark.parametrize(("old", "new", "place"), [
    ('"elm"', "\u201celm\u201d", "line 4 contains U+201C"),
    ('"elm"', '"elm\u201d', "line 4 contains U+201D"),
    ('"elm"', '"elm\u00a0"', "line 4 contains U+00A0 (no-break space)"),
    ('"elm"', '"e\u200blm"', "line 4 contains U+200B"),
    ('"elm"', '\v"elm"', "line 4 contains U+000B"),
    ('"elm"', '"\u201ce\u201d"\uff0c', "line 4 contains U+FF0C"),
    ("01-", "01\u2011", "line 3 contains U+2011"),
])
def test_another_pasted_character_is_named_with_its_place(folder, old, new, place):
    edit(folder, "course.toml", old, new)
    with pytest.raises(BuildError, match=re.escape(place)):
        read_course(folder)


@pytest.mark.parametrize("quote", ['"', "'", '"""', "'''"])
def test_the_lecturers_words_reach_the_front_page_as_they_are(folder, quote):
    edit(folder, "course.toml", "[[", f"title =\u00a0'<DS>' # it's\nwelcome = {quote}*Room*\u00a0#2{quote}\u00a0\n[[")
    renew_files(folder)
    assert front_page(read_contents(folder), {}, True).startswith("# \\<DS\\>\n\n*Room*\u00a0#2\n\n## Start")


def test_the_switch_for_first_answers_reaches_the_courses_data(folder):
    edit(folder, "course.toml", "[[", "first_answers = false\n[[")
    renew_files(folder)
    assert read_data(folder, COURSE_DATA)["first_answers"] is False
