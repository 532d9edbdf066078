"""Does all that the playground's controls ask for, around one or two labs."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from threading import RLock
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.check.invariants import NOT_EVALUABLE, VIOLATED, Verdict
from dslab.check.liveness.progress import settled
from dslab.protocols.offers import Offer, OfferError
from dslab.sim.numpy_numbers import accepts_numpy
from dslab.sim.schedule import Action, check_schedule
from dslab.sim.wording import count, listed
from dslab.widgets.branches import _label

from . import link
from .controls import Control, describe
from .labs import Figures, PlaygroundLab
from .schedules import in_order, is_load, load, mirror, opening, random_faults, translate
from .search import Search
from .setups import Position, Setup, choose, find_offer

__all__ = ["Control", "Controller", "Figures"]
SHARED = ("loss", "delay", "seed", "load")      # both labs have the same
WORDS = {"nodes": "the number of servers", "load": "the clients' requests"}


class Controller:
    """The playground without its face. An action returns what to tell the user, or raises DslabError and does nothing.

    Args:
        protocol: a name, a link, a System, a node class, or a function from the size to a System.
        beside: the protocol of a second lab, or a dict of its arguments.
        site: the address of the playground's page, with which links begin.
        choices: the fields of `Setup`, and the protocol's settings.
    """

    @accepts_numpy
    def __init__(self, protocol: Any = "raft", *, beside: Any = None, site: str | None = None, **choices: Any) -> None:
        self.labs: list[PlaygroundLab] = []
        self.on_change: Callable[[], object] | None = None      # called when a lab shows another run
        self.site, self.notice = site, ""
        self._earlier: list[list[Position]] = []
        self._lock, self._mirroring = RLock(), False
        if isinstance(protocol, str) and (re.search(r"dslab\d|#|://", protocol) or len(protocol) > 60):
            if beside or any(value is not None for value in choices.values()):
                raise OfferError("a link includes all its settings: pass it on its own, then change them with the "
                                 "controls")
            self.notice = self.open(protocol)
        else:
            if choices.get("load") is None:
                choices["load"] = bool(beside)
            setups = [choose("raft" if protocol is None else protocol, **choices)]
            if beside:
                setups.append(_like(setups[0], **(beside if isinstance(beside, dict) else {"protocol": beside})))
            self._open([_fresh(setup) if beside else _started(_fresh(setup)) for setup in setups])
        self._own = {f"own-{side}": setup.protocol for side, setup in enumerate(self.setups)
                     if isinstance(setup.protocol, Offer)}

    @property
    def lab(self) -> PlaygroundLab:
        return self.labs[0]

    @property
    def setups(self) -> list[Setup]:
        return [lab.choices for lab in self.labs]

    @property
    def offers(self) -> list[Offer]:
        return [setup.offer for setup in self.setups]

    def controls(self) -> list[Control]:
        """What can be set and pressed now."""
        return list(describe(self.setups, self._own))

    @accepts_numpy
    def set(self, control: str, value: Any) -> str:
        """Changes a choice, and keeps the user's actions where they still apply."""
        side, name = self._find(control, button=False)
        old, setups = self._positions(), self.setups
        if name in ("protocol", "beside"):
            value = self._own.get(str(value), value)
        if name == "beside":
            first = replace(setups[0], load=True) if value and len(old) == 1 else setups[0]
            setups = [first, _like(first, value)] if value else [first]
        elif name in SHARED:
            setups = [replace(setup, **{name: value}) for setup in setups]
        elif name == "protocol":
            setups[0] = _like(setups[-1], value) if len(old) == 2 else _like(setups[0], value, nodes=None)
        else:
            setups[side] = _changed(setups[side], name, value)
        dropped: list[Action] = []
        positions = [_carried(position, setup, dropped) for position, setup in zip([old[0], old[-1]], setups)]
        if len(positions) == 2:     # the changed lab may now have a server that a fault of the other one names
            side = 1 if name == "beside" else side
            other, changed = positions[1 - side], positions[side]
            schedule = mirror(other.schedule, other.setup, changed.schedule, changed.setup)
            positions[side] = changed._replace(schedule=schedule, moment=old[0].moment)     # they share one clock
        elif name == "protocol":
            positions = [_started(positions[0])]
        branched = [lab for lab in self.labs if len(lab.branches) > 1]
        self._open(positions)
        sentences = [f"The new run leaves out what no longer applies: {_named(dropped)}."] if dropped else []
        if any(lab not in self.labs for lab in branched):
            sentences.append("Only the branch that you were in is kept.")
        return " ".join(sentences)

    def press(self, control: str) -> str:
        """Does what a button says."""
        side, name = self._find(control, button=True)
        if name == "random_faults":
            return self._add_faults()
        if name == "find_failure":
            return self._find_failure()
        if name == "start_over":
            self._open([_fresh(setup) for setup in self.setups])
        elif name == "back":
            if not self._earlier:
                return "No run has been replaced yet. To remove a fault, use Undo in the lab."
            self._open(self._earlier[-1])
            del self._earlier[-2:]
        else:
            lab = self.labs[side]
            made = sum(action["do"] == "request" and not is_load(action, lab.choices) for action in lab.schedule())
            request = lab.choices.offer.requests[int(name.removeprefix("request:"))]
            lab.request(request.command(made + (2_001 if lab.choices.load else 1)))     # no value of the load
        return ""

    def link(self) -> str:
        """The current branches and moments as a link. It simulates them once, to be sure that the link opens."""
        text = link.encode(self._positions(), self._digest())
        return f"{self.site.partition('#')[0]}#{text}" if self.site else text

    def open(self, text: str) -> str:
        """Shows the runs of a link."""
        try:
            positions, digest = link.decode(text)
            self._open(positions)
        except link.LinkError:
            raise
        except OfferError:
            raise link.LinkError("This link asks for a protocol or setting that this course does not offer.") from None
        except Exception:   # any value of a link can have any type
            raise link.LinkError(link.DAMAGED) from None
        return "" if digest == self._digest() else ("This run differs from the original, because the link was created "
                                                    "with another version of the course.")

    def figures(self) -> list[Figures]:
        """The figures of each lab, with a note on the actions that the other one lacks."""
        figures = []
        for lab, other in zip(self.labs, reversed(self.labs)):
            alone = [action for action in lab.schedule() if other is not lab and not is_load(action, lab.choices)
                     and not translate(action, lab.choices, other.choices)]
            own = [f"{name}={value}" for name, value in _shared(lab.choices).items()
                   if value != getattr(other.choices, name)]
            if alone:
                own.append(_named(alone))
            figures.append(lab.figures(f"Only in this lab: {', '.join(own)}." if own else ""))
        return figures

    def close(self) -> None:
        """Closes the labs."""
        for lab in self.labs:
            lab._leave()

    def _find(self, name: str, button: bool) -> tuple[int, str]:
        sides = {control.id: control.side for control in self.controls() if (control.kind == "button") == button}
        if name not in sides:
            raise OfferError(f"the playground has no {name!r:.40} here: choose from {', '.join(sides)}")
        return sides[name] or 0, name.removeprefix("b:")

    def _positions(self) -> list[Position]:
        return [lab.position() for lab in self.labs]

    def _digest(self) -> str:
        return "".join(lab.digest()[:8] for lab in self.labs)

    def _open(self, positions: list[Position]) -> None:
        """Replaces the labs that are not at these positions. If one cannot be opened, the old ones stay."""
        before, old, new = self._positions(), self.labs, []
        try:
            for side, position in enumerate(positions):
                new.append(old[side] if position in before[side:side + 1] else PlaygroundLab(position, self._follow))
                new[-1]._lock = self._lock      # each lab changes the other, perhaps from another thread
            self.labs = new
        finally:
            for lab in {*old, *new} - {*self.labs}:
                lab._leave()
        if before:
            self._earlier.append(before)

    def _follow(self, lab: PlaygroundLab) -> None:
        """Repeats in the other lab what has been done in this one."""
        if self._mirroring or lab not in self.labs:
            return
        self._mirroring = True
        try:
            for other in {*self.labs} - {lab}:
                setup, schedule, until, moment, _ = lab.position()
                other.run_until(until)
                actions = mirror(schedule, setup, other.schedule(), other.choices)
                if actions != other.schedule():
                    other.show(actions, None if lab.branch == lab.reported.id else lab._tree[lab.branch].label)
                    other.run_until(until)
                    other.seek(moment)
                lab.run_until(other.position().until)
        finally:
            self._mirroring = False
        if self.on_change:
            self.on_change()

    def _add_faults(self) -> str:
        lab = min(self.labs, key=lambda lab: len(lab.choices.system.servers))
        setup, now = lab.choices, self.lab.position().moment
        kinds = [kind for kind in setup.offer.faults if all(kind in offer.faults for offer in self.offers)]
        faults = random_faults(setup, kinds, 1_000 * setup.seed + len(lab.schedule()), 3, now)
        if "restart" not in kinds:      # some servers must be left
            crashes = [fault for fault in faults if fault["do"] == "crash"]
            faults = [fault for fault in faults if fault not in crashes[1:]]
        ended = check_schedule(settled(faults, setup.system, now + 3_000))
        faults = [fault for fault in ended if fault["do"] != "restart" or "restart" in kinds]
        if not faults:
            return "No random fault applies to every protocol here. Click a server to inject a fault yourself."
        lab.run_until(now + 5_000)
        kept = [action for action in lab.schedule() if "message" not in action or action["at"] <= now]
        lab.show(in_order(kept + faults), "random faults")
        for shown in self.labs:
            shown.seek(now)
        return f"The new branch contains {len(faults)} faults and repairs in the next three seconds. Press play."

    def _find_failure(self) -> str:
        runs = 0
        for side, setup in sorted(enumerate(self.setups), key=lambda pair: not pair[1].variant):
            search = Search(setup)
            with captured():
                found = search.find()
            runs += search.runs
            if not found and search.undecided:
                return ("The search was inconclusive, because a run was too long. Try fewer servers, or look for an "
                        "infinite loop.")
            if not found:
                continue
            failure, verdict = found
            positions = [_carried(failure, replace(other, **_shared(failure.setup)), []) for other in self.setups]
            positions[side] = failure
            self._open([position._replace(moment=failure.moment) for position in positions])
            if search.undecided:
                return (f'The search was inconclusive. In this run, "{verdict.title}" neither holds nor fails for long '
                        "enough to decide.")
            changed = [WORDS.get(name, f"the {name}") for name in ("nodes", "settings", *SHARED)
                       if getattr(setup, name) != getattr(failure.setup, name)]
            needed = count(len(failure.schedule), "action") if failure.schedule else "no faults at all"
            return (f"{setup.offer.title}: {_what_fails(verdict, failure)}. The shortest run found has {needed}."
                    + (f" The search changed {listed(changed)}." if changed else ""))
        if not any(setup.system.always or setup.system.eventually or setup.system.after_faults
                   for setup in self.setups):
            return (f"No handler failed in {count(runs, 'run')}. To check more than that, pass always=[a_property] to "
                    "System(...).")
        return (f"No failure was found in {count(runs, 'run')} with the usual network and the faults that the model "
                "allows. This is not a proof. Change the seed to try other runs.")


