"""A lab in a bare page whose commands reach the Lab of this process: a kernel that is as late as a test wants."""

from __future__ import annotations

import json

from playwright.sync_api import Page

from dslab import Lab
from dslab.widgets import bundle

TRAITS = ("spec", "branches", "cursor", "selection", "prediction", "feedback", "_guide_place")
MODEL = """
const state = window.traits, heard = {}, tell = (name, said) => heard[name]?.forEach((listener) => listener(said));
let changed = {};
window.outbox = [];
window.hear = ([traits, replies]) => {
  const names = Object.keys(traits).filter((name) => JSON.stringify(traits[name]) !== JSON.stringify(state[name]));
  Object.assign(state, traits);
  for (const name of names) tell(`change:${name}`);
  for (const reply of replies) tell("msg:custom", reply);
};
render({ el: document.querySelector("main"), model: {
  get: (name) => state[name], set(name, value) { if (value !== undefined) state[name] = changed[name] = value; },
  on(name, listener) { (heard[name] ??= []).push(listener); }, off() {},
  save_changes() { outbox.push({ traits: changed }); changed = {}; }, send(command) { outbox.push({ command }); },
} });
"""


def _traits(lab: Lab, names: tuple[str, ...]) -> dict:
    chunks = {name: chunk.decode() for name, chunk in lab.chunks.items()}
    return json.loads(json.dumps({"chunks": chunks} | {name: getattr(lab, name) for name in names}))


def show(page: Page, lab: Lab, above: str = "") -> None:
    """Loads the page, or loads it again."""
    page.goto("about:blank")
    page.set_content(f"<!doctype html><html lang=en style='color-scheme: light dark'><title>Lab</title>"
                     f"<style>{bundle.css()}</style><body style='margin: 0'><main>{above}</main>")
    page.evaluate("text => { window.traits = JSON.parse(text); }", json.dumps(_traits(lab, TRAITS)))
    page.add_script_tag(content=bundle.source(bundle.modules_of(lab._parts)) + MODEL, type="module")
    page.wait_for_selector(".dslab-lab")


def answer(page: Page, lab: Lab) -> None:
    """Lets Python deal with all that the page has sent so far."""
    replies: list[dict] = []
    lab.send = lambda content, buffers=None: replies.append(content)
    for sent in json.loads(page.evaluate("JSON.stringify(outbox.splice(0))")):
        if "traits" in sent:
            lab.set_state(sent["traits"])
        else:
            lab._receive(lab, sent["command"], [])
    traits = _traits(lab, ("spec", "branches", "cursor", "feedback"))
    page.evaluate("text => hear(JSON.parse(text))", json.dumps([traits, replies]))
