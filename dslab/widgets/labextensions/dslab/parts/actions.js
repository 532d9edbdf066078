// Fits JupyterLab's actions to a notebook with hidden parts: none changes a hidden cell unseen, or loses the reader's place.
import { outputsOf } from "../cells.js";
import { releaseCell } from "./scrolling.js";
import { goToCell, isHidden, views } from "./view.js";

/** @typedef {import("./view.js").PartView} PartView */

/** Run many cells and stay; JupyterLab would go to the last. @param {PartView} view */
function runAndStay(view, run) {
  const { notebook } = view, index = notebook.activeCellIndex;
  const done = view.withoutScrolling(run);
  notebook.activeCellIndex = index;
  return done;
}

/** Remove cells, and stay in the part if they were its last. @param {PartView} view */
function removeAndStay(view, remove) {
  const { notebook } = view, done = view.withoutScrolling(remove);
  if (isHidden(notebook.activeCell) && !isHidden(notebook.widgets[notebook.activeCellIndex - 1])) notebook.activeCellIndex--;
  notebook.scrollToItem(notebook.activeCellIndex, "auto", 0).catch(() => {});
  return done;
}

/** Undo or redo, and go to the place that this changes. @param {PartView} view */
function undoInSight(view, undo) {
  const { notebook } = view;
  const added = [], aboveRemoved = [];
  const record = (_, { type, newIndex, newValues, oldIndex }) => {
    if (type === "add") added.push(...notebook.widgets.slice(newIndex, newIndex + newValues.length));
    else aboveRemoved.push(notebook.widgets[Math.max(0, oldIndex - 1)]);
  };
  notebook.model.cells.changed.connect(record);
  undo();
  notebook.model.cells.changed.disconnect(record);
  const changed = [...added, ...aboveRemoved], index = notebook.widgets.indexOf(changed[0]);
  if (index < 0) return;
  notebook.activeCellIndex = index;
  view.refresh({ alone: true, changed });
  notebook.scrollToItem(index).catch(() => {});
}

/** Show the cell at which a run through hidden parts stops. A reader who has gone on working is only told. */
function showStops(NotebookActions, Notification) {
  const runsHidden = new WeakSet(), watched = new WeakSet();
  let readerMoved = false;
  for (const kind of ["pointerdown", "keydown"]) addEventListener(kind, () => { readerMoved = true; }, true);
  function show(notebook, cell, what) {
    if (!readerMoved) return goToCell(notebook, cell, { focus: !cell.node.querySelector(".jp-Stdin") });
    const { title } = views.get(notebook).parts.find(({ cells }) => cells.includes(cell));
    const actions = [{ label: "Show the cell", callback: () => goToCell(notebook, cell) }];
    Notification.warning(`A cell ${what} in “${title}”.`, { autoClose: false, actions });
  }
  NotebookActions.executionScheduled.connect((_, { notebook, cell }) => {
    releaseCell(notebook);
    if (!views.has(notebook)) return;
    readerMoved = false;
    if (isHidden(cell)) runsHidden.add(notebook);
    if (!watched.has(cell)) cell.outputArea?.inputRequested.connect(() => isHidden(cell) && show(notebook, cell, "is waiting for your input"));
    watched.add(cell);
  });
  NotebookActions.executed.connect((_, { notebook, cell, success }) => {
    if (success || cell.isDisposed || !outputsOf(cell.model).some(({ type }) => type === "error")) return;
    if (isHidden(cell) || runsHidden.has(notebook)) show(notebook, cell, "stopped with an error");
  });
  NotebookActions.selectionExecuted.connect((_, { notebook }) => runsHidden.delete(notebook));
}

export function adaptActions(NotebookActions, Notification) {
  function mergeInSight({ notebook }, merge, above) {
    const other = notebook.activeCellIndex + (above ? -1 : 1);
    const selected = notebook.widgets.filter((cell) => notebook.isSelectedOrActive(cell));
    if (selected.length > 1 || !isHidden(notebook.widgets[other])) return merge();
    notebook.mode = "command";
    notebook.extendContiguousSelectionTo(other);
    Notification.info("These two cells are in different parts. To join them anyway, merge again.", { autoClose: 8000 });
  }
  /** @type {Record<string, (view: PartView, act: () => any, option: any) => any>} */
  const adapters = { runAll: runAndStay, runAllBelow: runAndStay, deleteCells: removeAndStay, cut: removeAndStay,
    undo: undoInSight, redo: undoInSight, mergeCells: mergeInSight };
  for (const [name, adapter] of Object.entries(adapters)) {
    const action = NotebookActions[name];
    NotebookActions[name] = (notebook, ...rest) => {
      const act = () => action(notebook, ...rest);
      return views.has(notebook) ? adapter(views.get(notebook), act, rest[0]) : act();
    };
  }
  showStops(NotebookActions, Notification);
}
