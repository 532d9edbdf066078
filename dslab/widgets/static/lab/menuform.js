// The form that takes the place of a menu's items, when the chosen one needs a number.

import { intending } from "../shared/foresight.js";
import { h } from "../shared/format.js";
/** @import { MenuEntry } from "./servermenu.js" */

/**
 * @param {Document} doc
 * @param {MenuEntry} entry
 * @param {{apply: (answer: Record<string, number>) => void, cancel: () => void}} on
 */
export function createMenuForm(doc, { name, asks, intents }, { apply, cancel }) {
  const input = h(doc, "input", {
    class: "ds-input",
    type: "number",
    required: true,
    min: 1,
    step: "any",
    value: asks.value,
  });
  const answer = () => ({ [asks.argument]: Number(input.value) });
  const el = h(doc, "form", { "aria-label": name }, [
    h(doc, "label", {}, asks.label, input),
    h(doc, "button", { class: "ds-btn", type: "button", onclick: cancel }, "Cancel"),
    h(doc, "button", { class: "ds-btn ds-solid" }, "Apply"),
  ]);
  el.addEventListener("submit", (event) => {
    event.preventDefault();
    apply(answer());
  });
  el.addEventListener("keydown", (event) => {
    if (event.key !== "Escape") return;
    event.preventDefault();
    event.stopPropagation();
    cancel();
  });

  function focus() {
    input.focus({ preventScroll: true });
    input.select();
  }

  const [verb, args] = intents?.[0] ?? []; // an edit of the past has none, and is not foreseen
  return { el: intending(el, () => verb && [verb, { ...args, ...answer() }]), focus };
}
