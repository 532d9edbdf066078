// The bend by which a client's message avoids the servers and the words that stand on its straight way.

import { captionTop } from "./footprints.js";
import { NODE, along } from "./geometry.js";
import { LABEL_ROW } from "./labelboxes.js";
/** @import { Bend, Box, Layout, Place, Point, Way } from "./types.js" */

const USUAL_WORDS = 100; // px of width
const BEAD_RADIUS = 6;
const PROBE_STEP = 8; // px between the points at which a way is tried
const HARM = { words: 1, nearNode: 3, node: 100, pxLonger: 0.03, pxTooShort: 0.12 };
const VISIBLE_FLIGHT = 50; // px

/** @type {Bend[]} the gentlest first */
const BENDS = [20, 40, 60, 85, 115, 150, 190, 240].flatMap((px) =>
  [0.5, 0.3, 0.7, 0.1, 0.9].flatMap((at) => [px, -px].map((aside) => ({ at, aside }))),
);

/**
 * The bend with which a way covers least without straying far; null if the straight way is as good.
 * @param {Layout} layout
 * @param {(bend: Bend | null) => Way | null} wayWith
 * @returns {Bend | null}
 */
export function leastCoveringBend(layout, wayWith) {
  const nodes = [...layout.places.values()].map((place) => ({ ...place, words: wordsBox(place, layout) }));
  const straight = wayWith(null).length;
  let best = { bend: null, harm: Infinity };
  for (const bend of [null, ...BENDS]) {
    const way = wayWith(bend);
    if (!way) continue;
    const probes = Math.max(1, Math.ceil(way.length / PROBE_STEP));
    let harm = HARM.pxLonger * Math.max(0, way.length - straight);
    harm += HARM.pxTooShort * Math.max(0, VISIBLE_FLIGHT - Math.hypot(way.x2 - way.x1, way.y2 - way.y1));
    for (let i = 0; i <= probes && harm < best.harm; i++) harm += harmAt(along(way, i / probes), nodes, layout);
    if (harm < best.harm) best = { bend, harm };
    if (harm < HARM.words) break;
  }
  return best.bend;
}

/**
 * Where the words of a node usually stand. A way does not follow their changes, or its messages would jump.
 * @param {Place} place
 * @param {Layout} layout
 * @returns {Box | null}
 */
function wordsBox({ x, y, scale, room }, { footprint }) {
  const w = Math.min(room.w, USUAL_WORDS);
  if (!w || !room.rows) return null;
  if (room.side) return { x: room.side > 0 ? x + room.gap : x - room.gap - w, y: y - LABEL_ROW / 2, w, h: LABEL_ROW };
  const top = captionTop(scale);
  if (footprint.hasLog) return { x: x - footprint.w / 2, y: y + top, w: footprint.w, h: footprint.foot - top };
  const rows = footprint.hasValues ? Math.min(room.rows, footprint.rows) : 1;
  return { x: x - w / 2, y: y + top, w, h: rows * LABEL_ROW };
}

/**
 * How much a bead at this point disturbs.
 * @param {Point} point
 * @param {(Place & {words: Box | null})[]} nodes
 * @param {Layout} layout
 */
function harmAt({ x, y }, nodes, { width, height }) {
  const isOutside = Math.min(x, y, width - x, height - y) < BEAD_RADIUS;
  let harm = isOutside ? HARM.node : 0;
  for (const node of nodes) {
    const squared = (x - node.x) ** 2 + (y - node.y) ** 2;
    if (squared < (NODE.body * node.scale + 2) ** 2) harm += HARM.node;
    else if (squared < (NODE.ring * node.scale + 2) ** 2) harm += HARM.nearNode;
    const { words } = node;
    const isLevel = words && y > words.y - BEAD_RADIUS && y < words.y + words.h + BEAD_RADIUS;
    if (isLevel && x > words.x - BEAD_RADIUS && x < words.x + words.w + BEAD_RADIUS) harm += HARM.words;
  }
  return harm;
}
