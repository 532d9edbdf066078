// Lets the marker save and load files, and lists whose work is in this browser.
import { byId, counted, element, say } from "./dom.js";
import { loadMarksFile, marksFile } from "./marks_file.js";
import { fitsScheme } from "./points.js";
/** @import { Sitting } from "./sitting.js" */

/** Counts a marker's finished marks, in words. @param {Sitting} sitting @param {string} marker */
function tally({ store, ledger }, marker) {
  const done = [...store.recordsOf(marker).marks].filter(([, mark]) => mark.done);
  const valid = done.filter(([id, mark]) => ledger.answers.has(id) && fitsScheme(mark, ledger.questionOf(ledger.answers.get(id))));
  const outdated = done.length - valid.length;
  return counted(valid.length, "mark") + (outdated ? `, and ${outdated} whose answer or scheme is not on this page` : "");
}

/** @param {Sitting} sitting */
export function saveFile(sitting, marker = sitting.marker) {
  const file = marksFile(sitting.ledger, marker);
  element("a", { href: URL.createObjectURL(file), download: file.name }).click();
  sitting.store.noteSaved(marker);
  const sentences = [`${file.name} is being downloaded, with ${tally(sitting, marker)}.`];
  if (sitting.isMe(marker)) {
    const begun = sitting.ledger.data.answers.filter((answer) => sitting.isBegun(answer)).length;
    if (sitting.open.size) sentences.push(`Still unmarked: ${sitting.open.size}.`);
    if (begun) sentences.push(`Started but not confirmed with Enter: ${begun}.`);
    if (sitting.disputed.size && !sitting.isBlind) sentences.push(`Disagreements: ${sitting.disputed.size}.`);
  }
  say(sentences.join(" "));
}

/** @param {Sitting} sitting */
function listMarkers(sitting) {
  const { store } = sitting;
  const remove = (marker) => {
    if (!confirm(`Remove ${marker}'s marks from this browser? Only a saved file can restore them.`)) return;
    store.forget(marker);
    sitting.recount();
  };
  const button = (label, marker, act) => {
    const onclick = () => {
      act();
      listMarkers(sitting);
      byId("file").focus();
    };
    return element("button", { ariaLabel: `${label} the marks of ${marker}`, onclick }, label);
  };
  byId("markers").replaceChildren(...store.names.map((marker) => {
    const isUnsaved = store.isUnsaved(marker);
    const text = `${marker}: ${tally(sitting, marker)}${isUnsaved ? "; changed since last saved here" : ""}`;
    const item = element("li", { className: "line" }, element("span", { className: "wide" }, text));
    if (!sitting.isMe(marker) && !isUnsaved) item.append(button("Remove", marker, () => remove(marker)));
    item.append(button("Save", marker, () => saveFile(sitting, marker)));
    return item;
  }));
}

/** @param {Sitting} sitting @param {File[]} files */
async function loadFiles(sitting, files) {
  const wasOpen = sitting.leftLike(sitting.answer).has(sitting.answer);
  const lines = [];
  for (const file of files) {
    try {
      const { marker, uneven = true } = await loadMarksFile(sitting.ledger, file);
      const advice = uneven && sitting.settings.parts > 1 && !sitting.settings.uneven
        ? ' It may have been started with different shares. To keep those, press I and tick "Keep the earlier division".'
        : "";
      lines.push(element("p", {}, `Loaded ${marker}'s marks from ${file.name}.${advice}`));
    } catch (error) {
      lines.push(element("p", { className: "problem" }, `${file.name} was not loaded: ${error.message}`));
    }
  }
  const left = sitting.leftLike(sitting.answer);
  if (wasOpen && !left.has(sitting.answer)) sitting.show(sitting.nextIn(left) ?? sitting.answer);
  byId("file").value = "";
  byId("loaded").replaceChildren(...lines);
  listMarkers(sitting);
}

/** @param {Sitting} sitting */
export function openFiles(sitting) {
  byId("file").onchange = () => loadFiles(sitting, [...byId("file").files]);
  byId("loaded").replaceChildren();
  listMarkers(sitting);
  byId("files").showModal();
}
