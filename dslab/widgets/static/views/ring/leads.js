// What a calm lab says about a lookup in place of its usual sentence: the hop that was chosen by hand, or the result.

import { cursorMoment } from "../../shared/marked.js";
import { storyAt } from "../../time/story.js";
import { explainHop, hopTitle, ringHistory } from "./data.js";
import { isRouteOutdated, shownLookup } from "./selection.js";
import { choiceTable } from "./table.js";
/** @import { Lead } from "../../lab/lead.js" */
/** @import { Store } from "../../shared/context.js" */
/** @import { Lookup, RingHistory } from "./types.js" */

/**
 * The heading and the line that explain a hop which was chosen by hand, until time moves on.
 * @param {Store} store
 * @returns {Lead | null}
 */
export function hopLead(store) {
  if (store.selection?.kind !== "hop" || store.playing || store.selectedAt !== cursorMoment(store)) return null;
  const { lookup, hop } = shownLookup(store, store.cursor);
  const chosen = lookup?.hops[hop];
  if (!chosen) return null;
  const history = ringHistory(store.trace);
  const why = nearestUnasked(lookup, hop, history) ?? explainHop(lookup, chosen, history).why;
  const line = why.replace(/^[a-z]+\b/, (word) => word[0].toUpperCase() + word.slice(1));
  return [`${hopTitle(lookup, hop)}: ${chosen.name}`, `${line}.`];
}

/**
 * Gives Kademlia's rule for a hop, if the table bears it out.
 * @param {Lookup} lookup
 * @param {number} index
 * @param {RingHistory} history
 */
function nearestUnasked(lookup, index, history) {
  if (history.versionAt(lookup.node, lookup.begun).metric !== "xor") return null;
  const verdicts = choiceTable(lookup, index, history)?.rows.map(({ verdict }) => verdict) ?? [];
  const last = verdicts.lastIndexOf("chosen");
  if (last < 0 || verdicts.slice(0, last).includes("")) return null;
  const servers = verdicts.indexOf("chosen") === last ? "server" : "servers";
  return `${lookup.node} asks the nearest ${servers} that it has not asked yet`;
}

/**
 * Keeps a lookup's result as the heading until the next request or fault. Newer news stands aside.
 * @param {Store} store
 * @param {Lead | null | undefined} usual what the lab would say otherwise
 * @returns {Lead | null}
 */
export function resultLead(store, usual) {
  const { trace, branch, cursor } = store;
  // Without a heading, a property has failed, or the reader is stepping through events or has jumped to the last one.
  const hasJumpedToEnd = !usual && cursor.event === trace.n - 1 && !trace.says(cursor.event) && !branch.truncated;
  if (!branch.story || !(usual?.[0] || hasJumpedToEnd)) return null;
  const { lookup } = shownLookup(store, cursor);
  if (!lookup || lookup.joins || !["found", "failed"].includes(lookup.state)) return null;
  if (isRouteOutdated(lookup, ringHistory(trace), cursor.event)) return null;
  const endedUs = trace.time(lookup.ended);
  const actsUs = (branch.actions ?? []).map(({ at }) => Math.round(1000 * at));
  if (actsUs.some((us) => endedUs <= us && us <= cursor.time_us)) return null;

  const result = resultTurn(store, lookup);
  if (!result || result.headline === usual?.[0]) return null;
  return [result.headline, result.reason, usual ? `Latest: ${usual[0]}.` : ""];
}

/**
 * The words for the result of a finished lookup, once they have been told.
 * @param {Store} store
 * @param {Lookup} lookup
 * @returns {{headline: string, reason: string} | null}
 */
function resultTurn(store, lookup) {
  const { trace, branch, playing } = store;
  const decisive = lookup.state === "found" ? lookup.owners.at(-1)?.event : lookup.ended;
  const toldUntil = storyAt(store)?.heading?.event;
  const turn = branch.story.turns.findLast(({ event, major }) => {
    // A client that gets no value has the last word.
    const isReply = event > lookup.ended && trace.kind(event) === "complete";
    return major && event <= toldUntil && (event === decisive || event === lookup.ended || isReply);
  });
  if (turn) return turn;
  // A story leaves out a result that it has told before. At rest, the caption must match the route in the picture.
  const request = trace.message(lookup.begun);
  const isForClient = request !== null && trace.messages.type(request) === "ClientRequest";
  const caption = isForClient && !playing && decisive !== undefined && trace.says(decisive);
  return caption ? { headline: caption[0], reason: caption[1] } : null;
}
