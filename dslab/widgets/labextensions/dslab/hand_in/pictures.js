// The server of `lab` adds the widgets' PNGs only to the saved file: see dslab/widgets/png_on_save.py.
// A hand-in needs them too, because its reader may have no extension, and will not trust it.
import { textOf } from "../cells.js";

const SVG = "image/svg+xml",
  PNG = "image/png";

/** @param {{cells: any[]}} notebook */
function picturesIn(notebook) {
  const outputs = notebook.cells.flatMap((cell) => cell.outputs ?? []);
  return outputs.filter((output) => output.metadata?.[SVG]?.plays && output.data?.[SVG]).map((output) => output.data);
}

/**
 * Returns a copy of the notebook, with those of its missing PNGs that the file at `path` has.
 * @param {{cells: any[]}} notebook
 * @param {{get: (path: string, options: object) => Promise<any>}} contents
 * @param {string} path
 */
export async function withSavedPngs(notebook, contents, path) {
  const copy = structuredClone(notebook);
  const missing = picturesIn(copy).filter((data) => !data[PNG]);
  if (!missing.length) return copy;
  const file = await contents.get(path, { content: true, type: "notebook" }).catch(() => null);
  if (!file) return copy; // the answers can be handed in without a server
  const saved = picturesIn(file.content);
  for (const data of missing) {
    const same = saved.find((other) => other[PNG] && textOf(other[SVG]) === textOf(data[SVG]));
    if (same) data[PNG] = same[PNG];
  }
  return copy;
}
