"""The arguments: Maelstrom's, with its defaults, and a few of our own."""

from __future__ import annotations

import argparse
import re
import shlex
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, NoReturn

from dslab.common import limits
from dslab.common.arguments import Parser, number, whole_number

from ..workloads import LATENCY_DISTS, TOPOLOGIES, WORKLOADS
from ..workloads.judges import models
from ..workloads.system import LIMITS
from .nemesis import EXAMPLES, KINDS, Fault, read_fault

COMMAND = "python -m dslab maelstrom"
OTHER_VERBS = {
    "serve": "there is nothing to serve: `test` prints its report, and writes a failing run as a page that you open "
             "in a browser",
    "demo": "there are no demo programs here; the any-language workshop has starter code in five languages",
    "doc": "the protocol and the workloads are described in dslab/docs/testing-programs.md",
}
# Jepsen's flags for machines that it reaches by SSH, and for what it leaves on them; whether each takes a value.
UNUSED = {"--username": True, "--password": True, "--ssh-private-key": True, "--strict-host-key-checking": False,
          "--no-ssh": False, "--logging-json": False, "--leave-db-running": False}
# The flags that decide a run, apart from the program, the seed, the faults and the time limit.
_DECIDING = ("node_count", "concurrency", "rate", "latency", "latency_dist", "topology", "key_count",
             "max_txn_length", "max_writes_per_key", "consistency_models", "availability", "no_cas", "time",
             "torn_writes")


class FlagError(Exception):
    """An argument is wrong; one line says what is accepted."""


class _Parser(Parser):
    """Raises its errors, because --json reports them too."""

    def error(self, message: str) -> NoReturn:
        if message.startswith("unrecognized arguments"):
            message += "; --help lists the accepted flags, and flags for your program go after --"
        raise FlagError(message[:500])


def _some_of(known: Sequence[str]) -> Callable[[str], list[str]]:
    def read(text: str) -> list[str]:
        words = re.findall(r"[^,\s]+", text)
        if unknown := [word for word in words if word not in known]:
            raise argparse.ArgumentTypeError(f"unknown value {unknown[0][:40]!r}; choose from {', '.join(known)}")
        return list(dict.fromkeys(words))

    return read


def _availability(text: str) -> float:
    try:
        return 1.0 if text == "total" else number(0, 1)(text)
    except argparse.ArgumentTypeError as error:
        raise argparse.ArgumentTypeError(f"{error}, nor 'total'") from None


def _concurrency(text: str) -> str:
    if not re.fullmatch(r"[1-9][0-9]{0,8}n?", text):
        raise argparse.ArgumentTypeError(f"{text[:40]!r} is not a valid number of clients; use a number such as 6, or "
                                         "2n for two per server")
    return text


