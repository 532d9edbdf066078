// The crown of a leader, and the padlock of whoever holds a lock.

import { s } from "../shared/format.js";

/** Each stands on the origin, and is at most 27 wide and 19 high. */
const EMBLEM_PATHS = {
  crown: "M-11 0l-2.5-12.5 7.5 5L0-15l6 7.5 7.5-5L11 0z",
  lock: "M-8.5 0v-11h17V0zM-5.8-11v-2.2a5.8 5.8 0 0 1 11.6 0v2.2H3v-2.2a3 3 0 0 0-6 0v2.2z",
};

/**
 * An emblem inside an SVG.
 * @param {Document} doc
 * @param {"crown" | "lock"} name
 * @param {string} [transform] puts the middle of its base in place
 */
export function emblemMark(doc, name, transform) {
  return s(doc, "path", { d: EMBLEM_PATHS[name], class: `ds-emblem ds-${name}`, transform });
}

/**
 * An emblem in a line of text. It is decoration, so the text must say the same.
 * @param {Document} doc
 * @param {"crown" | "lock"} name
 */
export function emblemIcon(doc, name) {
  return s(
    doc,
    "svg",
    { class: "ds-emblem-icon", viewBox: "-15 -21 30 24", "aria-hidden": "true" },
    emblemMark(doc, name),
  );
}
