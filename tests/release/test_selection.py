"""What students get: planted secrets in many disguises, beside honest files that must still go out."""

import gzip
import html
import io
import json
import lzma
import tarfile
import textwrap
import zipfile

import matplotlib
import pytest
from hatchling.builders.sdist import SdistBuilder
from hatchling.builders.wheel import WheelBuilder
from matplotlib.figure import Figure
from pygments import formatters, highlight, lexers

from dslab.common.first_answers import IN_NOTEBOOK, stored
from dslab.common.outputs import Output
from dslab.common.places import ROOT
from dslab.release.files import RELEASED, CourseError, names_below, parts_for_students
from dslab.release.given import given_in, to_json
from dslab.release.selection import unpacking
from dslab.release.selection.decision import notebook_fault, select
from tests.release.releases import release_course

SOLUTION = "def needed(servers):\n    return servers // 2 + 1\n"
CHECK = 'dslab.judge_calls("half", needed, [("Ten < twelve vote.", (10,), 6)])\n'
RESERVED = "Two majorities share a server, and that server votes only once in each term.\n"
LESSON = f"""# %% name="half-exercise" tags=["exercise"]
def needed(servers):
    ### BEGIN SOLUTION
    return servers // 2 + 1
    ### END SOLUTION
# %% name="half-hidden" tags=["hidden"]
{CHECK}# %% [markdown] name="half-problem" tags=["problem", "solution"]
# {RESERVED}"""
SOURCE = "notebooks/source/12_own/half/lesson.py"
PUBLIC = "notebooks/source/public.txt"
MARKS = "student;name;id;login;email;total\r\ns1;;;;;50\r\n"


def put(root, files):
    for name, data in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(data.encode() if isinstance(data, str) else data)
    return root


def decide(root, files):
    """The folders are listed, so that only the search for secrets holds a file back."""
    folders = {name.partition("/")[0] for name in files}
    return select(put(root, {SOURCE: LESSON, PUBLIC: "\n".join(folders)} | files), parts_for_students(package=True))


def zipped(data, name="a"):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(name, data)
    return buffer.getvalue()


def pdf(text):
    figure = Figure()
    figure.text(0, 0.5, text)
    with matplotlib.rc_context({"pdf.fonttype": 42}):
        figure.savefig(buffer := io.BytesIO(), format="pdf")
    return buffer.getvalue()


DISGUISES = {
    "comment": lambda text: textwrap.indent(text, "\t// "),
    "wrapped": lambda text: textwrap.fill(text, 30),
    "utf-16": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "utf-16, cut off": lambda text: text.encode("utf-16") + b"\0",
    "utf-16 without a mark": lambda text: text.encode("utf-16-be"),
    "among any bytes": lambda text: bytes(range(256)) + text.encode() + b"\xed\xa0\x80",
    "escaped": lambda text: html.escape(json.dumps(json.dumps(text))),
    "coloured": lambda text: highlight(text, lexers.PythonLexer(), formatters.HtmlFormatter()),
    "docx": lambda text: zipped("".join(f"<w:r><w:t>{html.escape(sign)}</w:t></w:r>" for sign in text)),
    "nested": lambda text: gzip.compress(zipped(lzma.compress(text.encode()))),
    "pdf": pdf,
}


@pytest.mark.parametrize("disguise", DISGUISES)
def test_secrets_are_refused_in_a_form_in_which_a_handout_goes_out(tmp_path, disguise):
    secret = {"notebooks/a.dat": SOLUTION, "dslab/b.py": CHECK, "binder/c": RESERVED}
    texts = secret | {"notebooks/d.dat": "def needed(servers):\n    return servers // 2  # why is this wrong?"}
    selection = decide(tmp_path, {name: DISGUISES[disguise](text) for name, text in texts.items()})
    assert selection.faults.keys() == secret.keys() and all(SOURCE in why for why in selection.faults.values())
    assert selection.own == [*selection.files] == ["notebooks/d.dat"]


