// The view of a protocol that has none of its own: what each server holds, and the latest sentences.

import {
  MOST_COMPARED,
  attributeHoldings,
  attributeRank,
  attributeValue,
  differingItems,
  withRecordFields,
} from "../shared/differences.js";
import { clockText, h, listText, markup, setAttrs, setText, valueText } from "../shared/format.js";
import { shownName } from "../stage/labelboxes.js";
import { cutToLetters } from "../stage/values.js";
import { newsEvents } from "../time/pace.js";
import { fieldText, isMap } from "./causes.js";
import { fieldName } from "./events.js";
/** @import { Context, View } from "../shared/context.js" */

const SO_FAR = { fields: 3, letters: 48, wrappedLetters: 20, sentences: 12 };

/**
 * @param {Context} ctx
 * @returns {View}
 */
export function createSoFarView(ctx) {
  const { doc, store } = ctx;
  const holdings = createHoldingsTables(ctx);
  const story = h(doc, "ol", { class: "ds-story", tabindex: "0", "aria-label": "What has happened, newest first" });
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
 * The servers in groups that fill the same few columns. Of the course's protocols, single values come first.
 * Of any other, the columns are those in which the servers differ, durable ones first.
 * @param {Record<string, any>} spec
 * @param {(id: string) => Record<string, any>} stateOf
 * @returns {{ids: string[], fields: string[]}[]}
 */
export function holdingGroups({ servers, shows, beside, undeclared }, stateOf) {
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
    let fields = [...names.filter((name) => !isLong(name)), ...names.filter(isLong)];
    if (undeclared?.[ids[0]]) {
      /** @param {string} name */
      const rank = (name) =>
        name === beside ? -1 : attributeRank(name, attributeHoldings(ids, stateOf, name), undeclared[ids[0]].durable);
      fields = withRecordFields(names, stateOf(ids[0]));
      const best = fields.toSorted((a, b) => rank(a) - rank(b)).slice(0, SO_FAR.fields);
      fields = fields.filter((name) => best.includes(name));
    }
    fields = fields.slice(0, SO_FAR.fields);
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
 * Writes a value into its cell. Of a long one, it writes what differs, and the whole is the cell's tooltip.
 * @param {HTMLElement} cell
 * @param {any} value
 * @param {[string, any][]} holdings
 * @param {number} letters
 */
function fillHoldingCell(cell, value, holdings, letters) {
  const whole = value === undefined ? "" : holdingText(value);
  const isLong = whole.length > letters;
  setText(cell, isLong ? cutToLetters(differingItems(value, holdings, letters) ?? whole, 2 * letters) : whole);
  setAttrs(cell, { title: isLong && whole });
  // A value that needs about two lines wraps. Longer ones would push the other servers out of sight.
  cell.classList.toggle("is-short", whole.length <= SO_FAR.wrappedLetters);
}

/**
 * Whether lanes tell this field of a server: its caption names it, or it has no caption and the value is a single one.
 * @param {Record<string, any>} spec
 * @param {string} id
 * @param {string} name
 * @param {Record<string, any>} state
 */
function lanesSay({ captions }, id, name, state) {
  if (state[name.split(".")[0]] instanceof Object) return false;
  return !(name in state) || (captions?.[id]?.some((caption) => caption.includes(`{${name}`)) ?? true);
}

/**
 * A few fields that the servers show. It waits for the outcome of a question, which may ask for one of them.
 * @param {Context} ctx
 */
function createHoldingsTables({ doc, store, spec }) {
  const letters = Math.max(...spec.servers.map((id) => shownName(id).length));
  const el = h(doc, "div", { class: "ds-holdings", style: `--ds-name-letters: ${letters}` });
  /** @type {{id: string, fields: string[], row: HTMLTableRowElement}[]} */
  let lines = [];
  let columns = "";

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

  /** @param {{ids: string[], fields: string[]}[]} groups */
  function showColumns(groups) {
    if (columns === JSON.stringify(groups)) return;
    columns = JSON.stringify(groups);
    el.replaceChildren();
    lines = groups.flatMap(addTable);
  }

  /** @param {any} frame */
  function update(frame) {
    /** @param {string} id */
    const stateOf = (id) => frame.nodes.get(id)?.state ?? {};
    // Columns that changed during play could not be read.
    const mayChange = !store.playing && spec.undeclared;
    if (spec.servers.length <= MOST_COMPARED && (!columns || mayChange)) showColumns(holdingGroups(spec, stateOf));
    el.hidden = !lines.length || store.asking;
    if (el.hidden) return;
    const isOnLanes = lines.every(({ id, fields }) => fields.every((name) => lanesSay(spec, id, name, stateOf(id))));
    el.classList.toggle("is-on-lanes", isOnLanes);
    for (const { id, fields, row } of lines) {
      row.classList.toggle("is-down", frame.nodes.get(id)?.status === "crashed");
      fields.forEach((name, column) => {
        const holdings = attributeHoldings(spec.servers, stateOf, name);
        fillHoldingCell(
          row.cells[column + 1],
          attributeValue(stateOf(id), name),
          holdings,
          spec.undeclared?.[id] ? SO_FAR.letters / fields.length : Infinity,
        );
      });
    }
  }

  return { el, update };
}
