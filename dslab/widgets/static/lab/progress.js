// Finds where the run shows a step of the lesson's task done. labextensions/dslab/steps.js draws the steps, and hands over their
// conditions with the event "dslab-steps". dslab/docs/source-format.md says how to write them.

import { readCondition } from "../shared/conditions.js";
import { violationsOf } from "../time/moments.js";
import { isAtRest } from "../time/pace.js";
import { turnsUntil } from "../time/story.js";

/** @typedef {{event: number, us: number}} Moment */
/** @typedef {Readonly<ReturnType<typeof createProgress>>} Progress */

const GESTURE_CALLS = /(?<!not )(?:did|had)\((?:[^()]|\([^()]*\))*\)/g;
const EFFECT_US = 1_000_000;      // during play, a step is not called missed sooner than this after an action,
const EFFECT_TURNS = 3;           // or than these turning points, since a second with many of them plays for minutes

/** Reads one stage of a condition. The result looks for its moment from `from` on, up to the cursor. */
function readStage(text, spec) {
  const wait = /^wait (\d+)$/.exec(text);
  if (wait || text === "end") {
    return ({ trace, cursor }, from) => {
      const rest = cursor.event === trace.n - 1 && isAtRest(trace) ? trace.endUs : Infinity;
      const us = Math.min(rest, wait ? from.us + 1000 * Number(wait[1]) : Infinity);
      return us <= cursor.time_us ? { event: trace.eventAt(us), us } : null;
    };
  }
  const { test } = readCondition(text, spec);
  return ({ trace, branch, cursor }, from) => {
    for (let { event } = from; event <= cursor.event; event++) {
      // A gesture runs after the other events of its instant, so a reply of that instant is not its result.
      if (text.startsWith("answered(") && trace.time(event) === from.us) continue;
      if (test({ trace, branch, event, get frame() { return trace.frameAt(event); } })) return { event, us: Math.max(from.us, trace.time(event)) };
    }
    return null;
  };
}

/**
 * Follows the cursor, and returns the moment at which the last stage came true, or null. No event is judged twice for a stage.
 * @returns {(store: any) => Moment | null}
 */
export function followStep(condition, spec) {
  const stages = condition.split(" then ").map((text) => readStage(text.trim(), spec));
  let [trace, passed, from] = [null, 0, null];
  return (store) => {
    if (trace !== store.trace) [trace, passed, from] = [store.trace, 0, { event: 0, us: 0 }];
    for (; passed < stages.length; passed++) {
      const found = stages[passed](store, from);
      from = found ?? { event: Math.max(from.event, store.cursor.event + 1), us: from.us };
      if (!found) return null;
    }
    return from.event <= store.cursor.event && from.us <= store.cursor.time_us ? from : null;
  };
}

/** Follows where a step will be done if the run on show only plays on. */
function foreseeStep(condition, spec) {
  const follow = followStep(condition, spec);
  return ({ trace, branch }) => follow({ trace, branch, cursor: { event: trace.n - 1, time_us: Number.MAX_SAFE_INTEGER } });
}

/** Whether play alone would bring a step as far as a gesture that the reader has not made. A deadline may be over. */
function awaitsGesture(condition, { store, spec }) {
  const stages = condition.split(" then ");
  const stuck = stages.find((_, i) => !foreseeStep(stages.slice(0, i + 1).join(" then "), spec)(store));
  return Boolean(stuck?.startsWith("did(")) && !/\bat\s*</.test(stuck);
}

/** Returns when the failure that a step asks for happens, if it is already over at `us`. */
function missedFailureUs(condition, { store, spec }, us) {
  const done = foreseeStep(condition, spec)(store);
  const isFailure = done && violationsOf(store.branch).some(({ event }) => event === done.event);
  if (!isFailure || done.us >= us) return undefined;
  const event = store.trace.eventAt(us);
  const outcome = readStage(condition.split(" then ").at(-1).trim(), spec);
  return outcome({ ...store, cursor: { event, time_us: us } }, { event, us }) ? undefined : done.us;
}

/** Returns the gesture of a step that no earlier step asks for, if it has one. */
function ownGesture(conditions, step) {
  const isOwn = (stage) => stage.startsWith("did(") && !conditions.slice(0, step).some((earlier) => earlier?.includes(stage));
  return conditions[step].split(" then ").find(isOwn);
}

/** Follows whether the reader has turned to a step: its own gesture is made, and the step before needs at most more time. */
function followBeginning(conditions, step, spec) {
  const gesture = ownGesture(conditions, step);
  const before = conditions[step - 1]?.replace(/\sthen\swait\s\d+$/, "");
  return before && gesture ? followStep(`${before} then ${gesture}`, spec) : () => null;
}

/** Follows whether the reader has made a gesture that only a later step asks for. The `scripted` actions are the lesson's. */
function followOvertaking(conditions, step, spec, scripted) {
  const calls = conditions.slice(step + 1).join(" ").match(GESTURE_CALLS) ?? [];
  const isNew = (call) => !conditions.slice(0, step + 1).some((earlier) => earlier.includes(call.slice(3, -1)));
  const gestures = calls.filter(isNew).map((call) => followStep(call, spec));
  let [seen, own] = [null, null];
  return ({ trace, branch, cursor }) => {
    if (branch.actions !== seen) [seen, own] = [branch.actions, { actions: branch.actions.filter((action) => !scripted.has(JSON.stringify(action))) }];
    return own.actions.length > 0 && gestures.some((follow) => follow({ trace, branch: own, cursor }));
  };
}

