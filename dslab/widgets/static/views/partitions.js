// Kafka: a table for each partition, the work that consumers have done, and a key to the marks.

import { h, termClass, valueText } from "../shared/format.js";
import { designPixel } from "../shared/host.js";
import { parts } from "../shared/parts.js";
import { boldWidth } from "../stage/labelboxes.js";
import { valueTint } from "../stage/tints.js";
import { insetView, titledList, unseen } from "./insetpieces.js";
import { TRANSACTION_MARKERS, topicsAt, workEvents } from "./partitions/data.js";
import { acknowledgedMark, partitionTable } from "./partitions/rows.js";
/** @import { Context } from "../shared/context.js" */
/** @import { KafkaEntry, KafkaPartition } from "./partitions/data.js" */
/** @typedef {ReturnType<typeof topicsAt>} Topics */

const UNFOLDED_REPLICAS = 4;
const WORK_IN_VIEW = 10;
const WORK_WITH_KEYS = 7;
const ORDER_WIDTH = { least: 36, marker: 50, most: 76, padding: 9 };
const BESIDE_ORDERS = 190; // the first and last columns and the margins, in design pixels

parts.partitions = {
  tabs: (spec) => (spec.words?.broker ? [["partitions", "Partitions"]] : []),
  views: (ctx) => (ctx.spec.words?.broker ? { partitions: createPartitionsView(ctx) } : {}),
};

/** @param {Context} ctx */
function createPartitionsView(ctx) {
  const { doc, store, spec } = ctx;
  /** @type {Map<string, number>} */
  const pages = new Map();
  /** @type {WeakMap<object, ReturnType<typeof orderStyle> & {events: Map<string, number[]>}>} */
  const runs = new WeakMap();
  /** @param {import("../stage/types.js").Frame} frame */
  const read = (frame) => ({ ...topicsAt(frame, spec, wholeRun().events), isCalm: store.calm });
  const view = insetView(ctx, "ds-topics", read, draw);
  const consumers = Object.values(spec.shown_as ?? {}).filter((words) => words.includes("consumer"));
  view.el.classList.toggle("has-one-consumer", consumers.length === 1);

  function wholeRun() {
    if (!runs.has(store.trace)) runs.set(store.trace, { ...orderStyle(ctx), events: workEvents(store.trace) });
    return runs.get(store.trace);
  }

  /** @param {Topics & {isCalm: boolean}} topics */
  function draw({ partitions, work, database, isCalm }) {
    if (!partitions.length) return [[h(doc, "p", { class: "ds-quiet" }, "There is no topic yet.")], []];
    if (store.playing) pages.clear();
    const { colourOf, width, longest } = wholeRun();
    const fitting = Math.floor((view.el.clientWidth / designPixel(view.el) - BESIDE_ORDERS) / width);
    const room = Math.max(3, isCalm ? Math.min(fitting, longest + 1) : fitting);
    const isFolded = partitions.length > 1 && partitions.flatMap(({ replicas }) => replicas).length > UNFOLDED_REPLICAS;
    const tables = partitions.map((partition) => {
      const { name } = partition;
      return partitionTable(ctx, partition, {
        room,
        isFolded,
        colourOf,
        pages: pages.get(name) ?? 0,
        turn: (step) => turn(name, step),
      });
    });
    const rows = database.map(([name, value]) => h(doc, "li", { class: "ds-entry" }, `${name} = ${valueText(value)}`));
    const outside = [work.length && shippedList(doc, work, colourOf), rows.length && titledList(doc, "Database", rows)];
    return [[...tables, ...outside, partitionsKey(ctx, tables, partitions)], []];
  }

  /** @type {(partition: string, step: number) => void} */
  function turn(partition, step) {
    pages.set(partition, (pages.get(partition) ?? 0) + step);
    view.redraw();
  }

  return view;
}

/**
 * The width and the colours of entries, and the length of the longest log, which hold for a whole run.
 * An entry without a key has its epoch's colour.
 * @param {Context} ctx
 */
