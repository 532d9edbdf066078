// Buttons and keys as a table.
import { h, icon } from "../shared/format.js";
import { PLAY_CONTROLS } from "../time/playbuttons.js";

/** @typedef {(string | null)[]} KeyRow the key, what it does, and the icon of the button that does the same, if there is one */

/** @returns {KeyRow[]} */
export function playKeyRows(names = Object.keys(PLAY_CONTROLS)) {
  return names.map((name) => [PLAY_CONTROLS[name][1], name === "play" ? "play, pause" : PLAY_CONTROLS[name][0].toLowerCase(), name]);
}

/** @param {Document} doc @param {KeyRow[]} rows */
export function keyTable(doc, rows) {
  return h(doc, "table", { class: "ds-keys" }, rows.map(([key, does, look]) => h(doc, "tr", {},
    h(doc, "td", {}, look && icon(doc, look)), key ? h(doc, "th", { scope: "row" }, key) : h(doc, "td", {}), h(doc, "td", {}, does))));
}
