// A ring of few servers in colour: a band with each server's arc, successor arrows, and the keys with their replicas.

import { s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { arcLine, placeOf } from "./layout.js";
import { FEW_MARKS, arrowHead, crossAt, serverHue } from "./shapes.js";
/** @import { RingScene } from "./types.js" */

const LONGEST_KEY_NAME = 10;

/**
 * The band of a ring. Where no running server claims the keys, it has a gap.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function ringBandShapes(doc, { room, model, health, asking, sliding }) {
  const gaps = s(doc, "circle", { class: asking || sliding ? "ds-ring-lane" : "ds-ring-gap", cx: fix(room.cx), cy: fix(room.cy), r: fix(room.r) });
  const arcs = health.claims.filter(({ served }) => served).sort((a, b) => b.part - a.part).map(({ id, position, part }) => {
    const end = position / model.size;
    const d = arcLine(room, end - Math.min(part, 0.999), end);
    return s(doc, "g", { class: serverHue(model, id), "data-arc": id }, s(doc, "path", { d, class: "ds-arc-case" }), s(doc, "path", { d, class: "ds-arc-fill" }));
  });
  return [s(doc, "g", { class: `ds-ring-bands${room.disc || model.marks.length <= FEW_MARKS ? "" : " is-thin"}` }, gaps, arcs)];
}

/**
 * An arrow inside the band from each server to its successor. A wrong one runs further inside, past those it skips.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function successorShapes(doc, { room, health, asking, at }) {
  return health.links.map(({ from, to, fault }) => {
    const crossed = (at(to) - at(from) + 1) % 1;
    const out = -(room.disc || 6) - (fault ? 12 : 5);
    const margin = Math.min(crossed / 4, 0.8 / Math.max(8, room.r + out));
    const end = placeOf(room, at(to) - margin, out);
    const wrong = fault !== null && !asking;
    return s(doc, "g", { class: `ds-successor${wrong ? " is-wrong" : ""}`, "data-from": from, "data-to": to },
      s(doc, "path", { class: "ds-successor-line", d: arcLine(room, at(from) + margin, at(to) - margin, out) }),
      arrowHead(doc, { ...end, degrees: (end.angle * 180) / Math.PI + 88 }, "ds-successor-head"),
      wrong && fault === "silent" && crossAt(doc, placeOf(room, at(from) + crossed / 2, out), 3.5));
  });
}

/**
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function keyDiamonds(doc, { room, model, keys }) {
  return keys.map(({ position }) => {
    const { x, y } = placeOf(room, position / model.size);
    return s(doc, "path", { class: "ds-key-diamond", d: `M${fix(x)} ${fix(y - 8)}l8 8l-8 8l-8 -8z` });
  });
}

export const shortKeyName = (name) => (name.length > LONGEST_KEY_NAME ? `${name.slice(0, LONGEST_KEY_NAME - 1)}…` : name);
