// "Save as a page": Python writes the page (widgets/export.py), and the browser downloads it.

import { h } from "../shared/format.js";
/** @import { Session } from "../shared/session.js" */

const DOWNLOAD_KEPT_MS = 60_000;

/** What was on show when this page was saved: the `tab`, and what that view `kept` of Python's answers. */
export const savedView = (spec) => JSON.parse(spec.saved ?? "{}");

/** What the view of this tab kept, if the page was saved on it. */
export function keptBy(tab, spec) {
  const view = savedView(spec);
  return view.tab === tab ? view.kept : null;
}

function downloadPage(doc, name, html) {
  const href = URL.createObjectURL(new Blob([html], { type: "text/html" }));
  h(doc, "a", { href, download: name }).click();
  doc.defaultView.setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_KEPT_MS);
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
    notice("The page is being written…");
    const reply = await session.command("page", { view: JSON.stringify(view()) });      // as text: for Pyodide, null is not None
    saving = false;
    const words = `${(spec.title ?? spec.system).slice(0, 60)} seed ${spec.seed}`.toLowerCase().match(/[\p{L}\p{N}]+/gu);
    const name = `${words.join("-")}.html`;
    if (reply.ok) downloadPage(doc, name, reply.html);
    notice(reply.ok ? `Your browser downloads ${name}. It plays offline, from this moment.` : `The page was not saved. ${reply.error}`);
  }

  return session.live ? save : null;
}
