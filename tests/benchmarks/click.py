"""The CPU time of a click in a small lab, here and in an earlier commit: prints the ratio for each protocol.

Each lab has a few requests. A click crashes a server, through the handler of the browser's commands, and is undone.
The two checkouts take turns click by click, so a busy machine slows both alike. A ratio should be at most 1.2.
With `--against Cluster`, a lab on lanes takes turns with the same lab on the cluster. Since a picture costs time on
both sides, the action is then made in Chromium, and counts until it is drawn. That ratio should be at most 1.3.
With `--against Raft`, the labs of ZooKeeper, Kafka and the load balancer take turns with Raft's in the same way.
Those ratios should be at most 2.
Reported, not asserted.

Run: python tests/benchmarks/click.py [PROTOCOL ...] [--against COMMIT]
"""

import argparse
import json
import os
import sys
import tempfile
from functools import partial
from importlib import import_module
from statistics import median
from subprocess import PIPE, Popen

from turns import ROOT, timed, unpack

CLICKS = 40
COMMANDS = {
    "raft": "x={}",
    "multi_paxos": "x={}",
    "pbft": "x={}",
    "chain": "x={}",
    "quorum": "x={}",
    "dynamo": "x={}",
    "chord": "x={}",
    "paxos": "v{}",
    "ring": None,
    "swim": None,
    "echo": "hello {}",
    "two_phase_commit": None,
}
ON_LANES = ("paxos", "quorum", "two_phase_commit", "raft")
SCENES = ("balancing", "zookeeper.holder", "zookeeper.herd", "kafka.keys", "kafka.group", "kafka.leader")
CLICKS_IN_BROWSER = 12
CRASH = """name => {
  const node = document.querySelector(`.dslab-node[data-node=${name}]`);
  node.focus();
  node.dispatchEvent(new KeyboardEvent("keydown", { key: "k", bubbles: true }));
  return outbox.splice(outbox.findIndex((sent) => sent.command?.do === "act"), 1)[0].command;
}"""
# Waits for one frame, and pauses the lab if it plays on.
DRAWN = """async () => {
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  document.querySelector("[data-playing=true] [data-control=play]")?.click();
}"""


def open_lab(protocol, **options):
    from dslab import Lab, at

    system, command = import_module(f"dslab.protocols.{protocol}").cluster(), COMMANDS[protocol]
    requests = [at(400 * k, "request", command=command.format(k)) for k in range(1, 6) if command]
    return Lab(system, seed=7, schedule=requests, **options)


def serve(protocol):
    """Clicks at each time that it reads, and prints the CPU seconds."""
    lab, replies = open_lab(protocol), []
    if lab.spec.get("picture") == "Lanes":  # an earlier commit may have none
        lab = open_lab(protocol, picture="Cluster")
    lab.send = replies.append
    crash = {"id": 1, "do": "act", "branch": "A", "verb": "crash", "args": {"node": lab.spec["servers"][-1]}}
    for line in sys.stdin:
        seconds, _ = timed(partial(lab._receive, lab, crash | {"at_us": int(line), "seen_us": 1_000_000}, []))
        lab._receive(lab, {"id": 2, "do": "undo"}, [])
        assert all(reply["ok"] for reply in replies), replies
        print(seconds, flush=True)


def start(protocol, root):
    call = [sys.executable, __file__, "--serve", protocol]
    return Popen(call, stdin=PIPE, stdout=PIPE, text=True, env=os.environ | {"PYTHONPATH": str(root)})


def click(process, us):
    print(us, file=process.stdin, flush=True)
    return float(process.stdout.readline())


def compare(protocol, earlier):
    times = [500_000 + 1_000 * k for k in range(CLICKS)]  # all different, since a lab keeps its runs
    with start(protocol, ROOT) as ours, start(protocol, earlier) as theirs:
        pairs = [(click(ours, us), click(theirs, us)) for us in times]
    ms, ratio = 1000 * median(now for now, _ in pairs), median(now / then for now, then in pairs)
    print(f"{protocol}: {ms:.1f} ms, ratio {ratio:.2f}", flush=True)


