// Brings the newer notebooks of the site into this browser, with the student's answers. Python does it: dslab/lite/update.py.
import { element, python } from "../cells.js";

/** Whether this is the course's notebook, and of an edition that the site no longer has. A copy is the student's own. */
export function isOutdated({ editions }, { context: { path, model } }) {
  const edition = model.getMetadata("dslab_site")?.edition, name = model.getMetadata("dslab")?.name;
  return Boolean(edition) && [`${name}.ipynb`, `workshops/${name}.ipynb`].includes(path) && edition !== editions[path];
}

/** @param {import("../cells.js").Lab} lab */
export async function update({ app, load, panels, site }, panel) {
  const [{ Dialog, showDialog }, { Widget }] = await Promise.all([load("@jupyterlab/apputils"), load("@lumino/widgets")]);
  const body = (lines) => new Widget({ node: element("div", {}, ...lines.map((line) => element("p", {}, line))) });
  const tell = (title, lines) => showDialog({ title, body: body(lines), buttons: [Dialog.okButton()] });
  const { kernel } = panel.sessionContext.session, contexts = [...new Set([...panels].map(({ context }) => context))];
  if ([...panel.content.model.cells].some(({ executionState }) => executionState === "running")) {
    return tell("A cell is still running", ["Wait for it to finish or press the stop button, then update."]);
  }
  // While this is open, nobody can type into a notebook that is about to be replaced.
  const waiting = new Dialog({ title: "Updating your notebooks", body: body(["This will take a moment."]), buttons: [], hasClose: false });
  try {
    await Promise.all(contexts.map((one) => one.model.dirty && one.save())); // first, since this may have a question of its own
    waiting.launch().catch(() => {});
    const told = python("dslab.lite.update", "update_drive", JSON.stringify(site.editions));
    const { content } = await kernel.requestExecute({ code: "", silent: true, user_expressions: { told } }).done;
    if (content.user_expressions.told.status !== "ok") throw new Error(content.user_expressions.told.evalue);
    await Promise.all(contexts.map(async (one) => {
      const isKept = await app.serviceManager.contents.get(one.path, { content: false }).then(() => true, () => false);
      if (isKept) await one.revert(); else one.dispose();
    }));
    await app.commands.execute("dslab:refresh-cards");
    waiting.dispose();
    return await tell("Your notebooks have been updated", content.user_expressions.told.data["application/json"]);
  } catch (error) {
    waiting.dispose();
    return tell("The update did not finish", [`${error.message}.`, "None of your work is lost. Reload the page and try again."]);
  }
}
