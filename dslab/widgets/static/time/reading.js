// Follows a reader through a story while it plays: what is in sight, and how long play must wait until it is read.
//
// Turns are told in order, and the newest is the heading. Play slows down so that a turn happens only when there is room
// for it. Turns that are too close for that are told one after the other. A minor turn may be told a little late.

import { plainMsAt } from "./pace.js";
import {
  LISTED,
  headingMs,
  isFailure,
  isLastingSituation,
  needsHeading,
  readingMs,
  sightAt,
  situationIndex,
  situationLastsMs,
  turnsUntil,
} from "./story.js";
/** @import { Store } from "../shared/context.js" */
/** @import { Turn } from "./story.js" */

/** @typedef {{us: number, ms: number}} Wait play should take at least `ms` to reach the simulated time `us` */

/** Play is never slower than this, so the picture keeps moving. */
export const CRAWL_SPEED = 1 / 1500;
const LATEST_HEADING_US = 10_000; // how far the picture may run ahead of a turn that waits to be shown
const MINOR_DELAY_MS = 1000; // how late a minor turn may be told, to save a wait or a heading that only flashes up
const LONGEST_BACKLOG = 8; // of more turns than this, a simulated run leaves the oldest unread
const SPARE_MS = 50; // a sentence appears and goes only with a frame
const LASTING_SHARE = 0.4; // play waits for a situation that lasts this share of its reading time anyway

/**
 * Whether an event changes an attribute that an earlier event has changed.
 * @param {Store["trace"]} trace
 * @param {number} event
 * @param {number} earlier
 */
function overwrites(trace, event, earlier) {
  if (trace.node(event) !== trace.node(earlier)) return false;
  const names = trace.statePatch(earlier).map(([name]) => name);
  return trace.statePatch(event).some(([name]) => name[0] !== "@" && names.includes(name));
}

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
  const isObserved = Boolean(store.trace.spec?.live);
  const headlinesReadAt = new Map();
  const situationsRead = new Set();
  let { told, showsSituation } = sightAt(store);
  let situation = situationIndex(story(), store.cursor.event);
  let [now, headingReadAt, situationReadAt] = [0, 0, 0];
  let caughtUpAt = 0; // when no turn was waiting
  let actTold = null; // an act's first effect comes at once, so its heading does not hold up the next
  if (turnsUntil(story(), readEvent) < told) {
    actTold = isObserved ? null : told;
    show(told - 1);
  }
  if (story().situations[situation]?.[0] > readEvent) situation = -1;

  /** @param {Turn} turn */
  function stayMs(turn) {
    return needsHeading(turn) ? SPARE_MS + headingMs(store, turn) : 0;
  }

  /**
   * How long it takes until the headings before a turn are read, and the line that it pushes out of the list.
   * @param {number} index
   */
  function waitMs(index) {
    const before = story().turns.slice(told, Math.min(index, told + LONGEST_BACKLOG));
    const headingsMs = before.reduce((sum, turn) => sum + stayMs(turn), Math.max(0, headingReadAt - now));
    return Math.max(headingsMs, (headlinesReadAt.get(index - LISTED - 1) ?? 0) - now);
  }

  /** @param {number} index */
  function show(index) {
    const turn = story().turns[index];
    headlinesReadAt.set(index, now + SPARE_MS + readingMs(turn.headline));
    headingReadAt = now + stayMs(turn);
    told = index + 1;
  }

  /** @param {number} index */
  function mayBeLate(index) {
    return index < told + LISTED && !needsHeading(story().turns[index]) && !outdatesHeading(index);
  }

  /** Whether the next heading is so near that the minor turns before it can go straight into the list. */
  function awaitsHeading() {
    const { trace, cursor, asking } = store;
    let index = told;
    while (index < story().turns.length && mayBeLate(index)) index++;
    if (asking || index < happened() || index === story().turns.length) return false;
    const dueAt = now + plainMsAt(trace, turnUs(index)) - plainMsAt(trace, cursor.time_us);
    return dueAt < caughtUpAt + MINOR_DELAY_MS;
  }

  function moveTurns() {
    const count = happened();
    if (!isObserved) told = Math.max(told, count - LONGEST_BACKLOG);
    while (told < count && (told === actTold || (waitMs(told) <= 0 && !awaitsHeading()))) show(told);
    if (told === count) caughtUpAt = now;
  }

  /**
   * Whether a turn is a failure, or overwrites what the heading or one that waits tells.
   * @param {number} index
   */
  function outdatesHeading(index) {
    const { event } = story().turns[index];
    const unread = story().turns.slice(Math.max(0, told - 1, index - LONGEST_BACKLOG), index);
    const outdates = unread.some((turn) => needsHeading(turn) && overwrites(store.trace, event, turn.event));
    return outdates || isFailure(store.branch, event);
  }

  /** The first turn's event that has come too early, since it outdates an unread heading. Observed ones all wait. */
  function earlyEvent() {
    for (let index = told, count = happened(); index < count; index++) {
      if (isObserved && waitMs(index) > 0) return store.trace.eventAt(turnUs(index) - 1) + 1;
      if (index !== actTold && waitMs(index) > 0 && outdatesHeading(index)) return story().turns[index].event;
    }
    return undefined;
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
    const last = turnsUntil(story(), end) - 1;
    const lingersMs = last < told ? 0 : waitMs(last);
    if (situationsRead.has(text)) return lingersMs >= ms || isLastingSituation(store, situation);
    return Math.max(situationLastsMs(store, situation), lingersMs) >= LASTING_SHARE * ms;
  }

  function moveSituation() {
    const index = store.asking ? -1 : situationIndex(story(), store.cursor.event);
    if (index === situation) return;
    situation = index;
    const text = story().situations[index]?.[1];
    showsSituation = Boolean(text) && !isFailure(store.branch, story().situations[index][0]) && situationLasts(text);
    if (showsSituation) situationsRead.add(text);
    situationReadAt = showsSituation ? now + SPARE_MS + readingMs(text) : 0;
  }

  /**
   * Lets real time pass, and catches up with the cursor. Returns whether another turn is the heading.
   * @param {number} ms
   */
  function pass(ms) {
    const before = store.sight;
    now += ms;
    moveTurns();
    moveSituation();
    store.sight = { cursor: store.cursor, told, showsSituation };
    return told !== before?.told;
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
    const found = [];
    for (let index = told; index < known; index++) {
      const delayMs = index >= count && mayBeLate(index) ? MINOR_DELAY_MS : 0;
      found.push({ us: dueUs(index), ms: waitMs(index) - delayMs });
      if (index >= count && !delayMs) break;
    }
    const end = story().situations[situation + 1];
    if (end) found.push({ us: store.trace.time(end[0]), ms: situationReadAt - now });
    return found.filter(({ ms }) => ms > 0);
  }

  pass(0);
  return { pass, waits, earlyEvent, isBehind: () => told < happened() };
}
