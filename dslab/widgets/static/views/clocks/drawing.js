// What the pictures of clocks share: a view that moves with the time, scales, labels that keep apart, and bands.

import { h, s, setAttrs } from "../../shared/format.js";
import { designPixel } from "../../shared/host.js";
import { fix } from "../../stage/geometry.js";
import { labelWidth } from "../../stage/labelboxes.js";
import { heightBesideStage } from "../room.js";

const CLOCK_PICTURE = { width: 428, lowest: 120, whole: 156, highest: 290, edge: 12 };
const CALM_ZOOM = 1.1;      // which makes the text at least 13 px

export const wholeMs = (ms) => String(Math.round(ms) || 0).replace("-", "−");

/** Maps the range of these values to the pixels `from` to `to`. */
export function scaleOver(values, from, to) {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  return (value) => fix(from + ((value - low) / (high - low || 1)) * (to - from));
}

/** The least of 1, 2, 5, 10, 20, ... that is at least `value`. */
export function roundStep(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step >= value);
}

/** Collects the shapes of one picture. Words lie above all other shapes. */
function createClockPen(doc, width, height) {
  const [left, right] = [CLOCK_PICTURE.edge, width - CLOCK_PICTURE.edge];
  const [shapes, words] = [[], []];
  const shape = (tag, attrs) => shapes.push(s(doc, tag, attrs));
  const text = (x, y, content, klass = "", anchor = "start") => words.push(s(doc, "text", { x: fix(x), y: fix(y), "text-anchor": anchor, class: `ds-t12 ds-halo ${klass}` }, content));

  /** Writes labels [x, text, class] in one row, each as near to its place as the others allow. Without room, the first ones go. */
  function row(y, labels) {
    const items = labels.map(([x, content, klass = ""]) => ({ x, content, klass, half: labelWidth(content) * (klass.includes("ds-b") ? 0.56 : 0.5) + 3 }));
    while (items.length > 1 && items.reduce((sum, { half }) => sum + 2 * half, 0) > width) items.shift();
    items.sort((a, b) => a.x - b.x);
    items.slice(1).forEach((item, i) => { items[i].x -= Math.max(0, items[i].x + items[i].half + item.half - item.x) / 2; });
    items.forEach((item, i) => { item.x = Math.max(item.x, item.half + (i ? items[i - 1].x + items[i - 1].half : left)); });
    items.reverse().forEach((item, i) => { item.x = Math.min(item.x, (i ? items[i - 1].x - items[i - 1].half : width - 4) - item.half); });
    for (const { x, content, klass } of items.reverse()) text(x, y, content, klass, "middle");
  }

  return {
    left, right, height, shapes, words, shape, text, row,
    /** There is room only for what matters most. */
    isLow: height < CLOCK_PICTURE.whole,
    line: (d, klass) => shape("path", { d, class: klass }),
    /** Writes the first of these texts that fits the width. */
    title: (y, choices, klass) => text(left, y, choices.find((choice) => labelWidth(choice) * 1.1 <= right - left) ?? choices.at(-1), klass),
    band: (from, to, y, attrs = {}) => shape("rect", { x: Math.min(from, to), y: y - 7, width: fix(Math.max(2, Math.abs(to - from))), height: 14, rx: 3, class: "ds-time-band", ...attrs }),
  };
}

/** A view whose picture `paint(pen, frame, ms)` draws anew at each instant. */
export function clockPicture({ doc, store }, paint) {
  const svg = s(doc, "svg", { role: "img" });
  const el = h(doc, "div", { class: "ds-clocks" }, svg);
  let frame = null;
  let width = CLOCK_PICTURE.width;
  let height = CLOCK_PICTURE.lowest;
  let shownUs = 0;

  function tick(us) {
    if (!frame) return;
    shownUs = us;
    const pen = createClockPen(doc, width, height);
    paint(pen, frame, us / 1000);
    setAttrs(svg, { viewBox: `0 0 ${width} ${height}`, "aria-label": pen.words.map((word) => word.textContent).join("; ") });
    svg.replaceChildren(...pen.shapes, ...pen.words);
  }

  function measure() {
    const zoom = store.calm ? CALM_ZOOM : 1;
    width = Math.floor(el.clientWidth / designPixel(el) / zoom) || width;
    height = Math.max(CLOCK_PICTURE.lowest, Math.min(CLOCK_PICTURE.highest, heightBesideStage(el, store) / zoom - 2));
    tick(shownUs);
  }

  function update(next) {
    frame = next;
    shownUs = frame.time_us;
    measure();
  }

  const observer = doc.defaultView.ResizeObserver && new doc.defaultView.ResizeObserver(measure);
  observer?.observe(el);
  return { el, update, tick, destroy: () => observer?.disconnect() };
}
