"""What a plain run of nbval reports. tests/student_day.py tries the installed copy of the plugin."""

import subprocess
import sys

import nbformat
import pytest

from tests.places import ROOT

pytestmark = pytest.mark.slow

CHECK = {"dslab": {"role": "check", "exercise": "votes"}}
JUDGE = "import dslab\ndslab.judge_calls('votes', vote, [dslab.Situation('A call.', (), True)])"
UNANSWERED = f"def vote():\n    raise NotImplementedError\n{JUDGE}"
RIGHT = f"print('The request is not answered yet.')\ndef vote():\n    return True\n{JUDGE}"
PLUGINS = ["--disable-plugin-autoload", "-p", "nbval.plugin", "-p", "dslab.commands.nbval_notice"]


def write(path, *sources, metadata=CHECK):
    cells = [nbformat.v4.new_code_cell(source, metadata=metadata) for source in sources]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), path)


def nbval(folder, *options):
    command = [sys.executable, "-m", "pytest", *PLUGINS, "--nbval-current-env", *options]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    return done.returncode, done.stdout


@pytest.mark.parametrize("options", ["--nbval-lax", "--nbval", "--nbval-lax -p xdist.plugin -n 1"])
def test_only_the_courses_unanswered_checks_are_skipped_and_named(tmp_path, options):
    write(tmp_path / "my work.ipynb", UNANSWERED, UNANSWERED, RIGHT)
    write(tmp_path / "foreign.ipynb", UNANSWERED, metadata={})
    status, said = nbval(tmp_path, *options.split(), "-ra", "--junitxml=report.xml")
    assert status == 0 and "2 passed, 2 skipped" in said and "not answered yet: votes." in said, said
    assert "SKIPPED [2] my work.ipynb: not answered yet" in said
    assert "-p dslab.grading.by_nbval 'my work.ipynb'\n" in said.replace('"', "'")


def test_a_check_that_fails_is_never_skipped(tmp_path):
    write(tmp_path / "mine.ipynb", f"{UNANSWERED}; assert False", RIGHT)
    status, said = nbval(tmp_path, "--nbval-lax")
    assert status == 1 and "1 failed, 1 passed in" in said, said


@pytest.mark.timeout(300)  # nbval alone would wait for 2,000 seconds
@pytest.mark.parametrize("options", ["--nbval-lax", "--nbval-lax -p dslab.grading.by_nbval"])
def test_an_answer_that_ends_the_kernel_fails_at_once(tmp_path, options):
    notebook = nbformat.read(ROOT / "notebooks/00-start-here.ipynb", as_version=4)
    (answer,) = (cell for cell in notebook.cells if cell.id == "start-echo-exercise")
    marker = answer.source.partition("\n")[0]
    answer.source = f"{marker}\nimport os\ndef echo_back(command):\n    os._exit(1)\n"
    nbformat.write(notebook, tmp_path / "mine.ipynb")
    status, said = nbval(tmp_path, *options.split())
    assert status == 1 and "The kernel died while this cell was running" in said, said


def test_a_slow_cell_is_awaited_until_nbvals_own_timeout(tmp_path):
    write(tmp_path / "mine.ipynb", "while True:\n    pass")
    status, said = nbval(tmp_path, "--nbval-lax", "--nbval-cell-timeout=1.2")
    assert status == 1 and "Timeout of 1.2 seconds exceeded" in said, said


@pytest.mark.parametrize("level", ["INFO", "DEBUG"])
def test_kernel_messages_are_formatted_only_for_the_debug_log(tmp_path, level):
    write(tmp_path / "mine.ipynb", "1 + 1")
    (tmp_path / "conftest.py").write_text("""
import pprint

original = pprint.PrettyPrinter.pformat

def spy(printer, value):
    if isinstance(value, dict) and "msg_type" in value:
        open("formatted", "w").close()
    return original(printer, value)

pprint.PrettyPrinter.pformat = spy
""")
    status, said = nbval(tmp_path, "--nbval-lax", f"--log-cli-level={level}")
    assert status == 0, said
    assert (tmp_path / "formatted").exists() == ("'msg_type': 'execute_result'" in said) == (level == "DEBUG")