/** Follows whether a task's only step has been carried out on another target. No later step can show that it was missed. */
function followMistake(conditions, spec) {
  const anywhere = conditions.length === 1 && conditions[0].replace(/^(did\('\w+') where [^()]*\)/, "$1)");
  return anywhere && anywhere !== conditions[0] ? followStep(anywhere, spec) : () => null;
}

/** @param {HTMLElement} root */
export function createProgress(root, { store, spec }) {
  const open = new Map();
  const beginnings = new Map();
  const readable = new Set();
  let task = null;
  let latestDone = -1;
  let missed = [];

  root.addEventListener("dslab-steps", (event) => {
    task = /** @type {CustomEvent} */ (event).detail;
    const scripted = new Set(store.branch?.actions.map((action) => JSON.stringify(action)));
    latestDone = -1;
    missed = [];
    open.clear();
    beginnings.clear();
    readable.clear();
    for (const [step, condition] of task.conditions.entries()) {
      try {
        if (!condition) continue;
        open.set(step, {
          follow: followStep(condition, spec), foresee: foreseeStep(condition, spec),
          isOvertaken: followOvertaking(task.conditions, step, spec, scripted), isMistaken: followMistake(task.conditions, spec),
        });
        beginnings.set(step, followBeginning(task.conditions, step, spec));
        readable.add(condition);
      } catch {
        // The cell was edited, and a node of the condition is gone. The reader turns this step by hand.
      }
    }
  });

  /** Whether play has shown the effect of the latest action. */
  function hasShownEffect() {
    const { branch: { actions, story }, trace, cursor } = store;
    const actedUs = 1000 * Math.max(0, ...actions.map(({ at }) => at).filter((ms) => 1000 * ms <= cursor.time_us));
    const turns = story ? turnsUntil(story, cursor.event) - turnsUntil(story, trace.eventAt(actedUs)) : 0;
    return cursor.time_us > actedUs + EFFECT_US || turns >= EFFECT_TURNS;
  }

  /** The steps that the reader has left behind, and that more play would not complete. A further action does not hide one. */
  function missedSteps() {
    const hasSettled = !store.playing || hasShownEffect();
    const isMissed = (step, { isOvertaken, isMistaken, foresee }) =>
      (step < latestDone || isMistaken(store) || ((hasSettled || missed.includes(step)) && isOvertaken(store))) && !foresee(store);
    return [...open].filter(([step, followers]) => isMissed(step, followers)).map(([step]) => step);
  }

  /** Whether a missed step only lacks a gesture. One that hit the wrong target has changed the run for good. */
  const canBeFinished = (step) => !open.get(step).isMistaken(store) && awaitsGesture(task.conditions[step], { store, spec });

  return {
    /** Where play should stop, because a step is done there and the reader has not begun a later one. Reading ahead begins none. */
    stop() {
      if (store.asking || !task?.isShown?.()) return null;
      const awaited = [...open].filter(([step, { follow, isOvertaken }]) => !task.isDone(step) && follow(store) && !isOvertaken(store));
      return awaited.length ? { us: Math.min(...awaited.map(([, { follow }]) => follow(store).us)) } : null;
    },
    /**
     * Where the next step will be done without a further gesture, if that is later than `moment`.
     * @param {Moment} moment
     * @returns {Moment | null}
     */
    doneAfter(moment) {
      if (store.asking || !task?.isShown?.()) return null;
      const order = (a, b) => a.us - b.us || a.event - b.event;
      const ends = [...open.values()].map(({ foresee }) => foresee(store));
      const [next] = ends.filter((end) => end && order(end, moment) >= 0).sort(order);
      return next && order(next, moment) > 0 ? next : null;
    },
    /**
     * Shortens a jump to `us` that would hide a failure which the task asks the reader to cause.
     * @param {number | undefined} us
     * @param {number} editedUs where the run was edited; an earlier failure is not a result of that edit
     */
    limitJump(us, editedUs) {
      if (us === undefined) return us;
      const failures = [...readable].map((condition) => missedFailureUs(condition, { store, spec }, us) ?? us);
      return Math.min(us, ...failures.filter((failureUs) => failureUs >= editedUs));
    },
    /** Reports the steps that are begun, done or missed at the cursor. */
    update() {
      // An edited run arrives while the cursor is still where the old run was, and the reader has not seen that moment of it.
      if (root.dataset.pending === "edit") return;
      for (const [step, { follow }] of open) {
        if (!store.asking && beginnings.get(step)?.(store)) {
          beginnings.delete(step);
          task.begun?.(step);
        }
        if (store.asking || !follow(store)) continue;
        open.delete(step);
        latestDone = Math.max(latestDone, step);
        task.done(step, Boolean(ownGesture(task.conditions, step)));
      }
      if (!task || store.asking) return;
      missed = missedSteps();
      task.missed?.(missed, canBeFinished);
    },
  };
}
