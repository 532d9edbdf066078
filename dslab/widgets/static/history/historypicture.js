// The drawing of a history: lanes, intervals, the points of an order and the values between them. It keeps no state.

import { clockText, iconGroup, s } from "../shared/format.js";
import { barText, placeWord, pointText, stopsOf } from "./historydata.js";
/** @import { HistoryChart, HistoryLook } from "./historychart.js" */

const LANE_PX = 46;
const HEAD = { wide: 62, small: 40 };
const UNIT = { least: 30, most: 120 };
const TOP = 14;
const VALUE_BAND = 34;
const DOT = 9;
const CHAR = 6.9;              // of a label at 12 px

/**
 * @param {Document} doc
 * @param {HistoryChart} shown the chart, with the reader's order where points are placed
 * @param {HistoryLook} view
 * @param {number} focused the operation that takes the focus
 */
export function historyPicture(doc, shown, view, focused) {
  const placing = view.placed !== undefined;
  const scale = scaleOf(shown);
  const cursor = s(doc, "line", { class: "ds-hist-cursor", y1: 4, y2: scale.height - 18 });
  const newest = () => shown.marks.findLast(([moment]) => moment <= (shown.known ?? Infinity))?.[1] ?? 0;
  const x = (units) => scale.left + units * scale.unit;
  const y = (lane) => scale.top + lane * LANE_PX + 26;

  /** @param {HistoryChart} chart */
  function scaleOf({ operations, hidden, points, values, width, lanes }) {
    const left = Math.max(view.small ? HEAD.small : HEAD.wide, Math.max(0, ...lanes.map((name) => name.length)) * 7.5 + 18);
    const room = Math.max(120, view.width - left - 24);
    let unit = Math.max(UNIT.least, room / (width || 1));
    operations.forEach((op, i) => {
      if (hidden?.has(i)) return;
      const next = operations.find((other, j) => j > i && other.lane === op.lane && !hidden?.has(j));
      const span = Math.min(next ? next.from - op.from : Infinity, Math.max((op.to ?? width) - op.from, 0.6) + 1);
      unit = Math.max(unit, Math.min(UNIT.most, (op.label.length * CHAR + 12) / span));
    });
    const banded = placing || view.banded || (points && values.length > 0);
    return { head: left, left: 8, unit, top: TOP + (banded ? VALUE_BAND : 0), banded, width: width * unit + 24, height: TOP + (banded ? VALUE_BAND : 0) + lanes.length * LANE_PX + (shown.clock ? 22 : 6) };
  }

  const sheet = (width, attrs) => ({ viewBox: `0 0 ${width} ${scale.height}`, style: `width:${width / 13}em;height:${scale.height / 13}em`, ...attrs });

  // The clients' names stay where they are while the rest is scrolled.
  function heads({ lanes, points }) {
    return s(doc, "svg", { class: "ds-hist-svg ds-hist-heads", "aria-hidden": "true", ...sheet(scale.head) },
      scale.banded && points && s(doc, "text", { class: "ds-t12 ds-s", x: 4, y: TOP + 11 }, "value"),
      lanes.map((name, lane) => s(doc, "text", { class: "ds-b", x: 4, y: y(lane) + 4.5 }, name)));
  }

  function picture() {
    const { lanes } = shown;
    const active = lanes.filter((_, lane) => shown.operations.some((op, i) => op.lane === lane && !shown.hidden?.has(i)));
    const svg = s(doc, "svg", {
      class: "ds-hist-svg", role: "group", "aria-label": `Operations of ${active.join(", ") || "no client yet"}`, ...sheet(scale.width),
    });
    lanes.forEach((name, lane) => svg.append(s(doc, "line", { class: "ds-hist-lane", x1: 0, x2: scale.width - 6, y1: y(lane), y2: y(lane) })));
    if (shown.clock) svg.append(...axis());
    if (scale.banded) svg.append(...valueLine(shown));
    svg.append(...shown.operations.flatMap((op, i) => (shown.hidden?.has(i) ? [] : operation(op, i))));
    svg.append(cursor);
    return svg;
  }

  // Times under the lanes: few, and never one over the other.
  function axis() {
    let last = -Infinity;
    return shown.marks.flatMap(([moment, units, us]) => {
      if (moment > (shown.known ?? Infinity) || x(units) - last < 86 || x(units) > scale.width - 40) return [];
      last = x(units);
      return [s(doc, "text", { class: "ds-t12 ds-s", x: last, y: scale.height - 6 }, `${clockText(us)} s`)];
    });
  }

  // The value after each operation, from its point to the next one.
  function valueLine({ order, points, values }) {
    if (!points) return [];
    const drawn = [];
    values.forEach((value, k) => {
      drawn.push(s(doc, "line", { class: "ds-hist-drop", x1: x(points[k]), x2: x(points[k]), y1: TOP + 17, y2: y(shown.operations[order[k]].lane) - DOT }));
      if (k && values[k - 1] === value) return;
      const next = values.findIndex((other, j) => j > k && other !== value);
      const end = next < 0 ? scale.width - 10 : x(points[next]);
      const room = Math.floor((end - x(points[k]) - 8) / CHAR);
      const text = value.length > room ? (room > 1 ? `${value.slice(0, room - 1)}…` : "") : value;
      drawn.push(s(doc, "rect", { class: "ds-hist-value", x: x(points[k]), y: TOP - 2, width: Math.max(2, end - x(points[k]) - 2), height: 19, rx: 3.5 }),
        text && s(doc, "text", { class: "ds-t12", x: x(points[k]) + 5, y: TOP + 12 }, text));
    });
    return drawn.filter(Boolean);
  }

  function operation(op, i) {
    const place = shown.order.indexOf(i);
    const stuck = shown.stuck === i;
    const part = shown.verdict === "violation" && shown.smallest.includes(i);
    const aside = shown.verdict === "violation" && !stuck && !part && !placing;
    const [from, to, mid] = [x(op.from), op.to === null ? scale.width - 12 : x(op.to), y(op.lane)];
    const last = op.to === null ? Math.min(to, Math.max(from, x(newest()))) : to;
    const classes = ["ds-op", stuck && "is-stuck", part && "is-part", aside && "is-aside", op.status === "failed" && "is-failed", view.selected === i && "is-selected"];
    const group = s(doc, "g", {
      class: classes.filter(Boolean).join(" "), "data-op": i, tabindex: i === focused ? 0 : -1, ...role(op, i, place),
    },
    s(doc, "rect", { class: "ds-hist-hit", x: from - 4, y: mid - 24, width: Math.max(28, to - from + 8), height: 40, rx: 5 }),
    s(doc, "path", { class: "ds-hist-bar", d: `M${from} ${mid - 7}v14M${from} ${mid}H${Math.max(from, last)}${op.to === null ? "" : `M${to} ${mid - 7}v14`}` }),
    op.to === null && s(doc, "path", { class: "ds-hist-open", d: `M${Math.max(from, last)} ${mid}H${to}` }),
    op.to === null && s(doc, "path", { class: "ds-hist-bar", d: `M${to - 6} ${mid - 5}l6 5l-6 5` }));
    // Beside the control, not in it: its name says more than its label, and begins otherwise.
    const words = s(doc, "g", { class: "ds-op-words", "aria-hidden": "true", "data-words": i },
      s(doc, "text", { class: `ds-t12 ds-halo ${stuck || part ? "ds-b" : ""} ${stuck ? "ds-danger" : aside ? "ds-s" : ""}`, x: from + 2, y: mid - 12 }, op.label));
    if (op.status === "failed") group.append(s(doc, "path", { class: "ds-hist-bar", d: `M${(from + to) / 2 - 4} ${mid - 4}l8 8m0 -8l-8 8` }));
    if (stuck && !placing) group.append(...badge((from + Math.max(from, last)) / 2, mid));
    if (place >= 0) {
      const [circle, number] = point(i, place, mid, op);
      group.append(circle);
      words.append(number);
    }
    if (place < 0 && placing && op.status !== "failed") group.append(s(doc, "circle", { class: "ds-hist-empty", cx: (from + to) / 2, cy: mid, r: DOT }));
    return [group, words];
  }

  // Where the order keeps to real time the number is a moment; elsewhere it is only a number.
  function point(i, place, mid, op) {
    const stuck = shown.stuck === i;
    const at = shown.points ? x(shown.points[place]) : (x(op.from) + x(op.to ?? shown.width)) / 2;
    return [s(doc, "circle", { class: `ds-hist-point ${stuck ? "is-stuck" : ""} ${shown.points ? "" : "is-loose"}`, cx: at, cy: mid, r: DOT }),
      s(doc, "text", { class: `ds-t12 ds-b ${stuck ? "ds-on-danger" : shown.points ? "ds-on-ink" : ""}`, x: at, y: mid + 4.2, "text-anchor": "middle" }, String(place + 1))];
  }

  function badge(cx, cy) {
    return [s(doc, "circle", { class: "ds-hist-disc", cx, cy, r: 8 }), iconGroup(doc, "cross", cx - 6, cy - 6, 12, "is-on-danger")];
  }

  function role(op, i, place) {
    const part = shown.stuck === i ? ", does not fit anywhere" : shown.verdict === "violation" && shown.smallest.includes(i) ? ", part of the smallest contradiction" : "";
    if (!placing || op.status === "failed") return { role: "button", "aria-pressed": String(view.selected === i), "aria-label": `${barText(op, view.clock)}${place >= 0 ? `, ${placeWord(place + 1)} in the order` : ""}${part}` };
    const stops = stopsOf(shown, view.placed, i);
    const now = view.placed[i];
    const near = now === undefined ? 0 : stops.reduce((best, stop, k) => (Math.abs(stop - now) < Math.abs(stops[best] - now) ? k : best), 0) + 1;
    return {
      role: "slider", "aria-label": barText(op), "aria-valuemin": 0, "aria-valuemax": stops.length, "aria-valuenow": near,
      "aria-valuetext": now === undefined ? "not placed" : `${pointText(shown, now)}, ${placeWord(place + 1)} in the order${shown.stuck === i ? ", where it does not fit" : ""}`,
    };
  }

  return { heads: heads(shown), svg: picture(), cursor, scale, x };
}
