// The messages of the cluster diagram: in SVG while they are few. When they are many, those that do not stand out
// are dots on a canvas.

import { s, setText } from "../shared/format.js";
import { createMessageCanvas } from "./canvas.js";
import { deathOf, flightOf, pileUpWaiting, stackCompanions } from "./flights.js";
import { SVG_MESSAGES, SVG_NODES } from "./geometry.js";
import { ECONOMIES, mergeParallel } from "./guard.js";
import { createSvgMessages } from "./svgmessages.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Flight, Layout, Point, Scene, StageHandlers } from "./types.js" */

const CANVAS_HIT_PX = 12;
const DROP_LINGER_US = 12_000;
const HIDE_HEARTBEATS_ABOVE = 20;
const FADE_HEARTBEATS_ABOVE = 4;
const DROP_LINGER_REAL_S = 1;
const MOST_CHIPS_IN_A_CROWD = 12;

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "openMessage">} handlers
 */
export function createMessageLayer(ctx, handlers) {
  const { store } = ctx;
  const svg = createSvgMessages(ctx, handlers);
  const note = s(ctx.doc, "text", { class: "ds-t12 ds-s ds-halo ds-stage-note", "text-anchor": "end" });
  const canvas = createMessageCanvas(ctx);
  let bulk = false;
  let economy = 0;               // how much the canvas gives up for speed
  /** @type {Flight[]} */
  let flights = [];

  /** @param {Pick<Layout, "width" | "height">} layout */
  function relayout(layout) {
    canvas.resize(layout.width, layout.height);
    note.setAttribute("transform", `translate(${layout.width - 6} ${layout.height - 4})`);
  }

  /**
   * @param {Scene} scene
   * @param {number} us
   */
  function draw(scene, us) {
    const { frame, layout } = scene;
    const { messages } = store.trace;
    const speed = store.playing ? Math.abs(store.speed) : 0;
    const linger = Math.max(DROP_LINGER_US, speed * DROP_LINGER_REAL_S * 1e6);
    const placed = (k) => layout.places.has(messages.from(k)) && layout.places.has(messages.to(k));
    const dropped = store.trace.droppedAt(frame.event, us, linger).filter(placed);
    const fast = speed > HIDE_HEARTBEATS_ABOVE;
    const flying = fast || (bulk && economy >= 2) ? frame.flying.filter((k) => messages.klass(k) !== "heartbeat") : frame.flying;
    const faded = speed > FADE_HEARTBEATS_ABOVE;
    bulk = (fast ? flying : frame.flying).length > SVG_MESSAGES || layout.places.size > SVG_NODES;
    // A copy made by hand flies with its original, drawn once as a pair.
    const all = flying.filter(placed).map((k) => flightOf(ctx, scene, k, us, bulk || layout.many))
      .filter(({ mark }) => mark.twinOf === null || !frame.flying.includes(mark.twinOf));
    svg.el.classList.toggle("is-faded", faded);
    setText(note, bulk && economy ? ECONOMIES[economy] : fast && flying.length < frame.flying.length ? "heartbeats hidden at this speed" : "");
    if (!bulk) {
      canvas.clear();
      stackCompanions(store.calm ? pileUpWaiting(all, store.trace, scene) : all, store.trace, layout);
      svg.draw(scene, all, dropped, us);
      return;
    }
    const isChosen = ({ k }) => Number(store.selection?.kind === "message" && store.selection.id === k);
    const chips = all.filter(({ standsOut }) => standsOut).sort((a, b) => isChosen(b) - isChosen(a)).slice(0, MOST_CHIPS_IN_A_CROWD);
    flights = all.filter((flight) => !chips.includes(flight));
    if (economy >= 3) flights = mergeParallel(flights);
    svg.draw(scene, chips, [], us);
    canvas.draw(flights, dropped.map((k) => deathOf(store.trace, layout, k)), faded);
  }

  /**
   * On the canvas a message has no element of its own: a click means the nearest one. True if one was near.
   * @param {Point} point
   */
  function openNearest({ x, y }) {
    const far = (flight) => Math.hypot(flight.x - x, flight.y - y);
    const nearest = flights.reduce((best, flight) => (best && far(best) <= far(flight) ? best : flight), null);
    const hit = nearest && far(nearest) < CANVAS_HIT_PX;
    if (hit) handlers.openMessage(nearest.k);
    return hit;
  }

  function economize(level) {
    economy = level;
    canvas.setCoarse(level > 0);
    if (level && bulk) ctx.say(`The picture is simplified: ${ECONOMIES[level]}.`);
  }

  return {
    el: svg.el, note, canvas: canvas.el, relayout, draw, openNearest, economize,
    clear: svg.clear, focus: svg.focus, retheme: canvas.retheme, crowded: () => bulk,
  };
}
