// Marks each request to run code, so that `has_extension` in dslab/common/notebook_host.py knows which buttons the student has.
// A mark on the request outlives a restart of the kernel, and says nothing about another editor on the same kernel.
import { about, isCheck, sourceOf } from "./exercises.js";
import { IN_NOTEBOOK } from "./first_answers.js";

/**
 * A check also gets the student's cells as they are on the screen, so that it can say which of them counts.
 * @param {any} model JupyterLab's model of the notebook
 * @param {string | undefined} cellId
 */
function cellsFor(model, cellId) {
  const cells = [...(model?.cells ?? [])].filter(({ type }) => type === "code");
  if (!cells.some((cell) => cell.id === cellId && isCheck(cell))) return undefined;
  return cells
    .filter((cell) => (about(cell).role ?? "answer") === "answer")
    .map((cell) => ({ id: cell.id, source: sourceOf(cell), metadata: { dslab: about(cell) } }));
}

/** @type {import("./cells.js").Feature} */
export function activate({ onNotebook }) {
  onNotebook(({ sessionContext, context }) => {
    const mark = () => {
      const kernel = sessionContext.session?.kernel;
      if (!kernel) return;
      const send = kernel.requestExecute.bind(kernel);
      /** @type {(content: object, disposeOnDone?: boolean, metadata?: any) => any} */
      const sendMarked = (content, disposeOnDone, metadata) =>
        send(content, disposeOnDone, {
          ...metadata,
          dslab_extension: true,
          dslab_cells: cellsFor(context.model, metadata?.cellId),
          [IN_NOTEBOOK]: context.model.getMetadata(IN_NOTEBOOK),
        });
      kernel.requestExecute = sendMarked;
    };
    sessionContext.kernelChanged.connect(mark);
    mark();
  });
}
