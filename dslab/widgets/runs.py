"""Runs the schedules of branches and describes them for the browser."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from copy import copy
from functools import cached_property
from typing import Any, NamedTuple

from dslab.check.assumptions import HOLDS_WITHOUT, broken_assumption, unforeseen_fault
from dslab.check.exercises.printed import NewlyPrinted, captured, held_back
from dslab.check.floods import simulate_until_flood
from dslab.check.invariants import AFTER_FAULTS, NOT_YET, REACHED, VIOLATED, Verdict, verdicts_on
from dslab.common.limits import KEPT_RUN_BYTES
from dslab.sim import DslabError, ScheduleError, System, Trace, TraceError, Violation
from dslab.sim.network import latency_range_us
from dslab.sim.properties import named_apart
from dslab.sim.records import with_own_states
from dslab.sim.schedule import Action, to_us
from dslab.sim.simulation import Simulation
from dslab.view import announce, pack, read, shared_prefix, survey
from dslab.view.captions import Wording, node_wording, wording
from dslab.view.dead_end import dead_end
from dslab.view.history import Chart
from dslab.view.interleaving import Interleaving, interleaving
from dslab.view.lanes import pack_disagreement, pack_lanes
from dslab.view.narrate import narrate_with_story
from dslab.view.pack import pack_words
from dslab.view.sentences.jobs import lost_job
from dslab.view.story.draft import Draft
from dslab.view.story.edit import Reader, edit
from dslab.view.story.verdicts import Decided
from dslab.view.strip import strip
from dslab.view.words import Said

from .branches import Branch, Tree
from .history import trace_chart
from .quorums import quorums_of

MOST_EVENTS = 200_000
LONG = 20_000  # events; a longer run gets its words, verdicts and digest only when they are looked at
MOST_WAITING = 5_000  # messages under way at once between programs, each of whose events is slow
_STUBS = ("", "write your answer here")  # what the NotImplementedError of an open exercise says
KEPT_RUNS = 24  # beyond one for each present branch
SAMPLED_EVENTS, BYTES_PER_CHARACTER = 200, 6  # to estimate a run's size; measured with Raft
MOST_BROUGHT = 40  # operations; the chart of a longer history is worked out when somebody looks at it
RECORDED = "this run was recorded from real processes"
FLOOD = (f"More than {MOST_WAITING:,} messages are in transit at once. Look for a server that forwards the same "
         "message repeatedly or replies to a reply")
REAL_TIME = "this run took place in real time and cannot be repeated"


class Properties:
    """The properties of a system, and those that its user adds.

    Args:
        system: whose properties count.
        own: safety properties beyond them.

    Attributes:
        own: {name: (function, whether it is one of progress)}.

    Raises:
        DslabError: one of them is no function with a name of its own.
    """

    def __init__(self, system: System, own: Sequence[Callable[..., Any]] = ()) -> None:
        self.system = system
        self.own: dict[str, tuple[Callable[..., Any], bool]] = {}
        for prop in named_apart(own)[0] if all(map(callable, own)) else own:
            self.add(prop)

    def add(self, prop: Callable[..., Any], eventually: bool = False) -> None:
        """Adds a property, or puts it in the place of one's own of the same name."""
        if callable(prop):
            [[prop]] = named_apart([prop])
        name = getattr(prop, "__name__", None)
        if not callable(prop) or not isinstance(name, str) or name == "<lambda>":
            raise DslabError(
                f"a property must be a named function, not {prop!r}. Define it as in `def one_leader(world): ...`"
            )
        if name not in self.own and any(name == known.__name__ for _, known in self.listed()):
            raise DslabError(f"{self.system.name} already has a property {name!r}; give yours a different name")
        self.own[name] = prop, eventually

    def named(self, name: str) -> Callable[..., Any]:
        """A property that a run can violate.

        Raises:
            DslabError: there is none of this name.
        """
        for kind, prop in self.listed():
            if kind != "eventually" and prop.__name__ == name:
                return prop
        known = ", ".join(prop.__name__ for kind, prop in self.listed() if kind == "always")
        raise DslabError(f"there is no safety property {name!r}; available: {known or 'none'}")

    def listed(self) -> list[tuple[str, Callable[..., Any]]]:
        """(its `Verdict.kind`, function) for each, in the order of their chips."""
        own = list(self.own.values())
        always = [*self.system.always, *(prop for prop, eventually in own if not eventually)]
        eventually = [*self.system.eventually, *(prop for prop, eventually in own if eventually)]
        groups = named_apart(always, eventually, self.system.after_faults)
        return [(kind, prop) for kind, group in zip(("always", "eventually", AFTER_FAULTS), groups) for prop in group]


