// The guided lab of the first notebook starts by itself, when it is in view and Python is ready.
import { about, sourceOf } from "../exercises.js";
import { compare, isChanged, nameOf, readOriginals } from "../originals.js";
import { kernels } from "./kernel.js";

const STYLE = `
.dslab-starting .dslab-saved header > * { display: none; }
.dslab-starting .dslab-saved header::before { content: "This lab starts automatically when Python is ready."; visibility: visible; font-weight: 600; }`;

/** Whether a cell shows a lab with a guide. A recording would lack the guide, which needs Python. */
export const isGuided = (cell) => about(cell).role === "demo" && /\bguide=[\w.]*FIRST_MINUTE\b/.test(sourceOf(cell));

const inView = (node) => new Promise((resolve) => {
  new IntersectionObserver((entries, observer) => entries.some(({ isIntersecting }) => isIntersecting) && resolve(observer.disconnect())).observe(node);
});

/** @type {import("../cells.js").Feature} */
export async function activate({ app, NotebookActions, load, site, onNotebook, addStyle }) {
  addStyle(STYLE);
  const { CodeCell } = await load("@jupyterlab/cells"), started = new WeakSet();
  NotebookActions.executionScheduled.connect((_, { cell }) => started.add(cell.model));
  onNotebook(async (panel) => {
    const { content, context, sessionContext } = panel;
    await context.ready;
    const cell = context.path === site.first && nameOf(panel) && content.widgets.find(({ model }) => isGuided(model));
    if (!cell) return;
    const original = compare(panel, await readOriginals(app, panel) ?? {}).pairs.get(cell.model);
    // Only the course's own code runs unasked.
    const isDue = () => original && !cell.isDisposed && !started.has(cell.model) && !isChanged(cell.model, original);
    if (!isDue()) return;
    cell.addClass("dslab-starting");
    try {
      await sessionContext.ready;
      await kernels.get(sessionContext.session.kernel.id).ready;
      await sessionContext.session.kernel.info;
      await inView(cell.node);
      if (!isDue()) return;
      // For somebody who has only waited, the cell is selected, and so reveal.js shows the whole lab.
      if (!content.activeCellIndex && content.mode === "command" && content.outerNode.scrollTop < cell.node.offsetTop) {
        content.activeCellIndex = content.widgets.indexOf(cell);
      }
      // JupyterLab's own command would take the cursor out of the cell in which the student types.
      NotebookActions.executionScheduled.emit({ notebook: content, cell });
      await CodeCell.execute(cell, sessionContext);
    } catch { /* the line above the notebook says that Python has not started */ } finally {
      cell.removeClass("dslab-starting");
    }
  });
}