function orderStyle({ store: { trace }, spec }) {
  const { partitions } = topicsAt(trace.frameAt(trace.n - 1), spec);
  const entries = partitions.flatMap(({ replicas, lost }) => [...replicas.flatMap(({ log }) => log), ...lost]);
  const keys = [...new Set(entries.map(({ key }) => key).filter(Boolean))].sort();
  const texts = entries
    .filter(({ state }) => !TRANSACTION_MARKERS.includes(state))
    .flatMap(({ key, value }) => [key, value]);
  const least = entries.some(({ state }) => state) ? ORDER_WIDTH.marker : ORDER_WIDTH.least;
  const widest = texts.reduce((most, text) => Math.max(most, boldWidth(text) + ORDER_WIDTH.padding), least);
  /** @type {(entry: KafkaEntry) => number} */
  const colourOf = ({ key, epoch }) => (key ? valueTint(trace, key) || keys.indexOf(key) + 1 : epoch + 1);
  const longest = Math.max(0, ...partitions.flatMap(({ replicas }) => replicas.map(({ log }) => log.length)));
  return { colourOf, width: Math.min(ORDER_WIDTH.most, widest), longest };
}

/**
 * The newest work, and any that was repeated. Keys are written out while there is room.
 * @type {(doc: Document, work: Topics["work"], colourOf: (entry: KafkaEntry) => number) => HTMLElement}
 */
function shippedList(doc, work, colourOf) {
  const shown = work.filter(({ isRepeated }, i) => isRepeated || i >= work.length - WORK_IN_VIEW);
  const items = shown.map(({ entry, by, event, isRepeated }) => {
    const look = {
      class: `ds-entry ${isRepeated ? "is-repeated" : "ds-stored"} ${termClass(colourOf(entry))}`,
      title: `${entry.key} ${entry.value}, by ${by}`,
      "data-news": event,
    };
    const key = shown.length > WORK_WITH_KEYS ? unseen(doc, `${entry.key} `) : `${entry.key} `;
    const keyLabel = h(doc, "span", { class: "ds-shipped-key" }, key);
    return h(doc, "li", look, keyLabel, entry.value, isRepeated && h(doc, "b", {}, " again"));
  });
  return titledList(doc, "Shipped", items, work.length);
}

/**
 * Explains the marks that the tables have now.
 * @type {(ctx: Context, tables: HTMLElement[], partitions: KafkaPartition[]) => HTMLElement}
 */
function partitionsKey(ctx, tables, partitions) {
  const { doc, store } = ctx;
  const marks = [
    [".ds-acked", acknowledgedMark(ctx), "acknowledged"],
    [".is-high-water", h(doc, "i", { class: "ds-high-water" }), "high-water mark"],
    [".ds-committed-offset", h(doc, "i", { class: "ds-committed-offset" }), "committed offset"],
    [".ds-conflicting", h(doc, "i", { class: "ds-entry-sample is-conflicting" }), "the leader lacks it"],
    [".is-aborted", h(doc, "i", { class: "ds-entry-sample is-uncommitted is-aborted" }), "aborted"],
  ].filter(([selector]) => tables.some((table) => table.querySelector(selector)));
  // A calm lab mentions the minimum only when it is not met, and other labs when there is room or a replica lags.
  const inSync = (/** @type {KafkaPartition} */ { replicas }) => replicas.filter(({ isInSync }) => isInSync).length;
  /** @param {KafkaPartition} partition */
  function showsMinimum(partition) {
    if (store.calm) return inSync(partition) < partition.needs;
    return partitions.length === 1 || inSync(partition) < partition.replicas.length;
  }
  const { needs = 1 } = partitions.find(showsMinimum) ?? {};
  return h(
    doc,
    "p",
    { class: "ds-log-key" },
    marks.map(([, sample, words]) => h(doc, "span", { "aria-hidden": "true" }, sample, words)),
    needs > 1 && h(doc, "span", {}, `minimum in sync: ${needs}`),
  );
}
