"""A lab's code is folded unless its text needs it, and a folded cell still says what it is."""

import ast
import re
from pathlib import Path

import nbformat
import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import parse_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running.merge import merge
from dslab.lite.recorded import file_of
from dslab.release.cells import fingerprint, parse
from dslab.release.colab import with_colab
from tests.sections import shipped_sources

pytestmark = pytest.mark.landing
CODE = 'from dslab import Lab, raft\nLab(raft.cluster(3), seed=7, title="Who leads?")'
ABOUT_CODE = re.compile(
    r"\b(?:(?:in|into|from|read|edit|change|look at) (?:the|this) (?:next )?cell"
    r"|(?:in|read|edit|change) (?:the|this) code|(?:code|class|function) (?:below|above)"
    r"|(?:in|into) the (?:first|last) line|(?:delete|remove) (?:one|a|the) line|change which)\b",
    re.IGNORECASE,
)
# These words also stand in a folded cell, but the text explains them itself, or means another cell.
NOT_THE_CELLS = {
    "kafka-progress": {"in the last line"},
    "news-predict": {"at_random", "least_loaded"},
    "video-break": {"first_with_room"},
    "video-own": {"least_loaded", "bounded"},
    "health-predict": {"shallow", "deep"},
    "health-own": {"deep"},
    "multi-paxos-compare": {"OutOfOrder", "LeavesHoles"},
    "etcd-kill": {"raft", "kills", "cluster"},
    "rumour-predict": {"k"},
}


def source_with(keys, code=CODE, text="Press play."):
    cells = f'# %% [markdown] name="task" tags=["play"]\n# {text}\n\n# %% name="lab" {keys}\n{code}\n'
    return parse_source(Path("11_mine.py"), cells)


def text_around(cells, index):
    """Return the text above a cell from its last heading on, and below it up to the next heading."""
    above, below = "", ""
    for cell in reversed(cells[:index]):
        if cell.kind == "code":
            break
        above = f"{cell.text}\n{above}"
    for cell in cells[index + 1 :]:
        if cell.kind == "code":
            below = below.rpartition("</details>")[0]  # the rest introduces that cell
            break
        below += f"\n{cell.text}"
        if "\n#" in below:
            break
    return " ".join(f"{re.split('(?m)^#+ ', above)[-1]} {re.split('(?m)^#+ ', below)[0]}".split())


def references_to_code(cells, index):
    """Return the phrases that send the reader to a cell's code, and its names and strings that the text quotes."""
    text, words = text_around(cells, index), set()
    code = "" if cells[index].text.startswith("%%") else cells[index].text  # a magic's program is saved, not run
    for node in ast.walk(ast.parse(code)):
        words |= {getattr(node, field) for field in ("id", "attr", "arg", "name") if hasattr(node, field)}
        if isinstance(node, ast.Constant):
            words.add(f'"{node.value}"')
    quoted = {word for span in re.findall("`([^`]+)`", text) for word in re.findall(r'"[^"]*"|\w+', span)}
    return set(ABOUT_CODE.findall(text)) | (words & quoted)


@pytest.mark.slow
def test_no_text_asks_to_read_or_edit_a_folded_cell():
    found = {}
    for source in shipped_sources():
        for index, cell in enumerate(source.cells):
            if cell.keys.get("fold") and (references := references_to_code(source.cells, index)):
                found[cell.name] = references
    assert found == NOT_THE_CELLS, "remove `fold` from the cell's header, or reword its text"


@pytest.mark.slow
def test_no_lab_is_open_without_a_reason():
    unexplained = set()
    for source in shipped_sources():
        for index, cell in enumerate(source.cells):
            is_plumbing = cell.kind == "code" and re.match(r"(case = .*\n+)?(Lab|show_without)\b", cell.text)
            if is_plumbing and "fold" not in cell.keys and not references_to_code(source.cells, index):
                unexplained.add(cell.name)
    assert not unexplained, "write fold=true in the cell's header, or fold=false if students should read it"


@pytest.mark.parametrize(
    "text",
    ["Change `seed`.", "Try `raft.cluster(5)`.", "Read the code.", "In the cell, use five.", 'Cut `"Who leads?"`.'],
)
def test_a_planted_request_to_use_the_code_is_found(text):
    assert references_to_code(source_with('tags=["play"] fold=true', text=text).cells, 1)


@pytest.mark.parametrize(
    ("fold", "heading"), [("true", "Lab: Who leads?"), (r'"Chart: Two\nlines"', "Chart: Two lines.")]
)
def test_the_first_line_says_what_the_cell_is_and_how_to_start_it(fold, heading):
    cell = student_notebook(source_with(f'tags=["play"] fold={fold}')).cells[1]
    assert cell.source == f"# {heading} Run this cell with Shift+Enter.\n{CODE}"
    assert cell.metadata.jupyter.source_hidden
    assert file_of("lab", cell.source) == file_of("lab", CODE), "an older notebook keeps its recording"


def test_a_folded_magic_stays_in_the_first_line():
    source = source_with('tags=["explain"] fold="Program: A shop"', "# %%take_away shop shop/shop.py\npass")
    cell = student_notebook(source).cells[1]
    assert cell.source == "%%take_away shop shop/shop.py\npass"
    assert cell.metadata.jupyter.source_hidden and cell.metadata.dslab.fold == "Program: A shop"


@pytest.mark.parametrize("keys", ['tags=["play"]', 'tags=["play"] fold=false'])
def test_any_other_cell_stays_as_it_is(keys):
    cell = student_notebook(source_with(keys)).cells[1]
    assert (cell.source, cell.metadata) == (CODE, {"tags": ["play"], "dslab": {"role": "demo"}})


@pytest.mark.parametrize(
    ("keys", "code"),
    [("fold=true", CODE), ('tags=["play"] fold=3', CODE), ('tags=["play"] fold=true', "# %%program a.py\npass")],
)
def test_a_wrong_fold_is_refused_with_its_line(keys, code):
    with pytest.raises(BuildError, match=r"line 4: .*`fold`"):
        source_with(keys, code)


def test_colab_gets_a_form_which_update_takes_for_the_same_cell():
    notebook = student_notebook(source_with('tags=["play"] fold=true'))
    files = with_colab({"notebooks/a.ipynb": nbformat.writes(notebook).encode()}, "file:///course")
    cell = parse(files["colab/a.ipynb"])["cells"][-1]
    assert cell["source"].startswith("# @title Lab: Who leads? Run") and cell["metadata"]["cellView"] == "form"
    assert fingerprint(cell) == fingerprint(notebook.cells[-1])


@pytest.mark.slow
def test_the_grader_takes_a_folded_cell_for_the_students_own_only_after_an_edit():
    source = next(source for source in shipped_sources() if source.name == "02-consensus")
    assignment = assignment_of(hand_in_of(instructor_notebook(source)), source.name)
    handout = student_notebook(source)
    released, edited, *_ = [cell for cell in handout.cells if "fold" in cell.metadata.get("dslab", {})]
    released.source = released.source.partition("\n")[2]
    edited.source += "\nlimit = 3"
    assert merge(assignment, hand_in_of(handout)).own == (edited.source,)
