// The drawing of a ring of keys: what stands still as one canvas or a few paths, nodes, hops and chords as SVG.

import { h, s } from "../../shared/format.js";
import { fix } from "../../stage/geometry.js";
import { curvePath, densityOf, isClearOf, labelBox, placeOf, pointOn, ringAt, strokeOf, trimmed, wayOf } from "./layout.js";

export const TICKS_FROM = 300;      // marks: from here on they are ticks on a canvas, and only the path has roundels
export const BAND_FROM = 10_000;    // above, single marks could not be told apart: a band of density
const MOST_KEY_TICKS = 600;
const BINS = 240;
const BAND_BINS = 720;
export const MOST_TRAY = 30;        // servers without a position
export const NAMES_UP_TO = 25;      // marks: so many are all named
export const FEW_MARKS = 12;        // so many are large dots on a broad band
const LONGEST_BAR = 26;
const SERVER_HUES = 12;             // as in ring.css
const ARROW = "M2 0l-8 -4v8z";
const RING_COLOURS = { ink: "--ds-ink", mark: "--ds-mark", line2: "--ds-line2", bg: "--ds-bg", danger: "--ds-danger", ink2: "--ds-ink2" };

// ---- what stands still --------------------------------------------------------------------------------------------

/** Bars outside the ring: [[part, length 0 to 1], ...], keys where any are held, else the share of the ring itself. */
export function barsOf(model, counts) {
  const keys = counts.some((count) => count > 0);
  const values = keys ? counts : model.arcs.map(({ part }) => part);
  if (model.live.length <= BINS) {
    const most = Math.max(...values, 0) || 1;
    return values.map((value, i) => [middleOf(model, i), value / most]);
  }
  const bins = new Array(BINS).fill(0);
  model.live.forEach(({ position }, i) => { bins[Math.min(BINS - 1, Math.floor((position / model.size) * BINS))] += values[i]; });
  const most = Math.max(...bins) || 1;
  return bins.map((value, i) => [(i + 0.5) / BINS, value / most]);
}

const middleOf = ({ arcs, size, metric }, i) => (metric === "xor" ? arcs[i].position / size : (((arcs[i].position / size - arcs[i].part / 2) % 1) + 1) % 1);

/** A label; `y` is its base line. */
export function ringText(doc, { x, y, anchor = "middle" }, text, klass) {
  return s(doc, "text", { x: fix(x), y: fix(y), "text-anchor": anchor, class: `ds-t12 ${klass}` }, text);
}

// Inward from each server, where no name stands.
function loadBars(room, model, counts) {
  const fullest = Math.max(...counts);
  return model.live.map(({ position }, i) => {
    const [a, b] = [-7, -7 - (LONGEST_BAR * counts[i]) / fullest].map((out) => placeOf(room, position / model.size, out));
    return counts[i] ? `M${fix(a.x)} ${fix(a.y)}L${fix(b.x)} ${fix(b.y)}` : "";
  }).join("");
}

/** A tick for each key, or a long one for each of those that have `moved`. */
function keyTicks(room, model, moved = null) {
  const keys = [...new Set([...model.nodes].flatMap(([id, dht]) => (model.states.get(id) === "up" && !dht.stored.length ? dht.keys : [])))];
  if (keys.length > MOST_KEY_TICKS) return "";
  const reach = moved || room.disc || model.marks.length <= FEW_MARKS ? 11 : 3.5;
  const drawn = moved ? keys.filter((key) => [...moved.values()].some((got) => got.has(key))) : keys;
  return drawn.map((key) => {
    const a = placeOf(room, key / model.size, -reach);
    const b = placeOf(room, key / model.size, reach);
    return `M${fix(a.x)} ${fix(a.y)}L${fix(b.x)} ${fix(b.y)}`;
  }).join("");
}

/** Where "0" is written: inside the ring, unless lanes are there. */
export const zeroPlace = (room, laned) => placeOf(room, 0, laned ? 15 : -24);

