// The speed "auto" of a run with a story: the plain pace of pace.js, slower while one reads and faster through routine.

import { BRAKING_US, MESSAGE_SPEED, ROUTINE_SPEED, brakingSpeed, latestNewsUs, plainMsAt, plainUsAt } from "./pace.js";
import { CRAWL_SPEED, createReading } from "./reading.js";
import {
  headingMs,
  isLastingSituation,
  readingMs,
  showsStory,
  sightAt,
  situationIndex,
  storyAt,
  turnsUntil,
} from "./story.js";
/** @import { Store } from "../shared/context.js" */
/** @import { Wait } from "./reading.js" */
/** @import { Turn } from "./story.js" */

const LEAD_MS = 1000; // the way to a turn is not hurried: a message and its reply can be seen
const HURRY_DOUBLES_MS = 1500;
const BLIND_DOUBLES_MS = 3000; // slower, since a turn may come at any time
const EASING_DOUBLES_MS = 40; // the speed doubles or halves at most this often
const SLICE_MS = 10; // a longer frame is played in slices
const QUIET_GROWTH_US = 500_000; // see blindSpeed
const RUN_OUT_US = 3_000_000; // see routineLimit
const ROUTINE_STEP_US = 200_000; // in reduced motion, after the story's last sentence

/**
 * Paces forward play, and tells the story meanwhile.
 * @param {Store} store
 */
export function createStoryPace(store) {
  let reading = null;
  let speed = null;
  let routineMs = 0; // since the latest turn
  let firstEndUs = null; // where the run ended before play made it longer

  const applies = () => showsStory(store) && store.autoSpeed && store.playing > 0;

  /**
   * Begins anew at the cursor. Turns after `readEvent`, if that is given, are unread.
   * @param {number} [readEvent]
   */
  function begin(readEvent = undefined) {
    store.sight = null;
    reading = applies() ? createReading(store, readEvent) : null;
  }

  const isCurrent = () => reading !== null && applies() && sightAt(store) === store.sight;

  /**
   * Goes on after a pause, in which the reader could read, or after an act.
   * @param {number} pausedMs
   * @param {number} [eventBeforeAct]
   */
  function resume(pausedMs, eventBeforeAct) {
    [speed, routineMs] = [null, 0];
    if (isCurrent()) reading.pass(pausedMs);
    else begin(eventBeforeAct);
  }

  /**
   * The fastest speed for routine, from which play can still brake for the next turn and the next situation.
   * @param {number} us
   * @param {Turn} [next]
   */
  function routineLimit(us, next) {
    const { trace, branch } = store;
    firstEndUs ??= branch.until_us ?? trace.endUs;
    // Python computes more as play nears the end. Hurrying beyond it would make the run long, and each act slow.
    const limit = next
      ? (leadStartUs(trace.time(next.event), LEAD_MS) - us) / BRAKING_US
      : ROUTINE_SPEED + Math.max(0, firstEndUs - us) / RUN_OUT_US;
    const coming = branch.story.situations[situationIndex(branch.story, store.cursor.event) + 1];
    return coming?.[1] ? Math.min(limit, ROUTINE_SPEED + (trace.time(coming[0]) - us) / BRAKING_US) : limit;
  }

  /**
   * @param {number} us
   * @param {number} leadMs
   */
  const leadStartUs = (us, leadMs) => plainUsAt(store.trace, plainMsAt(store.trace, us) - leadMs);
  /** @param {number} doublesMs */
  const hurrySpeed = (doublesMs) => MESSAGE_SPEED * 2 ** (routineMs / doublesMs);

  /**
   * The plain pace, stretched evenly where it would come too early. Only time to spare is hurried through.
   * @param {number} us
   * @param {Wait[]} waits
   * @param {Turn} [next]
   */
  function plannedSpeed(us, waits, next) {
    const { trace } = store;
    let hurry = Math.min(hurrySpeed(HURRY_DOUBLES_MS), routineLimit(us, next));
    let share = 1;
    for (const wait of waits) {
      share = Math.min(share, (plainMsAt(trace, wait.us) - plainMsAt(trace, us)) / wait.ms);
      const spareUs = 1000 * Math.max(0, wait.ms - LEAD_MS) + BRAKING_US;
      hurry = Math.min(hurry, (leadStartUs(wait.us, Math.min(wait.ms, LEAD_MS)) - us) / spareUs);
    }
    return Math.max(brakingSpeed(trace, us, share), share < 1 ? 0 : hurry);
  }

  /**
   * A speed that depends only on the past, and so gives no hint. It grows with the time since the latest news.
   * @param {number} us
   * @param {Wait[]} waits
   */
  function blindSpeed(us, waits) {
    const quiet = (us - latestNewsUs(store.trace, us)) / QUIET_GROWTH_US;
    const free = Math.max(hurrySpeed(BLIND_DOUBLES_MS), quiet);
    return Math.min(free, ...waits.map((wait) => (wait.us - us) / (wait.ms * 1000)));
  }

  /**
   * The mean speed of the next frame.
   * @param {number} frameMs
   */
  function speedFor(frameMs) {
    if (!isCurrent()) begin();
    const {
      branch: { story },
      trace,
      cursor,
    } = store;
    const next = story.turns[turnsUntil(story, cursor.event)];
    const nextUs = next ? trace.time(next.event) : Infinity;
    const waits = reading.waits();
    let us = cursor.time_us;
    for (let spent = 0; spent < frameMs; spent += SLICE_MS) {
      const ms = Math.min(SLICE_MS, frameMs - spent);
      const left = waits.map((wait) => ({ us: wait.us, ms: wait.ms - spent })).filter((wait) => wait.ms > 0);
      const wanted = Math.max(CRAWL_SPEED, store.asking ? blindSpeed(us, left) : plannedSpeed(us, left, next));
      const change = 2 ** (ms / EASING_DOUBLES_MS);
      speed = speed === null ? wanted : Math.max(speed / change, Math.min(speed * change, wanted));
      if (store.asking) speed = Math.min(speed, wanted); // it could not brake beforehand
      us += speed * ms * 1000;
      routineMs += ms;
      if (us >= nextUs) {
        // however fast play has come, it does not overshoot a turn
        [speed, routineMs] = [Math.min(speed, MESSAGE_SPEED), 0];
        us = nextUs + speed * (frameMs - spent) * 1000;
        break;
      }
    }
    return frameMs > 0 ? (us - cursor.time_us) / (frameMs * 1000) : 0;
  }

  return {
    applies,
    resume,
    speedFor,
    /** Tells the story up to the cursor after a frame. Returns whether other turns are in sight now. */
    tell: (frameMs) => reading.pass(frameMs),
    /** The first event up to the cursor that has to wait for the reader, or undefined. */
    earlyEvent: () => reading.earlyEvent(),
    /** Whether a turn that has happened still waits to be shown. */
    isBehind: () => reading.isBehind(),
  };
}

