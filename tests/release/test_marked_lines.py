"""Listing a file never overrules the search for secrets. Only the mark on a single file's line does."""

import pytest

from dslab.authoring.beside import files_beside
from dslab.authoring.source import read_source
from dslab.common.public_list import is_backup
from dslab.grading.reading.assignment import read_instructors
from dslab.grading.reading.named_files import named_only_by_checks
from dslab.grading.reading.unlisted_files import checked_beside
from dslab.release import assignment
from dslab.release.assignment_files import dead_links
from dslab.release.files import CourseError
from dslab.release.selection.safety_net import why_refused
from tests.authoring.test_hidden_files import write_course
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import write_notebook
from tests.places import ROOT
from tests.release.test_selection import CHECK, LESSON, PUBLIC, SOLUTION, SOURCE, decide, put, zipped

HANDOUT = "notebooks/handouts/week 8.md"
MODEL_LINE = "return [str(7 * int(word)) for word in words]"
READS_EXPECTED = 'assert scale(numbers) == open("data/expected.txt").read().split()'
BACKUPS = ["a.md~", "a.md.~2~", "#a.md#", ".#a.md", ".a.md.swp", "a.swo", "a.md.save.1", "a.BAK", "a.bak.md"]
BACKUPS += ["a.py.orig", "a.py.rej", "~$a.docx", "~WRL0001.tmp", "Backup of a.wbk", ".~lock.a.odt#"]


def test_a_line_of_its_own_does_not_release_a_solution(tmp_path):
    selection = decide(tmp_path, {HANDOUT: SOLUTION, PUBLIC: HANDOUT})
    found, _, remedy = selection.faults[HANDOUT].partition("If students may read")
    assert f"the solution from {SOURCE}" in found and not selection.files
    assert '"harmless:" before the path' in remedy and HANDOUT not in remedy


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("mark", ["harmless: ", "Harmless:", "  HARMLESS :\t", "harmless:\xa0./"])
def test_the_mark_is_read_as_people_save_it(tmp_path, mark, encoding):
    lines = f"{mark}{HANDOUT}  \r\n# harmless: notebooks/handouts/other.md\r\nnotebooks\\handouts\\\r\n"
    files = {HANDOUT: SOLUTION, "notebooks/handouts/other.md": SOLUTION, PUBLIC: lines.encode(encoding)}
    selection = decide(tmp_path, files)
    assert [*selection.files] == [HANDOUT] and [*selection.faults] == ["notebooks/handouts/other.md"]


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("harmles: {file}", '"harmless:" and then a path'),
        ("harmless {file}", '"harmless:" and then a path'),
        ("{file} harmless", '"harmless:" and then a path'),
        ("harmless:", '"harmless:" and then a path'),
        ("harmless: {folder}", "only single files can be marked"),
    ],
)
def test_a_mark_that_is_misspelt_or_on_a_folder_is_refused(tmp_path, capsys, line, cause):
    in_course = line.format(file="notebooks/data/a.txt", folder="notebooks/data/")
    with pytest.raises(CourseError, match=cause):
        decide(tmp_path, {"notebooks/data/a.txt": "a", PUBLIC: in_course}).check()
    lab = write_lab(tmp_path, {"lab.public.txt": line.format(file="data/numbers.txt", folder="data/")})
    assert cause in refusal(lab, capsys)


@pytest.mark.parametrize("name", ["notebooks/studying.md", SOURCE, "index.html"])
def test_a_quotation_in_the_courses_own_pages_needs_the_mark_too(tmp_path, name):
    files = {SOURCE: {SOURCE: f'{LESSON}# %% name="demo"\n{CHECK}'}, "index.html": {}}.get(name, {name: CHECK})
    pages = {name: CHECK.encode()} if name == "index.html" else {}
    with pytest.raises(CourseError, match="the hidden check"):
        decide(tmp_path, files | {PUBLIC: name}).check().check_made(pages)
    decide(tmp_path, {PUBLIC: f"harmless: {name}"}).check().check_made(pages)


