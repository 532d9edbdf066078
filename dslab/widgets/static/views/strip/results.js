// What came of it: the orders that were tried, by their result, and the properties in the order on show.

import { chipFace } from "../../panels/chipface.js";
import { chipStatus, failureFace } from "../../panels/chips.js";
import { countText, h, markup, plainText } from "../../shared/format.js";
/** @import { Session } from "../../shared/session.js" */
/** @import { Shown } from "./types.js" */

/** The heading of a step that breaks one of these says so itself; see view/sentences/threads.py. */
const TOLD_BY_HEADING = ["no_thread_fails", "no_deadlock", "one_at_a_time", "right_result"];
const OVERLAP_MEANS = {
  update: "Where two bars overlap, one thread writes without having seen the other's write.",
  inside: "Where two bars overlap, both threads are inside at once.",
};

/**
 * @param {Document} doc
 * @param {Session} session
 * @param {(branch: string) => void} open
 */
export function createOrderResults(doc, { store }, open) {
  const el = h(doc, "div", { class: "ds-th-results", role: "group", "aria-label": "Orders tried" });
  let drawn = "";

  function pip({ id, strip }) {
    const name = `${plainText(strip.result)} after the order${strip.moments.slice(0, 31).map(({ thread }) => thread).join(" ")}`;
    return h(doc, "button", { type: "button", class: "ds-th-pip", title: name, "aria-label": name, "aria-pressed": String(id === store.branch.id), onclick: () => open(id) });
  }

  function row(result) {
    const orders = store.branches.filter(({ strip }) => strip.result === result);
    return h(doc, "div", { class: "ds-th-result" }, h(doc, "b", {}, markup(doc, result)), h(doc, "span", { class: "ds-quiet" }, ` (${countText(orders.length, "order")})`), orders.map(pip));
  }

  /** @param {Shown} shown */
  function update({ strip, secret }, changeable) {
    const look = JSON.stringify([secret, changeable, store.branch.id, store.branches.map(({ actions }) => actions)]);
    if (look === drawn) return;
    drawn = look;
    el.hidden = secret;
    if (secret) return;
    const focused = el.contains(doc.activeElement);
    const results = [...new Set(store.branches.map((branch) => branch.strip.result))].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const bar = strip.bars.find(({ kind }) => kind !== "wait");
    el.replaceChildren(h(doc, "b", {}, "Orders tried, by result"), ...results.map(row),
      h(doc, "p", { class: "ds-quiet", hidden: !changeable }, "To try another order, move a step or choose the thread that takes the next one."),
      h(doc, "p", { class: "ds-th-key", hidden: !bar }, OVERLAP_MEANS[bar?.kind]));
    if (focused) el.querySelector("[aria-pressed=true]").focus();
  }

  return { el, update };
}

/**
 * The red sentence of the latest property that is violated by now, unless the heading is that sentence.
 * If none is, a chip for the last one, which is the most specific.
 * @param {Document} doc
 * @param {Session} session
 * @param {Shown} shown
 */
export function threadVerdicts(doc, { store, spec }, { strip, step, secret }) {
  const judged = spec.properties.filter(({ kind }) => kind === "always" && !secret).map((property) => {
    const verdict = store.branch.verdicts.find(({ name }) => name === property.name);
    return { property, verdict, status: chipStatus(property, verdict, strip.moments[step].us) };
  });
  const broken = judged.filter(({ status }) => status === "violated").sort((a, b) => a.verdict.event - b.verdict.event).at(-1);
  if (broken) {
    const at = strip.moments.findLastIndex(({ event }) => event <= broken.verdict.event);
    if (at === step && TOLD_BY_HEADING.includes(broken.property.name)) return { chips: [], sentences: [], isInHeading: true };
    const when = at > 0 ? `After step ${at}: ` : "At the start: ";
    const face = failureFace(doc, broken.verdict, at === step ? "" : when);
    return { chips: [h(doc, "span", { class: "ds-chip is-violated ds-banner" }, face)], sentences: [], isInHeading: false };
  }
  const unjudged = judged.filter(({ status }) => status === "unknown").slice(-1);
  const ended = strip.over && step === strip.moments.length - 1;
  const chips = (unjudged.length ? unjudged : judged.slice(-1)).map(({ property, status }) => {
    const state = status === "held" ? (ended ? "kept" : "undecided") : status;
    return h(doc, "span", { class: `ds-chip is-${state}` }, chipFace(doc, state, property.title, state === "kept" ? " in this order" : ""));
  });
  const sentences = unjudged.map(({ verdict }) => h(doc, "p", {}, markup(doc, verdict?.text.replace(/[.!?]?$/, "."))));
  return { chips, sentences, isInHeading: false };
}
