// What the lab of threads gives up where the page is too low for it. The classes are those of strip.css.

import { fitSentence } from "../../lab/fitting.js";
import { designPixel } from "../../shared/host.js";

const FEW_MEMORY_ROWS = 3;

/**
 * Returns a function that gives up one thing after the other until the lab fits its room.
 * Nothing comes back before the room changes, or the lanes would jump from step to step.
 * @param {HTMLElement} root
 * @param {number} lines of code that each thread shows where there is room
 */
export function createThreadFitting(root, lines) {
  let shown = lines;
  let fitted = "";

  function showLines(count) {
    shown = count;
    root.style.setProperty("--lines", String(count));
  }

  return (room, memoryRows) => {
    if (fitted !== JSON.stringify(room)) {
      fitted = JSON.stringify(room);
      root.classList.remove("asks-beside", "has-brief-memory", "has-low-lanes");
      showLines(lines);
    }
    const body = root.querySelector(".is-presenting > .ds-th-body");
    const tooHigh = () => (body ? body.scrollHeight > body.clientHeight
      : room.mode !== "small" && root.scrollHeight + 2 * root.clientTop > Math.ceil(room.height * designPixel(root)));
    if (body) fitSentence(root);
    if (body || tooHigh()) root.classList.add("asks-beside");
    if (tooHigh() && memoryRows > FEW_MEMORY_ROWS) root.classList.add("has-brief-memory");
    for (let count = shown - 1; count > 0 && tooHigh(); count--) showLines(count);
    if (tooHigh()) root.classList.add("has-brief-memory");
    if (tooHigh()) root.classList.add("has-low-lanes");
  };
}
