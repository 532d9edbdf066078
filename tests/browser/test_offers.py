"""In JupyterLab, a student compares with the model answer and brings back a passing one, even after a restart."""

import json
import shutil
import uuid

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.authoring.worked import worked_file
from dslab.grading.reading import regions

from .accessibility import axe_violations
from .assertions import expect
from .test_verdicts import READY, Student

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]
COMPARE, BRING_BACK = "Compare with the model answer", "Bring back my last passing answer"
ANSWER, CHECK = "follow-the-majority-exercise", "follow-the-majority-check"
SOURCE = "source/workshops/generals.py"
WRONG = regions.with_marker("follow-the-majority", 'def decide(order, reports):\n    return "```<b>mine</b>"')
RULE = "def wins(votes):\n    return votes.count('attack') > len(votes) / 2  # canary\n"
PASSING = regions.with_marker(
    "follow-the-majority",
    "from rule import wins\ndef decide(order, reports):\n    return word(wins([order, *reports.values()]))  # canary",
)
HELPER = "def word(attacks):\n    return 'attack' if attacks else 'retreat'  # canary"
LEAVE = """async () => {
  const { context, sessionContext } = window.jupyterapp.shell.currentWidget;
  await context.save();
  await sessionContext.shutdown();
}"""
CELLS = "() => window.jupyterapp.shell.currentWidget.model.toJSON().cells.map((cell) => [cell.cell_type, cell.source])"


class Learner(Student):
    """Works on the workshop `generals` in a course folder of their own, which has its source."""

    def __init__(self, page, url, home):
        super().__init__(page, url)
        self.folder = home / "notebooks" / uuid.uuid4().hex
        self.file = self.folder / "workshops/generals.ipynb"
        for name in ("data/outline.json", "data/course.json", "data/cells.json", SOURCE):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(NOTEBOOKS / name, self.folder / name)
        shutil.copytree(NOTEBOOKS / "source/explanations", self.folder / "source/explanations")
        notebook = json.loads((NOTEBOOKS / "workshops/generals.ipynb").read_bytes())
        helper = {"id": "helper", "cell_type": "code", "source": HELPER, "metadata": {}, "outputs": []}
        at = [cell["id"] for cell in notebook["cells"]].index(ANSWER)
        notebook["cells"].insert(at, helper | {"execution_count": None})
        self.file.parent.mkdir()
        self.file.write_text(json.dumps(notebook))
        self.rule = self.file.with_name("rule.py")
        self.rule.write_text(RULE)
        page.set_viewport_size({"width": 1366, "height": 650})
        page.set_default_timeout(120_000)
        self.arrive()

    def arrive(self):
        self.page.goto(f"{self.url}/lab/workspaces/{uuid.uuid4().hex}/tree/{self.folder.name}/workshops/generals.ipynb")
        self.page.evaluate(READY)

    def restart(self):
        """Save, and come back with a new page and a new kernel. Returns the saved notebook's text."""
        self.page.evaluate(LEAVE)
        saved = self.file.read_text("utf-8")
        self.arrive()
        return saved

    def check(self, answer=None):
        """Check an answer, and return the cell of the first check."""
        self.cell(ANSWER, answer)
        check = self.cell(CHECK)
        check.get_by_role("button", name="Check my answer").click()
        return check


@pytest.fixture
def learner(page, lab_url, lab_home):
    return Learner(page, lab_url, lab_home)


