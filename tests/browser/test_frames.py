"""Widgets in a frame that behaves as VS Code's or Colab's: its window hears keys, and it is higher than the screen."""

import base64
import json
from functools import cache

import pytest
from playwright.sync_api import expect

from dslab import HistoryChart, Lab, raft
from dslab.check.consistency.history import Operation
from dslab.widgets.progress.verdicts import open_card

from .acts import open_menu

OUTPUTS = """<!doctype html><style>:root { --jp-layout-color0: white; --jp-ui-font-color0: black }
.cell-output-ipywidget-background { background: white !important }</style>
<p id=other>Another output</p><div tabindex=0 class=cell-output-ipywidget-background><div id=widget></div></div>
<script>heard = []; addEventListener("keydown", ({ key, location }) => location || heard.push(key))</script>"""
HOSTS = {
    "vscode": "parent = window; document.body.className = document.body.dataset.vscodeThemeKind = 'vscode-light'",
    "colab": "document.documentElement.setAttribute('theme', 'light')",
    "jupyterlab": "document.head.id = 'jupyter-config-data'",
}
DARKEN = {
    "vscode": "document.body.className = 'vscode-dark'",
    "colab": "document.documentElement.setAttribute('theme', 'dark')",
}
DRAW = """async (text) => {
  const state = JSON.parse(text, (_, v) => v?.bytes ? Uint8Array.from(atob(v.bytes), c => c.charCodeAt(0)) : v);
  const loader = await import(URL.createObjectURL(new Blob([state._esm], { type: "text/javascript" })));
  const model = { get: (name) => state[name], set() {}, on() {}, off() {}, save_changes() {}, send() {} };
  await loader.default.render({ model, el: document.getElementById("widget") });
}"""


@cache
def state_of(kind):
    write = Operation("c1", "write", "x", "1", None, 0, 4)
    widget = Lab(raft.cluster(3), until=20) if kind == "lab" else HistoryChart([write])
    widget._common_missed = True
    return json.dumps(widget.get_state(), default=lambda data: {"bytes": base64.b64encode(data).decode()})


def framed(page, host, kind="lab"):
    page.set_content("<iframe style='width: 1200px; height: 1500px'></iframe>")
    frame = page.frames[1]
    frame.set_content(OUTPUTS + open_card("Not checked", "Write your answer.", ["A hint."]))
    frame.evaluate(HOSTS[host])
    frame.evaluate(DRAW, state_of(kind))
    return frame


def heard(frame, *keys):
    """Presses the keys, and returns those that have reached the host."""
    for key in keys:
        frame.page.keyboard.press(key)
    return frame.evaluate("heard.splice(0)")


def test_only_the_hosts_commands_leave_a_lab_or_card(page):
    frame = framed(page, "vscode")
    harmful = ("Delete", "Shift+Delete", "Meta+Backspace", "a", "z")
    expect(open_menu(frame, "n1")).to_be_visible()
    assert heard(frame, *harmful, "Escape", *harmful) == []
    open_menu(frame, "n2").locator("[data-verb=crash]").click()
    assert heard(frame, *harmful) == []
    frame.evaluate("document.activeElement.blur()")
    assert heard(frame, *harmful) == []
    frame.locator(".dslab-lab").focus()
    assert heard(frame, "Control+s", "Shift+Enter", "F2") == ["s", "Enter", "F2"]
    assert heard(frame, "Escape", "Escape", "Escape", "a")[-1] == "a"
    frame.get_by_text("Not checked").click()
    assert heard(frame, *harmful) == []
    frame.click("#other")
    assert heard(frame, "Delete") == ["Delete"]


@pytest.mark.parametrize(("host", "kind"), [("vscode", "lab"), ("colab", "lab"), ("jupyterlab", "history")])
def test_only_a_frame_that_is_seen_as_a_window_can_be_filled(page, host, kind):
    frame, offers = framed(page, host, kind), int(host == "jupyterlab")
    frame.get_by_role("button", name="Menu").click()
    expect(frame.get_by_role("menu", name="Menu")).to_be_visible()
    for name in ("Presenter mode", "Fill the window"):
        expect(frame.get_by_role("menuitem", name=name)).to_have_count(offers)
    assert heard(frame, "Escape", "w") == []
    expect(frame.locator(".is-filling, .is-presenting")).to_have_count(offers)


def test_a_history_shows_no_empty_menu(page):
    frame = framed(page, "colab", "history")
    frame.locator(".dslab-history").click()
    assert heard(frame, "w", "Delete") == []
    expect(frame.get_by_role("button", name="Menu")).to_have_count(0)


@pytest.mark.parametrize("host", DARKEN)
def test_labs_and_cards_follow_a_switch_of_the_theme(page, host):
    page.emulate_media(color_scheme="dark")
    frame = framed(page, host)
    expect(frame.locator(".dslab-lab")).to_contain_class("light")
    frame.evaluate(DARKEN[host])
    expect(frame.locator(".dslab-lab")).to_contain_class("dark")
    for name in (".dslab-lab", ".dslab-card"):
        expect(frame.locator(name)).to_have_css("background-color", "rgb(17, 19, 23)")
    expect(frame.locator(".cell-output-ipywidget-background")).to_have_css("background-color", "rgba(0, 0, 0, 0)")


def test_a_lab_fits_between_the_bars_of_a_low_vs_code_window(page):
    frame = framed(page, "vscode")
    frame.evaluate("outerHeight = 650; dispatchEvent(new Event('resize'))")
    frame.wait_for_function("document.querySelector('.dslab-lab').offsetHeight <= 510")  # measured in VS Code
