// The row for time at the foot of a chart or a stream, with the Menu at its end.

import { createMenu, instructionsItem, windowItems } from "../lab/menu.js";
import { h } from "../shared/format.js";
/** @import { MenuItem } from "../lab/menu.js" */

/**
 * @param {HTMLElement} root
 * @param {object} needs
 * @param {ReturnType<typeof import("./chartclock.js").createChartClock>} needs.clock
 * @param {ReturnType<typeof import("../shared/presenter.js").createPresenter>} needs.fill
 * @param {() => (MenuItem | false)[]} needs.items the widget's own in the Menu
 * @param {HTMLElement[]} [needs.buttons] they stand before the Menu
 */
export function createChartRow(root, { clock, fill, items, buttons = [] }) {
  const doc = root.ownerDocument;
  const menu = createMenu(root, () => [
    { title: "Time", items: clock.items() },
    { title: "Show", items: items() },
    { title: "This chart", items: [instructionsItem(root), ...windowItems(fill)] },
  ]);
  const end = h(doc, "div", { class: "ds-bar ds-bar-end" }, buttons, menu.button, fill.button);
  return h(doc, "div", { class: "ds-transport ds-chart-row" }, clock.bar, clock.timeline, end, menu.el);
}
