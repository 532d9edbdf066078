// Decides whether an act plays its consequence, and lets the clock stand until the act has been seen.

/** @import { Settings, Store } from "../shared/context.js" */

const ACT_SEEN_MS = 600; // as long as the islands slide after a cut

/**
 * @param {Store} store
 * @param {Settings} settings
 * @param {() => void} playOn
 */
export function createConsequence(store, settings, playOn) {
  let moves = 0;
  let steppingInRound = null; // starting over begins another round, and so ends stepping
  let standingMs = 0;

  /**
   * Hears that the reader has moved the cursor, played or paused. Pausing neither begins nor ends stepping.
   * @param {"step" | "seek" | "play" | "pause"} move
   */
  function note(move) {
    moves += 1;
    standingMs = 0;
    if (move !== "pause") steppingInRound = move === "step" ? store.round : null;
  }

  /** Returns a function to call once the act is done. It plays on, unless the reader has made a move since now. */
  function expect() {
    const movesBefore = moves;
    return () => {
      if (moves !== movesBefore || steppingInRound === store.round || store.asking || settings.reducedMotion) return;
      playOn();
      standingMs = ACT_SEEN_MS;
    };
  }

  /**
   * Whether the clock still stands after an animation frame of this length.
   * @param {number} ms
   */
  function standsAfter(ms) {
    standingMs = Math.max(0, standingMs - ms);
    return standingMs > 0;
  }

  return { note, expect, standsAfter };
}
