// The place in the column for what is inspected: a server or a message. The protocol's view stays in sight below it.

import { h } from "../shared/format.js";
/** @import { Context, Panel } from "../shared/context.js" */

/** The ids of the panels that stand here. */
export const INSPECTED = ["node", "message"];

/** @param {Context} ctx */
export function createInspector({ doc, icon }) {
  const attrs = { type: "button", class: "ds-btn ds-close", "aria-label": "Close", onclick: () => panel.close() };
  const closer = h(doc, "button", attrs, icon("cross"));
  const scroller = h(doc, "div", {});
  const el = h(doc, "div", { class: "ds-inspector", hidden: true }, closer, scroller);
  /** @type {Panel | null} */
  let panel = null;

  /**
   * @param {string | null} id
   * @param {Panel | null} [next]
   */
  function show(id, next = null) {
    panel = next;
    el.hidden = !panel;
    el.dataset.inspects = id ?? "";
    if (!panel) scroller.replaceChildren();
    else if (scroller.firstChild !== panel.view.el) scroller.replaceChildren(panel.view.el);
    if (panel) panel.view.el.hidden = false;
  }

  return { el, show, shown: () => el.dataset.inspects, view: () => panel?.view };
}
