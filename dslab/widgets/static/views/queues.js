// Total order: what each server has delivered, its hold-back queue, and whom each queued update still waits for.
// The queues behind a load balancer have the same tab.

import { h, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { insetTable, insetView, obstacleAlong, rowHead } from "./insetpieces.js";
import { firstDisagreement, holdBackRows } from "./waiting/data.js";
import { createServerQueuesView } from "./waiting/requests.js";

const DELIVERED_IN_VIEW = 2;

parts.queues = {
  tabs: (spec) => (spec.words?.total_order || spec.words?.health_checks ? [["queues", "Queues"]] : []),
  views(ctx) {
    if (ctx.spec.words?.health_checks) return { queues: createServerQueuesView(ctx) };
    return ctx.spec.words?.total_order ? { queues: createQueuesView(ctx) } : {};
  },
  underStage: (ctx) => (ctx.spec.words?.total_order ? { tab: "queues", view: createQueuesView(ctx) } : null),
};

function queuesSentence(rows, frame) {
  const waits = rows.flatMap(({ id, heard, queue: [head] }) => (head?.unheard ?? []).map((peer) => (
    { id, peer, head, highest: new Map(heard).get(peer), obstacle: obstacleAlong(frame, [peer, id]) })));
  if (!waits.length) return rows.some(({ queue }) => queue.length) ? "" : "No update is held back.";
  const { id, peer, head, highest, obstacle } = waits.find((wait) => wait.obstacle) ?? waits[0];
  return `For ${head.text}, ${id} needs a timestamp of at least ${head.stamp} from ${peer}, but has ${highest || "none"}.${obstacle ? ` ${obstacle}.` : ""}`;
}

function createQueuesView(ctx) {
  const { doc, store, spec } = ctx;

  function read(frame) {
    const rows = holdBackRows(frame, spec);
    return { rows, wrong: store.asking ? null : firstDisagreement(rows), sentence: queuesSentence(rows, frame) };
  }

  // The newest deliveries, or those up to the first disagreement.
  function deliveredList({ delivered }, wrong) {
    const end = Math.min(delivered.length, wrong ? Math.max(wrong.place + 1, DELIVERED_IN_VIEW) : Infinity);
    const start = Math.max(0, end - DELIVERED_IN_VIEW);
    return h(doc, "ol", {}, delivered.slice(start, end).map(({ text, name }, at) => (
      h(doc, "li", { class: start + at === wrong?.place ? "ds-wrong" : null }, `${start + at + 1}. `, h(doc, "b", {}, text), ` ${name}`))),
    end < delivered.length && h(doc, "li", {}, `${delivered.length - end} more`));
  }

  function queuedItem({ text, name, unheard }) {
    return h(doc, "li", { class: "is-held" }, h(doc, "b", {}, text), ` ${name} `,
      !store.asking && h(doc, "small", {}, unheard.length ? `waits for ${unheard.join(", ")}` : "heard from all"));
  }

  function queueCell({ down, clock, heard, queue }) {
    const highest = heard.map(([peer, stamp]) => `${peer}:\u00a0${valueText(stamp)}`).join(", ");
    return h(doc, "td", {}, queue.length ? h(doc, "ol", {}, queue.map(queuedItem)) : !down && h(doc, "span", { class: "ds-quiet" }, "empty"),
      !down && clock !== undefined && h(doc, "small", { class: "ds-quiet" }, `clock ${valueText(clock)}`, highest && ` · heard ${highest}`));
  }

  return insetView(ctx, "ds-waits ds-queues", read, ({ rows, wrong, sentence }, frame) => [
    [insetTable(doc, "Hold-back queues", ["server", "hold-back queue", "delivered"], rows.map((row) => (
      h(doc, "tr", {}, rowHead(ctx, frame.nodes.get(row.id), frame), queueCell(row), h(doc, "td", {}, deliveredList(row, wrong))))))],
    [wrong ? h(doc, "b", { class: "ds-wrong" }, wrong.text) : sentence],
  ]);
}
