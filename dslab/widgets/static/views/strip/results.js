// What came of it: the orders that were tried, by their result, and the properties in the order on show.

import { chipFace } from "../../panels/chipface.js";
import { chipStatus } from "../../panels/chips.js";
import { countText, h, markup, plainText } from "../../shared/format.js";
/** @import { Session } from "../../shared/session.js" */
/** @import { Shown } from "./types.js" */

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
 * A chip and a sentence for the first and the latest property that is violated by now, since more leave the threads no room.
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
  const broken = judged.filter(({ status }) => status === "violated" || status === "unknown")
    .sort((a, b) => (a.verdict?.event ?? 0) - (b.verdict?.event ?? 0)).filter((_, i, all) => !i || i === all.length - 1);
  const ended = strip.over && step === strip.moments.length - 1;
  const chips = (broken.length ? broken : judged.slice(-1)).map(({ property, status }) => {
    const state = status === "held" ? (ended ? "kept" : "undecided") : status;
    return h(doc, "span", { class: `ds-chip is-${state} ${state === "violated" ? "ds-banner" : ""}` }, chipFace(doc, state, property.title, state === "kept" ? " in this order" : ""));
  });
  const when = (verdict) => {
    const at = strip.moments.findLastIndex(({ event }) => event <= verdict?.event);
    return at > 0 ? `After step ${at}: ` : "At the start: ";
  };
  return { chips, sentences: broken.map(({ verdict }) => h(doc, "p", {}, when(verdict), markup(doc, verdict?.text.replace(/[.!?]?$/, ".")))) };
}
