// What may be known of a run from an open question until its outcome: only what the cursor has passed.

import { traceUntil } from "./trace.js";
/** @import { Store } from "./context.js" */

const NOT_YET = { violated: { status: "held", nodes: [], index: null }, reached: { status: "not yet" } };

/** A branch as it was known at `us`, for a prediction that is still open. */
export function branchUntil(branch, us) {
  const begun = (list) => (list ?? []).filter((item) => (item.us ?? item.from_us) <= us);
  const open = (list) => begun(list).map((item) => (item.to_us > us ? { ...item, to_us: null } : item));
  return {
    ...branch, until_us: Math.min(branch.until_us ?? us, us), actions: (branch.actions ?? []).filter(({ at }) => at * 1000 <= us),
    faults: open(branch.faults), leaders: open(branch.leaders), stations: begun(branch.stations), commits: begun(branch.commits), decisions: begun(branch.decisions),
    bookmarks: begun(branch.bookmarks), interesting: [],
    verdicts: (branch.verdicts ?? []).map((verdict) => (verdict.time_us > us ? { ...verdict, ...NOT_YET[verdict.status], event: null, time_us: null } : verdict)),
  };
}

/** When the run shows the answer. Python names an earlier time if the run ends before the one that the question names. */
export const decisiveUs = (spec, feedback) => feedback?.at_us ?? spec.predict.reveal_us;

/**
 * Sets `knownUs` and `asking` after the cursor has moved.
 * @param {Store} store
 */
export function followQuestion(store, spec, feedback) {
  if (!spec.predict) return;
  store.knownUs = Math.max(store.knownUs ?? spec.start_us ?? 0, store.cursor.time_us);
  store.asking = !feedback || !(feedback.shown || store.knownUs >= decisiveUs(spec, feedback));
}

/** A function that runs again only if an argument has changed. */
function keptResult(make) {
  let last = [];
  let result = null;
  return (...now) => {
    if (now.some((value, i) => value !== last[i])) result = make(...(last = now));
    return result;
  };
}

/**
 * The store as views get it. While it is `asking`, its trace and its branches end at `knownUs`, so no view can show what follows.
 * @param {Store} store
 * @returns {Store}
 */
export function withoutFuture(store) {
  const branches = keptResult((all, us) => all.map((branch) => branchUntil(branch, us)));
  const trace = keptResult((whole, event) => traceUntil(whole, event < 0 ? -1 : whole.time(event)));
  const known = {
    trace: () => trace(store.trace, store.trace.eventAt(store.knownUs)),
    branches: () => branches(store.branches, store.knownUs),
    branch: () => known.branches().find(({ id }) => id === store.branch.id),
  };
  return new Proxy(store, { get: (_, name) => (store.asking && Object.hasOwn(known, name) ? known[name]() : store[name]) });
}
