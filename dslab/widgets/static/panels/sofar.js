// The view of a protocol that has none of its own: what each server holds, and the latest sentences.

import { clockText, h, listText, markup, setText, valueText } from "../shared/format.js";
import { shownName } from "../stage/labelboxes.js";
import { newsEvents } from "../time/pace.js";
import { fieldText, isMap } from "./causes.js";
import { fieldName } from "./events.js";
/** @import { Context, View } from "../shared/context.js" */

const SO_FAR = { servers: 7, fields: 3, sentences: 12 };

/**
 * @param {Context} ctx
 * @returns {View}
 */
export function createSoFarView(ctx) {
  const { doc, store } = ctx;
  const holdings = createHoldingsTables(ctx);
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
 * The servers in groups that fill the same few columns. Single values come before lists and maps, which seldom fit.
 * @param {Record<string, any>} spec
 * @param {(id: string) => Record<string, any>} stateOf
 * @returns {{ids: string[], fields: string[]}[]}
 */
export function holdingGroups({ servers, shows, beside }, stateOf) {
  /** @param {string} name */
  const isLong = (name) => servers.some((id) => stateOf(id)[name] instanceof Object);
  const holders = servers.filter((id) => beside in stateOf(id));
  /** @param {string} id */
  const kindOf = (id) => String(shows?.[id]);
  const groups = [];
  for (const kind of new Set(servers.map(kindOf))) {
    const ids = servers.filter((id) => kindOf(id) === kind);
    const hasBeside = !holders.length || ids.some((id) => holders.includes(id));
    const names = [...new Set([hasBeside && beside, ...(shows?.[ids[0]] ?? [])])].filter(Boolean);
    const fields = [...names.filter((name) => !isLong(name)), ...names.filter(isLong)].slice(0, SO_FAR.fields);
    /** @param {{fields: string[]}} group */
    const joined = (group) => [...new Set([...group.fields, ...fields])];
    const alike = groups.find((group) => joined(group).length === Math.max(group.fields.length, fields.length));
    if (alike) Object.assign(alike, { ids: [...alike.ids, ...ids], fields: joined(alike) });
    else if (fields.length) groups.push({ ids, fields });
  }
  return groups.map(({ ids, fields }) => ({ ids: servers.filter((id) => ids.includes(id)), fields }));
}

/**
 * A value in one line, in which the pairs of a map can be told apart.
 * @param {any} value
 */
function holdingText(value) {
  if (!isMap(value)) return fieldText(value);
  const pairs = Object.entries(value).map(([key, item]) => `${key}=${valueText(item)}`);
  return pairs.join(", ") || "none";
}

/**
 * Whether lanes tell this field of a server: its caption names it, or it has no caption and the value is a single one.
 * @param {Record<string, any>} spec
 * @param {string} id
 * @param {string} name
 * @param {Record<string, any>} state
 */
function lanesSay({ captions }, id, name, state) {
  if (state[name] instanceof Object) return false;
  return !(name in state) || (captions?.[id]?.some((caption) => caption.includes(`{${name}`)) ?? true);
}

/**
 * The first fields that the servers show. It waits for the outcome of a question, which may ask for one of them.
 * @param {Context} ctx
 */
function createHoldingsTables({ doc, store, spec }) {
  const letters = Math.max(...spec.servers.map((id) => shownName(id).length));
  const el = h(doc, "div", { class: "ds-holdings", style: `--ds-name-letters: ${letters}` });
  /** @type {{id: string, fields: string[], row: HTMLTableRowElement}[] | null} */
  let lines = null;

  /** @param {{ids: string[], fields: string[]}} group */
  function addTable({ ids, fields }) {
    const cells = () => fields.map(() => h(doc, "td", {}));
    const rows = ids.map((id) => h(doc, "tr", {}, h(doc, "th", { scope: "row" }, id), cells()));
    const titles = ["server", ...fields.map((name) => fieldName(name, spec))];
    const heads = titles.map((title) => h(doc, "th", { scope: "col", title }, title));
    const parts = [h(doc, "thead", {}, h(doc, "tr", {}, heads)), h(doc, "tbody", {}, rows)];
    el.append(h(doc, "table", { "aria-label": `What the servers hold: ${listText(ids)}` }, parts));
    return ids.map((id, at) => ({ id, fields, row: rows[at] }));
  }

  /** @param {any} frame */
  function update(frame) {
    /** @param {string} id */
    const stateOf = (id) => frame.nodes.get(id)?.state ?? {};
    lines ??= spec.servers.length <= SO_FAR.servers ? holdingGroups(spec, stateOf).flatMap(addTable) : [];
    el.hidden = !lines.length || store.asking;
    if (el.hidden) return;
    const isOnLanes = lines.every(({ id, fields }) => fields.every((name) => lanesSay(spec, id, name, stateOf(id))));
    el.classList.toggle("is-on-lanes", isOnLanes);
    for (const { id, fields, row } of lines) {
      const state = stateOf(id);
      row.classList.toggle("is-down", frame.nodes.get(id)?.status === "crashed");
      fields.forEach((name, column) => setText(row.cells[column + 1], name in state ? holdingText(state[name]) : ""));
    }
  }

  return { el, update };
}