/** The circle with its 0, keys and bars: SVG, for fewer than TICKS_FROM marks. */
export function circleShapes(doc, { room, model, laned, moved }, counts, bands) {
  const line = (klass, d) => (d ? [s(doc, "path", { class: klass, d })] : []);
  const [inner, outer] = [-10, laned ? 7 : 10].map((out) => placeOf(room, 0, out));
  const tick = `M${fix(inner.x)} ${fix(inner.y)}L${fix(outer.x)} ${fix(outer.y)}`;
  const circle = [s(doc, "circle", { class: "ds-ring-line", cx: fix(room.cx), cy: fix(room.cy), r: fix(room.r) }), ...bands, ...line("ds-ring-keys", keyTicks(room, model)),
    ...line("ds-moved-keys", keyTicks(room, model, moved))];
  if (room.disc) return [...circle, ...line("ds-ring-zero", tick)];
  const { x, y } = zeroPlace(room, laned);
  return [...circle, ...line("ds-ring-bars", severalTokens(model) ? "" : loadBars(room, model, counts)),
    ...line("ds-ring-zero", `${tick}M${fix(x + 8)} ${fix(y)}l16 2m-4 -4l4 4l-5 3`), ringText(doc, { x, y: y + 4 }, "0", "ds-s")];
}

export const severalTokens = (model) => model.marks.length > model.nodes.size - model.rest.length;

/** A canvas below the SVG for many marks: drawn once for each ring, and not again until it changes. */
export function createGroundCanvas(ctx) {
  const { doc } = ctx;
  const el = h(doc, "canvas", { class: "ds-ring-ground", "aria-hidden": "true", hidden: true });
  let drawn = "";
  let inks = null;

  function colours() {
    const probe = h(doc, "span", { hidden: true });
    el.parentNode.append(probe);
    const found = Object.fromEntries(Object.entries(RING_COLOURS).map(([name, token]) => {
      probe.style.color = `var(${token})`;
      return [name, doc.defaultView.getComputedStyle(probe).color];
    }));
    probe.remove();
    return found;
  }

  /** `look` names what is drawn: equal looks are not drawn twice. */
  function draw(room, model, counts, look) {
    el.hidden = false;
    if (look === drawn) return;
    drawn = look;
    inks ??= colours();
    const ratio = Math.min(2, doc.defaultView.devicePixelRatio || 1);
    el.style.aspectRatio = `${room.width} / ${room.whole}`;
    const scale = ((el.getBoundingClientRect().width || room.width) / room.width) * ratio;
    el.width = Math.round(room.width * scale);
    el.height = Math.round(room.whole * scale);
    const pen = el.getContext("2d");
    if (!pen) return;
    pen.setTransform(scale, 0, 0, scale, 0, 0);
    paintGround(pen, room, model, counts, inks);
  }

  /** True where the theme has other colours now; what is drawn is then forgotten. */
  function retheme() {
    if (!inks || !el.parentNode) return false;
    const next = colours();
    if (JSON.stringify(next) === JSON.stringify(inks)) return false;
    inks = next;
    drawn = "";
    return true;
  }

  return { el, draw, hide: () => { el.hidden = true; drawn = ""; }, forget: () => { drawn = ""; }, retheme };
}

function paintGround(pen, room, model, counts, colour) {
  const line = (style, width, paths) => {
    pen.strokeStyle = style;
    pen.lineWidth = width;
    pen.beginPath();
    for (const [a, b] of paths) {
      pen.moveTo(a.x, a.y);
      pen.lineTo(b.x, b.y);
    }
    pen.stroke();
  };
  const spoke = (part, from, to) => [placeOf(room, part, from), placeOf(room, part, to)];
  const part = ({ position }) => position / model.size;
  pen.strokeStyle = colour.line2;
  pen.lineWidth = 1.5;
  pen.beginPath();
  if (room.shape === "trie") {
    pen.moveTo(room.left, room.leaves);
    pen.lineTo(room.right, room.leaves);
  } else pen.arc(room.cx, room.cy, room.r, 0, 2 * Math.PI);
  pen.stroke();
  const far = room.shape === "trie" ? 4 : 9;
  if (room.histogram) line(colour.line2, 1.5, barsOf(model, counts).filter(([, length]) => length > 0).map(([at, length]) => spoke(at, far, far + length * (room.histogram - 4))));
  if (model.marks.length > BAND_FROM) {
    const bins = densityOf(model.marks, model.size, BAND_BINS);
    const most = Math.max(...bins);
    line(colour.mark, 1.6, bins.map((count, i) => spoke((i + 0.5) / BAND_BINS, -1 - 9 * (count / most), 0)));
    return;
  }
  const looks = { up: [colour.mark, 1, -3, 4], down: [colour.danger, 1.25, -6, 6], gone: [colour.line2, 1, -2, 2], joining: [colour.line2, 1, -2, 2] };
  for (const [state, [style, width, from, to]] of Object.entries(looks)) {
    line(style, width, model.marks.filter((mark) => mark.state === state).map((mark) => spoke(part(mark), from, to)));
  }
}

