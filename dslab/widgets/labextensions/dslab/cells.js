// What the features of this extension share.

/**
 * @typedef {object} Lab What a feature gets of JupyterLab.
 * @property {any} app
 * @property {any} NotebookActions
 * @property {(name: string) => Promise<any>} load gives one of JupyterLab's packages, such as "@jupyterlab/cells"
 * @property {Set<any>} panels the open notebooks
 * @property {{first: string, editions: Record<string, string>, pages: Record<string, string[]>}} [site] only in JupyterLite
 * @property {boolean} [isOnBinder]
 * @property {boolean} [savesOften] only under `dslab lab`
 * @property {(notebook: any) => any} panelOf the panel whose content this is
 * @property {(prepare: (panel: any) => void) => void} onNotebook calls this for each notebook that is opened
 * @property {(css: string) => void} addStyle
 */
/** @typedef {(lab: Lab) => void | Promise<void>} Feature */

export const element = (name, properties = {}, ...children) => {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
};

export const outputsOf = (cell) => Array.from({ length: cell.outputs?.length ?? 0 }, (_, i) => cell.outputs.get(i));

/** A text of an output. A file has it as a list of lines, which a Jupyter server joins but JupyterLite does not. */
export const textOf = (value) => [value ?? ""].flat().join("");

/** Python that calls a function of the package with texts, and defines no name in the notebook. */
export const python = (module, name, ...texts) =>
  `__import__("importlib").import_module("${module}").${name}(${texts.map((text) => JSON.stringify(text)).join(", ")})`;

/** Selects a cell and starts it, as soon as the kernel is ready. */
export async function selectAndRun(NotebookActions, { content, sessionContext }, cell) {
  await sessionContext.ready; // while the kernel starts, JupyterLab would clear the output and run nothing
  await sessionContext.session?.kernel?.info; // JupyterLite calls it ready before Python is
  if (cell.isDisposed) return;
  content.deselectAll();
  content.activeCellIndex = content.widgets.indexOf(cell);
  NotebookActions.run(content, sessionContext);
}
