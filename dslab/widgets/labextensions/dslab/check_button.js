// One button checks an exercise. The code of checks, of imports and of labs with the key `fold` is folded away behind a line.
// Folded notes are passed in one step.
import { element, selectAndRun } from "./cells.js";
import { about, checksOf, isCheck, onlyImports, sourceOf } from "./exercises.js";

const STYLE = `
.dslab-folded:not(.dslab-unfolded) .jp-Cell-inputWrapper { display: none; }
.dslab-folded > .jp-Cell-header { height: auto; }
.dslab-line {
  display: flex; align-items: center; gap: 12px; box-sizing: border-box; max-width: 962px;
  margin-left: calc(var(--jp-cell-prompt-width) + var(--jp-cell-collapser-width));
  font: 400 var(--jp-ui-font-size1)/1.45 var(--jp-ui-font-family); color: var(--jp-ui-font-color1);
}
.dslab-line button { flex: none; min-height: 24px; padding: 0; border: 0; background: none; color: inherit; font: inherit; cursor: pointer; }
.dslab-drawing img { width: 420px; }
/* A tall run fits the window, so that the names of its lanes stay in sight. */
.dslab-drawing.dslab-run img { width: 720px; max-height: max(520px, 100vh - 130px); object-fit: contain; }
.dslab-drawing summary { width: fit-content; color: var(--jp-content-link-color); cursor: pointer; }
[data-jp-theme-light="false"] .dslab-drawing img { filter: invert(0.93) hue-rotate(180deg); }
.dslab-algorithm.dslab-algorithm table { margin-left: 0; }
.dslab-algorithm.dslab-algorithm :is(th, td) { text-align: left; }
.dslab-algorithm.dslab-algorithm p:has(+ ul) { margin-bottom: 0.2em; }
.dslab-algorithm.dslab-algorithm > ul { margin-top: 0; }
.dslab-algorithm.dslab-algorithm > :last-child { margin-bottom: 0; }
.dslab-line button[aria-expanded] { color: var(--jp-ui-font-color2); text-decoration: underline; text-underline-offset: 3px; }
.dslab-line button:focus-visible { outline: 2px solid var(--jp-brand-color1); outline-offset: 2px; }
.dslab-line button.dslab-run { color: var(--jp-ui-font-color2); text-decoration: underline; text-underline-offset: 3px; }
.dslab-line button.dslab-run:disabled { opacity: .6; cursor: progress; }
/* A lab has its own title, and a saved one its own button. */
.dslab-folded:has(.dslab-lab, .dslab-saved > img) .dslab-run + span, .dslab-folded:has(.dslab-saved.is-playable) .dslab-run { display: none; }
.dslab-line button.dslab-check, .jp-mod-noOutputs .dslab-line button.dslab-run {
  text-decoration: none;
  min-height: 30px; padding: 0 14px; border-radius: 6px; font-weight: 600; background: var(--jp-ui-font-color0); color: var(--jp-layout-color0);
}
.dslab-line [role="status"] { font-weight: 600; }
.dslab-notes .jp-showHiddenCellsButton div { font-size: 0; }
.dslab-notes .jp-showHiddenCellsButton::after { content: "Show the notes and problems"; }
.dslab-folded.jp-mod-active { box-shadow: inset 3px 0 var(--jp-brand-color1); }`;

export function control(label, properties) {
  const made = element("button", { type: "button", ...properties }, label);
  made.dataset.lmSuppressShortcuts = "true";
  return made;
}

/** Puts a line in the place of a cell's code; it also says while the cell runs, which the hidden prompt would. */
async function fold(widget, text, ...first) {
  widget.addClass("dslab-folded");
  await widget.ready;
  if (widget.isDisposed) return;
  const toggle = control("Show the code", { ariaExpanded: "false" }), status = element("span", { role: "status" });
  toggle.onclick = () => {
    const open = widget.toggleClass("dslab-unfolded");
    if (open && widget.inputHidden) widget.inputHidden = false;
    Object.assign(toggle, { ariaExpanded: String(open), textContent: `${open ? "Hide" : "Show"} the code` });
    widget.node.focus({ preventScroll: true });
  };
  widget.model.sharedModel.changed.connect(() => {
    status.textContent = widget.model?.executionState === "running" ? "Running…" : "";
  });
  const line = element("div", { className: "dslab-line" }, ...first, element("span", {}, text), toggle, status);
  widget.node.querySelector(".jp-Cell-header").replaceChildren(line);
}

