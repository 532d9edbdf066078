// Brings back a code cell of the course that was changed or deleted. The student's version stays below it, as a raw cell.
import { control } from "./check_button.js";
import { element } from "./cells.js";
import { MARKER, about, plain, sourceOf } from "./exercises.js";
import { FILE, askForOriginals, compare, isChanged, nameOf, readOriginals } from "./originals.js";

const KEPT = "dslab_version_of"; // in the raw cell's metadata: the id of the original
const HEADING = "# Your earlier version of the cell above. It is not run and not graded.\n";
const NOT_FOUND = `The course's cells are stored in notebooks/${FILE}, which was not found. Move this notebook into the `
  + 'notebooks folder, or try again when its kernel is idle. If the file is missing, run "python -m dslab update".';
const OTHER_EDITION = "This notebook is from another edition of the course. The cell will come from the installed edition and may not "
  + "fit the cells around it until you update the notebook. What you wrote stays in the notebook.";
const STYLE = `
.jp-Cell-inputWrapper.dslab-offers { position: relative; padding-bottom: 24px; }
.jp-Cell-inputWrapper > .dslab-restore { position: absolute; right: 4px; bottom: 0; }
.jp-Cell-footer.dslab-offers { height: auto; }
.dslab-line.dslab-restore button { flex: initial; text-align: left; text-decoration: underline; text-underline-offset: 3px; }
@media print { .dslab-line.dslab-restore { display: none; } }`;

/** The raw cell that keeps a text. It has no marker line, by which the grader would take it for the answer. */
export function keptCell(text, original) {
  const marker = original.source.split("\n").find((line) => MARKER.test(line));
  const lines = text.split("\n").filter((line) => line !== marker).map((line) => (MARKER.test(line) ? line.replace("exercise:", "exercise") : line));
  // Without a type, an export would read the text as HTML or LaTeX.
  return { cell_type: "raw", source: HEADING + lines.join("\n"), metadata: { [KEPT]: original.id, raw_mimetype: "text/plain" } };
}

/** The text in a kept cell, with its marker line again. */
function keptText(kept, original) {
  const lines = sourceOf(kept).replace(HEADING, "").split("\n"), given = original.source.split("\n");
  const marker = given.find((line) => MARKER.test(line));
  if (marker) lines.splice(Number(lines[0].startsWith("%%")), 0, marker);
  return lines.join("\n");
}

/** Changes the cells in one step that Z undoes, and selects the cell with this id. */
export async function edit({ content, model: { sharedModel } }, id, change) {
  content.mode = "command";
  sharedModel.undoManager.stopCapturing();
  sharedModel.transact(() => change(sharedModel));
  sharedModel.undoManager.stopCapturing();
  content.deselectAll();
  content.activeCellIndex = content.widgets.findIndex(({ model }) => model.id === id);
  const cell = content.activeCell;
  cell.addClass("dslab-restored");
  cell.model.contentChanged.connect(() => content.mode === "edit" && cell.removeClass("dslab-restored"));
  await content.scrollToItem(content.activeCellIndex).catch(() => {}); // the reader has gone elsewhere
  await cell.ready;
  if (content.activeCell === cell) cell.node.focus({ preventScroll: true });
}

/** Gives a cell its original's text, or that of a `kept` cell, which goes. Any other text that it has is kept below it. */
function replace(panel, cell, original, kept) {
  const { metadata, outputs = [] } = cell.toJSON(), text = sourceOf(cell), cells = [...panel.model.cells];
  const source = kept ? keptText(kept, original) : original.source;
  const restored = { id: original.id, cell_type: "code", source, metadata: { ...metadata, ...original.metadata },
    outputs: outputs.filter(({ data }) => data && original.metadata.dslab.role === "demo") }; // a lab keeps its Run button
  const isOwn = !["", plain(original.source), plain(source)].includes(plain(text));
  return edit(panel, original.id, (notebook) => {
    const at = cells.filter((other) => other !== kept).indexOf(cell);
    if (kept) notebook.deleteCell(cells.indexOf(kept));
    notebook.deleteCell(at);
    notebook.insertCells(at, isOwn ? [restored, keptCell(text, original)] : [restored]);
  });
}

