"""A slip of the editor is refused at its line, and honest text that looks like one still builds."""

from pathlib import Path

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import parse_source, read_source
from dslab.authoring.worked import explanations
from dslab.exams.written_sources import ProblemError, read_problems

PATH = Path("01_small_sum.py")
KEYS = 'name="sum-secret" tags=["solution"]'
CODE, PROSE = '\n# %% name="sum-code" tags=["play"]\nx = 1\n\n', '\n# %% [markdown] name="sum-prose"\n# Text.\n\n'
STARTS = [
    "# # %% ",
    "# # # %% ",
    "## %% ",
    "    # %% ",
    "\t# %% ",
    "#%% ",
    "#  %% ",
    "# %%",
    "# %%[markdown] ",
    "# % % ",
    "# % ",
    "# %%% ",
    "%% ",
    "#\xa0%% ",
    "# %%\xa0",
    "\ufeff# %% ",
    "# %\u200b% ",
    "# ％％ ",
    "# ",
    "",
    "# [markdown] ",
    "# && ",
    "# <!-- %% ",
    "// # %% ",
    "y = 2# %% ",
    "# OFF %% ",
]
HEADERS = [
    *(start + KEYS for start in STARTS),
    '# tags=["solution"]',
    'tags=["problem", "solution"]',
    '# # %% title="T" tags=["hidden"] name="x"',
    "# # %%",
    "# ### BEGIN HIDDEN TESTS",
    "# ### BEGIN SOLUTON",
    "# ### START SOLUTION",
    "# ### BEGIN\xa0SOLUTION",
    "# === BEGIN MARK SCHEME ===",
    *(
        f'# %% name="sum-secret" {rest}'
        for rest in (
            'tag=["solution"]',
            'tags=["Solution"]',
            'tags["solution"]',
            "tags=[“solution”]",
            'tags=["solution"',
            'tags="solution"',
            "solution",
            "points=2",
            'property="Order"',
        )
    ),
]


@pytest.mark.parametrize("header", HEADERS)
def test_a_slip_is_refused_at_its_line(text, header):
    for above in (text + CODE, text + PROSE):
        line = above.count("\n") + 1
        with pytest.raises(BuildError, match=f"^01_small_sum.py, line {line}: "):
            parse_source(PATH, f"{above}{header}\n# SECRET\n")


@pytest.mark.parametrize(("above", "mark"), [(CODE, '"""'), (CODE, "'''"), (PROSE, '"""'), (PROSE, "# ```")])
def test_a_wrapped_cell_is_refused(text, above, mark):
    with pytest.raises(BuildError, match=r'does not start a cell.*"off"'):
        parse_source(PATH, f"{text}{above}{mark}\n# %% {KEYS}\n# SECRET\n{mark}\n")


@pytest.mark.parametrize(
    "more",
    [
        '\n# %% name="sum-magic"\n# %%time\nx = 1',
        CODE + "# %matplotlib inline",
        CODE + "# %%%%%%%%%%",
        CODE + 'dict(name="a-b", tags=["hidden"])',
        CODE + 'dict(\n    name="a-b",\n    tags=["hidden"],\n)',
        CODE + 'tags = ["solution"]',
        CODE + "# send solution",
        PROSE + f"# `# %% {KEYS}` begins a cell.",
        PROSE + "# ### A smart solution",
        PROSE + '# <a name="a-b" title="T">',
        PROSE + "# | % | % |",
        PROSE + "# ```python\nimport os\n# ```",
        PROSE + "class notes: see above",
        CODE + "def f(): ...\ndef f(): ...",
        PROSE + "# ```mermaid\n# %% a remark\n#     %% another\n# ```",
        '\n# %% name="sum-x" title="5\xa0ms"\nx = 1',
    ],
)
def test_honest_text_builds(text, more):
    parse_source(PATH, f"{text}{more}\n")


def test_a_cell_that_is_off_is_in_no_notebook(text):
    source = parse_source(PATH, text.replace('["hidden"]', '["hidden", "off"]').replace(" points=5", ""))
    assert "Magnitude" not in str([student_notebook(source), instructor_notebook(source)]) and source.points == 2


def test_commented_marks_still_cut(text):
    assert "the_sum_of" not in str(student_notebook(parse_source(PATH, text.replace("### ", "# ### "))))


def test_a_reserved_problem_without_its_header_is_refused(text):
    with pytest.raises(BuildError, match="its own header"):
        parse_source(PATH, f"{text}{PROSE}# </details>\n\n# **Problem 4 (5 marks): Sums.** Add.\n")


@pytest.mark.parametrize("heading", ["##sum-add", "### sum-add", " ## sum-add", "##\xa0sum-add", "<!-- ## sum-add -->"])
def test_a_near_heading_of_an_explanation_is_refused(course, heading):
    (course / "source/explanations").mkdir()
    (course / "source/explanations/01-small-sum.md").write_text(f"\n{heading}\nBecause.\n", "utf-8")
    with pytest.raises(BuildError, match=r"line 2: .*malformed heading"):
        explanations(read_source(course / "source/01_small_sum.py"))


def test_a_misspelt_solution_is_no_part_of_an_exams_task(tmp_path):
    def read(label):
        (tmp_path / "own.md").write_text(f"# Sums\nAdd.\n{label}\nFour.\n## Marking scheme\n- Right. (2)\n", "utf-8")
        return read_problems(tmp_path / "own.md")

    for label in ("**Soluton:**", "> Solution:", "Solution (a):", "\t## Solution", "## Soluton", "**Model anwser**"):
        with pytest.raises(ProblemError):
            read(label)
    for label in ("Solution B:", "Resolution:", "Isolation:", "Your solution:", "Situation:"):
        assert "Four" in read(label)[0]["html"]


@pytest.mark.parametrize(("name", "above"), [("mutant-minus", ""), ("mutant-minus", PROSE), ("hidden", "")])
def test_a_secret_cell_without_its_header_is_refused(text, name, above):
    text = text.replace("assert add(1001", "import builtins\nassert add(1001").replace(" points=5", "")
    before, _, rest = text.partition(f'# %% name="sum-add-{name}"')
    line = (before + above).count("\n") + 1
    with pytest.raises(BuildError, match=f"line {line}: a header seems to be missing"):
        parse_source(PATH, before + above + rest.partition("\n")[2])
