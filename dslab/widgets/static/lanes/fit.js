// Fits a layout of lanes into a stage: lanes move together while their words allow it, and then everything shrinks.

import { boldWidth, labelWidth } from "../stage/labelboxes.js";
/** @import { StageSize } from "../stage/types.js" */
/** @import { LaneFit, LaneLayout, LaneMark } from "./types.js" */

export const LANE_LINE = 13; // px of a line of text
const LANE_ZOOM = { least: 0.52, legible: 0.7, full: 1, large: 1.1, usual: 1.19, most: 1.25 }; // type of 11 px if full, of 13 if usual
const LANES_GROW_FROM = 450; // px of height
const MOST_LANE_SPREAD = 2.2;
const SPARE_LANE_LENGTH = 60; // px below a run, for messages in flight and for the timeout that a drag brings about
const LEAST_LANE_PITCH = 56;
const NAME_PLATE_PADDING = 12;
const LANE_SCROLLBAR = 10;
const LOSS_CROSS = 8; // px of width and of height

/** @type {(text: string) => number} */
export const laneTextWidth = (text) => (11 / 12) * labelWidth(text);

/**
 * The heights between which a mark lies.
 * @param {LaneMark} mark
 */
export function laneMarkExtent({ kind, y, h, y1, y2 }) {
  if (kind === "arrow") return { top: y1, bottom: y2 + 3 };
  return h ? { top: y, bottom: y + h } : { top: y - 6, bottom: y + 6 };
}

/**
 * The least factor for every x at which no words meet each other, a cross, the times or the edge.
 * @param {LaneLayout} layout
 */
function leastStretch({ width, gutter, pitch, lanes, marks, recalls }) {
  const underHeads = recalls.filter(({ node }) => node).flatMap(({ lines }) => lines);
  const headWords = new Set([...underHeads, ...lanes.map(({ role }) => role)]);
  const namePlates = lanes.map(({ name }) => boldWidth(name) + NAME_PLATE_PADDING);
  const widestHead = Math.max(LEAST_LANE_PITCH, ...namePlates, ...[...headWords].map(laneTextWidth));
  let least = Math.max(widestHead / pitch, (gutter + widestHead / 2) / lanes[0].x);
  const crosses = marks
    .filter(({ kind }) => kind === "cross")
    .map(({ kind, x, y }) => ({ kind, x, y: y - LOSS_CROSS / 2, w: LOSS_CROSS, h: LOSS_CROSS }));
  const boxes = [...marks.filter(({ w }) => w), ...crosses].sort((a, b) => a.y - b.y);
  for (const [i, { x, y, w, h }] of boxes.entries()) {
    least = Math.max(least, (gutter + w / 2) / x, w / 2 / (width - x));
    for (let j = i + 1; j < boxes.length && boxes[j].y < y + h; j++) {
      if (boxes[i].kind === "cross" && boxes[j].kind === "cross") continue;
      least = Math.max(least, ((w + boxes[j].w) / 2 + 1) / Math.abs(x - boxes[j].x));
    }
  }
  return Math.min(1, least);
}

/** @type {WeakMap<LaneLayout, number>} */
const leastLaneWidths = new WeakMap();

/** @param {LaneLayout} layout */
function leastLaneWidth(layout) {
  if (!leastLaneWidths.has(layout)) leastLaneWidths.set(layout, leastStretch(layout) * layout.width + LANE_SCROLLBAR);
  return leastLaneWidths.get(layout);
}

/**
 * The width from which these lanes can be read at a desk, or in presenter mode from the back row.
 * @param {LaneLayout} layout
 * @param {boolean} isPresented
 */
export function legibleLaneWidth(layout, isPresented) {
  return Math.ceil((isPresented ? LANE_ZOOM.large : LANE_ZOOM.legible) * leastLaneWidth(layout));
}

/**
 * The width from which these lanes need not shrink their type.
 * @param {LaneLayout} layout
 */
export function fullLaneWidth(layout) {
  return Math.ceil(LANE_ZOOM.full * leastLaneWidth(layout));
}

/**
 * @param {LaneLayout} layout
 * @param {StageSize} size
 * @returns {LaneFit}
 */
export function fitLanes(layout, size) {
  const leastWidth = leastLaneWidth(layout);
  const usual = Math.max(LANE_ZOOM.usual, Math.min(LANE_ZOOM.most, size.height / LANES_GROW_FROM));
  const wanted = size.bare || size.inProof ? LANE_ZOOM.large : usual;
  // Below the least zoom, the stage scrolls sideways.
  const zoom = Math.max(size.inProof ? LANE_ZOOM.full : LANE_ZOOM.least, Math.min(wanted, size.width / leastWidth));
  const width = Math.max(leastWidth, size.width / zoom);
  const stretch = (width - LANE_SCROLLBAR) / layout.width;
  const xOf = new Map(layout.lanes.map(({ node, x }) => [node, x * stretch]));
  return { source: layout, layout, stretch, spread: 1, zoom, width, height: size.height / zoom, xOf };
}

/**
 * The factor by which a run, up to the event `last`, must be spread to fill a height. It is 1 for a longer run.
 * @type {(layout: LaneLayout, last: number, height: number) => number}
 */
export function spreadToFill({ marks }, last, height) {
  const length = Math.max(0, ...marks.filter(({ e }) => e <= last).map((mark) => laneMarkExtent(mark).bottom));
  return Math.max(1, Math.min(MOST_LANE_SPREAD, height / (length + SPARE_LANE_LENGTH)));
}

/**
 * Multiplies every height of a layout. A text keeps its size and moves with its middle, so it stays on its arrow.
 * @type {(layout: LaneLayout, spread: number) => LaneLayout}
 */
export function spreadLanes(layout, spread) {
  if (spread === 1) return layout;
  /** @param {Record<string, any>} item */
  function move(item) {
    const [moved, half] = [{ ...item }, (item.h ?? 0) / 2];
    for (const name of ["y", "y1", "y2"]) {
      if (typeof item[name] === "number") moved[name] = Math.round((item[name] + half) * spread - half);
    }
    return moved;
  }
  const lists = ["marks", "rows", "spans", "flights", "recalls"].map((name) => [name, layout[name].map(move)]);
  return { ...layout, ...Object.fromEntries(lists) };
}

/**
 * A length of the lanes in CSS. It is in em, so that it grows with the page's text.
 * @param {LaneFit} fit
 * @param {number} length
 */
export function laneLength({ zoom }, length) {
  return `${((length * zoom) / 13).toFixed(3)}em`;
}
