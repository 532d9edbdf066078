// Presenter mode: a widget fills the window, laid out for the back row. Its root then has the classes `is-filling` and
// `is-presenting`. lab.css gives it a font size at which 12 px of the design (.923em) are a 36th of a 16:9 window's height,
// so the room is at least 764 by 430 design pixels on every screen.

import { createFill } from "./fill.js";
import { canFillWindow } from "./host.js";
import { keyIsTaken } from "../lab/shortcuts.js";

const POINTER_RESTS_MS = 3000;
const REMOTE_KEYS = { PageDown: 1, PageUp: -1 };

/** For the list of keys. */
export const PRESENTER_KEY_ROWS = [["W", "presenter mode"], ["Page Down, Page Up", "in presenter mode: next, previous main moment"]];

export const isPresenting = (root) => root.classList.contains("is-presenting");

/**
 * Used in place of `createFill`, and like it after the widget's own key listener. The key W enters and leaves; Escape leaves.
 * The caller places `button`, which gives the window back, and offers `present` in its Menu.
 *
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {(way: number) => boolean} needs.turn the remote: goes on (1) or back (-1) to a main moment. If there is none it
 *   returns false, and the event "dslab-beyond" tells the page.
 * @param {boolean} [needs.presenting] on a slide: the mode is on from the start and cannot be left
 * @param {(on: boolean) => void} [needs.changed] the mode was entered or left; not called for the start
 * @param {() => boolean} [needs.lettersAreOn]
 */
export function createPresenter(root, { turn, presenting = false, changed = () => {}, lettersAreOn = () => true }) {
  const doc = root.ownerDocument;
  const win = doc.defaultView;
  const fill = createFill(root, { fixed: presenting, left: () => mark(false) });
  let timer = 0;

  function mark(on) {
    if (on === isPresenting(root)) return;
    root.classList.toggle("is-presenting", on);
    showPointer();
    changed(on);
    root.dispatchEvent(new win.CustomEvent("dslab-presenting"));      // for `watchRoom`: the text has another size
  }

  function present() {
    if (!canFillWindow(doc)) return;
    fill.toggle(true);
    mark(true);
    if (doc.activeElement.checkVisibility?.() === false || !root.contains(doc.activeElement)) root.focus({ preventScroll: true });
  }

  function showPointer() {
    win.clearTimeout(timer);
    root.classList.toggle("hides-pointer", false);
    if (isPresenting(root)) timer = win.setTimeout(() => root.classList.add("hides-pointer"), POINTER_RESTS_MS);
  }

  /** Takes a key for the mode, unless it belongs to the host or is used already. */
  function claim(event) {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return false;
    event.preventDefault();
    event.stopPropagation();
    return true;
  }

  // On the way down, so that the remote works whichever slider or list has the focus.
  root.addEventListener("keydown", (event) => {
    const way = REMOTE_KEYS[event.key];
    if (!way || !isPresenting(root) || !claim(event) || turn(way)) return;
    root.dispatchEvent(new win.CustomEvent("dslab-beyond", { detail: way, bubbles: true, composed: true }));
  }, true);
  root.addEventListener("keydown", (event) => {
    const typing = keyIsTaken(event.target, event.key) && !(/** @type {Element} */ (event.target).matches("[type=range], [type=radio]"));
    if (event.key.toLowerCase() !== "w" || typing || !lettersAreOn() || !claim(event)) return;
    if (isPresenting(root)) fill.toggle(false);
    else present();
  });
  root.addEventListener("pointermove", showPointer);
  root.classList.toggle("is-presenting", presenting);
  showPointer();

  return {
    ...fill, present, isPresenting: () => isPresenting(root),
    destroy() {
      root.classList.remove("is-presenting");
      showPointer();
      fill.destroy();
    },
  };
}
