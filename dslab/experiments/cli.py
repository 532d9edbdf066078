"""`python -m dslab experiment NAME`: measures what a paper measured, beside the paper's numbers."""

from __future__ import annotations

import argparse
import io
import json
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from dslab.common.arguments import Parser, whole_number
from dslab.common.outputs import OutputError, check_file, marked, write_file

from . import registry_cli
from .election_figures import RANGES, plot_elections, range_text, table, usual_trials
from .raft_elections import Elections, FreshTimers, LeaderCrash, Setup, measure

RECOMMENDED = (150, 300)  # ms, Raft paper section 9.3
LONGEST_TIMEOUT = 60_000  # ms
OURS = marked(b"\x89PNG", b"Software\0dslab")  # a picture that this command has drawn


def timeouts(text: str) -> tuple[float, float]:
    """A range of election timeouts, such as 150-300."""
    try:
        low, high = (float(part) for part in text.split("-"))
    except ValueError:
        low = high = 0.0
    if not 1 <= low <= high <= LONGEST_TIMEOUT:
        accepted = f"a LOW-HIGH range between 1 and {LONGEST_TIMEOUT:,} ms, such as 150-300"
        raise argparse.ArgumentTypeError(f"{text!r} is not {accepted}")
    return (int(low) if low.is_integer() else low, int(high) if high.is_integer() else high)


def build_parser() -> Parser:
    """The parser of all experiments."""
    parser = Parser(prog="python -m dslab experiment", description="Reproduce a measurement from a paper.")
    experiments = parser.add_subparsers(dest="experiment", metavar="NAME", required=True)
    about = "how long Raft is without a leader after a crash (Raft paper, Figure 16)"
    raft = experiments.add_parser("raft-elections", help=f"measure {about}",
                                  description=f"Measure {about}. The command prints a table and saves a plot.")
    raft.add_argument(
        "--preset",
        choices=("figure-16", "wan"),
        default="figure-16",
        help="scenario: a leader crash on a local network (figure-16, the default), or the wide-area simulation from "
             "Ongaro's dissertation (wan)",
    )
    raft.add_argument(
        "--timeouts",
        type=timeouts,
        nargs="+",
        metavar="LOW-HIGH",
        help="election timeouts in ms (default: all published ranges; with --json: 150-300; with --preset wan: "
             "300-600)",
    )
    raft.add_argument(
        "--trials",
        type=whole_number(1, 1_000_000),
        metavar="N",
        help="trials per range (default: 1000, or 10000 with --preset wan, as published)",
    )
    raft.add_argument("--seed", type=whole_number(0, 2**63), default=1, metavar="S", help="random seed (default: 1)")
    raft.add_argument("--servers", type=whole_number(3, 25), default=5, metavar="N",
                      help="number of servers before the crash (default: 5)")
    raft.add_argument("--failed", type=whole_number(0, 12), metavar="N",
                      help="number of servers that are down, with --preset wan (default: 1)")
    output = raft.add_mutually_exclusive_group()
    output.add_argument("--json", action="store_true", help="print one JSON object and do not draw a plot")
    output.add_argument("--out", type=Path, default=Path("raft-elections.png"), metavar="FILE",
                        help="where to save the plot (default: raft-elections.png)")
    raft.set_defaults(run=raft_elections, parser=raft)

    about = "how long Raft is without a leader on real processes, and compare that time with the simulator's prediction"
    live = experiments.add_parser("live-elections", help=f"measure {about}", description=f"Measure {about}.")
    live.add_argument("--kills", type=whole_number(1, 1000), default=20, metavar="N",
                      help="number of times to kill the leader with SIGKILL (default: 20)")
    live.add_argument("--servers", type=whole_number(3, 9), default=5, metavar="N",
                      help="number of servers, one process each (default: 5)")
    live.add_argument("--timeouts", type=timeouts, default=RECOMMENDED, metavar="LOW-HIGH",
                      help="election timeout range in ms (default: 150-300)")
    live.add_argument("--seed", type=whole_number(0, 2**63), default=1, metavar="S", help="random seed (default: 1)")
    live.add_argument("--json", action="store_true", help="print one JSON object")
    live.set_defaults(run=live_elections, parser=live)
    registry_cli.add_parsers(experiments)
    return parser