class Setup:
    """What all runs of a lab have in common. It is worked out once, because each click makes a new run."""

    def __init__(self, system: System, seed: int) -> None:
        self._system, self._seed = system, seed

    @cached_property
    def quorums(self) -> dict[str, int]:
        return quorums_of(self._system, self._seed)

    @cached_property
    def wording(self) -> Wording:
        return node_wording(self._system)


class Run:
    """One simulated schedule, and everything that is derived from its trace.

    Attributes:
        trace: what happened. stopped: why the run ended early, or None. error: the exception that ended it.
        looked_at: somebody wants its words and verdicts, however long it is.
        packed: the bytes that were made of it for the browser.
        shared: how many of its first events another run has too, by the key of that run.
    """

    def __init__(self, trace: Trace, stopped: str | None, properties: Properties, setup: Setup,
                 error: DslabError | None = None) -> None:
        self.trace, self.stopped, self._properties, self.error = trace, stopped, properties, error
        self._setup = setup
        self._histories: dict[str, Chart] = {}
        self.looked_at = False
        self.packed: dict[tuple[Any, ...], bytes] = {}
        self.shared: dict[str, int] = {}
        self._reader: Reader | None = None
        self._story: dict[str, list[Any]] | None = None
        self._lanes: dict[str | None, dict[str, Any]] = {}

    @property
    def long(self) -> bool:
        """Whether its words travel apart from its events. Those of threads are part of their strip."""
        return len(self.trace) > LONG and not self.interleaving

    @property
    def pending(self) -> bool:
        """Whether the browser gets it without words and verdicts."""
        return self.long and not self.looked_at

    @cached_property
    def reading(self) -> Any:
        return read(self.trace)

    @cached_property
    def size(self) -> int:
        """Roughly how many bytes it takes in memory, judging by the texts of some of its events and messages."""
        step = 1 + len(self.trace) // SAMPLED_EVENTS
        sample = self.reading.events[::step], self.reading.messages[::step]
        return BYTES_PER_CHARACTER * step * len(repr(sample))

    @cached_property
    def survey(self) -> dict[str, Any]:
        return survey(self.reading)

    @cached_property
    def _narration(self) -> tuple[dict[int, Said], Draft | None]:
        return narrate_with_story(self.reading, self._setup.wording)

    @cached_property
    def says(self) -> dict[int, Said]:
        return self._narration[0]

    def story(self, reader: Reader) -> dict[str, list[Any]] | None:
        """The turning points and situations. The latest story is kept, because each click describes all branches."""
        says, draft = self._narration
        if draft and reader != self._reader:
            self._story, self._reader = edit(draft, self.reading.events, says, reader), reader
        return self._story

    @cached_property
    def interleaving(self) -> Interleaving | None:
        return interleaving(self.reading)

    @cached_property
    def strip(self) -> dict[str, Any] | None:
        return strip(self.interleaving) if self.interleaving else None

    @cached_property
    def verdicts(self) -> list[Verdict]:
        system, own = self._properties.system, self._properties.own
        found = verdicts_on(self.trace, system.always, system.eventually, after_faults=system.after_faults)
        for prop, eventually in own.values():  # each by itself: it may change what it looks at
            found += verdicts_on(with_own_states(self.trace), *(((), (prop,)) if eventually else ((prop,), ())))
        return found

    @property
    def violations(self) -> list[tuple[int, Violation]]:
        """What is violated at which event, the earliest first."""
        found = [(v.event, v.violation) for v in self.verdicts
                 if v.status == VIOLATED and v.event is not None and v.violation]
        return sorted(found, key=lambda pair: pair[0])

    @property
    def quorums(self) -> dict[str, int]:
        return self._setup.quorums

    @cached_property
    def declared(self) -> Wording:
        declared = wording(self.trace, self._properties.system)
        declared.quorums = self.quorums
        return declared

    def lanes(self, beside: str | None) -> dict[str, Any]:
        """Lays the run out as lanes, once. They hold no verdict."""
        if beside not in self._lanes:
            self._lanes[beside] = _as_text(pack_lanes(self.reading, self.declared, beside=beside))
        return self._lanes[beside]

    @cached_property
    def disagreement(self) -> dict[str, Any] | None:
        """The lanes of the first disagreement about a number, up to the last property that it breaks."""
        latest = {(violation.index, frozenset(violation.nodes)): (event, violation)
                  for event, violation in self.violations if isinstance(violation.index, (int, str))}
        for event, violation in latest.values():
            if lanes := pack_disagreement(self.trace, self.declared, event, violation):
                return {"event": event, "lanes": _as_text(lanes)}
        return None

    @cached_property
    def assumptions(self) -> dict[str, str | None]:
        """For each violated property, which of its assumptions the faults have broken."""
        properties = self._properties
        return {v.name: broken_assumption(properties.system, self.trace, properties.named(v.name), v.event)
                for v in self.verdicts if v.status == VIOLATED and v.event is not None and v.kind == "always"}

    @cached_property
    def dead_end(self) -> Said | None:
        return self._dead_end(knows_goals=True)

    @cached_property
    def unjudged_dead_end(self) -> Said | None:
        """The dead end for a reader who must not learn whether a goal is reached."""
        return self._dead_end(knows_goals=False)

    def _dead_end(self, knows_goals: bool) -> Said | None:
        system, (_, draft) = self._properties.system, self._narration
        if self.stopped or draft is None or system.by_hand:
            return None
        unreached = knows_goals and bool(system.eventually or system.after_faults) and any(
            v.status == (VIOLATED if v.kind == AFTER_FAULTS else NOT_YET) for v in self.verdicts)
        return dead_end(draft.facts, unreached, sum(latency_range_us(system.disk, "disk")))

    def history(self, name: str) -> Chart:
        """The operations, judged by the property of this name that is about histories; each is worked out once.

        Raises:
            DslabError: there is no such property, or it cannot judge these operations.
        """
        if name not in self._histories:
            prop = self._properties.named(name)
            if not (hasattr(prop, "consistency") and hasattr(prop, "model")):
                raise DslabError(f"{name} is not a property of client operations")
            broken = next((v.event for v in self.verdicts if v.name == name and v.status == VIOLATED), None)
            self._histories[name] = trace_chart(
                self.trace, prop.model, prop.consistency, broken, getattr(prop, "initial", ...)
            )
        return self._histories[name]

    @cached_property
    def histories(self) -> dict[str, Chart]:
        """The charts that are small enough to travel along, so that they can be seen without a kernel."""
        if sum(event.kind == "invoke" for event in self.reading.events) > MOST_BROUGHT:
            return {}
        found = {}
        for kind, prop in self._properties.listed():
            if kind == "always" and hasattr(prop, "consistency"):
                with suppress(DslabError):
                    found[prop.__name__] = self.history(prop.__name__)
        return found

    def judge_again(self) -> None:
        """After the properties have changed."""
        for judged in ("verdicts", "assumptions", "dead_end", "disagreement", "histories"):
            self.__dict__.pop(judged, None)
        self._histories = {}

    @cached_property
    def digest(self) -> str:
        return self.trace.digest()

    @property
    def signed(self) -> str | None:
        """The digest if somebody has asked for it; it takes as long as the run."""
        return self.__dict__.get("digest")