def click_in_browser(page, lab, ms):
    """Crashes a server, unforeseen. Returns the CPU seconds of Python and of the page's main thread."""
    from tests.browser.beside_python import answer

    def page_seconds():
        return next(m["value"] for m in meter.send("Performance.getMetrics")["metrics"] if m["name"] == "ThreadTime")

    def serve_click():
        lab._receive(lab, command, [])
        traits = {name: getattr(lab, name) for name in ("branches", "chunks", "cursor")}
        return json.dumps([traits, replies], default=bytes.decode)

    lab.cursor = lab.cursor | {"stamp": lab.cursor["stamp"] + 100}  # later than the moves that the page has not told
    lab.seek(ms)
    answer(page, lab)
    page.evaluate(DRAWN)
    meter, replies = page.context.new_cdp_session(page), []
    meter.send("Performance.enable")
    lab.send = replies.append
    *_, server = (node for node in lab.spec["servers"] if node not in lab.spec.get("services", ()))
    before = page_seconds()
    command = page.evaluate(CRASH, server)
    assert command["at_us"] == 1000 * ms  # a new time, since a lab keeps its runs
    python, text = timed(serve_click)
    page.evaluate(f"text => {{ hear(JSON.parse(text)); return ({DRAWN})(); }}", text)
    drawing = page_seconds() - before
    assert replies[-1]["ok"] and page.locator(f".dslab-node[data-node={server}][data-status=crashed]").count(), replies
    lab.undo()
    return python, drawing


def lanes_and_cluster(protocol):
    return [open_lab(protocol, picture=picture, start=1_000) for picture in ("Lanes", "Cluster")]


def scene_and_raft(name):
    """Opens a scene such as "zookeeper.herd" as its lesson does, and Raft's lab."""
    from dslab import Lab
    from dslab.protocols import balancing

    if name == "balancing":
        scene = {"system": balancing.website.cluster()}
    else:
        protocol, function = name.split(".")
        scene = getattr(import_module(f"dslab.protocols.{protocol}.scenes"), function)()
    return [Lab(**scene | {"start": 1_000}), open_lab("raft", start=1_000)]


def compare_in_browser(protocols, open_pair):
    sys.path.insert(0, str(ROOT))
    from playwright.sync_api import sync_playwright

    from tests.browser.beside_python import show
    from tests.browser.conftest import CHROMIUM, FLAGS

    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS) as browser:
        pages = [browser.new_page(viewport={"width": 934, "height": 650}) for _ in range(2)]
        for protocol in protocols:
            labs = open_pair(protocol)
            for page, lab in zip(pages, labs):
                show(page, lab)
            pairs = [
                [click_in_browser(page, lab, 500 + k) for page, lab in zip(pages, labs)]
                for k in range(CLICKS_IN_BROWSER)
            ]
            ms = 1000 * median(sum(ours) for ours, _ in pairs)
            ratio = median(sum(ours) / sum(peer) for ours, peer in pairs)
            in_python = median(ours[0] / peer[0] for ours, peer in pairs)
            print(f"{protocol}: {ms:.1f} ms, ratio {ratio:.2f} (Python alone: {in_python:.2f})", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("protocols", nargs="*", help=", ".join(COMMANDS))
    parser.add_argument("--against", default="d183a06", metavar="COMMIT", help="or a checkout (default: %(default)s)")
    parser.add_argument("--serve", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.serve:
        serve(options.serve)
        return
    if hasattr(os, "sched_setaffinity"):  # cores differ in speed
        os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    if options.against == "Cluster":
        compare_in_browser(options.protocols or ON_LANES, lanes_and_cluster)
        return
    if options.against == "Raft":
        compare_in_browser(options.protocols or SCENES, scene_and_raft)
        return
    with tempfile.TemporaryDirectory() as folder:
        earlier = unpack(options.against, folder)
        for protocol in options.protocols or COMMANDS:
            compare(protocol, earlier)


if __name__ == "__main__":
    main()