// ---- nodes --------------------------------------------------------------------------------------------------------

/** The disc of a node: `look` is "", "path", "owner" or "tick"; down with a cross, gone dotted. */
export function nodeShapes(doc, state, look, r) {
  if (state === "gone" || state === "joining") return [s(doc, "circle", { r, class: "ds-dn is-gone" })];
  if (state === "down") return [s(doc, "circle", { r, class: "ds-dn is-down" }), s(doc, "path", { d: `M${-r - 1} ${-r - 1}L${r + 1} ${r + 1}M${r + 1} ${-r - 1}L${-r - 1} ${r + 1}`, class: "ds-x-small" })];
  return [s(doc, "circle", { r: Math.max(r, look === "owner" ? 8 : look === "path" ? 6.5 : 0), class: `ds-dn${look ? ` is-${look}` : ""}` })];
}

/** The class that gives a server its colour. */
export const serverHue = (model, id) => `ds-hue-${(model.servers.indexOf(id) % SERVER_HUES) + 1}`;

export const crossAt = (doc, { x, y }, r) => s(doc, "path", { d: `M${fix(x - r)} ${fix(y - r)}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`, class: "ds-x-small" });

/** A server as a disc with its name inside; one that is down is hollow, with a cross. */
export function discShapes(doc, id, state, look, r) {
  const size = r >= 17 ? "is-large" : r < 15.5 && id.length > 2 ? "is-tight" : "";
  return [
    look === "owner" && s(doc, "circle", { r: fix(r + 3.5), class: "ds-owner-ring" }),
    s(doc, "circle", { r: fix(r), class: `ds-dn is-disc${state === "up" ? "" : state === "down" ? " is-down" : " is-gone"}` }),
    s(doc, "text", { y: r >= 17 ? 5 : 4.2, "text-anchor": "middle", class: `ds-ring-name ${size} ${state === "up" ? "ds-on-hue" : "ds-s"}` }, id),
    state === "down" && crossAt(doc, { x: 0.8 * r, y: -0.8 * r }, 4.5),
  ].filter(Boolean);
}

export function pausedBadge(doc, r) {
  return s(doc, "g", { class: "ds-ring-paused", transform: `translate(${fix(r + 1)} ${fix(-r)})` }, s(doc, "circle", { r: 7 }), s(doc, "path", { d: "M-2 -3.5v7M2 -3.5v7" }));
}

export const nodeRadius = (count) => (count <= FEW_MARKS ? 8.5 : count < 60 ? 4.5 : count < 80 ? 3.4 : 2.4);

// ---- hops and chords ----------------------------------------------------------------------------------------------

export function arrowHead(doc, at, klass) {
  return s(doc, "path", { d: ARROW, class: klass, transform: `translate(${fix(at.x)} ${fix(at.y)}) rotate(${fix(at.degrees)})` });
}

const NUMBER_SHIFTS = [0, -0.08, 0.08, -0.16, 0.16, -0.24, 0.24, -0.32, 0.32, -0.4, 0.4];

