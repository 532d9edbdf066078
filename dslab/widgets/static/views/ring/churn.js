// Which keys a join, a leave or a crash has moved: what each server held before it, against what it holds afterwards.

import { LOSSES } from "./data.js";

const settledChurn = new WeakMap();      // a change -> its outcome, once the next change has happened

/**
 * Joins, leaves and crashes up to an event, newest first. Each has the `moves` that followed before the next one, the
 * copies that `moved` of the `total` that existed, how many different `keys` these were, and one member's `fair` part.
 */
export function churnAt(history, event) {
  const changes = history.changes.filter((change) => change.event <= event);
  const up = new Set();
  return changes.flatMap((change, i) => {
    const members = up.add(change.node).size;
    if (LOSSES.has(change.kind)) up.delete(change.node);
    if (change.kind === "start") return [];
    const next = changes[i + 1];
    const outcome = (next && settledChurn.get(change)) ?? churnOutcome(history, change, next ? next.event - 1 : event, up);
    if (next) settledChurn.set(change, outcome);
    return [{ ...change, ...outcome, fair: 1 / members }];
  }).reverse();
}

/**
 * The keys that each server has got since the last join, leave or crash.
 * @returns {Map<string, Set<number>>}
 */
export function movedKeys(history, event) {
  const got = new Map();
  for (const { to, keys } of churnAt(history, event)[0]?.moves ?? []) got.set(to, new Set([...got.get(to) ?? [], ...keys]));
  return got;
}

/** key -> the servers that hold it; `eventOf` says when a server is looked at. */
function keyHolders(history, ids, eventOf) {
  const holders = new Map();
  for (const id of ids) for (const key of history.versionAt(id, eventOf(id)).keys) holders.set(key, [...holders.get(key) ?? [], id]);
  return holders;
}

// A new holder of a key takes the place of one that no longer has it. If all still have it, the key was `copied`.
function churnOutcome(history, change, until, up) {
  const ids = [...history.keepers].filter((id) => up.has(id) || id === change.node);
  const before = keyHolders(history, ids, (id) => change.event - (up.has(id) ? 0 : 1));
  for (const move of history.moves) {          // keys that were on their way at the time
    if (move.event > change.event && move.event <= until) for (const key of move.keys) if (!before.has(key)) before.set(key, [move.from]);
  }
  const pairs = new Map();
  for (const [key, now] of keyHolders(history, ids.filter((id) => up.has(id)), () => until)) {
    const old = before.get(key);
    if (!old) continue;
    const givers = old.filter((id) => !now.includes(id));
    now.filter((id) => !old.includes(id)).forEach((to, i) => {
      const move = { from: givers[i] ?? old[0], to, copied: i >= givers.length, keys: [] };
      const pair = `${move.from} ${to} ${move.copied}`;
      (pairs.get(pair) ?? pairs.set(pair, move).get(pair)).keys.push(key);
    });
  }
  const moves = [...pairs.keys()].sort((a, b) => a.localeCompare(b, "en", { numeric: true })).map((pair) => pairs.get(pair));
  return { moves, moved: moves.flatMap(({ keys }) => keys).length, total: [...before.values()].flat().length, keys: before.size };
}