/** The button that starts a folded lab. It takes no further clicks while the kernel starts, so that the cell runs once. */
function runButton(run) {
  const button = control("Run the cell", { className: "dslab-run" });
  button.onclick = () => {
    button.disabled = true;
    run().finally(() => { button.disabled = false; });
  };
  return button;
}

/** Lets the arrow keys stop at folded cells. JupyterLab passes every cell whose code is hidden. */
function stopAtFolds(NotebookActions) {
  const isStop = (cell) => !cell.isHidden && (!cell.inputHidden || cell.hasClass("dslab-folded"));
  for (const name of ["selectAbove", "selectBelow"]) {
    const select = NotebookActions[name];
    NotebookActions[name] = (notebook) => {
      const { widgets, activeCellIndex: at } = notebook;
      const next = name === "selectAbove" ? widgets.slice(0, at).findLast(isStop) : widgets.slice(at + 1).find(isStop);
      if (!next?.inputHidden || document.activeElement === notebook.layout.footer?.node) return select(notebook);
      notebook.activeCellIndex = widgets.indexOf(next);
      notebook.deselectAll();
      notebook.activate();
      return notebook.scrollToItem(notebook.activeCellIndex, "auto", 0).catch(() => {});
    };
  }
}

/** @type {import("./cells.js").Feature} */
export function activate({ app, NotebookActions, onNotebook, addStyle }) {
  addStyle(STYLE);
  stopAtFolds(NotebookActions);
  const folded = new WeakSet();

  /** Runs an exercise's checks until one fails, and shows the last verdict unless the student has gone elsewhere. */
  const check = async ({ content, sessionContext }, first, advance = false) => {
    await sessionContext.ready; // while the kernel starts, JupyterLab would run nothing
    const cells = [...content.model.cells];
    const checks = checksOf(cells, about(first.model).exercise).map((cell) => content.widgets[cells.indexOf(cell)]);
    content.mode = "command";
    content.deselectAll();
    content.activeCellIndex = content.widgets.indexOf(advance ? checks.at(-1) : first) + Number(advance);
    const stay = content.activeCell, moved = new AbortController();
    stay.node.focus({ preventScroll: true });
    content.node.addEventListener("wheel", () => moved.abort(), { signal: moved.signal, passive: true });
    await NotebookActions.runCells(content, checks, sessionContext);
    const verdict = checks.findLast((one) => one.model?.outputs.length)?.node.querySelector(".dslab-card");
    if (!moved.signal.aborted && content.activeCell === stay) verdict?.scrollIntoView({ block: "nearest" });
    moved.abort();
  };

  app.commands.addCommand("dslab:check", {
    execute: () => check(app.shell.currentWidget, app.shell.currentWidget.content.activeCell, true),
  });
  app.commands.addKeyBinding({ command: "dslab:check", keys: ["Shift Enter"], selector: ".jp-Notebook.jp-mod-commandMode .jp-Cell.dslab-first-check.jp-mod-active:focus" });
  app.commands.addKeyBinding({ command: "notebook:move-cursor-down", keys: ["Shift Enter"], selector: ".jp-Notebook.jp-mod-commandMode .jp-Cell.dslab-notes.jp-mod-active:focus" });

  const foldAll = (panel) => {
    const { model, widgets } = panel.content;
    if (panel.isDisposed || model?.getMetadata("dslab")?.kind !== "student") return;
    for (const widget of widgets.filter((one) => one.model && !folded.has(one))) {
      folded.add(widget);
      widget.toggleClass("dslab-notes", widget.model.type === "markdown" && /^(<a id=.*\n+)?### Notes: /.test(sourceOf(widget.model)));
      if (about(widget.model).role === "answer") widget.updateEditorConfig({ lineNumbers: true }); // feedback names lines
      if (onlyImports(widget.model)) fold(widget, "These imports run when you run a cell below them.");
      const label = about(widget.model).fold;
      if (label) fold(widget, label, runButton(() => selectAndRun(NotebookActions, panel, widget)));
      if (!isCheck(widget.model)) continue;
      const checks = checksOf([...model.cells], about(widget.model).exercise), at = checks.indexOf(widget.model);
      const title = (checks.length > 1 ? `Check ${at + 1} of ${checks.length}: ` : "") + (about(widget.model).title ?? "");
      widget.toggleClass("dslab-first-check", !at && checks.length > 1);
      fold(widget, title, ...(at ? [] : [control("Check my answer", { className: "dslab-check", onclick: () => check(panel, widget) })]));
    }
  };
  onNotebook((panel) => panel.context.ready.then(() => {
    foldAll(panel);
    panel.content.model?.cells.changed.connect(() => queueMicrotask(() => foldAll(panel)));
  }));
}