def _what_fails(verdict: Verdict, failure: Position) -> str:
    """Names the property and the moment. It adds the reason, except for broken safety, which the lab explains."""
    outcome = {VIOLATED: "is violated", NOT_EVALUABLE: "cannot be judged"}.get(verdict.status,
        "has still not been reached")
    sentence = f'"{verdict.title}" {outcome} at {failure.moment / 1000:.3f} s'
    if not verdict.violation or (verdict.kind, verdict.status) == ("always", VIOLATED):
        return sentence
    reason = verdict.violation.text.rstrip(".")
    if isinstance(failure.setup.protocol, str):     # advice on `tolerates` is for the author of a system
        reason = re.sub(r"; [^;]* tolerates=\d+", "", reason)
    return f"{sentence}: {reason}"


def _shared(setup: Setup) -> dict[str, Any]:
    return {name: getattr(setup, name) for name in SHARED}


def _like(model: Setup, protocol: Any = None, **choices: Any) -> Setup:
    """A setup with the model's network, seed and load, and as nearly its size as the protocol allows."""
    protocol = model.protocol if protocol is None else protocol
    if isinstance(protocol, str | Offer):
        least, _, most = find_offer(protocol).sizes
        choices.setdefault("nodes", min(max(least, model.nodes), most))
    elif callable(protocol):
        choices.setdefault("nodes", model.nodes)
    return choose(protocol, **{**_shared(model), **choices})


