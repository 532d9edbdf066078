// Offers the download where a server may not keep the work: always on Binder, and anywhere while the server does not answer.
import { element } from "./cells.js";
import { STYLE, createLine } from "./line.js";

const ASK_EVERY_MS = 10_000,
  PATIENCE_MS = 15_000;
const SAYS = {
  binder: "Binder deletes your files after a few idle minutes. Download before a break.",
  unreachable: "The server is not responding, so your work is not being saved.",
};
const DIALOG_STYLE = `
.jp-Dialog .dslab-site { flex: none; margin-top: 12px; padding-block: 6px; }
.jp-Dialog .dslab-site[hidden], .jp-Dialog .dslab-all { display: none; }
.jp-Dialog .dslab-site p { white-space: normal; }`;

/** @type {import("./cells.js").Feature} */
export async function activate({ app, load, panels, onNotebook, addStyle, isOnBinder }) {
  const [{ Widget }, { Dialog }, { ServerConnection }] = await Promise.all(
    ["@lumino/widgets", "@jupyterlab/apputils", "@jupyterlab/services"].map(load),
  );
  const { serverSettings, connectionFailure } = app.serviceManager;
  const usual = isOnBinder ? "binder" : "",
    redraws = new Set();
  let state = usual,
    asked = 0,
    answered = 0;
  addStyle(STYLE + DIALOG_STYLE);

  /**
   * Return a line that lives as long as its owner. `show` hears each state; "" has nothing to say.
   * @type {(panel: any, owner: any, show: (state: string) => void) => HTMLElement}
   */
  const follow = (panel, owner, show) => {
    const words = element("p", { role: "status" }),
      node = createLine(app, panel, words);
    const redraw = () => {
      node.dataset.state = state;
      words.textContent = words.title = SAYS[state] ?? "";
      show(state);
    };
    redraws.add(redraw);
    owner.disposed.connect(() => redraws.delete(redraw));
    queueMicrotask(redraw); // `show` may need the line
    return node;
  };

  // This address does not count as activity, so asking keeps no idle server alive.
  const ask = async () => {
    const turn = ++asked,
      options = { signal: AbortSignal.timeout(PATIENCE_MS) };
    const response = await ServerConnection.makeRequest(
      `${serverSettings.baseUrl}api/status`,
      options,
      serverSettings,
    ).catch(() => {});
    if (turn < answered) return; // a later request has ended first
    answered = turn;
    const now = response?.ok ? usual : "unreachable";
    if (now === state) return;
    state = now;
    for (const redraw of redraws) redraw();
  };
  setInterval(() => document.hidden || ask(), ASK_EVERY_MS); // a lost network breaks no connection, and so gives no signal
  connectionFailure.connect(ask);

  onNotebook((panel) => {
    const line = new Widget({ node: follow(panel, panel, (now) => line.setHidden(!now)) });
    panel.contentHeader.addWidget(line);
    panel.sessionContext.connectionStatusChanged.connect(ask);
  });
  // JupyterLab's own messages about a lost server cover the page, so they get the line too.
  Dialog.tracker.widgetAdded.connect((_, dialog) => {
    const panel = app.shell.currentWidget;
    if (!panels.has(panel)) return;
    const node = follow(panel, dialog, (now) => {
      node.hidden = now !== "unreachable";
    });
    dialog.node.querySelector(".jp-Dialog-body")?.after(node);
    ask();
  });
}
