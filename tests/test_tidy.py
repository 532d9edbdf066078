"""The checks of tidy.py find nothing in the repository, and do find planted mistakes."""

import json
import os
import re

import pytest

from dslab.common.joiner import join
from tests import tidy
from tests.joined_scripts import joined_scripts

ADVICE = "`python -m tests.tidy` formats new files."


@pytest.fixture(scope="module")
def tools():
    """The marker `needs` would make these tests slow, and so take them out of a landing."""
    required = bool(os.environ.get("DSLAB_TEST_ALL"))
    if reason := tidy.why_no_tools(install=required):
        if required:
            pytest.fail(reason)
        pytest.skip(reason)


def test_new_python_is_formatted():
    findings = tidy.format_python(tidy.new_files())
    assert not findings, findings + ADVICE


def test_new_source_keeps_the_limit_on_complexity():
    findings = tidy.too_complex(tidy.new_files())
    assert not findings, findings + "Split the function into steps with names."


@pytest.mark.parametrize(("branches", "blamed"), [(11, []), (12, ["new.py"])])
def test_only_new_source_is_held_to_the_limit_on_complexity(tmp_path, branches, blamed):
    files = [tmp_path / name for name in ("dslab/old.py", "dslab/new.py", "tests/test_it.py")]
    for file in files:
        file.parent.mkdir(exist_ok=True)
        file.write_text("def choose(x):  # noqa: C901\n" + "    if x:\n        x -= 1\n" * branches)
    (tmp_path / "tests/complexity_exempt.ini").write_text("[folders]\ndslab = old.py\n")
    assert re.findall(r"(\w+\.py):\d+:\d+: ", tidy.too_complex(files, tmp_path)) == blamed


def test_new_javascript_is_formatted_and_typed(tools):
    files = tidy.new_files()
    findings = tidy.format_javascript(files) + tidy.untyped_parameters(files)
    assert not findings, f"{findings}\n{ADVICE}"


def test_every_script_is_joined_without_node():
    for name, script in joined_scripts().items():
        assert not re.search(r"(?m)^import ", script), name


@pytest.mark.parametrize("check", [tidy.lint_sources, tidy.check_types, tidy.check_joined])
def test_the_javascript_passes(tools, check):
    findings = check()
    assert not findings, findings


def test_private_members_of_others_are_listed():
    """Our own JavaScript marks private members with #, so an underscore is somebody else's."""
    page = (tidy.ROOT / "dslab/docs/javascript.md").read_text("utf-8")
    for file in (tidy.ROOT / "dslab").rglob("*.js"):
        for member in re.findall(r"(?<!\.)\.(_[A-Za-z]\w*)", file.read_text("utf-8")):
            assert f"`{member}`" in page, f"{file} uses {member}: list it in dslab/docs/javascript.md"


def test_a_file_is_new_unless_it_is_listed(tmp_path):
    folder = tmp_path / "tests"
    folder.mkdir()
    (folder / "unformatted.ini").write_text("[folders]\ntests = old.py deleted.js\n")
    for name in ("old.py", "new.py"):
        (folder / name).write_text("x=1\n")
    assert tidy.new_files(tmp_path) == [folder / "new.py"]
    assert "new.py" in tidy.format_python([folder / "new.py"])


PARAMETERS = """/** @param {any} rows */
export function typed(rows) { return rows.map((row, index) => row + index); }
export function plain(first, { second }, ...rest) {}
export const arrow = (third) => third;
"""


@pytest.mark.needs("node")
def test_bad_layout_and_missing_types_are_found(tools, tmp_path):
    file = tmp_path / "new.js"
    file.write_text(PARAMETERS)
    (tmp_path / "old.js").write_text(PARAMETERS)
    config = {"extends": str(tidy.JS_TESTS / "tsconfig.json"), "include": ["*.js"]}
    (tmp_path / "tsconfig.json").write_text(json.dumps(config))
    assert re.findall(r"`(\w+)`", tidy.untyped_parameters([file], tmp_path)) == ["first", "second", "rest", "third"]
    assert "new.js" in tidy.format_javascript([file])
    assert tidy.format_javascript([file], write=True) == tidy.format_javascript([file]) == ""


@pytest.mark.needs("node")
def test_mistakes_of_a_joined_script_are_found(tools, tmp_path):
    assert "showValue" in tidy.lint_joined({"lab": "showValue(1);\n"})
    (tmp_path / "menu.js").write_text("\nfunction open() {}\n")
    (tmp_path / "main.js").write_text('import "./menu.js";\nopen("help.html");\n')
    assert "menu.js:2: `open` hides" in tidy.hidden_globals({"page": join(tmp_path / "main.js")}, tmp_path)
    assert tidy.hidden_globals({"page": join(tmp_path / "menu.js")}, tmp_path) == ""
