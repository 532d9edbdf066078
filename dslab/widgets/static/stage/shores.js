// The outline of an island: a plump, smooth hull round its nodes and their captions.
//
// A shore is convex, so it is kept as its reach in each of some directions. Where a way leaves it is then a division.

import { fix } from "./geometry.js";
/** @import { Footprint, Point } from "./types.js" */

const SHORE_DIRECTIONS = Array.from({ length: 96 }, (_, i) => {
  const angle = (2 * Math.PI * i) / 96;
  return { x: Math.sin(angle), y: -Math.cos(angle) };
});
const ROUNDNESS = { above: 1.8, below: 1.42 }; // 2 puts an ellipse round a node, and 1 a box, as its caption needs

/** @param {Footprint} footprint */
function beachWidth({ scale }) {
  return 2 + 5 * scale;
}

/**
 * How far a shore may bulge between two nodes.
 * @param {Footprint} footprint
 */
function bulgeOf({ scale }) {
  return 9 * scale;
}

/**
 * From the middles of an island's outermost nodes to its shore, at most. Where one node alone makes a peak, the
 * `bulge` is missing.
 * @param {Footprint} footprint
 */
export function shoreMargins(footprint) {
  const bulge = bulgeOf(footprint);
  const beyond = beachWidth(footprint) + bulge;
  return { side: footprint.w / 2 + beyond, above: footprint.head + beyond, below: footprint.foot + beyond, bulge };
}

/**
 * The shore round some nodes.
 * @param {Point[]} points
 * @param {Footprint} footprint
 * @returns {number[]} its reach from the origin in each direction
 */
export function shoreAround(points, footprint) {
  const { w, head, foot } = footprint;
  const [wide, high] = [w / 2 + beachWidth(footprint), (head + foot) / 2 + beachWidth(footprint)];
  const reaches = SHORE_DIRECTIONS.map(({ x, y }) =>
    points.map((point) => point.x * x + (point.y + (foot - head) / 2) * y),
  );
  const hull = reaches.map((all) => all.reduce((a, b) => Math.max(a, b)));
  const bulge = bulgeOf(footprint);
  // A soft maximum lets the shore swell where several nodes reach equally far. It is hardened until that is `bulge`.
  /** @param {number} softness */
  const swelling = (softness) =>
    reaches.map(
      (all, i) => softness * Math.log(all.reduce((sum, reach) => sum + Math.exp((reach - hull[i]) / softness), 0)),
    );
  const soft = bulge / Math.LN2;
  const swell = swelling(soft * Math.min(1, bulge / Math.max(...swelling(soft))));
  return SHORE_DIRECTIONS.map(({ x, y }, i) => {
    const power = y > 0 ? ROUNDNESS.below : ROUNDNESS.above;
    const own = (Math.abs(wide * x) ** power + Math.abs(high * y) ** power) ** (1 / power);
    return hull[i] + own + (points.length === 1 ? bulge : swell[i]);
  });
}

/**
 * The corners of a shore, clockwise from its top.
 * @param {number[]} shore
 * @returns {Point[]}
 */
export function shoreCorners(shore) {
  return SHORE_DIRECTIONS.map((a, i) => {
    const next = (i + 1) % shore.length;
    const b = SHORE_DIRECTIONS[next];
    const area = a.x * b.y - a.y * b.x;
    return { x: (shore[i] * b.y - shore[next] * a.y) / area, y: (a.x * shore[next] - b.x * shore[i]) / area };
  });
}

/**
 * A shore as path data, with its corners rounded.
 * @param {number[]} shore
 */
export function shorePath(shore) {
  const corners = shoreCorners(shore);
  const middles = corners.map((a, i) => {
    const b = corners[(i + 1) % corners.length];
    return `${fix((a.x + b.x) / 2)} ${fix((a.y + b.y) / 2)}`;
  });
  return `M${middles.at(-1)}${corners.map(({ x, y }, i) => `Q${fix(x)} ${fix(y)} ${middles[i]}`).join("")}z`;
}

/**
 * The edges of the box round a shore.
 * @param {number[]} shore
 */
export function shoreBounds(shore) {
  const quarter = shore.length / 4;
  return { top: -shore[0], right: shore[quarter], bottom: shore[2 * quarter], left: -shore[3 * quarter] };
}

/**
 * How far it is from a point on an island to its shore, in the direction (ux, uy).
 * @param {number[]} shore
 * @param {Point} from
 * @param {number} ux
 * @param {number} uy
 */
export function distanceToShore(shore, from, ux, uy) {
  return SHORE_DIRECTIONS.reduce((least, { x, y }, i) => {
    const speed = ux * x + uy * y;
    return speed > 0 ? Math.min(least, (shore[i] - from.x * x - from.y * y) / speed) : least;
  }, Infinity);
}
