// Ends the run of a cell whose request or reply was lost with the connection. It would say "Running…" for ever.

const LOST = "\nThe connection was lost while this cell was running, so its result may be missing. Run it again.\n";

/** @param {any} panel of a notebook */
async function endLostRuns({ content, sessionContext }) {
  const running = content.widgets.filter((cell) => cell.model?.executionState === "running" && cell.outputArea.future);
  if (!running.length) return;
  const futures = new Map(running.map((cell) => [cell, cell.outputArea.future]));
  // A kernel works in order. So what has not ended when this request ends never will.
  await sessionContext.session.kernel.requestExecute({ code: "", silent: true, stop_on_error: false }).done;
  for (const [cell, future] of futures) {
    if (future.isDisposed || cell.isDisposed || cell.outputArea.future !== future) continue;
    if (cell.model.executionState !== "running") continue;
    future.dispose();
    cell.model.outputs.add({ output_type: "stream", name: "stderr", text: LOST });
  }
}

/** @type {import("./cells.js").Feature} */
export function activate({ onNotebook }) {
  onNotebook((panel) => {
    panel.sessionContext.connectionStatusChanged.connect((_, status) => {
      if (status === "connected") endLostRuns(panel).catch(() => {}); // a restart ends all runs by itself
    });
  });
}
