// A client of a time server. Above: where it puts the time at this moment. Below: how that has changed during the run.

import { parts } from "../shared/parts.js";
import { labelWidth } from "../stage/labelboxes.js";
import { intervalModel, localClock, readingsUntil, skewsUntil, wallCounts } from "./clocks/data.js";
import { clockPicture, roundStep, scaleOver, wholeMs } from "./clocks/drawing.js";

const RULER = { title: 15, above: 32, line: 45, below: 67, caption: 86 };       // from the top
const CHARTED_MS = 6000;
const WIDE_CHART = 480;
const WAITER_TIMEOUT = 1000;       // as in ntp/timeouts.py

const timeServerOf = (spec) => spec.servers.find((id) => spec.shown_as?.[id]?.includes("time_server"));
const timeClientOf = (spec) => timeServerOf(spec) && spec.servers.find((id) => !spec.shown_as[id].includes("time_server"));

parts.clocks = {
  tabs: (spec) => (timeClientOf(spec) ? [["clocks", "Clocks"]] : []),
  views: (ctx) => (timeClientOf(ctx.spec) ? { clocks: createClocksView(ctx) } : {}),
};

function createClocksView(ctx) {
  const { store, spec } = ctx;
  return clockPicture(ctx, (pen, frame, now) => {
    const [client, server] = [timeClientOf(spec), timeServerOf(spec)].map((id) => frame.nodes.get(id));
    const moment = { trace: store.trace, frame, now, client, server, asking: store.asking, calm: store.calm, until: store.branch.until_us / 1000 };
    const shows = spec.shows[client.id] ?? [];
    if (shows.includes("display")) paintIntervals(pen, moment);
    else if (shows.includes("monotonic")) paintTimeout(pen, moment);
    else paintEstimates(pen, moment);
  });
}

/** Why no new sample can come, or null. */
function whyNoSample({ frame, client, server }) {
  if (client.status !== "up") return `The client is ${client.status === "crashed" ? "down" : client.status}`;
  if (server.status !== "up") return `The server is ${server.status === "crashed" ? "down" : server.status}`;
  return frame.cut.size ? "The link is cut" : null;
}

