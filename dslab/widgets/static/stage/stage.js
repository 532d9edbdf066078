// The cluster diagram: makes a scene of each frame and hands it to the layers, which have a file each.

import { h, s, setAttrs } from "../shared/format.js";
import { stageLayout, clientPlaces } from "./geometry.js";
import { nodeView, clusterName } from "./glyphs.js";
import { createLabelLayer } from "./labels.js";
import { createStageLegend } from "./legend.js";
import { createLinkLayer } from "./links.js";
import { createMessageLayer } from "./messages.js";
import { createNodeLayer } from "./nodes.js";
import { createPartitionTool } from "./partition.js";
import { fitSvg, pointerPlace } from "./svg.js";
import { createValueList } from "./values.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame, Layout, Scene, Stage, StageHandlers } from "./types.js" */

/**
 * @param {Context} ctx
 * @param {StageHandlers} handlers
 * @returns {Stage}
 */
export function createStage(ctx, handlers) {
  const { doc, store, spec } = ctx;
  store.beside ??= spec.beside;
  const links = createLinkLayer(ctx);
  const partition = createPartitionTool(ctx, handlers, draftChanged);
  const nodes = createNodeLayer(ctx, {
    choose: (id) => (partition.active() ? partition.assign(id) : handlers.openNode(id)),
    enterIsTaken: partition.byKey,
    focused,
  });
  const labels = createLabelLayer(ctx);
  const values = createValueList(ctx);
  const messages = createMessageLayer(ctx, handlers, nodes);
  const legend = createStageLegend(ctx);
  const svg = s(doc, "svg", { class: "ds-stage-svg", role: "group", "aria-label": "Cluster diagram" },
    links.defs, links.lines, links.bands, nodes.el, labels.el, messages.el, partition.el);
  const el = h(doc, "div", { class: "ds-stage" }, svg, messages.canvas, values.el, legend.el);

  let size = { width: 640, mode: "wide", shape: "ring" };
  /** @type {Frame | null} */
  let frame = null;
  /** @type {Layout | null} */
  let layout = null;
  /** @type {Scene | null} */
  let scene = null;
  let pending = null;

  function relayout(next) {
    size = { ...size, ...next };
    const servers = stageLayout(spec, size);
    const places = new Map([...servers.nodes, ...clientPlaces(spec.clients ?? [], servers)]);
    layout = { ...servers, places, mode: size.mode };
    fitSvg(svg, layout);
    nodes.relayout(layout);
    messages.relayout(layout);
    draw();
  }

  function draw() {
    if (!frame || !layout) return;
    const views = new Map([...frame.nodes.values()].map((node) => [node.id, partition.withGroup(nodeView(node, frame, store.trace, spec))]));
    scene = { frame, layout, views, visible: nodesOnStage(frame, store.trace, spec) };
    nodes.draw(scene, pending?.node);
    setAttrs(svg, { "aria-label": clusterName(frame) });
    links.draw(scene);
    labels.draw(scene, nodes.focused());
    values.draw(scene, nodes.focused());
    tick(frame.time_us);
  }

  function tick(us) {
    if (scene) legend.draw(scene, messages.draw(scene, us));
  }

  function focused(id) {
    handlers.focused(id);
    if (scene?.layout.labels !== "focus") return;
    labels.draw(scene, id);
    values.draw(scene, id);
  }

  function draftChanged() {
    el.classList.toggle("is-drafting", partition.active());
    draw();
  }

  svg.addEventListener("click", (event) => {
    if (!messages.crowded() || partition.active() || event.target.closest(".dslab-node")) return;
    messages.openNearest(pointerPlace(svg, layout, event));
  });
  svg.addEventListener("pointerdown", (event) => partition.dragLine(event, svg, () => layout));

  return {
    el,
    relayout,
    update: (next) => {
      frame = next;
      draw();
    },
    tick,
    retheme: messages.retheme,
    repaintMessages: () => {
      messages.clear();
      tick(store.cursor.time_us);
    },
    setPending: (next) => {
      pending = next;
      draw();
    },
    focusNode: nodes.focus,
    focusedNode: nodes.focused,
    focusMessage: messages.focus,
    crowded: messages.crowded,
    economize: messages.economize,
    startDraft: partition.start,
    stopDraft: partition.stop,
    drafting: partition.active,
    nameGroup: partition.nameGroup,
    draftGroups: partition.groups,
  };
}

/** @param {Frame} frame */
function nodesOnStage(frame, { messages }, spec) {
  const busy = (id) => frame.ops.some((op) => op.client === id)
    || frame.flying.some((k) => messages.from(k) === id || messages.to(k) === id);
  return new Set([...spec.servers, ...(spec.clients ?? []).filter(busy)]);
}
