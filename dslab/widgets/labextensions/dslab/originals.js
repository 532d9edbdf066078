// The code cells of the course as it gives them out, from the file that dslab/authoring/originals.py writes.
import { python } from "./cells.js";
import { about, answerOf, plain, sourceOf } from "./exercises.js";

/** @typedef {{id: string, source?: string, metadata?: any}} Original Of a text cell, only the id is known. */
/** @typedef {Record<string, Original[]>} Originals By the notebook's name. */

export const FILE = "data/cells.json";
const KERNEL_MS = 5000;
// The first line of a folded cell; see dslab/authoring/folding.py. Older notebooks lack it, and Colab's have another.
const HEADING = /^# .* Run this cell with Shift\+Enter\.\n/;

/** The name that the build gave a students' notebook; a renamed copy has it too. */
export function nameOf({ model }) {
  const ours = model?.getMetadata("dslab");
  return ours?.kind === "student" ? ours.name : undefined;
}

/** @returns {Promise<Originals | undefined>} from the notebook's folder, or the nearest one above it that has the file */
export async function readOriginals({ serviceManager: { contents } }, panel) {
  const names = panel.context.path.split("/");
  const folders = names.map((_, depth) => names.slice(0, depth)).reverse();
  // A workshop lies one folder below the course's. Asking there first spares the server's log a 404 for each one.
  if (names.at(-2) === "workshops") folders.splice(0, 2, folders[1], folders[0]);
  for (const folder of folders) {
    try {
      const { content } = await contents.get([...folder, FILE].join("/"), { type: "file", format: "text", content: true });
      const originals = JSON.parse(content);
      if (Array.isArray(originals[nameOf(panel)])) return originals;
    } catch { /* it is not in this folder */ }
  }
  return undefined;
}

/** @returns {Promise<Originals | undefined>} from Python, which also finds a course that the server does not show */
export async function askForOriginals({ sessionContext }) {
  const cells = python("dslab.widgets.notebook.originals", "read_originals");
  try {
    const { done } = sessionContext.session.kernel.requestExecute({ code: "", silent: true, stop_on_error: false, user_expressions: { cells } });
    const { content } = await Promise.race([done, new Promise((_, reject) => { setTimeout(reject, KERNEL_MS); })]);
    return content.user_expressions.cells.data["application/json"];
  } catch {
    return undefined; // the kernel is missing or busy, or finds no such file
  }
}

const codeOf = (source) => plain(source).replace(HEADING, "");
export const isChanged = (cell, original) => cell.type !== "code" || codeOf(sourceOf(cell)) !== codeOf(original.source);

/** Finds the cell that came from an original. Splitting, pasting and some editors change ids, so it may be any of `unnamed`. */
function cellFrom(original, byId, unnamed) {
  if (byId.has(original.id) || !original.source) return byId.get(original.id);
  const { role, exercise } = original.metadata.dslab;
  return role === "answer" ? answerOf(unnamed, exercise) : unnamed.find((cell) => !isChanged(cell, original));
}

/**
 * Compares a notebook with the course's.
 * @param {Originals} originals
 * @returns {{pairs: Map<any, Original>, missing: {original: Original, above: any}[], isOtherEdition: boolean}} of cell models
 */
export function compare(panel, originals) {
  const cells = [...panel.model.cells], given = originals[nameOf(panel)] ?? [];
  const byId = new Map(cells.map((cell) => [cell.id, cell])), ids = new Set(given.map(({ id }) => id));
  const unnamed = cells.filter(({ id }) => !ids.has(id)), pairs = new Map(), missing = [];
  let above;
  for (const original of given) {
    const cell = cellFrom(original, byId, unnamed);
    if (original.source && cell) pairs.set(cell, original);
    else if (original.source) missing.push({ original, above });
    above = cell ?? above;
  }
  for (const answer of unnamed.filter((cell) => about(cell).role === "answer" && !pairs.has(cell))) {
    const moved = Object.values(originals).flat().find(({ id, source }) => source && id === answer.id);
    if (moved) pairs.set(answer, moved); // its exercise is in another notebook now
  }
  // A student can change neither the list of checks, nor a check, nor the fingerprint of a skeleton.
  const checks = given.filter(({ metadata }) => metadata?.dslab.role === "check").map(({ id }) => id);
  const isOtherEdition = String(checks) !== String(panel.model.getMetadata("dslab").checks ?? [])
    || [...pairs].some(([cell, original]) => (about(cell).role === "check" && isChanged(cell, original))
      || (about(cell).stub && about(cell).stub !== original.metadata.dslab.stub));
  return { pairs, missing, isOtherEdition };
}
