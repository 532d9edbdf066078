// One partition as a table: its offsets, its replicas' logs, the orders that it has lost, and where its readers are.

import { h, termClass } from "../../shared/format.js";
import { emblemIcon } from "../../stage/emblems.js";
import { unseen } from "../insetpieces.js";
import { TRANSACTION_MARKERS, divergesFromLeader, isSameOrder, offsetWindow } from "./data.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { KafkaEntry, KafkaGroup, KafkaPartition, KafkaReplica } from "./data.js" */

/**
 * @typedef {object} PartitionLook
 * @property {number} room how many offsets fit
 * @property {boolean} isFolded followers that agree with the leader are only dots beside the offsets
 * @property {(entry: KafkaEntry) => number} colourOf
 * @property {number} pages how far the reader has turned
 * @property {(step: number) => void} turn
 */

/**
 * @param {Context} ctx
 * @param {KafkaPartition} partition
 * @param {PartitionLook} look
 */
export function partitionTable(ctx, partition, look) {
  const { doc, store } = ctx;
  const { name, replicas, main, lost, groups } = partition;
  const { offsets, end, hasEarlier, hasLater } = offsetWindow(partition, look.room, look.pages);
  const title = /^\d+$/.test(name) ? `partition ${name}` : name;
  const shown = replicas.filter((replica) => {
    const standsOut = replica === main || replica.leads || (!store.calm && replica.id === store.selection?.id);
    return !look.isFolded || standsOut || replica.log.some((entry, at) => divergesFromLeader(partition, entry, at));
  });
  /** @type {(step: number, word: string, sign: string) => HTMLElement} */
  const pager = (step, word, sign) =>
    h(
      doc,
      "button",
      {
        type: "button",
        class: "ds-pager",
        "data-slot": `${word}-${encodeURIComponent(name)}`,
        "aria-label": `${sign}. ${word} offsets of ${title}`,
        onclick: () => look.turn(step),
      },
      sign,
    );
  const heads = offsets.map((offset, i) => {
    const earlier = i === 0 && hasEarlier && pager(-1, "Earlier", `‹ ${offset}`);
    const later = i === offsets.length - 1 && hasLater && pager(1, "Later", `${offset} ›`);
    const dots = offset < end && shown.length < replicas.length && replicaDots(doc, partition, offset);
    return h(doc, "th", { scope: "col" }, earlier || later || [String(offset), dots]);
  });
  return h(
    doc,
    "table",
    { class: `ds-partition${look.isFolded ? " is-folded" : ""}`, "aria-label": title },
    h(
      doc,
      "thead",
      {},
      h(doc, "tr", {}, h(doc, "th", { scope: "col", title }, title), heads, h(doc, "td", {}, inSyncWords(partition))),
    ),
    h(
      doc,
      "tbody",
      {},
      shown.map((replica) => brokerRow(ctx, partition, replica, offsets, look)),
      lost.length > 0 && !store.asking && lostOrdersRow(doc, partition, offsets),
      groups.map((group) => readersRow(doc, partition, group, offsets)),
    ),
  );
}

/** @param {KafkaPartition} partition */
function inSyncWords({ leader, replicas }) {
  if (!leader) return "no leader";
  return replicas.length > 1
    ? `${replicas.filter(({ isInSync }) => isInSync).length} of ${replicas.length} in sync`
    : "";
}

/** @type {(doc: Document, partition: KafkaPartition, offset: number) => HTMLElement} */
function replicaDots(doc, { replicas, main }, offset) {
  const holders = replicas.filter(({ log }) => log[offset] && isSameOrder(log[offset], main.log[offset]));
  const label = `on ${holders.length} of ${replicas.length} brokers`;
  const dots = replicas.map((replica) => h(doc, "i", { class: holders.includes(replica) && "is-there" }));
  return h(
    doc,
    "span",
    { class: "ds-copies", role: "img", "aria-label": label, title: label, "data-mark": "copies" },
    dots,
  );
}

