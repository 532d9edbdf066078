"""Runs `find_failure` for a setup, within as many events as a visitor will wait for."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from dslab.check.invariants import Verdict
from dslab.common.limits import SEARCH_EVENTS, SEARCH_RUNS

from .setups import Position, Setup

FAULTS_MS = 1_000
AFTERMATH_MS = 1_000        # the lab goes on for so long after the failure


class Search:
    """One search, on the protocol's usual network and with the faults that its model allows."""

    def __init__(self, setup: Setup) -> None:
        self.setup = replace(setup, loss=0, delay=None, load=False)
        self.runs = self.events = 0
        self.undecided = False      # a run could not be judged

    def find(self) -> tuple[Position, Verdict] | None:
        """A shortened failing run, at its failure. The run in which a variant is known to fail is tried last."""
        setup = self.setup
        case = setup.offer.variants[setup.variant].case if setup.variant else None
        # Where the outcome is known, a long wait would teach nothing.
        unchanged = isinstance(setup.protocol, str) and not (setup.variant or setup.settings)
        divisor = 4 if case else 3 if unchanged else 1
        found = self._search(setup, runs=SEARCH_RUNS // divisor, events=SEARCH_EVENTS // divisor)
        if found and not self.undecided or not case:
            return found
        known = replace(setup, nodes=case.nodes, clients=max(1, case.clients), settings={})
        return self._search(known, runs=0, cases=[case], events=SEARCH_EVENTS)

    def _search(self, setup: Setup, **limits: Any) -> tuple[Position, Verdict] | None:
        from dslab.check.random_search.find import find_failure  # here, so that a page starts without it

        kinds: Any = ("request", *setup.offer.faults)
        found = find_failure(setup.system, seed=setup.seed, until=FAULTS_MS, kinds=kinds, progress=False, **limits)
        if found.result == "stopped":
            raise KeyboardInterrupt
        self.runs += found.runs
        self.events += found.events
        self.undecided = found.result == "undecided"
        case, verdict = found.case, found.verdict
        if case is None or verdict is None or self.undecided and found.cut_short:     # too long for a page to play
            return None
        moment = case.until if verdict.time_us is None else verdict.time_us / 1000
        until = case.until + AFTERMATH_MS if verdict.kind == "always" else case.until
        return Position(replace(setup, seed=case.seed), case.schedule, until, moment, verdict.event), verdict
