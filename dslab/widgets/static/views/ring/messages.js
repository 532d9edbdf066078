// Messages on their way across the key ring: buttons while they are few, one path of dots when they are many.

import { s, setAttrs } from "../../shared/format.js";
import { messageLabel } from "../../stage/captions.js";
import { fix } from "../../stage/geometry.js";
import { messageName } from "../../stage/glyphs.js";
import { knotFraction } from "../../shared/trace.js";
import { shortKeyName } from "./bands.js";
import { ringHistory } from "./data.js";
import { between, curvePath, isClearOf, pointOn, serverPlace, strokeOf, trimmed, wayOf } from "./layout.js";
import { crossAt, ringText } from "./shapes.js";
/** @import { Context } from "../../shared/context.js" */
/** @import { StageHandlers } from "../../stage/types.js" */
/** @import { RingScene } from "./types.js" */

const MARKED_MESSAGES = 40;
const MOST_DOTS = 1500;
const AT_THE_SHORE = 0.7;      // of its flight, a message to another side is on its way; then it is a cross

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "openMessage">} handlers
 * @param {() => void} focusNode takes the keyboard from a message that has arrived
 * @param {() => Map<string, {x: number, y: number}>} clientPlaces
 * @param {() => object[]} obstacles what the words on a message must not cover
 */
export function createRingMessages(ctx, handlers, focusNode, clientPlaces, obstacles) {
  const { doc, store } = ctx;
  const dots = s(doc, "path", { class: "ds-ring-dots" });
  const el = s(doc, "g", { class: "ds-ring-messages" }, dots);
  let parcelsOf = null;
  const marks = new Map();
  let placed = new Map();          // node -> part of the ring
  let placedFrom = null;
  let markedTrace = null;
  const parcels = new Map();         // message -> what it says in this scene

  /**
   * @param {RingScene} scene
   * @param {number} us
   */
  function draw(scene, us) {
    const { frame, model } = scene;
    if (scene !== parcelsOf) parcels.clear();
    parcelsOf = scene;
    if (model.marks !== placedFrom) placed = new Map(model.marks.map(({ id, position }) => [id, position / model.size]));
    placedFrom = model.marks;
    const flights = [];
    for (const k of frame.flying) {
      const way = wayOfMessage(scene, k);
      if (way) flights.push({ k, ...way });
      if (flights.length >= MOST_DOTS) break;
    }
    const few = flights.length <= MARKED_MESSAGES;
    for (const flight of flights) Object.assign(flight, flightAt(scene, flight, us));
    drawMarks(scene, few ? flights : flights.filter(({ k }) => store.selection?.kind === "message" && store.selection.id === k), us);
    const path = few ? "" : flights.map(({ x, y }) => `M${x.toFixed(1)} ${y.toFixed(1)}h0`).join("");
    if (dots.getAttribute("d") !== path) dots.setAttribute("d", path);
  }

  /**
   * A message's `way`, on which it is in sight from the moment it is sent, and whether it `dies` at its end.
   * @param {RingScene} scene
   */
  function wayOfMessage(scene, k) {
    const { room, sides } = scene;
    const { messages } = store.trace;
    const [from, to] = [messages.from(k), messages.to(k)];
    if (!placed.has(from) || !placed.has(to)) {
      const [a, b] = [from, to].map((id) => (placed.has(id) ? serverPlace(room, placed.get(id)) : clientPlaces().get(id)));
      if (!a || !b) return null;
      const straight = trimmed({ a, b, c: { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 } }, 20, 20);
      const isCut = scene.frame.cut.has(`${from}>${to}`) && (scene.asking || messages.fate(k) === "dropped");
      return { way: isCut ? between(straight, 0, 0.5) : straight, dies: isCut };
    }
    if (placed.get(from) === placed.get(to)) return null;
    const dies = (scene.asking || messages.fate(k) === "dropped") && !sides.some(({ ids }) => ids.includes(from) && ids.includes(to));
    const whole = (dies ? wayOf : strokeOf)(room, placed.get(from), placed.get(to));
    const way = dies && !room.rings ? between(whole, 0, 0.5) : whole;
    if (!room.disc || room.shape !== "ring") return { way, dies };
    const { words } = parcelOf(scene, k);
    const clear = room.disc + (words ? Math.max(12, 0.4 * cargoWidth(words)) : 4);
    return { way: trimmed(way, clear, dies ? 0 : clear), dies };
  }

  /**
   * The `words` on a message, and whether it is mere `upkeep`. During a question, all messages look alike but for their keys.
   * @param {RingScene} scene
   */
  function parcelOf({ many, asking }, k) {
    if (!parcels.has(k)) {
      const cargo = cargoOf(store.trace, k);
      const upkeep = !cargo && !asking && isUpkeep(store.trace, k);
      const isLabelled = !upkeep && !many && !asking && Boolean(ctx.spec.labels?.[store.trace.messages.type(k)]);
      parcels.set(k, { upkeep, words: cargo || (isLabelled ? messageLabel(store.trace, k) : "") });
    }
    return parcels.get(k);
  }

  /** @param {RingScene} scene */
  function flightAt({ frame, asking }, { k, way, dies }, us) {
    const { messages } = store.trace;
    const endUs = asking ? messages.dueUs(k) : messages.endUs(k);      // its fate may be the answer
    const lived = (us - messages.sentUs(k)) / Math.max(1, endUs - messages.sentUs(k));
    const fraction = dies ? Math.max(0, Math.min(1, lived / AT_THE_SHORE)) : knotFraction(store.trace.motionAt(k, frame.event), us);
    const t = ctx.settings.reducedMotion ? Math.round(fraction * 4) / 4 : fraction;
    return { t, dead: dies && t === 1 && !asking, ...pointOn(way, t) };
  }

  /** @param {RingScene} scene */
  function drawMarks(scene, wanted, us) {
    const { frame, many } = scene;
    const keep = new Set(wanted.map(({ k }) => k).filter((k) => markedTrace?.messages.payload(k) === store.trace.messages.payload(k)));
    markedTrace = store.trace;
    for (const [k, g] of marks) {
      if (keep.has(k)) continue;
      if (g.contains(doc.activeElement)) focusNode();
      g.remove();
      marks.delete(k);
    }
    const taken = [...obstacles()];
    for (const { k, x, y, t, way, dead } of wanted) {
      if (!marks.has(k)) marks.set(k, makeMark(k, parcelOf(scene, k)));
      const g = marks.get(k);
      g.lastChild.setAttribute("transform", `translate(${fix(x)} ${fix(y)})`);
      if (!many) g.firstChild.setAttribute("d", t > 0.02 ? curvePath(between(way, Math.max(0, t - 0.16), t)) : "");
      if (!store.playing) setAttrs(g, { "aria-label": messageName(store.trace, k, us, store.trace.motionAt(k, frame.event), false) });
      g.classList.toggle("is-dead", dead);
      g.classList.toggle("is-worded", takeRoom(taken, { x, y }, parcelOf(scene, k).words));
      g.classList.toggle("is-selected", store.selection?.kind === "message" && store.selection.id === k);
    }
  }

  function makeMark(k, { words, upkeep }) {
    const { messages } = store.trace;
    const g = s(doc, "g", { class: `dslab-message ds-ring-message${upkeep ? " is-upkeep" : ""}`, role: "button", "aria-haspopup": "menu", tabindex: "-1", "data-message": k, "aria-label": words || messages.type(k), onclick: () => handlers.openMessage(k),
      onkeydown: (event) => event.key === "Enter" && (event.preventDefault(), handlers.openMessage(k)) },
    s(doc, "path", { class: "ds-ring-tail" }), s(doc, "g", {}, s(doc, "circle", { r: 12.5, class: "ds-hit" }),
      s(doc, "g", { class: "ds-ring-glyph" }, s(doc, "circle", { r: 5.5 }), words && s(doc, "g", {}, cargoShapes(doc, words))), crossAt(doc, { x: 0, y: 0 }, 5)));
    el.append(g);
    return g;
  }

  return { el, draw, focus: (k) => marks.get(k)?.focus() };
}