/** Inserts deleted cells that belong below the same cell, and below its kept versions. */
function insert(panel, missing) {
  const [{ above, original: first }] = missing, cells = [...panel.model.cells];
  let at = cells.indexOf(above) + 1;
  while (above && cells[at]?.getMetadata(KEPT) === above.id) at++;
  return edit(panel, first.id, (notebook) => notebook.insertCells(at, missing.map(({ original }) => ({ ...structuredClone(original), cell_type: "code" }))));
}

/** Shows a button in one area of a cell, or none if there is no label. */
function offer(widget, selector, label, onclick) {
  const area = widget.node.querySelector(selector);
  if (!area) return;
  area.classList.toggle("dslab-offers", Boolean(label));
  const line = area.querySelector(":scope > .dslab-restore");
  if (!label) line?.remove();
  else if (line) Object.assign(line.firstChild, { onclick }, line.textContent === label ? {} : { textContent: label });
  // JupyterLab would select the cell when the mouse goes down, and may scroll the button away before it comes up.
  else area.append(element("div", { className: "dslab-line dslab-restore", onmousedown: (event) => event.preventDefault() }, control(label, { onclick })));
}

/** @type {import("./cells.js").Feature} */
export async function activate({ app, NotebookActions, load, panels, panelOf, onNotebook, addStyle }) {
  addStyle(STYLE);
  const { Dialog, ICommandPalette, InputDialog, showDialog } = await load("@jupyterlab/apputils");
  const tell = (title, body) => showDialog({ title, body, buttons: [Dialog.okButton()] });
  const originalsOf = new WeakMap(), atOpening = new WeakMap(), awaited = new WeakSet(), due = new WeakSet(), asked = new WeakSet();

  /** Compares a notebook for a command, which says so if that is not possible. */
  const compared = async (panel) => {
    const originals = originalsOf.get(panel) ?? await readOriginals(app, panel) ?? await askForOriginals(panel);
    if (!originals) await tell("Nothing was restored", NOT_FOUND);
    if (!originals || panel.isDisposed) return undefined;
    originalsOf.set(panel, originals);
    return compare(panel, originals);
  };

  const restore = async (panel, cell) => {
    const found = await compared(panel), original = found?.pairs.get(cell);
    if (!found) return undefined;
    if (!original) return tell("Nothing was restored", "The installed course has no such code cell. Select the cell of an exercise or a lab.");
    if (!isChanged(cell, original)) return tell("Nothing was restored", "This cell already matches the original.");
    const hasSameSkeleton = about(cell).stub && about(cell).stub === original.metadata.dslab.stub;
    if (found.isOtherEdition && !hasSameSkeleton) {
      const { button } = await showDialog({ title: "Restore this cell?", body: OTHER_EDITION, buttons: [Dialog.cancelButton(), Dialog.okButton({ label: "Restore" })] });
      if (!button.accept) return undefined;
    }
    return [...panel.model.cells].includes(cell) && replace(panel, cell, original);
  };

  const restoreDeleted = async (panel) => {
    const found = await compared(panel);
    if (!found) return undefined;
    if (!found.missing.length) return tell("Nothing was restored", "None of this notebook's original code cells is missing.");
    const items = found.missing.map(({ original: { id, source } }) => `${id}: ${source.trim().split("\n").at(-1).trim().slice(0, 60)}`);
    const { value } = await InputDialog.getItem({ title: "Restore a deleted cell", items, okLabel: "Restore",
      label: found.isOtherEdition ? OTHER_EDITION : "These original cells are missing:" });
    return value && insert(panel, [found.missing[items.indexOf(value)]]);
  };

  /** Compares again, because the notebook may have changed since the button was drawn. */
  const restoreBelow = (panel, cell) => {
    const below = compare(panel, originalsOf.get(panel)).missing.filter(({ above }) => above === cell);
    if (below.length) insert(panel, below);
  };

  const showButtons = (panel) => {
    if (panel.isDisposed || !nameOf(panel) || !originalsOf.get(panel)) return;
    const { pairs, missing, isOtherEdition } = compare(panel, originalsOf.get(panel));
    for (const widget of panel.content.widgets) {
      const cell = widget.model, original = pairs.get(cell), keeps = cell.getMetadata(KEPT);
      if (!awaited.has(widget)) widget.ready.then(() => refresh(panel));
      awaited.add(widget);
      // In another edition, a difference in a lab's cell is seldom the student's.
      const isEdited = original && isChanged(cell, original) && (!isOtherEdition || about(cell).role === "answer" || atOpening.get(cell) !== sourceOf(cell));
      const home = keeps && !original && [...pairs].find(([, { id }]) => id === keeps);
      if (home) offer(widget, ".jp-Cell-inputWrapper", "Use this version again", () => replace(panel, home[0], home[1], cell));
      else offer(widget, ".jp-Cell-inputWrapper", isEdited && "Restore this cell", () => restore(panel, cell));
      const below = isOtherEdition ? [] : missing.filter(({ above }) => above === cell);
      const label = below.length > 1 ? `Restore the ${below.length} code cells that are missing here` : "Restore the cell that is missing here";
      offer(widget, ".jp-Cell-footer", below.length && label, () => restoreBelow(panel, cell));
    }
  };
  function refresh(panel) {
    if (!due.has(panel)) requestAnimationFrame(() => due.delete(panel) && showButtons(panel));
    due.add(panel);
  }

  onNotebook(async (panel) => {
    await panel.context.ready;
    if (!nameOf(panel)) return;
    for (const cell of panel.model.cells) if (!atOpening.has(cell)) atOpening.set(cell, sourceOf(cell));
    panel.content.modelContentChanged.connect(() => refresh(panel));
    originalsOf.set(panel, await readOriginals(app, panel));
    refresh(panel);
  });
  // Until somebody has run a cell, a stranger's notebook gets no import.
  NotebookActions.executed.connect(async (_, { notebook, cell }) => {
    const panel = panelOf(notebook);
    if (!panel || cell.model?.type !== "code" || !nameOf(panel) || originalsOf.get(panel) || asked.has(panel)) return;
    asked.add(panel);
    originalsOf.set(panel, await askForOriginals(panel) ?? originalsOf.get(panel));
    refresh(panel);
  });

  const isOurs = () => panels.has(app.shell.currentWidget) && Boolean(nameOf(app.shell.currentWidget));
  const addCommand = (command, label, act) => {
    const execute = ({ fromMenu }) => {
      if (!isOurs()) return undefined;
      const panel = app.shell.currentWidget, clicked = fromMenu && app.contextMenuHitTest((node) => node.classList.contains("jp-Cell"));
      return act(panel, (panel.content.widgets.find(({ node }) => node === clicked) ?? panel.content.activeCell).model);
    };
    app.commands.addCommand(command, { label, isVisible: isOurs, isEnabled: isOurs, execute });
    app.contextMenu.addItem({ command, args: { fromMenu: true }, selector: ".jp-Notebook .jp-Cell", rank: 0 });
    app.resolveOptionalService(ICommandPalette).then((palette) => palette?.addItem({ command, category: "Course" }));
  };
  addCommand("dslab:restore-cell", "Restore this cell", restore);
  addCommand("dslab:restore-deleted", "Restore a deleted cell…", restoreDeleted);
  app.commands.addKeyBinding({ command: "notebook:undo-cell-action", keys: ["Accel Z"], selector: ".jp-Notebook.jp-mod-commandMode .jp-Cell.dslab-restored:focus" });
}
