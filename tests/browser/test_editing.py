"""A lesson's source is edited as a notebook in JupyterLab."""

from .assertions import expect
from .conftest import ROOT, free_port

EDIT = """async (text) => {
  const app = window.jupyterapp;
  await app.restored;
  const { contents } = app.serviceManager;
  await contents.save("edited", { type: "directory" });
  await contents.save("edited/source", { type: "directory" });
  const { path } = await contents.save("edited/source/00_lesson.py", { type: "file", format: "text", content: text });
  const kernelPreference = { shouldStart: false, canStart: false };
  await app.commands.execute("docmanager:open", { path, factory: "Jupytext Notebook", kernelPreference });
}"""
SAVE = """async () => {
  const { context, model } = window.jupyterapp.shell.currentWidget;
  const first = model.cells.get(0).sharedModel;
  first.setSource(first.getSource().replace("# ", "# Edited "));
  await context.save();
  const options = { type: "file", format: "text", content: true };
  return (await window.jupyterapp.serviceManager.contents.get(context.path, options)).content;
}"""


def test_saving_changes_only_the_edited_line(page, lab_url):
    text = (ROOT / "notebooks/source/workshops/whole_raft.py").read_text("utf-8")
    assert ' title="' in text
    page.goto(f"{lab_url}/lab/workspaces/editing-{free_port()}?reset")
    page.wait_for_function("() => window.jupyterapp?.commands.hasCommand('dslab:edit-part')")
    page.evaluate(EDIT, text)
    expect(page.locator("[data-dslab-header]").first).to_be_visible()
    assert page.evaluate(SAVE) == text.replace("# # ", "# # Edited ", 1)
