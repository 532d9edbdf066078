// The room that one node takes: its disc, the emblem above it and the caption below. In design pixels.

import { isPlain } from "../shared/trace.js";
import { declaredRole, declaresWords } from "./captions.js";
import { NODE } from "./geometry.js";
import { standsInGroups } from "./groups.js";
import { LABEL_ROW, boldCaptionWidth, shownName } from "./labelboxes.js";
/** @import { Footprint, Point, Room } from "./types.js" */

/** [scale of the disc, widest caption, most rows], from generous to tight. */
const FOOTPRINT_STEPS = [
  [1.2, 190, 6],
  [1.1, 160, 6],
  [1, 140, 5],
  [1, 122, 4],
  [0.9, 122, 4],
  [0.9, 122, 3],
  [0.9, 104, 3],
  [0.8, 104, 3],
  [0.8, 84, 3],
  [0.8, 84, 2],
  [0.8, 64, 2],
  [0.7, 60, 2],
  [0.6, 64, 2],
  [0.7, 60, 1],
  [0.6, 54, 1],
  [0.7, 0, 0],
  [0.6, 0, 0],
  [0.5, 0, 0],
];
/** [scale of the disc, width of the log under it]. With less room, the picture has no logs. */
const LOG_STEPS = [
  [1.1, 156],
  [1, 156],
  [0.9, 142],
  [0.8, 142],
  [0.8, 122],
  [0.7, 122],
  [0.62, 122], // at 0.6, servers may form a grid, in which messages pass over them
  [0.62, 104],
];
export const LOG_ROW = 20;
const SMALLEST_SCALE = 0.02;
const WIDEST_CAPTION = 230;
const MOST_VALUE_ROWS = 4;

/**
 * From the middle of a node to the top of its caption.
 * @param {number} scale
 */
export function captionTop(scale) {
  return NODE.ring * scale + 5;
}

/**
 * From the middle of a server to the top of its log, which lies under its caption.
 * @param {Pick<Footprint, "scale" | "rows">} footprint
 */
export function logTop({ scale, rows }) {
  return captionTop(scale) + rows * LABEL_ROW + 5;
}

/**
 * The footprints of servers that show their logs, the largest first.
 * @param {Record<string, any>} spec
 * @param {boolean} beside
 * @returns {Footprint[]}
 */
export function footprintsWithLogs(spec, beside) {
  const { rows, hasValues } = captionWishes(spec, beside);
  return LOG_STEPS.map(([scale, w]) => {
    const [head, foot] = [(NODE.ring + 21) * scale, logTop({ scale, rows }) + LOG_ROW];
    return { scale, rows, w, head, foot, named: true, hasValues, hasLog: true };
  });
}

/**
 * How many rows a server's caption needs, whether it can use one more, and whether they hold values that the lesson is about.
 * @param {Record<string, any>} spec
 * @param {boolean} beside a field has been chosen to stand under every server
 */
function captionWishes(spec, beside) {
  let rows = 1;
  let mayWrap = false;
  let hasValues = beside || standsInGroups(spec);
  for (const id of spec.servers) {
    const values = isPlain(spec, id) && !declaresWords(spec, id) ? (spec.shows[id]?.length ?? 0) : 0;
    const isElected = spec.shown_as?.[id].includes("election");
    mayWrap ||= declaresWords(spec, id) && !isElected;
    rows = Math.max(rows, Math.min(MOST_VALUE_ROWS, values + (declaredRole(spec, id) ? 1 : 0)));
    hasValues ||= values > 0;
  }
  if (beside || standsInGroups(spec)) rows += 1;
  return { rows, mayWrap: mayWrap || hasValues, hasValues, width: hasValues ? WIDEST_CAPTION : 122 };
}

/**
 * The footprints that the servers of a system may get, the largest first. The last ones have no room for a name.
 * @param {Record<string, any>} spec
 * @param {boolean} beside
 * @returns {Footprint[]}
 */
export function footprintsFor(spec, beside) {
  const wishes = captionWishes(spec, beside);
  const nameWidth = spec.servers.reduce((most, id) => Math.max(most, boldCaptionWidth(shownName(id)) + 8), 0);
  const steps = FOOTPRINT_STEPS.flatMap(([scale, widest, mostRows]) => {
    const plain = [scale, widest, Math.min(wishes.rows, mostRows)];
    return wishes.mayWrap && mostRows > wishes.rows ? [[scale, widest, wishes.rows + 1], plain] : [plain];
  });
  const footprints = steps.map(([scale, widest, rows]) => {
    const radius = NODE.ring * scale;
    const w = Math.max(Math.min(wishes.width, widest), 2 * radius + 4, nameWidth + 4);
    const [head, foot] = rows
      ? [radius + 21 * scale, captionTop(scale) + rows * LABEL_ROW + 3]
      : [radius + 2, radius + 2];
    return { scale, rows, w, head, foot, named: true, hasValues: wishes.hasValues };
  });
  for (let scale = 0.45; scale > SMALLEST_SCALE; scale *= 0.85) {
    const radius = NODE.ring * scale;
    footprints.push({ scale, rows: 0, w: 2 * radius, head: radius, foot: radius, named: false, hasValues: false });
  }
  return footprints;
}

/**
 * How far apart the two nearest of these nodes are; at 1 their footprints just touch.
 * @param {Point[]} points
 * @param {Footprint} footprint
 * @param {number} [enough] the search ends at a pair that is nearer than this
 */
export function elbowRoom(points, { w, head, foot, rows }, enough = 1) {
  let least = Infinity;
  for (let i = 0; i < points.length && least >= enough; i++) {
    for (let j = 0; j < i; j++) {
      const across = Math.abs(points[i].x - points[j].x) / w;
      const down = Math.abs(points[i].y - points[j].y) / (head + foot);
      least = Math.min(least, rows ? Math.max(across, down) : Math.hypot(across, down));
    }
  }
  return least;
}

/**
 * The room for the caption of one node, up to its neighbours and the edges. Without rows in the footprint it is
 * one row, for what must be said even in a crowd.
 * @param {Point} point
 * @param {Point[]} others
 * @param {Footprint} footprint
 * @param {{width: number, height: number}} stage
 * @returns {Room}
 */
export function captionRoom(point, others, footprint, stage) {
  const rows = Math.max(1, footprint.rows);
  const radius = NODE.ring * footprint.scale;
  const [top, high] = [point.y + captionTop(footprint.scale), rows * LABEL_ROW + 3];
  let half = top + high > stage.height ? 0 : Math.min(WIDEST_CAPTION / 2, point.x - 2, stage.width - 2 - point.x);
  for (const other of others) {
    if (other === point) continue;
    const across = Math.abs(other.x - point.x);
    const meetsDisc = other.y + radius > top && other.y - footprint.head < top + high - 0.01;
    if (Math.abs(other.y - point.y) < high) half = Math.min(half, across / 2 - 2);
    if (meetsDisc) half = Math.min(half, across - Math.max(radius + 2, footprint.rows ? 0 : footprint.w / 2));
  }
  return { w: Math.max(0, 2 * half), rows, side: 0 };
}

/**
 * The width of a caption that takes a second row, although its footprint has one. It may come close to a disc below.
 * @type {(point: Point, others: Point[], footprint: Footprint, stage: {width: number, height: number}) => number}
 */
export function spareRowWidth(point, others, footprint, stage) {
  if (footprint.rows !== 1 || footprint.hasLog) return 0;
  return captionRoom(point, others, { ...footprint, rows: 2, head: NODE.body * footprint.scale - 4 }, stage).w;
}
