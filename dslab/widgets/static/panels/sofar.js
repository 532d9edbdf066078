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
  const story = h(doc, "ol", { class: "ds-story", tabindex: "0", "aria-label": "What has happened, the latest first" });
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
  const el = h(doc, "table", { class: "ds-holdings", "aria-label": "What the servers hold" });
  const servers = spec.servers.length <= SO_FAR.servers ? spec.servers : [];
  let fields = null;
  let rows = [];

  /**
   * Single values come before lists and maps, which seldom fit.
   * @param {any} frame
   */
  function build(frame) {
    const names = [...new Set([spec.beside, ...servers.flatMap((id) => spec.shows?.[id] ?? [])])].filter(Boolean);
    /** @param {string} name */
    const isLong = (name) => servers.some((id) => frame.nodes.get(id)?.state[name] instanceof Object);
    fields = [...names.filter((name) => !isLong(name)), ...names.filter(isLong)].slice(0, SO_FAR.fields);
    const cells = () => fields.map(() => h(doc, "td", {}));
    rows = servers.map((id) => h(doc, "tr", {}, h(doc, "th", { scope: "row" }, id), cells()));
    const titles = ["server", ...fields.map((name) => fieldName(name, spec))];
    const heads = titles.map((title) => h(doc, "th", { scope: "col", title }, title));
    el.append(h(doc, "thead", {}, h(doc, "tr", {}, heads)), h(doc, "tbody", {}, rows));
  }

  /** @param {any} frame */
  function update(frame) {
    if (!fields) build(frame);
    el.hidden = !servers.length || !fields.length || store.asking;
    if (el.hidden) return;
    servers.forEach((id, at) => {
      const { state = {}, status } = frame.nodes.get(id) ?? {};
      rows[at].classList.toggle("is-down", status === "crashed");
      const texts = fields.map((name) => (name in state ? fieldText(state[name]) : ""));
      texts.forEach((text, column) => setText(rows[at].cells[column + 1], text));
    });
  }

  return { el, update };
}
