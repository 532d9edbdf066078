"""`find_failure`: checks its arguments, takes the defaults from the protocol's offer, and runs the search."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from dslab.check.consistency.properties import linearizable
from dslab.check.emptiness import note_empty
from dslab.check.liveness.expected_replies import is_outside_checks
from dslab.check.liveness.progress import every_request_is_answered
from dslab.check.random_faults import KINDS, Kind, read_kinds
from dslab.sim import Client, NodeError, ScheduleError, System
from dslab.sim.case import Case
from dslab.sim.commands import misread, own_workload, warn_of_commands
from dslab.sim.numpy_numbers import accepts_numpy
from dslab.sim.user_warnings import is_called_by_user

from .display import Progress, progress_line
from .judge import Judge
from .result import SearchResult, summarise
from .runs import Search
from .workload import WRITES_AND_READS, Workload, noting, warn_of_placeholder

LONGEST_MS = 10_000_000


@accepts_numpy
def find_failure(
    system: System,
    runs: int = 500,
    seed: int = 1,
    until: float = 3000,
    kinds: Sequence[Kind] | None = None,
    *,
    workload: Workload | None = None,
    cases: Sequence[Case] = (),
    events: int | None = None,
    shorten: bool = True,
    progress: bool | Progress = True,
) -> SearchResult:
    """Searches random runs for one that breaks a property or makes a handler fail, and shortens that run.

    To pass, a system must never fail, and must reach each `eventually` goal in some run and each `after_faults` goal in
    every run. A failure does not count if it needs a fault that the protocol's assumptions rule out, such as a lost
    disk. The result is "inconclusive" if a request is never answered, although there was no fault or the faults have
    ended, or if `tolerates` is needed but unknown. A system that is silent by design says so in its `replies`.

    Args:
        system: the system to run, with its properties. A course protocol's standard properties are added. For a program
            in any language, pass `programs.cluster(...)`, which has its own kinds and workload.
        runs, seed: the maximum number of random runs, and their seed (any integer). Equal arguments give equal results.
        until: the length of each run in ms. For `after_faults` properties, repairs and a fault-free period follow.
        kinds: the actions that may occur, as in `random_schedule`. By default, requests and the protocol's standard
            faults, or else the default of `random_schedule`. Only "timeout" lets a timer run out early.
        workload: a list of commands to choose from, in which "{n}" stands for the number of the request, or a function
            `(random, number)` that returns a command. A dict such as {"command": "x", "client": "c2", "to": "n1"} also
            says who asks whom. By default, the protocol's own commands, or else ["x={n}", "x"].
        cases: known runs, which are tried first.
        events: the maximum number of events, in each run and in all runs together. Shortening may use as many again.
        shorten: False returns the failing run as it was found.
        progress: False hides the progress reports. If you pass a function, it is called with each report's text.

    Returns:
        A result whose `passed` and truth value say whether the system passed. A notebook shows its `text` and `lab()`.
        `case` is the failing run, or the first that could not be judged, and `verdict` says what is wrong in it. `runs`
        counts the runs tried, and `system` includes the standard properties. Ctrl-C returns what was found so far.

    Raises:
        DslabError: an argument is wrong, such as a command that the protocol would misread.

    Example:
        >>> from dslab import find_failure, linearizable, local_reads
        >>> found = find_failure(local_reads.cluster(3, clients=2).expecting(linearizable()))
        >>> found.passed, found.verdict.title
        (False, 'Linearizable')
    """
    _check_arguments(system, runs, seed, until, events, cases)
    if system.clients and getattr(system.classes[system.clients[0]], "asks_programs", False):
        return _run_search(_of_programs(system, kinds, workload, until, events), runs, seed, cases, shorten, progress)
    offer = _offer_of(system)
    chosen, drawn_from = _choose_actions(system, offer, kinds, workload)
    commands, requests = noting(drawn_from)
    users_requests = _checked_if_from_user(requests, workload, system)
    judged = _with_promises(system, offer) if offer else system
    found = _run_search(Search(Judge(judged), chosen, commands, until, events), runs, seed, cases, shorten, progress)
    asked = _checked_after_search(users_requests, cases, system)
    return _with_misreading(found, warn_of_commands(asked, judged))  # it counts frames, so no helper may call it


def _checked_after_search(requests: Sequence[Any], cases: Sequence[Case], system: System) -> list[Any]:
    """Checks the requests, which a workload function has shown only by now. Returns them with the cases' actions."""
    _refuse_misread(requests, system)
    warn_of_placeholder(requests)
    return [*requests, *(action for case in cases for action in case.schedule)]


def _offer_of(system: System) -> Any:
    from dslab.protocols.offers import offer_of  # the protocols import this package

    return offer_of(system)


