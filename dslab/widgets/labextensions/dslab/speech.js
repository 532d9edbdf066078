// Tells a screen reader a check's verdict and a lab's task. Other features send it text with the event "dslab-say".
// A live region that appears together with its text stays silent, so this one is in the page from the start.
import { element, outputsOf, textOf } from "./cells.js";
import { about, isCheck } from "./exercises.js";

const SETTLE_MS = 400; // long enough for the browser to pass a change on to the screen reader
const FIRST_TASK = ".ds-guide-says, .ds-guide-task, .is-asking .ds-question";
const OPENING = ".dc-line:first-child > .dc-words > *, .dc-quoted > :only-child, .dc-suspect, .dc-reason";
const STYLE =
  ".dslab-speech { position: fixed; top: 0; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }";

/** @type {(root: ParentNode, selector: string) => string} */
const textAt = (root, selector) => [...root.querySelectorAll(selector)].map((part) => part.textContent).join(" ");

/** @type {(cell: any) => boolean} */
const hasVerdict = (cell) => isCheck(cell) || outputsOf(cell).some(({ metadata }) => metadata.dslab?.problem);

/**
 * Returns the opening sentences of a check's cards, or else its error. Reads the model, since the cards may not be drawn yet.
 * @param {any} cell
 */
function verdictOf(cell) {
  const outputs = outputsOf(cell);
  const error = outputs.find(({ type }) => type === "error")?.toJSON();
  const cards = new DOMParser().parseFromString(
    outputs.map(({ data }) => textOf(data["text/html"])).join(""),
    "text/html",
  );
  return textAt(cards, OPENING) || (error && `${error.ename}: ${error.evalue}`);
}

/**
 * Hides a new lab from screen readers for a moment. Orca jumps to menus and tabs that are inserted, but not to revealed ones.
 * @param {Element} lab
 */
function enterQuietly(lab) {
  lab.ariaHidden = "true";
  requestAnimationFrame(() =>
    setTimeout(() => {
      lab.ariaHidden = null;
    }, SETTLE_MS),
  );
}

/** @type {import("./cells.js").Feature} */
export function activate({ NotebookActions, addStyle }) {
  addStyle(STYLE);
  const region = document.body.appendChild(element("div", { className: "dslab-speech", ariaLive: "polite" }));
  const pending = [];
  let started = []; // the cells that the latest command ran
  let isScheduling = false;

  /**
   * Whether an element's cell is selected, or was run on its own or with its exercise. "Run All" must not talk for minutes.
   * @param {Element} source
   */
  function isAttended(source) {
    const isAlone =
      new Set(started.map(({ subject }) => subject)).size === 1 && started.some(({ node }) => node.contains(source));
    return isAlone || source.closest(".jp-Cell.jp-mod-active");
  }

  /** @type {(source: Element, text?: string) => void} */
  function say(source, text) {
    if (!text || !isAttended(source)) return;
    if (!pending.length) setTimeout(() => region.replaceChildren(pending.splice(0).join(" ")), SETTLE_MS);
    pending.push(text);
  }

  NotebookActions.executionScheduled.connect((_, { cell: { node, model } }) => {
    if (!isScheduling) started = [];
    region.replaceChildren(); // the same verdict again would be no change
    isScheduling = true;
    setTimeout(() => {
      isScheduling = false;
    });
    started.push({ node, subject: about(model).exercise ?? model.id });
  });
  NotebookActions.executed.connect(
    (_, { cell }) => cell.model && hasVerdict(cell.model) && say(cell.node, verdictOf(cell.model)),
  );
  document.addEventListener("dslab-say", (/** @type {any} */ { target, detail }) => say(target, detail));
  document.addEventListener("dslab-placed", (/** @type {any} */ { target }) => {
    if (isAttended(target)) enterQuietly(target);
    setTimeout(() => say(target, textAt(target, FIRST_TASK))); // a lab is placed just before it first draws itself
  });
}