class Shown(NamedTuple):
    """What the browser gets for a branch. It outlasts the run, which is many times larger."""

    basis: tuple[Any, ...]  # all that it depends on, beginning with the branch
    description: dict[str, Any]
    chunk: bytes
    words: bytes  # of a long run that has been looked at
    servers: list[str]  # that are drawn
    size: int


class Runs:
    """Runs schedules of one system and seed, and keeps as many runs as fit into `KEPT_RUN_BYTES`.

    Args:
        system, seed: what runs.
        properties: safety properties beyond the system's own.
        hide_properties: leave the verdicts out of the descriptions.
    """

    simulated = True    # so a run can be repeated without a fault, and its end can be foreseen
    reader = Reader()   # of the stories, without verdicts and acts
    scenario: Sequence[Action] | None = None    # once a reader has come, the actions that are not their own
    shows_lanes = False         # otherwise no run is laid out
    beside: str | None = None   # a field that the lanes show

    def __init__(
        self,
        system: System,
        seed: int,
        properties: tuple[Callable[..., Any], ...] = (),
        hide_properties: bool = False,
    ) -> None:
        self.system, self.seed, self.hidden = system, seed, hide_properties
        self.properties = Properties(system, properties)
        self.setup = Setup(system, seed)
        self._kept: dict[str, Run] = {}
        self._present: set[str] = set()  # keys of the runs that are the last to go
        self._shown: dict[str, Shown] = {}  # by branch
        self._printed = NewlyPrinted()

    def watch(self, prop: Callable[..., Any], eventually: bool) -> None:
        """Judges one more property, in all runs.

        Raises:
            DslabError: it is no function with a name of its own.
        """
        before = dict(self.properties.own)
        try:
            self.properties.add(prop, eventually)
            for run in self._kept.values():
                run.judge_again()
            for run in list(self._kept.values())[-1:]:
                _ = run.verdicts  # what never ends is interrupted here, and forgotten
        except BaseException:
            self.properties.own = before
            for run in self._kept.values():
                run.judge_again()
            raise

    def forget(self) -> None:
        """Keeps no run; each is run again when it is needed."""
        self._kept, self._shown = {}, {}

    def show(self, tree: Tree, current: Branch, sign: bool) -> dict[str, Shown]:
        """Makes these the present branches, and returns what the browser gets for them, with digests if `sign`."""
        self._present = {branch.run_key for branch in tree.values()}
        self._drop_oldest(self._present)
        self._shown = {name: self._show(branch, tree, sign) for name, branch in tree.items()}
        # The next click compares its run with one of these.
        self._drop_oldest({current.run_key, tree.get(current.parent or "", current).run_key})
        return self._shown

    def _show(self, branch: Branch, tree: Tree, sign: bool) -> Shown:
        """Describes a branch, unless its run has been dropped and its last description still holds."""
        parent, watched = tree.get(branch.parent or "", branch), dict(self.properties.own)
        basis = branch, parent.run_key, watched, self.reader, self.scenario, self.shows_lanes, self.beside
        known = self._shown.get(branch.id)
        is_complete = known and (not sign or known.description["digest"] or "long" in known.description)
        if known and is_complete and known.basis == basis and branch.run_key not in self._kept:
            return known
        run = self.of(branch)
        if sign and not run.long:
            _ = run.digest
        description, chunk = self.describe(branch, tree)
        words = self._with_words(pack_words, branch, self._first(branch, tree)) if run.long and run.looked_at else b""
        size = len(repr(description)) + len(chunk) + len(words)
        return Shown(basis, description, chunk, words, run.reading.servers, size)

    def _drop_oldest(self, spared: set[str]) -> None:
        """Drops the runs that do not fit, except those with these keys. Those of the present branches go last."""
        others = [key for key in self._kept if key not in self._present]
        present = [key for key in self._kept if key in self._present]
        size = sum(run.size for run in self._kept.values())
        for key in [*others, *present]:
            if key not in spared and (size > KEPT_RUN_BYTES or key in others[:-KEPT_RUNS]):
                size -= self._kept.pop(key).size

    def foresee(self, tree: Tree) -> dict[str, Shown] | None:
        """Describes branches that may never be asked for; None if nodes print, which they must do only then."""
        before = dict(self._kept), self._printed
        with captured() as printed:
            described = {name: self._show(branch, tree, sign=False) for name, branch in tree.items()}
        if printed.characters:
            self._kept, self._printed = before
            return None
        return described

    def of(self, branch: Branch) -> Run:
        """The run of a branch.

        Raises:
            DslabError: it failed before anything could be recorded.
        """
        key = branch.run_key
        known = self._kept.pop(key, None)
        run = self._kept[key] = known or self._run(branch)  # now the newest
        if not known:
            shown = self._shown.get(branch.id)  # a run that was dropped must not lose its words
            run.looked_at = bool(shown and shown.words and shown.basis[0].run_key == key)
            self._drop_oldest({key, *self._present})
        return run

    def _run(self, branch: Branch) -> Run:
        self._printed = NewlyPrinted(self._printed)
        programs = any("program" in words for words in self.system.shown_as.values())
        trace: Trace | None
        try:
            with held_back(self._printed):
                if programs:
                    return self._run_programs(branch)
                trace = simulate_until_flood(
                    self.system, seed=self.seed, schedule=branch.actions, until=branch.until, budget=MOST_EVENTS
                )
        except DslabError as error:
            trace, stopped = getattr(error, "trace", None), str(error)
            if trace is None or not len(trace):
                raise
            if isinstance(error.__cause__, NotImplementedError) and str(error.__cause__) in _STUBS:
                stopped = "It depends on an exercise that is not answered yet. Answer it and run this cell again"
            elif isinstance(error.__cause__, AttributeError) and (lost := lost_job(trace)):
                stopped = f"{lost}. {stopped}"
            elif unforeseen := unforeseen_fault(self.system, trace):
                stopped = f"{unforeseen}. {stopped}"
            elif programs:  # the handler is ours, not the program's
                stopped = re.sub(r"^(\S+) in on_.*? at ", r"\1 at ", stopped)
            return Run(trace, stopped, self.properties, self.setup, error)
        return Run(trace, None, self.properties, self.setup)

    def _run_programs(self, branch: Branch) -> Run:
        """As `simulate` does it, but a flood of messages ends the run long before the budget would."""
        most = MOST_WAITING + len(branch.actions) + 10 * len(self.system.nodes)  # actions and timers wait there too
        with Simulation(self.system, self.seed, branch.actions, budget=MOST_EVENTS) as simulation:
            trace = simulation.run(branch.until, lambda now: len(now.heap) > most).trace()
            flooded = len(simulation.heap) > most
            simulation.discard()
        return Run(trace, FLOOD if flooded else None, self.properties, self.setup)

    def describe(self, branch: Branch, tree: Tree) -> tuple[dict[str, Any], bytes]:
        """What the browser gets for a branch: its description, and the bytes of its own part of the trace."""
        run = self.of(branch)
        first, judged = self._first(branch, tree), not self.hidden and not run.pending
        verdicts = run.verdicts if judged else []
        violations = [v.event for v in verdicts if v.status == VIOLATED]
        events = run.reading.events
        histories = run.histories if judged else {}
        assumptions = run.assumptions if judged and self.simulated else {}
        ending = None
        if self.simulated and not run.pending:
            ending = run.unjudged_dead_end if self.hidden else run.dead_end
        reader = self.reader._replace(verdicts=_decided(verdicts), acts=self._acts(branch))
        story = None if run.pending else run.story(reader)
        disagreement = run.disagreement if judged and not reader.is_predicting else None
        description = {
            "id": branch.id,
            "parent": branch.parent,
            "fork_event": first,
            "fork_us": branch.fork_us,
            "label": branch.label,
            "pinned": branch.pinned,
            "actions": list(branch.actions),
            "digest": run.signed,
            "until_us": to_us(branch.until),
            "verdicts": [_verdict(v, assumptions.get(v.name)) for v in verdicts],
            **({"dead_end": list(ending)} if ending else {}),
            **({"story": story} if story else {}),
            **({"long": True, "pending": run.pending} if run.long else {}),
            **({"histories": histories} if histories else {}),
            **({"strip": run.strip} if run.strip else {}),
            **({"lanes": run.lanes(self.beside)} if self.shows_lanes else {}),
            **({"disagreement": disagreement} if disagreement else {}),
            "truncated": run.stopped,
            "bookmarks": [
                {"us": events[event].time_us, "event": event, "label": label}
                for event, label in branch.bookmarks
                if event < len(events)
            ],
            **run.survey,
            "interesting": sorted({*run.survey["interesting"], *(e for e in violations if e is not None)}),
        }
        if not run.long:
            return description, self._with_words(pack, branch, first)
        if (first,) not in run.packed:
            run.packed[first,] = pack(run.reading, None, first, glossed=False, quorums=run.quorums)
        return description, run.packed[first,]

    def _acts(self, branch: Branch) -> list[tuple[int, str]]:
        """The time and the verb of each action that the reader has added."""
        if self.scenario is None:
            return []
        done, given = (Counter((action["at"], action["do"]) for action in actions)
                       for actions in (branch.actions, self.scenario))
        return [(to_us(at), verb) for at, verb in done - given]

    def whole(self, tree: Tree) -> dict[str, bytes]:
        """The bytes of each branch with its words in them, however long it is."""
        return {name: self._with_words(pack, branch, self._first(branch, tree)) for name, branch in tree.items()}

    def _first(self, branch: Branch, tree: Tree) -> int:
        parent = tree.get(branch.parent or "")
        if not parent:
            return 0
        run = self.of(branch)
        if parent.run_key not in run.shared:
            run.shared[parent.run_key] = shared_prefix(run.reading, self.of(parent).reading)
        return run.shared[parent.run_key]

    def _with_words(self, packer: Callable[..., bytes], branch: Branch, first: int) -> bytes:
        run, key = self.of(branch), (first, packer, branch.id, branch.parent, repr(branch.cause))
        if key not in run.packed:
            says = run.says
            if branch.parent and branch.cause:
                stations = [station["event"] for station in run.survey["stations"]]
                says = announce(says, run.reading, branch.id, branch.parent, first, branch.cause, stations)
            own_words = self.setup.wording.own_words
            options = {"quorums": run.quorums, "own_words": own_words} if packer is pack else {}
            run.packed[key] = packer(run.reading, says, first, **options)
        return run.packed[key]


