// Brings back the last answer that passed. dslab/widgets/progress/kept_answers.py keeps it outside the notebook, and a
// verdict says only that there is one, so the button shows even before a kernel has started. The check's cell copies that
// into its own metadata, so that the button outlasts *Clear Outputs*.
import { askKernel } from "./ask.js";
import { element, outputsOf } from "./cells.js";
import { control } from "./check_button.js";
import { checksum } from "./course/ticks.js";
import { about, answerOf, checksOf, isCheck, plain, sourceOf } from "./exercises.js";
import { nameOf } from "./originals.js";
import { edit, keptCell } from "./restore.js";
import { withoutEditing } from "./saving.js";

const IN_CELL = "dslab_kept";
const NOTE_KEYS = ["checksum", "passed", "of", "lost", "judged"]; // saving a notebook changes their order
const LABEL = "Bring back my last passing answer";
const STYLE = `
.dslab-line button.dslab-bring-back { margin-left: auto; text-decoration: underline; text-underline-offset: 3px; }
.dslab-line button.dslab-bring-back[aria-disabled="true"] { opacity: .6; cursor: progress; }
@media print { .dslab-bring-back { display: none; } }`;

/**
 * Copy into a check's metadata what its verdict says about the kept answer. Without a verdict, the last copy stays.
 * @param {any} model of the notebook
 * @param {any} check
 */
function noteKept(model, check) {
  const verdict = outputsOf(check).findLast(({ metadata }) => metadata.dslab?.verdict)?.metadata.dslab;
  if (!verdict) return;
  const note = verdict.kept && { ...verdict.kept, judged: checksum(String(verdict.judged)) };
  if (JSON.stringify(note, NOTE_KEYS) === JSON.stringify(check.getMetadata(IN_CELL), NOTE_KEYS)) return;
  withoutEditing(model, () => (note ? check.setMetadata(IN_CELL, note) : check.deleteMetadata(IN_CELL)));
}

/**
 * Return the label of an exercise's button, or "" if its checks know of no kept answer other than the present one.
 * @param {any[]} cells
 * @param {string} exercise
 */
function labelFor(cells, exercise) {
  const notes = checksOf(cells, exercise).flatMap((check) => check.getMetadata(IN_CELL) ?? []);
  const answer = notes.length && answerOf(cells, exercise);
  if (!answer) return "";
  const sum = checksum(sourceOf(answer));
  const isEdited = notes.every((note) => note.checksum !== sum);
  // Only the kernel notices an experiment in a file or in another cell.
  const hasFailed = notes.some(({ lost, judged }) => lost && judged === sum);
  if (!isEdited && !hasFailed) return "";
  const passed = Math.max(...notes.map((note) => note.passed));
  const total = notes[0].of;
  return passed < total ? `Bring back my answer that passed ${passed} of ${total} checks` : LABEL;
}

/**
 * Put back the kept cells in one step that Z undoes, each with its present text below it. Return whether any differed.
 * @param {any} panel
 * @param {any} answer the model of the answer's cell
 * @param {{code: string, helpers: Record<string, string>}} kept
 */
async function putBack(panel, answer, { code, helpers }) {
  const cells = [...panel.model.cells];
  const onScreen = new Set(cells.filter(({ type }) => type === "code").map((cell) => plain(sourceOf(cell))));
  const texts = new Map(Object.entries(helpers).filter(([, text]) => !onScreen.has(plain(text))));
  if (plain(code) !== plain(sourceOf(answer))) texts.set(answer.id, code);
  if (!texts.size) return false;
  const deleted = [...texts].filter(([id]) => !cells.some((cell) => cell.id === id));
  const answerId = answer.id;
  await edit(panel, answerId, (notebook) => {
    // Going upwards leaves the positions of the remaining cells as they are.
    for (const [at, cell] of [...cells.entries()].reverse()) {
      const { id, type } = cell;
      if (texts.has(id)) {
        const metadata = type === "code" ? cell.toJSON().metadata : {};
        const restored = { id, cell_type: "code", source: texts.get(id), metadata };
        const present = sourceOf(cell);
        notebook.deleteCell(at);
        notebook.insertCells(at, present.trim() ? [restored, keptCell(present, restored)] : [restored]);
      }
      if (id === answerId && deleted.length) {
        const returning = deleted.map(([helperId, source]) => ({ id: helperId, cell_type: "code", source }));
        notebook.insertCells(at, returning);
      }
    }
  });
  return true;
}

