// How much room words take, and whether two boxes meet. Nothing is measured, so a layout needs no document.

import { cutToLetters } from "./values.js";
/** @import { Box } from "./types.js" */

export const LABEL_ROW = 16;
const NAME_LETTERS = 14;

/** About how wide a text is at 12 px, in the widest common font. */
export function labelWidth(text) {
  return [...text].reduce((sum, letter) => sum + (/[ijlftr ,.:]/.test(letter) ? 4.3 : /[mwA-Z…=+]/.test(letter) ? 11 : letter > "\u2e7f" ? 13 : 7.6), 0);
}

/** The same in bold. */
export const boldWidth = (text) => 1.12 * labelWidth(text);

/** @type {(text: string) => number} The same at 13 px, the size of the words in the cluster diagram. */
export const captionWidth = (text) => (13 / 12) * labelWidth(text);
/** @type {(text: string) => number} */
export const boldCaptionWidth = (text) => (13 / 12) * boldWidth(text);

/** A node's name as it stands on its disc. */
export const shownName = (id) => cutToLetters(id, NAME_LETTERS);

/** A text that is at most so wide; if it has to be cut, it ends in "…". */
export function cutToWidth(text, width, widthOf = captionWidth) {
  let letters = Math.min(text.length, Math.ceil(width / 4));
  while (letters > 2 && widthOf(cutToLetters(text, letters)) > width) letters--;
  return cutToLetters(text, letters);
}

/** @type {(x: number, y: number, w: number) => Box} One row of words around a point. */
export const rowAround = (x, y, w) => ({ x: x - w / 2, y: y - LABEL_ROW / 2, w, h: LABEL_ROW });

/** @type {(a: Box, b: Box) => boolean} */
export const boxesMeet = (a, b) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
