// Which lookup, hop, race or node is on show; the picture and the tabs both follow it.

import { cursorMoment } from "../../shared/marked.js";
import { hopChoice } from "./choice.js";
import { lookupsAt, positionFor, ringHistory } from "./data.js";
import { TICKS_FROM } from "./shapes.js";
/** @import { Store } from "../../shared/context.js" */
/** @import { Frame } from "../../stage/types.js" */
/** @import { Lookup, RingHistory, RingModel, Subject } from "./types.js" */

/**
 * A calm lab has no list of lookups to choose from, so what was chosen in it lasts only until time moves on.
 * @param {Store} store
 */
const isChoiceStale = (store) => Boolean(store.calm) && store.selectedAt !== cursorMoment(store);

/** @param {Store} store */
export const isHopExamined = (store) => store.selection?.kind === "hop" && !isChoiceStale(store);

/** The lookup on show at a frame: the one that was chosen, else the newest; and its hop on show, -1 for its beginning. */
export function shownLookup(store, frame) {
  const lookups = lookupsAt(ringHistory(store.trace), frame.event);
  const wanted = isChoiceStale(store) ? null : store.lookup;
  const lookup = lookups.find(({ id }) => id === wanted) ?? lookups.at(-1) ?? null;
  if (!lookup) return { lookups, lookup, hop: -1 };
  const { id } = store.selection ?? {};
  const chosen = isHopExamined(store) && String(id).startsWith(`${lookup.id}#`) ? Number(String(id).slice(lookup.id.length + 1)) : null;
  return { lookups, lookup, hop: chosen !== null && chosen < lookup.hops.length ? chosen : lookup.hops.length - 1 };
}

/**
 * Whether a finished route no longer belongs in the picture. A client's route stays until the next fault or join, so
 * that it can be studied while the ring repairs itself. That of a join has done its work once a successor changes.
 * @param {Lookup} lookup
 * @param {RingHistory} history
 * @param {number} event
 */
export function isRouteOutdated(lookup, { upsets, relinks }, event) {
  const changes = lookup.joins ? [...upsets, ...relinks] : upsets;
  return lookup.state !== "going" && changes.some((change) => change >= lookup.ended && change <= event);
}

/**
 * @param {Store} store
 * @param {Frame} frame
 * @param {RingModel} model
 * @param {{chosenId: string | null, focusedId: string | null}} nodes the one that is being inspected, and the one with the keyboard
 * @returns {Subject}
 */
export function ringSubject(store, frame, model, { chosenId, focusedId }) {
  const history = ringHistory(store.trace);
  const { lookup, hop } = shownLookup(store, frame);
  const at = (id) => {
    const dht = model.nodes.get(id);
    const position = positionFor(dht, lookup?.key ?? null, model.metric) ?? positionFor(history.versionAt(id, frame.event), lookup?.key ?? null, model.metric);
    return position === null ? null : position / model.size;
  };
  const runs = (id) => ["up", "joining"].includes(model.states.get(id));
  const examined = isHopExamined(store);
  const outdated = lookup && !examined && isRouteOutdated(lookup, history, frame.event);
  const aside = store.race || runs(chosenId) || outdated;      // then something else is on show
  const path = lookup && !aside ? [lookup.node, ...lookup.hops.map((item) => item.name)] : [];
  const focus = [chosenId, focusedId].find(runs) ?? null;
  // A finished lookup shows its whole route instead, and on a huge ring most fingers are too short to see.
  const choosing = lookup?.state === "going" && lookup.hops[hop]?.role === "hop" && model.marks.length < TICKS_FROM;
  const choice = lookup && (choosing || examined) && !aside && !focus && !store.asking ? hopChoice(lookup, hop, history) : null;
  return { lookup: aside ? null : lookup, hop, examined, choice, at, path, owner: aside ? null : lookup?.owner ?? null, focus, race: store.race ?? null,
    key: (aside ? store.race : lookup)?.key ?? null, asking: Boolean(store.asking) };
}