/** @type {(ctx: Context, partition: KafkaPartition, replica: KafkaReplica, offsets: number[], look: PartitionLook) => HTMLElement} */
function brokerRow(ctx, partition, replica, offsets, { colourOf }) {
  const { doc, store } = ctx;
  const { id, status, leads, log, highWater } = replica;
  const cells = offsets.map((offset) => {
    const entry = log[offset];
    if (!entry) return h(doc, "td", { class: "is-bare" });
    const diverges = divergesFromLeader(partition, entry, offset);
    const mark = highWater ?? (diverges ? 0 : partition.main.highWater); // a real run may not know it
    const isAbove = mark !== null && offset >= mark;
    const settled = mark === null ? "ds-stored" : "ds-committed";
    const isAcked = partition.acked.some((order) => order.offset === offset && isSameOrder(order, entry));
    const isDoomed = diverges && !store.asking;
    const fill = isAbove || entry.state ? "ds-uncommitted" : settled;
    const facts = [
      `epoch ${entry.epoch}`,
      entry.state,
      isAcked && "acknowledged",
      isAbove && "above the high-water mark",
      isDoomed && "the leader lacks it",
    ];
    const box = orderBox(doc, entry, [termClass(colourOf(entry)), fill, isDoomed && "ds-conflicting"], facts);
    box.dataset.news = `${partition.name} ${id} ${offset} ${entry.epoch}`;
    box.dataset.mark ??= ["order", isAbove && "above", entry.state === "open" && "undecided"].filter(Boolean).join(" ");
    if (isAcked) box.append(acknowledgedMark(ctx));
    return h(
      doc,
      "td",
      { class: leads && partition.replicas.length > 1 && offset + 1 === highWater && "is-high-water" },
      box,
    );
  });
  const button = {
    type: "button",
    class: "ds-inset-node",
    "data-row": id,
    "aria-pressed": String(store.selection?.id === id),
    onclick: () => ctx.select({ kind: "node", id }),
  };
  const fault =
    status !== "up" && h(doc, "small", { class: "ds-out-of-reach" }, status === "crashed" ? "down" : status);
  return h(
    doc,
    "tr",
    {},
    h(
      doc,
      "th",
      { scope: "row" },
      h(doc, "button", button, h(doc, "b", {}, id), fault || (leads && emblemIcon(doc, "crown"))),
    ),
    cells,
    h(doc, "td", {}, brokerWords(partition, replica)),
  );
}

/** @param {Context} ctx */
export const acknowledgedMark = (ctx) => h(ctx.doc, "i", { class: "ds-acked" }, ctx.icon("check"));

/** @type {(partition: KafkaPartition, replica: KafkaReplica) => string} */
function brokerWords({ leader }, { id, status, leads, isInSync }) {
  if (id === leader) return status === "crashed" ? "was leader" : "leader";
  if (leads) return "old leader";
  return isInSync ? "in sync" : "out of sync";
}

/**
 * An entry, with its key above its value. `facts` say in words what its `looks` show.
 * @type {(doc: Document, entry: KafkaEntry, looks: (string | false)[], facts: (string | false)[]) => HTMLElement}
 */
function orderBox(doc, { key, value, state }, looks, facts) {
  if (TRANSACTION_MARKERS.includes(state)) {
    return h(
      doc,
      "span",
      { class: "ds-entry ds-order ds-snapshot", "data-mark": "transaction" },
      h(doc, "small", {}, state),
      unseen(doc, " marker"),
    );
  }
  const words = [`${key} ${value}`.trim(), ...facts].filter(Boolean).join(", ");
  const classes = ["ds-entry ds-order", ...looks, state === "aborted" && "is-aborted"].filter(Boolean).join(" ");
  return h(
    doc,
    "span",
    { class: classes, role: "img", "aria-label": words, title: words },
    key && h(doc, "small", {}, key),
    h(doc, "b", {}, value),
  );
}

/** @type {(doc: Document, partition: KafkaPartition, offsets: number[]) => HTMLElement} */
function lostOrdersRow(doc, { lost }, offsets) {
  const cells = offsets.map((offset) => {
    const orders = lost.filter((order) => order.offset === offset);
    return h(
      doc,
      "td",
      {},
      orders.map((order) => orderBox(doc, order, ["ds-ghost"], ["acknowledged", "lost"])),
    );
  });
  return h(
    doc,
    "tr",
    { class: "ds-lost-orders" },
    h(doc, "th", { scope: "row" }, `${lost.length} lost`),
    cells,
    h(doc, "td", {}),
  );
}

/**
 * Both marks point at the next entry to read. The bar between them is what would be read again after a crash.
 * @type {(doc: Document, partition: KafkaPartition, group: KafkaGroup, offsets: number[]) => HTMLElement}
 */
function readersRow(doc, { main, groups }, { group, committed, readers }, offsets) {
  const furthest = Math.max(0, ...readers.map(({ position }) => position));
  const cells = offsets.map((offset) =>
    h(
      doc,
      "td",
      { class: offset >= (committed ?? 0) && offset < furthest && "is-uncommitted" },
      offset === committed &&
        h(doc, "i", { class: "ds-committed-offset", role: "img", "aria-label": "committed offset" }),
      readers
        .filter(({ position }) => position === offset)
        .map(({ id }) => h(doc, "b", { "data-mark": "position" }, id, unseen(doc, " reads this next"))),
    ),
  );
  const waiting = main?.log.slice(readers.length ? furthest : committed).filter(({ state }) => !state).length;
  const who = readers.length ? readers.map(({ id }) => id).join(", ") : "no reader";
  const head = groups.length > 1 ? String(group) : who;
  return h(
    doc,
    "tr",
    { class: "ds-readers" },
    h(doc, "th", { scope: "row", title: `${group} ${who}` }, head),
    cells,
    h(doc, "td", {}, waiting ? `${waiting} to read` : ""),
  );
}