def test_the_model_answer_is_shown_after_the_last_hint_or_a_pass_and_is_never_saved(learner, page, axe):
    dialog = page.get_by_role("dialog", name=COMPARE)
    check = learner.check(WRONG)
    button = check.get_by_role("button", name=COMPARE)
    check.get_by_text("Show a hint").click()
    while (closed := check.locator("details:not([open]) > summary:visible", has_text="hint")).count():
        expect(button).to_have_count(0)
        closed.click()
    button.press("Enter")
    expect(dialog.get_by_role("group", name="The model answer")).to_contain_text("2 * values.count")
    expect(dialog.get_by_role("group", name="Your answer")).to_contain_text('return "```<b>mine</b>"')
    for words in ("Other answers can be", "Why it is right"):
        expect(dialog).to_contain_text(words)
    page.add_script_tag(path=axe)
    violations = {rule["id"] for rule in axe_violations(page, ".dslab-comparison")}
    assert violations <= {"color-contrast"}  # JupyterLab chooses the colours of code
    expect(dialog).not_to_contain_text("---- model answer")
    page.keyboard.press("Escape")
    expect(button).to_be_focused()

    learner.check(PASSING)
    last_check = learner.cell("follow-the-majority-lies")
    expect(last_check.get_by_role("button", name=COMPARE)).to_be_visible()
    saved = learner.restart()
    assert "values.count" not in saved and "Why it is right" not in saved
    learner.cell("follow-the-majority-lies").get_by_role("button", name=COMPARE).click()
    for code in ("def word", "def decide", "def wins"):
        expect(dialog.get_by_role("group", name="Your answer")).to_contain_text(code)
    dialog.get_by_role("button", name="Close").click()

    # The folder becomes a release with these model answers, which are then withdrawn.
    released = learner.file.with_stem("generals-solutions")
    released.write_bytes(worked_file(read_source(learner.folder / SOURCE)))
    shutil.rmtree(learner.folder / "source")
    learner.run("follow-the-majority-lies").get_by_role("button", name=COMPARE).click()
    expect(dialog).to_contain_text("from generals-solutions.ipynb")
    page.keyboard.press("Escape")
    released.unlink()
    page.get_by_role("button", name=COMPARE).click()
    expect(dialog).to_contain_text("does not contain a model answer")
    with page.expect_response(lambda response: released.name in response.url and response.status == 404):
        learner.restart()
    last_check = learner.cell("follow-the-majority-lies")
    expect(last_check).to_contain_text("Right.")
    expect(last_check.locator(".dc-compare")).to_be_hidden()


def test_a_passing_answer_is_still_offered_after_the_outputs_are_cleared(learner, page):
    button = page.get_by_role("button", name=BRING_BACK)
    learner.check(PASSING)
    expect(learner.cell("follow-the-majority-lies")).to_contain_text("Go on")
    page.evaluate("() => jupyterapp.commands.execute('notebook:clear-all-cell-outputs')")
    expect(learner.cell(CHECK).locator(".dslab-card")).to_have_count(0)
    expect(button).to_have_count(0)
    learner.cell(ANSWER, WRONG)
    learner.cell(CHECK)
    expect(button).to_be_visible()

    assert "canary" not in learner.restart().replace("else 'retreat'  # canary", "")  # only the helper is still there
    learner.cell(CHECK)
    button.click()
    expect(button).to_have_count(0)
    assert ["code", PASSING] in page.evaluate(CELLS)


def test_a_passing_answer_comes_back_after_a_restart_with_its_helper_and_its_file(learner, page):
    button = page.get_by_role("button", name=BRING_BACK)
    learner.check(PASSING)
    expect(learner.cell("follow-the-majority-lies")).to_contain_text("Go on")
    learner.cell(CHECK)
    expect(button).to_have_count(0)

    learner.rule.write_text("def wins(votes):\n    return True\n")
    expect(learner.check()).to_contain_text("Not right yet.")
    expect(button).to_be_visible()
    learner.cell("helper", "def word(attacks):\n    return 0")
    expect(learner.check(WRONG)).to_contain_text("mine")
    assert "canary" not in learner.restart()

    learner.cell(CHECK)
    before = page.evaluate(CELLS)
    button.press("Enter")
    expect(page.locator(".jp-Dialog")).to_contain_text("Your later version is in rule-experiment-1.py")
    page.get_by_role("button", name="Ok", exact=True).click()
    assert learner.rule.read_text() == RULE and "True" in learner.rule.with_stem("rule-experiment-1").read_text()
    cells = page.evaluate(CELLS)
    at = cells.index(["code", HELPER])
    (_, old_helper), restored, (kind, experiment) = cells[at + 1 : at + 4]
    assert restored == ["code", PASSING] and "return 0" in old_helper
    assert kind == "raw" and "<b>mine</b>" in experiment and not regions.marked_exercises(experiment)
    expect(page.get_by_role("button", name="Use this version again")).to_be_attached()

    learner.cell(ANSWER).press("Control+z")
    assert page.evaluate(CELLS) == before
    learner.cell(CHECK)
    button.click()
    expect(button).to_have_count(0)
    learner.check()
    expect(learner.cell("follow-the-majority-lies")).to_contain_text("Go on")