class Recorded(Runs):
    """A run that exists already: no other schedule can be run.

    Args:
        system: what ran. trace: what was recorded.

    Raises:
        TraceError: the trace has other nodes than the system.
    """

    simulated = False

    def __init__(self, system: System, trace: Trace) -> None:
        if [trace.servers, trace.clients] != [system.servers, system.clients]:
            nodes = ", ".join([*trace.servers, *trace.clients])
            mine = ", ".join(system.nodes)
            raise TraceError(f"the trace has nodes {nodes}, but the system has {mine}; pass the system that produced "
                             "the trace")
        if trace.topology != system.topology:
            raise TraceError("the trace and the system have different topologies; pass the system that produced the "
                             "trace")
        super().__init__(system, trace.seed)
        if trace.shown_as != system.shown_as or system.after_faults:
            trace = copy(trace)
            trace.shown_as, trace.source = system.shown_as, system
        self._recorded = trace

    def of(self, branch: Branch) -> Run:
        """The recorded run, for the branch of its own schedule.

        Raises:
            ScheduleError: any other branch.
        """
        trace = self._recorded
        own = list(branch.actions) == trace.schedule and to_us(branch.until) == trace.until_us
        if branch.parent or not own:
            raise ScheduleError(
                f"{RECORDED}, so it cannot be changed; lab.code() returns a cell that tries it in the simulator"
            )
        return super().of(branch)

    def _run(self, branch: Branch) -> Run:
        return Run(self._recorded, None, self.properties, self.setup)