// A free place for a number near the part `best` of a curve; failing that, a step towards the picture's empty side.
function numberPlace(room, curve, best, text, taken) {
  const on = NUMBER_SHIFTS.filter((shift) => best + shift < 0.92).map((shift) => pointOn(curve, best + shift));
  const beside = (far) => on.map(({ x, y }) => (room.shape === "trie" ? { x, y: Math.min(room.height - 10, y + far) } : { x: x + ((room.cx - x) * far) / room.r, y: y + ((room.cy - y) * far) / room.r }));
  const box = (at) => ({ ...labelBox(at, ` ${text} `), top: at.y - 9.5, bottom: at.y + 9.5 });
  const at = [...on, ...beside(12), ...beside(24)].find((place) => isClearOf(taken, box(place))) ?? on[0];
  taken.push(box(at));
  return at;
}

/** The curve between two servers without what their marks cover. */
function betweenServers(room, way, from, to, gap) {
  const radius = (part) => (room.shape === "trie" ? 0 : ringAt(room, part).disc) || 6.5;
  return trimmed(way, radius(from), way.ashore ? 0 : radius(to) + gap);
}

/** A thin arrow from the server that named another to that one. */
export function referralShapes(doc, room, from, to) {
  if (from === to || ringAt(room, from) !== ringAt(room, to)) return [];
  const curve = betweenServers(room, strokeOf(room, from, to), from, to, 4);
  return [s(doc, "path", { d: curvePath(curve), class: "ds-referral" }), arrowHead(doc, pointOn(curve, 1), "ds-referral-head")];
}

/** The stroke of a hop. `look`: "", "silent", "going", "named", "wrong"; without a number no roundel. */
export function hopShapes(doc, room, { from, to, look, number = null, selected = false, taken = [] }) {
  const whole = wayOf(room, from, to);
  if (Math.hypot(whole.b.x - whole.a.x, whole.b.y - whole.a.y) < 3) return { line: [], mark: [] };
  const curve = betweenServers(room, whole, from, to, 5);
  const end = pointOn(curve, 1);
  const at = number === null ? null : numberPlace(ringAt(room, from), whole, whole.ashore || look === "named" ? 0.5 : 0.66, number, taken);
  const line = [s(doc, "path", { d: curvePath(curve), class: `ds-hop${look ? ` is-${look}` : ""}` }), arrowHead(doc, end, `ds-hop-head${look ? ` is-${look}` : ""}`)];
  const mark = number === null ? [] : [selected && s(doc, "circle", { cx: fix(at.x), cy: fix(at.y), r: 13.5, class: "ds-hop-focus" }),
    s(doc, "circle", { cx: fix(at.x), cy: fix(at.y), r: 9.5, class: `ds-hopn${look ? ` is-${look}` : ""}` }),
    s(doc, "text", { x: fix(at.x), y: fix(at.y + 4.3), "text-anchor": "middle", class: "ds-t12 ds-b ds-on-ink" }, String(number))].filter(Boolean);
  return { line, mark };
}

/** A chord from a node to one that it knows, with its number. `look`: "", "stale", or a verdict of choice.js. */
export function chordShapes(doc, room, from, to, text, look, taken) {
  const curve = betweenServers(room, wayOf(room, from, to), from, to, 1);
  const line = s(doc, "path", { d: curvePath(curve), class: `ds-chord${look && ` is-${look}`}` });
  if (!text) return [line];
  const at = numberPlace(ringAt(room, from), curve, 0.74, text, taken);
  const wide = Math.max(17, text.length * 7.2 + 8);
  return [line,
    s(doc, "rect", { x: fix(at.x - wide / 2), y: fix(at.y - 8), width: fix(wide), height: 16, rx: 8, class: `ds-chordn${look && ` is-${look}`}` }),
    s(doc, "text", { x: fix(at.x), y: fix(at.y + 4.2), "text-anchor": "middle", class: "ds-t12" }, text)];
}

/** A server's range as a band with a casing of ink. */
export function ownArc(doc, d) {
  return [s(doc, "path", { d, class: "ds-own-case" }), s(doc, "path", { d, class: "ds-own-arc" })];
}

/** A wedge outside the ring that points at a key. */
export function keyWedge(doc, room, part) {
  const at = placeOf(room, part, room.disc ? 7 : 3);
  return s(doc, "path", { d: "M0 0l15 -8v16z", class: "ds-hop-head", transform: `translate(${fix(at.x)} ${fix(at.y)}) rotate(${fix((at.angle * 180) / Math.PI)})` });
}
