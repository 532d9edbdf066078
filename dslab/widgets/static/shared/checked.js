// The run that a check has failed. widgets/checks/check_lab.py describes it in `spec.failure`.

/** @import { Store } from "./context.js" */

/**
 * Whether the lab shows that run, and not an experiment of the reader's.
 * @param {Store} store
 * @param {Record<string, any>} spec
 */
export const isCheckedRun = ({ branch }, { failure }) =>
  Boolean(failure) && JSON.stringify(branch.actions) === JSON.stringify(failure.actions);

/**
 * Whether the lab rests where it opens, which is the moment of the failure.
 * @param {Store} store
 * @param {Record<string, any>} spec
 */
export const isAtCheckedFailure = (store, spec) =>
  isCheckedRun(store, spec) && !store.playing && store.cursor.time_us === spec.start_us;

/**
 * The time from which the check's failure is true. That is after the lab's opening if it opens at a wrong step.
 * @param {Record<string, any>} spec
 * @returns {number}
 */
export const checkedFailureUs = (spec) => spec.failure.harm?.us ?? spec.start_us;

/**
 * The event that completes the failure, at which a calm lab stops playing. A stall has none, and gives null.
 * @param {Store} store
 * @param {Record<string, any>} spec
 * @returns {number | null}
 */
export const lastCheckedEvent = (store, spec) =>
  store.calm && isCheckedRun(store, spec) ? (spec.failure.last_event ?? null) : null;