@pytest.mark.parametrize(
    ("member", "is_refused"),
    [("starter/.env", True), (".git/config", True), ("a/.gitignore", False), ("_rels/.rels", False), ("./a", False)],
)
def test_not_even_a_mark_releases_an_archive_with_a_private_dot_file(tmp_path, member, is_refused):
    files = {"notebooks/starter.zip": gzip.compress(zipped("text", member)), PUBLIC: "harmless: notebooks/starter.zip"}
    assert ("notebooks/starter.zip" in decide(tmp_path, files).faults) == is_refused


def test_an_output_among_the_notebooks_is_known_by_its_record_under_another_name(tmp_path):
    with Output(tmp_path / "notebooks", "final marks") as out:
        out.write("book.csv", "s1 50")
    assert decide(tmp_path, {"binder/x": "s1 50", "notebooks/mine.md": "mine"}).own == ["notebooks/mine.md"]


def test_a_gradebook_is_known_whatever_its_column_of_marks_is_called(tmp_path):
    tables = {
        "a": "login,Sums",
        "b": "name;login;email;Sheet",
        "c": "Identifier,Status,Grade,Maximum grade",
        "d": "server,score,points",
        "e": "order,email,total",
        "f": "username,op" + "\nu1,get\nu2,put" * 3,
        "g": "login,sheet,result" + "\ns1,1,7\ns2,1,5" * 3,
        "h": "Name,Grade\nAnna Smith,3",
        "i": "Name;Punkte\nLi Wei;7",
        "j": "name,port\nn1,8000",
        "k": "Name;Note\nLi Wei;1,3",
        "l": "Name;Vorname;Note\nLi;Wei;1,3",
        "m": "Nr;Name;Note;\n1;Li Wei;bestanden;",
    }
    selection = decide(tmp_path, {f"notebooks/{name}": text for name, text in tables.items()})
    assert selection.own == ["notebooks/d", "notebooks/e", "notebooks/f", "notebooks/j"]


def test_a_hand_in_in_a_listed_folder_stops_the_release(tmp_path):
    cell = {"cell_type": "code", "id": "half", "source": "x = 1"}
    cell["metadata"] = {"dslab": {"role": "answer", "exercise": "half"}}
    hand_in = json.dumps({"cells": [cell], "metadata": {"dslab": {"kind": "student"}}})
    with pytest.raises(CourseError, match=r"late\.ipynb: a hand-in"):
        decide(tmp_path, {"notebooks/class/late.ipynb": hand_in}).check()


def test_a_second_decision_sees_what_has_changed(tmp_path):
    handout = {"notebooks/a.md": RESERVED.replace("once", "twice")}
    assert decide(tmp_path, handout).own
    assert not decide(tmp_path, {"notebooks/a.md": RESERVED}).own
    assert not decide(tmp_path, handout | {SOURCE: LESSON.replace("once", "twice")}).own


def test_the_lecturer_overrules_a_doubt_but_not_marks(tmp_path):
    files = {"notebooks/a.py": SOLUTION, "notebooks/b.csv": MARKS}
    selection = decide(tmp_path, files | {PUBLIC: "\n".join(f"harmless: {name}" for name in files)})
    assert [*selection.files] == ["notebooks/a.py"]


def test_an_archive_that_cannot_be_searched_is_held_back(tmp_path, monkeypatch):
    monkeypatch.setattr(unpacking, "MOST_BYTES", 100)
    files = {"notebooks/large": zipped("x" * 101), "notebooks/cut": zipped("x")[:40], "notebooks/ok": zipped("x" * 100)}
    assert [*decide(tmp_path, files).files] == ["notebooks/ok"]


@pytest.mark.parametrize("name, start", [("notebooks/studying.md", ""), (SOURCE, LESSON + '# %% name="demo"\n')])
def test_a_secret_in_a_file_that_the_course_needs_is_refused(tmp_path, name, start):
    with pytest.raises(CourseError, match=f"{name}.*the hidden check from {SOURCE}:6"):
        decide(tmp_path, {name: start + CHECK}).check()