/** Draws the true time in the middle of a ruler that reaches these distances, and the clocks of the nodes that are not down. */
function paintRuler(pen, { trace, frame, now }, nodes, distances) {
  const clocks = nodes.filter(({ status }) => status !== "crashed").map(({ id }) => ({ id, ahead: localClock(trace, frame.event, id, now) - now }));
  const reach = roundStep(Math.max(100, ...[...distances, ...clocks.map(({ ahead }) => ahead)].map(Math.abs)));
  const x = scaleOver([-reach, reach], pen.left + 8, pen.right - 8);
  pen.line(`M${pen.left} ${RULER.line}H${pen.right}`, "ds-time-axis");
  for (const { ahead } of clocks) pen.shape("circle", { cx: x(ahead), cy: RULER.line, r: 4.5, class: "ds-time-pin" });
  pen.line(`M${x(0)} ${RULER.line - 10}v20`, "ds-true-time");
  const wrong = clocks.filter(({ ahead }) => ahead !== 0);
  const labels = wrong.map(({ id, ahead }) => [x(ahead), `${wrong.length > 1 ? id : `${id}'s clock`} ${wholeMs(now + ahead)}`]);
  pen.row(RULER.above, [...labels, [x(0), `true time ${wholeMs(now)}`, "ds-b"]]);
  return x;
}

// In a calm lab, the chart takes the ruler's place.
const keyLineOf = ({ calm }) => (calm ? RULER.line - 8 : RULER.caption);

const charted = (items, now) => items.filter(({ time }) => time >= now - CHARTED_MS);

/** Draws the axes of a chart over the true time that has room for these values; `keys` are [words, class of a line]. */
function paintTimeChart(pen, { now, until, calm }, values, keys, keyLine = RULER.caption) {
  const [top, bottom, left] = [keyLine + 13, pen.height - 22, pen.left + 44];
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const step = roundStep(((high - low) * (calm ? 26 : 16)) / (bottom - top));
  const horizon = calm ? 1000 * Math.ceil(now / 1000 || 1) : until;      // a calm chart grows a second at a time
  const [start, end] = [Math.max(0, now - CHARTED_MS), Math.max(now, Math.min(horizon, CHARTED_MS))];
  const [x, y] = [scaleOver([start, end], left, pen.right), scaleOver([low, high], bottom, top)];
  for (let k = Math.ceil(low / step); k * step <= high; k++) {
    pen.line(`M${left} ${y(k * step)}H${pen.right}`, "ds-time-grid");
    pen.text(left - 5, y(k * step) + 4, wholeMs(k * step), "ds-s", "end");
  }
  pen.text(left - 5, keyLine, "ms", "ds-s", "end");
  pen.text(left, pen.height - 4, `${(start / 1000).toFixed(1)} s`, "ds-s");
  pen.text(pen.right, pen.height - 4, `${(end / 1000).toFixed(1)} s`, "ds-s", "end");
  const gap = Math.min(20, (pen.right - left - keys.reduce((sum, [words]) => sum + 15 + labelWidth(words), 0)) / keys.length);
  let at = left;
  for (const [words, klass] of keys) {
    pen.line(`M${at} ${keyLine - 4}h12`, klass);
    pen.text(at + 15, keyLine, words, "ds-s");
    at += 15 + labelWidth(words) + gap;
  }
  // A line breaks where a fault lies between two readings.
  const through = (points) => points.map(([time, value, since], i) => `${i && since === points[i - 1][2] ? "L" : "M"}${x(Math.max(start, time))} ${y(value)}`).join("");
  return { x, y, through };
}

// The client computes its interval only now and then. In between, the band moves on with the true time.
function paintIntervals(pen, moment) {
  const { trace, frame, now, client, server, asking } = moment;
  const model = intervalModel(trace, frame, client);
  const [intervals, present] = [charted(model.intervals, now), model.present];
  const ends = [...intervals, present].filter(Boolean).flatMap(({ low, high }) => [low, high]);
  const look = ({ misses }) => (misses && !asking ? "ds-time-band is-wrong" : "ds-time-band");
  const trouble = whyNoSample(moment);
  const hasRuler = !moment.calm || pen.isLow;
  const ruler = hasRuler && paintRuler(pen, moment, server.skew ? [server] : [], ends);
  if (present) {
    const { low, high, time } = present;
    const missed = present.misses && !asking;
    const width = low <= high ? `The interval is ${wholeMs(high - low)} ms wide` : "The interval is empty";
    const fact = missed && low <= high ? "The interval misses the true time" : width;
    pen.title(RULER.title, trouble ? [`${fact}. ${trouble}.`, fact] : [fact], missed ? "ds-b ds-danger" : "ds-b");
    if (ruler && low <= high) pen.band(ruler(low), ruler(high), RULER.line, { class: look(present) });
    if (!moment.calm) pen.row(RULER.below, [[ruler(low) - 50, `now: earliest ${wholeMs(now + low)}`], [ruler(high) + 32, `latest ${wholeMs(now + high)}`]]);
    if (!moment.calm) pen.text((pen.left + 44 + pen.right) / 2, pen.isLow ? RULER.caption : pen.height - 4, `last computed at ${wholeMs(time)}`, "ds-s", "middle");
  } else pen.title(RULER.title, [trouble ?? "The client has no interval yet"], "ds-b");
  if (pen.isLow) return;
  const { through } = paintTimeChart(pen, moment, [-50, 50, ...ends], [["true time", "ds-true-time"], ["interval minus true time", "ds-time-bar"]], keyLineOf(moment));
  intervals.forEach((from, i) => {
    const next = intervals[i + 1];
    const end = next?.since === from.since ? next.time : from === present ? now : from.time;
    pen.line(`${through([[from.time, from.low], [end, from.low], [end, from.high], [from.time, from.high]])}z`, `${look(from)} is-past${from.low > from.high ? " is-empty" : ""}`);
  });
  pen.line(`${through([[0, 0]])}H${pen.right}`, "ds-true-time");
}

// A sample allows every offset within half its round-trip delay of its estimate.
function paintEstimates(pen, moment) {
  const { trace, frame, now, client, server, calm } = moment;
  const offsetAt = (event, time) => localClock(trace, event, server.id, time) - localClock(trace, event, client.id, time);
  const isSample = (state) => [state.estimate, state.round_trip, state.average].every(Number.isFinite);
  const allowed = ({ estimate, round_trip: delay }) => [estimate - Math.max(0, delay) / 2, estimate + Math.max(0, delay) / 2];
  const samples = charted(readingsUntil(trace, frame.event, client.id, "deliver"), now).filter(({ state }) => isSample(state));
  const [offset, ahead] = [offsetAt(frame.event, now), localClock(trace, frame.event, client.id, now) - now];
  const ends = client.status !== "crashed" && isSample(client.state) ? allowed(client.state).map((end) => ahead + end) : [];
  const { estimate } = client.state;
  const fact = ends.length ? `Estimate ${wholeMs(estimate)} ms, true offset ${wholeMs(offset)} ms` : whyNoSample(moment);
  const holdsOffset = ({ state }) => Math.abs(state.estimate - offset) <= state.round_trip / 2;
  const sumsUp = calm && !moment.asking && ends.length && samples.length > 1 && samples.every(holdsOffset);
  const summary = sumsUp ? [`All ${samples.length} bars contain the true offset, ${wholeMs(offset)} ms`] : [];
  pen.title(RULER.title, [...summary, fact ?? "The client has no sample yet"], "ds-b");
  const ruler = !calm && paintRuler(pen, moment, [server, client], ends);
  if (ruler && ends.length) {
    const corrected = ruler(ahead + estimate);
    pen.band(ruler(ends[0]), ruler(ends[1]), RULER.line);
    pen.line(`M${ruler(ahead)} ${RULER.line}H${corrected}m0 -5v10`, "ds-time-line");
    pen.row(RULER.below, [[corrected, "clock + estimate, ± half the round trip"]]);
  }
  if (pen.isLow && !calm) return;
  const jumps = skewsUntil(trace, frame.event).filter(({ time }) => time > 0).flatMap(({ event, time }) => [[time, offsetAt(event - 1, time)], [time, offsetAt(event, time)]]);
  const truth = [[0, offsetAt(Math.min(frame.event, trace.eventAt(0)), 0)], ...jumps, [now, offset]];
  const values = [offset - 50, offset + 50, ...truth.map(([, value]) => value), ...samples.flatMap(({ state }) => [state.average, ...allowed(state)])];
  // While a question is open, the longer key might answer it.
  const sample = pen.right > WIDE_CHART && !moment.asking ? "estimate ± half the round trip" : "sample";
  const keys = [["true offset", "ds-true-time"], [sample, "ds-time-bar"], ["average", "ds-time-line"]];
  const { x, y, through } = paintTimeChart(pen, moment, values, keys, keyLineOf(moment));
  for (const { time, state } of samples) {
    pen.line(through(allowed(state).map((end) => [time, end])), "ds-time-bar");
    pen.shape("circle", { cx: x(time), cy: y(state.estimate), r: 2.5, class: "ds-time-pin" });
  }
  pen.line(through(truth), "ds-true-time");
  pen.line(through(samples.map(({ time, state, since }) => [time, state.average, since])), "ds-time-line");
}

// What the two clocks had counted each time that the client looked.
function paintTimeout(pen, moment) {
  const { trace, frame, now, client, calm } = moment;
  const looks = charted(readingsUntil(trace, frame.event, client.id, "look"), now);
  const doing = client.state.waiting === false ? `The client stopped waiting after ${wholeMs(client.state.monotonic)} ms` : "The client is waiting for a reply";
  pen.title(RULER.title, [client.status === "up" ? doing : whyNoSample(moment)], "ds-b");
  if (!calm) paintRuler(pen, moment, [client], []);
  if (!calm && client.status !== "crashed" && looks.length) pen.row(RULER.below, [[0, `elapsed: wall ${wholeMs(client.state.wall)}, monotonic ${wholeMs(client.state.monotonic)}`]]);
  if (pen.isLow && !calm) return;
  const origin = now > CHARTED_MS ? [] : [[0, 0, -1]];
  const monotonic = [...origin, ...looks.map(({ time, state, since }) => [time, state.monotonic, since])];
  const wall = [...origin, ...looks.flatMap((look, i) => wallCounts(trace, look, looks[i - 1]?.event ?? trace.eventAt(Math.max(0, now - CHARTED_MS) * 1000)).map((point) => [...point, look.since]))];
  const values = [0, WAITER_TIMEOUT, ...[...wall, ...monotonic].map(([, value]) => value)];
  const { x, y, through } = paintTimeChart(pen, moment, values, [["wall clock", "ds-time-line"], ["monotonic clock", "ds-time-bar"], ["timeout", "ds-time-limit"]], keyLineOf(moment));
  pen.line(`${through([[0, WAITER_TIMEOUT]])}H${pen.right}`, "ds-time-limit");
  pen.line(through(monotonic), "ds-time-bar");
  pen.line(through(wall), "ds-time-line");
  for (const { time, state } of looks) pen.shape("circle", { cx: x(time), cy: y(state.wall), r: 2.5, class: "ds-time-pin" });
}
