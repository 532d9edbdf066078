// Copies a student's first answers from the lines below the questions into the notebook's own metadata.
//
// A line alone would not do: running its cell clears it before the kernel can read it, and after a reload JupyterLab no longer
// lets the kernel update it. announce.js sends the metadata with each request. The format is in dslab/common/first_answers.py.
import { outputsOf } from "./cells.js";
import { withoutEditing } from "./saving.js";

export const IN_NOTEBOOK = "dslab_first";
const FORMAT = 1;

/**
 * Add the answers in an output to those of the notebook, which are earlier. Return whether any was new.
 * @param {any} model
 * @param {any} output
 */
function keep(model, { metadata }) {
  const form = metadata?.dslab?.first;
  if (form?.format !== FORMAT) return false;
  const before = model.getMetadata(IN_NOTEBOOK)?.answers ?? {};
  const count = (/** @type {any} */ blanks) => Object.keys(blanks ?? {}).length;
  const added = Object.entries(form.answers ?? {})
    .map(([name, blanks]) => [name, { ...blanks, ...before[name] }])
    .filter(([name, blanks]) => count(blanks) > count(before[name]));
  if (added.length)
    model.setMetadata(IN_NOTEBOOK, { format: FORMAT, answers: { ...before, ...Object.fromEntries(added) } });
  return added.length > 0;
}

/** @type {import("./cells.js").Feature} */
export function activate({ onNotebook, site }) {
  onNotebook(({ context, sessionContext }) => {
    const { model } = context;
    const keepSaved = () =>
      withoutEditing(model, () => {
        for (const output of [...model.cells].flatMap(outputsOf)) keep(model, output);
      });
    context.ready.then(keepSaved);
    context.fileChanged.connect(keepSaved); // the student may have uploaded a copy from another editor
    sessionContext.iopubMessage.connect((/** @type {unknown} */ _, /** @type {any} */ { header, content }) => {
      // The site saves after a check, which a click in a lab is not.
      if (keep(model, content) && site && header.msg_type === "update_display_data") context.save();
    });
  });
}
