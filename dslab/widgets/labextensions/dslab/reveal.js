// The lab, chart, playground or card of a cell that somebody has just run comes into view with its top; of a check, the verdict does.
// That holds however late it is drawn, but only until the reader scrolls, clicks or types.
import { isCheck } from "./exercises.js";

const AIR_PX = 6;
const GROWTH_PX = 100;           // a lab becomes higher with a branch, a remark or another tab
const SETTLE_MS = 2000;          // so long after an output has grown, a busy JupyterLab may still scroll to the next cell
// Of widgets/note.py: a line may say that a stand-in ran, and a table is the result of the run below it.
const NOTE = ".widget-html-content > [role=status], .widget-html-content table";
const MODIFIERS = ["Shift", "Control", "Meta", "Alt"];

/** The box from the lab's foot up through the earlier outputs that fit with it. A note just above it counts even if they do not. */
function withEarlier(lab, room) {
  const { bottom } = lab.getBoundingClientRect();
  let { top } = lab.getBoundingClientRect();
  for (let at = lab.closest(".jp-OutputArea-child")?.previousElementSibling; at; at = at.previousElementSibling) {
    const higher = at.getBoundingClientRect().top;
    if (bottom - higher > room && !at.querySelector(NOTE)) break;
    top = higher;
  }
  return { top, bottom };
}

/** Scrolls as little as will show all of the output, or else its lab with the lines above, or else the top of that. */
function reveal(scroller, cell) {
  const output = cell.outputArea.node, first = isCheck(cell.model) ? output : output.querySelector(".dslab-playground, .dslab-lab, .dslab-card");
  if (!first?.offsetHeight || output.querySelector(".is-filling")) return;
  const room = scroller.clientHeight, whole = output.getBoundingClientRect();
  const { top, bottom } = whole.height <= room ? whole : withEarlier(first, room);
  const air = Math.max(0, Math.min(AIR_PX, (room - (bottom - top)) / 2));
  const from = scroller.getBoundingClientRect().top + air, to = from + room - 2 * air;
  const by = Math.min(top - from, Math.max(0, bottom + (first === output ? 0 : GROWTH_PX) - to));
  if (Math.abs(by) >= 1) scroller.scrollTop += by;
}

/** Reveals a cell's output whenever it changes and `isWanted`; the returned function ends that. */
function follow(notebook, cell, isWanted = () => true) {
  const scroller = notebook.outerNode, ended = new AbortController(), { signal } = ended;
  let changedAt = -Infinity;
  const show = () => !cell.isDisposed && isWanted() && reveal(scroller, cell);
  function changed() {
    changedAt = performance.now();
    show();
  }
  const observer = new ResizeObserver(changed);
  observer.observe(cell.outputArea.node);
  cell.node.addEventListener("dslab-placed", () => requestAnimationFrame(() => signal.aborted || changed()), { signal });
  scroller.addEventListener("scroll", () => performance.now() < changedAt + SETTLE_MS && show(), { signal });
  return () => {
    observer.disconnect();
    ended.abort();
  };
}

/** @type {import("./cells.js").Feature} */
export function activate({ NotebookActions, onNotebook }) {
  let stop = () => {};
  let together = 0;              // cells that one command has started
  NotebookActions.executionScheduled.connect((_, { notebook, cell }) => {
    if (cell.model.type !== "code") return;
    stop();
    if (together++ === 0) setTimeout(() => { together = 0; });
    if (together === 1 && cell === notebook.activeCell) stop = follow(notebook, cell);
  });
  // When "Try again with my code" passes, the failure above the button disappears, which would leave the view below the result.
  onNotebook(({ node, content }) => node.addEventListener("click", ({ target }) => {
    const button = target.closest?.('[data-control="extra"]');
    const cell = button && content.widgets.find((widget) => widget.node.contains(button));
    if (!cell || !isCheck(cell.model)) return;
    stop();
    stop = follow(content, cell, () => Boolean(cell.node.querySelector(".dc-mended")));
  }, true));
  for (const name of ["wheel", "pointerdown", "keydown"]) {
    window.addEventListener(name, (event) => MODIFIERS.includes(/** @type {KeyboardEvent} */ (event).key) || stop(), { capture: true, passive: true });
  }
}