def _changed(setup: Setup, name: str, value: Any) -> Setup:
    """The setup with another setting, variant or size. Settings follow a size that narrows their range."""
    if name.startswith("setting:"):
        return replace(setup, settings={**setup.settings, name.removeprefix("setting:"): value})
    if name == "variant":
        return replace(setup, variant=value or None)
    setup, settings = replace(setup, nodes=value, settings={}), dict(setup.settings)
    for setting in setup.offer.settings:
        if setting.name in settings:
            least, _, most = setting.bounds(value)
            settings[setting.name] = min(max(least, settings[setting.name]), most)
    return replace(setup, settings=settings)


def _fresh(setup: Setup) -> Position:
    empty = Position(setup, [])
    return empty._replace(schedule=load(setup, 0, empty.until))


def _started(position: Position) -> Position:
    """Adds the opening request, unless the run has a request already."""
    if any(action["do"] == "request" for action in position.schedule):
        return position
    return position._replace(schedule=opening(position.setup) + position.schedule)


def _carried(old: Position, setup: Setup, dropped: list[Action]) -> Position:
    """The position with another setup. Actions that cannot be kept are added to `dropped`."""
    if setup == old.setup:
        return old
    actions = load(setup, 0, old.until)
    for action in old.schedule:
        if is_load(action, old.setup) or (action in opening(old.setup) and action not in opening(setup)):
            continue
        if moved := translate(action, old.setup, setup):
            actions.append(moved)
        else:
            dropped.append(action)
    return Position(setup, in_order(actions), old.until, old.moment if setup.protocol == old.setup.protocol else 0)


def _named(actions: list[Action]) -> str:
    names = [f"{_label(action)} at {action['at'] / 1000:.3f} s" for action in actions[:3]]
    return listed([*names, f"{len(actions) - 3} more"] if len(actions) > 3 else names)