def setups(chosen: argparse.Namespace) -> list[Setup]:
    """What to measure; ends with status 2 where the arguments contradict each other."""
    wan = chosen.preset == "wan"
    ranges = chosen.timeouts or ([(300, 600)] if wan else [RECOMMENDED] if chosen.json else list(RANGES))
    if chosen.json and len(ranges) > 1:
        chosen.parser.error("--json supports only one --timeouts range at a time")
    if not wan:
        if chosen.failed is not None:
            chosen.parser.error("--failed requires --preset wan; in figure-16, only the leader fails")
        return [LeaderCrash(pair, chosen.servers) for pair in ranges]
    failed, most = 1 if chosen.failed is None else chosen.failed, (chosen.servers - 1) // 2
    if failed > most:
        chosen.parser.error(
            f"--failed {failed} does not leave a majority of the {chosen.servers} servers; at most {most} may be down"
        )
    return [FreshTimers(pair, chosen.servers, failed) for pair in ranges]


def trials_of(setup: Setup) -> int:
    """As many as were published."""
    return 10_000 if isinstance(setup, FreshTimers) else usual_trials(setup.timeouts, 1000)


def raft_elections(chosen: argparse.Namespace) -> int:
    """Runs the experiment; returns the exit status."""
    from tqdm import tqdm

    planned = setups(chosen)
    if not chosen.json and not chosen.out.resolve().parent.is_dir():
        chosen.parser.error(
            f"--out {chosen.out}: the folder {chosen.out.resolve().parent} does not exist; create it first"
        )
    if chosen.out.is_dir():
        chosen.parser.error(f"--out {chosen.out} is a folder; pass a file name")
    try:
        if not chosen.json:
            check_file(chosen.out, ours=OURS)
    except OutputError as error:
        chosen.parser.error(f"--out {error}")
    measured: list[Elections] = []
    for setup in planned:
        trials = chosen.trials or trials_of(setup)
        with tqdm(
            total=trials,
            desc=range_text(setup.timeouts),
            unit=" trials",
            leave=False,
            disable=not sys.stderr.isatty(),
        ) as bar:
            try:
                elections = measure(setup, trials=trials, seed=chosen.seed, progress=bar.update)
            except KeyboardInterrupt:
                if not measured:
                    raise
                break
        measured.append(elections)
        if elections.stopped:
            break
    stopped = len(measured) < len(planned) or measured[-1].stopped
    if chosen.json:
        print(json.dumps(as_dict(measured[0])))
    else:
        print(table(measured))
        print(f"Plot: {save(measured, chosen)}")
    if stopped:
        done = sum(len(elections.times) for elections in measured)
        print(f"Interrupted: the results cover only the completed trials ({done:,}).", file=sys.stderr)
    return 130 if stopped else 0


def live_elections(chosen: argparse.Namespace) -> int:
    """Runs the experiment on processes; returns the exit status."""
    from tqdm import tqdm

    from dslab.live.downtime import compare_with_processes
    from dslab.protocols import raft

    timing = {"election_timeout": chosen.timeouts, "heartbeat": chosen.timeouts[0] / 2}
    system = raft.cluster(chosen.servers, **timing)
    with tqdm(total=chosen.kills, unit=" kills", leave=False, disable=not sys.stderr.isatty()) as bar:
        downtimes, _ = compare_with_processes(system, kills=chosen.kills, seed=chosen.seed, progress=bar.update)
    if chosen.json:
        inputs = {name: getattr(chosen, name) for name in ("experiment", "servers", "timeouts", "seed")}
        print(json.dumps({**inputs, **downtimes.summary(), "note": downtimes.note}))
    else:
        print(downtimes)
    return 0


def as_dict(elections: Elections) -> dict[str, Any]:
    """Inputs and numbers of a measurement, for JSON; times in ms."""
    setup = elections.setup
    return {
        "experiment": "raft-elections",
        "preset": "wan" if isinstance(setup, FreshTimers) else "figure-16",
        "timeouts": list(setup.timeouts),
        "servers": setup.servers,
        "failed": setup.failed if isinstance(setup, FreshTimers) else 1,
        "seed": elections.seed,
        "trials": len(elections.times),
        "limit": elections.limit,
        "without_leader": elections.given_up,
        **elections.summary(),
    }


def save(measured: Sequence[Elections], chosen: argparse.Namespace) -> Path:
    """Draws the picture into --out and returns its path; ends with status 2 where that cannot be written."""
    import matplotlib

    matplotlib.use("agg")  # no window
    picture = io.BytesIO()
    plot_elections(measured).savefig(picture, format="png", dpi=120, metadata={"Software": "dslab"})
    try:
        write_file(chosen.out, picture.getvalue(), ours=OURS)
    except OutputError as error:
        chosen.parser.error(f"--out {error}")
    return chosen.out


def main(argv: Sequence[str]) -> int:
    """Runs one experiment from its command line; returns the exit status."""
    chosen = build_parser().parse_args(argv)
    return chosen.run(chosen)
