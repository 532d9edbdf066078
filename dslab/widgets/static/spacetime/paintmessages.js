// Paints the messages of a space-time diagram: arrows, the marks of their classes, and crosses for the lost ones.
import { paintMarker } from "../stage/glyphs.js";
import { FAINT, termPaint } from "./pen.js";
/** @import { Painting } from "./spacepaint.js" */
/** @import { Point } from "./camera.js" */

/** @typedef {Readonly<ReturnType<typeof placeFlight>>} Flight The arrow of one message, in the window. */

/** @param {Painting} painting */
export function placeFlight({ d, look, point }, k) {
  const { messages } = d.trace;
  const end = messages.endEvent(k);
  const over = end !== null;
  const v1 = d.lane(messages.from(k));
  const v2 = d.lane(messages.to(k));
  const sent = messages.sentEvent(k);
  let [u1, u2] = [d.from(k), d.to(k)];
  const lost = over && messages.fate(k) === "dropped";
  let fraction = 1;
  if (lost) {
    // It died on its way: the arrow's whole length is the way it would have gone.
    const due = messages.dueUs(k);
    const flown = messages.endUs(k) - messages.sentUs(k);
    const whole = due !== null && due > messages.sentUs(k) ? due - messages.sentUs(k) : 0;
    fraction = whole ? Math.min(1, Math.max(0.25, flown / whole)) : 0.5;
    if (fraction > 0.9) fraction = 1;
    u2 = u1 + (u2 - u1) / (d.layout.axis === "time" && whole && flown ? Math.min(1, Math.max(0.05, flown / whole)) : 1);
  }
  const [x1, y1] = point(u1, v1);
  const [x2, y2] = point(u2, v2);
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const later = sent > look.event;
  return {
    k, x1, y1, x2, y2, length, ux: (x2 - x1) / length, uy: (y2 - y1) / length, lost, fraction, over, later,
    klass: messages.klass(k), term: messages.term(k), relation: flightRelation(look, sent, end, lost),
  };
}

function flightRelation(look, sent, end, lost) {
  if (!look.cone) return null;
  const { event, past, future } = look.cone;
  if (end !== null && !lost && (end === event || past.has(end))) return "past";
  return sent === event || future.has(sent) ? "future" : "other";
}

function flightStyle(look, trace, f) {
  if (look.orphans?.has(f.k)) return "orphan";
  if (look.channels?.has(f.k)) return "crossing";
  if (f.k === look.message) return "chosen";
  if (f.relation) return f.relation;
  if (look.found && !look.found.messages.has(f.k)) return "unfound";
  if (look.overlay?.isMinor?.(trace, f.k)) return "minor";
  return f.klass === "heartbeat" ? "beat" : "plain";
}

/** @type {(f: Flight, fraction: number, short?: number) => Point} */
function alongFlight(f, fraction, short = 0) {
  return [f.x1 + (f.x2 - f.x1) * fraction - f.ux * short, f.y1 + (f.y2 - f.y1) * fraction - f.uy * short];
}

/** @type {(painting: Painting, all: Flight[]) => void} */
export function paintFlights({ pen, draw, d, look, colours }, all) {
  const groups = new Map();
  for (const f of all) {
    const name = `${flightStyle(look, d.trace, f)}${look.ranked && f.later ? " later" : ""}`;
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name).push(f);
  }
  const styles = {
    plain: [colours.ink, 1.3], beat: [colours.mark, 1], other: [colours.mark, 1, [1, 3]], unfound: [colours.line2, 1], past: [colours.ink, 1.75],
    minor: [colours.mark, 1, [4, 3]], future: [colours.ink, 3.6], chosen: [colours.ink, 2.25], crossing: [colours.ink, 2.5], orphan: [colours.danger, 2.5],
  };
  for (const [name, items] of groups) {
    const [group, later] = name.split(" ");
    const [strokeStyle, lineWidth, dash] = styles[group];
    pen.globalAlpha = later ? FAINT : 1;
    const flown = items.map((f) => [[f.x1, f.y1], alongFlight(f, f.lost ? f.fraction : 1, f.lost ? 0 : 5)]);
    draw.lines(flown, { strokeStyle, lineWidth }, dash ?? (d.other ? [5, 3] : []));
    if (group === "future") draw.lines(flown, { strokeStyle: colours.bg, lineWidth: 1.4 });
    const lost = items.filter((f) => f.lost && f.fraction < 1);
    draw.lines(lost.map((f) => [alongFlight(f, f.fraction), alongFlight(f, 1, 4)]), { strokeStyle: colours.danger, lineWidth: 1 }, [1.5, 3.5]);
    const heads = items.filter((f) => !f.lost);
    pen.fillStyle = strokeStyle;
    pen.beginPath();
    for (const f of heads) {
      const [x, y] = alongFlight(f, 1, 4.5);
      const size = f.klass === "heartbeat" ? 5.5 : 7;
      pen.moveTo(x, y);
      pen.lineTo(x - f.ux * size - f.uy * size * 0.42, y - f.uy * size + f.ux * size * 0.42);
      pen.lineTo(x - f.ux * size + f.uy * size * 0.42, y - f.uy * size - f.ux * size * 0.42);
    }
    if (group === "unfound" || group === "other") pen.fillStyle = group === "other" ? colours.mark : colours.line2;
    pen.fill();
  }
  pen.globalAlpha = 1;
}

