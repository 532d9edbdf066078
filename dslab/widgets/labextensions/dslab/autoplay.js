// A lab that is started from its saved picture also plays, unless that would take something away from its reader.
import { about } from "./exercises.js";

const SAYS_PLAY = /^(?:Press play|Play|Watch)\b/;
const NEEDS_TIMING = /\b(?:when|while|once|as soon as|pause|stop|crash|drag|drop)\b/i;
const WAITS = ".is-asking, .is-reduced, [data-guide]";

/** The cell whose picture was started last. */
let started = null;

/** @param {Element} picture */
export function playWhenLive(picture) {
  started = picture.closest(".jp-Cell");
}

/**
 * Whether a task's first step asks for nothing but play, so that playing cannot pass the moment for a gesture.
 * @param {string} text
 * @param {string} [condition] when the step counts as done
 */
export const onlyAsksToPlay = (text, condition = "") =>
  SAYS_PLAY.test(text) && !NEEDS_TIMING.test(text) && !condition.includes("did(");

/**
 * Plays a lab that has just appeared, if it was started from its picture.
 * @param {HTMLElement} root
 * @param {any} notebook
 */
export function playIfStarted(root, notebook) {
  if (!started?.contains(root)) return;
  const conditions = about(notebook.widgets.find(({ node }) => node === started).model).done ?? [];
  started = null;
  const step = root.querySelector(".dslab-chart .ds-task li") ?? root.querySelector(".ds-task-words > :last-child");
  // A lab that opens on a failure is there to show that moment.
  if (root.matches(WAITS) || root.querySelector(".ds-banner:not([hidden]), .ds-chip-elsewhen")) return;
  if (step && !onlyAsksToPlay(step.textContent.replace(/\s+/g, " "), conditions[0])) return;
  /** @type {HTMLElement} */ (root.querySelector("[data-control=play][aria-label=Play]"))?.click();
}
