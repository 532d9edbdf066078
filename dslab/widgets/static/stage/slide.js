// The way of the nodes from one layout to the next, when the network is cut or healed.
//
// The layout at rest follows from the cursor alone. The way there takes real time, so it is as long at every speed, a
// lab never stops on half-moved servers, and nothing moves before the cut that an open question may be about.

import { shoreAround } from "./shores.js";
/** @import { Layout, Point } from "./types.js" */

const SLIDE_MS = 600;
const MOST_SIDESTEPPING = 12;

/**
 * @param {Window | null} view
 * @param {() => void} redraw called for each picture of a slide
 */
export function createSlide(view, redraw) {
  /** @type {Layout | null} */
  let goal = null;
  /** @type {Layout | null} */
  let shown = null;
  /** @type {{from: Layout, since: number} | null} */
  let slide = null;
  let isAsked = false;

  function advance() {
    isAsked = false;
    if (!slide) return;
    const part = (view.performance.now() - slide.since) / SLIDE_MS;
    if (part >= 1) slide = null;
    shown = slide ? layoutBetween(slide.from, goal, part * part * (3 - 2 * part)) : goal;
    askForPicture();
    redraw();
  }

  function askForPicture() {
    if (!slide || isAsked) return;
    isAsked = true;
    view.requestAnimationFrame(advance);
  }

  /**
   * The layout to draw now, on the way to `next`.
   * @param {Layout} next
   * @param {boolean} isEased whether the nodes walk, if `next` is new
   */
  function toward(next, isEased) {
    if (next === goal) return shown;
    goal = next;
    const walks = isEased && shown && !next.fixed && view?.requestAnimationFrame;
    slide = walks ? { from: shown, since: view.performance.now() } : null;
    shown = slide ? layoutBetween(slide.from, goal, 0) : goal;
    askForPicture();
    return shown;
  }

  return { toward, isUnderWay: () => slide !== null };
}

/**
 * How far one node steps aside, at most, for another whose way comes too near.
 * @param {Point} start its place as seen from the other, before the slide
 * @param {Point} end and after it
 * @param {number} clearance
 */
function sidestep(start, end, clearance) {
  const [dx, dy] = [end.x - start.x, end.y - start.y];
  const length = Math.hypot(dx, dy);
  const nearest = -(start.x * dx + start.y * dy) / length ** 2;
  const miss = (start.y * dx - start.x * dy) / length;
  if (!(nearest > 0 && nearest < 1) || Math.abs(miss) >= clearance) return { x: 0, y: 0 };
  const missing = (miss < 0 ? -clearance : clearance) - miss;
  const push = missing / 2 / Math.max(0.6, 4 * nearest * (1 - nearest)) / length;
  return { x: -dy * push, y: dx * push };
}

/**
 * The layout after a part of the way. The old islands fade as the new ones appear.
 * @param {Layout} from
 * @param {Layout} to
 * @param {number} part
 * @returns {Layout}
 */
export function layoutBetween(from, to, part) {
  const swerve = 4 * part * (1 - part);
  const places = new Map();
  for (const [id, end] of to.places) {
    const start = from.places.get(id);
    const place = { ...end, zoom: 1 + ((start.scale * (start.zoom ?? 1)) / end.scale - 1) * (1 - part) };
    place.x = start.x + (end.x - start.x) * part;
    place.y = start.y + (end.y - start.y) * part;
    for (const other of to.order.length > MOST_SIDESTEPPING ? [] : to.order) {
      const [a, b] = [from.places.get(other), to.places.get(other)];
      const step = sidestep({ x: start.x - a.x, y: start.y - a.y }, { x: end.x - b.x, y: end.y - b.y }, 70 * to.scale);
      place.x += step.x * swerve;
      place.y += step.y * swerve;
    }
    places.set(id, place);
  }
  const lands = [
    ...from.lands.map((land) => ({ ...land, strength: land.strength * (1 - part), isLeft: true })),
    ...to.lands.map((land) => ({ ...land, strength: part })),
  ].map((land) => ({
    ...land,
    shore: shoreAround(
      land.ids.map((id) => places.get(id)),
      land.footprint,
    ),
  }));
  return { ...to, goal: to, places, lands, nodes: new Map(to.order.map((id) => [id, places.get(id)])) };
}
