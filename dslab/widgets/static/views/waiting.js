// Mutual exclusion: the wait-for graph with its cycle, and under it the replies that each server has deferred.

import { h, listText, s, valueText } from "../shared/format.js";
import { parts } from "../shared/parts.js";
import { emblemMark } from "../stage/emblems.js";
import { insetTable, insetView, rowHead } from "./insetpieces.js";
import { lockRows, sharedLockWords, waitForCycle, waitForEdges } from "./waiting/data.js";

const WAIT_GRAPH = { across: 88, down: 44, node: 17, margin: 22 };      // design pixels
const MOST_IN_DETAIL = 4;       // with more servers, a deferred request has room only for its sender

parts.waiting = {
  tabs: (spec) => (spec.words?.mutex ? [["waiting", "Waiting"]] : []),
  views: (ctx) => (ctx.spec.words?.mutex ? { waiting: createWaitingView(ctx) } : {}),
  underStage: (ctx) => (ctx.spec.words?.mutex ? { tab: "waiting", view: createWaitingView(ctx) } : null),
};

/** An arrow between two circles. It is bent if another one comes the opposite way. */
function waitArrow(doc, [x, y], [toX, toY], radius, bent) {
  const length = Math.hypot(toX - x, toY - y);
  const [tip, aside, bend] = bent ? [length - radius, 5, length / 9] : [length - radius - 2, 0, 0];
  const degrees = (down, across) => (Math.atan2(down, across) * 180) / Math.PI;
  return s(doc, "g", { transform: `translate(${x} ${y}) rotate(${degrees(toY - y, toX - x)})` },
    s(doc, "path", { d: `M${radius} ${aside}Q${length / 2} ${aside + bend} ${tip - 5} ${bent ? aside + 1.5 : 0}` }),
    s(doc, "polygon", { points: "0,0 -9,4 -9,-4", transform: `translate(${tip} ${aside}) rotate(${degrees(-bend, tip - length / 2)})` }));
}

function waitForGraph(doc, { rows, edges, cycle }) {
  const { across, node, margin } = WAIT_GRAPH;
  const down = rows.length > 5 ? across : rows.length > 3 ? 1.25 * WAIT_GRAPH.down : WAIT_GRAPH.down;
  const radius = Math.min(node, (2.2 * down) / Math.max(1, rows.length - 2));
  /** @type {(id: string) => [number, number]} */
  const place = (id) => {
    const angle = (2 * Math.PI * rows.findIndex((row) => row.id === id)) / rows.length - (rows.length === 2 ? Math.PI / 2 : 0);
    return [across * Math.sin(angle), -down * Math.cos(angle)];
  };
  const arrows = edges.map(({ from, to, deferred }) => {
    const inCycle = cycle.some((id, at) => id === from && cycle[at + 1] === to);
    return s(doc, "g", { class: inCycle ? "is-cycle" : deferred ? "is-deferred" : "is-lost", "data-edge": `${from} ${to}` },
      waitArrow(doc, place(from), place(to), radius, edges.some((other) => other.from === to && other.to === from)));
  });
  const circles = rows.map(({ id, down: crashed, holds }) => s(doc, "g", { class: crashed ? "is-down" : holds.length ? "is-holder" : null, transform: `translate(${place(id)})` },
    s(doc, "circle", { r: radius }), s(doc, "text", { dy: ".35em", "font-size": radius - 1 }, id),
    !crashed && holds.length > 0 && emblemMark(doc, "lock", `translate(${radius} ${-0.25 * radius}) scale(0.85)`)));
  const words = listText(edges.map(({ from, to }) => `${from} waits for ${to}`)) || "no edges";
  const heights = rows.map(({ id }) => place(id)[1]);
  const [top, half] = [Math.min(...heights) - margin, across + margin + 6];
  return h(doc, "figure", {},
    s(doc, "svg", { viewBox: `${-half} ${top} ${2 * half} ${Math.max(...heights) + margin - top}`, role: "img", "aria-label": `Wait-for graph: ${words}` }, arrows, circles),
    h(doc, "figcaption", { class: "ds-quiet" }, edges.length > 0 && h(doc, "small", {}, "→ awaits a deferred reply"),
      edges.some(({ deferred }) => !deferred) && h(doc, "small", {}, "⇢ no reply is coming")));
}

function waitingSentence(doc, { rows, edges, cycle }) {
  const wrong = sharedLockWords(rows) ?? (cycle.length > 0 && `The wait-for graph has a cycle: ${cycle.join(" → ")}.`);
  if (wrong) return h(doc, "b", { class: "ds-wrong" }, wrong);
  const lost = edges.find(({ deferred }) => !deferred);
  if (!lost) return "The wait-for graph has no cycle.";
  if (rows.some(({ id, down }) => down && id === lost.to)) return `${lost.from} is waiting for ${lost.to}, which is down.`;
  return `${lost.from} is waiting for a reply from ${lost.to} that is neither deferred nor in transit.`;
}

function createWaitingView(ctx) {
  const { doc, store, spec } = ctx;

  function read(frame) {
    const rows = lockRows(frame, spec);
    const edges = waitForEdges(rows, frame, store.trace);
    if (store.asking) return { rows, edges: edges.filter(({ deferred }) => deferred), cycle: [] };
    return { rows, edges, cycle: waitForCycle(edges) };
  }

  function lockCell({ id, down, holds, wants, stamp, awaited, deferred }) {
    const brief = spec.servers.length > MOST_IN_DETAIL;
    const requests = deferred.map((request) => {
      const title = `${request.lock} (${valueText(request.stamp)}, ${request.server})`;
      return h(doc, "li", { class: "is-held", title }, brief ? request.server : title);
    });
    return h(doc, "td", {},
      holds.length > 0 && h(doc, "b", {}, `holds ${listText(holds)}${wants ? ", " : ""}`),
      wants ? `wants ${wants} (${valueText(stamp)}, ${id})` : !down && !holds.length && "wants no lock",
      awaited.length > 0 && h(doc, "span", { class: "ds-quiet" }, `, awaits ${awaited.length > 2 ? `${awaited.length} replies` : awaited.join(", ")}`),
      requests.length > 0 && h(doc, "ol", {}, h(doc, "li", { class: "ds-quiet" }, "defers"), requests));
  }

  return insetView(ctx, "ds-waits ds-locks", read, (model, frame) => {
    const table = insetTable(doc, "Locks and deferred replies", ["server", "lock (timestamp, server)"],
      model.rows.map((row) => h(doc, "tr", {}, rowHead(ctx, frame.nodes.get(row.id), frame), lockCell(row))));
    table.tHead.className = "ds-vh";
    return [[waitForGraph(doc, model), table], [waitingSentence(doc, model)]];
  });
}
