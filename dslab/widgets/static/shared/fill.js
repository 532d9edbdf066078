// Lets a lab or a chart fill the window. It rises into the browser's top layer, which no `contain` or `overflow` of the
// page holds back, and stays where it is in the document. While it fills, its root has the class `is-filling`; see lab.css.

import { h, icon, setAttrs } from "./format.js";
import { canFillWindow } from "./host.js";

/**
 * The `button`, which the caller places, switches; Escape leaves. A key that the widget has used itself
 * (`preventDefault`) does nothing here, so call this after adding the widget's own listener.
 *
 * @param {HTMLElement} root
 * @param {{fixed?: boolean, left?: () => void}} [options] if `fixed`, it fills the window for good; `left` hears that it is back in the page
 */
export function createFill(root, { fixed = false, left = () => {} } = {}) {
  const doc = root.ownerDocument;
  const isOffered = !fixed && canFillWindow(doc);
  const button = h(doc, "button", {
    type: "button", class: "ds-btn ds-fill", "aria-label": "Fill the window", title: "Fill the window", "aria-pressed": "false", hidden: !isOffered,
    onclick: () => toggle(),
  }, icon(doc, "fill"));
  const gap = h(doc, "div");       // keeps the widget's place, so that the page behind it does not move
  const isOn = () => root.classList.contains("is-filling");

  function toggle(on = !isOn()) {
    if (!isOffered || on === isOn()) return;
    const focused = /** @type {HTMLElement} */ (root.contains(doc.activeElement) ? doc.activeElement : root);
    gap.style.height = `${root.offsetHeight}px`;
    if (on) root.after(gap);
    else gap.remove();
    root.classList.toggle("is-filling", on);
    setAttrs(root, { popover: on && root.showPopover ? "manual" : null });
    if (on) root.showPopover?.();
    setAttrs(button, { "aria-pressed": String(on), title: on ? "Back to the page (Esc)" : "Fill the window" });
    button.replaceChildren(icon(doc, on ? "unfill" : "fill"));
    if (on) focused.focus({ preventScroll: true });
    else if (focused === button) root.focus({ preventScroll: true });      // it shows only while the window is filled
    if (!on) left();
  }

  root.classList.toggle("is-filling", fixed);
  root.addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.key !== "Escape" || fixed || !isOn()) return;
    event.preventDefault();
    event.stopPropagation();
    toggle();
  });
  // Nobody should type into a page that is covered.
  root.addEventListener("focusout", ({ relatedTarget }) => {
    if (relatedTarget && !root.contains(/** @type {Node} */ (relatedTarget))) toggle(false);
  });

  return { button, toggle, isOn, destroy: () => toggle(false) };
}
