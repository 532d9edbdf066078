// Starts the marking page. The files of this folder are joined into one script without their import lines,
// so each import has one line, and no two files share a top-level name.
import { runCommand } from "./commands.js";
import { byId, focusAnswer } from "./dom.js";
import { connectFind } from "./find_dialog.js";
import { connectKeyboard } from "./keyboard.js";
import { Ledger } from "./ledger.js";
import { loadMarksFile } from "./marks_file.js";
import { connectRemarks } from "./remarks.js";
import { Sitting } from "./sitting.js";
import { Store } from "./store.js";
import { connectStrayText } from "./stray_text.js";
import { draw } from "./view.js";

/** Returns a function that runs `work` once for all calls that one event causes. @param {() => void} work */
function batched(work) {
  let isDue = false;
  return () => {
    if (isDue) return;
    isDue = true;
    queueMicrotask(() => {
      isDue = false;
      work();
    });
  };
}

/** A button hands the focus back, so that the next Enter finishes the mark. @param {Sitting} sitting */
function connectButtons(sitting) {
  let isRefused = false; // A click that leaves a field with wrong points must not finish the mark without them.
  addEventListener("points-refused", () => (isRefused = true));
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, () => (isRefused = false), true);
  const clicked = (event) => {
    const button = event.target.closest("button");
    if (!button) return;
    if ("close" in button.dataset) button.closest("dialog").close();
    if (!button.closest("dialog[open]")) focusAnswer();
    if (button.dataset.command && !isRefused) runCommand(sitting, button.dataset.command);
  };
  addEventListener("click", clicked);
}

/** Shows the marks that count already. `week` names any file that is damaged. @param {Ledger} ledger */
async function loadCountedMarks(ledger) {
  for (const text of ledger.data.saved) await loadMarksFile(ledger, new File([text], "")).catch(() => null);
}

async function main() {
  const data = JSON.parse(byId("data").textContent);
  if (!data.answers.length) {
    byId("nothing").hidden = false;
    for (const button of document.querySelectorAll("button")) button.hidden = true;
    return;
  }
  const store = new Store(data.key);
  // A ledger notes the retired answers when it is created, so the sitting needs a new one after the loading.
  await loadCountedMarks(new Ledger(data, store));
  const sitting = new Sitting(new Ledger(data, store), batched(() => draw(sitting)));
  connectButtons(sitting);
  connectStrayText(sitting);
  connectKeyboard(sitting);
  connectRemarks(sitting);
  connectFind(sitting);
  addEventListener("beforeunload", (event) => {
    if (store.failed && store.names.some((marker) => store.isUnsaved(marker))) event.preventDefault();
  });
  draw(sitting);
  runCommand(sitting, "marker");
}

addEventListener("DOMContentLoaded", main);
