"""Prepares a trial of whether the stage alone shows why a run fails.

    python -m tests.faults.blind_reading draw RUNS.json SEED > TRACES.txt
    python -m tests.faults.blind_reading shoot RUNS.json FOLDER [CHECKOUT]

`draw` takes broken variants at random, and lets `find_failure` find and shorten a run of each. A run counts if it
breaks a safety property and has an action, since the run without any is not new. The search turns nobody into a
traitor, so PBFT also gets random lies as cases. Each run's bug, steps and events are printed.

`shoot` opens each run as the search does, and saves only its stage, as 01.png and so on, beside purposes.txt.
Another CHECKOUT needs its own .venv, and must reproduce each run's digest.

Write the key from TRACES.txt before you look at a picture, and discard no run. Give each reader one FOLDER and
nothing else, and ask which message or fault caused each failure. After a change to the stage, take a new seed.
"""

import json
import os
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from random import Random
from typing import NamedTuple

from playwright.sync_api import sync_playwright

from dslab import Case, at, find_failure, simulate
from dslab.protocols.offers import offer
from tests.browser.beside_python import show
from tests.browser.conftest import CHROMIUM, FLAGS
from tests.readme_picture import DRAWN

NOTEBOOK = {"width": 934, "height": 523}  # what JupyterLab leaves of 1366 x 650
ATTEMPTS = 40  # searches for each protocol
EVENTS = 40_000  # for each search
FRESH_READS = "A read returns the latest acknowledged write, or a newer one."


class Protocol(NamedTuple):
    runs: int
    sizes: tuple[int, ...]
    purpose: str
    more_bugs: tuple[str | dict[str, int], ...] = ()  # beyond the offer's variants: a server's class, or settings


PROTOCOLS = {
    "paxos": Protocol(
        3,
        (3, 4),
        "Paxos lets servers agree on a value. Only one value is ever chosen.",
        ("Hasty", "Forgetful", "Silent"),
    ),
    "pbft": Protocol(
        3,
        (4, 5),
        "PBFT orders requests although a server may be faulty. Correct servers give each number to the same request, "
        "and clients accept only true results.",
        ("HalfQuorum", "CountsVoices"),
    ),
    "two_phase_commit": Protocol(2, (3, 4), "Two-phase commit ends a transaction. Nobody commits if another aborts."),
    "quorum": Protocol(
        3,
        (3,),
        f"A quorum store replicates values. {FRESH_READS} A later write gets a newer version, and "
        "an acknowledged write stays stored.",
        ({"R": 1, "W": 1}, {"R": 1, "W": 2}, {"R": 2, "W": 1}),
    ),
    "raft": Protocol(
        2, (3, 4), "Raft replicates a log. A term has at most one leader, and no committed entry is lost or changed."
    ),
    "causal_delivery": Protocol(
        2, (3, 4), "A causal chat shows a message as soon as all that its author had seen is shown, and never earlier."
    ),
    "primary_backup": Protocol(
        1, (3,), f"A primary and its backup store values. The backup has all that the primary has done. {FRESH_READS}"
    ),
    "chain": Protocol(
        1, (3,), f"A chain of servers acts as one store. All have each acknowledged write. {FRESH_READS}"
    ),
    "dynamo": Protocol(1, (3,), "Dynamo replicates a shopping cart. No item that was added is lost."),
    "total_order": Protocol(1, (3, 4), "Total-order multicast spreads updates. All servers apply them in one order."),
    "crdt": Protocol(1, (3,), "A replicated counter counts each update once. Replicas with the same updates agree."),
}


def build(protocol, nodes, bug):
    """Returns the broken system, and its bug in words."""
    offered = offer(protocol)
    if isinstance(bug, dict):
        return offered.system(nodes, settings=bug, clients=2), "Unsafe settings"
    if bug in offered.variants:
        return offered.system(nodes, bug, clients=2), offered.variants[bug].title
    server = getattr(import_module(f"dslab.protocols.{protocol}.variants"), bug)
    return offered.build(nodes, server=server, clients=2), server.__doc__


def random_lie(random, system):
    """Returns a case of PBFT in which one server lies about a request or a result."""
    liar = random.choice(system.servers)
    commands = {client: f"{key}={random.randint(3, 9)}" for client, key in zip(system.clients, "ab", strict=True)}
    client = random.choice(system.clients)
    request = {"client": client, "number": 1, "command": commands[client], "digest": f"{client}.1 {commands[client]}"}
    deceived = random.sample([server for server in system.servers if server != liar], random.randint(1, 2))
    lies = [
        {"behaviour": "equivocate", "fields": request, "to": sorted(deceived)},
        {"behaviour": "corrupt", "fields": {"result": str(random.randint(10, 99))}},
    ]
    schedule = [at(1, "turn_traitor", node=liar, **random.choice(lies))]
    for client, command in commands.items():
        schedule.append(at(random.randint(5, 25), "request", command=command, client=client, to="n1"))
    schedule.sort(key=lambda action: action["at"])
    return Case("lie", "", schedule, 400, len(system.servers), len(system.clients), random.randrange(10_000))


