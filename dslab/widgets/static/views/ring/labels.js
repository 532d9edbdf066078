// The words round the key ring: what a server does and where it stands, and each key above its replicas.

import { s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { scenesOfRings } from "./apart.js";
import { shortKeyName } from "./bands.js";
import { keyText } from "./data.js";
import { RING_TOOLS, labelBox, ringLabelWidth, placeOf, ringAt, ringLabels, serverPlace, trayPlace } from "./layout.js";
import { ringLegendBox } from "./legend.js";
import { NAMES_UP_TO, crossAt, nodeRadius, ringText, serverHue, zeroPlace } from "./shapes.js";
import { leafLabels } from "./tree.js";
/** @import { RingLabel, RingModel, RingScene } from "./types.js" */

const WORDY_FROM = 480; // px; in less room, a name beside a dot does not say what its server does
const NUMBERED_BITS = 10; // longer positions stand only in the table
const MOST_KEYED_RINGS = 4; // on more islands, only the wanted key has room for its name
const PIP_HEIGHT = 14;

/**
 * What no label or number may cover.
 * @param {RingScene} scene
 */
export function ringObstacles(scene) {
  const { room, model, laned } = scene;
  if (room.shape !== "ring") return [{ left: 0, right: room.width, top: 0, bottom: room.hang - 4 }];
  const marks = model.marks.length <= NAMES_UP_TO ? model.marks : [];
  const servers = marks.map(({ position }) => {
    const part = position / model.size;
    return { ...serverPlace(room, part), r: (ringAt(room, part).disc || nodeRadius(marks.length)) + 2 };
  });
  const dotted = (room.rings ?? [room]).filter(({ disc }) => !disc);
  return [...servers, ...dotted.map((ring) => labelBox(zeroPlace(ring, laned), "0"))];
}

/**
 * The node in focus is named first, then keys and the ends of the lines, then on a small ring all others.
 * @param {Document} doc
 * @param {RingScene} scene
 * @param {RingLabel[]} ends
 * @param {object[]} taken
 */
export function ringLabelShapes(doc, scene, ends, taken) {
  const { model, room, focus } = scene;
  const tray = trayLabels(scene);
  const trayNames = tray.map((label) => ringText(doc, { ...label, y: label.y + 4 }, label.text, label.klass));
  if (room.tiers) return [...trayNames, ...leafLabels(doc, scene)];
  if (scene.sliding) return trayNames;
  const marks = model.marks.length <= NAMES_UP_TO ? model.marks : [];
  const known = new Set();
  /** @type {RingLabel[]} */
  const labels = [
    ...(focus ? [{ id: focus, part: scene.at(focus), strong: true }] : []),
    ...ends,
    ...marks.map(({ id, position }) => ({ id, part: position / model.size, strong: false })),
  ].filter(({ id, part }) => part !== null && !known.has(`${id} ${part}`) && known.add(`${id} ${part}`));
  const boxes = [
    ...taken,
    { left: 0, right: RING_TOOLS.left, top: 0, bottom: room.tools },
    { left: room.width - RING_TOOLS.right, right: room.width, top: 0, bottom: room.tools },
    ringLegendBox(scene),
    ...tray.map((label) => labelBox(label, label.text, false, label.anchor)),
  ];
  const placed = scenesOfRings(scene).flatMap((ring) => {
    const own = labels.filter(({ id, beside }) => ring.model.nodes.has(beside ?? id));
    const others = (room.rings ?? []).filter((other) => other !== ring.room);
    const islands = others.map(({ cx, cy, r, beach }) => ({ x: cx, y: cy, r: r + beach - 4 }));
    const keys = ring.keys.filter(({ position }) => others.length < MOST_KEYED_RINGS || position === scene.key);
    const found = placeRingLabels({ ...ring, keys }, own, [...boxes, ...islands]);
    boxes.push(...found.map(({ box }) => box));
    return found.map((label) => drawRingLabel(doc, ring, label));
  });
  return [...trayNames, ...placed];
}

/** @param {RingScene} scene */
function trayLabels({ room, model, tray }) {
  return tray.flatMap((id, i) => {
    const { x, y, named } = trayPlace(room, i, tray.length);
    const spare = room.corner && model.states.get(id) === "gone";
    const place = room.shape === "rows" ? { x: x + 10, anchor: "start", klass: "ds-b" } : { x: x - 10, anchor: "end" };
    return named ? [{ klass: "ds-s", ...place, y, text: spare ? `spare ${id}` : id }] : [];
  });
}

/**
 * @param {RingScene} ring
 * @param {RingLabel[]} labels
 * @param {object[]} boxes
 */
function placeRingLabels(ring, labels, boxes) {
  const { room, model } = ring;
  const keys = ring.keys.map((key) => ({
    part: key.position / model.size,
    // A lookup's sentences speak of the key's position.
    text:
      shortKeyName(key.name) +
      (key.position === ring.key && !room.ids ? ` at ${keyText(key.position, model.bits)}` : ""),
    shorter: [shortKeyName(key.name)],
    strong: key.position === ring.key,
    clear: 10,
    key,
    under: { wide: pipWidth(model, key.replicas) * key.replicas.length, high: PIP_HEIGHT + 1 },
  }));
  /** @param {boolean} numbered */
  const wishes = (numbered) => {
    const worded = labels.map((label) => {
      if (label.text) return { ...label, clear: room.disc ? 23 : 19 };
      return room.disc ? discLabel(ring, label) : dotLabel(ring, label, numbered);
    });
    return [...worded.filter(({ strong }) => strong), ...keys, ...worded.filter(({ text, strong }) => text && !strong)];
  };
  // Positions give way where they would leave a server without its name.
  const wanted = wishes(model.bits <= NUMBERED_BITS);
  const full = ringLabels(room, wanted, boxes);
  return full.length < wanted.length && !room.disc ? ringLabels(room, wishes(false), boxes) : full;
}

/**
 * A disc holds its name, so its label says what it does, or where it stands.
 * @param {RingScene} ring
 * @param {RingLabel} label
 */
function discLabel({ room, model }, label) {
  const position = keyText(label.part * model.size, model.bits);
  const down = model.states.get(label.id) === "down";
  const does = down ? "crashed" : label.does;
  const clear = room.disc + (label.does ? 6 : 3);
  if (!does) return { ...label, clear, text: position };
  const under = { text: `at ${position}`, wide: ringLabelWidth(`at ${position}`), high: 15 };
  const solid = label.solid && !down;
  const shorter = label.shorter && !down ? label.shorter : [];
  const oneLine = `${does} ${under.text}`;
  return { ...label, clear, text: does, shorter, oneLine, strong: true, down, solid, padding: solid ? 10 : 0, under };
}

/**
 * @param {RingScene} ring
 * @param {RingLabel} label
 * @param {boolean} numbered
 */
function dotLabel({ room, model }, label, numbered) {
  const placed = numbered && !room.ids ? `${label.id} at ${label.part * model.size}` : label.id;
  const wordy = label.does && room.width >= WORDY_FROM && `${placed} ${label.does}`;
  const [text, ...shorter] = new Set([wordy, placed, label.id].filter(Boolean));
  return { ...label, text, shorter, solid: false, clear: nodeRadius(model.marks.length) + 3 + room.histogram };
}

/**
 * @param {Document} doc
 * @param {RingScene} ring
 * @param {Record<string, any>} label with its place
 */
function drawRingLabel(doc, { room, model }, label) {
  const { box, x, y, text, key, under } = label;
  const from = placeOf(room, label.part, room.disc && !key && !label.beside ? 0 : 6);
  const end = {
    x: Math.max(box.left, Math.min(box.right, from.x)),
    y: Math.max(box.top, Math.min(box.bottom, from.y)),
  };
  const start = towardsLabel(from, end, key || label.beside ? 0 : room.disc + 1);
  const wide = ringLabelWidth(text, true) + 10;
  const pill = { x: fix(x - wide / 2), y: fix(box.top - 1), width: fix(wide), height: 18, rx: 9 };
  const colour = label.solid ? "ds-on-ink" : label.down ? "ds-danger" : label.strong || key ? "" : "ds-s";
  const lead = `M${fix(start.x)} ${fix(start.y)}L${fix(end.x)} ${fix(end.y)}`;
  return s(
    doc,
    "g",
    { "data-key": key?.name },
    label.moved && s(doc, "path", { class: "ds-ring-zero", d: lead }),
    label.solid && s(doc, "rect", { class: "ds-ring-caption", ...pill }),
    ringText(doc, { x, y }, text, `${colour}${label.strong ? " ds-b" : ""}`),
    under?.text && ringText(doc, { x, y: y + 16.5 }, under.text, "ds-s"),
    key && replicaPips(doc, model, key.replicas, { x, y: y + 4.5 }),
  );
}

/**
 * @param {{x: number, y: number}} from
 * @param {{x: number, y: number}} to
 * @param {number} far
 */
function towardsLabel(from, to, far) {
  const share = Math.min(1, far / (Math.hypot(to.x - from.x, to.y - from.y) || 1));
  return { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) };
}

