// Draws a space-time diagram on a canvas. Rules of the picture are at the top of spacetime.js.
import { laneOf } from "../shared/trace.js";
import { paintBeads, paintChosen, paintEvents } from "./paintevents.js";
import { paintLanes, paintSpans, paintTerms } from "./paintlanes.js";
import { placeFlight, paintEdges, paintFlights, paintGlyphs } from "./paintmessages.js";
import { strokesOf } from "./pen.js";
/** @import { Cone } from "./choice.js" */
/** @import { CutTool } from "./cut.js" */
/** @import { Overlay } from "./model.js" */
/** @import { Found } from "./filter.js" */
/** @import { Projection } from "./projection.js" */
/** @import { Viewport } from "./scene.js" */

const CAP = 9;

/**
 * @typedef {object} Look What stands out in the picture; null where nothing does.
 * @property {boolean} [asking] a question is open, so nothing is judged
 * @property {number} event the cursor
 * @property {boolean} ranked time is logical
 * @property {number | null} message the selected one
 * @property {Cone | null} cone
 * @property {Cone["lanes"]} coneLanes
 * @property {Map<number, string>} tags events with a ring, and the letter beside it
 * @property {Found | null} found
 * @property {Overlay | null} overlay
 * @property {CutTool | null} cut
 * @property {Set<number> | null} orphans messages received inside the cut and sent outside
 * @property {Set<number> | null} channels messages sent inside the cut and not received there
 * @property {Set<number> | null} broken events that violate a property
 */

/**
 * @typedef {object} Painting The arguments that all layers of one picture share.
 * @property {CanvasRenderingContext2D} pen
 * @property {Readonly<ReturnType<typeof strokesOf>>} draw
 * @property {Projection} d
 * @property {Look} look
 * @property {Record<string, any>} colours
 * @property {Viewport["point"]} point
 * @property {boolean} vertical
 * @property {number[]} span the window along time, with a margin
 * @property {number} start where the lanes begin
 */

/**
 * Draws one branch, from the lowest layer up.
 * @type {(pen: CanvasRenderingContext2D, d: Projection, look: Look, window: Viewport, colours: Painting["colours"]) => void}
 */
export function paintDiagram(pen, d, look, window, colours) {
  const { point, vertical } = window;
  const span = [-CAP * 2, window.extent + CAP * 2];
  const painting = { pen, draw: strokesOf(pen, point), d, look, colours, point, vertical, span, start: d.begin ?? span[0] };
  const flights = d.layout.messages.within(window.low, window.high).map((k) => placeFlight(painting, k));
  const events = d.layout.events.within(window.low, window.high).map((i) => ({ i, u: d.at(i), v: d.lane(laneOf(d.trace.events, i)) }))
    .filter(({ v }) => v !== undefined);
  paintLanes(painting);
  paintSpans(painting);
  paintFlights(painting, flights);
  paintEdges(painting);
  paintEvents(painting, events);
  for (const bead of d.hidden.beads) paintBeads(painting, bead);
  paintGlyphs(painting, flights);
  paintTerms(painting);
  look.overlay?.paint(painting, flights, window);
  paintChosen(painting, events);
}

/** The way of a chain of events, drawn over everything: ink with a casing of paper. */
export function paintPath(pen, points, colours) {
  for (const [strokeStyle, lineWidth] of [[colours.bg, 7], [colours.ink, 3.5]]) {
    pen.beginPath();
    points.forEach(([x, y], at) => (at ? pen.lineTo(x, y) : pen.moveTo(x, y)));
    Object.assign(pen, { strokeStyle, lineWidth, lineJoin: "round", lineCap: "round" });
    pen.stroke();
  }
  Object.assign(pen, { lineJoin: "miter", lineCap: "butt" });
}

/** A line across the lanes through one point of each: a cut, or the cursor where time is logical. */
export function paintFrontier(pen, points, colours, { width = 1.5, dash = [] } = {}) {
  for (const [strokeStyle, lineWidth] of [[colours.bg, width + 3], [colours.ink, width]]) {
    pen.beginPath();
    points.forEach(([x, y], at) => (at ? pen.lineTo(x, y) : pen.moveTo(x, y)));
    pen.setLineDash(strokeStyle === colours.ink ? dash : []);
    Object.assign(pen, { strokeStyle, lineWidth, lineJoin: "round" });
    pen.stroke();
  }
  pen.setLineDash([]);
}

/** Fault bars beside the axis and their edges across the lanes: partitions, cuts, altered links. */
export function paintFaults(pen, faults, window, colours) {
  faults.forEach(({ u1, u2, label, row }) => {
    const a = Math.max(-20, u1);
    const b = Math.min(window.extent + 20, u2);
    if (b <= a) return;
    const v = window.gutter - 8 - 11 * row;
    const [x1, y1] = window.point(a, v - 4);
    const [x2, y2] = window.point(b, v + 4);
    pen.fillStyle = colours.hatch;
    pen.strokeStyle = colours.mark;
    pen.lineWidth = 1;
    pen.beginPath();
    pen.rect(Math.min(x1, x2), Math.min(y1, y2), Math.abs(x2 - x1), Math.abs(y2 - y1));
    pen.fill();
    pen.stroke();
    pen.setLineDash([7, 4]);
    pen.strokeStyle = colours.danger;
    pen.lineWidth = 1;
    pen.beginPath();
    for (const u of [u1, u2]) {
      pen.moveTo(...window.point(u, v));
      pen.lineTo(...window.point(u, window.breadth));
    }
    pen.stroke();
    pen.setLineDash([]);
    const [x, y] = window.point(u1, window.breadth - 6);
    Object.assign(pen, { font: `400 ${colours.size}px ${colours.font}`, textAlign: window.vertical ? "right" : "left", textBaseline: "middle", fillStyle: colours.danger, strokeStyle: colours.bg, lineWidth: 4, lineJoin: "round" });
    const place = window.vertical ? [x, y + 9] : [x + 5, y - 2];
    pen.strokeText(label, ...place);
    pen.fillText(label, ...place);
  });
}

/** Lines across at round times, with their labels in the gutter. */
export function paintAxis(pen, ticks, window, colours) {
  pen.strokeStyle = colours.line;
  pen.lineWidth = 1;
  pen.beginPath();
  for (const { u } of ticks) {
    pen.moveTo(...window.point(u, window.gutter));
    pen.lineTo(...window.point(u, window.breadth));
  }
  pen.stroke();
  Object.assign(pen, { font: `400 ${colours.size}px ${colours.font}`, fillStyle: colours.ink2, textBaseline: "middle", textAlign: window.vertical ? "right" : "center" });
  for (const { u, text } of ticks) pen.fillText(text, ...window.point(u, window.label));
}