/** Whether no sentence tells of a message's sending or arrival. */
const isUpkeep = (trace, k) => !trace.says(trace.messages.sentEvent(k)) && !trace.says(trace.messages.endEvent(k));

/** The names of the keys that a message brings to a server, or "". */
function cargoOf(trace, k) {
  const arrival = trace.messages.endEvent(k);
  if (arrival === null || !trace.patch(arrival).some(([field]) => field === "stored")) return "";
  const [before, after] = [arrival - 1, arrival].map((event) => ringHistory(trace).versionAt(trace.messages.to(k), event).stored);
  const brought = after.filter((item) => !before.some((old) => old.name === item.name && old.value === item.value));
  return brought.length > 2 ? `${brought.length} keys` : brought.map((item) => shortKeyName(item.name)).join(", ");
}

const cargoWidth = (text) => 8.4 * text.length + 14;

/** Reserves room for a message's words, if there is any. A message without it travels on as a dot. */
function takeRoom(taken, { x, y }, words) {
  const half = cargoWidth(words) / 2 - 4;
  const box = { left: x - half, right: x + half, top: y - 8, bottom: y + 8 };
  if (!words || !isClearOf(taken, box)) return false;
  taken.push(box);
  return true;
}

function cargoShapes(doc, text) {
  const width = cargoWidth(text);
  return [s(doc, "rect", { class: "ds-cargo", x: fix(-width / 2), y: -9, width: fix(width), height: 18, rx: 9 }), ringText(doc, { x: 0, y: 4 }, text, "ds-b ds-on-ink")];
}
