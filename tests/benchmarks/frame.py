"""The CPU time of one frame of a playing lab, here and in an earlier commit: prints one JSON object with the ratios.

Raft runs on 5 and on 30 servers, through an election, a request and a partition. Each checkout exports its lab as a
page. One Chromium plays the pages in turns, with the same steps of simulated time, and the CPU time of all its
processes counts: script, layout and painting. Reported, not asserted.
In the same way, this checkout plays two-phase commit and a duel of Paxos on lanes and on islands.

Run: python tests/benchmarks/frame.py [--against COMMIT] [--calm]
With --calm, this checkout plays Raft in a lab that hides its details, as a lesson's labs do.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Browser, sync_playwright
from turns import ROOT, unpack

SIZES = (5, 30)
FRAMES = 240
EXPORT = """
import sys
from dslab import Lab, at, raft
schedule = [at(260, "request", command="x=1"), at(330, "partition", groups=[["n1", "n3"]])]
options = {"details": False} if sys.argv[3] == "calm" else {}
lab = Lab(raft.cluster(int(sys.argv[1])), schedule=schedule, start=150, until=900, speed=0.1, **options)
lab.export_html(sys.argv[2])
"""
LABS_ON_LANES = {
    "two-phase commit": "transfer.bank(), start=18, until=200, speed=0.008",
    "Paxos duel": "paxos.cases.stage(), schedule=paxos.cases.duel(10).schedule, start=100, until=400, speed=0.02",
}
EXPORT_PICTURE = """
import sys
from dslab import Lab, paxos, transfer
Lab({arguments}, picture=sys.argv[1]).export_html(sys.argv[2])
"""
# Every frame seems to take a sixtieth of a second, so a slow machine draws the same pictures as a fast one.
STEADY_CLOCK = """
let frames = 0;
const ask = requestAnimationFrame.bind(window);
performance.now = () => (frames * 1000) / 60;
window.requestAnimationFrame = (draw) => ask(() => draw(performance.now()));
window.playFrames = async (count) => {
  for (const last = frames + count; frames < last; frames++) await new Promise(ask);
  return Number(document.querySelector(".dslab-lab").dataset.event);
};
"""


def cpu_seconds(browser: Browser) -> float:
    """What all processes of the browser have used so far."""
    processes = browser.new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]
    return sum(process["cpuTime"] for process in processes)


def play(browser: Browser, file: Path) -> tuple[float, int]:
    """The CPU milliseconds of a frame of this page, and the event that it reached."""
    page = browser.new_page(viewport={"width": 934, "height": 650})
    page.add_init_script(STEADY_CLOCK)
    page.goto(file.as_uri())
    page.locator("[data-control=play]").press("Enter")
    page.evaluate("playFrames(10)")
    before = cpu_seconds(browser)
    event = page.evaluate(f"playFrames({FRAMES})")
    spent = cpu_seconds(browser) - before
    page.close()
    return 1000 * spent / FRAMES, event


def compare(
    browser: Browser, roots: list[Path], servers: int, rounds: int, folder: Path, *, calm: bool
) -> dict[str, object]:
    """The figures for one size of cluster; the first of `roots` is this checkout."""
    files = [folder / f"{servers}-{i}.html" for i in range(len(roots))]
    # An earlier commit may have no calm labs, so it always plays a bare one.
    kinds = ["calm" if calm else "bare", "bare"]
    for root, file, kind in zip(roots, files, kinds, strict=True):
        call = [sys.executable, "-c", EXPORT, str(servers), str(file), kind]
        subprocess.run(call, cwd=root, env=os.environ | {"PYTHONPATH": str(root)}, check=True)
    return play_in_turns(browser, files, rounds, "earlier_ms")


def compare_pictures(browser: Browser, arguments: str, rounds: int, folder: Path) -> dict[str, object]:
    """The figures for the lab with these arguments on lanes, beside the same lab on islands."""
    files = [folder / "Lanes.html", folder / "Cluster.html"]
    for file in files:
        call = [sys.executable, "-c", EXPORT_PICTURE.format(arguments=arguments), file.stem, str(file)]
        subprocess.run(call, cwd=ROOT, check=True)
    return play_in_turns(browser, files, rounds, "islands_ms")


def play_in_turns(browser: Browser, files: list[Path], rounds: int, peer: str) -> dict[str, object]:
    """The medians of two pages and their ratio; `peer` names the figure of the second."""
    played = [[play(browser, file) for file in files] for _ in range(rounds)]
    now, then = (statistics.median(ms for ms, _ in runs) for runs in zip(*played, strict=True))
    events = [event for _, event in played[0]]
    return {"ms": round(now, 2), peer: round(then, 2), "ratio": round(now / then, 2), "events": events}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--against", default="d183a06", metavar="COMMIT", help="or a checkout (default: %(default)s)")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--calm", action="store_true", help="play Raft with details=False in this checkout")
    options = parser.parse_args()
    chromium = shutil.which("chromium") or shutil.which("chromium-browser")
    if chromium is None:
        sys.exit("No Chromium found; install it (Debian: apt-get install chromium) and run this again.")
    with tempfile.TemporaryDirectory() as folder, sync_playwright() as playwright:
        roots = [ROOT, Path(unpack(options.against, folder))]
        browser = playwright.chromium.launch(executable_path=chromium, args=["--no-sandbox", "--disable-gpu"])
        found = {
            f"{size} servers": compare(browser, roots, size, options.rounds, Path(folder), calm=options.calm)
            for size in SIZES
        }
        for name, arguments in LABS_ON_LANES.items():
            found[f"lanes, {name}"] = compare_pictures(browser, arguments, options.rounds, Path(folder))
        browser.close()
    print(json.dumps({"against": options.against, **found}))


if __name__ == "__main__":
    main()
