// Who has what, where a server has no single position: a lane inside the ring for each server, or a row of keys.

import { countText, s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { arcLine, isClearOf, labelBox, placeOf, trayPlace } from "./layout.js";
import { MOST_TRAY, NAMES_UP_TO, ringText, serverHue, severalTokens } from "./shapes.js";
/** @import { RingScene } from "./types.js" */

const MOST_RING_LANES = 8;
const NAME_SPOTS = 72;

/** @param {Pick<RingScene, "model" | "many">} scene */
export const hasRingLanes = ({ model, many }) => !many && severalTokens(model) && model.marks.length > NAMES_UP_TO && model.nodes.size <= MOST_RING_LANES;

/** The arcs that a server owns, as one path `out` px from the ring. */
export function ownedArcs({ room, model, health }, server, out = 0) {
  return health.claims.filter(({ id }) => id === server).map(({ position, part }) => arcLine(room, position / model.size - part, position / model.size, out)).join("");
}

/**
 * Each server's arcs on a circle of its own. Its name stands on that circle, as near to the top as the arcs allow.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function ringLaneShapes(doc, scene) {
  const { room, model, focus, health } = scene;
  const pitch = Math.min(17, (room.r - 24) / model.nodes.size);
  const taken = [];
  const lanes = [...model.nodes.keys()].map((id, i) => ({ id, out: -pitch * (i + 1) })).filter(({ id }) => health.claims.some((arc) => arc.id === id));
  const named = lanes.map(({ id, out }) => {
    const arcs = health.claims.filter((arc) => arc.id === id);
    const apart = (a, b) => Math.abs(((a - b + 1.5) % 1) - 0.5);
    const free = (part) => Math.min(14, ...arcs.map((arc) => (apart(part, arc.position / model.size - arc.part / 2) - arc.part / 2) * 2 * Math.PI * (room.r + out)));
    const worth = (part) => free(part) - apart(part, 0) - 4 * Math.abs(Math.sin(2 * Math.PI * part));
    const spots = Array.from({ length: NAME_SPOTS }, (_, i) => i / NAME_SPOTS).sort((a, b) => worth(b) - worth(a)).map((part) => placeOf(room, part, out));
    const at = spots.find((spot) => isClearOf(taken, labelBox(spot, id, true))) ?? spots[0];
    taken.push(labelBox(at, id, true));
    const { left, right } = taken.at(-1);
    return s(doc, "g", { "data-lane": id, class: serverHue(model, id) },
      s(doc, "rect", { class: "ds-replica-pip", x: fix(left), y: fix(at.y - 7), width: fix(right - left), height: 14, rx: 7 }), ringText(doc, { x: at.x, y: at.y + 4 }, id, "ds-b ds-on-hue"));
  });
  // Once keys have moved, the arcs of the servers that got them are the news.
  const isBystander = (id) => scene.moved.size > 0 && !scene.moved.has(id) && id !== focus && health.members.has(id);
  return [...lanes.map(({ id, out }) => s(doc, "g", { "data-lane": id, class: `${serverHue(model, id)}${isBystander(id) ? " is-faded" : ""}` },
    s(doc, "circle", { class: "ds-ring-lane", cx: fix(room.cx), cy: fix(room.cy), r: fix(room.r + out) }),
    (health.members.has(id) ? [`ds-token-case${id === focus ? " is-chosen" : ""}`, "ds-token-arc"] : ["ds-ring-gap"])
      .map((klass) => s(doc, "path", { class: klass, d: ownedArcs(scene, id, out) })))), ...named];
}

/**
 * On one of several rings with lanes, the arcs whose owners are on another.
 * @param {Document} doc
 * @param {RingScene} scene
 * @param {RingScene} ring
 */
export function unreachedArcs(doc, scene, { room, model }) {
  const others = scene.asking || scene.sliding || !room.ids ? [] : [...scene.model.nodes.keys()].filter((id) => !model.nodes.has(id));
  return others.map((id) => s(doc, "path", { class: "ds-ring-gap", d: ownedArcs({ ...scene, room }, id) }));
}

/**
 * Without a ring, each server has a row of the keys that it holds. Copies of one key stand above each other.
 * @param {Document} doc
 * @param {RingScene} scene
 */
export function keyRowShapes(doc, { room, model, moved }) {
  const ids = model.rest.slice(0, MOST_TRAY);
  const all = [...new Set(ids.flatMap((id) => model.nodes.get(id).keys))].sort((a, b) => a - b);
  const [left, right] = [62, room.width - 76];
  const places = new Map(all.map((key, i) => [key, fix(left + ((i + 0.5) * (right - left)) / all.length)]));
  return ids.flatMap((id, i) => {
    const { y, named } = trayPlace(room, i, ids.length);
    const keys = model.states.get(id) === "up" ? model.nodes.get(id).keys : [];
    const hasMoved = (key) => moved.get(id)?.has(key);
    const ticks = (some, half) => some.map((key) => `M${places.get(key)} ${fix(y - half)}v${2 * half}`).join("");
    return [s(doc, "path", { class: "ds-ring-lane", d: `M${left} ${fix(y)}H${fix(right)}` }),
      s(doc, "path", { class: "ds-ring-keys", d: ticks(keys.filter((key) => !hasMoved(key)), 6) }),
      s(doc, "path", { class: "ds-moved-keys", d: ticks(keys.filter(hasMoved), 9) }),
      ...(named || room.disc ? [ringText(doc, { x: right + 10, y: y + 4, anchor: "start" }, { down: "down", gone: "absent" }[model.states.get(id)] ?? countText(keys.length, "key"), "ds-s")] : [])];
  });
}
