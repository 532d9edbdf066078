"""The Launcher's "New protocol" creates a notebook that runs, and never overwrites a file."""

import nbformat
import pytest

from .assertions import expect
from .test_next_day import course, day, open_notebook, save  # noqa: F401  (course is a fixture)

pytestmark = pytest.mark.timeout(600)

PATIENCE_MS = 120_000
IS_OPEN = "(path) => jupyterapp.shell.currentWidget?.context?.path === path"
RUN_ALL = """async () => {
  const { context, sessionContext } = jupyterapp.shell.currentWidget;
  await context.ready;
  await sessionContext.ready;
  await sessionContext.session.kernel.info;
  await jupyterapp.commands.execute("notebook:run-all-cells");
}"""
ALLOW_CRASHES = """() => {
  const { sharedModel } = [...jupyterapp.shell.currentWidget.model.cells].at(-2);
  sharedModel.setSource(sharedModel.getSource().replace('"reboot"', '"reboot", "crash"'));
}"""


def create(page, expected_path, folder=""):
    page.evaluate("(cwd) => void jupyterapp.commands.execute('launcher:create', { cwd })", folder)
    page.locator(".jp-LauncherCard:visible", has_text="New protocol").press("Enter", timeout=PATIENCE_MS)
    page.wait_for_function(IS_OPEN, arg=expected_path, timeout=PATIENCE_MS)


def run_and_save(page, path):
    """Return the outputs that running all cells leaves in the file."""
    page.evaluate(RUN_ALL)
    save(page)
    outputs = [output for cell in nbformat.read(path, as_version=4).cells for output in cell.get("outputs", ())]
    assert "error" not in [output.output_type for output in outputs]
    return str(outputs)


def test_a_new_protocol_runs_and_leaves_earlier_ones_alone(page, course):  # noqa: F811
    folder = course / "notebooks"
    first = folder / "my-protocol.ipynb"
    with day(course) as address:
        open_notebook(page, address.format("00-start-here"))
        create(page, first.name)
        assert "no failure in 50 runs" in run_and_save(page, first)
        expect(page.locator(".jp-NotebookPanel:visible .ds-stage").first).to_be_attached(timeout=PATIENCE_MS)
        page.evaluate(ALLOW_CRASHES)
        outputs = run_and_save(page, first)
        assert 'violates "Everyone knows"' in outputs
        assert "no running server has the news" in outputs
        page.goto("about:blank")

    kept = [first, folder / "My-Protocol-2.ipynb", folder / "Untitled.ipynb"]
    for path in kept[1:]:
        path.write_text("somebody's work")
    before = [path.read_bytes() for path in kept]
    with day(course) as address:
        open_notebook(page, address.format("00-start-here"))
        create(page, "my-protocol-3.ipynb")
        create(page, "workshops/my-protocol.ipynb", "workshops")
        assert "no failure in 50 runs" in run_and_save(page, folder / "workshops/my-protocol.ipynb")
        page.goto("about:blank")
    assert [path.read_bytes() for path in kept] == before
    assert [path.name for path in folder.glob("Untitled*")] == ["Untitled.ipynb"]
