// Keeps a guide's picture moving while its reader hesitates, by replaying a short stretch of the run.
// Only the picture moves. The cursor stays where it is, so nothing is announced, and later steps find the run as it was.

import { watchVisible } from "../shared/host.js";
import { controlButton, PLAY_CONTROLS, showPlaying } from "../time/playbuttons.js";
import { createPlayer } from "../time/transport.js";

const SPEED_IN_TRANSIT = 0.015; // slow enough to follow a message with the eye
const SPEED_AT_REST = 0.06;

/**
 * @param {import("../shared/context.js").Context} ctx
 * @param {HTMLElement} root
 * @param {import("../stage/types.js").Stage} stage
 */
export function createLoop({ doc, store, settings }, root, stage) {
  const button = controlButton(doc, "play", PLAY_CONTROLS.play, toggle);
  const visible = watchVisible(root, () => player.wake());
  const player = createPlayer(doc.defaultView, {
    advance,
    speed: () => (frame.flying.length ? SPEED_IN_TRANSIT : SPEED_AT_REST),
    reduced: () => false,
    visible: visible.seen,
  });
  let isPaused = false;
  let lengthUs = 0;
  let offsetUs = 0;
  let frame = null;

  /** @param {number} us */
  function advance(us) {
    offsetUs = (offsetUs + us) % lengthUs;
    const now = store.cursor.time_us + offsetUs;
    const event = store.trace.eventAt(now);
    if (event === frame?.event) return stage.tick(now);
    frame = store.trace.frameAt(event, now);
    return stage.update(frame);
  }

  function toggle() {
    isPaused = !isPaused;
    startOrStop();
  }

  function startOrStop() {
    showPlaying(button, !isPaused);
    if (lengthUs && !isPaused) player.play(1);
    else player.stop();
  }

  /**
   * Replays so many milliseconds after the cursor, or none. Call it whenever the lab has drawn the picture at its cursor.
   * @param {number} ms
   */
  function repeat(ms) {
    lengthUs = settings.reducedMotion ? 0 : 1000 * ms;
    button.hidden = !lengthUs;
    frame = null;
    if (lengthUs) advance(0);
    startOrStop();
  }

  function destroy() {
    player.stop();
    visible.destroy();
    button.remove();
  }

  button.dataset.control = "loop";
  return { button, repeat, toggle, destroy };
}
