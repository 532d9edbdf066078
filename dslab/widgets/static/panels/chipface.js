// What a property's chip shows, in labs and in charts.
import { h, icon } from "../shared/format.js";

/** For each status: its icon, its verdict, and what the verdict adds where there is room. */
const CHIP_FACES = {
  violated: ["cross", "Violated", " property"], unknown: ["unknown", "Cannot be judged"], waiting: ["hourglass", "Not yet"],
  undecided: ["hourglass", "Not decided yet"], held: ["check", "holds so far"], reached: ["check", "has happened"], kept: ["check", "holds"],
  past: ["bookmark", "Reached"], pending: ["hourglass", "Not judged yet"],
};

export const chipIcon = (doc, status) => icon(doc, CHIP_FACES[status][0]);

/**
 * A title states what should be true. So it stands alone only where it is true; else it is quoted, under the verdict.
 * @param {Document} doc
 * @param {keyof typeof CHIP_FACES | string} status
 * @param {string} title
 * @param {string} [when] such as " at 0.533 s"
 */
export function chipFace(doc, status, title, when = "") {
  const [look, verdict, more = ""] = CHIP_FACES[status];
  const sign = chipIcon(doc, status);
  if (look === "check") return [sign, title, h(doc, "span", { class: when ? "ds-quiet" : "ds-vh" }, ` (${verdict}${when})`)];
  return [status === "violated" ? h(doc, "span", { class: "ds-disc" }, sign) : sign, h(doc, "span", { class: "ds-chip-words" },
    h(doc, "b", {}, verdict, h(doc, "span", { class: "ds-long" }, more, h(doc, "span", { class: "ds-when" }, when), ": ")), h(doc, "span", { class: "ds-long" }, `“${title}”`))];
}
