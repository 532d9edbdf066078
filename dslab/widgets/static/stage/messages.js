// The messages of the cluster diagram: in SVG while they are few, on a canvas when they are many. Timer arcs move
// as often as messages do, so they go to the canvas with them.

import { createMessageCanvas } from "./canvas.js";
import { deathOf, flightOf } from "./flights.js";
import { SVG_MESSAGES, SVG_NODES } from "./geometry.js";
import { ECONOMIES, mergeParallel } from "./guard.js";
import { createSvgMessages } from "./svgmessages.js";
/** @import { Context } from "../shared/context.js" */
/** @import { Flight, Layout, Point, Scene, StageHandlers, Traffic } from "./types.js" */

const CANVAS_HIT_PX = 12;
const DROP_LINGER_US = 12_000;
const HIDE_HEARTBEATS_ABOVE = 20;
const FADE_HEARTBEATS_ABOVE = 4;
const DROP_LINGER_REAL_S = 1;

/**
 * @param {Context} ctx
 * @param {Pick<StageHandlers, "openMessage">} handlers
 * @param {{drawTimers(timers: ReturnType<typeof timerArcsAt>): void, hideTimers(on: boolean): void}} nodes
 */
export function createMessageLayer(ctx, handlers, nodes) {
  const { store } = ctx;
  const svg = createSvgMessages(ctx, handlers);
  const canvas = createMessageCanvas(ctx);
  let bulk = false;
  let economy = 0;               // how much the canvas gives up for speed
  /** @type {Flight[]} */
  let flights = [];

  /** @param {Layout} layout */
  function relayout(layout) {
    canvas.resize(layout.width, layout.height);
    svg.clear();
  }

  /**
   * @param {Scene} scene
   * @param {number} us
   * @returns {Traffic}
   */
  function draw(scene, us) {
    const { frame, layout } = scene;
    const { places, scale } = layout;
    const speed = store.playing ? Math.abs(store.speed) : 0;
    const linger = Math.max(DROP_LINGER_US, speed * DROP_LINGER_REAL_S * 1e6);
    const dropped = store.trace.droppedAt(frame.event, us, linger);
    const fast = speed > HIDE_HEARTBEATS_ABOVE;
    const hidden = fast || (bulk && economy >= 2);
    const flying = hidden ? frame.flying.filter((k) => store.trace.messages.klass(k) !== "heartbeat") : frame.flying;
    const many = (fast ? flying : frame.flying).length > SVG_MESSAGES || places.size > SVG_NODES;
    const placed = (k) => places.has(store.trace.messages.from(k)) && places.has(store.trace.messages.to(k));
    const known = flying.filter(placed);
    const faded = speed > FADE_HEARTBEATS_ABOVE;
    const timers = timerArcsAt(scene, us);
    svg.el.classList.toggle("is-faded", faded);
    if (many !== bulk) {
      bulk = many;
      svg.clear();
      canvas.clear();
      nodes.hideTimers(bulk);
    }
    if (bulk) {
      flights = known.map((k) => flightOf(ctx, scene, k, us)).filter(({ mark }) => mark.twinOf === null || !frame.flying.includes(mark.twinOf));
      if (economy >= 3) flights = mergeParallel(flights);
      const chosen = store.selection?.kind === "message" ? store.selection.id : null;
      const lost = dropped.filter(placed).map((k) => deathOf(store.trace, layout, k));
      canvas.draw({ flights, lost, timers, scale, many: layout.many, chosen, faded });
    } else {
      nodes.drawTimers(timers);
      svg.draw(scene, known, dropped, us);
    }
    const counted = layout.many ? known.filter((k) => store.trace.messages.klass(k) === "heartbeat").length : 0;
    return { flying: known, dropped: dropped.length, hiddenCount: frame.flying.length - flying.length + counted, givenUp: bulk ? ECONOMIES[economy] : "" };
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
    el: svg.el, canvas: canvas.el, relayout, draw, openNearest, economize,
    clear: svg.clear, focus: svg.focus, retheme: canvas.retheme, crowded: () => bulk,
  };
}

/**
 * The timers with the instant at which each is drawn: those of a paused node stand still.
 * @param {Scene} scene
 */
function timerArcsAt({ frame, layout: { places }, views }, us) {
  const timed = [...views.values()].filter((view) => view.timer);
  return timed.map((view) => ({ view, place: places.get(view.id), at: view.status === "paused" ? frame.nodes.get(view.id).statusSince : us }));
}