@pytest.mark.parametrize("backup", BACKUPS)
def test_no_line_releases_an_editors_backup(tmp_path, backup):
    name = f"notebooks/handouts/{backup}"
    assert "editor's backup" in decide(tmp_path, {name: "five", PUBLIC: f"harmless: {name}"}).faults[name]
    in_folder = decide(tmp_path, {PUBLIC: "notebooks/handouts/"})
    assert not in_folder.files and (name in in_folder.faults) != backup.startswith(".")


def test_the_courses_vocabulary_makes_no_backup():
    names = ["primary-backup.md", "backup.py", "backups/log.txt", "original.txt", "c#.md", "copy.py", "save.py"]
    names += ["Week 3 - Copy on write.md"]
    assert not any(is_backup(name) or why_refused(name, b"text") for name in names)


@pytest.mark.parametrize(
    ("name", "data"),
    [
        ("a.old", b"a"),
        ("a - Copy.md", b"a"),
        ("a-Copy1.md", b"a"),
        ("a - Copy (2).md", b"a"),
        ("photo.orig.png", b"a"),
        ("flink-checkpoint.ipynb", b"a"),
        ("a.zip", zipped("a", "a.md~")),
    ],
)
def test_the_mark_releases_what_only_looks_like_an_earlier_version(name, data):
    assert why_refused(name, data) and not why_refused(name, data, is_marked=True)


def test_the_sample_projects_may_go_with_a_notebook():
    notebooks = ROOT / "notebooks"
    samples = [path for path in notebooks.glob("data/projects/*/*") if path.suffix in (".md", ".toml", ".py", ".json")]
    assert not any(why_refused(path.relative_to(notebooks).as_posix(), path.read_bytes()) for path in samples)
    assert why_refused("data/team-7/design.md", (notebooks / "data/projects/fair/design.md").read_bytes())


@pytest.mark.parametrize(
    ("hidden", "shown", "found"),
    [
        ('open("data/out1.txt")', 'open("data/in.txt")', {"data/out1.txt"}),
        ('open("data/out1.txt")', 'open("data/without1.txt")', {"data/out1.txt"}),
        ('open(DATA / "out1.txt")', 'DATA = Path("data")', {"data/out1.txt"}),
        ('open(f"data/out{n}.txt")', 'DATA = Path("data")', {"data/out1.txt"}),
        ('os.listdir("data")', 'open("data/in.txt")', {"data/out1.txt"}),
        ("import key", "", {"data/out1.txt"}),
        ("import reader", "", {"reader.py", "data/in.txt"}),
        ('open("data/in.txt")', "import reader", set()),
        ('open("data/in.txt")', "Read `in.txt` first.", set()),
        ('names = [f"o{n}" for n in range(3)]', 'DATA = Path("data")', set()),
        ('DATA.glob("*.txt")', 'DATA = Path("data")', set()),
    ],
)
def test_which_files_only_hidden_checks_name(tmp_path, hidden, shown, found):
    modules = {"reader.py": 'open("data/in.txt")', "hidden/key.py": 'open("data/out1.txt")'}
    put(tmp_path, {"data/in.txt": "", "data/out1.txt": ""} | modules)
    assert named_only_by_checks(tmp_path, [hidden], [shown]) == found


@pytest.mark.parametrize("folder", ["", "workshops/"])
def test_a_course_keeps_a_file_that_only_hidden_checks_name(tmp_path, folder):
    name = f"notebooks/{folder}data/expected.txt"
    source = f'# %% name="scale-hidden" tags=["hidden"]\n{READS_EXPECTED}\n'
    files = {name: "21 28", f"notebooks/source/{folder}12_scale.py": source}
    for line in ("notebooks/", name):
        assert "only hidden checks" in decide(tmp_path, files | {PUBLIC: line}).faults[name]
    assert decide(tmp_path, {PUBLIC: f"harmless: {name}"}).check().own == [name]


def test_the_instructors_copy_has_only_the_lecturers_marks_and_no_backup(tmp_path):
    lines = "notebooks/questions/\nharmless: notebooks/questions/worked.md"
    files = {"source/public.txt": lines, "questions/worked.md": "", "questions/given.py~": ""}
    notebooks = put(write_course(tmp_path), files)
    copy = files_beside(read_source(notebooks / "source/11_votes.py")).copy_for("11-votes.ipynb")
    assert copy["11-votes.public.txt"].splitlines()[1:] == [b"questions/given.py", b"harmless: questions/worked.md"]


