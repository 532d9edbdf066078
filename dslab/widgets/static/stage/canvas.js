// Messages in bulk: a few batched paths per frame, whatever their number.

import { h } from "../shared/format.js";
import { headingAt } from "./geometry.js";

const TAILS_UP_TO = 300;       // tails are left out above: by measurement they double the cost of a frame
const COARSE = 0.6;            // pixel ratio when frames take too long
const COLOURS = { ink: "--ds-ink", mark: "--ds-mark", danger: "--ds-danger" };

/** A canvas over the stage that draws flights; colours are resolved once per theme. */
export function createMessageCanvas(ctx) {
  const { doc } = ctx;
  const el = h(doc, "canvas", { class: "ds-stage-canvas", "aria-hidden": "true", hidden: true });
  let pen = null;
  let colours = null;
  let drawnAny = false;
  let coarse = false;
  const ratio = () => Math.min(2, doc.defaultView.devicePixelRatio || 1) * (coarse ? COARSE : 1);

  function resize(width, height) {
    el.style.aspectRatio = `${width} / ${height}`;
    el.dataset.width = width;
    el.dataset.height = height;
    pen = null;
  }

  function prepare() {
    const width = Number(el.dataset.width);
    const box = el.getBoundingClientRect();
    const scale = ((box.width || width) / width) * ratio();
    el.width = Math.round(width * scale);
    el.height = Math.round(Number(el.dataset.height) * scale);
    pen = el.getContext("2d");
    pen?.setTransform(scale, 0, 0, scale, 0, 0);
  }

  function resolveColours() {
    const probe = h(doc, "span", { hidden: true });
    el.parentNode.append(probe);
    const read = (name) => {
      probe.style.color = `var(${name})`;
      return doc.defaultView.getComputedStyle(probe).color;
    };
    colours = Object.fromEntries(Object.entries(COLOURS).map(([key, name]) => [key, read(name)]));
    colours.terms = [1, 2, 3, 4, 5, 6].map((i) => read(`--ds-t${i}`));
    probe.remove();
  }

  function clear() {
    if (!drawnAny) return;
    pen?.clearRect(0, 0, Number(el.dataset.width), Number(el.dataset.height));
    el.hidden = true;
    drawnAny = false;
  }

  function draw(flights, lost, isFaded) {
    el.hidden = false;
    drawnAny = true;
    if (!pen) prepare();
    if (!pen) return;
    if (!colours) resolveColours();
    pen.clearRect(0, 0, Number(el.dataset.width), Number(el.dataset.height));
    if (flights.length <= TAILS_UP_TO) fillTails(pen, flights, colours);
    pen.globalAlpha = isFaded ? 0.3 : 0.6;
    fillDots(pen, flights.filter(({ klass }) => klass === "heartbeat"), 2.5, colours.mark);
    pen.globalAlpha = 1;
    fillDots(pen, flights.filter(({ klass }) => klass !== "heartbeat" && klass !== "entry"), 3.2, colours.ink);
    fillEntries(pen, flights.filter(({ klass }) => klass === "entry"), colours);
    strokeLost(pen, lost, colours);
    writeCounts(pen, flights.filter(({ count }) => count > 1), colours);
  }

  function setCoarse(next) {
    coarse = next;
    pen = null;
  }

  return { el, resize, draw, clear, setCoarse, retheme: () => { colours = null; } };
}

function fillDots(pen, flights, r, colour) {
  pen.fillStyle = colour;
  pen.beginPath();
  for (const { x, y } of flights) {
    pen.moveTo(x + r, y);
    pen.arc(x, y, r, 0, 2 * Math.PI);
  }
  pen.fill();
}

function fillTails(pen, flights, colours) {
  pen.fillStyle = colours.ink;
  pen.globalAlpha = 0.17;
  pen.beginPath();
  for (const { x, y, way, fraction } of flights) {
    const { ux, uy } = headingAt(way, fraction);
    const back = Math.min(20, fraction * way.length);
    pen.moveTo(x - ux * back, y - uy * back);
    pen.lineTo(x - uy * 2.2, y + ux * 2.2);
    pen.lineTo(x + uy * 2.2, y - ux * 2.2);
  }
  pen.fill();
}

function fillEntries(pen, flights, colours) {
  for (const { x, y, term } of flights) {
    pen.fillStyle = colours.terms[(term - 1) % 6] ?? colours.ink;
    pen.fillRect(x - 4, y - 4, 8, 8);
  }
}

function strokeLost(pen, lost, colours) {
  if (!lost.length) return;
  pen.beginPath();
  for (const { x, y } of lost) {
    pen.moveTo(x - 4, y - 4);
    pen.lineTo(x + 4, y + 4);
    pen.moveTo(x + 4, y - 4);
    pen.lineTo(x - 4, y + 4);
  }
  Object.assign(pen, { strokeStyle: colours.danger, lineWidth: 2 }).stroke();
}

function writeCounts(pen, flights, colours) {
  pen.font = "600 12px system-ui, sans-serif";
  pen.textAlign = "left";
  pen.fillStyle = colours.ink;
  for (const { x, y, count } of flights) pen.fillText(`×${count}`, x + 9, y - 7);
}
