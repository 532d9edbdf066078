// Checks saved work in a kernel of its own, whatever the notebook's kernel is doing. See grading/hand_in_button.py.
import { python } from "../cells.js";

// Where Python can't end an endless loop, a cell that takes this long is left out, and a new kernel runs the others.
const OFFER_SKIP_MS = 8000, SKIP_MS = 120_000;

/**
 * Runs code in a new kernel in the notebook's folder, and gives `tell` what the code reports.
 * Rejects if the code fails. Returns false if the kernel dies, or the signal ends it.
 */
export async function runFresh({ app, site }, { context, sessionContext }, code, signal, tell = (_news) => {}) {
  const { sessions, kernelspecs, serverSettings } = app.serviceManager;
  await kernelspecs.ready;
  const wanted = sessionContext.session?.kernel?.name ?? context.model.defaultKernelName;
  const path = `${context.localPath}-hand-in-${Date.now()}`;
  const name = kernelspecs.specs.kernelspecs[wanted] ? wanted : kernelspecs.specs.default;
  const session = await sessions.startNew({ path, name: path, type: "dslab-hand-in", kernel: { name } });
  const leave = () => site || fetch(`${serverSettings.baseUrl}api/sessions/${session.id}`, {
    method: "DELETE", keepalive: true,
    headers: { Authorization: `token ${serverSettings.token}`, "X-XSRFToken": /\b_xsrf=([^;]*)/.exec(document.cookie)?.[1] ?? "" },
  });
  addEventListener("pagehide", leave);
  try {
    const aborted = new Promise((resolve) => { signal.addEventListener("abort", () => resolve(null)); });
    const broken = new Promise((_, reject) => { // the reports that were lost would never come
      session.connectionStatusChanged.connect((_session, now) => now === "connecting" && reject(new Error("the connection was lost")));
    });
    await Promise.race([signal.aborted || session.kernel.info, aborted, broken]);
    if (signal.aborted) return false;
    const future = session.kernel.requestExecute({ code, store_history: false, allow_stdin: false });
    future.onIOPub = ({ content }) => {
      const news = content.data?.["application/json"]?.dslab;
      if (news && !signal.aborted) tell(news);
    };
    const reply = await Promise.race([future.done.catch(() => null), aborted, broken]);
    if (reply && reply.content.status !== "ok") throw new Error(reply.content.evalue || reply.content.ename);
    return Boolean(reply);
  } finally {
    session.shutdown().catch(() => {}).finally(() => removeEventListener("pagehide", leave));
  }
}

/** Returns the rows and the summary of a notebook. `onFiles` gets the answers' files before any answer runs. */
export function checkNotebook(lab, panel, view, onFiles) {
  const code = (endless) => python("dslab.grading.hand_in_button", "check", panel.context.localPath.split("/").at(-1), ...endless);
  return followChecks((endless, signal, tell) => runFresh(lab, panel, code(endless), signal, tell), view, onFiles);
}

/** Shows the progress of `run`, which checks without the given endless cells, and starts it again after each such cell. */
export async function followChecks(run, view, onFiles) {
  const endless = [];
  while (!view.signal.aborted) {
    const attempt = new AbortController(), stop = () => attempt.abort(), told = {};
    let timers = [];
    view.signal.addEventListener("abort", stop);
    view.progress("Starting a fresh kernel…");
    await run(endless, attempt.signal, (news) => {
      Object.assign(told, news);
      if (news.files) onFiles(news.files);
      const at = told.cells.findIndex(([id]) => id === news.cell);
      if (at < 0) return;
      view.progress(`Checking: ${told.cells.slice(at).find(([, title]) => title)?.[1] ?? ""}`, at / told.cells.length);
      timers.forEach(clearTimeout);
      if (!told.timed) timers = [setTimeout(() => view.offerSkip(stop), OFFER_SKIP_MS), setTimeout(stop, SKIP_MS)];
    }).finally(() => timers.forEach(clearTimeout));
    if (told.rows) return told;
    if (told.timed || !told.cell) break;
    endless.push(told.cell);
  }
  throw new Error("the kernel stopped before the checks had finished");
}
