// Draws a lifted arrow over the run in which its message has not arrived yet. Its effects vanish and timeouts appear,
// so all that stands above the pointer stays true when it is put down.

import { s, setAttrs } from "../shared/format.js";
import { createLaneGround } from "./ground.js";
import { laneMoment, laneRing } from "./points.js";
import { LANE_SHAPES } from "./shapes.js";
/** @import { LaneFit, LaneFlight, LaneMark, LaneRow } from "./types.js" */

const LIFTED_TAIL = 70; // px below the last event, where an arrow can be put after everything
const LIFTED_CAVEAT = "The faded part may change when you let go.";
const CAVEAT_BELOW = 45; // px below the last event, clear of its box
const LEAST_FALL = 4; // px, since an arrow never points back in time
const TAIL_PX_PER_MS = 2; // below the last event, the lanes have no scale of their own

/**
 * @typedef {object} Lift a message, and the run without its arrival
 * @property {LaneFit} fit
 * @property {LaneFlight} flight
 * @property {string} target
 * @property {number} sentUs
 * @property {number} dueUs when it arrives if it is left alone
 */

/**
 * When a lifted message arrives if it is put down at a height, and where its head is then drawn.
 * @param {LaneRow[]} rows
 * @param {Omit<Lift, "fit">} lift
 * @param {number} height
 */
export function liftedArrival(rows, { flight, target, sentUs, dueUs }, height) {
  const { from, to, us, y } = laneMoment(rows, target, Math.max(flight.y1 + LEAST_FALL, height));
  // In its own gap it needs no action. But if its receiver has another event then, only another time decides the order.
  const isTied = rows.some((row) => row.us === dueUs && row.node === target);
  if (from <= dueUs && dueUs <= to && !isTied) return { us: dueUs, y };
  return { us: Math.max(us, sentUs + 1), y };
}

/**
 * Returns the new time of a message that already arrives after everything and is pulled further down, or else null.
 * @param {LaneRow[]} rows
 * @param {number | null} dueUs when it arrives before the drag
 * @param {number} homeY where it was taken
 * @param {number} y
 */
export function postponedArrivalUs(rows, dueUs, homeY, y) {
  const last = rows.at(-1);
  const pulled = y - Math.max(homeY, last.y);
  return dueUs > last.us && pulled > 0 ? dueUs + 1000 * Math.ceil(pulled / TAIL_PX_PER_MS) : null;
}

/** @param {Document} doc */
export function createLiftedLayer(doc) {
  const run = s(doc, "g", { class: "ds-lane-words" });
  const veil = s(doc, "rect", { class: "ds-lane-veil", width: "100%", height: "100%" });
  const caveat = s(doc, "text", { class: "ds-lane-hint", x: "52%" });
  const hand = s(doc, "g", { class: "ds-lane-words" });
  const el = s(doc, "g", { class: "ds-lane-lifted", "aria-hidden": "true" }, run, veil, caveat, hand);

  /**
   * Draws the run, and returns its length.
   * @param {Lift} lift
   * @param {number} leastLength
   */
  function drawRun({ fit, flight }, leastLength) {
    const length = Math.max(fit.layout.rows.at(-1).y + LIFTED_TAIL, leastLength);
    const ground = createLaneGround(doc);
    ground.draw(fit, Infinity, length, length);
    const marks = fit.layout.marks.filter(({ m }) => m !== flight.m);
    const arrows = marks.filter(({ kind }) => kind === "arrow");
    const words = marks.filter(({ kind }) => kind !== "arrow");
    run.replaceChildren(ground.el, ...[...arrows, ...words].map((mark) => LANE_SHAPES[mark.kind](doc, mark, fit)));
    return length;
  }

  /**
   * Draws the arrow, and veils what its arrival may still change.
   * @param {Lift} lift
   * @param {{us: number, y: number}} arrival
   */
  function drawArrow({ fit, flight, target }, arrival) {
    if (hand.firstChild && veil.getAttribute("y") === String(arrival.y)) return;
    const { e, x1, y1, x2, w, text, tint } = flight;
    /** @type {LaneMark} */
    const arrow = { kind: "arrow", e, x1, y1, x2, y2: arrival.y, tint, style: "selected" };
    const label = { ...arrow, x: (x1 + x2) / 2, y: (y1 + arrival.y) / 2 - 8, w: w + 8, h: 16, lines: [text] };
    veil.setAttribute("y", String(arrival.y));
    const lastY = fit.layout.rows.at(-1).y;
    caveat.textContent = LIFTED_CAVEAT;
    setAttrs(caveat, { y: lastY + CAVEAT_BELOW, display: arrival.y < lastY ? null : "none" });
    hand.replaceChildren(laneRing(doc, fit, target, arrival), LANE_SHAPES.arrow(doc, arrow, fit));
    if (text) hand.append(LANE_SHAPES.label(doc, { ...label, kind: "label" }, fit));
  }

  function clear() {
    run.replaceChildren();
    caveat.replaceChildren();
    hand.replaceChildren();
  }

  return { el, drawRun, drawArrow, clear };
}
