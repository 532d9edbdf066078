// The view of a protocol that has none of its own: what each server holds, and the latest sentences.

import { clockText, h, markup, setText } from "../shared/format.js";
import { newsEvents } from "../time/pace.js";
import { fieldText } from "./causes.js";
import { fieldName } from "./events.js";
/** @import { Context, View } from "../shared/context.js" */

const SO_FAR = { servers: 7, fields: 3, sentences: 12 };

/**
 * @param {Context} ctx
 * @returns {View}
 */
export function createSoFarView(ctx) {
  const { doc, store } = ctx;
  const holdings = createHoldingsTable(ctx);
  const story = h(doc, "ol", { class: "ds-story", "aria-label": "What has happened, the latest first" });
  const el = h(doc, "div", { class: "ds-sofar" }, holdings.el, story);
  let trace = null;
  let news = [];
  let told = null;

  /** @param {number} event */
  function sentence(event) {
    const words = h(doc, "span", {}, markup(doc, trace.says(event)[0]));
    return h(doc, "li", {}, h(doc, "time", {}, clockText(trace.time(event))), words);
  }

  /** @param {any} frame */
  function update(frame) {
    holdings.update(frame);
    if (trace !== store.trace) {
      trace = store.trace;
      news = newsEvents(trace).flatMap((isNews, event) => (isNews ? [event] : []));
      told = null;
    }
    const count = news.findLastIndex((event) => event <= frame.event) + 1;
    if (count === told) return;
    told = count;
    const latest = news.slice(Math.max(0, count - SO_FAR.sentences), count).reverse();
    const nothing = h(doc, "li", { class: "is-empty" }, "What happens will be listed here.");
    story.replaceChildren(...(count ? latest.map(sentence) : [nothing]));
  }

  return { el, update };
}

/**
 * The first fields that the servers show. It waits for the outcome of a question, which may ask for one of them.
 * @param {Context} ctx
 */
function createHoldingsTable({ doc, store, spec }) {
  const shown = spec.servers.flatMap((id) => spec.shows?.[id] ?? []);
  const fields = [...new Set([spec.beside, ...shown])].filter(Boolean).slice(0, SO_FAR.fields);
  const servers = fields.length && spec.servers.length <= SO_FAR.servers ? spec.servers : [];
  const heads = ["server", ...fields.map((name) => fieldName(name, spec))];
  const rows = servers.map((id) =>
    h(
      doc,
      "tr",
      {},
      h(doc, "th", { scope: "row" }, id),
      fields.map(() => h(doc, "td", {})),
    ),
  );
  const headRow = h(
    doc,
    "tr",
    {},
    heads.map((name) => h(doc, "th", { scope: "col", title: name }, name)),
  );
  const attrs = { class: "ds-holdings", "aria-label": "What the servers hold" };
  const el = h(doc, "table", attrs, h(doc, "thead", {}, headRow), h(doc, "tbody", {}, rows));

  /** @param {any} frame */
  function update(frame) {
    el.hidden = !servers.length || store.asking;
    if (el.hidden) return;
    servers.forEach((id, at) => {
      const { state = {}, status } = frame.nodes.get(id) ?? {};
      rows[at].classList.toggle("is-down", status === "crashed");
      fields.forEach((name, column) => setText(rows[at].cells[column + 1], name in state ? fieldText(state[name]) : ""));
    });
  }

  return { el, update };
}