def write_lab(folder, files, hidden="assert scale([]) == []", name="lab", text=""):
    put(folder, {"data/numbers.txt": "3 4", f"{name}.public.txt": "data/"} | files)
    cells = [
        {"cell_type": "markdown", "id": "task", "metadata": {}, "source": text},
        cell("setup", 'numbers = open("data/numbers.txt").read().split()'),
        answer("scale", f"def scale(words):\n    ### BEGIN SOLUTION\n    {MODEL_LINE}\n    ### END SOLUTION"),
        check("test", f"assert scale(numbers)\n### BEGIN HIDDEN TESTS\n{hidden}\n### END HIDDEN TESTS", 2),
    ]
    return write_notebook(folder / f"{name}.ipynb", cells)


def refusal(lab, capsys):
    out = lab.parent / "out"
    assert assignment.main([str(lab), "--out", str(out)]) == 1 and not out.exists()
    return capsys.readouterr().err


@pytest.mark.parametrize(
    ("name", "data", "cause"),
    [
        ("data/expected.txt", "21 28", "only hidden checks"),
        ("data/class.csv", "Username,Name\np1,A One", "a class list"),
        ("data/hint.md", MODEL_LINE, "reveals a line of the solution"),
    ],
)
def test_an_assignments_file_needs_the_mark(tmp_path, capsys, name, data, cause):
    for lines in ("data/", f"data/\n{name}"):
        lab = write_lab(tmp_path, {name: data, "lab.public.txt": lines}, READS_EXPECTED)
        found, _, remedy = refusal(lab, capsys).partition(cause)
        assert name in found and '"harmless:" before the path' in remedy
    put(tmp_path, {"lab.public.txt": f"data/\nharmless: {name}"})
    assert assignment.secrets_in_listed_files(lab) == []


def test_a_shared_folder_does_not_give_out_the_expected_output_of_another_week(tmp_path, capsys):
    write_lab(tmp_path, {"data/expected.txt": "21 28"}, READS_EXPECTED, name="next")
    assert '"data/expected.txt" is listed' in refusal(write_lab(tmp_path, {}), capsys)


@pytest.mark.parametrize("lines", ["data/", "data/numbers.txt\ndata/expected.txt\ndata/~$gone.docx"])
def test_neither_a_backup_nor_a_file_of_hidden_checks_stops_the_grading(tmp_path, lines):
    files = {"data/expected.txt": "21 28", "data/numbers.txt~": "3", "lab.public.txt": lines}
    lab = write_lab(tmp_path, files, f'os.listdir("data")\n{READS_EXPECTED}')
    assert "data/expected.txt" in checked_beside(lab, read_instructors(lab), trusts_list=False).public


def test_a_backup_stops_an_assignments_release(tmp_path, capsys):
    lab = write_lab(tmp_path, {"data/numbers.txt~": "3"})
    assert '"data/numbers.txt~" is listed, but it is an editor\'s backup' in refusal(lab, capsys)


@pytest.mark.slow
@pytest.mark.parametrize("has_list", [True, False])
def test_the_lines_of_one_refusal_are_enough_and_have_no_mark(tmp_path, capsys, has_list):
    files = {"guide.md": "![a map](map.png)", "map.png": "", "lab.public.txt": ""}
    lab = write_lab(tmp_path, files, text="Read [the guide](guide.md).")
    if not has_list:
        (tmp_path / "lab.public.txt").unlink()
    lines = refusal(lab, capsys).partition("lab.public.txt:")[2]
    assert lines.split() == ["data/numbers.txt", "guide.md", "map.png"]
    put(tmp_path, {"lab.public.txt": lines})
    assert assignment.main([str(lab), "--out", str(tmp_path / "out")]) == 0


def test_a_page_of_the_course_needs_no_line_for_the_other_pages(tmp_path):
    put(tmp_path, {"revision.md": "", "mine.md": ""})
    page = b"[sheet](revision.md) [mine](mine.md)"
    assert dead_links(tmp_path / "lab.ipynb", {"studying.md": page}) == {"mine.md"}
    assert dead_links(tmp_path / "lab.ipynb", {"guide.md": page}) == {"mine.md", "revision.md"}