def test_a_leak_leaves_an_earlier_release_unless_somebody_has_changed_it(tmp_path):
    leak = {"notebooks/marks.csv": MARKS.encode()}
    root = put(tmp_path / "root", {"notebooks/a.md": "a", PUBLIC: "notebooks/"})
    out = put(tmp_path / "out", {RELEASED: to_json(given_in(leak)), "notebooks/marks.csv": MARKS + "more"})
    with pytest.raises(CourseError, match="not meant for students"):
        release_course(root, out, package=True)
    release_course(root, put(out, leak), package=True)
    assert [*names_below(out, "notebooks")] == ["notebooks/a.md"]


def test_a_wheel_and_one_made_from_the_source_archive_have_the_same_selection(tmp_path):
    needed = [
        "pyproject.toml",
        "README.md",
        "LICENSE",
        "dslab/py.typed",
        "dslab/commands/manual_server.json",
        "dslab/commands/nbval_notice.py",
        "dslab/release/selection/build_hook.py",
    ]
    root = put(
        tmp_path / "root",
        {name: (ROOT / name).read_bytes() for name in needed}
        | {
            SOURCE: LESSON,
            "notebooks/leak": CHECK,
            "dslab/widgets/labextensions/leak.js": MARKS,
            "dslab/widgets/labextensions/a.js": "",
            "notebooks/a.log": "",
            PUBLIC: "notebooks/a.log\nnotebooks/private/\ndslab/widgets/labextensions/a.js",
            "notebooks/unnamed-leak.md": "mine",
            ".gitignore": "private/\n*.log\n",
            "notebooks/private/leak.md": "mine",
        },
    )

    def wheel_of(folder, version="standard"):
        with zipfile.ZipFile(next(WheelBuilder(str(folder)).build(versions=[version]))) as wheel:
            return " ".join(sorted(wheel.namelist()))

    with tarfile.open(next(SdistBuilder(str(root)).build())) as archive:
        put(tmp_path / "unpacked", {file.name.partition("/")[2]: archive.extractfile(file).read() for file in archive})
    names = wheel_of(root)
    assert names == wheel_of(tmp_path / "unpacked") and "leak" not in names and "source" not in names
    assert "dslab/notebooks/a.log" in names and "share/jupyter/labextensions/a.js" in names
    assert "share/jupyter/labextensions/a.js" in wheel_of(root, "editable")
    assert "server_config.d/dslab.commands.manual_server.json" in wheel_of(root, "editable")  # as Binder installs it


@pytest.mark.landing
@pytest.mark.slow
def test_no_file_of_the_package_is_held_back():
    """If this fails for a new file, add it to Git and run `python -m tests.editions.record`."""
    files = select(ROOT, ["dslab"]).check().files
    assert files.keys() == {name for name in names_below(ROOT, "dslab") if "/." not in name}


@pytest.mark.parametrize("in_output", [True, False])
def test_the_lecturers_first_answers_never_go_out(tmp_path, in_output):
    form = stored({"sum@1": {"a": "'canary'"}})
    line = {"output_type": "display_data", "data": {}, "metadata": {"dslab": {"first": form}}}
    cell = {"id": "sum-answer", "cell_type": "code", "source": "", "outputs": [line] if in_output else []}
    metadata = {"dslab": {"kind": "student"}} | ({} if in_output else {IN_NOTEBOOK: form})
    data = json.dumps({"cells": [cell], "metadata": metadata}).encode()
    files = decide(tmp_path, {"notebooks/extra.ipynb": data, "notebooks/.dslab-first-answers": json.dumps(form)}).files
    assert list(files) == ["notebooks/extra.ipynb"] and b"canary" not in files["notebooks/extra.ipynb"]
    assert "contains your first answers" in notebook_fault("notebooks/12-own.ipynb", data)
