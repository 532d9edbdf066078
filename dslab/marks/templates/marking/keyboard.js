// Turns keys into commands, on any layout.
import { toggleRow } from "./actions.js";
import { COMMANDS, runCommand } from "./commands.js";
import { byId, focusAnswer, say } from "./dom.js";
import { rowDigits } from "./scheme_view.js";
/** @import { Sitting } from "./sitting.js" */

const KEY_NAMES = { "ArrowUp": "↑", "ArrowDown": "↓", "ArrowLeft": "←", "ArrowRight": "→", " ": "Space", "/": "G", "?": "?" };
const SCORING_COMMANDS = ["tick", "half", "all", "zero", "clear", "adopt", "repeat"];

/** Names a key by its sign, or by its place where the layout has no digit or Latin letter there.
 * @param {KeyboardEvent} event @returns {string} */
export function keyName({ key = "", code = "" }) {
  if (/^[a-z0-9]$/i.test(key)) return key.toUpperCase();
  if (key in KEY_NAMES) return KEY_NAMES[key];
  const isByPlace = code.startsWith("Digit") || (code.startsWith("Key") && /^[\p{L}\p{M}]+$/u.test(key));
  return isByPlace ? code.at(-1) : key;
}

/** Whether the element with the focus has its own use for this key. */
function belongsTo(target, key) {
  if (key === "Enter") return target.matches("button, summary, a");
  if (key === "Space") return target.matches("button, summary, input, #reference, #dossier");
  return (key === "↑" || key === "↓") && target.matches("#reference, #failure *, #dossier, #dossier *");
}

/** Makes a change, but asks first if the mark is finished. Enter keeps the mark, since it may follow a stray key.
 * @param {Sitting} sitting @param {() => void} change */
function changeMark(sitting, change) {
  if (!sitting.locked || !sitting.mark.done) return change();
  byId("unlock-change").onclick = () => {
    sitting.locked = false;
    change();
  };
  byId("unlock").showModal();
}

/** Ticks the row once its number is whole. Returns the digits that wait for more.
 * @param {Sitting} sitting @param {string} digits */
function typeRowNumber(sitting, digits) {
  if (digits.length < rowDigits(sitting.question)) {
    say(`Row ${digits}…: type the next digit.`);
    return digits;
  }
  say("");
  focusAnswer();
  changeMark(sitting, () => {
    if (Number(digits) === 0) runCommand(sitting, "zero");
    else toggleRow(sitting, Number(digits) - 1);
    byId("rows").children[sitting.row].scrollIntoView({ block: "nearest" });
  });
  return "";
}

/** @param {Sitting} sitting */
export function connectKeyboard(sitting) {
  let digits = "";
  addEventListener("pointerdown", () => (digits = ""));
  byId("stray").addEventListener("focusin", () => (digits = ""));
  addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.isComposing || event.altKey || event.key === "Shift") return;
    if (document.querySelector("dialog[open]")) return;
    const target = /** @type {HTMLElement} */ (event.target);
    const key = keyName(event);
    const isTyping = target.matches("textarea, .points");
    const waiting = digits;
    digits = "";
    if (event.ctrlKey || event.metaKey) {
      if (event.shiftKey || !(key === "S" || (key === "Z" && !isTyping))) return;
      focusAnswer();
      runCommand(sitting, key === "S" ? "save" : "undo");
    } else if (key === "Escape" || (isTyping && key === "Enter" && !event.shiftKey)) {
      byId("remarks").replaceChildren();
      focusAnswer();
    } else if (isTyping || belongsTo(target, key) || (!sitting.settings.shortcuts && /^[\w?]$/.test(key))) {
      return;
    } else if (/^\d$/.test(key) && sitting.marker && sitting.question.optional) {
      changeMark(sitting, () => runCommand(sitting, "other"));
      return; // The digit goes into the field.
    } else if (/^\d$/.test(key) && sitting.marker) {
      digits = event.repeat ? waiting : typeRowNumber(sitting, waiting + key);
    } else {
      const name = Object.keys(COMMANDS).find((command) => COMMANDS[command].key === key);
      if (!name) return;
      focusAnswer();
      if (waiting) say(`"${waiting}" did not tick a row. Type every digit of the row's number.`, { problem: true });
      else if (!event.repeat && SCORING_COMMANDS.includes(name)) changeMark(sitting, () => runCommand(sitting, name));
      else if (!event.repeat || event.key.startsWith("Arrow")) runCommand(sitting, name);
    }
    event.preventDefault();
  });
}
