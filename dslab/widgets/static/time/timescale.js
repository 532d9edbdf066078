// Where things lie on the timeline: the stretch of time on show, the lanes, their fault bars and labels. No drawing.
import { fix } from "../stage/geometry.js";
/** @import { Store } from "../shared/context.js" */

export const LABEL_CHAR = 7;
const TAG_PX = 102, TAG_LETTERS = 9;
const LABEL_GAP = 8;
const ASKED_AT = 0.7;            // of the width
const FEW_LANES = 3, THIN_ROWS = 3;
// What the timeline gives up to fit, in this order.
const SAVINGS = ["overview", "pitch", "names", "lanes"];

/** Round ticks for a window: about `count` of 1, 2 or 5 times a power of ten. */
export function axisTicks(from, to, count = 5) {
  const rough = (to - from) / count;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((m) => m * power).find((size) => size >= rough * 0.999);
  const ticks = [];
  for (let us = Math.ceil(from / step) * step; us <= to + 1; us += step) ticks.push(us);
  return { ticks, decimals: Math.max(1, Math.min(3, 6 - Math.floor(Math.log10(step)))), step };
}

/** The stretch of time on show: it holds still until the cursor leaves it, then turns the page. */
export function followWindow(view, cursorUs, endUs) {
  const length = view.to - view.from;
  if (cursorUs >= view.from && cursorUs <= view.to) return view;
  const step = length / 10;
  const from = Math.max(0, Math.min(Math.floor((cursorUs - length * 0.2) / step) * step, Math.max(0, endUs - length)));
  return { from, to: from + length };
}

/** The stretch on show until the outcome of a prediction: it doubles whenever the cursor reaches its end. */
export function growingWindow(startUs, knownUs) {
  let to = startUs / ASKED_AT || 10_000;
  while (to < knownUs) to *= 2;
  return { from: 0, to };
}

/** Rows for overlapping faults of one lane: each fault gets the first row that is free. */
export function faultRows(faults) {
  const ends = [];
  return faults.map((fault) => {
    let row = ends.findIndex((end) => end <= fault.from_us);
    if (row < 0) row = ends.push(0) - 1;
    ends[row] = fault.to_us ?? Infinity;
    return row;
  });
}

/** What is left of the stretch from `a` to `b` on either side of the playhead. */
const besideHead = (a, b, head) => [[a, Math.min(b, head)], [Math.max(a, head), b]];

/** A label in a gap at one end of its own bar, or null. */
export function labelOnBar({ a, b, text }, head) {
  const room = text.length * LABEL_CHAR + 3 * LABEL_GAP;
  const piece = besideHead(a, b, head).find(([from, to]) => to - from >= room);
  return piece ? { x: piece[0] === a ? a + room / 2 : b - room / 2, anchor: "middle", text } : null;
}

/**
 * Where the labels of fault bars {a, b, row, text} stand: behind the bar, before it, in a gap of it, or nowhere;
 * never on one another, on another bar or under the playhead at `head`. Returns {x, anchor, text} or null for each.
 */
export function placeLabels(bars, left, right, head = Infinity) {
  const placed = bars.map(() => null);
  for (const row of new Set(bars.map((bar) => bar.row))) {
    const line = bars.map((bar, i) => ({ ...bar, i })).filter((bar) => bar.row === row).sort((p, q) => p.a - q.a);
    let busy = left;
    line.forEach((bar, at) => {
      const { a, b, text, i } = bar;
      const width = text.length * LABEL_CHAR;
      const fits = (piece) => piece[1] - piece[0] >= width + 3 * LABEL_GAP;      // so it is nearer to its own bar than to the next
      const behind = besideHead(b, line[at + 1]?.a ?? right, head).find(fits);
      const before = besideHead(busy, a, head).findLast(fits);
      const start = behind && { x: behind[0] + LABEL_GAP, anchor: "start", text };
      const end = before && { x: before[1] - LABEL_GAP, anchor: "end", text };
      placed[i] = (behind?.[0] === b && start) || (before?.[1] === a && end) || labelOnBar(bar, head) || start || end || null;
      busy = placed[i]?.anchor === "start" ? placed[i].x + width : b;
    });
  }
  return placed;
}

/** The lanes from top to bottom, without what is `given` up. */
function stackLanes({ branches, branch: open }, whole, given) {
  const first = Math.max(0, branches.findIndex(({ id }) => id === open.id) - FEW_LANES + 1);
  const shown = given.includes("lanes") ? branches.slice(first, first + FEW_LANES) : branches;
  const named = !given.includes("names");
  const bar = named ? { below: 13, pitch: 15, thick: 8 } : { below: 7, pitch: 6, thick: 4 };
  const marks = shown.some((branch) => branch.bookmarks?.length);
  let y = marks ? 36 : 20;
  const lanes = shown.map((branch) => {
    const rows = faultRows(branch.faults ?? []).map((row) => (named ? row : row % THIN_ROWS));
    const lane = { branch, y, rows };
    y += Math.max(given.includes("pitch") ? 24 : 36, bar.below + bar.thick + bar.pitch * (Math.max(-1, ...rows) + 1));
    return lane;
  });
  const overview = !whole && !given.includes("overview");
  return { lanes, marks, named, bar, overview, axis: y + 1, height: y + (overview ? 35 : 20) };
}

/** @typedef {Readonly<ReturnType<typeof timelineScale>>} TimelineScale */

/**
 * @param {Store} store
 * @param {{width: number, height: number, mode: string}} size the height is the most that it should take
 * @param {{from: number, to: number}} view the stretch on show, in µs
 * @param {number} endUs where the run ends
 */
export function timelineScale(store, size, view, endUs) {
  const whole = view.from <= 0 && view.to >= endUs;
  let stack = stackLanes(store, whole, []);
  for (let n = 1; n <= SAVINGS.length && stack.height > size.height; n++) stack = stackLanes(store, whole, SAVINGS.slice(0, n));
  const { bar, axis } = stack;
  const letters = Math.max(TAG_LETTERS, ...store.branches.map(({ label }) => label.length));
  const tag = Math.max(TAG_PX, Math.min(TAG_PX + (letters - TAG_LETTERS) * LABEL_CHAR, size.width / 3));
  const plot = { left: store.presenting ? (store.branches.length > stack.lanes.length ? 84 : 46) : size.mode === "small" ? 56 : tag + 20, right: size.width - 26, axis };
  const x = (us) => plot.left + ((us - view.from) / (view.to - view.from)) * (plot.right - plot.left);
  const timeAt = (px) => view.from + ((px - plot.left) / (plot.right - plot.left)) * (view.to - view.from);

  function clipped(from, to) {
    const a = Math.max(from, view.from);
    const b = Math.min(to, view.to);
    return b > a ? [x(a), x(b)] : null;
  }

  // The faults of a lane that the window shows, as bars in px; a child's lane begins at its fork.
  function barsOf({ branch, y, rows }) {
    const begin = branch.parent ? branch.fork_us : 0;
    return (branch.faults ?? []).flatMap((fault, i) => {
      const piece = clipped(Math.max(fault.from_us, begin), fault.to_us ?? endUs);
      return piece ? [{ fault, row: rows[i], top: y + bar.below + bar.pitch * rows[i], a: fix(piece[0]), b: fix(piece[1]), text: fault.label }] : [];
    });
  }

  return { ...stack, size, view, endUs, plot, tag, whole, x, timeAt, clipped, barsOf };
}
