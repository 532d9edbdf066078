// The line above each notebook: what Python is doing, where the work is kept, and whether the site has a newer edition.
import { element } from "../cells.js";
import { STYLE, createLine } from "../line.js";
import { events, kernels, refusal } from "./kernel.js";
import { isOutdated, update } from "./update.js";

const SAYS = {
  starting: "Python is starting in your browser. Meanwhile, you can read on.",
  failed: "Python could not start. Check your connection and reload the page.",
  ready: "Your work is saved only in this browser. Download it to keep a copy.",
  outdated: "A newer version of this notebook is available. The update applies to all your notebooks.",
};
const PROGRESS_STYLE = `
.dslab-site:not([data-state="starting"]) progress, .dslab-site:not([data-state="outdated"]) .dslab-update,
.dslab-site:is([data-state="refused"], [data-state="failed"]) .dslab-all { display: none; }
.dslab-site progress { flex: none; width: 64px; }`;

/** @type {import("../cells.js").Feature} */
export async function activate(lab) {
  const { Widget } = await lab.load("@lumino/widgets");
  lab.addStyle(STYLE + PROGRESS_STYLE);
  // Without this, a browser may delete the notebooks when its disk is nearly full.
  const keep = () => { navigator.storage?.persist?.(); lab.NotebookActions.executed.disconnect(keep); };
  lab.NotebookActions.executed.connect(keep);
  lab.onNotebook((panel) => {
    const words = element("p", { role: "status" });
    const node = createLine(lab.app, panel, element("progress", { ariaHidden: "true" }), words,
      element("button", { type: "button", className: "dslab-update", onclick: () => update(lab, panel) }, "Update and keep my answers"));
    let state;
    const say = (now, text = SAYS[now]) => {
      state = now;
      node.dataset.state = state;
      words.textContent = words.title = text;
    };
    const present = () => kernels.get(panel.sessionContext.session?.kernel?.id);
    const look = async () => {
      if (await refusal) return say("refused", await refusal);
      const kernel = present();
      if (!kernel) return say(panel.sessionContext.isReady ? "ready" : "starting"); // somebody may have shut it down
      say("starting");
      const started = await kernel.ready.then(() => true, () => false);
      if (panel.isDisposed || kernel !== present()) return undefined;
      if (!started) return say("failed");
      return say(isOutdated(lab.site, panel) ? "outdated" : "ready");
    };
    panel.contentHeader.addWidget(new Widget({ node }));
    panel.sessionContext.kernelChanged.connect(look);
    panel.context.fileChanged.connect(() => state === "outdated" && !isOutdated(lab.site, panel) && say("ready"));
    events.addEventListener("start", look);
    panel.disposed.connect(() => events.removeEventListener("start", look));
    say("starting");
    refusal.then((reason) => reason && look());
  });
}
