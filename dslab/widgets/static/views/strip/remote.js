// A presenter's remote stops at each step of a short order, at some of a long one, and where a property breaks.

import { evenlyApart, violationsOf } from "../../time/moments.js";
/** @import { Store } from "../../shared/context.js" */
/** @import { Shown } from "./types.js" */

const MAIN_STEPS = 8;
const LONGEST_STEPS_MS = 4000;   // from one main step to the next

/**
 * Returns the `turn` of shared/presenter.js.
 * @param {Store} store
 * @param {object} needs
 * @param {() => Shown} needs.shown
 * @param {(step: number, playOn?: boolean, goal?: number, longestMs?: number) => void} needs.seek
 * @param {() => void} needs.stepOn
 * @param {boolean} needs.onSlide then nothing comes before the step at which the lab opened
 */
export function createThreadRemote(store, { shown, seek, stepOn, onSlide }) {
  const first = onSlide ? shown().step : 0;
  return (way) => {
    const { step, strip: { moments } } = shown();
    const broken = violationsOf(store.branch).map(({ time_us }) => moments.findIndex(({ us }) => us >= time_us)).filter((at) => at > first);
    const main = [first, ...broken, ...evenlyApart([...moments.keys()].slice(first + 1), MAIN_STEPS)].sort((a, b) => way * (a - b));
    const goal = main.find((at) => way * (at - step) > 0);
    if (way > 0 && store.asking) stepOn();
    else if (goal === undefined) return false;
    else if (way < 0 || store.playing) seek(goal);
    else seek(step + 1, true, goal, LONGEST_STEPS_MS / (goal - step));
    return !store.locked || goal !== undefined;
  };
}
