// The ground under a ring, a tree or rows of keys. Servers that share ground can talk.

import { s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { tintOfNode } from "../../stage/sides.js";
import { placeOf, trayPlace } from "./layout.js";
/** @import { OneRing, RingScene } from "./types.js" */

/**
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function landShapes(doc, scene) {
  const { room } = scene;
  /**
   * @param {number} tint
   * @param {string} tag
   * @param {object} attrs
   * @param {number | null} [opacity]
   */
  const land = (tint, tag, attrs, opacity = null) =>
    s(doc, "g", { class: `ds-land ds-tint-${tint}`, opacity }, s(doc, tag, attrs));
  if (room.shape !== "ring") {
    const boxes = room.shape === "trie" ? leafGrounds(scene) : rowGrounds(scene);
    return boxes.map((box) => land(box.tint, "path", { d: roundedGround(box) }));
  }
  /** @param {OneRing} ring */
  const circle = ({ cx, cy, r, beach }) => ({ cx: fix(cx), cy: fix(cy), r: fix(r + beach) });
  const rings = room.rings ?? [room];
  const common = rings.filter(({ tint, strength }) => !tint || strength < 1);
  const bridges = common.slice(1).flatMap((ring, i) => (ring.tint ? [] : [bridgeBetween(common[i], ring)]));
  return [
    ...bridges.map((d) => land(0, "path", { d })),
    ...common.map((ring) => land(0, "circle", circle(ring))),
    ...rings.filter(({ tint }) => tint).map((ring) => land(ring.tint, "circle", circle(ring), ring.strength ** 2)),
  ];
}

/**
 * The ground between the two tangents of two rings' lands.
 * @param {OneRing} a
 * @param {OneRing} b
 */
function bridgeBetween(a, b) {
  /** @param {OneRing} ring */
  const radius = ({ r, beach }) => r + beach;
  const direction = Math.atan2(b.cy - a.cy, b.cx - a.cx);
  const slope = (radius(a) - radius(b)) / Math.hypot(b.cx - a.cx, b.cy - a.cy);
  if (!(Math.abs(slope) < 1)) return "";
  /**
   * @param {OneRing} ring
   * @param {number} sign
   */
  const corner = (ring, sign) => {
    const angle = direction + sign * Math.acos(slope);
    return `${fix(ring.cx + radius(ring) * Math.cos(angle))} ${fix(ring.cy + radius(ring) * Math.sin(angle))}`;
  };
  return `M${corner(a, 1)}L${corner(b, 1)}L${corner(b, -1)}L${corner(a, -1)}z`;
}

/**
 * A tree never moves, so neighbouring leaves of one side share a patch.
 * @param {RingScene} scene
 */
function leafGrounds({ room, model, sides }) {
  const half = room.pitch / 2 - Math.min(1.5, room.pitch / 8);
  const [top, bottom] = [room.leaves - (room.disc || 6) - 7, Math.max(room.hang - 3, room.leaves + 13)];
  return joinedGrounds(
    model.marks.map(({ id, position }) => {
      const { x } = placeOf(room, position / model.size);
      return { tint: tintOfNode(sides, id), left: x - half, right: x + half, top, bottom };
    }),
  );
}

/** @param {RingScene} scene */
function rowGrounds({ room, tray, sides }) {
  const half = (room.height - room.top) / tray.length / 2 - 1.5;
  return joinedGrounds(
    tray.map((id, i) => {
      const { y } = trayPlace(room, i, tray.length);
      return { tint: tintOfNode(sides, id), left: 6, right: room.width - 6, top: y - half, bottom: y + half };
    }),
  );
}

/** @typedef {{tint: number, left: number, right: number, top: number, bottom: number}} Ground */

/** @param {Ground[]} boxes from left to right, or from top to bottom */
function joinedGrounds(boxes) {
  const joined = [];
  for (const box of boxes) {
    if (joined.at(-1)?.tint === box.tint) Object.assign(joined.at(-1), { right: box.right, bottom: box.bottom });
    else joined.push(box);
  }
  return joined;
}

/** @param {Ground} box */
function roundedGround({ left, right, top, bottom }) {
  const r = fix(Math.min(20, (right - left) / 2, (bottom - top) / 2));
  /**
   * @param {number} x
   * @param {number} y
   */
  const turn = (x, y) => `a${r} ${r} 0 0 1 ${x * r} ${y * r}`;
  const upper = `M${fix(left + r)} ${fix(top)}H${fix(right - r)}${turn(1, 1)}V${fix(bottom - r)}${turn(-1, 1)}`;
  return `${upper}H${fix(left + r)}${turn(-1, -1)}V${fix(top + r)}${turn(1, -1)}z`;
}
