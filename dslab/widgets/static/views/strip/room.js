// What the lab of threads gives up where the page is too low for it. The classes are those of strip.css.

const FEW_MEMORY_ROWS = 3;
const THREAD_COLUMN_FROM_PX = 820;      // in a narrower lab, the words stand below the row for time

/**
 * Returns a function that gives up one thing after the other until the picture fits its place.
 * Nothing comes back before the room changes, or the lanes would jump from step to step.
 * @param {HTMLElement} root
 * @param {HTMLElement} picture
 * @param {number} lines of code that each thread shows where there is room
 */
export function createThreadFitting(root, picture, lines) {
  let shown = lines;
  let fitted = "";

  function showLines(count) {
    shown = count;
    root.style.setProperty("--lines", String(count));
  }

  return (room, memoryRows) => {
    if (fitted !== JSON.stringify(room)) {
      fitted = JSON.stringify(room);
      root.classList.remove("has-brief-memory", "has-low-lanes");
      const presentsQuestion = root.querySelector(".is-presenting .ds-predict:not([hidden])");
      root.classList.toggle("is-one-column", root.matches(".is-presenting") ? !presentsQuestion : room.width < THREAD_COLUMN_FROM_PX);
      root.style.setProperty("--ds-height", room.mode !== "small" && Number.isFinite(room.height) ? `${room.height / 13}em` : "9999em");
      showLines(lines);
    }
    const tooHigh = () => picture.scrollHeight > picture.clientHeight + 1;
    if (tooHigh() && memoryRows > FEW_MEMORY_ROWS) root.classList.add("has-brief-memory");
    for (let count = shown - 1; count > 0 && tooHigh(); count--) showLines(count);
    if (tooHigh()) root.classList.add("has-brief-memory");
    if (tooHigh()) root.classList.add("has-low-lanes");
  };
}
