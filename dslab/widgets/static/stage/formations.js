// Ways to stand some nodes in a box: round a ring, in a bowed row, or in a grid. The box holds their middles.

import { elbowRoom } from "./footprints.js";
/** @import { Box, Footprint, Point } from "./types.js" */

const RING_SAMPLES = 180;
const EVEN_ANGLES_UP_TO = 6;

/**
 * Stretches points over `w` by `h` in the middle of a box.
 * @param {Point[]} points
 * @param {Box} box
 * @param {number} w
 * @param {number} h
 */
function stretchedOver(points, box, w, h) {
  const [across, down] = [points.map(({ x }) => x), points.map(({ y }) => y)].map((values) => {
    const [low, high] = [Math.min(...values), Math.max(...values)];
    return values.map((value) => (high - low < 0.01 ? 0 : (value - low) / (high - low) - 0.5));
  });
  return points.map((_, i) => ({ x: box.x + box.w / 2 + across[i] * w, y: box.y + box.h / 2 + down[i] * h }));
}

/**
 * Angles at equal steps along an ellipse. On a flat one, equal angles would crowd the ends.
 * @param {number} count
 * @param {number} turn in steps
 * @param {number} flatness its width over its height
 */
function anglesAlong(count, turn, flatness) {
  const step = (2 * Math.PI) / RING_SAMPLES;
  const walked = [0];
  for (let i = 0; i < RING_SAMPLES; i++) {
    const angle = (i + 0.5) * step;
    walked.push(walked[i] + Math.hypot(flatness * Math.cos(angle), Math.sin(angle)));
  }
  let at = 0;
  return Array.from({ length: count }, (_, k) => {
    const goal = ((k + turn) * walked[RING_SAMPLES]) / count;
    while (walked[at + 1] < goal) at++;
    return (at + (goal - walked[at]) / (walked[at + 1] - walked[at])) * step;
  });
}

/**
 * Nodes clockwise round a ring that fills the box, but not so far that a few of them look lost.
 * @param {number} count
 * @param {Box} box
 * @param {Footprint} footprint
 * @param {number} turn at 0 the first is at the top; at 1 it is where the second was
 * @returns {Point[] | null} null if they do not fit
 */
export function ringFormation(count, box, footprint, turn) {
  const high = footprint.head + footprint.foot;
  const h = Math.min(box.h, Math.max(50 + 70 * count, 1.5 * high), count > 2 ? 2.2 * box.w : Infinity);
  const wide = count > EVEN_ANGLES_UP_TO ? 2.2 * h : Math.max(count > 2 ? 1.35 * h : 300, 2.2 * footprint.w);
  const w = Math.min(box.w, wide);
  if (count > 2 && Math.min(w, h) < 52 * footprint.scale) return null; // messages would pass through a server
  const angles =
    count > EVEN_ANGLES_UP_TO
      ? anglesAlong(count, turn, w / footprint.w / (h / high))
      : Array.from({ length: count }, (_, i) => (2 * Math.PI * (i + turn)) / count);
  const circle = angles.map((angle) => ({ x: Math.sin(angle), y: -Math.cos(angle) }));
  const points = stretchedOver(circle, box, w, h);
  if (footprint.hasLog && count === 5 && !turn) {
    // On a low stage, the two at the sides move up a little, so that their logs clear the two at the bottom.
    const y = Math.max(points[0].y + h / 4, Math.min(points[1].y, points[2].y - high - 1));
    points[1].y = points[4].y = y;
  }
  return elbowRoom(points, footprint) >= 1 ? points : null;
}

/**
 * Nodes from left to right. The row is bowed, so that no message passes through a server.
 * @param {number} count
 * @param {Box} box
 * @param {Footprint} footprint
 * @returns {Point[] | null}
 */
export function rowFormation(count, box, footprint) {
  const bow = Array.from({ length: count }, (_, i) => ({ x: i, y: (2 * i - count + 1) ** 2 }));
  const points = stretchedOver(bow, box, box.w, Math.min(box.h, 130));
  return elbowRoom(points, footprint) >= 1 ? points : null;
}

/**
 * Some nodes in a row along the top, and the others under them in an arch.
 * @param {number} above
 * @param {number} below
 * @param {Box} box
 * @param {Footprint} footprint
 * @returns {Point[] | null}
 */
export function tierFormation(above, below, box, footprint) {
  const pitch = box.w / Math.max(2, above - 1, below - 1);
  /** @type {(count: number, y: number, sag: number) => Point[]} */
  const tier = (count, y, sag) =>
    Array.from({ length: count }, (_, i) => ({
      x: box.x + box.w / 2 + (i - (count - 1) / 2) * pitch,
      y: i % 2 ? y + sag : y,
    }));
  // Every other node stands aside, so that messages between its neighbours pass it.
  const sag = below > 2 ? Math.min(44, box.h / 4) : 0;
  const points = [...tier(above, box.y, 0), ...tier(below, box.y + box.h - sag, sag)];
  return elbowRoom(points, footprint) >= 1 ? points : null;
}

/**
 * Nodes in lines, like words, with the number of columns that leaves them the most room.
 * @param {number} count
 * @param {Box} box
 * @param {Footprint} footprint
 * @returns {Point[] | null}
 */
export function gridFormation(count, box, { w, head, foot }) {
  let best = { room: 0, columns: 1, across: 0, down: 0 };
  for (let columns = 1; columns <= Math.min(count, 1 + box.w / w); columns++) {
    const across = Math.min(2 * w, columns > 1 ? box.w / (columns - 1) : Infinity);
    const down = Math.min(2 * (head + foot), count > columns ? box.h / (Math.ceil(count / columns) - 1) : Infinity);
    const room = Math.min(across / w, down / (head + foot));
    if (room > best.room) best = { room, columns, across, down };
  }
  if (best.room < 1) return null;
  const { columns, across, down } = best;
  const left = box.x + (box.w - (columns - 1) * across) / 2;
  const top = box.y + (box.h - (Math.ceil(count / columns) - 1) * down) / 2;
  return Array.from({ length: count }, (_, i) => ({
    x: left + (i % columns) * across,
    y: top + Math.floor(i / columns) * down,
  }));
}
