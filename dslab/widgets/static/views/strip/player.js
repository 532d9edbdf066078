// Moves the cursor of a lab of threads from step to step, by hand or on a timer.

import { plainText } from "../../shared/format.js";
import { onePlays } from "../../shared/host.js";
/** @import { Session } from "../../shared/session.js" */
/** @import { Shown } from "./types.js" */

const STEP_PLAYS_MS = 16; // at speed 1; at a lab's usual speed that is 0.8 s

/**
 * @param {HTMLElement} root
 * @param {Session} session
 * @param {object} needs
 * @param {() => Shown} needs.shown
 * @param {() => void} needs.refresh
 * @param {(text: string) => void} needs.say
 * @param {(text: string) => void} needs.notice
 */
export function createThreadPlayer(root, session, { shown, refresh, say, notice }) {
  const { store } = session;
  const win = root.ownerDocument.defaultView;
  const only = onePlays(root, pause);
  let timer = 0;

  /**
   * @param {number} wanted the step to show, or the nearest that exists
   * @param {boolean} playOn whether the later steps follow by themselves
   * @param {number} goal the step at which playing ends
   * @param {number} longestMs for how long a step may stay on show
   */
  function seek(wanted, playOn = false, goal = Infinity, longestMs = Infinity) {
    const { moments } = store.branch.strip;
    const lastStep = moments.length - 1;
    if (store.locked && (playOn || wanted > lastStep)) return notice("Answer first.");
    const step = Math.max(0, Math.min(lastStep, wanted));
    const wasAsking = store.asking;
    session.placeCursor({ event: moments[step].event });
    win.clearTimeout(timer);
    // Play stops at the outcome of a prediction, where `asking` changes.
    store.playing = Number(playOn && step < Math.min(goal, lastStep) && wasAsking === store.asking);
    if (store.playing) {
      const waitMs = Math.min(longestMs, STEP_PLAYS_MS / store.speed);
      timer = win.setTimeout(() => seek(step + 1, true, goal, longestMs), waitMs);
    }
    session.shareCursor();
    notice("");
    announce(step);
    refresh();
  }

  /**
   * Says a step's headline. Its reason would take too long during play, and could give a prediction away.
   * @param {number} step
   */
  function announce(step) {
    const name = step ? `Step ${step}` : "Start";
    const isBrief = store.playing || store.asking;
    const sentences = store.branch.strip.moments[step].says.slice(0, isBrief ? 1 : 2);
    say(plainText(`${name}: ${sentences.join(". ")}`));
  }

  function play() {
    only.announce();
    seek((shown().step + 1) % store.branch.strip.moments.length, true);
  }

  function pause() {
    if (store.playing) seek(shown().step);
  }

  function destroy() {
    win.clearTimeout(timer);
    only.destroy();
  }

  return { seek, play, pause, destroy };
}
