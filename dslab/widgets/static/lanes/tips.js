// Where messages in flight stand: in rows below all that has happened, so that they cover neither marks nor each other.

import { LANE_LOOP } from "./shapes.js";

export const LANE_CHIP = { height: 18, row: 21, mostRows: 3, bead: 14, padding: 14 };

/**
 * @typedef {object} TipWish
 * @property {number} x1 its sender's lane
 * @property {number} x2 its receiver's lane
 * @property {number} share how much of its time has passed
 * @property {number} width of its chip; 0 if it has no words
 */

/** @param {TipWish} wish */
function wishedTipX({ x1, x2, share, width }) {
  if (x1 === x2) return x1 + LANE_LOOP / 2 + width / 2;
  const inset = Math.sign(x2 - x1) * Math.min(width / 2 + 3, 0.3 * Math.abs(x2 - x1));
  return x1 + inset + (x2 - x1 - 2 * inset) * share;
}

/**
 * A place for each message. Earlier wishes come first. One without room for its words is folded to a bead.
 * @param {TipWish[]} wishes
 * @param {number} right the edge of the sheet
 * @returns {{x: number, row: number, isFolded: boolean}[]}
 */
export function placeTips(wishes, right) {
  /** @type {{x: number, width: number}[][]} */
  const rows = Array.from({ length: LANE_CHIP.mostRows + 1 }, () => []);

  /** @type {(wished: number, width: number, isFolded: boolean) => ReturnType<typeof placeTips>[0] | null} */
  function take(wished, width, isFolded) {
    const x = Math.max(width / 2 + 1, Math.min(right - width / 2, wished));
    const row = rows.findIndex((taken) => taken.every((other) => Math.abs(other.x - x) >= (other.width + width) / 2));
    if (row < 0 || (row === LANE_CHIP.mostRows && !isFolded)) return null;
    rows[row].push({ x, width });
    return { x, row, isFolded };
  }

  /** @param {number} x */
  function takeBead(x) {
    for (let aside = 0; aside < right; aside += LANE_CHIP.bead) {
      const place = take(x - aside, LANE_CHIP.bead, true) ?? take(x + aside, LANE_CHIP.bead, true);
      if (place) return place;
    }
    return { x, row: LANE_CHIP.mostRows, isFolded: true };
  }

  const chips = wishes.map((wish) => (wish.width ? take(wishedTipX(wish), wish.width + 2, false) : null));
  return chips.map((place, i) => place ?? takeBead(wishedTipX(wishes[i])));
}
