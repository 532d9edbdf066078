// Follows a reader through a story while it plays: what is in sight, and how long play must wait until it is read.
//
// A turn enters the list when it happens, unless that would push out an unread one. The heading goes through the turns
// that need it, in order. So turns of one instant are listed at once, and then explained one after the other.

import { plainMsAt } from "./pace.js";
import {
  LISTED,
  SHORTEST_READING_MS,
  headingMs,
  isLastingSituation,
  needsHeading,
  readingMs,
  sightAt,
  situationIndex,
  situationLastsMs,
  turnsUntil,
} from "./story.js";
/** @import { Store } from "../shared/context.js" */

/** @typedef {{us: number, ms: number}} Wait play should take at least `ms` to reach the simulated time `us` */

/** Play is never slower than this, so the picture keeps moving. */
export const CRAWL_SPEED = 1 / 1500;
const LATEST_HEADING_US = 10_000; // how far the picture may run ahead of a turn that waits to be shown
const LONGEST_BACKLOG = 8; // of more turns than this, the oldest are left unread
const SPARE_MS = 50; // a sentence appears and goes only with a frame
const LASTING_SHARE = 0.4; // play waits for a situation that lasts this share of its reading time anyway

/**
 * Begins with what is in sight at the cursor, which counts as read. It keeps `store.sight` up to date.
 * @param {Store} store
 * @param {number} [readEvent] turns after this event are new, since an act has just made them
 */
export function createReading(store, readEvent = store.cursor.event) {
  const story = () => store.branch.story; // a longer run brings a new one, which begins like the old
  /** @param {number} index */
  const turnUs = (index) => store.trace.time(story().turns[index].event);
  const happened = () => turnsUntil(story(), store.cursor.event);
  const headlinesReadAt = new Map();
  const situationsRead = new Set();
  let { told, heading, showsSituation } = sightAt(store);
  let situation = situationIndex(story(), store.cursor.event);
  let [now, headingReadAt, situationReadAt] = [0, 0, 0];
  if (turnsUntil(story(), readEvent) < told) {
    told = turnsUntil(story(), readEvent);
    showHeading(told);
  }
  if (story().situations[situation]?.[0] > readEvent) situation = -1;

  /** The next few turns after the heading that need it, as indices below `end`. */
  function comingHeadings(end = story().turns.length) {
    const turns = story().turns.slice(heading + 1, Math.min(end, told + LONGEST_BACKLOG));
    return turns.flatMap((turn, i) => (needsHeading(turn) ? [heading + 1 + i] : []));
  }

  /**
   * How long it takes until the heading is free for a turn.
   * @param {number} index
   */
  function headingWaitMs(index) {
    const before = comingHeadings(index).map((i) => headingMs(store, story().turns[i]));
    return before.reduce((sum, ms) => sum + ms, Math.max(0, headingReadAt - now));
  }

  /**
   * How long it takes until the headline that a turn pushes out of the list is read.
   * @param {number} index
   */
  function listWaitMs(index) {
    const pushedOut = index - LISTED - (heading >= index - LISTED ? 1 : 0);
    return (headlinesReadAt.get(pushedOut) ?? 0) - now;
  }

  /** @param {number} index */
  function showHeading(index) {
    const turn = story().turns[index];
    heading = index;
    headingReadAt = now + SPARE_MS + (needsHeading(turn) ? headingMs(store, turn) : SHORTEST_READING_MS);
  }

  function moveList() {
    const count = happened();
    for (told = Math.max(told, count - LONGEST_BACKLOG); told < count && listWaitMs(told) <= 0; told++) {
      headlinesReadAt.set(told, now + SPARE_MS + readingMs(story().turns[told].headline));
    }
  }

  /** Whether a minor turn can be the heading for a while, without holding up one that needs it. */
  function hasRoomForMinor() {
    const [next] = comingHeadings();
    if (store.asking || next === undefined || heading < 0) return true;
    return plainMsAt(store.trace, turnUs(next)) - plainMsAt(store.trace, store.cursor.time_us) >= SHORTEST_READING_MS;
  }

  function moveHeading() {
    if (now < headingReadAt || heading === told - 1) return;
    const waiting = comingHeadings(told).slice(-LONGEST_BACKLOG);
    if (waiting.length) showHeading(waiting.find((index) => story().turns[index].reason) ?? waiting.at(-1));
    else if (hasRoomForMinor()) showHeading(told - 1);
  }

  /**
   * Whether the situation is worth waiting for. One that recurs must last by itself.
   * @param {string} text
   */
  function situationLasts(text) {
    const ms = readingMs(text);
    const end = story().situations[situation + 1]?.[0];
    if (end === undefined) return true;
    if (store.trace.time(end) - store.cursor.time_us < 2 * CRAWL_SPEED * ms * 1000) return false;
    const last = comingHeadings(turnsUntil(story(), end)).at(-1);
    const lingersMs = last === undefined ? 0 : headingWaitMs(last);
    if (situationsRead.has(text)) return lingersMs >= ms || isLastingSituation(store, situation);
    return Math.max(situationLastsMs(store, situation), lingersMs) >= LASTING_SHARE * ms;
  }

  function moveSituation() {
    const index = store.asking ? -1 : situationIndex(story(), store.cursor.event);
    if (index === situation) return;
    situation = index;
    const text = story().situations[index]?.[1];
    showsSituation = Boolean(text) && situationLasts(text);
    if (showsSituation) situationsRead.add(text);
    situationReadAt = showsSituation ? now + SPARE_MS + readingMs(text) : 0;
  }

  /**
   * Lets real time pass, and catches up with the cursor. Returns whether the heading or the list has changed.
   * @param {number} ms
   */
  function pass(ms) {
    const before = store.sight;
    now += ms;
    moveList();
    moveHeading();
    moveSituation();
    store.sight = { cursor: store.cursor, told, heading, showsSituation };
    return told !== before?.told || heading !== before.heading;
  }

  /**
   * What play has to wait for. While a prediction is open, that is only what has happened.
   * @returns {Wait[]}
   */
  function waits() {
    const count = happened();
    const known = store.asking ? count : story().turns.length;
    /** @param {number} index */
    const dueUs = (index) => turnUs(index) + (index < count ? LATEST_HEADING_US : 0);
    const headings = comingHeadings(known);
    const next = [headings[0], headings.find((index) => index >= count)].filter((index) => index !== undefined);
    const found = next.map((index) => ({ us: dueUs(index), ms: headingWaitMs(index) }));
    for (let index = told; index < Math.min(known, told + LISTED); index++) {
      found.push({ us: dueUs(index), ms: listWaitMs(index) });
    }
    const end = story().situations[situation + 1];
    if (end) found.push({ us: store.trace.time(end[0]), ms: situationReadAt - now });
    return found.filter(({ ms }) => ms > 0);
  }

  pass(0);
  return { pass, waits, isBehind: () => told < happened() || comingHeadings(told).length > 0 };
}
