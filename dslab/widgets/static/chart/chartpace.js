// The pace of a chart: play lingers until a sentence is read, as in a lab, and hurries while nothing moves.

import { leadingCount } from "../time/pace.js";
import { LISTED, readingMs } from "../time/story.js";

/** @typedef {{at: number, headline: string, reason: string, chips: object[]}} ChartCaption */
/**
 * @typedef {object} PacedChart see `Drawing` in view/charts/drawing.py
 * @property {number} until
 * @property {number} seconds
 * @property {boolean} counts_steps
 * @property {ChartCaption[]} [captions]
 * @property {object[]} [playheads]
 * @property {string} [svg]
 */
/** @typedef {{to: number, speed: number}} Leg up to the time `to`, the clock gains `speed` in each real ms */

/**
 * What remains of a caption without its numbers and values. Names such as b1 remain.
 * @param {ChartCaption} caption
 */
function captionPattern({ headline, reason, chips }) {
  return JSON.stringify([headline, reason, chips]).replace(/`[^`]*`|\b\d+\b/g, "");
}

/**
 * How long a caption stays the heading. One that repeats a listed one is routine, and can be read in the list.
 * @param {PacedChart} chart
 * @param {number} index
 */
function captionMs({ captions, counts_steps }, index) {
  const caption = captions[index];
  const listed = counts_steps ? [] : captions.slice(Math.max(0, index - LISTED), index);
  if (listed.map(captionPattern).includes(captionPattern(caption))) return readingMs(caption.headline) / LISTED;
  return readingMs(`${caption.headline} ${caption.reason}`);
}

/**
 * The speed of a chart that neither lingers nor hurries.
 * @param {PacedChart} chart
 */
export const evenSpeed = ({ until, seconds }) => until / (seconds * 1000);

/**
 * One leg for each caption, in order of time.
 * @param {PacedChart} chart
 * @param {number} [readUntil] the captions up to this time have been read
 * @returns {Leg[]}
 */
export function chartLegs(chart, readUntil = -1) {
  const { captions, until } = chart;
  if (!captions) return [{ to: until, speed: evenSpeed(chart) }];
  const moves = chart.playheads.length > 0 || chart.svg.includes(' data-move="');
  return captions.flatMap(({ at }, index) => {
    const next = captions[index + 1];
    const from = index ? at : 0;
    const to = next?.at ?? until;
    if (to <= from) return [];
    const reading = (to - from) / captionMs(chart, index);
    const free = moves ? evenSpeed(chart) : Math.max(evenSpeed(chart), reading);
    const lingers = next && at > readUntil; // the last caption stays when play ends
    return [{ to, speed: lingers ? Math.min(free, reading) : free }];
  });
}

/**
 * The chart's time after a frame. No frame goes past the beginning of a caption.
 * @param {Leg[]} legs
 * @param {number} time
 * @param {number} frameMs
 */
export function timeAfterFrame(legs, time, frameMs) {
  const leg = legs[leadingCount(legs, ({ to }) => to <= time)];
  return leg ? Math.min(leg.to, time + leg.speed * frameMs) : time;
}
