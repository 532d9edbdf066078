// Decides whether a lab is calm: it then shows one picture, its task and one sentence, and the rest waits behind Details.

import { h, setAttrs } from "../shared/format.js";
/** @import { Context } from "../shared/context.js" */

const DETAILS_KEY = "dslab-details";

/**
 * Whether the reader wants details in all labs. Where storage is forbidden, the choice lasts as long as the page.
 * @param {Document} doc
 */
function wantsDetails(doc) {
  const onPage = doc.documentElement.dataset.dslabDetails;
  try {
    return (onPage ?? doc.defaultView.localStorage.getItem(DETAILS_KEY)) === "true";
  } catch {
    return false;
  }
}

/**
 * Remembers the choice, and tells every lab on the page.
 * @param {Document} doc
 * @param {boolean} wanted
 */
function chooseDetails(doc, wanted) {
  doc.documentElement.dataset.dslabDetails = String(wanted);
  try {
    doc.defaultView.localStorage.setItem(DETAILS_KEY, String(wanted));
  } catch {
    // The page still knows.
  }
  doc.dispatchEvent(new doc.defaultView.CustomEvent(DETAILS_KEY));
}

/**
 * Keeps `store.calm` and `store.hasTask` up to date, and makes the button Details.
 * @param {Pick<Context, "doc" | "store" | "spec">} ctx
 * @param {HTMLElement} root
 * @param {() => void} changed is called when the choice is made, the task arrives, or another step is on show
 */
export function createCalm({ doc, store, spec }, root, changed) {
  const toggle = () => chooseDetails(doc, !wantsDetails(doc));
  const title = "Show or hide the history, the views and the speed, in all labs";
  const attrs = { type: "button", class: "ds-btn ds-lab", "data-control": "details", title, onclick: toggle };
  const button = h(doc, "button", attrs, "Details");
  // The extension's steps.js adds the task, and moves the step on show to the end of its words.
  const observer = new doc.defaultView.MutationObserver(() => {
    const words = root.querySelector(".ds-task-words");
    if (!words || words.lastElementChild === step) return;
    step = words.lastElementChild;
    observer.observe(words, { childList: true });
    redraw();
  });
  /** @type {Element | null} */
  let step = null;
  observer.observe(root, { childList: true });
  doc.addEventListener(DETAILS_KEY, redraw);
  update();

  function update() {
    store.hasTask = Boolean(step);
    const showsAll = spec.details ?? !(step || spec.predict);
    button.hidden = Boolean(showsAll || store.guided);
    store.calm = !button.hidden && !wantsDetails(doc);
    root.classList.toggle("is-calm", store.calm);
    setAttrs(button, { "aria-expanded": String(!store.calm) });
  }

  function redraw() {
    update();
    changed();
  }

  /** The titles of the views that the step on show names. A task waits for the outcome of a prediction. */
  function namedByStep() {
    return step && !store.asking ? [...step.querySelectorAll("em > button")].map((name) => name.textContent) : [];
  }

  function destroy() {
    observer.disconnect();
    doc.removeEventListener(DETAILS_KEY, redraw);
  }

  return { button, toggle, update, namedByStep, destroy };
}
