// Which sentences of a run's story are in sight at the cursor, and how long they take to read.

import { plainText } from "../shared/format.js";
import { violationsOf } from "./moments.js";
import { leadingCount, plainMsAt } from "./pace.js";
/** @import { Store } from "../shared/context.js" */

/** @typedef {{event: number, headline: string, reason: string, major: boolean, rank?: number, goal?: boolean, isVerdict?: boolean}} Turn */
/** @typedef {{turns: Turn[], situations: [number, string][]}} Story */
/**
 * @typedef {object} Sight how far the story has been told at a cursor
 * @property {Store["cursor"]} cursor
 * @property {number} told how many turns have been shown; the last of them is the heading
 * @property {boolean} showsSituation whether the situation lasts long enough to be shown during play
 */

/** How many turning points stay in sight beside the heading. */
export const LISTED = 3;
export const SHORTEST_READING_MS = 1500;
const WORD_MS = 1000 / 3;
const AFTERMATH_US = 250_000; // long enough for the replies that a violation brings about

/**
 * Whether a lab shows a story. A guide and the site's first page have sentences of their own.
 * @param {Store} store
 */
export const showsStory = (store) => Boolean(store.branch.story) && !store.guided;

/** @param {string} text */
export const readingMs = (text) => Math.max(SHORTEST_READING_MS, plainText(text).trim().split(/\s+/).length * WORD_MS);

/**
 * How long a turn takes to read as the heading. An open prediction shows only its event's headline.
 * @param {Store} store
 * @param {Turn} turn
 */
export function headingMs({ asking, trace }, { event, headline, reason }) {
  return readingMs(asking ? trace.says(event)?.[0] : `${headline} ${reason}`);
}

/**
 * Whether the list is not enough for a turn.
 * @param {Turn} turn
 */
export const needsHeading = ({ major, reason }) => major || reason !== "";

/**
 * Whether an event breaks a property.
 * @param {Store["branch"]} branch
 * @param {number} [event]
 */
export const isFailure = (branch, event) => violationsOf(branch).some((verdict) => verdict.event === event);

/**
 * Whether the picture shows a violation: its event, or at rest its aftermath, before any further fault or repair.
 * @param {Store} store
 * @param {{event: number, time_us: number}} verdict
 */
export function isPresentFailure({ branch, cursor, playing }, { event, time_us }) {
  if (event >= cursor.event) return event === cursor.event;
  const isSince = (/** @type {number} */ us) => time_us < us && us <= cursor.time_us;
  const hasMovedOn = branch.actions?.some((action) => action.do !== "request" && isSince(1000 * action.at));
  return !playing && !hasMovedOn && cursor.time_us - time_us <= AFTERMATH_US;
}

/**
 * How many turns have happened up to an event, and with it.
 * @param {Story} story
 * @param {number} event
 */
export const turnsUntil = ({ turns }, event) => leadingCount(turns, (turn) => turn.event <= event);

/**
 * The index of the situation that holds after an event, or -1.
 * @param {Story} story
 * @param {number} event
 */
export const situationIndex = ({ situations }, event) => leadingCount(situations, ([from]) => from <= event) - 1;

/**
 * How long a situation lasts if play neither lingers nor hurries.
 * @param {Store} store
 * @param {number} index
 */
export function situationLastsMs({ branch, trace, autoSpeed: auto, speed }, index) {
  const [from, to] = branch.story.situations.slice(index, index + 2).map(([event]) => trace.time(event));
  if (to === undefined) return Infinity;
  return auto ? plainMsAt(trace, to) - plainMsAt(trace, from) : (to - from) / speed / 1000;
}

/**
 * Whether a situation can be read although play does not wait for it.
 * @param {Store} store
 * @param {number} index
 */
export function isLastingSituation(store, index) {
  const text = store.branch.story.situations[index]?.[1];
  return Boolean(text) && !store.asking && situationLastsMs(store, index) >= readingMs(text);
}

/**
 * What play has left in sight, if it has brought the cursor here (see reading.js). Otherwise the cursor alone decides.
 * @param {Store} store
 * @returns {Sight}
 */
export function sightAt(store) {
  const {
    branch: { story },
    cursor,
    sight,
  } = store;
  const told = turnsUntil(story, cursor.event);
  const isHere = sight && ["branch", "event", "time_us"].every((name) => sight.cursor[name] === cursor[name]);
  if (isHere && sight.told <= told) return sight;
  const showsSituation = !store.playing || isLastingSituation(store, situationIndex(story, cursor.event));
  return { cursor, told, showsSituation };
}

/**
 * The story at the cursor, or null if the run has none. The list is oldest first, and the heading follows it.
 * @param {Store} store
 * @returns {{heading: Turn | null, list: Turn[], situation: string} | null}
 */
export function storyAt(store) {
  const { story } = store.branch;
  if (!story) return null;
  const sight = sightAt(store);
  const recent = story.turns.slice(Math.max(0, sight.told - LISTED - 1), sight.told);
  const [since, situation = ""] = story.situations[situationIndex(story, store.cursor.event)] ?? [];
  const heading = recent.at(-1) ?? null;
  // The red sentence says how things stand at a failure.
  const isToldInRed = violationsOf(store.branch).some(({ event }) => since <= event && event <= store.cursor.event);
  const showsSituation = !isToldInRed && (!store.playing || sight.showsSituation);
  return {
    heading,
    list: recent.slice(0, -1),
    situation: showsSituation && !store.asking ? situation : "",
  };
}
