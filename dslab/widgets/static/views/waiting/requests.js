// The servers behind a load balancer: how it has marked them, the requests in their queues, and those that are lost.

import { h, setText, valueText } from "../../shared/format.js";
import { insetTable, insetView, rowHead } from "../insetpieces.js";
/** @import { Context } from "../../shared/context.js" */

/** @typedef {Context["store"]["trace"]} Trace */
/** @typedef {{event: number, time_us: number, nodes: Map<string, any>}} Frame */
/** @typedef {ReturnType<typeof balancedServerRows>[number]} ServerRow */

const REQUESTS_IN_VIEW = 8;

/**
 * Counts the requests that a server will never finish, and those that wait unread because it is paused.
 * @param {Trace} trace
 * @param {Frame} frame
 * @param {{id: string, status: string}} server
 * @param {number} queued
 */
function countUnserved(trace, { event, time_us: now }, server, queued) {
  const { messages } = trace;
  const finishedAt = new Set();
  let [ended, unread] = [0, 0];
  for (let k = 0; k < messages.count; k++) {
    const sent = messages.sentEvent(k);
    if (sent > event) continue;
    if (messages.from(k) === server.id && trace.kind(sent) === "timer") finishedAt.add(sent);
    if (messages.to(k) !== server.id || messages.type(k) !== "Request") continue;
    if ((messages.endEvent(k) ?? Infinity) <= event) ended++;
    else if (server.status === "paused" && (messages.dueUs(k) ?? Infinity) <= now) unread++;
  }
  return { lost: ended - finishedAt.size - queued, unread };
}

/**
 * @param {Trace} trace
 * @param {Frame} frame
 */
function balancedServerRows(trace, frame) {
  const nodes = [...frame.nodes.values()];
  /** @param {{status: string}} node */
  const hasMemory = ({ status }) => status === "up" || status === "paused";
  const balancer = nodes.find((node) => hasMemory(node) && Array.isArray(node.fields.used))?.fields;
  const servers = nodes.filter(({ fields }) => Array.isArray(fields.requests));
  return servers.map((server) => {
    const { id } = server;
    const queue = hasMemory(server) ? server.fields.requests : [];
    const mark = balancer && (balancer.used.includes(id) ? "up" : "down");
    return { id, queue, mark, streak: balancer?.streaks?.[id], ...countUnserved(trace, frame, server, queue.length) };
  });
}

/** @param {Context} ctx */
export function createServerQueuesView(ctx) {
  const { doc, store } = ctx;

  /** @param {ServerRow} row */
  function markCell({ mark, streak }) {
    const checks = streak > 0 && h(doc, "small", {}, `${mark === "up" ? "failed" : "passed"} ${streak}`);
    return h(doc, "td", {}, mark && h(doc, "b", { class: `ds-health is-${mark}` }, mark), checks);
  }

  /** @param {ServerRow} row */
  function queueCell({ queue, unread }) {
    const items = queue.slice(0, REQUESTS_IN_VIEW).map((number) => h(doc, "li", {}, valueText(number)));
    if (queue.length > items.length)
      items.push(h(doc, "li", { class: "ds-quiet" }, `${queue.length - items.length} more`));
    if (unread) items.push(h(doc, "li", { class: "is-held" }, `${unread} unread`));
    return h(doc, "td", {}, items.length ? h(doc, "ol", {}, items) : h(doc, "span", { class: "ds-quiet" }, "empty"));
  }

  /**
   * @param {ServerRow[]} rows
   * @param {Frame} frame
   */
  function draw(rows, frame) {
    const lines = rows.map((row) => {
      const head = rowHead(ctx, frame.nodes.get(row.id), frame);
      // Here "down" is what the balancer believes, so the fact needs another word.
      if (frame.nodes.get(row.id).status === "crashed") setText(head.querySelector(".ds-out-of-reach"), "crashed");
      return h(doc, "tr", {}, head, markCell(row), queueCell(row), h(doc, "td", {}, String(row.lost)));
    });
    return [[insetTable(doc, "Request queues", ["server", "marked as", "queue", "lost"], lines)], []];
  }

  return insetView(ctx, "ds-waits ds-request-queues", (frame) => balancedServerRows(store.trace, frame), draw);
}
