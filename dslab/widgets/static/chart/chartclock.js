// The time of a chart, in ms or in steps: playing, stepping and seeking. None of it needs Python.
import { clockText, h, setAttrs } from "../shared/format.js";
import { onePlays, watchVisible } from "../shared/host.js";
import { showPlaying } from "../time/playbuttons.js";
import { createScrubber, scrubberButtons, scrubberItems } from "../time/scrubber.js";
import { chartMarks, chartMoments } from "./chartmoments.js";
import { chartLegs, evenSpeed, timeAfterFrame } from "./chartpace.js";
import { clamped } from "./chartscale.js";

const LONGEST_FRAME_MS = 250;      // a page that was held up goes on where it was
const LONGEST_LEG_MS = 4000;      // from one press of a remote to the moment at which it stops
export const CHART_ARROWS = { ArrowLeft: "stepback", ArrowRight: "step" };

/** `moved` is called whenever the time has changed. */
export function createChartClock(root, first, moved) {
  const doc = root.ownerDocument;
  const win = doc.defaultView;
  const reduced = () => win.matchMedia?.("(prefers-reduced-motion: reduce)").matches;
  let chart = first;
  let now = chart.live && !chart.asking ? chart.until : chart.at;
  let marks = [];
  let frame = 0;
  let legs = [];
  let goal = null;      // where the remote has sent it
  const actions = {
    play: () => (frame ? seek(now) : play()),
    stepback: () => seek(chart.stops.findLast((stop) => stop < now) ?? 0),
    step: () => seek(chart.stops.find((stop) => stop > now) ?? chart.until),
    start: () => seek(0),
    end: () => seek(chart.until),
  };
  const buttons = scrubberButtons(doc, actions);
  const bar = h(doc, "div", { class: "ds-bar", role: "group", "aria-label": "Time controls" }, Object.values(buttons));
  const scrubber = createScrubber(doc, seek);
  scrubber.slider.classList.add("ds-chart-track");      // a proof reads the chart's time from it
  const alone = onePlays(root, () => seek(now));
  const sight = watchVisible(root, () => {});

  function show() {
    showPlaying(buttons.play, Boolean(frame), now > 0 && now >= chart.until);
    setAttrs(root, { "data-playing": String(Boolean(frame)) });
    scrubber.update({
      now, until: chart.until, inSteps: chart.counts_steps, live: chart.live,
      clock: chart.counts_steps ? [String(now), ` of ${chart.until}`] : [clockText(now * 1000), " s"],
      ends: chart.counts_steps ? ["", ""] : ["0 s", `${Number((chart.until / 1000).toFixed(2))} s`],
      marks: chart.predict ? marks.filter(({ at }) => at <= now) : marks,      // one that lies ahead would tell the outcome
    });
    bar.hidden = scrubber.el.hidden = !chart.until && !chart.live;
    moved();
  }

  function stop() {
    if (frame) win.cancelAnimationFrame(frame);
    [frame, goal] = [0, null];
  }

  function seek(to) {
    stop();
    if (chart.until) now = to > chart.until - 0.001 ? chart.until : Math.max(0, chart.counts_steps ? Math.floor(to) : to);
    show();
  }

  function latestStop(time) {
    return Math.max(chart.stops.findLast((each) => each <= time), legs.findLast(({ to }) => to <= time)?.to ?? 0);
  }

  function play() {
    if (!chart.until || frame) return;
    const replays = now >= chart.until;
    if (replays) now = 0;
    legs = chartLegs(chart, replays ? -1 : now);      // what was in sight before play counts as read
    let [exact, last] = [now, win.performance.now()];
    const remoteSpeed = Math.max(evenSpeed(chart), (goal - now) / LONGEST_LEG_MS);      // a lecturer sets the pace
    function tick(time) {
      const frameMs = clamped(time - last, 0, LONGEST_FRAME_MS);
      exact = goal === null ? timeAfterFrame(legs, exact, frameMs) : exact + frameMs * remoteSpeed;
      last = time;
      if (goal !== null && exact >= goal) return seek(goal);
      if (exact >= chart.until || !sight.seen()) return seek(exact);
      now = reduced() || chart.counts_steps ? Math.max(now, latestStop(exact)) : exact;
      frame = win.requestAnimationFrame(tick);
      return show();
    }
    alone.announce();
    frame = win.requestAnimationFrame(tick);
    show();
  }

  /** The remote: plays on to the next main moment, or goes back to the last one. Returns whether there is one. */
  function turn(way) {
    const moments = [0, ...chartMoments(chart)];
    const to = way > 0 ? goal ?? moments.find((at) => at > now) : moments.findLast((at) => at < now || (frame && at === now));
    if (!chart.until || to === undefined) return false;
    const jumps = way < 0 || frame || reduced();
    seek(jumps ? to : now + Number(chart.counts_steps));
    if (!jumps && now < to) {
      goal = to;
      play();
    }
    return true;
  }

  /** A clock at the end of a run stays at the end, and any other stays where it is. */
  function draw(given) {
    const answered = chart.asking && !given.asking;
    if (given.asking) now = given.at;
    else if (answered) now = Math.min(now, given.until);
    else if (!chart.until) now = given.live ? given.until : given.at;
    else if (now > given.until || now >= chart.until) now = given.until;
    chart = given;
    marks = chartMarks(chart);
    if (frame) legs = chartLegs(chart);
    if (answered && now < chart.until && !reduced()) play();
    show();
  }

  return {
    bar, timeline: scrubber.el, track: scrubber.slider, items: () => (chart.until ? scrubberItems(actions) : []),
    actions, seek, turn, draw, now: () => now, isPlaying: () => Boolean(frame), playButton: buttons.play,
    destroy() {
      stop();
      alone.destroy();
      sight.destroy();
    },
  };
}