/**
 * Reload the open editors of files that Python has put back, and return a sentence about each file.
 * @param {any} app
 * @param {any} panel
 * @param {Record<string, string>} backups by each file's path, that of its copy
 */
function reportFiles(app, panel, backups) {
  const folder = panel.context.path.replace(/[^/]*$/, "");
  return Object.entries(backups).map(([name, backup]) => {
    const editor = [...app.shell.widgets("main")].find(({ context }) => context?.path === folder + name);
    if (editor && !editor.context.model.dirty) editor.context.revert();
    return `${name} is back as it was when it passed.${backup && ` Your later version is in ${backup}.`}`;
  });
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, load, onNotebook, addStyle }) {
  addStyle(STYLE);
  const [{ Dialog, showDialog }, { Widget }] = await Promise.all([
    load("@jupyterlab/apputils"),
    load("@lumino/widgets"),
  ]);
  /** @type {(title: string, lines: string[]) => void} */
  const tell = (title, lines) => {
    const node = element("div", {}, ...lines.map((line) => element("p", {}, line)));
    showDialog({ title, body: new Widget({ node }), buttons: [Dialog.okButton()] });
  };

  /** @type {(panel: any, exercise: string, button: HTMLElement) => Promise<void>} */
  const bringBack = async (panel, exercise, button) => {
    if (button.ariaDisabled) return;
    button.ariaDisabled = "true"; // the kernel may be busy, or still starting
    try {
      const kept = await askKernel(panel, "dslab.widgets.progress.kept_answers", "bring_back", exercise);
      const hasChangedCells = await putBack(panel, answerOf([...panel.model.cells], exercise), kept);
      const files = reportFiles(app, panel, kept.backups);
      if (files.length) tell("Your passing answer is back", files);
      else if (!hasChangedCells)
        tell("Nothing was changed", ["This is already the answer that passed. Check it again."]);
    } catch (error) {
      tell("Your answer was not brought back", [`${error.message}.`]);
    } finally {
      button.ariaDisabled = null;
    }
  };

  /** @type {(panel: any) => void} */
  const showButtons = (panel) => {
    if (panel.isDisposed) return;
    const cells = [...panel.model.cells];
    for (const check of cells.filter(isCheck)) noteKept(panel.model, check);
    for (const { model, node } of panel.content.widgets.filter((widget) => isCheck(widget.model))) {
      const line = node.querySelector(".dslab-check")?.parentElement;
      if (!line) continue;
      const { exercise } = about(model);
      const label = labelFor(cells, exercise);
      const shown = line.querySelector(".dslab-bring-back");
      if ((shown?.textContent ?? "") === label) continue;
      shown?.remove();
      if (!label) continue;
      const button = control(label, { className: "dslab-bring-back" });
      button.onclick = () => bringBack(panel, exercise, button);
      // JupyterLab would select the cell when the mouse goes down, and may scroll the button away before it comes up.
      button.addEventListener("mousedown", (event) => event.preventDefault());
      line.append(button);
    }
  };

  onNotebook(async (panel) => {
    await panel.context.ready;
    if (!nameOf(panel)) return;
    let frame = 0;
    const refresh = () => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(() => showButtons(panel));
    };
    panel.content.modelContentChanged.connect(refresh);
    // A cell is drawn only when it first comes into view, and its line with it.
    for (const widget of panel.content.widgets) if (isCheck(widget.model)) widget.ready.then(refresh);
  });
}
