"""A Lab over a run that is observed instead of simulated, and that may grow while it plays."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cached_property
from typing import Any, NamedTuple

from dslab.check.invariants import VIOLATED, Verdict
from dslab.sim import DslabError, ScheduleError, System, Trace
from dslab.sim.records import records_of
from dslab.sim.schedule import to_us, whole_ms
from dslab.view import storyboard, survey
from dslab.view.keyframes import BREAKS
from dslab.view.sentences.teller import TurningPoint
from dslab.view.still.storyboard import Storyboard
from dslab.view.story.edit import Reader, for_the_browser
from dslab.view.story.general import TIME_PASSES
from dslab.view.story.verdicts import tell_violation
from dslab.view.words import Said

from .branches import MAIN, Branch, Branches
from .bundle import parts_for
from .lab import Lab
from .methods import make_action
from .pictures import CLUSTER
from .predict import Prediction
from .runs import Properties, Run, Runs, Setup
from .saved import Bundle, saved
from .served import Served
from .spec import lab_spec

OBSERVED = "this lab only shows what was observed"


class Replay(NamedTuple):
    """An observed run, ready to play.

    Attributes:
        system: declares how the nodes are drawn, and the properties. It is never simulated.
        says, turns, situations: the sentences, by event.
        asked_us: the moment of the question, or 0.
    """

    system: System
    trace: Trace
    says: dict[int, Said]
    turns: dict[int, TurningPoint]
    situations: dict[int, str]
    asked_us: int


class ObservedRun(Run):
    """A replay up to a time. It brings its own sentences, since it has no messages for a narrator to read."""

    def __init__(self, replay: Replay, until_us: int, properties: Properties, setup: Setup) -> None:
        whole, records = replay.trace, records_of(replay.trace)
        self._replay = replay
        trace = Trace(
            system=whole.system, seed=0, schedule=[], until_us=until_us, servers=whole.servers, clients=whole.clients,
            events=records.first_events(self._last_event(until_us) + 1), patches=records.patches, messages=[],
        )  # fmt: skip
        trace.shown_as = replay.system.shown_as
        super().__init__(trace, None, properties, setup)

    def _last_event(self, time_us: int) -> int:
        return records_of(self._replay.trace).count_events_before(time_us + 1) - 1

    @property
    def signed(self) -> str:
        """No digest, since no seed repeats this run."""
        return ""

    @cached_property
    def says(self) -> dict[int, Said]:
        return {event: said for event, said in self._replay.says.items() if event < len(self.trace)}

    @cached_property
    def survey(self) -> dict[str, Any]:
        majors = [event for event, turn in self._replay.turns.items() if turn.major and event in self.says]
        return survey(self.reading) | {"interesting": majors}

    @cached_property
    def verdicts(self) -> list[Verdict]:
        """One observation may change several nodes, so a verdict belongs to the last event of its instant."""
        return [
            verdict if verdict.time_us is None else verdict._replace(event=self._last_event(verdict.time_us))
            for verdict in super().verdicts
        ]

    def story(self, reader: Reader) -> dict[str, list[Any]]:
        if reader.is_predicting:
            return {"turns": [], "situations": []}
        turns = dict(self._replay.turns)
        for verdict in reader.verdicts:
            if verdict.is_broken:
                said = self.says.get(verdict.event, TIME_PASSES)
                turns[verdict.event] = tell_violation(verdict, said, said)
        return {"turns": for_the_browser(turns), "situations": list(map(list, self._replay.situations.items()))}


class ObservedRuns(Runs):
    """A replay, and its beginning for an open prediction."""

    simulated = False

    def __init__(self, replay: Replay) -> None:
        super().__init__(replay.system, 0)
        self._replay = replay

    def of(self, branch: Branch) -> Run:
        if branch.parent or branch.actions:
            raise ScheduleError(f"{OBSERVED}; to try something else, change the cell and run it again")
        return super().of(branch)

    def _run(self, branch: Branch) -> Run:
        return ObservedRun(self._replay, to_us(branch.until), self.properties, self.setup)


class LiveLab(Lab):
    """Plays the latest replay that any thread has given it; see static/lab/live.js.

    A notebook saves only the picture of `before`, because a real run differs each time.

    Attributes:
        verbs: the actions that `_steer` carries out while the run goes on.
        buttons: the words on the buttons above the story.
    """

    verbs: tuple[str, ...] = ()

    def __init__(self, before: Replay, predict: Prediction | None = None) -> None:
        self._before, self._predict, self._guide, self._answered = before, predict, None, None
        if predict:
            predict._ask()
        self._round, self._is_growing = 0, False
        self.buttons: list[str] = []
        self._on_press: Callable[[str], None] = lambda button: None
        runs = ObservedRuns(before)
        spec = self._spec_for(runs, before.trace, start_us=0)
        Served.__init__(self, Branches([], 0), runs, parts_for(spec["words"], False), spec)

    def offer(self, buttons: Sequence[str], on_press: Callable[[str], None]) -> None:
        """Shows these buttons. `on_press` gets the words of the one that is pressed."""
        with self._lock:
            self.buttons, self._on_press = list(buttons), on_press
            self.spec = self.spec | {"live": self._liveness()}

    def code(self, branch: str | None = None) -> str:
        """Raises a `DslabError`, because no code can reproduce a run of real processes. Use `save` instead."""
        raise DslabError(f'{OBSERVED}, so no code can reproduce it; save it with `.save("run.json")`')

    def _show(self, replay: Replay, is_growing: bool, is_new: bool = False) -> None:
        """Replaces the run by a longer one, or by a new one."""
        with self._lock, self.hold_sync():
            self._round += is_new
            self._is_growing, start_us = is_growing, self.spec["start_us"]
            if self._predict and not (self.feedback and self.feedback["played"]):
                start_us = replay.asked_us
            moves_cursor = is_new or start_us != self.spec["start_us"]
            self._runs, self._tree = ObservedRuns(replay), Branches([], whole_ms(replay.trace.until_us / 1000))
            self.spec = self._spec_for(self._runs, replay.trace, start_us)
            self._publish(MAIN if moves_cursor else None, start_us, sign=False)
            if self._answered:
                self._give_feedback(self._seen.get(MAIN, start_us))

    def _spec_for(self, runs: Runs, trace: Trace, start_us: int) -> dict[str, Any]:
        return lab_spec(runs, trace, self.verbs) | {
            "start_us": start_us,
            "speed": "auto",
            "title": trace.system,
            "predict": self._predict.spec() if self._predict else None,
            "recorded": OBSERVED,
            "beside": None,
            "details": True,  # lessons and slides point to its view, which no cell could name
            "pictures": [CLUSTER],
            "picture": CLUSTER,
            "live": self._liveness(),
        }

    def _liveness(self) -> dict[str, Any]:
        """Returns the page's `spec.live`.

        While the run is `growing`, playback waits at the latest event for the next one. If it is also `steered`, the
        lab's buttons act on the real processes, and playback keeps up with the latest event.
        """
        steered = self._is_growing and bool(self.verbs)
        return {"round": self._round, "growing": self._is_growing, "steered": steered, "buttons": self.buttons}

    def _act(self, verb: str, args: tuple[Any, ...], kwargs: dict[str, Any], at: float | None) -> None:
        if verb not in self.verbs or at is not None or not self._is_growing:
            raise ScheduleError(f"{OBSERVED}; to try something else, start another run")
        self._steer(make_action(verb, args, kwargs, 0, self._runs.system))

    def _steer(self, action: dict[str, Any]) -> None:
        """Does one of `verbs` to the running system."""
        raise NotImplementedError

    def _decisive_us(self) -> int:
        """A real run has no fixed length. Its end decides, or a failure, which an open question would hide."""
        assert self._predict
        run = self._run(MAIN)
        times = [run.reading.events[event].time_us for event, _ in run.violations]
        times = [time_us for time_us in times if time_us > self.spec["start_us"]]
        if not self._is_growing and run.trace.until_us:
            times.append(run.reading.events[-1].time_us)
        return int(min([to_us(self._predict.reveal), *times]))

    def _page(self, **view: Any) -> str:
        return super()._page(**view, live=self._liveness() | {"growing": False, "steered": False, "buttons": []})

    def _storyboard(self, whole_run: bool = True) -> Storyboard:
        return self._draw(self._runs, self._shown(self._tree[MAIN]))

    def _draw(self, runs: Runs, branch: Branch) -> Storyboard:
        run, asking = runs.of(branch), self._is_predicting()
        faults = [event.id for event in run.reading.events if event.kind in BREAKS]
        return storyboard(
            run.reading,
            run.trace.system,
            [*(event for event, _ in run.violations), *faults[:3], max(run.says)],
            note=f"Predict: {self._predict.question}" if self._predict and asking else "",
            asking=asking,
            broken=[verdict.title for verdict in run.verdicts if verdict.status == VIOLATED],
            facts=run.survey | {"stations": []},  # else it would count commits, which nobody has observed
            says=run.says,
            system=runs.system,
            is_observed=True,
        )

    def _repr_mimebundle_(self, **kwargs: Any) -> Bundle:
        picture = self._draw(ObservedRuns(self._before), Branch(MAIN, until=0)).svg
        view = Served._repr_mimebundle_(self, **kwargs)
        return saved(view, repr(self), picture, self._is_predicting(), kwargs.get("exclude"))

    def __repr__(self) -> str:
        return " ".join(f"{headline}. {reason}" for headline, reason in self._before.says.values())
