// What every widget needs before its program draws it. It travels once for a page, unlike loader.js.

import { withBranches } from "./shared/bybranch.js";
import { joinNotebook } from "./shared/host.js";

/**
 * Adds the style sheet, which a widget needs to measure itself, and returns the widget as its program wants it.
 * @param {any} widget
 * @param {string} sheet
 */
export async function mount(widget, sheet) {
  const { el, model } = widget;
  const doc = el.ownerDocument;
  doc.dslabSheets ??= new Set();
  if (!doc.dslabSheets.has(sheet)) doc.head.append(Object.assign(doc.createElement("style"), { textContent: sheet }));
  doc.dslabSheets.add(sheet);
  joinNotebook(el);
  return model.get("_versions") ? { ...widget, model: await withBranches(model) } : widget;
}
