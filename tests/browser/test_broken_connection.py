"""A notebook behind a slow proxy that breaks at seeded moments. Set BREAK_SEEDS for more of them."""

import os
import random

import pytest
from nbformat.v4 import new_code_cell, new_notebook

from .assertions import expect
from .conftest import RUN_ALL, free_port
from .edits import drag_head
from .slow_proxy import WAYS, SlowProxy
from .tabs import use_control
from .test_hand_in import hand_in_button
from .test_kernel import RUN, crash, expect_crashed
from .test_lane_edits import BANK, BELOW_TIMEOUT, COMMIT_TO_N3, centre

SEEDS = range(int(os.environ.get("BREAK_SEEDS", "3")))
LAB, CHART, ANSWER, CHECK = range(1, 5)
CELLS = [
    new_code_cell(
        "import dslab\nfrom dslab.protocols import raft\nfrom tests.widgets.ramp import QUESTION, ramp",
        metadata={"dslab": {"role": "setup"}},
    ),
    new_code_cell("lab = dslab.Lab(raft.cluster(3), predict=QUESTION, start=300, until=1000)\nlab"),
    new_code_cell("chart = ramp()\nchart"),
    new_code_cell("answer = None", id="echo-exercise", metadata={"dslab": {"role": "answer", "exercise": "echo"}}),
    new_code_cell("print('judged', answer)", metadata={"dslab": {"role": "check", "exercise": "echo"}}),
]
PANEL = "jupyterapp.shell.currentWidget"
KERNEL = f"{PANEL}.sessionContext.session.kernel"
# A save whose reply was lost looks like a change on the disk, which the student overwrites.
WATCH = f"""() => {{
  window.connections = 0;
  {KERNEL}.connectionStatusChanged.connect((_, status) => {{ connections += status === 'connected'; }});
  new MutationObserver(() => [...document.querySelectorAll('.jp-Dialog-button')].at(-1)?.click())
    .observe(document.body, {{ childList: true }});
}}"""
ASK = f"""async (expression) => {{
  const reply = await {KERNEL}.requestExecute({{ code: '', silent: true, user_expressions: {{ expression }} }}).done;
  const {{ data, evalue }} = reply.content.user_expressions.expression;
  return data?.['text/plain'] ?? evalue;
}}"""
WRITE = f"([i, source]) => {PANEL}.content.model.sharedModel.cells[i].setSource(source)"
SAVE = f"() => {{ window.isSaving = true; {PANEL}.context.save().catch(() => {{}}).then(() => isSaving = false); }}"


class Sitting:
    """The notebook in a page, with a proxy between it and its server."""

    def __init__(self, page, proxy, lab_url):
        self.page, self.proxy = page, proxy
        self.name = f"broken-{free_port()}.ipynb"
        self.file = f"{lab_url}/api/contents/{self.name}"
        self.lab = page.locator(".dslab-lab:not(.dslab-chart)")
        metadata = {"kernelspec": {"name": "python3", "display_name": "Python 3"}, "dslab": {"kind": "student"}}
        page.request.get(f"{lab_url}/lab")
        self.headers = {"X-XSRFToken": next(c["value"] for c in page.context.cookies() if c["name"] == "_xsrf")}
        content = {"type": "notebook", "content": new_notebook(cells=CELLS, metadata=metadata)}
        assert page.request.put(self.file, headers=self.headers, data=content).ok
        page.emulate_media(reduced_motion="reduce")  # the lab does not play on after a click
        page.goto(f"{proxy.url}/lab/workspaces/{self.name[:-6]}/tree/{self.name}?reset")
        page.wait_for_function("() => window.jupyterapp")
        assert not any(errors for _, _, errors in page.evaluate(RUN_ALL))
        page.evaluate(WATCH)
        proxy.delay = 0.03

    def python(self, expression):
        return self.page.evaluate(ASK, expression)

    def disturb(self, loss, act, is_done):
        """Acts, and breaks the connection once `loss` has struck or the act is done. Without a loss it only acts."""
        if not loss:
            act()
            return
        before = self.page.evaluate("connections")
        self.proxy.lose(*loss)
        act()
        while not self.proxy.has_lost.wait(0.05) and not is_done():
            pass
        self.proxy.cut()
        self.page.wait_for_function("(before) => connections > before", arg=before)

    def predict(self):
        self.lab.locator(".ds-predict input[value=soon]").check()
        self.lab.get_by_role("button", name="Certain", exact=True).click()

    def see_outcome(self):
        expect(self.lab.locator(".ds-outcome")).to_contain_text("You said")
        use_control(self.lab, "end")
        expect(self.lab.locator(".ds-reply").first).to_be_visible()

    def crashed(self):
        return self.lab.locator(".dslab-node[data-kind=server][data-status=crashed]")


