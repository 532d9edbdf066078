// "Save as a page": Python writes the page (widgets/export.py), and the browser downloads it.

import { downloadBlob } from "../shared/host.js";
/** @import { Session } from "../shared/session.js" */

/** What was on show when this page was saved: the `tab`, and what that view `kept` of Python's answers. */
export const savedView = (spec) => JSON.parse(spec.saved ?? "{}");

/** What the view of this tab kept, if the page was saved on it. */
export function keptBy(tab, spec) {
  const view = savedView(spec);
  return view.tab === tab ? view.kept : null;
}

/**
 * Returns the function that saves, or null without a kernel.
 * @param {Document} doc
 * @param {Session} session
 * @param {{pause: () => void, notice: (text: string) => void, view?: () => object}} needs
 */
export function createSaver(doc, session, { pause, notice, view = () => ({}) }) {
  const { spec } = session;
  let saving = false;

  async function save() {
    if (saving) return;
    pause();
    saving = true;
    notice("Saving the page…");
    const reply = await session.command("page", { view: JSON.stringify(view()) });      // as text: for Pyodide, null is not None
    saving = false;
    const run = spec.live ? "recorded" : `seed ${spec.seed}`;
    const words = `${(spec.title ?? spec.system).slice(0, 60)} ${run}`.toLowerCase().match(/[\p{L}\p{N}]+/gu);
    const name = `${words.join("-")}.html`;
    if (reply.ok) downloadBlob(doc, name, new Blob([reply.html], { type: "text/html" }));
    notice(reply.ok ? `Your browser is downloading ${name}. It plays offline, starting at this point in the run.` : `The page was not saved. ${reply.error}`);
  }

  return session.live ? save : null;
}
