// The list of buttons and keys that "?" opens.
import { h } from "../shared/format.js";
import { canFillWindow } from "../shared/host.js";
import { PRESENTER_KEY_ROWS } from "../shared/presenter.js";
import { keyTable } from "./keytable.js";
/** @import { KeyRow } from "./keytable.js" */

/**
 * For a widget without side panels: the list lies over its picture. `actions` are those of the keys ? and Escape.
 * @param {HTMLElement} root
 * @param {{isOn: () => boolean, toggle: (on: boolean) => void}} fill see shared/fill.js
 * @param {() => KeyRow[]} rows the widget's own
 */
export function createKeyList(root, fill, rows) {
  const doc = root.ownerDocument;
  const el = h(doc, "div", { class: "ds-key-list", role: "region", "aria-label": "Buttons and keys", tabindex: 0, hidden: true });
  const windowRows = canFillWindow(doc) ? [["", "fill the window", "fill"], ...PRESENTER_KEY_ROWS] : [];

  function toggle() {
    if (el.contains(doc.activeElement)) root.focus({ preventScroll: true });
    el.hidden = !el.hidden;
    el.replaceChildren(keyTable(doc, [...rows(), ...windowRows, ["?", "this list"], ["Esc", "close, then leave"]]));
  }

  function escape() {
    if (!el.hidden) return toggle();
    if (fill.isOn()) return fill.toggle(false);
    /** @type {HTMLElement} */ (doc.activeElement).blur();
    return /** @type {HTMLElement} */ (root.parentElement.closest("[tabindex]"))?.focus();
  }

  return { el, actions: { help: toggle, escape } };
}