/**
 * Shortens n3 to 3, unless some server is named otherwise.
 * @param {RingModel} model
 * @param {string} id
 */
const pipText = (model, id) => (model.servers.every((name) => /^n\d+$/.test(name)) ? id.slice(1) : id);

/**
 * @param {RingModel} model
 * @param {{id: string}[]} replicas
 */
const pipWidth = (model, replicas) => 2 + Math.max(0, ...replicas.map(({ id }) => ringLabelWidth(pipText(model, id))));

/**
 * A pip with the number and colour of each server that holds a key; a cross if none does.
 * @param {Document} doc
 * @param {RingModel} model
 * @param {{id: string}[]} replicas
 * @param {{x: number, y: number}} top
 */
function replicaPips(doc, model, replicas, { x, y }) {
  if (!replicas.length) return crossAt(doc, { x, y: y + 4.5 }, 3.5);
  const width = pipWidth(model, replicas);
  return replicas.map(({ id }, i) => {
    const left = x + width * (i - replicas.length / 2);
    const place = { x: fix(left + 1), y: fix(y), width: fix(width - 2), height: PIP_HEIGHT, rx: 2 };
    const pip = s(doc, "rect", { class: "ds-replica-pip", ...place });
    const text = ringText(doc, { x: left + width / 2, y: y + 11.8 }, pipText(model, id), "ds-on-hue");
    return s(doc, "g", { class: serverHue(model, id), "data-holder": id }, pip, text);
  });
}
