// Messages in flight on the lanes: a chip that points to its receiver and draws its arrow behind it.

import { s, setAttrs } from "../shared/format.js";
import { markedSelection } from "../shared/marked.js";
import { knotFraction } from "../shared/trace.js";
import { SVG_MESSAGES, fix, quarterOf } from "../stage/geometry.js";
import { messageName } from "../stage/glyphs.js";
import { laneLook } from "./shapes.js";
import { LANE_CHIP, placeTips } from "./tips.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Frame } from "../stage/types.js" */
/** @import { LaneFit, LaneFlight } from "./types.js" */

/**
 * The flights of a frame, as they read now. Routine, which the layout leaves out, comes last and has no words.
 * @param {LaneFit} fit
 * @param {Frame} frame
 * @param {any} trace
 * @param {string[]} [quiet] types of routine messages that are not drawn while one with words is in flight
 * @returns {LaneFlight[]}
 */
export function laneFlightsAt({ layout, stretch, xOf }, { event, flying }, { messages }, quiet = []) {
  const routine = new Set(flying);
  const flights = [];
  for (const flight of layout.flights) {
    if (flight.e > event || !routine.delete(flight.m)) continue;
    const change = flight.changes?.findLast(({ e }) => e <= event);
    const style = layout.about ? "faint" : flight.style; // what has not arrived cannot have caused a disagreement
    flights.push({ ...flight, ...change, style, x1: flight.x1 * stretch, x2: flight.x2 * stretch });
  }
  // Of a broadcast, the longest way gets the top row, so that the arrows fan out without crossing.
  flights.sort((a, b) => a.y1 - b.y1 || Math.abs(b.x2 - b.x1) - Math.abs(a.x2 - a.x1));
  const hasNews = flights.length || (quiet.length && layout.marks.some(({ e }) => e === event));
  const hidden = hasNews ? quiet : []; // their rows would push the past out of sight
  for (const m of layout.about ? [] : routine) {
    if (hidden.includes(messages.type(m))) continue;
    const [x1, x2] = [xOf.get(messages.from(m)), xOf.get(messages.to(m))];
    if (x1 && x2 && flights.length < SVG_MESSAGES)
      flights.push({ m, e: event, x1, x2, tint: 0, style: "routine", text: "", w: 0 });
  }
  return flights;
}

/**
 * The elements of one message: its button, and the `trail` that lies below all words.
 * @param {Document} doc
 * @param {LaneFlight} flight
 */
function buildLaneChip(doc, flight) {
  const width = flight.text && flight.style !== "faint" ? flight.w + LANE_CHIP.padding : 0;
  const [x, y, way] = [fix(width / 2), LANE_CHIP.height / 2, flight.x2 > flight.x1 ? 1 : -1];
  const d = `M${x} 0l-7 ${y}H${5 - x}q-5 0 -5 -5V${5 - y}q0 -5 5 -5H${x - 7}z`;
  const chip = s(doc, "g", { class: "ds-chip-shape", "aria-hidden": "true" }, [
    s(doc, "path", { d, transform: `scale(${way} 1)`, class: "ds-lane-chip" }),
    s(doc, "text", { x: -2 * way, y: 3.9 }, flight.text),
  ]);
  const attributes = {
    class: `dslab-message is-flying ${laneLook(flight)}`,
    role: "button",
    "aria-haspopup": "menu",
    "data-message": flight.m,
  };
  const g = s(doc, "g", attributes, [
    s(doc, "circle", { r: LANE_CHIP.bead / 2, class: "ds-hit" }),
    s(doc, "circle", { r: width ? 5 : 3.5, class: "ds-lane-chip ds-bead" }),
    width ? chip : null,
  ]);
  g.classList.toggle("is-tampered", Boolean(flight.fault));
  const [flown, ahead] = ["ds-lane-shaft", "ds-lane-ahead"].map((name) => s(doc, "path", { class: name }));
  const strokes =
    flight.y1 === undefined ? [] : [flown, ahead, s(doc, "circle", { cx: fix(flight.x1), cy: flight.y1, r: 2.5 })];
  const trail = s(doc, "g", { class: `ds-lane-trail ${laneLook(flight)}`, "data-about": flight.m }, strokes);
  return { g, trail, flown, ahead, width, flight, key: JSON.stringify({ ...flight, e: 0 }), motion: null, tip: null };
}

