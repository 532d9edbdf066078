// What stays above the lanes: where the nodes stand, their roles, and their present state once the run scrolls.

import { s } from "../shared/format.js";
import { NODE, fix } from "../stage/geometry.js";
import { cutToWidth } from "../stage/labelboxes.js";
import { besideValue, valueLine } from "../stage/values.js";
import { LANE_LINE, laneTextWidth } from "./fit.js";
import { laneLines, laneLook } from "./shapes.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame, Side, StageSize } from "../stage/types.js" */
/** @import { LaneFit } from "./types.js" */

const LANE_HEAD = { scale: 0.68, wordScale: 0.8, crown: 50, tools: 38, smallTools: 26 };

/** @typedef {ReturnType<typeof laneHeadRow>} HeadRow */

/**
 * The places of the nodes, as the cluster diagram's layers read them. Discs shrink less than the lanes, for fingers.
 * @param {LaneFit} fit
 * @param {StageSize} size
 * @param {Record<string, any>} spec
 */
export function laneHeadRow({ xOf, zoom, width, height }, { guided, bare }, spec) {
  const hasWords = spec.servers.some((id) => /^\p{L}{3,}$/u.test(id)); // a name such as Cem needs a larger disc than n1
  const scale = (hasWords ? LANE_HEAD.wordScale : LANE_HEAD.scale) / Math.sqrt(Math.min(1, zoom));
  const tools = bare ? LANE_HEAD.smallTools : LANE_HEAD.tools;
  const y = (guided ? 4 : tools / zoom) + LANE_HEAD.crown * scale;
  const places = new Map([...xOf].map(([id, x]) => [id, { x, y, scale }]));
  const order = spec.servers.filter((id) => places.has(id));
  const nodes = new Map(order.map((id) => [id, places.get(id)]));
  return {
    width,
    height,
    places,
    nodes,
    order,
    footprint: { named: true },
    many: false,
    y,
    scale,
    bottom: y + NODE.focus * scale,
  };
}

/**
 * A group that is built anew only when what it shows has changed.
 * @param {Document} doc
 * @param {string} name its class
 */
function keptLaneGroup(doc, name) {
  const el = s(doc, "g", { class: name, "aria-hidden": "true" });
  let drawn = [];

  /** @type {(row: HeadRow, content: unknown, build: () => Element[]) => void} */
  function show(row, content, build) {
    const key = JSON.stringify(content);
    if (row !== drawn[0] || key !== drawn[1]) el.replaceChildren(...build());
    drawn = [row, key];
  }

  return { el, show };
}

/** @param {Context} ctx */
export function createHeadLayer({ doc, store, spec }) {
  const groups = ["ds-preview", "ds-lane-words", "ds-lane-words ds-lane-recalls"].map((name) =>
    keptLaneGroup(doc, name),
  );
  const [sides, titles, recalls] = groups;
  let bottom = 0;

  /**
   * Returns the height at which the lanes begin.
   * @type {(fit: LaneFit, row: HeadRow, frame: Frame) => number}
   */
  function draw({ layout, xOf, stretch }, row, frame) {
    const beside = store.beside === spec.beside ? null : store.beside; // the cell's own choice stands on the lanes
    const words = layout.lanes.map(({ node, role }) => {
      const chosen = besideValue(frame.nodes.get(node), beside);
      const lines = [role, chosen && valueLine(chosen)].filter(Boolean);
      return {
        x: xOf.get(node),
        lines: lines.map((line) => cutToWidth(line, layout.pitch * stretch + 1, laneTextWidth)),
      };
    });
    titles.show(row, words, () => [
      s(doc, "text", { x: layout.gutter / 2, y: fix(row.bottom - 4), class: "ds-lane-time" }, "ms"),
      ...words.flatMap(({ x, lines }) => laneLines(doc, lines, x, row.bottom - 1)),
    ]);
    const rows = [layout.lanes.some(({ role }) => role), beside].filter(Boolean);
    bottom = row.bottom + rows.length * LANE_LINE;
    return bottom;
  }

  /** @type {(fit: LaneFit, row: HeadRow, latest: LaneFit["layout"]["recalls"]) => void} */
  function recall({ xOf, width }, row, latest) {
    recalls.show(row, [latest, bottom], () =>
      latest.map(({ node, lines, tint, fault }) => {
        const look = laneLook({ tint, style: fault && node ? "fault" : "" });
        return s(doc, "g", { class: look, "data-of": node }, laneLines(doc, lines, xOf.get(node) ?? width / 2, bottom));
      }),
    );
  }

  /** @type {(fit: LaneFit, row: HeadRow, previewed: Side[]) => void} */
  function preview({ layout, xOf, stretch, height }, row, previewed) {
    const lanes = previewed.flatMap(({ ids, tint }) => ids.filter((id) => xOf.has(id)).map((id) => ({ id, tint })));
    sides.show(row, lanes, () =>
      lanes.map(({ id, tint }) => {
        const d = `M${fix(xOf.get(id))} 0V${fix(height)}`;
        return s(doc, "path", {
          d,
          class: `ds-lane-apart ds-tint-${tint}`,
          "stroke-width": layout.pitch * stretch,
          "data-of": id,
        });
      }),
    );
  }

  return { els: groups.map(({ el }) => el), draw, recall, preview };
}
