// Which message the pointer means. Arrows are thin and cross each other, so the nearest one counts, not the uppermost.

import { messageAtTarget } from "../stage/svg.js";
import { sheetPoint } from "./points.js";
import { LANE_LOOP } from "./shapes.js";
/** @import { Point } from "../stage/types.js" */
/** @import { LaneMark } from "./types.js" */

// In px on the screen, so that a target stays 24 px wide however far the lanes are zoomed out.
const AIM_REACH = { head: 13, line: 20 };

/** @typedef {{m: number, from: Point, to: Point}} AimLine */

/** @type {(point: Point, line: AimLine) => number} */
function distanceToAimLine({ x, y }, { from, to }) {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const along = ((x - from.x) * dx + (y - from.y) * dy) / (dx * dx + dy * dy || 1);
  const share = Math.max(0, Math.min(1, along));
  return Math.hypot(from.x + share * dx - x, from.y + share * dy - y);
}

/** @type {(point: Point, lines: AimLine[], reach: number) => number | null} */
function nearestAimLine(point, lines, reach) {
  let nearest = { m: null, distance: reach };
  for (const line of lines) {
    const distance = distanceToAimLine(point, line);
    if (distance <= nearest.distance) nearest = { m: line.m, distance };
  }
  return nearest.m;
}

/** @type {(arrow: LaneMark, stretch: number) => AimLine} */
function aimLineOfArrow({ m, x1, y1, x2, y2 }, stretch) {
  const bulge = x1 === x2 ? LANE_LOOP / 2 : 0;
  return { m, from: { x: x1 * stretch + bulge, y: y1 }, to: { x: x2 * stretch, y: y2 } };
}

/**
 * A label or a chip means its own message. Elsewhere, a head comes before a shaft, since a reply often leaves from it.
 * @param {SVGSVGElement} svg
 * @param {MouseEvent} event
 * @param {LaneMark[]} arrows
 * @param {AimLine[]} chips
 * @param {number} stretch
 * @returns {number | null}
 */
export function messageAimedAt(svg, event, arrows, chips, stretch) {
  const target = /** @type {Element} */ (event.target);
  const touched = messageAtTarget(event);
  const isOnWords = touched !== null && target.closest(".ds-lane-words");
  const isOnFault = touched === null && target.closest("[role=button]");
  const hasNoPlace = event.type === "click" && !event.detail; // as a screen reader's click
  if (isOnWords || isOnFault || hasNoPlace || !svg.contains(target)) return touched;
  const point = sheetPoint(svg, event);
  const scale = svg.getScreenCTM().a;
  const shafts = arrows.map((arrow) => aimLineOfArrow(arrow, stretch));
  const heads = shafts.map(({ m, to }) => ({ m, from: to, to }));
  const head = nearestAimLine(point, [...heads, ...chips], AIM_REACH.head / scale);
  return head ?? nearestAimLine(point, [...shafts, ...chips], AIM_REACH.line / scale) ?? touched;
}
