// The table of commands, from which keys, buttons and the help are served.
import { adoptLast, adoptNext, finish, giveZero, score, showNextQuestion, showUnmarked, showUnreviewed, skip, toggleAbsent, toggleFlag, toggleRow, unmark } from "./actions.js";
import { byId, element, say } from "./dom.js";
import { toggleCode } from "./dossier.js";
import { openFiles, saveFile } from "./files_dialog.js";
import { openFind } from "./find_dialog.js";
import { openMarker } from "./marker_dialog.js";
import { openWeights } from "./weights_dialog.js";
/** @import { Sitting } from "./sitting.js" */

function moveRow(sitting, step) {
  byId("rows").children[sitting.row + step]?.querySelector("input").focus();
}

function overtype(field) {
  field.focus();
  field.select();
}

/** After a paper from a pile it asks for the next code, so that no ticks go to a paper that is not in hand.
 * @param {Sitting} sitting */
function finishAndGoOn(sitting, samePaper = false) {
  const { answer, codeInHand } = sitting;
  finish(sitting, { samePaper });
  if (codeInHand && sitting.answer !== answer && !(samePaper && sitting.codeInHand)) openFind(sitting);
}

function repeatLast(sitting) {
  if (adoptLast(sitting)) finishAndGoOn(sitting);
}

function overruleOthers(sitting) {
  // A question that Enter alone answers would be answered by any sentence that begins with M.
  const reply = prompt('Type "yes" to let your mark for this answer overrule by-hand.csv and the loaded markers.');
  if (reply?.trim().toLowerCase() === "yes") finish(sitting, { overrule: true });
  else say("Nothing was overruled.");
}

const typePoints = (sitting) => overtype(byId("rows").children[sitting.row]?.querySelector(".points") ?? byId("other"));
const tickAll = (sitting) =>
  score(sitting, sitting.question.optional ? { other: sitting.question.max_points } : { rows: sitting.mark.rows.map(() => 1) });
const undoLast = (sitting) => say(sitting.undo() ? "Undone." : "There is nothing to undo.");

/** @type {Record<string, {key: string, help: string, run: (sitting: Sitting) => void}>} */
export const COMMANDS = {
  up: { key: "↑", help: "Go to the row above", run: (sitting) => moveRow(sitting, -1) },
  down: { key: "↓", help: "Go to the row below", run: (sitting) => moveRow(sitting, 1) },
  tick: { key: "Space", help: "Tick the current row", run: (sitting) => toggleRow(sitting, sitting.row) },
  half: { key: "H", help: "Give half points for the current row",
    run: (sitting) => toggleRow(sitting, sitting.row, 0.5) },
  part: { key: "P", help: "Type the points for the current row, or for code", run: typePoints },
  other: { key: "O", help: "Add or deduct points outside the scheme", run: () => overtype(byId("other")) },
  all: { key: "A", help: "Tick all rows, or give code full points", run: tickAll },
  zero: { key: "Z", help: "Give no points", run: giveZero },
  remark: { key: "R", help: "Write a remark; ↓ chooses an earlier one, Shift+Enter adds a line, Enter finishes",
    run: () => byId("remark").focus() },
  finish: { key: "Enter", help: "Confirm the mark and continue", run: finishAndGoOn },
  repeat: { key: "B", help: "Give the same points and remark as before, and continue", run: repeatLast },
  paper: { key: "E", help: "Confirm, but stay with this student", run: (sitting) => finishAndGoOn(sitting, true) },
  clear: { key: "X", help: "Remove your mark", run: unmark },
  absent: { key: "Delete", help: "Leave out a student with neither notebook nor paper", run: toggleAbsent },
  undo: { key: "U", help: "Undo", run: undoLast },
  flag: { key: "F", help: "Flag the answer for later review", run: toggleFlag },
  program: { key: "C", help: "Show or hide a student's code, or resize a team's code panel", run: toggleCode },
  forward: { key: "→", help: "Skip to the next answer", run: skip },
  back: { key: "←", help: "Go back", run: (sitting) => sitting.back() },
  unmarked: { key: "N", help: "Go to the next unmarked answer", run: showUnmarked },
  review: { key: "K", help: "Go to the next failed code that nobody has reviewed", run: showUnreviewed },
  question: { key: "Q", help: "Go to the next question", run: showNextQuestion },
  find: { key: "G", help: "Find an answer by its paper's code or by its text", run: openFind },
  flagged: { key: "V", help: "List the flagged answers", run: (sitting) => openFind(sitting, "flagged") },
  disagreements: { key: "D", help: "List the disagreements to settle",
    run: (sitting) => openFind(sitting, "disagreements") },
  adopt: { key: "T", help: "In a disagreement, adopt another marker's mark", run: adoptNext },
  overrule: { key: "M", help: "Let your mark overrule by-hand.csv and the loaded files", run: overruleOthers },
  weights: { key: "W", help: "Change the row weights", run: openWeights },
  marker: { key: "I", help: "Change the marker or the share", run: openMarker },
  save: { key: "S", help: "Save your file", run: saveFile },
  files: { key: "L", help: "Load your own or other markers' files", run: openFiles },
  help: { key: "?", help: "Show this help", run: openHelp },
};

function openHelp() {
  const digits = { key: "1 to 9", help: "Tick that row; with more than nine rows, type two digits, such as 03 or 12" };
  byId("keys").replaceChildren(...[digits, ...Object.values(COMMANDS)].map(({ key, help }) =>
    element("div", {}, element("dt", {}, element("kbd", {}, key)), element("dd", {}, help))));
  byId("help").showModal();
}

/** @param {Sitting} sitting @param {string} name */
export function runCommand(sitting, name) {
  say("");
  COMMANDS[sitting.marker ? name : "marker"].run(sitting);
}
