"""A first visit to a published site: what it downloads, and the browser's CPU seconds until the first lab answers.

    python -m tests.benchmarks.browser_start SITE

The lab has answered when Python has crashed the leader that was clicked. The peer is an empty page in the same browser.
"""

import gzip
import json
import statistics
import sys
import tempfile
import time
from pathlib import Path

import psutil
from playwright.sync_api import sync_playwright

from tests.lite.every_notebook import crash_the_leader
from tests.lite.visit import opened, served

ROUNDS = 5


def seconds():
    """Of the browser's processes that are alive. The first child is Playwright's driver."""
    return sum(sum(one.cpu_times()[:2]) for one in psutil.Process().children()[0].children(recursive=True))


def visit(playwright, server):
    server.sent.clear()
    with tempfile.TemporaryDirectory() as profile, opened(playwright, profile) as page:
        empty, began = seconds(), time.monotonic()
        page.goto(f"{server.url}lab/")
        crash_the_leader(page)
        found = {"cpu_empty_page": empty, "cpu_until_the_lab_answers": seconds() - empty,
                 "wall_until_the_lab_answers": time.monotonic() - began}
    return found | downloaded(server)


def downloaded(server):
    files = [Path(name).read_bytes() for name in server.sent if name]
    return {"requests": len(files), "mb": sum(map(len, files)) / 1e6,
            "mb_with_gzip": sum(len(gzip.compress(data, 6)) for data in files) / 1e6}


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1], "index.html").is_file():
        sys.exit("This benchmark needs a site's folder as its argument. dslab/docs/publishing.md says how to make one.")
    with served(Path(sys.argv[1]).resolve()) as server, sync_playwright() as playwright:
        visits = [visit(playwright, server) for _ in range(ROUNDS)]
    print(json.dumps({name: round(statistics.median(one[name] for one in visits), 1) for name in visits[0]}))
