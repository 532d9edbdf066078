"""Runs the notebooks of a published site in a browser without a network, and counts their cells.

    python -m tests.lite.every_notebook SITE [--firefox] [00 02 clocks ...]

Each notebook runs twice. As it is given out, no cell may show an error, and each must say what CPython saved in it.
With the model answers, every check must say "right" or point elsewhere, and then each first wrong answer must fail.
"""

import argparse
import json
import sys
import tempfile
from collections import Counter
from functools import partial
from pathlib import Path

from playwright.sync_api import sync_playwright

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.authoring.source import read_source
from dslab.commands.ready import _WITH_BUTTONS
from dslab.grading.reading import regions
from dslab.publishing.lab.site import FIRST
from tests.lite import firefox
from tests.lite.visit import SCREEN, opened, run, served, text_of, wait_for_python

RUN_ALL = """async (answers) => {
  const { commands, shell: { currentWidget: { content } } } = window.jupyterapp;
  for (const { model } of content.widgets) if (answers[model.id]) model.sharedModel.setSource(answers[model.id]);
  await commands.execute("notebook:expand-all-headings");
  await commands.execute("notebook:run-all-cells");
  return content.model.toJSON().cells.filter((cell) => cell.cell_type === "code");
}"""
# Goes to each cell with a widget, and says whether all its widgets are drawn within half a minute.
DRAWN = """async () => {
  const { content } = window.jupyterapp.shell.currentWidget, found = {};
  for (const [at, { model, node }] of content.widgets.entries()) {
    const outputs = model.toJSON().outputs ?? [];
    const playing = outputs.map(({ metadata }) => metadata?.["image/svg+xml"]).filter((about) => about?.plays);
    const frames = playing.filter(({ recorded }) => recorded).length, views = playing.length - frames;
    if (!playing.length) continue;
    await content.scrollToItem(at);
    node.querySelector(".dc-guess")?.setAttribute("open", "");
    const drawn = () => {
      node.querySelector(".dslab-saved:not(:has(iframe[style]))")?.scrollIntoView();
      const count = (selector) => node.querySelectorAll(selector).length;
      return count(".dslab-lab") >= views && count("iframe[style]") >= frames;
    };
    for (let frame = 0; frame < 300 && !drawn(); frame++) await new Promise((done) => setTimeout(done, 100));
    found[model.id] = drawn();
  }
  return found;
}"""


def reason_of(outputs):
    """Why a cell has pointed elsewhere; "" if it has run."""
    return next(filter(None, (one.get("metadata", {}).get("dslab", {}).get("elsewhere") for one in outputs)), "")


def kind_of(cell):
    reason = reason_of(cell["outputs"])
    return "run" if not reason else "lack a package" if "download" in reason else "point elsewhere"


def first_error(cells):
    """As a list, which is empty if all have run. *Run all* stops at an error."""
    for cell in cells:
        if errors := [one for one in cell["outputs"] if one["output_type"] == "error"]:
            return [f"{cell['id']}: {errors[0]['ename']}: {errors[0]['evalue'][:200]}"]
        if cell["execution_count"] is None:
            return [f"{cell['id']} has not run"]
    return []


def differences(cells, saved):
    """Cards of checks and progress are for a person, so CPython saved other words for them."""
    for cell in cells:
        before, tags = saved[cell["id"]], cell["metadata"].get("tags", ())
        is_card = any(one.get("metadata", {}).get("dslab") for one in cell["outputs"])
        now, then = text_of(cell["outputs"]).split(), text_of(before["outputs"]).split()
        if cell["id"] == "start-ready":     # a person is also told about the host
            then += ("Python runs in your browser, and your work is stored only in this browser. "
                     f"{_WITH_BUTTONS}").split()
        if not is_card and now != then and not any(tag.startswith("nbval-") for tag in tags):
            yield f"{cell['id']} says {' '.join(now)[:300]!r}, and not {' '.join(then)[:300]!r}"


def as_given(page, place, counts):
    cells = page.evaluate(RUN_ALL, {})
    counts.update(f"cells that {kind_of(cell)}" for cell in cells)
    saved = {cell["id"]: cell for cell in json.loads((NOTEBOOKS / place).read_bytes())["cells"]}
    drawn = page.evaluate(DRAWN)
    counts["cells with a drawn lab or chart"] += sum(drawn.values())
    return first_error(cells) or [*differences(cells, saved), *(f"{one}: not drawn" for one in drawn if not drawn[one])]


def with_answers(page, source, counts):
    answers = {cell.name: regions.with_marker(cell.exercise, cell.text) for cell in source.cells
               if cell.is_code("exercise")}
    page.evaluate("() => { document.querySelector('.jp-Notebook').style.display = 'none'; }")  # drawing is slow
    cells = page.evaluate(RUN_ALL, answers)
    if faults := first_error(cells):
        return faults
    for answer in (cell for cell in source.cells if cell.name in answers):
        checks = [cell for cell in cells if cell["metadata"].get("dslab", {}).get("role") == "check"
                  and cell["metadata"]["dslab"]["exercise"] == answer.exercise]
        kind = max(map(kind_of, checks), key=lambda kind: kind != "run")
        counts[f"exercises that {kind}"] += 1
        faults += [f"{cell['id']} says {text_of(cell['outputs'])[:200]!r}" for cell in checks
                   if kind_of(cell) == "run" and ": right" not in text_of(cell["outputs"])]
        if kind == "run":
            wrong = next(cell for cell in source.tagged("mutant") if cell.exercise == answer.exercise)
            run(page, answer.name, regions.with_marker(answer.exercise, wrong.text))
            if not any("not right yet" in text_of(run(page, cell["id"])) for cell in checks):
                faults.append(f"{wrong.name} is not found wrong")
            run(page, answer.name, answers[answer.name])
    return faults


def crash_the_leader(page):
    """With the mouse, in the first notebook. Only Python can say what follows."""
    for selector in (".dslab-node[data-role=leader]", "[role=menuitem][data-verb=crash]"):
        page.click(selector)
    page.wait_for_selector(".dslab-node:not([data-status=up])")


def play(browser, url, path):
    """The counts and the faults of one notebook."""
    place, source, counts, faults = notebook_place(path).as_posix(), read_source(path), Counter(), []
    for answered in (False, True) if source.exercises else (False,):
        with tempfile.TemporaryDirectory() as profile, browser(profile) as page:
            page.goto(f"{url}lab/lab/index.html?path={place}")
            wait_for_python(page)
            faults += with_answers(page, source, counts) if answered else as_given(page, place, counts)
            if place == FIRST and not answered:
                crash_the_leader(page)
    return counts, faults


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("site", type=Path)
    parser.add_argument("names", nargs="*", default=[""], help="the beginnings of notebooks' names")
    parser.add_argument("--firefox", action="store_true")
    options, total, failed = parser.parse_intermixed_args(), Counter(), False
    with served(options.site.resolve()) as server, sync_playwright() as playwright:
        browser = partial(firefox.opened, screen=SCREEN) if options.firefox else partial(opened, playwright)
        for path in (path for path in sources_in() if notebook_place(path).name.startswith(tuple(options.names))):
            counts, faults = play(browser, server.url, path)
            print(f"{notebook_place(path)}: {dict(counts)}", *faults, sep="\n  FAULT ", flush=True)
            total, failed = total + counts, failed or bool(faults)
    print(json.dumps(dict(sorted(total.items()))))
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
