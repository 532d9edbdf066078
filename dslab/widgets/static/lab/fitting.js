// Keeps the lab within the height that the page has for it. The stage's size depends on that height alone, so the
// cluster stays where it is; all other rows give way to each other. Lengths are design pixels.

import { designPixel } from "../shared/host.js";
import { LEAST_STAGE_HEIGHT } from "../stage/geometry.js";

const USUAL_ROWS = { borders: 3, head: 61, tabs: 38, transport: 50, timeline: 122 };
// Classes of fit.css, in the order in which they make room for the sentence.
const HEAD_FOLDS = ["has-long-reason", "has-summed-chips", "has-bare-chips", "has-bare-violations"];

/** The most height that the stage may take. On a phone the page scrolls instead. */
export function stageHeight({ mode, height }) {
  const { borders, head, tabs, transport, timeline } = USUAL_ROWS;
  if (mode === "small") return Infinity;
  return Math.max(LEAST_STAGE_HEIGHT, height - borders - head - transport - timeline - (mode === "wide" ? 0 : tabs));
}

/**
 * @param {HTMLElement} root
 * @param {Record<"head" | "body" | "tabRow" | "remarks", HTMLElement>} rows
 * @param {{el: HTMLElement, fit: (height: number) => number}} timeline
 * @param {() => {mode: string, height: number}} room
 */
export function createFitting(root, { head, body, tabRow, remarks }, timeline, room) {
  const win = root.ownerDocument.defaultView;
  const heightOf = (el) => el.getBoundingClientRect().height / designPixel(root);
  let due = false;

  /** Adds one class after the other until the row is as low as usual. They stay, or the row would flicker during play. */
  function fold(row, usual, folds) {
    for (const name of folds) if (heightOf(row) > usual + 2) row.classList.add(name);
  }

  function fit() {
    due = false;
    if (!root.offsetWidth) return;
    const { mode, height } = room();
    if (mode !== "small" && !head.querySelector(".is-open")) fold(head, USUAL_ROWS.head, HEAD_FOLDS);
    fold(tabRow, USUAL_ROWS.tabs, ["is-dense", "is-tight"]);
    const least = stageHeight(room()) + 1 + (mode === "wide" ? 0 : heightOf(tabRow));
    body.style.setProperty("--ds-room", `${least === Infinity ? 999 : share(height, least) / 13}em`);
  }

  /** The height that is left for the body. Remarks stand under the time line if it can make room, else beside the stage. */
  function share(height, least) {
    const stage = Math.min(least, heightOf(body));
    const left = height - (heightOf(root) - heightOf(body) - heightOf(timeline.el));
    timeline.fit(Math.round(left - stage));
    const rest = left - heightOf(timeline.el);
    if (rest > stage - 1 || remarks.parentNode === body || !heightOf(remarks)) return Math.max(rest, stage);
    body.append(remarks);
    return share(height, least);
  }

  /** Fits once, when all that is being drawn now has been drawn. */
  function soon() {
    if (!due) win.queueMicrotask(fit);
    due = true;
  }

  /** Takes back what has given way, for another room. */
  function reset() {
    head.classList.remove(...HEAD_FOLDS);
    tabRow.classList.remove("is-dense", "is-tight");
    body.style.removeProperty("--ds-room");
    if (remarks.parentNode === body) timeline.el.after(remarks);
    timeline.fit(Infinity);
  }

  const observer = new win.MutationObserver((changes) => {
    if (changes.some(({ type, target, oldValue }) => type === "childList" || oldValue !== /** @type {Element} */ (target).getAttribute("hidden"))) soon();
  });
  for (const row of [head, tabRow, remarks]) observer.observe(row, { subtree: true, childList: true, attributeFilter: ["hidden"], attributeOldValue: true });

  return { soon, reset };
}
