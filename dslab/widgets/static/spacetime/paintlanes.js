// Paints the lanes of a space-time diagram, and on them who leads, is down or is paused.
import { termPaint } from "./pen.js";
/** @import { Painting } from "./spacepaint.js" */

const RAIL = 4;                // half the width of a leader's band

const clampToSpan = (span, u) => Math.min(span[1], Math.max(span[0], u));

/**
 * In a cone each lane has a past (solid), what is neither (hatched) and a future (double).
 * @param {Painting} painting
 */
export function paintLanes({ pen, draw, d, look, colours, point, span, start }) {
  const plain = [];
  for (const id of d.lanes) {
    const v = d.lane(id);
    const a = Math.max(span[0], start);
    if (!look.cone) {
      plain.push([point(a, v), point(span[1], v)]);
      continue;
    }
    const { past, first } = look.coneLanes.get(id) ?? {};
    const known = past === undefined ? a : clampToSpan(span, d.at(past));
    const after = first === undefined ? span[1] : clampToSpan(span, d.at(first));
    if (known > a) draw.lines([[point(a, v), point(known, v)]], { strokeStyle: colours.ink, lineWidth: 2.5 });
    if (after > known) {
      draw.strip(known, after, v, 3.5);
      pen.fillStyle = colours.hatch;
      pen.fill();
    }
    if (after < span[1]) {
      draw.lines([[point(after, v), point(span[1], v)]], { strokeStyle: colours.ink, lineWidth: 6 });
      draw.lines([[point(after, v), point(span[1], v)]], { strokeStyle: colours.bg, lineWidth: 3.2 });
    }
  }
  draw.lines(plain, { strokeStyle: colours.mark, lineWidth: 1.25 }, d.other ? [4, 2.5] : []);
}

/** @param {Painting} painting */
export function paintSpans({ pen, draw, d, look, colours, point, span, start }) {
  for (const { lane, kind, term, from, to } of d.spans) {
    const v = d.lane(lane);
    if (v === undefined) continue;
    const u1 = Math.max(d.at(from), start);
    const u2 = to === null ? span[1] : d.at(to);
    if (u2 < span[0] || u1 > span[1] || u2 <= u1) continue;
    const [a, b] = [clampToSpan(span, u1), clampToSpan(span, u2)];
    if (kind === "down") {
      draw.strip(a, b, v, RAIL + 2.5);
      pen.fillStyle = colours.bg;
      pen.fill();
      draw.lines([[point(a, v), point(b, v)]], { strokeStyle: colours.line2, lineWidth: 1.5 }, [2, 4]);
    } else if (kind === "paused") {
      draw.strip(a, b, v, RAIL + 0.5);
      pen.fillStyle = colours.bg;
      pen.fill();
      pen.fillStyle = colours.hatch;
      pen.fill();
      pen.strokeStyle = colours.mark;
      pen.lineWidth = 1;
      pen.stroke();
      draw.lines([u1, u2].map((u) => [point(u, v - 7), point(u, v + 7)]), { strokeStyle: colours.ink2, lineWidth: 2 });
    } else if (!look.cone) {
      const { fill } = termPaint(colours, term);
      draw.strip(a, b, v, d.other ? RAIL - 0.75 : RAIL, RAIL);
      pen.fillStyle = fill;
      pen.fill();
      pen.strokeStyle = colours.ink;
      pen.lineWidth = 1;
      if (kind === "stands") pen.setLineDash([3, 2.2]);
      pen.stroke();
      pen.setLineDash([]);
    }
  }
}

/**
 * The term's roundel, where a node begins to lead or to stand for election.
 * @param {Painting} painting
 */
export function paintTerms({ pen, draw, d, colours, point, span, start }) {
  const { font, size } = colours;
  for (const { kind, term, from, lane } of d.spans) {
    if (kind !== "leads" && kind !== "stands") continue;
    const [u, v] = [d.at(from), d.lane(lane)];
    if (v === undefined || term === null || u < span[0] || u > span[1] || u < start) continue;
    const { fill, text } = termPaint(colours, term);
    const [x, y] = point(u, v);
    if (kind === "stands") pen.setLineDash([3, 2.2]);
    draw.discs([[x, y]], 9, fill, colours.ink, 1.25);
    pen.setLineDash([]);
    draw.text(String(term), x, y + 0.5, { fill: text, weight: 600, font, size });
  }
}