/**
 * @param {ReturnType<typeof buildLaneChip>} item
 * @param {{x: number, y: number, isFolded: boolean}} tip
 */
function moveLaneChip(item, tip) {
  const { x, y, isFolded } = tip;
  if (x === item.tip?.x && y === item.tip.y && isFolded === item.tip.isFolded) return;
  const { x1, y1, x2 } = item.flight;
  item.tip = tip;
  item.g.classList.toggle("is-folded", isFolded);
  item.g.setAttribute("transform", `translate(${x} ${y})`);
  if (y1 === undefined) return;
  item.flown.setAttribute("d", `M${fix(x1)} ${y1}L${x} ${y}`);
  item.ahead.setAttribute("d", isFolded ? "" : `M${fix(x2)} ${y}H${x}`);
}

/** @param {Context} ctx */
export function createLaneFlights({ doc, store, settings }) {
  const trails = s(doc, "g", {});
  const chips = s(doc, "g", { class: "ds-lane-words" });
  /** @type {Map<number, ReturnType<typeof buildLaneChip>>} */
  let drawn = new Map();
  let before = drawn;
  let room = { top: 0, right: 0 };

  /** @type {(flight: LaneFlight, frame: Frame) => ReturnType<typeof buildLaneChip>} */
  function itemFor(flight, frame) {
    const old = drawn.get(flight.m);
    const item = old?.key === JSON.stringify({ ...flight, e: 0 }) ? old : buildLaneChip(doc, flight);
    const isSelected = markedSelection(store)?.kind === "message" && store.selection.id === flight.m;
    item.motion = store.trace.motionAt(flight.m, frame.event);
    const name = messageName(store.trace, flight.m, frame.time_us, item.motion, false);
    setAttrs(item.g, {
      tabindex: isSelected ? "0" : "-1",
      "aria-label": name.includes(flight.text) ? name : `${name}, reads ${flight.text}`,
      "data-class": store.trace.messages.klass(flight.m),
      "data-mark": flight.text ? "flying" : "heartbeat",
    });
    for (const el of [item.g, item.trail]) el.classList.toggle("is-selected", isSelected);
    if (item === old) return item;
    trails.append(item.trail);
    chips.append(item.g);
    if (old?.g === doc.activeElement) item.g.focus({ preventScroll: true });
    return item;
  }

  /** @type {(flights: LaneFlight[], frame: Frame, free: typeof room) => void} */
  function draw(flights, frame, free) {
    const next = new Map(flights.map((flight) => [flight.m, itemFor(flight, frame)]));
    for (const [k, item] of drawn) {
      if (next.get(k) === item) continue;
      item.g.remove();
      item.trail.remove();
    }
    [before, drawn] = [drawn, next];
    room = free;
  }

  /**
   * Moves the chips, and returns the height at which their rows end.
   * @param {number} us
   * @param {number} easing the share of the way to its row that a chip goes now
   */
  function tick(us, easing) {
    const items = [...drawn.values()];
    const wishes = items.map(({ flight: { x1, x2 }, width, motion }) => {
      const share = knotFraction(motion, us);
      return { x1, x2, width, share: settings.reducedMotion ? quarterOf(share) : share };
    });
    const places = placeTips(wishes, room.right);
    places.forEach(({ x, row, isFolded }, i) => {
      const goal = room.top + (row + 0.5) * LANE_CHIP.row;
      const from = store.playing && !settings.reducedMotion ? (items[i].tip?.y ?? items[i].flight.y1 ?? goal) : goal;
      moveLaneChip(items[i], { x: fix(x), y: fix(from + easing * (goal - from)), isFolded });
    });
    return room.top + Math.max(0, ...places.map(({ row }) => row + 1)) * LANE_CHIP.row;
  }

  /** The middle line of each chip, at which the pointer aims. */
  function lines() {
    return [...drawn].map(([m, { tip, width }]) => {
      const half = tip.isFolded ? 0 : Math.max(0, width - LANE_CHIP.height) / 2;
      return { m, from: { x: tip.x - half, y: tip.y }, to: { x: tip.x + half, y: tip.y } };
    });
  }

  return { trails, chips, draw, tick, lines, tipOf: (k) => (drawn.get(k) ?? before.get(k))?.tip };
}
