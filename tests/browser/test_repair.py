"""From a failed check to its faulty line, and on to the same scenario with the repaired answer."""

from __future__ import annotations

from playwright.sync_api import Page

from .assertions import expect
from .conftest import ROOT
from .tabs import open_details
from .test_verdicts import Student

WRONG = (ROOT / "tests" / "inputs" / "builds" / "match_kept.py").read_text()
FAULT = "self.match_index.get(p, 0) for"
SAVE = """async (content) => {
  const app = window.jupyterapp, path = app.shell.currentWidget.context.path.replace(/[^/]*$/, "my_raft.py");
  await app.serviceManager.contents.save(path, { type: "file", format: "text", content });
}"""


def test_clicks_lead_to_the_faulty_line_and_its_repair_passes(page: Page, lab_url: str, run_notebook):
    student = Student(page, lab_url)
    student.open(ROOT / "notebooks" / "workshops" / "whole-raft.ipynb")
    student.cell("whole-raft-exercise", WRONG)
    output = student.run("whole-raft-check-messages")
    expect(output.get_by_label("Result of the check")).to_contain_text("What the run shows")
    code = output.locator(".ds-dbg").first
    output.get_by_role("button", name="Try again with my code").scroll_into_view_if_needed()
    open_details(output)
    expect(code.locator(".ds-dbg-line[aria-current]")).to_be_visible()
    code.locator(".ds-dbg-state [data-name=match_index]").click()
    code.locator(".ds-dbg-moment", has_text="134").first.click()
    expect(code.locator('.ds-dbg-line[aria-current][data-line="134"]')).to_contain_text(FAULT)

    def try_again(answer: str) -> None:
        student.cell("whole-raft-exercise", answer)     # which the student does not run
        student.cell("whole-raft-check-messages")
        output.get_by_role("button", name="Try again with my code").click()

    result = output.get_by_label("Result of trying again")
    page.evaluate(SAVE, WRONG.replace("=70", "=50"))
    try_again("from my_raft import MyRaft")
    expect(result).to_contain_text("The scenario still fails.")
    expect(output.locator("[data-tab=code]")).to_have_count(2)
    expect(code).to_contain_text(FAULT)

    try_again("class MyRaft(")
    expect(output).to_contain_text("SyntaxError")
    expect(result).to_have_count(0)

    page.evaluate(SAVE, WRONG.replace(FAULT, "0 for"))
    try_again("from my_raft import MyRaft")
    expect(result).to_contain_text("The scenario now passes.")
    expect(result).to_be_visible()
    expect(result).to_contain_text("commit_index")
    expect(output.locator(".dslab-lab:visible")).to_have_count(1)
    expect(output.locator(".ds-failure:visible, .dc-cross:visible")).to_have_count(0)
