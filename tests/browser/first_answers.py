"""A student who answers one question of each kind wrongly and then corrects it, in JupyterLab or JupyterLite."""

import json
from pathlib import Path

from playwright.sync_api import Page

from dslab.common.first_answers import records_in
from dslab.widgets.progress.first_answers import NOTICE

from .predictions import answer, see_outcome

CELLS = {
    "problem": 'from dslab import problems\nproblems.check("raft-question-old-leader", term=%s)',
    "line": 'from dslab import problems\nproblems.first_false_line("raft-notes-without")',
    "lab": """from dslab import Lab, Prediction, raft
Lab(raft.cluster(3), until=600, predict=Prediction(**raft.questions.VOTER))""",
}
FIRST = {
    "raft-question-old-leader": {"term": "2"},
    "raft-notes-without": {"choice": "step 1"},
    "prediction": {"choice": "yes", "confidence": "3"},
}
RUN = """async ([index, code]) => {
  await window.jupyterapp.restored;
  const { content, context, sessionContext } = window.jupyterapp.shell.currentWidget;
  await context.ready; await sessionContext.ready; await sessionContext.session.kernel.info;
  content.widgets[index].model.sharedModel.setSource(code);
  content.activeCellIndex = index;
  await window.jupyterapp.commands.execute("notebook:run-cell");
}"""
HAS_ANSWERS = """(count) => count === Object.keys(
  window.jupyterapp.shell.currentWidget.context.model.getMetadata("dslab_first")?.answers ?? {}).length"""
HAS_LINES = """() => 3 === window.jupyterapp.shell.currentWidget.context.model.toJSON().cells
  .filter(({ outputs }) => outputs?.some(({ metadata }) => metadata?.dslab?.first)).length"""
SAVE = "() => window.jupyterapp.shell.currentWidget.context.save()"


def run_questions(page: Page, term: str = "...") -> None:
    """Run the three cells, with this answer to the problem."""
    for index, code in enumerate(CELLS.values()):
        page.evaluate(RUN, [index, code.replace("%s", term)])
    page.wait_for_function(HAS_LINES)
    assert page.get_by_text(NOTICE).count() <= 1


def click_answers(page: Page, line: int, choice: str) -> None:
    """Pick a line of the proof, and make a prediction and watch its outcome."""
    page.locator(".dc-lines button").nth(line).click()
    answer(page, choice)
    see_outcome(page)


def downloaded_answers(page: Page, file: Path) -> dict:
    """Save and download the notebook as the File menu does, and return its first answers by the questions' ids."""
    page.evaluate(SAVE)
    with page.expect_download() as download:
        page.evaluate("() => window.jupyterapp.commands.execute('docmanager:download')")
    download.value.save_as(file)
    return {name.partition("@")[0]: answers for name, answers in records_in(json.loads(file.read_bytes())).items()}