@pytest.fixture
def sitting(page, lab_url):
    with SlowProxy(lab_url) as proxy:
        yield Sitting(page, proxy, lab_url)
        page.evaluate(f"() => {PANEL}.sessionContext.shutdown()")


def use_lab(sitting, loss, step):
    """Predicts, crashes two servers and undoes one crash. An undo that is done twice, or not at all, shows."""
    lab, losses = sitting.lab, {step: loss}
    sitting.page.evaluate(RUN, LAB)
    sitting.disturb(losses.get("predict"), sitting.predict, lambda: True)
    sitting.see_outcome()
    crash(lab, "n1")
    expect_crashed(lab, "n1")
    expect(lab).not_to_have_attribute("data-pending", "crash")
    sitting.disturb(losses.get("crash"), lambda: crash(lab, "n2"), lambda: not lab.get_attribute("data-pending"))
    expect_crashed(lab, "n2")
    expect(lab).not_to_have_attribute("data-pending", "crash")
    expect(lab.locator("p.ds-notice").first).to_be_hidden()
    sitting.disturb(losses.get("undo"), lambda: use_control(lab, "undo"), lambda: sitting.crashed().count() < 2)
    expect(sitting.crashed()).to_have_count(1)
    crash(lab, "n3")
    expect_crashed(lab, "n3")
    expect(lab).not_to_have_attribute("data-pending", "crash")
    assert sitting.python("[action['node'] for action in lab.schedule()]") == "['n1', 'n3']"
    assert sitting.python("lab.prediction['choice']") == "'soon'"
    expect(lab).to_have_attribute("data-digest", sitting.python("lab.digest()").strip("'"))


def move_slider(sitting, loss, _seed):
    sitting.page.evaluate(RUN, CHART)
    slider = sitting.page.get_by_role("slider", name="Limit").last
    chart = sitting.page.locator(".dslab-chart")
    expect(chart).to_contain_text("limit 50")
    sitting.disturb(loss, lambda: slider.press("ArrowRight"), lambda: "limit 55" in chart.text_content())
    expect(chart).to_contain_text("limit 55")
    slider.press("ArrowRight")
    expect(chart).to_contain_text("limit 60")
    assert sitting.python("chart.values['limit']") == "60"


def check_answer(sitting, loss, seed):
    cell = sitting.page.locator(".jp-CodeCell").nth(CHECK)
    button, verdict = cell.get_by_role("button", name="Check my answer"), f"judged {seed}"
    sitting.page.evaluate(WRITE, [ANSWER, f"answer = {seed}"])
    sitting.disturb(loss, button.click, lambda: verdict in cell.text_content())
    output = cell.locator(".jp-OutputArea")
    expect(output.get_by_text(verdict).or_(output.get_by_text("connection was lost")).first).to_be_visible()
    expect(cell.locator(".dslab-line [role=status]")).to_have_text("")
    button.click()
    expect(output).to_have_text(verdict)


