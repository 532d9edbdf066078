// The replicated logs: one row per server, one column per index; only what is in view is drawn.
import { h, plainText } from "../shared/format.js";
import { markedSelection } from "../shared/marked.js";
import { parts } from "../shared/parts.js";
import { createMinimap } from "./log/cells.js";
import { lastLogIndex, logServers } from "./log/entries.js";
import { createLogGrid } from "./log/grid.js";
import { createLogLegend } from "./log/legend.js";
import { createCommitNote } from "./log/note.js";
import { createLogSlots } from "./log/slots.js";
import { createLogViewport } from "./log/viewport.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame } from "../stage/types.js" */
/** @import { LogScene } from "./log/types.js" */

parts.log = {
  tabs: (spec) => (logServers(spec).length ? [["log", "Log"]] : []),
  views: (ctx) => (logServers(ctx.spec).length ? { log: createLogView(ctx) } : {}),
  underServers: (ctx) => (suitsPicture(ctx.spec) ? createLogSlots(ctx) : null),
};

/**
 * Whether the logs belong in the cluster diagram: they are the protocol's first view, clients can fill them, and the
 * cell does not ask for the Log view.
 * @param {Record<string, any>} spec
 */
function suitsPicture(spec) {
  const [first] = Object.values(parts).flatMap((part) => part.tabs(spec));
  const isNamed = [spec.tab, ...(spec.tabs ?? [])].includes("Log");
  return first?.[0] === "log" && !isNamed && spec.clients?.length > 0 && logServers(spec).length === spec.servers.length;
}

/** @param {Context} ctx */
export function createLogView(ctx) {
  const { doc, store } = ctx;
  const servers = logServers(ctx.spec);
  const el = h(doc, "div", { class: "ds-log" });
  const grid = createLogGrid(ctx, servers);
  const viewport = createLogViewport(ctx, el, grid.el, draw);
  const minimap = createMinimap(doc, viewport.startAt);
  const legend = createLogLegend(ctx, el);
  const note = createCommitNote(ctx);
  el.append(viewport.el, h(doc, "div", { class: "ds-log-foot" }, legend.el, minimap.el), note.el);

  /** @type {Frame | null} */
  let frame = null;
  /** @type {Frame | null} */
  let before = null;
  let active = { row: 0, index: 1 };
  let known = [];

  grid.el.addEventListener("keydown", onKey);
  grid.el.addEventListener("click", (event) => {
    const cell = event.target.closest?.("[data-cell]");
    if (!cell) return;
    const [id, index] = cell.dataset.cell.split(":");
    pick(id, index);
  });

  function onKey(event) {
    const view = viewport.columns();
    const move = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0], PageUp: [0, -view.fit], PageDown: [0, view.fit] }[event.key];
    if (!move && event.key !== "Enter") return;
    event.preventDefault();
    event.stopPropagation();
    if (!move) return pick(servers[active.row], active.index);
    active = {
      row: Math.min(servers.length - 1, Math.max(0, active.row + move[0])),
      index: Math.min(view.columns, Math.max(1, active.index + move[1])),
    };
    viewport.reveal(active.row, active.index);
    draw();
    grid.focusCell(servers[active.row], active.index);
  }

  function pick(id, index) {
    active = { row: servers.indexOf(id), index: Number(index) };
    const name = `${id}:${index}`;
    const again = store.selection?.kind === "entry" && store.selection.id === name;
    ctx.select(again ? null : { kind: "entry", id: name });
    const words = note.wordsFor(logScene(store, frame, servers), { id, index: Number(index) });
    ctx.say(again ? "No entry is selected." : plainText(`${words.title} ${words.text}`));
    draw();
    grid.focusCell(id, index);
  }

  function update(next, why) {
    const moving = why === "play" || why === "seek";
    const stale = !moving || changedSince(next);
    const forward = frame && moving && next.event > frame.event && (why === "play" || next.event === frame.event + 1);
    before = forward && !ctx.settings?.reducedMotion ? frame : null;
    frame = next;
    if (stale) draw();
    before = null;
  }

  // Most events change a timer or a message, and no log: identity tells, because the trace never changes a state in place.
  function changedSince(next) {
    const nodes = servers.map((id) => next.nodes.get(id));
    const now = [store.branch, store.asking, markedSelection(store), next.cut, ...nodes.flatMap((node) => [node.fields, node.status, node.changed, node.skew, node.diskLost])];
    const same = now.every((item, i) => item === known[i]) && store.selection?.kind !== "property" && nodes.every((node) => node.fields.role !== "candidate");
    known = now;
    return !same;
  }

  function draw() {
    if (!frame) return;
    const scene = logScene(store, frame, servers, before);
    const { nodes } = scene;
    note.draw(scene);
    const view = viewport.fitTo(scene, note.el);
    grid.draw(scene, view, active);
    minimap.el.hidden = view.used <= view.fit;
    if (!minimap.el.hidden) minimap.update(nodes.reduce((a, b) => (lastLogIndex(b) > lastLogIndex(a) ? b : a)).fields, view);
    legend.draw();
  }

  return { el, update, focus: grid.focus, destroy: viewport.destroy };
}

/**
 * @param {Frame} frame
 * @param {string[]} servers
 * @param {Frame | null} [before]
 * @returns {LogScene}
 */
function logScene(store, frame, servers, before = null) {
  const { kind, id } = markedSelection(store) ?? {};
  const verdict = kind === "property" ? store.branch.verdicts?.find((item) => item.name === id) : null;
  const violation = verdict?.status === "violated" && verdict.event <= frame.event ? verdict : null;
  let mark = null;
  if (violation?.index && violation.nodes.length > 0) mark = { id: violation.nodes[0], index: violation.index };
  if (kind === "entry") {
    const [server, index] = String(id).split(":");
    if (servers.includes(server)) mark = { id: server, index: Number(index) };
  }
  const chosen = kind === "node" ? [id] : violation?.nodes ?? [];
  return { frame, nodes: servers.map((server) => frame.nodes.get(server)), mark, chosen, before };
}