class Once(Runs):
    """Programs that run in real time. No seed repeats them, so the first run is kept and no other is made."""

    simulated = False
    _only: tuple[Branch, Run] | None = None

    def forget(self) -> None:
        """Keeps the run, which can't be made again."""

    def of(self, branch: Branch) -> Run:
        """The run of the first branch that was asked for.

        Raises:
            ScheduleError: any other branch.
        """
        first, run = self._only = self._only or (branch, super().of(branch))
        earlier = tuple(action for action in first.actions if action["at"] <= branch.until)
        if branch.parent or tuple(branch.actions) != earlier or branch.until > first.until:
            raise ScheduleError(f"{REAL_TIME}; for another run, pass a schedule with your actions to Lab(...)")
        return run if branch.until == first.until else super().of(branch)   # the beginning, behind a prediction


def _as_text(lanes: dict[str, Any]) -> dict[str, str]:
    """Lanes travel as one text, or ipywidgets would search every mark of every branch for buffers at each click."""
    return {"json": json.dumps(lanes, separators=(",", ":"))}


def _decided(verdicts: Sequence[Verdict]) -> list[Decided]:
    """The verdicts that a story tells."""
    decided = []
    for verdict in verdicts:
        if verdict.status in (VIOLATED, REACHED) and verdict.event is not None:
            found = str(verdict.violation.text if verdict.violation else verdict.title)
            decided.append(Decided(verdict.title, verdict.sentence, verdict.event, verdict.status == VIOLATED, found))
    return decided


def _verdict(verdict: Verdict, assumption: str | None = None) -> dict[str, Any]:
    found = verdict.violation
    return {
        "name": verdict.name,
        "status": verdict.status,
        "event": verdict.event,
        "time_us": verdict.time_us,
        "text": found.text if found else verdict.sentence,
        "nodes": list(found.nodes) if found else [],
        "index": found.index if found else None,
        "expected": found.expected if found else None,
        "found": found.found if found else None,
        **({"assumption": assumption, "excused": assumption.endswith(HOLDS_WITHOUT)} if assumption else {}),
    }
