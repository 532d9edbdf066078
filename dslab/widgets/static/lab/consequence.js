// Decides whether an act plays its consequence. The clock stands until the act is seen, then goes to its first effect.

import { turnsUntil } from "../time/story.js";
/** @import { Settings, Store } from "../shared/context.js" */

const ACT_SEEN_MS = 600; // as long as the islands slide after a cut
const EFFECT_SEEN_MS = 920; // within a second, also if frames are slow

/**
 * The time of the first event after the cursor that has a sentence or loses a message, or null.
 * @param {Store} store
 */
function firstEffectUs({ branch: { story }, trace, cursor }) {
  const turn = story?.turns[turnsUntil(story, cursor.event)];
  for (let event = cursor.event + 1; event < trace.n; event++) {
    if (event === turn?.event || trace.says(event) || trace.kind(event) === "drop") return trace.time(event);
  }
  return null;
}

/**
 * @param {Store} store
 * @param {Settings} settings
 * @param {(eventBefore: number) => void} playOn gets the last event before the act
 */
export function createConsequence(store, settings, playOn) {
  let moves = 0;
  let steppingInRound = null; // starting over begins another round, and so ends stepping
  let standingMs = 0;
  let effect = null; // its simulated time, and the real time that is left to reach it

  /**
   * Hears that the reader has moved the cursor, played or paused. Pausing neither begins nor ends stepping.
   * @param {"step" | "seek" | "play" | "pause"} move
   */
  function note(move) {
    moves += 1;
    standingMs = 0;
    if (move !== "play") effect = null;
    if (move !== "pause") steppingInRound = move === "step" ? store.round : null;
  }

  /** Returns a function to call once the act is done. It plays on, unless the reader has made a move since now. */
  function expect() {
    const movesBefore = moves;
    const eventBefore = store.cursor.event;
    return () => {
      if (moves !== movesBefore || steppingInRound === store.round || store.asking || settings.reducedMotion) return;
      playOn(eventBefore);
      standingMs = ACT_SEEN_MS;
      const us = store.guided ? null : firstEffectUs(store); // a guide asks its reader to watch the timers run out
      effect = us === null ? null : { us, leftMs: EFFECT_SEEN_MS };
    };
  }

  /**
   * The speed of an animation frame: none while the clock stands, then enough to reach the first effect in time.
   * @param {number} ms the frame's length
   * @param {number} usual its speed without an act
   */
  function speedFor(ms, usual) {
    standingMs = Math.max(0, standingMs - ms);
    if (!store.autoSpeed || store.playing < 0 || store.cursor.time_us >= effect?.us) effect = null;
    if (effect) effect.leftMs -= ms;
    if (standingMs > 0) return 0;
    if (!effect || ms === 0) return usual;
    // Twice the mean speed that is needed, so that play slows down evenly as it arrives.
    const share = Math.min(1, (2 * ms) / Math.max(ms, effect.leftMs + ms));
    return Math.max(usual, (share * (effect.us + 1 - store.cursor.time_us)) / (ms * 1000));
  }

  return { note, expect, speedFor };
}