def _fault(text: str) -> Fault:
    try:
        return read_fault(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _add_maelstroms(add: Callable[..., Any]) -> None:
    add("-w", "--workload", choices=list(WORKLOADS), default="lin-kv", metavar="NAME",
        help=f"{', '.join(WORKLOADS)} (default: lin-kv)")
    add("--bin", required=True, metavar="FILE", help="the program: an executable, source file, folder or quoted "
                                                     "command")
    add("--node-count", type=whole_number(1, limits.PROGRAM_NODES), metavar="N", help="number of servers (default: 5)")
    add("-n", "--node", "--nodes", action="append", default=[], metavar="NAMES",
        help="server names; only their number matters, as servers are always called n0, n1 and so on")
    add("--nodes-file", metavar="FILE", help="like --nodes, but read from a file with one name per line")
    add("--concurrency", type=_concurrency, default="1n", metavar="N",
        help="number of clients; 2n means two per server (default: 1n)")
    add("--time-limit", type=number(0.001, limits.PROGRAM_SECONDS), default=60, metavar="SECONDS",
        help="how long clients keep sending requests (default: 60)")
    add("--rate", type=number(0, limits.PROGRAM_REQUESTS), default=5, metavar="N",
        help="requests per second across all clients (default: 5)")
    add("--latency", type=number(0, 60_000), default=0, metavar="MS",
        help="the mean delay between servers (default: 0, which is simulated as 0.1 to 0.5 ms)")
    add("--latency-dist", choices=LATENCY_DISTS, default="constant",
        help="the distribution of the delays: constant (the default), uniform or exponential")
    add("--nemesis", type=_some_of(KINDS), action="extend", default=[], metavar="FAULTS",
        help=f"faults to inject: any of {','.join(KINDS)}")
    add("--nemesis-interval", type=number(0.01, 10**6), default=10, metavar="SECONDS",
        help="the mean duration of a fault and of the fault-free period before it (default: 10, or less in a short "
             "run)")
    add("--availability", type=_availability, metavar="SHARE",
        help="the fraction of requests that must be answered: a number from 0 to 1, or `total` for all of them")
    add("--consistency-models", metavar="MODELS", default="",
        help="the models to check, such as read-uncommitted, read-committed or serializable for transactions "
             "(default: strict-serializable); lin-kv also accepts sequential")
    add("--topology", choices=list(TOPOLOGIES), default="grid", help="the broadcast topology (default: grid)")
    add("--key-count", type=whole_number(1, 10_000), metavar="N", help="number of keys in use at a time")
    add("--max-txn-length", type=whole_number(1, LIMITS["max_txn_length"]), default=4, metavar="N",
        help="maximum number of operations per transaction (default: 4)")
    add("--max-writes-per-key", type=whole_number(1, LIMITS["max_writes_per_key"]), default=16, metavar="N",
        help="maximum number of writes per key (default: 16)")
    add("--test-count", "--seeds", dest="seeds", type=whole_number(1, limits.PROGRAM_SEEDS), default=1, metavar="N",
        help="try N seeds, starting from --seed, and stop at the first that fails (default: 1)")
    add("--log-stderr", action="store_true", help="show what the servers log")
    add("--log-net-send", action="store_true", help="show each message that was sent")
    add("--log-net-recv", action="store_true", help="show each message that arrived")
    for flag, has_value in UNUSED.items():
        add(flag, dest="unused", default=None, help=argparse.SUPPRESS, action="store" if has_value else "store_true")


def _add_ours(add: Callable[..., Any]) -> None:
    add("--seed", type=whole_number(0, 2**63), default=1, metavar="S",
        help="the seed that determines the run (default: 1)")
    add("--json", action="store_true", help="print one JSON object instead of the report")
    add("--fault", type=_fault, action="append", default=[], metavar="FAULT",
        help=f"inject a specific fault instead of using --nemesis, with its start and end in ms: {EXAMPLES}; may be "
             "repeated. `one-way` drops only the messages from the first side to the second. In a `ring`, each server "
             "reaches just enough of the others to form a majority with them")
    add("--torn-writes", action="store_true", help="allow a truncation, or part of an unsynced write, to survive a "
                                                   "kill")
    add("--twice", action="store_true", help="run each seed twice, and warn if the two runs differ")
    add("--time", choices=("virtual", "real"), help="run in virtual or real time (default: virtual, if this machine "
                                                    "supports it)")
    add("--no-cas", action="store_true", help="limit lin-kv to reads and writes, which a quorum store can support")
    add("--no-shorten", action="store_true", help="do not shorten a failing run")
    add("--page", metavar="FILE.html", help="where to write a failing run (default: maelstrom-WORKLOAD.html); with "
                                            "this flag, the page is written even if the run does not fail")
    add("--no-page", action="store_true", help="do not write a page")


def _parser() -> _Parser:
    parser = _Parser(prog=f"{COMMAND} test", usage="%(prog)s -w NAME --bin FILE [flags] [-- program arguments]",
                     allow_abbrev=False, description="Test a server program written in any language. The command "
                                                     "starts several copies of the program, sends them requests, "
                                                     "injects the faults that you choose and checks the replies. The "
                                                     "exit status is 0 if the test passes, 1 if it finds a violation, "
                                                     "and 2 otherwise.",
                     epilog="For details, see dslab/docs/testing-programs.md.")
    parser.add_argument("arguments", nargs="*", help=argparse.SUPPRESS)
    _add_maelstroms(parser.add_argument_group("Maelstrom's flags").add_argument)
    _add_ours(parser.add_argument_group("dslab's flags").add_argument)
    return parser


def read(argv: Sequence[str]) -> argparse.Namespace:
    """The flags by their names, and `clients`, `arguments` (of the program) and `notes` (on flags without effect).

    Raises:
        FlagError, HistoryError: they can't be used.
    """
    verb, *words = argv or [""]
    if verb in ("-h", "--help"):
        words = [verb]
    elif verb != "test":
        raise FlagError(OTHER_VERBS.get(verb, f"the first argument must be `test`, as in `{COMMAND} test -w echo --bin "
                                              "./node`"))
    end = words.index("--") if "--" in words else len(words)
    # Web pages turn hyphens into dashes: that of challenge 6c has one in --nemesis.
    flags = _parser().parse_intermixed_args([re.sub(r"^(?:[\u2013\u2014]-?|-[\u2013\u2014])(?=[a-z]{2})", "--", word)
                                             for word in words[:end]])
    flags.arguments += words[end + 1:]
    names = _names(flags)
    flags.notes = ["The servers are called n0, n1 and so on, whatever names they are given."] * bool(names)
    flags.node_count = flags.node_count or len(names) or 5
    each = flags.node_count if flags.concurrency.endswith("n") else 1
    flags.clients = int(flags.concurrency.removesuffix("n")) * each
    _check_sizes(flags)
    _check_faults(flags)
    flags.notes += _without_effect(flags)
    return flags


def _names(flags: argparse.Namespace) -> list[str]:
    text = ",".join(flags.node)
    if flags.nodes_file:
        try:
            with Path(flags.nodes_file).open(encoding="utf-8", errors="replace") as file:
                text += "," + file.read(limits.MB)
        except OSError as error:
            raise FlagError(f"the file {flags.nodes_file} cannot be read ({error.strerror}); pass --node-count "
                            "instead") from None
    return re.findall(r"[^,\s]+", text)


def _check_sizes(flags: argparse.Namespace) -> None:
    faults = flags.time_limit / (2 * flags.nemesis_interval) if flags.nemesis else len(flags.fault)
    for size, most, what, remedy in (
            (flags.node_count, limits.PROGRAM_NODES, "servers", "use fewer servers"),
            (flags.clients, limits.PROGRAM_CLIENTS, "clients", "lower --concurrency"),
            (flags.rate * flags.time_limit, limits.PROGRAM_REQUESTS, "requests", "lower --rate or --time-limit"),
            (faults, limits.PROGRAM_FAULTS, "faults", "raise --nemesis-interval")):
        if size > most:
            raise FlagError(f"a run may have at most {most:,} {what}, but this one would have {size:,.0f}; {remedy}")


def _check_faults(flags: argparse.Namespace) -> None:
    if flags.fault and flags.nemesis:
        raise FlagError("--nemesis chooses faults for you, whereas --fault specifies them; pass only one of the two")
    servers, calm_from = {f"n{number}" for number in range(flags.node_count)}, 0
    flags.fault.sort(key=lambda fault: fault.start)
    for fault in flags.fault:
        named = [*fault.nodes, *fault.others]
        if not set(named) <= servers or len(set(named)) < len(named):
            raise FlagError(f"--fault {fault}: use only the servers from n0 to n{flags.node_count - 1}, each at most "
                            "once")
        if fault.start < calm_from or fault.end > round(flags.time_limit * 1000):
            raise FlagError(f"--fault {fault}: each fault must start after the previous one ends, and must end within "
                            "--time-limit")
        calm_from = fault.end


def _without_effect(flags: argparse.Namespace) -> list[str]:
    cases = (
        (flags.unused is not None, "Flags for SSH and for Jepsen's files have no effect: everything runs on this "
                                   "machine."),
        ("partition" in flags.nemesis and flags.node_count == 1, "A single server cannot be partitioned."),
        (flags.consistency_models and not models(flags.workload, flags.consistency_models),
         "--consistency-models only affects transactions and lin-kv."),
        (flags.topology != "grid" and flags.workload != "broadcast", "--topology only affects broadcast."),
        (flags.latency_dist != "constant" and not flags.latency, "--latency-dist has no effect without --latency."),
        (flags.torn_writes and "kill" not in [*flags.nemesis, *(fault.kind for fault in flags.fault)],
         "--torn-writes has no effect unless a server is killed; add --nemesis kill."),
        (flags.clients < flags.node_count, "There are fewer clients than servers, so some servers receive no client "
                                           "requests."))
    return [note for applies, note in cases if applies]


def command_line(flags: argparse.Namespace, seed: int, ms: int, faults: Sequence[Fault]) -> str:
    """The command that gives one run again, for a POSIX shell."""
    parser = _parser()
    words = ["test", "-w", flags.workload, *([f"--bin={flags.bin}"] if flags.bin[:1] == "-" else ["--bin", flags.bin])]
    for name in _DECIDING:
        if (value := getattr(flags, name)) != parser.get_default(name):
            text = str(value).removesuffix(".0")
            words += ["--" + name.replace("_", "-"), *[text] * (value is not True)]
    words += ["--time-limit", str(ms / 1000).removesuffix(".0"), "--seed", str(seed)]
    words += [word for fault in faults for word in ("--fault", str(fault))]
    return f"{COMMAND} {shlex.join([*words, *['--'] * bool(flags.arguments), *flags.arguments])}"
