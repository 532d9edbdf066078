// Under the sentence of a calm lab: the table of the server that is choosing, and afterwards one row per step.

import { h } from "../../shared/format.js";
import {
  distance,
  distanceText,
  explainHop,
  hopSentence,
  hopSign,
  hopTitle,
  keyText,
  linkWords,
  positionFor,
  ringHistory,
  silent,
} from "./data.js";
import { isHopExamined, isRouteOutdated, shownLookup } from "./selection.js";
import { choiceTable, choiceTableElement } from "./table.js";
import { redrawn } from "./tabs.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { Frame } from "../../stage/types.js" */
/** @import { Hop, Lookup, RingHistory } from "./types.js" */

/**
 * Describes one step of a lookup in a few words: where it goes, and why.
 * @param {Lookup} lookup
 * @param {Hop} hop
 * @param {RingHistory} history
 * @returns {[step: string, reason: string]}
 */
export function routeStep(lookup, hop, history) {
  const { bits, metric } = history.versionAt(lookup.node, hop.event);
  const position = positionFor(history.versionAt(hop.name, hop.event), lookup.key, metric);
  const target = position === null ? hop.name : `${hop.name} at ${keyText(position, bits)}`;
  const { left, table } = explainHop(lookup, hop, history);
  /** @param {string} reason */
  const withSilence = (reason) => [reason, silent(lookup, hop) && "silent"].filter(Boolean).join(", ");

  if (metric === "xor") return [target, withSilence(left === null ? "" : `distance ${distanceText(left)}`)];
  if (hop.repeats) return [`${lookup.node} → ${target}`, withSilence("again")];
  if (hop.role === "again") return [`back to ${hop.name}`, withSilence("to choose again")];
  if (hop.role === "replica") return [target, withSilence("seeks a replica")];
  if (hop.parent === hop.name) return [target, "names itself"];
  const step = `${hop.parent} → ${target}`;
  if (!table) return [step, withSilence("")];
  if (hop.role !== "owner") {
    const contact = table.known.find(({ name }) => name === hop.name);
    return [step, withSilence(contact ? linkWords(contact) : "")];
  }
  const first = (table.here + 1) % 2 ** bits;
  const [key, low, high] = [lookup.key, first, table.there].map((place) => keyText(place, bits));
  const isInRange = distance(metric, first, lookup.key, bits) <= distance(metric, first, table.there, bits);
  return [step, withSilence(isInRange ? `${key} is in ${low}–${high}` : "named as owner")];
}

/**
 * Says why a Chord server has named itself as the owner, since no row of a table does. Returns "" otherwise.
 * @param {Lookup} lookup
 * @param {RingHistory} history
 */
export function selfNamingReason(lookup, history) {
  const { owner, key, hops } = lookup;
  const found = hops.findLast((hop) => hop.found);
  if (owner === null || (found?.role === "owner" && found.parent !== owner)) return "";
  const namedAt = lookup.owners.findLast((naming) => naming.owner === owner).event;
  const { metric, bits, positions, predecessor, successors } = history.versionAt(owner, namedAt);
  if (metric === "xor" || positions.length !== 1) return "";
  const [previous] = history.versionAt(predecessor, namedAt).positions;
  /** @param {number} position */
  const wayToOwner = (position) => distance(metric, position, positions[0], bits);
  if (previous !== undefined && wayToOwner(key) < wayToOwner(previous)) {
    return `${owner} names itself, because the key lies between its predecessor ${predecessor} and itself.`;
  }
  const areAllSilent = successors.every((name) => hops.some((hop) => hop.name === name && silent(lookup, hop)));
  return areAllSilent ? `${owner} names itself, because it has no successor that answers.` : "";
}

/** @param {Context} ctx */
export function createRouteCard(ctx) {
  const { doc, store } = ctx;
  const el = h(doc, "div", { class: "ds-route-card", hidden: true });
  const redraw = redrawn(el, draw);

  /** @param {Frame} frame */
  function update(frame) {
    const { lookup, hop } = shownLookup(store, frame);
    const isExamined = isHopExamined(store);
    const hasRoute = lookup?.hops.length > 0 && !lookup.joins;
    const isCurrent = hasRoute && (isExamined || !isRouteOutdated(lookup, ringHistory(store.trace), frame.event));
    el.hidden = !store.calm || Boolean(store.asking) || !isCurrent;
    if (el.hidden) return;
    const progress = lookup.hops.map(({ answered, awaited, found }) => [answered, awaited, found]);
    const look = [store.branch.id, lookup.id, lookup.state, lookup.owner, progress, hop, isExamined];
    redraw(JSON.stringify(look), lookup, hop, isExamined);
  }

  /**
   * @param {Lookup} lookup
   * @param {number} shown the index of the hop on show
   * @param {boolean} isExamined whether the reader has chosen that hop
   */
  function draw(lookup, shown, isExamined) {
    const history = ringHistory(store.trace);
    const isChoosing = lookup.state === "going" && lookup.owner === null;
    const table = isExamined || isChoosing ? choiceTable(lookup, shown, history) : null;
    const steps = lookup.hops.map((_, index) => stepItem(lookup, index, isExamined && index === shown));
    const list = h(doc, "ol", { class: table ? "is-brief" : null, "aria-label": "Steps of the lookup" }, steps);
    if (!table) {
      const reason = selfNamingReason(lookup, history);
      el.replaceChildren(list, reason && h(doc, "p", {}, reason));
      return;
    }
    // The steps stay as a row of signs, so that the reader can go from table to table.
    const attrs = { type: "button", class: "ds-go", "data-row": "all", onclick: () => showRoute(shown) };
    if (isExamined) list.append(h(doc, "li", {}, h(doc, "button", attrs, "Whole route")));
    el.replaceChildren(isExamined ? list : "", choiceTableElement(doc, table));
  }

  /**
   * @param {Lookup} lookup
   * @param {number} index
   * @param {boolean} isCurrent
   */
  function stepItem(lookup, index, isCurrent) {
    const hop = lookup.hops[index];
    const [step, reason] = routeStep(lookup, hop, ringHistory(store.trace));
    const attrs = {
      type: "button",
      class: `ds-route-step${silent(lookup, hop) ? " is-silent" : ""}`,
      "data-row": index,
      "aria-label": `${hopTitle(lookup, index)}: ${step.replace("→", "to")}${reason && `, ${reason}`}`,
      "aria-current": isCurrent ? "step" : null,
      onclick: () => examine(lookup, index),
    };
    const sign = h(doc, "span", { class: "ds-hopn-dot" }, hopSign(lookup, index));
    return h(doc, "li", {}, h(doc, "button", attrs, sign, h(doc, "b", {}, step), h(doc, "span", {}, reason)));
  }

  /**
   * @param {Lookup} lookup
   * @param {number} index
   */
  function examine(lookup, index) {
    const history = ringHistory(store.trace);
    store.lookup = lookup.id;
    ctx.select({ kind: "hop", id: `${lookup.id}#${index}` });
    ctx.say(hopSentence(lookup, index, history, history.versionAt(lookup.node, lookup.begun).bits ?? 1));
  }

  /** @param {number} index of the step that gets the focus, since the pressed button disappears */
  function showRoute(index) {
    ctx.select(null);
    el.querySelector(`[data-row="${index}"]`)?.focus();
  }

  return { el, update };
}