def save_answer(sitting, loss, seed):
    page, source = sitting.page, f"answer = 'saved {seed}'"
    page.evaluate(WRITE, [ANSWER, source])
    sitting.disturb(loss, lambda: page.evaluate(SAVE), lambda: not page.evaluate("isSaving"))
    page.wait_for_function("() => !isSaving")
    if page.evaluate(f"{PANEL}.context.model.dirty"):  # otherwise the page says that all is saved
        page.evaluate(f"() => {PANEL}.context.save()")
    assert page.request.get(sitting.file).json()["content"]["cells"][ANSWER]["source"] == source


def restart_elsewhere(sitting):
    """Restarts the kernel with the request that another tab would send."""
    address = sitting.file.split("contents")[0] + f"kernels/{sitting.page.evaluate(f'{KERNEL}.id')}/restart"
    assert sitting.page.request.post(address, headers=sitting.headers).ok


@pytest.mark.timeout(300 + 60 * len(SEEDS))
@pytest.mark.parametrize("subshells", ["disabled", "perCommTarget"])  # the defaults of JupyterLab 4.7 and 4.6
def test_page_and_python_agree_after_breaks_and_after_a_restart_in_another_tab(sitting, subshells):
    sitting.page.evaluate(f"{KERNEL}.commsOverSubshells = '{subshells}'")
    for seed in SEEDS:
        draw = random.Random(seed)
        way = WAYS[seed % 2]
        loss = (way, draw.randrange({"up": 700, "down": 5000}[way]))  # about the bytes of a request and of its replies
        step = ("predict", "undo", "crash")[seed % 3]
        other = (check_answer, move_slider, save_answer)[seed % 3 if seed < 3 else draw.randrange(3)]
        print(f"seed {seed}: {loss} during {step} and {other.__name__}")
        use_lab(sitting, loss, step)
        other(sitting, loss, seed)

    restart_elsewhere(sitting)
    expect(sitting.lab).to_contain_text("The kernel was restarted: run this cell again.")
    use_lab(sitting, None, "")
    move_slider(sitting, None, 0)
    assert sitting.page.evaluate(f"{KERNEL}.commsOverSubshells") == subshells


def test_arrows_are_dragged_behind_a_slow_proxy_and_an_edit_is_done_once_after_a_break(sitting):
    page, lab = sitting.page, sitting.lab
    page.evaluate(WRITE, [LAB, f"lab = {BANK}\nlab"])
    page.evaluate(RUN, LAB)
    commit = lab.locator(f".dslab-message.is-past[data-message='{COMMIT_TO_N3}']")
    aborted = lab.locator(".ds-lane-sheet:not(.is-lifted) [data-of=n3]", has_text="aborted")
    expect(commit).to_be_visible()
    lab.scroll_into_view_if_needed()
    sitting.proxy.delay = 0.3
    drag_head(page, commit, BELOW_TIMEOUT, lambda: None)
    expect(aborted).to_be_visible()
    use_control(lab, "undo")
    expect(aborted).to_have_count(0)

    x, y = centre(commit.locator(".ds-lane-grip"))  # this time, it is released before the lift's reply
    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x, y + 90)
    page.mouse.up()
    expect(aborted).to_be_visible()

    sitting.disturb(("down", 0), lambda: commit.press("u"), lambda: False)
    expect(lab).not_to_have_attribute("data-pending", "edit")
    assert sitting.python("sorted(action['do'] for action in lab.schedule())") == "['delay', 'duplicate']"


def test_hand_in_says_that_its_check_was_cut_off(sitting):
    page = sitting.page
    page.evaluate(WRITE, [ANSWER, "import time\nanswer = time.sleep(600)"])  # still runs when the connection breaks
    hand_in_button(page).click()
    status = page.locator("dialog.dslab-hand-in").get_by_role("status")
    expect(status).to_contain_text("Checking")
    sitting.proxy.cut()
    expect(status).to_contain_text("the connection was lost")