def failing_runs(protocol, random):
    """Yields runs, each with its search's result. Every bug is tried before one is tried again."""
    bugs = [*offer(protocol).variants, *PROTOCOLS[protocol].more_bugs]
    random.shuffle(bugs)
    for attempt in range(ATTEMPTS):
        nodes, bug = random.choice(PROTOCOLS[protocol].sizes), bugs[attempt % len(bugs)]
        system, words = build(protocol, nodes, bug)
        lies = [random_lie(random, system) for _ in range(40)] if protocol == "pbft" else []
        seed = random.randrange(10_000)
        found = find_failure(system, seed=seed, cases=lies, events=EVENTS, shorten=False, progress=False)
        if found.result != "violated" or found.verdict.name not in [prop.__name__ for prop in found.system.always]:
            continue
        found = find_failure(system, runs=0, cases=[found.case], progress=False)
        if found.case.schedule:
            yield (
                {"protocol": protocol, "nodes": nodes, "bug": bug, "words": words, "case": found.case._asdict()},
                found,
            )
    sys.exit(f"{ATTEMPTS} searches found too few runs of {protocol}; raise ATTEMPTS or EVENTS")


def trace_of(found):
    return simulate(found.system, seed=found.case.seed, schedule=found.case.schedule, until=found.case.until)


def print_events(trace, last):
    for event in trace.events[: last + 1]:
        what = event.detail or ""
        if event.message is not None:
            m = trace.messages[event.message]
            what = f"{m.source}>{m.target} {'FORGED ' if m.forged else ''}{m.type} {list(m.fields.values())} {what}"
        if event.kind not in ("start", "write"):
            print(f"  {event.time_us / 1000:.0f} {event.kind} {event.node or ''} {what}")


def draw(file, seed):
    drawn = []
    for name, protocol in PROTOCOLS.items():
        runs = failing_runs(name, Random(f"{seed}/{name}"))
        drawn += [next(runs) for _ in range(protocol.runs)]
    Random(seed).shuffle(drawn)
    for number, (run, found) in enumerate(drawn, 1):
        trace = trace_of(found)
        run["digest"] = trace.digest()
        print(f"\n## {number:02} {run['protocol']}, size {run['nodes']}, {run['bug']}: {run['words']}\n{found.text}")
        print_events(trace, found.verdict.event)
    file.write_text(json.dumps([run for run, _ in drawn], indent=1), "utf-8")


def shoot(file, folder):
    folder.mkdir(parents=True, exist_ok=True)
    purposes = []
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=FLAGS)
        page = browser.new_page(viewport=NOTEBOOK, device_scale_factor=2)
        page.on("pageerror", lambda error: print(f"ERROR IN THE PAGE: {error}"))
        for number, run in enumerate(json.loads(file.read_text("utf-8")), 1):
            system, _ = build(run["protocol"], run["nodes"], run["bug"])
            found = find_failure(system, runs=0, cases=[Case(**run["case"])], shorten=False, progress=False)
            assert trace_of(found).digest() == run["digest"], f"run {number} differs in this checkout"
            show(page, found.lab())
            page.evaluate(DRAWN)
            name = f"{number:02}.png"
            page.locator(".ds-stage-area").screenshot(path=folder / name, animations="disabled")
            shown = page.locator(".dslab-lab").get_attribute("data-event")
            print(f"{name} shows event {shown}; the property breaks at event {found.verdict.event}")
            purposes.append(f"{name}: {PROTOCOLS[run['protocol']].purpose}\n")
    (folder / "purposes.txt").write_text("".join(purposes), "utf-8")


def shoot_in(checkout, file, folder):
    """Runs this script with another checkout's package and test helpers."""
    command = [checkout / ".venv/bin/python", "-P", __file__, "shoot", file, folder]
    subprocess.run(command, env=os.environ | {"PYTHONPATH": str(checkout)}, check=True)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["draw", file, seed]:
            draw(Path(file), int(seed))
        case ["shoot", file, folder]:
            shoot(Path(file), Path(folder))
        case ["shoot", file, folder, checkout]:
            shoot_in(Path(checkout).resolve(), file, folder)
        case _:
            sys.exit(__doc__)