/**
 * How long the turns between the cursor and a later time take to read.
 * @param {Store} store
 * @param {number} us
 */
export function readingMsUntil(store, us) {
  const {
    branch: { story },
    trace,
    cursor,
  } = store;
  const turns = story.turns.slice(turnsUntil(story, cursor.event), turnsUntil(story, trace.eventAt(us - 1)));
  return turns.reduce((sum, turn) => sum + headingMs(store, turn), 0);
}

/**
 * The event to which play steps in reduced motion: the next turn or lasting situation, or the turn before.
 * @param {Store} store
 * @param {number} way
 */
export function nextStoryEvent(store, way) {
  const {
    branch: { story },
    trace,
    cursor,
  } = store;
  if (way < 0) return story.turns[turnsUntil(story, cursor.event - 1) - 1]?.event ?? Math.min(0, cursor.event - 1);
  const turn = story.turns[turnsUntil(story, cursor.event)]?.event;
  for (let i = situationIndex(story, cursor.event) + 1; story.situations[i]?.[0] < (turn ?? trace.n); i++) {
    if (isLastingSituation(store, i)) return story.situations[i][0];
  }
  return turn ?? Math.max(cursor.event + 1, trace.eventAt(cursor.time_us + ROUTINE_STEP_US));
}

/**
 * How long the sentences that the cursor's event has brought take to read.
 * @param {Store} store
 */
export function stepReadingMs(store) {
  const {
    branch: { story },
    cursor,
  } = store;
  const { heading, situation } = storyAt(store);
  const isNew = situation && story.situations[situationIndex(story, cursor.event)][0] === cursor.event;
  return Math.max(heading?.event === cursor.event ? headingMs(store, heading) : 0, isNew ? readingMs(situation) : 0);
}