def _checked_if_from_user(requests: Sequence[Any], workload: Workload | None, system: System) -> Sequence[Any]:
    """Checks and returns the requests of a user's workload. The course's own checks send awkward ones on purpose.

    `is_called_by_user` counts frames, so `find_failure` must call this function directly.
    """
    if workload is None or not is_called_by_user(or_by_command=True):
        return ()
    _refuse_misread(requests, system)
    return requests


def _refuse_misread(requests: Sequence[Any], system: System) -> None:
    """Raises ScheduleError for a misread command. In a check that would cost points, so only its author is told."""
    if sentence := misread(requests, system):
        reason = f"The workload was not understood: {sentence}"
        if is_outside_checks():
            raise ScheduleError(reason)
        note_empty(reason)


def _of_programs(*arguments: Any) -> Any:
    """Makes the search for a system of programs, whose code is loaded only then."""
    from dslab.programs.search.runs import ProgramSearch

    return ProgramSearch(*arguments)


def _with_misreading(found: SearchResult, sentence: str | None) -> SearchResult:
    """Adds to a result that its workload was not understood, since a pass then says little."""
    return replace(found, text=f"{found.text}\nThe workload was not understood: {sentence}") if sentence else found


def _choose_actions(
    system: System, offer: Any, kinds: Sequence[Kind] | None, workload: Workload | None
) -> tuple[tuple[Kind, ...], Workload]:
    """Returns the kinds and the workload, with defaults for what was not given."""
    chosen = read_kinds(kinds if kinds is not None else ("request", *offer.faults) if offer else KINDS)
    if workload is None:
        workload = _usual_workload(system, offer)
    elif not system.clients or "request" not in chosen:
        raise ScheduleError('a workload needs "request" among the kinds, and a client: System(..., clients=1) adds one')
    if workload is None:
        chosen = tuple(kind for kind in chosen if kind != "request")
    return chosen, WRITES_AND_READS if workload is None else workload


def _run_search(
    search: Search, runs: int, seed: int, cases: Sequence[Case], shorten: bool, progress: bool | Progress
) -> SearchResult:
    """Searches and shortens. After Ctrl-C, the result has what was found so far."""
    try:
        with progress_line(progress) as show:
            search.find(runs, seed, cases, show)
            if shorten:
                search.shorten(show)
    except KeyboardInterrupt:
        return summarise(search, stopped=True)
    return summarise(search, stopped=False)


def _check_arguments(
    system: System, runs: int, seed: int, until: float, events: int | None, cases: Sequence[Case]
) -> None:
    if not isinstance(system, System):
        raise NodeError(f"a search needs a System, such as raft.cluster(3) or System(MyNode, nodes=3), not {system!r}")
    if system.by_hand:
        raise ScheduleError("time does not advance in a stepped system; pass the system without .stepped()")
    if not isinstance(cases, Sequence) or not all(isinstance(case, Case) for case in cases):
        raise ScheduleError("cases must be a list of Case objects, such as [found.case]")
    if type(runs) is not int or runs < (0 if cases else 1):
        raise ScheduleError(f"runs must be a whole number of at least 1, not {runs!r}")
    if type(seed) is not int:
        raise ScheduleError(f"the seed must be a whole number, not {seed!r}")
    if events is not None and (type(events) is not int or events < 1):
        raise ScheduleError(f"events must be a whole number of at least 1, not {events!r}")
    if type(until) not in (int, float) or not 1 <= until <= LONGEST_MS:
        raise ScheduleError(f"`until` must be a number of ms from 1 to {LONGEST_MS:,}, not {until!r}")


def _usual_workload(system: System, offer: Any) -> Workload | None:
    """None if the system takes no requests."""
    if not system.clients or offer and not offer.requests:
        return None
    if offer:
        return lambda random, number: {"command": random.choice(offer.requests).command(number)}
    serves = any(hasattr(system.classes[server], "on_client_request") for server in system.servers)
    client = system.classes[system.clients[0]]
    asks_otherwise = any(getattr(client, name) is not getattr(Client, name) for name in ("invoke", "_ask", "send"))
    return own_workload(system, WRITES_AND_READS) if serves or asks_otherwise else None


def _with_promises(system: System, offer: Any) -> System:
    """Adds the properties that only the protocol's offer names."""
    if offer.linearizable and all(prop.__name__ != "linearizable" for prop in system.always):
        system = system.expecting(linearizable())
    promised = [*offer.after_faults, every_request_is_answered] if offer.answers else offer.after_faults
    goals = [goal for goal in promised if goal not in system.after_faults]
    tolerates = offer.tolerates(system) if offer.tolerates and system._tolerates is None else None
    return system.recovering(*goals, tolerates=tolerates) if goals else system
