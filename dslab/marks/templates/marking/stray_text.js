// Notices a sentence that is typed outside the remark, takes back what its keys did, and catches the rest of it.
import { COMMANDS } from "./commands.js";
import { byId, focusAnswer, say } from "./dom.js";
import { keyName } from "./keyboard.js";
/** @import { Sitting } from "./sitting.js" */

const PAUSE_MS = 1500; // Keys before such a pause are no part of the sentence.
const SYLLABLE_MS = 400;
/** Two different letters with a vowel, or "br". A or Z and then E marks a paper, and the field of P catches letters. */
const SYLLABLE = /(?!AE|ZE|.P|(.)\1)([AEIOU][A-Z]|[A-Z][AEIO]|BR)$/i;
const WITHIN_TEXT = ["Shift", "CapsLock", "AltGraph", "Dead", "Backspace"];
const TEXT_FIELDS = "textarea, #query, #name";

/** Whether the keys so far are text, and no row of shortcuts.
 * @param {string} typed ends with the event's key. @param {KeyboardEvent} event @param {boolean} isQuick */
function readsAsText(typed, event, isQuick) {
  const target = /** @type {HTMLElement} */ (event.target);
  if (target.matches(TEXT_FIELDS)) return /^(2nd|3rd|I) $/i.test(typed);
  if (target.matches(".points")) return /[\p{L} ]/u.test(event.key);
  if (event.key === " ") return typed.trim() !== "";
  const key = keyName(event);
  const isShortcut = /^\d$/.test(key) || Object.values(COMMANDS).some((command) => command.key === key);
  return !isShortcut || (isQuick && SYLLABLE.test(typed));
}

/** @param {Sitting} sitting @param {string} typed @param {() => void} rollBack */
function catchText(sitting, typed, rollBack) {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  focusAnswer(); // A field gives up its points when it is left, so this comes before the rollback.
  rollBack();
  say("You typed text outside the remark box. The shortcuts it triggered were undone.", { problem: true });
  byId("stray-text").value = typed;
  byId("stray-keep").onclick = () => {
    const remark = `${sitting.mark.remark}\n${byId("stray-text").value}`.trim();
    sitting.edit({ remark });
    say("The text was added to the remark.");
  };
  byId("stray").showModal();
}

/** @param {Sitting} sitting */
export function connectStrayText(sitting) {
  let typed = "";
  let lastAt = 0;
  let rollBack = null;
  /** @param {KeyboardEvent} event */
  const watch = (event) => {
    if (!sitting.answer || event.repeat || WITHIN_TEXT.includes(event.key)) return;
    const pause = event.timeStamp - lastAt;
    const isCharacter = event.key?.length === 1 && !event.ctrlKey && !event.metaKey && !event.altKey;
    lastAt = event.timeStamp;
    if (!isCharacter || pause > PAUSE_MS) typed = "";
    const target = /** @type {HTMLElement} */ (event.target);
    if (!isCharacter || (!typed && target.closest("dialog[open], textarea, .points"))) return;
    if (!typed) rollBack = sitting.checkpoint();
    typed += event.key;
    if (!readsAsText(typed, event, pause < SYLLABLE_MS)) return;
    event.preventDefault();
    catchText(sitting, typed, rollBack);
    typed = "";
  };
  addEventListener("keydown", watch, true);
  addEventListener("pointerdown", () => (typed = ""));
}
