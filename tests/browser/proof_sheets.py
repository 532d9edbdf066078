"""Contact sheets of the proofs at their first false line, in the room that JupyterLab has at 1366 x 650.

    python -m tests.browser.proof_sheets FOLDER [--all] [--dark] [PART ...]

It needs no kernel and no build. It takes the switch that a part's cell names, or all, and prints what is amiss.
"""

import argparse
import contextlib
import io
import json
import re
from pathlib import Path
from unittest.mock import patch

from PIL import Image
from playwright.sync_api import Page, sync_playwright

from dslab.authoring.outline import notes_data
from dslab.authoring.parts import parts_in
from dslab.widgets import bundle, without
from dslab.widgets.branches import MAIN
from tests.browser.conftest import CHROMIUM, FLAGS

WIDTH, HEIGHT = 935, 529
CALL = re.compile(r'show_without\(([\w.]+), "(\w+)"')
AMISS = """(height) => {
  const root = document.querySelector('.dslab-proof'), text = root.querySelector('.ds-proof-lines');
  const line = text.querySelector('.is-false'), raw = text.textContent.match(/[$`]|\\\\\\w\\w+|\\*\\*/g);
  const about = root.querySelector('.ds-proof-about');
  return [root.offsetHeight > height && `${root.offsetHeight} px high`, raw && `not rendered: ${raw}`,
    [...root.querySelectorAll('.ds-transport')].some(row => row.scrollWidth > row.clientWidth) && 'controls are cut',
    ...[...root.querySelectorAll('.ds-switch-face')].map(
      face => face.scrollWidth > face.clientWidth && `${face.textContent} is cut`),
    about.scrollHeight > about.clientHeight && 'the chosen switch is cut',
    !line && 'no red line', line?.offsetHeight > text.clientHeight && 'the red line is cut',
    text.querySelectorAll(`[data-line="${line?.dataset.line}"]`).length > 1 && `${line.dataset.line} is ambiguous`];
}"""

# The texts whose type is smaller than 11 px on the screen, and the tables that are cut at the side.
CRAMPED = """() => {
  const shown = [...document.querySelectorAll('.dslab-proof :not(.ds-vh, .ds-vh *)')].filter(
    el => el.checkVisibility({ visibilityProperty: true }));
  const hasText = el => [...el.childNodes].some(node => node.nodeType === Node.TEXT_NODE && node.data.trim());
  const scale = ({ a, b } = { a: 1, b: 0 }) => Math.hypot(a, b);
  const size = el => (parseFloat(getComputedStyle(el).fontSize) * scale(el.getScreenCTM?.())).toFixed(1);
  return [...shown.filter(el => hasText(el) && size(el) < 11).map(el => `${el.textContent} has ${size(el)} px`),
    ...shown.filter(el => el.matches('.ds-inset-scroll, .ds-lane-stage') && el.scrollWidth > el.clientWidth + 1).map(
      el => `${el.className} lacks ${el.scrollWidth - el.clientWidth} px`)];
}"""


def page_of(part, proof, label):
    """The exported page of the run, with the proof around it."""
    with patch.object(without, "display") as display, contextlib.redirect_stdout(io.StringIO()):
        without.show_without(proof, label)._ipython_display_()
    text, run = display.call_args.args[0].children
    if hasattr(run, "seek"):
        run.seek(run.trace().events[text.run["failures"][MAIN][0]["at"]].time_us / 1000)
    state = json.dumps({"notes": text.notes | notes_data(part), "wish": text.wish, "run": text.run})
    around = (f'<style>{without.STYLE} body {{ padding: 0 }} h1, .note {{ display: none }}</style>'
              f'<div class="jp-Notebook" style="height: {HEIGHT}px"><div class="dslab-proof"><div id="text"></div>'
              f'<div id="dslab-lab"></div></div></div><script type="module">'
              f'{bundle.source(bundle.with_imports(["proofwidget"]), "renderProof")} const state = {state};'
              'renderProof({ el: window.text, model: { get: (name) => state[name], set() {}, on() {} } });</script>')
    return run.export_html().replace('<div id="dslab-lab"></div>', around)


def find_misfits(page: Page) -> list[str]:
    """Returns a remark on each thing that is cut, too small or missing in the proof on this page."""
    return list(filter(None, [*page.evaluate(AMISS, HEIGHT), *page.evaluate(CRAMPED)]))


def pictures(page, part, every):
    code = [cell.text for cell in part.cells if cell.kind == "code"]
    for name, first in CALL.findall("\n".join(code)):
        names = {}
        with contextlib.redirect_stdout(io.StringIO()):
            exec(code[0], names)
        proof = eval(name, names)
        for label in proof.without if every else [first]:
            page.goto("about:blank")
            page.set_content(page_of(part, proof, label))
            page.wait_for_selector(".ds-proof-status")
            for track in page.locator(".ds-chart-track:visible").all():
                track.press("End")
            yield Image.open(io.BytesIO(page.screenshot()))
            print(part.number, label, "; ".join(find_misfits(page)), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("parts", nargs="*")
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--dark", action="store_true")
    given = parser.parse_intermixed_args()
    given.folder.mkdir(parents=True, exist_ok=True)
    parts = [part for part in parts_in() if not given.parts or part.number in given.parts]
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS)
        page = browser.new_page(viewport={"width": WIDTH, "height": HEIGHT}, bypass_csp=True,
                                color_scheme="dark" if given.dark else "light")
        page.mouse.move(WIDTH - 1, HEIGHT - 1)
        for count, picture in enumerate(picture for part in parts for picture in pictures(page, part, given.all)):
            number, place = divmod(count, 6)
            if place == 0:
                sheet = Image.new("RGB", (2 * WIDTH + 10, 3 * HEIGHT + 20), "grey")
            sheet.paste(picture, (place % 2 * (WIDTH + 10), place // 2 * (HEIGHT + 10)))
            sheet.save(given.folder / f"proofs-{number + 1}.png", compress_level=1)


if __name__ == "__main__":
    main()
