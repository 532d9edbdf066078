// The colours of the space-time diagram, and the few strokes that it is made of.
import { h } from "../shared/format.js";

const SPACE_TOKENS = {
  ink: "--ds-ink", ink2: "--ds-ink2", bg: "--ds-bg", mark: "--ds-mark", line2: "--ds-line2", line: "--ds-line", wash: "--ds-wash",
  danger: "--ds-danger", onDanger: "--ds-on-danger", focus: "--ds-focus",
};
export const FAINT = 0.35;

/** The colours in force where `el` stands, and the hatch made of them. */
export function spaceColours(doc, el) {
  const probe = h(doc, "span", { hidden: true, style: "forced-color-adjust: none" });
  el.append(probe);
  const read = (name) => {
    probe.style.color = `var(${name})`;
    return doc.defaultView.getComputedStyle(probe).color;
  };
  const colours = Object.fromEntries(Object.entries(SPACE_TOKENS).map(([key, name]) => [key, read(name)]));
  colours.terms = [1, 2, 3, 4, 5, 6].map((i) => read(`--ds-t${i}`));
  colours.font = doc.defaultView.getComputedStyle(el).fontFamily;
  colours.size = el.closest(".is-presenting") ? 12 : 11;
  probe.remove();
  colours.hatch = hatchOf(doc, colours.mark);
  colours.hatchDanger = hatchOf(doc, colours.danger);
  return colours;
}

function hatchOf(doc, colour) {
  const tile = h(doc, "canvas", { width: 12, height: 12 });
  const pen = tile.getContext("2d");
  if (!pen) return colour;
  pen.strokeStyle = colour;
  pen.lineWidth = 3;
  for (const shift of [-12, 0, 12]) {
    pen.moveTo(shift - 3, 15);
    pen.lineTo(shift + 15, -3);
  }
  pen.stroke();
  const pattern = pen.createPattern(tile, "repeat");
  pattern?.setTransform?.(new doc.defaultView.DOMMatrix([0.5, 0, 0, 0.5, 0, 0]));
  return pattern;
}

/** Fill of a term, and what is written on it. */
export function termPaint(colours, term) {
  if (!Number.isInteger(term) || term < 1) return { fill: colours.bg, text: colours.ink };
  const turn = (term - 1) % 6;
  return { fill: colours.terms[turn], text: turn === 0 ? "#fff" : "#000" };
}

/** A pen with the few strokes that the diagram needs; `point(u, v)` turns along and across into x and y. */
export function strokesOf(pen, point) {
  return {
    lines(items, style, dash = []) {
      if (!items.length) return;
      Object.assign(pen, style);
      pen.setLineDash(dash);
      pen.beginPath();
      for (const [a, b] of items) {
        pen.moveTo(...a);
        pen.lineTo(...b);
      }
      pen.stroke();
      pen.setLineDash([]);
    },
    discs(items, r, fill, stroke, width) {
      if (!items.length) return;
      pen.beginPath();
      for (const [x, y] of items) {
        pen.moveTo(x + r, y);
        pen.arc(x, y, r, 0, 2 * Math.PI);
      }
      if (fill) {
        pen.fillStyle = fill;
        pen.fill();
      }
      if (stroke) {
        pen.strokeStyle = stroke;
        pen.lineWidth = width;
        pen.stroke();
      }
    },
    /** A strip along a lane from u to u, `half` px to each side. */
    strip(u1, u2, v, half, round = 0) {
      const [x1, y1] = point(u1, v - half);
      const [x2, y2] = point(u2, v + half);
      pen.beginPath();
      pen.roundRect(Math.min(x1, x2), Math.min(y1, y2), Math.abs(x2 - x1), Math.abs(y2 - y1), round);
    },
    text(words, x, y, { fill, size, weight = 400, align = "center", halo = null, font }) {
      pen.font = `${weight} ${size}px ${font}`;
      pen.textAlign = align;
      pen.textBaseline = "middle";
      if (halo) {
        pen.strokeStyle = halo;
        pen.lineWidth = 4;
        pen.lineJoin = "round";
        pen.strokeText(words, x, y);
      }
      pen.fillStyle = fill;
      pen.fillText(words, x, y);
    },
  };
}
