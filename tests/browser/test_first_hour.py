"""A fresh release in the environment that a student gets, which has nothing of the tests'."""

import os
import sys
from pathlib import Path

import nbformat
import pytest

from dslab.commands.setup.environment import Environment
from dslab.extras import EXTRAS
from tests.browser.assertions import expect
from tests.browser.test_first_minute import crash_the_leader
from tests.lite.test_lesson import answer
from tests.places import ROOT
from tests.release.releases import release_course
from tests.sections import section
from tests.student_day import FIRST, grading_line, try_lab
from tests.terminal import Terminal

pytestmark = [pytest.mark.needs("uv"), pytest.mark.timeout(900),
              pytest.mark.skipif(os.name == "nt", reason="Unix paths")]

JUPYTER = ("lab", "--allow-root", "--ip=127.0.0.1", "--LabApp.news_url=",
           "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate")
REAL = {  # a notebook, and a text in one of its parts: a last cell that fails after a stand-in
    ("01-introduction", "run_grpc("): "import grpc_tools",
    ("05-security", "judge_login("): "from dslab.services.web.browser import _drivers\nassert any(_drivers.values())",
    ("07-lab-kafka", "READER = "): "from dslab.lessons.kafka import current\nassert current._running.members",
}


@pytest.fixture
def student(tmp_path):
    release_course(ROOT, tmp_path / "my course", package=True)
    private = {f"JUPYTER_{kind}_DIR": str(tmp_path / kind) for kind in ("CONFIG", "DATA", "RUNTIME")}
    variables = {key: value for key, value in os.environ.items() if not key.startswith(("PYTEST", "MPLBACKEND"))}
    return Terminal(tmp_path / "my course", sys._base_executable, variables | private)


@pytest.mark.notebook("00-start-here")
@pytest.mark.parametrize("way", ["lab", "uv", "pip"])
def test_nbval_fails_the_exercise_until_it_is_answered_in_the_browser(student, page, way):
    if way == "pip":
        student.run(student.python, "-m", "venv", ".venv")
        student.run(".venv/bin/pip", "install", "-r", "requirements.txt")
    commands = {"lab": (), "uv": ("uv", "run", "--python", student.python, "jupyter", *JUPYTER),
                "pip": (".venv/bin/jupyter", *JUPYTER)}
    with student.serving(*commands[way]) as address:
        assert "start-echo: This exercise is not answered yet" in student.run(*grading_line(), status=1)
        page.set_default_timeout(120_000)  # nothing is compiled yet
        page.on("console", lambda message: print(message.text))  # pytest shows it after a failure
        page.goto(address.replace("/lab?", f"/lab/tree/{FIRST}?"))
        page.get_by_text("Python 3 (ipykernel) | Idle").wait_for()
        page.locator(".jp-CodeCell .dslab-line").first.click()
        page.keyboard.press("Control+Enter")
        crash_the_leader(page.locator(".jp-Cell .dslab-lab"))
        expect(answer(page, "return command").locator(".dc-tick")).to_be_visible()
        file = Path(FIRST).name  # `lab` serves the folder of the notebooks, and the others the one above it
        with page.expect_response(lambda saved: saved.request.method == "PUT" and file in saved.url):
            page.keyboard.press("Control+s")
        page.goto("about:blank")  # the side panel must not save its files while the server stops
    assert "not answered" not in student.run(*grading_line())
    assert "has no tests" in student.run(".venv/bin/pytest", status=5)


@pytest.mark.kafka
@pytest.mark.notebook(*(notebook for notebook, _ in REAL))
def test_real_programs_come_with_the_first_cell_that_needs_them(student, tmp_path):
    """On a machine without Java. Strict nbval shows that no progress line gets into the outputs."""
    (tmp_path / "java").symlink_to("/bin/false")
    student.variables |= {"PATH": f"{tmp_path}{os.pathsep}{os.environ['PATH']}", "JAVA_HOME": ""}
    try_lab(student)
    has_extra = Environment(student.folder).has_extra
    assert not any(map(has_extra, EXTRAS))
    for (title, sign), proof in REAL.items():
        source = section(title)
        part = next(part for part in source.parts if any(sign in cell.text for cell in part))
        notebook = nbformat.read(student.folder / f"notebooks/{title}.ipynb", as_version=4)
        names = {cell.name for cell in part}
        notebook.cells = [*(cell for cell in notebook.cells if cell.id in names), nbformat.v4.new_code_cell(proof)]
        nbformat.write(notebook, student.folder / "notebooks/part.ipynb")
        student.run(".venv/bin/pytest", "--nbval", "notebooks/part.ipynb")
    assert list(filter(has_extra, EXTRAS)) == ["grpc", "browser", "java", "kafka-client"]
    student.dslab("fetch", "all")
    assert all(map(has_extra, EXTRAS))
