"""An ensemble to play with: three clients take turns with a lock, and buttons and menus bring the faults."""

from __future__ import annotations

import queue
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress
from functools import partial
from typing import Any

from dslab.lessons.clusters.chart import ZOOKEEPER, LiveChart
from dslab.services.student.troubles import is_stub
from dslab.sim import DslabError
from dslab.sim.schedule import Action
from dslab.sim.verbs import VERB_TABLE
from dslab.view.words import UNANSWERED

from .current import new_ensemble, say_if_standin
from .program import Program
from .replay.moments import FILE
from .stage import LINE, Stage

SECONDS, SESSION, CLIENTS, LINES = 120, 5, 3, 4
_STEP = 0.8  # seconds between two lines
START, STOP = "Start", "Stop"


class Playground(LiveChart):
    """Each press of Start runs an ensemble of its own, in a thread, so that other cells can run meanwhile."""

    verbs = ("crash", "restart", "pause", "resume", "partition", "heal")

    def __init__(self, function: Callable[..., Any]) -> None:
        super().__init__(ZOOKEEPER, first_words="Press Start.")
        self._function = function
        self._pressed: queue.SimpleQueue[str | Action] = queue.SimpleQueue()
        self._thread: threading.Thread | None = None
        self.offer([START], self.press)

    def press(self, button: str) -> None:
        """Does what the button with these words does."""
        if self._thread and self._thread.is_alive():
            self._pressed.put(button)
        elif button == START:
            self._pressed = queue.SimpleQueue()
            self._thread = threading.Thread(target=self._run_once, name="dslab-playground", daemon=True)
            self.offer([STOP], self.press)
            self._thread.start()

    def stop(self) -> None:
        """Ends the run, and waits until its processes are gone."""
        self._pressed.put(STOP)
        if self._thread:
            self._thread.join()

    def _steer(self, action: Action) -> None:
        if FILE in (action.get("node"), *(node for group in action.get("groups", ()) for node in group)):
            raise DslabError("the file cannot fail or be cut off; choose servers and clients")
        self._pressed.put(action)

    def _leave(self) -> None:
        self._pressed.put(STOP)
        super()._leave()

    def _run_once(self) -> None:
        try:
            self.wait("The servers are starting.")
            if is_stub(self._function):
                raise DslabError(UNANSWERED)
            with new_ensemble() as ensemble:
                with closing(Stage(ensemble, self.push)) as stage:
                    self._play(stage)
                self.push(stage.trace(), live=False)
        except (DslabError, OSError) as error:
            self.wait(str(error))
        finally:
            self.offer([START], self.press)

    def _play(self, stage: Stage) -> None:
        stage.create(LINE)
        for number in range(1, CLIENTS + 1):
            self._launch(stage, f"c{number}")
        end, step = time.monotonic() + SECONDS, 0.0
        while time.monotonic() < end and not stage.seen.is_full:
            if time.monotonic() > step:
                step = time.monotonic() + _STEP
                for one in [one for one in stage.programs.values() if not one.fault]:
                    one.allow() if one.ready else one.give_job(LINES) if one.ended else None
            buttons = self._buttons(stage)
            self.offer([*buttons, STOP], self.press)
            with suppress(queue.Empty):
                if (pressed := self._pressed.get(timeout=0.1)) == STOP:
                    return
                if not isinstance(pressed, str):
                    self._carry_out(stage, pressed)
                elif pressed in buttons:
                    buttons[pressed]()

    def _carry_out(self, stage: Stage, action: Action) -> None:
        """A paused lab shows the past, so an action that no longer fits its node is left out."""
        verb, name = action["do"], action.get("node", "")
        if verb == "partition":
            stage.partition(action["groups"])
        elif verb == "heal":
            stage.heal()
        elif (trace := stage.trace()).state_at(len(trace) - 1)[name]["status"] not in (VERB_TABLE[verb].statuses or ()):
            return
        elif verb == "restart" and name in stage.programs:
            self._launch(stage, name)
        else:
            getattr(stage, verb)(name)

    def _launch(self, stage: Stage, name: str) -> None:
        stage.launch(name, self._function, SESSION).give_job(LINES)

    def _buttons(self, stage: Stage) -> dict[str, Callable[[], None]]:
        """A fault hits the client that is at work, or the leader, at the moment of the press."""
        def owner() -> Program | None:
            running = [one for one in stage.programs.values() if not one.fault]
            stage.wait_for(lambda: any(one.ready for one in running), running, _STEP / 2)
            return next((one for one in running if one.ready), None)

        def hit_owner(fault: Callable[[str], None]) -> None:
            if one := owner():
                fault(one.name)

        def crash_leader() -> None:
            if stage.ensemble.has_majority:
                stage.crash(stage.ensemble.leader())

        faults = {one.fault: one.name for one in stage.programs.values()}
        buttons: dict[str, Callable[[], None]] = {}
        if name := faults.get("paused"):
            buttons[f"Resume {name}"] = partial(stage.resume, name)
        else:
            buttons["Pause the holder"] = partial(hit_owner, stage.pause)
        if name := faults.get("crashed"):
            buttons[f"Restart {name}"] = partial(self._launch, stage, name)
        else:
            buttons["Crash the holder"] = partial(hit_owner, stage.crash)
        if stage.ensemble.has_majority:
            buttons["Crash the leader"] = crash_leader
        for member in stage.ensemble.crashed[:1]:
            buttons[f"Restart {member}"] = partial(stage.restart, member)
        return buttons


def play_with(function: Callable[..., Any]) -> Playground:
    """Opens a lab with buttons, in which three clients run `function(zk, job)` repeatedly for up to two minutes."""
    say_if_standin(shared=False)
    return Playground(function)
