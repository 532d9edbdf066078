// Keeps the lab within the height that the page has for it. The other rows give way to each other first, so the cluster
// stays where it is; the stage shrinks only when they cannot. Lengths are design pixels.

import { designPixel } from "../shared/host.js";
import { isPresenting } from "../shared/presenter.js";
import { LEAST_STAGE_HEIGHT, SQUEEZED_STAGE_HEIGHT } from "../stage/geometry.js";

export const USUAL_ROWS = { borders: 3, head: 61, tabs: 38, transport: 50, timeline: 122, oneLane: 83 };
const SMALL_ROWS = 272;          // all but the stage, in the small layout
// Classes of fit.css, in the order in which they make room for the sentence.
const HEAD_FOLDS = ["has-long-reason", "has-summed-chips", "has-bare-chips", "has-bare-violations"];
const PRESENTED_TIMELINE = 82;
const TIGHTEST = 5;

/** In presenter mode the head keeps its height, and each sentence is as large as fits; see presenter.css. */
export function fitSentence(head) {
  const say = head.querySelector(".ds-say");
  for (let tight = 0; tight <= TIGHTEST; tight++) {
    say.style.setProperty("--ds-tight", tight);
    if (say.scrollHeight <= say.clientHeight + 1) return;
  }
}

/**
 * @param {HTMLElement} root
 * @param {Record<"head" | "body" | "tabRow" | "remarks", HTMLElement>} rows
 * @param {{el: HTMLElement, fit: (height: number) => number}} timeline
 * @param {object} needs
 * @param {() => {mode: string, height: number, task?: number}} needs.room
 * @param {() => void} needs.relayout gives the stage the room that it has now
 * @param {boolean} needs.tall the stage takes what is otherwise kept for further branches
 */
export function createFitting(root, { head, body, tabRow, remarks }, timeline, { room, relayout, tall }) {
  const win = root.ownerDocument.defaultView;
  const heightOf = (el) => el.getBoundingClientRect().height / designPixel(root);
  let due = false;
  let presentedHeight = LEAST_STAGE_HEIGHT;
  let leastTimeline = 0;         // it only grows, or the cluster would move to and fro

  /** The height that the stage and the time line have together. */
  const freeHeight = () => room().height - (room().task ?? 0) - USUAL_ROWS.borders - USUAL_ROWS.head - USUAL_ROWS.transport;

  /** The most height that the stage may take. On a phone the page scrolls instead; labs side by side are as narrow, but should fit. */
  function stageHeight() {
    if (isPresenting(root)) return presentedHeight;
    const { mode, height, task = 0 } = room();
    if (mode === "small") return root.closest(".widget-hbox, .jupyter-widget-hbox") ? Math.max(SQUEEZED_STAGE_HEIGHT, height - task - SMALL_ROWS) : Infinity;
    const free = freeHeight();
    const usual = Math.max(LEAST_STAGE_HEIGHT, free - (tall ? USUAL_ROWS.oneLane : USUAL_ROWS.timeline));
    return Math.max(SQUEEZED_STAGE_HEIGHT, Math.min(usual, free - leastTimeline));
  }

  /** Adds one class after the other until the row is as low as usual. They stay, or the row would flicker during play. */
  function fold(row, usual, folds) {
    for (const name of folds) if (heightOf(row) > usual + 2) row.classList.add(name);
  }

  function fit() {
    due = false;
    if (!root.offsetWidth) return;
    if (isPresenting(root)) return fitPresented();
    const { mode, height } = room();
    if (mode !== "small") fold(head, USUAL_ROWS.head, HEAD_FOLDS);
    fold(tabRow, USUAL_ROWS.tabs, ["is-dense"]);
    if (mode !== "small" && !root.hasAttribute("data-guide")) {
      const offered = Math.round(freeHeight() - stageHeight());
      const taken = heightOf(timeline.el) > offered ? timeline.fit(offered) : 0;
      if (taken > offered) leastTimeline = taken;
      relayout();
    }
    const least = stageHeight() + 1;
    body.style.setProperty("--ds-room", `${mode === "small" || least === Infinity ? 999 : share(height, least) / 13}em`);
    relayout();                  // the remarks may have come to stand beside the stage
  }

  function fitPresented() {
    timeline.fit(PRESENTED_TIMELINE);
    root.querySelectorAll(".ds-head").forEach(fitSentence);
    presentedHeight = Math.floor(heightOf(body));
    relayout();
  }

  /** The height that is left for the body. Remarks stand under the time line if it can make room, else beside the stage. */
  function share(height, least) {
    const stage = Math.min(least, heightOf(body));
    const beyond = root.classList.contains("is-filling") ? (root.scrollHeight - root.clientHeight) / designPixel(root) : 0;
    const left = height - (heightOf(root) + beyond - heightOf(body) - heightOf(timeline.el));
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
    leastTimeline = 0;
    head.classList.remove(...HEAD_FOLDS);
    tabRow.classList.remove("is-dense");
    body.style.removeProperty("--ds-room");
    if (remarks.parentNode === body) timeline.el.after(remarks);
    timeline.fit(Infinity);
  }

  const observer = new win.MutationObserver((changes) => {
    if (changes.some(({ type, target, oldValue }) => type === "childList" || oldValue !== /** @type {Element} */ (target).getAttribute("hidden"))) soon();
  });
  const watch = (row) => observer.observe(row, { subtree: true, childList: true, attributeFilter: ["hidden"], attributeOldValue: true });
  [head, tabRow, remarks].forEach(watch);

  return { soon, reset, watch, stageHeight };
}