/**
 * What leads through hidden lanes.
 * @param {Painting} painting
 */
export function paintEdges({ draw, d, colours, point }) {
  const items = (d.edges ?? []).map(({ from, to, send, receive }) => [point(d.at(send), d.lane(from)), point(d.at(receive), d.lane(to))])
    .filter(([a, b]) => a.every(Number.isFinite) && b.every(Number.isFinite));
  draw.lines(items, { strokeStyle: colours.ink2, lineWidth: 1.25 }, [6, 4]);
}

/**
 * A mark stands beside the lane where its message stands alone: at the sender of one, at the receivers of many.
 * @type {(painting: Painting, all: Flight[]) => void}
 */
export function paintGlyphs(painting, all) {
  const { pen, d, look } = painting;
  for (const f of all) {
    const dim = f.relation === "other" || (look.found && !look.found.messages.has(f.k)) || (look.ranked && f.later);
    pen.globalAlpha = dim ? FAINT : 1;
    if (f.lost) paintCross(painting, ...alongFlight(f, f.fraction, f.fraction === 1 ? 9 : 0));
    if (look.overlay && f.klass !== "forged") continue;      // its words say more than the mark
    const reach = Math.min(20, f.length * 0.4);
    const near = d.alone[f.k] || f.lost ? reach / f.length : 1 - reach / f.length;
    paintGlyph(painting, f, ...alongFlight(f, near));
  }
  pen.globalAlpha = 1;
}

/** @param {Painting} painting */
function paintCross({ draw, colours }, x, y) {
  for (const [strokeStyle, lineWidth] of [[colours.bg, 6], [colours.danger, 2.25]]) {
    draw.lines([[[x - 4, y - 4], [x + 4, y + 4]], [[x + 4, y - 4], [x - 4, y + 4]]], { strokeStyle, lineWidth });
  }
}

/** @param {Painting} painting */
function paintGlyph({ pen, draw, colours }, { klass, term }, x, y) {
  const { font, size } = colours;
  switch (klass) {
    case "heartbeat": return draw.discs([[x, y]], 2.6, colours.ink);
    case "marker": return paintMarker(pen, x, y, 6, colours);
    case "entry": {
      const { fill, text } = termPaint(colours, term);
      pen.beginPath();
      pen.roundRect(x - 7, y - 7, 14, 14, 2.5);
      pen.fillStyle = fill;
      pen.fill();
      pen.strokeStyle = colours.ink;
      pen.lineWidth = 1.25;
      pen.stroke();
      return draw.text(String(term || ""), x, y + 0.5, { fill: text, weight: 600, font, size });
    }
    case "forged":
      pen.beginPath();
      pen.moveTo(x, y - 7);
      pen.lineTo(x + 7, y + 5);
      pen.lineTo(x - 7, y + 5);
      pen.closePath();
      pen.fillStyle = colours.bg;
      pen.fill();
      pen.strokeStyle = colours.ink;
      pen.lineWidth = 1.4;
      pen.stroke();
      return draw.lines([[[x, y - 3], [x, y + 0.8]], [[x, y + 2.4], [x, y + 3.4]]], { strokeStyle: colours.ink, lineWidth: 1.4 });
    case "reply": case "yes": case "no": {
      draw.discs([[x, y]], 5, colours.bg, colours.ink, 1.5);
      const arms = klass === "reply" ? [] : [[[x - 2.4, y], [x + 2.4, y]], ...(klass === "yes" ? [[[x, y - 2.4], [x, y + 2.4]]] : [])];
      return draw.lines(arms, { strokeStyle: colours.ink, lineWidth: 1.4 });
    }
    default: return draw.discs([[x, y]], 4.5, colours.ink, colours.bg, 1.25);
  }
}
