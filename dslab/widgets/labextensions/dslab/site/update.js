// Brings the newer notebooks of the site into this browser, with the student's answers. Python does it: dslab/lite/update.py.
import { changeFiles, report } from "../all_work.js";
import { askKernel } from "../ask.js";

/** Whether this is the course's notebook, and of an edition that the site no longer has. A copy is the student's own. */
export function isOutdated({ editions }, { context: { path, model } }) {
  const edition = model.getMetadata("dslab_site")?.edition, name = model.getMetadata("dslab")?.name;
  return Boolean(edition) && [`${name}.ipynb`, `workshops/${name}.ipynb`].includes(path) && edition !== editions[path];
}

/** @param {import("../cells.js").Lab} lab */
export function update(lab, panel) {
  const change = () => askKernel(panel, "dslab.lite.update", "update_drive", JSON.stringify(lab.site.editions))
    .catch((error) => { throw new Error(`The update did not finish: ${error.message}. None of your work is lost. Reload the page and try again`); });
  return report(lab, panel, "Update and keep my answers", () => changeFiles(lab.app, change));
}
